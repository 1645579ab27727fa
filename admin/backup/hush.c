/* admin/backup/hush.c -- see hush.h. */
#include "admin/backup/hush.h"

#include "admin/cli/sync.h"
#include "chatd/bots/relay.h"
#include "raft/client/restored.h"

/* ---- push ---- */

struct skipping {
    struct client_txn request;
    struct sync sync;
};

static void skipped(struct client_txn *request, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    (void)after_ms;
    sync_done(&CONTAINER_OF(request, struct skipping, request)->sync,
              err != 0 ? err : outcome->status);
}

static int push_hush(struct cli_link *link, part_t part)
{
    struct client_changed now = {.part = part, .since = INT64_MAX};
    struct skipping skipping = {.request.done = skipped};
    int err = sync_changed(link, &now, NULL, NULL);
    if (err != 0) return err;
    client_feed_skip(link->client, slice_str(PUSH_FEED), &now, &skipping.request);
    return sync_wait(link, &skipping.sync);
}

/* ---- mail ---- */

struct waiter {
    struct cli_link *link;
    struct slice stream;
};

static int unread_drop(void *arg, const struct item_view *item)
{
    const struct waiter *waiter = arg;
    const struct txn_set drop = {.key = item->key, .flags = TXN_SET_DROP};
    return sync_txn(waiter->link,
                    &(struct txn){.stream = waiter->stream, .sets = &drop, .sets_count = 1});
}

/* Without chats to tell of, front-ends take them off the list. */
static int mail_hush(void *link, const struct item_view *item)
{
    char name[USER_STREAM_BYTES];
    if (!id_valid(item->key)) return 0;
    struct waiter waiter = {link, user_stream(name, item->key)};
    return sync_attributes(link, waiter.stream, USER_UNREAD, unread_drop, &waiter);
}

/* ---- webhooks ---- */

static int relay_hush(void *link, const struct item_view *item)
{
    char key[CHAT_KEY_BYTES];
    struct relay_to to;
    struct stream_head head;
    struct slice bot;
    struct buf value = {0};
    if (!key_strip(item->key, HOOKS_TARGET, &bot) || relay_decode(item->value, &to) != 0) return 0;
    int err = sync_head(link, to.chat, &head);
    if (err != 0) return err;
    to.from = head.last;
    relay_encode(&to, &value);
    const struct txn_set sets[] = {
        {.key = item->key, .value = buf_bytes(&value)},
        {.key = KEY_IN(key, HOOKS_PROGRESS, bot), .flags = TXN_SET_DROP}};
    err = sync_txn(link, &(struct txn){.stream = slice_str(HOOKS_STREAM),
                                       .sets = sets,
                                       .sets_count = ARRAY_COUNT(sets)});
    buf_free(&value);
    return err;
}

int hush(struct cli_link *link)
{
    int err = sync_attributes(link, slice_str(WAITERS_STREAM), "", mail_hush, link);
    if (err == 0)
        err = sync_attributes(link, slice_str(HOOKS_STREAM), HOOKS_TARGET, relay_hush, link);
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++)
        err = push_hush(link, (part_t)part);
    return err;
}
