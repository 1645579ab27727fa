/* chatd/chat/reactions.h -- the reactions to a message, and a worker's cache of them.
 *
 * For each user and emoji, only the latest reaction event is in effect. A message's list of these
 * events is append-only, and totals can be computed as of any seq. Concurrent requests can
 * therefore share the list, and each reads only the events that are not in it yet.
 * Thread: the worker's. Tests: fold_test, limit_messages_test. */
#ifndef CHATD_CHAT_REACTIONS_H_
#define CHATD_CHAT_REACTIONS_H_

#include "chatd/db/chat_codec.h"

enum {
    REACTION_BYTES_MAX = 64, /* The emoji for a family of four with skin tones takes 41 bytes. */
    ENCRYPTED_REACTION_BYTES_MAX = 96, /* REACTION_BYTES_MAX after AES key wrap and base64. */
    REACTIONS_EMOJIS_MAX = 20,         /* The most emojis reported per message. */
};

/* Return true if an event adds a reaction or pin, and false if it removes one. `body` is the
 * event's body. */
bool reaction_on(struct slice body);

/* What a reaction does to its author's earlier one on the same message. A vote for one option
 * changes the vote for another. */
enum reaction_effect { REACTION_UNRELATED, REACTION_REPEATS, REACTION_CHANGES };
enum reaction_effect reaction_effect(const struct record_view *record,
                                     const struct record_view *earlier);

struct reactions; /* One message's reactions; reference counted. */

/* An LRU cache of reaction lists. A zeroed struct is an empty cache. */
struct reactions_cache {
    struct reactions *lists;
    size_t bytes;
};
void reactions_cache_clear(struct reactions_cache *cache); /* Empty the cache. */

/* Return the message's cached list or a new, empty list. The caller releases the result. `erased`
 * is the version of the chat's CHAT_REACTIONS_ERASED attribute. The caller must read it before
 * reading any reactions. If the version has changed, the cached list is discarded. */
struct reactions *reactions_get(struct reactions_cache *cache, struct slice chat, seq_t message,
                                uint64_t erased);
void reactions_release(struct reactions *reactions); /* Accepts NULL. */

/* Copy the message's next reaction into the list. A record that was already added is ignored. */
void reactions_add(struct reactions *reactions, const struct record_view *record);
seq_t reactions_last(const struct reactions *reactions); /* The last added seq, or 0. */
/* Return the number of reactions added, including erased ones. */
unsigned reactions_added(const struct reactions *reactions);

/* Append the field "r" with the totals as of seq `head`, unless there are no reactions. The format
 * is [[emoji, number of users, whether `user` is one of them], ...], most frequent first. */
void reactions_write(struct reactions *reactions, seq_t head, struct slice user, struct buf *out);
/* Append an object that maps each voter to the number of their option, as of seq `head`. A vote is
 * a reaction with a keycap emoji from 1 to `options_count`. Only the one that a user added last
 * counts, unless they have taken it back. `reactions` may be NULL. */
void reactions_write_votes(struct reactions *reactions, seq_t head, unsigned options_count,
                           struct buf *out);

#endif /* CHATD_CHAT_REACTIONS_H_ */
