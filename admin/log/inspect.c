/* admin/log/inspect.c -- parley log stat, parley log verify: a node's data folder, while its logd
 * is stopped. */
#include <inttypes.h>
#include <stdio.h>

#include "admin/backup/folder.h"
#include "admin/cli/cli.h"
#include "admin/cli/dates.h"
#include "raft/node/offline.h"

enum { WHY_BYTES = 1600 };

/* What all partitions come to. */
struct sum {
    unsigned runs_count;
    uint64_t runs_bytes, rows_count;
};

static void part_print(const struct cli *cli, unsigned part, const struct store_look *look)
{
    char time[DATE_TEXT_BYTES] = "never";
    if (look->time_ms > 0) date_text(look->time_ms, time);
    if (cli->json)
        printf("%s{\"part\":%u,\"index\":%" PRIu64 ",\"time_ms\":%" PRId64
               ",\"runs\":%u,\"bytes\":%" PRIu64 "}",
               part == 0 ? "" : ",", part, look->index, look->time_ms, look->runs_count,
               look->runs_bytes);
    else
        printf("%-9u  %10" PRIu64 "  %-23s  %4u  %10.1f\n", part, look->index, time,
               look->runs_count, (double)look->runs_bytes / 1e6);
}

static void head_print(const struct cli *cli, const struct offline *offline)
{
    const struct identity *identity = &offline->identity;
    if (cli->json)
        printf("{\"cluster\":\"%016" PRIx64
               "\",\"node\":%u,\"incarnation\":%u,\"level\":%u,"
               "\"wal\":{\"files\":%u,\"bytes\":%" PRIu64 ",\"last\":%" PRIu64 "},\"partitions\":[",
               identity->cluster, (unsigned)identity->node, (unsigned)identity->incarnation,
               identity->level, offline->wal.files_count, offline->wal.bytes, offline->wal.last);
    else
        printf("node %u, incarnation %u, of cluster %016" PRIx64
               ", level %u\n"
               "write-ahead log: %u files, %.1f MB, whole to its last batch %" PRIu64
               "\n\n"
               "partition       index  written by               runs          MB\n",
               (unsigned)identity->node, (unsigned)identity->incarnation, identity->cluster,
               identity->level, offline->wal.files_count, (double)offline->wal.bytes / 1e6,
               offline->wal.last);
}

static int parts_look(const struct cli *cli, struct offline *offline, bool verify, struct sum *sum)
{
    char why[WHY_BYTES];
    struct folder_progress progress = {0};
    unsigned damaged_count = 0;
    for (unsigned i = 0; i < offline->identity.parts_count; i++) {
        struct store_look look = {0};
        if (offline_part(offline, i, verify, &look, why, sizeof(why)) != 0) {
            (void)cli_fail(EXIT_FAILED, "%s", why); /* The others may be whole. */
            damaged_count++;
            continue;
        }
        if (!verify) part_print(cli, i, &look);
        sum->runs_count += look.runs_count;
        sum->runs_bytes += look.runs_bytes;
        sum->rows_count += look.rows_count;
        folder_progress(cli, offline->env, &progress, look.runs_bytes, i,
                        offline->identity.parts_count);
    }
    return damaged_count == 0 ? EXIT_FINE : EXIT_FAILED;
}

static int folder_look(const struct cli *cli, struct env *env, const char *dir, bool verify)
{
    char why[WHY_BYTES];
    struct offline offline;
    struct sum sum = {0};
    if (offline_open(env, dir, &offline, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    if (!verify) head_print(cli, &offline);
    int rv = parts_look(cli, &offline, verify, &sum);
    if (!verify && cli->json) printf("]}\n");
    if (verify && rv == 0 && cli->json)
        printf("{\"partitions\":%u,\"runs\":%u,\"bytes\":%" PRIu64 ",\"rows\":%" PRIu64 "}\n",
               offline.identity.parts_count, sum.runs_count, sum.runs_bytes, sum.rows_count);
    else if (verify && rv == 0)
        printf("all is whole: %u partitions, %u runs, %.1f MB, %" PRIu64 " rows\n",
               offline.identity.parts_count, sum.runs_count, (double)sum.runs_bytes / 1e6,
               sum.rows_count);
    offline_close(&offline);
    return rv;
}

static int look(const struct cli *cli, bool verify)
{
    struct cli named = {0};
    struct env_uv *uv;
    const char *why;
    if (cli_set_dir(named.dir, cli->words[0], &why) != 0)
        return cli_fail(EXIT_USAGE, "%s: %s", cli->words[0], why);
    if (env_uv_create(NULL, &uv) != 0)
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    int rv = folder_look(cli, env_uv_env(uv), named.dir, verify);
    env_uv_destroy(uv);
    return rv;
}

int command_log_stat(struct cli *cli)
{
    return look(cli, false);
}

int command_log_verify(struct cli *cli)
{
    return look(cli, true);
}
