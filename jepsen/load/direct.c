/* jepsen/load/direct.c -- workload direct: two people who never met write to each other at once,
 * through whichever front-ends: one chat comes of it, with all that both of them said, and stands
 * in the lists of both.
 *
 * When both are done the chat is read whole, then their lists; then another two begin. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/sender.h"
#include "jepsen/load/workload.h"

enum {
    PAIRS = 2, /* At a time. */
    SIDES = 2,
    SENDS_PER_S = 4,
    TALK_MS = 2000,
    LOOK_MS = 100,
    LIST_ROWS = 10, /* There is one. */
};

struct pair;

struct side {
    struct pair *pair;
    char user[LOAD_NAME_BYTES];
    struct sender *sender;
    struct device *device; /* For the list; NULL before it is time. */
    struct ask ask;
    bool asking, told;
};

struct pair {
    struct load *load;
    bool there; /* Else the rest is nothing. */
    char chat[LOAD_CHAT_BYTES];
    struct side sides[SIDES];
    struct host *host; /* Reads it all. */
    uint64_t begun_ms;
};

struct pairs {
    struct load *load;
    struct env_timer timer;
    unsigned count; /* So many met. */
    bool stopped;
    struct pair all[PAIRS];
};

/* ---- the lists ---- */

static uint64_t number_of(json_t *tree, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(tree, key));
}

/* row NULL: the list does not tell the chat. */
static void list_tell(struct side *side, json_t *row)
{
    struct load *load = side->pair->load;
    struct listing listing = {.log = history_word(load->history, side->pair->chat),
                              .user = device_user(side->device),
                              .node = device_front(side->device),
                              .head = number_of(row, "head"),
                              .read = number_of(row, "read"),
                              .unread = (uint32_t)number_of(row, "unread"),
                              .mentions = (uint32_t)number_of(row, "ment")};
    history_listing(load->history, &listing);
    side->told = true;
}

/* What cannot be known in time is left out of a list: then it is asked for again. */
static void list_done(struct ask *ask, json_t *ok, json_t *err)
{
    struct side *side = CONTAINER_OF(ask, struct side, ask);
    json_t *row;
    size_t at;
    enum op_why why;
    side->asking = false;
    if (err != NULL) (void)load_refusal(side->pair->load, err, &why);
    json_array_foreach(json_object_get(ok, "chats"), at, row)
    {
        const char *chat = json_string_value(json_object_get(row, "c"));
        if (chat != NULL && strcmp(chat, side->pair->chat) == 0) list_tell(side, row);
    }
}

static bool list_told(struct side *side)
{
    static const struct device_handlers HANDLERS = {.ready = NULL};
    if (side->device == NULL)
        side->device = device_open(side->pair->load, side->user, "list", &HANDLERS, side);
    side->ask.done = list_done;
    if (!side->told && !side->asking)
        side->asking = device_ask(side->device, &side->ask, "inbox", "\"limit\":%d", LIST_ROWS);
    return side->told;
}

/* ---- two people ---- */

static void pair_begin(struct pairs *pairs, struct pair *pair)
{
    struct load *load = pairs->load;
    *pair = (struct pair){.load = load, .there = true, .begun_ms = env_now_ms(load->env)};
    for (unsigned i = 0; i < SIDES; i++) {
        pair->sides[i].pair = pair;
        snprintf(pair->sides[i].user, LOAD_NAME_BYTES, "%s-%u%s", load->tag, pairs->count,
                 i == 0 ? "a" : "b");
    }
    pairs->count++;
    snprintf(pair->chat, sizeof(pair->chat), "d/%s/%s", pair->sides[0].user, pair->sides[1].user);
    for (unsigned i = 0; i < SIDES; i++) {
        struct sender_config config = {.user = pair->sides[i].user,
                                       .device = "phone",
                                       .chat = pair->chat,
                                       .rate = SENDS_PER_S};
        pair->sides[i].sender = sender_open(load, &config);
        struct membership both = {.log = history_word(load->history, pair->chat),
                                  .who = history_word(load->history, pair->sides[i].user),
                                  .joined = true}; /* Before its first event. */
        history_membership(load->history, &both);
    }
}

static void pair_end(struct pair *pair)
{
    for (unsigned i = 0; i < SIDES && pair->there; i++) {
        struct side *side = &pair->sides[i];
        if (side->device != NULL && !side->told) list_tell(side, NULL);
        if (side->device != NULL) device_close(side->device);
        sender_close(side->sender);
    }
    if (pair->host != NULL) host_close(pair->host);
    *pair = (struct pair){.there = false};
}

/* Talk, wait for what became of it, read, part. */
static void pair_look(struct pair *pair)
{
    bool over = env_now_ms(pair->load->env) > pair->begun_ms + TALK_MS;
    bool decided = true, told = true;
    for (unsigned i = 0; i < SIDES; i++)
        over &= sender_said(pair->sides[i].sender) > 0;
    for (unsigned i = 0; i < SIDES && over; i++)
        sender_stop(pair->sides[i].sender);
    for (unsigned i = 0; i < SIDES; i++)
        decided &= sender_decided(pair->sides[i].sender);
    if (!decided) return;
    if (pair->host == NULL) pair->host = host_of(pair->load, pair->sides[0].user, pair->chat);
    if (!hosts_have_read(&pair->host, 1)) return;
    for (unsigned i = 0; i < SIDES; i++)
        told &= list_told(&pair->sides[i]);
    if (told) pair_end(pair);
}

static void pairs_look(struct env_timer *timer)
{
    struct pairs *pairs = CONTAINER_OF(timer, struct pairs, timer);
    for (unsigned i = 0; i < PAIRS; i++) {
        if (pairs->all[i].there)
            pair_look(&pairs->all[i]);
        else if (!pairs->stopped)
            pair_begin(pairs, &pairs->all[i]);
    }
    env_timer_start(pairs->load->env, &pairs->timer, LOOK_MS);
}

/* ---- the workload ---- */

static void *direct_begin(struct load *load, struct rooms *rooms)
{
    struct pairs *pairs = mem_zero(sizeof(*pairs));
    (void)rooms;
    pairs->load = load;
    env_timer_init(&pairs->timer, pairs_look);
    env_timer_start(load->env, &pairs->timer, LOOK_MS);
    return pairs;
}

static void direct_stop(void *work)
{
    ((struct pairs *)work)->stopped = true;
}

static bool direct_settled(void *work)
{
    const struct pairs *pairs = work;
    for (unsigned i = 0; i < PAIRS; i++)
        if (pairs->all[i].there) return false;
    return true;
}

static void direct_end(void *work)
{
    struct pairs *pairs = work;
    env_timer_stop(pairs->load->env, &pairs->timer);
    for (unsigned i = 0; i < PAIRS; i++)
        pair_end(&pairs->all[i]);
    free(pairs);
}

const struct workload WORKLOAD_DIRECT = {
    .name = "direct",
    .help = "two users start a direct chat with each other at the same time",
    .begin = direct_begin,
    .stop = direct_stop,
    .settled = direct_settled,
    .end = direct_end,
};
