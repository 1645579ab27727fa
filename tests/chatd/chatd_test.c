/* tests/chatd/chatd_test.c -- the front-end as its operator meets it: how it starts, or says why
 * not, what its probes answer, and new settings on SIGHUP.
 *
 * Method: the real program, without a log store; hello needs none. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/client/auth.h"
#include "tests/lib/chat_client.h"
#include "tests/lib/dir.h"
#include "tests/lib/ports.h"
#include "tests/lib/program.h"

enum { LISTEN, OPS }; /* Our ports, written {0} and {1} in settings. */

#define OLD "an old secret of 32 bytes......."
#define NEW "a new secret of 32 bytes........"

static struct dir dir;
static char *ini, *log_path;
static pid_t chatd;

static void set_up(void)
{
    dir_set_up(&dir);
    dir_put(&dir, "old", 0, slice_str(OLD));
    dir_put(&dir, "new", 0, slice_str(NEW));
    ini = dir_path(&dir, "chatd.ini");
    log_path = dir_path(&dir, "log");
}
static void tear_down(void)
{
    if (chatd > 0) kill(chatd, SIGKILL);
    free(ini);
    free(log_path);
    dir_tear_down(&dir);
}
TestSuite(chatd, .init = set_up, .fini = tear_down, .timeout = 120);

/* Its settings: a place to listen at, and the name of its secret. */
static void settings(const char *listen, const char *secret)
{
    char text[1024], address[64];
    ports_expand(listen, address, sizeof(address));
    snprintf(text, sizeof(text),
             "[chatd]\nlisten = %s\nops = localhost:%d\nnodes = 127.0.0.1:1\nkey = HS256::%s/%s\n",
             address, ports_get(OPS), dir.path, secret);
    (void)unlink(ini);
    dir_put(&dir, "chatd.ini", 0, slice_str(text));
}

static void start(void)
{
    chatd = program_start(log_path, "chatd --config '%s/chatd.ini'", dir.path);
}

/* Its exit code; its last words are in the log. */
static int end(void)
{
    int code = program_wait(chatd);
    chatd = 0;
    return code;
}

static bool hears(struct ws *ws, const char *words)
{
    struct slice said = ws_text(ws);
    return said.data != NULL && memmem(said.data, said.len, words, strlen(words)) != NULL;
}

static void say_hello(struct ws *ws, const char *secret)
{
    struct buf token = {0};
    struct auth_grant grant = {.user = slice_str("ann"), .exp_ms = 4000000000000};
    cr_assert_eq(auth_sign(&grant, slice_str(secret), &token), 0);
    buf_u8(&token, 0);
    ws_open(ws, ports_get(LISTEN));
    chat_hello(ws, 1, (char *)token.data, "d", "");
    buf_free(&token);
}

/* Whether a token signed with secret is good for a hello. */
static bool welcome(const char *secret)
{
    struct ws ws;
    say_hello(&ws, secret);
    bool good = hears(&ws, "\"ok\"");
    ws_close(&ws);
    return good;
}

static bool says(const char *path, int status, const char *words)
{
    struct buf answer = {0};
    int got = http_get(ports_get(OPS), path, &answer);
    bool good = got == status && memmem(answer.data, answer.len, words, strlen(words)) != NULL;
    if (!good) cr_log_error("%s: %d %.*s", path, got, (int)answer.len, (char *)answer.data);
    buf_free(&answer);
    return good;
}

Test(chatd, probes_tell_alive_from_ready)
{
    settings("[::]:{0}", "old");
    start();
    program_await_log(log_path, "serving");
    cr_expect(says("/healthz", 200, "ok"));
    cr_expect(says("/readyz", 503, "leader"));
    cr_expect(says("/metrics", 200, "chatd_sessions 0"));
    cr_expect(says("/", 404, "/readyz"));
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}

Test(chatd, sighup_reads_the_keys_again)
{
    settings("localhost:{0}", "old");
    start();
    program_await_log(log_path, "serving");
    cr_expect(welcome(OLD));
    cr_expect_not(welcome(NEW));

    settings("localhost:{2}", "new");
    kill(chatd, SIGHUP);
    program_await_log(log_path, "configuration reloaded");
    cr_expect(welcome(NEW));
    cr_expect_not(welcome(OLD));
    cr_expect(program_logged(log_path, "restart option=listen"));

    settings("localhost:{0}", "nowhere");
    kill(chatd, SIGHUP);
    program_await_log(log_path, "keeping the current configuration");
    cr_expect(program_logged(log_path, "chatd.ini:5: key = "));
    cr_expect(welcome(NEW));
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}

/* 1: it may pass, try again. 2: mend it first. */
Test(chatd, the_exit_code_says_whether_to_try_again)
{
    const struct {
        const char *listen, *words;
        int code;
    } cases[] = {
        {"192.0.2.1:{0}", err_text(ERR_ADDRESS), 1},
        {"no..where:{0}", err_text(ERR_NAME), 1},
        {"127.0.0.1:{1}", err_text(ERR_ADDR_IN_USE), 1}, /* Its own ops port has it. */
        {"localhost", "HOST:PORT", 2},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        settings(cases[i].listen, "old");
        start();
        cr_expect_eq(end(), cases[i].code, "%s", cases[i].listen);
        cr_expect(program_logged(log_path, cases[i].words), "%s", cases[i].listen);
        (void)unlink(log_path);
    }
}

/* Whether the device was signed out nobody can say now: it is answered, and gets nothing. */
Test(chatd, without_the_cluster_nothing_is_done_for_a_device)
{
    struct ws ws;
    settings("localhost:{0}", "old");
    start();
    program_await_log(log_path, "serving");
    say_hello(&ws, OLD);
    cr_expect(hears(&ws, "\"ok\""));
    ws_send(&ws, "{\"i\":2,\"me.devices\":{}}");
    cr_expect(hears(&ws, "\"NOLEADER\""));
    ws_send(&ws, "{\"i\":3,\"send\":{\"c\":\"d/ann/bob\",\"n\":4,\"k\":\"msg\",\"b\":{}}}");
    cr_expect(hears(&ws, "\"used\":false,\"n\":3"));
    ws_close(&ws);
    kill(chatd, SIGTERM);
    cr_expect_eq(end(), 0);
}
