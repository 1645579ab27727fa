/* chatd/admin/expiry.c -- see expiry.h. */
#include "chatd/admin/expiry.h"

#include "chatd/db/cluster.h"
#include "log/stream/times.h"

enum { PAGE_RECORDS = 500, POLICY_KEYS_MAX = 16 };

static int count_older(struct task *task, struct slice stream, uint64_t keep_ms, bool with_hidden,
                       uint64_t *count)
{
    uint64_t now_ms = (uint64_t)env_wall_ms(task->env);
    *count = 0;
    if (keep_ms == 0 || keep_ms >= now_ms) return 0;
    struct store_query query = query_page(STORE_RECORDS_AT, stream, 1);
    query.from = now_ms - keep_ms;
    query.with_hidden = with_hidden;
    /* The original timestamps of imported records, which determine when those records expire. */
    struct item_view imported;
    int err = db_query(task, &query);
    if (err == 0) err = db_get(task, stream, slice_str(KEEP_TIMES), &imported);
    if (err != 0) return err;
    struct reader rows = reader_of(buf_bytes(&query.rows));
    struct record_view kept = {.seq = query.head.last + 1};
    if (query.rows_count > 0) record_decode(&rows, &kept);
    seq_t first = keep_time_first(imported.value, now_ms - keep_ms);
    if (first < kept.seq) first = kept.seq;
    if (first > query.head.first) *count = first - query.head.first;
    return 0;
}

/* Count the records that a size limit of `bytes` would delete, by reading backward from the newest
 * record until the limit is reached. This is an estimate, because the nodes keep up to 1/16 more
 * than the limit. */
static int count_over_size(struct task *task, struct slice stream, uint64_t bytes, bool with_hidden,
                           uint64_t *count)
{
    const struct task_block *mark = task_mark(task);
    for (seq_t from = 0;; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_RECORDS, stream, PAGE_RECORDS);
        query.from = from;
        query.backwards = true;
        query.with_hidden = with_hidden;
        int err = db_query(task, &query);
        if (err != 0) return err;
        struct reader rows = reader_of(buf_bytes(&query.rows));
        struct record_view record = {0};
        while (reader_left(&rows) > 0 && bytes > 0) {
            size_t before = reader_left(&rows);
            record_decode(&rows, &record);
            if (rows.failed) return ERR_CORRUPT;
            size_t size = before - reader_left(&rows);
            bytes -= size < bytes ? size : bytes;
        }
        *count = record.seq > query.head.first ? record.seq - query.head.first : 0;
        if (bytes == 0 || *count == 0) return 0;
        from = record.seq - 1;
    }
}

static void add(struct expiry_count *total, uint64_t count)
{
    total->records += count;
    total->chats += count > 0;
}

struct chat_walk {
    struct task *task;
    enum retention_kind kind;
    uint64_t keep_ms, end_ms;
    bool with_hidden;
    struct expiry_count *total;
};

static int count_chat(void *arg, struct slice chat, const struct stream_head *head)
{
    const struct chat_walk *walk = arg;
    enum chat_kind kind = chat_parse(chat, NULL, NULL);
    struct slice own;
    uint64_t count;
    walk->total->partial = env_now_ms(walk->task->env) >= walk->end_ms;
    if (walk->total->partial) return ERR_CANCELED;
    if (kind == CHAT_INVALID || (head->first > head->last && !walk->with_hidden) ||
        walk->kind == (kind == CHAT_DIRECT ? RETENTION_GROUPS : RETENTION_DIRECT))
        return 0;
    int err = count_older(walk->task, chat, walk->keep_ms, walk->with_hidden, &count);
    if (err != 0 || count == 0) return err;
    err = db_list(walk->task, chat, slice_str(KEEP_PREFIX), POLICY_KEYS_MAX, &own);
    if (err == 0 && find_item(own, slice_str(KEEP_MS)).version == 0 &&
        find_item(own, slice_str(KEEP_HOLD)).version == 0)
        add(walk->total, count);
    return err;
}

int expiry_of_default(struct task *task, enum retention_kind kind, uint64_t days, bool with_hidden,
                      uint64_t limit_ms, struct expiry_count *out)
{
    struct chat_walk walk = {task,        kind, days * DAY_MS, env_now_ms(task->env) + limit_ms,
                             with_hidden, out};
    int err = 0;
    for (unsigned part = 0; days > 0 && err == 0 && part < client_partitions(task->client); part++)
        err = db_changed(task, &(struct client_changed){.part = (part_t)part}, count_chat, &walk);
    return out->partial ? 0 : err;
}

int expiry_of_policy(struct task *task, struct slice stream, struct retention policy,
                     bool with_hidden, struct expiry_count *out)
{
    uint64_t keep_ms = policy.days * DAY_MS, older = 0, beyond = 0;
    int err = keep_ms == 0 && !policy.forever ? retention_default_of(task, stream, &keep_ms) : 0;
    if (err == 0) err = count_older(task, stream, keep_ms, with_hidden, &older);
    if (err == 0 && policy.bytes > 0)
        err = count_over_size(task, stream, policy.bytes, with_hidden, &beyond);
    add(out, older > beyond ? older : beyond);
    return err;
}
