/* chatd/accounts/route_passkey.c -- POST /v1/challenge and /v1/passkey: signing in by a passkey.
 *
 *     the challenge is ours -> the passkey is the user's -> it signed -> it did by no other
 *         request -> a browser is signed in
 *
 * Nobody guesses a signature, so tries are not counted; who does not know the id of a passkey costs
 * two reads. */
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/passkey.h"
#include "chatd/accounts/signin.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

/* ---- what is to be signed ---- */

struct asking {
    struct form form;
    struct challenge challenge;
};

static void challenge_made(struct challenge *challenge, int err)
{
    struct asking *asking = CONTAINER_OF(challenge, struct asking, challenge);
    struct buf ok = {0};
    if (err != 0) {
        form_err(&asking->form, err);
    } else {
        out_object(&ok);
        out_key_string(&ok, "challenge", slice_str(challenge->text));
        out_object_end(&ok);
        form_ok(&asking->form, &ok);
    }
    free(asking);
}

void signin_challenge(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {{0}};
    struct asking *asking = mem_zero(sizeof(*asking));
    struct args args;
    if (!form_open(&asking->form, worker, request, asked, "challenge", FIELDS, &args)) {
        free(asking);
        return;
    }
    asking->challenge.done = challenge_made;
    challenge_make(&asking->challenge, worker->client, worker->env);
}

/* ---- signing in ---- */

struct signing {
    struct form form;
    struct slice user, id, client, data, signature; /* Of the form. */
    struct challenge challenge;
    struct client_query query;
    struct client_txn txn;
    struct account_entry entry;
    struct account_with with;
    struct txn_check still; /* The passkey is there. */
    char stream[USER_STREAM_BYTES], key[PASSKEY_KEY_BYTES];
};

static void signing_refuse(struct signing *signing, const struct fault *fault)
{
    signing->form.worker->stats.logins_refused[fault->kind]++;
    form_fault(&signing->form, fault);
    buf_free(&signing->query.query.rows);
    free(signing);
}

static void signing_err(struct signing *signing, int err, const char *why)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NOT_FOUND) (void)fault_set(&fault, FAULT_AUTH, "%s", why);
    signing_refuse(signing, &fault);
}

static const char UNKNOWN[] = "this passkey opens no account here",
                  LATE[] = "this took too long: try again";

static void entered(struct account_entry *entry, int err)
{
    struct signing *signing = CONTAINER_OF(entry, struct signing, entry);
    struct buf ok = {0};
    if (err != 0) {
        signing_err(signing, err, UNKNOWN);
        return;
    }
    out_object(&ok);
    out_key_string(&ok, "user", signing->user);
    out_object_end(&ok);
    request_cookie(signing->form.request, slice_str(entry->cookie));
    form_ok(&signing->form, &ok);
    buf_free(&signing->query.query.rows);
    free(signing);
}

/* Rejected: another request came with the same signature, or the passkey was removed. */
static void used(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct signing *signing = CONTAINER_OF(txn, struct signing, txn);
    struct worker *worker = signing->form.worker;
    (void)after_ms;
    signing->still =
        (struct txn_check){.kind = TXN_IF_PRESENT, .key = {signing->key, PASSKEY_KEY_BYTES}};
    signing->with = (struct account_with){.checks = &signing->still, .checks_count = 1};
    signing->entry.with = &signing->with;
    signing->entry.how = "by a passkey";
    signing->entry.address = signing->form.address;
    signing->entry.done = entered;
    if (err == 0 && outcome->status != 0) err = ERR_NOT_FOUND;
    if (err == 0)
        account_enter(&signing->entry, worker->client, worker->env, signing->user,
                      slice_str(signing->form.agent));
    else
        signing_err(signing, err, LATE);
}

/* The passkey remembers the challenge: the same signature opens nothing again. */
static int use(struct signing *signing, struct passkey *passkey, uint64_t version)
{
    struct worker *worker = signing->form.worker;
    struct buf challenges = {0}, value = {0};
    int64_t now_ms = env_wall_ms(worker->env);
    int err = passkey_use(passkey, signing->challenge.id, now_ms, &challenges);
    if (err == 0) {
        passkey->last_ms = now_ms;
        passkey->used = buf_bytes(&challenges);
        passkey_encode(passkey, &value);
        const struct txn_check check = {
            .kind = TXN_IF_VERSION, .key = signing->query.query.prefix, .number = version};
        const struct txn_set set = {.key = check.key, .value = buf_bytes(&value)};
        const struct txn txn = {.stream = signing->query.query.stream,
                                .checks = &check,
                                .checks_count = 1,
                                .sets = &set,
                                .sets_count = 1};
        signing->txn = (struct client_txn){.txn = &txn, .done = used};
        client_txn(worker->client, &signing->txn);
    }
    buf_free(&challenges);
    buf_free(&value);
    return err;
}

static void passkey_known(struct client_query *query, int err)
{
    struct signing *signing = CONTAINER_OF(query, struct signing, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    struct passkey passkey;
    if (err == ERR_NO_STREAM) err = 0;
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (err == 0 && (passkey_decode(item.value, &passkey) != 0 ||
                     !passkey_signed(&passkey, signing->client, signing->data, signing->signature)))
        err = ERR_NOT_FOUND;
    if (err != 0) {
        signing_err(signing, err, UNKNOWN);
        return;
    }
    err = use(signing, &passkey, item.version);
    if (err != 0) signing_err(signing, err == ERR_EXISTS ? ERR_NOT_FOUND : err, LATE);
}

static void challenge_judged(struct challenge *challenge, int err)
{
    struct signing *signing = CONTAINER_OF(challenge, struct signing, challenge);
    if (err != 0) {
        signing_err(signing, err, LATE);
        return;
    }
    signing->query =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = user_stream(signing->stream, signing->user),
                                        .prefix = passkey_key(signing->id, signing->key),
                                        .limit_count = 1,
                                        .limit_bytes = VALUE_BYTES_MAX},
                              .done = passkey_known};
    client_query(challenge->client, &signing->query);
}

void signin_passkey(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        REQUIRED("user", USER, "userHandle"),
        REQUIRED("id", STRING, "of the passkey", .max = PASSKEY_ID_BYTES_MAX),
        REQUIRED("client", STRING, "clientDataJSON", .max = PASSKEY_SAID_BYTES_MAX),
        REQUIRED("data", STRING, "authenticatorData", .max = PASSKEY_SAID_BYTES_MAX),
        REQUIRED("signature", STRING, "theirs", .max = PASSKEY_SAID_BYTES_MAX),
        {0}};
    struct signing *signing = mem_zero(sizeof(*signing));
    char challenge[CHALLENGE_BYTES + 1];
    struct args args;
    if (!form_open(&signing->form, worker, request, asked, "passkey", FIELDS, &args)) {
        free(signing);
        return;
    }
    signing->user = arg_user(&args, "user", ARG_REQUIRED);
    signing->id = arg_string(&args, "id", ARG_REQUIRED, PASSKEY_ID_BYTES_MAX);
    signing->client = arg_string(&args, "client", ARG_REQUIRED, PASSKEY_SAID_BYTES_MAX);
    signing->data = arg_string(&args, "data", ARG_REQUIRED, PASSKEY_SAID_BYTES_MAX);
    signing->signature = arg_string(&args, "signature", ARG_REQUIRED, PASSKEY_SAID_BYTES_MAX);
    signing->challenge.done = challenge_judged;
    const char *why = args_failed(&args) ? NULL
                                         : passkey_client(signing->client, PASSKEY_SIGNED,
                                                          asked->origin, challenge);
    if (why != NULL) (void)fault_set(&args.fault, FAULT_FIELD, "%s", why);
    if (why != NULL || args_failed(&args))
        signing_refuse(signing, &args.fault);
    else
        challenge_check(&signing->challenge, worker->client, worker->env, slice_str(challenge));
}
