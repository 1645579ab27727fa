/* raft/program/report.c -- see report.h.
 *
 * Whoever asks waits for texts that are made after his question; the loop looks four times a second
 * whether somebody asked. Nobody asks: nothing is made. */
#include "raft/program/report.h"

#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "log/env/timer_grid.h"
#include "raft/program/ops.h"

struct report {
    struct env *env;
    struct ops *ops;
    struct env_timer poll;
    struct report_handlers handlers;
    pthread_mutex_t mutex; /* Guards what follows. */
    pthread_cond_t made;
    bool asked;
    uint64_t number; /* How many times the texts were made. */
    struct report_texts texts;
    time_t lived_s; /* When all threads last went on; 0: the loop does not run yet. */
};

static time_t now_s(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

static void texts_free(struct report_texts *texts)
{
    buf_free(&texts->metrics);
    buf_free(&texts->unready);
    buf_free(&texts->stuck);
}

static void report_poll(struct env_timer *timer)
{
    struct report *report = CONTAINER_OF(timer, struct report, poll);
    const struct report_handlers *handlers = &report->handlers;
    env_timer_start_aligned(report->env, timer, REPORT_POLL_MS, REPORT_POLL_MS);
    bool lives = handlers->lives == NULL || handlers->lives(handlers->arg);
    pthread_mutex_lock(&report->mutex);
    bool asked = report->asked;
    if (lives || report->lived_s == 0) report->lived_s = now_s();
    pthread_mutex_unlock(&report->mutex);
    if (!asked) return;
    struct report_texts texts = {0};
    handlers->make(handlers->arg, &texts);
    pthread_mutex_lock(&report->mutex);
    texts_free(&report->texts);
    report->texts = texts;
    report->asked = false;
    report->number++;
    pthread_cond_broadcast(&report->made);
    pthread_mutex_unlock(&report->mutex);
}

static void say(struct buf *text, const char *words)
{
    buf_put(text, words, strlen(words));
}

/* On the port's thread, with the mutex held: wait for texts made after now. False: none came, or
 * another thread stands still; text says so. */
static bool texts_wait(struct report *report, struct buf *text)
{
    uint64_t number = report->number;
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += REPORT_WAIT_S;
    report->asked = true;
    int err = 0;
    while (report->number == number && err == 0)
        err = pthread_cond_timedwait(&report->made, &report->mutex, &until);
    if (report->number == number)
        say(text, report->lived_s == 0 ? "starting\n" : "the event loop is not responding\n");
    else
        buf_put(text, report->texts.stuck.data, report->texts.stuck.len);
    return text->len == 0;
}

static int report_metrics(void *arg, struct buf *text)
{
    struct report *report = arg;
    pthread_mutex_lock(&report->mutex);
    bool good = texts_wait(report, text);
    if (good) buf_put(text, report->texts.metrics.data, report->texts.metrics.len);
    pthread_mutex_unlock(&report->mutex);
    if (good) ops_process(text);
    return good ? 0 : ERR_BUSY;
}

static int report_ready(void *arg, struct buf *text)
{
    struct report *report = arg;
    pthread_mutex_lock(&report->mutex);
    if (texts_wait(report, text))
        buf_put(text, report->texts.unready.data, report->texts.unready.len);
    pthread_mutex_unlock(&report->mutex);
    return text->len == 0 ? 0 : ERR_BUSY;
}

static int report_alive(void *arg, struct buf *text)
{
    struct report *report = arg;
    pthread_mutex_lock(&report->mutex);
    if (report->lived_s != 0 && now_s() - report->lived_s > REPORT_DEAD_S)
        say(text, "a thread of the daemon is stuck\n");
    pthread_mutex_unlock(&report->mutex);
    return text->len == 0 ? 0 : ERR_BUSY;
}

int report_create(struct env *env, const struct env_address *address,
                  const struct report_handlers *handlers, struct report **out)
{
    struct report *report = mem_zero(sizeof(*report));
    report->env = env;
    report->handlers = *handlers;
    pthread_mutex_init(&report->mutex, NULL);
    pthread_cond_init(&report->made, NULL);
    env_timer_init(&report->poll, report_poll);
    const struct ops_handlers routes = {report_metrics, report_alive, report_ready, report};
    int err = ops_create(address, &routes, &report->ops);
    if (err != 0) {
        pthread_cond_destroy(&report->made);
        pthread_mutex_destroy(&report->mutex);
        free(report);
        return err;
    }
    env_timer_start(env, &report->poll, REPORT_POLL_MS);
    *out = report;
    return 0;
}

void report_destroy(struct report *report)
{
    env_timer_stop(report->env, &report->poll);
    ops_destroy(report->ops);
    pthread_cond_destroy(&report->made);
    pthread_mutex_destroy(&report->mutex);
    texts_free(&report->texts);
    free(report);
}
