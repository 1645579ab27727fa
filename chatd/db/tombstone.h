/* chatd/db/tombstone.h -- the metadata that a deleted group keeps for `parley chat restore`: who
 * could read the group, and which messages had been deleted or edited. Deleting a group trims its
 * events, so the tombstone is the only record of such changes since the backup. A tombstone
 * contains no user content.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h.
 * Format: log/FORMAT.md, "Archived and deleted groups". Tests: chat_restore_test. */
#ifndef CHATD_DB_TOMBSTONE_H_
#define CHATD_DB_TOMBSTONE_H_

#include "chatd/db/db.h"

/* deleted/e/<seq> lists the deletions in a range of events that ends at <seq>. The value is a list
 * of varints: the chat's first seq, the range's first seq, and the seq of each deleted event. */
#define TOMBSTONE_EVENTS CHAT_DELETED "/e/"
/* deleted/x/<seq> lists the newest edits in the same range, as two varints each: the message's seq,
 * and the distance from there to the edit. */
#define TOMBSTONE_EDITS CHAT_DELETED "/x/"
/* deleted/m/<user> holds the user's last CHAT_MEMBER value. */
#define TOMBSTONE_MEMBER CHAT_DELETED "/m/"
/* Present, and empty, if members could not read the messages from before they joined. */
#define TOMBSTONE_NO_HISTORY CHAT_DELETED "/no-history"

/* Make txn trim the events up to `last`, and record the most recent deletions and edits among them.
 * The commit is rejected if the events were already trimmed. */
MUST_CHECK int tombstone_trim(struct db_txn *txn, seq_t last);

#endif /* CHATD_DB_TOMBSTONE_H_ */
