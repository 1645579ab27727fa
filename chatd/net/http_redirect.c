/* chatd/net/http_redirect.c -- see http_redirect.h. */
#include "chatd/net/http_redirect.h"

#include <fcntl.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/start.h"

enum {
    PER_ADDRESS_MAX = 32,       /* The limit on concurrent connections from one IP address. */
    CHALLENGE_BYTES_MAX = 1024, /* A challenge response is about 90 bytes. */
    HOST_BYTES_MAX = 255,
    LOCATION_BYTES = 4096,
};

struct http_redirect {
    struct MHD_Daemon *daemon;
    char *acme; /* The ACME webroot (owned), or NULL to serve no challenges. */
    uint16_t tls_port;
};

static const char CHALLENGE[] = "/.well-known/acme-challenge/";
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static enum MHD_Result reply(struct MHD_Connection *connection, unsigned status,
                             const char *location, const char *text, size_t bytes)
{
    struct MHD_Response *response =
        MHD_create_response_from_buffer(bytes, (void *)(uintptr_t)text, MHD_RESPMEM_MUST_COPY);
    if (response == NULL) return MHD_NO;
    MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, "text/plain");
    /* Without no-cache, browsers would keep a 308 forever, even after HTTPS is turned off. */
    MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-cache");
    if (location != NULL) MHD_add_response_header(response, MHD_HTTP_HEADER_LOCATION, location);
    enum MHD_Result rv = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return rv;
}

static enum MHD_Result refuse(struct MHD_Connection *connection, unsigned status, const char *why)
{
    return reply(connection, status, NULL, why, strlen(why));
}

/* Only base64url characters are accepted in a token, which prevents path traversal. */
static enum MHD_Result answer_challenge(const struct http_redirect *plain,
                                        struct MHD_Connection *connection, const char *token)
{
    char path[4096], text[CHALLENGE_BYTES_MAX];
    size_t letters = strspn(token, LETTERS "-_");
    int len = snprintf(path, sizeof(path), "%s%s%s", plain->acme, CHALLENGE, token);
    int fd = -1;
    if (letters > 0 && token[letters] == '\0' && (size_t)len < sizeof(path))
        fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    ssize_t got = fd < 0 ? -1 : read(fd, text, sizeof(text));
    if (fd >= 0) close(fd);
    if (got < 0) return refuse(connection, MHD_HTTP_NOT_FOUND, "no such challenge\n");
    return reply(connection, MHD_HTTP_OK, NULL, text, (size_t)got);
}

/* Return the length of a Host header without its port, or 0 if it is invalid. */
static int host_bytes(const char *host)
{
    size_t bytes = strspn(host, LETTERS "-._:[]");
    const char *port = strrchr(host, ':');
    if (host[bytes] != '\0' || bytes > HOST_BYTES_MAX) return 0;
    /* A colon inside brackets, as in [::1], does not start a port. */
    bool has_port = port != NULL && strchr(port, ']') == NULL;
    return has_port ? (int)(port - host) : (int)bytes;
}

static enum MHD_Result redirect(const struct http_redirect *plain,
                                struct MHD_Connection *connection, const char *target)
{
    char location[LOCATION_BYTES], port[8] = "";
    const char *host =
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_HOST);
    int bytes = host == NULL ? 0 : host_bytes(host);
    if (bytes == 0)
        return refuse(connection, MHD_HTTP_BAD_REQUEST,
                      "exactly one valid Host header is required\n");
    if (plain->tls_port != 443) snprintf(port, sizeof(port), ":%u", plain->tls_port);
    int len = snprintf(location, sizeof(location), "https://%.*s%s%s", bytes, host, port,
                       target[0] == '/' ? target : "/");
    if ((size_t)len >= sizeof(location))
        return refuse(connection, MHD_HTTP_URI_TOO_LONG, "the URL is too long\n");
    const char *text = "redirecting to https\n";
    return reply(connection, MHD_HTTP_PERMANENT_REDIRECT, location, text, strlen(text));
}

/* Save the raw request target. The URL that MHD passes later is decoded and lacks the query. */
static void *target_seen(void *arg, const char *target, struct MHD_Connection *connection)
{
    (void)arg;
    (void)connection;
    return mem_string(slice_str(target));
}

static void request_ended(void *arg, struct MHD_Connection *connection, void **target,
                          enum MHD_RequestTerminationCode code)
{
    (void)arg;
    (void)connection;
    (void)code;
    free(*target);
}

static enum MHD_Result request(void *arg, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_bytes, void **target)
{
    const struct http_redirect *plain = arg;
    (void)method;
    (void)version;
    (void)upload;
    (void)upload_bytes;
    if (plain->acme != NULL && starts_with(url, CHALLENGE))
        return answer_challenge(plain, connection, url + strlen(CHALLENGE));
    return redirect(plain, connection, *target);
}

int http_redirect_create(const struct env_address *address, uint16_t tls_port, const char *acme,
                         struct http_redirect **out)
{
    int fd, err = start_listen(address, &fd);
    if (err != 0) return err;
    struct http_redirect *plain = mem_zero(sizeof(*plain));
    plain->tls_port = tls_port;
    plain->acme = acme == NULL ? NULL : mem_string(slice_str(acme));
    plain->daemon = MHD_start_daemon(
        MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_POLL, 0, NULL, NULL, request, plain,
        MHD_OPTION_LISTEN_SOCKET, fd, /* MHD closes fd. */
        MHD_OPTION_CONNECTION_LIMIT, (unsigned)REDIRECT_CONNECTIONS_MAX,
        MHD_OPTION_PER_IP_CONNECTION_LIMIT, (unsigned)PER_ADDRESS_MAX,
        MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)REDIRECT_TIMEOUT_S, MHD_OPTION_URI_LOG_CALLBACK,
        target_seen, NULL, MHD_OPTION_NOTIFY_COMPLETED, request_ended, NULL, MHD_OPTION_END);
    if (plain->daemon == NULL) {
        free(plain->acme);
        free(plain);
        return ERR_IO;
    }
    *out = plain;
    return 0;
}

void http_redirect_destroy(struct http_redirect *plain)
{
    if (plain == NULL) return;
    MHD_stop_daemon(plain->daemon);
    free(plain->acme);
    free(plain);
}
