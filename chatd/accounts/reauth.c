/* chatd/accounts/reauth.c -- see proof.h.
 *
 *     one was given: count the try -> verify it
 *     none was, or there is none: there is none -> no identity provider lets them in -> fine */
#include "chatd/accounts/reauth.h"

#include "chatd/db/user_codec.h"
#include "chatd/worker.h"

static void proof_end(struct proof *proof, const struct fault *fault)
{
    if (proof->given.len > 0) explicit_bzero(proof->given.data, proof->given.len);
    buf_free(&proof->given);
    proof->still = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_PASSWORD)};
    if (proof->job.hash[0] != '\0')
        proof->still = (struct txn_check){.kind = TXN_IF_EQUALS,
                                          .key = slice_str(USER_PASSWORD),
                                          .value = slice_str(proof->job.hash)};
    proof->done(proof, fault);
}

static void refuse(struct proof *proof, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    proof_end(proof, &fault);
}

static void verified(struct password_job *job, bool good)
{
    struct proof *proof = CONTAINER_OF(job, struct proof, job);
    if (good)
        proof_end(proof, NULL);
    else
        refuse(proof, FAULT_DENIED, "the old password is wrong");
}

static void absence_ask(struct proof *proof);

static void counted(struct tries *tries, int err, struct slice hash, uint32_t after_ms)
{
    struct proof *proof = CONTAINER_OF(tries, struct proof, tries);
    if (err == 0 && hash.len == 0) {
        absence_ask(proof);
        return;
    }
    proof->job.done = verified;
    struct slice user = {proof->stream + 2, proof->user.len - 2};
    if (err == 0)
        err = password_verify(&proof->job, proof->worker, user, buf_bytes(&proof->given), hash);
    if (err == 0) return;
    struct fault fault = fault_from_err(err);
    if (err == ERR_BUSY && after_ms > 0)
        fault = (struct fault){.kind = FAULT_RATE, .after_ms = after_ms};
    proof_end(proof, &fault);
}

/* It was asked on condition that there is none. Who has no stream yet has none, either. */
static void absence_known(struct client_query *query, int err)
{
    struct proof *proof = CONTAINER_OF(query, struct proof, query);
    bool provided = err == 0 && query->query.rows_count > 0 &&
                    proof->worker->front->config->oidc.issuer != NULL;
    buf_free(&query->query.rows);
    if (err == ERR_REJECTED) {
        refuse(proof, FAULT_FIELD, "old: the password there is must be given");
    } else if (err != 0 && err != ERR_NO_STREAM) {
        struct fault fault = fault_from_err(err);
        proof_end(proof, &fault);
    } else if (provided) {
        refuse(proof, FAULT_DENIED, "the company's identity provider signs this user in");
    } else {
        proof_end(proof, NULL);
    }
}

static void absence_ask(struct proof *proof)
{
    proof->check = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_PASSWORD)};
    proof->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = proof->user,
                                                   .prefix = slice_str(LOGIN_OIDC),
                                                   .checks = &proof->check,
                                                   .checks_count = 1,
                                                   .limit_count = 1,
                                                   .limit_bytes = VALUE_BYTES_MAX},
                                         .done = absence_known};
    client_query(proof->worker->client, &proof->query);
}

bool proof_possible(const struct session *session, struct fault *fault)
{
    return access_by_browser(&session->access) ||
           fault_set(fault, FAULT_DENIED, "a token cannot change how a user logs in") == 0;
}

void proof_ask(struct proof *proof, struct worker *worker, struct slice user, struct slice browser,
               struct slice given)
{
    proof->worker = worker;
    proof->user = user_stream(proof->stream, user);
    proof->given = (struct buf){0};
    proof->job.hash[0] = '\0';
    proof->tries.done = counted;
    buf_put(&proof->given, given.data, given.len);
    if (given.len > 0)
        tries_count(&proof->tries, worker->client, worker->env, user, (struct slice){NULL, 0},
                    browser);
    else
        absence_ask(proof);
}
