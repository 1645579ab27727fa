/* chatd/files/reference.c -- see reference.h. */
#include "chatd/files/reference.h"

static struct store_query query_tagged(enum store_query_kind kind, struct slice chat)
{
    struct store_query query = query_page(kind, chat, TAG_SEQS_MAX);
    query.limit_bytes = PAYLOAD_BYTES_MAX;
    return query;
}

int reference_find(struct task *task, struct slice chat, struct slice id, seq_t from,
                   const struct txn_check *check, struct reference *out)
{
    struct store_query tags = query_tagged(STORE_TAG, chat);
    tags.prefix = db_name(task, FILE_TAG, id);
    tags.checks = check;
    tags.checks_count = check != NULL;
    tags.with_hidden = check == NULL;
    const struct task_block *mark = task_mark(task);
    unsigned deleted_count = 0;
    *out = (struct reference){0};
    /* Several pages may be needed. A page may hold only deleted messages, because the next message
     * is too long to fit. */
    for (bool more = true; more && !out->uncertain; task_free_since(task, mark)) {
        int err = db_query(task, &tags);
        if (err != 0) return err;
        out->head = tags.head;
        tags.checks_count = 0;
        struct buf *seqs = task_buf(task);
        struct slice rows = buf_bytes(&tags.rows);
        for (struct item_view item; next_item(&rows, &item);)
            if (item.seq >= from) buf_u64(seqs, item.seq);
        if (seqs->len == 0) return 0;

        struct store_query messages = query_tagged(STORE_PICKED, chat);
        messages.picks = buf_bytes(seqs);
        /* There is no need to fetch cold history, because a cold message's stub shows whether it is
         * deleted. */
        messages.hot_only = true;
        messages.with_hidden = tags.with_hidden;
        err = db_query(task, &messages);
        if (err != 0) return err;
        out->head = messages.head;
        rows = buf_bytes(&messages.rows);
        for (struct record_view message; next_record(&rows, &message); deleted_count++) {
            if ((message.flags & RECORD_ERASED) == 0) {
                out->seq = message.seq;
                return 0;
            }
            tags.from = message.seq;
        }
        more = messages.more;
        out->uncertain = deleted_count >= TAG_SEQS_MAX;
    }
    return 0;
}
