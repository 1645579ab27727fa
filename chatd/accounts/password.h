/* chatd/accounts/password.h -- passwords, as Argon2id hashes.
 *
 * A hash takes 64 MiB and some 60 ms of a core on purpose: it is made on worker threads, one or
 * two at a time in the process (struct memory_plan), and one at a time for each owner. Passwords
 * are any text, compared in one form of Unicode. Thread: the worker's. Bounds: PASSWORD_JOBS_MAX in
 * a worker, PASSWORD_OWNER_JOBS_MAX of one owner; then ERR_BUSY. */
#ifndef CHATD_ACCOUNTS_PASSWORD_H_
#define CHATD_ACCOUNTS_PASSWORD_H_

#include "chatd/limits/budget.h"
#include "log/env/env.h"

enum {
    PASSWORD_LETTERS_MIN = 8,
    PASSWORD_BYTES_MAX = 1024,
    PASSWORD_HASH_BYTES = 128, /* libsodium's, with its end mark. */
    PASSWORD_JOBS_MAX = 256,
    PASSWORD_OWNER_JOBS_MAX = 32, /* The last one waits for eight seconds at most. */
};

struct password_job {
    /* good: hash is the password's. Not on a worker that stops. */
    void (*done)(struct password_job *job, bool good);
    char hash[PASSWORD_HASH_BYTES];
    uint64_t
        address; /* Optional: its jobs take turns with others, however many owners they have. */
    struct env_work work; /* Private, as the rest. */
    struct budget_waiter place, address_place;
    struct worker *worker;
    struct buf text;
    bool verify, good;
};

/* Why it is too easy to guess for who logs in as login; NULL: it is not. */
const char *password_judge(struct slice password, struct slice login);
/* Make its hash, at the expense of owner (see budget_open). Both are copied; job->done is set.
 * ERR_BUSY: done does not run. */
MUST_CHECK int password_hash(struct password_job *job, struct worker *worker, struct slice owner,
                             struct slice password);
/* Whether it is that of hash (copied); empty: it is not, and that takes as long. Likewise. */
MUST_CHECK int password_verify(struct password_job *job, struct worker *worker, struct slice owner,
                               struct slice password, struct slice hash);

#endif /* CHATD_ACCOUNTS_PASSWORD_H_ */
