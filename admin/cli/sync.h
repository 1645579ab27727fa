/* admin/cli/sync.h -- the log store for commands that do one thing after the other: each call
 * blocks until it has its answer.
 *
 * Borrows: every argument until return; what a callback is given, until it returns. A callback may
 *          call any of these, and ends the walk by returning something else than 0, which is
 *          returned. Thread: runs the link's loop.
 * Errors: 0, or an ERR_*. A stream that is not there has no attributes and no records. */
#ifndef ADMIN_CLI_SYNC_H_
#define ADMIN_CLI_SYNC_H_

#include "admin/cli/cli.h"

/* For calls that end in a callback: give them sync_done, and this as its arg. All zeroes at first.
 */
struct sync {
    bool done;
    int err;
};
void sync_done(void *sync, int err);
MUST_CHECK int sync_wait(struct cli_link *link, struct sync *sync); /* Its err; all zeroes again. */

/* For transactions that the client library builds itself: set request.done to sync_written, submit
 * the request, and call task_wait. */
struct sync_write {
    struct client_txn request;
    struct task *task;
};
void sync_written(struct client_txn *request, int err, const struct outcome *outcome,
                  uint32_t after_ms);

/* For a request type whose callback gets only an error, this defines a function that submits one
 * and waits for it: int name(task, submit, request). */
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

/* db_commit for a transaction that does no harm when it is applied twice: it is sent again, a few
 * times, while its outcome is unknown. */
MUST_CHECK int sync_commit(struct db_txn *txn);
/* A transaction that does no harm when it is done twice; as sync_commit. */
MUST_CHECK int sync_txn(struct cli_link *link, const struct txn *txn);

/* The head of a stream; version 0: it is not there. */
MUST_CHECK int sync_head(struct cli_link *link, struct slice stream, struct stream_head *out);
/* One attribute, in place of what value holds; value may be NULL. ERR_NOT_FOUND. */
MUST_CHECK int sync_attribute(struct cli_link *link, struct slice stream, struct slice key,
                              struct buf *value);

/* All attributes whose key begins with prefix, by key. */
MUST_CHECK int sync_attributes(struct cli_link *link, struct slice stream, const char *prefix,
                               int (*each)(void *arg, const struct item_view *item), void *arg);
/* All records that the stream keeps, up to the one that was its last when the walk began. */
MUST_CHECK int sync_records(struct cli_link *link, struct slice stream,
                            int (*each)(void *arg, const struct record_view *record), void *arg);
/* The streams of walk's part that changed after its since, behind its after; then its index and
 * time_ms say up to where that were all. each may be NULL. What it allocates from
 * the task is freed when it returns. */
MUST_CHECK int sync_changed(struct task *task, struct client_changed *walk,
                            int (*each)(void *arg, struct slice stream,
                                        const struct stream_head *head),
                            void *arg);
/* All groups and direct chats, partition by partition. */
MUST_CHECK int sync_chats(struct cli_link *link, int (*each)(void *arg, struct slice chat),
                          void *arg);
/* Those that come behind the chat `after`; empty: all. */
MUST_CHECK int sync_chats_after(struct cli_link *link, struct slice after,
                                int (*each)(void *arg, struct slice chat), void *arg);

/* The name of a stream of this partition: prefix, of 32 bytes at most, and always the same number.
 * Borrowed from out. */
enum { SYNC_STREAM_BYTES = 48 };
struct slice sync_stream_in(struct cli_link *link, part_t part, const char *prefix,
                            char out[SYNC_STREAM_BYTES]);

#endif /* ADMIN_CLI_SYNC_H_ */
