/* chatd/chat/receipts.h -- batches the delivery and read receipts of a chat's members into one
 * transaction.
 *
 * The batch timers of all chats are aligned, so their transactions also share packets and disk
 * syncs.
 * Thread: the worker's. Bounds: a full batch is written immediately. */
#ifndef CHATD_CHAT_RECEIPTS_H_
#define CHATD_CHAT_RECEIPTS_H_

#include "chatd/chat/room.h"

/* The batching interval. It is short enough that a receipt reaches the author within a second,
 * including the delays in the inbox and the client. */
enum { RECEIPTS_BATCH_MS = 400 };

/* A receipt to be written. The caller owns it, and must keep it valid until `done` runs. */
struct receipt {
    struct slice user;
    seq_t recv, read; /* The new delivered and read positions. 0 means no change. */
    uint64_t read_ordinal;
    void (*done)(struct receipt *receipt, int err);
    struct receipt *next; /* Private. */
};

/* The most cursor advances per receipt. struct receipt_keys holds their keys. */
enum { RECEIPT_ADVANCES_MAX = 2 };
struct receipt_keys {
    char member[CHAT_KEY_BYTES], recv[CHAT_KEY_BYTES], read[CHAT_KEY_BYTES];
};
/* Fill `out` with the receipt's cursor advances, and return their number. They have no effect if
 * the user is no longer a member. */
unsigned receipt_advances(const struct receipt *receipt, struct receipt_keys *keys,
                          struct txn_advance out[RECEIPT_ADVANCES_MAX]);

/* Add a receipt to the chat's next batch. Its seqs must not exceed room->head.last, or the whole
 * batch would fail. `done` runs once, asynchronously, even if `room` has been freed by then. */
void receipts_add(struct room *room, struct receipt *receipt);
void receipts_flush(struct room *room); /* Writes the batch now, if there is one. */

#endif /* CHATD_CHAT_RECEIPTS_H_ */
