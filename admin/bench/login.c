/* admin/bench/login.c -- parley bench login and bench reconnect: measure the cost of a login, and
 * how soon users reconnect after a front-end dies.
 *
 * Each user is in CHATS groups of CHATS members. All users log in as fast as the server allows, and
 * send the requests that the web client sends on page load.
 *
 * In `bench login`, all users then disconnect, and log in again with an up-to-date cache.
 *
 * In `bench reconnect`, each round kills the front-end with the most users (SIGKILL). As the
 * protocol requires, those users reconnect to another front-end at a random time within
 * RECONNECT_MS, with their cached state. A user is done once their chat list is up to date. This
 * needs a `parley dev` cluster, because the benchmark restarts the front-end afterward. */

#include "admin/bench/bench.h"
#include "admin/bench/kill_target.h"
#include "admin/bench/web_page.h"

enum {
    CHATS = 20,
    INFLIGHT_DEFAULT = 100, /* How many users create their chats, or log in, concurrently. */
    /* Reconnections are spread over this time. It matches `back_ms` in the response to `hello`. */
    RECONNECT_MS = 1000,
    RETRY_MS = 500,   /* The retry delay after an error response. */
    SETTLE_MS = 5000, /* Time for the cluster to settle before each kill. */
    AWAY_MS = 500,    /* Time for front-ends to record disconnects before the logins. */
    READY_MS = 300 * 1000,
    END_MS = 60 * 1000,
    REQUEST_GROUP = CROWD_HELLO + 1,
};

enum phase { PHASE_GROUPS, PHASE_LOGIN, PHASE_LEAVE, PHASE_RELOGIN, PHASE_RECONNECT, PHASES };

struct person {
    struct page page;
    struct page_chat chats[CHATS];
    struct state *state;
    unsigned front;
    uint64_t begin_us; /* When the user began this phase, or 0 once they have finished it. */
    struct env_timer retry;
};

struct state {
    struct bench bench;
    struct person *people;
    enum phase phase;
    /* How many users have started this phase, and how many have yet to finish it. */
    unsigned begun_count, left_count;
    unsigned lost_count; /* Users who lost their connection while logging in. */
    uint64_t refusals;
    struct latency took[PHASES];
};

static uint64_t now_us(const struct state *state)
{
    return bench_now_us(&state->bench);
}

static void connect_user(struct person *person)
{
    crowd_connect(&person->page.as, person->front);
}

static void connect_next_user(struct state *state)
{
    if (state->begun_count == state->bench.options.users) return;
    struct person *person = &state->people[state->begun_count++];
    person->begin_us = now_us(state);
    if (state->phase == PHASE_LEAVE && person->page.as.ws != NULL)
        ws_client_close(person->page.as.ws);
    else
        connect_user(person);
}

/* Run a phase for every user. Returns false on timeout. */
static bool phase_run(struct state *state, enum phase phase)
{
    uint64_t at_once = phase == PHASE_GROUPS ? INFLIGHT_DEFAULT : state->bench.options.inflight;
    state->phase = phase;
    state->bench.crowd.web = phase != PHASE_GROUPS;
    state->begun_count = 0;
    state->left_count = (unsigned)state->bench.options.users;
    for (unsigned i = 0; i < at_once; i++)
        connect_next_user(state);
    return bench_wait(&state->bench, READY_MS);
}

static void person_done(struct person *person)
{
    struct state *state = person->state;
    if (person->begin_us == 0) return;
    latency_add(&state->took[state->phase], now_us(state) - person->begin_us);
    person->begin_us = 0;
    state->bench.done = --state->left_count == 0;
    if (state->phase != PHASE_RECONNECT) connect_next_user(state);
}

/* ---- requests and responses ---- */

static void create_group(struct person *person)
{
    unsigned users = (unsigned)person->state->bench.options.users;
    crowd_group(
        &person->page.as, REQUEST_GROUP,
        (struct crowd_group){"back", person->page.as.name, person->page.as.number, CHATS, users});
}

static void loaded(struct page *page, enum page_action action)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct state *state = person->state;
    CHECK(action == PAGE_LOAD);
    if (state->phase == PHASE_LOGIN && page->listed_count != CHATS) state->bench.crowd.errors++;
    if (state->phase == PHASE_RELOGIN && page->listed_count != 0) state->bench.crowd.errors++;
    person_done(person);
}

static void refused(struct page *page, struct slice line)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct state *state = person->state;
    if (state->refusals++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s: refused: %.*s", person->page.as.name, (int)line.len,
                       (const char *)line.data);
    if (person->page.as.ws != NULL) env_timer_start(state->bench.env, &person->retry, RETRY_MS);
}

static void on_line(struct crowd_user *as, struct slice line)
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
        create_group(person);
    else
        ws_client_close(as->ws);
    values_free(&values);
}

static void retry_fired(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, retry);
    if (person->page.as.ws == NULL)
        connect_user(person);
    else if (person->state->phase == PHASE_GROUPS)
        create_group(person);
    else
        page_load(&person->page);
}

static void lost(struct crowd_user *as, int err, int code)
{
    struct person *person = CONTAINER_OF(as, struct person, page.as);
    struct state *state = person->state;
    struct env *env = state->bench.env;
    bool logs_in = state->phase == PHASE_LOGIN || state->phase == PHASE_RELOGIN;
    page_disconnected(&person->page);
    if (logs_in && state->lost_count++ == 0)
        (void)cli_fail(EXIT_FAILED, "the connection of %s was closed: %s %d", as->name,
                       err_text(err), code);
    if (state->phase != PHASE_RECONNECT) {
        person_done(person);
        return;
    }
    person->front = (person->front + 1) % state->bench.crowd.fronts.count;
    env_timer_start(env, &person->retry, env_random_below(env, RECONNECT_MS));
}

/* ---- the commands ---- */

/* Returns the front-end with the most users. */
static unsigned front_choose(const struct state *state)
{
    unsigned user_counts[CLI_FRONTS_MAX] = {0}, most = 0;
    for (unsigned i = 0; i < state->bench.options.users; i++)
        user_counts[state->people[i].front]++;
    for (unsigned front = 0; front < state->bench.crowd.fronts.count; front++)
        if (user_counts[front] >= user_counts[most]) most = front;
    return most;
}

/* Kill one front-end, and restart it once its users have reconnected elsewhere. */
static int reconnect_round(struct state *state, unsigned number)
{
    struct latency *round = &state->took[PHASE_RECONNECT];
    cli_sleep(state->bench.cli->link, SETTLE_MS);
    unsigned front = front_choose(state);
    *round = (struct latency){0};
    state->phase = PHASE_RECONNECT;
    state->left_count = 0;
    for (unsigned i = 0; i < state->bench.options.users; i++) {
        if (state->people[i].front != front) continue;
        state->people[i].begin_us = now_us(state);
        state->left_count++;
    }
    unsigned gone_count = state->left_count;
    struct kill_target target = {state->bench.cli->dir, "chatd", .number = front + 1};
    if (!target_find(&target) || !target_kill(&target))
        return cli_fail(EXIT_FAILED, "cannot kill chatd %u: it is not running", front + 1);
    (void)bench_wait(&state->bench, END_MS);
    target_restart(&target);
    if (state->left_count > 0)
        return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " user%s did not reconnect",
                        state->left_count, PLURAL(gone_count));
    output_text("round %u: killed a front-end with %" PRIu64
                " user%s; half reconnected after %" PRIu64 " ms, 99 %% after %" PRIu64
                " ms, all after %" PRIu64 " ms\n",
                number, PLURAL(gone_count), latency_at(round, 0.5) / 1000,
                latency_at(round, 0.99) / 1000, round->max_us / 1000);
    return 0;
}

/* Log in all users, and fill in `result` except for its error count. */
static int logins(struct state *state, enum phase phase, const char *name, struct result *result)
{
    struct bench *bench = &state->bench;
    uint64_t users = bench->options.users;
    cli_sleep(bench->cli->link, AWAY_MS);
    bench_start(bench);
    if (!phase_run(state, phase) || state->lost_count > 0)
        return cli_fail(EXIT_FAILED, "%" PRIu64 " user%s could not log in",
                        PLURAL(state->left_count + state->lost_count));
    *result = (struct result){.rate_per_s = (double)users / bench_stop(bench),
                              .latencies = {{"login", &state->took[phase]}},
                              .done = users,
                              .verified = state->took[phase].count};
    result->what =
        BENCH_TEXT(bench, "%s of %" PRIu64 " users, each in %d groups, %" PRIu64 " at once", name,
                   users, CHATS, bench->options.inflight);
    return 0;
}

static void print(const struct state *state, struct result *result)
{
    result->errors = state->bench.crowd.errors + state->refusals;
    result_print(result, &state->bench.cpu);
}

static int login_twice(struct state *state)
{
    struct result result;
    int rv = logins(state, PHASE_LOGIN, "login: first logins", &result);
    if (rv != 0) return rv;
    print(state, &result);
    if (!phase_run(state, PHASE_LEAVE))
        return cli_fail(EXIT_FAILED, "%" PRIu64 " user%s could not disconnect",
                        PLURAL(state->left_count));
    rv = logins(state, PHASE_RELOGIN, "login: second logins", &result);
    if (rv != 0) return rv;
    print(state, &result);
    if (result.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " request%s refused, %" PRIu64 " answer%s wrong",
                    PLURAL(state->refusals), PLURAL(state->bench.crowd.errors));
}

static int kill_fronts(struct state *state)
{
    struct result result;
    int rv = logins(state, PHASE_LOGIN, "reconnect: logins", &result);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < state->bench.options.rounds && rv == 0; i++)
        rv = reconnect_round(state, i + 1);
    result.latencies[1] = (struct latency_named){"return", &state->took[PHASE_RECONNECT]};
    result.verified = state->took[PHASE_RECONNECT].count;
    print(state, &result);
    return rv;
}

static int measure(struct bench *bench)
{
    static const struct page_handlers HANDLERS = {.done = loaded, .failed = refused};
    struct state *state = CONTAINER_OF(bench, struct state, bench);
    bool kills = bench->options.rounds > 0; /* Only `bench reconnect` has --rounds. */
    if (kills && bench->crowd.fronts.count < 2)
        return cli_fail(
            EXIT_USAGE,
            "this benchmark needs at least two front-ends, so that users can reconnect to another");
    if (kills) bench->options.inflight = INFLIGHT_DEFAULT;
    state->people = bench_alloc(bench, bench->options.users * sizeof(state->people[0]));
    for (unsigned i = 0; i < bench->options.users; i++) {
        struct person *person = &state->people[i];
        *person = (struct person){.state = state, .front = i % bench->crowd.fronts.count};
        env_timer_init(&person->retry, retry_fired);
        crowd_name(&bench->crowd, &person->page.as, i);
        page_init(&person->page, &HANDLERS, person->chats, CHATS);
    }
    int rv = phase_run(state, PHASE_GROUPS)
                 ? (kills ? kill_fronts : login_twice)(state)
                 : cli_fail(EXIT_FAILED, "%" PRIu64 " group%s could not be created",
                            PLURAL(state->left_count));
    for (unsigned i = 0; i < bench->options.users; i++) {
        env_timer_stop(bench->env, &state->people[i].retry);
        page_close(&state->people[i].page);
    }
    return rv;
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (options->users < CHATS)
        return cli_fail(EXIT_USAGE, "--users must be at least %d, the size of a group", CHATS);
    return bench_main(cli, (struct benchmark){sizeof(struct state), measure, on_line, lost});
}

static const struct command_option LOGIN_OPTIONS[] = {
    {"users", "U", "Log in U users, each of whom is in 20 channels of 20 members",
     BENCH_USERS(1000)},
    {"inflight", "K", "Log in K users at once", BENCH_INFLIGHT(INFLIGHT_DEFAULT)},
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

static const struct command_option RECONNECT_OPTIONS[] = {
    {"users", "U", "Log in U users, each of whom is in 20 channels of 20 members",
     BENCH_USERS(1000)},
    {"rounds", "N", "Kill a front-end N times", BENCH_ROUNDS(2)},
    {0},
};

const struct command COMMAND_BENCH_BACK = {
    .name = "bench reconnect",
    .summary = "Measure how soon users reconnect after a front-end is killed",
    .details =
        "The benchmark needs a `parley dev` cluster with at least two front-ends, and restarts the "
        "ones that it kills.",
    .example = "parley bench reconnect --dir data",
    .shared = BENCH_DEV_CLUSTER,
    COMMAND_OPTIONS(bench_options, RECONNECT_OPTIONS),
    .run = run,
};
