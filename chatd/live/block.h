/* chatd/live/block.h -- block lists.
 *
 * A blocked user cannot contact the user who blocked them, watch their presence, or add them to
 * groups. Each entry of a block list (chatd/db/schema.h) is mirrored in the two users' direct chat,
 * so that the log store itself rejects their writes. The chat's attribute CHAT_BLOCKS stores
 * whether each user is blocked, with the seq of the block list record that decided it. CHAT_BLOCKED
 * exists while either user is blocked.
 *
 * An update of CHAT_BLOCKS is ignored if the stored seq is higher. Updates may therefore be late,
 * repeated or reordered. A request that changes a block list also updates the chat. If the
 * front-end crashes in between, chatd/outbox/job.c updates the chat later.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_BLOCK_H_
#define CHATD_LIVE_BLOCK_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"
#include "chatd/db/table.h"

struct person;

/* A cached entry of a user's block list, kept current by the subscription to their stream. */
struct blocked {
    UT_hash_handle hh; /* In person->blocked, by user. */
    char user[ID_BYTES_MAX];
    uint8_t user_len;
    /* The subscription to the user's stream has restarted, and has not reported this entry yet. */
    bool stale;
};

/* Add `user` to the cached block list of `person`, or remove them if `present` is false. Call this
 * when the attribute b/<user> changes. Returns whether the list changed. */
bool block_item(struct person *person, struct slice user, bool present);
/* Whether the person has blocked `user`. */
bool block_contains(const struct person *person, struct slice user);
void blocks_free(struct person *person);
/* blocks_stale marks all entries stale when the subscription to the user's stream restarts. Once
 * the subscription has caught up, blocks_drop_stale drops the entries that are still stale. */
void blocks_stale(struct person *person);
void blocks_drop_stale(struct person *person);

/* Record in the two users' direct chat that `by` has blocked or unblocked `user`. `seq` identifies
 * the block list record with that change. Returns ERR_BUSY if too many attempts fail. */
MUST_CHECK int block_apply(struct task *task, struct slice by, struct slice user, bool blocked,
                           seq_t seq);
/* Read what block_apply has last recorded. */
MUST_CHECK int block_read_mirror(struct task *task, struct slice by, struct slice user,
                                 bool *blocked, seq_t *seq);
/* Check whether `by` may add each user to groups. Users who have blocked `by`, and erased users,
 * cannot be added. */
enum addable { ADD_ALLOWED, ADD_BLOCKED, ADD_ERASED };
MUST_CHECK int block_check(struct task *task, struct slice by, const struct slice users[],
                           size_t count, enum addable out[]);

/* A transaction check that neither user of a direct chat has blocked the other. */
#define BLOCK_CHECK ((struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(CHAT_BLOCKED)})

#endif /* CHATD_LIVE_BLOCK_H_ */
