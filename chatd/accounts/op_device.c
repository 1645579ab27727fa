/* chatd/accounts/op_device.c -- me.devices and me.device.drop: where the user is signed in.
 *
 * A dropped device's name and last token never come in again; both are written in one transaction,
 * on condition that the token is still the last. A browser that came by a cookie is signed out.
 * Those connected are closed by the tail of the user's stream (chatd/live/access.h), on every
 * front-end. */
#include <stdlib.h>

#include "chatd/accounts/reset_link.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum { ATTEMPTS_MAX = 5, SECOND_MS = 1000 };

struct devices {
    struct call call;
    struct client_query query;
    struct client_txn txn;
    char stream[USER_STREAM_BYTES], device[ID_BYTES_MAX];
    uint8_t stream_len, device_len; /* No device: all of them. */
    unsigned attempts_count;
};

static struct devices *devices_make(struct session *session, struct op *op)
{
    struct devices *devices = mem_zero(sizeof(*devices));
    call_begin(&devices->call, session, op->id);
    devices->stream_len = (uint8_t)user_stream(devices->stream, session_user(session)).len;
    return devices;
}

static void devices_free(struct devices *devices)
{
    buf_free(&devices->query.query.rows);
    free(devices);
}

static void devices_err(struct devices *devices, int err)
{
    call_err(&devices->call, err);
    devices_free(devices);
}

static void devices_read(struct devices *devices, void (*done)(struct client_query *, int))
{
    buf_free(&devices->query.query.rows);
    access_read(devices->call.worker->client, (struct slice){devices->stream, devices->stream_len},
                0, &devices->query, done);
}

/* ---- me.devices ---- */

static void device_write(const struct session *session, struct slice name,
                         const struct device_value *value, struct buf *ok)
{
    bool online = session->person != NULL && person_device_online(session->person, name);
    out_object(ok);
    out_key_string(ok, "dev", name);
    if (value->agent.len > 0) out_key_string(ok, "ua", value->agent);
    out_key_uint(ok, "first", (uint64_t)value->first_ms);
    out_key_uint(ok, "last", (uint64_t)value->last_ms);
    out_key_bool(ok, "on", online || slice_equal(name, session_device(session)));
    out_object_end(ok);
}

static void list_done(struct client_query *query, int err)
{
    struct devices *devices = CONTAINER_OF(query, struct devices, query);
    struct session *session = devices->call.session;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct buf ok = {0};
    if (err != 0 || session == NULL) {
        devices_err(devices, err != 0 ? err : ERR_CANCELED);
        return;
    }
    out_object(&ok);
    out_key(&ok, "devices");
    out_array(&ok);
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice name;
        struct device_value value;
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, USER_DEVICE, &name) && device_decode(item.value, &value) == 0)
            device_write(session, name, &value, &ok);
    }
    out_array_end(&ok);
    out_object_end(&ok);
    call_ok(&devices->call, &ok);
    devices_free(devices);
}

static void op_me_devices(struct session *session, struct op *op, struct args *args)
{
    (void)args;
    devices_read(devices_make(session, op), list_done);
}

/* ---- me.device.drop ---- */

static void drop_read(struct client_query *query, int err);

static void drop_ok(struct devices *devices)
{
    struct buf ok = {0};
    out_object(&ok);
    out_object_end(&ok);
    call_ok(&devices->call, &ok);
    devices_free(devices);
}

/* Rejected: something changed since it was read. */
static void drop_done(struct client_txn *txn, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct devices *devices = CONTAINER_OF(txn, struct devices, txn);
    (void)after_ms;
    if (err == 0 && outcome->status == 0)
        drop_ok(devices);
    else if (err == 0 && ++devices->attempts_count < ATTEMPTS_MAX)
        devices_read(devices, drop_read);
    else
        devices_err(devices, err != 0 ? err : ERR_BUSY);
}

/* The checks and sets of a drop; keys and values of its own live here. */
struct drop {
    struct txn_check checks[2];
    struct reset_cut cut;
    struct txn_set sets[ACCESS_DEVICES_MAX + ACCESS_BROWSERS_MAX + 2 * ACCESS_FORGET_MAX + 4];
    unsigned checks_count, sets_count;
    char device[ACCESS_KEY_BYTES], token[ACCESS_KEY_BYTES], browser[ACCESS_KEY_BYTES];
    uint8_t now[DROPPED_TOKEN_BYTES], floor[8];
};

static void drop_send(struct devices *devices, const struct drop *drop)
{
    struct txn txn = {.stream = {devices->stream, devices->stream_len},
                      .checks = drop->checks,
                      .checks_count = drop->checks_count,
                      .sets = drop->sets,
                      .sets_count = drop->sets_count};
    devices->txn = (struct client_txn){.txn = &txn, .done = drop_done};
    client_txn(devices->call.worker->client, &devices->txn);
}

/* Tokens tell when they were issued in whole seconds: this one counts as before. */
static void drop_all(struct devices *devices, int64_t now_ms)
{
    struct drop drop = {.checks = {{.kind = TXN_IF_VERSION, .key = slice_str(USER_CUT)}},
                        .checks_count = 1};
    struct reader r = reader_of(buf_bytes(&devices->query.query.rows));
    int64_t cut_ms = (now_ms / SECOND_MS + 1) * SECOND_MS;
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice name;
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str(USER_CUT))) {
            struct reader value = reader_of(item.value);
            int64_t before_ms = (int64_t)read_u64(&value);
            if (before_ms > cut_ms) cut_ms = before_ms; /* Another front-end's clock is ahead. */
            drop.checks[0].number = item.version;
        }
        if ((key_strip(item.key, USER_DEVICE, &name) || key_strip(item.key, USER_BROWSER, &name)) &&
            drop.sets_count < ARRAY_COUNT(drop.sets) - 2)
            drop.sets[drop.sets_count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
    }
    put_u64(drop.now, (uint64_t)cut_ms);
    drop.sets[drop.sets_count++] =
        (struct txn_set){.key = slice_str(USER_CUT), .value = {drop.now, sizeof(uint64_t)}};
    drop.sets[drop.sets_count++] = *reset_cut(&drop.cut, now_ms);
    drop_send(devices, &drop);
}

/* Beyond ACCESS_DROPPED_MAX the oldest rows under prefix go. The floor rises to their time, so that
 * the tokens they refused stay refused. */
static void drop_oldest(struct drop *drop, struct slice rows, const char *prefix, int64_t *floor_ms)
{
    struct reader r = reader_of(rows);
    struct item_view item, oldest[2];
    struct slice name;
    unsigned count = 0;
    while (access_row_next(&r, &item)) {
        if (!key_strip(item.key, prefix, &name)) continue;
        if (strcmp(prefix, USER_REVOKED_TOKEN) == 0 && item.value.len < DROPPED_TOKEN_BYTES)
            continue;
        if (count < 2 || item.version < oldest[1].version) oldest[count == 0 ? 0 : 1] = item;
        if (++count >= 2 && oldest[1].version < oldest[0].version) {
            oldest[1] = oldest[0];
            oldest[0] = item;
        }
    }
    /* Two at a time, so that the list shrinks again after concurrent drops. */
    for (unsigned i = 0; i < 2 && count >= ACCESS_DROPPED_MAX + i; i++) {
        drop->sets[drop->sets_count++] =
            (struct txn_set){.key = oldest[i].key, .flags = TXN_SET_DROP};
        if (access_row_ms(&oldest[i]) > *floor_ms) *floor_ms = access_row_ms(&oldest[i]);
    }
}

static void drop_prune(struct drop *drop, struct slice rows)
{
    struct reader r = reader_of(rows);
    struct item_view item, floor = {.version = 0};
    unsigned before = drop->sets_count;
    while (access_row_next(&r, &item))
        if (slice_equal(item.key, slice_str(USER_FLOOR))) floor = item;
    int64_t floor_ms = access_row_ms(&floor);
    drop_oldest(drop, rows, USER_REVOKED_DEVICE, &floor_ms);
    drop_oldest(drop, rows, USER_REVOKED_TOKEN, &floor_ms);
    if (drop->sets_count == before) return;
    put_u64(drop->floor, (uint64_t)floor_ms);
    drop->sets[drop->sets_count++] =
        (struct txn_set){.key = slice_str(USER_FLOOR), .value = {drop->floor, sizeof(drop->floor)}};
    drop->checks[drop->checks_count++] = (struct txn_check){
        .kind = TXN_IF_VERSION, .key = slice_str(USER_FLOOR), .number = floor.version};
}

/* there: the device's row; of a device that never came in all zeroes, and it never will. */
static void drop_one(struct devices *devices, const struct item_view *there, int64_t now_ms)
{
    struct slice name = {devices->device, devices->device_len};
    struct drop drop = {.checks_count = 1, .sets_count = 2};
    struct device_value value;
    char key[ACCESS_KEY_BYTES];
    put_u64(drop.now, (uint64_t)now_ms);
    drop.checks[0] = (struct txn_check){
        .kind = TXN_IF_VERSION, .key = KEY_IN(key, USER_DEVICE, name), .number = there->version};
    drop.sets[0] = (struct txn_set){.key = drop.checks[0].key, .flags = TXN_SET_DROP};
    drop.sets[1] = (struct txn_set){.key = KEY_IN(drop.device, USER_REVOKED_DEVICE, name),
                                    .value = {drop.now, sizeof(uint64_t)}};
    if (device_decode(there->value, &value) == 0 && value.token.len == AUTH_MARK_BYTES) {
        drop.sets[drop.sets_count++] =
            (struct txn_set){.key = KEY_IN(drop.token, USER_REVOKED_TOKEN, value.token),
                             .value = {drop.now, sizeof(drop.now)}};
        drop.sets[drop.sets_count++] = (struct txn_set){
            .key = KEY_IN(drop.browser, USER_BROWSER, value.token), .flags = TXN_SET_DROP};
    }
    drop_prune(&drop, buf_bytes(&devices->query.query.rows));
    drop_send(devices, &drop);
}

static void drop_read(struct client_query *query, int err)
{
    struct devices *devices = CONTAINER_OF(query, struct devices, query);
    struct slice name, device = {devices->device, devices->device_len};
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item, there = {.version = 0};
    int64_t now_ms = env_wall_ms(devices->call.worker->env);
    if (err != 0 && err != ERR_NO_STREAM) { /* Who never connected may ask over HTTP. */
        devices_err(devices, err);
        return;
    }
    if (device.len == 0) {
        drop_all(devices, now_ms);
        return;
    }
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, USER_DEVICE, &name) && slice_equal(name, device)) there = item;
    }
    drop_one(devices, &there, now_ms);
}

static void op_me_device_drop(struct session *session, struct op *op, struct args *args)
{
    struct slice device = arg_device(args, "dev", ARG_OPTIONAL);
    bool all = arg_bool(args, "all", ARG_OPTIONAL);
    if (!args_failed(args) && all == (device.len > 0))
        args_refuse(args, "dev", "or all:true must be given, not both");
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct devices *devices = devices_make(session, op);
    memcpy(devices->device, device.data, device.len);
    devices->device_len = (uint8_t)device.len;
    devices_read(devices, drop_read);
}

const struct op_row DEVICE_OPS[] = {
    {.name = "me.devices",
     .start = op_me_devices,
     .does = "Lists where the user signed in: the latest 50 devices.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("devices", "signin[]", "the devices, in byte order of their ids")),
     .example = "{}",
     .answer = "{\"devices\":[{\"dev\":\"phone\",\"ua\":\"web/"
               "1\",\"first\":1790000000000,\"last\":1790000000000,\"on\":true}]}"},

    {.name = "me.device.drop",
     .start = op_me_device_drop,
     .does = "Signs devices out, on every front-end: their connections are closed with 4501. A "
             "device that was dropped, and the token that it used last, are refused from then on; "
             "so are, with `all`, all tokens issued up to now.",
     .fields = FIELDS(OPTIONAL("dev", DEVICE, "this device; it or `all` must be given"),
                      OPTIONAL("all", BOOL, "`true`: all devices, this one too")),
     .answers = NO_FIELDS,
     .example = "{\"dev\":\"lost-phone\"}",
     .answer = "{}"},
    {0},
};
