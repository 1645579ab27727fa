/* admin/cold/verify.c -- parley cold verify: check that all cold history is readable. The nodes
 * supply only the list of pieces. The data is read directly from the bucket, so that a node's cache
 * cannot hide a lost object. */
#include "admin/cli/size_text.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/cold/check.h"

/* Check every piece. `own` is true if `objects` is the bucket that the nodes use, rather than a
 * replica of it. Only then is the result stored as a health report in the cluster. */
static int verify(struct cli_link *link, struct objects *objects, bool own)
{
    struct cold_check check;
    cold_check_init(&check, objects);
    int err = cold_check_finish(&check, pieces_of_cluster(link, cold_check_add, &check));
    if (err != 0)
        return cli_fail(EXIT_FAILED, "the check is incomplete: %s", objects_why(objects, err));
    output_json(json_pack("{s:b, s:o, s:o, s:o, s:o, s:o}", "intact", check.lost_records == 0,
                          "pieces", json_of_uint(check.pieces), "records",
                          json_of_uint(check.records), "bytes", json_of_uint(check.bytes),
                          "lost_records", json_of_uint(check.lost_records), "lost_chats",
                          json_of_uint(check.lost_streams)));
    if (check.lost_records == 0) {
        output_text("cold history is intact: %" PRIu64 " record%s, %s\n", PLURAL(check.records),
                    SIZE_TEXT(check.bytes));
        if (own) conditions_clear(link, REPORT_COLD_LOST);
        return EXIT_FINE;
    }
    fflush(stdout);
    int rv = cli_fail(
        EXIT_FAILED,
        "%" PRIu64 " of %" PRIu64 " cold records are lost, in %" PRIu64
        " chat%s: restore the objects from the bucket's earlier versions or its "
        "replica, or with `parley backup restore-objects`, then run `parley cold verify` again",
        check.lost_records, check.records, PLURAL(check.lost_streams));
    return own ? conditions_report_failure(link, REPORT_COLD_LOST, "", rv) : rv;
}

static int run(struct cli *cli)
{
    struct survey survey;
    struct objects objects = {0};
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    rv = cli_connect(cli);
    if (rv == 0) rv = objects_open(&objects, cli->link, cli->options, &survey);
    const char *named = ((const struct cold_options *)cli->options)->url;
    const char *common = cold_nodes_setting(&survey, "bucket");
    bool own = named[0] == '\0' || (common != NULL && strcmp(named, common) == 0);
    survey_free(&survey);
    if (rv == 0) rv = verify(cli->link, &objects, own);
    objects_close(&objects);
    return rv;
}

const struct command COMMAND_COLD_VERIFY = {
    .name = "cold verify",
    .summary = "Check that all cold history can be read from the bucket",
    .details =
        "The command downloads and decrypts every cold record, by default from the nodes' bucket. "
        "It lists each missing or damaged object with the chats that it affects, and then exits "
        "with code 1. To check a replica of the bucket, name it with --cold-bucket.",
    .example = "parley cold verify --cold-bucket-login /etc/parley/cold.login",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(cold_options, COLD_OPTIONS),
    .run = run,
};
