/* admin/cluster/status.c -- parley status, parley partitions: what all nodes say
 * (admin/cli/survey.h), put together.
 *
 * Healthy: all nodes but drained ones answer, every partition has one leader that a majority
 * follows, nothing stopped, no disk is nearly full. */
#include "admin/cluster/status.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/cluster/advice.h"
#include "admin/cluster/change.h"
#include "raft/program/cert_watch.h"

enum {
    NAME_BYTES = 160,
    LIST_BYTES = 1400,
    HUNG_US = 3000000,  /* The cluster works with syncs of up to 2 s. */
    SLOW_US = 500000,   /* A write can wait for six syncs, so people notice these. */
    CONNECT_MS = 10000, /* Nodes that are up for so long are connected. */
};

/* A partition, put together from its replicas. */
struct part_view {
    bool known;
    const json_t *voters; /* As its leader has them; as somebody does, without one. */
    struct replicas row;  /* As the cluster map has it. */
    unsigned leader, replicas, up, stopped;
    unsigned followed; /* The leader that followers name in this term; 0: none. */
    uint64_t term, commit, applied_min, applied_max;
    char words[64]; /* What is wrong; empty: nothing. */
};

/* ---- putting together ---- */

static void part_add(struct part_view *view, const json_t *part)
{
    uint64_t applied = survey_number(part, "applied"), term = survey_number(part, "term");
    if (!view->known || applied < view->applied_min) view->applied_min = applied;
    if (applied > view->applied_max) view->applied_max = applied;
    if (survey_number(part, "commit") > view->commit) view->commit = survey_number(part, "commit");
    view->known = true;
    if (!json_is_null(json_object_get(part, "stopped"))) view->stopped++;
    if (term < view->term) return;
    if (term > view->term) view->leader = view->followed = 0;
    view->term = term;
    if (view->followed == 0) view->followed = (unsigned)survey_number(part, "leader");
    if (json_is_true(json_object_get(part, "leads")))
        view->leader = (unsigned)survey_number(part, "leader");
    else if (view->leader != 0)
        return;
    view->voters = json_object_get(part, "voters");
}

/* The voters that answered. A node that was replaced does so before it has its data and a vote. */
static unsigned voters_up(const struct survey *survey, const json_t *voters)
{
    unsigned up = 0;
    size_t k;
    json_t *voter;
    json_array_foreach(voters, k, voter)
    {
        for (unsigned i = 0; i < survey->cli->nodes_count; i++)
            if (survey_number(survey->nodes[i].tree, "raft_id") ==
                replica_node_id(survey_number(voter, "id")))
                up++;
    }
    return up;
}

static bool has_majority(const struct survey *survey, const struct part_view *view)
{
    unsigned count = view->up;
    for (size_t k = 0; k < view->replicas; k++)
        count += survey_blocked(survey, survey_number(json_array_get(view->voters, k), "node"));
    return 2 * count > view->replicas;
}

static unsigned parts_make(const struct survey *survey, struct part_view views[PARTITIONS_MAX])
{
    unsigned count = 0;
    memset(views, 0, PARTITIONS_MAX * sizeof(views[0]));
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *parts = json_object_get(survey->nodes[i].tree, "partitions");
        size_t k;
        json_t *part;
        json_array_foreach(parts, k, part)
        {
            uint64_t number = survey_number(part, "part");
            if (number >= PARTITIONS_MAX) continue;
            if (number >= count) count = (unsigned)number + 1;
            if (survey_holds(&survey->nodes[i], number) ||
                json_is_true(json_object_get(part, "leads")))
                part_add(&views[number], part);
        }
    }
    for (unsigned p = 0; p < count; p++) {
        struct part_view *view = &views[p];
        view->row = survey->map.placement.parts[p];
        view->replicas = (unsigned)json_array_size(view->voters);
        view->up = voters_up(survey, view->voters);
        if (view->leader == 0 && survey_blocked(survey, view->followed))
            view->leader = view->followed;
        if (view->leader == 0)
            snprintf(view->words, sizeof(view->words), "no leader");
        else if (view->stopped > 0)
            snprintf(view->words, sizeof(view->words), "%u replicas stopped", view->stopped);
        else if (view->up < view->replicas)
            snprintf(view->words, sizeof(view->words), "%u of %u replicas%s", view->up,
                     view->replicas, has_majority(survey, view) ? "" : ", no majority");
    }
    return count;
}

static bool parts_healthy(const struct part_view *views, unsigned count)
{
    for (unsigned p = 0; p < count; p++)
        if (views[p].words[0] != '\0') return false;
    return count > 0;
}

/* "0-3,7": the partitions whose words are these. */
static void parts_list(const struct part_view *views, unsigned count, const char *words,
                       char out[LIST_BYTES])
{
    size_t used = 0;
    out[0] = '\0';
    for (unsigned p = 0; p < count && used + 16 < LIST_BYTES; p++) {
        if (strcmp(views[p].words, words) != 0) continue;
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

/* Nodes that answered as members of a cluster, without drained ones. */
static unsigned members_count(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += json_object_get(survey->nodes[i].tree, "partitions") != NULL &&
                 !survey_drained(survey, survey_node(survey, i));
    return count;
}

/* Nodes that are asked, without drained ones. */
static unsigned needed_count(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += !survey_drained(survey, survey_node(survey, i));
    return count;
}

/* Whether so many were put back from a backup that a partition has no majority to replace them. One
 * that was asked alone may be a copy. */
static bool most_are_past(const struct survey *survey)
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += survey_number(survey->nodes[i].tree, "past") != 0;
    for (unsigned p = 0; p < survey->map.parts_count; p++) {
        unsigned its_count = 0;
        for (unsigned i = 0; i < survey->cli->nodes_count; i++)
            its_count += survey_number(survey->nodes[i].tree, "past") != 0 &&
                         survey_holds(&survey->nodes[i], p);
        if (its_count > 1 && 2 * its_count >= survey->map.placement.parts[p].count) return true;
    }
    return count > 1 && 2 * count > survey->cli->nodes_count;
}

/* What is wrong with a node that does not answer as one of this cluster. */
static void silent_words(const struct said *said, char out[NAME_BYTES])
{
    unsigned number = survey_node(said->survey, (unsigned)(said - said->survey->nodes));
    if (said->err == ERR_FOREIGN && said->cluster != 0 &&
        said->cluster != said->survey->map.cluster)
        snprintf(out, NAME_BYTES, "down: it belongs to another cluster, %016llx",
                 (unsigned long long)said->cluster);
    else if (said->err == ERR_FOREIGN)
        snprintf(out, NAME_BYTES,
                 "down: its folder belongs to another cluster: start it on its own, or on none");
    else if (said->err != 0 && survey_connected(said->survey, number))
        snprintf(out, NAME_BYTES,
                 "down: %s, but other nodes reach it. Firewall? Open its client port. "
                 "Has it moved? parley cluster move",
                 err_text(said->err));
    else
        snprintf(out, NAME_BYTES, "down: %s",
                 said->err == 0 ? "it said nothing sensible" : err_text(said->err));
}

/* Whether a flag of a partition's store is set anywhere on a node. */
static bool any_store(const json_t *tree, const char *flag)
{
    size_t i;
    json_t *part;
    json_array_foreach(json_object_get(tree, "partitions"), i, part)
    {
        if (json_is_true(json_object_get(json_object_get(part, "store"), flag))) return true;
    }
    return false;
}

/* It answers here as a member, and had the time to connect to the others. */
static bool is_long_up(const json_t *tree)
{
    return json_object_get(tree, "partitions") != NULL &&
           survey_number(tree, "uptime_ms") > CONNECT_MS;
}

/* A node that answers here, and that this one has no connection to; 0: none. */
static uint64_t node_missed(const struct said *said)
{
    size_t k;
    const json_t *node;
    json_array_foreach(json_object_get(said->tree, "nodes"), k, node)
    {
        if (!json_is_false(json_object_get(node, "connected")) || !is_long_up(said->tree)) continue;
        for (unsigned i = 0; i < said->survey->cli->nodes_count; i++) {
            const json_t *other = said->survey->nodes[i].tree;
            if (is_long_up(other) && survey_number(other, "node") == survey_number(node, "node"))
                return survey_number(node, "node");
        }
    }
    return 0;
}

/* Several nodes have no connection to this one, and none has one: the fault is on its side. */
static bool is_shut_out(const struct said *said)
{
    uint64_t number = survey_number(said->tree, "node");
    unsigned count = 0;
    for (unsigned i = 0; i < said->survey->cli->nodes_count; i++)
        count += node_missed(&said->survey->nodes[i]) == number;
    return count > 1 && !survey_connected(said->survey, number);
}

/* Another node has a newer cluster map. */
static bool is_behind(const struct said *said)
{
    const json_t *own = json_object_get(said->tree, "map");
    for (unsigned i = 0; i < said->survey->cli->nodes_count; i++) {
        const json_t *map = json_object_get(said->survey->nodes[i].tree, "map");
        if (own != NULL && map != NULL && survey_version(map) > survey_version(own)) return true;
    }
    return false;
}

/* What is wrong with a node; "": nothing. */
static const char *node_words(const struct said *said, char out[NAME_BYTES])
{
    unsigned members = members_count(said->survey);
    uint64_t stall_us = survey_number(json_object_get(said->tree, "wal"), "stall_us");
    uint64_t sync_us = survey_number(json_object_get(said->tree, "wal"), "sync_us_last");
    const json_t *clients = json_object_get(said->tree, "clients");
    const char *relayed_from = json_string_value(json_object_get(clients, "relayed_from"));
    if (said->tree == NULL)
        silent_words(said, out);
    else if (survey_number(said->tree, "past") != 0 && most_are_past(said->survey))
        snprintf(
            out, NAME_BYTES,
            "was put back from the past, as most of a partition were: stop all, delete `peers` "
            "in each folder; admin/DEPLOY.md has the order");
    else if (survey_number(said->tree, "past") != 0)
        snprintf(out, NAME_BYTES, "was put back from the past: parley cluster replace %llu",
                 (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL &&
             (change_of(said).kind != CHANGE_NONE || said->survey->restoring ||
              advice_majority_lost(said->survey)))
        snprintf(out, NAME_BYTES, "has no data");
    else if (json_object_get(said->tree, "partitions") == NULL && members == 0)
        snprintf(
            out, NAME_BYTES,
            "has no data; new: parley cluster init; lost its disk: parley cluster replace %llu",
            (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL &&
             2 * members > needed_count(said->survey))
        snprintf(out, NAME_BYTES, "has no data: parley cluster replace %llu",
                 (unsigned long long)survey_number(said->tree, "node"));
    else if (json_object_get(said->tree, "partitions") == NULL)
        snprintf(
            out, NAME_BYTES, "has no data; was `parley %s` interrupted? Run it again",
            said->survey->map.parts_count > 0 && identity_is_restored(said->survey->map.cluster)
                ? "restore"
                : "cluster init");
    else if (survey_place(said) == PLACE_TWICE)
        snprintf(out, NAME_BYTES, "runs at %s, too: stop the one that is a copy",
                 json_string_value(json_object_get(said->mapped, "client")));
    else if (json_is_true(json_object_get(said->tree, "possible_loss")))
        snprintf(out, NAME_BYTES,
                 "possible loss of acknowledged writes: read the file `overwritten` in its folder "
                 "(%llu entries) with `parley log dump`, then remove it",
                 (unsigned long long)survey_number(said->tree, "overwritten"));
    else if (json_is_true(json_object_get(said->tree, "disk_low"))) /* Its log waits too. */
        snprintf(out, NAME_BYTES, "disk full");
    else if (stall_us > HUNG_US)
        snprintf(out, NAME_BYTES, "its disk has not answered for %llu s",
                 (unsigned long long)stall_us / 1000000);
    else if (stall_us > 0 && sync_us >= SLOW_US) /* An idle disk's last sync may be old. */
        snprintf(out, NAME_BYTES, "its disk takes %.1f s for a write", (double)sync_us / 1e6);
    else if (json_is_true(json_object_get(said->tree, "disk_tight")))
        snprintf(out, NAME_BYTES, "disk nearly full");
    else if (survey_place(said) == PLACE_MOVED)
        snprintf(out, NAME_BYTES, "not where the cluster map has it: parley cluster move");
    else if (survey_number(said->tree, "copy_awaits") != 0)
        snprintf(
            out, NAME_BYTES,
            "its folder is a copy and waits for node %llu: start that node; or, if the copy is "
            "up to date, stop logd, delete `peers` in the folder and start logd",
            (unsigned long long)survey_number(said->tree, "copy_awaits"));
    else if (node_missed(said) != 0 && is_behind(said))
        snprintf(out, NAME_BYTES, "looks for the others where they were: parley cluster move");
    else if (is_shut_out(said))
        snprintf(out, NAME_BYTES,
                 "other nodes cannot connect to %s: open that port in the firewall",
                 json_string_value(json_object_get(said->tree, "peer")));
    else if (node_missed(said) != 0)
        snprintf(out, NAME_BYTES, "has no connection to node %llu",
                 (unsigned long long)node_missed(said));
    else if (relayed_from != NULL &&
             is_long_up(said->tree)) /* Relays outlast a restart a little. */
        snprintf(out, NAME_BYTES,
                 "%s can reach it only through another node: open its client port in the firewall",
                 relayed_from);
    else if (json_is_true(json_object_get(clients, "full")))
        snprintf(out, NAME_BYTES,
                 "refuses subscriptions or presence (limit: %llu subscriptions), so logins fail: "
                 "raise `memory`, or add nodes",
                 (unsigned long long)survey_number(clients, "tails_limit"));
    else if (any_store(said->tree, "no_room"))
        snprintf(out, NAME_BYTES, "no room to merge files, erased messages may stay");
    else if (any_store(said->tree, "slowed"))
        snprintf(out, NAME_BYTES, "merging is behind, writes are slowed");
    else
        out[0] = '\0';
    return out;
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

bool status_is_unhealthy(const struct survey *survey, char why[STATUS_WHY_BYTES])
{
    char words[NAME_BYTES];
    struct part_view views[PARTITIONS_MAX];
    snprintf(why, STATUS_WHY_BYTES, "a restore is unfinished");
    if (survey->restoring) return true;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        if (survey->nodes[i].tree == NULL && survey_drained(survey, survey_node(survey, i)))
            continue;
        if (node_words(&survey->nodes[i], words)[0] == '\0') continue;
        snprintf(why, STATUS_WHY_BYTES, "node %u: %s", survey_node(survey, i), words);
        return true;
    }
    unsigned count = parts_make(survey, views);
    for (unsigned p = 0; p < count; p++) {
        if (views[p].words[0] == '\0') continue;
        snprintf(why, STATUS_WHY_BYTES, "partition %u: %.63s", p, views[p].words);
        return true;
    }
    snprintf(why, STATUS_WHY_BYTES, "no node serves a partition");
    return count == 0;
}

/* ---- printing ---- */

static json_t *row_json(const struct replicas *row)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving) json_array_append_new(nodes, json_integer(row->at[i].node));
    return nodes;
}

/* "; on nodes 1 4 2", unless all have it. */
static const char *row_words(const struct replicas *row, unsigned nodes_count, char out[NAME_BYTES])
{
    int len = snprintf(out, NAME_BYTES, "; on nodes");
    for (unsigned i = 0; i < row->count; i++)
        len += snprintf(out + len, NAME_BYTES - (size_t)len, " %u%s", (unsigned)row->at[i].node,
                        row->at[i].leaving ? " (leaving)" : "");
    return row->count == 0 || (row->count == nodes_count && !replicas_move(row)) ? "" : out;
}

static json_t *parts_json(const struct part_view *views, unsigned count)
{
    json_t *array = json_array();
    for (unsigned p = 0; p < count; p++) {
        const struct part_view *v = &views[p];
        json_array_append_new(
            array,
            json_pack("{s:i, s:i, s:I, s:i, s:i, s:I, s:I, s:I, s:s, s:o}", "part", (int)p,
                      "leader", (int)v->leader, "term", (json_int_t)v->term, "replicas",
                      (int)v->replicas, "up", (int)v->up, "commit", (json_int_t)v->commit,
                      "applied_min", (json_int_t)v->applied_min, "applied_max",
                      (json_int_t)v->applied_max, "problem", v->words, "nodes", row_json(&v->row)));
    }
    return array;
}

static void print_json(json_t *tree)
{
    char *text = json_dumps(tree, JSON_COMPACT);
    puts(text);
    free(text);
    json_decref(tree);
}

static void status_json(const struct survey *survey, const struct part_view *views, unsigned count,
                        bool healthy)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        char words[NAME_BYTES], address[NAME_BYTES];
        snprintf(address, sizeof(address), "%s:%u", survey->cli->nodes[i].host,
                 survey->cli->nodes[i].port);
        json_t *node = json_pack("{s:s, s:b, s:s}", "address", address, "up", said->tree != NULL,
                                 "problem", node_words(said, words));
        json_object_set_new(node, "change", change_json(said));
        if (said->tree != NULL) json_object_set(node, "status", said->tree);
        json_array_append_new(nodes, node);
    }
    char advice[ADVICE_BYTES];
    print_json(json_pack("{s:b, s:s, s:i, s:o, s:o}", "healthy", (int)healthy, "advice",
                         advice_text(survey, advice), "level", (int)survey_level(survey), "nodes",
                         nodes, "partitions", parts_json(views, count)));
}

static bool cert_expires_soon(const json_t *tree)
{
    const json_t *days = json_object_get(tree, "cert_days");
    return days != NULL && json_integer_value(days) < CERT_WARN_DAYS;
}

/* What is no fault yet, behind its state. */
static void cert_words(const json_t *tree, char out[NAME_BYTES])
{
    out[0] = '\0';
    if (cert_expires_soon(tree))
        snprintf(out, NAME_BYTES, "; its certificate ends in %d days",
                 (int)json_integer_value(json_object_get(tree, "cert_days")));
}

static void renewal_print(const json_t *tree)
{
    unsigned node = (unsigned)survey_number(tree, "node");
    if (!cert_expires_soon(tree)) return;
    printf(
        "to renew the certificate of node %u: in the folder with ca.key, delete any node%u.pem and "
        "run `parley cert new node%u --role node --node %u`; copy the new file over the node's "
        "cluster-cert, and run `systemctl reload logd` there\n",
        node, node, node, node);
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
    if (node != NULL && node->drained)
        printf(survey_drained(said->survey, number) ? "; drained" : "; draining");
    else if (node != NULL && !node->leaving && count < map->parts_count)
        printf("; %u partition%s", count, count == 1 ? "" : "s");
    putchar('\n');
}

static void node_row(const struct said *said, const char *address, const char *words)
{
    char up[24], room[24], cert[NAME_BYTES];
    cert_words(said->tree, cert);
    snprintf(up, sizeof(up), "%llu s",
             (unsigned long long)survey_number(said->tree, "uptime_ms") / 1000);
    snprintf(room, sizeof(room), "%.1f GiB",
             (double)survey_number(said->tree, "disk_free_bytes") / (1024.0 * 1024 * 1024));
    printf("%-5llu %-22s %-6u %-9s %-11s %s%s",
           (unsigned long long)survey_number(said->tree, "node"), address, node_leads(said->tree),
           up, room, words[0] == '\0' ? "ok" : words, cert);
}

/* Before there is a cluster, nobody knows the number of a node that does not answer. */
static const char *number_text(const struct survey *survey, unsigned place, char out[NAME_BYTES])
{
    unsigned number = survey_node(survey, place);
    snprintf(out, NAME_BYTES, "%u", number);
    return number == 0 ? "?" : out;
}

/* Earlier builds do not tell. */
static void encrypted_print(const struct survey *survey)
{
    char number[NAME_BYTES];
    printf("on an encrypted device:");
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const char *said = json_string_value(json_object_get(survey->nodes[i].tree, "encrypted"));
        printf("%s node %s %s", i == 0 ? "" : ",", number_text(survey, i, number),
               said == NULL ? "unknown" : said);
    }
    putchar('\n');
}

static bool may_rise(const struct survey *survey)
{
    unsigned knows = UINT_MAX;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (survey_knows(&survey->nodes[i]) < knows) knows = survey_knows(&survey->nodes[i]);
    return knows > survey_level(survey);
}

/* `cluster init` and `cluster move` need their nodes named, so the whole command is shown. */
static void command_print(const struct survey *survey)
{
    unsigned empty_count = 0, moved_count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        empty_count += json_is_string(json_object_get(said->tree, "folder")) &&
                       survey_number(said->tree, "past") == 0;
        moved_count +=
            survey_place(said) == PLACE_MOVED || (node_missed(said) != 0 && is_behind(said));
    }
    bool fresh = empty_count == survey->cli->nodes_count && !survey->restoring;
    if (!fresh && moved_count == 0) return;
    printf("%s", fresh ? "if these are all nodes of a new cluster: parley cluster init --nodes"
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
            "to bring back old data instead: parley restore (a backup), or parley cluster recover "
            "(a data folder)\n");
}

static void status_table(const struct survey *survey, const struct part_view *views, unsigned count,
                         bool healthy)
{
    char list[LIST_BYTES];
    unsigned led = 0;
    printf("%-5s %-22s %-6s %-9s %-11s %s\n", "NODE", "ADDRESS", "LEADS", "UP", "DISK FREE",
           "STATE");
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const struct said *said = &survey->nodes[i];
        char words[NAME_BYTES], address[NAME_BYTES], text[NAME_BYTES];
        snprintf(address, sizeof(address), "%s:%u", survey->cli->nodes[i].host,
                 survey->cli->nodes[i].port);
        node_words(said, words);
        unsigned number = survey_node(survey, i);
        if (said->tree == NULL)
            printf("%-5s %-22s %-6s %-9s %-11s %s", number_text(survey, i, text), address, "-", "-",
                   "-", words);
        else
            node_row(said, address, words);
        place_print(said, number);
    }
    for (unsigned p = 0; p < count; p++)
        led += views[p].leader != 0;
    encrypted_print(survey);
    printf("partitions: %u, %u with a leader\n", count, led);
    if (survey_level(survey) > 0)
        printf("level: %u%s\n", survey_level(survey),
               may_rise(survey) ? ", all nodes know a higher one: parley cluster upgrade" : "");
    for (unsigned p = 0; p < count; p++) {
        bool first = views[p].words[0] != '\0';
        for (unsigned q = 0; q < p && first; q++)
            first = strcmp(views[q].words, views[p].words) != 0;
        if (!first) continue;
        parts_list(views, count, views[p].words, list);
        printf("  %s: %s\n", views[p].words, list);
    }
    command_print(survey);
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        renewal_print(survey->nodes[i].tree);
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (change_words(&survey->nodes[i], list)) printf("%s\n", list);
    if (change_moves(survey, list)) printf("%s\n", list);
    char advice[ADVICE_BYTES];
    if (advice_text(survey, advice)[0] != '\0') printf("%s\n", advice);
    printf("%s\n", healthy ? "healthy" : "UNHEALTHY");
}

int command_status(struct cli *cli)
{
    struct survey survey;
    struct part_view views[PARTITIONS_MAX];
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    unsigned count = parts_make(&survey, views);
    char why[STATUS_WHY_BYTES];
    bool healthy = !status_is_unhealthy(&survey, why);
    if (cli->json)
        status_json(&survey, views, count, healthy);
    else
        status_table(&survey, views, count, healthy);
    survey_free(&survey);
    return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
}

int command_partitions(struct cli *cli)
{
    struct survey survey;
    struct part_view views[PARTITIONS_MAX];
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    unsigned count = parts_make(&survey, views);
    bool healthy = parts_healthy(views, count);
    survey_free(&survey);
    if (cli->json) {
        print_json(parts_json(views, count));
        return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
    }
    if (count == 0)
        return cli_fail(EXIT_UNHEALTHY, "no node serves a partition: `parley status` says why");
    printf("%-5s %-7s %-6s %-10s %-10s %-6s %s\n", "PART", "LEADER", "TERM", "COMMIT", "REPLICAS",
           "LAG", "STATE");
    for (unsigned p = 0; p < count; p++) {
        const struct part_view *v = &views[p];
        char leader[16], replicas[24], nodes[NAME_BYTES];
        snprintf(leader, sizeof(leader), v->leader == 0 ? "-" : "%u", v->leader);
        snprintf(replicas, sizeof(replicas), "%u/%u", v->up, v->replicas);
        printf("%-5u %-7s %-6llu %-10llu %-10s %-6llu %s%s\n", p, leader,
               (unsigned long long)v->term, (unsigned long long)v->commit, replicas,
               (unsigned long long)(v->applied_max - v->applied_min),
               v->words[0] == '\0' ? "ok" : v->words, row_words(&v->row, cli->nodes_count, nodes));
    }
    return healthy ? EXIT_FINE : EXIT_UNHEALTHY;
}
