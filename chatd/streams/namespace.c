/* chatd/streams/namespace.c -- see namespace.h. */
#include "chatd/streams/namespace.h"

#include "chatd/db/cluster.h"
#include "chatd/streams/catalog.h"
#include "log/base/bytes.h"

enum { PAGE_ROWS = 1000 };

bool namespace_name_valid(struct slice name)
{
    const char *text = name.data;
    if (name.len == 0 || name.len > NAMESPACE_BYTES_MAX || !is_alnum(text[0])) return false;
    for (const char *c = text; c < text + name.len; c++)
        if ((*c < 'a' || *c > 'z') && !is_digit(*c) && *c != '-' && *c != '_') return false;
    return true;
}

bool namespace_parse_token(struct slice token, struct namespace *out)
{
    struct slice secret;
    if (!slice_after(token, NAMESPACE_TOKEN_START, &secret)) return false;
    struct slice name = slice_split(&secret, '.');
    if (!namespace_name_valid(name) || secret.len != SECRET_BYTES) return false;
    *out = (struct namespace){0};
    memcpy(out->name, name.data, name.len);
    secret_hash(secret, out->token_hash);
    return true;
}

/* ---- reading ---- */

struct store_query namespace_query(struct slice name, struct buf *picks)
{
    static const char *const KEYS[] = {NAMESPACE_QUOTA, NAMESPACE_TOKEN, NAMESPACE_UNTHROTTLED,
                                       NAMESPACE_REMOVED, NAMESPACE_KEY_TTL};
    for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++)
        pick_attribute(picks, KEY(KEYS[i], name));
    struct store_query query =
        query_page(STORE_ITEMS, slice_str(NAMESPACES_STREAM), ARRAY_COUNT(KEYS));
    query.picks = buf_bytes(picks);
    return query;
}

bool namespace_apply(struct namespace *namespace, const struct item_view *item)
{
    struct slice name = slice_str(namespace->name);
    if (slice_equal(item->key, KEY(NAMESPACE_TOKEN, name))) {
        namespace->token_hash[0] = '\0';
        if (item->value.len == SECRET_HASH_BYTES)
            memcpy(namespace->token_hash, item->value.data, SECRET_HASH_BYTES);
    } else if (slice_equal(item->key, KEY(NAMESPACE_QUOTA, name))) {
        namespace->quota = keep_number(item->value);
    } else if (slice_equal(item->key, KEY(NAMESPACE_KEY_TTL, name))) {
        namespace->key_ttl_ms = keep_number(item->value);
    } else if (slice_equal(item->key, KEY(NAMESPACE_UNTHROTTLED, name))) {
        namespace->unthrottled = !item->dropped;
    } else if (slice_equal(item->key, KEY(NAMESPACE_REMOVED, name))) {
        namespace->removed = !item->dropped;
    } else {
        return false;
    }
    return true;
}

int namespace_get(struct task *task, struct slice name, struct namespace *out)
{
    *out = (struct namespace){0};
    if (!namespace_name_valid(name)) return ERR_NOT_FOUND;
    memcpy(out->name, name.data, name.len);
    struct store_query query = namespace_query(name, task_buf(task));
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_NO_STREAM ? ERR_NOT_FOUND : err;
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);)
        (void)namespace_apply(out, &item);
    return out->quota == 0 || out->removed ? ERR_NOT_FOUND : 0;
}

int namespace_list(struct task *task, struct namespace **out, size_t *count)
{
    struct buf *all = task_buf(task);
    struct db_scan *scan = db_scan(task, query_attributes(slice_str(NAMESPACES_STREAM),
                                                          slice_str(NAMESPACE_QUOTA), PAGE_ROWS));
    for (struct item_view item; db_next_item(scan, &item);) {
        struct namespace one;
        int err = namespace_get(task, slice_from(item.key, strlen(NAMESPACE_QUOTA)), &one);
        if (err != 0 && err != ERR_NOT_FOUND) return err;
        buf_put(all, &one, sizeof(one));
    }
    *out = (void *)all->data;
    *count = all->len / sizeof(**out);
    return scan->err;
}

/* ---- changing ---- */

static void put_new_token(struct db_txn *txn, struct namespace_change *change)
{
    char secret[SECRET_BYTES + 1], hash[SECRET_HASH_BYTES + 1];
    secret_make(secret);
    secret_hash(slice_str(secret), hash);
    change->token = task_format(txn->task, NAMESPACE_TOKEN_START "%.*s.%s", (int)change->name.len,
                                (const char *)change->name.data, secret);
    db_set(txn, db_name(txn->task, NAMESPACE_TOKEN, change->name),
           task_copy(txn->task, slice_str(hash)));
}

static void put_duration(struct db_txn *txn, struct slice key, int64_t ms)
{
    if (ms != 0) db_set(txn, key, decimal_value(txn->task, ms > 0 ? (uint64_t)ms : 0));
}

int namespace_change(struct task *task, struct namespace_change *change)
{
    CHECK(!change->create || change->quota > 0);
    unsigned level = change->key_ttl_ms != 0 ? LEVEL_KEY_EXPIRY : LEVEL_NAMESPACES;
    if (client_level(task->client) < level) return ERR_LEVEL;
    struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
    struct slice quota = db_name(task, NAMESPACE_QUOTA, change->name);
    db_if_absent(txn, db_name(task, NAMESPACE_REMOVED, change->name));
    (change->create ? db_if_absent : db_if_present)(txn, quota);
    if (change->new_token) put_new_token(txn, change);
    if (change->quota > 0) db_set(txn, quota, decimal_value(task, change->quota));
    put_duration(txn, db_name(task, NAMESPACE_KEY_TTL, change->name), change->key_ttl_ms);
    if (change->throttle != THROTTLE_UNCHANGED)
        db_set_or_drop(txn, db_name(task, NAMESPACE_UNTHROTTLED, change->name),
                       slice_str(change->throttle == THROTTLE_OFF ? VALUE_SET : ""));
    int err = db_commit(txn);
    if (err != ERR_REJECTED) return err;
    return change->create ? ERR_EXISTS : ERR_NOT_FOUND;
}

/* ---- removing ---- */

/* Build a transaction that marks a stream as removed, and with `purge` also deletes its contents.
 * Every write checks APP_REMOVED, so even a front-end that is unaware of the removal can no longer
 * write. */
static struct db_txn *seal_txn(struct task *task, struct slice stream, bool purge)
{
    struct db_txn *txn = db_txn(task, stream);
    db_set(txn, slice_str(APP_REMOVED), slice_str(VALUE_SET));
    if (purge) txn->txn.trim = txn->txn.forget = INT64_MAX;
    return txn;
}

struct purge {
    struct task *task;
    struct slice catalog;
    const char *prefix; /* The name prefix of the namespace's streams in the log store. */
};

static int purge_listed(const struct purge *purge)
{
    struct task *task = purge->task;
    struct db_scan *scan =
        db_scan(task, query_attributes(purge->catalog, slice_str(CATALOG_ENTRY), PAGE_ROWS));
    const struct task_block *mark = task_mark(task);
    int err = 0;
    for (size_t count = DB_PARALLEL_MAX; count == DB_PARALLEL_MAX && err == 0;) {
        struct db_txn *txns[DB_PARALLEL_MAX];
        struct item_view item;
        for (count = 0; count < DB_PARALLEL_MAX && db_next_item(scan, &item); count++) {
            struct slice name = slice_from(item.key, strlen(CATALOG_ENTRY));
            txns[count] = seal_txn(task, db_name(task, purge->prefix, name), true);
        }
        err = db_commit_all(txns, NULL, count);
        task_free_since(task, mark);
    }
    return err != 0 ? err : scan->err;
}

/* Purge a stream that the catalog does not list. This happens if a C program wrote the stream
 * directly to the log store, or if it was among the newest streams in a restored backup. */
static int purge_unlisted(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct purge *purge = arg;
    if (!slice_starts(stream, purge->prefix) || head->first > head->last) return 0;
    return db_commit(seal_txn(purge->task, stream, true));
}

int namespace_remove(struct task *task, struct slice name)
{
    struct purge purge = {.task = task, .catalog = db_name(task, APP_STREAM, name)};
    purge.prefix = task_format(task, "%s/", (const char *)purge.catalog.data).data;
    struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
    db_drop(txn, db_name(task, NAMESPACE_TOKEN, name));
    db_set(txn, db_name(task, NAMESPACE_REMOVED, name), slice_str(VALUE_SET));
    int err = db_commit(txn);
    if (err == 0) err = db_commit(seal_txn(task, purge.catalog, false));
    if (err == 0) err = purge_listed(&purge);
    for (unsigned i = 0; i < client_partitions(task->client) && err == 0; i++)
        err = db_changed(task, &(struct client_changed){.part = (part_t)i}, purge_unlisted, &purge);
    return err != 0 ? err : db_commit(seal_txn(task, purge.catalog, true));
}
