/* admin/data/org_retention.c -- parley org retention: the default retention of chats. */
#include "admin/cli/prompt.h"
#include "admin/data/expiry.h"
#include "admin/data/hot_rule.h"

struct org_retention_options {
    uint64_t days;
    bool forever;
    struct expiry_options expiry;
    struct hot_rule hot;
};

static const struct command_option OPTIONS[] = {
    {"days", "N", "Keep the last N days, and delete anything older",
     OPTION_NUMBER(org_retention_options, days, 1, KEEP_DAYS_MAX, "days", 0)},
    {"forever", NULL, "Keep everything from now on", OPTION_FLAG(org_retention_options, forever)},
    {"hot-days", "N",
     "Move messages older than N days to the nodes' cold-bucket; 0 moves no more of them",
     OPTION_CUSTOM(org_retention_options, hot, hot_rule_parse)},
    {OPTION_GROUP(org_retention_options, expiry, EXPIRY_OPTIONS)},
    {OPTION_YES},
    {0},
};

static const char *const KIND_NAMES[RETENTION_KINDS] = {"channels", "direct chats"};

static int set_rules(struct cli *cli, enum retention_kind kind, uint64_t days,
                     struct expiry_options options)
{
    int err = retention_set_default(cli->link->task, kind, days, options.now);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "the policy may have been set for only some chats; run the command again: %s",
                    err_text(err));
}

static const char *const KIND_WORDS[RETENTION_KINDS] = {"channels", "direct"};

/* Run --undo, or --now without a new policy, on the defaults that were recently shortened. */
static int undo_or_finalize(struct cli *cli, enum retention_kind kind, json_t **amount)
{
    const struct expiry_options options =
        ((const struct org_retention_options *)cli->options)->expiry;
    bool found = false;
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        struct retention_undo undo;
        uint64_t ms;
        if (kind != RETENTION_KINDS && kind != i) continue;
        int err = retention_default_undo(cli->link->task, i, &undo);
        if (err == 0) err = retention_default(cli->link->task, i, &ms, &(bool){false});
        if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
        if (undo.until_ms == 0) continue;
        found = true;
        uint64_t days = options.undo ? undo.policy.days : (ms + DAY_MS - 1) / DAY_MS;
        int rv = options.undo ? 0 : expiry_review_default(cli->link, i, days, options, amount);
        if (rv == 0) rv = set_rules(cli, i, days, options);
        if (rv != 0) return rv;
    }
    if (found || options.now) return 0;
    return cli_fail(EXIT_FAILED, "the default was not shortened in the last 7 days");
}

static int print_rules(struct cli_link *link, json_t *amount)
{
    uint64_t ms[RETENTION_KINDS];
    struct retention_undo undo[RETENTION_KINDS];
    json_t *undoable[RETENTION_KINDS];
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        bool partial = false;
        int err = retention_default(link->task, i, &ms[i], &partial);
        if (err == 0) err = retention_default_undo(link->task, i, &undo[i]);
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
    for (unsigned i = 0; i < RETENTION_KINDS; i++) {
        if (ms[i] == 0)
            output_text("%s: forever\n", KIND_NAMES[i]);
        else
            output_text("%s: %" PRIu64 " day%s\n", KIND_NAMES[i], PLURAL(ms[i] / DAY_MS));
    }
    if (hot_rules_any(hot)) hot_rules_print(hot);
    for (unsigned i = 0; i < RETENTION_KINDS; i++)
        undoable[i] = expiry_print_undo(
            link->task, undo[i],
            task_format(link->task, "parley org retention %s", KIND_WORDS[i]).data);
    output_json(json_pack("{s:o, s:o, s:o*, s:o*, s:o, s:O*}", "groups_ms", json_of_uint(ms[0]),
                          "direct_ms", json_of_uint(ms[1]), "groups_undo", undoable[0],
                          "direct_undo", undoable[1], "cold", hot_rules_json(hot), "deleting",
                          amount));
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
    const struct expiry_options expiry = options->expiry;
    bool ends_week = !writes && (expiry.undo || expiry.now);
    if (expiry.undo && (writes || expiry.now))
        return cli_fail(EXIT_USAGE, "--undo cannot be used with a new policy or --now");
    if (expiry.dry_run && !writes)
        return cli_fail(EXIT_USAGE, "--dry-run requires --days or --forever");
    int rv = (writes || moves || ends_week) && !expiry.dry_run ? cli_connect_to_change(cli)
                                                               : cli_connect(cli);
    if (rv == 0 && writes)
        rv = expiry_review_default(cli->link, kind, options->days, expiry, &amount);
    if (expiry.dry_run) return rv;
    if (rv == 0 && ends_week) rv = undo_or_finalize(cli, kind, &amount);
    if (rv == 0 && moves)
        rv = hot_rules_set(cli, kind == RETENTION_KINDS ? HOT_KINDS : (enum hot_kind)kind,
                           options->hot);
    if (rv == 0 && writes) rv = set_rules(cli, kind, options->days, expiry);
    return rv != 0 ? rv : print_rules(cli->link, amount);
}

const struct command COMMAND_ORG_KEEP = {
    .name = "org retention",
    .arguments = "[channels|direct]",
    .summary = "Show or set the default retention of chats",
    .details =
        "Without an argument, the command applies to both channels and direct messages. To "
        "override the default for one chat, use `parley retention`. What a shorter default removes "
        "is first hidden for 7 days, in which --undo or any longer default brings it back. "
        "--hot-days deletes nothing: moved messages stay readable. `groups` is an alias of "
        "`channels`.",
    .example =
        "parley org retention direct --days 365\n"
        "parley org retention --hot-days 90",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(org_retention_options, OPTIONS),
    .run = run,
};
