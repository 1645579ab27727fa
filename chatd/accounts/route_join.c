/* chatd/accounts/route_join.c -- POST /v1/invitation and /v1/join: creating an account from an
 * invitation.
 *
 * Redeeming the invitation decides the sign-up (sign_up.h). If the front-end dies before that, the
 * reserved login name is freed after a timeout (login.h).
 *
 * After a lost response or a double click, the client repeats the request with the same idempotency
 * key. The repeated request returns the same account, even if the first request is still
 * running. */
#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/sign_up.h"
#include "chatd/accounts/text.h"
#include "chatd/accounts/welcome.h"
#include "chatd/db/roster.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    /* The minimum length of the idempotency key. The key must be hard to guess. For REPEAT_MS,
     * anyone with the key and the invitation code can log in to the account. */
    KEY_MIN = 16,
    KEY_MAX = 64,
    REPEAT_MS = 10 * 60 * 1000,
    RETRIES_MAX = 10, /* Retries while another request may be creating the account. */
    RETRY_MS = 200,   /* The retry delay: about ten times the time needed to create an account. */
};

static const struct fault INVITE_INVALID = {.kind = FAULT_INVITE};

/* Report whether the display name is taken. This is skipped for invited guests and under `org
 * visibility shared`, where the visitor must not learn who else has an account. */
static int write_name_taken(struct rpc *rpc, const struct invite *invite)
{
    if (slice_is(invite->rank, RANK_GUEST) || !org_open_to_all(rpc->worker)) return 0;
    int err = login_check_display_names(rpc->task, arg_text(rpc->args, "name"), slice_str(""));
    if (err == ERR_EXISTS) out_key_bool(rpc->reply, "taken", true);
    return err == ERR_EXISTS ? 0 : err;
}

static int write_organization(struct rpc *rpc, const struct invite *invite)
{
    struct org_profile org;
    bool founder = false;
    int err = org_profile_read(rpc->task, &org);
    if (err == 0 && slice_is(invite->rank, RANK_ADMIN))
        err = welcome_is_new(rpc->task, &org, &founder);
    if (err != 0) return err;
    if (org.name.len > 0) out_key_string(rpc->reply, "org", org.name);
    if (org.logo.len > 0) out_key_string(rpc->reply, "logo", org.logo);
    if (org.sample_ms != 0) out_key_bool(rpc->reply, "sample", true);
    if (founder) out_key_bool(rpc->reply, "founder", true);
    return 0;
}

static int route_invitation(struct rpc *rpc)
{
    struct found_invite found;
    struct item_view title = {0};
    int err = invite_find(rpc->task, arg_text(rpc->args, "code"), &found);
    if (err != 0) return err == ERR_NOT_FOUND ? rpc_refuse(rpc, INVITE_INVALID) : err;
    struct slice chat = found.invite.chat;
    struct roster roster;
    /* Do not show a group that was encrypted after the invitation was issued, because the user will
     * not be added to it. */
    if (chat.len > 0 && roster_read(rpc->task, chat, &roster) == 0 && roster.since != 0)
        chat.len = 0;
    if (found.by_name.len > 0) out_key_string(rpc->reply, "by", found.by_name);
    if (chat.len > 0) out_key_string(rpc->reply, "c", chat);
    if (chat.len > 0 && db_get(rpc->task, chat, slice_str(CHAT_TITLE), &title) == 0 &&
        title.value.len > 0)
        out_key_string(rpc->reply, "title", title.value);
    out_key_uint(rpc->reply, "until", (uint64_t)found.invite.until_ms);
    err = write_organization(rpc, &found.invite);
    return err != 0 ? err : write_name_taken(rpc, &found.invite);
}

/* Fill in the account from the request. */
static int read_fields(struct rpc *rpc, struct account *account)
{
    struct slice key = arg_text(rpc->args, "key"), password = arg_text(rpc->args, "password");
    struct buf *seed = task_secret_buf(rpc->task);
    char *id = task_alloc(rpc->task, ACCOUNT_ID_BYTES + 1);
    /* Derive the account id from the invitation code and the idempotency key, so that a repeated
     * request gets the same id. Both are secret, so nobody else can predict it. */
    if (key.len > 0) {
        buf_slice(seed, arg_text(rpc->args, "code"));
        buf_slice(seed, key);
    }
    account_id(buf_bytes(seed), id);
    *account = (struct account){.user = slice_str(id),
                                .created_via = slice_str("invitation"),
                                .name = text_trim_name(arg_text(rpc->args, "name")),
                                .login = text_trim(arg_text(rpc->args, "login")),
                                .org = text_trim_name(arg_text(rpc->args, "org"))};
    if (key.len > 0 && key.len < KEY_MIN)
        return rpc_bad_field(rpc, "key", "must have at least 16 random characters");
    if (account->name.len == 0) return rpc_bad_field(rpc, "name", "must not be blank");
    if (account->login.len == 0)
        return password.len > 0
                   ? rpc_bad_field(rpc, "login", "is required when a password is given")
                   : 0;
    const char *why = login_validate(account->login);
    if (why != NULL) return rpc_bad_field(rpc, "login", why);
    why = password_validate(password, account->login);
    if (why != NULL) return rpc_bad_field(rpc, "password", why);
    return login_resolve(rpc->task, account->login, task_alloc(rpc->task, LOGIN_STREAM_BYTES),
                         &account->login_stream);
}

/* Check whether an earlier request with this key created the account. */
static int find_account(struct rpc *rpc, const struct account *account, bool *found)
{
    struct item_view item = {0};
    int err = sign_up_resume(rpc->task, account->user);
    if (err == 0)
        err = db_get(rpc->task, db_name(rpc->task, USER_STREAM, account->user),
                     slice_str(USER_ACCOUNT), &item);
    struct reader reader = reader_of(item.value);
    int64_t made_ms = (int64_t)read_u64(&reader);
    *found = !reader.failed;
    if (*found && env_wall_ms(rpc->task->env) - made_ms > REPEAT_MS)
        return rpc_refuse(rpc, INVITE_INVALID);
    return err;
}

/* Redeem the invitation and create the account. Returns ERR_NOT_FOUND if the invitation is used up
 * or has expired. */
static int create_account(struct rpc *rpc, struct account *account, bool keyed)
{
    struct task *task = rpc->task;
    struct slice code = arg_text(rpc->args, "code");
    struct found_invite found;
    int err = invite_find(task, code, &found);
    if (err != 0) return err;
    if (account->login.len > 0) {
        /* There is no user yet, so charge the hashing to the invitation's budget. */
        struct slice payer = account_key(task, "#", code);
        err = password_hash(rpc, payer, arg_text(rpc->args, "password"), &account->password);
        if (err == 0) err = login_claim(task, account->login, account->login_stream, account->user);
        if (err != 0)
            return err == ERR_EXISTS ? rpc_refuse(rpc, (struct fault){.kind = FAULT_TAKEN}) : err;
    }
    account->by = found.invite.by;
    account->chat = found.invite.chat;
    account->rank = found.invite.rank;
    err = sign_up_begin(task, &found, account);
    /* On failure, release the login, unless the request has an idempotency key. A concurrent
     * request with the same key may have succeeded, and its account needs the login. */
    if (err != 0 && err != ERR_UNKNOWN && account->login.len > 0 && !keyed)
        login_release(task, account->login_stream, account->user);
    if (err != 0) return err;
    err = sign_up_finish(task, account);
    /* Without a key, only the outbox can have created the account already. */
    if (err == ERR_NOT_FOUND) return keyed ? err : 0;
    return err == 0 ? 0 : ERR_UNKNOWN;
}

/* Make `txn` fail if the user has changed their password or logged out everywhere since joining.
 * Otherwise, repeating the join request would still log them in. */
static int require_unchanged(struct db_txn *txn)
{
    struct item_view account, password;
    int err = db_get(txn->task, txn->txn.stream, slice_str(USER_ACCOUNT), &account);
    if (err == 0) err = db_get(txn->task, txn->txn.stream, slice_str(USER_PASSWORD), &password);
    if (err != 0) return err;
    db_if_version(txn, slice_str(USER_PASSWORD), password.version != 0 ? account.version : 0);
    db_if_absent(txn, slice_str(USER_CUT));
    return 0;
}

static int create_and_log_in(struct rpc *rpc, struct account *account, bool keyed)
{
    bool found = false;
    int err = keyed ? find_account(rpc, account, &found) : 0;
    struct db_txn *txn = account_txn(rpc->task, account->user);
    if (err == 0) err = found ? require_unchanged(txn) : create_account(rpc, account, keyed);
    if (err != 0) return err;
    return browser_log_in(rpc, txn, (struct browser_login){.how = "by an invitation"});
}

static int route_join(struct rpc *rpc)
{
    struct account account;
    bool keyed = arg_text(rpc->args, "key").len > 0;
    int err = read_fields(rpc, &account);
    if (err == 0) err = create_and_log_in(rpc, &account, keyed);
    for (unsigned i = 0; keyed && err == ERR_NOT_FOUND && i < RETRIES_MAX; i++) {
        err = task_sleep(rpc->task, RETRY_MS);
        if (err == 0) err = create_and_log_in(rpc, &account, keyed);
    }
    if (err != 0) return err == ERR_NOT_FOUND ? rpc_refuse(rpc, INVITE_INVALID) : err;
    struct welcome welcome = welcome_user(rpc, account.user, account.org);
    if (welcome.setup_failed)
        return rpc_fail(rpc, FAULT_UNKNOWN,
                        "the account was created, but the organization was not set up: try again");
    out_key_string(rpc->reply, "user", account.user);
    if (welcome.channel.len > 0) out_key_string(rpc->reply, "channel", welcome.channel);
    if (welcome.group.len > 0) out_key_string(rpc->reply, "c", welcome.group);
    return 0;
}

#define CODE_FIELD REQUIRED("code", STRING, "from the link", .max = SECRET_BYTES)

const struct op_row JOIN_ROUTES[] = {
    {.name = "/v1/invitation",
     .guards = GUARD_PUBLIC,
     .run = route_invitation,
     .fields = FIELDS(CODE_FIELD, OPTIONAL("name", STRING, "a display name to check",
                                           .max = ACCOUNT_NAME_BYTES_MAX))},
    {.name = "/v1/join",
     .guards = GUARD_PUBLIC,
     .audit_when = "a sign-up",
     .run = route_join,
     .fields = FIELDS(
         CODE_FIELD,
         OPTIONAL("key", STRING,
                  "a random idempotency key; a retry with the same key returns the same account",
                  .max = KEY_MAX),
         REQUIRED("name", STRING, "the display name", .max = ACCOUNT_NAME_BYTES_MAX),
         OPTIONAL("org", STRING, "a name for the organization, if it has none",
                  .max = ORG_NAME_BYTES_MAX),
         OPTIONAL("login", STRING, "a name or email address to log in with",
                  .max = LOGIN_BYTES_MAX),
         OPTIONAL("password", STRING, "needed with login", .max = PASSWORD_BYTES_MAX))},
    {0},
};
