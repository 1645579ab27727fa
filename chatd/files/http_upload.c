/* chatd/files/http_upload.c -- a file's bytes come: where an upload stands, going on there, giving
 * it up.
 *
 * Happy path of a PATCH: the upload is opened and stands where the client goes on; what comes is
 * written, and while enough is under way nothing is read from the socket; behind the last byte the
 * digest is compared, and the file is done.
 * When the client goes away, what it sent is kept: it asks by HEAD where to go on, at any
 * front-end. Tests: files_test. */
#include <stdio.h>

#include "chatd/files/transfer.h"
#include "chatd/proto/out.h"

/* ---- answers ---- */

static void tell(struct transfer *transfer, int status, uint64_t at)
{
    char text[NUMBER_BYTES_MAX], place[64];
    struct request *request = transfer->request;
    const struct file *file = &transfer->ask.file;
    request_field(request, "upload-offset", number_text(at, 10, text));
    if (!file->done) transfer_date(request, "upload-expires", file->until_ms);
    if (status == 201) {
        int len = snprintf(place, sizeof(place), "/v1/files/%s", transfer->ask.id);
        request_field(request, "location", (struct slice){place, (size_t)len});
    }
    if (status == 200) {
        request_field(request, "upload-length", number_text(file->size, 10, text));
        request_cache(request, "no-store");
    }
    request_reply(request, status, NULL, slice_str(""));
    transfer_end(transfer);
}

static void refuse_place(struct transfer *transfer, uint64_t at)
{
    struct fault fault;
    (void)fault_set(&fault, FAULT_HEAD, "the upload stands at %llu: ask for it by HEAD",
                    (unsigned long long)at);
    transfer_refuse(transfer, &fault);
}

/* ---- the end of the file ---- */

static void file_done(struct client_txn *txn, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct transfer *transfer = CONTAINER_OF(txn, struct transfer, txn);
    (void)after_ms;
    if (err == 0 && outcome->status == ERR_REJECTED) /* Somebody else brought the same bytes. */
        refuse_place(transfer, transfer->ask.file.size);
    else if (err != 0 || outcome->status != 0)
        transfer_err(transfer, err != 0 ? err : outcome->status);
    else
        tell(transfer, 204, transfer->ask.file.size);
}

/* The bytes are others than were announced: nobody can use them. */
static void wrong_removed(void *arg, int err)
{
    struct transfer *transfer = arg;
    struct fault fault;
    (void)fault_set(&fault, FAULT_FIELD, FILE_WHY_WRONG);
    if (err != 0) fault = fault_from_err(err);
    transfer_refuse(transfer, &fault);
}

static void finish(struct transfer *transfer)
{
    const struct file *file = &transfer->ask.file;
    char stream[FILE_STREAM_BYTES];
    uint8_t sha[SHA_BYTES];
    upload_digest(transfer->upload, sha);
    if (file->hashed && memcmp(sha, file->sha, SHA_BYTES) != 0) {
        file_remove(transfer->worker->client, slice_str(transfer->ask.id), file->use_version,
                    wrong_removed, transfer);
        return;
    }
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_ABOUT), .number = file->about_version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_DONE)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_GONE)}};
    const struct txn_set set = {.key = slice_str(FILE_DONE), .value = {sha, sizeof(sha)}};
    const struct txn txn = {.stream = file_stream(stream, slice_str(transfer->ask.id)),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = &set,
                            .sets_count = 1};
    transfer->txn = (struct client_txn){.txn = &txn, .done = file_done};
    client_txn(transfer->worker->client, &transfer->txn);
}

static void finish_renewed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    if (refusal != NULL)
        transfer_refuse(transfer, refusal);
    else
        finish(transfer);
}

/* ---- its bytes ---- */

/* All that came is written, or it failed. */
static void flushed(void *arg)
{
    struct transfer *transfer = arg;
    int err = upload_err(transfer->upload);
    if (err == ERR_REJECTED) /* Somebody else goes on with it. */
        refuse_place(transfer, transfer->offset);
    else if (err != 0)
        transfer_err(transfer, err);
    else if (upload_at(transfer->upload) < transfer->ask.file.size)
        tell(transfer, 204, upload_at(transfer->upload));
    else if (lease_valid(&transfer->lease))
        finish(transfer);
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
    if (transfer->gone || transfer->bytes == 0) return;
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

static void came(void *arg, struct slice bytes)
{
    struct transfer *transfer = arg;
    struct budgets *budgets = &transfer->worker->budgets;
    struct budget *before = budgets_switch(budgets, transfer->budget);
    upload_write(transfer->upload, bytes);
    transfer->bytes -= bytes.len;
    if (transfer->bytes == 0 || upload_err(transfer->upload) != 0) {
        flush(transfer);
    } else if (upload_full(transfer->upload)) {
        request_receive(transfer->request, false);
    } else if (!budget_ready(transfer->budget) || !lease_valid(&transfer->lease)) {
        request_receive(transfer->request, false);
        room(transfer);
    }
    (void)budgets_switch(budgets, before);
}

/* What it sent is written; the answers above go nowhere. If all of it is there it is flushed
 * already, and so it is before the upload stands open. */
static void gone(void *arg)
{
    struct transfer *transfer = arg;
    bool under_way = transfer->bytes > 0;
    transfer->gone = true;
    if (under_way) flush(transfer);
}

static const struct request_calls REQUEST_CALLS = {.came = came, .gone = gone};

static void opened(void *arg, int err, uint64_t at)
{
    struct transfer *transfer = arg;
    const struct file *file = &transfer->ask.file;
    struct fault fault;
    if (err != 0) {
        transfer_err(transfer, err);
    } else if (transfer->method != HTTP_PATCH) {
        tell(transfer, transfer->method == HTTP_POST ? 201 : 200, at);
    } else if (transfer->offset != at) {
        refuse_place(transfer, at);
    } else if (transfer->bytes > file->size - at) {
        (void)fault_set(&fault, FAULT_BIG, "the file ends at %llu", (unsigned long long)file->size);
        transfer_refuse(transfer, &fault);
    } else if (transfer->bytes == 0) {
        flush(transfer);
    } else {
        request_pieces(transfer->request, &REQUEST_CALLS, transfer);
        request_receive(transfer->request, true);
    }
}

static const struct upload_calls UPLOAD_CALLS = {
    .opened = opened, .room = room, .flushed = flushed};

/* ---- giving it up ---- */

static void removed(void *arg, int err)
{
    struct transfer *transfer = arg;
    if (err == 0) {
        request_reply(transfer->request, 204, NULL, slice_str(""));
        transfer_end(transfer);
    } else {
        transfer_err(transfer, err);
    }
}

/* What a message carries, or may, goes with that. */
static void give_up(struct transfer *transfer)
{
    const struct file_ask *ask = &transfer->ask;
    struct fault fault;
    if (ask->file.use_version > 0) {
        (void)fault_set(&fault, FAULT_DENIED, "a message carries it: it goes with that");
        transfer_refuse(transfer, &fault);
    } else {
        file_remove(transfer->worker->client, slice_str(ask->id), 0, removed, transfer);
    }
}

void tus_begin(struct transfer *transfer)
{
    const struct file *file = &transfer->ask.file;
    if (transfer->method == HTTP_DELETE) {
        give_up(transfer);
        return;
    }
    if (!file->done) {
        transfer->upload = upload_open(transfer->worker->client, &transfer->worker->visits.uploads,
                                       file, &UPLOAD_CALLS, transfer);
        return;
    }
    if (transfer->method != HTTP_PATCH)
        opened(transfer, 0, file->size);
    else if (transfer->offset == file->size && transfer->bytes == 0)
        tell(transfer, 204, file->size);
    else
        refuse_place(transfer, file->size);
}
