/* tests/chatd/rpc/unknown_test.c -- a front-end that does not know the cluster yet, and requests
 * with fields that it does not know. The tests run in virtual time. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/operations.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/browser.h"

static struct cluster cluster;
static struct browser browser = {.cluster = &cluster};
static struct talker talker;
static char *namespace, *user; /* Tokens. */
static unsigned early_uses;    /* How often the cluster's id was used before the map. */

uint64_t __real_client_cluster(const struct client *client);
uint64_t __wrap_client_cluster(const struct client *client);
uint64_t __wrap_client_cluster(const struct client *client)
{
    early_uses += client_partitions(client) == 0;
    return __real_client_cluster(client);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    namespace = namespace_token(&cluster, "create shop");
    user = cluster_token(&cluster, "alice");
}

static void tear_down(void)
{
    browser_close(&browser);
    free(namespace);
    free(user);
    cluster_tear_down(&cluster);
}
TestSuite(unknown, .init = set_up, .fini = tear_down, .timeout = 240);

static void restart_without_node(void)
{
    cluster_kill(&cluster, "logd", 1, SIGKILL);
    restart_front(&cluster, 1, "");
}

static int request(const char *token, const char *op, const char *body)
{
    char header[1024];
    snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n", token);
    return post_with(&browser, 1, op, header, body);
}

/* ---- an unknown cluster ---- */

/* The requests take minutes together, so the background jobs would also have their turn. */
Test(unknown, every_request_is_retryable_until_the_map_arrives)
{
    size_t count;
    const struct op_row *rows = op_rows(&count), *row;
    restart_without_node();
    for (row = rows; row < rows + count; row++) {
        if (row->flags & OP_WEBSOCKET) continue;
        int status = request(row->flags & OP_NAMESPACE ? namespace : user, row->name, row->example);
        cr_expect_eq(status, 503, "%s: %d", row->name, status);
    }
    for (size_t i = 0; (row = route_row(i)) != NULL; i++) {
        if (row->fields == NULL) continue;
        int status = post(&browser, 1, row->name + strlen("/v1/"), "{}");
        cr_expect_eq(status, strcmp(row->name, "/v1/ways") == 0 ? 200 : 503, "%s", row->name);
    }
    cr_expect_eq(http_get(cluster_front(&cluster, 1), "/v1/connection", NULL), 200);
    cr_expect_eq(early_uses, 0);
}

Test(unknown, requests_wait_for_the_map)
{
    struct ws http;
    struct buf text = {0};
    restart_without_node();
    ws_connect(&http, cluster_front(&cluster, 1));
    put_post(&text, "factor/enable", "", "{\"secret\":\"A\",\"otp\":\"1\"}");
    ws_write(&http, buf_bytes(&text));
    ws_open(&talker.ws, cluster_front(&cluster, 1));
    chat_hello(&talker.ws, 1, namespace, "app", "");
    cluster_advance(500);
    cluster_restart_logd(&cluster, 1);
    buf_free(&text);
    cr_expect_eq(http_answer(&http, &text), 401, "it needs a login, and no upgrade");
    expect_ok(&talker, 1);
    buf_free(&text);
    ws_close(&http);
    ws_close(&talker.ws);
}

/* Connect, and return the response to hello. */
static json_t *hello(void)
{
    ws_open(&talker.ws, cluster_front(&cluster, 1));
    chat_hello(&talker.ws, 1, user, "phone", "");
    return answer(&talker, 1);
}

Test(unknown, an_early_connection_gets_all_features)
{
    restart_front(&cluster, 1, "");
    json_t *usual = hello();
    ws_close(&talker.ws);
    restart_without_node();
    json_t *early = hello();
    cr_expect(json_equal(json_object_get(json_object_get(usual, "ok"), "feat"),
                         json_object_get(json_object_get(early, "ok"), "feat")));
    cluster_restart_logd(&cluster, 1);
    cluster_advance(5000);
    say(&talker, "{\"i\":2,\"me.get\":{}}");
    expect_ok(&talker, 2);
    json_decref(usual);
    json_decref(early);
    ws_close(&talker.ws);
}

/* ---- unknown fields ---- */

static void expect_refused(int status, const char *name)
{
    char *text = json_dumps(browser.body, 0);
    cr_expect(status == 422 && strstr(text, "expected is not a field") != NULL, "%s: %s", name,
              text);
    free(text);
}

Test(unknown, every_write_refuses_an_unknown_field)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (const struct op_row *row = rows; row < rows + count; row++) {
        char body[4096];
        if (row->flags & OP_WEBSOCKET || row->guards & GUARD_READ_ONLY) continue;
        snprintf(body, sizeof(body), "{\"expected\":0%s%s", row->example[1] == '}' ? "" : ",",
                 row->example + 1);
        expect_refused(request(row->flags & OP_NAMESPACE ? namespace : user, row->name, body),
                       row->name);
    }
    expect_refused(post(&browser, 1, "login", "{\"expected\":0}"), "login");
    cr_assert_eq(request(namespace, "stream.list", "{}"), 200);
    cr_expect_eq(json_array_size(json_object_get(browser.body, "streams")), 0);
}

Test(unknown, a_write_accepts_common_fields_nulls_and_any_body)
{
    cr_expect_eq(request(user, "send",
                         "{\"c\":\"d/alice/alice\",\"key\":\"k\",\"k\":\"msg\",\"b\":{\"mine\":1},"
                         "\"must\":[\"key\"],\"if_epoch\":1,\"later\":null}"),
                 200);
}

Test(unknown, every_stream_read_names_the_fields_that_it_ignored)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (const struct op_row *row = rows; row < rows + count; row++) {
        char body[1024];
        if (strcmp(row->name, "stream.append") == 0) /* The reads need its records. */
            cr_assert_eq(request(namespace, row->name, row->example), 200);
        if (!op_names_ignored(row)) continue;
        snprintf(body, sizeof(body), "{\"expected\":0,\"if_epoch\":1,\"must\":[]%s%s",
                 row->example[1] == '}' ? "" : ",", row->example + 1);
        cr_assert_eq(request(namespace, row->name, body), 200, "%s", row->name);
        json_t *names = json_object_get(browser.body, "ignored");
        cr_assert_eq(json_array_size(names), 1, "%s", row->name);
        cr_expect_str_eq(json_string_value(json_array_get(names, 0)), "expected");
    }
    cr_assert_eq(request(namespace, "stream.list", "{}"), 200);
    cr_expect_null(json_object_get(browser.body, "ignored"));
}

Test(unknown, the_list_of_ignored_fields_is_bounded)
{
    struct buf body = {0};
    for (unsigned i = 0; i < 20; i++)
        buf_printf(&body, "%c\"%063u\u00e9\":0", i == 0 ? '{' : ',', i);
    buf_put(&body, "}", 2);
    cr_assert_eq(request(namespace, "stream.list", (const char *)body.data), 200);
    json_t *names = json_object_get(browser.body, "ignored");
    cr_expect_eq(json_array_size(names), 16);
    cr_expect_eq(json_string_length(json_array_get(names, 0)), 63, "no character is split");
    buf_free(&body);
}
