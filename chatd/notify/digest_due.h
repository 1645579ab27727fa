/* chatd/notify/digest_due.h -- whether a user is to get a summary by mail, and when, as the
 * attributes of their stream tell it.
 *
 * A summary is due when a chat has been unread (unread.h) for a while in which they were not there.
 * It covers the chats whose unread attribute was written since the last one. After it there is no
 * other until they have been back.
 * Thread: any; no state.
 * Format: "mailed" is varint version, sent, claimed, tries. Later builds may append to it. */
#ifndef CHATD_NOTIFY_DIGEST_DUE_H_
#define CHATD_NOTIFY_DIGEST_DUE_H_

#include "chatd/notify/preferences.h"
#include "chatd/notify/unread.h"

enum { AWAY_NEVER = -1 };

struct mailed {
    uint64_t version;   /* Of their stream: chats that were unread by then are dealt with. */
    int64_t sent_ms;    /* Of the last summary; 0: there was none. */
    int64_t claimed_ms; /* Until then one worker sends the next one, and no other tries. */
    unsigned tries;     /* Of that one. */
};
void mailed_encode(const struct mailed *mailed, struct buf *out);

/* Borrows from the rows that it was read from. */
struct away {
    struct slice address, secret; /* Empty: none is confirmed; they want no mail. */
    bool off;                     /* The account is deactivated. */
    struct wish wish;
    int64_t quiet_ms, seen_ms; /* Do not disturb until then; when they were there last. */
    struct mailed mailed;
    uint64_t mailed_version; /* Of that attribute. */
    bool mailed_unread;      /* A chat that is dealt with is unread still. */
    struct away_chat {
        struct slice name;
        struct unread_value first;
    } chats[UNREAD_CHATS_MAX]; /* The others, the one that waits longest first. */
    unsigned chats_count;
    uint64_t chats_version; /* The latest of their attributes. */
};

/* The queries whose rows away_read wants, one after the other: number `at`. False: there is none.
 */
bool away_query(unsigned at, struct slice stream, struct store_query *out);
void away_read(struct slice rows, struct away *out);

/* When to send it, or to ask again; AWAY_NEVER: there is nothing to send. after_ms: that while. */
int64_t away_due_ms(const struct away *away, int64_t after_ms, int64_t now_ms);

#endif /* CHATD_NOTIFY_DIGEST_DUE_H_ */
