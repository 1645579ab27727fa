/* chatd/bots/long_text.c -- see long_text.h. */
#include "chatd/bots/long_text.h"

#include "chatd/bots/slack.h"
#include "chatd/db/conflicts.h"
#include "chatd/files/cluster_upload.h"
#include "chatd/files/file.h"
#include "chatd/limits/quotas.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/rpc.h"
#include "chatd/slack/convert.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

enum { EXCERPT_BYTES_MAX = 1000 };

/* Count the file toward the daily bytes of the bot or, as for its messages, of a webhook's owner.
 * Otherwise each new webhook would give its owner another file quota. A file that is already stored
 * costs nothing, so that a retry sends the same message. */
static int charge(struct task *task, struct worker *worker, struct slice bot, struct slice id)
{
    struct file file;
    int err = file_read(task, id, &file);
    if (err != 0 || file.done) return err;
    struct permit *permit = task_alloc(task, sizeof(*permit));
    err = permit_await(task, permit, worker, bot);
    if (err != 0) return err;
    struct slice payer = permit->owner.group[0] != '\0' ? slice_str(permit->owner.id) : bot;
    return quota_bytes(worker, payer, file.size, &(struct fault){0}) ? 0 : ERR_PERM;
}

/* Create the file, or find it again, with file.new. Returns ERR_PERM if that is refused. */
static int create(struct task *task, struct worker *worker, const struct long_text *message,
                  struct slice content, struct slice *id)
{
    struct buf *fields = task_buf(task), *hex = task_buf(task);
    uint8_t sha[SHA_BYTES];
    sha_256(&worker->visits.sha, content, sha);
    buf_hex(hex, sha, SHA_BYTES);
    out_object(fields);
    out_key_string(fields, "c", message->chat);
    out_key_uint(fields, "size", content.len);
    out_key_string(fields, "name", slice_str("message.txt"));
    out_key_string(fields, "mime", slice_str("text/plain; charset=utf-8"));
    out_key_string(fields, "sha256", buf_bytes(hex));
    out_object_end(fields);
    struct reply reply = rpc_call(task, worker, message->bot, "file.new", buf_bytes(fields));
    if (reply.status >= 500 || (reply.status == 429 && reply.after_ms > 0)) return ERR_BUSY;
    if (reply.status != 200) return ERR_PERM;
    if (!scan_member(reply.body, "id", id) || id->len != FILE_ID_BYTES + 2) return ERR_CORRUPT;
    *id = slice_range(*id, 1, id->len - 1);
    return 0;
}

static void upload_opened(void *task, int err, uint64_t at)
{
    (void)at;
    task_wake(task, err);
}

static void upload_ready(void *task)
{
    task_wake(task, 0);
}

/* Store the bytes that the file lacks. Returns ERR_REJECTED if another request got ahead. */
static int complete(struct task *task, struct worker *worker, struct slice id, struct slice content)
{
    static const struct upload_calls CALLS = {upload_opened, upload_ready, upload_ready};
    struct file file;
    int err = file_read(task, id, &file);
    if (err != 0 || file.done) return err;
    struct upload *upload = upload_open(task->client, &worker->visits.uploads, &file, &CALLS, task);
    err = task_wait(task);
    while (err == 0 && upload_at(upload) < content.len) {
        struct slice chunk = slice_from(content, upload_at(upload));
        if (chunk.len > FILE_CHUNK_BYTES) chunk.len = FILE_CHUNK_BYTES;
        upload_write(upload, chunk);
        if (upload_full(upload)) err = task_wait(task);
        if (err == 0) err = upload_err(upload);
    }
    if (err == 0 && !upload_flush(upload)) err = task_wait(task);
    if (err == 0) err = upload_err(upload);
    uint8_t sha[SHA_BYTES];
    if (err == 0) upload_digest(upload, sha);
    upload_close(upload);
    if (err != 0) return err;
    /* The upload was resumed, and a holder of the bot's token had stored other bytes. */
    if (memcmp(sha, file.sha, SHA_BYTES) != 0) return ERR_PERM;
    struct db_txn *txn = file_txn(task, &file);
    file_set_done(txn, sha);
    return db_commit(txn);
}

int long_text_attach(struct task *task, struct worker *worker, struct long_text *message)
{
    message->media = slice_str("");
    if (message->text.len <= SLACK_TEXT_BYTES_MAX) return 0;
    struct buf *content = task_buf(task), *text = task_buf(task);
    struct slice id;
    markdown_unescape(message->text, content);
    int err = create(task, worker, message, buf_bytes(content), &id);
    if (err == 0) err = charge(task, worker, message->bot, id);
    if (err == 0) err = RETRY_CONFLICTS(task, complete(task, worker, id, buf_bytes(content)));
    if (err != 0 && err != ERR_PERM) return err;

    markdown_convert(message->text, err == 0 ? EXCERPT_BYTES_MAX : SLACK_TEXT_BYTES_MAX, text);
    if (err == 0) {
        const uint8_t *marker =
            memmem(text->data, text->len, MARKDOWN_TRUNCATED, strlen(MARKDOWN_TRUNCATED));
        if (marker != NULL) text->len = (size_t)(marker - text->data);
        md_newline(text);
        buf_str(text, "\u2026 (the full text is attached)");
        message->media =
            task_format(task, "[{\"id\":\"%.*s\"}]", (int)id.len, (const char *)id.data);
    }
    message->text = buf_bytes(text);
    return 0;
}
