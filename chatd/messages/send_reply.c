/* chatd/messages/send_reply.c -- what comes after a message in a thread, once that is stored.
 *
 * Two people who write there for the first time, at the same moment, may each have looked for
 * followers before the other one was any. So it is looked again: whoever came meanwhile is told by
 * an event of its own. Then the thread comes first in the lists of all who follow it
 * (chatd/db/followed.h), which nobody waits for: if a front-end dies in between, the next
 * message there does it. The answer does wait for the sender's own read position, which nothing
 * would repair later. */
#include "chatd/db/followed.h"
#include "chatd/messages/send.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

/* The reply is stored, so it is acknowledged even if the position could not be. */
static void position_stored(void *arg, int err)
{
    (void)err;
    send_ok(arg);
}

void send_reply_ok(struct send *send, seq_t thread)
{
    struct worker *worker = send->call.worker;
    const struct thread_mark mark = {.chat = send_chat(send),
                                     .user = send_user(send),
                                     .thread = thread,
                                     .read = send->end.outcome.last,
                                     .done = position_stored,
                                     .arg = send};
    if (client_level(worker->client) >= LEVEL_THREAD_READS)
        thread_reads_raise(&worker->rooms.thread_writers, worker->client, &mark);
    else
        send_ok(send);
}

/* If it failed, they hear of the next message. */
static void late_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct send *send = CONTAINER_OF(request, struct send, request);
    (void)err, (void)outcome, (void)after_ms;
    send_reply_ok(send, send->thread);
}

static void late_tell(struct send *send)
{
    struct buf payload = {0};
    notice_encode(&payload, send_user(send), slice_str("{}"));
    struct txn_record record = {.kind = EVENT_TOLD,
                                .ref = send->end.outcome.last,
                                .payload = buf_bytes(&payload),
                                .tags = send->mentions.tags + send->end.told_count,
                                .tags_count = send->mentions.count - send->end.told_count};
    struct txn txn = {.stream = send_chat(send), .records = &record, .records_count = 1};
    send->request = (struct client_txn){.txn = &txn, .done = late_done};
    client_txn(send->call.worker->client, &send->request);
    buf_free(&payload);
}

static void said_known(struct followers *followers, int err)
{
    struct send *send = CONTAINER_OF(followers, struct send, look.followers);
    struct slice users[FOLLOWERS_MAX + 1];
    unsigned count = err == 0 ? followers_all(followers, users) : 0;
    struct followed thread = {.chat = send_chat(send),
                              .thread = send->thread,
                              .seq = send->end.outcome.last,
                              .time_ms = send->end.outcome.time_ms,
                              .by = send_user(send)};
    for (unsigned i = 0; i < count; i++)
        followed_write(followers->client, users[i], &thread, FOLLOWED_PUT, NULL, NULL);
    /* A member who is mentioned must be able to find the thread, even after unfollowing it. */
    for (unsigned i = 0; i < send->look.named_count; i++) {
        struct slice user = send->mentions.tags[i];
        if (!slice_in(user, users, count) &&
            slice_in(user, followers->taking_part, followers->count))
            followed_write(followers->client, user, &thread, FOLLOWED_PUT, NULL, NULL);
    }
    if (send->mentions.count > send->end.told_count)
        late_tell(send);
    else
        send_reply_ok(send, send->thread);
}

void send_said(struct send *send)
{
    send->look.followers.told = said_known;
    followers_again(&send->look.followers);
}
