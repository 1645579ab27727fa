/* chatd/streams/follower.c -- see follower.h. */
#include "chatd/streams/follower.h"

#include "chatd/db/conflicts.h"
#include "chatd/streams/consumer.h"
#include "chatd/streams/shared.h"

static int try_sync(struct task *task, void *arg)
{
    struct lease_request *request = arg, attempt = *request;
    int err = (request->one_stream ? consumer_try_sync : shared_try_sync)(task, &attempt);
    if (err == 0) *request = attempt;
    return err;
}

int follower_sync(struct task *task, struct lease_request *request)
{
    if (request->lease == 0 && request->position.len > 0) return ERR_LOCKED;
    if (request->lease == 0 && request->action != LEASE_REBALANCE) return 0;
    return RETRY_CONFLICTS(task, try_sync(task, request));
}

static int read_page(struct task *task, const struct lease_request *request,
                     struct prefix_page *page)
{
    struct prefix_position *position = NULL;
    if (request->one_stream) return consumer_read(task, request, page);
    page->leased = request->consumer.len > 0;
    if (page->leased) position = prefix_position_parse(task, request->target, request->position);
    int err =
        position != NULL ? 0 : prefix_seek(task, request->target, request->position, &position);
    if (err == ERR_VERSION) page->position = prefix_tell(task, request->target, position);
    return err != 0 ? err : prefix_read(task, request->target, position, page);
}

int follower_read(struct task *task, const struct lease_request *request, struct prefix_page *page)
{
    int err = read_page(task, request, page);
    if (err != ERR_RESET) return err;
    struct store_query deleted =
        app_deleted_query(task, (struct app_stream){request->target.namespace, page->gap.stream});
    err = db_query(task, &deleted);
    page->gap_deleted = app_deleted_of(&deleted).last >= page->gap.seq;
    return err != 0 ? err : ERR_RESET;
}

struct lease_monitor follower_monitor(struct task *task, const struct lease_request *request)
{
    struct lease_monitor monitor = {.prefix = slice_str(APP_LEASE)};
    if (request->one_stream)
        monitor.stream = app_stream_path(request->target, task_alloc(task, STREAM_NAME_BYTES_MAX));
    else
        monitor = shared_monitor(task, request->target.namespace, request->consumer);
    monitor.seen = task_buf(task);
    return monitor;
}

const char *follower_error_text(int err)
{
    _Static_assert(
        APP_CONSUMERS_MAX == 256 && SHARED_CONSUMERS_MAX == 64 && SHARED_INSTANCES_MAX == 64,
        "the text names them");
    switch (err) {
        case ERR_INVAL:
            return "position is damaged, or belongs to another prefix or consumer: use start, end "
                   "or an unchanged position";
        case ERR_VERSION:
            return "the cluster was restored, and has lost records that came before this position";
        case ERR_LOCKED:
            return "this instance no longer holds the lease: continue without lease and position";
        case ERR_NOT_OWNER:
            return "this consumer belongs to another token, and a read-only token moves only its "
                   "own";
        case ERR_EXISTS:
            return "prefix differs from the one that this consumer was created with";
        case ERR_TOO_BIG:
            return "a stream can have 256 consumers, and a namespace 64 prefix consumers with 64 "
                   "instances each";
        default:
            return NULL;
    }
}
