/* jepsen/serve.c -- see serve.h. */
#include "jepsen/serve.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/rig/nemesis.h"
#include "log/base/bytes.h"
#include "log/env/env_uv.h"
#include "raft/program/commands.h"

enum { FRONTS = 2, SECONDS_MAX = 86400 };

struct server {
    struct rig *rig;
    struct env_uv *uv;
    uint32_t faults; /* As fault_choose returns them. */
    uint64_t seed;   /* The next schedule's seed. */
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
    /* An older loop would still have the time at which it last ran. */
    CHECK(env_uv_create(NULL, &server->uv) == 0);
    struct nemesis *nemesis =
        nemesis_start(env_uv_env(server->uv), server->rig, &schedule, &HANDLERS, server);
    env_uv_run(server->uv);
    nemesis_destroy(nemesis);
    env_uv_destroy(server->uv);
    schedule_free(&schedule);
}

static void execute(struct server *server, struct slice line)
{
    struct rig *rig = server->rig;
    procs_t all = rig_all_nodes(rig) | rig_all_fronts(rig);
    unsigned long seconds = 0;
    if (slice_starts(line, "inject ")) seconds = strtoul(strchr(line.data, ' '), NULL, 10);
    if (seconds > 0 && seconds <= SECONDS_MAX) {
        inject(server, (uint32_t)seconds * 1000);
    } else if (slice_is(line, "kill")) {
        rig_stop(rig, all, SIGKILL);
    } else if (slice_is(line, "wipe")) {
        rig_stop(rig, all, SIGKILL);
        for (unsigned who = 0; who < rig_nodes(rig) && server->err == 0; who++)
            server->err = rig_disk_empty(rig, who, server->why);
    } else if (slice_is(line, "start")) {
        server->err = rig_start(rig, all, server->why);
    } else {
        server->err = ERR_INVAL;
        snprintf(server->why, sizeof(server->why), "expected inject SECONDS, kill, wipe or start");
    }
}

/* A crash or a failed CHECK since the start is an error of every later command. */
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

/* Disks that can lose power take time to make, so they are used only for faults that need them. */
static int choose(struct server *server, const char *faults, struct rig_config *rig)
{
    int err = rig_choose(rig, "proxy", "dir", server->why);
    if (err != 0 || strcmp(faults, "none") == 0) return err;
    err = fault_choose(faults, rig_can(rig), &server->faults, server->why);
    if (err == 0 && server->why[0] == '\0') return 0;
    err = rig_choose(rig, "proxy", NULL, server->why);
    return err != 0 ? err : fault_choose(faults, rig_can(rig), &server->faults, server->why);
}

int serve(const struct run_config *config)
{
    char dir[RUN_PATH_BYTES + 16], line[64];
    snprintf(dir, sizeof(dir), "%s/cluster", config->dir);
    struct server server = {.seed = config->seed};
    struct rig_config rig = {
        .dir = dir, .nodes = config->nodes, .fronts = FRONTS, .seed = config->seed};
    int err = choose(&server, config->faults, &rig);
    if (err == 0 && server.why[0] != '\0') fprintf(stderr, "parley-jepsen: %s\n", server.why);
    if (err == 0) err = rig_create(&rig, &server.rig, server.why);
    if (err != 0) {
        fprintf(stderr, "parley-jepsen: %s\n", server.why);
        return err == ERR_INVAL ? EXIT_USAGE : EXIT_FAILED;
    }
    print_addresses(server.rig);
    for (reply(&server); fgets(line, sizeof(line), stdin) != NULL; reply(&server)) {
        line[strcspn(line, "\r\n")] = '\0';
        execute(&server, slice_str(line));
    }
    rig_destroy(server.rig);
    return EXIT_FINE;
}
