/* chatd/files/lease.c -- see lease.h.
 *
 * A renewal has two steps. First, permit_check checks that the credential that started the transfer
 * has not been revoked; a credential that has merely expired is still accepted. Then file.get
 * checks that the user may still access the file. */
#include "chatd/files/lease.h"

#include <stdlib.h>

#include "chatd/files/op_file.h"
#include "chatd/worker.h"

enum { RETRY_MS = 500 };

/* An access check in progress. It is freed only after its pending request completes, so it can
 * outlive the lease. */
struct renewal {
    struct lease *lease; /* NULL once the lease has ended. */
    struct permit permit;
    struct internal_request internal;
    struct env_timer retry;
    uint64_t begun_ms, attempt_ms;
};

static void renewal_end(struct renewal *renewal, const struct fault *refusal)
{
    struct lease *lease = renewal->lease;
    uint64_t until_ms = renewal->attempt_ms + LEASE_MS;
    free(renewal);
    if (lease == NULL) return;
    lease->renewal = NULL;
    /* Grant at least RETRY_MS, so that the transfer makes progress even after a slow check. */
    uint64_t least_ms = env_now_ms(lease->worker->env) + RETRY_MS;
    if (refusal == NULL) lease->until_ms = until_ms > least_ms ? until_ms : least_ms;
    lease->renewed(lease, refusal);
}

/* Handle a check that got no answer: retry it, or give up. The lease is not extended. */
static void renewal_failed(struct renewal *renewal)
{
    struct lease *lease = renewal->lease;
    const struct fault fault = fault_from_err(ERR_NO_LEADER);
    if (lease == NULL || lease->worker->stop.under_way ||
        renewal->attempt_ms >= renewal->begun_ms + LEASE_TIMEOUT_MS) {
        renewal_end(renewal, &fault);
        return;
    }
    lease->worker->signins.open++; /* Keep the worker running until the timer fires. */
    env_timer_start(lease->worker->env, &renewal->retry, RETRY_MS);
}

static void renewal_refused(struct renewal *renewal, enum fault_kind kind)
{
    struct fault fault;
    (void)fault_set(&fault, kind, "you lost access to this file during its transfer");
    renewal_end(renewal, &fault);
}

static void file_checked(struct internal_request *internal, const struct reply *reply)
{
    struct renewal *renewal = CONTAINER_OF(internal, struct renewal, internal);
    if (reply->status == 200)
        renewal_end(renewal, NULL);
    else if (reply->status == 429 || reply->status >= 500)
        renewal_failed(renewal);
    else
        renewal_refused(renewal, reply->status == 404 ? FAULT_NOCHAT : FAULT_DENIED);
}

static void user_checked(struct permit *permit, int err)
{
    struct renewal *renewal = CONTAINER_OF(permit, struct renewal, permit);
    const struct lease *lease = renewal->lease;
    permit_end(permit);
    if (lease != NULL && auth_recheck(lease->worker->front->auth, lease->user.credential.signer,
                                      lease->user.credential.restricted) != AUTH_TRUSTED)
        err = ERR_PERM;
    if (err == ERR_PERM)
        renewal_refused(renewal, FAULT_AUTH);
    else if (err != 0 || lease == NULL)
        renewal_failed(renewal);
    else
        file_get_start(lease->worker, &renewal->internal,
                       &(struct file_get_args){.user = slice_str(lease->user.id),
                                               .id = slice_str(lease->id),
                                               .chat = slice_str(lease->chat),
                                               .upload = lease->upload});
}

static void renewal_attempt(struct renewal *renewal)
{
    const struct lease *lease = renewal->lease;
    renewal->attempt_ms = env_now_ms(lease->worker->env);
    renewal->permit = (struct permit){.done = user_checked, .credential = lease->user.credential};
    permit_check(&renewal->permit, lease->worker, slice_str(lease->user.id));
}

static void renewal_retry(struct env_timer *timer)
{
    struct renewal *renewal = CONTAINER_OF(timer, struct renewal, retry);
    renewal->lease->worker->signins.open--;
    renewal_attempt(renewal);
}

void lease_begin(struct lease *lease, struct worker *worker)
{
    lease->worker = worker;
    lease->until_ms = env_now_ms(worker->env) + LEASE_MS;
}

bool lease_valid(const struct lease *lease)
{
    return env_now_ms(lease->worker->env) < lease->until_ms;
}

void lease_renew(struct lease *lease,
                 void (*renewed)(struct lease *lease, const struct fault *refusal))
{
    lease->renewed = renewed;
    if (lease->renewal != NULL) return;
    struct renewal *renewal = lease->renewal = mem_zero(sizeof(*renewal));
    renewal->lease = lease;
    renewal->internal.done = file_checked;
    renewal->begun_ms = env_now_ms(lease->worker->env);
    env_timer_init(&renewal->retry, renewal_retry);
    renewal_attempt(renewal);
}

void lease_end(struct lease *lease)
{
    struct renewal *renewal = lease->renewal;
    if (renewal == NULL) return;
    lease->renewal = NULL;
    renewal->lease = NULL;
    if (!env_timer_started(&renewal->retry)) return;
    env_timer_stop(lease->worker->env, &renewal->retry);
    lease->worker->signins.open--;
    free(renewal);
}
