/* chatd/health/facts.c -- see facts.h. */
#include "chatd/health/facts.h"

#include <stdlib.h>

#include "chatd/db/outbox/queue.h"
#include "chatd/health/namespaces.h"
#include "chatd/health/records.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "raft/client/choice.h"
#include "raft/client/restored.h"

enum { REPORTS_MAX = 32 };

/* ---- reports ---- */

static struct slice report_key(struct task *task, const char *kind)
{
    return db_name(task, HEALTH_REPORT, slice_str(kind));
}

static json_t *parse_report(struct task *task, struct slice value, bool expires)
{
    json_t *report =
        value.len == 0 ? NULL : db_json(task, json_loadb(value.data, value.len, 0, NULL));
    int64_t age_ms = env_wall_ms(task->env) - health_number(report, "time_ms");
    /* Ignore reports with another cluster's id, which a restored cluster inherits from its
     * backup. */
    bool own = (uint64_t)health_number(report, "cluster") == client_cluster(task->client);
    return own && (!expires || llabs(age_ms) < REPORT_LIFE_MS) ? report : NULL;
}

int health_report(struct task *task, const char *kind, json_t *report)
{
    json_object_set_new(db_json(task, report), "time_ms", json_integer(env_wall_ms(task->env)));
    json_object_set_new(report, "cluster", json_integer((json_int_t)client_cluster(task->client)));
    char *text = json_dumps(report, JSON_COMPACT);
    CHECK(text != NULL);
    task_defer(task, free, text);
    struct db_txn *txn = db_txn(task, slice_str(HEALTH_STREAM));
    db_set(txn, report_key(task, kind), slice_str(text));
    return db_commit(txn);
}

int health_report_read(struct task *task, const char *kind, json_t **report)
{
    struct item_view item = {0};
    int err = db_get(task, slice_str(HEALTH_STREAM), report_key(task, kind), &item);
    /* A report of backup damage does not expire here. The next backup must see the report in order
     * to repair the damage, even after a long downtime or with a wrong clock. */
    *report = parse_report(task, item.value, strcmp(kind, REPORT_BACKUP_DAMAGED) != 0);
    return err;
}

int health_report_clear(struct task *task, const char *kind)
{
    json_t *report;
    int err = health_report_read(task, kind, &report);
    if (err != 0 || report == NULL) return err;
    struct db_txn *txn = db_txn(task, slice_str(HEALTH_STREAM));
    db_drop(txn, report_key(task, kind));
    return db_commit(txn);
}

/* ---- collecting struct health_facts ---- */

/* Read the records of one kind, without those that are tied to another cluster. */
static json_t *read_own(struct task *task, const char *kind)
{
    json_t *all = records_read(task, HEALTH_STREAM, kind), *record;
    const char *name;
    void *next;
    json_object_foreach_safe(all, next, name, record)
    {
        uint64_t cluster = (uint64_t)health_number(record, "cluster");
        if (cluster != 0 && cluster != client_cluster(task->client)) json_object_del(all, name);
    }
    return all;
}

static json_t *read_outbox(struct task *task)
{
    enum { ENTRIES_MAX = 4 * OUTBOX_PAGE };
    json_t *oldest = db_json(task, json_object());
    struct db_scan *scan = outbox_scan(task);
    struct outbox_entry entry;
    struct item_view item;
    int64_t since_ms = INT64_MAX;
    for (unsigned i = 0; i < ENTRIES_MAX && db_next_item(scan, &item); i++) {
        /* An entry without a failed attempt is old only because of a downtime or a restore. */
        if (!outbox_decode(&item, &entry) || entry.attempts < 2 || entry.since_ms >= since_ms)
            continue;
        since_ms = entry.since_ms;
        json_object_set_new(oldest, "change", json_stringn(entry.key.data, entry.key.len));
        json_object_set_new(oldest, "since_ms", json_integer(since_ms));
    }
    return scan->err == 0 ? oldest : NULL;
}

void health_read_stored(struct task *task, struct health_facts *facts)
{
    struct slice rows, kind;
    struct item_view verified;
    if (db_list(task, slice_str(HEALTH_STREAM), slice_str(HEALTH_REPORT), REPORTS_MAX, &rows) !=
            0 ||
        db_get(task, slice_str(CLUSTER_STREAM), slice_str(CLUSTER_BACKUP), &verified) != 0)
        return;
    if (verified.value.len == sizeof(uint64_t))
        facts->verified_ms = (int64_t)get_u64(verified.value.data);
    facts->reports = db_json(task, json_object());
    for (struct item_view item; next_item(&rows, &item);) {
        json_t *report = parse_report(task, item.value, true);
        if (report != NULL && key_strip(item.key, HEALTH_REPORT, &kind))
            json_object_setn(facts->reports, kind.data, kind.len, report);
    }
    if (client_level(task->client) < LEVEL_MAX) {
        const json_t *records = records_read(task, HEALTH_STREAM, RECORD_UPGRADE);
        if (records == NULL) return;
        facts->upgrade = json_object_get(records, UPGRADE_WAITING);
    }
    facts->front_ends = db_sessions(task, slice_str(HEALTH_STREAM));
    facts->jobs = read_own(task, RECORD_JOB);
    facts->known_front_ends = read_own(task, RECORD_FRONT_END);
    facts->buckets = read_own(task, RECORD_BUCKET);
    facts->trials = read_own(task, RECORD_TRIAL);
    facts->indexes = records_read(task, SEARCH_STREAM, SEARCH_INDEXES);
    facts->index_keys = db_sessions(task, slice_str(INDEX_STREAM));
    facts->search = db_sessions(task, slice_str(SEARCH_STREAM));
    facts->outbox = read_outbox(task);
    facts->namespaces = health_namespaces(task);
}

struct status_poll {
    struct client_status request;
    struct task *task;
    json_t *status;
    int err;
};

static void status_received(struct client_status *request, int err, struct slice text)
{
    struct status_poll *poll = CONTAINER_OF(request, struct status_poll, request);
    poll->err =
        err == ERR_INVAL ? ERR_CONNECT : err; /* The client has no connection to the node. */
    if (err == 0) poll->status = db_json(poll->task, json_loadb(text.data, text.len, 0, NULL));
    /* In a large cluster, the partitions that the node does not host are most of its status. */
    json_t *parts = json_object_get(poll->status, "partitions");
    for (size_t i = 0; i < json_array_size(parts); i++)
        if (json_object_get(json_array_get(parts, i), "term") == NULL)
            json_array_set(parts, i, json_null());
    task_wake(poll->task, 0);
}

static const struct identity *newest_map(struct task *task, const struct health_facts *facts)
{
    struct identity *map = task_alloc(task, sizeof(*map));
    const json_t *newest = NULL;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const json_t *own = json_object_get(facts->nodes[i].status, "map");
        if (newest == NULL || health_map_version(own) > health_map_version(newest)) newest = own;
    }
    char why[256], *text = json_dumps(newest, JSON_COMPACT);
    if (text != NULL) (void)!identity_parse_map(slice_str(text), map, why, sizeof(why));
    free(text);
    return map;
}

/* All nodes are polled at once, so that they describe the same moment, and dead nodes cost only one
 * timeout. */
struct health_facts *health_read_nodes(struct task *task)
{
    struct health_facts *facts = task_alloc(task, sizeof(*facts));
    struct status_poll *polls = task_alloc(task, NODES_MAX * sizeof(*polls));
    uint8_t numbers[NODES_MAX];
    unsigned count = task->scheduler->stopped ? 0 : client_members(task->client, numbers);
    facts->superseded = !task->scheduler->stopped && client_is_superseded(task->client);
    facts->restoring = count > 0 && client_restore_pending(task->client);
    for (unsigned i = 0; i < count; i++) {
        polls[i] = (struct status_poll){
            {.node = numbers[i], .deadline_ms = DB_STATUS_MS, .done = status_received},
            .task = task};
        client_member_status(task->client, &polls[i].request);
    }
    if (count > 0) (void)task_wait_all(task, count);
    for (unsigned i = 0; i < count; i++)
        facts->nodes[i] = (struct health_node){numbers[i], polls[i].status, .err = polls[i].err};
    facts->nodes_count = count;
    facts->now_ms = env_wall_ms(task->env);
    facts->map = newest_map(task, facts);
    health_index_nodes(facts);
    for (unsigned i = 0; i < count; i++)
        facts->nodes[i].moved =
            health_flag(polls[i].status, "moved") && !facts->connected[numbers[i]];
    return facts;
}

struct health_facts *health_read(struct task *task)
{
    struct health_facts *facts = health_read_nodes(task);
    health_read_stored(task, facts);
    return facts;
}
