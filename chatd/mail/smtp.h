/* chatd/mail/smtp.h -- submitting an email to an SMTP server.
 *
 * The connection uses TLS, except to an smtp:// server on this machine. The server's certificate
 * must come from an authority that this machine trusts, or from one in the file $SSL_CERT_FILE.
 * Thread: any that may block. Bounds: a timeout for each stage (RFC 5321, section 4.5.3.2).
 * Tests:  smtp_test. */
#ifndef CHATD_MAIL_SMTP_H_
#define CHATD_MAIL_SMTP_H_

#include <stdatomic.h>

#include "chatd/mail/mail.h"
#include "chatd/net/oauth.h"

enum { SMTP_WHY_BYTES = 512 };

/* Everything is borrowed. */
struct smtp_server {
    /* smtp://HOST:PORT or smtps://HOST:PORT. An optional path sets the host name to send in
     * EHLO. */
    const char *url;
    const char *origin; /* Parley's own origin. Its host is sent in EHLO if `url` has no path. */
    const char *login;  /* USER:PASSWORD, or NULL. */
    const struct oauth_client *oauth; /* If not NULL, log in with XOAUTH2 instead of a password. */
    const char *oauth_user;           /* The mailbox that the token is for. */
};
bool smtp_url_valid(const char *url);

struct smtp_request {
    struct smtp_server server;
    /* To test the settings without sending an email, set mail->to to NULL. The session then ends
     * after MAIL FROM. */
    const struct mail *mail;
    struct oauth_cache *tokens; /* May be NULL. */
    uint64_t now_ms;            /* The monotonic time, used to expire cached OAuth tokens. */
    const atomic_bool *stop;    /* Optional: set it to abort the send within about a second. */
    uint32_t timeout_ms; /* The timeout for each stage, or 0 for the defaults in SMTP_STAGES. */
};

/* X(name, label for error messages, timeout in minutes) */
#define SMTP_STAGES(X)                      \
    X(ADDRESS, "encoding the address", 0)   \
    X(TOKEN, "the OAuth token request", 0)  \
    X(CONNECT, "connecting", 5)             \
    X(TLS, "TLS", 5)                        \
    X(GREETING, "the server's greeting", 5) \
    X(EHLO, "EHLO", 5)                      \
    X(AUTH, "authentication", 5)            \
    X(SENDER, "MAIL FROM", 5)               \
    X(RECIPIENT, "RCPT TO", 5)              \
    X(DATA, "DATA", 3)                      \
    X(FINAL, "the end of the message", 10)

enum smtp_stage {
#define X(name, text, minutes) SMTP_##name,
    SMTP_STAGES(X)
#undef X
};

enum smtp_outcome {
    SMTP_ACCEPTED,
    SMTP_FAILED,      /* The server does not have the email. */
    SMTP_UNCONFIRMED, /* The email was sent, but no reply came. A retry may duplicate it. */
};

struct smtp_result {
    enum smtp_stage stage; /* The last stage that was reached. */
    int code;              /* The server's reply code in `stage`, or 0. */
    bool authenticated;    /* The login succeeded. False if the server offered no login. */
    /* The error message, which names the stage and the cause. Printable ASCII without double
     * quotes. */
    char why[SMTP_WHY_BYTES];
};
MUST_CHECK enum smtp_outcome smtp_send(const struct smtp_request *request,
                                       struct smtp_result *result);

#endif /* CHATD_MAIL_SMTP_H_ */
