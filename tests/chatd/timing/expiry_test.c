/* tests/chatd/timing/expiry_test.c -- tokens, idle connections, mutes and invitations expire on
 * time.
 *
 * Method: each test checks shortly before and shortly after the time that the manual specifies. */
#include <criterion/criterion.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "raft/serve/serve.h"
#include "tests/chatd/timing/scene.h"

enum { SECOND = 1000, HOUR = 3600 * SECOND, DAY = 24 * HOUR };
enum { NO_HELLO = 1008, SILENT = 4009, LOGGED_OUT = 4501 };

static struct talker bob = {.ws.fd = -1, .user = "bob"};
static char *token;

static void tear_down(void)
{
    free(token);
    ws_close(&bob.ws);
    scene_tear_down();
}

TestSuite(expiry, .init = scene_set_up, .fini = tear_down);

/* Issue a token for Bob that lasts `seconds`. It may expire up to a second early, because its
 * timestamps are whole seconds. */
static void issue_token(int seconds)
{
    free(token);
    cr_assert_eq(cluster_parley(&cluster, &token, "token bob1 --ttl %d", seconds), 0);
    token[strcspn(token, "\n")] = '\0';
}

static void connect_for(int seconds)
{
    issue_token(seconds);
    ws_open(&bob.ws, cluster_front(&cluster, 2));
    chat_hello(&bob.ws, 1, token, "phone", "");
    expect_ok(&bob, 1);
}

Test(expiry, a_token_is_announced_a_minute_ahead_and_then_closes_the_connection)
{
    connect_for(65);
    cr_assert_eq(listen_for(&bob, 3 * SECOND), 0);
    cr_expect_eq(occurrences("'exp'"), 0);
    cr_assert_eq(listen_for(&bob, 3 * SECOND), 0);
    cr_expect_eq(occurrences("'exp'"), 1);
    cr_assert_eq(listen_for(&bob, 57 * SECOND), 0);
    cr_expect_eq(occurrences("'exp'"), 0);
    cr_expect_eq(listen_for(&bob, 3 * SECOND), LOGGED_OUT);
}

Test(expiry, a_renewed_connection_lasts_as_long_as_its_new_token)
{
    connect_for(5);
    issue_token(10);
    say(&bob, "{\"i\":2,\"auth\":{\"tok\":\"%s\"}}", token);
    expect_ok(&bob, 2);
    cr_assert_eq(listen_for(&bob, 8 * SECOND), 0);
    cr_expect_eq(listen_for(&bob, 3 * SECOND), LOGGED_OUT);
}

Test(expiry, an_event_stream_ends_with_its_token)
{
    char request[1024];
    struct buf text = {0};
    issue_token(5);
    snprintf(request, sizeof(request),
             "GET /v1/stream HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n\r\n", token);
    ws_connect(&bob.ws, cluster_front(&cluster, 2));
    ws_write(&bob.ws, slice_str(request));
    cluster_advance(3 * SECOND);
    must("ann#", "send", MESSAGE ",'key':'k'");
    cluster_advance(3 * SECOND);
    cr_assert_eq(shutdown(bob.ws.fd, SHUT_RD), 0); /* Read only what has arrived by now. */
    cr_assert_eq(http_answer(&bob.ws, &text), 200);
    buf_u8(&text, 0);
    cr_expect_not_null(strstr((char *)text.data, "\"hi\""), "%s", text.data);
    cr_expect_not_null(strstr((char *)text.data, "\"code\":4501"), "%s", text.data);
    buf_free(&text);
}

/* Each worker validates a token once, and caches a session for later requests with that token. The
 * kernel picks the worker for each connection, so send enough requests to reach them all. */
Test(expiry, http_requests_are_refused_once_their_token_has_expired)
{
    enum { REQUESTS = 16 };
    char header[1024];
    issue_token(5);
    snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n", token);
    cluster_advance(3 * SECOND);
    for (int i = 0; i < REQUESTS; i++)
        cr_expect_eq(post_with(&response, 2, "me.get", header, "{}"), 200);
    cluster_advance(3 * SECOND);
    for (int i = 0; i < REQUESTS; i++)
        cr_expect_eq(post_with(&response, 2, "me.get", header, "{}"), 401);
}

Test(expiry, a_connection_has_ten_seconds_for_its_hello)
{
    ws_open(&bob.ws, cluster_front(&cluster, 2));
    cr_assert_eq(listen_for(&bob, 9 * SECOND), 0);
    cr_expect_eq(listen_for(&bob, 2 * SECOND), NO_HELLO);
}

Test(expiry, a_client_is_disconnected_after_75_silent_seconds)
{
    scene_connect(&bob, "bob#");
    time_t begin = time(NULL);
    struct ws_frame frame = {0};
    while (frame.opcode != WS_CLOSE && time(NULL) - begin <= 80)
        cr_assert(ws_read(&bob.ws, &frame));
    cr_expect_eq(frame.close_code, SILENT);
    cr_expect(time(NULL) - begin >= 75 && time(NULL) - begin <= 80);
}

Test(expiry, a_silenced_user_can_write_again_without_reconnecting)
{
    cr_assert_eq(cluster_parley(&cluster, NULL, "user mute u/bob1 --hours 1"), 0);
    scene_connect(&bob, "bob#");
    cluster_skip_time(HOUR - 2 * SECOND);
    submit(&bob, "send", MESSAGE ",'key':'before'");
    cr_expect_eq(status_of(&bob), 423);
    cluster_advance(3 * SECOND);
    submit(&bob, "send", MESSAGE ",'key':'after'");
    cr_expect_eq(status_of(&bob), 200);
}

Test(expiry, an_invitation_lasts_seven_days)
{
    char *code = invite(&response, "--uses 2");
    cluster_skip_time(7 * DAY - 2 * SECOND);
    cr_expect_eq(join(&response, code, "Max", ""), 200);
    cluster_advance(3 * SECOND);
    cr_expect_eq(join(&response, code, "Zoe", ""), 410);
    free(code);
}

/* While this is set, `parley` has a terminal, whose user answers one question with a late yes. */
static bool answer_pending;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(isatty) __wrap_isatty;
__typeof__(tcgetpgrp) __wrap_tcgetpgrp;
__typeof__(fgets) __real_fgets, __wrap_fgets;

int __wrap_isatty(int fd)
{
    return answer_pending && fd <= STDERR_FILENO;
}

pid_t __wrap_tcgetpgrp(int fd)
{
    return fd == STDIN_FILENO ? getpgrp() : -1;
}

char *__wrap_fgets(char *line, int bytes, FILE *file)
{
    if (file != stdin) return __real_fgets(line, bytes, file);
    cluster_advance(2 * SERVE_SILENT_MS);
    snprintf(line, (size_t)bytes, "y\n");
    answer_pending = false;
    return line;
}
// NOLINTEND(bugprone-reserved-identifier)

Test(expiry, a_command_keeps_its_connections_while_it_waits_for_a_confirmation)
{
    char *output;
    must("ann#", "chat.new", "'key':'slow'");
    answer_pending = true;
    int code = cluster_parley(&cluster, &output, "chat delete %s", said(&response, "c"));
    cr_expect(code == 0 && !answer_pending, "%s", output);
    free(output);
}
