/* chatd/notify/digest_due.h -- whether a user's email digest is due, and when.
 *
 * A digest is due when a chat has been unread (unread.h) for a while, and the user was away all
 * that time. It covers the chats whose unread attribute was written since the previous digest.
 * There is no further digest until the user has been back. Format: USER_DIGEST_SENT is varint
 * version, sent_ms, claimed_ms, tries. Readers ignore the rest. */
#ifndef CHATD_NOTIFY_DIGEST_DUE_H_
#define CHATD_NOTIFY_DIGEST_DUE_H_

#include "chatd/db/db.h"
#include "chatd/notify/preferences.h"
#include "chatd/notify/unread.h"

enum { AWAY_NEVER = -1 };

struct mailed {
    uint64_t version;   /* Chats that were unread at this version of the user's stream are done. */
    int64_t sent_ms;    /* Of the last digest; 0: there was none. */
    int64_t claimed_ms; /* Until then one worker is sending the next, and no other tries. */
    unsigned tries;     /* Of that next digest. */
};
void mailed_encode(const struct mailed *mailed, struct buf *out);

/* Its slices are in the task's memory. */
struct away {
    struct slice address; /* Empty: none is confirmed. */
    struct slice secret;  /* Empty: the user wants no digests. */
    bool off;             /* The account is deactivated. */
    struct wish wish;
    int64_t quiet_ms; /* Notifications are paused until then. */
    int64_t seen_ms;  /* When the user was last online. */
    struct mailed mailed;
    uint64_t mailed_version; /* Of that attribute. */
    bool mailed_unread;      /* A chat from an earlier digest is still unread. */
    struct away_chat {
        struct slice name;
        struct unread_value first;
    } chats[UNREAD_CHATS_MAX]; /* The other unread chats, oldest first. */
    unsigned chats_count;
    uint64_t chats_version; /* The highest version of their attributes. */
};
MUST_CHECK int away_read(struct task *task, struct slice user, struct away *out);

/* When to send the digest, or to check again. AWAY_NEVER: there is nothing to send.
 * after_ms: how long the user must have been away. */
int64_t away_due_ms(const struct away *away, int64_t after_ms, int64_t now_ms);

#endif /* CHATD_NOTIFY_DIGEST_DUE_H_ */
