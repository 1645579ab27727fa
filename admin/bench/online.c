/* admin/bench/online.c -- parley bench online: measure latency and memory with many connected users
 * in small groups.
 *
 * Every user logs in and subscribes to one group. Messages are then sent to the groups round-robin,
 * at a fixed rate, and each member must receive every message exactly once and in order. Latency is
 * measured from a message's scheduled send time. A group's members are spread over the front-ends.
 *
 * One process may not have enough file descriptors for all users, so the command forks. Each
 * process simulates whole groups, and the parent reports the combined results. The processes
 * communicate through shared memory. */
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/bench/bench.h"

enum {
    GROUP_USERS = 20,
    USERS_MAX = 1000000,
    /* The most users per process. Each user's connection needs an ephemeral port, and this limit
     * leaves enough ports even with a single front-end. */
    PROCESS_USERS_MAX = 20000,
    /* File descriptors that a process needs in addition to its users' sockets. */
    OTHER_FILES = 100,
    JOINING_GROUPS = 10,  /* How many groups log in concurrently in each process. */
    STALL_MS = 60 * 1000, /* The login phase fails if no group becomes ready for this long. */
    END_MS = 15 * 1000,   /* How long to wait at the end for messages in flight. */
    POLL_MS = 10,
    TICK_US = 1000,
    REQUEST_GROUP = 2,
    REQUEST_OPEN = 3,
    REQUEST_SEND = 4,
};

/* The state in shared memory, which all the benchmark's processes use. */
struct shared {
    atomic_uint ready_groups, finished, released;
    atomic_bool failed;
    struct tally { /* Each process fills in its tally before it increments `finished`. */
        struct latency deliveries;
        uint64_t sent, acked, errors;
    } tallies[BENCH_PROCESSES_MAX];
};

/* The benchmark's options, extended with the number of this process and the shared state. */
struct plan {
    struct bench_options options;
    struct shared *shared;
    unsigned process, processes_count;
    /* The pids, indexed by process number. Only valid in the parent, which is process 0. */
    pid_t children[BENCH_PROCESSES_MAX];
};

struct user {
    struct crowd_user as;
    uint64_t last_seq; /* The seq of the last message received. */
};

struct group {
    char chat[CHAT_BYTES_MAX + 1];
    unsigned logged_in, following;
};

struct online {
    struct bench bench;
    const struct plan *plan;
    struct tally *tally;
    struct user *users;
    struct group *groups;
    unsigned groups_count, groups_begun;
    /* The number of the next message to consider sending. All processes use the same numbering. */
    uint64_t next;
    struct env_timer tick;
};

static unsigned all_groups(const struct plan *plan)
{
    return (unsigned)(plan->options.users / GROUP_USERS);
}

static void fail(struct online *online)
{
    online->bench.crowd.errors++;
    online->plan->shared->failed = true;
}

/* ---- logging in ---- */

static void begin_group(struct online *online)
{
    if (online->groups_begun == online->groups_count) return;
    unsigned first = online->groups_begun++ * GROUP_USERS;
    for (unsigned i = first; i < first + GROUP_USERS; i++)
        crowd_join(&online->bench.crowd, &online->users[i].as, i);
}

/* Create the user's group (REQUEST_GROUP) or subscribe to it (REQUEST_OPEN). Both requests are safe
 * to retry. */
static void request(struct online *online, unsigned number, uint64_t id)
{
    struct crowd_user *user = &online->users[number].as;
    struct crowd_group group = {"online", "bench online", number - number % GROUP_USERS,
                                GROUP_USERS, USERS_MAX};
    if (id == REQUEST_GROUP)
        crowd_group(user, id, group);
    else
        crowd_follow(user, id, online->groups[number / GROUP_USERS].chat);
}

static void answered(struct online *online, unsigned number, uint64_t id, const struct value *ok)
{
    struct group *group = &online->groups[number / GROUP_USERS];
    unsigned first = number - number % GROUP_USERS;
    if (id == CROWD_HELLO && ++group->logged_in == GROUP_USERS) {
        request(online, number, REQUEST_GROUP);
    } else if (id == REQUEST_GROUP) {
        struct slice chat = value_string(value_member(ok, "c"));
        snprintf(group->chat, sizeof(group->chat), "%.*s", (int)chat.len, (const char *)chat.data);
        for (unsigned i = first; i < first + GROUP_USERS; i++)
            request(online, i, REQUEST_OPEN);
    } else if (id == REQUEST_OPEN && ++group->following == GROUP_USERS) {
        online->plan->shared->ready_groups++;
        begin_group(online);
    } else if (id >= REQUEST_SEND) {
        online->tally->acked++;
    }
}

/* ---- messages ---- */

/* Message k goes to group k % groups, and group g belongs to process g % processes. Members take
 * turns as the sender. */
static void tick(struct env_timer *timer)
{
    struct online *online = CONTAINER_OF(timer, struct online, tick);
    const struct plan *plan = online->plan;
    uint64_t all = plan->options.seconds * plan->options.rate;
    for (; online->next < all; online->next++) {
        uint64_t due_us = online->bench.begin_us + online->next * 1000000 / plan->options.rate;
        uint64_t group = online->next % all_groups(plan), round = online->next / all_groups(plan);
        if (group % plan->processes_count != plan->process) continue;
        if (due_us > bench_now_us(&online->bench)) break;
        group /= plan->processes_count;
        crowd_message(&online->users[group * GROUP_USERS + (group + round) % GROUP_USERS].as,
                      REQUEST_SEND + round, online->groups[group].chat, 1 + round / GROUP_USERS,
                      due_us);
        online->tally->sent++;
    }
    if (online->next < all) env_timer_start_us(online->bench.env, timer, TICK_US);
}

/* Return the number that follows `key`, without slow JSON parsing. The line ends with a brace, so
 * strtoull cannot read past its end. */
static uint64_t number_after(struct slice line, const char *key)
{
    const char *at = memmem(line.data, line.len, key, strlen(key));
    return at == NULL ? 0 : strtoull(at + strlen(key), NULL, 10);
}

static void received(struct online *online, struct user *user, struct slice line)
{
    uint64_t due_us = number_after(line, "\"due\":"), seq = number_after(line, "\"s\":");
    if (due_us == 0) return;
    if (user->last_seq != 0 && seq != user->last_seq + 1)
        online->bench.crowd.errors++;
    else
        latency_add(&online->tally->deliveries, bench_now_us(&online->bench) - due_us);
    user->last_seq = seq;
}

static void on_line(struct crowd_user *as, struct slice line)
{
    struct online *online = CONTAINER_OF(as->crowd, struct online, bench.crowd);
    struct values values;
    if (crowd_line_is(line, "ev")) received(online, CONTAINER_OF(as, struct user, as), line);
    if (crowd_line_is(line, "closed")) as->crowd->errors++;
    if (!crowd_line_is(line, "i")) return;
    const struct value *reply = crowd_read(as->crowd, line, &values),
                       *ok = value_member(reply, "ok");
    uint64_t id = (uint64_t)value_integer(value_member(reply, "i"));
    bool temporary = value_member(value_member(reply, "err"), "after_ms") != NULL;
    if (ok != NULL) {
        answered(online, as->number, id, ok);
    } else if ((id == REQUEST_GROUP || id == REQUEST_OPEN) && temporary) {
        /* Retry at once. Setup is not measured, and STALL_MS limits how long the retries go on. */
        request(online, as->number, id);
    } else {
        if (!online->plan->shared->failed)
            (void)cli_fail(EXIT_FAILED, "a request of %s was refused: %.*s", as->name,
                           (int)line.len, (const char *)line.data);
        fail(online);
    }
    values_free(&values);
}

static void lost(struct crowd_user *user, int err, int code)
{
    struct online *online = CONTAINER_OF(user->crowd, struct online, bench.crowd);
    if (!online->plan->shared->failed) crowd_report_lost(user, err, code);
    fail(online);
}

/* ---- the run ---- */

/* Run the event loop until a shared counter reaches `goal`. Returns false if the benchmark has
 * failed, or if the counter does not change for `stall_ms`. */
static bool await(struct online *online, const atomic_uint *counter, unsigned goal,
                  uint64_t stall_ms)
{
    uint64_t until_ms = env_now_ms(online->bench.env) + stall_ms;
    for (unsigned seen = *counter; seen < goal; seen = *counter) {
        if (online->plan->shared->failed || env_now_ms(online->bench.env) > until_ms) return false;
        cli_sleep(online->bench.cli->link, POLL_MS);
        if (*counter != seen) until_ms = env_now_ms(online->bench.env) + stall_ms;
    }
    return true;
}

static void send_all(struct online *online)
{
    struct bench *bench = &online->bench;
    struct tally *tally = online->tally;
    env_timer_init(&online->tick, tick);
    tick(&online->tick);
    while (!online->plan->shared->failed && bench_now_us(bench) < bench->until_us + END_MS * 1000 &&
           (env_timer_started(&online->tick) || tally->acked < tally->sent ||
            tally->deliveries.count < tally->sent * GROUP_USERS))
        cli_sleep(bench->cli->link, POLL_MS);
    env_timer_stop(bench->env, &online->tick);
    tally->errors = bench->crowd.errors;
    online->plan->shared->finished++;
}

static int report(struct online *online, const struct resident *before)
{
    struct bench *bench = &online->bench;
    const struct bench_options *options = &bench->options;
    struct tally *sum = online->tally;
    for (const struct tally *one = sum + 1; one < sum + online->plan->processes_count; one++) {
        latency_merge(&sum->deliveries, &one->deliveries);
        sum->sent += one->sent;
        sum->acked += one->acked;
        sum->errors += one->errors;
    }
    struct result result = {
        .what = BENCH_TEXT(bench,
                           "online: %" PRIu64 " users%s in groups of %d, %" PRIu64
                           " messages/s, %" PRIu64 " s",
                           options->users, bench->crowd.keys != NULL ? " over TLS" : "",
                           GROUP_USERS, options->rate, options->seconds),
        .rate_per_s = (double)sum->acked / (double)options->seconds,
        .latencies = {{"delivery", &sum->deliveries}},
        .done = sum->acked,
        .errors = sum->errors,
        .verified = sum->deliveries.count,
        .users = options->users,
        .idle = *before,
        .loaded = resident_read(bench->cli->dir)};
    result_print(&result, &bench->cpu);
    if (sum->errors == 0 && sum->acked == options->seconds * options->rate &&
        sum->deliveries.count == sum->acked * GROUP_USERS)
        return EXIT_FINE;
    return cli_fail(EXIT_FAILED,
                    "%" PRIu64 " sent, %" PRIu64 " acknowledged, %" PRIu64 " of %" PRIu64
                    " delivered in order",
                    sum->sent, sum->acked, sum->deliveries.count, sum->sent * GROUP_USERS);
}

static int measure(struct bench *bench)
{
    struct online *online = CONTAINER_OF(bench, struct online, bench);
    const struct plan *plan = online->plan = bench->cli->options;
    struct shared *shared = plan->shared;
    struct resident before = resident_read(bench->cli->dir);
    online->tally = &shared->tallies[plan->process];
    online->groups_count = (all_groups(plan) - plan->process - 1) / plan->processes_count + 1;
    online->groups = bench_alloc(bench, online->groups_count * sizeof(online->groups[0]));
    online->users = bench_alloc(bench, online->groups_count * sizeof(struct user[GROUP_USERS]));
    for (unsigned i = 0; i < JOINING_GROUPS; i++)
        begin_group(online);
    if (!await(online, &shared->ready_groups, all_groups(plan), STALL_MS)) {
        if (plan->process > 0) return EXIT_FAILED;
        return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " users could log in and follow their group",
                        shared->ready_groups * GROUP_USERS, plan->options.users);
    }
    bench_start(bench);
    for (unsigned i = 1; i < plan->processes_count && plan->process == 0; i++)
        cpu_add(&bench->cpu, BENCH_TEXT(bench, "bench-%u", i + 1), plan->children[i]);
    send_all(online);
    /* A child process keeps its users connected until the parent has measured the servers'
     * memory. */
    if (plan->process > 0)
        return await(online, &shared->released, 1, 3 * END_MS) ? EXIT_FINE : EXIT_FAILED;
    if (!await(online, &shared->finished, plan->processes_count, 2 * END_MS))
        return cli_fail(EXIT_FAILED, "the run ended before all messages were delivered");
    (void)bench_stop(bench);
    int rv = report(online, &before);
    shared->released++;
    return rv;
}

/* ---- processes ---- */

static unsigned groups_per_process(void)
{
    struct rlimit files;
    CHECK(getrlimit(RLIMIT_NOFILE, &files) == 0);
    files.rlim_cur = files.rlim_max;
    if (setrlimit(RLIMIT_NOFILE, &files) != 0) CHECK(getrlimit(RLIMIT_NOFILE, &files) == 0);
    if (files.rlim_cur > PROCESS_USERS_MAX + OTHER_FILES) return PROCESS_USERS_MAX / GROUP_USERS;
    return files.rlim_cur < OTHER_FILES ? 0
                                        : (unsigned)(files.rlim_cur - OTHER_FILES) / GROUP_USERS;
}

static int run_part(struct cli *cli, const struct plan *plan)
{
    const void *options = cli->options;
    cli->options = plan;
    int rv = bench_main(cli, (struct benchmark){sizeof(struct online), measure, on_line, lost});
    cli->options = options;
    if (rv != EXIT_FINE) plan->shared->failed = true;
    return rv;
}

static int run(struct cli *cli)
{
    struct plan plan = {.options = *(const struct bench_options *)cli->options};
    unsigned each = groups_per_process(), started = 1;
    if (plan.options.users % GROUP_USERS != 0)
        return cli_fail(EXIT_USAGE, "--users must be a multiple of %d, the size of a group",
                        GROUP_USERS);
    if (all_groups(&plan) > each * BENCH_PROCESSES_MAX)
        return cli_fail(EXIT_USAGE, "the limit on open files (ulimit -n) allows at most %u users",
                        each * BENCH_PROCESSES_MAX * GROUP_USERS);
    plan.processes_count = (all_groups(&plan) + each - 1) / each;
    plan.shared =
        mmap(NULL, sizeof(*plan.shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(plan.shared != MAP_FAILED);
    for (; started < plan.processes_count; started++) {
        pid_t pid = plan.children[started] = fork();
        if (pid < 0) break;
        if (pid > 0) continue;
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        plan.process = started;
        _exit(run_part(cli, &plan));
    }
    int rv = started == plan.processes_count
                 ? run_part(cli, &plan)
                 : cli_fail(EXIT_FAILED, "cannot start %u processes", plan.processes_count);
    if (rv != EXIT_FINE) plan.shared->failed = true;
    for (unsigned i = 1; i < started; i++)
        (void)waitpid(plan.children[i], NULL, 0);
    (void)munmap(plan.shared, sizeof(*plan.shared));
    return rv;
}

static const struct command_option OPTIONS[] = {
    {"users", "U", "Connect U users, in channels of 20",
     OPTION_NUMBER(bench_options, users, GROUP_USERS, USERS_MAX, "users", 5000)},
    {"rate", "R", "Send R messages a second in total", BENCH_RATE(500)},
    {"seconds", "S", "Run for S seconds", BENCH_SECONDS(10)},
    {"size", "BYTES", "Write messages of BYTES bytes", BENCH_SIZE(100)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_ONLINE = {
    .name = "bench online",
    .summary = "Measure latency and memory with many users connected",
    .details =
        "Each user follows one channel, and must receive each of its messages once and in order. "
        "The benchmark starts as many processes as the limit on open files requires. With --dir, "
        "it also reports the servers' resident memory per user.",
    .example = "parley bench online --dir data --users 10000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
