/* tests/chatd/live/trace_test.c -- requests appear in the log and in `parley trace`. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "raft/program/logging.h"
#include "tests/chatd/lib/people.h"
#include "tests/lib/program.h"

Test(logging, a_line_in_json_has_its_text_and_its_values)
{
    struct buf out = {0};
    logging_json(slice_str("2026-11-22T03:01:59.123Z warn wal slow node=1, it waits "
                           "reason=\"no a=b here\" level=3 file=\xff\\ cut=\"x\n"),
                 &out);
    buf_u8(&out, 0);
    cr_expect_str_eq((char *)out.data,
                     "{\"time\":\"2026-11-22T03:01:59.123Z\",\"level\":\"warn\",\"area\":\"wal\","
                     "\"msg\":\"slow node=1, it waits reason=\\\"no a=b here\\\" level=3 "
                     "file=?\\\\ cut=\\\"x\",\"node\":\"1\",\"reason\":\"no a=b here\","
                     "\"file\":\"?\\\\\",\"cut\":\"x\"}\n");
    buf_free(&out);
}

static struct cluster cluster;
static struct talker alice, bob;

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    restart_front(&cluster, 1, "--log-format json");
    connect_as(&alice, &cluster, "alice", "phone", 1);
    connect_as(&bob, &cluster, "bob", "desk", 1);
}
static void tear_down(void)
{
    ws_close(&alice.ws);
    ws_close(&bob.ws);
    cluster_tear_down(&cluster);
}
TestSuite(trace, .init = set_up, .fini = tear_down, .timeout = 120);

/* Count the occurrences of text in the front-end's log. */
static int logged(const char *text)
{
    uint8_t *log;
    size_t bytes;
    int count = 0;
    dir_get(&cluster.dir, "chatd-1.log", &log, &bytes);
    for (const uint8_t *at = log;
         (at = memmem(at, bytes - (size_t)(at - log), text, strlen(text))) != NULL; at++)
        count++;
    free(log);
    return count;
}

Test(trace, refusals_are_logged_at_a_limited_rate)
{
    enum { FLOOD = 200 };
    struct buf frame = {0};
    say(&alice,
        "{\"i\":2,\"send\":{\"c\":\"c/other\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"secret\"}}}");
    expect_err(&alice, 2, 404, "NOCHAT");
    cr_expect_eq(logged("\"op\":\"send\",\"code\":\"404\",\"t\":\"NOCHAT\",\"user\":\"alice\","
                        "\"device\":\"phone\",\"chat\":\"c/other\",\"session\":\"0"),
                 1);
    cr_expect_eq(logged("secret"), 0);
    for (int i = 0; i < FLOOD; i++)
        buf_put(&frame, "{\"i\":3,\"hist\":{}}\n", 18);
    buf_u8(&frame, 0);
    ws_send(&alice.ws, (char *)frame.data);
    for (int i = 0; i < FLOOD; i++)
        expect_err(&alice, 3, 422, "FIELD");
    cr_expect_lt(logged("\"op\":\"hist\""), FLOOD / 2);
    buf_free(&frame);
}

/* The front-ends take a while to notice that `parley trace` has started, so the test keeps sending
 * messages until one is traced. */
Test(trace, follows_one_person)
{
    char line[512], *output = dir_path(&cluster.dir, "trace");
    pid_t pid = program_start(output, "parley trace alice --json --dir %s", cluster.dir.path);
    int n = 0;
    do {
        cr_assert_lt(++n, 3000);
        for (struct talker *who = &bob; who != NULL; who = who == &bob ? &alice : NULL) {
            say(who, "{\"i\":2,\"send\":{\"c\":\"d/alice/bob\",\"n\":%d,\"k\":\"msg\",\"b\":{}}}",
                n);
            expect_ok(who, 2);
        }
        cluster_advance(20);
    } while (!program_logged(output, "}\n"));
    cr_assert_eq(kill(pid, SIGTERM), 0);
    cr_expect_eq(program_wait(pid), 0);
    FILE *trace = fopen(output, "re");
    cr_assert_not_null(fgets(line, sizeof(line), trace));
    cr_expect_not_null(strstr(line, "\"u\":\"alice\",\"d\":\"phone\""), "%s", line);
    cr_expect_not_null(strstr(line, "\"op\":\"send\",\"c\":\"d/alice/bob\",\"code\":200"), "%s",
                       line);
    json_t *tree = json_loads(line, 0, NULL);
    json_int_t commit_us = json_integer_value(json_object_get(tree, "commit_us"));
    cr_expect(commit_us > 0 && commit_us <= json_integer_value(json_object_get(tree, "us")), "%s",
              line);
    json_decref(tree);

    while (fgets(line, sizeof(line), trace) != NULL)
        cr_expect_null(strstr(line, "\"u\":\"bob\""));
    fclose(trace);
    free(output);
}
