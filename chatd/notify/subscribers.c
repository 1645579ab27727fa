/* chatd/notify/subscribers.c -- see subscribers.h. */
#include "chatd/notify/subscribers.h"

#include <stdlib.h>

#include "chatd/db/schema.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

bool subscribers_have(const struct subscribers *all, struct slice user)
{
    return table_find(&all->users, hash64(user)) != NULL;
}

bool subscribers_count_unread(const struct subscribers *all, struct slice user)
{
    return table_find(&all->counted, hash64(user)) != NULL;
}

/* Add or remove `user`, depending on `present`. Returns true if the user was newly added. */
static bool users_set(struct table *users, struct slice user, bool present)
{
    struct table_link *link = table_find(users, hash64(user));
    if (!present && link != NULL) {
        table_remove(users, link);
        free(link);
    } else if (present && link == NULL) {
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

static void list_item(void *watch, const struct item_view *item)
{
    struct subscribers *all = CONTAINER_OF(watch, struct subscribers, watch);
    struct slice user;
    if (slice_equal(item->key, slice_str(PUSH_VAPID)) && !item->dropped) {
        vapid_close(all->vapid);
        all->vapid = vapid_open(item->value);
    }
    if (key_strip(item->key, PUSH_SUBSCRIBER, &user))
        all->additions += users_set(&all->users, user, !item->dropped);
    if (key_strip(item->key, PUSH_COUNTED, &user)) users_set(&all->counted, user, !item->dropped);
}

/* The first `head` callback comes after all existing attributes, so the list is now complete. */
static void list_head(void *watch, const struct stream_head *head)
{
    (void)head;
    CONTAINER_OF(watch, struct subscribers, watch)->loaded = true;
}

static void list_started(void *watch, const struct stream_head *head)
{
    if (head->version == 0) list_head(watch, head);
}

void subscribers_open(struct subscribers *all, struct env *env, struct client *client)
{
    static const struct tail_handlers LIST = {
        .started = list_started, .head = list_head, .item = list_item, .ended = db_watch_retry};
    *all = (struct subscribers){
        .watch = {
            .env = env, .client = client, .stream = slice_str(PUSH_STREAM), .handlers = &LIST}};
    db_watch_start(&all->watch);
}

void subscribers_stop(struct subscribers *all)
{
    db_watch_stop(&all->watch);
}

void subscribers_close(struct subscribers *all)
{
    users_free(&all->users);
    users_free(&all->counted);
    vapid_close(all->vapid);
}

static int list_subscriber(struct task *task, const struct intent *intent)
{
    struct slice user = slice_from(intent->stream, strlen(USER_STREAM));
    struct slice now = task_format(task, "%lld", (long long)env_wall_ms(task->env));
    struct db_txn *txn = db_txn(task, slice_str(PUSH_STREAM));
    db_set(txn, db_name(task, PUSH_SUBSCRIBER, user), now);
    if (intent->subject.len > 0) db_set(txn, db_name(task, PUSH_COUNTED, user), now);
    return db_commit(txn);
}

const struct intent_kind SUBSCRIBER_INTENT = {"subscriber", .run = list_subscriber};

struct intent subscriber_intent(bool count_unread)
{
    return (struct intent){&SUBSCRIBER_INTENT, .subject = slice_str(count_unread ? "counted" : "")};
}
