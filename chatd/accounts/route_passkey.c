/* chatd/accounts/route_passkey.c -- POST /v1/challenge and /v1/passkey: logging in with a passkey.
 *
 * A signature cannot be guessed, so these logins skip the account's login throttle. A request with
 * an unknown passkey costs the server only two reads.
 *
 * Tests: passkey_test. */
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/passkey.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

#define WHY_UNKNOWN "this passkey does not belong to an account on this server"
#define WHY_EXPIRED "the passkey challenge has expired: try again"

static int route_challenge(struct rpc *rpc)
{
    char challenge[CHALLENGE_BYTES + 1];
    int err = challenge_create(rpc->task, challenge);
    if (err == 0) out_key_string(rpc->reply, "challenge", slice_str(challenge));
    return err;
}

/* Store the challenge's id with the passkey, so that the signature cannot be replayed. Returns
 * ERR_NOT_FOUND if the challenge was already used, or if the passkey has been used or removed since
 * it was read. */
static int record_use(struct db_txn *txn, const struct item_view *item, struct passkey *passkey,
                      const uint8_t challenge_id[CHALLENGE_ID_BYTES])
{
    struct buf *used = task_buf(txn->task), *value = task_buf(txn->task);
    int64_t now_ms = env_wall_ms(txn->task->env);
    int err = passkey_use(passkey, challenge_id, now_ms, used);
    if (err != 0) return err == ERR_EXISTS ? ERR_NOT_FOUND : err;
    passkey->last_ms = now_ms;
    passkey->used = buf_bytes(used);
    passkey_encode(passkey, value);
    db_if_version(txn, item->key, item->version);
    db_set(txn, item->key, buf_bytes(value));
    return account_commit(txn);
}

static int refuse(struct rpc *rpc, int err, const char *why)
{
    return err == ERR_NOT_FOUND ? rpc_fail(rpc, FAULT_AUTH, "%s", why) : err;
}

static int route_passkey(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice user = arg_text(rpc->args, "user"), client = arg_text(rpc->args, "client");
    char challenge[CHALLENGE_BYTES + 1], key[PASSKEY_KEY_BYTES];
    uint8_t challenge_id[CHALLENGE_ID_BYTES];
    const char *why = passkey_client(client, PASSKEY_ASSERTION, rpc->http->origin, challenge);
    if (why != NULL) return rpc_fail(rpc, FAULT_FIELD, "%s", why);
    int err = challenge_verify(task, challenge, challenge_id);
    if (err != 0) return refuse(rpc, err, WHY_EXPIRED);

    struct item_view item;
    struct passkey passkey;
    struct slice id = arg_text(rpc->args, "id");
    err = db_get(task, KEY(USER_STREAM, user), passkey_key(id, key), &item);
    if (err != 0) return err;
    if (passkey_decode(item.value, &passkey) != 0 ||
        !passkey_signed(&passkey, client, arg_text(rpc->args, "data"),
                        arg_text(rpc->args, "signature")))
        return rpc_fail(rpc, FAULT_AUTH, WHY_UNKNOWN);
    err = record_use(account_txn(task, user), &item, &passkey, challenge_id);
    if (err != 0) return refuse(rpc, err, WHY_EXPIRED);

    struct db_txn *txn = account_txn(task, user);
    db_if_present(txn, item.key);
    err = browser_log_in(
        rpc, txn,
        (struct browser_login){.how = "by a passkey",
                               .by_passkey = true,
                               .passkey = slice_from(item.key, strlen(USER_PASSKEY))});
    if (err != 0) return refuse(rpc, err, WHY_UNKNOWN);
    out_key_string(rpc->reply, "user", user);
    return 0;
}

const struct op_row PASSKEY_ROUTES[] = {
    {.name = "/v1/challenge", .guards = GUARD_PUBLIC, .run = route_challenge, .fields = NO_FIELDS},
    {.name = "/v1/passkey",
     .guards = GUARD_PUBLIC,
     .audit_when = "an administrator's login",
     .run = route_passkey,
     .flags = OP_LOGIN,
     .fields = FIELDS(REQUIRED("user", USER, "userHandle"),
                      REQUIRED("id", STRING, "the passkey's id", .max = PASSKEY_ID_BYTES_MAX),
                      REQUIRED("client", STRING, "clientDataJSON", .max = PASSKEY_FIELD_BYTES_MAX),
                      REQUIRED("data", STRING, "authenticatorData", .max = PASSKEY_FIELD_BYTES_MAX),
                      REQUIRED("signature", STRING, "signature", .max = PASSKEY_FIELD_BYTES_MAX))},
    {0},
};
