/* chatd/db/cluster.c -- see cluster.h. */
#include "chatd/db/cluster.h"

#include "chatd/proto/json.h"

enum {
    PAGE_STREAMS = 200,
    POLL_MS = 5,
    /* How far the local clock may be ahead of the nodes' trusted time. Clocks differ a little, and
     * the trusted time advances in steps. */
    SLACK_MS = 60 * 1000,
};

static void free_tree(void *tree)
{
    json_decref(tree);
}

json_t *db_json(struct task *task, json_t *tree)
{
    task_defer(task, free_tree, tree);
    return tree;
}

/* ---- nodes ---- */

struct status_wait {
    struct client_status request;
    struct task *task;
    json_t *tree;
};

static void status_received(struct client_status *request, int err, struct slice text)
{
    struct status_wait *wait = CONTAINER_OF(request, struct status_wait, request);
    if (err == 0) wait->tree = json_loadb(text.data, text.len, 0, NULL);
    task_wake(wait->task, err);
}

json_t *db_node_status(struct task *task, unsigned number)
{
    struct status_wait wait = {
        .request = {.node = number, .deadline_ms = DB_STATUS_MS, .done = status_received},
        .task = task};
    if (task->scheduler->stopped) return NULL;
    client_member_status(task->client, &wait.request);
    (void)task_wait(task);
    return db_json(task, wait.tree);
}

int64_t db_expiry_ms(struct task *task)
{
    const struct task_block *mark = task_mark(task);
    uint8_t numbers[NODES_MAX];
    unsigned count = task->scheduler->stopped ? 0 : client_members(task->client, numbers);
    const json_t *status = NULL;
    for (unsigned i = 0; i < count && json_object_get(status, "partitions") == NULL; i++) {
        task_free_since(task, mark);
        status = db_node_status(task, numbers[i]);
    }
    const json_t *limit = json_object_get(json_object_get(status, "clock"), "expiry_ms");
    int64_t now_ms = env_wall_ms(task->env), limit_ms = json_integer_value(limit);
    task_free_since(task, mark);
    return limit_ms == 0 || now_ms > limit_ms + SLACK_MS ? limit_ms : now_ms;
}

/* ---- sessions ---- */

struct session_list {
    json_t *by_key;
    bool answered, refused;
};

static void list_started(void *arg, const struct stream_head *head)
{
    (void)head;
    ((struct session_list *)arg)->answered = true;
}

static void list_ended(void *arg, int err)
{
    struct session_list *list = arg;
    (void)err;
    list->answered = list->refused = true;
}

static void list_session(void *arg, struct slice key, struct slice payload, bool present)
{
    struct session_list *list = arg;
    json_t *tree = present ? json_loadb(payload.data, payload.len, 0, NULL) : NULL;
    if (tree != NULL)
        json_object_setn_new_nocheck(list->by_key, key.data, key.len, tree);
    else
        json_object_deln(list->by_key, key.data, key.len);
}

static json_t *sorted_by_name(json_t *sessions)
{
    json_t *all = json_array();
    for (void *at = json_object_iter(sessions); at != NULL;
         at = json_object_iter_next(sessions, at)) {
        json_t *one = json_object_iter_value(at);
        size_t i = json_array_size(all);
        while (i > 0 && strcmp(json_member_text(json_array_get(all, i - 1), "name"),
                               json_member_text(one, "name")) > 0)
            i--;
        json_array_insert(all, i, one);
    }
    return all;
}

json_t *db_sessions(struct task *task, struct slice stream)
{
    static const struct tail_handlers HANDLERS = {
        .started = list_started, .session = list_session, .ended = list_ended};
    struct session_list list = {.by_key = db_json(task, json_object())};
    struct stream_head head;
    if (task->scheduler->stopped) return NULL;
    struct client_tail *tail = client_tail_open(task->client, stream, TAIL_HEADS,
                                                (struct tail_position){0}, true, &HANDLERS, &list);
    uint64_t end_ms = env_now_ms(task->env) + DB_STATUS_MS;
    int err = 0;
    while (!list.answered && err == 0)
        err = env_now_ms(task->env) < end_ms ? task_sleep(task, POLL_MS) : ERR_TIMEOUT;
    /* The node sends the sessions right after the subscription starts, but does not mark the end of
     * the list. Send one more request: when its response arrives, all the sessions have arrived
     * too. */
    bool listed = err == 0 && !list.refused && db_head(task, stream, &head) == 0;
    client_tail_close(tail);
    return listed ? db_json(task, sorted_by_name(list.by_key)) : NULL;
}

/* ---- streams ---- */

struct page_wait {
    struct client_changed request;
    struct task *task;
};

static void page_received(struct client_changed *request, int err)
{
    task_wake(CONTAINER_OF(request, struct page_wait, request)->task, err);
}

int db_changed(struct task *task, struct client_changed *walk,
               int (*each)(void *arg, struct slice stream, const struct stream_head *head),
               void *arg)
{
    const struct task_block *mark = task_mark(task);
    struct buf after = {0};
    int err = 0;
    buf_keep(&after, walk->after);
    for (bool more = true; more;) {
        struct page_wait wait = {.request = {.part = walk->part,
                                             .since = walk->since,
                                             .after = buf_bytes(&after),
                                             .limit_count = PAGE_STREAMS,
                                             .done = page_received},
                                 .task = task};
        struct client_changed *page = &wait.request;
        if (!task->scheduler->stopped) client_changed(task->client, page);
        err = task->scheduler->stopped ? ERR_CANCELED : task_wait(task);
        if (after.len == 0) {
            walk->index = page->index;
            walk->time_ms = page->time_ms;
        }
        struct reader r = reader_of(buf_bytes(&page->streams));
        while (err == 0 && reader_left(&r) > 0) {
            struct stream_head head;
            struct slice stream = read_slice(&r, STREAM_NAME_BYTES_MAX);
            stream_head_decode(&r, &head);
            buf_keep(&after, stream);
            if (r.failed) err = ERR_CORRUPT;
            if (err == 0 && each != NULL) err = each(arg, stream, &head);
            task_free_since(task, mark);
        }
        more = err == 0 && page->more;
        buf_free(&page->streams);
    }
    buf_free(&after);
    return err;
}
