/* chatd/net/http_head.h -- the head of an HTTP/1 request: where it ends, and what it says.
 *
 * Strict where RFC 9112 leaves no choice (no Host, space before a colon, folded lines: 400), and
 * tolerant where it allows to be: a line may end with LF alone. Fields that nobody here asks for
 * are skipped, whatever their names and number. The work is linear in the size of the head.
 * Owns:   nothing: what is read points into the text. Thread: any.
 * Errors: an HTTP status, with a reason for the client.
 * Tests:  http_head_test, http_head_fuzz. */
#ifndef CHATD_NET_HTTP_HEAD_H_
#define CHATD_NET_HTTP_HEAD_H_

#include "log/base/base.h"
#include "log/base/codec.h"

enum {
    HTTP_HEAD_BYTES_MAX = 40 * 1024, /* nginx passes up to 33 KiB, HAProxy 16. */
    HTTP_PATH_BYTES = 256,           /* Decoded; nothing here has a longer one. */
    HTTP_FIELDS_MAX = 64,            /* Of the names below. */
};

enum http_method {
    HTTP_GET,
    HTTP_HEAD,
    HTTP_OPTIONS,
    HTTP_POST,
    HTTP_PATCH,
    HTTP_DELETE,
    HTTP_OTHER
};

/* The fields that somebody asks for. */
enum http_name {
    HTTP_HOST,
    HTTP_ORIGIN,
    HTTP_CONNECTION,
    HTTP_UPGRADE,
    HTTP_CONTENT_LENGTH,
    HTTP_TRANSFER_ENCODING,
    HTTP_IF_NONE_MATCH,
    HTTP_ACCEPT_ENCODING,
    HTTP_EXPECT,
    HTTP_AGENT, /* User-Agent. */
    HTTP_AUTHORIZATION,
    HTTP_DEVICE,        /* Parley-Device. */
    HTTP_LAST_EVENT_ID, /* Of an event stream. */
    HTTP_ONCE,          /* Idempotency-Key. */
    HTTP_REQUEST_ID,    /* Parley-Request-Id. */
    HTTP_DEADLINE,      /* Parley-Deadline. */
    HTTP_COOKIE,
    HTTP_FETCH_SITE,      /* Sec-Fetch-Site. */
    HTTP_FORWARDED_FOR,   /* X-Forwarded-For. */
    HTTP_FORWARDED_PROTO, /* X-Forwarded-Proto. */
    HTTP_CONTENT_TYPE,
    HTTP_RANGE,
    HTTP_IF_RANGE,
    HTTP_TUS_VERSION,   /* Tus-Resumable. */
    HTTP_UPLOAD_LENGTH, /* Upload-Length, and so on. */
    HTTP_UPLOAD_OFFSET,
    HTTP_UPLOAD_METADATA,
    HTTP_METHOD_OVERRIDE, /* X-HTTP-Method-Override. */
    HTTP_GITHUB_EVENT,
    HTTP_GITHUB_DELIVERY,
    HTTP_GITHUB_SIGNATURE, /* X-Hub-Signature-256. */
    HTTP_WS_KEY,
    HTTP_WS_VERSION,
    HTTP_WS_PROTOCOL,
    HTTP_WS_EXTENSIONS,
    HTTP_NAMES,
};

/* Borrows the text that it was read from. */
struct http_head {
    enum http_method method;
    bool http_1_0;              /* Knows neither upgrades nor, by duty, Host. */
    char path[HTTP_PATH_BYTES]; /* Percent-decoded, without query. Empty: longer than any here. */
    struct slice query;         /* Behind the path, as sent; data NULL: none. */
    struct slice host;          /* Of the target, else the field; data NULL: none. */
    size_t fields_count;
    struct {
        enum http_name name;
        struct slice value; /* Without spaces around it. */
    } fields[HTTP_FIELDS_MAX];
};

/* Where the head at the start of text ends, its empty line included; 0: it is not whole. Bytes
 * before from were searched before. */
size_t http_head_end(struct slice text, size_t from);

/* Why text, the first bytes of a connection, begins no request: TLS, PROXY protocol, ...; NULL: it
 * may be one. */
const char *http_head_stranger(struct slice text);

/* Read a whole head. 0: *head is filled; else the status to refuse with, and *why (static). */
MUST_CHECK int http_head_read(struct slice text, struct http_head *head, const char **why);

/* The method with this name, which is case-sensitive. */
enum http_method http_method_of(struct slice name);

/* The first value of name; data NULL: it is not there. */
struct slice http_head_field(const struct http_head *head, enum http_name name);

/* Whether item, in any case, is in the comma-separated lists of all fields of that name. */
bool http_head_lists(const struct http_head *head, enum http_name name, const char *item);

/* The last item but `back` of the list that all fields of that name are; data NULL: there are
 * fewer.
 */
struct slice http_head_item(const struct http_head *head, enum http_name name, size_t back);

/* Whether Accept-Encoding names this content coding, with a weight other than zero. */
bool http_head_accepts(const struct http_head *head, const char *coding);

/* Whether the request offers permessage-deflate (RFC 7692) without limiting the server's window. */
bool http_head_offers_deflate(const struct http_head *head);

/* Take the next name=value from *query, and append what they are when decoded. False: there is
 * none, or it is malformed: then *query is not empty. */
MUST_CHECK bool http_query_next(struct slice *query, struct buf *name, struct buf *value);

#endif /* CHATD_NET_HTTP_HEAD_H_ */
