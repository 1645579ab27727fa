/* admin/bench/append.c -- parley bench append: durable appends and catch-up reads through the
 * client library.
 *
 * Each of `inflight` writers has its own streams, and appends one batch after another. A record
 * counts once it is acknowledged. The benchmark then waits for the nodes' merges, reads every
 * stream back, and trims it. Each record must be the one that was acknowledged at its position. */

#include "admin/bench/bench.h"
#include "admin/bench/floor.h"
#include "admin/bench/free_space.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"

enum {
    NAME_BYTES = 48,
    END_MS = 30000, /* How long to wait for the last responses. */
    BENCH_KIND = 1,
    BATCH_MAX = 2000,
    BATCH_BYTES_MAX = 240000, /* Leaves room in a transaction for the records' headers. */

    READERS = 16,
    PAGE_RECORDS = 2048,
    PAGE_BYTES = 1024 * 1024,

    /* Write at most a quarter of the free space, because the log and merges make copies. */
    FREE_SPACE_SHARE = 4,
    RECORD_OVERHEAD_BYTES = 100, /* A stored record's key, salt and hash, roughly. */

    /* Merges have ended when the nodes write less than QUIET_BYTES in QUIET_MS. */
    QUIET_BYTES = 512 * 1024,
    QUIET_MS = 1000,
    POLL_MS = 100,
    MERGES_MS = 10000, /* Wait for this long at most, plus twice the duration of the load. */
};

struct stream {
    char name[NAME_BYTES];
    uint64_t seed;  /* Determines the payloads, so that verifying them needs no copy. */
    uint64_t acked; /* Records 1 .. acked of this stream are acknowledged. */
};

struct writer {
    struct client_txn request;
    struct appending *load;
    struct stream *stream; /* Where the append under way goes. */
    unsigned next_stream;
    uint64_t begin_us;
};

struct appending {
    struct bench bench;
    struct stream *streams;
    struct writer *writers;
    struct txn_record *records; /* One batch. Writers share it, because the client copies it. */
    uint8_t *payloads;
    unsigned open_count;
    uint64_t sent, space_limit; /* In records. */
    bool interrupted;
    struct latency latency;
    struct log_costs costs;
    uint64_t errors, verified, wrong;
    int last_err; /* The last error of an append, or 0. */
};

/* ---- writing ---- */

static void writer_go(struct writer *writer);

static void append_done(struct client_txn *request, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct writer *writer = CONTAINER_OF(request, struct writer, request);
    struct appending *load = writer->load;
    uint64_t batch = load->bench.options.batch;
    (void)after_ms;
    if (err == 0 && outcome->status == 0 && outcome->last == writer->stream->acked + batch) {
        writer->stream->acked += batch;
        latency_add(&load->latency, bench_now_us(&load->bench) - writer->begin_us);
    } else {
        load->sent -= batch;
        load->errors++;
        if (err != 0) load->last_err = err;
    }
    writer_go(writer);
}

static void writer_go(struct writer *writer)
{
    struct appending *load = writer->load;
    const struct bench_options *options = &load->bench.options;
    writer->begin_us = bench_now_us(&load->bench);
    if (writer->begin_us >= load->bench.until_us || load->sent >= options->records ||
        load->sent >= load->space_limit || load->interrupted) {
        load->bench.done = --load->open_count == 0;
        return;
    }
    struct stream *stream = writer->stream = &load->streams[writer->next_stream];
    writer->next_stream += (unsigned)options->inflight;
    if (writer->next_stream >= options->streams)
        writer->next_stream = (unsigned)(writer - load->writers);
    for (uint64_t i = 0; i < options->batch; i++)
        payload_fill(stream->seed, stream->acked + 1 + i, load->payloads + i * options->size,
                     options->size);
    struct txn_check not_removed = {.kind = TXN_IF_ABSENT, .key = slice_str(APP_REMOVED)};
    struct txn txn = {.stream = slice_str(stream->name),
                      .producer = slice_str("bench/append"),
                      .n = stream->acked / options->batch + 1,
                      .records = load->records,
                      .records_count = (unsigned)options->batch};
    if (options->packed) { /* Give the nodes the same work as app_append_txn does. */
        txn.packed = txn.keep_digest = true;
        txn.checks = &not_removed;
        txn.checks_count = 1;
    }
    load->sent += options->batch;
    writer->request = (struct client_txn){.txn = &txn, .done = append_done};
    client_txn(load->bench.client, &writer->request);
}

static void write_records(struct appending *load)
{
    struct bench *bench = &load->bench;
    uint64_t free_bytes = free_space_per_node(bench->cli->link->task);
    if (free_bytes == UINT64_MAX)
        fprintf(stderr, "warning: no node reported its free space, so the disks may fill up\n");
    load->space_limit =
        free_bytes / FREE_SPACE_SHARE / (bench->options.size + RECORD_OVERHEAD_BYTES);
    bench_start(bench);
    for (unsigned i = 0; i < bench->options.inflight; i++)
        writer_go(&load->writers[i]);
    if (!bench_wait(bench, bench->options.seconds * 1000 + END_MS))
        load->errors += load->open_count;
    load->costs.write_s = bench_stop(bench);
    if (load->sent >= load->space_limit)
        fprintf(stderr, "warning: stopped after %.1f s, because a node had only %s of free space\n",
                load->costs.write_s, SIZE_TEXT(free_bytes));
}

/* Watch the nodes' disk writes, which works with every version. It needs --dir. */
static void await_merges(struct appending *load)
{
    struct log_costs *costs = &load->costs;
    struct cpu cpu = load->bench.cpu;
    costs->write = cpu_of_nodes(&cpu);
    if (costs->write.disk_bytes == 0) return;
    uint64_t begin_ms = env_now_ms(load->bench.env), busy_ms = 0, waited_ms = 0;
    while (waited_ms - busy_ms < QUIET_MS && !costs->still_merging && !load->interrupted) {
        cli_sleep(load->bench.cli->link, POLL_MS);
        waited_ms = env_now_ms(load->bench.env) - begin_ms;
        cpu_end(&cpu);
        struct usage now = cpu_of_nodes(&cpu);
        if (now.disk_bytes - costs->write.disk_bytes < QUIET_BYTES) continue;
        busy_ms = waited_ms;
        costs->write = now;
        costs->still_merging = (double)busy_ms > MERGES_MS + 2000 * costs->write_s;
    }
    costs->merges_s = (double)busy_ms / 1000;
}

/* ---- reading and trimming ---- */

/* A pass over the streams that have records, READERS at a time. It stops at the first error. */
struct pass {
    struct appending *load;
    int (*visit)(struct appending *load, struct task *task, const struct stream *stream);
    uint64_t next;
    int err;
};

static void pass_task(struct task *task, void *arg)
{
    struct pass *pass = arg;
    struct appending *load = pass->load;
    const struct task_block *mark = task_mark(task);
    while (pass->err == 0 && pass->next < load->bench.options.streams) {
        const struct stream *stream = &load->streams[pass->next++];
        int err = stream->acked == 0 ? 0 : pass->visit(load, task, stream);
        if (err != 0) pass->err = err;
        task_free_since(task, mark);
    }
    task_wake(load->bench.cli->link->task, pass->err);
}

static int pass_run(struct pass pass)
{
    struct cli_link *link = pass.load->bench.cli->link;
    for (unsigned i = 0; i < READERS; i++)
        task_start(task_create(&link->scheduler), pass_task, &pass);
    return task_wait_all(link->task, READERS);
}

static int verify(struct appending *load, struct task *task, const struct stream *stream)
{
    const struct bench_options *options = &load->bench.options;
    struct store_query query = query_records(slice_str(stream->name), 1, PAGE_RECORDS);
    query.limit_bytes = PAGE_BYTES;
    struct db_scan *scan = db_scan(task, query);
    struct record_view record;
    for (seq_t seq = 1; !load->interrupted && db_next_record(scan, &record); seq++) {
        payload_fill(stream->seed, seq, load->payloads, options->size);
        bool good = record.seq == seq && record.n == (seq - 1) / options->batch + 1 &&
                    slice_equal(record.payload, (struct slice){load->payloads, options->size});
        load->wrong += !good;
        load->verified += good && seq <= stream->acked;
    }
    return scan->err;
}

static int catch_up(struct appending *load)
{
    struct cpu cpu;
    cpu_begin(load->bench.cli->dir, &cpu);
    uint64_t begin_us = bench_now_us(&load->bench);
    int err = pass_run((struct pass){load, .visit = verify});
    load->costs.read_s = (double)(bench_now_us(&load->bench) - begin_us) / 1e6;
    cpu_end(&cpu);
    load->costs.read = cpu_of_nodes(&cpu);
    return err;
}

static int trim(struct appending *load, struct task *task, const struct stream *stream)
{
    struct db_txn *txn = db_txn(task, slice_str(stream->name));
    /* An append whose outcome is unknown may have added another batch. */
    txn->txn.trim = stream->acked + load->bench.options.batch + 1;
    return sync_commit(txn);
}

static void clean_up(struct appending *load)
{
    const struct bench_options *options = &load->bench.options;
    if (options->keep || load->latency.count == 0) return;
    const char *size = SIZE_TEXT(load->latency.count * options->batch * options->size);
    int err = pass_run((struct pass){load, .visit = trim});
    if (err == 0)
        output_text("cleanup   trimmed %s; the nodes free the space within a day\n", size);
    else
        fprintf(stderr, "warning: cannot trim %s of records in %s and the following streams: %s\n",
                size, load->streams[0].name, err_text(err));
}

/* ---- the command ---- */

static void interrupt(void *arg)
{
    ((struct appending *)arg)->interrupted = true;
}

static void prepare(struct appending *load)
{
    struct bench_options *options = &load->bench.options;
    uint64_t run = env_random(load->bench.env);
    if (options->streams < options->inflight) options->streams = options->inflight;
    load->streams = bench_alloc(&load->bench, options->streams * sizeof(load->streams[0]));
    load->writers = bench_alloc(&load->bench, options->inflight * sizeof(load->writers[0]));
    load->records = bench_alloc(&load->bench, options->batch * sizeof(load->records[0]));
    load->payloads = bench_alloc(&load->bench, options->batch * options->size);
    load->open_count = (unsigned)options->inflight;
    for (unsigned i = 0; i < options->streams; i++) {
        snprintf(load->streams[i].name, NAME_BYTES, "bench/%016" PRIx64 "/%u", run, i);
        load->streams[i].seed = env_random(load->bench.env);
    }
    for (unsigned i = 0; i < options->inflight; i++)
        load->writers[i] = (struct writer){.load = load, .next_stream = i};
    for (unsigned i = 0; i < options->batch; i++)
        load->records[i] =
            (struct txn_record){.kind = BENCH_KIND,
                                .flags = options->packed ? 0 : RECORD_COUNTED,
                                .payload = {load->payloads + i * options->size, options->size}};
}

static int report(struct appending *load, int read_err)
{
    struct bench *bench = &load->bench;
    const struct bench_options *options = &bench->options;
    uint64_t acked = load->latency.count * options->batch;
    struct result result = {
        .what = BENCH_TEXT(bench,
                           "append: %" PRIu64 " in flight, %" PRIu64 " bytes, %" PRIu64
                           " streams, %.0f s, %" PRIu64 " %s record%s per append",
                           options->inflight, options->size, options->streams, load->costs.write_s,
                           options->batch, options->packed ? "packed" : "chained",
                           options->batch == 1 ? "" : "s"),
        .rate_per_s = acked == 0 ? 0 : (double)acked / load->costs.write_s,
        .latencies = {{"latency", &load->latency}},
        .done = acked,
        .errors = load->errors,
        .verified = load->verified,
        .sync_us = disk_sync_us(bench->env, bench->cli->dir),
        .log = &load->costs};
    result_print(&result, &bench->cpu);
    if (load->interrupted && load->wrong == 0)
        return cli_fail(EXIT_FAILED, "interrupted before all records were verified");
    if (load->wrong > 0 || load->verified != acked)
        return cli_fail(EXIT_FAILED,
                        "%" PRIu64 " acknowledged, %" PRIu64 " read back, %" PRIu64
                        " wrong; reading: %s",
                        acked, load->verified, load->wrong, err_text(read_err));
    if (load->errors == 0)
        return acked > 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "a node's disk is full");
    return cli_fail(EXIT_FAILED, "%" PRIu64 " append%s failed; last error: %s",
                    PLURAL(load->errors),
                    load->last_err == 0 ? "no answer" : err_text(load->last_err));
}

static int measure(struct bench *bench)
{
    struct appending *load = CONTAINER_OF(bench, struct appending, bench);
    int err = env_uv_on_term(bench->cli->link->uv, interrupt, load);
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot handle signals: %s", err_text(err));
    prepare(load);
    write_records(load);
    await_merges(load);
    err = catch_up(load);
    int rv = report(load, err);
    if (load->wrong == 0) clean_up(load); /* Keep wrong records as evidence. */
    return rv;
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (options->batch * options->size > BATCH_BYTES_MAX)
        return cli_fail(EXIT_USAGE,
                        "--batch must be at most %" PRIu64 " for records of %" PRIu64 " bytes",
                        BATCH_BYTES_MAX / options->size, options->size);
    if (options->floor && (cli->nodes_count > 0 || options->keep))
        return cli_fail(
            EXIT_USAGE,
            "--floor measures this machine without a cluster, so it cannot be used with %s",
            options->keep ? "--keep" : "--nodes");
    if (options->floor) return floor_measure(options, cli->dir[0] == '\0' ? "." : cli->dir);
    return bench_main(cli, (struct benchmark){sizeof(struct appending), .run = measure});
}

static const struct command_option OPTIONS[] = {
    {"inflight", "K", "Keep K appends in flight", BENCH_INFLIGHT(64)},
    {"size", "BYTES", "Append records of BYTES bytes", BENCH_SIZE(256)},
    {"batch", "N", "Put N records in each append, which holds at most 256 KiB",
     OPTION_NUMBER(bench_options, batch, 1, BATCH_MAX, "records", 1)},
    {"packed", NULL,
     "Write packed records, as application streams do, instead of chained ones, as chats do",
     OPTION_FLAG(bench_options, packed)},
    {"seconds", "S", "Run for S seconds", BENCH_SECONDS(10)},
    {"records", "N", "Stop early once at least N records are written",
     OPTION_NUMBER(bench_options, records, 1, UINT32_MAX, "records", OPTION_UNSET)},
    {"streams", "N",
     "Spread the appends over N streams, or over as many as --inflight if that is more",
     BENCH_STREAMS(1024)},
    {"keep", NULL, "Keep the records instead of trimming them at the end",
     OPTION_FLAG(bench_options, keep)},
    {"floor", NULL,
     "Measure this machine instead of a cluster: three processes only copy, checksum and sync the "
     "records, in --dir or the current directory",
     OPTION_FLAG(bench_options, floor)},
    {0},
};

const struct command COMMAND_BENCH_APPEND = {
    .name = "bench append",
    .summary = "Measure durable appends and catch-up reads in the log store",
    .details =
        "The benchmark reads every stream back afterwards, and fails if an acknowledged record is "
        "missing, changed or out of order. Rates count records, and latencies are per append. With "
        "--dir, it also waits for merges to end, and reports the nodes' CPU time, page faults and "
        "disk writes per record. It stops early once it has used a quarter of a node's free "
        "space. It trims its records at the end, even after Ctrl+C, and the nodes free their "
        "space within a day.",
    .example = "parley bench append --dir data --packed --batch 100",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
