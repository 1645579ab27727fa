/* chatd/health/facts.c -- see facts.h. */
#include "chatd/health/facts.h"

#include <stdlib.h>

#include "chatd/health/namespaces.h"
#include "chatd/health/records.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"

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
    facts->front_ends = db_sessions(task, slice_str(HEALTH_STREAM));
    facts->jobs = read_own(task, RECORD_JOB);
    facts->search = db_sessions(task, slice_str(SEARCH_STREAM));
    facts->namespaces = health_namespaces(task);
}

/* Shrink a node's status by removing the partitions that the node does not host. In a large
 * cluster, they make up most of the status. */
static json_t *without_vacant_partitions(json_t *status)
{
    json_t *parts = json_object_get(status, "partitions");
    for (size_t i = json_array_size(parts); i-- > 0;)
        if (health_number(json_array_get(parts, i), "id") == 0) json_array_remove(parts, i);
    json_object_del(status, "nodes");
    json_object_del(json_object_get(status, "map"), "placed");
    return status;
}

struct health_facts *health_read_nodes(struct task *task)
{
    struct health_facts *facts = task_alloc(task, sizeof(*facts));
    uint8_t numbers[NODES_MAX];
    facts->nodes_count = task->scheduler->stopped ? 0 : client_members(task->client, numbers);
    for (unsigned i = 0; i < facts->nodes_count; i++)
        facts->nodes[i] = (struct health_node){
            numbers[i], without_vacant_partitions(db_node_status(task, numbers[i]))};
    facts->now_ms = env_wall_ms(task->env);
    return facts;
}

struct health_facts *health_read(struct task *task)
{
    struct health_facts *facts = health_read_nodes(task);
    health_read_stored(task, facts);
    return facts;
}
