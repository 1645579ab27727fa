/* chatd/accounts/password_reset.c -- POST /v1/reset: a password is set by a link.
 *
 *     look at the link -> hash the password -> claim the log-in name, if there is none yet
 *         -> write both, end all links, passkeys and browsers, sign this one in
 *
 * Without a password the link is looked at alone: the page asks before it shows its fields. */
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/accounts/signin.h"
#include "chatd/accounts/text.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

struct renewal {
    struct form form;
    struct slice login, password; /* Of the form. */
    struct reset_use use;
    struct password_job hash;
    struct login_claim claim;
    struct account_entry entry;
    struct account_with with; /* What is written, in the two arrays. */
    struct txn_check checks[RESET_CHECKS_MAX + 1];
    struct txn_set sets[RESET_DROPS_MAX + 3];
    char login_stream[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES];
    struct slice login_name; /* In login_stream; empty: the account keeps its own. */
};

static void renewal_free(struct renewal *renewal)
{
    reset_end(&renewal->use);
    free(renewal);
}

static void refuse(struct renewal *renewal, const struct fault *fault)
{
    form_fault(&renewal->form, fault);
    renewal_free(renewal);
}

static void refuse_err(struct renewal *renewal, int err)
{
    struct fault fault = {.kind = FAULT_RESET};
    if (err != ERR_NOT_FOUND) fault = fault_from_err(err);
    refuse(renewal, &fault);
}

static void answer(struct renewal *renewal)
{
    struct buf ok = {0};
    out_object(&ok);
    out_key_string(&ok, "user", renewal->use.user);
    if (renewal->use.login.len > 0) out_key_string(&ok, "login", renewal->use.login);
    out_object_end(&ok);
    form_ok(&renewal->form, &ok);
    renewal_free(renewal);
}

/* ---- writing ---- */

static void entered(struct account_entry *entry, int err)
{
    struct renewal *renewal = CONTAINER_OF(entry, struct renewal, entry);
    if (err != 0) {
        refuse_err(renewal, err);
        return;
    }
    if (renewal->login_name.len > 0) renewal->use.login = renewal->login;
    request_cookie(renewal->form.request, slice_str(entry->cookie));
    answer(renewal);
}

/* Who has no log-in name has no password: both come at once, here and in me.password. */
static void write_all(struct renewal *renewal)
{
    struct worker *worker = renewal->form.worker;
    struct account_with *with = &renewal->with;
    with->checks = renewal->checks;
    with->checks_count = reset_checks(&renewal->use, renewal->checks);
    with->sets = renewal->sets;
    with->sets_count = reset_drops(&renewal->use, renewal->sets);
    renewal->sets[with->sets_count++] =
        (struct txn_set){.key = slice_str(USER_PASSWORD), .value = slice_str(renewal->hash.hash)};
    if (renewal->login_name.len > 0) {
        renewal->checks[with->checks_count++] =
            (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_PASSWORD)};
        renewal->sets[with->sets_count++] =
            (struct txn_set){.key = renewal->login_name, .value = renewal->login};
        renewal->sets[with->sets_count++] =
            login_confirm(renewal->login_name, renewal->login, renewal->confirm);
    }
    renewal->entry.with = with;
    renewal->entry.alone = true;
    renewal->entry.how = "by a link that sets a password";
    renewal->entry.address = renewal->form.address;
    renewal->entry.done = entered;
    account_enter(&renewal->entry, worker->client, worker->env, renewal->use.user,
                  slice_str(renewal->form.agent));
}

static void claimed(struct login_claim *claim, int err)
{
    struct renewal *renewal = CONTAINER_OF(claim, struct renewal, claim);
    if (err == 0)
        write_all(renewal);
    else if (err == ERR_EXISTS)
        refuse(renewal, &(struct fault){.kind = FAULT_TAKEN});
    else
        refuse_err(renewal, err);
}

static void hashed(struct password_job *job, bool good)
{
    struct renewal *renewal = CONTAINER_OF(job, struct renewal, hash);
    struct worker *worker = renewal->form.worker;
    renewal->claim.done = claimed;
    if (!good)
        refuse_err(renewal, ERR_BUSY); /* There was no memory for it. */
    else if (renewal->login_name.len > 0)
        login_claim(&renewal->claim, worker->client, worker->env, renewal->login,
                    renewal->login_name, renewal->use.user);
    else
        write_all(renewal);
}

/* ---- whose it is ---- */

static void looked(struct reset_use *use, int err)
{
    struct renewal *renewal = CONTAINER_OF(use, struct renewal, use);
    struct fault fault = {0};
    bool named = use->login.len > 0;
    if (err != 0) {
        refuse_err(renewal, err);
        return;
    }
    if (renewal->password.len == 0) {
        answer(renewal);
        return;
    }
    const char *why = password_judge(renewal->password, named ? use->login : renewal->login);
    if (why != NULL)
        (void)fault_set(&fault, FAULT_FIELD, "password %s", why);
    else if (!named && !login_typed(renewal->login, renewal->login_stream, &renewal->login_name))
        (void)fault_set(&fault, FAULT_FIELD, "login is needed: there is no name to log in with");
    else if (!named && (why = login_judge(renewal->login)) != NULL)
        (void)fault_set(&fault, FAULT_FIELD, "login %s", why);
    renewal->hash.done = hashed;
    if (fault.msg[0] != '\0') {
        refuse(renewal, &fault);
        return;
    }
    err = password_hash(&renewal->hash, renewal->form.worker, use->user, renewal->password);
    if (err != 0) refuse_err(renewal, err);
}

void signin_reset(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        REQUIRED("code", STRING, "of the link", .max = COOKIE_BYTES_MAX),
        OPTIONAL("login", STRING, "of an account that has none", .max = LOGIN_BYTES_MAX),
        OPTIONAL("password", STRING, "the new one", .max = PASSWORD_BYTES_MAX),
        {0}};
    struct renewal *renewal = mem_zero(sizeof(*renewal));
    struct args args;
    if (!form_open(&renewal->form, worker, request, asked, "reset", FIELDS, &args)) {
        free(renewal);
        return;
    }
    struct slice code = arg_string(&args, "code", ARG_REQUIRED, COOKIE_BYTES_MAX);
    renewal->login = text_trim(arg_string(&args, "login", ARG_OPTIONAL, LOGIN_BYTES_MAX));
    renewal->password = arg_string(&args, "password", ARG_OPTIONAL, PASSWORD_BYTES_MAX);
    renewal->use.done = looked;
    if (args_failed(&args))
        refuse(renewal, &args.fault);
    else if (!reset_look(&renewal->use, worker->client, worker->env, code))
        refuse_err(renewal, ERR_NOT_FOUND);
}
