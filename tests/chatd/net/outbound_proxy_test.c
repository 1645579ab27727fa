/* tests/chatd/net/outbound_proxy_test.c -- outgoing requests through a forward proxy, and the
 * certificate authorities that they trust.
 *
 * Method: the proxy is tinyproxy, whose log shows the requests that it received. The target is a
 * server on 127.0.0.1 that answers HTTP and HTTPS on one port. */
#include "raft/http/outbound_proxy.h"

#include <criterion/criterion.h>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "chatd/net/https.h"
#include "chatd/net/oauth.h"
#include "chatd/net/outgoing.h"
#include "chatd/net/sock.h"
#include "log/env/env_uv.h"
#include "tests/chatd/net/tinyproxy.h"

/* This name exceeds the 63-byte limit of a DNS label, so resolving it fails without contacting a
 * name server. */
#define NO_SUCH_HOST "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.invalid"

static struct {
    int fd;
    struct https *https;
    atomic_uint connections;
    atomic_int body_bytes; /* The body size of plain HTTP responses. */
} server;

static char dir[] = "/tmp/parley-outbound-XXXXXX", why[OUTGOING_WHY_BYTES];
static struct env_uv *uv;
static struct outgoing *outgoing;
static struct tinyproxy tiny;
static struct outbound_proxy proxy;
static struct egress reach = {.proxy = &proxy};

static void handle_connection(int fd)
{
    static const char REPLY[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    char text[4096] = "";
    if (recv(fd, text, 1, MSG_PEEK) == 1 && text[0] == 0x16) {
        SSL *tls = https_accept(server.https, fd);
        if (SSL_read(tls, text, sizeof(text)) > 0) SSL_write(tls, REPLY, (int)strlen(REPLY));
        SSL_free(tls);
    } else {
        while (strstr(text, "\r\n\r\n") == NULL && read(fd, text + strlen(text), 1) == 1)
            continue;
        int bytes = server.body_bytes;
        dprintf(fd, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%*s", bytes,
                bytes, "");
    }
    close(fd);
}

static void *serve(void *arg)
{
    for (int fd; (fd = accept(server.fd, NULL, NULL)) >= 0; handle_connection(fd))
        server.connections++;
    return arg;
}

/* Give the server a new self-signed certificate, in the file "cert". Clients trust it only after
 * that file is renamed to "ca". */
static void new_certificate(void)
{
    char wrong[CERT_WHY_BYTES];
    int64_t until_ms;
    cr_assert_eq(system("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
                        "-subj /CN=localhost -keyout key -out cert 2>/dev/null"),
                 0);
    cr_assert_eq(
        https_load(server.https, "cert", "key", env_wall_ms(env_uv_env(uv)), &until_ms, wrong), 0);
}

static void set_up(void)
{
    pthread_t thread;
    signal(SIGPIPE, SIG_IGN);
    cr_assert(mkdtemp(dir) != NULL && chdir(dir) == 0);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    outgoing = outgoing_create(env_uv_env(uv));
    server.https = https_create();
    new_certificate();
    cr_assert_eq(rename("cert", "ca"), 0);
    setenv("SSL_CERT_FILE", "ca", 1);
    unsetenv("no_proxy");
    unsetenv("NO_PROXY");
    cr_assert_eq(sock_bind("127.0.0.1", 0, false, &server.fd), 0);
    cr_assert(fcntl(server.fd, F_SETFL, 0) == 0 && listen(server.fd, 16) == 0);
    cr_assert_eq(pthread_create(&thread, NULL, serve, NULL), 0);
    pthread_detach(thread);
    cr_assert_eq(network_parse("127.0.0.1", &reach.networks[reach.networks_count++]), 0);
}

static void tear_down(void)
{
    tinyproxy_stop(&tiny);
    outgoing_destroy(outgoing);
    env_uv_destroy(uv);
    outbound_proxy_free(&proxy);
    cr_assert(system("rm -f ca cert key login tinyproxy.*") == 0 && rmdir(dir) == 0);
}
TestSuite(outbound_proxy, .init = set_up, .fini = tear_down, .timeout = 60);

static void use_proxy(const char *configuration)
{
    tinyproxy_start(&tiny, dir, configuration);
    cr_assert_eq(outbound_proxy_set_url(&proxy, tiny.url), 0);
}

static const char *url_of(const char *origin)
{
    static char url[160];
    snprintf(url, sizeof(url), "%s:%u/", origin, sock_port(server.fd));
    return url;
}

static void answered(struct outgoing_request *request)
{
    (void)request;
    env_uv_stop(uv);
}

/* Send a request to the test server with the client that webhooks use. Returns the HTTP status, or
 * -1 with the reason in `why`. */
static int get(const char *origin)
{
    struct outgoing_request request = {.reach = &reach, .url = url_of(origin), .done = answered};
    cr_assert_eq(outgoing_submit(outgoing, &request), 0);
    env_uv_run(uv);
    buf_free(&request.answer);
    memcpy(why, request.why, sizeof(why));
    return request.status;
}

/* Like get(), but with the client that is used for the OIDC provider. */
static int get_provider(const char *origin)
{
    struct outgoing_request request = {.url = url_of(origin), .limit_ms = OAUTH_MS};
    int status = oauth_send(NULL, NULL, &proxy, &request);
    buf_free(&request.answer);
    memcpy(why, request.why, sizeof(why));
    return status;
}

#define EXPECT_FAILURE(status, reason) \
    cr_expect((status) == -1 && strstr(why, reason) != NULL, "the reason is \"%s\"", why)

Test(outbound_proxy, the_proxy_gets_checked_addresses_and_no_others)
{
    use_proxy("");
    setenv("no_proxy", "*", 1); /* The proxy setting overrides this variable. */
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(get("http://localhost"), 200, "%s", why);
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT 127.0.0.1:"), 2);
    cr_expect_eq(get("http://127.0.0.1"), 200, "%s", why);
    cr_expect_eq(tinyproxy_requests(&tiny, "GET http://127.0.0.1:"), 1);
    EXPECT_FAILURE(get("https://" NO_SUCH_HOST), "outbound-proxy-dns");

    reach.networks_count = 0;
    EXPECT_FAILURE(get("https://localhost"), "public internet");
    EXPECT_FAILURE(get("http://127.0.0.1"), "public internet");
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT ") + tinyproxy_requests(&tiny, "GET "), 3);
    cr_expect_eq(server.connections, 3);
}

Test(outbound_proxy, a_proxy_that_resolves_gets_names_unless_they_are_known_to_be_private)
{
    use_proxy("");
    proxy.resolves = true;
    cr_assert_eq(network_parse("::1", &reach.networks[reach.networks_count++]), 0);
    EXPECT_FAILURE(get("https://" NO_SUCH_HOST), "proxy cannot connect");
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT " NO_SUCH_HOST), 1);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT localhost:"), 1);

    cr_expect_eq(get("http://" NO_SUCH_HOST), -1);
    reach.networks_count = 0;
    EXPECT_FAILURE(get("https://localhost"), "public internet");
    EXPECT_FAILURE(get("https://127.0.0.1"), "public internet");
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT ") + tinyproxy_requests(&tiny, "GET "), 2);
}

Test(outbound_proxy, failures_of_the_proxy_name_their_cause)
{
    use_proxy("BasicAuth alice secret");
    EXPECT_FAILURE(get("https://localhost"), "requires a login");
    EXPECT_FAILURE(get("http://127.0.0.1"), "requires a login");
    cr_assert_eq(system("echo alice:wrong >login"), 0);
    cr_assert_eq(outbound_proxy_read_login(&proxy, "login"), 0);
    EXPECT_FAILURE(get_provider("https://localhost"), "rejected the login");
    cr_assert_eq(system("printf '\\357\\273\\277alice:secret\\r\\n' >login"), 0);
    cr_assert_eq(outbound_proxy_read_login(&proxy, "login"), 0);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(get_provider("https://localhost"), 200, "%s", why);

    tinyproxy_stop(&tiny);
    EXPECT_FAILURE(get("https://localhost"), "cannot connect to the outbound proxy");
    proxy.exceptions[proxy.exceptions_count++] = mem_string(slice_str("localhost"));
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(get_provider("https://localhost"), 200, "%s", why);
}

Test(outbound_proxy, without_the_setting_only_oidc_uses_the_proxy_of_the_environment)
{
    tinyproxy_start(&tiny, dir, "");
    setenv("https_proxy", tiny.url, 1);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT "), 0);
    cr_expect_eq(get_provider("https://localhost"), 200, "%s", why);
    cr_expect_eq(tinyproxy_requests(&tiny, "CONNECT localhost:"), 1);
}

Test(outbound_proxy, a_local_provider_is_never_proxied_and_its_response_is_limited)
{
    use_proxy("");
    setenv("http_proxy", tiny.url, 1);
    server.body_bytes = OAUTH_BYTES_MAX;
    cr_expect_eq(get_provider("http://127.0.0.1"), 200, "%s", why);
    outbound_proxy_free(&proxy);
    server.body_bytes++;
    EXPECT_FAILURE(get_provider("http://127.0.0.1"), "the response is too large");
    cr_expect_eq(tinyproxy_requests(&tiny, "GET "), 0);
}

Test(outbound_proxy, authorities_are_read_once_and_again_when_they_change)
{
    char events[4096];
    int watch = inotify_init1(IN_NONBLOCK);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_assert_geq(inotify_add_watch(watch, "ca", IN_OPEN), 0);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
    cr_expect_eq(get_provider("https://localhost"), 200, "%s", why);
    cr_expect_eq(read(watch, events, sizeof(events)), -1, "the file was opened again");
    EXPECT_FAILURE(get("https://127.0.0.1"), "subject name");

    new_certificate();
    EXPECT_FAILURE(get("https://localhost"), "certificate problem");
    cr_assert_eq(rename("cert", "ca"), 0);
    cr_expect_eq(get("https://localhost"), 200, "%s", why);
}
