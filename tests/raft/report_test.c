/* tests/raft/report_test.c -- what a daemon's probes say while its loop starts, runs, stands still.
 */
#include "raft/program/report.h"

#include <criterion/criterion.h>
#include <dlfcn.h>
#include <pthread.h>
#include <time.h>

#include "log/env/env_uv.h"
#include "tests/lib/ports.h"
#include "tests/lib/ws.h"

static struct env_uv *uv;
static struct report *report;
static struct env_timer pause_timer;
static const char *unready = "", *stuck = "";
static pthread_mutex_t held = PTHREAD_MUTEX_INITIALIZER; /* While it is, the loop stands still. */

static void make(void *arg, struct report_texts *texts)
{
    (void)arg;
    buf_put(&texts->metrics, "a_metric 1\n", 11);
    buf_put(&texts->unready, unready, strlen(unready));
    buf_put(&texts->stuck, stuck, strlen(stuck));
}

/* The clock of all, libuv included, can be moved on. */
static _Atomic time_t ahead_s;
int clock_gettime(clockid_t clock, struct timespec *out)
{
    int (*real)(clockid_t, struct timespec *) = NULL;
    *(void **)&real = dlsym(RTLD_NEXT, "clock_gettime");
    int rv = real(clock, out);
    if (clock == CLOCK_MONOTONIC) out->tv_sec += ahead_s;
    return rv;
}

static bool says(const char *path, int status, const char *words)
{
    struct buf answer = {0};
    int got = http_get(ports_get(0), path, &answer);
    bool good = got == status && memmem(answer.data, answer.len, words, strlen(words)) != NULL;
    if (!good) cr_log_error("%s: %d %.*s", path, got, (int)answer.len, (char *)answer.data);
    buf_free(&answer);
    return good;
}

static void hold_on(struct env_timer *timer)
{
    pthread_mutex_lock(&held);
    pthread_mutex_unlock(&held);
    env_timer_start(env_uv_env(uv), timer, 1);
}

static void *run(void *arg)
{
    env_uv_run(uv);
    return arg;
}

static void stop(struct env_timer *timer)
{
    (void)timer;
    env_uv_stop(uv);
}

static void set_up(void)
{
    struct env_address at = {"localhost", ports_get(0)};
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    const struct report_handlers handlers = {.make = make};
    cr_assert_eq(report_create(env_uv_env(uv), &at, &handlers, &report), 0);
}
static void tear_down(void)
{
    report_destroy(report);
    env_uv_destroy(uv);
}
TestSuite(report, .init = set_up, .fini = tear_down, .timeout = 60);

Test(report, who_starts_is_alive_and_not_ready)
{
    cr_expect(says("/healthz", 200, "ok"));
    cr_expect(says("/readyz", 503, "starting"));
}

Test(report, a_wrong_method_gets_the_whole_explanation)
{
    static const char POST[] = "POST /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    struct buf answer = {0};
    cr_assert_eq(http_exchange(ports_get(0), slice_str(POST), &answer), 405);
    cr_expect_not_null(memmem(answer.data, answer.len, "\r\n\r\nmethod", 10));
    cr_expect_eq(answer.data[answer.len - 1], '\n', "the body is a complete line");
    buf_free(&answer);
}

Test(report, a_loop_that_stands_still_gives_no_metrics)
{
    pthread_t thread;
    env_timer_init(&pause_timer, hold_on);
    env_timer_start(env_uv_env(uv), &pause_timer, 1);
    cr_assert_eq(pthread_create(&thread, NULL, run, NULL), 0);
    cr_expect(says("/metrics", 200, "a_metric 1"));
    cr_expect(says("/readyz", 200, "ok"));
    unready = "no leader\n";
    cr_expect(says("/readyz", 503, "no leader"));
    cr_expect(says("/healthz", 200, "ok"));
    stuck = "worker 2 stands still\n";
    cr_expect(says("/metrics", 503, "worker 2"));
    pthread_mutex_lock(&held);
    cr_expect(says("/metrics", 503, "not responding"));
    cr_expect(says("/healthz", 200, "ok"), "it may still come back");
    ahead_s = REPORT_DEAD_S + 2;
    cr_expect(says("/healthz", 503, "is stuck"));
    pause_timer.fired = stop; /* The loop waits for us: it sees this. */
    pthread_mutex_unlock(&held);
    pthread_join(thread, NULL);
}
