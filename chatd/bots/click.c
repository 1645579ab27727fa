/* chatd/bots/click.c -- see click.h. */
#include "chatd/bots/click.h"

#include "chatd/bots/response_url.h"
#include "chatd/proto/limits.h"

int click_read(struct task *task, struct click *click)
{
    struct item_view item;
    int err =
        db_get(task, slice_str(RESPONSES_STREAM), db_name(task, RESPONSES_CLICK, click->id), &item);
    if (err != 0) return err;
    click->version = item.version;
    if (item.version == 0) return 0;
    struct reader r = reader_of(item.value);
    click->state = (enum click_state)read_bounded(&r, CLICK_UNCONFIRMED);
    click->time_ms = (int64_t)read_u64(&r);
    click->bot = read_slice(&r, ID_BYTES_MAX);
    click->taker = read_slice(&r, CLICK_KEY_BYTES_MAX);
    return r.failed ? ERR_CORRUPT : 0;
}

int click_write(struct task *task, struct click *click)
{
    struct slice key = db_name(task, RESPONSES_CLICK, click->id);
    struct buf *value = task_buf(task);
    struct db_txn *txn = db_txn(task, slice_str(RESPONSES_STREAM));
    int err = click->version == 0 ? responses_sweep(txn) : 0;
    if (err != 0) return err;
    buf_varint(value, click->state);
    buf_u64(value, (uint64_t)click->time_ms);
    buf_slice(value, click->bot);
    buf_slice(value, click->taker);
    db_if_version(txn, key, click->version);
    db_set(txn, key, buf_bytes(value));
    err = db_commit(txn);
    if (err == 0) click->version = txn->outcome.version;
    return err;
}
