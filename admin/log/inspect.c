/* admin/log/inspect.c -- parley log stat and log verify: inspect the data directory of a stopped
 * node. */

#include "admin/cli/dates.h"
#include "admin/cli/key_option.h"
#include "admin/cli/sync.h"
#include "log/base/bytes.h"
#include "raft/node/offline.h"
#include "raft/part/keep.h"

enum { WHY_BYTES = 1600 };

/* Read one partition. If it is damaged, print the error and return false. */
static bool read_partition(struct offline *node, unsigned part, bool verify,
                           struct store_inspect *look)
{
    char why[WHY_BYTES];
    *look = (struct store_inspect){0};
    if (offline_part(node, part, verify, look, why, sizeof(why)) == 0) return true;
    (void)cli_fail(EXIT_FAILED, "%s", why);
    return false;
}

static int stat_node(struct offline *node)
{
    const struct identity *id = &node->identity;
    json_t *parts = json_array();
    output_text("node %u, incarnation %u, of cluster %016" PRIx64 ", cluster level %u\n",
                (unsigned)id->node, (unsigned)id->incarnation, id->cluster, id->level);
    if (node->salvaged)
        output_text("write-ahead log: damaged\n\n");
    else
        output_text("write-ahead log: %" PRIu64
                    " file%s, %.1f MB, intact through its last batch, number %" PRIu64 "\n\n",
                    PLURAL(node->wal.files_count), (double)node->wal.bytes / 1e6, node->wal.last);
    output_text("partition       index  written through          runs          MB\n");
    for (unsigned i = 0; i < id->parts_count; i++) {
        char time[DATE_TEXT_BYTES];
        struct store_inspect look;
        if (!read_partition(node, i, false, &look)) continue;
        json_array_append_new(
            parts, json_pack("{s:i, s:I, s:I, s:i, s:I}", "part", i, "index",
                             (json_int_t)look.index, "time_ms", (json_int_t)look.time_ms, "runs",
                             look.runs_count, "bytes", (json_int_t)look.runs_bytes));
        output_text("%-9u  %10" PRIu64 "  %-23s  %4u  %10.1f\n", i, look.index,
                    look.time_ms > 0 ? date_text(look.time_ms, time) : "never", look.runs_count,
                    (double)look.runs_bytes / 1e6);
    }
    bool intact = json_array_size(parts) == id->parts_count;
    output_json(json_pack("{s:o, s:i, s:i, s:i, s:{s:i, s:I, s:I}, s:o}", "cluster",
                          json_sprintf("%016" PRIx64, id->cluster), "node", id->node, "incarnation",
                          id->incarnation, "level", id->level, "wal", "files",
                          node->wal.files_count, "bytes", (json_int_t)node->wal.bytes, "last",
                          (json_int_t)node->wal.last, "partitions", parts));
    return intact ? EXIT_FINE : EXIT_FAILED;
}

static bool skip_head(void *arg, struct slice stream, const struct stream_head *head)
{
    (void)arg, (void)stream, (void)head;
    return true;
}

static bool skip_record(void *arg, struct slice stream, const struct record_view *record)
{
    (void)arg, (void)stream, (void)record;
    return true;
}

static bool stop_at_cold_rule(void *arg, struct slice stream, const struct item_view *item)
{
    (void)arg, (void)stream;
    return !slice_starts(item->key, KEEP_HOT);
}

/* Whether the partition may have cold history. This looks for a KEEP_HOT rule, because a partition
 * keeps such a rule for as long as it has cold history. */
static bool has_cold_rule(struct offline *node, unsigned part)
{
    char name[SYNC_STREAM_BYTES], why[WHY_BYTES];
    const struct store_rows rows = {
        .head = skip_head, .item = stop_at_cold_rule, .record = skip_record};
    struct slice stream =
        partition_stream(node->identity.parts_count, (part_t)part, RULE_STREAMS, name);
    return offline_rows(node, part, stream, &rows, why, sizeof(why)) == ERR_CANCELED;
}

static int verify_node(struct offline *node)
{
    struct store_inspect look, all = {0};
    unsigned count = node->identity.parts_count;
    bool intact = !node->salvaged, cold = false;
    for (unsigned i = 0; i < count; i++) {
        intact &= read_partition(node, i, true, &look);
        all.runs_count += look.runs_count;
        all.runs_bytes += look.runs_bytes;
        all.rows_count += look.rows_count;
        cold = cold || has_cold_rule(node, i);
        output_progress("partition %u of %u, %.1f MB so far", i + 1, count,
                        (double)all.runs_bytes / 1e6);
    }
    if (!intact) {
        output_note(
            "parley: if other nodes have this data, logd repairs a damaged run by itself; if it "
            "does not start, use `parley cluster replace`. For the only copy, use `parley cluster "
            "recover --salvage`. See \"A disk is damaged\" in troubleshooting.md\n");
        return EXIT_FAILED;
    }
    if (cold) output_note("parley: this does not check cold history: use `parley cold verify`\n");
    return output_result(
        json_pack("{s:i, s:i, s:I, s:I}", "partitions", count, "runs", all.runs_count, "bytes",
                  (json_int_t)all.runs_bytes, "rows", (json_int_t)all.rows_count),
        "no damage found: %" PRIu64 " partition%s, %" PRIu64 " run%s, %.1f MB, %" PRIu64 " row%s\n",
        PLURAL(count), PLURAL(all.runs_count), (double)all.runs_bytes / 1e6,
        PLURAL(all.rows_count));
}

static int inspect(struct cli *cli, int (*look)(struct offline *node))
{
    char dir[CLI_PATH_BYTES], why[WHY_BYTES];
    struct offline node;
    struct data_keys keys;
    int rv = cli_absolute(cli->words[0], dir);
    if (rv == 0) rv = key_options_read(cli->options, &keys);
    if (rv == 0) rv = cli_start_loop(cli);
    if (rv != 0) return rv;
    if (offline_open(cli->link->env, dir, &keys, &node, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    rv = look(&node);
    if (node.salvaged) rv = cli_fail(EXIT_FAILED, "%s", why);
    offline_close(&node);
    return rv;
}

static int run_stat(struct cli *cli)
{
    return inspect(cli, stat_node);
}

const struct command COMMAND_LOG_STAT = {
    .name = "log stat",
    .arguments = "DIR",
    .summary = "Summarize the data directory of a stopped node",
    .example = "parley log stat /var/lib/parley",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(key_options, KEY_OPTIONS),
    .run = run_stat,
};

static int run_verify(struct cli *cli)
{
    return inspect(cli, verify_node);
}

const struct command COMMAND_LOG_VERIFY = {
    .name = "log verify",
    .arguments = "DIR",
    .summary = "Check every byte in the data directory of a stopped node",
    .details =
        "The command lists each damaged partition, and exits with code 1 if it finds any. Cold "
        "history is not in the directory: check it with `parley cold verify`.",
    .example = "parley log verify /var/lib/parley",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(key_options, KEY_OPTIONS),
    .run = run_verify,
};
