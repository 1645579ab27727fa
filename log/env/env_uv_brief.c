/* log/env/env_uv_brief.c -- brief work on the loop's own thread, and who stands in for it.
 *
 * Handing a write to a lane and hearing of it costs two wake-ups and five system calls: as much as
 * the write, on a quick disk. So env_uv_run leaves the loop after the turn, does the work, and goes
 * on. Should the disk hang just then, the loop must not: a second thread looks every LOOK_MS, and
 * runs the loop when it finds the first at the same work twice, until that is back.
 *
 *     HERE <-> AWAY -> STOOD_IN -> HERE
 *
 * Signals are the second thread's: they must not interrupt an fdatasync, nor wait for one.
 * Invariant: one thread at a time touches the loop and all that is on it; it changes hands under
 * the mutex. */
#include <pthread.h>
#include <signal.h>

#include "log/env/env_uv_impl.h"

enum { LOOK_MS = 10 }; /* The loop stands still for two of these at most: less than a heartbeat. */

/* ---- the thread that stands in ---- */

static void stand_in_run(void *arg)
{
    struct env_uv *uv = arg;
    struct env_uv_brief *brief = &uv->brief;
    uint64_t seen_count = 0;
    pthread_setname_np(pthread_self(), "stand-in");
    uv_mutex_lock(&brief->mutex);
    while (brief->made) {
        if (brief->works_count != seen_count) {
            seen_count = brief->works_count;
            (void)uv_cond_timedwait(&brief->changed, &brief->mutex, LOOK_MS * UINT64_C(1000000));
        } else if (brief->state == BRIEF_AWAY) {
            brief->state = BRIEF_STOOD_IN;
            uv_mutex_unlock(&brief->mutex);
            uv_run(uv->loop, UV_RUN_DEFAULT);
            uv_mutex_lock(&brief->mutex);
            brief->state = BRIEF_HERE;
            uv_cond_broadcast(&brief->changed);
        } else {
            brief->sleeps = true;
            uv_cond_wait(&brief->changed, &brief->mutex);
            brief->sleeps = false;
        }
    }
    uv_mutex_unlock(&brief->mutex);
}

void env_uv_brief_woken(struct env_uv *uv)
{
    if (uv->brief.back) uv_stop(uv->loop);
}

/* ---- the thread of env_uv_run ---- */

static void stand_in_begin(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    sigset_t watched;
    CHECK(uv_mutex_init(&brief->mutex) == 0);
    CHECK(uv_cond_init(&brief->changed) == 0);
    brief->made = true;
    CHECK(uv_thread_create(&brief->thread, stand_in_run, uv) == 0);
    sigemptyset(&watched);
    for (size_t i = 0; i < uv->signals.count; i++)
        sigaddset(&watched, uv->signals.all[i].handle.signum);
    CHECK(pthread_sigmask(SIG_BLOCK, &watched, &brief->signals) == 0);
}

static void stand_in_end(struct env_uv_brief *brief)
{
    uv_mutex_lock(&brief->mutex);
    brief->made = false;
    uv_cond_broadcast(&brief->changed);
    uv_mutex_unlock(&brief->mutex);
    CHECK(pthread_sigmask(SIG_SETMASK, &brief->signals, NULL) == 0);
    CHECK(uv_thread_join(&brief->thread) == 0);
    uv_cond_destroy(&brief->changed);
    uv_mutex_destroy(&brief->mutex);
}

static void loop_leave(struct env_uv *uv)
{
    struct env_uv_brief *brief = &uv->brief;
    uv->clock.now_us = 0;
    if (!brief->made) stand_in_begin(uv);
    uv_mutex_lock(&brief->mutex);
    brief->state = BRIEF_AWAY;
    brief->works_count++;
    if (brief->sleeps) uv_cond_broadcast(&brief->changed);
    uv_mutex_unlock(&brief->mutex);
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
        CHECK(uv_async_send(&uv->works.async) == 0); /* For the next run. */
        return;
    }
    env_uv_work_tell(uv);
    if (!uv->brief.stopped) return;
    env_uv_turn_end(uv);
    uv_run(uv->loop, UV_RUN_NOWAIT); /* It does nothing but forget that it was to stop. */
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
        struct env_work *work = lane == NULL ? NULL : env_uv_work_claim(lane, !brief->stopped);
        if (work != NULL) brief_do(uv, work);
    } while (!brief->stopped);
    if (brief->made) stand_in_end(brief);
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
