/* chatd/accounts/forgot.c -- POST /v1/forgot: a link for a new password goes by mail to whoever
 * logs in by a mail address, and has confirmed it.
 *
 *     answer -> whose address is it -> how did they write it -> make a link -> send it
 *
 * The answer comes first, so that it is the same, and as fast, whether there is such an account.
 * The mail goes to the address as its owner gave it: what was typed now is compared without case,
 * and could be another mailbox. */
#include <stdlib.h>

#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/accounts/signin.h"
#include "chatd/net/mail.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

struct forgot {
    struct worker *worker;
    struct login_find find;
    struct client_query names;
    struct reset_make make;
    char login[LOGIN_STREAM_BYTES], user[USER_STREAM_BYTES + 1];
    struct slice name, to; /* In login; in the rows of names. */
};

static void forgot_free(struct forgot *forgot)
{
    forgot->worker->signins.mailing--;
    buf_free(&forgot->names.query.rows);
    free(forgot);
}

static void made(struct reset_make *make, int err)
{
    struct forgot *forgot = CONTAINER_OF(make, struct forgot, make);
    struct worker *worker = forgot->worker;
    const char *page = worker->front->config->origins[0];
    /* Else they are deactivated, or enough links are on their way. */
    if (err == 0)
        letter_send(worker, slice_str(forgot->user + 2), forgot->to, "A new password for Parley",
                    "Somebody, probably you, wants to set a new password for Parley at\n%s\n\n"
                    "This link does that. It works once, within an hour:\n\n%s/#reset=%s\n\n"
                    "If it was not you, there is nothing to do: your password stays as it is.\n",
                    page, page, make->code);
    forgot_free(forgot);
}

/* ---- whose it is ---- */

static void names_known(struct client_query *query, int err)
{
    struct forgot *forgot = CONTAINER_OF(query, struct forgot, names);
    struct worker *worker = forgot->worker;
    struct item_view name, confirm;
    bool good = err == 0 && !login_unconfirmed(buf_bytes(&query->query.rows), &name, &confirm) &&
                slice_equal(name.key, forgot->name) && mail_address_good(name.value);
    if (!good) {
        forgot_free(forgot);
        return;
    }
    forgot->to = name.value;
    forgot->make.done = made;
    forgot->make.login = forgot->name;
    reset_make(&forgot->make, worker->client, worker->env, RESET_MAIL, slice_str(forgot->user + 2),
               (struct slice){NULL, 0});
}

static void whose(struct login_find *find, int err, struct slice user)
{
    struct forgot *forgot = CONTAINER_OF(find, struct forgot, find);
    if (err != 0) {
        forgot_free(forgot);
        return;
    }
    forgot->names = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                    .stream = user_stream(forgot->user, user),
                                                    .prefix = slice_str(LOGIN_STREAMS),
                                                    .limit_count = LETTER_NAMES_MAX,
                                                    .limit_bytes = VALUE_BYTES_MAX},
                                          .done = names_known};
    client_query(forgot->worker->client, &forgot->names);
}

/* Whoever is asked for; false: *fault says why not. */
static bool may_ask(struct worker *worker, uint64_t address, struct fault *fault)
{
    if (worker->front->config->mail.server == NULL) {
        (void)fault_set(fault, FAULT_OP, "no mail is sent from here: ask an administrator");
        return false;
    }
    if (letters_full(worker, slice_str(""))) {
        (void)fault_set(fault, FAULT_RATE, "many mails wait to be sent: try again");
        return false;
    }
    return rate_mail(worker, address, fault);
}

void signin_forgot(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        REQUIRED("login", STRING, "a mail address to log in with", .max = LOGIN_BYTES_MAX), {0}};
    struct forgot *forgot = mem_zero(sizeof(*forgot));
    struct buf ok = {0};
    struct form form;
    struct args args;
    worker->signins.mailing++;
    forgot->worker = worker;
    forgot->find.done = whose;
    if (!form_open(&form, worker, request, asked, "forgot", FIELDS, &args)) {
        forgot_free(forgot);
        return;
    }
    struct slice typed = arg_string(&args, "login", ARG_REQUIRED, LOGIN_BYTES_MAX);
    if (!args_failed(&args) && !login_typed(typed, forgot->login, &forgot->name))
        args_refuse(&args, "login", "must not be blank");
    if (args_failed(&args) || !may_ask(worker, asked->address, &args.fault)) {
        form_fault(&form, &args.fault);
        forgot_free(forgot);
        return;
    }
    out_object(&ok);
    out_object_end(&ok);
    form_ok(&form, &ok);
    login_find(&forgot->find, worker->client, forgot->name);
}
