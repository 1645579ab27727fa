/* chatd/front.c -- see front.h. */
#include "chatd/front.h"

#include "chatd/bots/apps/socket_mode.h"
#include "chatd/bots/relay.h"
#include "chatd/health/job.h"
#include "chatd/limits/ledger.h"
#include "chatd/notify/push.h"
#include "chatd/operations.h"
#include "chatd/outbox/job.h"
#include "chatd/provision/job.h"
#include "chatd/search/directory_backfill.h"
#include "chatd/sweeps.h"
#include "chatd/timers/job.h"
#include "chatd/worker.h"

enum { LOCKSTEP_CONNS_MAX = 1000 };

/* The worker begins the first job even if it cannot find the cluster. */
static const struct job *const JOBS[] = {&HEALTH_JOB,    &OUTBOX_JOB, &SWEEPS_JOB,
                                         &PUSH_JOB,      &RELAY_JOB,  &DIRECTORY_BACKFILL_JOB,
                                         &PROVISION_JOB, &TIMERS_JOB};

int front_worker_create(const struct front *front, bool first, struct worker **out)
{
    int err = worker_create(front, ops_line, ops_request, first ? JOBS : NULL,
                            first ? ARRAY_COUNT(JOBS) : 0, out);
    if (err == 0) transport_sockets((*out)->transport, &SOCKET_MODE_HANDLERS);
    return err;
}

int front_in_lockstep(struct lockstep *lockstep, int argc, char **argv)
{
    char why[OPTIONS_WHY_BYTES];
    struct front_config *config = mem_zero(sizeof(*config));
    struct auth *auth;
    struct worker *worker;
    const char *wrong;
    size_t which;
    if (front_config_read(argc, argv, config, why) != 0) return ERR_INVAL;
    struct auth_config keys = {config->keys, config->keys_count, config->issuer, config->audience};
    if (auth_create(&keys, &auth, &which, &wrong) != 0) return ERR_INVAL;
    struct front *front = mem_alloc(sizeof(*front));
    *front = (struct front){.config = config,
                            .auth = auth,
                            .alt = "[]",
                            .operations = ops_announced(),
                            .conns_max = LOCKSTEP_CONNS_MAX,
                            .ledger = ledger_create(),
                            .lockstep = lockstep};
    return front_worker_create(front, true, &worker);
}
