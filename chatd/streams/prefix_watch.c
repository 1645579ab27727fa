/* chatd/streams/prefix_watch.c -- see prefix_watch.h. */
#include "chatd/streams/prefix_watch.h"

#include <utlist.h>

#include "log/base/bytes.h"
#include "log/store/feed.h"

enum { FORGET_MS = 5000 };

struct watched_partition {
    struct prefix_watch *watch;
    struct client_tail *tail;
    index_t newest;   /* No later entry has a record. UINT64_MAX if that is unknown. */
    uint64_t changed; /* The mark of the latest signal. */
};

struct watch_waiter {
    struct env_timer timer;
    struct task *task;
    struct watch_waiter *prev, *next;
};

struct prefix_watch {
    struct env *env;
    struct client *client;
    const struct slice *names;
    struct watch_waiter *waiters;
    uint64_t mark, forgot_ms;
    bool stopped;
    unsigned parts_count;
    struct watched_partition parts[];
};

struct slice *prefix_watch_names(struct task *task, struct slice path)
{
    unsigned left = client_partitions(task->client);
    struct slice *names = task_alloc(task, left * sizeof(*names));
    struct buf *name = task_buf(task);
    for (uint32_t number = 0; left > 0; number++) {
        name->len = 0;
        buf_str(name, FEED_WATCH);
        buf_u32(name, number);
        buf_append(name, path);
        part_t part = client_partition_of(task->client, buf_bytes(name));
        if (names[part].len > 0) continue;
        names[part] = task_copy(task, buf_bytes(name));
        left--;
    }
    return names;
}

static void partition_changed(struct watched_partition *part)
{
    struct prefix_watch *watch = part->watch;
    part->newest = UINT64_MAX;
    part->changed = ++watch->mark;
    /* Through their timers, the waiters wake once for all signals of this turn. */
    for (struct watch_waiter *waiter = watch->waiters; waiter != NULL; waiter = waiter->next)
        env_timer_start(watch->env, &waiter->timer, 0);
}

static void tail_started(void *part, const struct stream_head *head)
{
    (void)head;
    partition_changed(part);
}

static void tail_signaled(void *part, struct slice payload)
{
    (void)payload;
    partition_changed(part);
}

void prefix_watch_stop(struct prefix_watch *watch)
{
    for (unsigned i = 0; i < watch->parts_count && !watch->stopped; i++)
        if (watch->parts[i].tail != NULL) client_tail_close(watch->parts[i].tail);
    watch->stopped = true;
    while (watch->waiters != NULL)
        task_wake(watch->waiters->task, 0);
}

static void watch_cleanup(void *watch)
{
    prefix_watch_stop(watch);
}

struct prefix_watch *prefix_watch_open(struct task *task, struct slice path)
{
    const struct slice *names = prefix_watch_names(task, path);
    unsigned count = client_partitions(task->client);
    struct prefix_watch *watch =
        task_alloc_with(task, sizeof(*watch) + count * sizeof(watch->parts[0]), watch_cleanup);
    *watch = (struct prefix_watch){.env = task->env,
                                   .client = task->client,
                                   .names = names,
                                   .forgot_ms = env_now_ms(task->env),
                                   .parts_count = count};
    for (unsigned i = 0; i < count; i++)
        watch->parts[i] = (struct watched_partition){.watch = watch, .newest = UINT64_MAX};
    return watch;
}

uint64_t prefix_watch_mark(struct prefix_watch *watch)
{
    if (env_now_ms(watch->env) - watch->forgot_ms < FORGET_MS) return watch->mark;
    watch->forgot_ms = env_now_ms(watch->env);
    for (unsigned i = 0; i < watch->parts_count; i++)
        partition_changed(&watch->parts[i]);
    return watch->mark;
}

bool prefix_watch_has_news(struct prefix_watch *watch, part_t part, index_t done)
{
    static const struct tail_handlers HANDLERS = {.started = tail_started, .signal = tail_signaled};
    struct watched_partition *watched = &watch->parts[part];
    if (watched->tail == NULL && !watch->stopped)
        watched->tail = client_tail_open(watch->client, watch->names[part], TAIL_HEADS,
                                         (struct tail_position){0}, false, &HANDLERS, watched);
    return done < watched->newest;
}

void prefix_watch_note(struct prefix_watch *watch, part_t part, index_t index, uint64_t mark)
{
    struct watched_partition *watched = &watch->parts[part];
    if (watched->changed <= mark && index < watched->newest) watched->newest = index;
}

static void waiter_fired(struct env_timer *timer)
{
    task_wake(CONTAINER_OF(timer, struct watch_waiter, timer)->task, 0);
}

int prefix_watch_wait(struct task *task, struct prefix_watch *watch, uint64_t mark,
                      uint64_t timeout_ms)
{
    if (!watch->stopped && prefix_watch_mark(watch) == mark) {
        struct watch_waiter waiter = {.task = task};
        env_timer_init(&waiter.timer, waiter_fired);
        env_timer_start(task->env, &waiter.timer, timeout_ms);
        DL_APPEND(watch->waiters, &waiter);
        (void)task_wait(task);
        DL_DELETE(watch->waiters, &waiter);
        env_timer_stop(task->env, &waiter.timer);
    }
    if (watch->stopped) return ERR_CANCELED;
    return watch->mark == mark ? ERR_TIMEOUT : 0;
}
