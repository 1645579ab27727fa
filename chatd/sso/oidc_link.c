/* chatd/sso/oidc_link.c -- see oidc_link.h: it, POST /v1/oidc/link and /v1/oidc/unlink. */
#include "chatd/sso/oidc_link.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/reauth.h"
#include "chatd/accounts/signin.h"
#include "chatd/net/sock.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum { NAMES_MAX = 8 }; /* Of the provider, for one account: there is one. */

static struct store_query attributes(struct slice stream, const char *prefix)
{
    return (struct store_query){.kind = STORE_ATTRIBUTES,
                                .stream = stream,
                                .prefix = slice_str(prefix),
                                .limit_count = NAMES_MAX,
                                .limit_bytes = VALUE_BYTES_MAX};
}

static struct audit *act_make(struct slice user, uint64_t address, const char *what,
                              struct slice login)
{
    char from[SOCK_HOST_BYTES];
    sock_host_text(address, from);
    const struct audit_act act = {
        .by = user, .from = slice_str(from), .what = slice_str(what), .how = login};
    return audit_make(&act);
}

/* ---- they are back ---- */

static void link_end(struct oidc_link *link, int err)
{
    audit_end(link->audit, err == ERR_NOT_FOUND ? ERR_REJECTED : err, NULL, NULL);
    link->done(link, err);
}

static void linked(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    struct oidc_link *link = CONTAINER_OF(txn, struct oidc_link, txn);
    (void)after_ms;
    if (err == 0 && outcome->status != 0) {
        login_release(link->worker->client, link->name, link->user);
        err = ERR_NOT_FOUND;
    }
    link_end(link, err);
}

static void recorded(void *arg, int err)
{
    struct oidc_link *link = arg;
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(USER_LINKING), .number = link->version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    const struct txn_set sets[] = {{.key = slice_str(USER_LINKING), .flags = TXN_SET_DROP},
                                   {.key = link->name, .value = link->login}};
    const struct txn txn = {.stream = user_stream(link->stream, link->user),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = sets,
                            .sets_count = ARRAY_COUNT(sets)};
    link->txn = (struct client_txn){.txn = &txn, .done = linked};
    if (err == 0)
        client_txn(link->worker->client, &link->txn);
    else
        link_end(link, err);
}

/* A name that was claimed in vain is free again soon (login.h). */
static void claimed(struct login_claim *claim, int err)
{
    struct oidc_link *link = CONTAINER_OF(claim, struct oidc_link, claim);
    if (err != 0) {
        link_end(link, err);
        return;
    }
    link->audit = act_make(link->user, link->address, "oidc.link", link->login);
    audit_begin(link->audit, link->worker->client, recorded, link);
}

static void asked_known(struct client_query *query, int err)
{
    struct oidc_link *link = CONTAINER_OF(query, struct oidc_link, query);
    struct worker *worker = link->worker;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    char mark[SECRET_MARK_BYTES + 1];
    secret_mark(link->secret, mark);
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    struct reader value = reader_of(item.value);
    int64_t until_ms = (int64_t)read_u64(&value);
    bool same = slice_equal(read_slice(&value, SECRET_MARK_BYTES), slice_str(mark));
    link->version = item.version;
    buf_free(&query->query.rows);
    if (err == ERR_NO_STREAM || (err == 0 && (!same || until_ms < env_wall_ms(worker->env))))
        err = ERR_NOT_FOUND;
    link->claim.done = claimed;
    if (err == 0)
        login_claim(&link->claim, worker->client, worker->env, (struct slice){NULL, 0}, link->name,
                    link->user);
    else
        link_end(link, err);
}

void oidc_link(struct oidc_link *link)
{
    link->query = (struct client_query){
        .query = attributes(user_stream(link->stream, link->user), USER_LINKING),
        .done = asked_known};
    client_query(link->worker->client, &link->query);
}

/* ---- they ask for it, or for its end ---- */

struct linking {
    struct form form;
    struct slice old; /* Of the form. */
    struct owner owner;
    struct client_query names, keys;
    struct proof proof;
    struct client_txn txn;
    struct audit *audit;
    struct txn_check way; /* What else must hold. */
    char secret[SECRET_BYTES + 1];
};

static void linking_free(struct linking *linking)
{
    buf_free(&linking->names.query.rows);
    buf_free(&linking->keys.query.rows);
    free(linking);
}

static void refuse(struct linking *linking, const struct fault *fault)
{
    form_fault(&linking->form, fault);
    linking_free(linking);
}

static void refuse_text(struct linking *linking, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    refuse(linking, &fault);
}

static void refuse_err(struct linking *linking, int err)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NO_STREAM || err == ERR_REJECTED)
        refuse_text(linking, FAULT_AUTH, "nobody is signed in here");
    else
        refuse(linking, &fault);
}

static void answer(struct linking *linking)
{
    struct buf ok = {0};
    out_object(&ok);
    out_object_end(&ok);
    form_ok(&linking->form, &ok);
    linking_free(linking);
}

/* Read the provider's names of whoever is signed in. */
static void begin(struct worker *worker, struct request *request, const struct asked *asked,
                  const char *name, void (*known)(struct client_query *query, int err))
{
    static const struct field FIELDS[] = {
        OPTIONAL("old", STRING, "the password, if there is one", .max = PASSWORD_BYTES_MAX), {0}};
    struct linking *linking = mem_zero(sizeof(*linking));
    struct args args;
    if (!form_open(&linking->form, worker, request, asked, name, FIELDS, &args)) {
        free(linking);
        return;
    }
    linking->old = arg_string(&args, "old", ARG_OPTIONAL, PASSWORD_BYTES_MAX);
    if (worker->front->oidc == NULL)
        (void)fault_set(&args.fault, FAULT_OP, "chatd has no setting oidc");
    if (worker->front->oidc == NULL || args_failed(&args)) {
        refuse(linking, &args.fault);
        return;
    }
    if (!owner_open(&linking->owner, asked->cookie)) {
        refuse_err(linking, ERR_REJECTED);
        return;
    }
    linking->names = (struct client_query){.query = attributes(linking->owner.stream, LOGIN_OIDC),
                                           .done = known};
    linking->names.query.checks = linking->owner.checks;
    linking->names.query.checks_count = OWNER_CHECKS;
    client_query(worker->client, &linking->names);
}

static void txn_send(struct linking *linking, const struct txn_set *sets, unsigned count,
                     void (*done)(struct client_txn *txn, int err, const struct outcome *outcome,
                                  uint32_t after_ms))
{
    const struct txn_check *checks = linking->owner.checks;
    const struct txn_check all[] = {checks[0], checks[1], checks[2], linking->way};
    const struct txn txn = {.stream = linking->owner.stream,
                            .checks = all,
                            .checks_count = ARRAY_COUNT(all),
                            .sets = sets,
                            .sets_count = count};
    linking->txn = (struct client_txn){.txn = &txn, .done = done};
    client_txn(linking->form.worker->client, &linking->txn);
}

/* ---- POST /v1/oidc/link ---- */

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct linking *linking = CONTAINER_OF(txn, struct linking, txn);
    char trip[SECRET_BYTES + ID_BYTES_MAX + 1];
    (void)after_ms;
    if (err == 0 && outcome->status != 0) err = ERR_REJECTED;
    if (err != 0) {
        refuse_err(linking, err);
        return;
    }
    int len = snprintf(trip, sizeof(trip), "%s%s", linking->secret, linking->owner.claims.user);
    request_trip(linking->form.request, (struct slice){trip, (size_t)len});
    answer(linking);
}

static void proved(struct proof *proof, const struct fault *fault)
{
    struct linking *linking = CONTAINER_OF(proof, struct linking, proof);
    char mark[SECRET_MARK_BYTES + 1];
    struct buf value = {0};
    if (fault != NULL) {
        refuse(linking, fault);
        return;
    }
    secret_make(linking->secret);
    secret_mark(slice_str(linking->secret), mark);
    buf_u64(&value, (uint64_t)(env_wall_ms(linking->form.worker->env) + OIDC_LINK_MS));
    buf_slice(&value, slice_str(mark));
    const struct txn_set set = {.key = slice_str(USER_LINKING), .value = buf_bytes(&value)};
    linking->way = proof->still;
    txn_send(linking, &set, 1, written);
    buf_free(&value);
}

static void link_known(struct client_query *query, int err)
{
    struct linking *linking = CONTAINER_OF(query, struct linking, names);
    if (err != 0) {
        refuse_err(linking, err);
        return;
    }
    if (query->query.rows_count > 0) {
        refuse_text(linking, FAULT_TAKEN, "an account of the identity provider is linked already");
        return;
    }
    linking->proof.done = proved;
    proof_ask(&linking->proof, linking->form.worker, slice_str(linking->owner.claims.user),
              slice_str(linking->owner.claims.mark), linking->old);
}

void signin_oidc_link(struct worker *worker, struct request *request, const struct asked *asked)
{
    begin(worker, request, asked, "link", link_known);
}

/* ---- POST /v1/oidc/unlink ---- */

static void unlinked(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct linking *linking = CONTAINER_OF(txn, struct linking, txn);
    struct reader r = reader_of(buf_bytes(&linking->names.query.rows));
    struct item_view item;
    (void)after_ms;
    if (err == 0 && outcome->status != 0) err = ERR_REJECTED;
    audit_end(linking->audit, err, NULL, NULL);
    if (err == ERR_REJECTED && outcome->failed == OWNER_CHECKS) {
        refuse_text(linking, FAULT_DENIED, "there is no other way in: choose a password before");
        return;
    }
    if (err != 0) {
        refuse_err(linking, err);
        return;
    }
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        login_release(linking->form.worker->client, item.key,
                      slice_str(linking->owner.claims.user));
    }
    answer(linking);
}

static void unlink_recorded(void *arg, int err)
{
    struct linking *linking = arg;
    struct reader r = reader_of(buf_bytes(&linking->names.query.rows));
    struct txn_set sets[NAMES_MAX];
    struct item_view item;
    unsigned count = 0;
    if (err != 0) {
        audit_end(linking->audit, err, NULL, NULL);
        refuse_err(linking, err);
        return;
    }
    while (reader_left(&r) > 0 && count < NAMES_MAX) {
        item_decode(&r, &item);
        if (r.failed) break;
        sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
    }
    txn_send(linking, sets, count, unlinked);
}

/* A passkey must still be there when it is done, or else a password. */
static void keys_known(struct client_query *query, int err)
{
    struct linking *linking = CONTAINER_OF(query, struct linking, keys);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = slice_str(USER_PASSWORD)};
    if (err != 0) {
        refuse_err(linking, err);
        return;
    }
    if (reader_left(&r) > 0) item_decode(&r, &item);
    linking->way = (struct txn_check){.kind = TXN_IF_PRESENT, .key = item.key};
    linking->audit = act_make(slice_str(linking->owner.claims.user), linking->form.address,
                              "oidc.unlink", (struct slice){NULL, 0});
    audit_begin(linking->audit, linking->form.worker->client, unlink_recorded, linking);
}

static void unlink_known(struct client_query *query, int err)
{
    struct linking *linking = CONTAINER_OF(query, struct linking, names);
    if (err != 0) {
        refuse_err(linking, err);
        return;
    }
    if (query->query.rows_count == 0) { /* None is linked: it is done. */
        answer(linking);
        return;
    }
    linking->keys = (struct client_query){.query = attributes(query->query.stream, USER_PASSKEY),
                                          .done = keys_known};
    linking->keys.query.limit_count = 1;
    client_query(linking->form.worker->client, &linking->keys);
}

void signin_oidc_unlink(struct worker *worker, struct request *request, const struct asked *asked)
{
    begin(worker, request, asked, "unlink", unlink_known);
}
