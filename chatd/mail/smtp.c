/* chatd/mail/smtp.c -- see smtp.h. Calls libcurl, mail and oauth.
 *
 * libcurl reports neither the stage of a session nor the text of a reply, and it has only one
 * timeout for everything up to the login. So this file follows the session in libcurl's trace, and
 * enforces the timeouts in the progress callback, which runs at least once a second. */
#include "chatd/mail/smtp.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/proto/base64.h"
#include "log/base/bytes.h"
#include "raft/http/authorities.h"
#include "raft/http/url.h"
#include "raft/program/drill.h"

enum {
    SESSION_S = 3600, /* Longer than all stages together, so libcurl's own timeouts never apply. */
    /* How long to wait for the reply to QUIT. It is short because the outcome is already known. */
    QUIT_MS = 500,
    SYN_RETRIES = 3, /* Give up connecting after 15 seconds, and try the server's next address. */
    REPLY_BYTES = 400,
};

static const struct {
    const char *text;
    uint32_t timeout_ms;
} STAGES[] = {
#define X(name, text, minutes) [SMTP_##name] = {text, (minutes)*60000},
    SMTP_STAGES(X)
#undef X
};

/* Sets of authentication mechanisms, in order of preference. The first set that the server supports
 * is used. Left to itself, libcurl would prefer them in reverse order. It would pick GSSAPI for any
 * login with an @, and then fail for lack of a Kerberos ticket. */
static const char *const PASSWORD_MECHANISMS[] = {
    "AUTH=PLAIN;AUTH=LOGIN", "AUTH=DIGEST-MD5;AUTH=CRAM-MD5;AUTH=NTLM", "AUTH=*", NULL};
static const char *const TOKEN_MECHANISMS[] = {"AUTH=XOAUTH2", NULL};

/* State shared by all connections that try to send one email. */
struct submission {
    const struct smtp_request *request;
    char from[MAIL_ENCODED_BYTES], to[MAIL_ENCODED_BYTES];
    struct buf url, message;
    char *token;
    bool not_offered; /* The server offered none of the mechanisms last tried. */
};

struct session {
    struct submission *submission;
    CURL *curl;
    struct reader unsent;
    enum smtp_stage stage;
    /* The stage's deadline on libcurl's clock. If it is 0, progress() sets it. */
    curl_off_t deadline_us;
    bool quitting, authenticated;
    /* The code of the reply to the last command, or 0 until the whole reply has arrived. */
    int code;
    char reply[REPLY_BYTES];   /* The lines of the last reply, joined. */
    char offered[REPLY_BYTES]; /* The authentication mechanisms that the server offered. */
};

bool smtp_url_valid(const char *url)
{
    return url_locality(url, "smtp") != URL_INVALID;
}

static enum smtp_outcome fail(struct smtp_result *result, enum smtp_stage stage, const char *cause)
{
    result->stage = stage;
    snprintf(result->why, sizeof(result->why), "%s failed: %.460s", STAGES[stage].text, cause);
    for (char *at = result->why; *at != '\0'; at++) {
        if (*at == '"') *at = '\'';
        if (*at < ' ' || *at > '~') *at = ' ';
    }
    return SMTP_FAILED;
}

/* ---- tracking the stage of the SMTP session ---- */

static uint32_t timeout_ms(const struct session *session)
{
    uint32_t wanted_ms = session->submission->request->timeout_ms;
    return wanted_ms > 0 ? wanted_ms : STAGES[session->stage].timeout_ms;
}

static void enter(struct session *session, enum smtp_stage stage)
{
    session->stage = stage;
    session->deadline_us = 0;
    session->code = 0;
    session->reply[0] = '\0';
}

/* Update the stage after libcurl has sent `line`. A line of credentials does not change the
 * stage. */
static void command_sent(struct session *session, struct slice line)
{
    static const struct {
        const char *start;
        enum smtp_stage stage;
    } COMMANDS[] = {{"EHLO ", SMTP_EHLO},         {"STARTTLS\r", SMTP_TLS},
                    {"AUTH ", SMTP_AUTH},         {"MAIL FROM:", SMTP_SENDER},
                    {"RCPT TO:", SMTP_RECIPIENT}, {"DATA\r", SMTP_DATA}};
    enum smtp_stage stage = session->stage;
    for (size_t i = 0; i < ARRAY_COUNT(COMMANDS); i++)
        if (slice_starts(line, COMMANDS[i].start)) stage = COMMANDS[i].stage;
    session->quitting = slice_starts(line, "QUIT\r");
    if (session->quitting)
        session->deadline_us = 0;
    else
        enter(session, stage);
}

static void reply_received(struct session *session, struct slice line)
{
    struct slice text = slice_split(&line, '\r');
    const char *bytes = text.data;
    size_t len = strlen(session->reply);
    if (text.len < 3) return;
    if (text.len == 3 || bytes[3] != '-')
        session->code = (int)slice_integer(slice_range(text, 0, 3));
    if (session->code == 235) session->authenticated = true;
    if (session->stage == SMTP_EHLO && text.len > 9 && slice_starts(slice_from(text, 4), "AUTH "))
        snprintf(session->offered, REPLY_BYTES, "%.*s", (int)text.len - 9, bytes + 9);
    snprintf(session->reply + len, REPLY_BYTES - len, "%s%.*s", len > 0 ? " " : "", (int)text.len,
             bytes);
}

static int trace(CURL *curl, curl_infotype type, char *data, size_t bytes, void *arg)
{
    struct session *session = arg;
    (void)curl;
    if (session->quitting) return 0;
    if (type == CURLINFO_SSL_DATA_OUT && session->stage == SMTP_CONNECT) enter(session, SMTP_TLS);
    if (type == CURLINFO_HEADER_OUT) command_sent(session, (struct slice){data, bytes});
    if (type == CURLINFO_HEADER_IN) reply_received(session, (struct slice){data, bytes});
    return 0;
}

static bool stopping(const struct smtp_request *request)
{
    return request->stop != NULL && *request->stop;
}

static int progress(void *arg, curl_off_t down_total, curl_off_t down, curl_off_t up_total,
                    curl_off_t up)
{
    struct session *session = arg;
    curl_off_t now_us = 0;
    (void)down_total, (void)down, (void)up_total, (void)up;
    curl_easy_getinfo(session->curl, CURLINFO_TOTAL_TIME_T, &now_us);
    curl_off_t wait_ms = session->quitting ? QUIT_MS : timeout_ms(session);
    if (session->deadline_us == 0) session->deadline_us = now_us + wait_ms * 1000;
    return stopping(session->submission->request) || now_us >= session->deadline_us;
}

/* Supply the message to libcurl, which does the dot-stuffing and sends the final dot once this
 * function returns 0. */
static size_t read_message(char *to, size_t one, size_t room, void *arg)
{
    struct session *session = arg;
    size_t left = reader_left(&session->unsent), bytes = left < one * room ? left : one * room;
    memcpy(to, read_bytes(&session->unsent, bytes).data, bytes);
    enter(session, bytes > 0 ? SMTP_DATA : SMTP_FINAL);
    return bytes;
}

static int socket_created(void *arg, curl_socket_t fd, curlsocktype purpose)
{
    const int retries = SYN_RETRIES;
    (void)arg, (void)purpose;
    (void)setsockopt(fd, IPPROTO_TCP, TCP_SYNCNT, &retries, sizeof(retries));
    return CURL_SOCKOPT_OK;
}

/* ---- running one SMTP connection ---- */

static void set_connection_options(CURL *curl, struct session *session)
{
    const char *url = session->submission->request->server.url;
    curl_easy_setopt(curl, CURLOPT_URL, session->submission->url.data);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(
        curl, CURLOPT_USE_SSL,
        (long)(url_locality(url, "smtp") == URL_LOCAL ? CURLUSESSL_NONE : CURLUSESSL_ALL));
    authorities_use(curl);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* Do not wait for a name server that hangs. */
    /* Forbid reuse, or curl_easy_cleanup would send QUIT and wait without calling progress(). */
    curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, (long)SESSION_S);
    curl_easy_setopt(curl, CURLOPT_SERVER_RESPONSE_TIMEOUT, (long)SESSION_S);
    curl_easy_setopt(curl, CURLOPT_SOCKOPTFUNCTION, socket_created);
    curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
    curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, trace);
    curl_easy_setopt(curl, CURLOPT_DEBUGDATA, session);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, progress);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, session);
}

/* Tell libcurl what to send. Returns the list of recipients, which the caller frees. */
static struct curl_slist *set_message_options(CURL *curl, struct session *session)
{
    const struct submission *submission = session->submission;
    struct curl_slist *recipients = NULL;
    if (submission->request->mail->to == NULL) {
        struct buf command = {0};
        buf_str(&command, "MAIL FROM:<");
        /* Percent-encode the address, because libcurl URL-decodes custom commands. */
        buf_percent(&command, slice_str(submission->from), "");
        buf_put(&command, ">", sizeof(">"));
        curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, command.data);
        curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
        buf_free(&command);
        return NULL;
    }
    recipients = curl_slist_append(NULL, submission->to);
    CHECK(recipients != NULL);
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, submission->from);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, recipients);
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_message);
    curl_easy_setopt(curl, CURLOPT_READDATA, session);
    return recipients;
}

/* Decode a 334 challenge in place. Gmail rejects an OAuth token by sending a challenge that
 * describes the error in base64-encoded JSON. */
static void decode_challenge(char reply[REPLY_BYTES])
{
    struct buf decoded = {0};
    struct slice encoded;
    if (slice_after(slice_str(reply), "334 ", &encoded) &&
        base64_decode(BASE64, encoded, &decoded) && decoded.len > 0)
        snprintf(reply, REPLY_BYTES, "334 %.*s", (int)decoded.len, (const char *)decoded.data);
    buf_free(&decoded);
}

/* Describe a failed session in *result. `error` is libcurl's error message. */
static enum smtp_outcome explain(struct session *session, CURLcode code, const char *error,
                                 struct smtp_result *result)
{
    char cause[SMTP_WHY_BYTES];
    enum smtp_stage stage = session->stage;
    bool refused = session->code >= 400 || session->code == 334;
    decode_challenge(session->reply);
    if (code == CURLE_ABORTED_BY_CALLBACK && stopping(session->submission->request)) {
        snprintf(cause, sizeof(cause), "this front-end is shutting down");
    } else if (code == CURLE_ABORTED_BY_CALLBACK) {
        snprintf(cause, sizeof(cause), "no reply within %g s", timeout_ms(session) / 1000.0);
    } else if (code == CURLE_LOGIN_DENIED && stage == SMTP_EHLO) {
        stage = SMTP_AUTH;
        session->submission->not_offered = true;
        snprintf(cause, sizeof(cause), "the server offers only %s", session->offered);
    } else if (code == CURLE_USE_SSL_FAILED && !refused) {
        stage = SMTP_TLS;
        snprintf(cause, sizeof(cause), "the server does not offer STARTTLS");
    } else {
        snprintf(cause, sizeof(cause), "%s", refused ? session->reply : error);
    }
    result->code = refused ? session->code : 0;
    (void)fail(result, stage, cause);
    return stage == SMTP_FINAL && !refused ? SMTP_UNCONFIRMED : SMTP_FAILED;
}

/* Advance the stage to SMTP_GREETING if the connection was established. Until the first command is
 * sent, only libcurl's timers show how far the connection got. */
static void find_early_stage(CURL *curl, struct session *session)
{
    curl_off_t connected_us = 0, secured_us = 0;
    bool implicit_tls = starts_with(session->submission->request->server.url, "smtps:");
    curl_easy_getinfo(curl, CURLINFO_CONNECT_TIME_T, &connected_us);
    curl_easy_getinfo(curl, CURLINFO_APPCONNECT_TIME_T, &secured_us);
    if (implicit_tls ? session->stage == SMTP_TLS && secured_us > 0
                     : session->stage == SMTP_CONNECT && connected_us > 0)
        session->stage = SMTP_GREETING;
}

static enum smtp_outcome run_session(struct submission *submission, const char *mechanisms,
                                     struct smtp_result *result)
{
    const struct smtp_server *server = &submission->request->server;
    struct session session = {.submission = submission,
                              .unsent = reader_of(buf_bytes(&submission->message))};
    char error[CURL_ERROR_SIZE] = "";
    CURL *curl = session.curl = curl_easy_init();
    CHECK(curl != NULL);
    set_connection_options(curl, &session);
    struct curl_slist *recipients = set_message_options(curl, &session);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error);
    curl_easy_setopt(curl, CURLOPT_LOGIN_OPTIONS, mechanisms);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, submission->token);
    if (submission->token != NULL)
        curl_easy_setopt(curl, CURLOPT_USERNAME, server->oauth_user);
    else
        curl_easy_setopt(curl, CURLOPT_USERPWD, server->login);
    enter(&session, SMTP_CONNECT);
    CURLcode code = curl_easy_perform(curl);
    find_early_stage(curl, &session);
    curl_easy_cleanup(curl);
    curl_slist_free_all(recipients);

    *result = (struct smtp_result){
        .stage = session.stage, .code = session.code, .authenticated = session.authenticated};
    /* Once the server has accepted the message, later connection errors do not matter. */
    if (code == CURLE_OK || (session.stage == SMTP_FINAL && session.code / 100 == 2))
        return SMTP_ACCEPTED;
    return explain(&session, code, error[0] != '\0' ? error : curl_easy_strerror(code), result);
}

/* ---- sending an email ---- */

/* Append the host name for EHLO. Servers may reject a name that is not fully qualified, and libcurl
 * would send only the first label of the machine's name. An IP address is written as in RFC 5321,
 * section 4.1.3. */
static void write_ehlo_name(const struct submission *submission, struct buf *out)
{
    char host[URL_HOST_BYTES] = "", name[MAIL_DOMAIN_BYTES];
    struct in_addr address;
    (void)url_host(submission->request->server.origin, "http", host);
    if (host[0] == '[')
        buf_printf(out, "[IPv6:%s", host + 1);
    else if (inet_pton(AF_INET, host, &address) == 1)
        buf_printf(out, "[%s]", host);
    else if (strchr(host, '.') != NULL && mail_encode_domain(host, name))
        buf_str(out, name);
    else
        buf_str(out, strchr(submission->from, '@') + 1);
}

static bool write_url(struct submission *submission)
{
    const char *url = submission->request->server.url, *start = strstr(url, "://") + 3;
    const char *port = start + (*start == '[' ? strcspn(start, "]") : strcspn(start, ":/?#"));
    const char *path = port + strcspn(port, "/?#");
    char *host = mem_string((struct slice){start, (size_t)(port - start)});
    char encoded[MAIL_DOMAIN_BYTES];
    bool valid = mail_encode_domain(host, encoded);
    free(host);
    if (!valid) return false;
    buf_printf(&submission->url, "%.*s%s%.*s/", (int)(start - url), url, encoded,
               (int)(path - port), port);
    if (path[0] == '/' && path[1] != '\0')
        buf_str(&submission->url, path + 1);
    else
        write_ehlo_name(submission, &submission->url);
    buf_u8(&submission->url, 0);
    return true;
}

/* Encode the addresses, the URL and the message. Returns an error message, or NULL on success. */
static const char *prepare(struct submission *submission)
{
    struct mail mail = *submission->request->mail;
    if (!mail_encode_address(mail.from, submission->from))
        return "the domain of mail-from is not a valid domain name";
    if (!write_url(submission)) return "the host of the mail server is not a valid domain name";
    if (mail.to == NULL) return NULL;
    if (!mail_encode_address(mail.to, submission->to))
        return "the recipient's domain is not a valid domain name";
    mail.from = submission->from;
    mail.to = submission->to;
    mail_write(&mail, &submission->message);
    return NULL;
}

static enum smtp_outcome submit(struct submission *submission, const char *const mechanisms[],
                                struct smtp_result *result)
{
    for (;; mechanisms++) {
        submission->not_offered = false;
        enum smtp_outcome outcome = run_session(submission, *mechanisms, result);
        if (!submission->not_offered || mechanisms[1] == NULL) return outcome;
    }
}

/* Submit with OAuth. If the token is rejected, retry once with a new one, because tokens can be
 * revoked before they expire. */
static enum smtp_outcome submit_with_token(struct submission *submission, struct oauth_cache *cache,
                                           struct smtp_result *result)
{
    const struct smtp_request *request = submission->request;
    for (;;) {
        char why[OAUTH_WHY_BYTES], *rejected = submission->token;
        bool first = rejected == NULL;
        submission->token =
            oauth_token(cache, request->server.oauth, request->now_ms, rejected, why);
        free(rejected);
        result->code = 0;
        if (submission->token == NULL) return fail(result, SMTP_TOKEN, why);
        enum smtp_outcome outcome = submit(submission, TOKEN_MECHANISMS, result);
        if (!first || result->stage != SMTP_AUTH || result->code == 0) return outcome;
    }
}

enum smtp_outcome smtp_send(const struct smtp_request *request, struct smtp_result *result)
{
    struct submission submission = {.request = request};
    enum smtp_outcome outcome;
    *result = (struct smtp_result){0};
    const char *invalid = prepare(&submission);
    if (invalid != NULL) {
        outcome = fail(result, SMTP_ADDRESS, invalid);
    } else if (drill_is_active()) {
        outcome = fail(result, SMTP_CONNECT, DRILL_REFUSAL);
    } else if (stopping(request)) {
        outcome = fail(result, SMTP_CONNECT, "this front-end is shutting down");
    } else if (request->server.oauth == NULL) {
        outcome = submit(&submission, PASSWORD_MECHANISMS, result);
    } else {
        struct oauth_cache *own = request->tokens == NULL ? oauth_cache_create() : NULL;
        outcome = submit_with_token(&submission, own != NULL ? own : request->tokens, result);
        if (own != NULL) oauth_cache_destroy(own);
    }
    free(submission.token);
    buf_free(&submission.url);
    buf_free(&submission.message);
    return outcome;
}
