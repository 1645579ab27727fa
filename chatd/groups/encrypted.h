/* chatd/groups/encrypted.h -- the requirements for joining an encrypted chat, which chat.encrypt
 * and chat.add check.
 *
 * Thread: the worker's. Tests: encryption_test. */
#ifndef CHATD_GROUPS_ENCRYPTED_H_
#define CHATD_GROUPS_ENCRYPTED_H_

#include "chatd/groups/change.h"

/* The chat's version and last seq at the latest call to encrypted_enroll. All zero before the first
 * call. */
struct enrollment {
    uint64_t version;
    seq_t seq;
    unsigned rounds_count;
};

/* Refuse if an encrypted chat would have too many members. */
MUST_CHECK int encrypted_check_size(struct rpc *rpc, size_t members_count);
/* Refuse with FAULT_NOKEYS if any user has no encryption identity. The error names those users. */
MUST_CHECK int encrypted_check_identities(struct rpc *rpc, const struct slice users[],
                                          size_t count);
/* Like encrypted_check_identities, but also add the chat to each user's list of encrypted chats
 * (chatd/db/roster.h). Returns CHANGE_RECHECK on success. `users` must not point into `room`, which
 * may change while this function waits. */
MUST_CHECK int encrypted_enroll(struct rpc *rpc, struct enrollment *enrollment,
                                const struct room *room, const struct slice users[], size_t count);

#endif /* CHATD_GROUPS_ENCRYPTED_H_ */
