/* admin/data/org_retention.c -- parley org retention: the default retention of chats. */
#include "admin/cli/audit.h"
#include "admin/cli/prompt.h"
#include "admin/data/expiry.h"
#include "admin/data/hot_rule.h"

struct org_retention_options {
    uint64_t days;
    bool forever, dry_run;
    struct hot_rule hot;
};

static const struct command_option OPTIONS[] = {
    {"days", "N", "Keep the last N days, and permanently delete anything older",
     OPTION_NUMBER(org_retention_options, days, 1, KEEP_DAYS_MAX, "days", 0)},
    {"forever", NULL, "Keep everything from now on", OPTION_FLAG(org_retention_options, forever)},
    {"hot-days", "N",
     "Move messages older than N days to the nodes' cold-bucket; 0 moves no more of them",
     OPTION_CUSTOM(org_retention_options, hot, hot_rule_parse)},
    {"dry-run", NULL, "Print how much history the policy would delete, and change nothing",
     OPTION_FLAG(org_retention_options, dry_run)},
    {OPTION_YES},
    {0},
};

static const char *const KIND_NAMES[RETENTION_KINDS] = {"channels", "direct chats"};

static int set_rules(struct cli *cli, enum retention_kind kind, uint64_t days)
{
    struct cli_link *link = cli->link;
    struct audit *audit;
    const char *how = retention_default_text(link->task, kind, days).data;
    int rv = record_begin(cli, link, "org.keep", "", how, &audit);
    if (rv != 0) return rv;
    int err = retention_set_default(link->task, kind, days);
    record_end(link, audit, err);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "the policy may have been set for only some chats; run the command again: %s",
                    err_text(err));
}

static int print_rules(struct cli_link *link, json_t *amount)
{
    uint64_t ms[RETENTION_KINDS];
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        bool partial = false;
        int err = retention_default(link->task, i, &ms[i], &partial);
        if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
        if (partial)
            return cli_fail(
                EXIT_FAILED,
                "the retention of %s was set for only some chats of that kind; set it again",
                KIND_NAMES[i]);
    }
    struct hot_rule hot[HOT_KINDS];
    int err = hot_rules_read(link, hot);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    output_json(json_pack("{s:o, s:o, s:o, s:O*}", "groups_ms", json_of_uint(ms[0]), "direct_ms",
                          json_of_uint(ms[1]), "cold", hot_rules_json(hot), "deleting", amount));
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        if (ms[i] == 0)
            output_text("%s: forever\n", KIND_NAMES[i]);
        else
            output_text("%s: %" PRIu64 " day%s\n", KIND_NAMES[i], PLURAL(ms[i] / DAY_MS));
    }
    if (hot_rules_any(hot)) hot_rules_print(hot);
    return EXIT_FINE;
}

static int run(struct cli *cli)
{
    const struct org_retention_options *options = cli->options;
    json_t *amount = NULL;
    const char *word = cli->words[0] == NULL ? "" : cli->words[0];
    enum retention_kind kind = strcmp(word, "channels") == 0 || strcmp(word, "groups") == 0
                                   ? RETENTION_GROUPS
                               : strcmp(word, "direct") == 0 ? RETENTION_DIRECT
                                                             : RETENTION_KINDS;
    bool writes = options->days > 0 || options->forever;
    if (cli->words[0] != NULL && kind == RETENTION_KINDS)
        return cli_fail(EXIT_USAGE, "unknown kind of chat \"%.80s\": expected channels or direct",
                        cli->words[0]);
    if (options->days > 0 && options->forever)
        return cli_fail(EXIT_USAGE, "--forever cannot be used with --days");
    bool moves = options->hot.mode != HOT_NONE;
    if (options->dry_run && !writes)
        return cli_fail(EXIT_USAGE, "--dry-run requires --days or --forever");
    int rv = (writes || moves) && !options->dry_run ? cli_connect_to_change(cli) : cli_connect(cli);
    if (rv == 0 && writes)
        rv = expiry_review_default(cli->link, kind, options->days, options->dry_run, &amount);
    if (options->dry_run) return rv;
    if (rv == 0 && moves)
        rv = hot_rules_set(cli, kind == RETENTION_KINDS ? HOT_KINDS : (enum hot_kind)kind,
                           options->hot);
    if (rv == 0 && writes) rv = set_rules(cli, kind, options->days);
    return rv != 0 ? rv : print_rules(cli->link, amount);
}

const struct command COMMAND_ORG_KEEP = {
    .name = "org retention",
    .arguments = "[channels|direct]",
    .summary = "Show or set the default retention of chats",
    .details =
        "Without an argument, the command applies to both channels and direct messages. To "
        "override the default for one chat, use `parley retention`. --hot-days deletes nothing: "
        "moved messages stay readable. `groups` is an alias of `channels`.",
    .example =
        "parley org retention direct --days 365\n"
        "parley org retention --hot-days 90",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(org_retention_options, OPTIONS),
    .run = run,
};
