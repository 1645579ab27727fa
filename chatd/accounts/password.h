/* chatd/accounts/password.h -- password rules and Argon2id hashes.
 *
 * A password can be any text, and is normalized to NFKC before hashing. A hash deliberately takes
 * 64 MiB and about 60 ms of CPU time. Hashes run on background threads, one or two at a time per
 * process (struct memory_plan).
 *
 * The `payer` argument names the work budget (chatd/limits/budget.h) that is charged for the hash
 * and for the rest of the request. Each payer runs one hash at a time.
 *
 * Thread: the worker's.
 * Bounds: PASSWORD_JOBS_MAX hashes per worker and PASSWORD_PAYER_JOBS_MAX per payer. Calls return
 * ERR_BUSY beyond these limits, and while the worker is stopping. */
#ifndef CHATD_ACCOUNTS_PASSWORD_H_
#define CHATD_ACCOUNTS_PASSWORD_H_

#include "log/base/codec.h"

struct rpc;

enum {
    PASSWORD_LETTERS_MIN = 8,
    PASSWORD_BYTES_MAX = 1024,
    PASSWORD_JOBS_MAX = 256,
    /* The most queued hashes per payer, which limits the wait to eight seconds. */
    PASSWORD_PAYER_JOBS_MAX = 32,
};

/* Return the reason why the password is too easy to guess for this login, or NULL if it is fine. */
const char *password_validate(struct slice password, struct slice login);
/* Hash the password. *hash is in the task's memory. */
MUST_CHECK int password_hash(struct rpc *rpc, struct slice payer, struct slice password,
                             struct slice *hash);
/* Verify `password` against `hash`, and return ERR_NOT_FOUND if it is wrong. An empty hash matches
 * no password, but takes just as long to check. Unless `address` is 0, requests are also queued
 * fairly by address, not only by payer. */
MUST_CHECK int password_verify(struct rpc *rpc, struct slice payer, uint64_t address,
                               struct slice password, struct slice hash);

#endif /* CHATD_ACCOUNTS_PASSWORD_H_ */
