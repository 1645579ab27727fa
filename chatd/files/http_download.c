/* chatd/files/http_download.c -- sending a file, or a range of it (RFC 9110, section 14).
 *
 * Uploads are untrusted. The response headers therefore forbid content sniffing, allow inline
 * display only for types that cannot run scripts, and sandbox the file away from this server's
 * origin. For a file in a bucket, the client is redirected to a signed link. Tests: files_test,
 * s3_test. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/files/transfer.h"
#include "log/base/bytes.h"

/* A file never changes, but its reader can lose access, so browsers revalidate it on each use. */
static const char CACHE[] = "private, no-cache";

enum {
    ETAG_BYTES = 2 * SHA_BYTES + 3,
    LINK_STABLE_MS = 5 * 60 * 1000,
    LINK_S = 15 * 60, /* A signed link's lifetime. It must exceed LINK_STABLE_MS. */
    LINK_MEDIA_S = 4 * 3600,
};

/* ---- headers ---- */

/* Whether this media type may be shown inline. SVG, HTML and PDF may not, as they can run
 * scripts. */
static bool is_inline_type(struct slice mime)
{
    static const char *const KINDS[] = {"image/", "audio/", "video/", "text/plain"};
    if (slice_starts_nocase(mime, "image/svg")) return false;
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++)
        if (slice_starts_nocase(mime, KINDS[i])) return true;
    return false;
}

/* Append the file name parameters of Content-Disposition: ASCII for old clients, and then UTF-8
 * (RFC 8187). */
static void put_name(struct slice name, struct buf *out)
{
    static const char PLAIN[] = "; filename=\"", WIDE[] = "\"; filename*=UTF-8''";
    const char *text = name.data;
    buf_str(out, PLAIN);
    for (size_t i = 0; i < name.len; i++) {
        bool plain = text[i] >= ' ' && text[i] <= '~' && strchr("\"\\%/", text[i]) == NULL;
        buf_u8(out, plain ? (uint8_t)text[i] : '_');
    }
    buf_str(out, WIDE);
    buf_percent(out, name, ".-_");
}

/* The value of Content-Disposition. */
static void put_disposition(const struct transfer *transfer, struct buf *out)
{
    const struct file *file = &transfer->file;
    const char *how =
        is_inline_type(file->mime) && !transfer->options.attachment ? "inline" : "attachment";
    buf_str(out, how);
    if (file->name.len > 0) put_name(file->name, out);
}

static const char *etag_of(const struct file *file, char out[ETAG_BYTES])
{
    out[0] = '"';
    hex_encode(file->sha, SHA_BYTES, out + 1);
    memcpy(out + ETAG_BYTES - 2, "\"", 2);
    return out;
}

static void put_fields(struct transfer *transfer)
{
    char etag[ETAG_BYTES];
    struct request *request = transfer->request;
    struct buf disposition = {0};
    put_disposition(transfer, &disposition);
    request_field(request, "content-disposition", buf_bytes(&disposition));
    request_field(request, "content-security-policy", slice_str("sandbox"));
    request_field(request, "accept-ranges", slice_str("bytes"));
    /* Tell an nginx proxy not to buffer a copy of the file. */
    request_field(request, "x-accel-buffering", slice_str("no"));
    request_field(request, "etag", slice_str(etag_of(&transfer->file, etag)));
    request_cache(request, CACHE);
    buf_free(&disposition);
}

/* ---- downloading from an S3 bucket ---- */

/* Return whether S3 may serve this media type inline. S3 sends neither nosniff nor a sandbox
 * policy, so the type must pass is_inline_type and also be unambiguous. */
static bool is_safe_for_bucket(struct slice mime)
{
    return is_inline_type(mime) && memchr(mime.data, ',', mime.len) == NULL &&
           memchr(mime.data, '+', mime.len) == NULL;
}

/* Redirect the client to a signed link. The link stays the same for a few minutes, so that browsers
 * can use their cache. Media players keep using the link that they started with, so links to audio
 * and video last longer. */
static void redirect_to_bucket(struct transfer *transfer)
{
    const struct file *file = &transfer->file;
    struct s3 *s3 = &transfer->worker->jobs.s3;
    struct buf disposition = {0}, link = {0};
    struct fault fault;
    if (!s3_is_set(s3)) {
        (void)fault_set(&fault, FAULT_BUG,
                        "the file is stored in an S3 bucket that is not configured on this server");
        transfer_refuse(transfer, &fault);
        return;
    }
    bool is_media =
        slice_starts_nocase(file->mime, "audio/") || slice_starts_nocase(file->mime, "video/");
    struct slice mime = is_safe_for_bucket(file->mime) ? file->mime : file_mime_essence(file->mime);
    if (!is_safe_for_bucket(mime)) mime = slice_str("application/octet-stream");
    put_disposition(transfer, &disposition);
    bucket_link(
        s3->bucket,
        &(struct bucket_link){.method = "GET",
                              .object = file->data,
                              .fields = {{"response-cache-control", slice_str(CACHE)},
                                         {"response-content-disposition", buf_bytes(&disposition)},
                                         {"response-content-type", mime}},
                              .from_ms = env_wall_ms(s3->env) / LINK_STABLE_MS * LINK_STABLE_MS,
                              .life_s = is_media ? LINK_MEDIA_S : LINK_S},
        &link);
    request_go(transfer->request, buf_bytes(&link));
    buf_free(&disposition);
    buf_free(&link);
    transfer_end(transfer);
}

/* ---- ranges ---- */

enum range { RANGE_ALL, RANGE_SOME, RANGE_NONE };

/* Parse a Range header such as bytes=5-9, bytes=5- or bytes=-5. Returns RANGE_ALL for multiple
 * ranges or a malformed header. */
static enum range range_read(const char *text, uint64_t size, uint64_t *from, uint64_t *to)
{
    static const char UNIT[] = "bytes=";
    char *end;
    if (text == NULL || strncasecmp(text, UNIT, strlen(UNIT)) != 0) return RANGE_ALL;
    text += strlen(UNIT);
    bool tail = *text == '-';
    if (tail) text++;
    if (*text < '0' || *text > '9') return RANGE_ALL;
    unsigned long long first = strtoull(text, &end, 10), last = UINT64_MAX;
    if (tail) {
        if (*end != '\0') return RANGE_ALL;
        if (first == 0 || size == 0) return RANGE_NONE;
        *from = first < size ? size - first : 0;
        *to = size;
        return RANGE_SOME;
    }
    if (*end++ != '-') return RANGE_ALL;
    if (*end >= '0' && *end <= '9') last = strtoull(end, &end, 10);
    if (*end != '\0' || last < first) return RANGE_ALL;
    if (first >= size) return RANGE_NONE;
    *from = first;
    *to = last < size ? last + 1 : size;
    return RANGE_SOME;
}

/* ---- streaming ---- */

/* This waits for the first bytes, so that a file that cannot be read gets an error code. */
static void begin_response(struct transfer *transfer)
{
    char text[96], *mime = mem_string(transfer->file.mime);
    put_fields(transfer);
    if (transfer->response.partial) {
        snprintf(
            text, sizeof(text), "bytes %llu-%llu/%llu", (unsigned long long)transfer->response.from,
            (unsigned long long)transfer->response.to - 1, (unsigned long long)transfer->file.size);
        request_field(transfer->request, "content-range", slice_str(text));
    }
    request_begin(transfer->request, transfer->response.partial ? 206 : 200, mime,
                  transfer->response.to - transfer->response.from);
    transfer->response.begun = true;
    free(mime);
}

static void abort_download(struct transfer *transfer, const struct fault *fault)
{
    if (transfer->response.begun)
        request_break(transfer->request);
    else
        request_refuse(transfer->request, fault);
    transfer_end(transfer);
}

static void resume(void *arg);

static void renewed(struct lease *lease, const struct fault *refusal)
{
    struct transfer *transfer = CONTAINER_OF(lease, struct transfer, lease);
    if (refusal == NULL)
        resume(transfer);
    else
        abort_download(transfer, refusal);
}

static void send_some(struct budget_waiter *turn)
{
    struct transfer *transfer = CONTAINER_OF(turn, struct transfer, turn);
    struct download *download = transfer->download;
    struct slice bytes;
    if (!download_done(download) && !lease_valid(&transfer->lease)) {
        lease_renew(&transfer->lease, renewed);
        return;
    }
    while ((bytes = download_next(download)).len > 0) {
        if (!transfer->response.begun) begin_response(transfer);
        /* If the output buffer is full, wait for the `taken` callback. */
        if (!request_put(transfer->request, bytes)) return;
    }
    if (download_done(download)) {
        request_finish(transfer->request);
        transfer_end(transfer);
        return;
    }
    int err = download_err(download);
    if (err == 0) return; /* Continues in the `ready` callback. */
    struct fault fault = fault_from_err(err);
    if (err == ERR_NO_STREAM || err == ERR_RESET)
        (void)fault_set(&fault, FAULT_NOCHAT, "the file's content is no longer stored");
    abort_download(transfer, &fault);
}

static void resume(void *arg)
{
    struct transfer *transfer = arg;
    if (!budget_waiting(&transfer->turn))
        budget_wait(transfer->budget, POOL_NONE, &transfer->turn, send_some);
}

static void gone(void *arg)
{
    struct transfer *transfer = arg;
    request_finish(transfer->request);
    transfer_end(transfer);
}

static const struct request_calls REQUEST_CALLS = {.taken = resume, .gone = gone};
static const struct download_calls DOWNLOAD_CALLS = {.ready = resume};

static void refuse_range(struct transfer *transfer)
{
    char text[64];
    int len = snprintf(text, sizeof(text), "bytes */%llu", (unsigned long long)transfer->file.size);
    request_field(transfer->request, "content-range", (struct slice){text, (size_t)len});
    request_reply(transfer->request, 416, "text/plain",
                  slice_str("the requested range is outside the file\n"));
    transfer_end(transfer);
}

void http_download_begin(struct transfer *transfer)
{
    const struct file *file = &transfer->file;
    const struct download_options *options = &transfer->options;
    struct request *request = transfer->request;
    char etag[ETAG_BYTES];
    uint64_t from = 0, to = file->size;
    if (!file->done) {
        transfer_fail(transfer, ERR_NOT_FOUND);
        return;
    }
    if (file_in_bucket(file) && transfer->method != HTTP_HEAD) {
        redirect_to_bucket(transfer);
        return;
    }
    etag_of(file, etag);
    bool same = options->if_range == NULL || strcmp(options->if_range, etag) == 0;
    enum range range = same ? range_read(options->range, file->size, &from, &to) : RANGE_ALL;
    if (range == RANGE_NONE) {
        refuse_range(transfer);
        return;
    }
    if (options->if_none_match != NULL && strstr(options->if_none_match, etag) != NULL) {
        put_fields(transfer);
        request_reply(request, 304, NULL, slice_str(""));
        transfer_end(transfer);
        return;
    }
    transfer->response.from = from;
    transfer->response.to = to;
    transfer->response.partial = range == RANGE_SOME;
    if (transfer->method == HTTP_HEAD || from == to) {
        begin_response(transfer);
        request_finish(request);
        transfer_end(transfer);
        return;
    }
    request_pieces(request, &REQUEST_CALLS, transfer);
    transfer->download =
        download_open(transfer->worker->client, file, from, to, &DOWNLOAD_CALLS, transfer);
}
