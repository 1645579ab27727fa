/* chatd/keys/op_backup.c -- keys.backup and keys.restore: the encrypted backup of a user's room
 * keys.
 *
 * KEY_BACKUP_OWNER records which identity the backup belongs to. Every write reads that attribute
 * before it reads the user's identity, and is conditional on the attribute's version. A delayed
 * request from a replaced identity therefore cannot overwrite the new identity's backup. Tests:
 * keys_test. */
#include "chatd/keys/op_backup.h"

#include "chatd/db/conflicts.h"
#include "chatd/keys/request.h"
#include "chatd/limits/quotas.h"
#include "log/base/bytes.h"

enum {
    BATCH_MAX = 200,
    SESSIONS_MAX = 1000000,
    DATA_BYTES_MAX = 2048, /* About 750 bytes is typical. */
    PAGE_SESSIONS = 1000,
};

struct backup {
    struct user_keys *keys;
    struct db_txn *txn;
    uint64_t count;
    bool stale; /* The stored backup belongs to another identity, so `txn` discards it. */
};

static int backup_open(struct task *task, struct slice user, struct backup *backup)
{
    struct db_txn *txn = db_txn(task, db_name(task, KEY_BACKUP_STREAM, user));
    struct item_view owner;
    *backup = (struct backup){.txn = txn};
    int err = db_get(task, txn->txn.stream, slice_str(KEY_BACKUP_OWNER), &owner);
    if (err == 0) err = keys_read(task, user, &backup->keys);
    if (err != 0) return err;
    struct reader r = reader_of(owner.value);
    struct slice master = read_slice(&r, KEY_ID_BYTES_MAX);
    backup->stale = !slice_equal(master, backup->keys->identity.id);
    backup->count = backup->stale ? 0 : read_varint(&r);
    if (backup->stale) txn->txn.forget = owner.version;
    db_if_version(txn, slice_str(KEY_BACKUP_OWNER), owner.version);
    return 0;
}

static int backup_commit(const struct backup *backup)
{
    struct buf *owner = task_buf(backup->txn->task);
    buf_slice(owner, backup->keys->identity.id);
    buf_varint(owner, backup->count);
    db_set(backup->txn, slice_str(KEY_BACKUP_OWNER), buf_bytes(owner));
    return db_commit(backup->txn);
}

static int try_reset(struct task *task, void *user)
{
    struct backup backup;
    int err = backup_open(task, *(const struct slice *)user, &backup);
    if (err != 0 || !backup.stale || backup.keys->identity.id.len == 0) return err;
    return backup_commit(&backup);
}

int key_backup_reset(struct task *task, struct slice user)
{
    return RETRY_CONFLICTS(task, try_reset(task, &user));
}

/* Return the attribute name under which a room key is backed up. If `session` is empty, the result
 * is the prefix of all the chat's keys. */
static struct slice session_name(struct task *task, struct slice chat, struct slice session)
{
    return task_format(task, KEY_BACKUP_SESSION "%.*s %.*s", (int)chat.len, (const char *)chat.data,
                       (int)session.len, (const char *)session.data);
}

/* ---- keys.backup ---- */

struct room_key {
    struct slice name, data;
    uint64_t first_index;
};

struct batch {
    struct rpc *rpc;
    struct room_key keys[BATCH_MAX];
    size_t count;
};

/* Add a room key to the batch, or return false if it is invalid. Of two keys for the same session,
 * keep the one with the lower first message index, because it decrypts more messages. */
static bool batch_add(struct batch *batch, const struct value *item)
{
    struct slice chat = value_string(value_member(item, "c"));
    struct slice session = value_string(value_member(item, "session"));
    const struct value *index = value_member(item, "first_message_index");
    const struct value *data = value_member(item, "session_data");
    if (chat_parse(chat, NULL, NULL) == CHAT_INVALID || !keys_id_valid(session) ||
        !value_is(index, VALUE_INTEGER) || value_integer(index) < 0 ||
        value_integer(index) > UINT32_MAX || !value_is(data, VALUE_OBJECT) ||
        data->text.len > DATA_BYTES_MAX)
        return false;
    struct room_key key = {session_name(batch->rpc->task, chat, session), data->text,
                           (uint64_t)value_integer(index)};
    size_t i = 0;
    while (i < batch->count && !slice_equal(batch->keys[i].name, key.name))
        i++;
    if (i == batch->count || key.first_index < batch->keys[i].first_index) batch->keys[i] = key;
    batch->count += i == batch->count;
    return true;
}

static int batch_read(struct batch *batch)
{
    struct rpc *rpc = batch->rpc;
    const struct value *items = arg_value(rpc->args, "keys"), *item = NULL;
    bool valid = value_is(items, VALUE_ARRAY) && value_count(items) <= BATCH_MAX;
    while (valid && (item = value_next(items, item)) != NULL)
        valid = batch_add(batch, item);
    if (valid) return 0;
    return rpc_fail(rpc, FAULT_FIELD,
                    "keys must be an array of at most %d objects with c, session, "
                    "first_message_index, and session_data of at most %d bytes",
                    BATCH_MAX, DATA_BYTES_MAX);
}

static void put_if_better(struct backup *backup, const struct room_key *key, struct slice stored)
{
    struct reader r = reader_of(stored);
    if (stored.len > 0 && read_varint(&r) <= key->first_index) return;
    struct buf *value = task_buf(backup->txn->task);
    buf_varint(value, key->first_index);
    buf_append(value, key->data);
    db_set(backup->txn, key->name, buf_bytes(value));
    backup->count += stored.len == 0;
}

static int try_backup(struct task *task, void *arg)
{
    const struct batch *batch = arg;
    struct store_query *queries = task_alloc(task, (batch->count + 1) * sizeof(*queries));
    int errs[BATCH_MAX] = {0};
    struct backup backup;
    int err = backup_open(task, batch->rpc->user, &backup);
    if (err == 0) err = keys_require_master(batch->rpc, backup.keys);
    if (err != 0) return err;
    for (size_t i = 0; i < batch->count; i++)
        queries[i] = query_attributes(backup.txn->txn.stream, batch->keys[i].name, 1);
    if (!backup.stale) db_query_all(task, queries, errs, batch->count);
    for (size_t i = 0; i < batch->count; i++) {
        const struct room_key *key = &batch->keys[i];
        if (errs[i] != 0) return errs[i];
        put_if_better(&backup, key, find_item(buf_bytes(&queries[i].rows), key->name).value);
    }
    if (backup.count > SESSIONS_MAX)
        return rpc_fail(batch->rpc, FAULT_QUOTA, "the key backup is full: it holds %d room keys",
                        SESSIONS_MAX);
    return backup.txn->txn.sets_count == 0 ? 0 : backup_commit(&backup);
}

static int op_keys_backup(struct rpc *rpc)
{
    struct batch *batch = task_alloc(rpc->task, sizeof(*batch));
    struct fault fault;
    batch->rpc = rpc;
    int err = batch_read(batch);
    if (err != 0) return err;
    if (!quota_bytes(rpc->worker, rpc->user, args_json(rpc->args).len, &fault))
        return rpc_refuse(rpc, fault);
    return RETRY_CONFLICTS(rpc->task, try_backup(rpc->task, batch));
}

/* ---- keys.restore ---- */

static void put_room_key(struct buf *out, const struct item_view *item)
{
    struct slice session = slice_from(item->key, strlen(KEY_BACKUP_SESSION));
    struct reader r = reader_of(item->value);
    out_object(out);
    out_key_string(out, "c", slice_split(&session, ' '));
    out_key_string(out, "session", session);
    out_key_uint(out, "first_message_index", read_varint(&r));
    out_key_raw(out, "session_data", read_bytes(&r, reader_left(&r)));
    out_object_end(out);
}

static int op_keys_restore(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice session, chat = arg_text(rpc->args, "c"), from = arg_text(rpc->args, "from");
    bool waited;
    int err = keys_id_field(rpc, "session", &session);
    if (err != 0) return err;
    if (session.len > 0 && chat.len == 0) return rpc_bad_field(rpc, "session", "needs c");
    struct store_query query = query_attributes(
        db_name(task, KEY_BACKUP_STREAM, rpc->user),
        chat.len > 0 ? session_name(task, chat, session) : slice_str(KEY_BACKUP_SESSION),
        session.len > 0 ? 1 : PAGE_SESSIONS);
    if (from.len > 0) query.after = db_name(task, KEY_BACKUP_SESSION, from);
    err = rpc_await_reader(rpc, &waited);
    if (err == 0) err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;

    struct slice rows = buf_bytes(&query.rows), last = {0};
    out_key(rpc->reply, "keys");
    out_array(rpc->reply);
    for (struct item_view item; next_item(&rows, &item); last = item.key)
        if (session.len == 0 || slice_equal(item.key, query.prefix))
            put_room_key(rpc->reply, &item);
    out_array_end(rpc->reply);
    if (session.len == 0 && query.more && key_strip(last, KEY_BACKUP_SESSION, &last))
        out_key_string(rpc->reply, "next", last);
    return 0;
}

#define EXAMPLE_KEYS                                                                       \
    "\"keys\":[{\"c\":\"d/alice/bob\",\"session\":\"X3lUlvLE\",\"first_message_index\":0," \
    "\n         \"session_data\":{\"ciphertext\":\"9lpm1Fpw\"}}]"

const struct op_row KEYS_BACKUP_OPS[] = {
    {.name = "keys.backup",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_backup,
     .pool = POOL_KEYS,
     .does = "Adds encrypted room keys to the user's key backup. Of two keys for one session, the "
             "server keeps the one with the lower `first_message_index`.",
     .fields = FIELDS(REQUIRED("master_key", STRING, "the current master key, or else 409 `VER`",
                               .max = KEY_ID_BYTES_MAX),
                      REQUIRED("keys", CUSTOM("roomkey[]"), "up to 200 room keys")),
     .answers = NO_FIELDS,
     .example = "{\"master_key\":\"nqOvzeuG\",\n " EXAMPLE_KEYS "}",
     .answer = "{}"},

    {.name = "keys.restore",
     .guards = GUARD_READ_ONLY,
     .run = op_keys_restore,
     .flags = OP_LARGE,
     .does = "Returns room keys from the user's key backup: one session, one chat, or all.",
     .fields = FIELDS(
         OPTIONAL("c", CHAT, "only this chat's keys"),
         OPTIONAL("session", STRING, "only this session of the chat", .max = KEY_ID_BYTES_MAX),
         OPTIONAL("from", STRING, "`next` of the previous page",
                  .max = CHAT_BYTES_MAX + 1 + KEY_ID_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("keys", "roomkey[]", "a page of room keys"),
                       MAYBE("next", "string", "where the next page starts, if there may be one")),
     .example = "{\"c\":\"d/alice/bob\"}",
     .answer = "{" EXAMPLE_KEYS "}"},
    {0},
};
