/* tests/chatd/streams/namespaces_test.c -- the tokens of a namespace, and the monitoring of its
 * quota and consumers.
 *
 * The tests run in virtual time. Single quotes in the JSON here become double quotes. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/health/job.h"
#include "chatd/streams/namespace.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/browser.h"

enum { MINUTE = 60 * 1000, TOKEN_BYTES = 128 };

static struct cluster cluster;
static char shop[TOKEN_BYTES];
static char *printed;         /* The output of the last command. */
static struct worker *newest; /* The first worker of the front-end that started last. */
static unsigned queries;      /* All queries for application streams and their catalogs. */

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(client_query) __real_client_query, __wrap_client_query;
__typeof__(worker_create) __real_worker_create, __wrap_worker_create;

void __wrap_client_query(struct client *client, struct client_query *request)
{
    queries += slice_starts(request->query.stream, APP_STREAM);
    __real_client_query(client, request);
}

int __wrap_worker_create(const struct front *front,
                         void (*line)(struct session *session, struct slice line),
                         worker_request_cb request, const struct job *const jobs[],
                         unsigned jobs_count, struct worker **out)
{
    int err = __real_worker_create(front, line, request, jobs, jobs_count, out);
    if (err == 0 && jobs != NULL) newest = *out;
    return err;
}
// NOLINTEND(bugprone-reserved-identifier)

#define PARLEY(code, ...)                                                                   \
    do {                                                                                    \
        free(printed);                                                                      \
        cr_assert_eq(cluster_parley(&cluster, &printed, __VA_ARGS__), code, "%s", printed); \
    } while (0)
#define SHOWS(text) cr_assert(strstr(printed, text), "%s", printed)
#define OMITS(text) cr_assert_not(strstr(printed, text), "%s", printed)

static void issue(char out[TOKEN_BYTES], const char *args)
{
    char *token = namespace_token(&cluster, args);
    snprintf(out, TOKEN_BYTES, "%s", token);
    free(token);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    issue(shop, "create shop");
}

static void tear_down(void)
{
    free(printed);
    cluster_tear_down(&cluster);
}
TestSuite(namespaces, .init = set_up, .fini = tear_down, .timeout = 600);

static void send_request(struct ws *http, const char *token, const char *op, const char *fields)
{
    char header[256], path[64], body[512];
    struct buf request = {0};
    snprintf(header, sizeof(header), "Authorization: Bearer %s\r\n", token);
    snprintf(path, sizeof(path), "stream.%s", op);
    snprintf(body, sizeof(body), "{%s}", fields);
    for (char *at = body; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    put_post(&request, path, header, body);
    ws_connect(http, cluster_front(&cluster, 2));
    ws_write(http, buf_bytes(&request));
    buf_free(&request);
}

static int status_of(const char *token, const char *op, const char *fields)
{
    struct ws http;
    send_request(&http, token, op, fields);
    return http_answer(&http, NULL);
}
#define DO(op, fields) cr_assert_eq(status_of(shop, op, fields), 200)
#define APPEND "'stream':'s','records':['a','b','c']"

/* ---- tokens ---- */

Test(namespaces, revoking_a_token_closes_only_its_own_connections)
{
    char tokens[3][TOKEN_BYTES];
    struct talker sockets[3];
    struct ws follows[3];
    for (size_t i = 0; i < 3; i++) {
        issue(tokens[i], i == 0 ? "rotate shop" : "add-token shop");
        connect_with(&sockets[i], &cluster, tokens[i], 1);
        send_request(&follows[i], tokens[i], "follow", "'stream':'s'");
    }
    for (size_t i = 0; i < 3; i++) {
        cr_assert_not(ws_waits(&follows[i], 100) || ws_waits(&sockets[i].ws, 100));
        cr_assert_eq(status_of(tokens[i], "list", ""), 200);
        PARLEY(0, "namespace revoke shop %s", tokens[i]);
        cr_expect_eq(http_answer(&follows[i], NULL), 401);
        cr_expect_eq(ws_close_code(&sockets[i].ws), CLOSE_TOKEN);
        cr_expect_eq(status_of(tokens[i], "list", ""), 401);
        ws_close(&sockets[i].ws);
    }
    PARLEY(1, "namespace revoke shop %s", tokens[0]);
}

Test(namespaces, a_front_end_that_missed_a_revocation_notices_the_reused_slot)
{
    char old[TOKEN_BYTES], fresh[TOKEN_BYTES];
    struct talker socket;
    issue(old, "add-token shop");
    connect_with(&socket, &cluster, old, 1);
    cluster_hold_link(&cluster, 1);
    PARLEY(0, "namespace revoke shop %s", old);
    issue(fresh, "add-token shop --read-only");
    cluster_release_link(&cluster, 1);
    cr_expect_eq(ws_close_code(&socket.ws), CLOSE_TOKEN);
    ws_close(&socket.ws);
}

Test(namespaces, tokens_are_bounded_and_audited_and_a_rotation_leaves_only_one)
{
    char added[TOKEN_BYTES];
    for (int i = 0; i < NAMESPACE_ADDED_TOKENS_MAX; i++)
        issue(added, "add-token shop --read-only --label reports");
    PARLEY(1, "namespace add-token shop");
    PARLEY(0, "namespace revoke shop %s", added);
    PARLEY(0, "audit");
    SHOWS("added a token");
    SHOWS("revoked a token");
    SHOWS("read-only reports");
    OMITS(strchr(added, '.'));
    issue(added, "add-token shop");
    cr_expect_eq(status_of(added, "append", APPEND), 200);
    issue(shop, "rotate shop");
    cr_expect_eq(status_of(added, "list", ""), 401);
    issue(added, "add-token shop");
    PARLEY(0, "namespace remove shop --yes");
    cr_expect_eq(status_of(added, "list", ""), 401);
    PARLEY(1, "namespace add-token shop");
}

Test(namespaces, a_read_only_token_can_only_read_and_advance_consumers)
{
    char reader[TOKEN_BYTES];
    issue(reader, "add-token shop --read-only");
    DO("append", APPEND);
    cr_expect_eq(status_of(reader, "read", "'stream':'s'"), 200);
    cr_expect_eq(status_of(reader, "append", APPEND), 403);
    cr_expect_eq(status_of(reader, "retention", "'stream':'s','trim':2"), 403);
    cr_expect_eq(status_of(reader, "commit", "'stream':'s','consumer':'c','seq':2"), 200);
    cr_expect_eq(status_of(reader, "commit", "'stream':'s','consumer':'c','seq':1,'reset':true"),
                 403);
    cr_expect_eq(status_of(reader, "commit", "'stream':'s','consumer':'c','remove':true"), 403);
    cr_expect_eq(status_of(reader, "delete", "'stream':'s'"), 403);
    cr_expect_eq(status_of(reader, "feed", ""), 200);
    cr_expect_eq(status_of(reader, "consume", "'consumer':'all','instance':'a'"), 200);
    cr_expect_eq(status_of(reader, "reset", "'consumer':'all','position':'end'"), 403);
}

/* ---- removal ---- */

Test(namespaces, removal_frees_producers_even_if_an_earlier_removal_left_them)
{
    struct txn_record record = {.payload = slice_str("a"), .flags = RECORD_COUNTED};
    struct txn append = {.stream = slice_str("app/shop/s"),
                         .producer = slice_str("p"),
                         .n = 1,
                         .records = &record,
                         .records_count = 1};
    DO("append", APPEND);
    for (int removals = 0; removals < 3; removals++) {
        put_txn(&cluster, append);
        struct buf rows = read_rows(&cluster, query_records(append.stream, 0, 1));
        cr_expect_gt(rows.len, 0, "the producer is still known after %d removals", removals);
        buf_free(&rows);
        put_txn(&cluster, (struct txn){.stream = append.stream, .trim = INT64_MAX});
        PARLEY(0, "namespace remove shop --yes");
    }
}

/* ---- monitoring ---- */

/* Return the value of a metric for the namespace `shop`, or -1 if it is absent. */
static long metric(const char *name)
{
    char series[128];
    struct buf text = {0};
    snprintf(series, sizeof(series), "\nchatd_%s{ns=\"shop\"} ", name);
    health_job_metrics(newest, &text);
    buf_u8(&text, '\0');
    const char *found = strstr((const char *)text.data, series);
    long value = found != NULL ? strtol(found + strlen(series), NULL, 10) : -1;
    buf_free(&text);
    return value;
}

static void status_after(int minutes)
{
    cluster_advance(minutes * MINUTE);
    PARLEY(0, "status");
}

Test(namespaces, the_cluster_is_unhealthy_exactly_while_a_namespace_refuses_appends)
{
    DO("append", APPEND);
    status_after(1);
    OMITS("namespace");
    long used = metric("namespace_used_bytes");
    cr_expect_eq(metric("namespace_quota_bytes"), 1 << 30);
    PARLEY(0, "namespace set shop --quota %ld", used + 1);
    PARLEY(0, "status");
    SHOWS("warning: namespace shop uses 99%");
    PARLEY(0, "namespace set shop --quota %ld", used);
    cr_assert_eq(status_of(shop, "append", APPEND), 429);
    PARLEY(10, "status");
    SHOWS("error: namespace shop is full");

    /* Like retention, this frees space without any request to a front-end. */
    cluster_advance(MINUTE);
    put_txn(&cluster, (struct txn){.stream = slice_str("app/shop/s"), .trim = 4});
    status_after(1);
    OMITS("namespace");
    PARLEY(0, "namespace set shop --quota 1");
    PARLEY(0, "namespace remove shop --yes");
    status_after(1);
    cr_expect_eq(metric("namespace_used_bytes"), -1);
}

Test(namespaces, every_full_namespace_is_counted_but_only_ten_are_named)
{
    for (int i = 0; i < 70; i++) {
        char key[32], catalog[32];
        snprintf(key, sizeof(key), NAMESPACE_QUOTA "n%02d", i);
        snprintf(catalog, sizeof(catalog), APP_STREAM "n%02d", i);
        put_attribute(&cluster, NAMESPACES_STREAM,
                      (struct txn_set){.key = slice_str(key), .value = slice_str("9")});
        put_attribute(&cluster, catalog,
                      (struct txn_set){.key = slice_str(CATALOG_USED), .value = slice_str("9")});
    }
    PARLEY(10, "status");
    SHOWS("n09 is full");
    OMITS("n10 is full");
    SHOWS("70 namespaces");
}

Test(namespaces, lag_is_the_age_of_the_oldest_unprocessed_record)
{
    DO("append", APPEND);
    DO("commit", "'stream':'s','consumer':'idle','seq':3");
    DO("commit", "'stream':'s','consumer':'mailer','seq':1");
    status_after(2);
    OMITS("consumer");
    cr_expect_eq(metric("consumer_lag_records"), 2);
    PARLEY(0, "namespace set shop --lag-warning 2m");
    DO("append", APPEND);
    status_after(1);
    SHOWS("warning: consumer mailer of shop/s is 2 minutes behind");
    cr_expect_eq(metric("consumer_lag_seconds") / 60, 1, "the metric is one check behind");
    PARLEY(0, "namespace set shop --lag-warning never");
    status_after(0);
    OMITS("consumer");
    PARLEY(0, "namespace set shop --lag-warning 2m");
    DO("commit", "'stream':'s','consumer':'mailer','seq':3");
    status_after(1);
    OMITS("consumer");
}

Test(namespaces, a_consumer_of_a_prefix_lags_only_behind_its_own_streams)
{
    PARLEY(0, "namespace set shop --lag-warning 1s");
    DO("reset", "'consumer':'billing','prefix':'orders/','position':'start'");
    DO("append", APPEND);
    status_after(2);
    cr_expect_eq(metric("consumer_lag_seconds"), 0);
    DO("append", "'stream':'orders/1','records':['a']");
    status_after(2);
    SHOWS("consumer billing of shop is");
    cr_expect_eq(metric("consumer_lag_records"), 1);

    PARLEY(0, "namespace remove shop --yes");
    struct buf rows =
        read_rows(&cluster, query_attributes(slice_str("consumers/shop"), slice_str(""), 99));
    cr_expect_null(memmem(rows.data, rows.len, "billing", strlen("billing")));
    buf_free(&rows);
}

Test(namespaces, short_retention_does_not_hide_a_stopped_consumer)
{
    DO("append", APPEND);
    DO("commit", "'stream':'s','consumer':'mailer','seq':1");
    DO("retention", "'stream':'s','trim':3");
    status_after(1);
    OMITS("consumer"); /* It may have processed the record, and be about to commit. */
    DO("commit", "'stream':'s','consumer':'mailer','seq':2");
    status_after(2);
    OMITS("consumer");
    DO("retention", "'stream':'s','trim':4");
    status_after(2);
    SHOWS("consumer mailer of shop/s has missed records");

    DO("reset", "'consumer':'billing','prefix':'','position':'end'");
    DO("append", APPEND);
    DO("delete", "'stream':'s'");
    status_after(2);
    SHOWS("consumer billing of shop has missed records");
}

/* Add empty streams to the catalog, whose names sort before "s". */
static void add_streams(int count)
{
    enum { BATCH = 200 };
    for (int done = 0; done < count; done += BATCH) {
        char keys[BATCH][24];
        struct txn_set sets[BATCH];
        for (int i = 0; i < BATCH; i++) {
            snprintf(keys[i], sizeof(keys[i]), CATALOG_ENTRY "a%d", done + i);
            sets[i] = (struct txn_set){.key = slice_str(keys[i]), .value = slice_str("")};
        }
        put_txn(&cluster,
                (struct txn){.stream = slice_str("app/shop"), .sets = sets, .sets_count = BATCH});
    }
}

Test(namespaces, a_large_namespace_is_scanned_in_parts_and_its_warning_survives_restarts)
{
    add_streams(9000);
    PARLEY(0, "namespace set shop --lag-warning 1s");
    DO("append", APPEND);
    DO("commit", "'stream':'s','consumer':'mailer','seq':1");
    for (int minute = 0; minute < 4; minute++) {
        queries = 0;
        status_after(1);
        cr_expect_lt(queries, 8500);
        if (minute >= 2) SHOWS("consumer mailer");
    }
    for (unsigned front = 1; front <= 2; front++) {
        cluster_kill(&cluster, "chatd", front, SIGTERM);
        status_after(2); /* A new scan would need three minutes. */
        SHOWS("consumer mailer");
        cluster_restart_chatd(&cluster, front);
        cluster_advance(MINUTE);
    }
}
