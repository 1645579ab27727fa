/* chatd/live/key_logins.c -- see key_logins.h. Calls permit. */
#include "chatd/live/key_logins.h"

#include <stdio.h>

#include "chatd/db/access_rows.h"
#include "chatd/db/keys.h"
#include "chatd/db/roster.h"
#include "chatd/live/permit.h"
#include "log/base/level.h"

enum { ATTEMPTS_MAX = 10 };

static enum refusal judge(struct worker *worker, const struct key_login *login, struct slice rows)
{
    struct credential credential = {.kind = login->kind, .issued_ms = login->issued_ms};
    snprintf(credential.mark, sizeof(credential.mark), "%.*s", (int)login->mark.len,
             (const char *)login->mark.data);
    snprintf(credential.device, sizeof(credential.device), "%.*s", (int)login->dev.len,
             (const char *)login->dev.data);
    return permit_judge(worker, &credential, rows);
}

/* The devices are read first, so that the access rows have every login that they name. A removal
 * does not check the device's own state: its holder could keep changing that to escape it.
 * ERR_NOT_FOUND: the user has no keys. */
static int try_sweep(struct task *task, struct worker *worker, struct slice user, bool expired)
{
    struct user_keys *keys;
    struct slice rows = {0};
    int err = keys_read(task, user, &keys);
    if (err != 0) return err;
    if (keys->version == 0) return ERR_NOT_FOUND;
    err = access_rows_get(task, db_name(task, USER_STREAM, user), &rows, NULL);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        enum refusal refusal =
            device->dehydrated ? REFUSAL_NONE : judge(worker, &device->login, rows);
        if (!refusal_final(refusal)) continue;
        err = keys->txn == NULL ? keys_edit(task, keys) : 0;
        if (err != 0) return err;
        keys_drop_device(keys, device, expired || refusal == REFUSAL_EXPIRED);
    }
    return keys->txn == NULL ? 0 : keys_commit(keys);
}

static int sweep(struct task *task, struct worker *worker, struct slice user, bool expired)
{
    if (client_level(task->client) < LEVEL_ENCRYPTION) return 0;
    int err = ERR_REJECTED;
    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX && err == ERR_REJECTED; attempt++)
        err = try_sweep(task, worker, user, expired);
    if (err == 0) return roster_fence(task, user);
    return err == ERR_NOT_FOUND ? 0 : err == ERR_REJECTED ? ERR_BUSY : err;
}

int key_logins_sweep(struct task *task, struct worker *worker, struct slice user)
{
    return sweep(task, worker, user, false);
}

void key_logins_expire(struct task *task, struct worker *worker, struct slice user)
{
    (void)sweep(task, worker, user, true);
}
