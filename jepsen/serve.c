/* jepsen/serve.c -- see serve.h. */
#include "jepsen/serve.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/rig/nemesis.h"
#include "jepsen/rig/net.h"
#include "log/base/bytes.h"
#include "log/env/env_uv.h"
#include "raft/program/commands.h"

enum { FRONTS = 2, SECONDS_MAX = 86400, ROUND_TRIP_MS_MAX = 10000, LINE_BYTES = 256 };

struct server {
    struct rig *rig;
    struct env_uv *uv;
    uint32_t faults; /* The set of faults, from fault_choose. */
    uint64_t seed;   /* The random seed for the next fault schedule. */
    int err;         /* The current command's error. */
    char why[RIG_WHY_BYTES];
};

static void print_fault(void *arg, const struct nemesis_event *event)
{
    (void)arg;
    if (event->what == NEMESIS_LEFT_OUT) return;
    printf("%s %s %.*s\n", event->what == NEMESIS_BEGUN ? "+" : "-", event->fault->kind->name,
           (int)event->value.len, (const char *)event->value.data);
    fflush(stdout);
}

static void healed(void *arg, int err, const char *why)
{
    struct server *server = arg;
    server->err = err;
    if (err != 0) snprintf(server->why, sizeof(server->why), "%s", why);
    env_uv_stop(server->uv);
}

static void inject(struct server *server, uint32_t ms)
{
    static const struct nemesis_handlers HANDLERS = {print_fault, healed};
    struct schedule schedule;
    schedule_draw(server->seed++, server->faults, ms, &schedule);
    /* Use a new loop: an old one would have a stale cached time. */
    CHECK(env_uv_create(NULL, &server->uv) == 0);
    struct nemesis *nemesis =
        nemesis_start(env_uv_env(server->uv), server->rig, &schedule, &HANDLERS, server);
    env_uv_run(server->uv);
    nemesis_destroy(nemesis);
    env_uv_destroy(server->uv);
    schedule_free(&schedule);
}

/* Parse a list such as "n1,f2,clients" into a bitmap of processes. "clients" counts as one extra
 * process, with bit number rig_procs(rig). */
static bool names_parse(const struct rig *rig, const char *names, procs_t *set)
{
    *set = 0;
    while (*names != '\0') {
        struct slice name = {names, strcspn(names, ",")};
        unsigned who = 0;
        while (who < rig_procs(rig) && !slice_is(name, rig_name(rig, who)))
            who++;
        if (who == rig_procs(rig) && !slice_is(name, "clients")) return false;
        *set |= (procs_t)1 << who;
        names += name.len + (names[name.len] == ',');
    }
    return true;
}

static void links_set(struct rig *rig, procs_t one, procs_t other, struct net_link link)
{
    for (unsigned a = 0; a <= rig_procs(rig); a++)
        for (unsigned b = 0; b <= rig_procs(rig); b++) {
            if (a == b || !(one >> a & 1) || !(other >> b & 1)) continue;
            net_set(rig_network(rig), a, b, link);
            net_set(rig_network(rig), b, a, link);
        }
}

/* Run one command. Returns false if the line is not a valid command. */
static bool execute(struct server *server, const char *line)
{
    struct rig *rig = server->rig;
    char verb[LINE_BYTES] = "", words[3][LINE_BYTES] = {"", "", ""}, *end;
    int count = sscanf(line, "%255s %255s %255s %255s", verb, words[0], words[1], words[2]) - 1;
    procs_t all = rig_all_nodes(rig) | rig_all_fronts(rig), set = all, other;
    unsigned long number = strtoul(words[count > 0 ? count - 1 : 0], &end, 10);
    if (strcmp(verb, "inject") == 0) {
        if (count != 1 || *end != '\0' || number == 0 || number > SECONDS_MAX) return false;
        inject(server, (uint32_t)number * 1000);
        return true;
    }
    if (count > 0 && !names_parse(rig, words[0], &set)) return false;
    if (strcmp(verb, "delay") == 0) {
        if (count != 3 || *end != '\0' || number > ROUND_TRIP_MS_MAX) return false;
        if (!names_parse(rig, words[1], &other)) return false;
        links_set(rig, set, other, (struct net_link){.delay_us = (uint32_t)number * 1000 / 2});
        return true;
    }
    if (strcmp(verb, "cut") == 0) {
        if (count != 2 || !names_parse(rig, words[1], &other)) return false;
        links_set(rig, set, other, (struct net_link){.cut = true});
        return true;
    }
    if (count > 1 || (set & ~all) != 0) return false;
    if (strcmp(verb, "kill") == 0) {
        rig_stop(rig, set, SIGKILL);
    } else if (strcmp(verb, "wipe") == 0) {
        rig_stop(rig, set, SIGKILL);
        for (unsigned who = 0; who < rig_nodes(rig) && server->err == 0; who++)
            if (set >> who & 1) server->err = rig_disk_empty(rig, who, server->why);
    } else if (strcmp(verb, "start") == 0) {
        server->err = rig_start(rig, set, server->why);
    } else {
        return false;
    }
    return true;
}

/* Print a command's result. Once any process has crashed, every command reports an error. */
static void reply(struct server *server)
{
    struct buf troubles = {0};
    if (rig_troubles(server->rig, &troubles) > 0)
        printf("error %.*s", (int)troubles.len, (const char *)troubles.data);
    else if (server->err != 0)
        printf("error %s\n", server->why);
    else
        puts("ok");
    fflush(stdout);
    buf_free(&troubles);
    server->err = 0;
}

static void print_addresses(const struct rig *rig)
{
    char nodes[RIG_LIST_BYTES];
    rig_node_list(rig, rig_all_nodes(rig), nodes);
    printf("nodes %s\n", nodes);
    for (unsigned who = rig_nodes(rig); who < rig_procs(rig); who++) {
        struct env_address front = rig_address(rig, who);
        printf("front %s:%u\n", front.host, front.port);
    }
}

/* Choose the test cluster's network and disks, and the faults. Disks that simulate power loss are
 * slow to create, so they are used only for faults that need them. */
static int choose(struct server *server, const char *faults, const char *net,
                  struct rig_config *rig)
{
    int err = rig_choose(rig, net, "dir", server->why);
    if (err != 0 || strcmp(faults, "none") == 0) return err;
    err = fault_choose(faults, rig_can(rig), &server->faults, server->why);
    if (err == 0 && server->why[0] == '\0') return 0;
    err = rig_choose(rig, net, NULL, server->why);
    return err != 0 ? err : fault_choose(faults, rig_can(rig), &server->faults, server->why);
}

int serve(const struct run_config *config, const char *net)
{
    char dir[RUN_PATH_BYTES + 16], line[LINE_BYTES];
    snprintf(dir, sizeof(dir), "%s/cluster", config->dir);
    struct server server = {.seed = config->seed};
    struct rig_config rig = {
        .dir = dir, .nodes = config->nodes, .fronts = FRONTS, .seed = config->seed};
    int err = choose(&server, config->faults, net != NULL ? net : "proxy", &rig);
    if (err == 0 && server.why[0] != '\0') fprintf(stderr, "parley-jepsen: %s\n", server.why);
    if (err == 0) err = rig_create(&rig, &server.rig, server.why);
    if (err != 0) {
        fprintf(stderr, "parley-jepsen: %s\n", server.why);
        return err == ERR_INVAL ? EXIT_USAGE : EXIT_FAILED;
    }
    print_addresses(server.rig);
    for (reply(&server); fgets(line, sizeof(line), stdin) != NULL; reply(&server)) {
        if (execute(&server, line)) continue;
        server.err = ERR_INVAL;
        snprintf(server.why, sizeof(server.why),
                 "expected inject SECONDS, delay NAMES NAMES MS, cut NAMES NAMES, or kill, wipe or "
                 "start [NAMES]; NAMES is a list such as n1,f2");
    }
    rig_destroy(server.rig);
    return EXIT_FINE;
}
