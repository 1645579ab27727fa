/* chatd/notify/push.c -- see push.h.
 *
 * The feed delivers messages in batches. A batch ends when all its notifications have a response,
 * or after HOLD_MS. It does not wait for a provider that is down. Unfinished work is saved
 * (retries.h) before the feed advances, and continues alongside the next batch. */
#include "chatd/notify/push.h"

#include <stdlib.h>

#include "chatd/messages/late_mention.h"
#include "chatd/notify/email/digest.h"
#include "chatd/notify/fanout.h"
#include "chatd/notify/reads.h"
#include "chatd/notify/resume.h"
#include "chatd/notify/rings.h"
#include "log/base/pack.h"
#include "raft/client/assignment.h"

enum {
    /* How often open_feeds checks whether it can start. The check is local, and therefore cheap. */
    READY_POLL_MS = 50,
    /* The longest that a batch may hold up the feed. A hung provider causes this delay only once,
     * because it then counts as down. */
    HOLD_MS = 1000,
    SEEN_SLOTS = 1024, /* The size of the deduplication table: 16 KiB per partition. */
};

struct push;

/* A chat's last seen seq, for skipping the messages that the feed repeats when it resumes. */
struct seen {
    uint64_t chat; /* The hash of the chat's id. */
    seq_t seq;
};

struct push_part {
    struct push *push;
    part_t number;
    struct client_feed *feed;
    /* Messages from the feed whose fan-out has not started yet. Each is encoded as the chat id (a
     * slice) and the seq (a varint). */
    struct buf messages;
    struct batch *batch; /* The batch in progress, or NULL. */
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
    struct fanouts fanouts;
    struct rings rings;
    unsigned parts_count;
    struct push_part *parts;
};

/* ---- the feed ---- */

static void part_held(void *arg, bool held)
{
    struct push_part *part = arg;
    /* Clear the member cache: changes may have been missed while another worker had the feed. */
    if (held) audiences_forget(&part->push->audiences);
    /* Discard the pending messages. The feed delivers them again to the worker that reads it
     * next. */
    if (part->messages.len > 0) memset(part->seen, 0, sizeof(part->seen));
    part->messages.len = 0;
    retries_hold(&part->push->retries, part->number, held);
    if (!held) fanouts_detach(&part->push->fanouts, part->number);
}

static bool part_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    struct push *push = ((struct push_part *)arg)->push;
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID) return false;
    reads_changed(&push->reads, stream, head->version);
    if (push->subscribers.users.count > 0) return true;
    /* Nobody subscribes to notifications, so skip the chat's records. Those records may change its
     * members, so invalidate the cached member list. */
    audience_changed(&push->audiences, stream);
    return false;
}

/* Whether the message is new, as far as this worker remembers. */
static bool is_unseen(struct push_part *part, struct slice chat, seq_t seq)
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
    if (!is_unseen(part, stream, record->seq)) return;
    if (record->kind == EVENT_CALL)
        rings_record(&push->rings, stream, record);
    else if (record->kind >= EVENT_JOIN && record->kind != EVENT_TOLD)
        audience_changed(&push->audiences, stream);
    if (record->kind == EVENT_EDIT || record->kind == EVENT_DEL)
        fanout_message_changed(&push->fanouts, stream, record->ref);
    if (!news_is_message(record) && !is_late_mention(record)) return;
    if (audience_is_empty(&push->audiences, stream, event_user(record))) return;
    if (record->time_ms + PUSH_OLD_MS <= env_wall_ms(push->worker->env)) {
        push->worker->stats.dropped[DROPPED_FANOUT]++;
        return;
    }
    buf_slice(&part->messages, stream);
    buf_varint(&part->messages, record->seq);
}

/* Records in cold history are too old to notify anyone. They may have changed the chat's members,
 * though, so invalidate the cached list. */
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

static void batch_over(void *arg)
{
    struct push_part *part = arg;
    env_timer_stop(part->push->worker->env, &part->hold);
    part->batch = NULL;
    if (!part->push->stopped)
        retries_when_saved(&part->push->retries, part->number, batch_saved, part);
}

static void hold_over(struct env_timer *timer)
{
    struct push_part *part = CONTAINER_OF(timer, struct push_part, hold);
    batch_retain(part->batch);
    fanouts_save(&part->push->fanouts, part->batch);
    batch_release(part->batch);
}

static void batch_begin(void *arg)
{
    struct push_part *part = arg;
    struct batch *batch = part->batch = mem_zero(sizeof(*batch));
    *batch = (struct batch){.uses = 1, .over = batch_over, .arg = part};
    env_timer_start(part->push->worker->env, &part->hold, HOLD_MS);
    for (struct reader r = reader_of(buf_bytes(&part->messages)); reader_left(&r) > 0;) {
        struct slice chat = read_slice(&r, CHAT_BYTES_MAX);
        fanout_add(&part->push->fanouts, chat, read_varint(&r), batch);
    }
    buf_free(&part->messages);
    batch_release(batch);
}

/* Load the partition's saved notifications before starting the batch. Otherwise a device could get
 * an old notification after its replacement. */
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

/* Resume a saved fan-out. If too many are running, resume_due tries again later. */
static void retry_fanout_loaded(struct retries *retries, struct slice chat)
{
    (void)fanout_resume(&CONTAINER_OF(retries, struct push, retries)->fanouts, chat);
}

static void retry_handed_over(struct retries *retries, uint64_t topic)
{
    struct push *push = CONTAINER_OF(retries, struct push, retries);
    delivery_abandon(&push->deliveries, topic);
    fanout_abandon(&push->fanouts, topic);
}

static void retry_dropped(struct retries *retries)
{
    CONTAINER_OF(retries, struct push, retries)->worker->stats.dropped[DROPPED_RETRY]++;
}

static const struct retries_handlers RETRIES = {.due = retry_due,
                                                .fanout_loaded = retry_fanout_loaded,
                                                .handed_over = retry_handed_over,
                                                .dropped = retry_dropped};

/* ---- starting and stopping ---- */

/* Open the feeds once the subscribers and the organization's settings are known. Feeds start at
 * once, so opening them earlier would skip messages, and could show text that should be hidden. */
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
    push->resumer = (struct resumer){.worker = worker,
                                     .retries = &push->retries,
                                     .recipients = &push->recipients,
                                     .fanouts = &push->fanouts};
    push->audiences =
        (struct audiences){.subscribers = &push->subscribers, .client = worker->client};
    push->recipients.deliveries = &push->deliveries;
    push->recipients.rules.subscribers = &push->subscribers;
    fanouts_open(&push->fanouts, &push->audiences, &push->recipients);
    push->rings = (struct rings){
        .worker = worker, .audiences = &push->audiences, .recipients = &push->recipients};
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
    fanouts_stop(&push->fanouts);
    rings_stop(&push->rings);
    digests_stop(&push->digests);
    reads_stop(&push->reads);
    recipients_stop(&push->recipients);
    deliveries_stop(&push->deliveries);
    subscribers_stop(&push->subscribers);
}

static void push_end(void *state)
{
    struct push *push = state;
    for (unsigned i = 0; i < push->parts_count; i++)
        buf_free(&push->parts[i].messages);
    rules_close(&push->recipients.rules);
    retries_close(&push->retries);
    reads_close(&push->reads);
    deliveries_close(&push->deliveries);
    audiences_close(&push->audiences);
    subscribers_close(&push->subscribers);
    free(push->parts);
    free(push);
}

const struct job PUSH_JOB = {push_begin, push_stop, push_end};
