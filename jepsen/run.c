/* jepsen/run.c -- see run.h. The phases are a table; each is waited for on one loop. */
#include "jepsen/run.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/health.h"
#include "jepsen/load/watch.h"
#include "jepsen/smoke.h"
#include "jepsen/target.h"
#include "log/env/env_uv.h"
#include "raft/program/commands.h"
#include "raft/program/version.h"

enum {
    FRONTS = 3, /* Two may be dead, and a client still has somewhere to go. */
    SMOKE_FRONTS = 2,
    LOOK_MS = 20,
    STALL_MS = 1000, /* The check of progress counts whole seconds. */
    FIND_MS = 5000,
    TELL_MS = 10000, /* A line for people, as long as a phase lasts. */
    HEALTHY_S = 5,
    LONG_S = 60,       /* Of faults. */
    CALM_S = 12,       /* Times patience. Subscribers listen on: they must catch up within 10 s. */
    HOPELESS_PART = 5, /* Of its time a phase still gets then. */
    HEALTHY_PERCENT_MIN = 20, /* Of the rate asked for: less, and the machine is tested. */
};

struct run;

struct phase {
    const char *name;
    void (*begin)(struct run *run); /* May be NULL. */
    bool (*over)(struct run *run);  /* Asked again and again. */
    unsigned limit_s;               /* Times patience, beyond what a phase lasts by itself. */
    const char *late;               /* What it means that it does not end. */
    bool fatal;                     /* Then no other comes after it. */
};

struct run {
    const struct run_config *config;
    struct target target;
    struct env_uv *uv;
    struct env *env;
    struct client *client;
    struct history *history;
    struct load *load;
    struct rooms *rooms;
    struct watch *watch;
    struct health_probes *health; /* NULL: health is not sampled, or no longer. */
    struct smoke smoke;
    void *works[WORKLOADS];
    char namespace_token[RIG_WHY_BYTES / 2];
    bool client_ready, client_closed;
    bool healed;
    bool asked_to_end;     /* Ctrl-C. */
    bool hurt;             /* Faults began: whatever happens from now on is judged. */
    unsigned absent;       /* Nodes that were, while others gave what they had led. */
    bool hopeless;         /* A phase did not end in its time: the next ones will hardly. */
    const char *unsettled; /* A workload with clients that wait for something. */

    const struct phase *phase;
    uint64_t begun_ms, told_ms, told_count; /* Of the phase. */
    bool over;
    struct env_timer look;
    int64_t looked_ns; /* When it last fired, in the time of the history; 0: not yet. */
};

PRINTF_LIKE(2, 3) static void say(const struct run *run, const char *format, ...)
{
    va_list args;
    double seconds = run->load == NULL ? 0 : (double)load_now_ns(run->load) / 1e9;
    printf("%7.1f s  ", seconds);
    va_start(args, format);
    vprintf(format, args);
    va_end(args);
    putchar('\n');
    fflush(stdout);
}

static uint64_t phase_ms(const struct run *run)
{
    return env_now_ms(run->env) - run->begun_ms;
}

static uint64_t acknowledged(const struct run *run)
{
    return run->load->counts.sends_ok + run->load->counts.txns_ok;
}

static bool chosen(const struct run *run, unsigned workload)
{
    return run->config->workloads >> workload & 1;
}

/* ---- set up ---- */

static void set_up_begin(struct run *run)
{
    for (unsigned i = 0; i < WORKLOADS && run->rooms == NULL; i++)
        if (chosen(run, i) && WORKLOAD_TABLE[i]->talks) run->rooms = rooms_open(run->load);
}

static bool set_up_over(struct run *run)
{
    return run->rooms == NULL || rooms_made(run->rooms);
}

/* ---- healthy ---- */

static void healthy_begin(struct run *run)
{
    const struct target *target = &run->target;
    /* With an external cluster, the run may know only some nodes and a front-end proxy. */
    if (target->own != NULL && !run->config->smoke)
        run->health = health_open(run->load, target->nodes_count,
                                  target->prometheus.port != 0 ? &target->prometheus : NULL);
    if (run->rooms != NULL) rooms_talk(run->rooms);
    for (unsigned i = 0; i < WORKLOADS; i++)
        if (chosen(run, i) && WORKLOAD_TABLE[i]->begin != NULL)
            run->works[i] = WORKLOAD_TABLE[i]->begin(run->load, run->rooms);
}

static bool healthy_over(struct run *run)
{
    uint64_t wanted = run->rooms == NULL ? 1 : run->config->rate * HEALTHY_S;
    return phase_ms(run) >= HEALTHY_S * 1000 &&
           acknowledged(run) * 100 >= wanted * HEALTHY_PERCENT_MIN;
}

/* ---- faults ---- */

static void fault_told(void *arg, const struct target_event *event)
{
    struct run *run = arg;
    char text[512];
    snprintf(text, sizeof(text), "%.*s", (int)event->details.len,
             (const char *)event->details.data);
    struct fault fault = {.time_ns = load_now_ns(run->load),
                          .id = event->id,
                          .begins = event->begins,
                          .reachable = event->reachable,
                          .name = history_word(run->history, event->name),
                          .target = history_word(run->history, text)};
    history_fault(run->history, &fault);
    say(run, "%s %s %s%s", event->begins ? "+" : "-", event->name, text,
        event->reachable ? "" : " (no majority)");
}

static void all_healed(void *arg, const char *why)
{
    struct run *run = arg;
    run->healed = true;
    if (why != NULL) load_trouble(run->load, "after all faults: %s", why);
}

static void faults_begin(struct run *run)
{
    static const struct target_handlers HANDLERS = {fault_told, all_healed};
    run->hurt = true;
    target_hurt(&run->target, run->env, &HANDLERS, run);
}

static void heal_begin(struct run *run)
{
    target_heal(&run->target);
}

static bool heal_over(struct run *run)
{
    return run->healed;
}

static bool faults_over(struct run *run)
{
    return (double)phase_ms(run) >= run->config->seconds * 1000 || run->asked_to_end;
}

static bool calm_over(struct run *run)
{
    return phase_ms(run) >= CALM_S * 1000 * run->config->patience && watch_led(run->watch);
}

/* ---- the smoke test ---- */

static void chat_begin(struct run *run)
{
    run->smoke =
        (struct smoke){.rig = target_rig(&run->target), .load = run->load, .rooms = run->rooms};
    smoke_begin(&run->smoke);
    healthy_begin(run);
}

static bool chat_over(struct run *run)
{
    return smoke_chatted(&run->smoke);
}

static bool kill_over(struct run *run)
{
    run->hurt = smoke_kill(&run->smoke);
    return run->hurt;
}

static void rejoin_begin(struct run *run)
{
    smoke_restart(&run->smoke);
}

static bool rejoin_over(struct run *run)
{
    return chat_over(run) && watch_led(run->watch);
}

/* ---- the end of it ---- */

static void health_stop(struct run *run)
{
    if (run->health != NULL) health_close(run->health);
    run->health = NULL;
}

static void stop_begin(struct run *run)
{
    health_stop(run);
    if (run->rooms != NULL) rooms_stop(run->rooms);
    for (unsigned i = 0; i < WORKLOADS; i++)
        if (run->works[i] != NULL) WORKLOAD_TABLE[i]->stop(run->works[i]);
}

static bool stop_over(struct run *run)
{
    return run->rooms == NULL || rooms_decided(run->rooms);
}

static bool catch_up_over(struct run *run)
{
    run->unsettled = NULL;
    for (unsigned i = 0; i < WORKLOADS; i++)
        if (run->works[i] != NULL && !WORKLOAD_TABLE[i]->settled(run->works[i]))
            run->unsettled = WORKLOAD_TABLE[i]->name;
    return run->unsettled == NULL;
}

static bool read_over(struct run *run)
{
    return run->rooms == NULL || rooms_have_read(run->rooms);
}

static void again_begin(struct run *run)
{
    for (unsigned i = 0; i < WORKLOADS; i++)
        if (run->works[i] != NULL) WORKLOAD_TABLE[i]->end(run->works[i]);
    memset(run->works, 0, sizeof(run->works));
}

/* One node after the other is absent, in a short run one alone, and what it led is read from a
 * replica that did not. */
static bool again_over(struct run *run)
{
    unsigned nodes = run->target.nodes_count;
    unsigned count = run->config->seconds < LONG_S ? 1 : nodes;
    unsigned node = (unsigned)((run->config->seed + run->absent) % nodes);
    if (run->target.own == NULL || run->rooms == NULL) return true;
    if (!rooms_have_read(run->rooms)) return false;
    if (run->absent > 0) target_absent(&run->target, (node + nodes - 1) % nodes, false);
    if (run->absent == count) return true;
    target_absent(&run->target, node, true);
    rooms_read_again(run->rooms, node, nodes);
    run->absent++;
    return false;
}

static void leave_begin(struct run *run)
{
    again_begin(run); /* Unless that was done. */
    run->load->acknowledged = NULL;
    if (run->rooms != NULL) rooms_close(run->rooms);
    run->rooms = NULL;
}

static bool leave_over(struct run *run)
{
    return run->load->devices_open == 1; /* The watch. */
}

static void copies_begin(struct run *run)
{
    char result[RIG_WHY_BYTES / 2];
    if (run->target.own != NULL && !run->hopeless &&
        rig_check_copies(target_rig(&run->target), result) != 0)
        load_trouble(run->load, "parley check: %s (see tools.log)", result);
}

static void compare_begin(struct run *run)
{
    target_stop_fronts(&run->target); /* They write a little, also when nobody is there. */
}

static bool compare_over(struct run *run)
{
    /* To a cluster that we did not start others may write meanwhile. */
    return run->target.own == NULL || watch_agrees(run->watch);
}

static void client_found(void *arg, int err)
{
    struct run *run = arg;
    if (err == 0)
        run->client_ready = true;
    else if (err != ERR_CANCELED)
        client_when_ready(run->client, FIND_MS, client_found, run);
}

static void client_gone(void *arg)
{
    ((struct run *)arg)->client_closed = true;
}

static void asked_to_end(void *arg)
{
    struct run *run = arg;
    run->asked_to_end = true;
    say(run, run->hurt ? "interrupted: undoing the faults and checking the history so far"
                       : "interrupted before the first fault; nothing to check");
}

static void find_begin(struct run *run)
{
    client_when_ready(run->client, FIND_MS, client_found, run);
}

static bool find_over(struct run *run)
{
    return run->client_ready;
}

static void close_begin(struct run *run)
{
    leave_begin(run);
    health_stop(run);
    watch_close(run->watch);
    client_destroy(run->client, client_gone, run);
}

static bool close_over(struct run *run)
{
    return run->client_closed && run->load->devices_open == 0;
}

static const struct phase FIRST_PHASES[] = {
    {"find", find_begin, find_over, 20, "no cluster node responds", true},
    {"set up", set_up_begin, set_up_over, 60,
     "cannot create chats; with --cluster, check --fronts and --secret", true},
};

static const struct phase SMOKE_PHASES[] = {
    {"chat", chat_begin, chat_over, 60, "a chat accepts too few messages without faults", true},
    {"kill", NULL, kill_over, 30, "no node reports that it leads a chat", true},
    {"fail over", NULL, chat_over, 60, "a chat accepts too few messages after the kill", true},
    {"rejoin", rejoin_begin, rejoin_over, 60, "the cluster did not recover after the restart",
     false},
};

static const struct phase FAULT_PHASES[] = {
    {"healthy", healthy_begin, healthy_over, 60,
     "the clients make too little progress even without faults: is the machine busy?", true},
    {"faults", faults_begin, faults_over, 10, "", false},
    {"heal", heal_begin, heal_over, 900, "the faults did not end",
     true}, /* A replacement takes long. */
    {"calm", NULL, calm_over, 30, "a partition has no leader after all faults ended", false},
};

static const struct phase LAST_PHASES[] = {
    {"stop", stop_begin, stop_over, 60, "a send still has no result after all faults ended", false},
    {"catch up", NULL, catch_up_over, 60,
     "clients are still waiting for a response or an event in workload", false},
    {"read", NULL, read_over, 300, "a chat cannot be read in full", false},
    {"read again", again_begin, again_over, 300, "a chat cannot be read from another replica",
     false},
    {"leave", leave_begin, leave_over, 20, "connections did not close", true},
    {"check copies", copies_begin, leave_over, 20, "", false},
    {"compare", compare_begin, compare_over, 30, "the replicas did not reach the same index",
     false},
};

/* ---- one phase after the other ---- */

static void phase_tell(struct run *run)
{
    uint64_t now_ms = env_now_ms(run->env), ms = now_ms - run->told_ms;
    if (ms < TELL_MS) return;
    say(run, "%s: %llu acknowledged per second", run->phase->name,
        (unsigned long long)((acknowledged(run) - run->told_count) * 1000 / ms));
    run->told_ms = now_ms;
    run->told_count = acknowledged(run);
}

/* On a busy machine, a single turn of this process's loop can take seconds. */
static void stall_note(struct run *run)
{
    int64_t now_ns = load_now_ns(run->load), for_ns = now_ns - run->looked_ns;
    if (run->looked_ns != 0 && for_ns >= STALL_MS * INT64_C(1000000))
        history_stall(run->history, &(struct stall){run->looked_ns, (uint64_t)for_ns});
    run->looked_ns = now_ns;
}

static void phase_look(struct env_timer *timer)
{
    struct run *run = CONTAINER_OF(timer, struct run, look);
    uint64_t own_ms = run->phase->over == faults_over ? (uint64_t)(run->config->seconds * 1000) : 0;
    if (run->load != NULL) stall_note(run);
    run->over = run->phase->over(run);
    phase_tell(run);
    uint64_t limit_ms = run->phase->limit_s * 1000 * run->config->patience;
    /* Were a fatal one late, less would be judged. */
    if (run->hopeless && !run->phase->fatal) limit_ms /= HOPELESS_PART;
    bool given_up = run->asked_to_end && !run->hurt;
    if (run->over || given_up || phase_ms(run) > own_ms + limit_ms)
        env_uv_stop(run->uv);
    else
        env_timer_start(run->env, &run->look, LOOK_MS);
}

/* False: it did not end in its time. */
static bool phase_run(struct run *run, const struct phase *phase)
{
    run->phase = phase;
    run->begun_ms = run->told_ms = env_now_ms(run->env);
    run->told_count = acknowledged(run);
    if (phase->begin != NULL) phase->begin(run);
    env_timer_start(run->env, &run->look, 0);
    env_uv_run(run->uv);
    if (run->over) {
        say(run, "%s: %.1f s", phase->name, (double)phase_ms(run) / 1000);
        return true;
    }
    if (run->asked_to_end && !run->hurt) return false;
    const char *who = run->unsettled == NULL ? "" : run->unsettled;
    say(run, "%s: not finished after %.0f s: %s %s", phase->name, (double)phase_ms(run) / 1000,
        phase->late, who);
    run->hopeless = true;
    if (run->hurt) load_trouble(run->load, "%s: %s %s", phase->name, phase->late, who);
    return false;
}

/* Returns false if the run cannot continue. */
static bool table_run(struct run *run, const struct phase *phases, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!phase_run(run, &phases[i]) && phases[i].fatal) return false;
    return true;
}

static void phases_run(struct run *run)
{
    if (!table_run(run, FIRST_PHASES, ARRAY_COUNT(FIRST_PHASES))) return;
    bool done = run->config->smoke ? table_run(run, SMOKE_PHASES, ARRAY_COUNT(SMOKE_PHASES))
                                   : table_run(run, FAULT_PHASES, ARRAY_COUNT(FAULT_PHASES));
    if (done) (void)table_run(run, LAST_PHASES, ARRAY_COUNT(LAST_PHASES));
}

/* ---- what a run needs, opened and closed ---- */

static int fail(const char *format, ...) PRINTF_LIKE(1, 2);
static int fail(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    fputs("parley-jepsen: ", stderr);
    vfprintf(stderr, format, args);
    fputc('\n', stderr);
    va_end(args);
    return EXIT_FAILED;
}

static void write_schedule(const struct run *run)
{
    char path[RUN_PATH_BYTES + 16];
    struct buf text = {0};
    target_schedule(&run->target, &text);
    snprintf(path, sizeof(path), "%s/schedule.edn", run->config->dir);
    FILE *file = fopen(path, "we");
    if (file != NULL) {
        (void)fwrite(text.data, 1, text.len, file);
        fclose(file);
    }
    buf_free(&text);
}

/* A fact about the run, or a limit that it is judged by. */
static void tell_number(struct history *history, const char *key, uint64_t value)
{
    char text[32];
    snprintf(text, sizeof(text), "%llu", (unsigned long long)value);
    history_about(history, key, text);
}

static int namespace_create(struct run *run)
{
    for (unsigned i = 0; i < WORKLOADS; i++) {
        if (!chosen(run, i) || WORKLOAD_TABLE[i] != &WORKLOAD_STREAMS) continue;
        if (run->target.own == NULL)
            puts("the workload streams does not run with --cluster");
        else if (rig_create_namespace(target_rig(&run->target), run->namespace_token) != 0)
            return fail("cannot create a namespace: %s", run->namespace_token);
    }
    return 0;
}

/* Find or start the cluster. */
static int open_target(struct run *run)
{
    const struct run_config *config = run->config;
    char dir[RUN_PATH_BYTES + 16], why[TARGET_WHY_BYTES];
    struct target_config target = {.dir = dir,
                                   .nodes_count = config->nodes,
                                   .fronts_count = config->smoke ? SMOKE_FRONTS : FRONTS,
                                   .plain = config->smoke,
                                   .faults = config->faults,
                                   .schedule = config->schedule,
                                   .alerts = config->alerts,
                                   .seed = config->seed,
                                   .faults_ms = (uint32_t)(config->seconds * 1000)};
    snprintf(dir, sizeof(dir), "%s/cluster", config->dir);
    if (config->secret != NULL)
        target = (struct target_config){.nodes = config->cluster,
                                        .nodes_count = config->cluster_count,
                                        .fronts = config->fronts,
                                        .fronts_count = config->fronts_count,
                                        .secret = config->secret,
                                        .orders = config->orders,
                                        .seed = config->seed};
    int err = target_open(&target, &run->target, why);
    if (err == 0 && why[0] != '\0') puts(why);
    if (err == 0) return namespace_create(run);
    (void)fail("%s", why[0] == '\0' ? err_text(err) : why);
    return err == ERR_INVAL ? EXIT_USAGE : EXIT_FAILED;
}

int run_history(const struct run_config *config, struct history **out)
{
    char path[RUN_PATH_BYTES + 16];
    snprintf(path, sizeof(path), "%s/history.edn", config->dir);
    int err = history_create(path, out);
    if (err != 0) return fail("%s: %s", path, err_text(err));
    history_about(*out, "command", config->command);
    history_about(*out, "version", parley_version);
    tell_number(*out, "seed", config->seed);
    tell_number(*out, "limit rate", config->floor);
    tell_number(*out, "limit patience", config->patience);
    return 0;
}

/* These limits depend on timing. Instead, the phases wait for messages and for subscribers. */
static void smoke_limits(struct history *history)
{
    tell_number(history, "limit seconds", 0);
    tell_number(history, "limit unknown", 0);
    tell_number(history, "limit retries", 0);
    tell_number(history, "limit catch_up_s", 0);
    tell_number(history, "limit recover_s", 60);
    tell_number(history, "limit without_s", 60);
}

static int open_history(struct run *run)
{
    int rv = run_history(run->config, &run->history);
    if (rv != 0) return rv;
    if (run->config->smoke)
        smoke_limits(run->history);
    else if (run->config->orders == NULL) /* Some come while the cluster recovers from others. */
        tell_number(run->history, "limit faults", run->target.faults_count / 2);
    write_schedule(run);
    return 0;
}

static int open_loop(struct run *run)
{
    if (env_uv_create(NULL, &run->uv) != 0) return fail("cannot create the event loop");
    run->env = env_uv_env(run->uv);
    env_timer_init(&run->look, phase_look);
    return env_uv_on_term(run->uv, asked_to_end, run) == 0 ? 0 : EXIT_FAILED;
}

/* The clients' side: a client of the log store, and what all workloads share. */
static int open_load(struct run *run)
{
    const struct target *target = &run->target;
    struct env_address nodes[NODES_MAX], fronts[LOAD_FRONTS_MAX];
    const char *node_names[NODES_MAX], *front_names[LOAD_FRONTS_MAX];
    for (unsigned i = 0; i < target->nodes_count; i++) {
        nodes[i] = target->nodes[i].at;
        node_names[i] = target->nodes[i].name;
    }
    for (unsigned i = 0; i < target->fronts_count; i++) {
        fronts[i] = target->fronts[i].at;
        front_names[i] = target->fronts[i].name;
    }
    struct client_config cluster = {nodes, target->nodes_count};
    int err = client_create(run->env, &cluster, &run->client);
    if (err != 0) return fail("client: %s", err_text(err));
    struct load_config load = {.env = run->env,
                               .client = run->client,
                               .history = run->history,
                               .fronts = fronts,
                               .front_names = front_names,
                               .fronts_count = target->fronts_count,
                               .secret = target->secret,
                               .seed = run->config->seed,
                               .rate = (unsigned)run->config->rate,
                               .patience = (unsigned)run->config->patience};
    run->load = load_create(&load);
    if (target->own != NULL) run->load->namespace_token = run->namespace_token;
    run->watch = watch_open(run->load, node_names, target->nodes_count);
    return 0;
}

/* What processes did that none should. */
static void tell_troubles(struct run *run)
{
    struct buf lines = {0};
    target_troubles(&run->target, &lines);
    const char *at = (const char *)lines.data, *end = lines.len == 0 ? at : at + lines.len;
    while (at < end) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        if (stop == NULL) stop = end;
        load_trouble(run->load, "%.*s", (int)(stop - at), at);
        at = stop + 1;
    }
    buf_free(&lines);
}

static void close_load(struct run *run)
{
    static const struct phase CLOSE = {
        "close", close_begin, close_over, 20, "the log store client did not shut down", true};
    run->asked_to_end = false; /* It was heard. Who asks again does not wait for this either. */
    bool closed = phase_run(run, &CLOSE);
    target_stop_nodes(&run->target);
    tell_troubles(run);
    if (closed) load_destroy(run->load); /* Else it is left to the end of the process. */
}

int run(const struct run_config *config)
{
    struct run run = {.config = config};
    int rv = open_target(&run);
    if (rv == 0) rv = open_history(&run); /* Not before: an earlier run's may stand there. */
    if (rv == 0) rv = open_loop(&run);    /* Not before: the target may put us into a network. */
    if (rv == 0) rv = open_load(&run);
    if (rv == 0) {
        phases_run(&run);
        close_load(&run);
        if (!run.hurt) rv = EXIT_FAILED;
    }
    target_close(&run.target);
    if (run.uv != NULL) env_uv_destroy(run.uv);
    int err = run.history == NULL ? 0 : history_close(run.history);
    return err == 0 ? rv : fail("cannot write the history: %s", err_text(err));
}
