/* chatd/net/transport_cookie.c -- the cookie of a browser that is signed in, and that of one
 * which is away to do so: taken from a request, with whose page asks, and given with an answer.
 *
 * A browser sends it whatever page asks. So it counts only for a page that may: its Origin was
 * judged before (transport_http.c), and where there is none, as in a GET of the own page, no other
 * site may be behind it. Over TLS it has another name, which no page without TLS can set
 * (RFC 6265bis, section 4.1.3). Where only the origins show that TLS is used, it is marked Secure
 * but keeps the plain name, under which version 0.2 sets and reads it there. */
#include "chatd/net/http_impl.h"
#include "log/base/bytes.h"

static const char *cookie_name(const struct conn *conn)
{
    return conn->from.tls ? "__Host-parley=" : "parley=";
}

static const char *trip_name(const struct conn *conn)
{
    return conn->from.tls ? "__Host-parley-trip=" : "parley-trip=";
}

static bool page_may(const struct http_head *head)
{
    struct slice site = http_head_field(head, HTTP_FETCH_SITE);
    if (http_head_field(head, HTTP_ORIGIN).data != NULL) return true;
    return (head->method == HTTP_GET || head->method == HTTP_HEAD) &&
           (site.data == NULL || slice_equal(site, slice_str("same-origin")));
}

/* The value behind name in a field like a=1; b=2. Of several the first counts: a browser sends the
 * one that was set for us alone before others. */
static struct slice cookie_find(struct slice field, const char *name)
{
    struct slice value;
    while (field.len > 0) {
        struct slice pair = slice_split(&field, ';');
        while (slice_starts(pair, " "))
            pair = slice_from(pair, 1);
        if (slice_after(pair, name, &value)) return value;
    }
    return (struct slice){NULL, 0};
}

static struct slice cookie_of(const struct http_head *head, const char *name)
{
    struct slice value = {NULL, 0};
    for (size_t i = 0; i < head->fields_count && value.data == NULL; i++)
        if (head->fields[i].name == HTTP_COOKIE) value = cookie_find(head->fields[i].value, name);
    return value;
}

struct slice cookie_trip(const struct conn *conn, const struct http_head *head)
{
    return cookie_of(head, trip_name(conn));
}

void cookie_take(struct conn *conn, const struct http_head *head)
{
    struct slice value = cookie_of(head, cookie_name(conn));
    if (value.len > COOKIE_BYTES_MAX || !page_may(head)) value.len = 0;
    conn->cookie.len = conn->host.len = 0;
    buf_keep(&conn->origin, http_head_field(head, HTTP_ORIGIN));
    if (value.len == 0) return;
    buf_put(&conn->cookie, value.data, value.len);
    const char *port = memrchr(head->host.data, ':', head->host.len);
    bool ipv6 = head->host.len > 0 && ((const char *)head->host.data)[head->host.len - 1] == ']';
    buf_put(&conn->host, head->host.data,
            port == NULL || ipv6 ? head->host.len : (size_t)(port - (const char *)head->host.data));
}

struct slice conn_host(const struct conn *conn)
{
    return buf_bytes(&conn->host);
}

struct slice conn_origin(const struct conn *conn)
{
    return buf_bytes(&conn->origin);
}

struct slice conn_cookie(const struct conn *conn)
{
    return buf_bytes(&conn->cookie);
}

static void cookie_give(struct request *request, const char *name, struct slice value, int age_s)
{
    CHECK(value.len <= TRIP_BYTES_MAX);
    buf_printf(&request->conn->http->fields,
               "set-cookie: %s%.*s; Path=/; HttpOnly; SameSite=Lax; Max-Age=%d%s\r\n", name,
               (int)value.len, (const char *)value.data, age_s,
               request->conn->from.secure ? "; Secure" : "");
}

void request_cookie(struct request *request, struct slice value)
{
    if (request->conn != NULL)
        cookie_give(request, cookie_name(request->conn), value, COOKIE_MAX_AGE_S);
}

void request_trip(struct request *request, struct slice value)
{
    if (request->conn != NULL)
        cookie_give(request, trip_name(request->conn), value, value.len > 0 ? TRIP_MAX_AGE_S : 0);
}
