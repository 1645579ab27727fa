/* chatd/files/http.c -- requests under /v1/files: parsing them, and checking the user's access.
 *
 * Uploads use tus 1.0 (tus.io) with its creation, expiration and termination extensions, so any tus
 * client works. The operations file.new and file.get decide who may do what. Tests: files_test. */
#include "chatd/files/http.h"

#include <jansson.h>

#include "chatd/files/op_file.h"
#include "chatd/files/transfer.h"
#include "chatd/net/browser_cache.h"
#include "chatd/net/transport_socket.h"
#include "chatd/proto/args.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

static const char PATH[] = "/v1/files";

/* ---- starting a transfer (the callbacks run from bottom to top) ---- */

static void metadata_read(struct client_query *query, int err)
{
    struct transfer *transfer = CONTAINER_OF(query, struct transfer, query);
    err = file_decode(slice_str(transfer->lease.id), &query->query, err, &transfer->file);
    if (err != 0)
        transfer_fail(transfer, err);
    else if (transfer->tus)
        http_upload_begin(transfer);
    else
        http_download_begin(transfer);
}

static void allowed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    if (refusal != NULL) {
        transfer_refuse(transfer, refusal);
        return;
    }
    struct slice stream = file_stream(transfer->stream, slice_str(lease->id));
    transfer->query = (struct client_query){.query = file_query(stream), .done = metadata_read};
    client_query(transfer->worker->client, &transfer->query);
}

/* Called when one of the user's transfer slots is free. If the wait was long, check the user's
 * access again. This may be the last chance, because the response may be a signed link straight to
 * S3. */
static void slot_acquired(struct budget_waiter *place)
{
    struct transfer *transfer = CONTAINER_OF(place, struct transfer, place);
    struct worker *worker = transfer->worker;
    struct fault fault;
    if (worker->visits.transfers >= worker->memory.plan.transfers) {
        (void)fault_set(&fault, FAULT_RATE,
                        "too many file transfers are in progress: try again shortly");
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

/* Extract the file id from the response of file.new. */
static bool read_new_id(struct slice answer, char out[FILE_ID_BYTES + 1])
{
    json_t *ok = json_loadb(answer.data, answer.len, 0, NULL);
    const char *id = json_string_value(json_object_get(ok, "id"));
    bool valid = id != NULL && file_id_valid(slice_str(id));
    if (valid) memcpy(out, id, FILE_ID_BYTES + 1);
    json_decref(ok);
    return valid;
}

/* Handle the response of file.new or file.get, which decides whether the transfer is allowed. */
static void access_checked(struct internal_request *internal, const struct reply *reply)
{
    struct transfer *transfer = CONTAINER_OF(internal, struct transfer, internal);
    if (reply->status == 401 && transfer->by_cookie) request_clear_cache(transfer->request);
    if (reply->status != 200 ||
        (transfer->method == HTTP_POST && !read_new_id(reply->body, transfer->lease.id))) {
        request_json(transfer->request, reply->status, reply->after_ms, reply->body);
        transfer_end(transfer);
        return;
    }
    lease_begin(&transfer->lease, transfer->worker);
    /* Keep counting the request as one of the user's connections, as it was during the access
     * check. */
    transfer->budget = budget_retain(internal->budget);
    (void)budget_connect(transfer->budget, NULL);
    budget_wait(transfer->budget, POOL_TRANSFER, &transfer->place, slot_acquired);
}

/* ---- the fields of file.new and file.get ---- */

/* Convert one entry of the Upload-Metadata header to an argument of file.new. Unknown keys are
 * ignored. */
static bool put_meta(struct slice key, struct slice value, struct buf *fields)
{
    static const char *const NAMES[][2] = {
        {"filename", "name"}, {"filetype", "mime"}, {"sha256", "sha256"}};
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        if (!slice_is(key, NAMES[i][0])) continue;
        struct buf text = {0};
        bool valid = base64_decode(BASE64, value, &text);
        if (text.len > 0) out_key_string(fields, NAMES[i][1], buf_bytes(&text));
        buf_free(&text);
        return valid;
    }
    return true;
}

/* Parse the Upload-Metadata header, which is "key value,key value" with base64 values. */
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
        return fault_set(fault, FAULT_FRAME, "Upload-Length must be the size of the file in bytes");
    out_object(out);
    if (!put_metadata(http_head_field(asked->head, HTTP_UPLOAD_METADATA), out))
        return fault_set(fault, FAULT_FRAME, "Upload-Metadata values must be base64-encoded");
    out_key_string(out, "c", chat);
    out_key_uint(out, "size", size < (uint64_t)INT_MAX_53 ? size : (uint64_t)INT_MAX_53 - 1);
    out_object_end(out);
    return 0;
}

static int get_fields(const struct asked *asked, struct slice id, struct slice chat,
                      struct buf *out, struct fault *fault)
{
    struct slice type = http_head_field(asked->head, HTTP_CONTENT_TYPE);
    uint64_t offset;
    if (!file_id_valid(id)) return fault_set(fault, FAULT_NOCHAT, "no such file");
    if (asked->head->method == HTTP_PATCH && !slice_is(type, "application/offset+octet-stream"))
        return fault_set(fault, FAULT_FIELD,
                         "Content-Type must be application/offset+octet-stream");
    if (asked->head->method == HTTP_PATCH &&
        !slice_number(http_head_field(asked->head, HTTP_UPLOAD_OFFSET), &offset))
        return fault_set(fault, FAULT_FRAME,
                         "Upload-Offset must be the byte offset at which the upload resumes");
    bool upload = asked->head->method == HTTP_PATCH;
    file_get_fields(&(struct file_get_args){.id = id, .chat = chat, .upload = upload}, out);
    return 0;
}

/* ---- requests ---- */

static char *copy_of(const struct http_head *head, enum http_name name)
{
    struct slice value = http_head_field(head, name);
    return value.data == NULL ? NULL : mem_string(value);
}

/* Read the query parameters `c` and `download`. Returns false if the query string is malformed. */
static bool query_read(struct slice query, struct buf *chat, bool *attach)
{
    struct buf name = {0}, value = {0};
    while (http_query_next(&query, &name, &value)) {
        if (slice_is(buf_bytes(&name), "c")) buf_keep(chat, buf_bytes(&value));
        if (slice_is(buf_bytes(&name), "download")) *attach = true;
        name.len = value.len = 0;
    }
    buf_free(&name);
    buf_free(&value);
    return query.len == 0;
}

static void reply_options(struct worker *worker, struct request *request)
{
    char size[NUMBER_BYTES_MAX];
    request_field(request, "allow", slice_str("GET, HEAD, OPTIONS, POST, PATCH, DELETE"));
    request_field(request, "tus-version", slice_str("1.0.0"));
    request_field(request, "tus-extension", slice_str("creation,expiration,termination"));
    request_field(request, "tus-max-size",
                  number_text(worker->front->config->files.bytes_max, 10, size));
    request_reply(request, 204, NULL, slice_str(""));
}

static int check_tus(const struct asked *asked, bool new, struct fault *fault)
{
    struct slice version = http_head_field(asked->head, HTTP_TUS_VERSION);
    if (version.data != NULL && !slice_is(version, "1.0.0"))
        return fault_set(fault, FAULT_FRAME,
                         "this server supports only version 1.0.0 of the tus protocol");
    if (new != asked->post)
        return fault_set(fault, FAULT_OP, "use POST /v1/files to create a file");
    return 0;
}

static struct transfer *transfer_create(struct worker *worker, struct request *request,
                                        const struct asked *asked)
{
    const struct http_head *head = asked->head;
    enum http_method method = head->method;
    bool names_tus = http_head_field(head, HTTP_TUS_VERSION).data != NULL;
    struct transfer *transfer = mem_alloc(sizeof(*transfer));
    *transfer =
        (struct transfer){.internal = {.done = access_checked, .user = &transfer->lease.user},
                          .worker = worker,
                          .request = request,
                          .method = method,
                          .tus = method == HTTP_POST || method == HTTP_PATCH ||
                                 method == HTTP_DELETE || (method == HTTP_HEAD && names_tus),
                          .lease.upload = method == HTTP_PATCH,
                          .bytes = asked->bytes,
                          .receiving = asked->bytes > 0 || asked->chunked,
                          .options = {.range = copy_of(head, HTTP_RANGE),
                                      .if_range = copy_of(head, HTTP_IF_RANGE),
                                      .if_none_match = copy_of(head, HTTP_IF_NONE_MATCH)}};
    (void)!slice_number(http_head_field(head, HTTP_UPLOAD_OFFSET), &transfer->offset);
    return transfer;
}

void files_request(struct worker *worker, struct request *request, const struct asked *asked,
                   const struct http_caller *visitor)
{
    const char *id = request_path(request) + strlen(PATH);
    struct fault fault = {.kind = FAULT_AUTH};
    struct buf chat = {0}, fields = {0};
    bool new = *id == '\0', attach = false;
    if (asked->head->method == HTTP_OPTIONS) {
        reply_options(worker, request);
        return;
    }
    request_field(request, "tus-resumable", slice_str("1.0.0"));
    int rv = check_tus(asked, new, &fault);
    if (rv == 0 && !query_read(asked->query, &chat, &attach))
        rv = fault_set(&fault, FAULT_FRAME, "the query string is malformed");
    if (rv == 0 && new)
        rv = new_fields(asked, buf_bytes(&chat), &fields, &fault);
    else if (rv == 0)
        rv = get_fields(asked, slice_str(id + 1), buf_bytes(&chat), &fields, &fault);
    if (rv == 0) {
        struct transfer *transfer = transfer_create(worker, request, asked);
        transfer->options.attachment = attach;
        transfer->by_cookie = visitor->kind == CALLER_BROWSER;
        if (!new) memcpy(transfer->lease.id, id + 1, FILE_ID_BYTES);
        if (chat.len > 0 && chat.len <= CHAT_BYTES_MAX)
            memcpy(transfer->lease.chat, chat.data, chat.len);
        http_session_run_internal(worker, &transfer->internal, visitor,
                                  new ? "file.new" : "file.get", buf_bytes(&fields));
    } else {
        request_refuse(request, &fault);
    }
    buf_free(&chat);
    buf_free(&fields);
}

bool files_serve_slack_upload(struct worker *worker, struct request *request,
                              const struct asked *asked)
{
    struct slice id, random;
    if (asked->head->method != HTTP_PATCH || !slice_after(asked->query, SLACK_QUERY, &random) ||
        !slice_after(slice_str(request_path(request) + strlen(PATH)), "/", &id) ||
        !file_id_valid(id) || !id_valid(random) || random.len + strlen(BOT_ID) > ID_BYTES_MAX)
        return false;
    char name[ID_BYTES_MAX + 1];
    struct slice bot = KEY_IN(name, BOT_ID, random);
    struct transfer *transfer = transfer_create(worker, request, asked);
    struct file_get_args wanted = {bot, id, chat_direct(bot, bot, transfer->lease.chat), true};
    transfer->body.is_whole = true;
    transfer->body.is_form =
        slice_starts_nocase(http_head_field(asked->head, HTTP_CONTENT_TYPE), "multipart/form-data");
    memcpy(transfer->lease.id, id.data, FILE_ID_BYTES);
    file_get_start(worker, &transfer->internal, &wanted);
    return true;
}
