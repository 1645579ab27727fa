/* admin/bench/measure.h -- what a benchmark prints: latencies, CPU per process, the disk's own
 * speed.
 *
 * Latencies are counted in buckets of at most 1/64 of their value (as HdrHistogram does), so a
 * percentile is exact to 1.6 %.
 * Thread: one. Units: us. */
#ifndef ADMIN_BENCH_MEASURE_H_
#define ADMIN_BENCH_MEASURE_H_

#include "admin/cli/cli.h"

enum { LATENCY_BUCKETS = 64 * 40 };
enum { BENCH_PROCESSES_MAX = 64 }; /* The load generator's. */

struct latency {
    uint64_t counts[LATENCY_BUCKETS];
    uint64_t count, max_us;
};
void latency_add(struct latency *latency, uint64_t us);
void latency_merge(struct latency *into, const struct latency *other);
uint64_t latency_at(const struct latency *latency, double part); /* 0.99: p99. 0 when empty. */

/* The kernel's counters for a process. Those that cannot be read are 0. */
struct usage {
    double cpu_s, page_faults, disk_bytes;
};

/* What this process, which comes first, and the servers used between cpu_begin and cpu_end. */
struct cpu {
    struct cpu_process {
        char name[16];
        long pid;
        struct usage begin, used;
    } all[NODES_MAX + CLI_FRONTS_MAX + BENCH_PROCESSES_MAX];
    unsigned count;
};
void cpu_begin(const char *dir, struct cpu *cpu);          /* dir: of `parley dev`, or empty. */
void cpu_add(struct cpu *cpu, const char *name, long pid); /* One more, from now on. */
void cpu_end(struct cpu *cpu);                    /* Calling it again extends the period. */
struct usage cpu_of_nodes(const struct cpu *cpu); /* Sums the servers other than front-ends. */

/* Fill `out` with incompressible bytes that depend only on `seed` and `number`. */
void payload_fill(uint64_t seed, uint64_t number, uint8_t *out, size_t bytes);

/* The resident memory of all nodes and of all front-ends. */
struct resident {
    uint64_t logd_bytes, chatd_bytes;
};
struct resident resident_read(const char *dir); /* dir: as above. Without one, all zeroes. */

uint64_t median(uint64_t values[], size_t count); /* Sorts them. */

/* The median of 200 writes of 4 KiB, each with its fdatasync, in dir (or here); 0: not known. The
 * loop stands still meanwhile: not before something is timed. */
uint64_t disk_sync_us(struct env *env, const char *dir);

enum { RESULT_LATENCIES_MAX = 8 };

/* What a log's servers used to write the records, and to read them back. */
struct log_costs {
    struct usage write, read; /* `write` includes the merges that followed the load. */
    double write_s, merges_s, read_s;
    bool still_merging; /* The wait for merges timed out. */
};

struct result {
    const char *what; /* "append: 1024 in flight, 256 bytes, 1024 streams, 10 s". */
    double rate_per_s;
    struct latency_named {
        const char *name; /* NULL after the last. */
        const struct latency *latency;
    } latencies[RESULT_LATENCIES_MAX + 1]; /* The first is the main one. */
    uint64_t done, errors, verified;
    uint64_t sync_us;
    const char *beside_name; /* The same work without Parley; NULL: there is none. */
    double beside_per_s;
    uint64_t users;               /* Memory is reported per user, if `loaded` is known. */
    struct resident idle, loaded; /* Before they connected, and at the end. */
    const struct log_costs *log;  /* Set only by append benchmarks. */
};
void result_print(const struct result *result, const struct cpu *cpu);

#endif /* ADMIN_BENCH_MEASURE_H_ */
