/* tests/chatd/mail/smtp_test.c -- submitting email to a real SMTP server.
 *
 * Method: smtp_server.py runs aiosmtpd, and logs what it receives. Starting Python takes most of a
 * test's CPU time, so each test has several steps. The tests use 127.0.0.2 as a remote host,
 * because smtp_send() does not treat that address as local. */
#include "chatd/mail/smtp.h"

#include <criterion/criterion.h>
#include <pthread.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/drill.h"
#include "tests/lib/dir.h"

static struct dir dir;
static pid_t python;
static FILE *control;
static char url[128], token_url[64], received[4096];
static struct mail mail;
static struct smtp_request request;
static struct smtp_result result;

static unsigned read_port(void)
{
    char line[16];
    cr_assert_not_null(fgets(line, sizeof(line), control), "is python3-aiosmtpd installed?");
    return (unsigned)strtoul(line, NULL, 10);
}

static void set_up(void)
{
    int ends[2];
    posix_spawn_file_actions_t actions;
    dir_set_up(&dir);
    char server[] = PARLEY_SOURCE "/tests/chatd/mail/smtp_server.py";
    char *argv[] = {(char[]){"/usr/bin/python3"}, server, dir.path, NULL};
    cr_assert_eq(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), 0);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    cr_assert_eq(posix_spawn(&python, argv[0], &actions, NULL, argv, environ), 0);
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    control = fdopen(ends[0], "r");
    snprintf(token_url, sizeof(token_url), "http://127.0.0.1:%u/token", read_port());
    char *certificate = dir_path(&dir, "cert.pem");
    setenv("SSL_CERT_FILE", certificate, 1);
    free(certificate);
    mail = (struct mail){.from = "chat@example.org",
                         .to = "zoe@example.org",
                         .subject = "Hello",
                         .text = "One\n.\nTwo\n",
                         .now_ms = 1790000000000,
                         .id = 1};
    request = (struct smtp_request){
        .server = {.url = url, .origin = "https://chat.example.org:8443"}, .mail = &mail};
}

static void tear_down(void)
{
    fclose(control);
    waitpid(python, NULL, 0);
    dir_tear_down(&dir);
}

TestSuite(smtp, .init = set_up, .fini = tear_down, .timeout = 120);

/* Start a new SMTP server with these options, and send later emails to it. `start` is the server's
 * URL without the port. */
static void serve(const char *start, const char *options)
{
    dprintf(fileno(control), "%s\n", options);
    snprintf(url, sizeof(url), "%s:%u", start, read_port());
}

/* Send the email, and move the contents of the server's log into `received`. */
static enum smtp_outcome submit(void)
{
    enum smtp_outcome outcome = smtp_send(&request, &result);
    received[0] = '\0';
    if (dir_has(&dir, "log")) {
        uint8_t *data;
        size_t bytes;
        dir_get(&dir, "log", &data, &bytes);
        snprintf(received, sizeof(received), "%.*s", (int)bytes, (char *)data);
        free(data);
        dir_remove(&dir, "log");
    }
    return outcome;
}

static void expect_received(const char *text)
{
    cr_expect_not_null(strstr(received, text), "\"%s\" is missing from:\n%s", text, received);
}

static void expect_accepted(const char *text)
{
    cr_expect_eq(submit(), SMTP_ACCEPTED, "%s: %s", text, result.why);
    expect_received(text);
}

static void expect_failure(enum smtp_stage stage, const char *why)
{
    cr_expect_eq(submit(), SMTP_FAILED, "%s", why);
    cr_expect_eq(result.stage, stage, "%s", result.why);
    cr_expect(starts_with(result.why, why), "\"%s\" instead of \"%s\"", result.why, why);
}

static void check_tls(void)
{
    serve("smtp://127.0.0.1", "host=127.0.0.1 tls=none");
    expect_accepted("chat@example.org -> zoe@example.org tls=False");
    expect_received("Date: Mon, 21 Sep 2026 14:13:20 +0000\n'One\\r\\n.\\r\\nTwo\\r\\n'");
    serve("smtp://127.0.0.2", "tls=none");
    expect_failure(SMTP_TLS, "TLS failed: the server does not offer STARTTLS");
    cr_expect_null(strstr(received, "->"), "%s", received);
    serve("smtps://127.0.0.2", "tls=none");
    expect_failure(SMTP_TLS, "TLS failed: ");
    serve("smtp://127.0.0.3", "host=127.0.0.3"); /* The certificate is for another host. */
    expect_failure(SMTP_TLS, "TLS failed: SSL: no alternative certificate subject name");
    serve("smtp://127.0.0.4", "");
    expect_failure(SMTP_CONNECT, "connecting failed: ");
    serve("smtps://127.0.0.2", "tls=implicit");
    expect_accepted("tls=True");
    serve("smtp://127.0.0.2", "");
    expect_accepted("tls=True");
}

static void check_names(void)
{
    static const char *const ORIGINS[][2] = {
        {"https://chat.example.org:8443", "EHLO chat.example.org\n"},
        {"http://192.0.2.1", "EHLO [192.0.2.1]\n"},
        {"http://[2001:db8::1]:8001", "EHLO [IPv6:2001:db8::1]\n"},
        {"http://localhost:8001", "EHLO xn--bcher-kva.example\n"}};
    serve("smtp://127.0.0.1", "host=127.0.0.1 tls=none");
    mail.from = "chat@bücher.example";
    mail.to = "zoe@exämple.org";
    for (size_t i = 0; i < ARRAY_COUNT(ORIGINS); i++) {
        request.server.origin = ORIGINS[i][0];
        expect_accepted(ORIGINS[i][1]);
    }
    expect_received("chat@xn--bcher-kva.example -> zoe@xn--exmple-cua.org");
    expect_received("To: zoe@xn--exmple-cua.org");
    snprintf(url + strlen(url), sizeof(url) - strlen(url), "/out.example.org");
    expect_accepted("EHLO out.example.org\n");
}

static void check_refusals(void)
{
    mail.to = "nobody@example.org";
    expect_failure(SMTP_RECIPIENT,
                   "RCPT TO failed: 550-5.1.1 There is no such mailbox. 550 5.1.1 Check");
    cr_expect_eq(result.code, 550);
    mail.to = "full@example.org";
    expect_failure(SMTP_FINAL, "the end of the message failed: 452 4.2.2 The mailbox is full.");
    mail.to = "zoe@ä＠example.org";
    expect_failure(SMTP_ADDRESS, "encoding the address failed: the recipient's domain");
    mail.to = "zoe@example.org";
    drill_enter();
    expect_failure(SMTP_CONNECT, "connecting failed: " DRILL_REFUSAL);
    cr_expect_str_empty(received);
}

Test(smtp, email_is_sent_securely_with_ascii_names_and_failures_name_their_cause)
{
    check_tls();
    check_names();
    check_refusals();
}

/* The first server offers the same authentication mechanisms as Exchange Server. */
static void check_passwords(void)
{
    serve("smtp://127.0.0.2", "auth=GSSAPI,NTLM,LOGIN");
    expect_failure(SMTP_SENDER, "MAIL FROM failed: 530 5.7.0 Authentication required");
    request.server.login = "chat@example.org:wrong";
    expect_failure(SMTP_AUTH, "authentication failed: 535 5.7.8");
    request.server.login = "chat@example.org:pass:word";
    expect_accepted("AUTH LOGIN");
    serve("smtp://127.0.0.2", "auth=GSSAPI,CRAM-MD5");
    expect_accepted("AUTH CRAM-MD5");
    serve("smtp://127.0.0.2", "auth=XOAUTH2");
    expect_failure(SMTP_AUTH, "authentication failed: the server offers only XOAUTH2");
}

static void check_tokens(struct oauth_client *client)
{
    static char refresh_token[] = "1//refresh";
    expect_accepted("token1 client_credentials https://outlook.office365.com/.default\n");
    request.now_ms = 50 * 60000;
    expect_accepted("AUTH XOAUTH2 token1");
    request.now_ms = 55 * 60000;
    expect_accepted("AUTH XOAUTH2 token2");
    serve("smtp://127.0.0.2", "auth=LOGIN,PLAIN,XOAUTH2 revoked=token2");
    client->scope = NULL;
    client->refresh_token = refresh_token;
    expect_accepted("token3 refresh_token 1//refresh\n");
    serve("smtp://127.0.0.2", "auth=XOAUTH2 revoked=all");
    expect_failure(SMTP_AUTH, "authentication failed: 334 {'status': '401'}");
    cr_expect_null(strstr(received, "token5"), "a token is replaced only once");
    client->secret[0] = 'b';
    expect_failure(
        SMTP_TOKEN,
        "the OAuth token request failed: HTTP 401 invalid_client The secret  has 'expired'.");
}

Test(smtp, the_login_is_a_password_or_a_cached_oauth_token)
{
    struct oauth_client client = {.token_url = token_url,
                                  .id = (char[]){"parley"},
                                  .secret = (char[]){"a+secret&~"},
                                  .scope = (char[]){"https://outlook.office365.com/.default"}};
    check_passwords();
    request.server = (struct smtp_server){.url = url,
                                          .origin = "https://a.example",
                                          .oauth = &client,
                                          .oauth_user = "chat@example.org"};
    request.tokens = oauth_cache_create();
    check_tokens(&client);
    oauth_cache_destroy(request.tokens);

    request.tokens = NULL;
    client.secret[0] = 'a';
    mail.to = NULL;
    serve("smtp://127.0.0.2", "auth=XOAUTH2");
    expect_accepted("AUTH XOAUTH2");
    cr_expect(result.authenticated && result.stage == SMTP_SENDER);
    cr_expect_null(strstr(received, "->"), "a test of the settings sends nothing");
}

static void *stop_once_received(void *stop)
{
    for (bool arrived = false; !arrived; nanosleep(&(struct timespec){.tv_nsec = 20000000}, NULL))
        arrived = dir_has(&dir, "log") && dir_size(&dir, "log") > 100;
    *(atomic_bool *)stop = true;
    return NULL;
}

/* Real servers can be slow: Postfix's postscreen delays the greeting by 6 seconds, and content
 * filters delay the final reply. The 1,000-second delays simulate a server that never replies. */
Test(smtp, a_slow_server_is_waited_for_until_a_timeout_or_a_shutdown)
{
    atomic_bool stop = false;
    pthread_t thread;
    serve("smtp://127.0.0.2", "greeting=6 final=5 quit=1000");
    expect_accepted("-> zoe");

    request.timeout_ms = 1000;
    serve("smtp://127.0.0.1", "host=127.0.0.1 tls=none greeting=1000");
    expect_failure(SMTP_GREETING, "the server's greeting failed: no reply within 1 s");

    request.timeout_ms = 0;
    request.stop = &stop;
    serve("smtp://127.0.0.2", "final=1000");
    cr_assert_eq(pthread_create(&thread, NULL, stop_once_received, &stop), 0);
    cr_expect_eq(smtp_send(&request, &result), SMTP_UNCONFIRMED);
    cr_expect_str_eq(result.why, "the end of the message failed: this front-end is shutting down");
    pthread_join(thread, NULL);
}
