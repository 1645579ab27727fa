/* chatd/notify/fanout.h -- notifies each subscriber in a chat of the chat's new messages.
 *
 * A chat's fan-out stores only a range of seqs, which it works through in passes. Each pass reads a
 * page of messages, and notifies the subscribers in id order. A pass limits the number of user
 * lookups and deliveries in flight. It therefore runs at the providers' speed, and other chats
 * never queue behind the whole fan-out.
 *
 * If the feed has to advance before a fan-out is done, the fan-out saves its position (retries.h).
 * After a failover, another front-end continues from that position.
 *
 * Borrows: `audiences`, `recipients` and `retries`. Thread: the worker's.
 * Tests: push_fanout_test, web_push_large_test.
 * Bounds: FANOUTS_MAX chats. Messages for further chats, and messages that have waited for
 * PUSH_OLD_MS, are dropped and counted. Slow user lookups are also dropped when capacity is low. At
 * any other limit, a fan-out waits. */
#ifndef CHATD_NOTIFY_FANOUT_H_
#define CHATD_NOTIFY_FANOUT_H_

#include "chatd/notify/audience.h"
#include "chatd/notify/recipient.h"

enum { FANOUTS_MAX = 20000 }; /* Each fan-out takes about 500 bytes. */

/* The fields are private. */
struct fanouts {
    struct worker *worker;
    struct audiences *audiences;
    struct recipients *recipients;
    struct retries *retries;
    struct fanout *by_topic;
    struct list ready; /* Fan-outs that are waiting for a task. */
    struct env_timer dispatch;
    unsigned tasks_count, large_count, news_count;
    bool stopped;
};

void fanouts_open(struct fanouts *all, struct audiences *audiences, struct recipients *recipients);
/* Call before client_destroy. Each fan-out is freed when its last request has ended. */
void fanouts_stop(struct fanouts *all);

/* Notify the chat's members of the message at `seq`. If this starts a new fan-out, the fan-out
 * holds a reference to `batch` until it finishes or is saved. `chat` is copied. */
void fanout_add(struct fanouts *all, struct slice chat, seq_t seq, struct batch *batch);
/* Report that the message at `seq` was edited or deleted. The fan-out reads the message again for
 * the remaining members. */
void fanout_message_changed(struct fanouts *all, struct slice chat, seq_t seq);
/* Save the fan-outs that `batch` is still waiting for, so that the feed can advance. */
void fanouts_save(struct fanouts *all, const struct batch *batch);
/* Continue a fan-out that another front-end has saved. Returns false if there are already
 * FANOUTS_MAX fan-outs, or during shutdown. */
bool fanout_resume(struct fanouts *all, struct slice chat);
/* Stop the fan-out with this topic, if any, because another front-end has taken it over. */
void fanout_abandon(struct fanouts *all, uint64_t topic);
/* Call this when another front-end has taken over the partition's feed. The remaining fan-outs
 * finish their current messages but accept no more, because the other front-end sends the later
 * ones. */
void fanouts_detach(struct fanouts *all, part_t part);

#endif /* CHATD_NOTIFY_FANOUT_H_ */
