/* admin/cluster/top.c -- parley top: show each node's load, bottlenecks and the top senders.
 *
 * All nodes are polled twice, WATCH_MS apart; admin/cluster/slow.h compares the responses. */
#include <stdlib.h>
#include <time.h>

#include "admin/cli/dates.h"
#include "admin/cli/survey.h"
#include "admin/cluster/senders.h"
#include "admin/cluster/slow.h"

enum { WATCH_MS = 2000, CELL_BYTES = 32 };

struct top_options {
    int64_t since_ms, until_ms;
};

static const struct command_option OPTIONS[] = {
    {"since", "TIME", "Show the top senders since TIME: 12h, or '2026-12-24 18:30' in UTC",
     OPTION_DATE(top_options, since_ms)},
    {"until", "TIME", "Stop counting at TIME (default: now)", OPTION_DATE(top_options, until_ms)},
    {0},
};

static const char *time_text(uint64_t us, char out[CELL_BYTES])
{
    snprintf(out, CELL_BYTES, "%.1f ms", (double)us / 1000);
    return us == 0 ? "-" : out;
}

static void top_table(const struct survey *survey, const struct slow_node nodes[])
{
    struct output_table table = {0};
    unsigned count = survey->cli->nodes_count;
    char why[SLOW_WHY_BYTES], queue[CELL_BYTES], commit[CELL_BYTES], disk[CELL_BYTES];
    bool slow = false;
    output_row(&table, NULL, "NODE\tWRITES/S\tREADS/S\tREFUSED/S\tQUEUE P99\tCOMMIT P99\tDISK P99");
    for (unsigned i = 0; i < count; i++) {
        const struct slow_node *node = &nodes[i];
        if (!node->known) continue;
        output_row(&table, NULL, "%u\t%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%s\t%s\t%s",
                   survey_node(survey, i), node->writes_per_s, node->reads_per_s,
                   node->refused_per_s, time_text(node->queue_us, queue),
                   time_text(node->commit_us, commit), time_text(node->sync_us, disk));
    }
    output_table_print(&table);
    for (unsigned i = 0; i < count; i++) {
        if (survey_drained(survey, survey_node(survey, i)) || !slow_why(nodes, count, i, why))
            continue;
        char address[IDENTITY_ADDRESS_BYTES];
        identity_address_text(&survey->cli->nodes[i], address);
        if (survey_node(survey, i) == 0)
            printf("node at %s: %s\n", address, why);
        else
            printf("node %u: %s\n", survey_node(survey, i), why);
        slow = true;
    }
    if (!slow) printf("no bottlenecks found in the log store\n");
    putchar('\n');
}

/* Print the top senders. Takes ownership of `nodes` (may be NULL), and adds it to the JSON. */
static void senders_print(const struct senders *senders, const char *who_head,
                          const char *sent_head, json_t *nodes)
{
    struct output_table table = {0};
    if (senders->count > 0) output_row(&table, NULL, "%s\t%s\tMOST ACTIVE IN", who_head, sent_head);
    for (unsigned i = 0; i < senders->count; i++) {
        const struct sent *sent = &senders->sent[i];
        char *who = person_text(&senders->people[i]);
        json_t *json =
            json_pack("{s:s, s:s*, s:I, s:s}", "user", senders->people[i].id, "name",
                      senders->people[i].name, "sent", (json_int_t)sent->count, "c", sent->chat);
        output_row(&table, json, "%s\t%" PRIu64 "\t%s", who, sent->count, sent->chat);
        free(who);
    }
    output_json(json_pack("{s:o*, s:o, s:b}", "nodes", nodes, "senders",
                          output_table_finish(&table), "senders_whole",
                          senders->err == 0 && !senders->more));
    if (senders->err != 0)
        output_text("the list of top senders may be incomplete: %s\n", err_text(senders->err));
    else if (senders->more)
        output_text(
            "too many chats were active to read them all, so these counts cover only some of "
            "them\n");
    else if (senders->count == 0)
        output_text("no messages were sent\n");
}

static json_t *top_json(const struct survey *survey, const struct slow_node nodes[])
{
    json_t *rows = json_array();
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct slow_node *node = &nodes[i];
        char why[SLOW_WHY_BYTES] = "";
        (void)slow_why(nodes, survey->cli->nodes_count, i, why);
        json_array_append_new(
            rows,
            json_pack("{s:i, s:I, s:I, s:I, s:I, s:I, s:I, s:s}", "node",
                      (int)survey_node(survey, i), "writes_per_s", (json_int_t)node->writes_per_s,
                      "reads_per_s", (json_int_t)node->reads_per_s, "refused_per_s",
                      (json_int_t)node->refused_per_s, "queue_p99_us", (json_int_t)node->queue_us,
                      "commit_p99_us", (json_int_t)node->commit_us, "disk_p99_us",
                      (json_int_t)node->sync_us, "slow", why));
    }
    return rows;
}

static int top_since(struct cli *cli, int64_t since_ms, int64_t until_ms)
{
    struct senders senders;
    if (since_ms == 0) return cli_fail(EXIT_USAGE, "--until requires --since");
    if (until_ms != 0 && until_ms <= since_ms)
        return cli_fail(EXIT_USAGE, "--until must be later than --since");
    /* Reject a start time in the future, which would give an empty result. This happens when an
     * operator east of UTC passes a local time. */
    if (since_ms / 1000 > (int64_t)time(NULL) + 1)
        return cli_fail(
            EXIT_USAGE,
            "--since is in the future; times are in UTC unless they have an offset such as +02:00");
    int rv = senders_since(cli, since_ms, until_ms, &senders);
    if (rv != 0) return rv;
    senders_print(&senders, "TOP SENDERS", "SENT", NULL);
    people_free(senders.people, senders.count);
    return senders.err == 0 ? EXIT_FINE : EXIT_FAILED;
}

static int run(struct cli *cli)
{
    const struct top_options *options = cli->options;
    struct survey before, after;
    struct slow_node nodes[NODES_MAX];
    struct senders senders;
    if (options->since_ms != 0 || options->until_ms != 0)
        return top_since(cli, options->since_ms, options->until_ms);
    int rv = survey_make(cli, &before);
    if (rv != 0) return rv;
    (void)nanosleep(&(struct timespec){.tv_sec = WATCH_MS / 1000}, NULL);
    rv = survey_ask(cli, &after);
    if (rv == 0) {
        for (unsigned i = 0; i < cli->nodes_count; i++)
            nodes[i] = slow_measure(before.nodes[i].tree, after.nodes[i].tree);
        senders_find(&before, WATCH_MS, &senders);
        if (!output_is_json()) top_table(&before, nodes);
        senders_print(&senders, "TOP SENDERS", "SENT IN 2 S", top_json(&before, nodes));
        people_free(senders.people, senders.count);
        survey_free(&after);
    }
    survey_free(&before);
    return rv;
}

const struct command COMMAND_TOP = {
    .name = "top",
    .summary = "Show the load on each node, bottlenecks and the top senders",
    .details =
        "The command samples the cluster for two seconds. With --since, it shows the top senders "
        "of a past period instead.",
    .example =
        "parley top\n"
        "parley top --since 12h",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(top_options, OPTIONS),
    .run = run,
};
