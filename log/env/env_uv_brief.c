/* log/env/env_uv_brief.c -- runs short blocking work on the event loop's own thread, with a standby
 * thread in case the work hangs.
 *
 * Handing a write to a worker thread and getting its completion costs two wake-ups and five system
 * calls, which is as much as the write itself on a fast disk. So env_uv_run does such work itself,
 * between loop iterations (BRIEF_AWAY).
 *
 * A hung disk must not stall the loop. So a standby thread waits on a timer. If the timer expires
 * during the work, the standby thread runs the loop until the main thread returns (BRIEF_STOOD_IN).
 * New work resets the timer, so the standby thread never wakes up on a busy node with a healthy
 * disk.
 *
 *     BRIEF_HERE <-> BRIEF_AWAY -> BRIEF_STOOD_IN -> BRIEF_HERE
 *
 * The standby thread also receives signals, which must neither interrupt an fdatasync nor wait for
 * one. Only one thread at a time touches the loop and its handles, and ownership changes under the
 * mutex. */
#include <pthread.h>
#include <signal.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "log/env/env_uv_impl.h"

enum {
    /* The standby thread takes over the loop after this long, which is less than a Raft
     * heartbeat. */
    ALARM_NS = 20 * 1000 * 1000,
    REARM_NS = 5 * 1000 * 1000, /* The minimum interval between resets of the alarm. */
};

static void alarm_set(struct env_uv_brief *brief, long delay_ns)
{
    struct itimerspec once = {.it_value.tv_nsec = delay_ns};
    CHECK(timerfd_settime(brief->alarm, 0, &once, NULL) == 0);
}

/* ---- the standby thread ---- */

static void standby_run(void *arg)
{
    struct env_uv *uv = arg;
    struct env_uv_brief *brief = &uv->brief;
    uint64_t expirations_count;
    pthread_setname_np(pthread_self(), "stand-in");
    uv_mutex_lock(&brief->mutex);
    while (brief->made) {
        uv_mutex_unlock(&brief->mutex);
        bool rang = read(brief->alarm, &expirations_count, sizeof(expirations_count)) > 0;
        uv_mutex_lock(&brief->mutex);
        if (!rang || brief->state != BRIEF_AWAY) continue;
        brief->state = BRIEF_STOOD_IN;
        uv_mutex_unlock(&brief->mutex);
        uv_run(uv->loop, UV_RUN_DEFAULT);
        uv_mutex_lock(&brief->mutex);
        brief->state = BRIEF_HERE;
        uv_cond_broadcast(&brief->changed);
    }
    uv_mutex_unlock(&brief->mutex);
}

void env_uv_brief_woken(struct env_uv *uv)
{
    if (uv->brief.back) uv_stop(uv->loop);
}

/* ---- the main thread, which calls env_uv_run ---- */

/* Start the standby thread. Returns false if no file descriptor is free for its timer. */
static bool standby_begin(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    sigset_t watched;
    brief->alarm = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (brief->alarm < 0) return false;
    brief->armed_ns = 0;
    CHECK(uv_mutex_init(&brief->mutex) == 0);
    CHECK(uv_cond_init(&brief->changed) == 0);
    brief->made = true;
    CHECK(uv_thread_create(&brief->thread, standby_run, uv) == 0);
    sigemptyset(&watched);
    for (size_t i = 0; i < uv->signals.count; i++)
        sigaddset(&watched, uv->signals.all[i].handle.signum);
    CHECK(pthread_sigmask(SIG_BLOCK, &watched, &brief->signals) == 0);
    return true;
}

static void standby_end(struct env_uv_brief *brief)
{
    uv_mutex_lock(&brief->mutex);
    brief->made = false;
    uv_mutex_unlock(&brief->mutex);
    alarm_set(brief, 1);
    CHECK(pthread_sigmask(SIG_SETMASK, &brief->signals, NULL) == 0);
    CHECK(uv_thread_join(&brief->thread) == 0);
    close(brief->alarm);
    uv_cond_destroy(&brief->changed);
    uv_mutex_destroy(&brief->mutex);
}

static void loop_leave(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    uv->clock.now_us = 0;
    uv_mutex_lock(&brief->mutex);
    brief->state = BRIEF_AWAY;
    uv_mutex_unlock(&brief->mutex);
    uint64_t now_ns = uv_hrtime();
    if (now_ns - brief->armed_ns < REARM_NS) return;
    brief->armed_ns = now_ns;
    alarm_set(brief, ALARM_NS);
}

static void loop_come_back(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    uv_mutex_lock(&brief->mutex);
    if (brief->state == BRIEF_STOOD_IN) {
        brief->back = true;
        CHECK(uv_async_send(&uv->works.async) == 0);
        while (brief->state == BRIEF_STOOD_IN)
            uv_cond_wait(&brief->changed, &brief->mutex);
        brief->back = false;
    }
    brief->state = BRIEF_HERE;
    uv_mutex_unlock(&brief->mutex);
}

static void brief_do(struct env_uv *uv, struct env_work *work)
{
    loop_leave(uv);
    env_uv_work_do(work);
    loop_come_back(uv);
    if (uv->brief.stopped) {
        /* The loop was stopped, so leave the completion callback to the next run of the loop. */
        CHECK(uv_async_send(&uv->works.async) == 0);
        return;
    }
    env_uv_work_tell(uv);
    if (!uv->brief.stopped) return;
    env_uv_turn_end(uv);
    uv_run(uv->loop, UV_RUN_NOWAIT); /* This call does nothing but clear libuv's stop flag. */
}

void env_uv_run(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    brief->stopped = false;
    do {
        brief->possible = true;
        uv_run(uv->loop, UV_RUN_DEFAULT);
        brief->possible = false;
        if (!brief->asked) break;
        struct env_lane *lane = brief->lane;
        brief->asked = false;
        brief->lane = NULL;
        if (lane == NULL) continue;
        bool wanted = !brief->stopped && (brief->made || standby_begin(uv));
        struct env_work *work = env_uv_work_claim(lane, wanted);
        if (work != NULL) brief_do(uv, work);
    } while (!brief->stopped);
    if (brief->made) standby_end(brief);
}

void env_uv_stop(struct env_uv *uv)
{
    uv->brief.stopped = true;
    uv_stop(uv->loop);
}

bool env_uv_brief_ask(struct env_uv *uv, struct env_lane *lane)
{
    if (!uv->brief.possible || uv->brief.asked) return false;
    uv->brief.asked = true;
    uv->brief.lane = lane;
    uv_stop(uv->loop);
    return true;
}

void env_uv_brief_forget(struct env_uv *uv, const struct env_lane *lane)
{
    if (uv->brief.lane == lane) uv->brief.lane = NULL;
}
