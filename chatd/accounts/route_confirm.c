/* chatd/accounts/route_confirm.c -- POST /v1/confirm: the mail address that somebody logs in by is
 * theirs.
 *
 *     without a code: make one -> mail a link with it
 *     with it:        it is the last one that was mailed -> the address counts
 *
 * Who has a mailbox sets new passwords by it (forgot.c), so it must be the account's owner's: the
 * link counts for whoever is signed in to the account alone, not for a stranger who was mailed it,
 * since somebody mistyped their address. Until then the account has login_unconfirmed (login.h). */
#include <stdlib.h>

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/accounts/signin.h"
#include "chatd/net/mail.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    GOOD_MS = 24 * 3600 * 1000,
    PAUSE_MS = 60 * 1000, /* Between two mails to somebody. */
};

struct confirming {
    struct form form;
    struct slice code; /* Of the form; empty: none was given. */
    struct owner owner;
    struct client_query names;
    struct client_txn txn;
    struct txn_check checks[OWNER_CHECKS + 1];
    struct slice to; /* In the rows of names. */
    char key[LOGIN_STREAM_BYTES], secret[SECRET_BYTES + 1];
};

static void confirming_free(struct confirming *confirming)
{
    buf_free(&confirming->names.query.rows);
    free(confirming);
}

static void refuse(struct confirming *confirming, const struct fault *fault)
{
    form_fault(&confirming->form, fault);
    confirming_free(confirming);
}

static void refuse_err(struct confirming *confirming, int err)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NO_STREAM || err == ERR_REJECTED)
        (void)fault_set(&fault, FAULT_AUTH, "nobody is signed in here");
    refuse(confirming, &fault);
}

/* mailed: a link is on its way. */
static void answer(struct confirming *confirming, bool mailed)
{
    struct buf ok = {0};
    out_object(&ok);
    if (mailed) out_key_string(&ok, "to", confirming->to);
    out_object_end(&ok);
    form_ok(&confirming->form, &ok);
    confirming_free(confirming);
}

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct confirming *confirming = CONTAINER_OF(txn, struct confirming, txn);
    struct worker *worker = confirming->form.worker;
    const char *page = worker->front->config->origins[0];
    (void)after_ms;
    if (err == 0 && outcome->status != 0) err = ERR_BUSY; /* Another tab was faster. */
    if (err != 0) {
        refuse_err(confirming, err);
        return;
    }
    if (confirming->code.len == 0)
        letter_send(worker, slice_str(confirming->owner.claims.user), confirming->to,
                    "Your mail address for Parley",
                    "Somebody, probably you, logs in to Parley at\n%s\nby this mail address.\n\n"
                    "This link confirms it. It works for a day, in a browser that is logged in:\n\n"
                    "%s/#confirm=%s\n\n"
                    "If it was not you, there is nothing to do.\n",
                    page, page, confirming->secret);
    answer(confirming, confirming->code.len == 0);
}

/* Of two tabs one writes: what was read must still be so. */
static void write_it(struct confirming *confirming, uint64_t version, struct txn_set set)
{
    const struct txn txn = {.stream = confirming->owner.stream,
                            .checks = confirming->checks,
                            .checks_count = ARRAY_COUNT(confirming->checks),
                            .sets = &set,
                            .sets_count = 1};
    memcpy(confirming->checks, confirming->owner.checks, sizeof(confirming->owner.checks));
    confirming->checks[OWNER_CHECKS] =
        (struct txn_check){.kind = TXN_IF_VERSION, .key = set.key, .number = version};
    confirming->txn = (struct client_txn){.txn = &txn, .done = written};
    client_txn(confirming->form.worker->client, &confirming->txn);
}

/* Whether a link may be mailed now; false: *fault says why not. */
static bool may_mail(const struct confirming *confirming, int64_t sent_ms, struct fault *fault)
{
    struct worker *worker = confirming->form.worker;
    int64_t wait_ms = sent_ms + PAUSE_MS - env_wall_ms(worker->env);
    if (worker->front->config->mail.server == NULL) {
        (void)fault_set(fault, FAULT_OP, "no mail is sent from here");
        return false;
    }
    if (wait_ms > 0 || letters_full(worker, slice_str(confirming->owner.claims.user))) {
        (void)fault_set(fault, FAULT_RATE, "a mail is on its way: wait a minute");
        fault->after_ms = wait_ms > 0 && wait_ms < PAUSE_MS ? (uint32_t)wait_ms : PAUSE_MS;
        return false;
    }
    return rate_mail(worker, confirming->form.address, fault);
}

/* item: when the last link ends, and the mark of its secret; or that none was mailed. */
static void judge(struct confirming *confirming, const struct item_view *item)
{
    int64_t now_ms = env_wall_ms(confirming->form.worker->env);
    char mark[SECRET_MARK_BYTES + 1];
    struct reader value = reader_of(item->value);
    int64_t until_ms = (int64_t)read_u64(&value);
    struct slice last = read_slice(&value, SECRET_MARK_BYTES);
    const struct slice key = {confirming->key, item->key.len};
    struct fault fault = {.kind = FAULT_RESET};
    struct buf next = {0};
    if (value.failed) until_ms = 0;
    if (confirming->code.len > 0) {
        secret_mark(confirming->code, mark);
        if (until_ms > now_ms && slice_equal(last, slice_str(mark)))
            write_it(confirming, item->version,
                     (struct txn_set){.key = key, .flags = TXN_SET_DROP});
        else
            refuse(confirming, &fault);
        return;
    }
    if (!may_mail(confirming, until_ms - GOOD_MS, &fault)) {
        refuse(confirming, &fault);
        return;
    }
    secret_make(confirming->secret);
    secret_mark(slice_str(confirming->secret), mark);
    buf_u64(&next, (uint64_t)(now_ms + GOOD_MS));
    buf_slice(&next, slice_str(mark));
    write_it(confirming, item->version, (struct txn_set){.key = key, .value = buf_bytes(&next)});
    buf_free(&next);
}

static void names_known(struct client_query *query, int err)
{
    struct confirming *confirming = CONTAINER_OF(query, struct confirming, names);
    struct item_view name, mark;
    if (err != 0) {
        refuse_err(confirming, err);
        return;
    }
    if (!login_unconfirmed(buf_bytes(&query->query.rows), &name, &mark)) {
        answer(confirming, false); /* It was before, or they log in by no address. */
        return;
    }
    confirming->to = name.value;
    memcpy(confirming->key, mark.key.data, mark.key.len);
    judge(confirming, &mark);
}

void signin_confirm(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        OPTIONAL("code", STRING, "of the link", .max = SECRET_BYTES), {0}};
    struct confirming *confirming = mem_zero(sizeof(*confirming));
    struct args args;
    if (!form_open(&confirming->form, worker, request, asked, "confirm", FIELDS, &args)) {
        free(confirming);
        return;
    }
    confirming->code = arg_string(&args, "code", ARG_OPTIONAL, SECRET_BYTES);
    if (args_failed(&args)) {
        refuse(confirming, &args.fault);
        return;
    }
    if (!owner_open(&confirming->owner, asked->cookie)) {
        refuse_err(confirming, ERR_REJECTED);
        return;
    }
    confirming->names = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                        .stream = confirming->owner.stream,
                                                        .prefix = slice_str(LOGIN_STREAMS),
                                                        .checks = confirming->owner.checks,
                                                        .checks_count = OWNER_CHECKS,
                                                        .limit_count = LETTER_NAMES_MAX,
                                                        .limit_bytes = VALUE_BYTES_MAX},
                                              .done = names_known};
    client_query(worker->client, &confirming->names);
}
