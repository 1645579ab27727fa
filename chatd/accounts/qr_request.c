/* chatd/accounts/qr_request.c -- see qr_request.h. */
#include "chatd/accounts/qr_request.h"

#include "chatd/accounts/account.h"
#include "log/base/bytes.h"

void qr_request_put(struct db_txn *txn, const struct qr_request *request)
{
    struct buf *value = task_buf(txn->task);
    buf_u64(value, (uint64_t)env_wall_ms(txn->task->env));
    buf_u8(value, (uint8_t)request->state);
    buf_u64(value, (uint64_t)request->since_ms);
    buf_u64(value, request->cut);
    buf_slice(value, request->secret);
    buf_slice(value, request->desktop);
    buf_slice(value, request->phone);
    buf_slice(value, request->agent);
    buf_slice(value, request->check);
    db_set(txn, slice_str(USER_QR_LOGIN), buf_bytes(value));
}

/* Returns false if the value is missing, damaged or expired. A time far in the future counts as
 * expired, so that a front-end whose clock is ahead cannot create a long-lived code. */
static bool decode(struct slice value, int64_t now_ms, struct qr_request *request)
{
    struct reader r = reader_of(value);
    int64_t written_ms = (int64_t)read_u64(&r);
    request->state = (enum qr_state)read_u8(&r);
    request->since_ms = (int64_t)read_u64(&r);
    request->cut = read_u64(&r);
    request->secret = read_slice(&r, SECRET_HASH_BYTES);
    request->desktop = read_slice(&r, SECRET_HASH_BYTES);
    request->phone = read_slice(&r, SECRET_HASH_BYTES);
    request->agent = read_slice(&r, value.len);
    request->check = read_slice(&r, QR_CHECK_BYTES);
    return !r.failed && request->state < QR_STATES && written_ms > now_ms - QR_STEP_MS &&
           written_ms < now_ms + QR_STEP_MS;
}

int qr_request_read(struct task *task, struct slice code, struct qr_request *request,
                    struct db_txn **txn)
{
    struct slice key = slice_str(USER_QR_LOGIN), secret, rows;
    struct item_view item;
    if (!cookie_read(code, &request->user, &secret)) return ERR_NOT_FOUND;
    int err = db_get(task, KEY(USER_STREAM, request->user), key, &item);
    if (err != 0) return err;
    if (!decode(item.value, env_wall_ms(task->env), request) ||
        !slice_equal(request->secret, account_key(task, "", secret)))
        return ERR_NOT_FOUND;

    *txn = account_txn(task, request->user);
    account_if_active(*txn);
    db_if_present(*txn, db_name(task, USER_BROWSER, request->desktop));
    db_if_version(*txn, slice_str(USER_RESET_CUT), request->cut);
    err = account_read(*txn, USER_QR_LOGIN, 1, &rows); /* This only evaluates the checks. */
    db_if_version(*txn, key, item.version);
    return err;
}
