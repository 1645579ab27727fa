/* chatd/notify/subscribers.c -- see subscribers.h. Calls the log client. */
#include "chatd/notify/subscribers.h"

#include <stdlib.h>

#include "chatd/db/chat_codec.h"
#include "chatd/notify/preferences.h"
#include "log/base/pack.h"

enum { RETRY_MS = 1000 };

bool takers_have(const struct takers *takers, struct slice user)
{
    return table_find(&takers->users, hash64(user)) != NULL;
}

bool takers_count_unread(const struct takers *takers, struct slice user)
{
    return table_find(&takers->counted, hash64(user)) != NULL;
}

/* Whether they are new there. */
static bool users_set(struct table *users, struct slice user, bool there)
{
    struct table_link *link = table_find(users, hash64(user));
    if (!there && link != NULL) {
        table_remove(users, link);
        free(link);
    } else if (there && link == NULL) {
        table_add(users, mem_zero(sizeof(*link)), hash64(user));
        return true;
    }
    return false;
}

static void users_free(struct table *users)
{
    struct table_link *link = table_next(users, NULL), *next;
    for (; link != NULL; link = next) {
        next = table_next(users, link);
        free(link);
    }
    table_free(users);
}

static void takers_item(void *arg, const struct item_view *item)
{
    struct takers *takers = arg;
    struct slice user;
    if (slice_equal(item->key, slice_str(PUSH_VAPID)) && !item->dropped) {
        vapid_close(takers->vapid);
        takers->vapid = vapid_open(item->value);
    }
    if (key_strip(item->key, PUSH_SUBSCRIBER, &user))
        takers->news += users_set(&takers->users, user, !item->dropped);
    if (key_strip(item->key, PUSH_COUNTED, &user))
        users_set(&takers->counted, user, !item->dropped);
}

static void takers_begin(struct takers *takers);

static void takers_ended(void *arg, int err)
{
    struct takers *takers = arg;
    (void)err;
    client_tail_close(takers->tail);
    takers->tail = NULL;
    env_timer_start(takers->env, &takers->retry, RETRY_MS);
}

static void takers_begin(struct takers *takers)
{
    static const struct tail_handlers TAIL = {.item = takers_item, .ended = takers_ended};
    const struct tail_position from = {0, 0};
    takers->tail = client_tail_open(takers->client, slice_str(PUSH_STREAM), TAIL_ALL, from, false,
                                    &TAIL, takers);
}

static void takers_again(struct env_timer *timer)
{
    takers_begin(CONTAINER_OF(timer, struct takers, retry));
}

void takers_open(struct takers *takers, struct env *env, struct client *client)
{
    *takers = (struct takers){.env = env, .client = client};
    env_timer_init(&takers->retry, takers_again);
    takers_begin(takers);
}

void takers_stop(struct takers *takers)
{
    env_timer_stop(takers->env, &takers->retry);
    if (takers->tail != NULL) client_tail_close(takers->tail);
    takers->tail = NULL;
}

void takers_close(struct takers *takers)
{
    users_free(&takers->users);
    users_free(&takers->counted);
    vapid_close(takers->vapid);
}
