/* chatd/accounts/email.c -- see letter.h. Calls mail. */
#include "chatd/accounts/email.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/login.h"
#include "chatd/net/mail.h"
#include "chatd/worker.h"

enum { TEXT_BYTES = 1024 };

struct dispatch {
    struct worker *worker;
    struct budget_waiter place; /* Users take turns. */
    struct env_work work;
    struct mail mail; /* Its texts are what follows. */
    char *user, *to, *text, *unsubscribe;
    void (*done)(void *arg, bool sent);
    void *arg;
    char why[MAIL_WHY_BYTES];
    int rv;
};

struct slice letter_address(struct slice rows)
{
    struct item_view name, confirm;
    bool good = !login_unconfirmed(rows, &name, &confirm) && name.key.len > 0 &&
                mail_address_good(name.value);
    return good ? name.value : (struct slice){NULL, 0};
}

static void send_mail(struct env_work *work)
{
    struct dispatch *dispatch = CONTAINER_OF(work, struct dispatch, work);
    if (dispatch->worker->stop.late) {
        snprintf(dispatch->why, sizeof(dispatch->why), "this front-end stops");
        dispatch->rv = -1;
    } else {
        dispatch->rv = mail_send(&dispatch->mail, dispatch->why);
    }
}

static void mail_sent(struct env_work *work)
{
    struct dispatch *dispatch = CONTAINER_OF(work, struct dispatch, work);
    struct diag *diag = &dispatch->worker->diag;
    if (dispatch->rv == 0)
        diag_info(diag, "chatd", "a mail was sent subject=\"%s\" user=%s", dispatch->mail.subject,
                  dispatch->user);
    else
        diag_warn(diag, "chatd", "a mail was not sent subject=\"%s\" user=%s reason=\"%s\"",
                  dispatch->mail.subject, dispatch->user, dispatch->why);
    dispatch->worker->signins.mailing--;
    budget_leave(&dispatch->place);
    if (dispatch->done != NULL) dispatch->done(dispatch->arg, dispatch->rv == 0);
    explicit_bzero(dispatch->text, strlen(dispatch->text));
    free(dispatch->user);
    free(dispatch->to);
    free(dispatch->text);
    free(dispatch->unsubscribe);
    free(dispatch);
}

static void placed(struct budget_waiter *place)
{
    struct dispatch *dispatch = CONTAINER_OF(place, struct dispatch, place);
    struct worker *worker = dispatch->worker;
    if (worker->signins.mails == NULL)
        worker->signins.mails = env_lane_create(worker->env, "mails");
    env_work_submit(worker->env, worker->signins.mails, &dispatch->work);
}

void letter_post(struct worker *worker, const struct letter *letter)
{
    struct dispatch *dispatch = mem_zero(sizeof(*dispatch));
    const struct front_config *config = worker->front->config;
    *dispatch = (struct dispatch){.worker = worker,
                                  .work = {.work = send_mail, .done = mail_sent},
                                  .user = mem_string(letter->user),
                                  .to = mem_string(letter->to),
                                  .text = mem_string(letter->text),
                                  .done = letter->done,
                                  .arg = letter->arg};
    if (letter->unsubscribe.len > 0) dispatch->unsubscribe = mem_string(letter->unsubscribe);
    dispatch->mail = (struct mail){.server = config->mail.server,
                                   .login = config->mail.login,
                                   .from = config->mail.from,
                                   .to = dispatch->to,
                                   .subject = letter->subject,
                                   .text = dispatch->text,
                                   .unsubscribe = dispatch->unsubscribe,
                                   .now_ms = env_wall_ms(worker->env),
                                   .id = letter->id};
    worker->signins.mailing++;
    struct budget *budget = budget_open(worker, letter->user);
    budget_wait(budget, POOL_MAIL, &dispatch->place, placed);
    budget_release(budget);
}

void letter_send(struct worker *worker, struct slice user, struct slice to, const char *subject,
                 const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list list;
    va_start(list, format);
    int len = vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    CHECK(len > 0 && (size_t)len < sizeof(text));
    letter_post(worker, &(struct letter){.user = user,
                                         .to = to,
                                         .subject = subject,
                                         .text = slice_str(text),
                                         .id = env_random(worker->env)});
    explicit_bzero(text, sizeof(text));
}

bool letters_full(struct worker *worker, struct slice user)
{
    struct budget *budget = user.len > 0 ? budget_open(worker, user) : NULL;
    unsigned own_count = budget_queued(budget, POOL_MAIL);
    budget_release(budget);
    return worker->signins.mailing >= LETTERS_MAX || own_count >= LETTERS_USER_MAX;
}
