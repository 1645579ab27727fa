/* chatd/chat/reactions.h -- what the reactions to a message come to.
 *
 * Of each user and emoji the latest reaction counts. To count them all of them are read, and a
 * message that has hundreds is one that many people look at: a worker remembers the latest of
 * those, each until there is one more reaction. Thread: the worker's. Bounds: REACTIONS_SLOTS
 * messages are remembered, at most 80 KiB each, and mostly 20. Tests: fold_test. */
#ifndef CHATD_CHAT_REACTIONS_H_
#define CHATD_CHAT_REACTIONS_H_

#include "chatd/db/chat_codec.h"

enum {
    REACTION_BYTES_MAX = 64,           /* An emoji of a family of four with skin colours has 41. */
    ENCRYPTED_REACTION_BYTES_MAX = 96, /* As many bytes with AES key wrap, in base64. */
    REACTIONS_EMOJIS_MAX = 20,         /* Of a message: those of most users. */
    REACTIONS_MANY = 50,               /* From here on they are remembered. */
    REACTIONS_SLOTS = 64,
};

/* Whether the body of a reaction, or of a pin, gives it, or takes it back. */
bool reaction_on(struct slice body);

/* Never changes; freed when nobody holds it any more. */
struct reactions;

/* Count those of these records. The caller holds it. */
struct reactions *reactions_count(const struct record_view *const records[], unsigned count);
void reactions_release(struct reactions *reactions);   /* NULL is fine. */
bool reactions_any(const struct reactions *reactions); /* Not all were taken back. */
/* Append [[emoji, how many users, whether user is one], ...], those of most users first. */
void reactions_write(const struct reactions *reactions, struct slice user, struct buf *out);

/* A message's reactions, named by how many there are and the latest. */
struct reactions_of {
    struct slice chat;
    seq_t message, last;
    unsigned count;
    uint64_t erased; /* The version of the chat's CHAT_REACTIONS_ERASED. */
};
/* What a worker remembers. All zeroes: nothing. */
struct reactions_known {
    struct reactions_slot *slots;
};
/* The caller holds it; NULL: it is not known. */
struct reactions *reactions_find(const struct reactions_known *known,
                                 const struct reactions_of *of);
void reactions_keep(struct reactions_known *known, const struct reactions_of *of,
                    struct reactions *reactions);
void reactions_forget(struct reactions_known *known); /* All of them. */

#endif /* CHATD_CHAT_REACTIONS_H_ */
