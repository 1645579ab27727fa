/* chatd/notify/reads.h -- who has read further in a chat that changed.
 *
 * A feed gives records, and a read mark is none: the cursors and thread positions that moved
 * since the last time are asked for. A chat is asked once in READS_ROUND_MS at most.
 * Owns:   its requests. Borrows: takers and hearers. Thread: the worker's.
 * Bounds: READS_CHATS_MAX are remembered; of another one all cursors count as moved. */
#ifndef CHATD_NOTIFY_READS_H_
#define CHATD_NOTIFY_READS_H_

#include "chatd/notify/recipient.h"
#include "chatd/notify/subscribers.h"

enum {
    READS_CHATS_MAX = 20000, /* 250 bytes each. */
    READS_ROUND_MS = 500,
};

struct reads {
    const struct takers *takers;
    struct hearers *hearers;
    struct reads_chat *by_name;
    struct reads_chat *idle;        /* Lists: the one that changed longest ago is the first; */
    struct reads_chat *now, *later; /* and what is asked in this round, and in the next. */
    unsigned asking_count;
    struct env_timer round;
    bool stopped;
};

void reads_open(struct reads *reads, const struct takers *takers, struct hearers *hearers);
void reads_stop(struct reads *reads);  /* Before client_destroy. */
void reads_close(struct reads *reads); /* After it. */
/* The chat has come to that version. */
void reads_changed(struct reads *reads, struct slice chat, uint64_t version);

#endif /* CHATD_NOTIFY_READS_H_ */
