/* chatd/db/search/control.c -- see control.h. */
#include "chatd/db/search/control.h"

#include "chatd/proto/json.h"

int rebuild_request_read(struct task *task, struct rebuild_request *out)
{
    struct item_view item;
    int err = db_get(task, slice_str(SEARCH_STREAM), slice_str(SEARCH_REBUILD), &item);
    if (err != 0) return err;
    const json_t *tree = db_json(task, json_loadb(item.value.data, item.value.len, 0, NULL));
    *out = (struct rebuild_request){
        .number = (int)json_integer_value(json_object_get(tree, "number")),
        .opensearch = json_is_text(json_object_get(tree, "engine"), search_engine_name(true)),
        .cancel = json_is_true(json_object_get(tree, "cancel")),
        .version = item.version};
    return 0;
}

int rebuild_request_write(struct task *task, const struct rebuild_request *request)
{
    struct db_txn *txn = db_txn(task, slice_str(SEARCH_STREAM));
    db_if_version(txn, slice_str(SEARCH_REBUILD), request->version);
    db_set(
        txn, slice_str(SEARCH_REBUILD),
        task_format(task, "{\"number\":%d,\"engine\":\"%s\",\"cancel\":%s}", request->number,
                    search_engine_name(request->opensearch), request->cancel ? "true" : "false"));
    return db_commit(txn);
}
