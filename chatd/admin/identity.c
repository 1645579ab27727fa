/* chatd/admin/identity.c -- see identity.h. */
#include "chatd/admin/identity.h"

#include <stdio.h>

#include "chatd/accounts/browser_session.h"
#include "chatd/accounts/email.h"
#include "chatd/accounts/text.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/keys.h"
#include "chatd/db/roster.h"
#include "chatd/db/timers.h"
#include "chatd/live/key_logins.h"
#include "chatd/live/permit.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

/* Check that `by` (an operator if empty) may change the user, and add the same checks to `txn`. The
 * user must not be erased, and only an operator may change an administrator. */
static int require_target(struct db_txn *txn, struct slice by)
{
    db_if_absent(txn, slice_str(USER_ERASED));
    unsigned rank_check = txn->txn.checks_count;
    if (by.len > 0) db_if_absent(txn, slice_str(USER_RANK));
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = txn->txn.stream,
                                .checks = txn->txn.checks,
                                .checks_count = txn->txn.checks_count};
    int err = db_query(txn->task, &query);
    if (err == ERR_REJECTED && query.failed == rank_check) return ERR_PERM;
    return err == ERR_REJECTED || err == ERR_NO_STREAM ? ERR_NOT_FOUND : err;
}

/* ---- changing the login ---- */

const char *identity_validate(struct slice *login)
{
    if (utf8_valid_bytes(*login) != login->len) return "must be valid UTF-8";
    *login = text_trim(*login);
    if (login->len == 0) return "must not be blank";
    if (login->len > LOGIN_BYTES_MAX) return "must be at most 256 bytes long";
    for (size_t i = 0; i < login->len; i++)
        if (((const uint8_t *)login->data)[i] < ' ') return "must not contain control characters";
    return login_validate(*login);
}

static int try_set_login(struct task *task, struct identity_login *request)
{
    struct db_txn *txn = account_txn(task, request->user);
    struct login_change change;
    db_if_present(txn, slice_str(USER_ACCOUNT));
    db_if_absent(txn, slice_str(USER_MANAGED));
    int err = require_target(txn, request->by);
    if (err == 0) err = login_change_read(txn, request->login, &change);
    if (err != 0) return err;
    if (!request->confirmed && slice_equal(request->login, change.before.value)) return 0;
    if (change.renamed) err = login_claim(task, request->login, change.after, request->user);
    if (err != 0) return err;

    login_change_put(txn, &change, request->confirmed);
    account_put_notice(txn, USER_LOGIN_NOTICE, request->by);
    err = db_commit(txn);
    if (err != 0) return err;
    request->changed = true;
    request->former_address = email_address(change.rows);
    login_change_finish(task, &change, request->user);
    return 0;
}

int identity_set_login(struct task *task, struct identity_login *request)
{
    CHECK(!request->confirmed || request->by.len == 0);
    return RETRY_CONFLICTS(task, try_set_login(task, request));
}

/* ---- sessions ---- */

/* Remove the password and all passkeys, because an intruder who knew the password may have added a
 * passkey. */
static int drop_credentials(struct db_txn *txn)
{
    struct item_view managed;
    int err = account_drop_passkeys(txn);
    if (err == 0) err = db_get(txn->task, txn->txn.stream, slice_str(USER_MANAGED), &managed);
    if (err != 0) return err;
    /* An LDAP-managed account keeps its placeholder password, PASSWORD_MANAGED. Otherwise it would
     * appear to have no password, and reauthentication would never ask for one. */
    db_if_version(txn, slice_str(USER_MANAGED), managed.version);
    if (managed.version == 0) db_drop(txn, slice_str(USER_PASSWORD));
    return 0;
}

static int logout_intent(struct task *task, struct slice user, struct intent *intent)
{
    struct stream_head timers;
    int err = db_head(task, KEY(TIMERS_STREAM, user), &timers);
    if (err != 0) return err;
    struct buf *value = task_buf(task);
    buf_varint(value, timers.last);
    *intent = (struct intent){&LOGOUT_INTENT, .value = buf_bytes(value)};
    return 0;
}

static int try_log_out(struct task *task, const struct identity_logout *request)
{
    struct db_txn *txn = account_txn(task, request->user);
    struct intent intent;
    struct slice rows;
    int err = require_target(txn, request->by);
    if (err == 0 && request->password) err = drop_credentials(txn);
    if (err == 0) err = access_rows_get(task, txn->txn.stream, &rows, NULL);
    if (err == 0) err = logout_intent(task, request->user, &intent);
    if (err != 0) return err;
    sessions_revoke_all(txn, rows);
    return intent_commit(txn, intent);
}

int identity_record_recovery(struct db_txn *txn, struct slice user)
{
    struct intent intent;
    int err = logout_intent(txn->task, user, &intent);
    if (err == 0) intent_record(txn, intent);
    return err;
}

/* Run the handler as a late one, which spares the session that `txn` has created. That session has
 * not scheduled anything yet, so all messages are held. */
int identity_finish_recovery(const struct db_txn *txn)
{
    struct buf *all = task_buf(txn->task);
    buf_varint(all, UINT64_MAX);
    return intent_finish(txn,
                         (struct intent){&LOGOUT_INTENT, .value = buf_bytes(all), .late = true});
}

/* Remove the user's encryption devices. Mark them as expired, because an expired device keeps its
 * secrets for the next login. Otherwise an administrator could destroy the only keys to a user's
 * history. If `late`, keep the devices of logins that began since. Returns ERR_NOT_FOUND if the
 * user has no keys. */
static int try_expire_devices(struct task *task, struct slice user, bool late)
{
    struct user_keys *keys;
    int err = keys_read(task, user, &keys);
    if (err != 0) return err;
    if (keys->version == 0) return ERR_NOT_FOUND;
    struct slice rows = {0};
    if (late) err = access_rows_get(task, KEY(USER_STREAM, user), &rows, NULL);
    if (err != 0) return err;
    for (struct key_device *device = NULL; keys_next(keys, &device);) {
        if (device->dehydrated || (late && !identity_login_has_ended(&device->login, rows)))
            continue;
        if (keys->txn == NULL) err = keys_edit(task, keys);
        if (err != 0) return err;
        keys_drop_device(keys, device, true);
    }
    return keys->txn == NULL ? 0 : keys_commit(keys);
}

int identity_expire_devices(struct task *task, struct slice user, bool late)
{
    int err = RETRY_CONFLICTS(task, try_expire_devices(task, user, late));
    if (err == 0) return roster_fence(task, user);
    return err == ERR_NOT_FOUND ? 0 : err;
}

bool identity_login_has_ended(const struct key_login *login, struct slice rows)
{
    struct credential credential = {.kind = login->kind, .issued_ms = login->issued_ms};
    struct item_view session = {0};
    if (login->kind == CREDENTIAL_BROWSER &&
        !access_row_find(rows, USER_BROWSER, login->mark, &session))
        return true;
    snprintf(credential.mark, sizeof(credential.mark), "%.*s", (int)login->mark.len,
             (const char *)login->mark.data);
    snprintf(credential.device, sizeof(credential.device), "%.*s", (int)login->dev.len,
             (const char *)login->dev.data);
    for (struct item_view item; next_item(&rows, &item);)
        if (!slice_is(item.key, USER_OFF) &&
            permit_revokes(&item, &credential, session.version) != REFUSAL_NONE)
            return true;
    return false;
}

int identity_logout_details(struct task *task, struct identity_logout request, const char **details)
{
    struct item_view managed = {0};
    *details = "";
    if (!request.password) return 0;
    int err = db_get(task, KEY(USER_STREAM, request.user), slice_str(USER_MANAGED), &managed);
    *details = managed.version != 0 ? IDENTITY_WITH_PASSKEYS : IDENTITY_WITH_PASSWORD;
    return err;
}

/* The value is the last seq of the user's timers before the logout. A late handler must spare what
 * the user has done since logging in again. */
static int finish_logout(struct task *task, const struct intent *intent)
{
    struct slice user = slice_from(intent->stream, strlen(USER_STREAM));
    struct reader r = reader_of(intent->value);
    /* Clean up any sessions that were created between the read and the commit in `try_log_out`. The
     * cutoff time already invalidates them, but their rows remain. */
    int err =
        intent->late ? 0 : browser_log_out(account_txn(task, user), (struct browser_filter){0});
    if (err == 0 || err == ERR_NOT_FOUND) err = identity_expire_devices(task, user, intent->late);
    return err != 0 ? err : timers_hold(task, user, intent->late ? read_varint(&r) : UINT64_MAX);
}

const struct intent_kind LOGOUT_INTENT = {LOGOUT_KIND, .run = finish_logout};

int identity_log_out(struct task *task, struct identity_logout request)
{
    return RETRY_CONFLICTS(task, try_log_out(task, &request));
}
