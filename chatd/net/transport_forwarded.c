/* chatd/net/transport_forwarded.c -- determines a client's address and scheme behind reverse
 * proxies.
 *
 * Each proxy appends its peer's address to X-Forwarded-For. The client is therefore the last
 * address in the list that is not a trusted proxy. Earlier addresses are ignored, because the
 * client can forge them.
 * Tests: transport_api_test. */
#include "chatd/net/http_impl.h"
#include "chatd/net/sock.h"
#include "log/base/bytes.h"

enum { HOPS_MAX = 16 };

int transport_proxy_parse(const char *text, struct network *out)
{
    return network_parse(text, out) == 0 ? 0 : -1;
}

bool is_proxy(const struct transport *t, const uint8_t address[16])
{
    for (size_t i = 0; i < t->proxies.count; i++)
        if (network_has(&t->proxies.all[i], address)) return true;
    return false;
}

static uint64_t client_of(const struct conn *conn, const struct http_head *head)
{
    uint64_t client = conn->from.ip;
    bool trusted = conn->from.proxied;
    for (size_t back = 0; trusted && back < HOPS_MAX; back++) {
        struct network hop;
        if (address_parse(http_head_item(head, HTTP_FORWARDED_FOR, back), &hop) != 0) break;
        client = sock_host(hop.address);
        trusted = is_proxy(conn->t, hop.address);
    }
    return client;
}

/* Whether a configured origin has this scheme and host. Configured origins omit default ports. */
static bool has_origin(const struct transport *t, const char *scheme, struct slice host)
{
    for (size_t i = 0; i < t->origins.count; i++)
        if (starts_with(t->origins.all[i], scheme) &&
            slice_is_nocase(host, t->origins.all[i] + strlen(scheme)))
            return true;
    return false;
}

static bool is_https_only(const struct transport *t, struct slice host)
{
    if (host.len == 0) return false;
    if (host.len > 4 && slice_is(slice_from(host, host.len - 4), ":443")) host.len -= 4;
    return has_origin(t, "https://", host) && !has_origin(t, "http://", host);
}

void forwarded_read(struct conn *conn, const struct http_head *head)
{
    struct conn_from *from = &conn->from;
    bool forwarded_tls = http_head_lists(head, HTTP_FORWARDED_PROTO, "https") ||
                         http_head_lists(head, HTTP_FORWARDED_PROTO, "wss");
    from->client = client_of(conn, head);
    from->tls = conn->link->tls != NULL || (from->proxied && forwarded_tls);
    from->secure = from->tls || is_https_only(conn->t, head->host);
}
