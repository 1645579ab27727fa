/* chatd/accounts/op_passkey.c -- me.passkeys, me.passkey.new and me.passkey.drop: keys that sign
 * the user in without a password.
 *
 * Anew:  the challenge is ours -> the user has an account, and room -> the password is right, if
 *        there is one -> write it
 *
 * A new passkey comes with no signature (chatd/accounts/passkey.c): what was sent before proves as
 * much as any other, so its challenge is not remembered. */
#include <stdlib.h>

#include "chatd/accounts/passkey.h"
#include "chatd/accounts/reauth.h"
#include "chatd/accounts/text.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum { LIST_BYTES_MAX = 64 * 1024 }; /* Of PASSKEYS_MAX. */

struct passkeys {
    struct call call;
    struct challenge challenge;
    struct proof proof;
    struct client_query query;
    struct client_txn txn;
    struct txn_check checks[4];
    char own_key[ACCESS_KEY_BYTES];
    struct buf value; /* Of the new one. */
    char *old;        /* The password; NULL: none was given. */
    char stream[USER_STREAM_BYTES], key[PASSKEY_KEY_BYTES];
    char own[SECRET_MARK_BYTES + 1]; /* The browser that asks. */
    struct slice user;               /* In stream. */
};

static struct passkeys *passkeys_make(struct session *session, struct op *op)
{
    struct passkeys *passkeys = mem_zero(sizeof(*passkeys));
    call_begin(&passkeys->call, session, op->id);
    passkeys->user = user_stream(passkeys->stream, session_user(session));
    return passkeys;
}

static void passkeys_free(struct passkeys *passkeys)
{
    buf_free(&passkeys->query.query.rows);
    buf_free(&passkeys->value);
    if (passkeys->old != NULL) explicit_bzero(passkeys->old, strlen(passkeys->old));
    free(passkeys->old);
    free(passkeys);
}

static void refuse(struct passkeys *passkeys, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    call_fault(&passkeys->call, &fault);
    passkeys_free(passkeys);
}

static void refuse_err(struct passkeys *passkeys, int err)
{
    call_err(&passkeys->call, err);
    passkeys_free(passkeys);
}

static void answer(struct passkeys *passkeys, struct buf *ok)
{
    out_object_end(ok);
    call_ok(&passkeys->call, ok);
    passkeys_free(passkeys);
}

static void rows_read(struct passkeys *passkeys, void (*done)(struct client_query *query, int err))
{
    passkeys->checks[0] =
        (struct txn_check){.kind = TXN_IF_PRESENT, .key = slice_str(USER_ACCOUNT)};
    passkeys->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                      .stream = passkeys->user,
                                                      .prefix = slice_str(USER_PASSKEY),
                                                      .checks = passkeys->checks,
                                                      .checks_count = 1,
                                                      .limit_count = PASSKEYS_MAX,
                                                      .limit_bytes = LIST_BYTES_MAX},
                                            .done = done};
    client_query(passkeys->call.worker->client, &passkeys->query);
}

/* ---- me.passkeys ---- */

static void passkey_write(const struct passkey *passkey, struct buf *ok)
{
    out_object(ok);
    out_key_string(ok, "id", passkey->id);
    out_key_string(ok, "name", passkey->name);
    out_key_string(ok, "host", passkey->host);
    out_key_uint(ok, "made", (uint64_t)passkey->made_ms);
    out_key_uint(ok, "last", (uint64_t)passkey->last_ms);
    out_object_end(ok);
}

/* Who has no account has none. */
static void listed(struct client_query *query, int err)
{
    struct passkeys *passkeys = CONTAINER_OF(query, struct passkeys, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    struct passkey passkey;
    struct buf ok = {0};
    if (err != 0 && err != ERR_NO_STREAM && err != ERR_REJECTED) {
        refuse_err(passkeys, err);
        return;
    }
    out_object(&ok);
    out_key(&ok, "passkeys");
    out_array(&ok);
    while (err == 0 && reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (passkey_decode(item.value, &passkey) == 0) passkey_write(&passkey, &ok);
    }
    out_array_end(&ok);
    answer(passkeys, &ok);
}

static void op_me_passkeys(struct session *session, struct op *op, struct args *args)
{
    (void)args;
    rows_read(passkeys_make(session, op), listed);
}

/* ---- me.passkey.new ---- */

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct passkeys *passkeys = CONTAINER_OF(txn, struct passkeys, txn);
    struct buf ok = {0};
    (void)after_ms;
    if (err != 0) {
        refuse_err(passkeys, err);
    } else if (outcome->status != 0 && outcome->failed == 0) {
        refuse(passkeys, FAULT_AUTH, refusal_text(REFUSAL_ENDED));
    } else if (outcome->status != 0 && outcome->failed == 2) {
        refuse(passkeys, FAULT_DENIED, "the password was changed in this moment");
    } else if (outcome->status != 0 && outcome->failed == 3) {
        refuse(passkeys, FAULT_RATE, "another passkey was added at the same time: try again");
    } else if (outcome->status != 0) {
        refuse(passkeys, FAULT_TAKEN, "this passkey is there already");
    } else {
        out_object(&ok);
        answer(passkeys, &ok);
    }
}

static void proved(struct proof *proof, const struct fault *fault)
{
    struct passkeys *passkeys = CONTAINER_OF(proof, struct passkeys, proof);
    if (fault != NULL) {
        call_fault(&passkeys->call, fault);
        passkeys_free(passkeys);
        return;
    }
    const struct slice key = {passkeys->key, sizeof(passkeys->key)};
    /* The browser may have been signed out while the password waited to be verified. */
    passkeys->checks[0] = (struct txn_check){
        .kind = TXN_IF_PRESENT,
        .key = KEY_IN(passkeys->own_key, USER_BROWSER, slice_str(passkeys->own))};
    passkeys->checks[1] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = key};
    passkeys->checks[2] = proof->still;
    const struct txn_set sets[] = {{.key = key, .value = buf_bytes(&passkeys->value)},
                                   {.key = passkeys->checks[3].key}};
    const struct txn txn = {.stream = passkeys->user,
                            .checks = passkeys->checks,
                            .checks_count = ARRAY_COUNT(passkeys->checks),
                            .sets = sets,
                            .sets_count = ARRAY_COUNT(sets)};
    passkeys->txn = (struct client_txn){.txn = &txn, .done = written};
    client_txn(passkeys->call.worker->client, &passkeys->txn);
}

static void room_known(struct client_query *query, int err)
{
    struct passkeys *passkeys = CONTAINER_OF(query, struct passkeys, query);
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) {
        refuse(passkeys, FAULT_DENIED,
               "this user has no account here: another application signs them in");
        return;
    }
    if (err == 0 && query->query.rows_count >= PASSKEYS_MAX) {
        refuse(passkeys, FAULT_QUOTA, "there are 20 passkeys: remove one");
        return;
    }
    if (err != 0) {
        refuse_err(passkeys, err);
        return;
    }
    struct slice old = passkeys->old == NULL ? (struct slice){NULL, 0} : slice_str(passkeys->old);
    passkeys->proof.done = proved;
    proof_ask(&passkeys->proof, passkeys->call.worker,
              (struct slice){passkeys->stream + 2, passkeys->user.len - 2},
              slice_str(passkeys->own), old);
}

/* Read before the passkeys are counted, so that the limit holds for concurrent requests. */
static void guard_known(struct client_query *query, int err)
{
    struct passkeys *passkeys = CONTAINER_OF(query, struct passkeys, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.version = 0};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    passkeys->checks[3] = (struct txn_check){
        .kind = TXN_IF_VERSION, .key = slice_str(USER_PASSKEYS), .number = item.version};
    buf_free(&query->query.rows);
    if (err == 0 || err == ERR_NO_STREAM)
        rows_read(passkeys, room_known);
    else
        refuse_err(passkeys, err);
}

static void guard_read(struct passkeys *passkeys)
{
    passkeys->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                      .stream = passkeys->user,
                                                      .prefix = slice_str(USER_PASSKEYS),
                                                      .limit_count = 1},
                                            .done = guard_known};
    client_query(passkeys->call.worker->client, &passkeys->query);
}

static void challenge_judged(struct challenge *challenge, int err)
{
    struct passkeys *passkeys = CONTAINER_OF(challenge, struct passkeys, challenge);
    if (err == ERR_NOT_FOUND)
        refuse(passkeys, FAULT_FIELD, "client is too old, or its challenge is none of this server");
    else if (err != 0)
        refuse_err(passkeys, err);
    else
        guard_read(passkeys);
}

static void op_me_passkey_new(struct session *session, struct op *op, struct args *args)
{
    struct slice client = arg_string(args, "client", ARG_REQUIRED, PASSKEY_SAID_BYTES_MAX);
    struct slice data = arg_string(args, "data", ARG_REQUIRED, PASSKEY_SAID_BYTES_MAX);
    struct slice name = text_trim(arg_string(args, "name", ARG_REQUIRED, PASSKEY_NAME_BYTES_MAX));
    struct slice old = arg_string(args, "old", ARG_OPTIONAL, PASSWORD_BYTES_MAX);
    struct slice origin = conn_origin(session->conn);
    int64_t now_ms = env_wall_ms(session->worker->env);
    struct passkey passkey = {.made_ms = now_ms, .last_ms = now_ms, .name = name};
    char challenge[CHALLENGE_BYTES + 1];
    struct buf memory = {0};
    const char *why =
        args_failed(args) ? NULL : passkey_client(client, PASSKEY_MADE, origin, challenge);
    if (why == NULL && !args_failed(args)) why = passkey_take(data, origin, &passkey, &memory);
    if (why != NULL) (void)fault_set(&args->fault, FAULT_FIELD, "%s", why);
    if (why != NULL || args_failed(args) || !proof_possible(session, &args->fault)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
    } else {
        struct passkeys *passkeys = passkeys_make(session, op);
        if (old.len > 0) passkeys->old = mem_string(old);
        memcpy(passkeys->own, session->access.credential.mark, sizeof(passkeys->own));
        passkey_encode(&passkey, &passkeys->value);
        (void)passkey_key(passkey.id, passkeys->key);
        passkeys->challenge.done = challenge_judged;
        challenge_check(&passkeys->challenge, session->worker->client, session->worker->env,
                        slice_str(challenge));
    }
    buf_free(&memory);
}

/* ---- me.passkey.drop ---- */

/* None is there to remove: it is done. */
static void dropped(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct passkeys *passkeys = CONTAINER_OF(txn, struct passkeys, txn);
    struct buf ok = {0};
    (void)outcome;
    (void)after_ms;
    if (err != 0) {
        refuse_err(passkeys, err);
        return;
    }
    out_object(&ok);
    answer(passkeys, &ok);
}

static void op_me_passkey_drop(struct session *session, struct op *op, struct args *args)
{
    struct slice id = arg_string(args, "id", ARG_REQUIRED, PASSKEY_ID_BYTES_MAX);
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct passkeys *passkeys = passkeys_make(session, op);
    const struct txn_check check = {.kind = TXN_IF_PRESENT, .key = passkey_key(id, passkeys->key)};
    const struct txn_set set = {.key = check.key, .flags = TXN_SET_DROP};
    const struct txn txn = {.stream = passkeys->user,
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    passkeys->txn = (struct client_txn){.txn = &txn, .done = dropped};
    client_txn(session->worker->client, &passkeys->txn);
}

const struct op_row PASSKEY_OPS[] = {
    {.name = "me.passkey.new",
     .start = op_me_passkey_new,
     .does = "Adds a passkey that the browser has made, for the host of its page and a `challenge` "
             "of `/v1/challenge`: see [Signing in](#signing-in). Those who come by tokens of "
             "another application have no account here: 403.",
     .fields = FIELDS(
         REQUIRED("name", STRING, "for the user", .max = PASSKEY_NAME_BYTES_MAX),
         REQUIRED("client", STRING, "`clientDataJSON`, in base64url",
                  .max = PASSKEY_SAID_BYTES_MAX),
         REQUIRED("data", STRING, "`getAuthenticatorData()`, likewise",
                  .max = PASSKEY_SAID_BYTES_MAX),
         OPTIONAL("old", STRING, "the user's password; needed when there is one", .max = 1024)),
     .answers = NO_FIELDS,
     .example = "{\"name\":\"My "
                "phone\",\"client\":\"eyJ0eXBlIjoi...\",\"data\":\"SZYN5YgOjGh0...\",\"old\":"
                "\"correct horse\"}",
     .answer = "{}"},

    {.name = "me.passkeys",
     .start = op_me_passkeys,
     .does = "Lists the user's passkeys, at most 20.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("passkeys", "passkey[]", "the passkeys")),
     .example = "{}",
     .answer =
         "{\"passkeys\":[{\"id\":\"kf3tYQ\",\"name\":\"My phone\",\"host\":\"chat.example.org\","
         "\n           \"made\":1790000000000,\"last\":1790000000000}]}"},

    {.name = "me.passkey.drop",
     .start = op_me_passkey_drop,
     .does = "Removes a passkey: it signs nobody in any more. Browsers that are signed in stay so.",
     .fields = FIELDS(REQUIRED("id", STRING, "this passkey", .max = PASSKEY_ID_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"kf3tYQ\"}",
     .answer = "{}"},
    {0},
};
