/* chatd/accounts/op_device.c -- me.devices and me.device.drop: list and log out a user's devices.
 *
 * Dropping a device permanently revokes its id and its latest token or cookie. One transaction does
 * both, and fails if the device has used a newer token in the meantime. Front-ends watch the user's
 * stream, and close the device's connections when they see the change (chatd/live/access.h).
 *
 * Tests: device_test. */
#include "chatd/accounts/browser_session.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/conflicts.h"
#include "chatd/live/key_logins.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

static int op_me_devices(struct rpc *rpc)
{
    struct buf *out = rpc->reply;
    struct device_value value;
    struct slice rows, id;
    int err = access_rows_get(rpc->task, rpc->user_stream, &rows, NULL);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    const struct session *session = rpc_session(rpc);
    if (session == NULL) return ERR_CANCELED;
    out_key(out, "devices");
    out_array(out);
    for (struct item_view item; next_item(&rows, &item);) {
        if (!key_strip(item.key, USER_DEVICE, &id) || device_decode(item.value, &value) != 0)
            continue;
        bool online = session->person != NULL && person_device_online(session->person, id);
        out_object(out);
        out_key_string(out, "dev", id);
        if (value.agent.len > 0) out_key_string(out, "ua", value.agent);
        out_key_uint(out, "first", (uint64_t)value.first_ms);
        out_key_uint(out, "last", (uint64_t)value.last_ms);
        out_key_bool(out, "on", online || slice_equal(id, rpc->device));
        out_object_end(out);
    }
    out_array_end(out);
    return 0;
}

/* Delete the oldest revocations under `prefix` once there are ACCESS_DROPPED_MAX of them. Raise
 * *floor_ms (USER_FLOOR) to the time of the deleted revocations. The revoked tokens stay invalid,
 * because the server refuses all tokens issued before that time. */
static void prune_oldest(struct db_txn *txn, struct slice rows, const char *prefix,
                         int64_t *floor_ms)
{
    struct item_view item, oldest[2];
    unsigned count = 0;
    while (next_item(&rows, &item)) {
        if (!slice_starts(item.key, prefix)) continue;
        if (strcmp(prefix, USER_REVOKED_TOKEN) == 0 && item.value.len < DROPPED_TOKEN_BYTES)
            continue; /* Skip revocations from browser logouts, which browser_session.c prunes. */
        if (count < 2 || item.version < oldest[1].version) oldest[count == 0 ? 0 : 1] = item;
        if (++count >= 2 && oldest[1].version < oldest[0].version) {
            oldest[1] = oldest[0];
            oldest[0] = item;
        }
    }
    /* Delete up to two, so that the list shrinks again if concurrent requests pushed it over the
     * limit. */
    for (unsigned i = 0; i < 2 && count >= ACCESS_DROPPED_MAX + i; i++) {
        db_drop(txn, oldest[i].key);
        if (access_row_ms(&oldest[i]) > *floor_ms) *floor_ms = access_row_ms(&oldest[i]);
    }
}

static void prune(struct db_txn *txn, struct slice rows)
{
    struct item_view floor = find_item(rows, slice_str(USER_FLOOR));
    int64_t floor_ms = access_row_ms(&floor);
    unsigned sets_before = txn->txn.sets_count;
    prune_oldest(txn, rows, USER_REVOKED_DEVICE, &floor_ms);
    prune_oldest(txn, rows, USER_REVOKED_TOKEN, &floor_ms);
    if (txn->txn.sets_count == sets_before) return;
    db_if_version(txn, slice_str(USER_FLOOR), floor.version);
    db_set(txn, slice_str(USER_FLOOR), db_time(txn->task, floor_ms));
}

/* Add the revocation of `device` to `txn`, even if the device has never logged in. */
static void drop_one(struct db_txn *txn, struct slice rows, struct slice device, int64_t now_ms)
{
    struct task *task = txn->task;
    struct slice key = db_name(task, USER_DEVICE, device);
    struct item_view item = find_item(rows, key);
    struct device_value value;
    db_if_version(txn, key, item.version);
    db_drop(txn, key);
    db_set(txn, db_name(task, USER_REVOKED_DEVICE, device), db_time(task, now_ms));
    if (device_decode(item.value, &value) == 0 && value.token.len == AUTH_MARK_BYTES) {
        uint8_t *dropped = task_alloc(task, DROPPED_TOKEN_BYTES);
        put_u64(dropped, (uint64_t)now_ms);
        db_set(txn, db_name(task, USER_REVOKED_TOKEN, value.token),
               (struct slice){dropped, DROPPED_TOKEN_BYTES});
        db_drop(txn, db_name(task, USER_BROWSER, value.token));
    }
    prune(txn, rows);
}

static int op_me_device_drop(struct rpc *rpc)
{
    struct slice rows, device = arg_text(rpc->args, "dev");
    bool own, all = arg_flag(rpc->args, "all");
    if (all == (device.len > 0))
        return rpc_bad_field(rpc, "dev", "or all:true must be given, not both");
    struct conflicts conflicts = conflicts_begin(rpc->task);
    for (int paused = 0; paused == 0; paused = conflicts_pause(&conflicts)) {
        struct db_txn *txn = db_txn(rpc->task, rpc->user_stream);
        int err = access_rows_get(rpc->task, rpc->user_stream, &rows, NULL);
        /* A new user who has made only HTTP requests may have no stream yet. */
        if (err != 0 && err != ERR_NO_STREAM) return err;
        if (all)
            sessions_revoke_all(txn, rows, env_wall_ms(rpc->task->env));
        else
            drop_one(txn, rows, device, env_wall_ms(rpc->task->env));
        err = key_logins_before(rpc->task, rpc_session(rpc), &txn->txn, &own);
        intent_record(txn, (struct intent){.kind = &DEVICE_REMOVAL_INTENT});
        if (err == 0) err = account_commit(txn);
        if (err == 0) return key_logins_after(rpc->task, rpc->worker, rpc->user, own);
        /* ERR_NOT_FOUND means that the rows changed after they were read, so retry. */
        if (err != ERR_NOT_FOUND) return err;
    }
    return ERR_BUSY;
}

const struct op_row DEVICE_OPS[] = {
    {.name = "me.devices",
     .guards = GUARD_READ_ONLY,
     .run = op_me_devices,
     .does = "Lists the devices from which the user has logged in, up to the 50 most recent.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("devices", "signin[]", "the devices, sorted by id (in byte order)")),
     .example = "{}",
     .answer = "{\"devices\":[{\"dev\":\"phone\",\"ua\":\"web/1\","
               "\"first\":1790000000000,\"last\":1790000000000,\"on\":true}]}"},

    {.name = "me.device.drop",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_device_drop,
     .does = "Logs devices out. Their connections are closed with code 4501 on every front-end. "
             "From then on, the server refuses each device's id and its latest token. With `all`, "
             "the server also refuses every token issued up to now.",
     .fields =
         FIELDS(OPTIONAL("dev", DEVICE, "the device to log out; give either this field or `all`"),
                OPTIONAL("all", BOOL, "`true`: log out all devices, including this one")),
     .answers = NO_FIELDS,
     .example = "{\"dev\":\"lost-phone\"}",
     .answer = "{}"},
    {0},
};
