/* jepsen/load/inbox.c -- workload inbox: people keep the list of their chats, while others write
 * there, name them, remove them and add them again.
 *
 * Each keeps it as an app does: from what is pushed, and from what `inbox` tells since they
 * were away. Now and then they forget it, and ask for the whole of it. Beside, they read: on
 * another device, as far as the list says. In the end the list must say what the chats say. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/sender.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum {
    CHATS = 3,
    PEOPLE = 3, /* Beside the owner, who writes and names one of them. */
    SEATS = CHATS * PEOPLE,
    EVERY_MS = 500,
    CHANGE_MS = 2000, /* In each chat somebody is added or removed. */
    SENDS_PER_S = 4,
    PAGE_ROWS = 2,            /* The list has pages. */
    ANEW = 4,                 /* One of so many connections knows nothing. */
    IV_BYTES = 20 * 1024 + 1, /* The protocol's limit. */
    AGAIN_MS = 300,
    LOOK_MS = 500,
    QUIET_MS = 30000, /* Another front-end finishes what one that died left half done. */
    CODE_TRIM = 410,  /* Too much changed since iv. */
};

struct inbox;

/* What is said of a chat; head 0: it is not in the list. */
struct row {
    uint64_t head, read;
    uint32_t unread, mentions;
};

struct person {
    struct inbox *all;
    struct device *device;
    char user[LOAD_NAME_BYTES];
    struct ask ask;
    struct env_timer again;
    char iv[IV_BYTES]; /* "": the list is not known, or not all of it. */
    uint64_t before;   /* The next page of the whole list. */
    struct row rows[CHATS];
};

/* A person in a chat. */
struct seat {
    struct person *person;
    unsigned chat;
    struct row is; /* What the chat itself says: head and read. */
};

struct inbox {
    struct load *load;
    struct host *hosts[CHATS];
    struct sender *senders[CHATS]; /* NULL before the chat is made. */
    struct person people[PEOPLE];
    struct seat seats[SEATS];
    struct crowd *crowd; /* One for each seat, then one for each owner. */
    struct env_timer timer;
    bool stopped, settled;
    uint64_t stopped_ms, looked_ms;
};

/* ---- the list ---- */

static uint64_t number_of(json_t *tree, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(tree, key));
}

/* NULL: of another workload. */
static struct row *row_find(struct person *r, json_t *chat)
{
    const char *name = json_string_value(chat);
    for (unsigned i = 0; i < CHATS && name != NULL; i++)
        if (strcmp(host_chat(r->all->hosts[i]), name) == 0) return &r->rows[i];
    return NULL;
}

/* Of two rows of a chat that with the larger head counts, then that with the larger mark. */
static void list_take(struct person *r, json_t *told)
{
    const char *iv = json_string_value(json_object_get(told, "iv"));
    json_t *item;
    size_t at;
    if (iv != NULL) snprintf(r->iv, sizeof(r->iv), "%s", iv);
    json_array_foreach(json_object_get(told, "gone"), at, item)
    {
        struct row *row = row_find(r, item);
        if (row != NULL) *row = (struct row){0};
    }
    json_array_foreach(json_object_get(told, "chats"), at, item)
    {
        struct row *row = row_find(r, json_object_get(item, "c"));
        struct row now = {.head = number_of(item, "head"),
                          .read = number_of(item, "read"),
                          .unread = (uint32_t)number_of(item, "unread"),
                          .mentions = (uint32_t)number_of(item, "ment")};
        if (row == NULL || now.head < row->head) continue;
        if (now.head > row->head || now.read >= row->read) *row = now;
    }
}

static void list_ask(struct person *r, bool whole)
{
    if (!whole)
        (void)device_ask(r->device, &r->ask, "inbox", "\"iv\":\"%s\",\"limit\":%d", r->iv,
                         PAGE_ROWS);
    else if (r->before == 0)
        (void)device_ask(r->device, &r->ask, "inbox", "\"limit\":%d", PAGE_ROWS);
    else
        (void)device_ask(r->device, &r->ask, "inbox", "\"before\":%llu,\"limit\":%d",
                         (unsigned long long)r->before, PAGE_ROWS);
}

static void list_done(struct ask *ask, json_t *ok, json_t *err)
{
    struct person *r = CONTAINER_OF(ask, struct person, ask);
    enum op_why why;
    if (ok != NULL) {
        bool whole = json_object_get(ok, "before") != NULL;
        r->before = number_of(ok, "before");
        list_take(r, ok);
        if (json_is_true(json_object_get(ok, "more"))) list_ask(r, whole);
        return;
    }
    if (err == NULL) return; /* Another connection comes. */
    if (number_of(err, "code") == CODE_TRIM) {
        memset(r->rows, 0, sizeof(r->rows));
        r->iv[0] = '\0';
    } else {
        (void)load_refusal(r->all->load, err, &why);
    }
    env_timer_start(r->all->load->env, &r->again, AGAIN_MS);
}

static void list_begin(struct person *r)
{
    r->before = 0;
    list_ask(r, r->iv[0] == '\0');
}

static void person_again(struct env_timer *timer)
{
    list_begin(CONTAINER_OF(timer, struct person, again));
}

static const char *person_iv(void *arg)
{
    struct person *r = arg;
    struct splitmix chance = load_chance(r->all->load, r->iv, env_now_ms(r->all->load->env));
    if (splitmix_below(&chance, ANEW) == 0) {
        memset(r->rows, 0, sizeof(r->rows));
        r->iv[0] = '\0';
    }
    return r->iv;
}

static void person_ready(void *arg)
{
    list_begin(arg);
}

static void person_push(void *arg, json_t *tree)
{
    json_t *told = json_object_get(tree, "inbox");
    if (told != NULL) list_take(arg, told);
}

static void person_lost(void *arg)
{
    struct person *r = arg;
    env_timer_stop(r->all->load->env, &r->again);
}

/* ---- who reads ---- */

static void look(struct visitor *v)
{
    v->op = visitor_op(v, OP_MARKS);
    v->op.mark =
        (struct op_mark){.cursor = history_word(v->load->history, "read"), .result = UNSAID};
    visitor_ask(v, "chat.get", "\"c\":\"%s\"", v->chat);
}

static void seat_turn(struct visitor *v)
{
    const struct seat *seat = v->about;
    uint64_t head = seat->person->rows[seat->chat].head;
    if (head == 0 || splitmix_below(&v->chance, 2) == 0) {
        look(v);
        return;
    }
    v->op = visitor_op(v, OP_MARK);
    v->op.mark = (struct op_mark){.cursor = history_word(v->load->history, "read"),
                                  .value = head - splitmix_below(&v->chance, head),
                                  .result = UNSAID};
    visitor_ask(v, "mark", "\"c\":\"%s\",\"read\":%llu", v->chat,
                (unsigned long long)v->op.mark.value);
}

static struct seat *seat_of(const struct visitor *v)
{
    const struct seat *seat = v->about;
    return &seat->person->all->seats[seat - seat->person->all->seats];
}

static void seat_told(struct visitor *v, json_t *ok)
{
    if (v->op.f == OP_MARKS) {
        seat_of(v)->is = (struct row){.head = number_of(ok, "head"), .read = number_of(ok, "read")};
        v->op.mark.result = number_of(ok, "read");
    }
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

static void seat_refused(struct visitor *v, json_t *err)
{
    const char *t = json_string_value(json_object_get(err, "t"));
    if (t != NULL && strcmp(t, "NOCHAT") == 0) seat_of(v)->is = (struct row){0};
}

/* ---- the owner ---- */

static void change_turn(struct visitor *v)
{
    const struct inbox *all = v->about;
    const char *user = all->people[splitmix_below(&v->chance, PEOPLE)].user;
    bool add = splitmix_below(&v->chance, 3) > 0;
    v->op = visitor_op(v, add ? OP_ADD : OP_KICK);
    v->op.member.who = history_word(v->load->history, user);
    visitor_ask(v, add ? "chat.add" : "chat.kick", "\"c\":\"%s\",\"users\":[\"%s\"]", v->chat,
                user);
}

static void change_told(struct visitor *v, json_t *ok)
{
    v->op.member.seq = number_of(ok, "seq");
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

/* ---- the workload ---- */

/* The owner writes once there is a chat. */
static void senders_look(struct env_timer *timer)
{
    struct inbox *all = CONTAINER_OF(timer, struct inbox, timer);
    bool missing = false;
    for (unsigned i = 0; i < CHATS && !all->stopped; i++) {
        const char *chat = host_chat(all->hosts[i]);
        missing |= chat[0] == '\0';
        if (all->senders[i] != NULL || chat[0] == '\0') continue;
        struct sender_config config = {.user = host_user(all->hosts[i]),
                                       .device = "phone",
                                       .chat = chat,
                                       .rate = SENDS_PER_S,
                                       .mention = all->people[i % PEOPLE].user};
        all->senders[i] = sender_open(all->load, &config);
    }
    if (missing) env_timer_start(all->load->env, &all->timer, EVERY_MS);
}

static void people_open(struct inbox *all, char *users, size_t room)
{
    static const struct device_handlers HANDLERS = {
        .ready = person_ready, .iv = person_iv, .push = person_push, .lost = person_lost};
    size_t used = 0;
    for (unsigned i = 0; i < PEOPLE; i++) {
        struct person *r = &all->people[i];
        r->all = all;
        r->ask.done = list_done;
        snprintf(r->user, sizeof(r->user), "%s-list%u", all->load->tag, i);
        used +=
            (size_t)snprintf(users + used, room - used, "%c\"%s\"", i == 0 ? '[' : ',', r->user);
        env_timer_init(&r->again, person_again);
        r->device = device_open(all->load, r->user, "list", &HANDLERS, r);
    }
    snprintf(users + used, room - used, "]");
}

static void crowd_open(struct inbox *all)
{
    all->crowd = crowd_make(SEATS + CHATS);
    for (unsigned i = 0; i < all->crowd->count; i++) {
        struct visitor *v = &all->crowd->all[i];
        struct host *host = all->hosts[i % CHATS];
        struct person *r = &all->people[i / CHATS % PEOPLE];
        char device[16];
        snprintf(device, sizeof(device), "desk%u", i);
        if (i < SEATS) {
            all->seats[i] = (struct seat){.person = r, .chat = i % CHATS};
            *v = (struct visitor){.chat = host_chat(host),
                                  .about = &all->seats[i],
                                  .turn = seat_turn,
                                  .told = seat_told,
                                  .refused = seat_refused};
            visitor_come(v, all->load, r->user, device, EVERY_MS);
        } else {
            *v = (struct visitor){
                .chat = host_chat(host), .about = all, .turn = change_turn, .told = change_told};
            visitor_come(v, all->load, host_user(host), device, CHANGE_MS);
        }
    }
}

static void *inbox_begin(struct load *load, struct rooms *rooms)
{
    struct inbox *all = mem_zero(sizeof(*all));
    char users[PEOPLE * (LOAD_NAME_BYTES + 3) + 2], name[16];
    (void)rooms;
    all->load = load;
    people_open(all, users, sizeof(users));
    for (unsigned i = 0; i < CHATS; i++) {
        snprintf(name, sizeof(name), "news%u", i);
        all->hosts[i] = host_open(load, name, users, false);
    }
    crowd_open(all);
    env_timer_init(&all->timer, senders_look);
    env_timer_start(load->env, &all->timer, EVERY_MS);
    return all;
}

static void inbox_stop(void *work)
{
    struct inbox *all = work;
    all->stopped = true;
    all->stopped_ms = env_now_ms(all->load->env);
    crowd_stop(all->crowd);
    for (unsigned i = 0; i < CHATS; i++)
        if (all->senders[i] != NULL) sender_stop(all->senders[i]);
}

/* Every list says what the chats say, and does so for a while; they are asked again until then. */
static bool lists_right(struct inbox *all)
{
    bool right = all->looked_ms != 0;
    for (unsigned i = 0; i < SEATS; i++) {
        const struct seat *seat = &all->seats[i];
        const struct row *row = &seat->person->rows[seat->chat];
        right &= row->head == seat->is.head && row->read == seat->is.read;
    }
    uint64_t now_ms = env_now_ms(all->load->env);
    if (now_ms < all->looked_ms + LOOK_MS) return false;
    for (unsigned i = 0; i < SEATS && !right; i++) {
        struct visitor *v = &all->crowd->all[i];
        if (v->chat[0] != '\0' && device_ready(v->device)) look(v);
        all->looked_ms = now_ms;
    }
    return right;
}

static bool inbox_settled(void *work)
{
    struct inbox *all = work;
    if (!crowd_settled(all->crowd)) return false;
    for (unsigned i = 0; i < CHATS; i++)
        if (all->senders[i] != NULL && !sender_decided(all->senders[i])) return false;
    if (!all->settled)
        all->settled = lists_right(all) || env_now_ms(all->load->env) >
                                               all->stopped_ms + QUIET_MS * all->load->patience;
    return all->settled && hosts_have_read(all->hosts, CHATS);
}

static void lists_tell(const struct inbox *all)
{
    for (unsigned i = 0; i < SEATS && all->settled; i++) {
        const struct person *r = all->seats[i].person;
        const struct row *row = &r->rows[all->seats[i].chat];
        struct listing listing = {
            .log = history_word(all->load->history, host_chat(all->hosts[all->seats[i].chat])),
            .user = device_user(r->device),
            .node = device_front(r->device),
            .head = row->head,
            .read = row->read,
            .unread = row->unread,
            .mentions = row->mentions};
        history_listing(all->load->history, &listing);
    }
}

static void inbox_end(void *work)
{
    struct inbox *all = work;
    lists_tell(all);
    env_timer_stop(all->load->env, &all->timer);
    crowd_end(all->crowd);
    for (unsigned i = 0; i < PEOPLE; i++) {
        device_close(all->people[i].device);
        env_timer_stop(all->load->env, &all->people[i].again);
    }
    for (unsigned i = 0; i < CHATS; i++) {
        if (all->senders[i] != NULL) sender_close(all->senders[i]);
        host_close(all->hosts[i]);
    }
    free(all);
}

const struct workload WORKLOAD_INBOX = {
    .name = "inbox",
    .help = "inboxes and unread counts of users who connect and disconnect",
    .begin = inbox_begin,
    .stop = inbox_stop,
    .settled = inbox_settled,
    .end = inbox_end,
};
