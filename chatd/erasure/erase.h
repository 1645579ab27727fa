/* chatd/erasure/erase.h -- erasing a user's data, for user.erase, `parley user erase` and restores.
 *
 * The account is deactivated first. The rest follows the table of chatd/db/life_cycle/life_cycle.h:
 * the streams marked `erased_first`, then every chat and key queue, then all others in order.
 *
 * Each step checks what is left to do, so the outbox or another run can resume an interrupted
 * erasure. The user's name is erased last, so that the operator can still find the user.
 *
 * Thread: the task's.
 * Errors: they return 0 or an ERR_*. */
#ifndef CHATD_ERASURE_ERASE_H_
#define CHATD_ERASURE_ERASE_H_

#include "chatd/db/outbox/intent.h"

extern const struct intent_kind ERASURE_INTENT;

struct erasure {
    struct task *task;
    struct slice user;
    void (*progress)(const struct erasure *erasure); /* Optional, and called often. */
    uint64_t chats_count;                            /* Chats that were read. */
    uint64_t messages_count, reactions_count, files_count;
    uint64_t held_count;       /* Events that a legal hold preserves. */
    uint64_t held_names_count; /* Legal holds that preserve the user's name. */
    /* Cold records that could not be checked, because their S3 object is lost. */
    uint64_t lost_count;

    /* Private: the pending intent, if any, and when to postpone it again. */
    const struct intent *intent;
    uint64_t renew_ms;
};

/* Make `txn`, a transaction on the user's stream, decide the erasure. The outbox carries it out. */
void erase_schedule(struct db_txn *txn);

/* Erase all of a user's data. The caller sets erasure->task and erasure->user. Returns ERR_CANCELED
 * if a chat is put under a legal hold while it is being erased. */
MUST_CHECK int erase_all(struct erasure *erasure);

/* Remove the user from the chat if it is a group. Delete their messages, calls, reactions and pins,
 * and the copies of their messages that others forwarded there. */
MUST_CHECK int erase_chat(struct erasure *erasure, struct slice chat);

/* ---- erase_chat.c ---- */

/* Report progress, and keep the outbox from starting a second run beside this one. */
void erasure_tick(struct erasure *erasure);

/* The two main steps of erase_chat. */
MUST_CHECK int erase_membership(struct erasure *erasure, struct slice chat);
MUST_CHECK int erase_events(struct erasure *erasure, struct slice chat);

/* Set *held to whether the chat is under a legal hold, and the user has been a member or has events
 * in it. */
MUST_CHECK int erase_meets_hold(const struct erasure *erasure, struct slice chat, bool *held);

/* Whether the event still has to be erased. This covers the user's own events, and forwarded copies
 * of the user's messages. */
bool erase_covers(const struct erasure *erasure, const struct record_view *record);
/* Whether the member `key` of a JSON object is the user's id. */
bool erase_field_is_user(const struct erasure *erasure, struct slice object, const char *key);

#endif /* CHATD_ERASURE_ERASE_H_ */
