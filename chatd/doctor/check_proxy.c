/* chatd/doctor/check_proxy.c -- check the reverse proxy. The check sends GET /v1/connection to the
 * public origin, as a browser would. The front-end describes the request that it received, which
 * reveals any changes by the proxy. */
#include <arpa/inet.h>
#include <inttypes.h>

#include "chatd/doctor/probe.h"
#include "chatd/doctor/report.h"
#include "chatd/net/sock.h"
#include "chatd/proto/json.h"

/* Describe a response for an error message. Include the first line of the body unless it is HTML,
 * such as a proxy's error page. */
static const char *response_text(struct doctor *doctor, const struct probe *probe)
{
    const char *location = probe_header(probe, "location");
    if (location[0] != '\0') return TEXT(doctor, "status %d to %s", probe->status, location);
    int bytes = probe->body[0] == '<' ? 0 : (int)strcspn(probe->body, "\r\n");
    return TEXT(doctor, "status %d%s%.*s", probe->status, bytes > 0 ? ": " : "", bytes,
                probe->body);
}

static void report_no_front_end(struct doctor *doctor, const struct probe *probe)
{
    const struct env_address *listen = &doctor->config->listen;
    const char *error = response_text(doctor, probe);
    if (probe->status >= 502 && probe->status <= 504)
        REPORT(
            doctor, error, "upstream", "The reverse proxy cannot reach a front-end.",
            TEXT(doctor, "Start chatd, and point the proxy at its listen address (%s:%u) with %s.",
                 listen->host, listen->port,
                 doctor->config->tls_cert != NULL ? "HTTPS" : "plain HTTP"));
    else if (probe->status / 100 == 3)
        REPORT(doctor, error, "redirect", "This address redirects to another one.",
               "Set origin to the address that users end up at. If the proxy has its own login "
               "page, exempt /v1/ and /ws from it.");
    else if (probe->status == 400 && strstr(probe->body, "HTTPS") != NULL)
        REPORT(doctor, error, "tls-port", "The port requires TLS.", "Use https:// in origin.");
    else
        REPORT(doctor, error, "not-parley", "The response does not come from a Parley front-end.",
               "Check origin. The proxy must pass every path of that host name to chatd, "
               "unchanged.");
}

static bool is_public(const char *address)
{
    static const struct egress PUBLIC = {0};
    struct sockaddr_in ipv4 = {.sin_family = AF_INET};
    return inet_pton(AF_INET, address, &ipv4.sin_addr) != 1 ||
           egress_allows(&PUBLIC, (struct sockaddr *)&ipv4, false);
}

static void check_address(struct doctor *doctor, const struct probe *probe, const json_t *seen)
{
    const char *address = json_member_text(seen, "address");
    const char *header = json_member_text(seen, "forwarded_for");
    bool trusted = json_is_true(json_object_get(seen, "trusted_proxy"));
    char local[SOCK_HOST_BYTES];
    struct network own = {0};
    (void)!network_parse(probe->trace.local_address, &own);
    sock_host_text(sock_host(own.address), local);
    bool same = strcmp(address, local) == 0;
    bool direct = same && probe->trace.remote_port == doctor->config->listen.port;

    if (strcmp(header, "ignored") == 0)
        REPORT(doctor, NULL, "untrusted-proxy",
               "The front-end does not trust the proxy, so all users share the proxy's address, "
               "its rate limit and its login lockout.",
               TEXT(doctor, "Set proxy = %s if you have not yet, and restart chatd.", address));
    else if (strcmp(header, "used") != 0 && trusted && !direct)
        REPORT(doctor, NULL, "forwarded-for",
               "The proxy sends no valid X-Forwarded-For header, so all users share the proxy's "
               "address, or can choose any address.",
               "Make the proxy set X-Forwarded-For. In nginx: proxy_set_header X-Forwarded-For "
               "$remote_addr;");
    else if (!trusted && !direct)
        REPORT(doctor, NULL, "unnamed-proxy",
               TEXT(doctor,
                    "The request reached the front-end indirectly, from %s and without "
                    "X-Forwarded-For.",
                    address),
               "If that is a proxy, make it set X-Forwarded-For, and add its address to proxy. "
               "Plain port forwarding needs no change.",
               .warning = true);
    else if (!same && !is_public(address))
        REPORT(doctor, NULL, "other-address",
               TEXT(doctor, "The request came from %s, but the front-end sees %s.",
                    probe->trace.local_address, address),
               "If that is another proxy or a load balancer, add its address to proxy. NAT needs "
               "no change.",
               .warning = true);
    else if (!same)
        report_note(doctor,
                    "If %s is not this machine's public address, it is a CDN or a load balancer: "
                    "add its network to proxy.",
                    address);
}

static void check_headers(struct doctor *doctor, const struct probe *probe, const json_t *seen)
{
    const char *scheme = json_member_text(seen, "scheme"), *host = json_member_text(seen, "host");
    const char *origin = doctor->target;
    report_summary(doctor, "the front-end sees %s://%s from %s, and WebSockets work", scheme, host,
                   json_member_text(seen, "address"));
    check_address(doctor, probe, seen);
    if (starts_with(origin, "https:") && strcmp(scheme, "https") != 0)
        REPORT(doctor, NULL, "scheme",
               "The front-end sees plain HTTP, so its cookies are not marked as secure.",
               "Add the proxy's address to proxy, and make it set X-Forwarded-Proto. In nginx: "
               "proxy_set_header X-Forwarded-Proto $scheme;");
    if (strcasecmp(host, strstr(origin, "://") + 3) != 0)
        REPORT(doctor, TEXT(doctor, "Host: %s", host), "host",
               "The proxy changes the Host header, which passkeys and single sign-on depend on.",
               "Make the proxy pass it on. In nginx: proxy_set_header Host $http_host;");
}

static void check_websocket(struct doctor *doctor)
{
    const char *headers[] = {TEXT(doctor, "Origin: %s", doctor->target),
                             "Connection: Upgrade",
                             "Upgrade: websocket",
                             "Sec-WebSocket-Version: 13",
                             "Sec-WebSocket-Protocol: parley.v1",
                             "Sec-WebSocket-Key: cGFybGV5IGRvY3RvciAgIA==",
                             NULL};
    struct probe probe = {.url = TEXT(doctor, "%s/ws", doctor->target), .headers = headers};
    if (!probe_request(doctor->task, &probe))
        report_unreachable(doctor, probe.error);
    else if (probe.status == 403 && strcasestr(probe.body, "origin") != NULL)
        REPORT(doctor, response_text(doctor, &probe), "origin",
               "The running front-end refuses pages from this origin.",
               TEXT(doctor, "Add %s to origin if you have not yet, and reload chatd.",
                    doctor->target));
    else if (probe.status != 101)
        REPORT(doctor, response_text(doctor, &probe), "websocket",
               "WebSocket connections do not reach the front-end.",
               "Make the proxy pass upgrades on. In nginx: proxy_http_version 1.1; "
               "proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;");
}

/* Test the proxy's body size limit, since browsers upload a file in one request. Send the largest
 * allowed Content-Length, but no body. */
static void check_upload(struct doctor *doctor)
{
    uint64_t bytes = doctor->config->files.bytes_max;
    const char *headers[] = {TEXT(doctor, "Content-Length: %" PRIu64, bytes),
                             "Expect: 100-continue", NULL};
    struct probe probe = {.url = TEXT(doctor, "%s/v1/files/parley-doctor", doctor->target),
                          .method = "PATCH",
                          .headers = headers};
    if (probe_request(doctor->task, &probe) && probe.status == 413)
        REPORT(doctor, NULL, "upload-limit",
               TEXT(doctor,
                    "The proxy refuses uploads that file-bytes-max allows (%" PRIu64 " bytes).",
                    bytes),
               "Raise the proxy's limit, or lower file-bytes-max. In nginx: client_max_body_size "
               "0;",
               .warning = true);
}

void check_proxy(struct doctor *doctor)
{
    struct probe probe = {.url = TEXT(doctor, "%s/v1/connection", doctor->target)};
    if (!probe_request(doctor->task, &probe)) {
        report_unreachable(doctor, probe.error);
        return;
    }
    json_t *seen = json_loads(probe.body, 0, NULL);
    if (probe.status == 200 && json_object_get(seen, "forwarded_for") != NULL) {
        check_headers(doctor, &probe, seen);
        check_websocket(doctor);
        if (!doctor->config->files.in_s3) check_upload(doctor);
    } else {
        report_no_front_end(doctor, &probe);
    }
    json_decref(seen);
}
