/* chatd/net/http_head.c -- see http_head.h. Sections are those of RFC 9112 unless told
 * otherwise. */
#include "chatd/net/http_head.h"

#include "log/base/bytes.h"

struct field_kind {
    const char *name;
    bool once; /* A second one makes the request ambiguous: refused. */
};

static const struct field_kind KINDS[HTTP_NAMES] = {
    [HTTP_HOST] = {"host", true},
    [HTTP_ORIGIN] = {"origin", true},
    [HTTP_CONNECTION] = {"connection", false},
    [HTTP_UPGRADE] = {"upgrade", false},
    [HTTP_CONTENT_LENGTH] = {"content-length", true},
    [HTTP_TRANSFER_ENCODING] = {"transfer-encoding", false},
    [HTTP_IF_NONE_MATCH] = {"if-none-match", false},
    [HTTP_ACCEPT_ENCODING] = {"accept-encoding", false},
    [HTTP_EXPECT] = {"expect", false},
    [HTTP_AGENT] = {"user-agent", false},
    [HTTP_AUTHORIZATION] = {"authorization", true},
    [HTTP_DEVICE] = {"parley-device", true},
    [HTTP_LAST_EVENT_ID] = {"last-event-id", true},
    [HTTP_REQUEST_ID] = {"parley-request-id", true},
    [HTTP_DEADLINE] = {"parley-deadline", true},
    [HTTP_ONCE] = {"idempotency-key", true},
    [HTTP_COOKIE] = {"cookie", false},
    [HTTP_FETCH_SITE] = {"sec-fetch-site", true},
    [HTTP_FORWARDED_FOR] = {"x-forwarded-for", false},
    [HTTP_FORWARDED_PROTO] = {"x-forwarded-proto", false},
    [HTTP_CONTENT_TYPE] = {"content-type", true},
    [HTTP_RANGE] = {"range", true},
    [HTTP_IF_RANGE] = {"if-range", true},
    [HTTP_TUS_VERSION] = {"tus-resumable", true},
    [HTTP_UPLOAD_LENGTH] = {"upload-length", true},
    [HTTP_UPLOAD_OFFSET] = {"upload-offset", true},
    [HTTP_UPLOAD_METADATA] = {"upload-metadata", true},
    [HTTP_METHOD_OVERRIDE] = {"x-http-method-override", true},
    [HTTP_GITHUB_EVENT] = {"x-github-event", true},
    [HTTP_GITHUB_DELIVERY] = {"x-github-delivery", true},
    [HTTP_GITHUB_SIGNATURE] = {"x-hub-signature-256", true},
    [HTTP_WS_KEY] = {"sec-websocket-key", true},
    [HTTP_WS_VERSION] = {"sec-websocket-version", true},
    [HTTP_WS_PROTOCOL] = {"sec-websocket-protocol", false},
    [HTTP_WS_EXTENSIONS] = {"sec-websocket-extensions", false},
};

/* ---- characters ---- */

/* Of the names of methods and fields (RFC 9110, section 5.6.2). */
static bool is_token_char(char c)
{
    return is_alnum(c) || (c != '\0' && strchr("!#$%&'*+-.^_`|~", c) != NULL);
}

static bool is_token(struct slice s)
{
    const char *text = s.data;
    for (size_t i = 0; i < s.len; i++)
        if (!is_token_char(text[i])) return false;
    return s.len > 0;
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

static struct slice trim(struct slice s)
{
    const char *text = s.data;
    size_t from = 0, to = s.len;
    while (from < to && is_blank(text[from]))
        from++;
    while (to > from && is_blank(text[to - 1]))
        to--;
    return slice_range(s, from, to);
}

/* ---- where it ends ---- */

/* An empty line is a LF behind a LF, a CR between them or not. */
size_t http_head_end(struct slice text, size_t from)
{
    const char *bytes = text.data;
    size_t at = from < 2 ? 0 : from - 2;
    while (at < text.len) {
        const char *lf = memchr(bytes + at, '\n', text.len - at);
        if (lf == NULL) return 0;
        at = (size_t)(lf - bytes) + 1;
        if (at < text.len && bytes[at] == '\n') return at + 1;
        if (at + 1 < text.len && bytes[at] == '\r' && bytes[at + 1] == '\n') return at + 2;
    }
    return 0;
}

const char *http_head_stranger(struct slice text)
{
    const char *bytes = text.data;
    if (text.len == 0 || is_token_char(bytes[0])) return NULL;
    if (bytes[0] == 0x16) return "this port serves plain HTTP, not TLS";
    if (bytes[0] == 0) return "this port does not accept the PROXY protocol";
    return "this is not an HTTP request";
}

/* ---- the request line ---- */

enum http_method http_method_of(struct slice name)
{
    static const char *const NAMES[] = {
        [HTTP_GET] = "GET",   [HTTP_HEAD] = "HEAD",   [HTTP_OPTIONS] = "OPTIONS",
        [HTTP_POST] = "POST", [HTTP_PATCH] = "PATCH", [HTTP_DELETE] = "DELETE"};
    for (int i = 0; i < HTTP_OTHER; i++)
        if (slice_equal(name, slice_str(NAMES[i]))) return (enum http_method)i;
    return HTTP_OTHER;
}

/* The character at *at, percent-decoded, which may be the last of three; -1: it is malformed. */
static int decode(struct slice s, size_t *at)
{
    const char *text = s.data;
    if (text[*at] != '%') return (unsigned char)text[*at];
    int high = *at + 2 < s.len ? hex_digit(text[*at + 1]) : -1;
    int low = high < 0 ? -1 : hex_digit(text[*at + 2]);
    *at += 2;
    return low < 0 ? -1 : high << 4 | low;
}

/* Percent-decode path into head; false: it is malformed. */
static bool read_path(struct slice path, struct http_head *head)
{
    size_t len = 0;
    for (size_t i = 0; i < path.len; i++, len++) {
        int c = decode(path, &i);
        if (c <= 0) return false;
        if (len < HTTP_PATH_BYTES) head->path[len] = (char)c;
    }
    head->path[len < HTTP_PATH_BYTES ? len : 0] = '\0';
    return true;
}

/* /path?query, http://host/path?query (section 3.2.2), or the * of OPTIONS. */
static bool read_target(struct slice target, struct http_head *head)
{
    const char *text = target.data;
    size_t path = 0;
    for (size_t i = 0; i < target.len; i++)
        if ((unsigned char)text[i] <= ' ' || text[i] == 0x7f) return false;
    if (target.len == 0) return false;
    if (text[0] != '/') {
        const char *scheme = memmem(text, target.len, "://", 3);
        if (scheme == NULL) return head->method == HTTP_OPTIONS || head->method == HTTP_OTHER;
        size_t host = path = (size_t)(scheme - text) + 3;
        while (path < target.len && text[path] != '/' && text[path] != '?')
            path++;
        head->host = slice_range(target, host, path);
    }
    const char *query = memchr(text + path, '?', target.len - path);
    size_t end = query == NULL ? target.len : (size_t)(query - text);
    if (query != NULL) head->query = slice_range(target, end + 1, target.len);
    if (end == path) return read_path(slice_str("/"), head);
    return read_path(slice_range(target, path, end), head);
}

static int read_request_line(struct slice line, struct http_head *head, const char **why)
{
    const char *text = line.data;
    const char *first = memchr(text, ' ', line.len);
    const char *last = memrchr(text, ' ', line.len);
    *why = "this port does not accept the PROXY protocol";
    if (slice_starts(line, "PROXY ")) return 400;
    *why = "the request line is malformed";
    if (first == NULL || first == last) return 400;
    struct slice method = slice_range(line, 0, (size_t)(first - text));
    struct slice version = slice_range(line, (size_t)(last + 1 - text), line.len);
    const char *digits = version.data;
    if (!is_token(method) || version.len != 8 || memcmp(digits, "HTTP/", 5) != 0 ||
        !is_digit(digits[5]) || digits[6] != '.' || !is_digit(digits[7]))
        return 400;
    *why = "this server requires HTTP/1.1";
    if (digits[5] != '1') return 505;
    head->http_1_0 = digits[7] == '0';
    head->method = http_method_of(method);
    *why = "the request target is malformed";
    return read_target(slice_range(line, (size_t)(first + 1 - text), (size_t)(last - text)), head)
               ? 0
               : 400;
}

/* ---- the fields ---- */

static bool is_digits(struct slice s)
{
    const char *text = s.data;
    for (size_t i = 0; i < s.len; i++)
        if (!is_digit(text[i])) return false;
    return true;
}

/* name, 192.0.2.1 or [2001:db8::1], each with a port or not (RFC 3986, section 3.2.2). */
static bool is_host(struct slice host)
{
    const char *text = host.data;
    bool ipv6 = host.len > 0 && text[0] == '[';
    const char *allowed = ipv6 ? ":.%" : "-._~!$&'()*+,;=%";
    size_t at = ipv6;
    while (at < host.len && (is_alnum(text[at]) || (text[at] != '\0' && strchr(allowed, text[at]))))
        at++;
    if (ipv6 && (at == host.len || text[at++] != ']')) return false;
    return at == host.len || (text[at] == ':' && is_digits(slice_range(host, at + 1, host.len)));
}

static int keep_field(struct http_head *head, enum http_name name, struct slice value,
                      const char **why)
{
    *why = "duplicate header";
    if (KINDS[name].once && http_head_field(head, name).data != NULL) return 400;
    *why = "too many headers";
    if (head->fields_count == HTTP_FIELDS_MAX) return 431;
    head->fields[head->fields_count].name = name;
    head->fields[head->fields_count].value = value;
    head->fields_count++;
    return 0;
}

static int read_field(struct slice line, struct http_head *head, const char **why)
{
    struct slice value = line, name = slice_split(&value, ':');
    *why = "a header is malformed";
    /* A line that begins with a space went on from the one before, long ago: section 5.2. */
    if (name.len == line.len || !is_token(name)) return 400;
    value = trim(value);
    if (memchr(value.data, '\0', value.len) != NULL || memchr(value.data, '\r', value.len) != NULL)
        return 400;
    for (int i = 0; i < HTTP_NAMES; i++)
        if (slice_is_nocase(name, KINDS[i].name))
            return keep_field(head, (enum http_name)i, value, why);
    return 0;
}

/* What only all fields together tell. */
static int judge_fields(struct http_head *head, const char **why)
{
    struct slice host = http_head_field(head, HTTP_HOST);
    struct slice length = http_head_field(head, HTTP_CONTENT_LENGTH);
    *why = "HTTP/1.1 requires exactly one valid Host header";
    if (host.data == NULL && !head->http_1_0) return 400;
    if (host.data != NULL && !is_host(host)) return 400;
    if (head->host.data == NULL) head->host = host;
    *why = "the Content-Length header is malformed";
    if (length.data == NULL) return 0;
    if (length.len == 0 || !is_digits(length)) return 400;
    /* Two lengths: whoever chose the other one would see another request (section 6.3). */
    return http_head_field(head, HTTP_TRANSFER_ENCODING).data == NULL ? 0 : 400;
}

/* Remove the first line from *text, and return it without its line break. */
static struct slice next_line(struct slice *text)
{
    struct slice line = slice_split(text, '\n');
    if (line.len > 0 && ((const char *)line.data)[line.len - 1] == '\r') line.len--;
    return line;
}

int http_head_read(struct slice text, struct http_head *head, const char **why)
{
    *head = (struct http_head){.method = HTTP_OTHER};
    int status = read_request_line(next_line(&text), head, why);
    while (status == 0 && text.len > 0) {
        struct slice line = next_line(&text);
        if (line.len == 0) break;
        status = read_field(line, head, why);
    }
    return status != 0 ? status : judge_fields(head, why);
}

/* ---- what was read ---- */

struct slice http_head_field(const struct http_head *head, enum http_name name)
{
    for (size_t i = 0; i < head->fields_count; i++)
        if (head->fields[i].name == name) return head->fields[i].value;
    return (struct slice){NULL, 0};
}

/* Whether an item in the comma-separated lists of all fields of that name matches. */
static bool has_item(const struct http_head *head, enum http_name name,
                     bool (*matches)(struct slice item, const char *wanted), const char *wanted)
{
    for (size_t i = 0; i < head->fields_count; i++) {
        struct slice list = head->fields[i].value;
        while (head->fields[i].name == name && list.len > 0)
            if (matches(trim(slice_split(&list, ',')), wanted)) return true;
    }
    return false;
}

bool http_head_lists(const struct http_head *head, enum http_name name, const char *item)
{
    return has_item(head, name, slice_is_nocase, item);
}

struct slice http_head_item(const struct http_head *head, enum http_name name, size_t back)
{
    for (size_t i = head->fields_count; i-- > 0;) {
        struct slice list = head->fields[i].value;
        if (head->fields[i].name != name) continue;
        for (size_t end = list.len;; back--) {
            const char *comma = memrchr(list.data, ',', end);
            size_t from = comma == NULL ? 0 : (size_t)(comma - (const char *)list.data) + 1;
            if (back == 0) return trim(slice_range(list, from, end));
            if (comma == NULL) break;
            end = from - 1;
        }
        back--;
    }
    return (struct slice){NULL, 0};
}

/* A weight is "q=" and a number from 0 to 1 (RFC 9110, section 12.4.2). */
static bool is_acceptance(struct slice item, const char *coding)
{
    if (!slice_is_nocase(trim(slice_split(&item, ';')), coding)) return false;
    const char *weight = item.data;
    for (size_t i = 0; i < item.len; i++)
        if (weight[i] >= '1' && weight[i] <= '9') return true;
    return item.len == 0;
}

bool http_head_accepts(const struct http_head *head, const char *coding)
{
    return has_item(head, HTTP_ACCEPT_ENCODING, is_acceptance, coding);
}

/* A client's window size does not matter, because we decompress with the largest. */
static bool is_offer(struct slice offer, const char *extension)
{
    if (!slice_is(trim(slice_split(&offer, ';')), extension)) return false;
    while (offer.len > 0) {
        struct slice parameter = slice_split(&offer, ';');
        struct slice name = trim(slice_split(&parameter, '='));
        if (!slice_is(name, "client_max_window_bits") &&
            !slice_is(name, "client_no_context_takeover") &&
            !slice_is(name, "server_no_context_takeover"))
            return false;
    }
    return true;
}

bool http_head_offers_deflate(const struct http_head *head)
{
    return has_item(head, HTTP_WS_EXTENSIONS, is_offer, "permessage-deflate");
}

/* ---- the query ---- */

static bool decode_text(struct slice s, struct buf *out)
{
    for (size_t i = 0; i < s.len; i++) {
        int c = ((const char *)s.data)[i] == '+' ? ' ' : decode(s, &i);
        if (c < 0) return false;
        buf_u8(out, (uint8_t)c);
    }
    return true;
}

bool http_query_next(struct slice *query, struct buf *name, struct buf *value)
{
    if (query->len == 0) return false;
    struct slice rest = *query, pair = slice_split(&rest, '&');
    if (!decode_text(slice_split(&pair, '='), name) || !decode_text(pair, value)) return false;
    *query = rest;
    return true;
}
