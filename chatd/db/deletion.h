/* chatd/db/deletion.h -- deletes an event directly instead of through the `send` operation, so the
 * deleting user need not be a member of the chat.
 *
 * Thread: the task's. */
#ifndef CHATD_DB_DELETION_H_
#define CHATD_DB_DELETION_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

/* Erase the record, and append a `del` event by `user`, which makes clients and search indexes drop
 * their copies. `txn` must be on the record's chat, and must not set any other attribute. */
static inline void deletion_add(struct db_txn *txn, struct slice user,
                                const struct record_view *record)
{
    struct buf *body = task_buf(txn->task), *payload = task_buf(txn->task);
    deletion_body_write(body, record);
    notice_encode(payload, user, body->len > 0 ? buf_bytes(body) : slice_str("{}"));
    db_erase(txn, record->seq);
    db_append(txn, (struct txn_record){
                       .kind = EVENT_DEL, .ref = record->seq, .payload = buf_bytes(payload)});
    if (record->kind == EVENT_REACT && txn->txn.sets_count == 0)
        db_set(txn, slice_str(CHAT_REACTIONS_ERASED), slice_str(""));
}

#endif /* CHATD_DB_DELETION_H_ */
