/* chatd/notify/push.c -- see push.h. Calls takers, audience, hearer, reads, summary, post and the
 * log client.
 *
 * What the feed gave together is a batch. It is over when each provider that is not down has
 * answered, or after HOLD_MS: what takes longer goes on beside the next one, and would be lost if
 * this worker died. Large groups are told some people in each turn of the loop. */
#include "chatd/notify/push.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/db/user_codec.h"
#include "chatd/notify/audience.h"
#include "chatd/notify/digest.h"
#include "chatd/notify/reads.h"
#include "log/base/pack.h"

enum {
    READY_MS = 60000,
    HOLD_MS = 1000, /* A provider that begins to hang holds up this partition once, for so long. */
    TELL_TURN = 100,
    GIVEN_SLOTS = 1024, /* 16 KiB a partition. */
};

struct push;

/* A feed gives the last messages of a chat again when it goes on there. */
struct given {
    uint64_t chat; /* Its hash. */
    seq_t seq;
};

struct push_part {
    struct push *push;
    struct client_feed *feed;
    struct news *news;   /* Given, and not begun. */
    struct batch *batch; /* NULL: none is under way. */
    struct env_timer hold;
    struct given given[GIVEN_SLOTS];
};

struct push {
    struct worker *worker;
    bool stopped;
    struct takers takers;
    struct audiences audiences;
    struct hearers hearers;
    struct reads reads;
    struct summaries summaries;
    struct posts posts;
    struct telling *tellings;
    unsigned parts_count;
    struct push_part *parts;
};

/* ---- one message ---- */

/* From the question who is in the chat until all of them were told. */
struct telling {
    struct telling *prev, *next;
    struct push *push;
    struct news *news;
    struct batch *batch;
    struct audience_ask ask;
    struct client_query query; /* For the author's name. */
    struct buf users, title;   /* Slice user, varint seq of their join. */
    bool written;              /* The notice is. */
    size_t told_bytes;
    struct env_timer turn;
};

/* The messages of a chat stand together, and are told in their order: a device shows the last. */
static void telling_begin(struct telling *telling)
{
    if (telling == NULL || !telling->written || env_timer_started(&telling->turn)) return;
    if (telling == telling->push->tellings ||
        !slice_equal(news_chat(telling->prev->news), news_chat(telling->news)))
        env_timer_start(telling->push->worker->env, &telling->turn, 0);
}

static void telling_end(struct telling *telling)
{
    struct telling *next = telling->next;
    env_timer_stop(telling->push->worker->env, &telling->turn);
    DL_DELETE(telling->push->tellings, telling);
    telling_begin(next);
    buf_free(&telling->query.query.rows);
    buf_free(&telling->users);
    buf_free(&telling->title);
    news_release(telling->news);
    batch_release(telling->batch);
    free(telling);
}

static void tell_some(struct env_timer *timer)
{
    struct telling *telling = CONTAINER_OF(timer, struct telling, turn);
    struct reader r = reader_of(buf_bytes(&telling->users));
    r.at += telling->told_bytes;
    for (unsigned i = 0; i < TELL_TURN && reader_left(&r) > 0; i++) {
        struct slice user = read_slice(&r, ID_BYTES_MAX);
        seq_t joined = read_varint(&r);
        CHECK(!r.failed);
        if (joined <= telling->news->seq && !slice_equal(user, news_by(telling->news)))
            hearer_tell(&telling->push->hearers, user, telling->news);
    }
    telling->told_bytes = telling->users.len - reader_left(&r);
    if (reader_left(&r) > 0)
        env_timer_start(telling->push->worker->env, timer, 0);
    else
        telling_end(telling);
}

/* Without a name the id is one. */
static void name_read(struct client_query *query, int err)
{
    struct telling *telling = CONTAINER_OF(query, struct telling, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (telling->push->stopped) {
        telling_end(telling);
        return;
    }
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    news_write(telling->news, telling->push->worker->org.notices, item.value,
               buf_bytes(&telling->title));
    telling->written = true;
    telling_begin(telling);
}

static void audience_known(struct audience_ask *ask, int err, struct slice takers,
                           struct slice title)
{
    struct telling *telling = CONTAINER_OF(ask, struct telling, ask);
    char stream[USER_STREAM_BYTES];
    if (err != 0 || takers.len == 0 || telling->push->stopped) {
        telling_end(telling);
        return;
    }
    buf_put(&telling->users, takers.data, takers.len);
    buf_put(&telling->title, title.data, title.len);
    telling->query =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = user_stream(stream, news_by(telling->news)),
                                        .prefix = slice_str(USER_NAME),
                                        .limit_count = 1},
                              .done = name_read};
    client_query(telling->push->worker->client, &telling->query);
}

/* Who is in a direct chat stands in its name. */
static void tell_other(struct telling *telling, struct slice a, struct slice b)
{
    struct slice other = slice_equal(a, news_by(telling->news)) ? b : a;
    struct buf takers = {0};
    if (takers_have(&telling->push->takers, other)) {
        buf_slice(&takers, other);
        buf_varint(&takers, 0);
    }
    audience_known(&telling->ask, 0, buf_bytes(&takers), (struct slice){NULL, 0});
    buf_free(&takers);
}

static void tell(struct push *push, struct news *news, struct batch *batch)
{
    struct telling *telling = mem_zero(sizeof(*telling));
    struct slice a, b;
    telling->push = push;
    telling->news = news;
    telling->batch = news->batch = batch;
    batch_use(batch);
    env_timer_init(&telling->turn, tell_some);
    telling->ask.done = audience_known;
    DL_APPEND(push->tellings, telling);
    if (chat_parse(news_chat(news), &a, &b) == CHAT_DIRECT)
        tell_other(telling, a, b);
    else
        audience_ask(&push->audiences, news_chat(news), &telling->ask);
}

/* ---- the feed ---- */

/* Others may have dealt with groups whose members changed meanwhile. */
static void part_held(void *arg, bool held)
{
    if (held) audiences_forget(&((struct push_part *)arg)->push->audiences);
}

static bool part_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    struct push *push = ((struct push_part *)arg)->push;
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID) return false;
    reads_changed(&push->reads, stream, head->version);
    if (push->takers.users.count > 0 &&
        head->time_ms + PUSH_OLD_MS > env_wall_ms(push->worker->env))
        return true;
    audience_changed(&push->audiences, stream); /* If it did, nobody will say so. */
    return false;
}

/* Whether it is given for the first time, as far as that is remembered. */
static bool part_first(struct push_part *part, struct slice chat, seq_t seq)
{
    uint64_t hash = hash64(chat);
    struct given *given = &part->given[hash % GIVEN_SLOTS];
    if (given->chat == hash && seq <= given->seq) return false;
    *given = (struct given){hash, seq};
    return true;
}

static void part_record(void *arg, struct slice stream, const struct record_view *record)
{
    struct push_part *part = arg;
    struct push *push = part->push;
    if (!part_first(part, stream, record->seq)) return;
    if (record->kind >= EVENT_JOIN) audience_changed(&push->audiences, stream);
    if (record->time_ms + PUSH_OLD_MS <= env_wall_ms(push->worker->env)) return;
    struct news *news = news_make(stream, record);
    if (news != NULL) DL_APPEND(part->news, news);
}

static void batch_over(void *arg)
{
    struct push_part *part = arg;
    env_timer_stop(part->push->worker->env, &part->hold);
    part->batch = NULL;
    if (!part->push->stopped) client_feed_done(part->feed);
}

static void hold_over(struct env_timer *timer)
{
    struct push_part *part = CONTAINER_OF(timer, struct push_part, hold);
    part->batch->arg = NULL;
    batch_over(part);
}

static void part_batch(void *arg)
{
    struct push_part *part = arg;
    struct news *news = part->news, *each, *next;
    struct batch *batch = part->batch = mem_zero(sizeof(*batch));
    part->news = NULL;
    *batch = (struct batch){.uses = 1, .over = batch_over, .arg = part};
    env_timer_start(part->push->worker->env, &part->hold, HOLD_MS);
    DL_FOREACH_SAFE(news, each, next)
    {
        DL_DELETE(news, each);
        tell(part->push, each, batch);
    }
    batch_release(batch);
}

static const struct feed_handlers FEED = {
    .held = part_held, .wanted = part_wanted, .record = part_record, .batch = part_batch};

/* ---- life ---- */

static void push_wait(struct push *push);

static void push_ready(void *arg, int err)
{
    struct push *push = arg;
    if (push->stopped || err == ERR_CANCELED) return;
    if (err != 0) {
        push_wait(push);
        return;
    }
    push->parts_count = client_partitions(push->worker->client);
    push->parts = mem_zero(push->parts_count * sizeof(push->parts[0]));
    for (unsigned i = 0; i < push->parts_count; i++) {
        struct push_part *part = &push->parts[i];
        part->push = push;
        env_timer_init(&part->hold, hold_over);
        part->feed =
            client_feed_open(push->worker->client, slice_str(PUSH_FEED), (part_t)i, &FEED, part);
    }
}

static void push_wait(struct push *push)
{
    client_when_ready(push->worker->client, READY_MS, push_ready, push);
}

static void *push_begin(struct worker *worker)
{
    struct push *push = mem_zero(sizeof(*push));
    push->worker = worker;
    takers_open(&push->takers, worker->env, worker->client);
    posts_open(&push->posts, worker, &push->takers);
    push->audiences = (struct audiences){.takers = &push->takers, .client = worker->client};
    push->hearers.posts = &push->posts;
    summaries_open(&push->summaries, worker, &push->hearers);
    reads_open(&push->reads, &push->takers, &push->hearers);
    push_wait(push);
    return push;
}

static void push_stop(void *state)
{
    struct push *push = state;
    push->stopped = true;
    for (unsigned i = 0; i < push->parts_count; i++) {
        env_timer_stop(push->worker->env, &push->parts[i].hold);
        client_feed_close(push->parts[i].feed);
    }
    summaries_stop(&push->summaries);
    reads_stop(&push->reads);
    hearers_stop(&push->hearers);
    posts_stop(&push->posts);
    takers_stop(&push->takers);
}

static void push_end(void *state)
{
    struct push *push = state;
    struct telling *telling, *next;
    DL_FOREACH_SAFE(push->tellings, telling, next) telling_end(telling);
    for (unsigned i = 0; i < push->parts_count; i++) {
        struct news *news, *after;
        DL_FOREACH_SAFE(push->parts[i].news, news, after) news_release(news);
    }
    reads_close(&push->reads);
    posts_close(&push->posts);
    audiences_close(&push->audiences);
    takers_close(&push->takers);
    free(push->parts);
    free(push);
}

const struct job PUSH_JOB = {push_begin, push_stop, push_end};
