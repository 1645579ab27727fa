/* chatd/health/namespaces.c -- see namespaces.h. */
#include "chatd/health/namespaces.h"

#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>

#include "chatd/proto/json.h"
#include "chatd/streams/catalog.h"
#include "chatd/streams/lag.h"
#include "raft/program/ops.h"

enum {
    /* The pages that the large namespaces share in one run. Every namespace gets at least one. */
    RUN_PAGES = 8192 / LAG_PAGE_STREAMS,
    /* A stream can have 512 sessions. Beyond this many namespaces, only a lag that causes a warning
     * is published. */
    ALWAYS_PUBLISHED_MAX = 256,
};

static const char *const LAG_KEYS[LAG_KINDS] = {
    [LAG_MS] = "ms", [LAG_RECORDS] = "records", [LAG_MISSED] = "missed"};

/* ---- reading ---- */

/* Set `used` for the next namespaces from the iterator `at` on. Returns where to continue. That is
 * NULL at the end, and also after an error, because each further batch could time out as well. */
static void *read_used(struct task *task, json_t *namespaces, void *at)
{
    const struct task_block *mark = task_mark(task);
    struct store_query *queries = task_alloc(task, DB_PARALLEL_MAX * sizeof(*queries));
    json_t *batch[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX];
    size_t count = 0;
    for (; at != NULL && count < DB_PARALLEL_MAX; at = json_object_iter_next(namespaces, at)) {
        struct slice catalog = db_name(task, APP_STREAM, slice_str(json_object_iter_key(at)));
        queries[count] = query_attributes(catalog, slice_str(CATALOG_USED), 1);
        batch[count++] = json_object_iter_value(at);
    }
    db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        struct item_view used = find_item(buf_bytes(&queries[i].rows), slice_str(CATALOG_USED));
        if (errs[i] == 0 || errs[i] == ERR_NO_STREAM)
            json_object_set_new(batch[i], "used",
                                json_integer((json_int_t)keep_number(used.value)));
        else
            at = NULL;
    }
    task_free_since(task, mark);
    return at;
}

json_t *health_namespaces(struct task *task)
{
    json_t *namespaces = db_json(task, json_object());
    struct namespace *all;
    size_t count;
    if (namespace_list(task, &all, &count) != 0) return NULL;
    for (size_t i = 0; i < count; i++)
        if (!all[i].removed)
            json_object_set_new(namespaces, all[i].name,
                                json_pack("{s:I, s:I}", "quota", (json_int_t)all[i].quota,
                                          "lag_warning_ms", (json_int_t)all[i].lag_warning_ms));
    if (json_object_size(namespaces) == 0) return namespaces;
    for (void *at = json_object_iter(namespaces); at != NULL;)
        at = read_used(task, namespaces, at);
    const json_t *lags = db_sessions(task, slice_str(LAG_STREAM));
    for (size_t i = 0; i < json_array_size(lags); i++) {
        json_t *lag = json_array_get(lags, i);
        json_t *one = json_object_get(namespaces, json_member_text(lag, "name"));
        if (one != NULL) json_object_set(one, "lag", lag);
    }
    return namespaces;
}

void health_namespaces_metrics(json_t *namespaces, struct buf *text)
{
    static const struct {
        const char *name, *help, *path[3];
        uint64_t divisor;
    } ROWS[] = {
        {"chatd_namespace_used_bytes", "Space that counts toward the quota.", {"used"}, 1},
        {"chatd_namespace_quota_bytes", "The quota of a namespace.", {"quota"}, 1},
        {"chatd_consumer_lag_seconds",
         "Age of the oldest record that a consumer has not processed.",
         {"lag", "ms", "value"},
         1000},
        {"chatd_consumer_lag_records",
         "The most records that one consumer has yet to process.",
         {"lag", "records", "value"},
         1},
    };
    for (size_t i = 0; i < ARRAY_COUNT(ROWS); i++) {
        const char *name;
        const json_t *value;
        ops_metric(text, ROWS[i].name, "gauge", ROWS[i].help);
        json_object_foreach(namespaces, name, value)
        {
            char labels[NAMESPACE_BYTES_MAX + 16];
            snprintf(labels, sizeof(labels), "ns=\"%s\"", name);
            for (size_t k = 0; k < ARRAY_COUNT(ROWS[i].path) && ROWS[i].path[k] != NULL; k++)
                value = json_object_get(value, ROWS[i].path[k]);
            if (value != NULL)
                ops_value(text, ROWS[i].name, labels,
                          (uint64_t)json_integer_value(value) / ROWS[i].divisor);
        }
    }
}

/* ---- measuring ---- */

struct watched {
    UT_hash_handle hh;
    char name[NAMESPACE_BYTES_MAX + 1];
    struct lag_scan scan;
};

static struct watched *watch(struct lag_monitor *monitor, const char *name)
{
    struct watched *watched;
    HASH_FIND_STR(monitor->by_name, name, watched);
    if (watched != NULL) return watched;
    watched = mem_zero(sizeof(*watched));
    snprintf(watched->name, sizeof(watched->name), "%s", name);
    HASH_ADD_STR(monitor->by_name, name, watched);
    return watched;
}

static void withdraw(struct client *client, const struct watched *watched)
{
    client_release(client, slice_str(LAG_STREAM), slice_str(watched->name));
}

static void publish(struct client *client, const struct watched *watched)
{
    json_t *lag = json_pack("{s:s}", "name", watched->name);
    for (size_t kind = 0; kind < LAG_KINDS; kind++) {
        const struct lag_worst *worst = &watched->scan.worst[kind];
        json_object_set_new(lag, LAG_KEYS[kind],
                            json_pack("{s:I, s:s, s:s}", "value", (json_int_t)worst->value,
                                      "consumer", worst->consumer, "stream", worst->stream));
    }
    char *text = json_dumps(lag, JSON_COMPACT);
    CHECK(text != NULL);
    client_claim(client, slice_str(LAG_STREAM), slice_str(watched->name), slice_str(text));
    free(text);
    json_decref(lag);
}

static void remember(struct watched *watched, const json_t *lag)
{
    for (size_t kind = 0; kind < LAG_KINDS && lag != NULL; kind++) {
        struct lag_worst *worst = &watched->scan.worst[kind];
        const json_t *one = json_object_get(lag, LAG_KEYS[kind]);
        worst->value = (uint64_t)json_integer_value(json_object_get(one, "value"));
        snprintf(worst->consumer, sizeof(worst->consumer), "%s", json_member_text(one, "consumer"));
        snprintf(worst->stream, sizeof(worst->stream), "%s", json_member_text(one, "stream"));
    }
}

static bool causes_warning(const struct lag_scan *scan, const json_t *namespace)
{
    uint64_t limit_ms = (uint64_t)json_integer_value(json_object_get(namespace, "lag_warning_ms"));
    return limit_ms != 0 &&
           (scan->worst[LAG_MS].value > limit_ms || scan->worst[LAG_MISSED].value > 0);
}

void lag_monitor_run(struct task *task, struct lag_monitor *monitor, json_t *namespaces,
                     bool measures)
{
    const char *name;
    const json_t *one;
    struct watched *watched, *next;
    size_t place = 0, large_count = 0;
    json_object_foreach(namespaces, name, one)
    {
        watched = watch(monitor, name);
        remember(watched, json_object_get(one, "lag"));
        large_count += watched->scan.large;
    }
    size_t share = large_count == 0 || large_count > RUN_PAGES ? 1 : RUN_PAGES / large_count;
    HASH_ITER(hh, monitor->by_name, watched, next)
    {
        one = json_object_get(namespaces, watched->name);
        bool wanted = measures && one != NULL;
        /* After an error, the previous result stays published. */
        int err = wanted ? lag_scan_continue(task, slice_str(watched->name),
                                             watched->scan.large ? share : 1, &watched->scan)
                         : 0;
        if (task->scheduler->stopped) return;
        if (err != 0) continue;
        if (wanted && (place++ < ALWAYS_PUBLISHED_MAX || causes_warning(&watched->scan, one)))
            publish(task->client, watched);
        else
            withdraw(task->client, watched);
        if (one != NULL) continue;
        HASH_DEL(monitor->by_name, watched);
        free(watched);
    }
}

void lag_monitor_close(struct lag_monitor *monitor)
{
    struct watched *watched = monitor->by_name, *next;
    HASH_CLEAR(hh, monitor->by_name);
    for (; watched != NULL; watched = next) {
        next = watched->hh.next;
        free(watched);
    }
}
