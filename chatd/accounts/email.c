/* chatd/accounts/email.c -- see email.h. */
#include "chatd/accounts/email.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/login.h"
#include "chatd/mail/mail.h"
#include "chatd/worker.h"

enum { TEXT_BYTES = 1024 };

struct delivery {
    struct worker *worker;
    struct budget_waiter place; /* Users take turns. */
    struct env_work work;
    struct mail mail; /* It borrows the four strings below. */
    char *user, *to, *text, *unsubscribe;
    void (*done)(void *arg, bool sent);
    void *arg;
    char why[MAIL_WHY_BYTES];
    int rv;
};

struct slice email_address(struct slice rows)
{
    struct item_view name, confirm;
    bool good = !login_unconfirmed(rows, &name, &confirm) && name.key.len > 0 &&
                mail_address_good(name.value);
    return good ? name.value : (struct slice){NULL, 0};
}

static void send_mail(struct env_work *work)
{
    struct delivery *delivery = CONTAINER_OF(work, struct delivery, work);
    if (delivery->worker->stop.late) {
        snprintf(delivery->why, sizeof(delivery->why), "this front-end is shutting down");
        delivery->rv = -1;
    } else {
        delivery->rv = mail_send(&delivery->mail, delivery->why);
    }
}

static void mail_sent(struct env_work *work)
{
    struct delivery *delivery = CONTAINER_OF(work, struct delivery, work);
    struct diag *diag = &delivery->worker->diag;
    if (delivery->rv == 0)
        diag_info(diag, "chatd", "email sent subject=\"%s\" user=%s", delivery->mail.subject,
                  delivery->user);
    else
        diag_warn(diag, "chatd", "failed to send email subject=\"%s\" user=%s reason=\"%s\"",
                  delivery->mail.subject, delivery->user, delivery->why);
    delivery->worker->signins.mailing--;
    budget_leave(&delivery->place);
    if (delivery->done != NULL) delivery->done(delivery->arg, delivery->rv == 0);
    explicit_bzero(delivery->text, strlen(delivery->text));
    free(delivery->user);
    free(delivery->to);
    free(delivery->text);
    free(delivery->unsubscribe);
    free(delivery);
}

static void turn_came(struct budget_waiter *place)
{
    struct delivery *delivery = CONTAINER_OF(place, struct delivery, place);
    struct worker *worker = delivery->worker;
    if (worker->signins.mails == NULL)
        worker->signins.mails = env_lane_create(worker->env, "mails");
    env_work_submit(worker->env, worker->signins.mails, &delivery->work);
}

void email_post(struct worker *worker, const struct email *email)
{
    struct delivery *delivery = mem_zero(sizeof(*delivery));
    const struct front_config *config = worker->front->config;
    *delivery = (struct delivery){.worker = worker,
                                  .work = {.work = send_mail, .done = mail_sent},
                                  .user = mem_string(email->user),
                                  .to = mem_string(email->to),
                                  .text = mem_string(email->text),
                                  .done = email->done,
                                  .arg = email->arg};
    if (email->unsubscribe.len > 0) delivery->unsubscribe = mem_string(email->unsubscribe);
    delivery->mail = (struct mail){.server = config->mail.server,
                                   .login = config->mail.login,
                                   .from = config->mail.from,
                                   .to = delivery->to,
                                   .subject = email->subject,
                                   .text = delivery->text,
                                   .unsubscribe = delivery->unsubscribe,
                                   .now_ms = env_wall_ms(worker->env),
                                   .id = email->id};
    worker->signins.mailing++;
    struct budget *budget = budget_open(worker, email->user);
    budget_wait(budget, POOL_MAIL, &delivery->place, turn_came);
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
