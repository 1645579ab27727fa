/* chatd/accounts/op_password.c -- me.password: a log-in name and a password for one's account.
 *
 *     the log-in name there is -> the old password is right -> hash the new one
 *         -> claim the new log-in name -> write both, sign all other browsers out, end reset links
 *         -> give up the old name */
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/proof.h"
#include "chatd/accounts/reset.h"
#include "chatd/accounts/text.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

struct change_password {
    struct call call;
    struct client_query names;
    struct txn_check check;
    struct account_entry entry;
    struct account_with with; /* What is written, in the two arrays. */
    struct txn_check checks[3];
    struct txn_set sets[7];
    struct reset_cut cut;
    char own[SECRET_MARK_BYTES + 1]; /* The browser that asks: it stays signed in. */
    char own_key[ACCESS_KEY_BYTES];
    struct proof proof;
    struct password_job job;
    struct login_claim claim;
    char user[USER_STREAM_BYTES];
    uint8_t user_len;
    char stream[LOGIN_STREAM_BYTES], before[LOGIN_STREAM_BYTES];
    char confirm[2][LOGIN_STREAM_BYTES]; /* Of both (login_confirm). */
    struct slice name, name_before;      /* In these: of the log-in names. Empty: none. */
    char *old, *new, *login;             /* As given; NULL: not. */
};

static struct slice text_of(const char *text)
{
    return text == NULL ? (struct slice){NULL, 0} : slice_str(text);
}

static void wipe(char *text)
{
    if (text != NULL) explicit_bzero(text, strlen(text));
    free(text);
}

static void change_free(struct change_password *change)
{
    buf_free(&change->names.query.rows);
    wipe(change->old);
    wipe(change->new);
    free(change->login);
    free(change);
}

static void refuse(struct change_password *change, const struct fault *fault)
{
    call_fault(&change->call, fault);
    change_free(change);
}

static void refuse_text(struct change_password *change, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    refuse(change, &fault);
}

static void refuse_err(struct change_password *change, int err)
{
    struct fault fault = fault_from_err(err);
    refuse(change, &fault);
}

static struct slice own_id(const struct change_password *change)
{
    return (struct slice){change->user + 2, (size_t)change->user_len - 2};
}

static bool renamed(const struct change_password *change)
{
    return change->name.len > 0 && !slice_equal(change->name, change->name_before);
}

/* ---- writing ---- */

static void written(struct account_entry *entry, int err)
{
    struct change_password *change = CONTAINER_OF(entry, struct change_password, entry);
    struct client *client = change->call.worker->client;
    struct buf ok = {0};
    if (err == ERR_NOT_FOUND) err = ERR_BUSY; /* Another tab was faster. */
    if (err != 0) {
        refuse_err(change, err);
        return;
    }
    if (renamed(change) && change->name_before.len > 0)
        login_release(client, change->name_before, own_id(change));
    out_object(&ok);
    out_object_end(&ok);
    call_ok(&change->call, &ok);
    change_free(change);
}

/* What was read must still be so: of two changes at once one is made again, and finds the other's
 * log-in name. A name that was claimed in vain is free again soon (login.h). */
static void write_all(struct change_password *change)
{
    struct worker *worker = change->call.worker;
    struct account_with *with = &change->with;
    /* The browser may have been signed out while the hashes waited for their turn. */
    change->checks[0] =
        (struct txn_check){.kind = TXN_IF_PRESENT,
                           .key = KEY_IN(change->own_key, USER_BROWSER, slice_str(change->own))};
    change->checks[1] =
        change->name_before.len > 0
            ? (struct txn_check){.kind = TXN_IF_PRESENT, .key = change->name_before}
            : (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_PASSWORD)};
    change->checks[2] = change->proof.still;
    change->sets[0] =
        (struct txn_set){.key = slice_str(USER_PASSWORD), .value = slice_str(change->job.hash)};
    change->sets[1] = (struct txn_set){.key = slice_str(USER_TRIES), .flags = TXN_SET_DROP};
    change->sets[2] = *reset_cut(&change->cut, env_wall_ms(worker->env));
    *with = (struct account_with){change->checks, change->sets, 3, 3};
    if (change->name.len > 0)
        change->sets[with->sets_count++] =
            (struct txn_set){.key = change->name, .value = text_of(change->login)};
    if (renamed(change))
        change->sets[with->sets_count++] =
            login_confirm(change->name, text_of(change->login), change->confirm[0]);
    if (renamed(change) && change->name_before.len > 0) {
        change->sets[with->sets_count++] =
            (struct txn_set){.key = change->name_before, .flags = TXN_SET_DROP};
        change->sets[with->sets_count++] =
            login_confirm(change->name_before, (struct slice){NULL, 0}, change->confirm[1]);
    }
    change->entry.with = with;
    change->entry.alone = true;
    change->entry.done = written;
    account_leave(&change->entry, worker->client, worker->env, own_id(change),
                  (struct slice){NULL, 0}, slice_str(change->own));
}

static void claimed(struct login_claim *claim, int err)
{
    struct change_password *change = CONTAINER_OF(claim, struct change_password, claim);
    if (err == 0)
        write_all(change);
    else if (err == ERR_EXISTS)
        refuse(change, &(struct fault){.kind = FAULT_TAKEN});
    else
        refuse_err(change, err);
}

static void hashed(struct password_job *job, bool good)
{
    struct change_password *change = CONTAINER_OF(job, struct change_password, job);
    struct worker *worker = change->call.worker;
    change->claim.done = claimed;
    if (!good)
        refuse_err(change, ERR_BUSY);
    else if (renamed(change))
        login_claim(&change->claim, worker->client, worker->env, text_of(change->login),
                    change->name, own_id(change));
    else
        write_all(change);
}

static void make_hash(struct change_password *change)
{
    change->job.done = hashed;
    int err =
        password_hash(&change->job, change->call.worker, own_id(change), text_of(change->new));
    if (err != 0) refuse_err(change, err);
}

/* ---- who it is ---- */

static void proved(struct proof *proof, const struct fault *fault)
{
    struct change_password *change = CONTAINER_OF(proof, struct change_password, proof);
    if (fault == NULL)
        make_hash(change);
    else
        refuse(change, fault);
}

static void names_known(struct client_query *query, int err)
{
    struct change_password *change = CONTAINER_OF(query, struct change_password, names);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) {
        refuse_text(change, FAULT_DENIED,
                    "this user has no account here: another application signs them in");
        return;
    }
    if (err != 0) {
        refuse_err(change, err);
        return;
    }
    if (item.key.len > 0 && item.key.len <= LOGIN_STREAM_BYTES) {
        memcpy(change->before, item.key.data, item.key.len);
        change->name_before = (struct slice){change->before, item.key.len};
    }
    if (change->name.len == 0 && change->name_before.len == 0) {
        refuse_text(change, FAULT_FIELD, "login: a name to log in with must be given");
        return;
    }
    const char *why = renamed(change) ? login_judge(text_of(change->login)) : NULL;
    if (why != NULL) {
        struct fault fault = {0};
        (void)fault_set(&fault, FAULT_FIELD, "login %s", why);
        refuse(change, &fault);
        return;
    }
    change->proof.done = proved;
    proof_ask(&change->proof, change->call.worker, own_id(change), slice_str(change->own),
              text_of(change->old));
}

static char *given(struct slice text)
{
    return text.len == 0 ? NULL : mem_string(text);
}

void op_me_password(struct session *session, struct op *op, struct args *args)
{
    struct slice old = arg_string(args, "old", ARG_OPTIONAL, PASSWORD_BYTES_MAX);
    struct slice login = text_trim(arg_string(args, "login", ARG_OPTIONAL, LOGIN_BYTES_MAX));
    struct slice new = arg_string(args, "new", ARG_REQUIRED, PASSWORD_BYTES_MAX);
    const char *why = args_failed(args) ? NULL : password_judge(new, login);
    if (why != NULL) args_refuse(args, "new", why);
    if (!args_failed(args) && !proof_possible(session, &args->fault)) args->failed = true;
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct change_password *change = mem_zero(sizeof(*change));
    call_begin(&change->call, session, op->id);
    memcpy(change->own, session->access.credential.mark, sizeof(change->own));
    change->user_len = (uint8_t)user_stream(change->user, session_user(session)).len;
    change->old = given(old);
    change->new = given(new);
    change->login = given(login);
    if (!login_typed(login, change->stream, &change->name)) change->name.len = 0;
    change->check = (struct txn_check){.kind = TXN_IF_PRESENT, .key = slice_str(USER_ACCOUNT)};
    change->names = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                    .stream = {change->user, change->user_len},
                                                    .prefix = slice_str(LOGIN_NAMES),
                                                    .checks = &change->check,
                                                    .checks_count = 1,
                                                    .limit_count = 1,
                                                    .limit_bytes = VALUE_BYTES_MAX},
                                          .done = names_known};
    client_query(session->worker->client, &change->names);
}
