/* admin/cli/sync.c -- see sync.h. */
#include "admin/cli/sync.h"

#include "chatd/proto/ids.h"
#include "log/base/pack.h"

/* ---- writing ---- */

void sync_written(struct client_txn *request, int err, const struct outcome *outcome,
                  uint32_t after_ms)
{
    (void)after_ms;
    task_wake(CONTAINER_OF(request, struct sync_write, request)->task,
              err != 0 ? err : outcome->status);
}

/* ---- iterating over all chats ---- */

struct chats_walk {
    int (*each)(void *arg, struct slice chat);
    void *arg;
};

/* Skip streams that are not chats. A prefix scan cannot do this, because streams are sorted by the
 * length of their names first. */
static int chat_take(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct chats_walk *chats = arg;
    (void)head;
    return chat_parse(stream, NULL, NULL) == CHAT_INVALID ? 0 : chats->each(chats->arg, stream);
}

int sync_chats_after(struct cli_link *link, struct slice after,
                     int (*each)(void *arg, struct slice chat), void *arg)
{
    unsigned first = after.len > 0 ? client_partition_of(link->client, after) : 0;
    int err = 0;
    for (unsigned part = first; part < client_partitions(link->client) && err == 0; part++) {
        struct client_changed walk = {.part = (part_t)part,
                                      .after = part == first ? after : slice_str("")};
        err = db_changed(link->task, &walk, chat_take, &(struct chats_walk){each, arg});
    }
    return err;
}

int sync_chats(struct cli_link *link, int (*each)(void *arg, struct slice chat), void *arg)
{
    return sync_chats_after(link, slice_str(""), each, arg);
}

struct slice sync_stream_in(struct cli_link *link, part_t part, const char *prefix,
                            char out[SYNC_STREAM_BYTES])
{
    return partition_stream(client_partitions(link->client), part, prefix, out);
}
