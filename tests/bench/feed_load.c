/* tests/bench/feed_load.c -- measures feed throughput for tests/bench/throughput.py.
 *
 *     feed-load HOST PORT COUNT
 *
 * The program writes a message to each of COUNT streams of one partition, and opens a feed on that
 * partition. It prints how many streams per second the feed delivers. Timing starts when the feed
 * acquires its lease. */
#include <stdio.h>
#include <stdlib.h>

#include "log/env/env_uv.h"
#include "raft/client/client.h"

enum { PART = 1, PAYLOAD_BYTES = 256, READY_MS = 30000 };

static struct env *env;
static struct client *client;
static struct client_feed *feed;
static unsigned long count, written, given;
static uint64_t since_us;

static void on_held(void *arg, bool held)
{
    (void)arg;
    CHECK(held);
    since_us = env_now_us(env);
}

static bool is_wanted(void *arg, struct slice stream, const struct stream_head *head)
{
    (void)arg, (void)head;
    return stream.len > 5 && memcmp(stream.data, "feed/", 5) == 0;
}

static void on_record(void *arg, struct slice stream, const struct record_view *record)
{
    (void)arg, (void)stream, (void)record;
    if (++given < count) return;
    printf("%.0f\n", (double)count * 1e6 / (double)(env_now_us(env) - since_us));
    exit(0);
}

static void on_batch(void *arg)
{
    (void)arg;
    client_feed_done(feed);
}

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    static const struct feed_handlers HANDLERS = {
        .held = on_held, .wanted = is_wanted, .record = on_record, .batch = on_batch};
    (void)after_ms;
    CHECK(err == 0 && outcome->status == 0);
    free(req);
    if (++written == count)
        feed = client_feed_open(client, slice_str("bench"), PART, &HANDLERS, NULL);
}

static void ready(void *arg, int err)
{
    static const char PAYLOAD[PAYLOAD_BYTES];
    (void)arg;
    CHECK(err == 0);
    for (unsigned long number = 0, sent = 0; sent < count; number++) {
        char name[32];
        snprintf(name, sizeof(name), "feed/%lu", number);
        if (client_partition_of(client, slice_str(name)) != PART) continue;
        struct txn_record record = {.payload = {PAYLOAD, sizeof(PAYLOAD)}};
        struct txn txn = {.stream = slice_str(name), .records = &record, .records_count = 1};
        struct client_txn *req = mem_alloc(sizeof(*req));
        *req = (struct client_txn){.txn = &txn, .done = write_done};
        client_txn(client, req);
        sent++;
    }
}

int main(int argc, char **argv)
{
    struct env_address node = {0};
    struct env_uv *uv;
    CHECK(argc == 4);
    snprintf(node.host, sizeof(node.host), "%s", argv[1]);
    node.port = (uint16_t)strtoul(argv[2], NULL, 10);
    count = strtoul(argv[3], NULL, 10);
    CHECK(env_uv_create(NULL, &uv) == 0);
    env = env_uv_env(uv);
    CHECK(client_create(env, &(struct client_config){&node, 1}, &client) == 0);
    client_when_ready(client, READY_MS, ready, NULL);
    env_uv_run(uv);
    return 1;
}
