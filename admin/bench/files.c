/* admin/bench/files.c -- parley bench files: measure file throughput and its effect on messages.
 *
 * Messages are appended at a steady rate, first with no other load and then while files are being
 * stored. Each file is a bulk stream (log/base/bulk.h) with several chunks in flight. A message's
 * latency is measured from its scheduled send time, so it includes queuing delay. */

#include "admin/bench/bench.h"
#include "chatd/db/schema.h"

enum {
    CHATS = 1024,
    SEND_BYTES = 256,
    SENDS_MAX = 16384, /* Messages in flight: enough for 16 s at 1,000/s. */
    TICK_MS = 1,
    END_MS = 60000,
};

struct send {
    struct client_txn request;
    struct files *files;
    uint64_t due_us;
    struct send *next; /* The free list. */
};

struct piece {
    struct client_txn request;
    struct files *files;
    unsigned file;
};

struct files {
    struct bench bench;
    uint64_t run;
    struct env_timer timer;
    struct send *free;
    uint8_t *payload; /* One chunk of incompressible data. */
    uint64_t sent, open_count, stored, errors;
    int last_err;

    struct latency alone, with_files;
    struct latency *latency; /* Points to `alone` or `with_files`. */
};

static void check_done(struct files *files)
{
    files->bench.done =
        files->open_count == 0 && bench_now_us(&files->bench) >= files->bench.until_us;
}

static void append(struct files *files, struct client_txn *request, const char *stream,
                   struct slice payload)
{
    struct txn_record record = {.kind = 1, .flags = RECORD_COUNTED, .payload = payload};
    struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
    request->txn = &txn;
    request->deadline_ms = END_MS;
    files->open_count++;
    client_txn(files->bench.client, request);
}

static void fail(struct files *files, int err)
{
    files->errors++;
    files->last_err = err;
}

/* ---- messages ---- */

static void send_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct send *send = CONTAINER_OF(request, struct send, request);
    struct files *files = send->files;
    (void)after_ms;
    if (err == 0 && outcome->status == 0)
        latency_add(files->latency, bench_now_us(&files->bench) - send->due_us);
    else
        fail(files, err);
    send->next = files->free;
    files->free = send;
    files->open_count--;
    check_done(files);
}

static void send_due(struct env_timer *timer)
{
    struct files *files = CONTAINER_OF(timer, struct files, timer);
    uint64_t now_us = bench_now_us(&files->bench), rate = files->bench.options.rate;
    char stream[64];
    for (;;) {
        uint64_t due_us = files->bench.begin_us + files->sent * 1000000 / rate;
        if (due_us > now_us || due_us >= files->bench.until_us || files->free == NULL) break;
        struct send *send = files->free;
        files->free = send->next;
        *send = (struct send){.request.done = send_done, .files = files, .due_us = due_us};
        snprintf(stream, sizeof(stream), "bench/%016llx/%u", (unsigned long long)files->run,
                 (unsigned)(files->sent++ % CHATS));
        append(files, &send->request, stream, (struct slice){files->payload, SEND_BYTES});
    }
    if (now_us < files->bench.until_us) env_timer_start(files->bench.env, timer, TICK_MS);
    check_done(files);
}

/* ---- files ---- */

static void piece_send(struct piece *piece);

static void piece_done(struct client_txn *request, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct piece *piece = CONTAINER_OF(request, struct piece, request);
    struct files *files = piece->files;
    (void)after_ms;
    files->open_count--;
    if (err == 0 && outcome->status == 0)
        files->stored++;
    else
        fail(files, err);
    piece_send(piece);
    check_done(files);
}

static void piece_send(struct piece *piece)
{
    struct files *files = piece->files;
    char stream[64];
    if (bench_now_us(&files->bench) >= files->bench.until_us) return;
    piece->request = (struct client_txn){.done = piece_done};
    snprintf(stream, sizeof(stream), FILE_DATA_STREAM "%016llx/%u", (unsigned long long)files->run,
             piece->file);
    append(files, &piece->request, stream,
           (struct slice){files->payload, files->bench.options.size});
}

/* ---- the command ---- */

/* Run one phase: send messages for --seconds, while keeping `pieces_count` file chunks in flight.
 * Returns false if some requests got no response. */
static bool run_phase(struct files *files, struct latency *latency, uint64_t pieces_count)
{
    struct bench *bench = &files->bench;
    struct piece *pieces = bench_alloc(bench, pieces_count * sizeof(pieces[0]));
    files->latency = latency;
    files->sent = 0;
    bench_start(bench);
    for (uint64_t i = 0; i < pieces_count; i++) {
        pieces[i] = (struct piece){.files = files, .file = (unsigned)(i % bench->options.streams)};
        piece_send(&pieces[i]);
    }
    env_timer_start(bench->env, &files->timer, TICK_MS);
    return bench_wait(bench, bench->options.seconds * 1000 + END_MS);
}

static void prepare(struct files *files)
{
    struct bench *bench = &files->bench;
    files->run = env_random(bench->env);
    env_timer_init(&files->timer, send_due);
    files->free = bench_alloc(bench, SENDS_MAX * sizeof(files->free[0]));
    for (unsigned i = 1; i < SENDS_MAX; i++)
        files->free[i - 1].next = &files->free[i];
    files->payload = bench_alloc(bench, bench->options.size + SEND_BYTES);
    for (uint64_t i = 0; i < bench->options.size + SEND_BYTES; i++)
        files->payload[i] = (uint8_t)env_random(bench->env);
}

static int measure(struct bench *bench)
{
    struct files *files = CONTAINER_OF(bench, struct files, bench);
    const struct bench_options *options = &bench->options;
    prepare(files);
    bool answered = run_phase(files, &files->alone, 0) &&
                    run_phase(files, &files->with_files, options->inflight * options->streams);
    double rate_per_s = (double)files->stored / bench_stop(bench);
    env_timer_stop(bench->env, &files->timer);
    struct result result = {
        .what = BENCH_TEXT(bench,
                           "files: %" PRIu64 " at once, %.1f MB/s in chunks of %" PRIu64
                           " bytes, %" PRIu64 " in flight per file; %" PRIu64
                           " messages/s, without and with the files",
                           options->streams, rate_per_s * (double)options->size / 1e6,
                           options->size, options->inflight, options->rate),
        .rate_per_s = rate_per_s,
        .latencies = {{"alone", &files->alone}, {"beside", &files->with_files}},
        .done = files->stored,
        .errors = files->errors,
        .sync_us = disk_sync_us(bench->env, bench->cli->dir)};
    result_print(&result, &bench->cpu);
    if (answered && files->errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " failed, %" PRIu64 " unanswered; last error: %s",
                    files->errors, files->open_count,
                    files->last_err == 0 ? "no answer" : err_text(files->last_err));
}

static int run(struct cli *cli)
{
    return bench_main(cli, (struct benchmark){sizeof(struct files), .run = measure});
}

/* The default --inflight is about 1 MiB of chunks, as much as a front-end uses for one file. */
static const struct command_option OPTIONS[] = {
    {"streams", "N", "Store N files at once", BENCH_STREAMS(1)},
    {"inflight", "K", "Keep K chunks of each file in flight", BENCH_INFLIGHT(16)},
    {"size", "BYTES", "Write chunks of BYTES bytes", BENCH_SIZE(60 * 1024)},
    {"rate", "N", "Send N messages a second", BENCH_RATE(1000)},
    {"seconds", "S",
     "Send messages for S seconds, then for another S seconds while also storing files",
     BENCH_SECONDS(10)},
    {0},
};

const struct command COMMAND_BENCH_FILES = {
    .name = "bench files",
    .summary = "Measure how fast files are stored, and how much they delay messages",
    .example = "parley bench files --dir data --streams 4",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
