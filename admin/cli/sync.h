/* admin/cli/sync.h -- blocking log store calls for CLI commands, in addition to chatd/db/db.h.
 *
 * Borrows: every argument until the function returns. A callback's arguments are valid only during
 * the callback.
 * Thread: blocks, and runs the task's event loop.
 * Errors: 0, or an ERR_*. If a callback returns an error, the iteration stops and returns it. */
#ifndef ADMIN_CLI_SYNC_H_
#define ADMIN_CLI_SYNC_H_

#include "admin/cli/cli.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/cluster.h"
#include "chatd/db/partition_stream.h"

/* For transactions that the client library builds itself: set request.done to sync_written, submit
 * the request, and call task_wait. */
struct sync_write {
    struct client_txn request;
    struct task *task;
};
void sync_written(struct client_txn *request, int err, const struct outcome *outcome,
                  uint32_t after_ms);

/* Define a blocking wrapper, int name(task, submit, request), which submits a request of type
 * `struct tag` and waits for it. The request's `done` callback must take only the request and an
 * error code. */
#define SYNC_FUNCTION(name, tag)                                                      \
    struct name##_wait {                                                              \
        struct tag request;                                                           \
        struct task *task;                                                            \
    };                                                                                \
    static void name##_done(struct tag *request, int err)                             \
    {                                                                                 \
        task_wake(CONTAINER_OF(request, struct name##_wait, request)->task, err);     \
    }                                                                                 \
    static int name(struct task *task, void (*submit)(struct client *, struct tag *), \
                    struct tag *request)                                              \
    {                                                                                 \
        struct name##_wait wait = {*request, task};                                   \
        wait.request.done = name##_done;                                              \
        submit(task->client, &wait.request);                                          \
        int err = task_wait(task);                                                    \
        *request = wait.request;                                                      \
        return err;                                                                   \
    }

/* Call `each` for every group and direct chat, partition by partition. */
MUST_CHECK int sync_chats(struct cli_link *link, int (*each)(void *arg, struct slice chat),
                          void *arg);
/* Like sync_chats, but starts after the chat `after`, unless that is empty. */
MUST_CHECK int sync_chats_after(struct cli_link *link, struct slice after,
                                int (*each)(void *arg, struct slice chat), void *arg);

/* Build a stream name that maps to partition `part`, by appending a deterministic number to
 * `prefix` (at most 32 bytes). The result points into `out`. */
enum { SYNC_STREAM_BYTES = PARTITION_STREAM_BYTES };
struct slice sync_stream_in(struct cli_link *link, part_t part, const char *prefix,
                            char out[SYNC_STREAM_BYTES]);

#endif /* ADMIN_CLI_SYNC_H_ */
