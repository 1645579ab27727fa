/* chatd/notify/email/digest_queue.c -- see digest_queue.h. */
#include "chatd/notify/email/digest_queue.h"

#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

struct queued_user {
    UT_hash_handle hh;
    struct digest_queue *queue;
    struct queued_user *prev, *next; /* Links in queue->due. `prev` is NULL if not in that list. */
    uint64_t version;
    int64_t queued_ms;
    bool parked;
    struct env_timer timer;
    char user[ID_BYTES_MAX + 1];
};

static struct queued_user *find(const struct digest_queue *queue, struct slice user)
{
    struct queued_user *entry;
    HASH_FIND(hh, queue->by_user, user.data, user.len, entry);
    return entry;
}

bool digest_queue_has(const struct digest_queue *queue, struct slice user)
{
    return find(queue, user) != NULL;
}

/* ---- timers ---- */

static void unschedule(struct queued_user *entry)
{
    env_timer_stop(entry->queue->watch.env, &entry->timer);
    if (entry->prev != NULL) DL_DELETE(entry->queue->due, entry);
    entry->prev = NULL;
}

static void timer_fired(struct env_timer *timer)
{
    struct queued_user *entry = CONTAINER_OF(timer, struct queued_user, timer);
    DL_APPEND(entry->queue->due, entry);
    entry->queue->handlers->due(entry->queue->arg);
}

void digest_queue_schedule(struct digest_queue *queue, struct slice user, int64_t at_ms)
{
    struct queued_user *entry = find(queue, user);
    int64_t wait_ms = at_ms - env_wall_ms(queue->watch.env);
    if (entry == NULL) return;
    unschedule(entry);
    env_timer_start(queue->watch.env, &entry->timer, wait_ms > 0 ? (uint64_t)wait_ms : 0);
}

void digest_queue_park(struct digest_queue *queue, struct slice user)
{
    find(queue, user)->parked = true;
}

void digest_queue_unpark(struct digest_queue *queue)
{
    for (struct queued_user *entry = queue->by_user; entry != NULL; entry = entry->hh.next) {
        if (!entry->parked) continue;
        entry->parked = false;
        queue->handlers->added(queue->arg, slice_str(entry->user), entry->queued_ms);
    }
}

bool digest_queue_next(struct digest_queue *queue, char user[ID_BYTES_MAX + 1], uint64_t *version)
{
    struct queued_user *entry = queue->due;
    if (entry == NULL) return false;
    unschedule(entry);
    memcpy(user, entry->user, sizeof(entry->user));
    *version = entry->version;
    return true;
}

/* ---- changing the stored list ---- */

void digest_queue_add(struct digest_queue *queue, struct slice user, struct batch *batch)
{
    char now[NUMBER_BYTES_MAX];
    const struct txn_set set = {
        .key = user, .value = number_text((uint64_t)env_wall_ms(queue->watch.env), 10, now)};
    batch_write(batch, queue->watch.client, queue->watch.stream, NULL, set);
}

void digest_queue_drop(struct digest_queue *queue, struct slice user, uint64_t version)
{
    batch_write(NULL, queue->watch.client, queue->watch.stream,
                &(struct txn_check){.kind = TXN_IF_VERSION, .key = user, .number = version},
                (struct txn_set){.key = user, .flags = TXN_SET_DROP});
}

/* ---- watching the stored list ---- */

static void entry_free(struct queued_user *entry)
{
    unschedule(entry);
    HASH_DEL(entry->queue->by_user, entry);
    free(entry);
}

static void list_item(void *watch, const struct item_view *item)
{
    struct digest_queue *queue = CONTAINER_OF(watch, struct digest_queue, watch);
    struct queued_user *entry = find(queue, item->key);
    if (entry != NULL) {
        entry->version = item->version;
        if (item->dropped) entry_free(entry);
    } else if (!item->dropped && id_valid(item->key)) {
        entry = mem_zero(sizeof(*entry));
        *entry = (struct queued_user){
            .queue = queue, .version = item->version, .queued_ms = slice_integer(item->value)};
        env_timer_init(&entry->timer, timer_fired);
        memcpy(entry->user, item->key.data, item->key.len);
        HASH_ADD_KEYPTR(hh, queue->by_user, entry->user, item->key.len, entry);
        queue->handlers->added(queue->arg, item->key, entry->queued_ms);
    }
}

void digest_queue_stop(struct digest_queue *queue)
{
    struct queued_user *entry, *next;
    db_watch_stop(&queue->watch);
    HASH_ITER(hh, queue->by_user, entry, next) entry_free(entry);
}

static void list_ended(void *watch, int err)
{
    digest_queue_stop(CONTAINER_OF(watch, struct digest_queue, watch));
    db_watch_retry(watch, err);
}

void digest_queue_open(struct digest_queue *queue, struct env *env, struct client *client,
                       const struct digest_queue_handlers *handlers, void *arg)
{
    static const struct tail_handlers LIST = {.item = list_item, .ended = list_ended};
    *queue = (struct digest_queue){.watch = {.env = env,
                                             .client = client,
                                             .stream = slice_str(WAITERS_STREAM),
                                             .handlers = &LIST},
                                   .handlers = handlers,
                                   .arg = arg};
    db_watch_start(&queue->watch);
}
