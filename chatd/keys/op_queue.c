/* chatd/keys/op_queue.c -- keys.send and keys.receive: to-device messages, in one queue per user.
 *
 * A queue has one KEY_QUEUE_SENDER attribute per sender. Each append updates that attribute in the
 * same transaction. The attribute holds hashes of recent idempotency keys, to detect retries. It
 * also tracks the sender's quota (`struct share`), so that no sender can crowd out another.
 *
 * If the quota is used up, keys.send skips the recipient and says so in the response. A member who
 * never comes back online therefore cannot block a chat. Tests: keys_test. */
#include "chatd/db/conflicts.h"
#include "chatd/keys/device.h"
#include "chatd/keys/fan_out.h"
#include "chatd/keys/one_time.h"
#include "chatd/limits/quotas.h"
#include "chatd/live/key_push.h"
#include "log/base/bytes.h"
#include "log/base/mutant.h"

enum {
    TYPE_BYTES_MAX = 128,
    /* The most devices of one user that a request may address, including removed devices. */
    ADDRESSES_MAX = 32,
    REQUESTS_MAX = 128, /* How many recent requests per sender are remembered for deduplication. */
    /* The most that one sender may add to a queue before it is next trimmed. A record usually
     * carries the room key for 100 chat messages. */
    SHARE_RECORDS_MAX = 20000,
    SHARE_BYTES_MAX = 64 * 1024 * 1024,
    /* The rate limit per sender and recipient. Devices read their queue in order, so a flood from
     * one sender would delay everyone else's keys. */
    SEND_EVERY_MS = 200,
    SEND_BURST_MS = 600 * SEND_EVERY_MS,
    PAGE_RECORDS = 1000,
};

/* ---- keys.send ---- */

struct share {
    uint64_t version;
    seq_t first; /* The queue's first seq. When a trim changes it, the counts below are reset. */
    uint64_t records, bytes;
    int64_t rate_ms;
    struct slice requests; /* Hashes of the sender's recent requests. */
};

static int share_read(struct task *task, struct slice queue, struct slice name, struct share *share)
{
    struct store_query query = query_attributes(queue, name, 1);
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct item_view item = find_item(buf_bytes(&query.rows), name);
    struct reader r = reader_of(item.value);
    share->version = item.version;
    share->first = read_varint(&r);
    share->records = read_varint(&r);
    share->bytes = read_varint(&r);
    share->rate_ms = (int64_t)read_u64(&r);
    share->requests = read_bytes(&r, reader_left(&r));
    seq_t first = err == 0 ? query.head.first : 1;
    if (share->first != first) share->records = share->bytes = 0;
    share->first = first;
    return 0;
}

static struct slice share_encode(struct task *task, const struct share *share, uint64_t request)
{
    struct buf *out = task_buf(task), *requests = task_buf(task);
    buf_append(requests, share->requests);
    keys_hashes_add(requests, request, REQUESTS_MAX);
    buf_varint(out, share->first);
    buf_varint(out, share->records);
    buf_varint(out, share->bytes);
    buf_u64(out, (uint64_t)share->rate_ms);
    buf_append(out, buf_bytes(requests));
    return buf_bytes(out);
}

static bool share_exceeds(const struct share *share, uint64_t factor)
{
    return share->records > factor * SHARE_RECORDS_MAX || share->bytes > factor * SHARE_BYTES_MAX;
}

/* Check whether the sender has used up their quota in the queue of `user`. Once that user has
 * published a new dehydrated device, the quota is doubled until the queue is trimmed, so that room
 * keys for the new device still fit. */
static int share_is_full(struct task *task, struct slice user, const struct share *share,
                         bool *full)
{
    struct user_keys *keys;
    *full = share_exceeds(share, 1);
    if (!*full || share_exceeds(share, 2)) return 0;
    int err = keys_read(task, user, &keys);
    for (struct key_device *device = NULL; err == 0 && keys_next(keys, &device);)
        if (device->dehydrated && device_queue_start(task, device, share->first) > share->first)
            *full = false;
    return err;
}

/* Report a user whose queue is full as skipped. If that user is the sender, fail the request
 * instead, because they would be unable to read their own messages. */
static int skip_user(const struct target *target)
{
    if (slice_equal(target->user, target->rpc->user))
        return rpc_fail(target->rpc, FAULT_QUOTA,
                        "your key queue is full: replace your dehydrated device");
    out_string(target->answer, target->user);
    return 0;
}

static int share_spend(struct task *task, const struct target *target, struct share *share)
{
    /* Sends to oneself are not rate limited, because they carry the room keys of every chat. */
    if (slice_equal(target->user, target->rpc->user)) return 0;
    uint32_t after_ms = keys_spend(task, &share->rate_ms, SEND_EVERY_MS, SEND_BURST_MS);
    if (after_ms == 0) return 0;
    return keys_refuse_rate(target->rpc, after_ms, "too many to-device messages to one user");
}

/* Encode the payload as slices: the sender, the type, and then pairs of device id and content. */
static struct slice payload_encode(struct task *task, const struct target *target)
{
    struct buf *out = task_buf(task);
    buf_slice(out, target->rpc->user);
    buf_slice(out, arg_text(target->rpc->args, "type"));
    for (const struct value *item = NULL; (item = value_next(target->value, item)) != NULL;) {
        buf_slice(out, slice_str(item->key));
        buf_slice(out, item->text);
    }
    return buf_bytes(out);
}

static uint64_t request_hash(struct rpc *rpc)
{
    return keys_hash(arg_text(rpc->args, "device"), arg_text(rpc->args, "key"));
}

static int try_append(struct task *task, void *arg)
{
    const struct target *target = arg;
    struct db_txn *txn = db_txn(task, db_name(task, KEY_QUEUE_STREAM, target->user));
    struct slice name = db_name(task, KEY_QUEUE_SENDER, target->rpc->user);
    uint64_t request = request_hash(target->rpc);
    struct share share;
    int err = share_read(task, txn->txn.stream, name, &share);
    if (err != 0) return err;
    if (keys_hashes_contain(share.requests, request) && !MUTANT(enqueued_twice)) return 0;
    /* Do not create a queue for a user who has never had an encryption device. */
    if (share.version == 0) {
        struct item_view directory;
        err = db_get(task, KEY(KEYS_STREAM, target->user), slice_str(KEYS_VERSION), &directory);
        if (err != 0 || directory.version == 0) return err;
    }
    struct slice payload = payload_encode(task, target);
    bool full;
    share.records++;
    share.bytes += payload.len;
    err = share_is_full(task, target->user, &share, &full);
    if (err == 0 && full) return skip_user(target);
    if (err == 0) err = share_spend(task, target, &share);
    if (err != 0) return err;
    db_if_version(txn, name, share.version);
    db_set(txn, name, share_encode(task, &share, request));
    db_append(txn, (struct txn_record){.kind = KEY_QUEUE_MESSAGES, .payload = payload});
    return db_commit(txn);
}

/* Queue the messages for one user. Fail the request if the sender may not send to that user. If the
 * user were silently skipped, the sender would assume that the room key was delivered. */
static int send_to_user(struct task *task, void *arg)
{
    const struct target *target = arg;
    enum reachability reach;
    if (value_count(target->value) == 0) return 0;
    int err = target_reach(task, target, PURPOSE_SEND, &reach);
    if (err != 0 || reach == REACH_GONE) return err;
    if (reach == REACH_OPEN) return RETRY_CONFLICTS(task, try_append(task, arg));
    return rpc_fail(target->rpc, FAULT_DENIED, "you cannot send keys to %.*s",
                    (int)target->user.len, (const char *)target->user.data);
}

static bool messages_valid(const struct value *messages)
{
    if (messages->kind != VALUE_OBJECT || value_count(messages) > ADDRESSES_MAX) return false;
    for (const struct value *item = NULL; (item = value_next(messages, item)) != NULL;)
        if (item->kind != VALUE_OBJECT || !keys_id_valid(slice_str(item->key))) return false;
    return true;
}

static int op_keys_send(struct rpc *rpc)
{
    struct device_use use;
    struct fan_out users;
    struct fault fault;
    if (!quota_bytes(rpc->worker, rpc->user, args_json(rpc->args).len, &fault))
        return rpc_refuse(rpc, fault);
    int err = device_use_open(rpc, &use);
    if (err == 0) err = fan_out_open(rpc, "messages", &users);
    for (size_t i = 0; err == 0 && i < users.count; i++)
        if (!messages_valid(users.targets[i].value))
            err = rpc_bad_field(rpc, "messages",
                                "must map users to at most 32 device ids, and those to objects");
    use.counter = (uint64_t)arg_number(rpc->args, "counter");
    use.counter_use = request_hash(rpc);
    if (err == 0) err = device_use(&use);
    if (err != 0) return err;
    if (use.device == NULL || use.device->dehydrated) return device_refuse_unknown(rpc, use.id);
    err = fan_out_run(rpc, &users, send_to_user);
    if (err != 0) return err;
    out_key(rpc->reply, "full");
    out_array(rpc->reply);
    for (size_t i = 0; i < users.count; i++)
        if (users.targets[i].answer->len > 0) out_string(rpc->reply, users.targets[i].user);
    out_array_end(rpc->reply);
    return 0;
}

/* ---- keys.receive ---- */

static void put_event(struct buf *out, struct slice payload, struct slice device)
{
    struct reader r = reader_of(payload);
    struct slice sender = read_slice(&r, ID_BYTES_MAX), type = read_slice(&r, TYPE_BYTES_MAX);
    struct slice content = {0};
    while (!r.failed && reader_left(&r) > 0) {
        struct slice to = read_slice(&r, KEY_ID_BYTES_MAX),
                     item = read_slice(&r, PAYLOAD_BYTES_MAX);
        if (slice_equal(to, device) || (slice_is(to, "*") && content.len == 0)) content = item;
    }
    if (content.len == 0) return;
    out_object(out);
    out_key_string(out, "u", sender);
    out_key_string(out, "type", type);
    out_key_raw(out, "content", content);
    out_object_end(out);
}

/* Read a page of the key queue. The requested position may be out of range after a trim or a
 * restore. In that case, read from the start, since a repeated message is harmless and a skipped
 * one is not. */
static int read_page(struct rpc *rpc, const struct key_device *device, struct store_query *query)
{
    struct slice queue = db_name(rpc->task, KEY_QUEUE_STREAM, rpc->user);
    seq_t start = device_queue_start(rpc->task, device, 0);
    seq_t from = (seq_t)arg_number(rpc->args, "from");
    *query = query_records(queue, from > start ? from : start, PAGE_RECORDS);
    int err = db_query(rpc->task, query);
    if (err == ERR_RESET || (err == 0 && query->from > query->head.last + 1)) {
        *query = query_records(queue, 0, PAGE_RECORDS);
        err = db_query(rpc->task, query);
    }
    if (err == ERR_NO_STREAM) query->head = (struct stream_head){0};
    return err == ERR_NO_STREAM ? 0 : err;
}

static int op_keys_receive(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct device_use use;
    struct store_query page;
    struct item_view fallback;
    uint64_t count;
    bool waited;
    key_push_subscribe(rpc_session(rpc));
    int err = device_use_open(rpc, &use);
    if (err == 0) err = rpc_await_reader(rpc, &waited);
    if (err == 0) err = device_use(&use);
    if (err != 0) return err;
    if (use.device == NULL) return device_refuse_unknown(rpc, use.id);
    err = read_page(rpc, use.device, &page);
    if (err == 0) err = one_time_count(task, use.keys->stream, use.device, &count);
    if (err == 0)
        err = db_get(task, use.keys->stream, keys_slot_name(task, KEYS_FALLBACK, use.device->slot),
                     &fallback);
    if (err != 0) return err;

    struct buf *out = rpc->reply;
    struct slice rows = buf_bytes(&page.rows);
    seq_t last = page.head.last;
    out_key(out, "events");
    out_array(out);
    for (struct record_view record; next_record(&rows, &record); last = record.seq)
        put_event(out, record.payload, use.id);
    out_array_end(out);
    out_key_uint(out, "next", last + 1);
    out_key_bool(out, "more", last < page.head.last);
    out_key_uint(out, "one_time_keys", count);
    out_key_bool(out, "fallback", fallback.version != 0);
    return 0;
}

const struct op_row KEYS_QUEUE_OPS[] = {
    {.name = "keys.send",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_send,
     .pool = POOL_KEYS,
     .does = "Appends to-device messages to the [key queues](ENCRYPTION.md#key-queues) of up to "
             "256 users, once for each user and `key`. It responds when all queues have them, "
             "except those that are full. After an error, some may have them. It fails with 403 "
             "for a user whom the caller "
             "[may not reach](ENCRYPTION.md#who-can-reach-whom).",
     .fields = FIELDS(
         REQUIRED("key", STRING, "an idempotency key", .max = KEYS_REQUEST_KEY_BYTES_MAX),
         REQUIRED("device", STRING, "the sending encryption device", .max = KEY_ID_BYTES_MAX),
         REQUIRED("counter", INT, "the device's [counter](ENCRYPTION.md#the-counter)"),
         REQUIRED("type", STRING, "the type of the messages", .max = TYPE_BYTES_MAX),
         REQUIRED("messages", OBJECT, "by user, and then by device id or `*` for all: the content",
                  .max = KEYS_BATCH_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("full", "string[]",
                              "the users who got nothing, because their queue has reached the "
                              "[limit](ENCRYPTION.md#limits) for this sender")),
     .example = "{\"key\":\"7dec11d0\",\"device\":\"LAPTOP\",\"counter\":2,"
                "\"type\":\"m.room.encrypted\","
                "\n \"messages\":{\"alice\":{\"*\":{\"ciphertext\":\"AwogGJJz\"}}}}",
     .answer = "{\"full\":[]}"},

    {.name = "keys.receive",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_keys_receive,
     .flags = OP_REPEATABLE | OP_LARGE,
     .does = "Returns a page of the to-device messages for one of the user's encryption devices "
             "or dehydrated devices, in order. Reading deletes nothing. From then on, the "
             "connection gets the `keys` push.",
     .fields = FIELDS(REQUIRED("device", STRING, "the device's id", .max = KEY_ID_BYTES_MAX),
                      REQUIRED("from", INT, "`next` of the previous page, or 0 for the start")),
     .answers = FIELDS(
         ALWAYS("events", "todevice[]", "the messages; it can be empty although `more` is `true`"),
         ALWAYS("next", "int", "where the next page starts"),
         ALWAYS("more", "bool", "whether the queue has more records now"),
         ALWAYS("one_time_keys", "int", "how many one-time keys the device has left"),
         ALWAYS("fallback", "bool", "whether the device has a fallback key")),
     .example = "{\"device\":\"LAPTOP\",\"from\":0}",
     .answer = "{\"events\":[{\"u\":\"alice\",\"type\":\"m.room.encrypted\","
               "\"content\":{\"ciphertext\":\"AwogGJJz\"}}],"
               "\n \"next\":2,\"more\":false,\"one_time_keys\":0,\"fallback\":false}"},
    {0},
};
