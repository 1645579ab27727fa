/* chatd/db/search/leftovers.c -- see leftovers.h. */
#include "chatd/db/search/leftovers.h"

#include "chatd/proto/json.h"
#include "chatd/proto/out.h"

enum { ATTRIBUTES_MAX = 128 };

int leftovers_read(struct task *task, struct slice *rows)
{
    return db_list(task, slice_str(SEARCH_STREAM), slice_str(SEARCH_INDEXES), ATTRIBUTES_MAX, rows);
}

bool leftovers_same_server(const struct opensearch_settings *settings, const char *server)
{
    for (size_t i = 0; i < settings->urls_count; i++)
        if (strcmp(settings->urls[i], server) == 0) return true;
    return server[0] == '\0';
}

int leftovers_add(struct task *task, struct slice rows, const char *index, const char *server)
{
    struct slice key = db_name(task, SEARCH_INDEXES, slice_str(index));
    unsigned count = 0;
    if (task->scheduler->stopped) return 0;
    for (struct item_view item; next_item(&rows, &item);)
        if (slice_equal(item.key, key) || ++count == ATTRIBUTES_MAX) return 0;
    struct buf *value = task_buf(task);
    out_object(value);
    out_key_string(value, "serving", slice_str(index));
    out_key_string(value, "server", slice_str(server));
    out_object_end(value);
    struct db_txn *txn = db_txn(task, slice_str(SEARCH_STREAM));
    db_set(txn, key, buf_bytes(value));
    return db_commit(txn);
}

int leftovers_drop(struct task *task, const struct item_view *item)
{
    struct db_txn *txn = db_txn(task, slice_str(SEARCH_STREAM));
    db_if_version(txn, item->key, item->version);
    db_drop(txn, item->key);
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

int leftovers_prune(struct task *task, struct slice rows,
                    const struct opensearch_settings *settings, const char *family,
                    const json_t *listed)
{
    const char *prefix = task_format(task, SEARCH_INDEXES "%s-", opensearch_prefix(settings)).data;
    for (struct item_view item; next_item(&rows, &item);) {
        const json_t *catalog = db_json(task, json_loadb(item.value.data, item.value.len, 0, NULL));
        if (!slice_starts(item.key, prefix) ||
            slice_is(slice_from(item.key, strlen(SEARCH_INDEXES)), family) ||
            !leftovers_same_server(settings, json_member_text(catalog, "server")) ||
            json_object_get(listed, json_member_text(catalog, "serving")) != NULL ||
            json_object_get(listed, json_member_text(catalog, "building")) != NULL)
            continue;
        int err = leftovers_drop(task, &item);
        if (err != 0) return err;
    }
    return 0;
}
