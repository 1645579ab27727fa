/* tests/jepsen/ideal.c -- actors that wake up by turns: clients and subscribers, around chats that
 * are plain arrays. */
#include "tests/jepsen/ideal.h"

#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"

enum {
    MS = 1000000,
    TOGETHER_MAX = 3, /* Records of one send. */
    PAGE = 20,        /* Records of one read. */
    FAULT_OPS = 1000, /* So many without a fault, so many with one, by turns. */
    QUIET_S = 12,     /* Before the readings at the end. */
};

struct chat {
    name_t name;
    struct entry *entries; /* By seq - 1. */
    uint64_t length, capacity;
    bool members[IDEAL_CLIENTS];     /* Client i is user i; user 0 always is one. */
    uint64_t changed[IDEAL_CLIENTS]; /* Seq at which each last became one, or none. */
    uint64_t marks[IDEAL_CLIENTS];
    uint32_t title;
    uint64_t title_version;
    uint64_t numbers[IDEAL_CLIENTS]; /* Producers' last numbers. */
};

struct client {
    enum { IDLE, ASKED, ANSWERED } state;
    int64_t at_ns; /* When it goes on. */
    struct op op;
    struct entry entries[PAGE];
    bool again; /* The last send has no answer: it is tried again. */
};

struct subscriber {
    int64_t at_ns;
    struct op follow;
    bool on;
    uint64_t next; /* Seq. */
};

struct run {
    const struct ideal *ideal;
    struct history *h;
    struct splitmix chance;
    int64_t now_ns;
    uint64_t keys, sets;
    unsigned ops;
    name_t users[IDEAL_CLIENTS], producers[IDEAL_CLIENTS], title, read;
    struct chat chats[IDEAL_CHATS_MAX];
    struct client clients[IDEAL_CLIENTS];
    struct subscriber subscribers[IDEAL_CHATS_MAX][IDEAL_CLIENTS];
    bool fault;
    bool quiet; /* Only subscribers are left. */
    uint32_t faults;
};

static uint64_t pick(struct run *r, uint64_t below)
{
    return splitmix_below(&r->chance, below);
}

static int64_t soon(struct run *r, uint64_t most_us)
{
    return r->now_ns + 1000 + (int64_t)pick(r, most_us) * 1000;
}

static struct chat *chat_of(struct run *r, name_t name)
{
    for (unsigned i = 0; i < r->ideal->chats; i++)
        if (r->chats[i].name == name) return &r->chats[i];
    abort();
}

/* ---- what the chats do ---- */

static uint64_t append(struct chat *chat, struct entry entry)
{
    if (chat->length == chat->capacity) {
        chat->capacity = chat->capacity == 0 ? 64 : chat->capacity * 2;
        chat->entries = mem_resize(chat->entries, chat->capacity * sizeof(*chat->entries));
    }
    entry.ordinal = (uint32_t)chat->length + 1;
    entry.time_ms = 1000 + chat->length / 2;
    chat->entries[chat->length++] = entry;
    return chat->length;
}

/* An event that nobody sent as a message. */
static uint64_t event(struct run *r, struct chat *chat)
{
    return append(chat, (struct entry){0, 1 + (uint32_t)pick(r, 1000000), 0, 0});
}

static void change_member(struct run *r, struct chat *chat, name_t who, bool joined)
{
    for (unsigned i = 0; i < IDEAL_CLIENTS; i++) {
        if (r->users[i] != who) continue;
        chat->members[i] = joined;
        chat->changed[i] = chat->length;
        if (joined && chat->marks[i] < chat->length) chat->marks[i] = chat->length;
    }
    history_membership(r->h, &(struct membership){chat->name, who, chat->length, joined});
}

/* The record that an earlier attempt made; 0: there is none. */
static uint64_t sent_before(const struct chat *chat, const struct client *client)
{
    if (client->op.f != OP_SEND || !client->again) return 0;
    for (uint64_t seq = chat->length; seq > 0; seq--)
        if (chat->entries[seq - 1].key == client->op.send.entries[0].key) return seq;
    return 0;
}

static void do_send(struct run *r, struct chat *chat, unsigned user, struct op *op)
{
    struct op_send *send = &op->send;
    uint64_t first = sent_before(chat, &r->clients[user]);
    send->dup = first != 0;
    if (first == 0 && send->if_last != UNSAID && send->if_last != chat->length) {
        op->outcome = OP_FAIL;
        op->why = WHY_MISMATCH;
        return;
    }
    for (uint32_t i = 0; i < send->entries_count && !send->dup; i++)
        first = append(chat, send->entries[i]);
    send->seq = send->dup ? first : first - send->entries_count + 1;
    send->ordinal = (uint32_t)send->seq;
    if (!send->dup) chat->marks[user] = chat->length;
}

/* From their joining on. */
static void do_hist(struct chat *chat, struct client *client, uint64_t joined)
{
    struct op_hist *hist = &client->op.hist;
    uint64_t from = hist->from > joined ? hist->from : joined;
    uint64_t left = from > chat->length ? 0 : chat->length - from + 1;
    hist->entries_count = left < PAGE ? (uint32_t)left : PAGE;
    hist->head = chat->length;
    hist->first = left == 0 ? 0 : from;
    hist->entries = client->entries;
    for (uint32_t i = 0; i < hist->entries_count; i++)
        client->entries[i] = chat->entries[from - 1 + i];
}

static void do_member(struct run *r, struct chat *chat, struct op *op)
{
    unsigned i = 0;
    while (r->users[i] != op->member.who)
        i++;
    op->member.seq = chat->length;
    if (chat->members[i] == (op->f == OP_ADD)) return;
    op->member.seq = event(r, chat);
    change_member(r, chat, op->member.who, op->f == OP_ADD);
}

static void do_set(struct run *r, struct chat *chat, struct op *op)
{
    if (op->setting.if_version != chat->title_version) {
        op->outcome = OP_FAIL;
        op->why = WHY_MISMATCH;
    } else {
        chat->title = op->setting.value;
        chat->title_version = event(r, chat);
    }
    op->setting.version = chat->title_version;
}

/* The moment at which a question takes effect. */
static void take_effect(struct run *r, unsigned user)
{
    struct client *client = &r->clients[user];
    struct op *op = &client->op;
    struct chat *chat = chat_of(r, op->log);
    op->outcome = OP_OK;
    if (!chat->members[user] && sent_before(chat, client) == 0) {
        op->outcome = OP_FAIL;
        op->why = WHY_DENIED;
    } else if (op->f == OP_SEND) {
        do_send(r, chat, user, op);
    } else if (op->f == OP_HIST) {
        do_hist(chat, client, chat->changed[user]);
    } else if (op->f == OP_ADD || op->f == OP_KICK) {
        do_member(r, chat, op);
    } else if (op->f == OP_SET) {
        do_set(r, chat, op);
    } else if (op->f == OP_GET) {
        op->setting.value = chat->title;
        op->setting.version = chat->title_version;
    } else {
        if (op->mark.value > chat->marks[user]) chat->marks[user] = op->mark.value;
        op->mark.result = chat->marks[user];
    }
}

/* ---- clients ---- */

static void ask_send(struct run *r, struct chat *chat, unsigned user)
{
    struct client *client = &r->clients[user];
    uint32_t count = pick(r, 12) == 0 ? TOGETHER_MAX : 1;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t key = ++r->keys;
        client->entries[i] = (struct entry){key, (uint32_t)(key * 2654435761u) | 1, 0, 0};
    }
    client->op.f = OP_SEND;
    client->op.send = (struct op_send){.entries = client->entries,
                                       .entries_count = count,
                                       .producer = r->producers[user],
                                       .n = ++chat->numbers[user],
                                       .if_last = pick(r, 20) == 0 ? chat->length : UNSAID};
}

static void ask(struct run *r, unsigned user)
{
    struct client *client = &r->clients[user];
    struct chat *chat = &r->chats[pick(r, r->ideal->chats)];
    uint64_t what = pick(r, 100);
    client->op = (struct op){.log = chat->name, .user = r->users[user]};
    if (what < 55) {
        ask_send(r, chat, user);
    } else if (what < 75) {
        client->op.f = OP_HIST;
        client->op.hist.from = 1 + pick(r, chat->length + 3);
    } else if (what < 85) {
        client->op.f = what < 80 ? OP_MARK : OP_MARKS;
        client->op.mark = (struct op_mark){r->read, 1 + pick(r, chat->length), 0};
        if (client->op.f == OP_MARKS) client->op.mark.value = 0;
    } else if (what < 90 && user == 0) {
        client->op.f = what < 88 ? OP_ADD : OP_KICK;
        client->op.member.who = r->users[1 + pick(r, IDEAL_CLIENTS - 1)];
    } else {
        client->op.f = what < 95 ? OP_SET : OP_GET;
        client->op.setting = (struct op_setting){r->title, 0, 0, 0};
        if (client->op.f == OP_SET) {
            client->op.setting.value = (uint32_t)++r->sets;
            client->op.setting.if_version = chat->title_version;
        }
    }
}

static void client_wakes(struct run *r, unsigned user)
{
    struct client *client = &r->clients[user];
    struct op *op = &client->op;
    if (client->state == IDLE) {
        if (!client->again) ask(r, user);
        op->invoked_ns = r->now_ns;
        op->why = WHY_NONE;
        history_invoke(r->h, op);
        r->ops++;
        client->state = ASKED;
    } else if (client->state == ASKED) {
        bool lost = pick(r, r->fault ? 10 : 200) == 0;
        if (!lost || pick(r, 2) == 0) take_effect(r, user);
        if (lost) {
            op->outcome = OP_INFO;
            op->why = WHY_TIMEOUT;
        }
        client->again = lost && op->f == OP_SEND;
        client->state = ANSWERED;
    } else {
        op->done_ns = r->now_ns;
        history_done(r->h, op);
        client->state = IDLE;
    }
    client->at_ns = soon(r, 2000);
}

/* ---- subscribers ---- */

static void subscribe(struct run *r, struct subscriber *s, struct chat *chat, unsigned user)
{
    uint32_t connection = s->follow.follow.connection + 1;
    s->follow = (struct op){.f = OP_FOLLOW, .log = chat->name, .user = r->users[user]};
    s->follow.invoked_ns = r->now_ns;
    s->follow.follow = (struct op_follow){r->users[user], connection, s->next - 1, 0};
    history_invoke(r->h, &s->follow);
    s->follow.outcome = OP_OK;
    s->follow.done_ns = r->now_ns + 1;
    s->follow.follow.head = chat->length;
    history_done(r->h, &s->follow);
    s->on = true;
    if (chat->changed[user] > s->next)
        s->next = chat->changed[user]; /* What was between is not
                                          theirs to see. */
}

static void subscriber_wakes(struct run *r, struct subscriber *s, struct chat *chat, unsigned user)
{
    bool gone = !chat->members[user] && s->next > chat->changed[user];
    struct push push = {.time_ns = r->now_ns,
                        .subscriber = r->users[user],
                        .connection = s->follow.follow.connection,
                        .log = chat->name};
    s->at_ns = soon(r, r->quiet ? 1000000 : 2000);
    if (!s->on) {
        if (chat->members[user]) subscribe(r, s, chat, user);
    } else if (gone || (!r->quiet && pick(r, 2000) == 0)) {
        push.what = PUSH_END;
        push.why = gone ? WHY_DENIED : WHY_LEADER;
        history_push(r->h, &push);
        s->on = false;
    } else if (s->next <= chat->length) {
        push.entry = chat->entries[s->next - 1];
        push.seq = s->next++;
        history_push(r->h, &push);
        s->at_ns = soon(r, 100);
    }
}

/* ---- the run ---- */

static void set_up(struct run *r)
{
    char text[32];
    for (unsigned i = 0; i < IDEAL_CLIENTS; i++) {
        (void)snprintf(text, sizeof(text), "user%u", i);
        r->users[i] = history_word(r->h, text);
        (void)snprintf(text, sizeof(text), "user%u/web", i);
        r->producers[i] = history_word(r->h, text);
    }
    r->title = history_word(r->h, "title");
    r->read = history_word(r->h, "read");
    for (unsigned c = 0; c < r->ideal->chats; c++) {
        struct chat *chat = &r->chats[c];
        (void)snprintf(text, sizeof(text), "c/%u", c);
        chat->name = history_word(r->h, text);
        event(r, chat);
        for (unsigned i = 0; i < IDEAL_CLIENTS; i++) {
            if (i < IDEAL_CLIENTS - 1) change_member(r, chat, r->users[i], true);
            r->subscribers[c][i].next = 1;
        }
    }
}

static void faults(struct run *r, bool on)
{
    if (r->fault == on) return;
    r->fault = on;
    r->faults += on;
    history_fault(r->h, &(struct fault){r->now_ns, r->faults, on, true,
                                        history_word(r->h, r->faults % 2 ? "kill" : "partition"),
                                        history_word(r->h, "n1")});
}

/* Who is next wakes up. */
static void turn(struct run *r)
{
    struct client *client = NULL;
    struct subscriber *subscriber = NULL;
    int64_t next = INT64_MAX;
    unsigned chat = 0, user = 0;
    for (unsigned i = 0; i < IDEAL_CLIENTS; i++) {
        if ((!r->quiet || r->clients[i].state != IDLE) && r->clients[i].at_ns < next)
            client = &r->clients[i], next = client->at_ns;
        for (unsigned c = 0; c < r->ideal->chats; c++)
            if (r->subscribers[c][i].at_ns < next)
                subscriber = &r->subscribers[c][i], next = subscriber->at_ns, chat = c, user = i;
    }
    r->now_ns = next > r->now_ns ? next : r->now_ns + 1;
    if (subscriber != NULL && subscriber->at_ns == next)
        subscriber_wakes(r, subscriber, &r->chats[chat], user);
    else
        client_wakes(r, (unsigned)(client - r->clients));
}

static void read_all(struct run *r)
{
    for (unsigned c = 0; c < r->ideal->chats; c++) {
        struct chat *chat = &r->chats[c];
        struct final final = {
            r->now_ns, chat->name, 0, 0, 1, chat->length, chat->entries, (uint32_t)chat->length};
        history_final(r->h, &final);
        final.node = history_word(r->h, "n2");
        final.entries_count /= 2;
        history_final(r->h, &final);
        for (unsigned i = 0; i < IDEAL_CLIENTS; i++) {
            struct listing listing = {.log = chat->name, .user = r->users[i], .node = r->users[0]};
            if (chat->members[i]) {
                listing.head = chat->length;
                listing.read = chat->marks[i];
                listing.unread = (uint32_t)(chat->length - chat->marks[i]);
            }
            history_listing(r->h, &listing);
        }
        free(chat->entries);
    }
    for (unsigned i = 0; i < IDEAL_CLIENTS; i++)
        for (unsigned node = 0; node < 3; node++)
            history_presence(
                r->h, &(struct presence){node == 0 ? 0 : r->producers[node], r->users[i], i < 5});
    history_health(r->h,
                   &(struct health){r->now_ns, history_word(r->h, HEALTH_STATUS), 0, true, 0});
    for (unsigned i = 0; i < 12; i++)
        history_replica(r->h, &(struct replica){r->now_ns, r->users[i % 3], 1, i / 6, 3 + i % 6 / 3,
                                                1, i % 6 / 3 + 7, 1000 + i % 6 / 3, false});
}

void ideal_run(const struct ideal *ideal, struct history *h)
{
    struct run *r = mem_zero(sizeof(*r));
    *r = (struct run){.ideal = ideal, .h = h, .chance = {ideal->seed}, .now_ns = MS};
    CHECK(ideal->chats >= 1 && ideal->chats <= IDEAL_CHATS_MAX);
    history_about(h, "limit seconds", "0"); /* It is over in one. */
    set_up(r);
    while (r->ops < ideal->ops) {
        faults(r, r->ops / FAULT_OPS % 2 == 1);
        turn(r);
    }
    faults(r, true);
    faults(r, false);
    r->quiet = true;
    for (int64_t quiet = r->now_ns + (int64_t)QUIET_S * 1000 * MS; r->now_ns < quiet;)
        turn(r);
    read_all(r);
    free(r);
}
