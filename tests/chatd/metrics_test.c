/* tests/chatd/metrics_test.c -- the ops port of a front-end tells when one of its workers hangs.
 *
 * Method: workers without a thread, one of which published its numbers long ago. */
#include "chatd/metrics.h"

#include <criterion/criterion.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "tests/lib/ports.h"
#include "tests/lib/ws.h"

TestSuite(metrics, .timeout = 60);

static void *run(void *arg)
{
    env_uv_run(arg);
    return NULL;
}

static void stop(void *arg)
{
    env_uv_stop(arg);
}

Test(metrics, a_worker_that_hangs_is_told)
{
    struct env_uv *uv;
    struct metrics *metrics;
    const struct cert_watch none = {.until_ms = 0};
    struct worker first = {.told.stats = {.health.ready = true}}, second = first;
    struct worker *workers[] = {&first, &second};
    struct buf answer = {0};
    pthread_t thread;
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    cr_assert_eq(env_uv_on_term(uv, stop, uv), 0);
    uv_mutex_init(&first.told.mutex);
    uv_mutex_init(&second.told.mutex);
    first.told.stats.tick_ms = second.told.stats.tick_ms = UINT64_MAX / 2; /* Just now, for long. */
    const struct env_address at = {"127.0.0.1", ports_get(0)};
    cr_assert_eq(metrics_create(env_uv_env(uv), &at, workers, 2, &none, &none, &metrics), 0);
    cr_assert_eq(pthread_create(&thread, NULL, run, uv), 0);
    cr_expect_eq(http_get(ports_get(0), "/metrics", NULL), 200);
    cr_expect_eq(http_get(ports_get(0), "/readyz", NULL), 200);
    uv_mutex_lock(&second.told.mutex);
    second.told.stats.tick_ms = 0;
    uv_mutex_unlock(&second.told.mutex);
    cr_expect_eq(http_get(ports_get(0), "/metrics", &answer), 503);
    cr_expect(memmem(answer.data, answer.len, "worker 2 is stalled", 19) != NULL);
    buf_free(&answer);
    kill(getpid(), SIGTERM);
    pthread_join(thread, NULL);
    metrics_destroy(metrics);
    env_uv_destroy(uv);
}
