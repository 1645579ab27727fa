/* chatd/notify/push.c -- see push.h.
 *
 * The feed delivers messages in batches. A batch is over when every provider that is not down has
 * answered, or after HOLD_MS. What takes longer is saved (retries.h) before the feed moves on, and
 * continues alongside the next batch. A large group is notified over several turns of the loop. */
#include "chatd/notify/push.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/db/rows.h"
#include "chatd/notify/audience.h"
#include "chatd/notify/digest.h"
#include "chatd/notify/reads.h"
#include "chatd/notify/resume.h"
#include "log/base/pack.h"
#include "raft/client/assignment.h"

enum {
    READY_POLL_MS = 50, /* Polling sends no request. */
    HOLD_MS = 1000,     /* A provider that starts to hang delays a partition once, by this much. */
    TURN_USERS = 100,
    SEEN_SLOTS = 1024, /* 16 KiB a partition. */
};

struct push;

/* The feed repeats the last messages of a chat when it resumes there. */
struct seen {
    uint64_t chat; /* Its hash. */
    seq_t seq;
};

struct push_part {
    struct push *push;
    part_t number;
    struct client_feed *feed;
    struct news *news;   /* Received from the feed, and not started yet. */
    struct batch *batch; /* NULL: none is under way. */
    struct env_timer hold;
    struct seen seen[SEEN_SLOTS];
};

struct push {
    struct worker *worker;
    bool stopped;
    struct env_timer ready;
    struct subscribers subscribers;
    struct audiences audiences;
    struct recipients recipients;
    struct reads reads;
    struct digests digests;
    struct deliveries deliveries;
    struct retries retries;
    struct resumer resumer;
    struct fanout *fanouts;
    unsigned parts_count;
    struct push_part *parts;
};

/* ---- one message ---- */

/* A message, from looking up its audience until all of them are notified. */
struct fanout {
    struct fanout *prev, *next;
    struct push *push;
    struct news *news;
    struct batch *batch;
    struct audience_ask ask;
    struct client_query query; /* For the author's name. */
    struct buf users, title;   /* users: as in struct audience_ask. */
    bool written;              /* The notification's text is ready. */
    size_t done_bytes;
    struct env_timer turn;
};

/* The messages of a chat are adjacent in the list. They are sent in order, because a device shows
 * the last one. */
static void fanout_begin(struct fanout *fanout)
{
    if (fanout == NULL || !fanout->written || env_timer_started(&fanout->turn)) return;
    if (fanout == fanout->push->fanouts ||
        !slice_equal(news_chat(fanout->prev->news), news_chat(fanout->news)))
        env_timer_start(fanout->push->worker->env, &fanout->turn, 0);
}

static void fanout_end(struct fanout *fanout)
{
    struct fanout *next = fanout->next;
    env_timer_stop(fanout->push->worker->env, &fanout->turn);
    DL_DELETE(fanout->push->fanouts, fanout);
    fanout_begin(next);
    buf_free(&fanout->query.query.rows);
    buf_free(&fanout->users);
    buf_free(&fanout->title);
    news_release(fanout->news);
    batch_release(fanout->batch);
    free(fanout);
}

static void notify_some(struct env_timer *timer)
{
    struct fanout *fanout = CONTAINER_OF(timer, struct fanout, turn);
    struct reader r = reader_of(buf_bytes(&fanout->users));
    r.at += fanout->done_bytes;
    for (unsigned i = 0; i < TURN_USERS && reader_left(&r) > 0; i++) {
        struct slice user = read_slice(&r, ID_BYTES_MAX);
        seq_t joined = read_varint(&r);
        CHECK(!r.failed);
        if (joined <= fanout->news->seq && !slice_equal(user, news_by(fanout->news)))
            recipient_notify(&fanout->push->recipients, user, fanout->news);
    }
    fanout->done_bytes = fanout->users.len - reader_left(&r);
    if (reader_left(&r) > 0)
        env_timer_start(fanout->push->worker->env, timer, 0);
    else
        fanout_end(fanout);
}

/* Without a name, the sender's id is shown. */
static void name_read(struct client_query *query, int err)
{
    struct fanout *fanout = CONTAINER_OF(query, struct fanout, query);
    struct slice rows = err == 0 ? buf_bytes(&query->query.rows) : (struct slice){0};
    if (fanout->push->stopped) {
        fanout_end(fanout);
        return;
    }
    news_write(fanout->news, fanout->push->worker->org.notices,
               find_item(rows, slice_str(USER_NAME)).value, buf_bytes(&fanout->title));
    fanout->written = true;
    fanout_begin(fanout);
}

static void audience_known(struct audience_ask *ask, int err, struct slice subscribers,
                           struct slice title)
{
    struct fanout *fanout = CONTAINER_OF(ask, struct fanout, ask);
    char stream[USER_STREAM_BYTES];
    if (err != 0 || subscribers.len == 0 || fanout->push->stopped) {
        fanout_end(fanout);
        return;
    }
    fanout->news->group_dm = ask->group_dm;
    buf_put(&fanout->users, subscribers.data, subscribers.len);
    buf_put(&fanout->title, title.data, title.len);
    fanout->query =
        (struct client_query){.query = query_attributes(user_stream(stream, news_by(fanout->news)),
                                                        slice_str(USER_NAME), 1),
                              .done = name_read};
    client_query(fanout->push->worker->client, &fanout->query);
}

/* The id of a direct chat names its members. */
static void direct_audience(struct fanout *fanout, struct slice a, struct slice b)
{
    struct slice other = slice_equal(a, news_by(fanout->news)) ? b : a;
    struct buf subscribers = {0};
    if (subscribers_have(&fanout->push->subscribers, other)) {
        buf_slice(&subscribers, other);
        buf_varint(&subscribers, 0);
    }
    audience_known(&fanout->ask, 0, buf_bytes(&subscribers), (struct slice){NULL, 0});
    buf_free(&subscribers);
}

static void fanout_create(struct push *push, struct news *news, struct batch *batch)
{
    struct fanout *fanout = mem_zero(sizeof(*fanout));
    struct slice a, b;
    fanout->push = push;
    fanout->news = news;
    fanout->batch = news->batch = batch;
    batch_use(batch);
    env_timer_init(&fanout->turn, notify_some);
    fanout->ask.done = audience_known;
    DL_APPEND(push->fanouts, fanout);
    if (chat_parse(news_chat(news), &a, &b) == CHAT_DIRECT)
        direct_audience(fanout, a, b);
    else
        audience_ask(&push->audiences, news_chat(news), &fanout->ask);
}

/* ---- the feed ---- */

static void part_drop_news(struct push_part *part)
{
    struct news *news, *next;
    if (part->news != NULL) memset(part->seen, 0, sizeof(part->seen));
    DL_FOREACH_SAFE(part->news, news, next) news_release(news);
    part->news = NULL;
}

static void part_held(void *arg, bool held)
{
    struct push_part *part = arg;
    /* Another worker had the feed, so changes of members may have been missed. */
    if (held) audiences_forget(&part->push->audiences);
    part_drop_news(part); /* The next holder gets these messages from the feed. */
    retries_hold(&part->push->retries, part->number, held);
}

static bool part_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    struct push *push = ((struct push_part *)arg)->push;
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID) return false;
    reads_changed(&push->reads, stream, head->version);
    if (push->subscribers.users.count > 0 &&
        head->time_ms + PUSH_OLD_MS > env_wall_ms(push->worker->env))
        return true;
    audience_changed(&push->audiences,
                     stream); /* Its records are skipped, so a change would go unnoticed. */
    return false;
}

/* Whether the message is new, as far as this worker remembers. */
static bool part_first(struct push_part *part, struct slice chat, seq_t seq)
{
    uint64_t hash = hash64(chat);
    struct seen *seen = &part->seen[hash % SEEN_SLOTS];
    if (seen->chat == hash && seq <= seen->seq) return false;
    *seen = (struct seen){hash, seq};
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

/* Cold records are too old to notify anyone, but may have changed the members. */
static void part_cold(void *arg, struct slice stream, int64_t since_ms, seq_t last)
{
    (void)since_ms;
    (void)last;
    audience_changed(&((struct push_part *)arg)->push->audiences, stream);
}

static void batch_saved(void *part)
{
    client_feed_done(((struct push_part *)part)->feed);
}

static void batch_end(struct push_part *part, bool overdue)
{
    env_timer_stop(part->push->worker->env, &part->hold);
    part->batch = NULL;
    if (!part->push->stopped)
        retries_when_saved(&part->push->retries, part->number, overdue, batch_saved, part);
}

static void batch_over(void *part)
{
    batch_end(part, false);
}

static void hold_over(struct env_timer *timer)
{
    struct push_part *part = CONTAINER_OF(timer, struct push_part, hold);
    part->batch->arg = NULL;
    batch_end(part, true);
}

static void batch_begin(void *arg)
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
        fanout_create(part->push, each, batch);
    }
    batch_release(batch);
}

/* A new message must find the saved notification that it replaces, or that one would come last. */
static void part_batch(void *arg)
{
    struct push_part *part = arg;
    retries_when_loaded(&part->push->retries, part->number, batch_begin, part);
}

static const struct feed_handlers FEED = {.held = part_held,
                                          .wanted = part_wanted,
                                          .record = part_record,
                                          .cold = part_cold,
                                          .batch = part_batch};

/* ---- saved notifications ---- */

static void retry_due(struct retries *retries)
{
    resume_due(&CONTAINER_OF(retries, struct push, retries)->resumer);
}

static void retry_handed_over(struct retries *retries, uint64_t topic)
{
    delivery_abandon(&CONTAINER_OF(retries, struct push, retries)->deliveries, topic);
}

static const struct retries_handlers RETRIES = {.due = retry_due, .handed_over = retry_handed_over};

/* ---- starting and stopping ---- */

/* A front-end gets its feeds as soon as it opens them. It would skip messages if it did not know
 * the subscribers yet, and could show text that the organization hides. */
static void open_feeds(struct env_timer *timer)
{
    struct push *push = CONTAINER_OF(timer, struct push, ready);
    if (!push->subscribers.loaded || !push->worker->org.known) {
        env_timer_start(push->worker->env, timer, READY_POLL_MS);
        return;
    }
    push->parts_count = client_partitions(push->worker->client);
    push->parts = mem_zero(push->parts_count * sizeof(push->parts[0]));
    for (unsigned i = 0; i < push->parts_count; i++) {
        struct push_part *part = &push->parts[i];
        part->push = push;
        env_timer_init(&part->hold, hold_over);
        part->number = (part_t)i;
        part->feed = assignment_feed_open(push->worker->jobs.assignment, slice_str(PUSH_FEED),
                                          part->number, SKILL_APNS | SKILL_FCM, &FEED, part);
    }
}

static void *push_begin(struct worker *worker)
{
    struct push *push = mem_zero(sizeof(*push));
    push->worker = worker;
    subscribers_open(&push->subscribers, worker->env, worker->client);
    retries_open(&push->retries, &worker->scheduler, &RETRIES);
    deliveries_open(&push->deliveries, worker, &push->subscribers, &push->retries);
    push->resumer = (struct resumer){
        .worker = worker, .retries = &push->retries, .recipients = &push->recipients};
    push->audiences =
        (struct audiences){.subscribers = &push->subscribers, .client = worker->client};
    push->recipients.deliveries = &push->deliveries;
    digests_open(&push->digests, worker, &push->recipients);
    reads_open(&push->reads, &worker->scheduler, &push->subscribers, &push->recipients);
    env_timer_init(&push->ready, open_feeds);
    env_timer_start(worker->env, &push->ready, 0);
    return push;
}

static void push_stop(void *state)
{
    struct push *push = state;
    push->stopped = true;
    env_timer_stop(push->worker->env, &push->ready);
    for (unsigned i = 0; i < push->parts_count; i++) {
        env_timer_stop(push->worker->env, &push->parts[i].hold);
        client_feed_close(push->parts[i].feed);
    }
    retries_stop(&push->retries);
    digests_stop(&push->digests);
    reads_stop(&push->reads);
    recipients_stop(&push->recipients);
    deliveries_stop(&push->deliveries);
    subscribers_stop(&push->subscribers);
}

static void push_end(void *state)
{
    struct push *push = state;
    struct fanout *fanout, *next;
    DL_FOREACH_SAFE(push->fanouts, fanout, next) fanout_end(fanout);
    for (unsigned i = 0; i < push->parts_count; i++)
        part_drop_news(&push->parts[i]);
    retries_close(&push->retries);
    reads_close(&push->reads);
    deliveries_close(&push->deliveries);
    audiences_close(&push->audiences);
    subscribers_close(&push->subscribers);
    free(push->parts);
    free(push);
}

const struct job PUSH_JOB = {push_begin, push_stop, push_end};
