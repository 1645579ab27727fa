/* admin/bench/files.c -- parley bench files: how fast files are stored, and what messages suffer.
 *
 * Messages are appended at a steady rate, first alone, then while files are: each of these is a
 * bulk stream (log/base/bulk.h) whose pieces are sent with some of them on the way. A message's
 * latency counts from when it was due, so that one that had to wait for others tells of it. */
#include <stdio.h>
#include <stdlib.h>

#include "admin/bench/measure.h"
#include "admin/cli/cli.h"
#include "chatd/db/schema.h"

enum {
    SECONDS_DEFAULT = 10, /* Of each half. */
    RATE_DEFAULT = 1000,
    INFLIGHT_DEFAULT = 16, /* Some 1 MiB: what a front-end has on the way for one file. */
    SIZE_DEFAULT = 60 * 1024,
    FILES_DEFAULT = 1,
    CHATS = 1024,
    SEND_BYTES = 256,
    SENDS_MAX = 16384, /* Without an answer: at 1,000/s all that are due within 16 s. */
    TICK_MS = 1,
    END_MS = 60000,
};

struct bench;

struct send {
    struct client_txn request;
    struct bench *bench;
    uint64_t due_us;
    struct send *next; /* That is free. */
};

struct piece {
    struct client_txn request;
    struct bench *bench;
    unsigned file;
};

struct bench {
    struct cli *cli;
    struct cli_link link;
    uint64_t run, begin_us, until_us;
    struct env_timer timer;
    struct send *sends, *free;
    struct piece *pieces;
    uint8_t *payload; /* Of a piece: nothing packs it. */
    uint64_t sent, open_count, stored, errors;
    int last_err;
    bool done;
    struct latency alone, beside;
    struct latency *latency; /* One of these. */
};

static void bench_check(struct bench *bench)
{
    bench->done = bench->open_count == 0 && env_now_us(bench->link.env) >= bench->until_us;
}

static void append(struct bench *bench, struct client_txn *request, const char *stream,
                   struct slice payload)
{
    struct txn_record record = {.kind = 1, .flags = RECORD_COUNTED, .payload = payload};
    struct txn txn = {.stream = slice_str(stream), .records = &record, .records_count = 1};
    request->txn = &txn;
    request->deadline_ms = END_MS;
    bench->open_count++;
    client_txn(bench->link.client, request);
}

static void fail(struct bench *bench, int err)
{
    bench->errors++;
    bench->last_err = err;
}

/* ---- messages ---- */

static void send_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct send *send = CONTAINER_OF(request, struct send, request);
    struct bench *bench = send->bench;
    (void)after_ms;
    if (err == 0 && outcome->status == 0)
        latency_add(bench->latency, env_now_us(bench->link.env) - send->due_us);
    else
        fail(bench, err);
    send->next = bench->free;
    bench->free = send;
    bench->open_count--;
    bench_check(bench);
}

static void send_due(struct env_timer *timer)
{
    struct bench *bench = CONTAINER_OF(timer, struct bench, timer);
    uint64_t now_us = env_now_us(bench->link.env), rate = bench->cli->rate;
    char stream[64];
    for (;;) {
        uint64_t due_us = bench->begin_us + bench->sent * 1000000 / rate;
        if (due_us > now_us || due_us >= bench->until_us || bench->free == NULL) break;
        struct send *send = bench->free;
        bench->free = send->next;
        *send = (struct send){.request.done = send_done, .bench = bench, .due_us = due_us};
        snprintf(stream, sizeof(stream), "bench/%016llx/%u", (unsigned long long)bench->run,
                 (unsigned)(bench->sent++ % CHATS));
        append(bench, &send->request, stream, (struct slice){bench->payload, SEND_BYTES});
    }
    if (now_us < bench->until_us) env_timer_start(bench->link.env, timer, TICK_MS);
    bench_check(bench);
}

/* ---- files ---- */

static void piece_go(struct piece *piece);

static void piece_done(struct client_txn *request, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct piece *piece = CONTAINER_OF(request, struct piece, request);
    struct bench *bench = piece->bench;
    (void)after_ms;
    bench->open_count--;
    if (err == 0 && outcome->status == 0)
        bench->stored++;
    else
        fail(bench, err);
    piece_go(piece);
    bench_check(bench);
}

static void piece_go(struct piece *piece)
{
    struct bench *bench = piece->bench;
    char stream[64];
    if (env_now_us(bench->link.env) >= bench->until_us) return;
    piece->request = (struct client_txn){.done = piece_done};
    snprintf(stream, sizeof(stream), FILE_DATA_STREAM "%016llx/%u", (unsigned long long)bench->run,
             piece->file);
    append(bench, &piece->request, stream, (struct slice){bench->payload, bench->cli->size});
}

/* ---- the command ---- */

/* False: not all was answered. */
static bool half_run(struct bench *bench, struct latency *latency, uint64_t pieces_count)
{
    bench->latency = latency;
    bench->sent = 0;
    bench->done = false;
    bench->begin_us = env_now_us(bench->link.env);
    bench->until_us = bench->begin_us + bench->cli->seconds * 1000000;
    for (uint64_t i = 0; i < pieces_count; i++) {
        bench->pieces[i] =
            (struct piece){.bench = bench, .file = (unsigned)(i % bench->cli->streams)};
        piece_go(&bench->pieces[i]);
    }
    env_timer_start(bench->link.env, &bench->timer, TICK_MS);
    return cli_run(&bench->link, &bench->done, bench->cli->seconds * 1000 + END_MS);
}

static int bench_run(struct bench *bench)
{
    struct cli *cli = bench->cli;
    struct cpu cpu;
    char what[192];
    bool answered = half_run(bench, &bench->alone, 0);
    cpu_begin(cli, &cpu);
    answered = answered && half_run(bench, &bench->beside, cli->inflight * cli->streams);
    double took_s = (double)(env_now_us(bench->link.env) - bench->begin_us) / 1e6;
    cpu_end(&cpu);
    double rate_per_s = (double)bench->stored / took_s;
    snprintf(what, sizeof(what),
             "files: %llu at once, %.1f MB/s in pieces of %llu bytes, %llu of each on the way; "
             "%llu messages/s, alone and beside them",
             (unsigned long long)cli->streams, rate_per_s * (double)cli->size / 1e6,
             (unsigned long long)cli->size, (unsigned long long)cli->inflight,
             (unsigned long long)cli->rate);
    struct latency_named beside = {"beside", &bench->beside};
    struct result result = {.what = what,
                            .rate_per_s = rate_per_s,
                            .latency = {"alone", &bench->alone},
                            .others = &beside,
                            .others_count = 1,
                            .done = bench->stored,
                            .errors = bench->errors,
                            .sync_us = disk_sync_us(bench->link.env, cli->dir)};
    result_print(cli, &result, &cpu);
    if (answered && bench->errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%llu failed, %llu without an answer; the last: %s",
                    (unsigned long long)bench->errors, (unsigned long long)bench->open_count,
                    bench->last_err == 0 ? "no answer" : err_text(bench->last_err));
}

static void bench_make(struct bench *bench)
{
    struct cli *cli = bench->cli;
    bench->run = env_random(bench->link.env);
    env_timer_init(&bench->timer, send_due);
    bench->sends = mem_zero(SENDS_MAX * sizeof(bench->sends[0]));
    for (unsigned i = 0; i < SENDS_MAX; i++) {
        bench->sends[i].next = bench->free;
        bench->free = &bench->sends[i];
    }
    bench->pieces = mem_zero(cli->inflight * cli->streams * sizeof(bench->pieces[0]));
    bench->payload = mem_alloc(cli->size + SEND_BYTES);
    for (uint64_t i = 0; i < cli->size + SEND_BYTES; i++)
        bench->payload[i] = (uint8_t)env_random(bench->link.env);
}

int command_bench_files(struct cli *cli)
{
    if (cli->inflight == 0) cli->inflight = INFLIGHT_DEFAULT;
    if (cli->size == 0) cli->size = SIZE_DEFAULT;
    if (cli->seconds == 0) cli->seconds = SECONDS_DEFAULT;
    if (cli->streams == 0) cli->streams = FILES_DEFAULT;
    if (cli->rate == 0) cli->rate = RATE_DEFAULT;
    struct bench *bench = mem_zero(sizeof(*bench));
    bench->cli = cli;
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &bench->link, true);
    if (rv != 0) {
        free(bench);
        return rv;
    }
    bench_make(bench);
    rv = bench_run(bench);
    env_timer_stop(bench->link.env, &bench->timer);
    cli_close(&bench->link);
    free(bench->sends);
    free(bench->pieces);
    free(bench->payload);
    free(bench);
    return rv;
}
