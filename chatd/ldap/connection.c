/* chatd/ldap/connection.c -- see connection.h. */
#include "chatd/ldap/connection.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/http/url.h"
#include "raft/program/drill.h"

#define SYSTEM_AUTHORITIES "/etc/ssl/certs/ca-certificates.crt"
/* The limit is large because a group arrives with all its members in a single LDAP message. */
enum { MESSAGE_BYTES_MAX = 64 << 20 };

static const char *url_of(const struct ldap_link *link)
{
    return link->request->settings->urls[link->request->server];
}

bool ldap_link_fail(struct ldap_link *link, enum ldap_problem problem, const char *what, int code)
{
    struct ldap_request *request = link->request;
    const char *cause = code == LDAP_SUCCESS ? "" : ldap_err2string(code);
    char *details = NULL;
    if (code == LDAP_SERVER_DOWN && problem != PROBLEM_TLS) problem = PROBLEM_CONNECTION;
    if (code == LDAP_SIZELIMIT_EXCEEDED || code == LDAP_ADMINLIMIT_EXCEEDED ||
        code == LDAP_TIMELIMIT_EXCEEDED)
        problem = PROBLEM_TRUNCATED;
    if (link->timed_out) cause = "the server did not respond in time";
    if (code > 0) (void)ldap_get_option(link->ldap, LDAP_OPT_DIAGNOSTIC_MESSAGE, &details);
    request->problem = link->timed_out ? PROBLEM_TIMEOUT : problem;
    snprintf(request->why, sizeof(request->why), "%s: %s%s%s%s%s", url_of(link), what,
             cause[0] != '\0' ? ": " : "", cause, details != NULL ? ": " : "",
             details != NULL ? details : "");
    ldap_memfree(details);
    for (char *at = request->why; *at != '\0'; at++)
        if (*at < ' ' || *at > '~' || *at == '"') *at = '?';
    return false;
}

/* ---- timeouts ---- */

static void set_socket(struct ldap_link *link, int socket)
{
    pthread_mutex_lock(&link->mutex);
    if (link->socket >= 0) close(link->socket);
    link->socket = socket;
    link->left_ms = LINK_SHORT_MS;
    pthread_mutex_unlock(&link->mutex);
}

void ldap_link_tick(struct ldap_link *link)
{
    bool stop = link->request->stop != NULL && *link->request->stop;
    pthread_mutex_lock(&link->mutex);
    if (link->socket >= 0 && (atomic_fetch_sub(&link->left_ms, LINK_TICK_MS) <= 0 || stop)) {
        link->timed_out = true;
        (void)shutdown(link->socket, SHUT_RDWR);
    }
    pthread_mutex_unlock(&link->mutex);
}

static int connected(LDAP *ldap, Sockbuf *stream, LDAPURLDesc *url, struct sockaddr *address,
                     struct ldap_conncb *callbacks)
{
    struct ldap_link *link = callbacks->lc_arg;
    ber_len_t limit = MESSAGE_BYTES_MAX;
    int socket = -1;
    (void)url;
    (void)address;
    /* With a network timeout, libldap makes the socket non-blocking for the TLS handshake, and then
     * retries in a busy loop. From here on, ldap_link_tick enforces the timeout. */
    (void)ldap_set_option(ldap, LDAP_OPT_NETWORK_TIMEOUT, &(struct timeval){.tv_sec = -1});
    (void)ber_sockbuf_ctrl(stream, LBER_SB_OPT_SET_MAX_INCOMING, &limit);
    (void)ber_sockbuf_ctrl(stream, LBER_SB_OPT_GET_FD, &socket);
    set_socket(link, fcntl(socket, F_DUPFD_CLOEXEC, 0));
    return link->socket >= 0 ? 0 : -1;
}

static void disconnected(LDAP *ldap, Sockbuf *stream, struct ldap_conncb *callbacks)
{
    (void)ldap;
    (void)stream;
    (void)callbacks;
}

/* ---- connecting ---- */

/* libldap initializes itself and TLS on first use, which is not thread-safe. */
static void initialize_library(void)
{
    LDAP *ldap;
    if (ldap_initialize(&ldap, NULL) != LDAP_SUCCESS) return;
    (void)ldap_set_option(ldap, LDAP_OPT_X_TLS_NEWCTX, &(int){0});
    (void)ldap_unbind_ext(ldap, NULL, NULL);
}

/* Set the connection's options. Like those in set_tls_options, they override ldap.conf and the
 * environment. Referrals are disabled, because following one would mean trusting a server that the
 * operator has not configured. */
static bool set_options(struct ldap_link *link)
{
    const struct timeval timeout = {.tv_sec = LINK_SHORT_MS / 1000};
    link->callbacks = (struct ldap_conncb){connected, disconnected, link};
    return ldap_set_option(link->ldap, LDAP_OPT_PROTOCOL_VERSION, &(int){LDAP_VERSION3}) == 0 &&
           ldap_set_option(link->ldap, LDAP_OPT_REFERRALS, LDAP_OPT_OFF) == 0 &&
           ldap_set_option(link->ldap, LDAP_OPT_DEREF, &(int){LDAP_DEREF_NEVER}) == 0 &&
           ldap_set_option(link->ldap, LDAP_OPT_RESTART, LDAP_OPT_ON) == 0 &&
           ldap_set_option(link->ldap, LDAP_OPT_NETWORK_TIMEOUT, &timeout) == 0 &&
           ldap_set_option(link->ldap, LDAP_OPT_CONNECT_CB, &link->callbacks) == 0;
}

static bool set_tls_options(LDAP *ldap, const char *ca)
{
    return ldap_set_option(ldap, LDAP_OPT_X_TLS_REQUIRE_CERT, &(int){LDAP_OPT_X_TLS_DEMAND}) == 0 &&
           ldap_set_option(ldap, LDAP_OPT_X_TLS_CACERTFILE, ca) == 0 &&
           ldap_set_option(ldap, LDAP_OPT_X_TLS_NEWCTX, &(int){0}) == 0;
}

bool ldap_link_open(struct ldap_link *link)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const char *url = url_of(link), *ca = link->request->settings->ca;
    bool implicit = slice_starts_nocase(slice_str(url), "ldaps:");
    bool encrypted = implicit || ca != NULL || url_locality(url, "ldap") != URL_LOCAL;
    if (drill_is_active()) return ldap_link_fail(link, PROBLEM_CONNECTION, DRILL_REFUSAL, 0);
    pthread_once(&once, initialize_library);
    int code = ldap_initialize(&link->ldap, url);
    if (code != LDAP_SUCCESS || !set_options(link))
        return ldap_link_fail(link, PROBLEM_CONNECTION, "cannot set up libldap", code);
    if (encrypted && !set_tls_options(link->ldap, ca != NULL ? ca : SYSTEM_AUTHORITIES))
        return ldap_link_fail(link, PROBLEM_TLS, "cannot read the certificates of ldap-ca", 0);

    code = ldap_connect(link->ldap);
    if (link->socket < 0) return ldap_link_fail(link, PROBLEM_CONNECTION, "cannot connect", 0);
    if (code == LDAP_SUCCESS && encrypted && !implicit)
        code = ldap_start_tls_s(link->ldap, NULL, NULL);
    return code == LDAP_SUCCESS ||
           ldap_link_fail(link, PROBLEM_TLS, "cannot start TLS or verify the certificate",
                          code > 0 ? code : 0);
}

void ldap_link_close(struct ldap_link *link)
{
    if (link->ldap != NULL) (void)ldap_unbind_ext(link->ldap, NULL, NULL);
    set_socket(link, -1);
}

int ldap_link_bind(struct ldap_link *link, const char *dn, struct slice password)
{
    struct berval secret = {password.len, unconst(password.data)};
    /* Reject an empty password, because the bind would be anonymous and might succeed (RFC 4513,
     * section 5.1.2). Reject NUL bytes too, because a server may truncate the password there. */
    if (dn[0] == '\0' || password.len == 0 || memchr(password.data, 0, password.len) != NULL)
        return LDAP_INVALID_CREDENTIALS;
    link->left_ms = LINK_SHORT_MS;
    return ldap_sasl_bind_s(link->ldap, dn, LDAP_SASL_SIMPLE, &secret, NULL, NULL, NULL);
}
