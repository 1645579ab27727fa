/* tests/log/env_uv_brief_test.c -- work items marked `brief` run on the event loop's own thread,
 * and do not stall the loop even if they block.
 *
 * Method: submit empty work items until one runs on the thread that called env_uv_run(). To
 * simulate a hung disk, that item blocks on an eventfd that only the loop signals. If the loop
 * stalls, the test times out. */
#include <criterion/criterion.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "log/env/env_uv.h"

static struct env_uv *uv;
static struct env *env;
static struct env_lane *lane;
static pthread_t test_thread;
static struct env_work work, next_work;
static struct env_timer poll_timer;
static int disk;
/* Called once from the loop while the work item is blocked. If NULL, the item does not block. */
static void (*during_hang)(void);
static _Atomic bool ran_inline, hangs, over, next_ran_early;
/* `done_count` counts completed work items. Counting starts once an item has run on the test's own
 * thread. */
static unsigned done_count, done_wanted = 1;

static void work_do(struct env_work *w)
{
    (void)w;
    if (!pthread_equal(pthread_self(), test_thread)) return;
    ran_inline = true;
    if (during_hang == NULL) return;
    hangs = true;
    /* A signal must not interrupt this wait with EINTR. */
    CHECK(poll(&(struct pollfd){.fd = disk, .events = POLLIN}, 1, -1) == 1);
    over = true;
}

static void work_done(struct env_work *w)
{
    if (!ran_inline)
        env_work_submit(env, lane, w);
    else if (++done_count == done_wanted)
        env_uv_stop(uv);
}

static void poll_fired(struct env_timer *timer)
{
    if (hangs)
        during_hang();
    else
        env_timer_start(env, timer, 1);
}

static void run(void (*while_it_hangs)(void))
{
    during_hang = while_it_hangs;
    env_timer_start(env, &poll_timer, 1);
    env_work_submit(env, lane, &work);
    env_uv_run(uv);
}

static void set_up(void)
{
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    disk = eventfd(0, 0);
    env = env_uv_env(uv);
    test_thread = pthread_self();
    lane = env_lane_create(env, "test");
    work = (struct env_work){.work = work_do, .done = work_done, .brief = true};
    env_timer_init(&poll_timer, poll_fired);
}
static void tear_down(void)
{
    if (lane != NULL) env_lane_destroy(env, lane);
    env_uv_destroy(uv);
}
TestSuite(env_uv_brief, .init = set_up, .fini = tear_down, .timeout = 60);

Test(env_uv_brief, fast_work_moves_to_the_loop_thread)
{
    run(NULL);
    cr_expect(ran_inline);
    cr_expect_eq(done_count, 1);
}

static void next_do(struct env_work *w)
{
    (void)w;
    next_ran_early = !over;
}
static void disk_answers(struct env_timer *timer)
{
    (void)timer;
    CHECK(eventfd_write(disk, 1) == 0);
}
static void submit_next(void)
{
    next_work = (struct env_work){.work = next_do, .done = work_done, .brief = true};
    env_work_submit(env, lane, &next_work);
    env_timer_init(&poll_timer, disk_answers);
    env_timer_start(env, &poll_timer, 10);
}

Test(env_uv_brief, the_loop_goes_on_while_it_hangs_and_the_lane_keeps_its_order)
{
    done_wanted = 2;
    run(submit_next);
    cr_expect(over);
    cr_expect_not(next_ran_early);
}

static void on_sigterm(void *arg)
{
    (void)arg;
    CHECK(eventfd_write(disk, 1) == 0);
}
static void terminate(void)
{
    CHECK(kill(getpid(), SIGTERM) == 0);
}

Test(env_uv_brief, a_signal_is_handled_without_interrupting_blocked_work)
{
    cr_assert_eq(env_uv_on_term(uv, on_sigterm, NULL), 0);
    run(terminate);
    cr_expect(over);
}

static void destroy_and_stop(void)
{
    CHECK(eventfd_write(disk, 1) == 0);
    env_lane_destroy(env, lane);
    CHECK(over);
    lane = NULL;
    env_uv_stop(uv);
}

Test(env_uv_brief, destroying_the_lane_waits_and_skips_the_callback)
{
    run(destroy_and_stop);
    cr_expect_eq(done_count, 0);
}

static void stop_first(void)
{
    env_uv_stop(uv);
    CHECK(eventfd_write(disk, 1) == 0);
}

Test(env_uv_brief, work_that_ends_after_a_stop_completes_in_the_next_run)
{
    run(stop_first);
    if (done_count == 0) env_uv_run(uv);
    cr_expect_eq(done_count, 1);
}

/* Simulate a disk that is always slow. */
static void slow_do(struct env_work *w)
{
    (void)w;
    for (uint64_t until_ns = uv_hrtime() + 1000000; uv_hrtime() < until_ns;)
        continue;
    if (pthread_equal(pthread_self(), test_thread)) ran_inline = true;
}
static void slow_done(struct env_work *w)
{
    if (++done_count == 10) ran_inline = false;
    if (done_count == 30)
        env_uv_stop(uv);
    else
        env_work_submit(env, lane, w);
}

Test(env_uv_brief, work_that_has_become_slow_goes_back_to_the_lane)
{
    run(NULL);
    work = (struct env_work){.work = slow_do, .done = slow_done, .brief = true};
    run(NULL);
    cr_expect_not(ran_inline);
}
