/* admin/bench/append.c -- parley bench append: durable appends through the client library.
 *
 * `inflight` writers each own their streams and a producer, and append one record after another:
 * an append counts once it was acknowledged. At the end every stream is read back, and each record
 * must be the one that was acknowledged under its number. */

#include "admin/bench/bench.h"
#include "log/base/pack.h"

enum {
    NAME_BYTES = 48,
    END_MS = 30000, /* What is open at the end gets its answer by then. */

    PAGE_RECORDS = 2048,

    BENCH_KIND = 1,
};

struct stream {
    char name[NAME_BYTES];
    uint64_t acked; /* Records 1 .. acked of this stream are acknowledged. */
};

struct writer {
    struct client_txn request;
    struct appending *load;
    struct stream *stream; /* Where the append under way goes. */
    unsigned next_stream;
    uint64_t begin_us;
    uint8_t *payload;
};

struct appending {
    struct bench bench;
    struct stream *streams;
    struct writer *writers;
    unsigned open_count;
    struct latency latency;
    uint64_t errors, verified, wrong;
    int last_err; /* Of an append; 0: none failed with one. */
};

/* The payload is decided by stream and number, so that reading back needs no copy. */
static void payload_fill(const struct stream *stream, uint64_t n, uint8_t *out, size_t bytes)
{
    uint64_t state = hash64(slice_str(stream->name)) + n * 0x9e3779b97f4a7c15u;
    for (size_t at = 0; at < bytes; at += sizeof(state)) {
        size_t part = bytes - at < sizeof(state) ? bytes - at : sizeof(state);
        state = state * 6364136223846793005u + 1442695040888963407u;
        memcpy(out + at, &state, part);
    }
}

static void writer_go(struct writer *writer);

static void append_done(struct client_txn *request, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct writer *writer = CONTAINER_OF(request, struct writer, request);
    struct appending *load = writer->load;
    (void)after_ms;
    if (err == 0 && outcome->status == 0 && outcome->last == writer->stream->acked + 1) {
        writer->stream->acked++;
        latency_add(&load->latency, bench_now_us(&load->bench) - writer->begin_us);
    } else {
        load->errors++;
        if (err != 0) load->last_err = err;
    }
    writer_go(writer);
}

static void writer_go(struct writer *writer)
{
    struct appending *load = writer->load;
    writer->begin_us = bench_now_us(&load->bench);
    if (writer->begin_us >= load->bench.until_us) {
        load->bench.done = --load->open_count == 0;
        return;
    }
    writer->stream = &load->streams[writer->next_stream];
    writer->next_stream += (unsigned)load->bench.options.inflight;
    if (writer->next_stream >= load->bench.options.streams)
        writer->next_stream = (unsigned)(writer - load->writers);
    uint64_t n = writer->stream->acked + 1;
    payload_fill(writer->stream, n, writer->payload, load->bench.options.size);
    struct txn_record record = {.kind = BENCH_KIND,
                                .flags = RECORD_COUNTED,
                                .payload = {writer->payload, load->bench.options.size}};
    struct txn txn = {.stream = slice_str(writer->stream->name),
                      .producer = slice_str("bench/append"),
                      .n = n,
                      .records = &record,
                      .records_count = 1};
    writer->request = (struct client_txn){.txn = &txn, .done = append_done};
    client_txn(load->bench.client, &writer->request);
}

/* Read the stream back. Returns 0 or an ERR_*. */
static int verify(struct appending *load, const struct stream *stream)
{
    struct task *task = load->bench.cli->link->task;
    const struct task_block *mark = task_mark(task);
    struct db_scan *scan = db_scan(task, query_records(slice_str(stream->name), 1, PAGE_RECORDS));
    size_t bytes = load->bench.options.size;
    uint8_t *want = task_alloc(task, bytes);
    struct record_view record;
    for (seq_t seq = 1; db_next_record(scan, &record); seq++) {
        payload_fill(stream, seq, want, bytes);
        bool good = record.seq == seq && record.n == seq &&
                    slice_equal(record.payload, (struct slice){want, bytes});
        load->wrong += !good;
        load->verified += good && seq <= stream->acked;
    }
    int err = scan->err;
    task_free_since(task, mark);
    return err;
}

static void prepare(struct appending *load)
{
    struct bench_options *options = &load->bench.options;
    uint64_t run = env_random(load->bench.env);
    if (options->streams < options->inflight) options->streams = options->inflight;
    load->streams = bench_alloc(&load->bench, options->streams * sizeof(load->streams[0]));
    load->writers = bench_alloc(&load->bench, options->inflight * sizeof(load->writers[0]));
    load->open_count = (unsigned)options->inflight;
    for (unsigned i = 0; i < options->streams; i++)
        snprintf(load->streams[i].name, NAME_BYTES, "bench/%016" PRIx64 "/%u", run, i);
    for (unsigned i = 0; i < options->inflight; i++)
        load->writers[i] = (struct writer){
            .load = load, .next_stream = i, .payload = bench_alloc(&load->bench, options->size)};
}

static int measure(struct bench *bench)
{
    struct appending *load = CONTAINER_OF(bench, struct appending, bench);
    const struct bench_options *options = &bench->options;
    int err = 0;
    prepare(load);
    bench_start(bench);
    for (unsigned i = 0; i < options->inflight; i++)
        writer_go(&load->writers[i]);
    if (!bench_wait(bench, options->seconds * 1000 + END_MS)) load->errors += load->open_count;
    double took_s = bench_stop(bench);
    uint64_t sync_us = disk_sync_us(bench->env, bench->cli->dir);
    for (unsigned i = 0; i < options->streams && err == 0; i++)
        if (load->streams[i].acked > 0) err = verify(load, &load->streams[i]);

    struct result result = {
        .what = BENCH_TEXT(bench,
                           "append: %" PRIu64 " in flight, %" PRIu64 " bytes, %" PRIu64
                           " streams, %" PRIu64 " s",
                           options->inflight, options->size, options->streams, options->seconds),
        .rate_per_s = (double)load->latency.count / took_s,
        .latencies = {{"latency", &load->latency}},
        .done = load->latency.count,
        .errors = load->errors,
        .verified = load->verified,
        .sync_us = sync_us};
    result_print(&result, &bench->cpu);
    if (load->wrong > 0 || load->verified != load->latency.count)
        return cli_fail(EXIT_FAILED,
                        "%" PRIu64 " acknowledged, %" PRIu64 " read back, %" PRIu64
                        " wrong; reading: %s",
                        load->latency.count, load->verified, load->wrong, err_text(err));
    if (load->errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " append%s failed; last error: %s",
                    PLURAL(load->errors),
                    load->last_err == 0 ? "no answer" : err_text(load->last_err));
}

static int run(struct cli *cli)
{
    return bench_main(cli, (struct benchmark){sizeof(struct appending), .run = measure});
}

static const struct command_option OPTIONS[] = {
    {"inflight", "K", "Keep K appends in flight", BENCH_INFLIGHT(64)},
    {"size", "BYTES", "Append records of BYTES bytes", BENCH_SIZE(256)},
    {"seconds", "S", "Run for S seconds", BENCH_SECONDS(10)},
    {"streams", "N",
     "Spread the appends over N streams; N must be at least the value of --inflight",
     BENCH_STREAMS(1024)},
    {0},
};

const struct command COMMAND_BENCH_APPEND = {
    .name = "bench append",
    .summary = "Measure durable appends to the log store",
    .details =
        "The benchmark reads every stream back afterwards, and fails if an acknowledged record is "
        "missing.",
    .example = "parley bench append --dir data --inflight 1024",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
