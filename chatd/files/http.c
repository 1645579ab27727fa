/* chatd/files/http.c -- requests under /v1/files: what is asked for, and whether the visitor may.
 *
 * Uploads speak tus 1.0 (tus.io): core, creation, expiration and termination; so clients that know
 * it send files as they are. Whether somebody may is judged by the operations file.new and
 * file.get, as for everybody. Tests: files_test. */
#include <jansson.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/files/transfer.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "log/base/bytes.h"

static const char PATH[] = "/v1/files";

/* ---- the end ---- */

void transfer_end(struct transfer *transfer)
{
    transfer->worker->visits.transfers -= transfer->running;
    budget_leave(&transfer->turn);
    budget_leave(&transfer->place);
    budget_disconnect(transfer->budget);
    budget_release(transfer->budget);
    if (transfer->upload != NULL) upload_close(transfer->upload);
    if (transfer->download != NULL) download_close(transfer->download);
    lease_end(&transfer->lease);
    file_ask_end(&transfer->ask);
    free(transfer->wish.range);
    free(transfer->wish.if_range);
    free(transfer->wish.if_none);
    free(transfer);
}

void transfer_refuse(struct transfer *transfer, const struct fault *fault)
{
    request_refuse(transfer->request, fault);
    transfer_end(transfer);
}

void transfer_err(struct transfer *transfer, int err)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NOT_FOUND)
        (void)fault_set(&fault, FAULT_NOCHAT, "no such file, or you cannot read it");
    transfer_refuse(transfer, &fault);
}

void transfer_date(struct request *request, const char *name, int64_t time_ms)
{
    char text[64];
    struct tm parts;
    time_t seconds = (time_t)(time_ms / 1000);
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    size_t len = strftime(text, sizeof(text), "%a, %d %b %Y %H:%M:%S GMT", &parts);
    request_field(request, name, (struct slice){text, len});
}

/* ---- the visitor may ---- */

/* Reports a new file's location and how much is stored, so that the client sends the rest. */
static void file_known(struct file_ask *ask, int err)
{
    struct transfer *transfer = CONTAINER_OF(ask, struct transfer, ask);
    if (err != 0)
        transfer_err(transfer, err);
    else if (transfer->tus || transfer->method == HTTP_POST)
        tus_begin(transfer);
    else
        file_out_begin(transfer);
}

static void allowed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    transfer->ask.told = file_known;
    if (refusal != NULL)
        transfer_refuse(transfer, refusal);
    else
        file_ask(&transfer->ask, transfer->worker->client, slice_str(transfer->ask.id));
}

/* After a long wait the user's access is checked again: the answer may be a link to the bucket. */
static void placed(struct budget_waiter *place)
{
    struct transfer *transfer = CONTAINER_OF(place, struct transfer, place);
    struct worker *worker = transfer->worker;
    struct fault fault;
    if (worker->visits.transfers >= worker->memory.plan.transfers) {
        (void)fault_set(&fault, FAULT_RATE, "too many files come and go, wait a little");
        transfer_refuse(transfer, &fault);
        return;
    }
    worker->visits.transfers++;
    transfer->running = true;
    if (lease_valid(&transfer->lease))
        allowed(&transfer->lease, NULL);
    else
        lease_renew(&transfer->lease, allowed);
}

/* The request goes on counting as one of the user's, as it did while the errand ran. */
static void admit(struct transfer *transfer)
{
    lease_begin(&transfer->lease, transfer->worker);
    transfer->budget = budget_retain(transfer->errand.budget);
    (void)budget_connect(transfer->budget, NULL);
    budget_wait(transfer->budget, POOL_TRANSFER, &transfer->place, placed);
}

/* ---- a new one ---- */

static void new_judged(struct errand *errand, const struct reply *reply)
{
    struct transfer *transfer = CONTAINER_OF(errand, struct transfer, errand);
    json_t *ok = json_loadb(reply->body.data, reply->body.len, 0, NULL);
    const char *id = json_string_value(json_object_get(ok, "id"));
    if (reply->status == 200 && id != NULL && file_id_valid(slice_str(id))) {
        memcpy(transfer->ask.id, id, FILE_ID_BYTES);
        memcpy(transfer->lease.id, id, FILE_ID_BYTES);
        admit(transfer);
    } else {
        request_json(transfer->request, reply->status, reply->after_ms, reply->body);
        transfer_end(transfer);
    }
    json_decref(ok);
}

/* A value of Upload-Metadata into fields, if it is one that we know. */
static bool put_meta(struct slice key, struct slice value, struct buf *fields)
{
    static const char *const NAMES[][2] = {
        {"filename", "name"}, {"filetype", "mime"}, {"sha256", "sha256"}};
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        if (!slice_equal(key, slice_str(NAMES[i][0]))) continue;
        struct buf text = {0};
        bool valid = base64_decode(BASE64, value, &text);
        if (text.len > 0) out_key_string(fields, NAMES[i][1], buf_bytes(&text));
        buf_free(&text);
        return valid;
    }
    return true;
}

/* key value,key value: keys without blanks and commas, values in base64. */
static bool put_metadata(struct slice list, struct buf *fields)
{
    while (list.len > 0) {
        struct slice pair = slice_split(&list, ',');
        while (slice_starts(pair, " "))
            pair = slice_from(pair, 1);
        struct slice key = slice_split(&pair, ' ');
        if (!put_meta(key, pair, fields)) return false;
    }
    return true;
}

static int new_fields(const struct asked *asked, struct slice chat, struct buf *out,
                      struct fault *fault)
{
    uint64_t size;
    if (!slice_number(http_head_field(asked->head, HTTP_UPLOAD_LENGTH), &size))
        return fault_set(fault, FAULT_FRAME, "Upload-Length must tell how long the file is");
    out_object(out);
    if (!put_metadata(http_head_field(asked->head, HTTP_UPLOAD_METADATA), out))
        return fault_set(fault, FAULT_FRAME, "Upload-Metadata must have values in base64");
    out_key_string(out, "c", chat);
    out_key_uint(out, "size", size < (uint64_t)INT_MAX_53 ? size : (uint64_t)INT_MAX_53 - 1);
    out_object_end(out);
    return 0;
}

/* ---- one that is there ---- */

static void file_judged(struct errand *errand, const struct reply *reply)
{
    struct transfer *transfer = CONTAINER_OF(errand, struct transfer, errand);
    if (reply->status == 200) {
        admit(transfer);
    } else {
        request_json(transfer->request, reply->status, reply->after_ms, reply->body);
        transfer_end(transfer);
    }
}

static int id_fields(const struct asked *asked, struct slice id, struct slice chat, struct buf *out,
                     struct fault *fault)
{
    struct slice type = http_head_field(asked->head, HTTP_CONTENT_TYPE);
    uint64_t offset;
    if (!file_id_valid(id)) return fault_set(fault, FAULT_NOCHAT, "no such file");
    if (asked->head->method == HTTP_PATCH &&
        !slice_equal(type, slice_str("application/offset+octet-stream")))
        return fault_set(fault, FAULT_FIELD,
                         "Content-Type must be application/offset+octet-stream");
    if (asked->head->method == HTTP_PATCH &&
        !slice_number(http_head_field(asked->head, HTTP_UPLOAD_OFFSET), &offset))
        return fault_set(fault, FAULT_FRAME, "Upload-Offset must tell where the bytes go on");
    out_object(out);
    if (chat.len > 0) out_key_string(out, "c", chat);
    out_key_string(out, "id", id);
    out_key_bool(out, "upload", asked->head->method == HTTP_PATCH);
    out_object_end(out);
    return 0;
}

/* ---- requests ---- */

static char *copy_of(const struct http_head *head, enum http_name name)
{
    struct slice value = http_head_field(head, name);
    return value.data == NULL ? NULL : mem_string(value);
}

/* The fields c and download of the query; false: it is malformed. */
static bool query_read(struct slice query, struct buf *chat, bool *attach)
{
    struct buf name = {0}, value = {0};
    while (http_query_next(&query, &name, &value)) {
        if (slice_equal(buf_bytes(&name), slice_str("c"))) buf_keep(chat, buf_bytes(&value));
        if (slice_equal(buf_bytes(&name), slice_str("download"))) *attach = true;
        name.len = value.len = 0;
    }
    buf_free(&name);
    buf_free(&value);
    return query.len == 0;
}

static void tell_options(struct worker *worker, struct request *request)
{
    char size[NUMBER_BYTES_MAX];
    request_field(request, "allow", slice_str("GET, HEAD, OPTIONS, POST, PATCH, DELETE"));
    request_field(request, "tus-version", slice_str("1.0.0"));
    request_field(request, "tus-extension", slice_str("creation,expiration,termination"));
    request_field(request, "tus-max-size",
                  number_text(worker->front->config->files.bytes_max, 10, size));
    request_reply(request, 204, NULL, slice_str(""));
}

/* Why the request is none that tus has; 0: it may be one. */
static int judge(const struct asked *asked, bool new, struct fault *fault)
{
    struct slice version = http_head_field(asked->head, HTTP_TUS_VERSION);
    if (version.data != NULL && !slice_equal(version, slice_str("1.0.0")))
        return fault_set(fault, FAULT_FRAME, "version 1.0.0 of tus is spoken here");
    if (new != asked->post)
        return fault_set(fault, FAULT_OP,
                         "files are made by POST "
                         "/v1/files");
    return 0;
}

void files_request(struct worker *worker, struct request *request, const struct asked *asked,
                   const struct visitor *visitor)
{
    const char *id = request_path(request) + strlen(PATH);
    struct fault fault = {.kind = FAULT_AUTH};
    struct buf chat = {0}, fields = {0};
    bool new = *id == '\0', attach = false;
    if (asked->head->method == HTTP_OPTIONS) {
        tell_options(worker, request);
        return;
    }
    request_field(request, "tus-resumable", slice_str("1.0.0"));
    int rv = judge(asked, new, &fault);
    if (rv == 0 && !query_read(asked->query, &chat, &attach))
        rv = fault_set(&fault, FAULT_FRAME, "the query is malformed");
    if (rv == 0 && new)
        rv = new_fields(asked, buf_bytes(&chat), &fields, &fault);
    else if (rv == 0)
        rv = id_fields(asked, slice_str(id + 1), buf_bytes(&chat), &fields, &fault);
    if (rv == 0) {
        struct transfer *transfer = mem_zero(sizeof(*transfer));
        transfer->worker = worker;
        transfer->request = request;
        transfer->method = asked->head->method;
        transfer->tus = transfer->method == HTTP_PATCH || transfer->method == HTTP_DELETE ||
                        (transfer->method == HTTP_HEAD &&
                         http_head_field(asked->head, HTTP_TUS_VERSION).data != NULL);
        (void)!slice_number(http_head_field(asked->head, HTTP_UPLOAD_OFFSET), &transfer->offset);
        transfer->bytes = asked->bytes;
        transfer->wish = (struct transfer_wish){.range = copy_of(asked->head, HTTP_RANGE),
                                                .if_range = copy_of(asked->head, HTTP_IF_RANGE),
                                                .if_none = copy_of(asked->head, HTTP_IF_NONE_MATCH),
                                                .attach = attach};
        if (!new) memcpy(transfer->ask.id, id + 1, FILE_ID_BYTES);
        memcpy(transfer->lease.id, transfer->ask.id, FILE_ID_BYTES);
        if (chat.len > 0 && chat.len <= CHAT_BYTES_MAX)
            memcpy(transfer->lease.chat, chat.data, chat.len);
        transfer->lease.upload = transfer->method == HTTP_PATCH;
        transfer->errand.user = &transfer->lease.user;
        transfer->errand.done = new ? new_judged : file_judged;
        visit_ask_for(worker, &transfer->errand, visitor, new ? "file.new" : "file.get",
                      buf_bytes(&fields));
    } else {
        request_refuse(request, &fault);
    }
    buf_free(&chat);
    buf_free(&fields);
}
