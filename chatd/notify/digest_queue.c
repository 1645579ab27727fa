/* chatd/notify/digest_queue.c -- see digest_queue.h. Calls the log client. */
#include "chatd/notify/digest_queue.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/notify/preferences.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum { RETRY_MS = 1000 };

struct waiter {
    UT_hash_handle hh;
    struct waiters *all;
    struct waiter *prev, *next; /* Of those whose alarm rang; prev NULL: it is none of them. */
    uint64_t version;
    struct env_timer alarm;
    char user[ID_BYTES_MAX + 1];
};

static struct waiter *waiter_find(const struct waiters *all, struct slice user)
{
    struct waiter *waiter;
    HASH_FIND(hh, all->by_user, user.data, user.len, waiter);
    return waiter;
}

static void waiter_silence(struct waiter *waiter)
{
    env_timer_stop(waiter->all->env, &waiter->alarm);
    if (waiter->prev != NULL) DL_DELETE(waiter->all->rung, waiter);
    waiter->prev = NULL;
}

static void waiter_free(struct waiter *waiter)
{
    waiter_silence(waiter);
    HASH_DEL(waiter->all->by_user, waiter);
    free(waiter);
}

bool waiters_have(const struct waiters *all, struct slice user)
{
    return waiter_find(all, user) != NULL;
}

/* ---- alarms ---- */

static void alarm_rang(struct env_timer *timer)
{
    struct waiter *waiter = CONTAINER_OF(timer, struct waiter, alarm);
    DL_APPEND(waiter->all->rung, waiter);
    waiter->all->calls->rang(waiter->all->arg);
}

void waiters_alarm(struct waiters *all, struct slice user, int64_t at_ms)
{
    struct waiter *waiter = waiter_find(all, user);
    int64_t wait_ms = at_ms - env_wall_ms(all->env);
    if (waiter == NULL) return;
    waiter_silence(waiter);
    env_timer_start(all->env, &waiter->alarm, wait_ms > 0 ? (uint64_t)wait_ms : 0);
}

bool waiters_next(struct waiters *all, char user[ID_BYTES_MAX + 1], uint64_t *version)
{
    struct waiter *waiter = all->rung;
    if (waiter == NULL) return false;
    waiter_silence(waiter);
    memcpy(user, waiter->user, sizeof(waiter->user));
    *version = waiter->version;
    return true;
}

/* ---- writing ---- */

struct listing_write {
    struct client_txn txn;
    struct batch *batch;
};

/* What failed is done with the user's next message, or their next alarm. */
static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct listing_write *write = CONTAINER_OF(txn, struct listing_write, txn);
    (void)err;
    (void)outcome;
    (void)after_ms;
    if (write->batch != NULL) batch_release(write->batch);
    free(write);
}

static void list_write(struct waiters *all, struct txn txn, struct batch *batch)
{
    struct listing_write *write = mem_zero(sizeof(*write));
    txn.stream = slice_str(WAITERS_STREAM);
    *write = (struct listing_write){.txn = {.txn = &txn, .done = written}, .batch = batch};
    if (batch != NULL) batch_use(batch);
    client_txn(all->client, &write->txn);
}

void waiters_add(struct waiters *all, struct slice user, struct batch *batch)
{
    char now[NUMBER_BYTES_MAX];
    const struct txn_set set = {.key = user,
                                .value = number_text((uint64_t)env_wall_ms(all->env), 10, now)};
    list_write(all, (struct txn){.sets = &set, .sets_count = 1}, batch);
}

void waiters_drop(struct waiters *all, struct slice user, uint64_t version)
{
    const struct txn_check check = {.kind = TXN_IF_VERSION, .key = user, .number = version};
    const struct txn_set set = {.key = user, .flags = TXN_SET_DROP};
    list_write(all,
               (struct txn){.checks = &check, .checks_count = 1, .sets = &set, .sets_count = 1},
               NULL);
}

/* ---- the tail ---- */

static void list_item(void *arg, const struct item_view *item)
{
    struct waiters *all = arg;
    struct waiter *waiter = waiter_find(all, item->key);
    if (waiter != NULL) {
        waiter->version = item->version;
        if (item->dropped) waiter_free(waiter);
    } else if (!item->dropped && id_valid(item->key)) {
        waiter = mem_zero(sizeof(*waiter));
        *waiter = (struct waiter){.all = all, .version = item->version};
        env_timer_init(&waiter->alarm, alarm_rang);
        memcpy(waiter->user, item->key.data, item->key.len);
        HASH_ADD_KEYPTR(hh, all->by_user, waiter->user, item->key.len, waiter);
        all->calls->listed(all->arg, item->key, wish_time(item->value));
    }
}

void waiters_stop(struct waiters *all)
{
    struct waiter *waiter, *next;
    env_timer_stop(all->env, &all->retry);
    if (all->tail != NULL) client_tail_close(all->tail);
    all->tail = NULL;
    HASH_ITER(hh, all->by_user, waiter, next) waiter_free(waiter);
}

static void list_ended(void *arg, int err)
{
    struct waiters *all = arg;
    (void)err;
    waiters_stop(all);
    env_timer_start(all->env, &all->retry, RETRY_MS);
}

static void list_follow(struct env_timer *timer)
{
    static const struct tail_handlers TAIL = {.item = list_item, .ended = list_ended};
    struct waiters *all = CONTAINER_OF(timer, struct waiters, retry);
    const struct tail_position from = {0, 0};
    all->tail =
        client_tail_open(all->client, slice_str(WAITERS_STREAM), TAIL_ALL, from, false, &TAIL, all);
}

void waiters_open(struct waiters *all, struct worker *worker, const struct waiters_calls *calls,
                  void *arg)
{
    *all =
        (struct waiters){.env = worker->env, .client = worker->client, .calls = calls, .arg = arg};
    env_timer_init(&all->retry, list_follow);
    list_follow(&all->retry);
}
