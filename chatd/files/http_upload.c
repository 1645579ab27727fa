/* chatd/files/http_upload.c -- the tus protocol requests that get an upload's offset, continue the
 * upload, or cancel it.
 *
 * A PATCH must start at the stored offset. Its body is written to the cluster as it arrives
 * (chatd/files/cluster_upload.h), and reading from the socket pauses while too many chunks are in
 * flight. After the last byte, the SHA-256 is verified and the file is marked complete. If the
 * client disconnects, the bytes that it sent are kept, and a HEAD request to any front-end tells it
 * where to resume.
 * Tests: files_test. */
#include <stdio.h>
#include <time.h>

#include "chatd/files/remove.h"
#include "chatd/files/transfer.h"
#include "chatd/proto/out.h"

/* ---- responses ---- */

static void put_date(struct request *request, const char *name, int64_t time_ms)
{
    char text[64];
    struct tm parts;
    time_t seconds = (time_t)(time_ms / 1000);
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    size_t len = strftime(text, sizeof(text), "%a, %d %b %Y %H:%M:%S GMT", &parts);
    request_field(request, name, (struct slice){text, len});
}

static void reply_offset(struct transfer *transfer, int status, uint64_t at)
{
    char text[NUMBER_BYTES_MAX], location[64];
    struct request *request = transfer->request;
    const struct file *file = &transfer->file;
    request_field(request, "upload-offset", number_text(at, 10, text));
    if (!file->done) put_date(request, "upload-expires", file->until_ms);
    if (status == 201) {
        int len = snprintf(location, sizeof(location), "/v1/files/%s", transfer->lease.id);
        request_field(request, "location", (struct slice){location, (size_t)len});
    }
    if (status == 200) {
        request_field(request, "upload-length", number_text(file->size, 10, text));
        request_cache(request, "no-store");
    }
    if (!transfer->body.is_whole)
        request_reply(request, status, NULL, slice_str(""));
    else if (at == file->size)
        request_reply(request, 200, "text/plain", slice_str("OK"));
    else
        request_reply(request, 400, "text/plain", slice_str("the file is shorter than its length"));
    transfer_end(transfer);
}

static void refuse_offset(struct transfer *transfer, uint64_t at)
{
    struct fault fault;
    (void)fault_set(&fault, FAULT_HEAD,
                    "the upload is at offset %llu: send HEAD to get the current offset",
                    (unsigned long long)at);
    transfer_refuse(transfer, &fault);
}

static void refuse_size(struct transfer *transfer)
{
    struct fault fault;
    uint64_t size = transfer->file.size;
    (void)fault_set(&fault, FAULT_BIG, "the upload %s the file's declared size of %llu byte%s",
                    transfer->body.is_form ? "does not have" : "exceeds", (unsigned long long)size,
                    size == 1 ? "" : "s");
    transfer_refuse(transfer, &fault);
}

/* ---- completing an upload ---- */

/* Start the transfer's only task. `run` must end the transfer. */
static void start_task(struct transfer *transfer, void (*run)(struct task *task, void *transfer))
{
    task_start(task_create(&transfer->worker->scheduler), run, transfer);
}

static void finish(struct task *task, void *arg)
{
    struct transfer *transfer = arg;
    const struct file *file = &transfer->file;
    uint8_t sha[SHA_BYTES];
    upload_digest(transfer->upload, sha);
    if (file->hashed && memcmp(sha, file->sha, SHA_BYTES) != 0) {
        struct fault fault = {.kind = FAULT_FIELD, .msg = FILE_WHY_HASH_MISMATCH};
        int err = file_remove_as_read(task, file);
        if (err != 0) fault = fault_from_err(err);
        transfer_refuse(transfer, &fault);
        return;
    }
    struct db_txn *txn = file_txn(task, file);
    file_set_done(txn, sha);
    int err = db_commit(txn);
    if (err == ERR_REJECTED) /* Another request has already completed the upload. */
        refuse_offset(transfer, file->size);
    else if (err != 0)
        transfer_fail(transfer, err);
    else
        reply_offset(transfer, 204, file->size);
}

static void finish_renewed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    if (refusal != NULL)
        transfer_refuse(transfer, refusal);
    else
        start_task(transfer, finish);
}

/* ---- receiving the body ---- */

/* Called when all received bytes are stored, or the upload has failed. */
static void flushed(void *arg)
{
    struct transfer *transfer = arg;
    int err = upload_err(transfer->upload);
    if (err == ERR_REJECTED) /* Another request is continuing the upload. */
        refuse_offset(transfer, transfer->offset);
    else if (err != 0)
        transfer_fail(transfer, err);
    else if (upload_at(transfer->upload) < transfer->file.size)
        reply_offset(transfer, 204, upload_at(transfer->upload));
    else if (lease_valid(&transfer->lease))
        start_task(transfer, finish);
    else
        lease_renew(&transfer->lease, finish_renewed);
}

static void flush(struct transfer *transfer)
{
    if (upload_flush(transfer->upload)) flushed(transfer);
}

static void room(void *arg);

static void renewed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    if (refusal != NULL)
        transfer_refuse(transfer, refusal);
    else if (!upload_full(transfer->upload))
        room(transfer);
}

static void receive_more(struct budget_waiter *turn)
{
    struct transfer *transfer = CONTAINER_OF(turn, struct transfer, turn);
    if (transfer->gone || !transfer->receiving) return;
    if (lease_valid(&transfer->lease))
        request_receive(transfer->request, true);
    else
        lease_renew(&transfer->lease, renewed);
}

static void room(void *arg)
{
    struct transfer *transfer = arg;
    if (!budget_waiting(&transfer->turn))
        budget_wait(transfer->budget, POOL_NONE, &transfer->turn, receive_more);
}

/* The last byte of the file is held back until a chunked body ends. If that body turns out to be
 * too long, the upload must not look complete. */
static void store(struct transfer *transfer, struct slice bytes)
{
    transfer->bytes -= bytes.len;
    if (transfer->bytes == 0 && bytes.len > 0) {
        transfer->body.holding = true;
        transfer->body.last_byte = ((const uint8_t *)bytes.data)[--bytes.len];
    }
    upload_write(transfer->upload, bytes);
    if (transfer->body.holding && !transfer->receiving)
        upload_write(transfer->upload, (struct slice){&transfer->body.last_byte, 1});
}

static void came(void *arg, struct slice bytes, bool last)
{
    struct transfer *transfer = arg;
    struct budgets *budgets = &transfer->worker->budgets;
    struct budget *before = budgets_switch(budgets, transfer->budget);
    bool fits = transfer->body.is_form ? form_part_take(&transfer->body.form, &bytes, last)
                                       : bytes.len <= transfer->bytes;
    transfer->receiving = !last;
    if (fits) store(transfer, bytes);
    if (!fits) {
        refuse_size(transfer);
    } else if (last || upload_err(transfer->upload) != 0) {
        flush(transfer);
    } else if (upload_full(transfer->upload)) {
        request_receive(transfer->request, false);
    } else if (!budget_ready(transfer->budget) || !lease_valid(&transfer->lease)) {
        request_receive(transfer->request, false);
        room(transfer);
    }
    (void)budgets_switch(budgets, before);
}

/* Handle a client disconnect by flushing the bytes received so far. If the whole body has arrived,
 * the flush has already started. */
static void gone(void *arg)
{
    struct transfer *transfer = arg;
    transfer->gone = true;
    if (transfer->receiving) flush(transfer);
}

static const struct request_calls REQUEST_CALLS = {.came = came, .gone = gone};

static void opened(void *arg, int err, uint64_t at)
{
    struct transfer *transfer = arg;
    const struct file *file = &transfer->file;
    if (err != 0) {
        transfer_fail(transfer, err);
    } else if (transfer->method != HTTP_PATCH) {
        reply_offset(transfer, transfer->method == HTTP_POST ? 201 : 200, at);
    } else if (transfer->offset != at) {
        refuse_offset(transfer, at);
    } else if (transfer->bytes > file->size - at && !transfer->body.is_form) {
        refuse_size(transfer);
    } else if (!transfer->receiving) {
        flush(transfer);
    } else {
        transfer->body.form.left = transfer->bytes = file->size - at;
        request_pieces(transfer->request, &REQUEST_CALLS, transfer);
        request_receive(transfer->request, true);
    }
}

static const struct upload_calls UPLOAD_CALLS = {
    .opened = opened, .room = room, .flushed = flushed};

/* ---- a PATCH for an upload that is already complete ---- */

/* A client that resumes a complete upload sends an empty body, which may be chunked. */
static void body_after_end(void *arg, struct slice bytes, bool last)
{
    struct transfer *transfer = arg;
    (void)last; /* `last` is always true when `bytes` is empty. */
    if (bytes.len > 0)
        refuse_offset(transfer, transfer->file.size);
    else
        reply_offset(transfer, 204, transfer->file.size);
}

static void gone_after_end(void *arg)
{
    body_after_end(arg, slice_str(""), true);
}

static void patch_after_end(struct transfer *transfer)
{
    static const struct request_calls CALLS = {.came = body_after_end, .gone = gone_after_end};
    uint64_t size = transfer->file.size;
    if (transfer->offset != size || transfer->bytes > 0) {
        refuse_offset(transfer, size);
    } else if (!transfer->receiving) {
        reply_offset(transfer, 204, size);
    } else {
        request_pieces(transfer->request, &CALLS, transfer);
        request_receive(transfer->request, true);
    }
}

/* ---- canceling an upload ---- */

static void cancel(struct task *task, void *arg)
{
    struct transfer *transfer = arg;
    struct fault used = {
        .kind = FAULT_DENIED,
        .msg = "the file is attached to a message: delete the message to delete the file"};
    if (transfer->file.use_version > 0) {
        transfer_refuse(transfer, &used);
        return;
    }
    int err = file_remove_as_read(task, &transfer->file);
    if (err != 0) {
        transfer_fail(transfer, err);
        return;
    }
    request_reply(transfer->request, 204, NULL, slice_str(""));
    transfer_end(transfer);
}

void http_upload_begin(struct transfer *transfer)
{
    const struct file *file = &transfer->file;
    if (transfer->method == HTTP_DELETE) {
        start_task(transfer, cancel);
        return;
    }
    if (!file->done) {
        transfer->upload = upload_open(transfer->worker->client, &transfer->worker->visits.uploads,
                                       file, &UPLOAD_CALLS, transfer);
        return;
    }
    if (transfer->method != HTTP_PATCH)
        opened(transfer, 0, file->size);
    else
        patch_after_end(transfer);
}
