/* admin/cluster/status.c -- parley status: the state of each node, and what to do about problems.
 */

#include <time.h>

#include "admin/cli/machine.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/backup_report.h"
#include "admin/cluster/change.h"
#include "admin/cluster/cold_nodes.h"
#include "admin/cluster/gaps.h"
#include "admin/cluster/group_report.h"
#include "admin/cluster/health.h"
#include "admin/cluster/key_report.h"
#include "admin/cluster/region_report.h"
#include "admin/cluster/upgrade.h"
#include "chatd/health/upgrade.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"
#include "raft/program/cert_watch.h"

enum { LIST_BYTES = 1400, VERSION_BYTES = 48, HANDOVER_POLLS = 3, HANDOVER_PAUSE_MS = 100 };

/* "0-3,7": the partitions whose words are these. */
static void parts_list(const struct part_view *views, unsigned count, const char *words,
                       char out[LIST_BYTES])
{
    size_t used = 0;
    out[0] = '\0';
    for (unsigned p = 0; p < count; p++) {
        if (strcmp(views[p].words, words) != 0) continue;
        if (used + 24 >= LIST_BYTES) {
            snprintf(out + used, LIST_BYTES - used, ",...");
            break;
        }
        unsigned last = p;
        while (last + 1 < count && strcmp(views[last + 1].words, words) == 0)
            last++;
        const char *comma = used == 0 ? "" : ",";
        used += (size_t)(last == p
                             ? snprintf(out + used, LIST_BYTES - used, "%s%u", comma, p)
                             : snprintf(out + used, LIST_BYTES - used, "%s%u-%u", comma, p, last));
        p = last;
    }
}

static unsigned node_leads(const json_t *tree)
{
    unsigned leads = 0;
    size_t k;
    json_t *part;
    json_array_foreach(json_object_get(tree, "partitions"), k, part)
    {
        if (json_is_true(json_object_get(part, "leads"))) leads++;
    }
    return leads;
}

static json_t *front_ends_json(const struct health_facts *facts)
{
    json_t *list = facts->front_ends != NULL ? json_array() : json_null();
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        json_array_append_new(list, json_pack("{s:s, s:s}", "name", json_member_text(front, "name"),
                                              "version", json_member_text(front, "version")));
    }
    return list;
}

static void front_ends_print(const struct health_facts *facts)
{
    if (facts->front_ends == NULL) return;
    printf("front-ends:%s", json_array_size(facts->front_ends) == 0 ? " none found" : "");
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        printf("%s ", i == 0 ? "" : ",");
        output_escaped(json_member_slice(front, "name"));
        printf(" (");
        output_escaped(json_member_slice(front, "version"));
        putchar(')');
    }
    putchar('\n');
}

static void status_json(const struct survey *survey, const struct part_view *views, unsigned count,
                        const struct key_report *keys, const struct health_facts *facts,
                        json_t *backups, bool healthy)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        char words[HEALTH_TEXT_BYTES], address[HEALTH_TEXT_BYTES];
        snprintf(address, sizeof(address), "%s", ADDRESS_TEXT(&survey->cli->nodes[i]));
        json_t *node = json_pack("{s:s, s:b, s:s}", "address", address, "up", said->tree != NULL,
                                 "problem", health_of_node(facts, i, words));
        json_object_set_new(node, "version",
                            json_pack("O?", json_object_get(said->tree, "version")));
        json_object_set_new(node, "change", change_json(said));
        if (said->tree != NULL) json_object_set(node, "status", said->tree);
        json_array_append_new(nodes, node);
    }
    int64_t due_ms = upgrade_due_ms(facts);
    char advice[ADVICE_BYTES];
    output_json(json_pack(
        "{s:b, s:s, s:i, s:o, s:o, s:o, s:o, s:o, s:o, s:O?, s:o, s:o}", "healthy", (int)healthy,
        "advice", advice_text(survey, advice), "level", (int)survey_level(survey), "nodes", nodes,
        "partitions", health_json(views, count), "encryption_at_rest", key_report_json(keys),
        "cold_problems", cold_nodes_problems(survey), "conditions", conditions_json(facts),
        "front_ends", front_ends_json(facts), "backups", backups, "upgrade_ms",
        due_ms != 0 ? json_integer(due_ms) : json_null(), "gaps", gaps_find(facts, backups)));
}

static bool cert_expires_soon(const json_t *tree)
{
    const json_t *days = json_object_get(tree, "cert_days");
    return days != NULL && json_integer_value(days) < CERT_WARN_DAYS;
}

/* What is no fault yet, behind its state. */
static void cert_words(const json_t *tree, char out[HEALTH_TEXT_BYTES])
{
    out[0] = '\0';
    if (cert_expires_soon(tree))
        snprintf(out, HEALTH_TEXT_BYTES, "; its certificate expires in %" PRIu64 " day%s",
                 PLURAL(json_integer_value(json_object_get(tree, "cert_days"))));
}

/* Its zone, and what it has unless that is all. */
static void place_print(const struct said *said, unsigned number)
{
    const struct identity *map = &said->survey->map;
    const struct identity_node *node = identity_find(map, (uint8_t)number);
    const char *zone = json_string_value(json_object_get(said->tree, "zone"));
    unsigned count = 0;
    for (unsigned p = 0; p < map->parts_count; p++)
        count += replicas_stay(&map->placement.parts[p], (uint8_t)number);
    if (zone != NULL) printf("; zone %s", zone);
    if (node != NULL && node->group != 0) printf("; group %u", (unsigned)node->group);
    if (node != NULL && node->drained)
        printf(survey_drained(said->survey, number) ? "; drained" : "; draining");
    else if (node != NULL && !node->leaving && count < map->parts_count)
        printf("; %u partition%s", count, count == 1 ? "" : "s");
    putchar('\n');
}

/* Write the release and the commit, as in "0.6.0 (2c63ba50)". admin/version defines the format. */
static const char *version_short(const struct said *said, char out[VERSION_BYTES])
{
    const char *version = json_member_text(said->tree, "version");
    char release[16], commit[24];
    if (sscanf(version, "%15[0-9.]+%*[0-9.]g%23s", release, commit) == 2)
        snprintf(out, VERSION_BYTES, "%s (%s)", release, commit);
    else
        snprintf(out, VERSION_BYTES, "%s", version);
    return out;
}

static void node_row(const struct said *said, const char *address, const char *words)
{
    char up[24], room[24], version[VERSION_BYTES], cert[HEALTH_TEXT_BYTES];
    cert_words(said->tree, cert);
    snprintf(up, sizeof(up), "%llu s",
             (unsigned long long)survey_number(said->tree, "uptime_ms") / 1000);
    snprintf(room, sizeof(room), "%.1f GiB",
             (double)survey_number(said->tree, "disk_free_bytes") / (1024.0 * 1024 * 1024));
    printf("%-5llu %-22s %-17s %-6u %-9s %-11s %s%s",
           (unsigned long long)survey_number(said->tree, "node"), address,
           version_short(said, version), node_leads(said->tree), up, room,
           words[0] == '\0' ? "ok" : words, cert);
}

/* Before there is a cluster, nobody knows the number of a node that does not answer. */
static const char *number_text(const struct survey *survey, unsigned place,
                               char out[HEALTH_TEXT_BYTES])
{
    unsigned number = survey_node(survey, place);
    snprintf(out, HEALTH_TEXT_BYTES, "%u", number);
    return number == 0 ? "?" : out;
}

/* Print the nodes that are marked, after a text. Returns false, silently, if there are none. */
static bool nodes_print(const char *before, const bool numbers[IDENTITY_NODE_MAX + 1])
{
    struct buf list = {0};
    group_report_nodes(numbers, &list);
    bool any = list.len > 0;
    if (any) printf("%s%.*s", before, (int)list.len, (const char *)list.data);
    buf_free(&list);
    return any;
}

static void encrypted_print_ranges(const struct survey *survey)
{
    static const char *const states[] = {"yes", "no", "unknown"};
    const char *separator = "disk encryption:";
    for (size_t k = 0; k < ARRAY_COUNT(states); k++) {
        bool numbers[IDENTITY_NODE_MAX + 1] = {false};
        char before[32];
        for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
            const char *said =
                json_string_value(json_object_get(survey->nodes[i].tree, "encrypted"));
            numbers[(uint8_t)survey_node(survey, i)] =
                strcmp(said == NULL ? "unknown" : said, states[k]) == 0;
        }
        snprintf(before, sizeof(before), "%s %s on ", separator, states[k]);
        if (nodes_print(before, numbers)) separator = ";";
    }
    putchar('\n');
}

/* The table of a large cluster has scrolled off the screen by the last line. */
static void problems_print(const struct survey *survey, const struct health_facts *facts)
{
    bool numbers[IDENTITY_NODE_MAX + 1] = {false};
    char words[HEALTH_TEXT_BYTES];
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        uint8_t number = (uint8_t)survey_node(survey, i);
        if (survey->nodes[i].tree != NULL || !survey_drained(survey, number))
            numbers[number] = health_of_node(facts, i, words)[0] != '\0';
    }
    if (nodes_print("the table shows problems with ", numbers)) putchar('\n');
}

static void encrypted_print(const struct survey *survey)
{
    char number[HEALTH_TEXT_BYTES];
    printf("disk encryption:");
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const char *said = json_string_value(json_object_get(survey->nodes[i].tree, "encrypted"));
        printf("%s node %s %s", i == 0 ? "" : ",", number_text(survey, i, number),
               said == NULL ? "unknown" : said);
    }
    putchar('\n');
}

/* `cluster init` and `cluster move` need their nodes named, so the whole command is shown. */
static void command_print(const struct survey *survey, const struct health_facts *facts)
{
    unsigned empty_count = 0, moved_count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        empty_count += json_is_string(json_object_get(said->tree, "folder")) &&
                       survey_number(said->tree, "past") == 0;
        moved_count += conditions_need_move(facts, &facts->nodes[i]);
    }
    bool fresh = empty_count == survey->cli->nodes_count && !survey->restoring;
    if (!fresh && moved_count == 0) return;
    printf("%s",
           fresh
               ? "to form a new cluster, if these are all of its nodes: parley cluster init --nodes"
               : "to update the cluster map: parley cluster move --nodes");
    char separator = ' ';
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        char address[IDENTITY_ADDRESS_BYTES];
        if (!fresh && json_object_get(survey->nodes[i].tree, "partitions") == NULL) continue;
        identity_address_text(&survey->cli->nodes[i], address);
        printf("%c%s", separator, address);
        separator = ',';
    }
    putchar('\n');
    if (fresh)
        printf(
            "to restore existing data instead: parley restore (from a backup) or parley cluster "
            "recover (from a data directory)\n");
}

struct printed {
    bool in_row[IDENTITY_NODE_MAX + 1]; /* The finding in this node's row has been passed. */
    bool advised[CONDITIONS_COUNT];
};

/* Print what the tables and the closing advice leave out. For a finding in a node's row or under
 * the bucket, that is its advice, which is printed for only the first such node. */
static void print_finding(void *arg, const struct finding *finding)
{
    struct printed *printed = arg;
    const struct condition *condition = &CONDITIONS[finding->id];
    bool core = (condition->flags & CONDITION_CORE) != 0;
    if (core && finding->node == 0 && finding->id != CONDITION_REPLICA_MISSING) return;
    bool in_row = core && finding->node != 0 && !printed->in_row[(uint8_t)finding->node];
    printed->in_row[(uint8_t)finding->node] |= in_row;
    if (!in_row && cold_nodes_cause(finding->id) == NULL) {
        printf("%s: ", condition_severity(condition));
        output_escaped(slice_str(finding->sentence));
        putchar('\n');
    } else if (finding->advice != NULL && !printed->advised[finding->id]) {
        printed->advised[finding->id] = true;
        printf("for node %u: %s\n", finding->node, finding->advice);
    }
}

static void note_fault(void *healthy, const struct finding *finding)
{
    if (CONDITIONS[finding->id].flags & CONDITION_FAULT) *(bool *)healthy = false;
}

static void status_table(const struct survey *survey, const struct part_view *views, unsigned count,
                         const struct key_report *keys, const struct health_facts *facts,
                         const json_t *backups, bool healthy)
{
    char list[LIST_BYTES];
    unsigned led = 0;
    printf("%-5s %-22s %-17s %-6s %-9s %-11s %s\n", "NODE", "ADDRESS", "VERSION", "LEADS", "UPTIME",
           "DISK FREE", "STATE");
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        char words[HEALTH_TEXT_BYTES], address[HEALTH_TEXT_BYTES], text[HEALTH_TEXT_BYTES];
        snprintf(address, sizeof(address), "%s", ADDRESS_TEXT(&survey->cli->nodes[i]));
        health_of_node(facts, i, words);
        unsigned number = survey_node(survey, i);
        if (said->tree == NULL)
            printf("%-5s %-22s %-17s %-6s %-9s %-11s %s", number_text(survey, i, text), address,
                   "-", "-", "-", "-", words);
        else
            node_row(said, address, words);
        place_print(said, number);
    }
    for (unsigned p = 0; p < count; p++)
        led += views[p].leader != 0;
    bool large = survey->map.nodes_count > REPLICAS_MAX;
    (large ? encrypted_print_ranges : encrypted_print)(survey);
    key_report_print(keys);
    front_ends_print(facts);
    group_report_print_map(&survey->map);
    printf("partitions: %u, %u with a leader\n", count, led);
    region_report_status(survey);
    upgrade_print_level(facts, survey_level(survey));
    for (unsigned p = 0; p < count; p++) {
        bool first = views[p].words[0] != '\0';
        for (unsigned q = 0; q < p && first; q++)
            first = strcmp(views[q].words, views[p].words) != 0;
        if (!first) continue;
        parts_list(views, count, views[p].words, list);
        printf("  %s: %s\n", views[p].words, list);
    }
    cold_nodes_print(survey);
    backup_report_print(backups);
    command_print(survey, facts);
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (change_describe(&survey->nodes[i], list)) printf("%s\n", list);
    if (change_moves(survey, list)) printf("%s\n", list);
    conditions_check(facts, print_finding, &(struct printed){0});
    if (large) problems_print(survey, facts);
    char advice[ADVICE_BYTES];
    if (advice_text(survey, advice)[0] != '\0') printf("%s\n", advice);
    json_t *gaps = gaps_find(facts, backups);
    if (healthy)
        gaps_print(gaps);
    else
        printf("UNHEALTHY\n");
    json_decref(gaps);
}

/* Whether some partition lacks a leader, although every partition has all its replicas. */
static bool may_be_handing_over(const struct survey *survey)
{
    struct part_view views[PARTITIONS_MAX];
    unsigned count = health_of_partitions(survey, views);
    bool leaderless = false;
    for (unsigned p = 0; p < count; p++) {
        if (views[p].up < views[p].replicas) return false;
        leaderless |= views[p].leader == 0;
    }
    return leaderless;
}

/* A routine handover leaves a partition without a leader for a few milliseconds. Polling again
 * keeps that from raising a false alarm. */
static int survey_after_handovers(struct cli *cli, struct survey *survey)
{
    for (unsigned polls = 1;; polls++) {
        int rv = survey_make(cli, survey);
        if (rv != 0 || polls == HANDOVER_POLLS || !may_be_handing_over(survey)) return rv;
        survey_free(survey);
        (void)nanosleep(&(struct timespec){.tv_nsec = HANDOVER_PAUSE_MS * 1000000L}, NULL);
    }
}

static int run(struct cli *cli)
{
    struct survey survey;
    struct part_view views[PARTITIONS_MAX];
    machine_note_if_retired();
    int rv = survey_after_handovers(cli, &survey);
    if (rv != 0) return rv;
    unsigned count = health_of_partitions(&survey, views);
    struct key_report keys;
    key_report_make(&survey, &keys);
    struct health_facts facts;
    struct cli_link link;
    conditions_of_survey(&survey, &facts);
    /* Without a leader, the requests would only time out. */
    bool linked = count > 0 && views[partition_of(slice_str(HEALTH_STREAM), count)].leader != 0 &&
                  cli_open(cli, &link, false) == 0;
    if (linked) conditions_read_stored(cli, &link, &facts);
    json_t *backups =
        linked && facts.reports != NULL
            ? backup_report_read(link.task, json_object_get(facts.reports, REPORT_BACKUP_DAMAGED))
            : NULL;
    bool healthy = true;
    conditions_check(&facts, note_fault, &healthy);
    if (output_is_json())
        status_json(&survey, views, count, &keys, &facts, backups, healthy);
    else
        status_table(&survey, views, count, &keys, &facts, backups, healthy);
    if (linked) cli_close(&link);
    key_report_free(&keys);
    survey_free(&survey);
    return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
}

const struct command COMMAND_STATUS = {
    .name = "status",
    .summary = "Show the health of the cluster and of each node",
    .details =
        "Each problem is shown with advice on fixing it. Scripts and monitoring can check the exit "
        "code, which is 10 if the cluster is unhealthy. Warnings do not change it.",
    .example = "parley status --nodes 10.0.0.1:7001",
    .shared = CLI_CLUSTER,
    .run = run,
};
