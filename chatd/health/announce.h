/* chatd/health/announce.h -- notifies the administrators when a health condition starts or ends.
 *
 * Each administrator gets a direct message from a bot. If the `mail` setting is configured, they
 * also get an email. Announced conditions are recorded in the log store, so they are not announced
 * again after a restart. Email must also work while the log store is down, so the recipients and
 * the emailed conditions are kept in memory.
 *
 * Thread: the worker's. Tests: health_test. */
#ifndef CHATD_HEALTH_ANNOUNCE_H_
#define CHATD_HEALTH_ANNOUNCE_H_

#include "chatd/health/conditions.h"
#include "chatd/mail/mail.h"
#include "chatd/worker.h"

enum { ANNOUNCE_ADMINS_MAX = 25 };

/* A bitmask of conditions, indexed by enum condition_id. */
typedef uint64_t condition_set;

/* Tracks which conditions have been announced. To initialize, zero it and set `worker`. */
struct announcer {
    struct worker *worker;
    bool loaded;
    condition_set posted, mailed;
    uint64_t posted_version; /* The stream version at which `posted` was recorded, or 0. */
    uint64_t listed_ms;      /* When `admins` was last refreshed, or 0 if never. */
    unsigned admins_count;
    struct announce_recipient {
        char user[ID_BYTES_MAX + 1], address[MAIL_ADDRESS_BYTES_MAX + 1];
    } admins[ANNOUNCE_ADMINS_MAX];
};

/* Load announcer->posted from the log store. On error, it is left unchanged. */
MUST_CHECK int announcer_load(struct task *task, struct announcer *announcer);
/* Announce the conditions that have started or ended since the last announcement. `current` is the
 * set that is active now. A failed announcement is retried by the next call. */
void announcer_update(struct task *task, struct announcer *announcer,
                      const struct health_facts *facts, condition_set current);

#endif /* CHATD_HEALTH_ANNOUNCE_H_ */
