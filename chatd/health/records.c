/* chatd/health/records.c -- see records.h. */
#include "chatd/health/records.h"

#include <stdlib.h>

#include "chatd/proto/json.h"

json_t *records_read(struct task *task, const char *stream, const char *prefix)
{
    json_t *all = db_json(task, json_object());
    struct db_scan *scan =
        db_scan(task, query_attributes(slice_str(stream), slice_str(prefix), HEALTH_RECORDS_MAX));
    struct item_view item;
    /* Concurrent writers can exceed the limit slightly. */
    for (unsigned i = 0; i < 2 * HEALTH_RECORDS_MAX && db_next_item(scan, &item); i++) {
        struct slice name = slice_from(item.key, strlen(prefix));
        json_object_setn_new(all, name.data, name.len,
                             json_loadb(item.value.data, item.value.len, 0, NULL));
    }
    return scan->err == 0 ? all : NULL;
}

static int store(struct task *task, const char *stream, const char *prefix, const char *name,
                 const json_t *record)
{
    char *text = record == NULL ? NULL : json_dumps(record, JSON_COMPACT);
    task_defer(task, free, text);
    struct db_txn *txn = db_txn(task, slice_str(stream));
    db_set_or_drop(txn, db_name(task, prefix, slice_str(name)),
                   slice_str(text == NULL ? "" : text));
    return db_commit(txn);
}

int record_write(struct task *task, const char *kind, const char *name, const json_t *record)
{
    if (task->scheduler->stopped) return ERR_CANCELED;
    const json_t *all = records_read(task, HEALTH_STREAM, kind);
    if (all == NULL) return ERR_NO_LEADER;
    const json_t *old = json_object_get(all, name);
    if (old == record || json_equal(old, record)) return 0;
    if (old == NULL && json_object_size(all) >= HEALTH_RECORDS_MAX) return ERR_TOO_BIG;
    return store(task, HEALTH_STREAM, kind, name, record);
}

/* An index that a front-end maintains is skipped, because forgetting it would start a rebuild. */
static int forget_index(struct task *task, const char *name)
{
    json_t *all = records_read(task, SEARCH_STREAM, SEARCH_INDEXES), *catalog;
    const json_t *fronts = db_sessions(task, slice_str(SEARCH_STREAM));
    const char *key;
    int err = ERR_NOT_FOUND;
    if (all == NULL || fronts == NULL) return ERR_NO_LEADER;
    for (size_t i = 0; i < json_array_size(fronts); i++)
        if (json_object_get(json_object_get(json_array_get(fronts, i), "current"), name) != NULL)
            return ERR_NOT_FOUND;
    json_object_foreach(all, key, catalog)
    {
        bool serving = json_is_text(json_object_get(catalog, "serving"), name);
        if (!serving && !json_is_text(json_object_get(catalog, "building"), name)) continue;
        bool last = json_member_slice(catalog, serving ? "building" : "serving").len == 0;
        json_object_del(catalog, serving ? "serving" : "building");
        err = store(task, SEARCH_STREAM, SEARCH_INDEXES, key, last ? NULL : catalog);
        if (err != 0) break;
    }
    return err;
}

int record_forget(struct task *task, const char *name)
{
    static const char *const KINDS[] = {RECORD_JOB, RECORD_FRONT_END, RECORD_BUCKET};
    if (name[0] == '\0') return ERR_NOT_FOUND;
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++) {
        const json_t *all = records_read(task, HEALTH_STREAM, KINDS[i]);
        if (all == NULL) return ERR_NO_LEADER;
        if (json_object_get(all, name) != NULL)
            return store(task, HEALTH_STREAM, KINDS[i], name, NULL);
    }
    return forget_index(task, name);
}
