/* tests/bench/tail_load.c -- simulates one front-end worker's subscriptions for tests/bench/tails.
 *
 *     tail-load PORT NAME COUNT
 *
 * The program writes a record to each of COUNT streams, and subscribes to them. Each simulated user
 * has one user stream and 20 chats, so the program registers a session on every 21st stream. It
 * prints the number of started subscriptions after each change, and runs until it is killed. */
#include <stdio.h>
#include <stdlib.h>

#include "log/env/env_uv.h"
#include "raft/client/client.h"

enum { WRITERS = 500, TAILS_PER_USER = 21, REPORT_MS = 100, NAME_BYTES = 64 };

static struct env *env;
static struct client *client;
static const char *name;
static unsigned long count, next, written, starts, starts_printed;

static struct slice stream_name(char out[NAME_BYTES], unsigned long number)
{
    return (struct slice){out, (size_t)snprintf(out, NAME_BYTES, "c/%.8s%024lx", name, number)};
}

static void started(void *arg, const struct stream_head *head)
{
    (void)arg;
    (void)head;
    starts++;
}

static void write_next(struct client_txn *req);

static void write_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    static const struct tail_handlers handlers = {.started = started};
    char text[NAME_BYTES];
    (void)outcome;
    (void)after_ms;
    if (err != 0) fprintf(stderr, "tail-load: a write failed: %s\n", err_text(err));
    struct slice stream = stream_name(text, written);
    bool user = written++ % TAILS_PER_USER == 0;
    (void)client_tail_open(client, stream, TAIL_ALL, (struct tail_position){0}, user, &handlers,
                           NULL);
    if (user) client_claim(client, stream, slice_str("device"), slice_str("online"));
    write_next(req);
}

static void write_next(struct client_txn *req)
{
    char text[NAME_BYTES];
    if (next == count) return;
    struct txn_record record = {.payload = slice_str("hello")};
    struct txn txn = {.stream = stream_name(text, next++), .records = &record, .records_count = 1};
    *req = (struct client_txn){.txn = &txn, .deadline_ms = 60000, .done = write_done};
    client_txn(client, req);
}

static void report(struct env_timer *timer)
{
    if (starts != starts_printed) printf("%lu\n", starts);
    starts_printed = starts;
    fflush(stdout);
    env_timer_start(env, timer, REPORT_MS);
}

int main(int argc, char **argv)
{
    static struct client_txn writers[WRITERS];
    struct env_address node = {.host = "127.0.0.1"};
    struct env_timer timer;
    struct env_uv *uv;
    CHECK(argc == 4);
    node.port = (uint16_t)strtoul(argv[1], NULL, 10);
    name = argv[2];
    count = strtoul(argv[3], NULL, 10);
    CHECK(env_uv_create(NULL, &uv) == 0);
    env = env_uv_env(uv);
    CHECK(client_create(env, &(struct client_config){&node, 1}, &client) == 0);
    for (unsigned i = 0; i < WRITERS; i++)
        write_next(&writers[i]);
    env_timer_init(&timer, report);
    report(&timer);
    env_uv_run(uv);
    return 0;
}
