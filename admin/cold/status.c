/* admin/cold/status.c -- parley cold status: show the cold history policy, how much history is in
 * the bucket, and any problems. */
#include "admin/cli/size_text.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/cold/pieces.h"
#include "admin/data/hot_rule.h"

static void print_total(const struct pieces_total *total)
{
    output_text("in the bucket: %" PRIu64 " record%s of %" PRIu64 " chat%s, %s\n",
                PLURAL(total->records), PLURAL(total->streams), SIZE_TEXT(total->bytes));
    if (total->inherited_pieces > 0)
        output_text("%" PRIu64 " of %" PRIu64
                    " piece%s in objects of a cluster from which this one was restored\n",
                    total->inherited_pieces, PLURAL(total->pieces));
    if (total->due_pieces > 0)
        output_text("%" PRIu64 " piece%s waiting to be rewritten without deleted messages\n",
                    PLURAL(total->due_pieces));
}

static int print_status(struct cli_link *link, const struct survey *survey)
{
    struct hot_rule rules[HOT_KINDS];
    struct pieces_total total;
    const char *bucket = cold_nodes_setting(survey, "bucket");
    int err = hot_rules_read(link, rules);
    if (err == 0) err = pieces_count(link, &total);
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot list cold history: %s", err_text(err));
    bool unreadable = bucket == NULL && total.pieces > 0;
    bool healthy = cold_nodes_healthy(survey) && !unreadable;
    output_json(json_pack("{s:b, s:s?, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "healthy", healthy,
                          "bucket", bucket, "rules", hot_rules_json(rules), "chats",
                          json_of_uint(total.streams), "records", json_of_uint(total.records),
                          "bytes", json_of_uint(total.bytes), "pieces", json_of_uint(total.pieces),
                          "inherited_pieces", json_of_uint(total.inherited_pieces), "due_pieces",
                          json_of_uint(total.due_pieces), "problems", cold_nodes_problems(survey)));
    cold_nodes_print(survey);
    if (bucket == NULL)
        output_text(
            "no node has a bucket%s\n",
            unreadable ? ", so cold history cannot be read: set cold-bucket in logd.ini" : "");
    hot_rules_print(rules);
    print_total(&total);
    return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
}

static int run(struct cli *cli)
{
    struct survey survey;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    rv = cli_connect(cli);
    if (rv == 0) rv = print_status(cli->link, &survey);
    survey_free(&survey);
    return rv;
}

const struct command COMMAND_COLD_STATUS = {
    .name = "cold status",
    .summary = "Show how much history is in the bucket, and any problems with it",
    .details =
        "The command does not contact the bucket. The exit code is 10 if there is a problem. To "
        "start moving history, use `parley org retention --hot-days N`.",
    .example = "parley cold status",
    .shared = CLI_CLUSTER,
    .run = run,
};
