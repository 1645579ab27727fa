/* jepsen/load/member.c -- workload member: people are added, removed, and leave, while they write,
 * read and follow: nothing by or for anybody who is no member.
 *
 * Of one chat they see what was while they were members, of the other one all.
 * One owner adds and removes on two devices; each of the others writes on one device, follows on
 * one, and reads or leaves on another. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/follower.h"
#include "jepsen/load/host.h"
#include "jepsen/load/page.h"
#include "jepsen/load/sender.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum {
    CHATS = 2,
    PEOPLE = 4, /* Beside the owner. */
    OWNER_DEVICES = 2,
    VISITORS = PEOPLE + OWNER_DEVICES,
    EVERY_MS = 250,
    LEAVES = 20, /* One of so many turns of a person. */
    BY_TIME = 5, /* One of so many of their pages begins at a time, so long ago. */
    PAST_MS = 5000,
    LISTS = 8, /* One of so many turns asks who is a member. */
    SENDS_PER_S = 8,
};

struct party {
    struct host *host;
    char users[PEOPLE][LOAD_NAME_BYTES];
    struct sender *senders[PEOPLE];     /* NULL before the chat is made. */
    struct follower *followers[PEOPLE]; /* Likewise. */
};
struct members {
    struct load *load;
    struct party parties[CHATS];
    struct crowd *crowd;
    struct env_timer timer; /* Until the chats are made. */
    bool stopped;
};

/* ---- the owner ---- */

static void change_told(struct visitor *v, json_t *ok)
{
    v->op.member.seq = (uint64_t)json_integer_value(json_object_get(ok, "seq"));
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

static void change_turn(struct visitor *v)
{
    const struct party *party = v->about;
    const char *user = party->users[splitmix_below(&v->chance, PEOPLE)];
    bool add = splitmix_below(&v->chance, 2) == 0;
    v->op = visitor_op(v, add ? OP_ADD : OP_KICK);
    v->op.member.who = history_word(v->load->history, user);
    visitor_ask(v, add ? "chat.add" : "chat.kick", "\"c\":\"%s\",\"users\":[\"%s\"]", v->chat,
                user);
}

/* ---- who is a member ---- */

static void list_turn(struct visitor *v)
{
    const struct party *party = v->about;
    uint64_t behind = splitmix_below(&v->chance, 2 * PEOPLE);
    uint64_t limit = 1 + splitmix_below(&v->chance, PEOPLE + 1);
    const char *after = behind < PEOPLE ? party->users[behind] : "0"; /* That is before all. */
    v->op = visitor_op(v, OP_MEMBERS);
    v->op.members.after = history_word(v->load->history, after);
    visitor_ask(v, "chat.members", "\"c\":\"%s\",\"from\":\"%s\",\"limit\":%llu", v->chat, after,
                (unsigned long long)limit);
}

static void list_told(struct visitor *v, json_t *ok)
{
    json_t *list = json_object_get(ok, "members"), *row;
    size_t at;
    struct entry *who = mem_zero((json_array_size(list) + 1) * sizeof(*who));
    json_array_foreach(list, at, row)
    {
        const char *user = json_string_value(json_object_get(row, "u"));
        who[at].key = history_word(v->load->history, user == NULL ? "" : user);
    }
    v->op.members.who = who;
    v->op.members.who_count = (uint32_t)json_array_size(list);
    v->op.members.more = json_is_true(json_object_get(ok, "more"));
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
    free(who);
}

/* ---- the others ---- */

static void person_told(struct visitor *v, json_t *ok)
{
    struct page page;
    if (v->op.f == OP_KICK) {
        change_told(v, ok);
        return;
    }
    if (v->op.f == OP_MEMBERS) {
        list_told(v, ok);
        return;
    }
    page_take(v->load, ok, &page);
    page_tell(v->load, &v->op, &page);
    v->known = page.head;
    page_free(&page);
}

static void person_turn(struct visitor *v)
{
    if (splitmix_below(&v->chance, LEAVES) == 0) {
        v->op = visitor_op(v, OP_KICK);
        v->op.member.who = v->op.user;
        visitor_ask(v, "chat.leave", "\"c\":\"%s\"", v->chat);
        return;
    }
    if (splitmix_below(&v->chance, LISTS) == 0) {
        list_turn(v);
        return;
    }
    v->op = visitor_op(v, OP_HIST); /* from 0: they see what came after their joining. */
    v->op.hist.head = UNSAID;
    if (splitmix_below(&v->chance, BY_TIME) == 0) { /* Mostly from before they joined. */
        v->op.hist.since_ms = (uint64_t)env_wall_ms(v->load->env) - PAST_MS;
        visitor_ask(v, "hist", "\"c\":\"%s\",\"at\":%llu,\"limit\":5", v->chat,
                    (unsigned long long)v->op.hist.since_ms);
        return;
    }
    visitor_ask(v, "hist", "\"c\":\"%s\",\"from\":%llu,\"limit\":50", v->chat,
                (unsigned long long)(1 + splitmix_below(&v->chance, v->known + 1)));
}

/* ---- the workload ---- */

static void party_open(struct load *load, struct party *party, unsigned number)
{
    char name[16], users[PEOPLE * (LOAD_NAME_BYTES + 3) + 2];
    size_t used = 0;
    for (unsigned i = 0; i < PEOPLE; i++) {
        snprintf(party->users[i], LOAD_NAME_BYTES, "%s-p%uu%u", load->tag, number, i);
        used += (size_t)snprintf(users + used, sizeof(users) - used, "%c\"%s\"", i == 0 ? '[' : ',',
                                 party->users[i]);
    }
    snprintf(users + used, sizeof(users) - used, "]");
    snprintf(name, sizeof(name), "party%u", number);
    party->host = host_open(load, name, users, number % 2 == 1);
}

static void party_begin(struct load *load, struct party *party)
{
    const char *chat = host_chat(party->host);
    for (unsigned i = 0; i < PEOPLE; i++) {
        struct sender_config sender = {
            .user = party->users[i], .device = "phone", .chat = chat, .rate = SENDS_PER_S};
        struct follower_config follower = {
            .user = party->users[i], .device = "watch", .chat = chat};
        party->senders[i] = sender_open(load, &sender);
        party->followers[i] = follower_open(load, &follower);
    }
}

/* They write and follow once there is a chat. */
static void party_look(struct env_timer *timer)
{
    struct members *members = CONTAINER_OF(timer, struct members, timer);
    bool missing = false;
    for (unsigned i = 0; i < CHATS && !members->stopped; i++) {
        struct party *party = &members->parties[i];
        bool made = host_chat(party->host)[0] != '\0';
        if (made && party->senders[0] == NULL) party_begin(members->load, party);
        missing |= !made;
    }
    if (missing) env_timer_start(members->load->env, &members->timer, EVERY_MS);
}

static void *member_begin(struct load *load, struct rooms *rooms)
{
    struct members *members = mem_zero(sizeof(*members));
    (void)rooms;
    members->load = load;
    members->crowd = crowd_make(CHATS * VISITORS);
    for (unsigned i = 0; i < CHATS; i++)
        party_open(load, &members->parties[i], i);
    for (unsigned i = 0; i < members->crowd->count; i++) {
        struct party *party = &members->parties[i / VISITORS];
        unsigned number = i % VISITORS;
        bool owner = number >= PEOPLE;
        char device[16];
        snprintf(device, sizeof(device), "desk%u", number);
        members->crowd->all[i] = (struct visitor){.chat = host_chat(party->host),
                                                  .about = party,
                                                  .turn = owner ? change_turn : person_turn,
                                                  .told = owner ? change_told : person_told};
        visitor_come(&members->crowd->all[i], load,
                     owner ? host_user(party->host) : party->users[number], device, EVERY_MS);
    }
    env_timer_init(&members->timer, party_look);
    env_timer_start(load->env, &members->timer, EVERY_MS);
    return members;
}

static void member_stop(void *work)
{
    struct members *members = work;
    members->stopped = true;
    crowd_stop(members->crowd);
    for (unsigned i = 0; i < CHATS * PEOPLE; i++) {
        struct party *party = &members->parties[i / PEOPLE];
        if (party->senders[i % PEOPLE] == NULL) continue;
        sender_stop(party->senders[i % PEOPLE]);
        follower_stop(party->followers[i % PEOPLE]);
    }
}

/* Everything that was asked has its outcome. */
static bool member_decided(const struct members *members)
{
    if (!crowd_settled(members->crowd)) return false;
    for (unsigned i = 0; i < CHATS * PEOPLE; i++) {
        const struct sender *sender = members->parties[i / PEOPLE].senders[i % PEOPLE];
        if (sender != NULL && !sender_decided(sender)) return false;
    }
    return true;
}

static bool member_settled(void *work)
{
    struct members *members = work;
    struct host *hosts[CHATS];
    bool settled = true;
    if (!member_decided(members)) return false;
    for (unsigned i = 0; i < CHATS * PEOPLE; i++) {
        struct follower *follower = members->parties[i / PEOPLE].followers[i % PEOPLE];
        if (follower != NULL) settled &= follower_settled(follower);
    }
    for (unsigned i = 0; i < CHATS; i++)
        hosts[i] = members->parties[i].host;
    return hosts_have_read(hosts, CHATS) && settled;
}

static void member_end(void *work)
{
    struct members *members = work;
    env_timer_stop(members->load->env, &members->timer);
    crowd_end(members->crowd);
    for (unsigned i = 0; i < CHATS * PEOPLE; i++) {
        struct party *party = &members->parties[i / PEOPLE];
        if (party->senders[i % PEOPLE] == NULL) continue;
        sender_close(party->senders[i % PEOPLE]);
        follower_close(party->followers[i % PEOPLE]);
    }
    for (unsigned i = 0; i < CHATS; i++)
        host_close(members->parties[i].host);
    free(members);
}

const struct workload WORKLOAD_MEMBER = {
    .name = "member",
    .help = "members are added, removed and leave while they write, read and follow",
    .begin = member_begin,
    .stop = member_stop,
    .settled = member_settled,
    .end = member_end,
};
