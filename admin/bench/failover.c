/* admin/bench/failover.c -- parley bench failover: how long a partition is without writes when its
 * leader is killed.
 *
 * One writer per partition appends without a pause. Each round kills (SIGKILL) the logd that leads
 * most partitions, takes the time from the kill to the first acknowledgement on each of those, then
 * starts the same program with the same arguments again and waits until the cluster is whole. Only
 * for a cluster of `parley dev`: it knows the processes by their files. */

#include "admin/bench/bench.h"
#include "admin/bench/kill_target.h"
#include "admin/cli/survey.h"
#include "admin/cli/sync.h"

enum {
    WARM_MS = 2000,  /* Of load before each kill. */
    HEAL_MS = 30000, /* Until a round's writes, and the cluster, are whole again. */
    BURIED_MS = 20,
    CALM_MS = 1500, /* A node that came back catches up. */
    PAYLOAD_BYTES = 256,
    ASK_MS = 1000,
};

struct writer {
    struct client_txn request;
    struct failover *failover;
    char name[SYNC_STREAM_BYTES];
    uint64_t n;
    bool orphaned; /* Its leader was killed; the first acknowledgement is awaited. */
};

struct failover {
    struct cli *cli;
    struct cli_link *link;
    struct writer writers[PARTITIONS_MAX]; /* One per partition. */
    unsigned waiting_count;
    uint64_t killed_us, last_us; /* When the leader was killed, and the longest wait since. */
    struct latency each;
    bool done, stopping;
    uint64_t errors;
    uint8_t payload[PAYLOAD_BYTES];
};

/* ---- writing ---- */

static void writer_go(struct writer *writer);

static void written(struct client_txn *request, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct writer *writer = CONTAINER_OF(request, struct writer, request);
    struct failover *f = writer->failover;
    bool ok = err == 0 && outcome->status == 0;
    (void)after_ms;
    writer->n += ok;
    f->errors += !ok;
    if (ok && writer->orphaned) {
        writer->orphaned = false;
        f->last_us = uv_hrtime() / 1000 - f->killed_us;
        latency_add(&f->each, f->last_us);
        f->done = --f->waiting_count == 0;
    }
    if (!f->stopping) writer_go(writer);
}

static void writer_go(struct writer *writer)
{
    struct txn_record record = {.kind = 1, .payload = {writer->failover->payload, PAYLOAD_BYTES}};
    struct txn txn = {.stream = slice_str(writer->name),
                      .producer = slice_str("bench/failover"),
                      .n = writer->n + 1,
                      .records = &record,
                      .records_count = 1};
    writer->request = (struct client_txn){.txn = &txn, .done = written};
    client_txn(writer->failover->link->client, &writer->request);
}

static void writers_start(struct failover *f)
{
    char prefix[24];
    snprintf(prefix, sizeof(prefix), "bench/%016" PRIx64 "/", env_random(f->link->env));
    for (unsigned p = 0; p < client_partitions(f->link->client); p++) {
        f->writers[p].failover = f;
        sync_stream_in(f->link, (part_t)p, prefix, f->writers[p].name);
        writer_go(&f->writers[p]);
    }
}

/* ---- the nodes ---- */

struct node_state {
    bool ready; /* It answers, and knows a leader for every partition. */
    bool leads[PARTITIONS_MAX];
    unsigned leads_count;
};

static struct node_state node_ask(struct failover *f, unsigned place)
{
    int err;
    size_t i;
    json_t *tree = survey_ask_node(f->link, place, ASK_MS, &err), *part;
    struct node_state node = {.ready = tree != NULL};
    json_array_foreach(json_object_get(tree, "partitions"), i, part)
    {
        uint64_t number = survey_number(part, "part");
        if (number >= PARTITIONS_MAX) continue;
        node.leads[number] = json_is_true(json_object_get(part, "leads"));
        node.leads_count += node.leads[number];
        node.ready &= survey_number(part, "leader") != 0;
    }
    json_decref(tree);
    return node;
}

static bool wait_ready(struct failover *f)
{
    uint64_t until = env_now_ms(f->link->env) + HEAL_MS;
    for (; env_now_ms(f->link->env) < until; cli_sleep(f->link, ASK_MS / 10)) {
        unsigned ready_count = 0;
        for (unsigned i = 0; i < f->cli->nodes_count; i++)
            ready_count += node_ask(f, i).ready;
        if (ready_count == f->cli->nodes_count) return true;
    }
    return false;
}

/* ---- the command ---- */

static int run_round(struct failover *f, unsigned round)
{
    struct kill_target target = {f->cli->dir, .name = "logd"};
    struct node_state leader = {0};
    cli_sleep(f->link, WARM_MS);
    for (unsigned i = 0; i < f->cli->nodes_count; i++) {
        struct node_state node = node_ask(f, i);
        if (node.leads_count <= leader.leads_count) continue;
        leader = node;
        target.number = i + 1;
    }
    if (!target_find(&target))
        return cli_fail(EXIT_FAILED, "cannot find a leader's process id in %s", f->cli->dir);
    f->done = false;
    f->waiting_count = leader.leads_count;
    f->killed_us = uv_hrtime() / 1000;
    if (!target_kill(&target))
        return cli_fail(EXIT_FAILED, "logd %u is not running", target.number);
    /* What the leader acknowledged before it died may still wait to be read; nobody else leads
     * within so short a time. */
    cli_sleep(f->link, BURIED_MS);
    for (unsigned p = 0; p < PARTITIONS_MAX; p++)
        f->writers[p].orphaned = leader.leads[p];
    if (!cli_run(f->link, &f->done, HEAL_MS))
        return cli_fail(EXIT_FAILED,
                        "%" PRIu64 " partition%s accepted no writes since logd %u was killed",
                        PLURAL(f->waiting_count), target.number);
    for (unsigned ms = 0; process_alive(target.pid, "logd") && ms < HEAL_MS; ms += POLL_MS)
        cli_sleep(f->link, POLL_MS);
    target_restart(&target);
    if (!wait_ready(f)) return cli_fail(EXIT_FAILED, "logd %u did not restart", target.number);
    cli_sleep(f->link, CALM_MS);
    output_text("round %u: killed the leader of %" PRIu64
                " partition%s; each partition was accepting writes again after %" PRIu64 " ms\n",
                round, PLURAL(leader.leads_count), f->last_us / 1000);
    return 0;
}

static int measure(struct failover *f, unsigned rounds)
{
    uint64_t *worst_us = task_alloc(f->link->task, rounds * sizeof(*worst_us));
    if (!wait_ready(f))
        return cli_fail(EXIT_UNHEALTHY,
                        "a node is down or a partition has no leader, so nothing was killed");
    writers_start(f);
    for (unsigned i = 0; i < rounds; i++) {
        int rv = run_round(f, i + 1);
        if (rv != 0) return rv;
        worst_us[i] = f->last_us;
    }
    json_int_t median_ms = (json_int_t)median(worst_us, rounds) / 1000,
               p50_ms = (json_int_t)latency_at(&f->each, 0.5) / 1000;
    json_int_t max_ms = (json_int_t)f->each.max_us / 1000, errors = (json_int_t)f->errors;
    return output_result(
        json_pack("{s:i, s:I, s:I, s:I, s:I}", "rounds", rounds, "median_ms", median_ms,
                  "each_p50_ms", p50_ms, "each_max_ms", max_ms, "errors", errors),
        "failover: %u rounds, median %lld ms; each partition p50 %lld ms, max %lld ms; %lld "
        "errors\n",
        rounds, median_ms, p50_ms, max_ms, errors);
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (cli->dir[0] == '\0')
        return cli_fail(
            EXIT_USAGE,
            "--dir DIR is required, because this benchmark kills only processes of `parley dev`");
    (void)signal(SIGCHLD, SIG_IGN); /* Nobody waits for the nodes that are started again. */
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct failover *f = task_alloc(cli->link->task, sizeof(*f));
    f->cli = cli;
    f->link = cli->link;
    rv = measure(f, (unsigned)options->rounds);
    f->stopping = true;
    return rv;
}

static const struct command_option OPTIONS[] = {
    {"rounds", "N", "Kill a leader N times", BENCH_ROUNDS(5)},
    {0},
};

const struct command COMMAND_BENCH_FAILOVER = {
    .name = "bench failover",
    .summary = "Measure how long writes pause when a leader is killed",
    .details = "The benchmark needs a `parley dev` cluster, and restarts the nodes that it kills.",
    .example = "parley bench failover --dir data",
    .shared = BENCH_DEV_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
