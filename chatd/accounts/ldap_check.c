/* chatd/accounts/ldap_check.c -- see ldap_check.h. */
#include "chatd/accounts/ldap_check.h"

#include "chatd/accounts/login.h"
#include "chatd/accounts/login_throttle.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    /* Limits concurrent requests, so that a hung server cannot block all ENV_CLASS_REMOTE
     * threads. */
    RUNNING_MAX = 4,
    WAITING_MAX = 128,
    WAIT_MS_MAX = 10000,
    POLL_MS = 20,
    LOG_PAUSE_MS = 10000,
};

static int refuse(struct rpc *rpc, const char *why)
{
    struct worker *worker = rpc->worker;
    if (env_now_ms(worker->env) >= worker->signins.ldap.quiet_ms) {
        worker->signins.ldap.quiet_ms = env_now_ms(worker->env) + LOG_PAUSE_MS;
        diag_warn(&worker->diag, "ldap", "cannot check a login reason=\"%s\"", why);
    }
    return rpc_refuse(rpc, (struct fault){.kind = FAULT_LDAP});
}

static bool wait_for_slot(struct task *task, struct worker_ldap *state)
{
    if (state->waiting == WAITING_MAX) return false;
    state->waiting++;
    for (unsigned ms = 0; state->running >= RUNNING_MAX && ms < WAIT_MS_MAX; ms += POLL_MS)
        if (task_sleep(task, POLL_MS) != 0) break;
    state->waiting--;
    return state->running < RUNNING_MAX;
}

static int ask(struct rpc *rpc, struct ldap_request *request)
{
    struct worker *worker = rpc->worker;
    request->settings = &worker->front->config->ldap;
    if (request->settings->urls_count == 0)
        return refuse(rpc, "the account is linked to LDAP, but ldap-url is not set");
    if (!wait_for_slot(rpc->task, &worker->signins.ldap))
        return refuse(rpc, "too many requests are waiting for the server");
    if (worker->stop.late || rpc->task->scheduler->stopped) return ERR_BUSY;
    request->server = worker->signins.ldap.server;
    request->stop = &worker->stop.late;
    worker->signins.ldap.running++;
    bool answered = ldap_ask(rpc->task, request);
    worker->signins.ldap.running--;
    if (answered) worker->signins.ldap.server = request->server;
    return answered ? 0 : refuse(rpc, request->why);
}

int ldap_check_person(struct rpc *rpc, enum ldap_question question, struct slice value,
                      const struct ldap_person **person)
{
    struct ldap_request request = {.question = question, .value = value};
    int err = value.len == 0 ? ERR_NOT_FOUND : ask(rpc, &request);
    *person = request.people;
    return err == 0 && request.people_count != 1 ? ERR_NOT_FOUND : err;
}

int ldap_check_dangling_guests(struct rpc *rpc, struct slice login, bool *dangling)
{
    struct ldap_request request = {.question = ASK_BY_LOGIN, .value = login, .count_missing = true};
    int err = ask(rpc, &request);
    *dangling = request.ignored.missing[DOUBT_GUESTS] > 0;
    return err;
}

/* Password guesses are counted per LDAP entry, because many spellings of a login match the same
 * entry, and the entry may have no account yet. */
int ldap_check_password(struct rpc *rpc, const struct ldap_person *person, struct slice browser,
                        struct slice password)
{
    char name[LOGIN_STREAM_BYTES];
    struct login_guess guess = {.entry = login_stream(LOGIN_MANAGED, person->id, name),
                                .browser = browser};
    struct ldap_request request = {.question = ASK_PASSWORD, .dn = person->dn, .value = password};
    struct fault fault = {0};
    /* Put the IP address into the rate limit key, and pass 0 as the address to rate_login. This
     * login has already been counted against the per-address limit. */
    struct buf *key = task_buf(rpc->task);
    buf_u64(key, rpc->address);
    buf_append(key, guess.entry);
    if (browser.len == 0 && !rate_login(rpc->worker, 0, buf_bytes(key), &fault))
        return ERR_NOT_FOUND;
    int err = throttle_count(rpc->task, &guess);
    if (guess.after_ms > 0) return ERR_NOT_FOUND;
    if (err == 0) err = ask(rpc, &request);
    if (err != 0 && browser.len == 0) rate_refund_login(rpc->worker, 0, buf_bytes(key));
    if (err != 0) return err;
    if (!request.accepted) return ERR_NOT_FOUND;

    if (browser.len == 0) rate_succeeded(rpc->worker, 0, buf_bytes(key));
    struct db_txn *txn = db_txn(rpc->task, guess.entry);
    db_drop(txn, slice_str(USER_TRIES));
    db_commit_later(txn);
    return 0;
}

int ldap_check_user(struct rpc *rpc, struct slice user, struct slice browser, struct slice password)
{
    const struct ldap_person *person;
    struct item_view id;
    int err = db_get(rpc->task, KEY(USER_STREAM, user), slice_str(USER_MANAGED), &id);
    if (err == 0) err = ldap_check_person(rpc, ASK_BY_ID, id.value, &person);
    return err != 0 ? err : ldap_check_password(rpc, person, browser, password);
}

int ldap_check_login(struct rpc *rpc, struct db_txn *txn)
{
    const struct ldap_person *person;
    struct item_view id;
    int err = db_get(rpc->task, txn->txn.stream, slice_str(USER_MANAGED), &id);
    if (err != 0) return err;
    db_if_version(txn, slice_str(USER_MANAGED), id.version);
    if (id.version == 0) return 0;
    err = ldap_check_person(rpc, ASK_BY_ID, id.value, &person);
    lease_put_renewable(txn, LEASE_LDAP);
    /* Without a password, the directory has no chance to refuse an expired account itself. */
    return err == 0 && person->maybe_disabled
               ? refuse(rpc, "cannot read accountExpires or userAccountControl")
               : err;
}
