/* chatd/doctor/check_smtp.c -- run an SMTP session up to MAIL FROM, or send a test email. */
#include "chatd/doctor/report.h"
#include "chatd/mail/smtp.h"
#include "chatd/proto/base64.h"
#include "log/base/bytes.h"

static const struct problem BEFORE_LOGIN[] = {
    {"no-starttls", "The server does not offer STARTTLS, and chatd never sends unencrypted email.",
     "Enable STARTTLS on the server, or use its TLS port in mail: smtps://HOST:465.",
     .match = "does not offer STARTTLS"},
    {"not-tls", "The port does not start with TLS.",
     "Use smtp:// in mail for a STARTTLS port such as 587, and smtps:// only for port 465.",
     .match = "wrong version number"},
    {"no-greeting", "The server accepts connections, but sends no SMTP greeting.",
     "For a TLS port such as 465, use smtps:// in mail. If the server is only slow, raise "
     "--timeout.",
     .match = "greeting failed: no reply"},
    {"timeout", "The server did not respond in time.",
     "Check the host and port in mail, and that no firewall drops connections from this machine. "
     "Many hosting providers block port 25.",
     .match = "no reply within"},
    {0},
};

static const struct problem LOGIN[] = {
    {"login-method", "The server offers no login method that fits the settings.",
     "Use mail-login for a password and mail-oauth for XOAUTH2, or enable that method on the "
     "server.",
     .match = "offers only"},
    {"login-disabled", "The provider does not allow this account to log in with a password.",
     "Enable SMTP authentication for the mailbox, put an app password into the mail-login file, or "
     "use mail-oauth.",
     .match = "5.7.139|5.7.9 "},
    {"login", "The server rejected the login.",
     "Check {setting}, and that the account may send email by SMTP.", .match = NULL},
};

static const struct problem ENVELOPE[] = {
    {"login-required", "The server requires a login, or does not relay email for this machine.",
     "Set mail-login or mail-oauth, or allow this machine to relay on the server.",
     .match = ": 530 |authentication required|relay"},
    {"sender", "The server rejected the sender.",
     "Set mail-from to an address that this account may send from.", .match = "MAIL FROM failed"},
    {"recipient", "The server rejected the recipient, or does not accept mail-from for it.",
     "Check the address after --send-to, and mail-from.", .match = "RCPT TO failed"},
    {"rejected", "The server rejected the session or the email.",
     "Check the address in mail, and the server's log.", .match = NULL},
};

/* Redact the credentials from error messages, because a server may echo a line that it did not
 * understand. This includes the base64 forms that SMTP AUTH sends. */
static void hide_secrets(struct doctor *doctor, const struct smtp_server *server)
{
    if (server->oauth != NULL) {
        report_secret(doctor, slice_str(server->oauth->secret));
        if (server->oauth->refresh_token != NULL)
            report_secret(doctor, slice_str(server->oauth->refresh_token));
    }
    if (server->login == NULL) return;
    struct slice password = slice_str(server->login), user = slice_split(&password, ':');
    struct buf *plain = task_secret_buf(doctor->task);
    buf_u8(plain, 0);
    buf_append(plain, user);
    buf_u8(plain, 0);
    buf_append(plain, password);
    const struct slice sent[] = {buf_bytes(plain), password};
    for (size_t i = 0; i < ARRAY_COUNT(sent); i++) {
        struct buf *encoded = task_secret_buf(doctor->task);
        base64_encode(BASE64, sent[i], encoded);
        report_secret(doctor, buf_bytes(encoded));
    }
    report_secret(doctor, password);
}

/* Redact the OAuth access token from the error `why`. This code does not know the token, so it
 * redacts every long run of base64 characters. */
static void hide_tokens(struct doctor *doctor, const char *why)
{
    enum { TOKEN_BYTES_MIN = 64 };
    for (size_t bytes; *why != '\0'; why += bytes > 0 ? bytes : 1) {
        for (bytes = 0; is_alnum(why[bytes]) || why[bytes] == '+' || why[bytes] == '/';)
            bytes++;
        if (bytes >= TOKEN_BYTES_MIN) report_secret(doctor, (struct slice){why, bytes});
    }
}

static bool login_unused(const struct smtp_server *server, const struct smtp_result *result)
{
    return !result->authenticated && (server->login != NULL || server->oauth != NULL);
}

static void report_failure(struct doctor *doctor, const struct smtp_server *server,
                           const struct smtp_result *result)
{
    const char *why = result->why;
    if (server->oauth != NULL) hide_tokens(doctor, why);
    if (result->stage == SMTP_TOKEN) {
        doctor->setting = "mail-oauth";
        if (!report_network(doctor, why))
            REPORT(doctor, why, "oauth", "The provider issued no access token.",
                   "Check mail-oauth-client, mail-oauth-secret, mail-oauth-scope and "
                   "mail-oauth-refresh-token.");
    } else if (result->code == 0 &&
               (report_matching(doctor, BEFORE_LOGIN, why) || report_network(doctor, why))) {
        return;
    } else if (result->stage == SMTP_AUTH) {
        doctor->setting = server->oauth != NULL ? "mail-oauth-user and mail-oauth-scope"
                                                : "the user and password in the mail-login file";
        (void)report_matching(doctor, LOGIN, why);
    } else if (result->code == 530 && strstr(why, "STARTTLS") != NULL) {
        REPORT(doctor, why, "starttls-required",
               "The server requires STARTTLS, which chatd does not use for smtp://localhost or "
               "smtp://127.0.0.1.",
               "In mail, use the host name that is on the server's certificate, or a port that "
               "needs no TLS, usually 25.");
    } else if (result->code == 530 && login_unused(server, result)) {
        REPORT(doctor, why, "login-unused",
               "The server requires a login, but offers none on this connection.",
               "Use the submission port in mail, usually 587. Many servers offer a login only with "
               "TLS, which chatd does not start for smtp://localhost or smtp://127.0.0.1.");
    } else {
        (void)report_matching(doctor, ENVELOPE, why);
    }
}

void check_smtp(struct doctor *doctor)
{
    const struct front_config *config = doctor->config;
    struct env *env = doctor->task->env;
    const struct mail mail = {.from = config->mail.from,
                              .from_name = config->mail.from_name,
                              .to = doctor->options->send_to,
                              .subject = "Test email from Parley",
                              .text = "parley doctor sent this email to test the mail settings.\n",
                              .now_ms = env_wall_ms(env),
                              .id = env_random(env)};
    /* Use half of the check's timeout, so that there is time to report which SMTP stage hung. */
    const struct smtp_request request = {
        .server = config_smtp_server(&config->mail, config->origins[0]),
        .mail = &mail,
        .timeout_ms = doctor->options->timeout_ms / 2};
    struct smtp_result result;
    hide_secrets(doctor, &request.server);
    if (smtp_send(&request, &result) != SMTP_ACCEPTED) {
        report_failure(doctor, &request.server, &result);
        return;
    }
    const char *login = result.authenticated ? "logged in" : "connected without a login";
    if (mail.to != NULL)
        report_summary(doctor, "%s, and sent an email to %s", login, mail.to);
    else
        report_summary(doctor, "%s, and the sender %s was accepted", login, mail.from);
    if (login_unused(&request.server, &result))
        REPORT(doctor, NULL, "login-unused", "The server offers no login on this port.",
               "It may refuse outside recipients: test one with --send-to. To log in, use the "
               "submission port in mail, usually 587.",
               .warning = true);
}
