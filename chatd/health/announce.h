/* chatd/health/announce.h -- tells the administrators when a health condition starts or ends.
 *
 * They get a direct message from a bot, and an email if `mail` is set. The store records what was
 * announced, so a restart repeats nothing. Email must also work while the store is down, so the
 * recipients and what they were mailed are kept in memory.
 *
 * Thread: the worker's. Tests: health_test. */
#ifndef CHATD_HEALTH_ANNOUNCE_H_
#define CHATD_HEALTH_ANNOUNCE_H_

#include "chatd/health/conditions.h"
#include "chatd/mail/mail.h"
#include "chatd/worker.h"

enum { ANNOUNCE_ADMINS_MAX = 25 };

/* A set of conditions has the bit 1 << id for each. */
typedef uint64_t condition_set;

/* All zeroes at first, except for the worker. */
struct announcer {
    struct worker *worker;
    bool loaded;
    condition_set posted, mailed;
    uint64_t listed_ms; /* When the administrators were last listed; 0: never. */
    unsigned admins_count;
    struct announce_recipient {
        char user[ID_BYTES_MAX + 1], address[MAIL_ADDRESS_BYTES_MAX + 1];
    } admins[ANNOUNCE_ADMINS_MAX];
};

/* Read `posted` from the store. It keeps its value after an error. */
MUST_CHECK int announcer_load(struct task *task, struct announcer *announcer);
/* Announce how `current` differs from what was announced before. What fails is retried by the next
 * call. */
void announcer_update(struct task *task, struct announcer *announcer,
                      const struct health_facts *facts, condition_set current);

#endif /* CHATD_HEALTH_ANNOUNCE_H_ */
