/* log/env/lockstep.c -- see lockstep.h.
 *
 * In each round, the loops run in order. A loop fires its due timers and runs the work that it has
 * submitted. Then it runs one libuv iteration, unless it is idle. Loopback sockets deliver
 * synchronously, so each loop sees what the previous loop sent. */
#include "log/env/lockstep.h"

#include <poll.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/env/env_uv_impl.h"

enum { LOOPS_MAX = 8, ROUND_US = 50 };

struct loop {
    struct env_ops ops; /* The operations that this loop's env uses. */
    struct lockstep *lockstep;
    struct env_uv *uv;
    struct timer_heap timers;
    struct env_work *works; /* Work that has not run yet, oldest first. */
    uint64_t random_counter;
};

struct lockstep {
    struct loop loops[LOOPS_MAX];
    unsigned loops_count;
    uint64_t now_us;
    struct lockstep_counts counts;
    bool (*guest)(uint64_t *due_us); /* Set by lockstep_set_guest, or NULL. */
};

static struct loop *loop_of(const struct env *env)
{
    return CONTAINER_OF(env->ops, struct loop, ops);
}

/* ---- simulated operations ---- */

static uint64_t loop_now_us(struct env *env)
{
    return loop_of(env)->lockstep->now_us;
}

static int64_t loop_wall_ms(struct env *env)
{
    return LOCKSTEP_WALL_MS + (int64_t)(loop_now_us(env) / 1000);
}

static uint64_t loop_slept_ms(struct env *env)
{
    (void)env;
    return 0;
}

static uint64_t loop_random(struct env *env)
{
    uint8_t count[8];
    put_u64(count, loop_of(env)->random_counter++);
    return hash64((struct slice){count, sizeof(count)});
}

static void loop_timer_start(struct env *env, struct env_timer *timer, uint64_t delay_us)
{
    timer_heap_start(&loop_of(env)->timers, timer, loop_now_us(env) + delay_us);
}

static void loop_timer_stop(struct env *env, struct env_timer *timer)
{
    timer_heap_stop(&loop_of(env)->timers, timer);
}

/* Return the list link that points to `work`, or the tail link if `work` is NULL. */
static struct env_work **work_link(struct loop *loop, const struct env_work *work)
{
    struct env_work **link = &loop->works;
    while (*link != work)
        link = &(*link)->next;
    return link;
}

static void loop_work_submit(struct env *env, struct env_lane *lane, struct env_work *work)
{
    (void)lane;
    work->next = NULL;
    *work_link(loop_of(env), NULL) = work;
    if (!work->brief) loop_of(env)->lockstep->counts.works++;
}

static void loop_work_forget(struct env *env, struct env_work *work)
{
    *work_link(loop_of(env), work) = work->next;
}

static int loop_file_write(struct env *env, struct env_file *file, const void *data, size_t bytes,
                           uint64_t offset)
{
    loop_of(env)->lockstep->counts.written_bytes += bytes;
    return env_uv_file_write(env, file, data, bytes, offset);
}

/* ---- rounds ---- */

static bool works_run(struct loop *loop)
{
    unsigned count = 0;
    for (const struct env_work *work = loop->works; work != NULL; work = work->next)
        count++;
    for (unsigned i = 0; i < count && loop->works != NULL; i++) {
        struct env_work *work = loop->works;
        loop->works = work->next;
        work->work(work);
        work->done(work);
    }
    return count > 0;
}

static bool loop_is_ready(const struct loop *loop)
{
    uv_loop_t *uv = env_uv_loop(loop->uv);
    struct pollfd events = {.fd = uv_backend_fd(uv), .events = POLLIN};
    return uv_backend_timeout(uv) == 0 || poll(&events, 1, 0) > 0;
}

/* Returns false if the loop was idle. */
static bool loop_turn(struct loop *loop)
{
    bool fired = timer_heap_fire(&loop->timers, loop->lockstep->now_us) > 0;
    bool worked = works_run(loop);
    if (!fired && !worked && !loop_is_ready(loop)) return false;
    loop->lockstep->counts.turns++;
    (void)uv_run(env_uv_loop(loop->uv), UV_RUN_NOWAIT);
    return true;
}

static uint64_t next_due_us(const struct lockstep *lockstep, uint64_t until_us)
{
    for (unsigned i = 0; i < lockstep->loops_count; i++) {
        const struct env_timer *first = timer_heap_first(&lockstep->loops[i].timers);
        if (first != NULL && first->due_us < until_us) until_us = first->due_us;
    }
    return until_us;
}

bool lockstep_run(struct lockstep *lockstep, const bool *done, uint64_t ms)
{
    uint64_t until_us = lockstep->now_us + ms * 1000;
    while (done == NULL || !*done) {
        uint64_t due_us = until_us;
        if (lockstep->now_us >= until_us) return false;
        bool busy = lockstep->guest != NULL && lockstep->guest(&due_us);
        for (unsigned i = 0; i < lockstep->loops_count; i++)
            busy |= loop_turn(&lockstep->loops[i]);
        lockstep->now_us = busy ? lockstep->now_us + ROUND_US : next_due_us(lockstep, due_us);
    }
    return true;
}

/* ---- lifecycle and counters ---- */

struct lockstep *lockstep_create(void)
{
    struct lockstep *lockstep = mem_zero(sizeof(*lockstep));
    lockstep->now_us = 1000 * 1000; /* Do not start at 0, which many callers treat as "never". */
    return lockstep;
}

void lockstep_destroy(struct lockstep *lockstep)
{
    CHECK(lockstep->loops_count == 0);
    free(lockstep);
}

void lockstep_set_guest(struct lockstep *lockstep, bool (*turn)(uint64_t *due_us))
{
    lockstep->guest = turn;
}

uint64_t lockstep_now_us(const struct lockstep *lockstep)
{
    return lockstep->now_us;
}

void lockstep_add(struct lockstep *lockstep, struct env_uv *uv)
{
    struct env *env = env_uv_env(uv);
    CHECK(lockstep->loops_count < LOOPS_MAX);
    CHECK(uv->clock.timers.count == 0);
    struct loop *loop = &lockstep->loops[lockstep->loops_count++];
    *loop = (struct loop){.ops = *env->ops,
                          .lockstep = lockstep,
                          .uv = uv,
                          .random_counter = (uint64_t)lockstep->loops_count << 48};
    loop->ops.now_us = loop_now_us;
    loop->ops.wall_ms = loop_wall_ms;
    loop->ops.slept_ms = loop_slept_ms;
    loop->ops.random = loop_random;
    loop->ops.timer_start = loop_timer_start;
    loop->ops.timer_stop = loop_timer_stop;
    loop->ops.work_submit = loop_work_submit;
    loop->ops.work_forget = loop_work_forget;
    loop->ops.file_write = loop_file_write;
    env->ops = &loop->ops;
}

void lockstep_count_begin(struct lockstep *lockstep)
{
    lockstep->counts = (struct lockstep_counts){0};
}

struct lockstep_counts lockstep_count_end(const struct lockstep *lockstep)
{
    return lockstep->counts;
}
