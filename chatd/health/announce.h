/* chatd/health/announce.h -- notifies the administrators when a health problem starts or ends.
 *
 * One front-end sends each administrator a direct message from a bot, and an email if `mail` is
 * set. It records the announced problems in the log store, so that a restart does not repeat them.
 *
 * A front-end that cannot read the log store cannot know whether the announcing one is alive, so it
 * sends the emails itself. For that, it keeps the recipients in a file (recipient_cache.h).
 *
 * A problem's key is CONDITION or CONDITION/SUBJECT (see struct finding). A set of problems is a
 * JSON object that maps each key to its enum condition_id.
 * Thread: the worker's. Tests: health_test, outage_test. */
#ifndef CHATD_HEALTH_ANNOUNCE_H_
#define CHATD_HEALTH_ANNOUNCE_H_

#include "chatd/health/conditions.h"
#include "chatd/worker.h"

struct announcer {
    struct worker *worker;
    json_t *settled; /* The problems that administrators should know of. The caller updates it. */

    json_t *posted, *mailed; /* The fields from here on are private. */
    json_t *mailing;         /* What `mailed` becomes once an email has been accepted. */
    json_t *admins;          /* Maps user ids to email addresses, which may be empty. */
    json_t *cached;          /* The contents of the file, or NULL until it has been read. */
    unsigned emails_pending, email_rounds;
    bool has_delivered;      /* The mail server has accepted an announcement. */
    uint64_t posted_version; /* The stream version at which `posted` was recorded, or 0. */
    uint64_t relist_ms;      /* When `admins` is due to be refreshed. */
};

void announcer_open(struct announcer *announcer, struct worker *worker);
void announcer_close(struct announcer *announcer); /* No email may be pending. */

/* Return the key of a finding's problem, in the task's memory. */
const char *announcer_key(struct task *task, const struct finding *finding);
/* Take over what other front-ends have announced. Returns false if the log store is unreadable. */
bool announcer_load(struct task *task, struct announcer *announcer,
                    const struct health_facts *facts);

enum announcer_role { ANNOUNCER_ACTIVE, ANNOUNCER_STANDBY, ANNOUNCER_CUT_OFF };
/* Announce the changes to announcer->settled. A failed announcement is retried by the next call. */
void announcer_update(struct task *task, struct announcer *announcer,
                      const struct health_facts *facts, enum announcer_role role);

#endif /* CHATD_HEALTH_ANNOUNCE_H_ */
