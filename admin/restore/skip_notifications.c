/* admin/restore/skip_notifications.c -- see skip_notifications.h. */
#include "admin/restore/skip_notifications.h"

#include "admin/cli/sync.h"
#include "chatd/bots/action_server.h"
#include "chatd/bots/relay.h"
#include "chatd/db/bulk/batch.h"
#include "raft/client/restored.h"

static int attributes_forget(struct task *task, struct slice stream)
{
    struct stream_head head;
    int err = db_head(task, stream, &head);
    if (err != 0 || head.version == 0) return err;
    struct db_txn *txn = db_txn(task, stream);
    txn->txn.forget = head.version;
    return sync_commit(txn);
}

static int skip_pending_push(struct cli_link *link, part_t part)
{
    struct client_changed now = {.part = part, .since = INT64_MAX};
    struct sync_write write = {{.done = sync_written}, link->task};
    int err = db_changed(link->task, &now, NULL, NULL);
    if (err != 0) return err;
    client_feed_skip(link->client, slice_str(PUSH_FEED), &now, &write.request);
    err = task_wait(link->task);
    struct slice retries = task_format(link->task, "%s%u", PUSH_RETRY_STREAM, (unsigned)part);
    return err != 0 ? err : attributes_forget(link->task, retries);
}

/* Call `each` for every attribute with this prefix. The task memory that `each` allocates is freed
 * after every call. */
static int for_attributes(struct task *task, struct slice stream, const char *prefix,
                          int (*each)(struct task *task, struct slice stream,
                                      const struct item_view *item))
{
    struct db_scan *scan = scan_attributes(task, stream, prefix);
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        int err = each(task, stream, &item);
        if (err != 0) return err;
    }
    return scan->err;
}

static int unread_drop(struct task *task, struct slice stream, const struct item_view *item)
{
    struct db_txn *txn = db_txn(task, stream);
    db_drop(txn, item->key);
    return sync_commit(txn);
}

/* Cancel a user's pending email digest by dropping their USER_UNREAD entries. The front-ends then
 * remove the user from WAITERS_STREAM. */
static int skip_pending_email(struct task *task, struct slice stream,
                              const struct item_view *waiter)
{
    (void)stream;
    if (!id_valid(waiter->key)) return 0;
    return for_attributes(task, KEY(USER_STREAM, waiter->key), USER_UNREAD, unread_drop);
}

/* Cancel the digest of a user who may be missing from WAITERS_STREAM. A front-end writes
 * USER_UNREAD first and WAITERS_STREAM second, and the backup may have run in between. If the user
 * has digests turned off, keep USER_UNREAD, which provides the unread count on the app icon. */
static int skip_unlisted_email(struct task *task, struct slice stream, const struct item_view *item)
{
    struct item_view waiter = {0}, digests;
    if (!key_strip(item->key, PUSH_COUNTED, &waiter.key) || !id_valid(waiter.key)) return 0;
    int err = db_get(task, KEY(USER_STREAM, waiter.key), slice_str(USER_DIGEST), &digests);
    return err != 0 || digests.version == 0 ? err : skip_pending_email(task, stream, &waiter);
}

static int skip_pending_webhook(struct task *task, struct slice stream,
                                const struct item_view *item)
{
    struct relay_target to;
    struct stream_head head;
    struct slice bot;
    if (!key_strip(item->key, HOOKS_TARGET, &bot) || relay_decode(item->value, &to) != 0) return 0;
    int err = db_head(task, to.chat, &head);
    if (err != 0) return err;
    struct buf *value = task_buf(task);
    struct db_txn *txn = db_txn(task, stream);
    to.from = head.last;
    relay_encode(&to, value);
    db_set(txn, item->key, buf_bytes(value));
    db_drop(txn, db_name(task, HOOKS_PROGRESS, bot));
    return sync_commit(txn);
}

static int skip_pending_events(struct task *task, struct slice stream, const struct item_view *item)
{
    struct action_server server;
    struct slice bot;
    if (!key_strip(item->key, HOOKS_ACTIONS, &bot) ||
        action_server_decode(item->value, &server) != 0 || server.events == 0)
        return 0;
    struct db_txn *txn = db_txn(task, stream);
    server.events_since_ms = client_time_ms(task->client);
    action_server_put(txn, bot, &server);
    return sync_commit(txn);
}

int skip_notifications(struct cli_link *link)
{
    int err = for_attributes(link->task, slice_str(WAITERS_STREAM), "", skip_pending_email);
    if (err == 0)
        err = for_attributes(link->task, slice_str(PUSH_STREAM), PUSH_COUNTED, skip_unlisted_email);
    if (err == 0)
        err =
            for_attributes(link->task, slice_str(HOOKS_STREAM), HOOKS_TARGET, skip_pending_webhook);
    if (err == 0)
        err =
            for_attributes(link->task, slice_str(HOOKS_STREAM), HOOKS_ACTIONS, skip_pending_events);
    /* Invalidate all response URLs, because they may have been used up since the backup. */
    if (err == 0) err = attributes_forget(link->task, slice_str(RESPONSES_STREAM));
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++)
        err = skip_pending_push(link, (part_t)part);
    return err;
}
