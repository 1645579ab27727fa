/* chatd/live/key_logins.c -- see key_logins.h. Calls permit.c. */
#include "chatd/live/key_logins.h"

#include <stdio.h>

#include "chatd/db/access_rows.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/keys.h"
#include "chatd/db/roster.h"
#include "chatd/live/session.h"
#include "log/base/bytes.h"

#define DEVICE_EXPIRY_KIND "device-expiry"

struct sweep {
    struct worker *worker;
    struct slice user;
    struct slice uncommitted; /* Access rows that are not committed yet. */
    bool expired;
};

static enum refusal validate_login(struct worker *worker, const struct key_login *login,
                                   struct slice rows)
{
    struct credential credential = {.kind = login->kind, .issued_ms = login->issued_ms};
    snprintf(credential.mark, sizeof(credential.mark), "%.*s", (int)login->mark.len,
             (const char *)login->mark.data);
    snprintf(credential.device, sizeof(credential.device), "%.*s", (int)login->dev.len,
             (const char *)login->dev.data);
    return permit_validate(worker, &credential, rows);
}

/* Set *pending if an unfinished request is about to expire the user's devices. Removing them
 * instead would make them erase their keys. */
static int expiry_is_pending(struct task *task, struct slice user, bool *pending)
{
    static const char *const KEYS[] = {INTENT_KEY DEVICE_EXPIRY_KIND "/",
                                       INTENT_KEY LOGOUT_KIND "/"};
    int err = 0;
    for (size_t i = 0; i < ARRAY_COUNT(KEYS) && err == 0 && !*pending; i++) {
        struct item_view item = {0};
        err = db_get(task, KEY(USER_STREAM, user), slice_str(KEYS[i]), &item);
        *pending = item.version != 0;
    }
    return err;
}

/* Make one attempt to remove the encryption devices whose login has ended. Read the devices before
 * the access rows, so that the rows include the login of even the newest device. The removal does
 * not require the device's state to be unchanged. Otherwise a device could avoid removal by
 * changing its state repeatedly. Returns ERR_NOT_FOUND if the user has no keys. */
static int try_sweep(struct task *task, const struct sweep *sweep)
{
    struct user_keys *keys;
    struct slice stored = {0};
    struct buf *rows = task_buf(task);
    int err = keys_read(task, sweep->user, &keys);
    if (err != 0) return err;
    if (keys->version == 0) return ERR_NOT_FOUND;
    err = access_rows_get(task, db_name(task, USER_STREAM, sweep->user), &stored, NULL);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    /* Leave out the USER_OFF row, which marks a deactivated user. With that row, permit_validate
     * could report the deactivation instead of a revoked login. The row itself removes no
     * devices, because a suspension by the directory is reversible. */
    for (struct item_view item; next_item(&stored, &item);)
        if (!slice_is(item.key, USER_OFF)) item_encode(&item, rows);
    buf_put(rows, sweep->uncommitted.data, sweep->uncommitted.len);
    bool expired = sweep->expired;
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        if (device->dehydrated) continue;
        enum refusal refusal = validate_login(sweep->worker, &device->login, buf_bytes(rows));
        if (!refusal_final(refusal)) continue;
        err = keys->txn == NULL ? expiry_is_pending(task, sweep->user, &expired) : 0;
        if (err == 0 && keys->txn == NULL) err = keys_edit(task, keys);
        if (err != 0) return err;
        keys_drop_device(keys, device, expired || refusal == REFUSAL_EXPIRED);
    }
    return keys->txn == NULL ? 0 : keys_commit(keys);
}

static int run_sweep(struct task *task, struct sweep sweep)
{
    int err = RETRY_CONFLICTS(task, try_sweep(task, &sweep));
    if (err == 0) return roster_fence(task, sweep.user);
    return err == ERR_NOT_FOUND ? 0 : err;
}

static int finish_sweep(struct task *task, const struct intent *intent)
{
    return run_sweep(task, (struct sweep){.worker = intent->worker,
                                          .user = slice_from(intent->stream, strlen(USER_STREAM)),
                                          .expired = intent->kind == &DEVICE_EXPIRY_INTENT});
}

const struct intent_kind DEVICE_REMOVAL_INTENT = {"device-removal", .run = finish_sweep};
const struct intent_kind DEVICE_EXPIRY_INTENT = {DEVICE_EXPIRY_KIND, .run = finish_sweep};

int key_logins_sweep(struct task *task, struct worker *worker, struct slice user)
{
    return intent_resume(
        task, (struct intent){&DEVICE_REMOVAL_INTENT, KEY(USER_STREAM, user), .worker = worker});
}

int key_logins_expire(struct task *task, struct worker *worker, struct slice user)
{
    int err = intent_resume(
        task, (struct intent){&DEVICE_EXPIRY_INTENT, KEY(USER_STREAM, user), .worker = worker});
    return err == 0 ? 0 : ERR_UNKNOWN;
}

int key_logins_before(struct task *task, const struct session *caller, const struct txn *logout,
                      bool *own)
{
    struct buf *uncommitted = task_buf(task);
    *own = false;
    for (unsigned i = 0; i < logout->sets_count && caller != NULL; i++) {
        const struct txn_set *set = &logout->sets[i];
        const struct item_view item = {.key = set->key, .value = set->value, .version = INT64_MAX};
        if (set->flags & TXN_SET_DROP) continue;
        *own |= permit_revokes(&item, &caller->access.credential, 0) != REFUSAL_NONE;
        item_encode(&item, uncommitted);
    }
    if (!*own) return 0;
    return run_sweep(task, (struct sweep){.worker = caller->worker,
                                          .user = task_copy(task, session_user(caller)),
                                          .uncommitted = buf_bytes(uncommitted)});
}

static void sweep_in_background(struct task *task, void *arg)
{
    const struct sweep *sweep = arg;
    (void)!key_logins_sweep(task, sweep->worker, sweep->user);
}

int key_logins_after(struct task *task, struct worker *worker, struct slice user, bool own)
{
    if (!own) return key_logins_sweep(task, worker, user);
    struct task *background = task_create(task->scheduler);
    struct sweep *sweep = task_alloc(background, sizeof(*sweep));
    *sweep = (struct sweep){.worker = worker, .user = task_copy(background, user)};
    task_start(background, sweep_in_background, sweep);
    return 0;
}
