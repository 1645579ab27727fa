/* jepsen/sim/sim_env.c -- the env of a simulated node: clock, timers, tasks, work, files.
 *
 * Work: a worker that is free takes the oldest work of its queue, a moment later. The function
 * runs in one go; the disk calls in it move the disk's clock ahead of the world's, and done is
 * told when the world has come that far. A crash in between undoes what the function did after
 * that moment (jepsen/sim/disk.c), so it counts as dead in the middle of the work. */
#include <stdlib.h>

#include "jepsen/sim/sim_impl.h"

enum {
    WORKER_WAKE_US = 5, /* From submit to the work's start: that and as much again at most. */
    WORK_US = 2,        /* Work takes that long besides its disk calls. */
    CANCEL_US = 100000, /* How often work that waits for a server checks whether it is canceled. */
};

/* One worker busy with one work: first about to start it, then about to be done. */
struct job {
    struct env_timer event;
    struct ready ready;
    struct env_lane *lane;
    struct env_work *work;
    struct job *next, **link; /* lane->jobs. */
    bool started;
    uint64_t done_us;
    const _Atomic bool *canceled; /* See world_worker_waits. */
};

/* ---- clock, chance, timers, tasks ---- */

static uint64_t env_sim_now_us(struct env *env)
{
    return sim_node_clock_us(sim_node_of(env));
}

static int64_t env_sim_wall_ms(struct env *env)
{
    struct sim_node *node = sim_node_of(env);
    return node->clock.wall_first_ms + (int64_t)(node->world->now_us / 1000);
}

static uint64_t env_sim_slept_ms(struct env *env)
{
    return sim_node_of(env)->clock.slept_ms;
}

static uint64_t env_sim_random(struct env *env)
{
    return splitmix_next(&sim_node_of(env)->chance);
}

static void env_sim_timer_start(struct env *env, struct env_timer *timer, uint64_t delay_us)
{
    struct sim_node *node = sim_node_of(env);
    if (node->life.frozen) return;
    timer_heap_start(&node->timers, timer, env_sim_now_us(env) + delay_us);
    if (timer_heap_first(&node->timers) == timer) sim_node_arm(node);
}

static void env_sim_timer_stop(struct env *env, struct env_timer *timer)
{
    struct sim_node *node = sim_node_of(env);
    /* A dead node frees running timers without stopping them, so its heap must not be touched. */
    if (node->life.frozen)
        timer->slot = 0;
    else
        timer_heap_stop(&node->timers, timer);
}

static void env_sim_defer(struct env *env, struct env_task *task)
{
    struct sim_node *node = sim_node_of(env);
    if (node->life.frozen) return;
    turn_defer(&node->turn, task);
    sim_node_arm(node);
}

static void env_sim_undefer(struct env *env, struct env_task *task)
{
    turn_undefer(&sim_node_of(env)->turn, task);
}

/* ---- work ---- */

/* Note a call that blocks, if the loop makes it while it must not. Only workers' calls are timed.
 */
static void blocking_note(struct sim_node *node, const char *call)
{
    bool on_loop = node->life.running && !node->life.frozen && !node->disk->timed;
    if (!on_loop || node->blocking.call != NULL || node->blocking.forbidden == NULL) return;
    if (node->blocking.forbidden(node->arg)) node->blocking.call = call;
}

static void job_free(struct job *job)
{
    timer_heap_stop(&job->lane->node->world->events, &job->event);
    *job->link = job->next;
    if (job->next != NULL) job->next->link = job->link;
    free(job);
}

static void lane_next(struct env_lane *lane);

static void job_told(struct ready *ready)
{
    struct job *job = CONTAINER_OF(ready, struct job, ready);
    struct env_work *work = job->work;
    job_free(job);
    work->done(work); /* Last: it may free the work, and destroy the lane. */
}

void world_worker_waits(struct world *world, uint64_t us, const _Atomic bool *canceled)
{
    for (unsigned i = 0; i < world->nodes_count; i++)
        blocking_note(world->nodes[i], "a request to a remote server");
    if (world->job == NULL) return;
    world->job->lane->node->disk->at_us += us;
    world->job->canceled = canceled;
}

static bool job_is_canceled(const struct job *job)
{
    return job->canceled != NULL && *job->canceled;
}

static void job_wait(struct job *job)
{
    struct world *world = job->lane->node->world;
    bool polls = job->canceled != NULL && job->done_us > world->now_us + CANCEL_US;
    timer_heap_start(&world->events, &job->event, polls ? world->now_us + CANCEL_US : job->done_us);
}

static void job_run(struct job *job)
{
    struct sim_node *node = job->lane->node;
    job->started = true;
    struct cost before = cost_now();
    sim_node_enter(node, true);
    node->world->job = job;
    job->work->work(job->work);
    node->world->job = NULL;
    sim_cost_note(&node->costs.work, before);
    job->done_us = node->disk->at_us + WORK_US + splitmix_below(&node->chance, WORK_US);
    if (!sim_node_dying(node)) job_wait(job);
    sim_node_leave(node); /* Last: with the node dies the job. */
}

static void job_fired(struct env_timer *event)
{
    struct job *job = CONTAINER_OF(event, struct job, event);
    struct sim_node *node = job->lane->node;
    struct world *world = node->world;
    if (node->paused_until_us > world->now_us) {
        timer_heap_start(&world->events, event, node->paused_until_us);
        return;
    }
    world_trace(world, job->started ? TRACE_DONE : TRACE_WORK, node->number, 0);
    if (!job->started) {
        job_run(job);
        return;
    }
    if (world->now_us < job->done_us && !job_is_canceled(job)) {
        job_wait(job);
        return;
    }
    job->lane->workers_busy--;
    sim_node_ready(node, &job->ready);
    lane_next(job->lane);
}

/* A free worker takes the oldest work. */
static void lane_next(struct env_lane *lane)
{
    struct sim_node *node = lane->node;
    if (lane->queue == NULL || lane->workers_busy == lane->workers_max) return;
    struct job *job = mem_zero(sizeof(*job));
    job->lane = lane;
    job->work = lane->queue;
    lane->queue = job->work->next;
    job->ready.run = job_told;
    env_timer_init(&job->event, job_fired);
    job->next = lane->jobs;
    job->link = &lane->jobs;
    if (job->next != NULL) job->next->link = &job->next;
    lane->jobs = job;
    lane->workers_busy++;
    uint64_t wake_us = WORKER_WAKE_US + splitmix_below(&node->chance, WORKER_WAKE_US);
    timer_heap_start(&node->world->events, &job->event, node->world->now_us + wake_us);
}

static void env_sim_work_submit(struct env *env, struct env_lane *lane, struct env_work *work)
{
    struct sim_node *node = sim_node_of(env);
    CHECK(work->work != NULL);
    CHECK(work->done != NULL);
    if (node->life.frozen) return;
    if (lane == NULL) lane = &node->classes[work->class];
    work->next = NULL;
    if (lane->queue == NULL)
        lane->queue = work;
    else
        lane->queue_last->next = work;
    lane->queue_last = work;
    lane_next(lane);
}

static void ready_forget(struct sim_node *node, const struct ready *ready);

/* The loop waits for a job that was started: it is busy until then, and what it writes in the rest
 * of this turn is later than what the job wrote. */
static void wait_for(struct sim_node *node, const struct job *job)
{
    uint64_t done_us = job->event.due_us;
    if (done_us < job->done_us && !job_is_canceled(job)) done_us = job->done_us;
    blocking_note(node, "a wait for a worker");
    if (done_us > node->busy_until_us) node->busy_until_us = done_us;
    if (done_us > node->disk->at_us) node->disk->at_us = done_us;
}

/* The caller waits for what runs. */
static void env_sim_work_forget(struct env *env, struct env_work *work)
{
    struct sim_node *node = sim_node_of(env);
    struct env_lane *lane = &node->classes[work->class];
    struct env_work *last = NULL;
    for (struct env_work **at = &lane->queue; *at != NULL; last = *at, at = &last->next)
        if (*at == work) {
            *at = work->next;
            if (lane->queue_last == work) lane->queue_last = last;
            return;
        }
    struct job *job = lane->jobs;
    while (job != NULL && job->work != work)
        job = job->next;
    if (job == NULL) return; /* The node is dying. */
    if (!job->ready.queued) {
        if (job->started) wait_for(node, job);
        lane->workers_busy--;
    } else {
        ready_forget(node, &job->ready);
    }
    job_free(job);
    lane_next(lane);
}

static struct env_lane *env_sim_lane_create(struct env *env, const char *name)
{
    (void)name;
    struct sim_node *node = sim_node_of(env);
    struct env_lane *lane = mem_zero(sizeof(*lane));
    lane->node = node;
    lane->workers_max = 1;
    lane->next = node->lanes;
    lane->link = &node->lanes;
    if (lane->next != NULL) lane->next->link = &lane->next;
    node->lanes = lane;
    return lane;
}

/* What is ready but not told yet is taken out of the node's list. */
static void ready_forget(struct sim_node *node, const struct ready *ready)
{
    struct ready *last = NULL;
    for (struct ready **at = &node->ready; *at != NULL;) {
        if (*at == ready) {
            *at = ready->next;
            continue;
        }
        last = *at;
        at = &last->next;
    }
    node->ready_last = last;
}

static void lane_drop(struct env_lane *lane)
{
    while (lane->jobs != NULL) {
        if (lane->jobs->ready.queued) ready_forget(lane->node, &lane->jobs->ready);
        job_free(lane->jobs);
    }
    lane->queue = NULL;
    lane->workers_busy = 0;
}

static void lane_free(struct env_lane *lane)
{
    lane_drop(lane);
    *lane->link = lane->next;
    if (lane->next != NULL) lane->next->link = lane->link;
    free(lane);
}

/* The caller waits for what runs; work that has not begun runs after it. */
static void env_sim_lane_destroy(struct env *env, struct env_lane *lane)
{
    struct sim_node *node = sim_node_of(env);
    for (struct job *job = lane->jobs; job != NULL; job = job->next) {
        if (!job->started)
            job->work->work(job->work);
        else if (!job->ready.queued)
            wait_for(node, job);
    }
    while (lane->queue != NULL) {
        struct env_work *work = lane->queue;
        lane->queue = work->next;
        work->work(work);
    }
    lane_free(lane);
}

/* ---- files ---- */

static struct disk *disk_of(struct env *env)
{
    return sim_node_disk(sim_node_of(env));
}

static struct disk *disk_blocking(struct env *env, const char *call)
{
    blocking_note(sim_node_of(env), call);
    return disk_of(env);
}

static int env_sim_file_open(struct env *env, const char *path, int flags, struct env_file **out)
{
    return disk_file_open(disk_blocking(env, "env_file_open"), path, flags, out);
}

static void env_sim_file_close(struct env *env, struct env_file *file)
{
    disk_file_close(disk_of(env), file);
}

static int env_sim_file_read(struct env *env, struct env_file *file, void *out, size_t bytes,
                             uint64_t offset, size_t *got)
{
    return disk_file_read(disk_blocking(env, "env_file_read"), file, out, bytes, offset, got);
}

void world_observe_writes(struct world *world, world_write_cb *written, void *arg)
{
    world->written = written;
    world->written_arg = arg;
}

static int env_sim_file_write(struct env *env, struct env_file *file, const void *data,
                              size_t bytes, uint64_t offset)
{
    struct sim_node *node = sim_node_of(env);
    struct world *world = node->world;
    if (world->written != NULL && !node->life.frozen)
        world->written(world->written_arg,
                       &(struct sim_write){node, file->inode->identity, offset, {data, bytes}});
    return disk_file_write(disk_blocking(env, "env_file_write"), file, data, bytes, offset);
}

static int env_sim_file_sync(struct env *env, struct env_file *file)
{
    return disk_file_sync(disk_blocking(env, "env_file_sync"), file);
}

static uint64_t env_sim_file_identity(struct env *env, struct env_file *file)
{
    (void)env;
    return file->inode->identity;
}

static int env_sim_file_size(struct env *env, struct env_file *file, uint64_t *bytes)
{
    (void)env;
    *bytes = file->inode->size;
    return 0;
}

static int env_sim_file_allocate(struct env *env, struct env_file *file, uint64_t bytes)
{
    return disk_file_allocate(disk_blocking(env, "env_file_allocate"), file, bytes);
}

static int env_sim_file_truncate(struct env *env, struct env_file *file, uint64_t bytes)
{
    return disk_file_truncate(disk_blocking(env, "env_file_truncate"), file, bytes);
}

static int env_sim_rename(struct env *env, const char *from, const char *to)
{
    return disk_rename(disk_blocking(env, "env_rename"), from, to);
}

static int env_sim_replace(struct env *env, const char *dir, const char *from, const char *to)
{
    int err = disk_rename(disk_blocking(env, "env_rename"), from, to);
    if (err != 0) return err;
    return disk_dir_sync(disk_blocking(env, "env_dir_sync"), dir) == 0 ? 0 : ERR_UNKNOWN;
}

static int env_sim_unlink(struct env *env, const char *path)
{
    return disk_unlink(disk_blocking(env, "env_unlink"), path);
}

static int env_sim_dir_make(struct env *env, const char *path)
{
    return disk_dir_make(disk_blocking(env, "env_dir_make"), path);
}

static int env_sim_dir_sync(struct env *env, const char *path)
{
    return disk_dir_sync(disk_blocking(env, "env_dir_sync"), path);
}

static int env_sim_dir_list(struct env *env, const char *path, env_name_cb each, void *arg)
{
    return disk_dir_list(disk_blocking(env, "env_dir_list"), path, each, arg);
}

static int env_sim_dir_lock(struct env *env, const char *path, struct env_file **lock)
{
    return disk_dir_lock(disk_blocking(env, "env_dir_lock"), path, lock);
}

static int env_sim_disk_free(struct env *env, const char *path, uint64_t *bytes)
{
    struct disk *disk = disk_of(env);
    if (disk_find(disk, path) == NULL) return ERR_NOT_FOUND;
    bool full = disk->used_bytes >= disk->capacity_bytes;
    *bytes = full ? 0 : disk->capacity_bytes - disk->used_bytes;
    return 0;
}

/* ---- with the node ---- */

const struct env_ops sim_env_ops = {
    .now_us = env_sim_now_us,
    .wall_ms = env_sim_wall_ms,
    .slept_ms = env_sim_slept_ms,
    .random = env_sim_random,
    .timer_start = env_sim_timer_start,
    .timer_stop = env_sim_timer_stop,
    .defer = env_sim_defer,
    .undefer = env_sim_undefer,
    .work_submit = env_sim_work_submit,
    .work_forget = env_sim_work_forget,
    .lane_create = env_sim_lane_create,
    .lane_destroy = env_sim_lane_destroy,
    .file_open = env_sim_file_open,
    .file_close = env_sim_file_close,
    .file_read = env_sim_file_read,
    .file_write = env_sim_file_write,
    .file_sync = env_sim_file_sync,
    .file_size = env_sim_file_size,
    .file_identity = env_sim_file_identity,
    .file_truncate = env_sim_file_truncate,
    .file_allocate = env_sim_file_allocate,
    .rename = env_sim_rename,
    .replace = env_sim_replace,
    .unlink = env_sim_unlink,
    .dir_make = env_sim_dir_make,
    .dir_sync = env_sim_dir_sync,
    .dir_list = env_sim_dir_list,
    .dir_lock = env_sim_dir_lock,
    .disk_free = env_sim_disk_free,
    .listen = net_listen,
    .listener_port = net_listener_port,
    .listener_close = net_listener_close,
    .connect = net_connect,
    .conn_accept = net_conn_accept,
    .conn_out = net_conn_out,
    .conn_backlog = net_conn_backlog,
    .conn_peer = net_conn_peer,
    .conn_looks_up = net_conn_looks_up,
    .conn_hold = net_conn_hold,
    .conn_close = net_conn_close,
};

void sim_env_init(struct sim_node *node)
{
    node->env.ops = &sim_env_ops;
    for (unsigned class = 0; class < ENV_CLASSES; class ++) {
        node->classes[class].node = node;
        node->classes[class].workers_max = env_class_workers(class);
    }
}

void sim_env_died(struct sim_node *node)
{
    struct job **running = &node->world->job; /* It may have aborted inside its work. */
    if (*running != NULL && (*running)->lane->node == node) *running = NULL;
    while (node->lanes != NULL)
        lane_free(node->lanes);
    for (unsigned class = 0; class < ENV_CLASSES; class ++)
        lane_drop(&node->classes[class]);
    timer_heap_free(&node->timers); /* The timers' memory is the dead node's: not touched. */
    node->turn = (struct turn){0};
}
