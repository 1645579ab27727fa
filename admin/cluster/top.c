/* admin/cluster/top.c -- parley top: what each node does right now, what is slow, and who sends
 * most.
 *
 * All nodes are asked twice, WATCH_MS apart; admin/cluster/slow.h compares the answers. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "admin/cli/survey.h"
#include "admin/cli/table.h"
#include "admin/cli/terminal.h"
#include "admin/cluster/senders.h"
#include "admin/cluster/slow.h"

enum { WATCH_MS = 2000, CELL_BYTES = 32 };

static void number_put(struct table *table, uint64_t value)
{
    char text[CELL_BYTES];
    snprintf(text, sizeof(text), "%llu", (unsigned long long)value);
    table_put(table, text);
}

static void time_put(struct table *table, uint64_t us)
{
    char text[CELL_BYTES] = "-";
    if (us != 0) snprintf(text, sizeof(text), "%.1f ms", (double)us / 1000);
    table_put(table, text);
}

static void top_table(const struct survey *survey, const struct slow_node nodes[])
{
    static const char *const HEADS[] = {"NODE",      "WRITES/S",   "READS/S", "REFUSED/S",
                                        "QUEUE P99", "COMMIT P99", "DISK P99"};
    struct table table = {.columns = ARRAY_COUNT(HEADS)};
    unsigned count = survey->cli->nodes_count;
    char why[SLOW_WHY_BYTES];
    bool slow = false;
    for (size_t i = 0; i < ARRAY_COUNT(HEADS); i++)
        table_put(&table, HEADS[i]);
    for (unsigned i = 0; i < count; i++) {
        if (!nodes[i].known) continue;
        number_put(&table, survey_node(survey, i));
        number_put(&table, nodes[i].writes_per_s);
        number_put(&table, nodes[i].reads_per_s);
        number_put(&table, nodes[i].refused_per_s);
        time_put(&table, nodes[i].queue_us);
        time_put(&table, nodes[i].commit_us);
        time_put(&table, nodes[i].sync_us);
    }
    table_print(&table);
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
    if (!slow) printf("nothing is slow in the log store\n");
}

static void senders_table(const struct senders *senders, const char *who_head,
                          const char *sent_head)
{
    const char *const heads[] = {who_head, sent_head, "MOST OF IT IN"};
    struct table table = {.columns = ARRAY_COUNT(heads)};
    for (size_t i = 0; i < ARRAY_COUNT(heads) && senders->count > 0; i++)
        table_put(&table, heads[i]);
    for (unsigned i = 0; i < senders->count; i++) {
        char *who = person_text(&senders->people[i]);
        table_put(&table, who);
        number_put(&table, senders->sent[i].count);
        table_put(&table, senders->sent[i].chat);
        free(who);
    }
    table_print(&table);
    if (senders->err != 0)
        printf("who sends most is not known for sure: %s\n", err_text(senders->err));
    else if (senders->more)
        printf("of a part of the chats: more changed than are read\n");
    else if (senders->count == 0)
        printf("nobody sent anything\n");
}

static json_t *senders_json(const struct senders *senders)
{
    json_t *rows = json_array();
    for (unsigned i = 0; i < senders->count; i++)
        json_array_append_new(
            rows, json_pack("{s:s, s:s*, s:I, s:s}", "user", senders->people[i].id, "name",
                            senders->people[i].name, "sent", (json_int_t)senders->sent[i].count,
                            "c", senders->sent[i].chat));
    return rows;
}

/* nodes: taken; may be NULL. */
static void json_print(json_t *nodes, const struct senders *senders)
{
    json_t *all = json_pack("{s:o*, s:o, s:b}", "nodes", nodes, "senders", senders_json(senders),
                            "senders_whole", senders->err == 0 && !senders->more);
    terminal_json(all);
    putchar('\n');
    json_decref(all);
}

static void top_json(const struct survey *survey, const struct slow_node nodes[],
                     const struct senders *senders)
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
    json_print(rows, senders);
}

static int top_since(struct cli *cli)
{
    struct senders senders;
    if (cli->since_ms == 0) return cli_fail(EXIT_USAGE, "--until needs --since");
    if (cli->until_ms != 0 && cli->until_ms <= cli->since_ms)
        return cli_fail(EXIT_USAGE, "--until must be later than --since");
    /* A local time east of UTC would otherwise report that nobody sent anything. */
    if (cli->since_ms / 1000 > (int64_t)time(NULL) + 1)
        return cli_fail(
            EXIT_USAGE,
            "--since is in the future; times are in UTC unless they have an offset such as +02:00");
    int rv = senders_since(cli, &senders);
    if (rv != 0) return rv;
    if (cli->json)
        json_print(NULL, &senders);
    else
        senders_table(&senders, "WHO SENT MOST", "SENT");
    people_free(senders.people, senders.count);
    return senders.err == 0 ? EXIT_FINE : EXIT_FAILED;
}

int command_top(struct cli *cli)
{
    struct survey before, after;
    struct slow_node nodes[NODES_MAX];
    struct senders senders;
    if (cli->since_ms != 0 || cli->until_ms != 0) return top_since(cli);
    int rv = survey_make(cli, &before);
    if (rv != 0) return rv;
    (void)nanosleep(&(struct timespec){.tv_sec = WATCH_MS / 1000}, NULL);
    rv = survey_ask(cli, &after);
    if (rv == 0) {
        for (unsigned i = 0; i < cli->nodes_count; i++)
            nodes[i] = slow_measure(before.nodes[i].tree, after.nodes[i].tree);
        senders_find(&before, WATCH_MS, &senders);
        if (cli->json) {
            top_json(&before, nodes, &senders);
        } else {
            top_table(&before, nodes);
            putchar('\n');
            senders_table(&senders, "WHO SENDS MOST", "IN 2 S");
        }
        people_free(senders.people, senders.count);
        survey_free(&after);
    }
    survey_free(&before);
    return rv;
}
