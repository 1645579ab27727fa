/* admin/bench/fan.c -- parley bench fanout: how fast one group's messages reach all who follow it.
 *
 * Everybody logs in and follows one group. They take turns to write, because one user's budget
 * would limit the rate: first a message at a time, the next when all have the last one; then with
 * OUTSTANDING under way. A delivery counts for the last who gets the message. Beside it, in the
 * same two ways, the same bytes go to as many bare sockets, written by a thread that does nothing
 * else, and read by the same loop: what the machine could do at most. */
#include <stdlib.h>

#include "admin/bench/bench.h"
#include "admin/bench/raw_sockets.h"
#include "chatd/proto/out.h"

enum {
    OUTSTANDING = 8,
    WAYS = 2,
    ENVELOPE_BYTES = 130, /* Of an event, around its text. */
    JOINING_MAX = 100,    /* Users who log in at once. */
    ADD_MAX = 500,        /* Members added by one request. */
    READY_MS = 60 * 1000,
    END_MS = 15 * 1000,
    REQUEST_GROUP = 2,
    REQUEST_ADD = 3,
    REQUEST_OPEN = 4,
    REQUEST_SEND = 10, /* + n */
};

static const unsigned AT_ONCE[WAYS] = {1, OUTSTANDING};

/* What one way of delivering did. */
struct way {
    struct latency latency; /* Until the last one had a message. */
    uint64_t deliveries;
    double per_s;
    struct cpu cpu;
};

/* A message on its way to everybody. */
struct flight {
    uint64_t number, begin_us;
    unsigned arrived_count;
};

struct fan {
    struct bench bench;
    struct crowd_user *users;
    unsigned joined_count, members_count, following_count;
    char group[CHAT_BYTES_MAX + 1];
    bool ready;
    uint64_t first_seq; /* The seq of message number 1. */

    /* One way of delivering, for so many seconds. */
    void (*write)(struct fan *fan, uint64_t number);
    struct flight flights[OUTSTANDING];
    unsigned open_count, open_max;
    uint64_t number; /* Of the last message written. */
    struct way *way;

    struct bare *bare;
    struct bare_reader {
        struct fan *fan;
        uint64_t bytes, count;
    } * readers;
    size_t bare_bytes; /* Of one message. */
    unsigned connected_count;
};

/* ---- messages and their arrivals ---- */

static void write_more(struct fan *fan)
{
    uint64_t now_us = bench_now_us(&fan->bench);
    while (fan->open_count < fan->open_max && now_us < fan->bench.until_us) {
        uint64_t number = ++fan->number;
        fan->flights[number % OUTSTANDING] = (struct flight){number, now_us, 0};
        fan->open_count++;
        fan->write(fan, number);
    }
    fan->bench.done = fan->open_count == 0;
}

/* Somebody got message `number`. */
static void arrived(struct fan *fan, uint64_t number)
{
    struct flight *flight = &fan->flights[number % OUTSTANDING];
    if (flight->number != number) {
        fan->bench.crowd.errors++;
        return;
    }
    if (++flight->arrived_count < fan->bench.options.users) return;
    latency_add(&fan->way->latency, bench_now_us(&fan->bench) - flight->begin_us);
    fan->way->deliveries += fan->bench.options.users;
    fan->open_count--;
    write_more(fan);
}

static void deliver(struct fan *fan, void (*write)(struct fan *, uint64_t), unsigned open_max,
                    struct way *way)
{
    struct bench *bench = &fan->bench;
    fan->write = write;
    fan->open_max = open_max;
    fan->way = way;
    bench_start(bench);
    write_more(fan);
    if (!bench_wait(bench, bench->options.seconds * 1000 + END_MS)) bench->crowd.errors++;
    way->per_s = (double)way->deliveries / bench_stop(bench);
    way->cpu = bench->cpu;
}

static void write_event(struct fan *fan, uint64_t number)
{
    uint64_t users = fan->bench.options.users, turn = number - 1;
    crowd_message(&fan->users[turn % users], REQUEST_SEND + number, fan->group, turn / users + 1,
                  0);
}

/* ---- everybody joins and follows ---- */

static void join_more(struct fan *fan)
{
    if (fan->joined_count == fan->bench.options.users) return;
    unsigned number = fan->joined_count++;
    crowd_join(&fan->bench.crowd, &fan->users[number], number);
}

/* Make the group, add the next members, or have all follow it. */
static void group_go_on(struct fan *fan)
{
    struct buf out = {0};
    if (fan->members_count == fan->bench.options.users) {
        for (unsigned i = 0; i < fan->members_count; i++)
            crowd_follow(&fan->users[i], REQUEST_OPEN, fan->group);
        return;
    }
    if (fan->members_count == 0) {
        crowd_ask(&out, REQUEST_GROUP, "chat.new");
        out_key_string(&out, "key", slice_str(fan->users[0].name));
        out_key_string(&out, "title", slice_str("bench fan"));
        fan->members_count = 1;
    } else {
        crowd_ask(&out, REQUEST_ADD, "chat.add");
        out_key_string(&out, "c", slice_str(fan->group));
        out_key(&out, "users");
        out_array(&out);
        for (unsigned i = 0; i < ADD_MAX && fan->members_count < fan->bench.options.users; i++)
            out_string(&out, slice_str(fan->users[fan->members_count++].name));
        out_array_end(&out);
    }
    crowd_send(&fan->users[0], &out);
}

static void answered(struct fan *fan, uint64_t id, const struct value *ok)
{
    if (ok == NULL) {
        fan->bench.crowd.errors++;
        fan->bench.done = true;
    } else if (id == CROWD_HELLO) {
        join_more(fan);
        if (++fan->connected_count == fan->bench.options.users) group_go_on(fan);
    } else if (id == REQUEST_GROUP) {
        snprintf(fan->group, sizeof(fan->group), "%s",
                 (const char *)value_string(value_member(ok, "c")).data);
        group_go_on(fan);
    } else if (id == REQUEST_ADD) {
        group_go_on(fan);
    } else if (id == REQUEST_OPEN) {
        if (++fan->following_count == fan->bench.options.users) fan->ready = true;
    }
}

/* Events come by the hundred thousand: only their seq is parsed. */
static void told(struct crowd_user *user, struct slice line)
{
    static const char NUMBER[] = "\"s\":";
    struct fan *fan = CONTAINER_OF(user->crowd, struct fan, bench.crowd);
    struct values values;
    if (crowd_line_is(line, "ev") && fan->ready) {
        const char *at = memmem(line.data, line.len, NUMBER, sizeof(NUMBER) - 1);
        uint64_t seq = at == NULL ? 0 : strtoull(at + sizeof(NUMBER) - 1, NULL, 10);
        if (fan->first_seq == 0) fan->first_seq = seq;
        arrived(fan, seq - fan->first_seq + 1);
        return;
    }
    if (crowd_line_is(line, "closed")) fan->bench.crowd.errors++;
    if (!crowd_line_is(line, "i")) return;
    const struct value *said = crowd_read(&fan->bench.crowd, line, &values);
    const struct value *ok = value_member(said, "ok");
    if (ok == NULL && fan->bench.crowd.errors == 0)
        (void)cli_fail(EXIT_FAILED, "%s: refused: %.*s", user->name, (int)line.len,
                       (const char *)line.data);
    answered(fan, (uint64_t)value_integer(value_member(said, "i")), ok);
    values_free(&values);
}

static void lost(struct crowd_user *user, int err, int code)
{
    struct fan *fan = CONTAINER_OF(user->crowd, struct fan, bench.crowd);
    fan->bench.done = true;
    if (fan->following_count < fan->bench.options.users)
        fan->ready = true; /* It will never be complete. */
    crowd_report_lost(user, err, code);
}

/* ---- bare sockets ---- */

static void write_bare(struct fan *fan, uint64_t number)
{
    (void)number;
    bare_say(fan->bare);
}

static void bare_opened(struct env_conn *conn, void *arg)
{
    struct fan *fan = ((struct bare_reader *)arg)->fan;
    (void)conn;
    fan->ready = ++fan->connected_count == fan->bench.options.users;
}

static void bare_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct bare_reader *reader = arg;
    (void)conn;
    reader->bytes += bytes.len;
    while (reader->bytes >= (reader->count + 1) * reader->fan->bare_bytes)
        arrived(reader->fan, ++reader->count);
}

static void bare_closed(struct env_conn *conn, void *arg, int err)
{
    struct fan *fan = ((struct bare_reader *)arg)->fan;
    (void)conn;
    (void)err;
    if (!fan->bench.crowd.closing) fan->bench.crowd.errors++;
}

static void bare_run(struct fan *fan, struct way ways[WAYS])
{
    static const struct env_conn_ops OPS = {
        .opened = bare_opened, .received = bare_received, .closed = bare_closed};
    struct env_address address = {.host = "127.0.0.1"};
    fan->bare_bytes = fan->bench.options.size + ENVELOPE_BYTES;
    struct slice text = {memset(bench_alloc(&fan->bench, fan->bare_bytes), 'x', fan->bare_bytes),
                         fan->bare_bytes};
    fan->bare = bare_open((unsigned)fan->bench.options.users, text, &address.port);
    if (fan->bare == NULL) return;
    fan->number = 0;
    fan->connected_count = 0;
    fan->ready = false;
    fan->readers = bench_alloc(&fan->bench, fan->bench.options.users * sizeof(fan->readers[0]));
    for (unsigned i = 0; i < fan->bench.options.users; i++) {
        fan->readers[i].fan = fan;
        (void)env_connect(fan->bench.env, &address, &OPS, &fan->readers[i]);
    }
    if (cli_run(fan->bench.cli->link, &fan->ready, READY_MS))
        for (unsigned i = 0; i < WAYS; i++)
            deliver(fan, write_bare, AT_ONCE[i], &ways[i]);
    fan->bench.crowd.closing = true;
    bare_close(fan->bare);
}

/* ---- the command ---- */

static int measure(struct bench *bench)
{
    struct fan *fan = CONTAINER_OF(bench, struct fan, bench);
    const struct bench_options *options = &bench->options;
    fan->users = bench_alloc(bench, options->users * sizeof(fan->users[0]));
    for (unsigned i = 0; i < JOINING_MAX; i++)
        join_more(fan);
    (void)cli_run(bench->cli->link, &fan->ready, READY_MS);
    if (fan->following_count < options->users)
        return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " users could log in and follow the group",
                        fan->following_count, options->users);
    struct way *ours = bench_alloc(bench, 2 * WAYS * sizeof(ours[0])), *bare = ours + WAYS;
    for (unsigned i = 0; i < WAYS && fan->open_count == 0; i++)
        deliver(fan, write_event, AT_ONCE[i], &ours[i]);
    if (fan->open_count > 0)
        return cli_fail(EXIT_FAILED, "a message of %" PRIu64 " byte%s did not reach every user",
                        PLURAL(options->size));
    bare_run(fan, bare);
    for (unsigned i = 0; i < WAYS; i++) {
        struct result result = {.what = BENCH_TEXT(bench,
                                                   "fan: deliveries to %" PRIu64
                                                   " users, messages %u at a time, %" PRIu64 " s",
                                                   options->users, AT_ONCE[i], options->seconds),
                                .rate_per_s = ours[i].per_s,
                                .latencies = {{"last", &ours[i].latency}},
                                .done = ours[i].deliveries,
                                .errors = bench->crowd.errors,
                                .verified = ours[i].deliveries,
                                .beside_name = "bare",
                                .beside_per_s = bare[i].per_s};
        result_print(&result, &ours[i].cpu);
    }
    if (bench->crowd.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "not every message reached every user exactly once");
}

static int run(struct cli *cli)
{
    return bench_main(cli, (struct benchmark){sizeof(struct fan), measure, told, lost});
}

static const struct command_option OPTIONS[] = {
    {"users", "U", "Connect U users, who all follow one channel", BENCH_USERS(1000)},
    {"seconds", "S", "Run each of the benchmark's four measurements for S seconds",
     BENCH_SECONDS(10)},
    {"size", "BYTES", "Write messages of BYTES bytes", BENCH_SIZE(100)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_FAN = {
    .name = "bench fanout",
    .summary = "Measure how fast a channel's messages reach all its members",
    .details =
        "The benchmark sends one message at a time, then eight at a time. As a baseline for each "
        "result, it writes the same bytes to raw sockets.",
    .example = "parley bench fanout --dir data --users 2000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
