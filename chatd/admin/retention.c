/* chatd/admin/retention.c -- see retention.h. */
#include "chatd/admin/retention.h"

#include "chatd/db/audit.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/cluster.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/life_cycle/hidden.h"
#include "chatd/db/partition_stream.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum { UNDOS_MAX = 8, POLICY_KEYS_MAX = 16 };

static const char *const RULE_KEYS[RETENTION_KINDS] = {KEEP_RULE GROUP_STREAM,
                                                       KEEP_RULE DIRECT_STREAM};

static const char *const UNDO_KEYS[RETENTION_KINDS] = {KEEP_RULE_UNDO GROUP_STREAM,
                                                       KEEP_RULE_UNDO DIRECT_STREAM};

/* ---- the week to undo ---- */

bool retention_has_undo(struct task *task, struct slice stream)
{
    return client_level(task->client) >= LEVEL_UNDELETE &&
           (stream.len == 0 || chat_parse(stream, NULL, NULL) != CHAT_INVALID);
}

/* Round up, so that a limit of less than a day does not become 0, which means forever. */
static uint64_t days_of(uint64_t ms)
{
    return ms / DAY_MS + (ms % DAY_MS != 0);
}

static struct retention_undo latest_undo(struct task *task, struct slice list)
{
    struct retention_undo latest = {0};
    struct reader r = reader_of(list);
    for (struct keep_undo undo; keep_undo_next(&r, (uint64_t)env_wall_ms(task->env), &undo);) {
        bool own = undo.kind == KEEP_UNDO_OWN;
        if (undo.kind != KEEP_UNDO_NONE)
            latest = (struct retention_undo){
                (int64_t)undo.until_ms,
                {own ? days_of(undo.ms) : 0, undo.bytes, own && undo.ms == 0}};
    }
    return latest;
}

/* Whether `policy` is the one that the KEEP_UNDO value `list` would bring back. */
static bool is_undo(struct task *task, struct slice list, struct retention policy)
{
    struct retention_undo undo = latest_undo(task, list);
    return undo.until_ms != 0 && undo.policy.days == policy.days &&
           undo.policy.bytes == policy.bytes && undo.policy.forever == policy.forever;
}

/* Describe a new policy for the audit log. */
static struct slice change_text(struct task *task, struct retention policy, bool undoes, bool now)
{
    const char *flag = now ? " (--now)" : undoes ? " (--undo)" : "";
    return task_format(task, "%s%s", (const char *)retention_text(task, policy).data, flag);
}

/* A new value for KEEP_UNDO. */
struct undo_list {
    struct keep_undo policy; /* The one that is being set. */
    uint64_t trusted_ms;     /* A clock that has jumped ahead must not end a week. */
    struct keep_undo all[UNDOS_MAX + 1];
    unsigned count;
};

/* Add an earlier policy, unless the new one keeps all that it did. */
static void undo_add(struct undo_list *list, struct keep_undo undo)
{
    const struct keep_undo *policy = &list->policy;
    struct keep_undo *all = list->all;
    if (keep_longer(undo.ms, policy->ms) == policy->ms &&
        keep_longer(undo.bytes, policy->bytes) == policy->bytes)
        return;
    /* The chat is back on the default, but that has become shorter. */
    if (undo.kind == KEEP_UNDO_DEFAULT && policy->kind == undo.kind && policy->bytes == undo.bytes)
        undo.kind = KEEP_UNDO_NONE;
    all[list->count++] = undo;
    if (list->count <= UNDOS_MAX) return;
    /* Merge the oldest two, which can only delay a deletion. */
    if (all[0].until_ms < all[1].until_ms) all[0].until_ms = all[1].until_ms;
    all[0].ms = keep_longer(all[0].ms, all[1].ms);
    all[0].bytes = keep_longer(all[0].bytes, all[1].bytes);
    memmove(all + 1, all + 2, (--list->count - 1) * sizeof(*all));
}

/* Return the list for a change from the policy `old` to `policy`. `saved` is the list so far.
 * `inherited` is the default's list, if the chat stops following the default. */
static struct slice undo_value(struct task *task, struct keep_undo old, struct keep_undo policy,
                               struct slice saved, struct slice inherited)
{
    struct undo_list list = {policy, .trusted_ms = (uint64_t)db_expiry_ms(task)};
    struct keep_undo undo;
    for (struct reader r = reader_of(saved); keep_undo_next(&r, list.trusted_ms, &undo);)
        undo_add(&list, undo);
    for (struct reader r = reader_of(inherited); keep_undo_next(&r, list.trusted_ms, &undo);)
        undo_add(&list, (struct keep_undo){undo.until_ms, undo.ms, old.bytes, KEEP_UNDO_NONE});
    old.until_ms = (uint64_t)env_wall_ms(task->env) + UNDO_DAYS * (uint64_t)DAY_MS;
    undo_add(&list, old);
    struct buf *value = task_buf(task);
    for (unsigned i = 0; i < list.count; i++)
        keep_undo_put(value, list.all[i]);
    return buf_bytes(value);
}

/* ---- organization defaults ---- */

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

static enum retention_kind kind_of(struct slice chat)
{
    return chat_parse(chat, NULL, NULL) == CHAT_DIRECT ? RETENTION_DIRECT : RETENTION_GROUPS;
}

int retention_default_of(struct task *task, struct slice chat, uint64_t *ms)
{
    *ms = 0;
    if (chat_parse(chat, NULL, NULL) == CHAT_INVALID) return 0;
    return read_rule(task, client_partition_of(task->client, chat), kind_of(chat), ms);
}

static int read_rules(struct task *task, unsigned part, struct slice *rules)
{
    return db_list(task, rule_stream(task, part), slice_str(KEEP_RULE), POLICY_KEYS_MAX, rules);
}

static struct slice value_in(struct slice rows, const char *key)
{
    return find_item(rows, slice_str(key)).value;
}

int retention_default_undo(struct task *task, enum retention_kind kind, struct retention_undo *out)
{
    struct slice rules;
    int err = read_rules(task, 0, &rules);
    if (err == 0) *out = latest_undo(task, value_in(rules, UNDO_KEYS[kind]));
    return err;
}

/* Begin a change of the partition's rules, and read those of partition 0. The fence is read first,
 * so that the write fails if newer rules were written. */
static int rules_begin(struct task *task, unsigned part, struct db_txn **txn, struct slice *rules)
{
    struct item_view fence = {0};
    *txn = db_txn(task, rule_stream(task, part));
    int err = db_get(task, (*txn)->txn.stream, slice_str(RULE_FENCE), &fence);
    db_if_version(*txn, slice_str(RULE_FENCE), fence.version);
    db_set(*txn, slice_str(RULE_FENCE), slice_str(VALUE_SET));
    return err != 0 ? err : read_rules(task, 0, rules);
}

/* Hidden messages return only by a rule that the leader has read, so even "forever" is stored. */
static void rule_put(struct db_txn *txn, enum retention_kind kind, uint64_t ms, struct slice undo)
{
    bool is_explicit = ms == 0 && retention_has_undo(txn->task, slice_str(""));
    db_set_or_drop(txn, slice_str(RULE_KEYS[kind]),
                   is_explicit ? slice_str("0") : keep_value(txn->task, ms));
    db_set_or_drop(txn, slice_str(UNDO_KEYS[kind]), undo);
}

static int try_copy(struct task *task, unsigned part, int64_t kind)
{
    struct db_txn *txn;
    struct slice rules;
    int err = rules_begin(task, part, &txn, &rules);
    for (unsigned i = 0; i < RETENTION_KINDS && err == 0; i++)
        if (kind == RETENTION_KINDS || kind == i)
            rule_put(txn, i, keep_number(value_in(rules, RULE_KEYS[i])),
                     value_in(rules, UNDO_KEYS[i]));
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

static int try_set_default(struct task *task, enum retention_kind kind, uint64_t ms, bool now)
{
    struct intent intent = {&RETENTION_INTENT, .subject = task_format(task, "%u", kind)};
    struct db_txn *txn;
    struct slice rules, none = slice_str("");
    int err = rules_begin(task, 0, &txn, &rules);
    if (err != 0) return err;
    const struct retention policy = {.days = ms / DAY_MS, .forever = ms == 0};
    bool changes = false, undoes = true;
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        if (kind != RETENTION_KINDS && kind != i) continue;
        const struct keep_undo old = {.ms = keep_number(value_in(rules, RULE_KEYS[i]))};
        changes |= old.ms != ms || (now && value_in(rules, UNDO_KEYS[i]).len > 0);
        undoes &= is_undo(task, value_in(rules, UNDO_KEYS[i]), policy);
        rule_put(txn, i, ms,
                 now || !retention_has_undo(task, none)
                     ? none
                     : undo_value(task, old, (struct keep_undo){.ms = ms},
                                  value_in(rules, UNDO_KEYS[i]), none));
    }
    if (!changes) { /* Only complete an interrupted change. */
        audit_skip(task);
        intent.stream = txn->txn.stream;
        return intent_resume(task, intent);
    }
    struct audit *audit;
    struct slice how = task_format(task, "%s keep: %s", retention_kind_name(kind),
                                   (const char *)change_text(task, policy, undoes, now).data);
    intent_record(txn, intent);
    err = audit_open(task, "org.keep", none, how, &audit);
    if (err == 0) err = audit_close_attempt(audit, sync_commit(txn));
    return err != 0 ? err : intent_finish(txn, intent);
}

int retention_set_default(struct task *task, enum retention_kind kind, uint64_t days, bool now)
{
    return RETRY_CONFLICTS(task, try_set_default(task, kind, days * DAY_MS, now));
}

/* ---- per-stream policies ---- */

struct retention retention_of(struct slice ms, struct slice bytes)
{
    return (struct retention){days_of(keep_number(ms)), keep_number(bytes), slice_is(ms, "0")};
}

int retention_read(struct task *task, struct slice stream, struct retention *policy,
                   struct retention_undo *undo)
{
    struct store_query query = query_attributes(stream, slice_str(KEEP_PREFIX), POLICY_KEYS_MAX);
    int err = db_query(task, &query);
    if (err != 0) return err;
    struct slice own = buf_bytes(&query.rows);
    *policy = retention_of(value_in(own, KEEP_MS), value_in(own, KEEP_BYTES));
    if (undo != NULL) *undo = latest_undo(task, value_in(own, KEEP_UNDO));
    return 0;
}

static struct keep_undo limits_of(struct retention policy, uint64_t default_ms)
{
    bool own = policy.days > 0 || policy.forever;
    return (struct keep_undo){.ms = own ? policy.days * DAY_MS : default_ms,
                              .bytes = policy.bytes,
                              .kind = own ? KEEP_UNDO_OWN : KEEP_UNDO_DEFAULT};
}

/* Make `txn`, which gives its chat `policy`, save the chat's current policy for an undo. */
static int save_undo(struct db_txn *txn, struct retention policy)
{
    static const char *const READ[] = {KEEP_MS, KEEP_BYTES, KEEP_UNDO};
    struct task *task = txn->task;
    struct slice chat = txn->txn.stream, own, rules;
    int err = db_list(task, chat, slice_str(KEEP_PREFIX), POLICY_KEYS_MAX, &own);
    if (err == 0) err = read_rules(task, client_partition_of(task->client, chat), &rules);
    if (err != 0) return err;
    for (size_t i = 0; i < ARRAY_COUNT(READ); i++)
        db_if_version(txn, slice_str(READ[i]), find_item(own, slice_str(READ[i])).version);
    uint64_t default_ms = keep_number(value_in(rules, RULE_KEYS[kind_of(chat)]));
    struct keep_undo next = limits_of(policy, default_ms);
    struct keep_undo old =
        limits_of(retention_of(value_in(own, KEEP_MS), value_in(own, KEEP_BYTES)), default_ms);
    bool leaves_default = old.kind == KEEP_UNDO_DEFAULT && next.kind == KEEP_UNDO_OWN;
    db_set_or_drop(
        txn, slice_str(KEEP_UNDO),
        undo_value(task, old, next, value_in(own, KEEP_UNDO),
                   leaves_default ? value_in(rules, UNDO_KEYS[kind_of(chat)]) : slice_str("")));
    return 0;
}

static int try_set(struct task *task, struct slice stream, struct retention policy, bool now)
{
    struct db_txn *txn = db_txn(task, stream);
    retention_put(txn, policy);
    if (now) {
        db_drop(txn, slice_str(KEEP_UNDO));
        db_drop(txn, slice_str(KEEP_PAUSE));
    }
    struct item_view undo;
    bool unchanged;
    int err = db_changes_nothing(txn, &unchanged);
    if (unchanged) return audit_skip(task);
    if (err == 0) err = db_get(task, stream, slice_str(KEEP_UNDO), &undo);
    if (err == 0 && !now && retention_has_undo(task, stream)) err = save_undo(txn, policy);
    if (err != 0) return err;
    txn->decisive = true;
    return audit_commit(txn, "keep", stream,
                        change_text(task, policy, is_undo(task, undo.value, policy), now));
}

int retention_set(struct task *task, struct slice stream, struct retention policy, bool now)
{
    unsigned part = client_partition_of(task->client, stream);
    int err = 0;
    /* Writing the rule again makes the leader read it, and apply it to the chat at once. */
    if (policy.days == 0 && !policy.forever && retention_has_undo(task, stream))
        err = RETRY_CONFLICTS(task, try_copy(task, part, kind_of(stream)));
    return err != 0 ? err : RETRY_CONFLICTS(task, try_set(task, stream, policy, now));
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
