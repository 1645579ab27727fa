/* raft/s3/operations.c -- see operations.h. */
#include "raft/s3/operations.h"

#include <stdio.h>

#include "log/base/bytes.h"
#include "raft/s3/xml.h"

#define INCOMPLETE "an incomplete list that cannot be continued"

enum {
    /* Limit on consecutive empty pages. A page is empty if it covers only deleted objects. */
    EMPTY_PAGES_MAX = 100000,
    VERSION_PAGES_MAX = 10, /* Per call of s3_purge. A page has up to 1,000 versions. */
    PART_BYTES_MIN = 8 * 1024 * 1024,
    /* S3 allows 10,000 parts. The margin lets an upload exceed its expected size. */
    PARTS_EXPECTED_MAX = 9000,
    ETAG_BYTES_MAX = 160,
};

/* ---- objects ---- */

static int call(struct s3_session *session, struct bucket_link link, struct s3_request request)
{
    int err = s3_send(session, link, &request);
    buf_free(&request.response);
    return err;
}

int s3_get(struct s3_session *session, struct slice key, uint64_t from, uint64_t bytes,
           struct buf *out)
{
    CHECK(bytes > 0);
    return call(session, (struct bucket_link){"GET", .object = key},
                (struct s3_request){.from = from, .to = from + bytes, .into = out});
}

int s3_call(struct s3_session *session, struct bucket_link link, struct slice body)
{
    return call(session, link, (struct s3_request){.http.body = body});
}

int s3_put(struct s3_session *session, struct slice key, struct slice body, bool create_only)
{
    return s3_call(session, (struct bucket_link){"PUT", key, .create_only = create_only}, body);
}

int s3_delete(struct s3_session *session, struct slice key)
{
    int err = s3_call(session, (struct bucket_link){"DELETE", .object = key}, (struct slice){0});
    return err == ERR_NOT_FOUND ? 0 : err;
}

/* ---- lists ---- */

struct listing {
    struct s3_request page;
    size_t root_len; /* Length of the bucket's path without any folder. */
    struct buf prefix, after, key;
    enum s3_scope scope;
    bool by_marker; /* The store ignores ListObjectsV2 and responds in the V1 format. */
    bool versions;  /* Request the first page of ListObjectVersions instead. */
};

/* Request one page. The first request omits the token, because Amazon rejects an empty one. */
static int page_get(struct s3_session *session, struct listing *list, struct slice prefix)
{
    struct bucket_link link = {"GET", slice_str(""), .path_len = list->root_len};
    struct link_field *field = link.fields;
    struct slice after = buf_bytes(&list->after);
    buf_keep(&list->prefix, slice_str(session->bucket->path + list->root_len));
    buf_append(&list->prefix, prefix);
    if (list->versions) {
        field[0] = (struct link_field){"prefix", buf_bytes(&list->prefix)};
        field[1] = (struct link_field){"versions", slice_str("")};
        return s3_send(session, link, &list->page);
    }
    if (!list->by_marker && after.len > 0)
        *field++ = (struct link_field){"continuation-token", after};
    if (list->scope != S3_ALL_OBJECTS) *field++ = (struct link_field){"delimiter", slice_str("/")};
    *field++ = list->by_marker ? (struct link_field){"marker", after}
                               : (struct link_field){"list-type", slice_str("2")};
    *field = (struct link_field){"prefix", buf_bytes(&list->prefix)};
    return s3_send(session, link, &list->page);
}

/* Request the first page. List requests must go to the bucket's root, but the URL is ambiguous: it
 * may be https://HOST/BUCKET or https://BUCKET.HOST/FOLDER. Assume the first form. If the response
 * is "not found" or empty, try the second. */
static int page_get_first(struct s3_session *session, struct listing *list, struct slice prefix)
{
    const char *path = session->bucket->path;
    list->root_len = path[1] == '\0' ? 1 : strcspn(path + 1, "/") + 2;
    int err = page_get(session, list, prefix);
    if (err != ERR_NOT_FOUND && (err != 0 || list->page.response.len > 0)) return err;
    list->root_len = 1;
    return page_get(session, list, prefix);
}

/* Set list->after to where the next page starts. On entry, list->key is this page's last key, or
 * empty. Returns false if the page has no usable token or marker. */
static bool page_follow(struct listing *list, struct slice page)
{
    bool has_token = xml_raw(page, "NextContinuationToken").len > 0;
    if (!has_token && !list->by_marker && list->after.len > 0) return false;
    list->by_marker = !has_token;
    if (has_token || xml_raw(page, "NextMarker").len > 0)
        xml_text(page, has_token ? "NextContinuationToken" : "NextMarker", &list->key);
    if (list->key.len == 0 || slice_equal(buf_bytes(&list->after), buf_bytes(&list->key)))
        return false;
    buf_keep(&list->after, buf_bytes(&list->key));
    return true;
}

/* An incomplete listing is an error, because it could make an old backup look like the newest. */
int s3_list_keys(struct s3_session *session, struct slice prefix, enum s3_scope scope,
                 s3_list_cb *each, void *arg)
{
    struct listing list = {.scope = scope};
    const bool folders = scope == S3_FOLDERS;
    int err = page_get_first(session, &list, prefix);
    for (unsigned empty_pages = 0; err == 0;) {
        struct slice page = buf_bytes(&list.page.response), rest = page, entry;
        struct slice truncated = xml_raw(page, "IsTruncated");
        if (!xml_is_complete(page) || truncated.len == 0) {
            err = s3_reject(session, S3_UNEXPECTED);
            break;
        }
        list.key.len = 0;
        /* Remember the last name that is left out, which a V1 listing may need as its marker. */
        for (struct slice others = page;
             xml_next(&others, folders ? "Contents" : "CommonPrefixes", &entry);)
            xml_text(entry, folders ? "Key" : "Prefix", &list.key);
        while (xml_next(&rest, folders ? "CommonPrefixes" : "Contents", &entry)) {
            const char *key = xml_text(entry, folders ? "Prefix" : "Key", &list.key);
            if (starts_with(key, session->bucket->path + list.root_len))
                each(arg, key + list.prefix.len - prefix.len,
                     (uint64_t)slice_integer(xml_raw(entry, "Size")));
        }
        if (slice_is_nocase(truncated, "false")) break;
        empty_pages = list.key.len == 0 ? empty_pages + 1 : 0;
        err = page_follow(&list, page) && empty_pages <= EMPTY_PAGES_MAX
                  ? page_get(session, &list, prefix)
                  : s3_reject(session, INCOMPLETE);
    }
    buf_free(&list.page.response);
    buf_free(&list.prefix);
    buf_free(&list.after);
    buf_free(&list.key);
    return err == ERR_NOT_FOUND ? s3_reject(session, S3_UNEXPECTED) : err;
}

/* ---- versions ---- */

/* Delete the page's elements called `name` that belong to the object, and add them to *count. */
static int versions_delete(struct s3_session *session, struct listing *list, struct slice key,
                           const char *name, unsigned *count)
{
    int err = 0;
    for (struct slice rest = buf_bytes(&list->page.response), entry;
         err == 0 && xml_next(&rest, name, &entry);) {
        xml_text(entry, "Key", &list->key);
        if (!slice_equal(buf_bytes(&list->key), buf_bytes(&list->prefix))) continue;
        xml_text(entry, "VersionId", &list->key);
        struct bucket_link link = {"DELETE", key, .fields = {{"versionId", buf_bytes(&list->key)}}};
        err = s3_call(session, link, (struct slice){0});
        if (err == ERR_NOT_FOUND || strcmp(session->code, "NoSuchVersion") == 0) err = 0;
        ++*count;
    }
    return err;
}

/* Delete markers go last, because the object would reappear without them. */
static int versions_purge(struct s3_session *session, struct listing *list, struct slice key)
{
    for (unsigned i = 0; i < VERSION_PAGES_MAX; i++) {
        unsigned count = 0;
        int err = page_get_first(session, list, key);
        if (err != 0) return err;
        struct slice page = buf_bytes(&list->page.response);
        if (!xml_is_complete(page)) return s3_reject(session, S3_UNEXPECTED);
        /* A store without this request may respond with a list of objects. */
        if (xml_next(&(struct slice){page.data, page.len}, "ListBucketResult", &(struct slice){0}))
            return ERR_NOT_FOUND;
        bool truncated = slice_is_nocase(xml_raw(page, "IsTruncated"), "true");
        err = versions_delete(session, list, key, "Version", &count);
        if (err == 0 && (!truncated || count == 0))
            err = versions_delete(session, list, key, "DeleteMarker", &count);
        if (err != 0 || !truncated || count == 0) return err;
    }
    return s3_reject(session, "the object has more versions to delete");
}

int s3_purge(struct s3_session *session, struct slice key, bool *complete)
{
    int err = s3_delete(session, key);
    if (err != 0) return err;
    struct listing list = {.versions = true};
    /* Many stores and logins lack these requests, which is no failure of the bucket. */
    auto failed = session->failed;
    session->failed = NULL;
    err = versions_purge(session, &list, key);
    session->failed = failed;
    buf_free(&list.page.response);
    buf_free(&list.prefix);
    buf_free(&list.key);
    *complete = err == 0;
    int status = session->status;
    bool refused = status == 501 || (status / 100 == 4 && status != 408 && status != 429);
    if (err == ERR_NOT_FOUND || (err == ERR_IO && refused)) return 0;
    if (err == ERR_IO && failed != NULL) failed(session);
    return err;
}

/* ---- multipart uploads ---- */

uint64_t s3_part_bytes(uint64_t expected_bytes)
{
    uint64_t bytes = expected_bytes / PARTS_EXPECTED_MAX + 1;
    return bytes > PART_BYTES_MIN ? bytes : PART_BYTES_MIN;
}

static int send_for_xml(struct s3_session *session, struct bucket_link link,
                        struct s3_request *request)
{
    int err = s3_send(session, link, request);
    if (err != 0 || xml_is_complete(buf_bytes(&request->response))) return err;
    return s3_reject(session, "the response is incomplete, or is not from an S3 store");
}

int s3_multipart_begin(struct s3_session *session, struct slice key, struct buf *id)
{
    struct s3_request request = {0};
    struct bucket_link link = {"POST", key, .fields = {{"uploads", slice_str("")}}};
    int err = send_for_xml(session, link, &request);
    if (err == 0) xml_text(buf_bytes(&request.response), "UploadId", id);
    buf_free(&request.response);
    return err == ERR_NOT_FOUND || (err == 0 && id->len == 0) ? s3_reject(session, S3_UNEXPECTED)
                                                              : err;
}

int s3_multipart_put(struct s3_session *session, struct s3_multipart upload, unsigned number,
                     struct slice body)
{
    char text[16];
    snprintf(text, sizeof(text), "%u", number);
    struct bucket_link link = {
        "PUT", upload.key, .fields = {{"partNumber", slice_str(text)}, {"uploadId", upload.id}}};
    return s3_call(session, link, body);
}

/* List the uploaded parts. For each part with the right size, set intact[number - 1], and append a
 * <Part> element to `body` for CompleteMultipartUpload. */
static int parts_list(struct s3_session *session, struct s3_multipart upload, struct buf *intact,
                      struct buf *body)
{
    struct s3_request page = {0};
    int err = 0;
    for (size_t last = 0; err == 0 && last < intact->len;) {
        char marker[24];
        size_t before = last;
        snprintf(marker, sizeof(marker), "%zu", last);
        struct bucket_link link = {
            "GET", upload.key,
            .fields = {{"part-number-marker", slice_str(marker)}, {"uploadId", upload.id}}};
        err = send_for_xml(session, link, &page);
        if (err != 0) break;
        for (struct slice rest = buf_bytes(&page.response), part; xml_next(&rest, "Part", &part);) {
            size_t number = (size_t)slice_integer(xml_raw(part, "PartNumber"));
            if (number <= last || number > intact->len) continue;
            last = number;
            uint64_t left = upload.bytes - (number - 1) * upload.part_bytes;
            uint64_t bytes = (uint64_t)slice_integer(xml_raw(part, "Size"));
            struct slice etag = xml_raw(part, "ETag");
            if (bytes != (left < upload.part_bytes ? left : upload.part_bytes) ||
                etag.len > ETAG_BYTES_MAX)
                continue;
            intact->data[number - 1] = true;
            buf_printf(body, "<Part><PartNumber>%zu</PartNumber><ETag>", number);
            buf_append(body, etag);
            buf_str(body, "</ETag></Part>");
        }
        if (!slice_is(xml_raw(buf_bytes(&page.response), "IsTruncated"), "true")) break;
        if (last == before) err = s3_reject(session, INCOMPLETE);
    }
    buf_free(&page.response);
    return err;
}

int s3_multipart_complete(struct s3_session *session, struct s3_multipart upload,
                          void (*missing)(void *arg, unsigned number), void *arg)
{
    if (upload.bytes == 0) return ERR_INVAL; /* Stores require at least one part. */
    struct buf intact = {0}, body = {0};
    size_t count = (size_t)((upload.bytes - 1) / upload.part_bytes + 1);
    memset(buf_grow(&intact, count), false, count);
    buf_str(&body, "<CompleteMultipartUpload>");
    int err = parts_list(session, upload, &intact, &body);
    buf_str(&body, "</CompleteMultipartUpload>");
    struct s3_request request = {.http.body = buf_bytes(&body)};
    struct bucket_link link = {"POST", upload.key, .fields = {{"uploadId", upload.id}},
                               .create_only = upload.create_only};
    if (err == 0 && memchr(intact.data, false, count) == NULL)
        err = send_for_xml(session, link, &request);
    else if (err == 0 && missing == NULL)
        err = s3_reject(session, "a part that was uploaded is missing");
    else
        for (unsigned i = 0; err == 0 && i < count; i++)
            if (!intact.data[i]) missing(arg, i + 1);
    buf_free(&request.response);
    buf_free(&body);
    buf_free(&intact);
    return err;
}

int s3_multipart_abort(struct s3_session *session, struct slice key, struct slice id)
{
    struct bucket_link link = {"DELETE", key, .fields = {{"uploadId", id}}};
    int err = s3_call(session, link, (struct slice){0});
    return err == ERR_NOT_FOUND ? 0 : err;
}
