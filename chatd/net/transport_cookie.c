/* chatd/net/transport_cookie.c -- reads and sets the login cookie, and the temporary cookie used
 * during single sign-on.
 *
 * A browser sends cookies no matter which page made the request, so the login cookie is accepted
 * only from allowed pages. transport_http.c has already validated any Origin header. A request
 * without one must be a GET or HEAD that no other site initiated.
 *
 * Over TLS, the cookie's name has the __Host- prefix. Plain HTTP pages cannot set such a cookie
 * (RFC 6265bis, section 4.1.3). Sometimes a configured https origin is the only sign that the
 * client uses TLS. The cookie is then marked Secure but has no prefix, for compatibility with
 * version 0.2. */
#include "chatd/net/http_impl.h"
#include "log/base/bytes.h"

static const char *cookie_name(const struct conn *conn)
{
    return conn->from.tls ? "__Host-parley=" : "parley=";
}

static const char *sso_cookie_name(const struct conn *conn)
{
    return conn->from.tls ? "__Host-parley-trip=" : "parley-trip=";
}

static bool origin_may_use_cookie(const struct http_head *head)
{
    struct slice site = http_head_field(head, HTTP_FETCH_SITE);
    if (http_head_field(head, HTTP_ORIGIN).data != NULL) return true;
    return (head->method == HTTP_GET || head->method == HTTP_HEAD) &&
           (site.data == NULL || slice_equal(site, slice_str("same-origin")));
}

/* Find a value in a Cookie header such as a=1; b=2. The first match wins, because browsers send the
 * most specific cookie first. */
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

struct slice cookie_find_sso(const struct conn *conn, const struct http_head *head)
{
    return cookie_of(head, sso_cookie_name(conn));
}

void cookie_save(struct conn *conn, const struct http_head *head)
{
    struct slice value = cookie_of(head, cookie_name(conn));
    if (value.len > COOKIE_BYTES_MAX || !origin_may_use_cookie(head)) value.len = 0;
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

static void set_cookie(struct request *request, const char *name, struct slice value, int age_s)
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
        set_cookie(request, cookie_name(request->conn), value, COOKIE_MAX_AGE_S);
}

void request_trip(struct request *request, struct slice value)
{
    if (request->conn != NULL)
        set_cookie(request, sso_cookie_name(request->conn), value,
                   value.len > 0 ? TRIP_MAX_AGE_S : 0);
}
