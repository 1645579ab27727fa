/* log/env/env_uv.c -- the loop of the real env: create, turn, clock, timers, destroy.
 *
 * One turn of libuv: timers -> idle -> prepare -> wait -> callbacks of what happened -> check ->
 * closed handles. Tasks run at check and at prepare; prepare also sets the one uv_timer to the
 * first timer due and forgets the time, so that the next use of the clock reads it anew. The idle
 * handle is started while tasks are queued: libuv then does not wait, whoever deferred them. */
#include "log/env/env_uv.h"

#include <signal.h>
#include <stdlib.h>
#include <time.h>

#include "log/env/env_uv_heap.h"
#include "log/env/env_uv_impl.h"
#include "log/env/env_uv_step.h"

enum { LATE_US = 20 * 1000 }; /* Less than a heartbeat, more than most turns take. */

int err_from_uv(int code)
{
    CHECK(code < 0);
    switch (code) {
        case UV_EOF:
            return ERR_CLOSED;
        case UV_ECANCELED:
            return ERR_CANCELED;
        default: /* On Linux the others are errnos, but for those of getaddrinfo. */
            return code <= UV_EAI_ADDRFAMILY ? ERR_CONNECT : err_from_errno(-code);
    }
}

/* ---- clock and chance ---- */

static uint64_t uv_clock_us(void)
{
    return uv_hrtime() / 1000 + 1; /* + 1: never 0. */
}

static uint64_t uv_now_us(struct env *env)
{
    struct env_uv *uv = env_uv_of(env);
    if (uv->clock.now_us != 0) return uv->clock.now_us;
    uint64_t now_us = uv_clock_us();
    if (uv->clock.turned) uv->clock.now_us = now_us;
    return now_us;
}

static int64_t clock_ms(clockid_t clock)
{
    struct timespec ts;
    CHECK(clock_gettime(clock, &ts) == 0);
    return (int64_t)ts.tv_sec * 1000 + ts.tv_nsec / 1000000;
}

static int64_t uv_wall_ms(struct env *env)
{
    (void)env;
    return clock_ms(CLOCK_REALTIME);
}

static uint64_t uv_slept_ms(struct env *env)
{
    struct env_uv *uv = env_uv_of(env);
    uint64_t now_us = uv_now_us(env);
    if (uv->clock.slept_read_us == now_us) return uv->clock.slept_ms;
    int64_t awake_ms = clock_ms(CLOCK_MONOTONIC); /* First: the difference is never negative. */
    uv->clock.slept_ms = (uint64_t)(clock_ms(CLOCK_BOOTTIME) - awake_ms);
    uv->clock.slept_read_us = now_us;
    return uv->clock.slept_ms;
}

static uint64_t uv_random_next(struct env *env)
{
    struct env_uv *uv = env_uv_of(env);
    if (uv->chance.left == 0) {
        CHECK(uv_random(NULL, NULL, uv->chance.words, sizeof(uv->chance.words), 0, NULL) == 0);
        uv->chance.left = ENV_UV_RANDOM_COUNT;
    }
    return uv->chance.words[--uv->chance.left];
}

/* ---- timers ---- */

/* A loop that was busy for long, or that the machine let wait, first reads what came meanwhile:
 * otherwise an answer that is there would be too late, and whoever spoke silent. */
static void timer_fired(uv_timer_t *timer)
{
    struct env_uv *uv = CONTAINER_OF(timer, struct env_uv, clock.timer);
    const struct env_timer *first = timer_heap_first(&uv->clock.timers);
    uv->clock.timer_due_us = UINT64_MAX;
    uv->clock.now_us = 0;
    uint64_t now_us = uv_now_us(&uv->face.env);
    if (first != NULL && first->due_us + LATE_US < now_us)
        uv->clock.late_us = now_us;
    else
        timer_heap_fire(&uv->clock.timers, now_us);
    if (uv->turns.stepping) uv_stop(uv->loop);
}

static void timers_late(struct env_uv *uv)
{
    uint64_t late_us = uv->clock.late_us;
    uv->clock.late_us = 0;
    if (late_us != 0) timer_heap_fire(&uv->clock.timers, late_us);
}

/* Set the uv_timer to the first timer, rounded up: it shall not wake before there is work. */
static void timer_arm(struct env_uv *uv)
{
    const struct env_timer *first = timer_heap_first(&uv->clock.timers);
    uint64_t due_us = first == NULL ? UINT64_MAX : first->due_us;
    if (due_us == uv->clock.timer_due_us) return;
    uv->clock.timer_due_us = due_us;
    if (first == NULL) {
        uv_timer_stop(&uv->clock.timer);
        return;
    }
    uv_update_time(uv->loop);
    uint64_t now_us = uv_clock_us();
    uint64_t wait_ms = due_us <= now_us ? 0 : (due_us - now_us + 999) / 1000;
    CHECK(uv_timer_start(&uv->clock.timer, timer_fired, wait_ms, 0) == 0);
}

static void uv_env_timer_start(struct env *env, struct env_timer *timer, uint64_t delay_us)
{
    struct env_uv *uv = env_uv_of(env);
    timer_heap_start(&uv->clock.timers, timer, uv_now_us(env) + delay_us);
    if (timer->due_us < uv->clock.timer_due_us) timer_arm(uv);
}

static void uv_env_timer_stop(struct env *env, struct env_timer *timer)
{
    timer_heap_stop(&env_uv_of(env)->clock.timers, timer);
}

/* ---- the turn ---- */

static void idle_run(uv_idle_t *idle)
{
    (void)idle; /* It is there to keep the loop from waiting. */
}

void env_uv_wake(struct env_uv *uv)
{
    CHECK(uv_idle_start(&uv->turns.idle, idle_run) == 0);
}

static void uv_defer(struct env *env, struct env_task *task)
{
    struct env_uv *uv = env_uv_of(env);
    turn_defer(&uv->turns.turn, task);
    if (!uv->turns.turning) env_uv_wake(uv);
}

static void uv_undefer(struct env *env, struct env_task *task)
{
    struct env_uv *uv = env_uv_of(env);
    turn_undefer(&uv->turns.turn, task);
}

void env_uv_turn_end(struct env_uv *uv)
{
    if (uv->turns.turn.count == 0) return;
    uv->turns.turning = true;
    while (turn_run_one(&uv->turns.turn)) {
    }
    uv->turns.turning = false;
}

/* Most writes drain at once. Reporting that here saves a poll for each of them. */
static void turn_end_and_drain(struct env_uv *uv)
{
    env_uv_turn_end(uv);
    env_uv_conn_drains(uv);
    env_uv_turn_end(uv);
}

static void prepare_run(uv_prepare_t *prepare)
{
    struct env_uv *uv = CONTAINER_OF(prepare, struct env_uv, turns.prepare);
    if (uv->turns.stepping && (uv->turns.turn.count > 0 || uv->net.drains != NULL))
        uv_stop(uv->loop);
    turn_end_and_drain(uv);
    timer_arm(uv);
    uv->clock.turned = true;
    uv->clock.now_us = 0;
    if (uv->net.drains == NULL) uv_idle_stop(&uv->turns.idle);
}

static void check_run(uv_check_t *check)
{
    struct env_uv *uv = CONTAINER_OF(check, struct env_uv, turns.check);
    timers_late(uv);
    turn_end_and_drain(uv);
}

/* ---- create, run, destroy ---- */

static const struct env_ops env_uv_ops = {
    .now_us = uv_now_us,
    .wall_ms = uv_wall_ms,
    .slept_ms = uv_slept_ms,
    .random = uv_random_next,
    .timer_start = uv_env_timer_start,
    .timer_stop = uv_env_timer_stop,
    .defer = uv_defer,
    .undefer = uv_undefer,
    .work_submit = env_uv_work_submit,
    .work_forget = env_uv_work_forget,
    .lane_create = env_uv_lane_create,
    .lane_destroy = env_uv_lane_destroy,
    .file_open = env_uv_file_open,
    .file_close = env_uv_file_close,
    .file_read = env_uv_file_read,
    .file_write = env_uv_file_write,
    .file_sync = env_uv_file_sync,
    .file_size = env_uv_file_size,
    .file_identity = env_uv_file_identity,
    .file_truncate = env_uv_file_truncate,
    .file_allocate = env_uv_file_allocate,
    .rename = env_uv_rename,
    .replace = env_uv_replace,
    .unlink = env_uv_unlink,
    .dir_make = env_uv_dir_make,
    .dir_sync = env_uv_dir_sync,
    .dir_list = env_uv_dir_list,
    .dir_lock = env_uv_dir_lock,
    .disk_free = env_uv_disk_free,
    .listen = env_uv_listen,
    .listener_port = env_uv_listener_port,
    .listener_close = env_uv_listener_close,
    .connect = env_uv_connect,
    .conn_accept = env_uv_conn_accept,
    .conn_out = env_uv_conn_out,
    .conn_backlog = env_uv_conn_backlog,
    .conn_peer = env_uv_conn_peer,
    .conn_certificate = env_uv_conn_certificate,
    .conn_looks_up = env_uv_conn_looks_up,
    .conn_hold = env_uv_conn_hold,
    .conn_close = env_uv_conn_close,
};

int env_uv_create(uv_loop_t *loop, struct env_uv **out)
{
    struct env_uv *uv = mem_zero(sizeof(*uv));
    uv->face = (struct env_uv_face){{&env_uv_ops}, uv};
    uv->loop_given = loop != NULL;
    uv->loop = loop != NULL ? loop : &uv->own_loop;
    if (loop == NULL && uv_loop_init(&uv->own_loop) != 0) {
        free(uv);
        return ERR_IO;
    }
    signal(SIGPIPE, SIG_IGN); /* Writing to a closed connection is an error, not a death. */
    heap_configure();
    uv->clock.timer_due_us = UINT64_MAX;
    CHECK(uv_timer_init(uv->loop, &uv->clock.timer) == 0);
    CHECK(uv_prepare_init(uv->loop, &uv->turns.prepare) == 0);
    CHECK(uv_prepare_start(&uv->turns.prepare, prepare_run) == 0);
    CHECK(uv_check_init(uv->loop, &uv->turns.check) == 0);
    CHECK(uv_check_start(&uv->turns.check, check_run) == 0);
    CHECK(uv_idle_init(uv->loop, &uv->turns.idle) == 0);
    env_uv_work_init(uv);
    env_uv_names_init(uv);
    env_uv_conn_init(uv);
    *out = uv;
    return 0;
}

struct env *env_uv_env(struct env_uv *uv)
{
    return &uv->face.env;
}

void env_uv_face_init(struct env_uv_face *face, struct env_uv *uv, struct env_ops *ops)
{
    *ops = env_uv_ops;
    *face = (struct env_uv_face){{ops}, uv};
}

uv_loop_t *env_uv_loop(struct env_uv *uv)
{
    return uv->loop;
}

void env_uv_step(struct env_uv *uv)
{
    uv->turns.stepping = uv->clock.turned = true;
    uv_run(uv->loop, UV_RUN_ONCE);
    uv->turns.stepping = uv->clock.turned = false;
    uv->clock.now_us = 0;
}

static void signal_came(uv_signal_t *handle, int number)
{
    (void)number;
    struct env_uv_signal *signal = CONTAINER_OF(handle, struct env_uv_signal, handle);
    signal->came(signal->arg);
}

static int signal_watch(struct env_uv *uv, int number, void (*came)(void *arg), void *arg)
{
    CHECK(uv->signals.count < ARRAY_COUNT(uv->signals.all));
    struct env_uv_signal *signal = &uv->signals.all[uv->signals.count++];
    signal->came = came;
    signal->arg = arg;
    CHECK(uv_signal_init(uv->loop, &signal->handle) == 0);
    int rv = uv_signal_start(&signal->handle, signal_came, number);
    return rv != 0 ? err_from_uv(rv) : 0;
}

int env_uv_on_term(struct env_uv *uv, void (*asked)(void *arg), void *arg)
{
    int err = signal_watch(uv, SIGTERM, asked, arg);
    return err != 0 ? err : signal_watch(uv, SIGINT, asked, arg);
}

int env_uv_on_hup(struct env_uv *uv, void (*asked)(void *arg), void *arg)
{
    return signal_watch(uv, SIGHUP, asked, arg);
}

static void handle_closed(uv_handle_t *handle)
{
    ((struct env_uv *)handle->data)->handles_count--;
}

static void handle_close(struct env_uv *uv, uv_handle_t *handle)
{
    handle->data = uv;
    uv->handles_count++;
    uv_close(handle, handle_closed);
}

void env_uv_destroy(struct env_uv *uv)
{
    uv->closing = true;
    env_uv_work_close(uv);
    env_uv_names_close(uv);
    env_uv_conn_close_all(uv);
    handle_close(uv, (uv_handle_t *)&uv->clock.timer);
    handle_close(uv, (uv_handle_t *)&uv->turns.prepare);
    handle_close(uv, (uv_handle_t *)&uv->turns.check);
    handle_close(uv, (uv_handle_t *)&uv->turns.idle);
    handle_close(uv, (uv_handle_t *)&uv->works.async);
    for (size_t i = 0; i < uv->signals.count; i++)
        handle_close(uv, (uv_handle_t *)&uv->signals.all[i].handle);
    while (uv->handles_count + uv->net.handles_count > 0)
        uv_run(uv->loop, UV_RUN_ONCE);
    if (!uv->loop_given) CHECK(uv_loop_close(uv->loop) == 0);
    timer_heap_free(&uv->clock.timers);
    free(uv->net.read_buffer);
    free(uv);
}
