/* chatd/files/gc.c -- see gc.h. */
#include "chatd/files/gc.h"

#include "chatd/db/hold.h"
#include "chatd/files/quota.h"
#include "chatd/files/reference.h"
#include "chatd/files/remove.h"
#include "log/base/bytes.h"
#include "log/stream/tags.h"

/* How often to recheck an attached file: daily in chats that have been trimmed, and weekly in other
 * chats. Polling is needed because no event reports that retention has removed a message. */
enum { DAY_MS = 24 * 3600 * 1000, WEEK_MS = 7 * DAY_MS };

/* Pages are small because the first chat usually still needs the file, which ends the search. */
enum { CHATS_PER_PAGE = 8 };

/* Search the chats where the file was ever attached. *keep_ms receives how long to keep the file,
 * or 0 if no chat needs it. */
static int find_use(struct task *task, struct slice id, int64_t *keep_ms)
{
    struct db_scan *chats = db_scan(task, query_attributes(db_name(task, FILE_STREAM, id),
                                                           slice_str(FILE_CHAT), CHATS_PER_PAGE));
    const struct task_block *mark = task_mark(task);
    *keep_ms = 0;
    for (struct item_view item; db_next_item(chats, &item); task_free_since(task, mark)) {
        struct reference found;
        struct slice chat;
        CHECK(key_strip(item.key, FILE_CHAT, &chat));
        int err = reference_find(task, chat, id, 0, NULL, &found);
        if (err != 0 && err != ERR_NO_STREAM) return err;
        bool needed = found.seq > 0 || found.uncertain;
        err = needed ? 0 : hold_read(task, chat, &needed);
        if (err != 0) return err;
        if (needed) {
            *keep_ms = found.seq > 0 && found.head.first > 1 ? DAY_MS : WEEK_MS;
            return 0;
        }
    }
    return chats->err;
}

int gc_check_file(struct task *task, int64_t now_ms, struct slice id, int64_t *again_ms)
{
    struct file file;
    *again_ms = 0;
    int err = file_read(task, id, &file);
    if (err == 0) {
        int64_t until_ms = file.use_version == 0 ? file.until_ms : file.use_ms + GC_GRACE_MS;
        int64_t keep_ms = until_ms - now_ms;
        if (keep_ms <= 0) err = find_use(task, id, &keep_ms);
        if (keep_ms > 0) *again_ms = now_ms + keep_ms;
        if (keep_ms > 0 || err != 0) return err;
        err = file_remove_as_read(task, &file);
    } else if (err == ERR_NOT_FOUND) { /* Finish a removal that was interrupted. */
        err = file.gone ? file_remove_as_read(task, &file) : 0;
    }
    if (err != ERR_REJECTED) return err;
    *again_ms = now_ms + GC_GRACE_MS; /* A message is about to attach the file. */
    return 0;
}

int gc_message_deleted(struct task *task, struct slice chat, seq_t seq, bool hot_only)
{
    struct store_query query = query_records(chat, seq, 1);
    query.hot_only = hot_only;
    query.with_hidden = true;
    query.to = seq;
    query.limit_bytes = PAYLOAD_BYTES_MAX;
    int err = db_query(task, &query);
    /* ERR_RESET and ERR_NO_STREAM mean that the message has been trimmed. */
    if (err != 0) return err == ERR_RESET || err == ERR_NO_STREAM ? 0 : err;
    struct slice rows = buf_bytes(&query.rows), id;
    struct record_view message;
    (void)next_record(&rows, &message);

    /* The payload is erased, but the tags still name the files. */
    struct reader tags = tags_named(message.tags);
    while (err == 0 && reader_left(&tags) > 0) {
        if (!key_strip(read_slice(&tags, TAG_BYTES_MAX), FILE_TAG, &id) || !file_id_valid(id))
            continue;
        int64_t again_ms;
        err = gc_check_file(task, env_wall_ms(task->env), id, &again_ms);
        /* Queue an extra check only if it is due soon. A later time means that other messages
         * attach the file, so the file's regular queue entry is enough. */
        if (err == 0 && again_ms != 0 && again_ms <= env_wall_ms(task->env) + GC_GRACE_MS)
            err = db_commit(file_due_txn(task, id, again_ms, DUE_ONCE));
    }
    return err;
}

static int count_or_remove(struct task *task, const struct intent *intent)
{
    struct reader quota = reader_of(intent->value);
    struct file file;
    int err = file_read(task, slice_from(intent->stream, strlen(FILE_STREAM)), &file);
    if (err == 0) err = quota_take(task, &file, read_varint(&quota));
    /* A retry of the request may have found the file, and sent it already. */
    if (err == ERR_TOO_BIG && file.use_version != 0) return quota_take(task, &file, UINT64_MAX);
    if (err == ERR_TOO_BIG) err = file_remove_as_read(task, &file);
    return err == ERR_NOT_FOUND ? 0 : err;
}

const struct intent_kind QUOTA_INTENT = {"quota", .run = count_or_remove};
