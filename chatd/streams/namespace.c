/* chatd/streams/namespace.c -- see namespace.h. */
#include "chatd/streams/namespace.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/cluster.h"
#include "chatd/streams/catalog.h"
#include "chatd/streams/shared.h"
#include "log/base/bytes.h"

enum { PAGE_ROWS = 1000, TOKEN_KEY_BYTES = NAMESPACE_BYTES_MAX + 16 };

bool namespace_name_valid(struct slice name)
{
    const char *text = name.data;
    if (name.len == 0 || name.len > NAMESPACE_BYTES_MAX || !is_alnum(text[0])) return false;
    for (const char *c = text; c < text + name.len; c++)
        if ((*c < 'a' || *c > 'z') && !is_digit(*c) && *c != '-' && *c != '_') return false;
    return true;
}

/* Set the name and the defaults. Returns false if the name is invalid. */
static bool namespace_init(struct namespace *out, struct slice name)
{
    *out = (struct namespace){.lag_warning_ms = NAMESPACE_LAG_WARNING_MS};
    if (!namespace_name_valid(name)) return false;
    memcpy(out->name, name.data, name.len);
    return true;
}

bool namespace_parse_token(struct slice token, struct namespace *out)
{
    struct slice secret;
    if (!slice_after(token, NAMESPACE_TOKEN_START, &secret)) return false;
    struct slice name = slice_split(&secret, '.');
    if (secret.len != SECRET_BYTES || !namespace_init(out, name)) return false;
    secret_hash(secret, out->tokens[0].hash);
    return true;
}

const struct namespace_token *namespace_find_token(const struct namespace *namespace,
                                                   const char *hash)
{
    CHECK(hash[0] != '\0');
    for (size_t slot = 0; slot < ARRAY_COUNT(namespace->tokens) && !namespace->removed; slot++)
        if (strcmp(namespace->tokens[slot].hash, hash) == 0) return &namespace->tokens[slot];
    return NULL;
}

static struct slice token_key(struct slice name, unsigned slot, char out[TOKEN_KEY_BYTES])
{
    int len = snprintf(out, TOKEN_KEY_BYTES, NAMESPACE_TOKEN "%.*s/%u", (int)name.len,
                       (const char *)name.data, slot);
    CHECK(len < TOKEN_KEY_BYTES);
    return (struct slice){out, slot == 0 ? strlen(NAMESPACE_TOKEN) + name.len : (size_t)len};
}
#define TOKEN_KEY(name, slot) token_key(name, slot, (char[TOKEN_KEY_BYTES]){0})

/* Decode a token's attribute. A dropped or malformed attribute gives an unused slot. */
static struct namespace_token token_decode(const struct item_view *item, unsigned slot)
{
    struct namespace_token token = {.version = item->version};
    if (item->value.len < SECRET_HASH_BYTES) return token;
    struct reader r = reader_of(slice_from(item->value, SECRET_HASH_BYTES));
    if (slot > 0) {
        token.read_only = read_u8(&r) != 0;
        token.created_ms = (int64_t)read_u64(&r);
        struct slice label = read_slice(&r, NAMESPACE_LABEL_BYTES_MAX);
        if (label.len > 0) memcpy(token.label, label.data, label.len);
    }
    if (reader_done(&r)) memcpy(token.hash, item->value.data, SECRET_HASH_BYTES);
    return token;
}

/* ---- reading ---- */

struct store_query namespace_query(struct slice name, struct buf *picks)
{
    static const char *const KEYS[] = {NAMESPACE_QUOTA, NAMESPACE_LAG_WARNING,
                                       NAMESPACE_UNTHROTTLED, NAMESPACE_REMOVED, NAMESPACE_KEY_TTL};
    for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++)
        pick_attribute(picks, KEY(KEYS[i], name));
    for (unsigned slot = 0; slot <= NAMESPACE_ADDED_TOKENS_MAX; slot++)
        pick_attribute(picks, TOKEN_KEY(name, slot));
    struct store_query query = query_page(STORE_ITEMS, slice_str(NAMESPACES_STREAM),
                                          ARRAY_COUNT(KEYS) + 1 + NAMESPACE_ADDED_TOKENS_MAX);
    query.picks = buf_bytes(picks);
    return query;
}

bool namespace_apply(struct namespace *namespace, const struct item_view *item)
{
    struct slice name = slice_str(namespace->name);
    for (unsigned slot = 0; slot <= NAMESPACE_ADDED_TOKENS_MAX; slot++) {
        if (!slice_equal(item->key, TOKEN_KEY(name, slot))) continue;
        namespace->tokens[slot] = token_decode(item, slot);
        return true;
    }
    if (slice_equal(item->key, KEY(NAMESPACE_LAG_WARNING, name))) {
        namespace->lag_warning_ms = keep_number(item->value);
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
    if (!namespace_init(out, name)) return ERR_NOT_FOUND;
    struct store_query query = namespace_query(name, task_buf(task));
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_NO_STREAM ? ERR_NOT_FOUND : err;
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);)
        (void)namespace_apply(out, &item);
    return out->quota == 0 || out->removed ? ERR_NOT_FOUND : 0;
}

struct slice namespace_of_key(struct slice key)
{
    (void)slice_split(&key, '/');
    return slice_split(&key, '/');
}

static int compare_name(const void *name, const void *namespace)
{
    return strcmp(name, ((const struct namespace *)namespace)->name);
}

int namespace_list(struct task *task, struct namespace **out, size_t *count)
{
    struct buf *all = task_buf(task);
    struct store_query page =
        query_attributes(slice_str(NAMESPACES_STREAM), slice_str(NAMESPACE_QUOTA), PAGE_ROWS);
    struct db_scan *scan = db_scan(task, page);
    for (struct item_view item; db_next_item(scan, &item);) {
        struct namespace one;
        if (namespace_init(&one, namespace_of_key(item.key))) buf_put(all, &one, sizeof(one));
    }
    *out = (void *)all->data;
    *count = all->len / sizeof(**out);
    if (scan->err != 0 || *count == 0) return scan->err;
    page.prefix = slice_str("");
    scan = db_scan(task, page);
    for (struct item_view item; db_next_item(scan, &item);) {
        struct namespace wanted;
        if (!namespace_init(&wanted, namespace_of_key(item.key))) continue;
        struct namespace *one = bsearch(wanted.name, *out, *count, sizeof(**out), compare_name);
        if (one != NULL) (void)namespace_apply(one, &item);
    }
    return scan->err;
}

/* ---- changing ---- */

struct slice namespace_make_token(struct task *task, struct slice name,
                                  struct namespace_token *token)
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    secret_hash(slice_str(secret), token->hash);
    token->created_ms = env_wall_ms(task->env);
    return task_format(task, NAMESPACE_TOKEN_START "%.*s.%s", (int)name.len,
                       (const char *)name.data, secret);
}

static void drop_added_tokens(struct db_txn *txn, struct slice name)
{
    for (unsigned slot = 1; slot <= NAMESPACE_ADDED_TOKENS_MAX; slot++)
        db_drop(txn, task_copy(txn->task, TOKEN_KEY(name, slot)));
}

static void put_new_token(struct db_txn *txn, struct namespace_change *change)
{
    struct namespace_token *token = task_alloc(txn->task, sizeof(*token));
    change->token = namespace_make_token(txn->task, change->name, token);
    db_set(txn, db_name(txn->task, NAMESPACE_TOKEN, change->name), slice_str(token->hash));
    drop_added_tokens(txn, change->name);
}

static void put_duration(struct db_txn *txn, struct slice key, int64_t ms)
{
    if (ms != 0) db_set(txn, key, decimal_value(txn->task, ms > 0 ? (uint64_t)ms : 0));
}

int namespace_change(struct task *task, struct namespace_change *change)
{
    CHECK(!change->create || change->quota > 0);
    struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
    struct slice quota = db_name(task, NAMESPACE_QUOTA, change->name);
    db_if_absent(txn, db_name(task, NAMESPACE_REMOVED, change->name));
    (change->create ? db_if_absent : db_if_present)(txn, quota);
    if (change->new_token) put_new_token(txn, change);
    if (change->quota > 0) db_set(txn, quota, decimal_value(task, change->quota));
    put_duration(txn, db_name(task, NAMESPACE_KEY_TTL, change->name), change->key_ttl_ms);
    put_duration(txn, db_name(task, NAMESPACE_LAG_WARNING, change->name), change->lag_warning_ms);
    if (change->throttle != THROTTLE_UNCHANGED)
        db_set_or_drop(txn, db_name(task, NAMESPACE_UNTHROTTLED, change->name),
                       slice_str(change->throttle == THROTTLE_OFF ? VALUE_SET : ""));
    int err = db_commit(txn);
    if (err != ERR_REJECTED) return err;
    return change->create ? ERR_EXISTS : ERR_NOT_FOUND;
}

int namespace_add_token(struct task *task, struct slice name, const struct namespace_token *token)
{
    struct buf *value = task_buf(task);
    buf_str(value, token->hash);
    buf_u8(value, token->read_only);
    buf_u64(value, (uint64_t)token->created_ms);
    buf_slice(value, slice_str(token->label));
    for (unsigned slot = 1; slot <= NAMESPACE_ADDED_TOKENS_MAX; slot++) {
        struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
        struct slice key = TOKEN_KEY(name, slot);
        db_if_absent(txn, key);
        db_if_absent(txn, db_name(task, NAMESPACE_REMOVED, name));
        db_if_present(txn, db_name(task, NAMESPACE_QUOTA, name));
        db_set(txn, key, buf_bytes(value));
        int err = db_commit(txn);
        if (err != ERR_REJECTED) return err;
        if (txn->outcome.failed != 0) return ERR_NOT_FOUND;
    }
    return ERR_TOO_BIG;
}

int namespace_revoke_token(struct task *task, const struct namespace *namespace,
                           const struct namespace_token *token)
{
    struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
    struct slice key = TOKEN_KEY(slice_str(namespace->name), (unsigned)(token - namespace->tokens));
    db_if_version(txn, key, token->version);
    db_drop(txn, key);
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* ---- removing ---- */

/* Build a transaction that marks a stream as removed, and with `purge` also deletes its contents.
 * Every write checks APP_REMOVED, so even a front-end that is unaware of the removal can no longer
 * write. */
static struct db_txn *seal_txn(struct task *task, struct slice stream, bool purge)
{
    struct db_txn *txn = db_txn(task, stream);
    db_set(txn, slice_str(APP_REMOVED), slice_str(VALUE_SET));
    if (purge) txn->txn.trim = txn->txn.forget = txn->txn.forget_producers = INT64_MAX;
    return txn;
}

struct purge {
    struct task *task;
    struct slice catalog;
    const char *prefix; /* The name prefix of the namespace's streams in the log store. */
    bool listed_any;
    struct buf *pending; /* The names of the streams to purge next, as slices. */
    size_t pending_count;
};

static int purge_pending(struct purge *purge)
{
    const struct task_block *mark = task_mark(purge->task);
    struct db_txn *txns[DB_PARALLEL_MAX];
    struct reader r = reader_of(buf_bytes(purge->pending));
    if (purge->pending_count == 0) return 0;
    for (size_t i = 0; i < purge->pending_count; i++)
        txns[i] = seal_txn(purge->task, read_slice(&r, STREAM_NAME_BYTES_MAX), true);
    int err = db_commit_all(txns, NULL, purge->pending_count);
    purge->pending->len = purge->pending_count = 0;
    task_free_since(purge->task, mark);
    return err;
}

static int purge_stream(struct purge *purge, struct slice stream)
{
    buf_slice(purge->pending, stream);
    return ++purge->pending_count == DB_PARALLEL_MAX ? purge_pending(purge) : 0;
}

static int purge_listed(struct purge *purge)
{
    struct task *task = purge->task;
    struct db_scan *scan =
        db_scan(task, query_attributes(purge->catalog, slice_str(CATALOG_ENTRY), PAGE_ROWS));
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct slice name = slice_from(item.key, strlen(CATALOG_ENTRY));
        int err = purge_stream(purge, db_name(task, purge->prefix, name));
        if (err != 0) return err;
        purge->listed_any = true;
    }
    return scan->err != 0 ? scan->err : purge_pending(purge);
}

/* Purge a stream that the catalog does not list. This happens if a C program wrote the stream
 * directly to the log store, or if it was among the newest streams in a restored backup. Also, a
 * removal by version 0.4 emptied the catalog, but left the keys and producers. */
static int purge_unlisted(void *arg, struct slice stream, const struct stream_head *head)
{
    struct purge *purge = arg;
    bool has_data = head->first <= head->last || (!purge->listed_any && head->ordinal > 0);
    return has_data && slice_starts(stream, purge->prefix) ? purge_stream(purge, stream) : 0;
}

int namespace_remove(struct task *task, struct slice name)
{
    struct purge purge = {
        .task = task, .catalog = db_name(task, APP_STREAM, name), .pending = task_buf(task)};
    purge.prefix = task_format(task, "%s/", (const char *)purge.catalog.data).data;
    struct db_txn *txn = db_txn(task, slice_str(NAMESPACES_STREAM));
    db_drop(txn, db_name(task, NAMESPACE_TOKEN, name));
    drop_added_tokens(txn, name);
    db_set(txn, db_name(task, NAMESPACE_REMOVED, name), slice_str(VALUE_SET));
    int err = db_commit(txn);
    if (err == 0) err = db_commit(seal_txn(task, purge.catalog, false));
    if (err == 0) err = db_commit(seal_txn(task, db_name(task, SHARED_STREAM, name), true));
    if (err == 0) err = purge_listed(&purge);
    for (unsigned i = 0; i < client_partitions(task->client) && err == 0; i++)
        err = db_changed(task, &(struct client_changed){.part = (part_t)i}, purge_unlisted, &purge);
    if (err == 0) err = purge_pending(&purge);
    return err != 0 ? err : db_commit(seal_txn(task, purge.catalog, true));
}
