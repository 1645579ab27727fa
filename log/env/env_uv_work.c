/* log/env/env_uv_work.c -- work that blocks: queues, each with threads of its own.
 *
 * A lane is a queue with one thread, a class is one with several. A thread takes one work after the
 * other; what is done goes to the queue's own list, and one uv_async per env tells the loop, which
 * takes the lists over and calls done. Threads are made when there is work for them: an env that
 * never submits any has none. Brief work is left to the loop's thread (env_uv_brief.c) when its
 * lane is idle and has lately been quick. Invariant: a work is in exactly one place: a lane's
 * queue, a thread, a lane's finished list, env's done list. Threads and loop share the lane's
 * fields under its mutex and nothing else. */
#include <linux/ioprio.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "log/env/env_uv_impl.h"

enum {
    LANE_NAME_BYTES_MAX = 15, /* The kernel's limit for a thread's name. */
    THREADS_MAX = 12,
    /* With brief work that takes longer on average, what else the loop has to do would wait more
     * than a hand-over costs. A single one counts for BRIEF_US_MAX at most: hiccups pass. */
    BRIEF_US = 500,
    BRIEF_US_MAX = 4 * BRIEF_US,
};

struct work_list { /* All zeroes: empty. */
    struct env_work *first, *last;
};

struct env_lane {
    struct env_uv *uv;
    struct env_lane *next; /* In uv->works.lanes; the loop's, as the threads. */
    char name[LANE_NAME_BYTES_MAX + 1];
    bool idle; /* The disk serves its threads last. */
    uv_thread_t threads[THREADS_MAX];
    unsigned threads_count, threads_max;
    uv_mutex_t mutex;       /* Guards all below. */
    uv_cond_t wanted;       /* Something was queued, or stopping was set. */
    uv_cond_t ended;        /* Something came to the finished list. */
    unsigned waiting_count; /* Threads that wait for work. */
    unsigned queue_count;
    struct work_list queue, finished;
    bool stopping;
    bool claimed;      /* The loop's thread does its oldest work: the others wait. */
    uint64_t brief_us; /* Moving average of the last 8 brief works. */
};

static void list_append(struct work_list *list, struct env_work *work)
{
    work->next = NULL;
    if (list->first == NULL)
        list->first = work;
    else
        list->last->next = work;
    list->last = work;
}

/* The oldest; NULL when there is none. */
static struct env_work *list_pop(struct work_list *list)
{
    struct env_work *work = list->first;
    if (work != NULL) list->first = work->next;
    return work;
}

/* Whether it was there. */
static bool list_remove(struct work_list *list, const struct env_work *work)
{
    struct env_work *before = NULL;
    for (struct env_work **at = &list->first; *at != NULL; before = *at, at = &before->next) {
        if (*at != work) continue;
        *at = work->next;
        if (list->last == work) list->last = before;
        return true;
    }
    return false;
}

/* ---- a lane's threads ---- */

/* Wait for work; NULL when the lane stops and its queue is empty. */
static struct env_work *lane_take(struct env_lane *lane)
{
    uv_mutex_lock(&lane->mutex);
    lane->waiting_count++;
    while ((lane->queue.first == NULL && !lane->stopping) || lane->claimed)
        uv_cond_wait(&lane->wanted, &lane->mutex);
    lane->waiting_count--;
    struct env_work *work = list_pop(&lane->queue);
    if (work != NULL) lane->queue_count--;
    uv_mutex_unlock(&lane->mutex);
    return work;
}

/* True: it is the first that the loop has yet to take over. */
static bool lane_do(struct env_lane *lane, struct env_work *work)
{
    uint64_t begin_ns = uv_hrtime();
    work->work(work);
    uint64_t us = (uv_hrtime() - begin_ns) / 1000;
    uv_mutex_lock(&lane->mutex);
    if (work->brief)
        lane->brief_us = (7 * lane->brief_us + (us < BRIEF_US_MAX ? us : BRIEF_US_MAX)) / 8;
    if (lane->claimed && (lane->queue.first != NULL || lane->stopping))
        uv_cond_signal(&lane->wanted);
    lane->claimed = false;
    bool first = lane->finished.first == NULL;
    list_append(&lane->finished, work);
    uv_cond_signal(&lane->ended);
    uv_mutex_unlock(&lane->mutex);
    return first;
}

static void lane_run(void *arg)
{
    struct env_lane *lane = arg;
    pthread_setname_np(pthread_self(), lane->name);
    /* Not of the processor: it may hold a lock that the loop waits for. */
    if (lane->idle)
        syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, 0, IOPRIO_PRIO_VALUE(IOPRIO_CLASS_IDLE, 0));
    for (;;) {
        struct env_work *work = lane_take(lane);
        if (work == NULL) return;
        if (lane_do(lane, work)) uv_async_send(&lane->uv->works.async);
    }
}

/* ---- the loop ---- */

void env_uv_work_tell(struct env_uv *uv)
{
    struct env_work *work;
    for (struct env_lane *lane = uv->works.lanes; lane != NULL; lane = lane->next) {
        uv_mutex_lock(&lane->mutex);
        while ((work = list_pop(&lane->finished)) != NULL)
            list_append(uv->works.done, work);
        uv_mutex_unlock(&lane->mutex);
    }
    env_uv_names_tell(uv);
    while ((work = list_pop(uv->works.done)) != NULL) {
        work->impl = NULL;
        work->done(work); /* Last: it may free the work, and destroy a lane. */
    }
}

static void lanes_done(uv_async_t *async)
{
    struct env_uv *uv = CONTAINER_OF(async, struct env_uv, works.async);
    env_uv_brief_woken(uv);
    env_uv_work_tell(uv);
}

void env_uv_work_init(struct env_uv *uv)
{
    CHECK(uv_async_init(uv->loop, &uv->works.async, lanes_done) == 0);
    uv->works.done = mem_zero(sizeof(*uv->works.done));
}

static struct env_lane *lane_new(struct env_uv *uv, const char *name, unsigned threads_max)
{
    CHECK(strlen(name) <= LANE_NAME_BYTES_MAX);
    CHECK(threads_max <= THREADS_MAX);
    struct env_lane *lane = mem_zero(sizeof(*lane));
    lane->uv = uv;
    lane->threads_max = threads_max;
    lane->brief_us = BRIEF_US;
    memcpy(lane->name, name, strlen(name));
    CHECK(uv_mutex_init(&lane->mutex) == 0);
    CHECK(uv_cond_init(&lane->wanted) == 0);
    CHECK(uv_cond_init(&lane->ended) == 0);
    lane->next = uv->works.lanes;
    uv->works.lanes = lane;
    return lane;
}

struct env_lane *env_uv_lane_create(struct env *env, const char *name)
{
    return lane_new(env_uv_of(env), name, 1);
}

int env_uv_thread(uv_thread_t *thread, void (*run)(void *arg), void *arg)
{
    /* Signals are the loop's business: a thread's blocking calls shall not be interrupted. */
    sigset_t all, before;
    sigfillset(&all);
    CHECK(pthread_sigmask(SIG_BLOCK, &all, &before) == 0);
    int rv = uv_thread_create(thread, run, arg);
    CHECK(pthread_sigmask(SIG_SETMASK, &before, NULL) == 0);
    return rv == 0 ? 0 : err_from_uv(rv);
}

static struct env_lane *class_lane(struct env_uv *uv, enum env_class class)
{
    static const char *const names[ENV_CLASSES] = {"read", "checkpoint", "long", "idle", "remote"};
    CHECK(class < ENV_CLASSES);
    if (uv->works.classes[class] == NULL) {
        uv->works.classes[class] = lane_new(uv, names[class], env_class_workers(class));
        uv->works.classes[class]->idle = class == ENV_CLASS_IDLE;
    }
    return uv->works.classes[class];
}

/* All that it has to do is one brief work, which should not take long. With its mutex. */
static bool lane_is_brief(const struct env_lane *lane)
{
    return lane->threads_max == 1 && lane->waiting_count == 1 && lane->queue_count == 1 &&
           lane->queue.first->brief && lane->brief_us < BRIEF_US;
}

struct env_work *env_uv_work_claim(struct env_lane *lane, bool wanted)
{
    struct env_work *work = NULL;
    uv_mutex_lock(&lane->mutex);
    if (wanted && lane_is_brief(lane)) {
        work = list_pop(&lane->queue);
        lane->queue_count--;
        lane->claimed = true;
    } else {
        uv_cond_signal(&lane->wanted);
    }
    uv_mutex_unlock(&lane->mutex);
    return work;
}

void env_uv_work_do(struct env_work *work)
{
    (void)lane_do(work->impl, work);
}

void env_uv_work_submit(struct env *env, struct env_lane *lane, struct env_work *work)
{
    CHECK(work->work != NULL);
    CHECK(work->done != NULL);
    if (lane == NULL) lane = class_lane(env_uv_of(env), work->class);
    work->impl = lane;
    uv_mutex_lock(&lane->mutex);
    CHECK(!lane->stopping);
    list_append(&lane->queue, work);
    lane->queue_count++;
    bool busy = lane->queue_count > lane->waiting_count;
    bool ours = lane_is_brief(lane) && env_uv_brief_ask(lane->uv, lane);
    bool wakes = lane->waiting_count > 0 && !ours;
    uv_mutex_unlock(&lane->mutex);
    if (wakes)
        uv_cond_signal(&lane->wanted); /* Earlier, it would wake only to wait for the lock. */
    if (!busy || lane->threads_count == lane->threads_max) return;
    CHECK(env_uv_thread(&lane->threads[lane->threads_count], lane_run, lane) == 0);
    lane->threads_count++;
}

void env_uv_work_forget(struct env *env, struct env_work *work)
{
    struct env_uv *uv = env_uv_of(env);
    struct env_lane *lane = work->impl;
    CHECK(lane != NULL);
    uv_mutex_lock(&lane->mutex);
    if (list_remove(&lane->queue, work))
        lane->queue_count--;
    else if (!list_remove(uv->works.done, work))
        while (!list_remove(&lane->finished, work))
            uv_cond_wait(&lane->ended, &lane->mutex);
    uv_mutex_unlock(&lane->mutex);
    work->impl = NULL;
}

/* Work of lane that was done but not told yet is dropped. */
static void done_forget(struct env_uv *uv, const struct env_lane *lane)
{
    struct work_list kept = {0};
    struct env_work *work;
    while ((work = list_pop(uv->works.done)) != NULL)
        if (work->impl != lane) list_append(&kept, work);
    *uv->works.done = kept;
}

void env_uv_lane_destroy(struct env *env, struct env_lane *lane)
{
    struct env_uv *uv = env_uv_of(env);
    uv_mutex_lock(&lane->mutex);
    lane->stopping = true;
    uv_cond_broadcast(&lane->wanted);
    uv_mutex_unlock(&lane->mutex);
    for (unsigned i = 0; i < lane->threads_count; i++)
        CHECK(uv_thread_join(&lane->threads[i]) == 0);
    CHECK(lane->queue.first == NULL);
    done_forget(uv, lane);
    env_uv_brief_forget(uv, lane);
    struct env_lane **link = &uv->works.lanes;
    while (*link != lane)
        link = &(*link)->next;
    *link = lane->next;
    uv_cond_destroy(&lane->ended);
    uv_cond_destroy(&lane->wanted);
    uv_mutex_destroy(&lane->mutex);
    free(lane);
}

void env_uv_work_close(struct env_uv *uv)
{
    for (unsigned class = 0; class < ENV_CLASSES; class ++)
        if (uv->works.classes[class] != NULL)
            env_uv_lane_destroy(&uv->face.env, uv->works.classes[class]);
    CHECK(uv->works.lanes == NULL);
    free(uv->works.done);
}
