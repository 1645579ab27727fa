/* chatd/notify/reads.h -- detects that users have read a chat, so that their notifications for it
 * can be withdrawn.
 *
 * The feed delivers only records, and read receipts are not records. So when a chat changes, this
 * module polls the chat to see which read cursors and thread positions have moved. It polls each
 * chat at most once per READS_ROUND_MS.
 * Borrows: `subscribers` and `recipients`. Thread: the worker's.
 * Bounds: READS_POLLS_MAX tasks. The last polled version is remembered for READS_CHATS_MAX chats.
 * For any other chat, a poll reads all cursors. */
#ifndef CHATD_NOTIFY_READS_H_
#define CHATD_NOTIFY_READS_H_

#include "chatd/notify/recipient.h"
#include "chatd/notify/subscribers.h"
#include "chatd/task/task.h"

enum {
    READS_CHATS_MAX = 20000, /* Each chat takes about 250 bytes. */
    READS_ROUND_MS = 500,
    READS_POLLS_MAX = 16,
};

struct reads {
    struct scheduler *scheduler;
    const struct subscribers *subscribers;
    struct recipients *recipients;
    struct reads_chat *by_name;
    struct reads_chat *idle;        /* Chats that need no poll, least recently changed first. */
    struct reads_chat *now, *later; /* `now` is polled in this round, and `later` in the next. */
    unsigned polls_count;
    struct env_timer round;
    bool stopped;
};

void reads_open(struct reads *reads, struct scheduler *scheduler,
                const struct subscribers *subscribers, struct recipients *recipients);
void reads_stop(struct reads *reads);  /* Call before client_destroy. */
void reads_close(struct reads *reads); /* Call after client_destroy. */
/* Report that the chat's stream has reached `version`. */
void reads_changed(struct reads *reads, struct slice chat, uint64_t version);

#endif /* CHATD_NOTIFY_READS_H_ */
