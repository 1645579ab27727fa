/* admin/bench/bench.h -- common code for the benchmarks that use a running cluster: options,
 * connections, memory allocation and timing.
 *
 * Thread: single-threaded. Errors: 0, or an exit code after printing an error. */
#ifndef ADMIN_BENCH_BENCH_H_
#define ADMIN_BENCH_BENCH_H_

#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"

/* The parameters of the workload. Each benchmark's option table sets only the fields that the
 * benchmark uses. */
struct bench_options {
    uint64_t users, rate, inflight, size, seconds, streams, rounds, records, per_chat, batch;
    bool packed, keep, floor;
    const char *fill_for;
    struct front_options front;
};
/* Each macro defines an option whose default is `n`. The allowed ranges are the same in all
 * benchmarks. */
#define BENCH_USERS(n) OPTION_NUMBER(bench_options, users, 2, 10000, "users", n)
#define BENCH_RATE(n) OPTION_NUMBER(bench_options, rate, 1, 1000000, "per second", n)
#define BENCH_INFLIGHT(n) OPTION_NUMBER(bench_options, inflight, 1, 100000, "at once", n)
#define BENCH_SIZE(n) OPTION_NUMBER(bench_options, size, 1, PAYLOAD_BYTES_MAX, "bytes", n)
#define BENCH_SECONDS(n) OPTION_NUMBER(bench_options, seconds, 1, 3600, "seconds", n)
#define BENCH_STREAMS(n) OPTION_NUMBER(bench_options, streams, 1, 1000000, "streams", n)
#define BENCH_ROUNDS(n) OPTION_NUMBER(bench_options, rounds, 1, 1000, "rounds", n)
#define BENCH_FRONTS OPTION_GROUP(bench_options, front, FRONT_OPTIONS)
extern const struct command_option BENCH_DEV_CLUSTER[]; /* --dir and --json. */

/* State common to all benchmarks. It must be the first member of a benchmark's own struct. */
struct bench {
    struct cli *cli;
    struct bench_options options;
    struct env *env;
    struct client *client;
    /* The simulated WebSocket users. A benchmark that has none uses only crowd.errors. */
    struct crowd crowd;
    struct cpu cpu;
    uint64_t begin_us, until_us; /* Set by bench_start. */
    bool done;                   /* Set this to make bench_wait return. */
};

struct benchmark {
    size_t bytes; /* The size of the benchmark's state. */
    /* Runs the benchmark. It must stop its timers before it returns. */
    int (*run)(struct bench *bench);
    /* Called when a simulated user receives a message or loses their connection. Both are NULL if
     * the benchmark has no WebSocket users. */
    void (*told)(struct crowd_user *user, struct slice line);
    void (*lost)(struct crowd_user *user, int err, int code);
};
/* Connect to the cluster, call benchmark.run with zeroed state, and disconnect. */
int bench_main(struct cli *cli, struct benchmark benchmark);

/* Allocate zeroed memory or format text. The result is valid until all connections close. */
void *bench_alloc(struct bench *bench, size_t bytes);
#define BENCH_TEXT(bench, ...) (const char *)task_format((bench)->cli->link->task, __VA_ARGS__).data

/* Start the timer for --seconds, and start measuring CPU time. */
void bench_start(struct bench *bench);
/* Run the loop until `done` is set, then clear it. Returns false after a timeout of `ms`. */
bool bench_wait(struct bench *bench, uint64_t ms);
double bench_stop(struct bench *bench); /* Returns the seconds since bench_start. */

static inline uint64_t bench_now_us(const struct bench *bench)
{
    return env_now_us(bench->env);
}

#endif /* ADMIN_BENCH_BENCH_H_ */
