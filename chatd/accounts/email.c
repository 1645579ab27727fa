/* chatd/accounts/email.c -- see email.h. */
#include "chatd/accounts/email.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

#include "chatd/accounts/login.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    TEXT_BYTES = 1024,
    TRIES_MAX = 3,
    RETRY_MS = 2000, /* The first retry delay. It doubles with each attempt. */
    /* An email that has been queued for longer than this is dropped, because the user may have lost
     * access to its content. */
    WAIT_MS_MAX = 10 * 60000,
};

struct email_thread {
    struct env_lane *lane; /* NULL until first needed. */
    bool busy;
};

struct outbox {
    struct email_thread threads[EMAIL_THREADS];
    struct delivery *queue; /* Emails waiting for a thread. */
    struct oauth_cache *tokens;
};

struct delivery {
    struct worker *worker;
    struct budget_waiter waiter;  /* The entry in the fair queue, where users take turns. */
    struct delivery *prev, *next; /* Links in outbox->queue. */
    struct email_thread *thread;
    struct env_work work;
    struct env_timer retry;
    unsigned tries;
    uint64_t posted_ms;
    struct mail mail; /* Borrows the strings below. */
    char *user, *to, *text, *unsubscribe;
    void (*done)(void *arg, enum smtp_outcome outcome);
    void *arg;
    struct smtp_request request;
    struct smtp_result result, *result_out;
    enum smtp_outcome outcome;
};

struct slice email_address(struct slice rows)
{
    struct item_view name, confirm;
    if (!login_unconfirmed(rows, &name, &confirm) && name.key.len > 0 &&
        mail_address_valid(name.value))
        return name.value;
    /* Fall back to the verified address from single sign-on or LDAP. Check that the account is
     * still linked, because Parley 0.2 does not remove the address when it unlinks an account. */
    struct slice verified = find_item(rows, slice_str(LOGIN_EMAIL)).value;
    for (struct item_view item; next_item(&rows, &item);)
        if ((slice_starts(item.key, LOGIN_OIDC) || slice_starts(item.key, LOGIN_MANAGED)) &&
            mail_address_valid(verified))
            return verified;
    return (struct slice){NULL, 0};
}

static void send_mail(struct env_work *work)
{
    struct delivery *delivery = CONTAINER_OF(work, struct delivery, work);
    if (delivery->tries == 1 && delivery->request.now_ms - delivery->posted_ms > WAIT_MS_MAX) {
        snprintf(delivery->result.why, sizeof(delivery->result.why),
                 "it waited too long behind other emails, because the mail server is slow");
        delivery->result.stage = SMTP_CONNECT;
        delivery->outcome = SMTP_FAILED;
    } else {
        delivery->outcome = smtp_send(&delivery->request, &delivery->result);
    }
}

static void start_attempt(struct delivery *delivery)
{
    delivery->tries++;
    delivery->request.now_ms = env_now_ms(delivery->worker->env);
    env_work_submit(delivery->worker->env, delivery->thread->lane, &delivery->work);
}

static void retry_due(struct env_timer *timer)
{
    start_attempt(CONTAINER_OF(timer, struct delivery, retry));
}

static void start_queued(struct worker *worker)
{
    struct outbox *outbox = worker->signins.outbox;
    for (unsigned i = 0; i < EMAIL_THREADS && outbox->queue != NULL; i++) {
        struct email_thread *thread = &outbox->threads[i];
        struct delivery *delivery = outbox->queue;
        if (thread->busy) continue;
        if (thread->lane == NULL) thread->lane = env_lane_create(worker->env, "mails");
        DL_DELETE(outbox->queue, delivery);
        thread->busy = true;
        delivery->thread = thread;
        start_attempt(delivery);
    }
}

static void log_outcome(const struct delivery *delivery)
{
    struct diag *diag = &delivery->worker->diag;
    if (delivery->outcome == SMTP_ACCEPTED)
        diag_info(diag, "chatd", "email sent subject=\"%s\" user=%s", delivery->mail.subject,
                  delivery->user);
    else
        diag_warn(diag, "chatd", "%s subject=\"%s\" user=%s reason=\"%s\"",
                  delivery->outcome == SMTP_FAILED ? "failed to send email"
                                                   : "email sent, but not confirmed by the server",
                  delivery->mail.subject, delivery->user, delivery->result.why);
}

/* Finish a delivery, or schedule a retry. The thread stays reserved until the retry, which also
 * slows the queue down when the mail server is overloaded. */
static void mail_sent(struct env_work *work)
{
    struct delivery *delivery = CONTAINER_OF(work, struct delivery, work);
    struct worker *worker = delivery->worker;
    if (delivery->result.code / 100 == 4 && delivery->done == NULL && delivery->tries < TRIES_MAX &&
        !worker->stop.under_way) {
        env_timer_start(worker->env, &delivery->retry, (uint64_t)RETRY_MS << (delivery->tries - 1));
        return;
    }
    log_outcome(delivery);
    if (delivery->outcome == SMTP_FAILED && delivery->done == NULL)
        worker->stats.dropped[DROPPED_EMAIL]++;
    worker->signins.mailing--;
    delivery->thread->busy = false;
    start_queued(worker);
    budget_leave(&delivery->waiter);
    if (delivery->result_out != NULL) *delivery->result_out = delivery->result;
    if (delivery->done != NULL) delivery->done(delivery->arg, delivery->outcome);
    explicit_bzero(delivery->text, strlen(delivery->text));
    free(delivery->user);
    free(delivery->to);
    free(delivery->text);
    free(delivery->unsubscribe);
    free(delivery);
}

static void enqueue_delivery(struct budget_waiter *waiter)
{
    struct delivery *delivery = CONTAINER_OF(waiter, struct delivery, waiter);
    DL_APPEND(delivery->worker->signins.outbox->queue, delivery);
    start_queued(delivery->worker);
}

static struct outbox *open_outbox(struct worker *worker)
{
    if (worker->signins.outbox == NULL) {
        worker->signins.outbox = mem_zero(sizeof(struct outbox));
        worker->signins.outbox->tokens = oauth_cache_create();
    }
    return worker->signins.outbox;
}

void email_close(struct worker *worker)
{
    struct outbox *outbox = worker->signins.outbox;
    if (outbox == NULL) return;
    CHECK(outbox->queue == NULL);
    for (unsigned i = 0; i < EMAIL_THREADS; i++)
        if (outbox->threads[i].lane != NULL) env_lane_destroy(worker->env, outbox->threads[i].lane);
    oauth_cache_destroy(outbox->tokens);
    free(outbox);
}

void email_post(struct worker *worker, const struct email *email)
{
    struct delivery *delivery = mem_zero(sizeof(*delivery));
    const struct front_config *config = worker->front->config;
    *delivery = (struct delivery){.worker = worker,
                                  .work = {.work = send_mail, .done = mail_sent},
                                  .posted_ms = env_now_ms(worker->env),
                                  .user = mem_string(email->user),
                                  .to = mem_string(email->to),
                                  .text = mem_string(email->text),
                                  .done = email->done,
                                  .arg = email->arg,
                                  .result_out = email->result};
    if (email->unsubscribe.len > 0) delivery->unsubscribe = mem_string(email->unsubscribe);
    delivery->mail = (struct mail){.from = config->mail.from,
                                   .from_name = config->mail.from_name,
                                   .to = delivery->to,
                                   .subject = email->subject,
                                   .text = delivery->text,
                                   .unsubscribe = delivery->unsubscribe,
                                   .now_ms = env_wall_ms(worker->env),
                                   .id = email->id};
    delivery->request =
        (struct smtp_request){.server = config_smtp_server(&config->mail, config->origins[0]),
                              .mail = &delivery->mail,
                              .tokens = open_outbox(worker)->tokens,
                              .stop = &worker->stop.late};
    env_timer_init(&delivery->retry, retry_due);
    worker->signins.mailing++;
    struct budget *budget = budget_open(worker, email->user);
    budget_wait(budget, POOL_MAIL, &delivery->waiter, enqueue_delivery);
    budget_release(budget);
}

void email_printf(struct worker *worker, struct slice user, struct slice to, const char *subject,
                  const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list list;
    va_start(list, format);
    int len = vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    CHECK(len > 0 && (size_t)len < sizeof(text));
    email_post(worker, &(struct email){.user = user,
                                       .to = to,
                                       .subject = subject,
                                       .text = slice_str(text),
                                       .id = env_random(worker->env)});
    explicit_bzero(text, sizeof(text));
}

bool email_queue_full(struct worker *worker, struct slice user)
{
    struct budget *budget = user.len > 0 ? budget_open(worker, user) : NULL;
    unsigned own_count = budget_queued(budget, POOL_MAIL);
    budget_release(budget);
    return worker->signins.mailing >= EMAILS_MAX || own_count >= EMAILS_USER_MAX;
}

bool email_may_notify(struct worker *worker, struct slice user, struct slice address)
{
    if (worker->front->config->mail.server == NULL || address.len == 0) return false;
    /* Drop the email if the queue is full or the worker has stopped. This code can run during
     * shutdown, because a request can outlive its connection. The request resumes when the worker
     * cancels its last write. */
    if (!worker->scheduler.stopped && !email_queue_full(worker, user)) return true;
    worker->stats.dropped[DROPPED_EMAIL]++;
    return false;
}
