/* chatd/sync/op_drafts.c -- `drafts` and `draft.set`, which share unsent text between a user's
 * devices.
 *
 * The server only compares versions. Clients merge (chatd/js/storage/draft_sync.js). The drafts
 * have their own stream, so that they are not loaded at login and the hourly purge can remove
 * earlier texts from disk. They are stored in a fixed set of slots, which bounds the tombstones.
 *
 * A draft's version is part of its value, because a purge changes the versions of all attributes.
 * Format: log/FORMAT.md, chapter Drafts. Tests: drafts_test. */
#include "chatd/sync/op_drafts.h"

#include "chatd/db/conflicts.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    DRAFTS_MAX = 100,
    TEXT_BYTES_MAX = 16000, /* As a JSON string. The other members must fit into the value too. */
    DRAFTS_BYTES_MAX = 128 * 1024, /* Of one user. They must fit into a single read. */
    REQUEST_KEY_BYTES_MAX = 128,
    CHANGE_BYTES = 16, /* An entry of DRAFTS_CHANGES: u64 hash of the key, u64 version. */
    CHANGES_MAX = 200,
    OTHER_ROWS_MAX = 8, /* DRAFTS_CHANGES, the intent, and the log store's own attributes. */
};
_Static_assert(DRAFTS_BYTES_MAX <= DB_PAGE_BYTES / 2, "one page holds the whole stream");

/* What a change needs to know about the stored drafts. */
struct stored {
    struct item_view changes;
    struct item_view draft; /* The one that the request names, or zeroes. */
    size_t others_bytes;
    bool used[DRAFTS_MAX];
};

static struct slice drafts_stream(struct rpc *rpc)
{
    return db_name(rpc->task, DRAFTS_STREAM, rpc->user);
}

static int read_rows(struct rpc *rpc, struct slice *rows)
{
    return db_list(rpc->task, drafts_stream(rpc), slice_str(""), DRAFTS_MAX + OTHER_ROWS_MAX, rows);
}

static int op_drafts(struct rpc *rpc)
{
    struct slice rows;
    bool waited;
    int err = read_rows(rpc, &rows);
    if (err == 0) err = rpc_await_reader(rpc, &waited);
    if (err != 0) return err;
    out_key_uint(rpc->reply, "ver", find_item(rows, slice_str(DRAFTS_CHANGES)).version);
    out_key(rpc->reply, "drafts");
    out_array(rpc->reply);
    for (struct item_view item; next_item(&rows, &item);)
        if (slice_starts(item.key, DRAFT_SLOT)) out_raw(rpc->reply, item.value);
    out_array_end(rpc->reply);
    return 0;
}

/* Return an integer member of a stored draft, or 0 if it is absent. */
static int64_t number_in(struct slice draft, const char *name)
{
    struct slice value;
    return draft.len > 0 && scan_member(draft, name, &value) ? slice_integer(value) : 0;
}

static bool is_requested(struct args *args, struct slice draft)
{
    struct slice quoted; /* A chat id needs no escapes. */
    return scan_member(draft, "c", &quoted) && quoted.len >= 2 &&
           slice_equal(slice_range(quoted, 1, quoted.len - 1), arg_text(args, "c")) &&
           number_in(draft, "th") == arg_number(args, "th");
}

static int read_stored(struct rpc *rpc, struct stored *stored)
{
    struct slice rows, name;
    uint64_t slot;
    int err = read_rows(rpc, &rows);
    if (err != 0) return err;
    *stored = (struct stored){.changes = find_item(rows, slice_str(DRAFTS_CHANGES))};
    for (struct item_view item; next_item(&rows, &item);) {
        if (!key_strip(item.key, DRAFT_SLOT, &name)) continue;
        if (!slice_number(name, &slot) || slot >= DRAFTS_MAX) return ERR_CORRUPT;
        stored->used[slot] = true;
        if (is_requested(rpc->args, item.value))
            stored->draft = item;
        else
            stored->others_bytes += item.value.len;
    }
    return 0;
}

/* Return the version that an earlier request with this key wrote, or 0. */
static uint64_t earlier_version(struct slice changes, uint64_t key_hash)
{
    struct reader r = reader_of(changes);
    for (size_t i = 0; i < changes.len / CHANGE_BYTES; i++) {
        uint64_t hash = read_u64(&r), version = read_u64(&r);
        if (hash == key_hash) return version;
    }
    return 0;
}

static void record_change(struct db_txn *txn, const struct item_view *changes, uint64_t key_hash,
                          uint64_t version)
{
    struct buf *value = task_buf(txn->task);
    size_t kept_bytes = (CHANGES_MAX - 1) * CHANGE_BYTES;
    buf_u64(value, key_hash);
    buf_u64(value, version);
    buf_append(value, changes->value.len > kept_bytes ? slice_range(changes->value, 0, kept_bytes)
                                                      : changes->value);
    db_if_version(txn, slice_str(DRAFTS_CHANGES), changes->version);
    db_set(txn, slice_str(DRAFTS_CHANGES), buf_bytes(value));
}

/* Return the `draft` object of REFERENCE.md, or nothing if the text is empty. */
static struct slice encode(struct rpc *rpc, struct slice quoted_text, uint64_t version)
{
    struct buf *out = task_buf(rpc->task);
    if (arg_text(rpc->args, "text").len == 0) return slice_str("");
    out_object(out);
    out_key_string(out, "c", arg_text(rpc->args, "c"));
    if (arg_number(rpc->args, "th") > 0)
        out_key_uint(out, "th", (uint64_t)arg_number(rpc->args, "th"));
    out_key_uint(out, "ver", version);
    out_key_uint(out, "ts", (uint64_t)env_wall_ms(rpc->task->env));
    if (arg_flag(rpc->args, "files")) out_key_bool(out, "files", true);
    out_key_raw(out, "text", quoted_text);
    out_object_end(out);
    CHECK(out->len <= VALUE_BYTES_MAX);
    return buf_bytes(out);
}

/* Find the key for a value: that of the stored draft, or else a free slot. */
static int find_slot(struct rpc *rpc, const struct stored *stored, struct slice value,
                     struct slice *key)
{
    unsigned slot = 0;
    while (slot < DRAFTS_MAX && stored->used[slot])
        slot++;
    bool is_new = stored->draft.version == 0;
    if ((is_new && slot == DRAFTS_MAX) || stored->others_bytes + value.len > DRAFTS_BYTES_MAX)
        return rpc_fail(rpc, FAULT_QUOTA, "you have reached the limit of %d drafts or %d KiB",
                        DRAFTS_MAX, DRAFTS_BYTES_MAX / 1024);
    *key = is_new ? task_format(rpc->task, DRAFT_SLOT "%02u", slot) : stored->draft.key;
    return 0;
}

static int check_chat(struct rpc *rpc, struct slice chat)
{
    const struct txn_check checks[] = {
        {TXN_IF_PRESENT, .key = db_name(rpc->task, CHAT_MEMBER, rpc->user)},
        {TXN_IF_ABSENT, .key = slice_str(CHAT_ROSTER)}};
    struct store_query query = {
        .kind = STORE_HEAD, .stream = chat, .checks = checks, .checks_count = ARRAY_COUNT(checks)};
    int err = db_query(rpc->task, &query);
    if (err != ERR_REJECTED && err != ERR_NO_STREAM) return err;
    if (query.failed == 0) return rpc_refuse(rpc, (struct fault){.kind = FAULT_NOCHAT});
    return rpc_fail(rpc, FAULT_ENCRYPTED, "the draft of an encrypted chat must stay on its device");
}

/* Returns ERR_REJECTED if another of the user's drafts changed concurrently. */
static int try_set(struct rpc *rpc, struct slice quoted_text, uint64_t *version)
{
    struct stored stored;
    struct slice key = {0};
    uint64_t key_hash = hash64(arg_text(rpc->args, "key"));
    int err = read_stored(rpc, &stored);
    if (err != 0) return err;
    *version = earlier_version(stored.changes.value, key_hash);
    if (*version != 0) return 0;
    if (number_in(stored.draft.value, "ver") != arg_number(rpc->args, "ver"))
        return rpc_fail(rpc, FAULT_VER, "the draft has changed: read `drafts` again");
    struct slice value = encode(rpc, quoted_text, stored.changes.version + 1);
    if (value.len == 0 && stored.draft.version == 0) return 0;
    err = find_slot(rpc, &stored, value, &key);
    if (err != 0) return err;

    *version = stored.changes.version + 1;
    struct db_txn *txn = db_txn(rpc->task, drafts_stream(rpc));
    record_change(txn, &stored.changes, key_hash, *version);
    db_set_or_drop(txn, key, value);
    return intent_commit(txn, (struct intent){.kind = &DRAFTS_INTENT});
}

static int op_draft_set(struct rpc *rpc)
{
    struct slice text = arg_text(rpc->args, "text");
    struct buf *quoted = task_buf(rpc->task);
    uint64_t version = 0;
    out_string(quoted, text);
    if (quoted->len > TEXT_BYTES_MAX)
        return rpc_bad_field(rpc, "text", "must have at most 16,000 bytes as a JSON string");
    int err = text.len > 0 ? check_chat(rpc, arg_text(rpc->args, "c")) : 0;
    if (err == 0) err = RETRY_CONFLICTS(rpc->task, try_set(rpc, buf_bytes(quoted), &version));
    if (err != 0) return err;
    out_key_uint(rpc->reply, "ver", version);
    return 0;
}

static int notify_devices(struct task *task, const struct intent *intent)
{
    struct slice user = slice_from(intent->stream, strlen(DRAFTS_STREAM));
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, user));
    db_if_absent(txn, slice_str(USER_ERASED));
    db_set(txn, slice_str(USER_DRAFTS), slice_str(VALUE_SET));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

const struct intent_kind DRAFTS_INTENT = {"drafts", .run = notify_devices, .may_lag = true};

const struct op_row DRAFT_OPS[] = {
    {.name = "draft.set",
     .flags = OP_REPEATABLE,
     .guards = GUARD_ALLOW_MUTED,
     .run = op_draft_set,
     .allow = ALLOW_MEMBERS,
     .does = "Stores or deletes the user's [draft](PROTOCOL.md#drafts) for a chat or thread. Fails "
             "with 409 `VER` if the stored draft has another version, with 403 `ENCRYPTED` in an "
             "encrypted chat, and with 429 `QUOTA` beyond 100 drafts or 128 KiB. Deleting works in "
             "any chat, even one that the user has left. The user's devices get a `me` push.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"), OPTIONAL("th", SEQ, "for a reply: the thread's root"),
         REQUIRED("key", STRING,
                  "an idempotency key. The server remembers those of the user's last 200 changes",
                  .max = REQUEST_KEY_BYTES_MAX),
         OPTIONAL("ver", INT,
                  "the `ver` of the draft that this replaces; omit it if there is none"),
         OPTIONAL("text", STRING, "the text, counted as a JSON string. Omit it to delete the draft",
                  .max = TEXT_BYTES_MAX),
         OPTIONAL("files", BOOL, "whether a device has files attached to the draft")),
     .answers =
         FIELDS(ALWAYS("ver", "int", "the change's version; 0 if there was nothing to delete")),
     .example = "{\"c\":\"<CHAT>\",\"key\":\"k1\",\"text\":\"See you at\"}",
     .answer = "{\"ver\":1}"},

    {.name = "drafts",
     .guards = GUARD_READ_ONLY,
     .run = op_drafts,
     .flags = OP_LARGE,
     .does = "Lists the user's drafts, including those for chats that the user has left.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("ver", "int", "the list has all changes up to this version"),
                       ALWAYS("drafts", "draft[]", "all of them, in no particular order")),
     .example = "{}",
     .answer = "{\"ver\":1,\"drafts\":[{\"c\":\"d/alice/bob\",\"ver\":1,\"ts\":1790000000123,"
               "\"text\":\"See you at\"}]}"},
    {0},
};
