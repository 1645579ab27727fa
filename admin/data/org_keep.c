/* admin/data/org_keep.c -- parley org retention: see org_keep.h. */
#include "admin/data/org_keep.h"

#include "admin/cli/audit.h"
#include "admin/cli/sync.h"
#include "admin/data/hot_rule.h"
#include "log/base/level.h"

struct org_keep_options {
    uint64_t days;
    bool forever;
    struct hot_rule hot;
};

static const struct command_option OPTIONS[] = {
    {"days", "N", "Keep the last N days, and permanently delete anything older",
     OPTION_NUMBER(org_keep_options, days, 1, KEEP_DAYS_MAX, "days", 0)},
    {"forever", NULL, "Keep everything from now on", OPTION_FLAG(org_keep_options, forever)},
    {"hot-days", "N",
     "Move messages older than N days to the nodes' cold-bucket; 0 moves no more of them",
     OPTION_CUSTOM(org_keep_options, hot, hot_rule_parse)},
    {0},
};

static const struct keep_rule {
    const char *argument, *name, *key;
} RULES[] = {{"groups", "groups", KEEP_RULE GROUP_STREAM},
             {"direct", "direct chats", KEEP_RULE DIRECT_STREAM}};

static int read_rule(struct cli_link *link, part_t part, const struct keep_rule *rule, uint64_t *ms)
{
    char name[SYNC_STREAM_BYTES];
    struct item_view item;
    int err = db_get(link->task, sync_stream_in(link, part, RULE_STREAMS, name),
                     slice_str(rule->key), &item);
    *ms = keep_number(item.value);
    return err;
}

int org_keep_of(struct cli_link *link, struct slice chat, uint64_t *ms)
{
    enum chat_kind kind = chat_parse(chat, NULL, NULL);
    *ms = 0;
    if (kind == CHAT_INVALID) return 0;
    return read_rule(link, client_partition_of(link->client, chat), &RULES[kind == CHAT_DIRECT],
                     ms);
}

/* only: NULL to set both rules. */
static int set_rules(struct cli *cli, const struct keep_rule *only, uint64_t days)
{
    struct cli_link *link = cli->link;
    char how[64], period[32] = "forever", name[SYNC_STREAM_BYTES];
    struct audit *audit;
    if (client_level(link->client) < LEVEL_TOLD)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    if (days > 0) snprintf(period, sizeof(period), "%" PRIu64 " day%s", PLURAL(days));
    snprintf(how, sizeof(how), "%s keep: %s", only == NULL ? "chats" : only->name, period);
    int rv = record_begin(cli, link, "org.keep", "", how, &audit), err = 0;
    if (rv != 0) return rv;
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++) {
        struct db_txn *txn =
            db_txn(link->task, sync_stream_in(link, (part_t)part, RULE_STREAMS, name));
        for (size_t i = 0; i < ARRAY_COUNT(RULES); i++)
            if (only == NULL || only == &RULES[i])
                db_set_or_drop(txn, slice_str(RULES[i].key), keep_value(link->task, days * DAY_MS));
        err = sync_commit(txn);
    }
    record_end(link, audit, err);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "the policy may have been set for only some chats; run the command again: %s",
                    err_text(err));
}

/* Partitions differ if the command that wrote the rules was interrupted. */
static int print_rules(struct cli_link *link)
{
    uint64_t ms[ARRAY_COUNT(RULES)] = {0}, other;
    for (size_t i = 0; i < ARRAY_COUNT(RULES); i++) {
        for (unsigned part = 0; part < client_partitions(link->client); part++) {
            int err = read_rule(link, (part_t)part, &RULES[i], part == 0 ? &ms[i] : &other);
            if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
            if (part > 0 && other != ms[i])
                return cli_fail(
                    EXIT_FAILED,
                    "the retention of %s was set for only some chats of that kind; set it again",
                    RULES[i].name);
        }
    }
    struct hot_rule hot[HOT_KINDS];
    int err = hot_rules_read(link, hot);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    output_json(json_pack("{s:o, s:o, s:o}", "groups_ms", json_of_uint(ms[0]), "direct_ms",
                          json_of_uint(ms[1]), "cold", hot_rules_json(hot)));
    for (size_t i = 0; i < ARRAY_COUNT(RULES); i++) {
        if (ms[i] == 0)
            output_text("%s: forever\n", RULES[i].name);
        else
            output_text("%s: %" PRIu64 " day%s\n", RULES[i].name, PLURAL(ms[i] / DAY_MS));
    }
    if (hot_rules_any(hot)) hot_rules_print(hot);
    return EXIT_FINE;
}

static int run(struct cli *cli)
{
    const struct org_keep_options *options = cli->options;
    const struct keep_rule *only = NULL;
    bool writes = options->days > 0 || options->forever;
    for (size_t i = 0; i < ARRAY_COUNT(RULES) && cli->words[0] != NULL; i++)
        if (strcmp(cli->words[0], RULES[i].argument) == 0) only = &RULES[i];
    if (cli->words[0] != NULL && only == NULL)
        return cli_fail(EXIT_USAGE, "unknown kind of chat \"%.80s\": expected groups or direct",
                        cli->words[0]);
    if (options->days > 0 && options->forever)
        return cli_fail(EXIT_USAGE, "--forever cannot be used with --days");
    bool moves = options->hot.mode != HOT_NONE;
    int rv = writes || moves ? cli_connect_to_change(cli) : cli_connect(cli);
    if (rv == 0 && moves)
        rv = hot_rules_set(cli, only == NULL ? HOT_KINDS : (enum hot_kind)(only - RULES),
                           options->hot);
    if (rv == 0 && writes) rv = set_rules(cli, only, options->days);
    return rv != 0 ? rv : print_rules(cli->link);
}

const struct command COMMAND_ORG_KEEP = {
    .name = "org retention",
    .alias = "org keep",
    .arguments = "[groups|direct]",
    .summary = "Show or set the default retention of chats",
    .details =
        "Without an argument, the command applies to both groups and direct chats. To override the "
        "default for one chat, use `parley retention`. --hot-days deletes nothing: moved messages "
        "stay readable.",
    .example =
        "parley org retention direct --days 365\n"
        "parley org retention --hot-days 90",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(org_keep_options, OPTIONS),
    .run = run,
};
