/* chatd/s3/bucket_request.c -- see bucket_request.h. */
#include "chatd/s3/bucket_request.h"

#include <inttypes.h>
#include <libxml/parser.h>
#include <stdlib.h>

#include "chatd/task/task.h"
#include "log/base/bytes.h"

enum {
    XML_BYTES_MAX = 1024 * 1024, /* A list of 1,000 parts takes a third of this. */
    TIMEOUT_MS = 120 * 1000,     /* For each S3_BODY_BYTES_MAX, which allows for 0.5 MB/s. */
    PART_BYTES_MIN = 8 * 1024 * 1024,
    PARTS_EXPECTED_MAX = 9000, /* Stores take 10,000. */
    LINK_S = 15 * 60,          /* The clock skew that stores allow. */
    QUIET_MS = 60 * 1000,
};

void s3_prepare(void)
{
    xmlInitParser();
}

/* ---- responses ---- */

/* The first element with this name, among node and its later siblings. */
static const xmlNode *find_element(const xmlNode *node, const char *name)
{
    while (node != NULL &&
           (node->type != XML_ELEMENT_NODE || strcmp((const char *)node->name, name) != 0))
        node = node->next;
    return node;
}

static const char *child_text(const xmlNode *node, const char *name)
{
    node = node == NULL ? NULL : find_element(node->children, name);
    node = node == NULL ? NULL : node->children;
    return node != NULL && node->type == XML_TEXT_NODE ? (const char *)node->content : "";
}

static const xmlNode *root_of(const struct s3_request *request)
{
    return request->response == NULL ? NULL : xmlDocGetRootElement(request->response);
}

const char *s3_text(const struct s3_request *request, const char *name)
{
    return child_text(root_of(request), name);
}

static bool next_entry(const struct s3_request *request, const char *name, struct s3_entry *entry)
{
    const xmlNode *root = root_of(request);
    if (root == NULL) return false;
    const xmlNode *node = find_element(entry->node ? entry->node->next : root->children, name);
    *entry = (struct s3_entry){.key = child_text(node, "Key"),
                               .etag = child_text(node, "ETag"),
                               .number = strtoull(child_text(node, "PartNumber"), NULL, 10),
                               .bytes = strtoull(child_text(node, "Size"), NULL, 10),
                               .node = node};
    return node != NULL;
}

bool s3_next_part(const struct s3_request *request, struct s3_entry *part)
{
    return next_entry(request, "Part", part);
}

bool s3_next_object(const struct s3_request *request, struct s3_entry *object)
{
    return next_entry(request, "Contents", object);
}

bool s3_next_folder(const struct s3_request *request, struct s3_entry *folder)
{
    if (!next_entry(request, "CommonPrefixes", folder)) return false;
    folder->key = child_text(folder->node, "Prefix");
    return true;
}

static void free_response(void *response)
{
    xmlFreeDoc(response);
}

static xmlDoc *parse_response(struct task *task, struct slice text)
{
    while (text.len > 0 && !slice_starts(text, "<")) /* Stores send spaces as a keepalive. */
        text = slice_from(text, 1);
    if (text.len == 0) return NULL;
    xmlDoc *response = xmlReadMemory(text.data, (int)text.len, NULL, NULL,
                                     XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
    task_defer(task, free_response, response);
    return response;
}

/* ---- requests ---- */

uint64_t s3_part_bytes(uint64_t expected_bytes)
{
    uint64_t bytes = expected_bytes / PARTS_EXPECTED_MAX + 1;
    return bytes > PART_BYTES_MIN ? bytes : PART_BYTES_MIN;
}

void s3_put_part(struct buf *out, const struct s3_entry *part)
{
    buf_printf(out, "<Part><PartNumber>%" PRIu64 "</PartNumber><ETag>%s</ETag></Part>",
               part->number, part->etag);
}

static void report_failure(struct s3 *s3, int status, const char *why, const char *more)
{
    s3->failures++;
    if (env_now_ms(s3->env) < s3->quiet_ms) return;
    s3->quiet_ms = env_now_ms(s3->env) + QUIET_MS;
    diag_warn(s3->diag, "files", "S3 request failed status=%d reason=\"%.200s%s%.200s\"", status,
              why, more[0] != '\0' ? ": " : "", more);
}

bool s3_is_set(struct s3 *s3)
{
    if (s3->bucket->origin == NULL)
        report_failure(
            s3, 0, "files are stored in a bucket, but s3 = URL is not set on this front-end", "");
    return s3->bucket->origin != NULL;
}

static const char *const *headers_of(struct task *task, const struct bucket *bucket,
                                     const struct bucket_link *link,
                                     const struct s3_request *request)
{
    const char **headers = task_alloc(task, 5 * sizeof(*headers)), **next = headers;
    *next++ = "Content-Type: application/octet-stream";
    if (link->md5[0] != '\0') *next++ = task_format(task, "Content-MD5: %s", link->md5).data;
    if (link->body_bytes > 0 && bucket_guards(bucket))
        *next++ = BUCKET_GUARD ": " BUCKET_GUARD_VALUE;
    if (request->to > 0)
        *next++ =
            task_format(task, "Range: bytes=%" PRIu64 "-%" PRIu64, request->from, request->to - 1)
                .data;
    *next = NULL;
    return headers;
}

int s3_fetch(struct task *task, struct s3 *s3, struct bucket_link link, struct s3_request *request)
{
    struct outgoing_request *http = &request->http;
    *http = (struct outgoing_request){.body = http->body, .took = http->took};
    request->response = NULL;
    if (!s3_is_set(s3)) return ERR_IO;

    struct buf *url = task_buf(task);
    link.from_ms = env_wall_ms(s3->env);
    link.life_s = LINK_S;
    if (strcmp(link.method, "PUT") == 0) bucket_link_checksum(&link, http->body);
    bucket_link(s3->bucket, &link, url);
    struct reach *reach = task_alloc(task, sizeof(*reach));
    *reach = REACH_ALL;
    reach->proxy = s3->bucket->proxy;
    http->reach = reach;
    http->url = (const char *)url->data;
    http->method = link.method;
    http->headers = headers_of(task, s3->bucket, &link, request);
    http->limit_ms = TIMEOUT_MS * (uint32_t)(1 + http->body.len / S3_BODY_BYTES_MAX);
    http->bytes_max = http->body.len > XML_BYTES_MAX ? http->body.len : XML_BYTES_MAX;
    int err = outgoing_fetch(task, s3->outgoing, http);
    if (err != 0) return err;

    /* An upload that cannot be completed also gets a 200, with an Error in the body. */
    request->response = parse_response(task, buf_bytes(&http->answer));
    const xmlNode *error = find_element(root_of(request), "Error");
    const char *code = child_text(error, "Code");
    if (strcmp(code, "NoSuchKey") == 0 || strcmp(code, "NoSuchUpload") == 0) return ERR_NOT_FOUND;
    if (http->status / 100 == 2 && code[0] == '\0') return 0;
    report_failure(s3, http->status, http->status < 0 ? http->why : code,
                   child_text(error, "Message"));
    return ERR_IO;
}
