/* admin/bench/login.c -- parley bench login and bench reconnect: measure the cost of a login, and
 * how soon users reconnect after a front-end dies.
 *
 * Each user is in CHATS groups of CHATS members. All users log in as fast as the server allows, and
 * send the requests that the web client sends on page load.
 *
 * In `bench login`, all users then disconnect, and log in again with an up-to-date cache.
 *
 * In `bench reconnect`, each round kills the front-end with the most users (SIGKILL). As the
 * protocol requires, those users reconnect to another front-end at a random time within BACK_MS,
 * with their cached state. A user is done once their chat list is up to date. This needs a `parley
 * dev` cluster, because the benchmark restarts the front-end afterward. */

#include "admin/bench/bench.h"
#include "admin/bench/kill_target.h"
#include "admin/bench/web_page.h"

enum {
    CHATS = 20,
    COMING_DEFAULT = 100, /* How many users create their chats, or log in, concurrently. */
    /* Reconnections are spread over this time. It matches `back_ms` in the response to `hello`. */
    BACK_MS = 3000,
    AGAIN_MS = 500, /* The retry delay after an error response. */
    CALM_MS = 5000, /* Time for the cluster to settle before each kill. */
    AWAY_MS = 500,  /* Time for front-ends to record disconnects before the logins. */
    READY_MS = 300 * 1000,
    END_MS = 60 * 1000,
    REQUEST_GROUP = CROWD_HELLO + 1,
};

enum phase { PHASE_GROUPS, PHASE_LOGIN, PHASE_LEAVE, PHASE_AGAIN, PHASE_BACK, PHASES };

struct person {
    struct page page;
    struct page_chat chats[CHATS];
    struct back *back;
    unsigned front;
    uint64_t begin_us; /* When the user began this phase, or 0 once they have finished it. */
    struct env_timer again;
};

struct back {
    struct bench bench;
    struct person *people;
    enum phase phase;
    /* How many users have started this phase, and how many have yet to finish it. */
    unsigned begun_count, left_count;
    unsigned lost_count; /* Users who lost their connection while logging in. */
    uint64_t refusals;
    struct latency took[PHASES];
};

static uint64_t now_us(const struct back *back)
{
    return bench_now_us(&back->bench);
}

static void come(struct person *person)
{
    crowd_connect(&person->page.as, person->front);
}

static void connect_next_user(struct back *back)
{
    if (back->begun_count == back->bench.options.users) return;
    struct person *person = &back->people[back->begun_count++];
    person->begin_us = now_us(back);
    if (back->phase == PHASE_LEAVE && person->page.as.ws != NULL)
        ws_client_close(person->page.as.ws);
    else
        come(person);
}

/* Run a phase for every user. Returns false on timeout. */
static bool phase_run(struct back *back, enum phase phase)
{
    uint64_t at_once = phase == PHASE_GROUPS ? COMING_DEFAULT : back->bench.options.inflight;
    back->phase = phase;
    back->bench.crowd.web = phase != PHASE_GROUPS;
    back->begun_count = 0;
    back->left_count = (unsigned)back->bench.options.users;
    for (unsigned i = 0; i < at_once; i++)
        connect_next_user(back);
    return bench_wait(&back->bench, READY_MS);
}

static void person_done(struct person *person)
{
    struct back *back = person->back;
    if (person->begin_us == 0) return;
    latency_add(&back->took[back->phase], now_us(back) - person->begin_us);
    person->begin_us = 0;
    back->bench.done = --back->left_count == 0;
    if (back->phase != PHASE_BACK) connect_next_user(back);
}

/* ---- requests and responses ---- */

static void group_ask(struct person *person)
{
    unsigned users = (unsigned)person->back->bench.options.users;
    crowd_group(
        &person->page.as, REQUEST_GROUP,
        (struct crowd_group){"back", person->page.as.name, person->page.as.number, CHATS, users});
}

static void loaded(struct page *page, enum page_action action)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct back *back = person->back;
    CHECK(action == PAGE_LOAD);
    if (back->phase == PHASE_LOGIN && page->listed_count != CHATS) back->bench.crowd.errors++;
    if (back->phase == PHASE_AGAIN && page->listed_count != 0) back->bench.crowd.errors++;
    person_done(person);
}

static void refused(struct page *page, struct slice line)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct back *back = person->back;
    if (back->refusals++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s: refused: %.*s", person->page.as.name, (int)line.len,
                       (const char *)line.data);
    if (person->page.as.ws != NULL) env_timer_start(back->bench.env, &person->again, AGAIN_MS);
}

static void told(struct crowd_user *as, struct slice line)
{
    struct person *person = CONTAINER_OF(as, struct person, page.as);
    if (as->crowd->web) {
        page_receive(&person->page, line);
        return;
    }
    if (!crowd_line_is(line, "i")) return;
    struct values values;
    const struct value *reply = crowd_read(as->crowd, line, &values);
    if (value_member(reply, "ok") == NULL)
        refused(&person->page, line);
    else if (value_integer(value_member(reply, "i")) == CROWD_HELLO)
        group_ask(person);
    else
        ws_client_close(as->ws);
    values_free(&values);
}

static void again_fired(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, again);
    if (person->page.as.ws == NULL)
        come(person);
    else if (person->back->phase == PHASE_GROUPS)
        group_ask(person);
    else
        page_load(&person->page);
}

static void lost(struct crowd_user *as, int err, int code)
{
    struct person *person = CONTAINER_OF(as, struct person, page.as);
    struct back *back = person->back;
    struct env *env = back->bench.env;
    bool logs_in = back->phase == PHASE_LOGIN || back->phase == PHASE_AGAIN;
    page_disconnected(&person->page);
    if (logs_in && back->lost_count++ == 0)
        (void)cli_fail(EXIT_FAILED, "the connection of %s was closed: %s %d", as->name,
                       err_text(err), code);
    if (back->phase != PHASE_BACK) {
        person_done(person);
        return;
    }
    person->front = (person->front + 1) % back->bench.crowd.fronts.count;
    env_timer_start(env, &person->again, env_random_below(env, BACK_MS));
}

/* ---- the commands ---- */

/* Returns the front-end with the most users. */
static unsigned front_choose(const struct back *back)
{
    unsigned there[CLI_FRONTS_MAX] = {0}, most = 0;
    for (unsigned i = 0; i < back->bench.options.users; i++)
        there[back->people[i].front]++;
    for (unsigned front = 0; front < back->bench.crowd.fronts.count; front++)
        if (there[front] >= there[most]) most = front;
    return most;
}

/* Kill one front-end, and restart it once its users have reconnected elsewhere. */
static int back_round(struct back *back, unsigned number)
{
    struct latency *round = &back->took[PHASE_BACK];
    cli_sleep(back->bench.cli->link, CALM_MS);
    unsigned front = front_choose(back);
    *round = (struct latency){0};
    back->phase = PHASE_BACK;
    back->left_count = 0;
    for (unsigned i = 0; i < back->bench.options.users; i++) {
        if (back->people[i].front != front) continue;
        back->people[i].begin_us = now_us(back);
        back->left_count++;
    }
    unsigned gone_count = back->left_count;
    struct kill_target target = {back->bench.cli->dir, "chatd", .number = front + 1};
    if (!target_find(&target) || !target_kill(&target))
        return cli_fail(EXIT_FAILED, "cannot kill chatd %u: it is not running", front + 1);
    (void)bench_wait(&back->bench, END_MS);
    target_restart(&target);
    if (back->left_count > 0)
        return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " user%s did not reconnect", back->left_count,
                        PLURAL(gone_count));
    output_text("round %u: killed a front-end with %" PRIu64
                " user%s; half reconnected after %" PRIu64 " ms, 99 %% after %" PRIu64
                " ms, all after %" PRIu64 " ms\n",
                number, PLURAL(gone_count), latency_at(round, 0.5) / 1000,
                latency_at(round, 0.99) / 1000, round->max_us / 1000);
    return 0;
}

/* Log in all users, and fill in `result` except for its error count. */
static int logins(struct back *back, enum phase phase, const char *name, struct result *result)
{
    struct bench *bench = &back->bench;
    uint64_t users = bench->options.users;
    cli_sleep(bench->cli->link, AWAY_MS);
    bench_start(bench);
    if (!phase_run(back, phase) || back->lost_count > 0)
        return cli_fail(EXIT_FAILED, "%" PRIu64 " user%s could not log in",
                        PLURAL(back->left_count + back->lost_count));
    *result = (struct result){.rate_per_s = (double)users / bench_stop(bench),
                              .latencies = {{"login", &back->took[phase]}},
                              .done = users,
                              .verified = back->took[phase].count};
    result->what =
        BENCH_TEXT(bench, "%s of %" PRIu64 " users, each in %d groups, %" PRIu64 " at once", name,
                   users, CHATS, bench->options.inflight);
    return 0;
}

static void print(const struct back *back, struct result *result)
{
    result->errors = back->bench.crowd.errors + back->refusals;
    result_print(result, &back->bench.cpu);
}

static int login_twice(struct back *back)
{
    struct result result;
    int rv = logins(back, PHASE_LOGIN, "login: first logins", &result);
    if (rv != 0) return rv;
    print(back, &result);
    if (!phase_run(back, PHASE_LEAVE))
        return cli_fail(EXIT_FAILED, "%" PRIu64 " user%s could not disconnect",
                        PLURAL(back->left_count));
    rv = logins(back, PHASE_AGAIN, "login: second logins", &result);
    if (rv != 0) return rv;
    print(back, &result);
    if (result.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " request%s refused, %" PRIu64 " answer%s wrong",
                    PLURAL(back->refusals), PLURAL(back->bench.crowd.errors));
}

static int kill_fronts(struct back *back)
{
    struct result result;
    int rv = logins(back, PHASE_LOGIN, "reconnect: logins", &result);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < back->bench.options.rounds && rv == 0; i++)
        rv = back_round(back, i + 1);
    result.latencies[1] = (struct latency_named){"return", &back->took[PHASE_BACK]};
    result.verified = back->took[PHASE_BACK].count;
    print(back, &result);
    return rv;
}

static int measure(struct bench *bench)
{
    static const struct page_handlers HANDLERS = {.done = loaded, .failed = refused};
    struct back *back = CONTAINER_OF(bench, struct back, bench);
    bool kills = bench->options.rounds > 0; /* Only `bench reconnect` has --rounds. */
    if (kills && bench->crowd.fronts.count < 2)
        return cli_fail(
            EXIT_USAGE,
            "this benchmark needs at least two front-ends, so that users can reconnect to another");
    if (kills) bench->options.inflight = COMING_DEFAULT;
    back->people = bench_alloc(bench, bench->options.users * sizeof(back->people[0]));
    for (unsigned i = 0; i < bench->options.users; i++) {
        struct person *person = &back->people[i];
        *person = (struct person){.back = back, .front = i % bench->crowd.fronts.count};
        env_timer_init(&person->again, again_fired);
        crowd_name(&bench->crowd, &person->page.as, i);
        page_init(&person->page, &HANDLERS, person->chats, CHATS);
    }
    int rv = phase_run(back, PHASE_GROUPS)
                 ? (kills ? kill_fronts : login_twice)(back)
                 : cli_fail(EXIT_FAILED, "%" PRIu64 " group%s could not be created",
                            PLURAL(back->left_count));
    for (unsigned i = 0; i < bench->options.users; i++) {
        env_timer_stop(bench->env, &back->people[i].again);
        page_close(&back->people[i].page);
    }
    return rv;
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (options->users < CHATS)
        return cli_fail(EXIT_USAGE, "--users must be at least %d, the size of a group", CHATS);
    return bench_main(cli, (struct benchmark){sizeof(struct back), measure, told, lost});
}

static const struct command_option LOGIN_OPTIONS[] = {
    {"users", "U", "Log in U users, each of whom is in 20 groups of 20 members", BENCH_USERS(1000)},
    {"inflight", "K", "Log in K users at once", BENCH_INFLIGHT(COMING_DEFAULT)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_LOGIN = {
    .name = "bench login",
    .summary = "Measure how long first and repeat logins take",
    .details = "Each login sends the requests of the web client, and ends with the last response.",
    .example = "parley bench login --dir data --users 5000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, LOGIN_OPTIONS),
    .run = run,
};

static const struct command_option BACK_OPTIONS[] = {
    {"users", "U", "Log in U users, each of whom is in 20 groups of 20 members", BENCH_USERS(1000)},
    {"rounds", "N", "Kill a front-end N times", BENCH_ROUNDS(2)},
    {0},
};

const struct command COMMAND_BENCH_BACK = {
    .name = "bench reconnect",
    .alias = "bench back",
    .summary = "Measure how soon users reconnect after a front-end is killed",
    .details =
        "The benchmark needs a `parley dev` cluster with at least two front-ends, and restarts the "
        "ones that it kills.",
    .example = "parley bench reconnect --dir data",
    .shared = BENCH_DEV_CLUSTER,
    COMMAND_OPTIONS(bench_options, BACK_OPTIONS),
    .run = run,
};
