/* tests/chatd/net/https_test.c -- TLS for clients: the certificate, replacing it while clients are
 * connected, and the plain HTTP port.
 *
 * Method: the real chatd without a log store, tested with curl and an OpenSSL client. */
#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "tests/lib/dir.h"
#include "tests/lib/mentions.h"
#include "tests/lib/ports.h"
#include "tests/lib/program.h"
#include "tests/lib/ws.h"

/* The indexes of chatd's two ports. In commands and settings, {0} and {1} stand for these ports. */
enum { LISTEN, HTTP };
enum { DAY_MS = 86400000 };

static struct dir dir; /* Each test runs in its own process. */
static pid_t chatd;
static char output[16384], *log_path;

/* Write a certificate for localhost to NAME.pem. It was issued `days_ago` days ago, and is valid
 * for one day. */
static void make(const char *name, int64_t days_ago)
{
    struct authority authority;
    struct certificate wanted = {name, "DNS:localhost,DNS:chat.test", 1};
    int64_t now_ms = (int64_t)time(NULL) * 1000;
    cr_assert_eq(authority_open(dir.path, now_ms, &authority), 0);
    cr_assert_eq(authority_sign(&authority, dir.path, &wanted, now_ms - days_ago * DAY_MS), 0);
    authority_close(&authority);
}

static void set_up(void)
{
    dir_set_up(&dir);
    log_path = dir_path(&dir, "log");
    cr_assert_eq(authority_create(dir.path, 100, (int64_t)time(NULL) * 1000), 0);
    make("first", 0);
    dir_put(&dir, "secret", 0, slice_str("a secret of 32 bytes............"));
}
static void tear_down(void)
{
    if (chatd > 0) kill(chatd, SIGKILL);
    free(log_path);
    dir_tear_down(&dir);
}
TestSuite(https, .init = set_up, .fini = tear_down, .timeout = 120);

/* Run a shell command in the test's folder, store its output in `output`, and return its status. */
static int run(const char *command)
{
    char expanded[900], *out;
    ports_expand(command, expanded, sizeof(expanded));
    int code = shell_run(&out, "cd '%s' && %s 2>&1", dir.path, expanded);
    snprintf(output, sizeof(output), "%s", out);
    free(out);
    return code;
}

static void want(const char *words, const char *command)
{
    char expanded[256];
    ports_expand(words, expanded, sizeof(expanded));
    run(command);
    cr_expect(mentions(output, expanded), "'%s' in %s: %s", expanded, command, output);
}

static void settings(const char *more)
{
    char text[2048], expanded[1024];
    ports_expand(more, expanded, sizeof(expanded));
    snprintf(text, sizeof(text),
             "[chatd]\nlisten = localhost:%d\nnodes = 127.0.0.1:1\nkey = HS256::%s/secret\n"
             "tls-cert = %s/%s",
             ports_get(LISTEN), dir.path, dir.path, expanded);
    if (dir_has(&dir, "chatd.ini")) dir_remove(&dir, "chatd.ini");
    dir_put(&dir, "chatd.ini", 0, slice_str(text));
}

static void start(void)
{
    chatd = program_start(log_path, "chatd --config '%s/chatd.ini'", dir.path);
}

static int end(void)
{
    int code = program_wait(chatd);
    chatd = 0;
    return code;
}

#define CURL "curl -sS --cacert ca.pem --resolve chat.test:{0}:127.0.0.1 "
#define UPGRADE                                                                        \
    "-H 'Connection: Upgrade' -H 'Upgrade: websocket' -H 'Sec-WebSocket-Version: 13' " \
    "-H 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==' -H 'Sec-WebSocket-Protocol: parley.v1' "

Test(https, clients_that_trust_the_authority_are_served)
{
    settings("first.pem\n");
    start();
    program_await_log(log_path, "serving");
    want("ok", CURL "https://localhost:{0}/healthz");
    want("ok", CURL "--tls-max 1.2 https://chat.test:{0}/healthz");
    want("ok", CURL "--tlsv1.3 https://chat.test:{0}/healthz");
    want("HTTP/1.1 101 ", CURL "-i -m 1 " UPGRADE "https://chat.test:{0}/ws");
    want("HTTP/1.1 403 ",
         CURL "-i -m 1 " UPGRADE "-H 'Origin: http://chat.test:{0}' https://chat.test:{0}/ws");
    want("SSL certificate problem", "curl -sS https://localhost:{0}/healthz");
    want("Temp Key: X25519",
         "openssl s_client -groups P-384:X25519 -connect localhost:{0} </dev/null");
    want("alert protocol version",
         "openssl s_client -connect localhost:{0} -tls1_1 "
         "-cipher ALL:@SECLEVEL=0 </dev/null");
    want("location: https://chat.test:{0}/\r\n",
         CURL "-i 'http://chat.test:{0}/x?a=b'"); /* Plain HTTP on the TLS port. */
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}

/* ---- replacing the certificate ---- */

static SSL_CTX *context;

/* Open a WebSocket, and store the subject of the server's certificate in `name`. */
static SSL *open_ws(char name[CERT_TEXT_BYTES])
{
    static const char ASK[] =
        "GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n"
        "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
        "Sec-WebSocket-Protocol: parley.v1\r\n"
        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
    struct ws ws;
    if (context == NULL) context = SSL_CTX_new(TLS_client_method());
    SSL *ssl = SSL_new(context);
    ws_connect(&ws, ports_get(LISTEN));
    SSL_set_fd(ssl, ws.fd);
    cr_assert_eq(SSL_connect(ssl), 1);
    X509 *x509 = SSL_get1_peer_certificate(ssl);
    cert_text(x509, name);
    X509_free(x509);
    cr_assert_eq(SSL_write(ssl, ASK, sizeof(ASK) - 1), (int)sizeof(ASK) - 1);
    cr_assert_gt(SSL_read(ssl, output, sizeof(output)), 0);
    cr_expect_eq(memcmp(output, "HTTP/1.1 101 ", 13), 0);
    return ssl;
}

static void close_ws(SSL *ssl)
{
    close(SSL_get_fd(ssl));
    SSL_free(ssl);
}

enum { PING_BYTES = 7 };
static const char PING[] = "\x89\x81\0\0\0\0x";

static bool ponged(SSL *ssl)
{
    return SSL_read(ssl, output, sizeof(output)) == 3 && memcmp(output, "\x8a\x01x", 3) == 0;
}

static bool is_alive(SSL *ssl)
{
    return SSL_write(ssl, PING, PING_BYTES) == PING_BYTES && ponged(ssl);
}

static void want_name(const char *wanted)
{
    char name[CERT_TEXT_BYTES];
    close_ws(open_ws(name));
    cr_expect_str_eq(name, wanted);
}

Test(https, a_new_certificate_applies_to_new_connections)
{
    char name[CERT_TEXT_BYTES];
    settings("first.pem\n");
    start();
    program_await_log(log_path, "serving");
    SSL *ssl = open_ws(name);
    cr_expect_str_eq(name, "first");

    make("second", 0);
    make("ended", 3);
    settings("second.pem\n");
    kill(chatd, SIGHUP);
    program_await_log(log_path, "file=.*/second.pem");
    cr_expect(is_alive(ssl), "nobody is cut off");
    want_name("second");

    settings("ended.pem\n");
    kill(chatd, SIGHUP);
    program_await_log(log_path, "reload failed.*ended.pem: .*expired");
    want_name("second");
    cr_expect(is_alive(ssl));
    close_ws(ssl);
    SSL_CTX_free(context);
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}

/* ---- a token with a bad signature ---- */

static void answered(SSL *ssl, const char *head, const char *status)
{
    cr_assert_gt(SSL_write(ssl, head, (int)strlen(head)), 0);
    int got = SSL_read(ssl, output, sizeof(output) - 1);
    output[got > 0 ? got : 0] = '\0';
    cr_expect(strncmp(output, status, strlen(status)) == 0, "%s: %s", status, output);
}

/* A bad signature leaves an error in OpenSSL's error queue. The server must not blame that error on
 * another connection that is waiting for data.
 *
 * Method: the client with the bad token stays connected, so nothing clears the queue. A second
 * client sends a partial TLS record. A round trip on the first connection then ensures that the
 * server has read that partial record. */
Test(https, a_bad_token_ends_nobody_elses_connection)
{
    char name[CERT_TEXT_BYTES], head[1024], zeroes[343];
    run("openssl genrsa -out rsa.pem 2048 && openssl rsa -in rsa.pem -pubout -out public.pem");
    snprintf(head, sizeof(head), "first.pem\nworkers = 1\nkey = RS256::%s/public.pem\n", dir.path);
    settings(head);
    start();
    program_await_log(log_path, "serving");
    SSL *bystander = open_ws(name), *bad_client = SSL_new(context);
    struct ws ws;
    ws_connect(&ws, ports_get(LISTEN));
    SSL_set_fd(bad_client, ws.fd);
    cr_assert_eq(SSL_connect(bad_client), 1);

    memset(zeroes, 'A', sizeof(zeroes) - 1);
    zeroes[sizeof(zeroes) - 1] = '\0';
    snprintf(head, sizeof(head),
             "POST /v1/me.get HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n"
             "Content-Type: application/json\r\nAuthorization: Bearer %s.%s.%s\r\n\r\n{}",
             "eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9",        /* {"alg":"RS256","typ":"JWT"} */
             "eyJzdWIiOiJhbGljZSIsImV4cCI6NDAwMDAwMDAwMH0", /* {"sub":"alice","exp":4000000000} */
             zeroes);
    cr_expect(is_alive(bystander));
    answered(bad_client, head, "HTTP/1.1 401 ");
    SSL_set0_wbio(bystander, BIO_new(BIO_s_mem()));
    cr_assert_eq(SSL_write(bystander, PING, PING_BYTES), PING_BYTES);
    char *record;
    long bytes = BIO_get_mem_data(SSL_get_wbio(bystander), &record);
    cr_assert_eq(write(SSL_get_fd(bystander), record, 5), 5);
    answered(bad_client, "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 200 ");
    cr_assert_eq(write(SSL_get_fd(bystander), record + 5, (size_t)bytes - 5), bytes - 5);
    cr_expect(ponged(bystander));
    close_ws(bystander);
    close_ws(bad_client);
    SSL_CTX_free(context);
}

/* With an unusable certificate, chatd refuses to start and prints the reason in one line. */
Test(https, certificate_errors_are_reported_at_startup)
{
    static const char *const WRONG[][2] = {
        {"nowhere.pem\n", "nowhere.pem: "},
        {"ca.pem\n", "ca.pem: *no private key"},
        {"first.pem\ntls-key = %s/ca.key\n", "first.pem: *not match"},
        {"ended.pem\n", "ended.pem: *expired"},
        {"first.pem\nacme = /tmp\n", "acme *http = HOST:80"},
        {"first.pem\nhttp = localhost:{0}\n", "http *address*listen"},
    };
    make("ended", 3);
    for (size_t i = 0; i < ARRAY_COUNT(WRONG); i++) {
        char more[512];
        const char *key = strstr(WRONG[i][0], "%s");
        snprintf(more, sizeof(more), "%.*s%s%s", key == NULL ? 500 : (int)(key - WRONG[i][0]),
                 WRONG[i][0], key == NULL ? "" : dir.path, key == NULL ? "" : key + 2);
        settings(more);
        start();
        cr_expect_eq(end(), 2, "%s", more);
        want(WRONG[i][1], "tail -n 1 log");
    }
}

/* ---- the plain HTTP port ---- */

Test(https, the_plain_port_redirects_and_answers_acme_challenges)
{
    char more[1024];
    snprintf(more, sizeof(more), "later.pem\nhttp = localhost:{1}\nacme = %s/web\n", dir.path);
    settings(more);
    start();
    program_await_log(log_path, "users cannot log in until a certificate");
    program_await_log(log_path, "serving");
    run("mkdir -p web/.well-known/acme-challenge && echo proof "
        ">web/.well-known/acme-challenge/a-_1");
    want("proof", "curl -sS http://localhost:{1}/.well-known/acme-challenge/a-_1");
    want("HTTP/1.1 404", "curl -sSi http://localhost:{1}/.well-known/acme-challenge/b");
    want("HTTP/1.1 404",
         "curl -sSi --path-as-is "
         "http://localhost:{1}/.well-known/acme-challenge/../../../secret");
    want("HTTP/1.1 404", "curl -sSi http://localhost:{1}/.well-known/acme-challenge/%2e%2e%2fa");
    make("later", 0);
    kill(chatd, SIGHUP); /* Reload the certificate, as certbot's hook does. */
    program_await_log(log_path, "certificate loaded");
    want("redirecting to https\n", "curl -sS http://localhost:{1}/");
    want("HTTP/1.1 308 ", "curl -sSi http://localhost:{1}/");
    want("Location: https://localhost:{0}/a%20b?c=%64\r\n",
         "curl -sSi 'http://localhost:{1}/a%20b?c=%64'");
    want("ok", "curl -sSL --cacert ca.pem http://localhost:{1}/healthz");
    want("Location: https://[::1]:{0}/\r\n", "curl -sSi -H 'Host: [::1]' http://localhost:{1}/");
    want("HTTP/1.1 400 ", "curl -sSi -H 'Host: a/b' http://localhost:{1}/");
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}
