/* admin/restore_command.c -- parley restore. It is above both restore/ and dev/, because a drill
 * runs its own daemons. */
#include "admin/cli/dates.h"
#include "admin/dev/dev.h"
#include "admin/restore/restore.h"

/* Not the default of `parley dev`, whose ports a real node on this machine would need. */
enum { DRILL_PORT = 17000 };

struct restore_command_options {
    struct restore_options restore;
    bool drill;
    const char *dir;
    uint64_t port;
};

static const struct command_option OPTIONS[] = {
    {"drill", NULL, "Test the backup: run a copy on this machine that cannot touch anything real",
     OPTION_FLAG(restore_command_options, drill)},
    {"dir", "DIR", "Keep the drill in DIR, replacing any earlier drill there (default: drill)",
     OPTION_NONEMPTY(restore_command_options, dir)},
    {"port", "P", "Set the drill's base port; its web client is on P+1001 (default: 17000)",
     OPTION_NUMBER(restore_command_options, port, 1, 64400, "as the port", 0)},
    {"dry-run", NULL,
     "Check the backup and any --nodes, print what would be restored, and change nothing; with "
     "--drill, restore a copy and delete it",
     OPTION_FLAG(restore_command_options, restore.dry_run)},
    {"until", "DATE",
     "Restore the latest state that the backups have from DATE or earlier, such as '2026-12-24 "
     "18:30' (UTC)",
     OPTION_PAST_DATE(restore_command_options, restore.until_ms)},
    {"partitions", "N",
     "Give the new cluster N partitions, a multiple of the backup's (default: as in the backup)",
     OPTION_NUMBER(restore_command_options, restore.partitions, 1, PARTITIONS_MAX, "partitions",
                   0)},
    RESTORE_REPLICAS_OPTION(restore_command_options, restore.replicas),
    {"revocations", "FOLDER",
     "Reapply the deletions and access revocations in a newer folder or its recovery file; with "
     "'none', data deleted after the backup comes back",
     OPTION_NONEMPTY(restore_command_options, restore.revocations)},
    {"salvage", NULL,
     "Restore whatever is readable; damaged partitions may be out of date or empty",
     OPTION_FLAG(restore_command_options, restore.salvage)},
    {OPTION_GROUP(restore_command_options, restore.folder, FOLDER_OPTIONS)},
    {0},
};

static int run_drill(struct cli *cli, const struct restore_command_options *options)
{
    struct restore_options restore = options->restore;
    restore.dry_run = false;
    if (cli->nodes_count > 0 || restore.replicas != 0)
        return cli_fail(EXIT_USAGE,
                        "a drill starts its own node: leave out --nodes and --replicas");
    cli->port = options->port != 0 ? options->port : DRILL_PORT;
    cli->tls = (struct tls_settings){0}; /* A drill has its own certificate authority. */
    int rv = cli_absolute(options->dir[0] != '\0' ? options->dir : "drill", cli->dir);
    return rv != 0 ? rv : dev_drill(cli, &restore, cli->words[0], options->restore.dry_run);
}

static int run(struct cli *cli)
{
    const struct restore_command_options *options = cli->options;
    bool dry_run = options->restore.dry_run;
    struct restore_job job;
    if (options->drill) return run_drill(cli, options);
    if (options->dir[0] != '\0' || options->port != 0)
        return cli_fail(EXIT_USAGE, "--dir and --port require --drill");
    int rv = dry_run && cli->nodes_count == 0 ? restore_open_offline(cli, &options->restore, &job)
                                              : restore_open(cli, &options->restore, &job);
    if (rv != 0) return rv;
    rv = restore_plan_backup(&job, cli->words[0]);
    if (rv == 0) rv = dry_run ? restore_dry_run(&job) : restore_run(&job);
    if (rv == 0) output_json(dry_run ? restore_report_plan(&job) : restore_report(&job));
    restore_close(&job);
    return rv;
}

const struct command COMMAND_RESTORE = {
    .name = "restore",
    .arguments = "[FOLDER]",
    .summary = "Build a new cluster from a backup",
    .details =
        "Start logd with an empty data directory on every node, and list all the nodes in --nodes. "
        "Messages deleted after the backup stay deleted, and access revoked after it stays "
        "revoked. If the command is interrupted, run it again. A drill needs no nodes, and keeps "
        "running in the background. FOLDER may be a recovery file, and defaults to this machine's "
        "repository. The new cluster supersedes the old one.",
    .example =
        "parley restore recovery.json --drill\n"
        "parley restore recovery.json --nodes 10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(restore_command_options, OPTIONS),
    .run = run,
};
