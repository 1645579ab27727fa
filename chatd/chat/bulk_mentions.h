/* chatd/chat/bulk_mentions.h -- the users whom a message mentions through @online, or through
 * user groups with too many members to list in the event.
 *
 * The record is tagged with each of them as for a mention by name (log/stream/tags.h). The mentions
 * are thus committed and deleted with the message, and unread counts, notifications and the
 * activity list need no special case.
 * Owns:   the ids, until bulk_mentions_free. Thread: any, one at a time.
 * Tests:  group_mentions_test. */
#ifndef CHATD_CHAT_BULK_MENTIONS_H_
#define CHATD_CHAT_BULK_MENTIONS_H_

#include "chatd/db/chat_codec.h"

/* A set of user ids. A zeroed struct is an empty set. */
struct bulk_mentions {
    unsigned count;
    bool flagged;     /* The record gets the tag MENTION_BULK, even if the set is empty. */
    struct buf users; /* Private. */
};

/* Copy `users` into the set, except for those in `named`. */
void bulk_mentions_add(struct bulk_mentions *bulk, const struct slice users[], unsigned count,
                       const struct slice named[], unsigned named_count);
/* Return a user's id, which is valid until the set changes. `index` is less than bulk->count. */
struct slice bulk_mentions_at(const struct bulk_mentions *bulk, unsigned index);
bool bulk_mentions_have(const struct bulk_mentions *bulk, struct slice user);
/* Whether one transaction can store these mentions with a message, or a thread reply, whose payload
 * has this size. */
bool bulk_mentions_fit(const struct bulk_mentions *bulk, size_t payload_bytes, bool reply);
/* Extend the record's tags with those of the set. The record then borrows from the set, and from
 * the returned memory, which the caller frees. */
void *bulk_mentions_tag(const struct bulk_mentions *bulk, struct txn_record *record);
void bulk_mentions_free(struct bulk_mentions *bulk);

#endif /* CHATD_CHAT_BULK_MENTIONS_H_ */
