/* chatd/doctor/route_connection.c -- GET /v1/connection returns the client address, scheme and host
 * that the front-end sees, for testing a reverse proxy.
 *
 * The route needs no login, so it reveals no settings. If a trusted proxy forwards the client's
 * address, the proxy's own address is not revealed either. */
#include "chatd/net/egress.h"
#include "chatd/net/http_head.h"
#include "chatd/net/sock.h"
#include "chatd/rpc/rpc.h"

static const char *forwarded_for(const struct asked *http)
{
    struct slice last = http_head_item(http->head, HTTP_FORWARDED_FOR, 0);
    struct network parsed;
    if (last.data == NULL) return "absent";
    if (!http->proxied) return "ignored";
    return address_parse(last, &parsed) == 0 ? "used" : "invalid";
}

static int route_connection(struct rpc *rpc)
{
    const struct asked *http = rpc->http;
    char address[SOCK_HOST_BYTES];
    sock_host_text(http->client, address);
    out_key_string(rpc->reply, "address", slice_str(address));
    out_key_string(rpc->reply, "scheme", slice_str(http->secure ? "https" : "http"));
    out_key_string(rpc->reply, "host", http->host.len > 0 ? http->host : slice_str(""));
    out_key_bool(rpc->reply, "trusted_proxy", http->proxied);
    out_key_string(rpc->reply, "forwarded_for", slice_str(forwarded_for(http)));
    return 0;
}

const struct op_row CONNECTION_ROUTES[] = {
    {.name = "/v1/connection", .guards = GUARD_PUBLIC, .run = route_connection, .flags = OP_GET},
    {0},
};
