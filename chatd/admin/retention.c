/* chatd/admin/retention.c -- see retention.h. */
#include "chatd/admin/retention.h"

#include "chatd/db/bulk/batch.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/partition_stream.h"
#include "log/base/bytes.h"

static const char *const RULE_KEYS[RETENTION_KINDS] = {KEEP_RULE GROUP_STREAM,
                                                       KEEP_RULE DIRECT_STREAM};

const char *retention_kind_name(enum retention_kind kind)
{
    static const char *const NAMES[] = {"groups", "direct chats", "chats"};
    return NAMES[kind];
}

static struct slice rule_stream(struct task *task, unsigned part)
{
    return partition_stream(client_partitions(task->client), (part_t)part, RULE_STREAMS,
                            task_alloc(task, PARTITION_STREAM_BYTES));
}

static int read_rule(struct task *task, unsigned part, enum retention_kind kind, uint64_t *ms)
{
    struct item_view item = {0};
    int err = db_get(task, rule_stream(task, part), slice_str(RULE_KEYS[kind]), &item);
    *ms = keep_number(item.value);
    return err;
}

int retention_default(struct task *task, enum retention_kind kind, uint64_t *ms, bool *partial)
{
    const struct task_block *mark = task_mark(task);
    int err = read_rule(task, 0, kind, ms);
    for (unsigned part = 1; part < client_partitions(task->client) && err == 0; part++) {
        uint64_t other;
        err = read_rule(task, part, kind, &other);
        if (other != *ms) *partial = true;
        if (other != 0 && (*ms == 0 || other < *ms)) *ms = other;
        task_free_since(task, mark);
    }
    return err;
}

int retention_default_of(struct task *task, struct slice chat, uint64_t *ms)
{
    enum chat_kind kind = chat_parse(chat, NULL, NULL);
    *ms = 0;
    if (kind == CHAT_INVALID) return 0;
    return read_rule(task, client_partition_of(task->client, chat),
                     kind == CHAT_DIRECT ? RETENTION_DIRECT : RETENTION_GROUPS, ms);
}

/* Read the fence before the source, so that the write fails if a newer policy was copied. */
static int try_copy(struct task *task, unsigned part, int64_t kind)
{
    struct db_txn *txn = db_txn(task, rule_stream(task, part));
    struct item_view fence, rule;
    int err = db_get(task, txn->txn.stream, slice_str(RULE_FENCE), &fence);
    db_if_version(txn, slice_str(RULE_FENCE), fence.version);
    db_set(txn, slice_str(RULE_FENCE), slice_str(VALUE_SET));
    for (unsigned i = 0; i < RETENTION_KINDS && err == 0; i++) {
        if (kind != RETENTION_KINDS && kind != i) continue;
        err = db_get(task, rule_stream(task, 0), slice_str(RULE_KEYS[i]), &rule);
        db_set_or_drop(txn, slice_str(RULE_KEYS[i]), rule.value);
    }
    return err != 0 ? err : sync_commit(txn);
}

/* Partition 0 decides the policy. The subject is an enum retention_kind, in decimal. */
static int finish_default(struct task *task, const struct intent *intent)
{
    const struct task_block *mark = task_mark(task);
    int err = 0;
    for (unsigned part = 1; part < client_partitions(task->client) && err == 0; part++) {
        err = RETRY_CONFLICTS(task, try_copy(task, part, slice_integer(intent->subject)));
        task_free_since(task, mark);
    }
    return err;
}

const struct intent_kind RETENTION_INTENT = {"retention", .run = finish_default};

int retention_set_default(struct task *task, enum retention_kind kind, uint64_t days)
{
    const struct intent intent = {&RETENTION_INTENT, .subject = task_format(task, "%u", kind)};
    struct db_txn *txn = db_txn(task, rule_stream(task, 0));
    for (unsigned i = 0; i < RETENTION_KINDS; i++)
        if (kind == RETENTION_KINDS || kind == i)
            db_set_or_drop(txn, slice_str(RULE_KEYS[i]), keep_value(task, days * DAY_MS));
    intent_record(txn, intent);
    int err = sync_commit(txn);
    return err != 0 ? err : intent_finish(txn, intent);
}

struct slice retention_default_text(struct task *task, enum retention_kind kind, uint64_t days)
{
    struct slice period =
        retention_text(task, (struct retention){.days = days, .forever = days == 0});
    return task_format(task, "%s keep: %s", retention_kind_name(kind), (const char *)period.data);
}

void retention_put(struct db_txn *txn, struct retention policy)
{
    /* Store "forever" as an explicit "0", because a missing attribute would select the
     * organization's default. */
    db_set_or_drop(txn, slice_str(KEEP_MS),
                   policy.forever ? slice_str("0") : keep_value(txn->task, policy.days * DAY_MS));
    db_set_or_drop(txn, slice_str(KEEP_BYTES), keep_value(txn->task, policy.bytes));
}

struct slice retention_text(struct task *task, struct retention policy)
{
    struct buf *text = task_buf(task);
    if (policy.days > 0)
        buf_printf(text, "%" PRIu64 " day%s", policy.days, policy.days == 1 ? "" : "s");
    if (policy.bytes > 0)
        buf_printf(text, "%s%" PRIu64 " byte%s", text->len > 0 ? " " : "", policy.bytes,
                   policy.bytes == 1 ? "" : "s");
    if (text->len == 0) buf_str(text, policy.forever ? "forever" : "as all chats");
    return task_copy(task, buf_bytes(text));
}
