/* chatd/db/roster.h -- the roster of an encrypted chat: an attribute whose version changes whenever
 * the chat's members or their devices change.
 *
 * A chat is encrypted, permanently, once it has the attribute CHAT_ROSTER. The attribute is stamped
 * with the seq of the `encrypt` event. A send must name the roster's current version, so the server
 * never accepts a message whose room key was shared with an outdated set of devices.
 *
 * A membership change rewrites the roster in the same transaction. A device change cannot do that,
 * because devices are stored in the user's key stream. It sets KEYS_FENCE there instead, and is
 * acknowledged only after roster_fence has rewritten the roster of each chat in the user's list of
 * encrypted chats (KEYS_CHAT). This step is called the fence. A chat is added to the list before
 * the user becomes a member, so the fence never misses a chat.
 *
 * Errors: those of chatd/db/db.h. Thread: the loop's. Format: chatd/ENCRYPTION.md.
 * Tests:  encryption_test. */
#ifndef CHATD_DB_ROSTER_H_
#define CHATD_DB_ROSTER_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

/* Encrypted chats are limited in size because a sender must share each room key with every device
 * of every member. */
enum { ENCRYPTED_MEMBERS_MAX = 256 };

/* Whether the organization's policy allows turning encryption on. */
MUST_CHECK int encryption_allowed(struct task *task, bool *allowed);
/* Set the organization's encryption policy to off, unless a policy is already set. Call this before
 * upgrading data from before end-to-end encryption existed. Otherwise the upgrade would allow
 * encryption, which is the default without a policy. */
MUST_CHECK int encryption_turn_off(struct task *task);
/* Record that a chat is about to be encrypted. Front-ends then keep the strict Content Security
 * Policy, even if encryption is turned off later. */
MUST_CHECK int encryption_record_use(struct task *task);

/* ---- the roster attribute of a chat ---- */

/* Read the chat's roster. *roster is zeroed if the chat is not encrypted or does not exist. */
MUST_CHECK int roster_read(struct task *task, struct slice chat, struct roster *roster);

/* Convert a roster's version to the number that clients see, and back. A restored cluster reuses
 * versions, so the number includes the epoch. roster_version never returns 0. For a number from
 * another epoch, it returns a version that matches no roster. */
uint64_t roster_number(const struct client *client, uint64_t version);
uint64_t roster_version(const struct client *client, uint64_t number);

/* Make `txn` fail if the chat is encrypted. */
void roster_if_plain(struct db_txn *txn);
/* Rewrite the roster to give it a new version. The chat must already be encrypted. */
void roster_rewrite(struct db_txn *txn);
/* Like db_commit, for a transaction that removes `user` from a chat that may be encrypted. */
MUST_CHECK int roster_commit_removal(struct db_txn *txn, struct slice user);

/* ---- a user's identity and list of encrypted chats ---- */

/* Set missing[i] if users[i] has no usable encryption identity. To be usable, the identity's
 * private keys must be on a device or in secret storage. Otherwise nobody could decrypt the user's
 * messages. */
MUST_CHECK int roster_find_missing(struct task *task, const struct slice users[], size_t count,
                                   bool missing[]);
/* Like roster_find_missing, but if no identity is missing, also add the chat to each user's list of
 * encrypted chats. `as_of` is the version of the chat's stream that the caller has seen. The
 * caller's next transaction must check that the roster has not changed since `as_of`. If the chat
 * has no roster yet, it must check the members instead. */
MUST_CHECK int roster_list(struct task *task, struct slice chat, uint64_t as_of,
                           const struct slice users[], size_t count, bool missing[]);
/* Like roster_list for a former member, whose identity need not be usable. */
MUST_CHECK int roster_list_again(struct task *task, struct slice chat, uint64_t as_of,
                                 struct slice user);
/* Remove the chat from the user's list of encrypted chats, unless the user is a member or may be
 * about to join. */
MUST_CHECK int roster_unlist(struct task *task, struct slice chat, struct slice user);

/* If KEYS_FENCE is set, rewrite the roster of each of the user's encrypted chats, and then clear
 * KEYS_FENCE. Otherwise this costs one read. The call may be repeated, and may run concurrently. */
MUST_CHECK int roster_fence(struct task *task, struct slice user);
/* Call this after deactivating or reactivating a user, which hides or shows the user's devices. It
 * makes senders read the user's keys again, and calls roster_fence. */
MUST_CHECK int roster_fence_account(struct task *task, struct slice user);

/* Repair an encrypted chat after a restore, by adding it to every member's list of encrypted chats
 * and rewriting its roster. The lists can be incomplete, because a backup copies partitions at
 * different moments. There must be no concurrent writers. */
MUST_CHECK int roster_restore(struct task *task, struct slice chat);

#endif /* CHATD_DB_ROSTER_H_ */
