/* raft/http/outbound_proxy.h -- the settings of the HTTP proxy for outgoing requests.
 *
 * chatd applies its egress rules separately, in chatd/net/outgoing_transfer.c.
 * Thread: any, because the settings never change once they are loaded.
 * Tests:  outbound_proxy_test, front_config_test. */
#ifndef RAFT_HTTP_OUTBOUND_PROXY_H_
#define RAFT_HTTP_OUTBOUND_PROXY_H_

#include "log/base/codec.h"

enum { OUTBOUND_EXCEPTIONS_MAX = 64 };

/* A zeroed struct means no proxy. The strings are owned, and freed by outbound_proxy_free. */
struct outbound_proxy {
    char *url;   /* http://HOST:PORT or https://HOST:PORT, without credentials. */
    char *login; /* USER:PASSWORD, both percent-encoded, or NULL. */
    /* `login` came from the URL. If the URL changes, the new proxy must not receive this login. */
    bool login_from_url;
    /* Let the proxy resolve user-supplied host names. If false, we resolve and check each name, and
     * give the proxy an IP address. */
    bool resolves;
    /* Domains and networks that bypass the proxy, or "*" for all. */
    char *exceptions[OUTBOUND_EXCEPTIONS_MAX];
    size_t exceptions_count;
};

#define OUTBOUND_URL_EXPECTED "expected the proxy's URL: http://HOST:PORT or https://HOST:PORT"
#define OUTBOUND_LOGIN_EXPECTED "expected a readable file with one line: USER:PASSWORD"

/* Set the proxy's URL or login. Both return -1 if the value is invalid. As in the environment
 * variable https_proxy, the URL may omit "http://" and may contain credentials. `path` names a file
 * with the line USER:PASSWORD. */
MUST_CHECK int outbound_proxy_set_url(struct outbound_proxy *proxy, const char *url);
MUST_CHECK int outbound_proxy_read_login(struct outbound_proxy *proxy, const char *path);
/* Return whether `text` is valid as an entry of outbound_proxy.exceptions. */
bool outbound_exception_valid(const char *text);
void outbound_proxy_free(struct outbound_proxy *proxy);

/* Return whether requests to `host` (a name or an IP address) use the proxy. `proxy` may be
 * NULL. */
bool outbound_proxy_applies(const struct outbound_proxy *proxy, const char *host);
/* Send the request of a libcurl easy handle through the proxy, whatever the environment says. */
void outbound_proxy_use(const struct outbound_proxy *proxy, void *curl);
/* Return whether the proxy caused a request to fail, given the request's easy handle and CURLcode.
 * If so, `why` receives the reason. */
bool outbound_proxy_failed(const struct outbound_proxy *proxy, void *curl, int code, char *why,
                           size_t why_bytes);

#endif /* RAFT_HTTP_OUTBOUND_PROXY_H_ */
