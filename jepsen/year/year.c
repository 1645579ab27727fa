/* jepsen/year/year.c -- see year.h.
 *
 * There is only one thread. The operator's steps are plain function calls, and the clients run
 * whenever a step waits. The history records each step as a fault, so that the report marks the
 * steps on its throughput and latency charts. */
#include "jepsen/year/year.h"

#include <signal.h>
#include <stdio.h>

#include "jepsen/load/watch.h"
#include "jepsen/year/steps.h"
#include "raft/program/commands.h"
#include "raft/tls/tls.h"

enum {
    /* How long to wait for sends to succeed after a step. The checkers apply a stricter limit. */
    SERVED_S = 30,
    CLOSE_S = 20,
    /* After a failure, each wait in read_back uses this short timeout, because the cluster may be
     * down. */
    FAILED_S = 10,
    INTERRUPT_POLL_MS = 100, /* How often to check for Ctrl-C between steps. */
};

/* Workloads that need only front-ends, and keep no state that a restore invalidates. */
static const struct workload *const CHOSEN[] = {&WORKLOAD_HIST, &WORKLOAD_FOLLOW, &WORKLOAD_MARK,
                                                &WORKLOAD_MEMBER, &WORKLOAD_SETTINGS};

struct year {
    const struct run_config *config;
    struct scene scene;
    struct history *history;
    void *works[ARRAY_COUNT(CHOSEN)];
    const char *doing; /* The current step, for error messages. */
    /* The current step ends once every chat has acknowledged a message sent after this time. */
    int64_t served_ns;
    bool interrupted;
    /* For polling the nodes' replica status. */
    struct tls_keys *keys;
    struct tls *tls;
    struct watch *watch; /* Both `watch` and load->client are NULL when not polling. */
    bool client_closed;
};

static void failed(void *arg, const char *why)
{
    struct year *year = arg;
    fflush(stdout);
    fprintf(stderr, "parley-jepsen: %s: %s\n", year->doing, why);
    if (year->scene.waits != NULL) load_trouble(year->scene.load, "%s: %s", year->doing, why);
}

static void interrupted(void *arg)
{
    ((struct year *)arg)->interrupted = true;
    puts("interrupted: skipping the remaining steps and checking the history so far");
}

/* ---- polling the nodes ---- */

static void client_gone(void *arg)
{
    ((struct year *)arg)->client_closed = true;
}

static bool is_client_gone(void *arg)
{
    return ((struct year *)arg)->client_closed;
}

static void watch_end(struct year *year)
{
    if (year->watch == NULL) return;
    watch_close(year->watch);
    year->watch = NULL;
    year->client_closed = false;
    client_destroy(year->scene.load->client, client_gone, year);
    year->scene.load->client = NULL;
    CHECK(site_wait(year->scene.site, is_client_gone, year, CLOSE_S));
}

/* Start polling the running nodes at their current addresses. */
static void watch_begin(struct year *year)
{
    static const char *const ALL[SITE_MACHINES] = {"n1", "n2", "n3", "n4", "n5"};
    struct site *site = year->scene.site;
    struct env_address nodes[SITE_MACHINES];
    const char *names[SITE_MACHINES];
    unsigned count = 0;
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++) {
        if (!site_is_running(site, machine, LOGD)) continue;
        nodes[count] = site_address(site, machine, LOGD);
        names[count++] = ALL[machine - 1];
    }
    struct client_config config = {nodes, count};
    CHECK(client_create(tls_env(year->tls, site_loop(site)), &config, &year->scene.load->client) ==
          0);
    year->watch = watch_open(year->scene.load, names, count);
}

/* Use the operator's certificate for nodes that accept TLS. */
static void watch_prepare(struct year *year)
{
    static const struct tls_settings OPERATOR = {"machine-1/operator.pem", "machine-1/ca.pem",
                                                 TLS_ACCEPT};
    struct env_uv *uv = site_loop(year->scene.site);
    char why[CERT_WHY_BYTES];
    if (tls_keys_open(&OPERATOR, CERT_NONE, 0, env_wall_ms(env_uv_env(uv)), &year->keys, why) != 0)
        site_fail(year->scene.site, "%s", why);
    year->tls = tls_create(uv, year->keys, NULL);
}

/* ---- users ---- */

static bool are_made(void *rooms)
{
    return rooms_made(rooms);
}

static void workload_begin(struct year *year)
{
    static const char *const NAMES[STEP_FRONTS] = {"f1", "f2", "f3"};
    struct scene *scene = &year->scene;
    struct env_address fronts[STEP_FRONTS];
    step_fronts(scene->site, fronts);
    struct load_config config = {.env = env_uv_env(site_loop(scene->site)),
                                 .history = year->history,
                                 .fronts = fronts,
                                 .front_names = NAMES,
                                 .fronts_count = STEP_FRONTS,
                                 .secret = site_do(scene->site, "tr -d '\\n' <secret"),
                                 .seed = year->config->seed,
                                 .rate = (unsigned)year->config->rate,
                                 .patience = (unsigned)year->config->patience};
    if (site_failed(scene->site)) return;
    scene->load = load_create(&config);
    scene->rooms = rooms_open(scene->load);
    if (!site_wait(scene->site, are_made, scene->rooms, SERVED_S)) {
        site_fail(scene->site, "cannot create chats");
        return;
    }
    scene->waits = waits_open(scene->load, scene->rooms);
    rooms_talk(scene->rooms);
    for (size_t i = 0; i < ARRAY_COUNT(CHOSEN); i++)
        year->works[i] = CHOSEN[i]->begin(scene->load, scene->rooms);
}

static bool is_served(void *arg)
{
    struct year *year = arg;
    return waits_served(year->scene.waits, year->served_ns);
}

static bool is_decided(void *arg)
{
    return rooms_decided(((struct year *)arg)->scene.rooms);
}

static bool has_caught_up(void *arg)
{
    struct year *year = arg;
    bool all = true;
    for (size_t i = 0; i < ARRAY_COUNT(CHOSEN); i++)
        all &= CHOSEN[i]->settled(year->works[i]);
    return all;
}

static bool has_read(void *arg)
{
    return rooms_have_read(((struct year *)arg)->scene.rooms);
}

/* Stop the workloads and read all chats. This runs even after a failure, to check whatever the
 * cluster still serves. */
static void read_back(struct year *year)
{
    static const struct {
        bool (*over)(void *year);
        unsigned seconds;
        const char *late;
    } ENDS[] = {
        {is_decided, 60, "a send still has no result"},
        {has_caught_up, 60, "clients are still waiting for a response or an event"},
        {has_read, 300, "a chat cannot be read in full"},
    };
    struct site *site = year->scene.site;
    year->doing = "read everything";
    rooms_stop(year->scene.rooms);
    for (size_t i = 0; i < ARRAY_COUNT(CHOSEN); i++)
        CHOSEN[i]->stop(year->works[i]);
    for (size_t i = 0; i < ARRAY_COUNT(ENDS); i++)
        if (!site_wait(site, ENDS[i].over, year, site_failed(site) ? FAILED_S : ENDS[i].seconds))
            site_fail(site, "%s", ENDS[i].late);
    /* Give the last read receipts time to arrive. This pause matches the checker's "limit
     * catch_up_s", which year_execute sets. */
    site_pause(site, 1000 * year->config->patience);
    for (size_t i = 0; i < ARRAY_COUNT(CHOSEN); i++)
        CHOSEN[i]->end(year->works[i]);
}

static bool have_left(void *load)
{
    return ((struct load *)load)->devices_open == 0;
}

/* Disconnect the users and stop the daemons. */
static void workload_end(struct year *year)
{
    struct scene *scene = &year->scene;
    year->doing = "stop";
    watch_end(year);
    rooms_close(scene->rooms);
    bool left = site_wait(scene->site, have_left, scene->load, CLOSE_S);
    if (!left) site_fail(scene->site, "connections did not close");
    site_check(scene->site);
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++) {
        site_stop(scene->site, machine, CHATD, SIGTERM);
        site_stop(scene->site, machine, LOGD, SIGTERM);
    }
    if (scene->waits != NULL) waits_close(scene->waits);
    /* Leak scene->load if any connections are still open, because they still use it. */
    if (left) load_destroy(scene->load);
}

/* ---- running the steps ---- */

static void step_note(struct year *year, const struct step *step, bool begins)
{
    struct fault fault = {.time_ns = load_now_ns(year->scene.load),
                          .id = 1 + (uint32_t)(step - STEPS),
                          .begins = begins,
                          .reachable = !begins || !(step->flags & STEP_OUTAGE),
                          .name = history_word(year->history, step->name)};
    history_fault(year->history, &fault);
}

/* Run a step, wait until every chat has accepted a new message, and print the latencies. */
static void step_run(struct year *year, const struct step *step)
{
    struct scene *scene = &year->scene;
    int64_t begun_ns = load_now_ns(scene->load);
    year->doing = step->name;
    (void)waits_take(scene->waits);
    step_note(year, step, true);
    step->run(scene);
    year->served_ns = load_now_ns(scene->load);
    if (!site_failed(scene->site) && !site_wait(scene->site, is_served, year, SERVED_S))
        site_fail(scene->site, "users cannot send messages after this step");
    site_check(scene->site);
    step_note(year, step, false);
    struct waited waited = waits_take(scene->waits);
    printf("%7.1f s  %-26s %6.1f s %8zu %8.1f ms %8.0f ms%s\n", (double)begun_ns / 1e9, step->name,
           (double)(load_now_ns(scene->load) - begun_ns) / 1e9, waited.count,
           (double)waited.p99_ns / 1e6, (double)waited.longest_gap_ns / 1e6,
           site_failed(scene->site) ? "  FAILED" : "");
    fflush(stdout);
}

static bool is_enabled(const struct year *year, const struct step *step)
{
    return year->scene.earlier || !(step->flags & STEP_EARLIER);
}

/* Wait until this fraction of the run time has passed. Returns false if the run should stop. */
static bool idle_until(struct year *year, double share)
{
    int64_t until_ns = (int64_t)(year->config->seconds * share * 1e9);
    while (!year->interrupted && !site_failed(year->scene.site)) {
        if (load_now_ns(year->scene.load) >= until_ns) return true;
        site_pause(year->scene.site, INTERRUPT_POLL_MS);
    }
    return false;
}

static void steps_run(struct year *year)
{
    unsigned count = 0, done = 0;
    bool first_cluster = true;
    for (const struct step *step = STEPS; step < STEPS + STEPS_COUNT; step++)
        count += is_enabled(year, step);
    printf("%9s  %-26s %8s %8s %11s %11s\n", "AT", "STEP", "TOOK", "SENDS", "P99", "LONGEST GAP");
    for (const struct step *step = STEPS; step < STEPS + STEPS_COUNT; step++) {
        if (!is_enabled(year, step)) continue;
        if (!idle_until(year, (double)done++ / count)) return;
        first_cluster &= !(step->flags & STEP_NEW_CLUSTER);
        watch_end(year);
        if (first_cluster) watch_begin(year);
        step_run(year, step);
    }
    (void)idle_until(year, 1);
}

/* Returns 0, or an exit code if the workload never started. */
static int year_execute(struct year *year)
{
    struct scene *scene = &year->scene;
    if (env_uv_on_term(site_loop(scene->site), interrupted, year) != 0) return EXIT_FAILED;
    /* The checker normally requires some unknown outcomes and retries, as evidence that the faults
     * had an effect. Waive that, because these steps should not lose responses. */
    history_about(year->history, "limit unknown", "0");
    history_about(year->history, "limit retries", "0");
    /* One second is enough, because read_back first waits for the clients to catch up. */
    history_about(year->history, "limit catch_up_s", "1");
    step_install(scene);
    if (!site_failed(scene->site)) watch_prepare(year);
    workload_begin(year);
    bool talks = scene->waits != NULL;
    if (talks) {
        steps_run(year);
        read_back(year);
    }
    if (scene->load != NULL) workload_end(year);
    return talks ? 0 : EXIT_FAILED;
}

int year_run(const struct run_config *config, const char *earlier, const char *minio)
{
    char dir[RUN_PATH_BYTES + 8], why[RIG_WHY_BYTES];
    struct year year = {.config = config,
                        .doing = "install",
                        .scene = {.earlier = earlier != NULL, .bucket = minio != NULL}};
    struct site_config site = {dir, earlier, minio, (unsigned)config->patience, failed, &year};
    snprintf(dir, sizeof(dir), "%s/site", config->dir);
    int err = site_open(&site, &year.scene.site, why);
    if (err != 0) {
        fprintf(stderr, "parley-jepsen: %s\n", why);
        return err == ERR_EXISTS ? EXIT_USAGE : EXIT_FAILED;
    }
    printf("%s; commands and logs are in %s\n", why, dir);
    int rv = run_history(config, &year.history);
    if (rv == 0) rv = year_execute(&year);
    site_close(year.scene.site);
    tls_destroy(year.tls);
    tls_keys_close(year.keys);
    err = year.history == NULL ? 0 : history_close(year.history);
    if (err != 0) fprintf(stderr, "parley-jepsen: cannot write the history: %s\n", err_text(err));
    return err == 0 ? rv : EXIT_FAILED;
}
