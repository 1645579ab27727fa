/* chatd/doctor/report.c -- see report.h. */
#include "chatd/doctor/report.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/proto/json.h"
#include "chatd/proto/out.h"

enum { TEXT_BYTES_MAX = 600 }; /* Longer messages are truncated. */

/* Network problems are recognized by libcurl's error text, because several causes share one error
 * code. The tests trigger each problem, to verify the texts against the installed libcurl. */
static const struct problem NETWORK[] = {
    {"egress", "The egress rules do not allow connections to this address.",
     "If the server is on a private network or does not use HTTPS, add its network to "
     "allow-network.",
     .match = "not on the public internet"},
    {"dns", "The host name does not resolve on this machine, so the proxy was not tried.",
     "Check the host name in {setting}. If only the proxy can resolve public names, set "
     "outbound-proxy-dns = proxy.",
     .match = "cannot resolve the server's name"},
    {"outbound-proxy", "The outbound proxy is unreachable, or it refused the connection.",
     "Check outbound-proxy and outbound-proxy-login. Allow this server on the proxy, or add it to "
     "no-proxy.",
     .match = "outbound proxy|outbound-proxy|resolve proxy|CONNECT tunnel"},
    {"dns", "The host name does not resolve.",
     "Check the host name in {setting}, and this machine's DNS settings.",
     .match = "Could not resolve|Resolving timed out"},
    {"certificate-expired", "The server's certificate has expired or is not valid yet.",
     "Renew the server's certificate. If its dates are right, correct this machine's clock.",
     .match = "certificate has expired|not yet valid"},
    {"certificate-name", "The server's certificate is for a different host name.",
     "Use a host name from the certificate in {setting}, or give the server a certificate for this "
     "name.",
     .match = "subject name|common name|hostname mismatch|IP address mismatch"},
    {"certificate-untrusted", "This machine does not trust the issuer of the server's certificate.",
     "Make the server send its intermediate certificates. For a private CA, copy its certificate "
     "to /usr/local/share/ca-certificates/NAME.crt and run update-ca-certificates.",
     .match = "certificate problem|self-signed|issuer certificate"},
    {"not-tls", "The port does not use TLS.",
     "Use the server's TLS port in {setting}, or the scheme that this port expects.",
     .match = "wrong version number|packet length too long"},
    {"not-tls", "The port accepts connections, but does not answer a TLS handshake.",
     "Use the server's TLS port in {setting}, or the scheme that this port expects. If the port is "
     "right, check that the server has loaded its certificate.",
     .match = "SSL connection timeout"},
    {"timeout", "The server did not respond in time.",
     "Check the host and port in {setting}, and that no firewall drops connections from this "
     "machine.",
     .match = "timeout|timed out"},
    {"refused", "Nothing accepts connections at this address, or there is no route to it.",
     "Check the host and port in {setting}, and that the server is running.",
     .match = "Couldn't connect|Connection refused|unreachable|No route"},
    {"closed", "The server closed the connection, or uses a different protocol on this port.",
     "Check the scheme and port in {setting}. A TLS port closes unencrypted connections.",
     .match = "Empty reply|reset by peer|HTTP/0.9|SSL_ERROR_SYSCALL|unexpected eof|closed the "
              "connection"},
    {0},
};

/* Return a copy of `text` with each `old` replaced by `new`. The caller frees it. */
static char *replace(const char *text, const char *old, const char *new)
{
    struct buf out = {0};
    for (const char *at; (at = strstr(text, old)) != NULL; text = at + strlen(old))
        buf_printf(&out, "%.*s%s", (int)(at - text), text, new);
    buf_put(&out, text, strlen(text) + 1);
    return (char *)out.data;
}

/* Convert `text` to a JSON string, replacing invalid UTF-8 with question marks. */
static json_t *string_of(const char *text)
{
    size_t len = strnlen(text, TEXT_BYTES_MAX), at = 0;
    char copy[TEXT_BYTES_MAX];
    memcpy(copy, text, len);
    while ((at += utf8_valid_bytes((struct slice){copy + at, len - at})) < len)
        copy[at] = '?';
    return json_stringn(copy, len);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    CHECK(json_object_set_new(object, key, string_of(text)) == 0);
}

static void append(struct doctor *doctor, const char *key, json_t *value)
{
    CHECK(json_array_append_new(json_object_get(doctor->result, key), value) == 0);
}

void report_begin(struct doctor *doctor, const struct doctor_options *options,
                  const struct doctor_job *job)
{
    *doctor = (struct doctor){.options = options,
                              .config = options->config,
                              .target = job->target,
                              .setting = job->check->setting,
                              .secrets = json_array()};
    doctor->result = json_pack("{s:s, s:s, s:o, s:s, s:[], s:[]}", "check", job->check->name,
                               "status", job->configured ? "ok" : "not configured", "target",
                               string_of(job->target), "summary", "", "problems", "notes");
}

json_t *report_end(struct doctor *doctor)
{
    if (json_is_text(json_object_get(doctor->result, "status"), "failed"))
        set_text(doctor->result, "summary", "");
    json_decref(doctor->secrets);
    return doctor->result;
}

void report_secret(struct doctor *doctor, struct slice secret)
{
    if (secret.len > 0)
        json_array_append_new(doctor->secrets, json_stringn_nocheck(secret.data, secret.len));
}

void report_summary(struct doctor *doctor, const char *format, ...)
{
    char text[TEXT_BYTES_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    set_text(doctor->result, "summary", text);
}

void report_note(struct doctor *doctor, const char *format, ...)
{
    char text[TEXT_BYTES_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    append(doctor, "notes", string_of(text));
}

static void set_advice(struct doctor *doctor, json_t *object, const char *key, const char *text)
{
    char *filled = replace(text, "{setting}", doctor->setting);
    set_text(object, key, filled);
    free(filled);
}

static void set_error(struct doctor *doctor, json_t *object, const char *error)
{
    char *text = mem_string(slice_str(error));
    for (size_t i = 0; i < json_array_size(doctor->secrets); i++) {
        char *old = text;
        text = replace(old, json_string_value(json_array_get(doctor->secrets, i)), "[secret]");
        free(old);
    }
    set_text(object, "error", text);
    free(text);
}

void report_problem(struct doctor *doctor, const struct problem *problem, const char *error)
{
    const char *status = problem->warning ? "warning" : "failed";
    json_t *entry = json_pack("{s:s, s:s}", "status", status, "code", problem->code);
    set_advice(doctor, entry, "cause", problem->cause);
    if (error != NULL) set_error(doctor, entry, error);
    set_advice(doctor, entry, "fix", problem->fix);
    append(doctor, "problems", entry);
    if (!json_is_text(json_object_get(doctor->result, "status"), "failed"))
        set_text(doctor->result, "status", status);
}

static bool matches(const char *error, struct slice texts)
{
    bool found = false;
    while (texts.len > 0 && !found) {
        char *text = mem_string(slice_split(&texts, '|'));
        found = strcasestr(error, text) != NULL;
        free(text);
    }
    return found;
}

bool report_matching(struct doctor *doctor, const struct problem table[], const char *error)
{
    const struct problem *row = table;
    while (row->match != NULL && !matches(error, slice_str(row->match)))
        row++;
    if (row->code != NULL) report_problem(doctor, row, error);
    return row->code != NULL;
}

bool report_network(struct doctor *doctor, const char *error)
{
    return report_matching(doctor, NETWORK, error);
}

void report_unreachable(struct doctor *doctor, const char *error)
{
    if (!report_network(doctor, error))
        REPORT(doctor, error, "connection", "The connection failed.",
               "Check the address in {setting}, and the server's log.");
}
