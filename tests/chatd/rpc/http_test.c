/* tests/chatd/rpc/http_test.c -- the protocol over HTTP, on a real cluster of processes.
 *
 * Method: one node, two front-ends. Each raw HTTP request uses its own connection, and WebSocket
 * clients observe the effects. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "tests/chatd/lib/people.h"

static struct cluster cluster; /* Each test runs in its own process. */
static char *token;            /* Alice's token. */
static json_t *answered;       /* The body of the last response. */
static char allowed[32];       /* The last response's Allow header, or empty. */

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    token = cluster_token(&cluster, "alice");
}
static void tear_down(void)
{
    json_decref(answered);
    free(token);
    cluster_tear_down(&cluster);
}
TestSuite(http, .init = set_up, .fini = tear_down, .timeout = 120);

/* Append a request. `tok` may be NULL. `fields` holds extra headers, each ending in \r\n. */
static void put_request(struct buf *out, const char *line, const char *tok, const char *fields,
                        const char *body)
{
    char head[4096];
    int len = snprintf(head, sizeof(head),
                       "%s HTTP/1.1\r\nHost: x\r\n%s%s%s%sContent-Length: %zu\r\n\r\n", line,
                       tok == NULL ? "" : "Authorization: Bearer ", tok == NULL ? "" : tok,
                       tok == NULL ? "" : "\r\n", fields, strlen(body));
    cr_assert_lt(len, (int)sizeof(head));
    buf_put(out, head, (size_t)len);
    buf_put(out, body, strlen(body));
}

static int ask_as(const char *tok, unsigned front, const char *line, const char *fields,
                  const char *body)
{
    struct buf request = {0}, answer = {0};
    char close[512];
    snprintf(close, sizeof(close), "Connection: close\r\n%s", fields);
    put_request(&request, line, tok, close, body);
    int status = http_exchange(cluster_front(&cluster, front), buf_bytes(&request), &answer);
    const char *text = memmem(answer.data, answer.len, "\r\n\r\n", 4);
    cr_assert_not_null(text, "%s", line);
    const char *allow = memmem(answer.data, answer.len, "\r\nallow: ", 9);
    allowed[0] = '\0';
    if (allow != NULL)
        snprintf(allowed, sizeof(allowed), "%.*s", (int)strcspn(allow + 9, "\r"), allow + 9);
    json_decref(answered);
    answered = json_loadb(text + 4, answer.len - (size_t)(text + 4 - (char *)answer.data), 0, NULL);
    buf_free(&request);
    buf_free(&answer);
    return status;
}

static int ask(unsigned front, const char *line, const char *body)
{
    return ask_as(token, front, line, "", body);
}

static json_int_t number(const char *key)
{
    return json_integer_value(json_object_get(answered, key));
}

static const char *text(const char *key)
{
    const char *value = json_string_value(json_object_get(answered, key));
    return value == NULL ? "" : value;
}

#define SEND(more) "{\"c\":\"d/alice/bob\",\"k\":\"msg\",\"b\":{\"text\":\"hi\"}," more "}"

Test(http, requests_succeed_or_return_specific_errors)
{
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"n\":1")), 200);
    cr_expect_eq(number("s"), 1);
    cr_expect_eq(ask(2, "POST /v1/send", SEND("\"n\":1")), 200, "one token is one device");
    cr_expect(json_is_true(json_object_get(answered, "dup")));
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"n\":3")), 409);
    cr_expect_str_eq(text("t"), "GAP");
    cr_expect_eq(number("n"), 1);
    cr_expect_eq(ask(1, "POST /v1/hist", "{\"c\":\"d/alice/bob\",\"from\":1}"), 200);
    cr_expect_eq(json_array_size(json_object_get(answered, "ev")), 1);
    cr_expect_eq(ask(1, "GET /v1/events?c=d/alice%2Fbob&from=1&limit=5", ""), 200);
    cr_expect_eq(json_array_size(json_object_get(answered, "ev")), 1);
    cr_expect_eq(ask(1, "GET /v1/inbox?limit=1", ""), 200);
    cr_expect_eq(json_array_size(json_object_get(answered, "chats")), 1);
    cr_expect_eq(ask(1, "GET /v1/me", ""), 200);

    cr_expect_eq(ask(1, "POST /v1/nothing", "{}"), 405);
    cr_expect_eq(ask(1, "GET /v1/send?c=d/alice/bob", ""), 405);
    cr_expect_not_null(strstr(text("msg"), "POST"));
    cr_expect_str_eq(allowed, "POST");
    cr_expect_eq(ask(1, "POST /v1/open", "{\"c\":\"d/alice/bob\"}"), 405);
    cr_expect_eq(ask(1, "POST /v1/pres.set", "{\"active\":true}"), 405, "nobody is there to look");
    cr_expect_str_eq(text("t"), "OP");
    cr_expect_eq(ask(1, "GET /v1/events?from=x&c=d/alice/bob", ""), 422);
    cr_expect_eq(ask(1, "GET /v1/events?c=%zz", ""), 400);
    cr_expect_eq(ask(1, "POST /v1/hist", "{\"c\":\"d/bob/carol\",\"from\":1}"), 404);
    cr_expect_eq(ask(1, "POST /v1/hist", "{\"c\":7}"), 422);
    cr_expect_eq(ask(1, "POST /v1/hist", "[]"), 400);
    cr_expect_eq(ask(1, "POST /v1/hist", "{\"c\":\"d/alice/bob\"},\"must\":[]"), 400);
    cr_expect_eq(ask(1, "POST /v1/hist", "{\"c\":\"d/alice/bob\",\"must\":[\"x\"]}"), 422);
    cr_expect_eq(ask_as(NULL, 1, "POST /v1/hist", "", "{}"), 401);
    cr_expect_str_eq(text("t"), "AUTH");
    cr_expect_eq(ask_as("eyJ.eyJ.x", 1, "POST /v1/hist", "", "{}"), 401);
    cr_expect_eq(ask_as(token, 1, "POST /v1/hist", "Parley-Device: a b\r\n", "{}"), 422);
}

/* A retry with the same key is stored once, even with another front-end or token. */
Test(http, an_idempotency_key_stores_one_message)
{
    char *other = NULL;
    cr_assert_eq(cluster_parley(&cluster, &other, "token alice --ttl 500"), 0);
    other[strcspn(other, "\n")] = '\0';
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"key\":\"build 7\"")), 200);
    cr_expect_eq(number("s"), 1);
    cr_expect_eq(ask_as(other, 2, "POST /v1/send", "", SEND("\"key\":\"build 7\"")), 200);
    cr_expect_eq(number("s"), 1);
    cr_expect(json_is_true(json_object_get(answered, "dup")));
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"key\":\"build 8\"")), 200);
    cr_expect_eq(number("s"), 2);
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"key\":\"build 8\",\"re\":1")), 409);
    cr_expect_str_eq(text("t"), "REUSED");
    cr_expect_null(json_object_get(answered, "used"));
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"key\":\"build 9\",\"n\":1")), 422);
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"n\":1")), 200, "its numbers are apart");
    free(other);
}

/* A non-member can retry with the same key after joining. */
Test(http, a_refusal_leaves_the_key_free)
{
    char *bob = cluster_token(&cluster, "bob"), body[256], add[256];
    cr_assert_eq(ask(1, "POST /v1/chat.new", "{\"key\":\"k\",\"title\":\"Team\"}"), 200);
    char *group = mem_string(slice_str(text("c")));
    snprintf(body, sizeof(body), "{\"c\":\"%s\",\"key\":\"x\",\"k\":\"msg\",\"b\":{}}", group);
    snprintf(add, sizeof(add), "{\"c\":\"%s\",\"users\":[\"bob\"]}", group);
    for (int i = 0; i < 3; i++)
        cr_expect_eq(ask_as(bob, 1 + (unsigned)i % 2, "POST /v1/send", "", body), 404);
    cr_expect_eq(ask(1, "POST /v1/chat.add", add), 200);
    cr_expect_eq(ask_as(bob, 1, "POST /v1/send", "", body), 200);
    json_int_t first = number("s");
    cr_expect_eq(ask_as(bob, 2, "POST /v1/send", "", body), 200);
    cr_expect_eq(number("s"), first);
    free(group);
    free(bob);
}

/* HTTP requests neither replace a device's WebSocket nor make a user appear online. */
Test(http, requests_do_not_affect_websockets_or_presence)
{
    struct talker alice, bob;
    connect_as(&bob, &cluster, "bob", "d1", 2);
    connect_as(&alice, &cluster, "alice", "phone", 1);
    say(&alice, "{\"i\":2,\"send\":" SEND("\"n\":1") "}");
    expect_ok(&alice, 2);
    for (unsigned front = 1; front <= 2; front++)
        cr_expect_eq(ask_as(token, front, "GET /v1/inbox", "Parley-Device: phone\r\n", ""), 200);
    cr_expect_eq(ask_as(token, 1, "POST /v1/send", "Parley-Device: phone\r\n", SEND("\"n\":2")),
                 200);
    cr_expect_eq(number("s"), 2);
    say(&alice, "{\"i\":3,\"send\":" SEND("\"n\":3") "}");
    expect_ok(&alice, 3);
    for (bool on = false; !on;) {
        say(&bob,
            "{\"i\":3,\"pres.unwatch\":{\"users\":[\"alice\"]}}"
            "\n{\"i\":4,\"pres.watch\":{\"c\":\"d/alice/bob\",\"users\":[\"alice\"]}}");
        json_t *tree = answer(&bob, 4);
        json_t *states = json_object_get(json_object_get(tree, "ok"), "states");
        on = json_is_true(json_object_get(json_array_get(states, 0), "on"));
        json_decref(tree);
    }
    ws_close(&alice.ws);
    for (bool on = true; on;) { /* Bob saw Alice online, so he is notified when she goes offline. */
        json_t *tree = hear(&bob, "pres");
        on = json_is_true(json_object_get(json_object_get(tree, "pres"), "on"));
        json_decref(tree);
    }
    ws_close(&bob.ws);
}

/* An object is delivered on one line, even if it was sent with line breaks or a byte order mark. */
Test(http, a_body_of_many_lines_is_delivered_as_one)
{
    struct talker bob;
    connect_as(&bob, &cluster, "bob", "d1", 2);
    cr_expect_eq(
        ask(1, "POST /v1/send",
            "\xef\xbb\xbf{\r\n \"c\": \"d/alice/bob\",\n \"key\": \"a\\nb\", \"k\": \"msg\",\n"
            " \"b\": {\n  \"text\": \"two\\nlines\"\r\n }\n}\n"),
        200);
    say(&bob, "{\"i\":2,\"open\":{\"c\":\"d/alice/bob\",\"from\":0}}");
    json_t *tree = hear(&bob, "ev"), *b = json_object_get(json_object_get(tree, "ev"), "b");
    cr_expect_str_eq(json_string_value(json_object_get(b, "text")), "two\nlines");
    cr_expect_eq(ask(1, "POST /v1/send", "{\"c\":\"d/alice/bob\",\"b\":{\"text\":\"a\nb\"}}"), 400);
    json_decref(tree);
    ws_close(&bob.ws);
}

Test(http, a_device_that_was_dropped_is_refused)
{
    static const char PHONE[] = "Parley-Device: phone\r\n";
    cr_expect_eq(ask_as(token, 1, "POST /v1/me.get", PHONE, ""), 200);
    cr_expect_eq(ask_as(token, 2, "POST /v1/me.get", PHONE, ""), 200);
    char *other = NULL;
    cr_assert_eq(cluster_parley(&cluster, &other, "token alice --ttl 500"), 0);
    other[strcspn(other, "\n")] = '\0';
    cr_expect_eq(ask_as(other, 1, "POST /v1/me.device.drop", "", "{\"dev\":\"phone\"}"), 200);
    for (unsigned front = 1; front <= 2; front++)
        for (int tries = 0; ask_as(token, front, "POST /v1/me.get", PHONE, "") != 401; tries++)
            cr_assert_lt(tries, 10000);
    free(other);
}

/* ---- event streams ---- */

/* Connect to a front-end, and send a request for an event stream. */
static void stream_open(struct talker *p, unsigned front, const char *tok, const char *query,
                        const char *fields)
{
    struct buf request = {0};
    char line[512];
    snprintf(line, sizeof(line), "GET /v1/stream?%s", query);
    put_request(&request, line, tok, fields, "");
    p->user = "a stream";
    ws_connect(&p->ws, cluster_front(&cluster, front));
    ws_write(&p->ws, buf_bytes(&request));
    buf_free(&request);
}

/* Read until a line starts with `begin`, and return the rest of that line. The caller frees the
 * result. */
static char *stream_line(struct talker *p, const char *begin)
{
    char line[8192];
    size_t len = 0;
    while (ws_waits(&p->ws, WS_WAIT_MS) && recv(p->ws.fd, line + len, 1, 0) == 1) {
        if (line[len] != '\n') {
            cr_assert_lt(++len, sizeof(line));
            continue;
        }
        line[len] = '\0';
        len = 0;
        if (strncmp(line, begin, strlen(begin)) == 0)
            return mem_string(slice_str(line + strlen(begin)));
    }
    cr_assert(false, "%s does not come", begin);
    return NULL;
}

/* Wait for the next push that has the member `key`, and return it. */
static json_t *stream_hear(struct talker *p, const char *key)
{
    for (;;) {
        char *line = stream_line(p, "data: ");
        json_t *tree = json_loads(line, 0, NULL);
        cr_assert_not_null(tree, "%s", line);
        free(line);
        if (json_object_get(tree, key) != NULL) return tree;
        json_decref(tree);
    }
}

static void expect_seq(struct talker *p, json_int_t seq)
{
    json_t *tree = stream_hear(p, "ev");
    cr_expect_eq(member(tree, "ev", "s"), seq);
    json_decref(tree);
}

Test(http, a_stream_resumes_on_another_front_end)
{
    struct talker alice = {.user = "alice"};
    char fields[256];
    static const char POS[] = "pos=%7B%22d/alice/bob%22:0%7D";
    cr_expect_eq(ask(1, "POST /v1/send", SEND("\"n\":1")), 200);
    stream_open(&alice, 1, token, POS, "Parley-Device: s\r\n");
    json_t *hello = stream_hear(&alice, "ok");
    cr_expect_str_eq(json_string_value(json_object_get(json_object_get(hello, "ok"), "user")),
                     "alice");
    json_decref(hello);
    expect_seq(&alice, 1);
    cr_expect_eq(ask(2, "POST /v1/send", SEND("\"n\":2")), 200);
    expect_seq(&alice, 2);
    char *id = stream_line(&alice, "id: ");
    cr_expect_str_eq(id, "2");
    ws_close(&alice.ws);

    cr_expect_eq(ask(2, "POST /v1/send", SEND("\"n\":3")), 200);
    snprintf(fields, sizeof(fields), "Parley-Device: s\r\nLast-Event-ID: %s\r\n", id);
    stream_open(&alice, 2, token, POS, fields);
    expect_seq(&alice, 3);
    ws_close(&alice.ws);
    free(id);
}

Test(http, an_invalid_stream_request_gets_an_error_status)
{
    struct talker who;
    static const struct {
        const char *query, *fields;
        int status;
    } cases[] = {
        {"pos=7", "", 422},
        {"pos=%7B%22d/alice/bob%22:0,%22d/alice/eve%22:0%7D", "Last-Event-ID: 5.\r\n", 422},
        {"pos=%7B%22d/alice/bob%22:0%7D", "Connection: close\r\nLast-Event-ID: 1.2\r\n", 422},
        {"pos=%7B%22d/alice/bob%22:0%7D", "Parley-Device: -\r\n", 422},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        stream_open(&who, 1, token, cases[i].query, cases[i].fields);
        cr_expect_eq(http_answer(&who.ws, NULL), cases[i].status, "case %zu", i);
    }
    stream_open(&who, 1, "eyJ.eyJ.x", "", "");
    cr_expect_eq(http_answer(&who.ws, NULL), 401);
}

Test(http, a_stream_is_notified_of_shutdown)
{
    struct talker alice;
    stream_open(&alice, 1, token, "", "");
    json_decref(stream_hear(&alice, "ok"));
    cr_assert_eq(kill(cluster_pid(&cluster, "chatd", 1), SIGTERM), 0);
    json_decref(stream_hear(&alice, "drain"));
    free(stream_line(&alice, "event: close"));
    cr_expect(ws_ended(&alice.ws));
}

/* ---- the examples in PROTOCOL.md ---- */

/* Append a block of PROTOCOL.md to `out`. The block's first line starts with `begin`, and a blank
 * line ends the block. */
static void put_lines(struct buf *out, const char *begin)
{
    char line[1024];
    bool found = false;
    FILE *page = fopen(PARLEY_SOURCE "/chatd/PROTOCOL.md", "re");
    cr_assert_not_null(page);
    while (fgets(line, sizeof(line), page) != NULL) {
        found = found || strncmp(line, begin, strlen(begin)) == 0;
        if (found && line[0] == '\n') break;
        if (found) buf_put(out, line, strlen(line));
    }
    fclose(page);
    cr_assert(found, "%s", begin);
}

/* Append the example script from PROTOCOL.md to `out`, changing only the port. The script calls
 * build/parley, so first create a wrapper there that uses the test cluster. */
static void put_script(struct buf *out)
{
    char text[1024];
    int len =
        snprintf(text, sizeof(text),
                 "set -e; mkdir -p '%s/build'; cd '%s'; curl() { command curl -sS \"$@\"; }\n"
                 "echo 'exec %s/parley \"$@\" --dir .' >build/parley; chmod +x build/parley\n",
                 cluster.dir.path, cluster.dir.path, PARLEY_PROGRAMS);
    buf_put(out, text, (size_t)len);
    put_lines(out, "    url=");
    char *port = memmem(out->data, out->len, ":8001", 5);
    snprintf(text, sizeof(text), ":%u", cluster_front(&cluster, 1));
    cr_assert_eq(strlen(text), 6);
    size_t at = (size_t)(port - (char *)out->data);
    buf_u8(out, 0);
    memmove(out->data + at + 6, out->data + at + 5, out->len - at - 6);
    memcpy(out->data + at, text, 6);
}

Test(http, the_protocol_guide_examples_work)
{
    static const char *const EXPECTED[] = {"{\"s\":1,", "{\"c\":\"c/", "Build 7 is green.",
                                           "\"chats\":[{", "Build 7 is green."};
    struct buf script = {0};
    char line[4096];
    size_t found = 0;
    require_real_time(&cluster);
    put_script(&script);
    put_lines(&script, "    curl -N");
    dir_put(&cluster.dir, "page.sh", 0, buf_bytes(&script));
    buf_free(&script);
    snprintf(line, sizeof(line), "exec timeout 60 bash '%s/page.sh' 2>&1", cluster.dir.path);
    FILE *output = popen(line, "re");
    cr_assert_not_null(output);
    while (found < ARRAY_COUNT(EXPECTED) && fgets(line, sizeof(line), output) != NULL)
        for (const char *at = line; found < ARRAY_COUNT(EXPECTED); found++) {
            at = strstr(at, EXPECTED[found]);
            if (at == NULL) break;
            at += strlen(EXPECTED[found]);
        }
    cr_expect_eq(found, ARRAY_COUNT(EXPECTED), "%zu: %s", found, line);
    /* Stop the front-end, which ends the event stream and so the script. */
    cr_assert_eq(kill(cluster_pid(&cluster, "chatd", 1), SIGTERM), 0);
    pclose(output);
}

Test(http, a_user_who_has_never_connected_can_list_their_devices)
{
    cr_expect_eq(ask(1, "POST /v1/me.devices", "{}"), 200);
}
