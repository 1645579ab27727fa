/* admin/bench/chat.c -- parley bench chat: people in pairs who talk, through real WebSockets.
 *
 * Users 2k and 2k+1 share a direct chat, each on a front-end of their own where there are two, and
 * send in turn of a common clock, so that all together send `rate` messages a second: an open loop,
 * a slow cluster is not spared. Each message carries its number and when it was sent; the other
 * must see every number once, in order. Ack and delivery are measured from when the message was
 * due. */

#include "admin/bench/bench.h"

enum {
    OPEN_MS = 30000,
    END_MS = 15000, /* What is under way at the end arrives by then. */
    TICK_US = 1000,
    REQUEST_OPEN = 2,
    REQUEST_SEND = 10, /* + n */
    DUE_MAX = 4096,    /* Sends of one user without an answer that are timed. */
};

struct user {
    struct crowd_user as;
    struct people *people;

    char chat[CHAT_BYTES_MAX + 1];
    uint64_t n;      /* Last number sent. */
    uint64_t seen_n; /* The other's last number that arrived. */
    uint64_t due[DUE_MAX];
};

struct people {
    struct bench bench;
    struct user *users;
    unsigned ready_count;
    struct env_timer tick;
    uint64_t sent;
    bool ready;
    struct latency acks, deliveries; /* Of what was ok, and what arrived once and in order. */
};

static void say_message(struct user *user, uint64_t due_us)
{
    uint64_t n = ++user->n;
    user->due[n % DUE_MAX] = due_us;
    crowd_message(&user->as, REQUEST_SEND + n, user->chat, n, due_us);
}

/* ---- what comes ---- */

static void look_done(struct people *people)
{
    if (people->bench.until_us == 0 || bench_now_us(&people->bench) < people->bench.until_us)
        return;
    people->bench.done =
        people->acks.count >= people->sent && people->deliveries.count >= people->sent;
}

static void answered(struct user *user, uint64_t id, bool ok)
{
    struct people *people = user->people;
    if (!ok) people->bench.crowd.errors++;
    if (id == CROWD_HELLO && ok) {
        say_message(user, 0); /* The first one makes the chat. It is not measured. */
    } else if (id == REQUEST_SEND + 1) {
        crowd_follow(&user->as, REQUEST_OPEN, user->chat);
    } else if (id == REQUEST_OPEN && ok) {
        if (++people->ready_count == people->bench.options.users) people->ready = true;
    } else if (id > REQUEST_SEND + 1 && ok) {
        latency_add(&people->acks,
                    bench_now_us(&people->bench) - user->due[(id - REQUEST_SEND) % DUE_MAX]);
    }
}

static void event(struct user *user, const struct value *ev)
{
    struct people *people = user->people;
    uint64_t n = (uint64_t)value_integer(value_member(ev, "n"));
    uint64_t due_us = (uint64_t)value_integer(value_member(value_member(ev, "b"), "due"));
    struct slice from = value_string(value_member(ev, "u"));
    if (slice_equal(from, slice_str(user->as.name)) || due_us == 0) return;
    bool in_order = user->seen_n == 0 ? n == 2 : n == user->seen_n + 1;
    user->seen_n = n;
    if (!in_order) {
        people->bench.crowd.errors++;
        return;
    }
    latency_add(&people->deliveries, bench_now_us(&people->bench) - due_us);
}

static void told(struct crowd_user *as, struct slice line)
{
    struct user *user = CONTAINER_OF(as, struct user, as);
    struct values values;
    if (crowd_line_is(line, "closed")) as->crowd->errors++;
    if (!crowd_line_is(line, "ev") && !crowd_line_is(line, "i")) return;
    const struct value *said = crowd_read(as->crowd, line, &values), *ev = value_member(said, "ev");
    if (ev != NULL)
        event(user, ev);
    else
        answered(user, (uint64_t)value_integer(value_member(said, "i")),
                 value_member(said, "ok") != NULL);
    values_free(&values);
    look_done(user->people);
}

static void lost(struct crowd_user *user, int err, int code)
{
    struct people *people = CONTAINER_OF(user->crowd, struct people, bench.crowd);
    people->ready = true; /* Without this one the others would wait in vain. */
    crowd_report_lost(user, err, code);
}

/* ---- the clock ---- */

static void tick(struct env_timer *timer)
{
    struct people *people = CONTAINER_OF(timer, struct people, tick);
    uint64_t now_us = bench_now_us(&people->bench);
    uint64_t all = people->bench.options.seconds * people->bench.options.rate;
    uint64_t due = (now_us - people->bench.begin_us) * people->bench.options.rate / 1000000 + 1;
    if (due > all) due = all; /* The first is due at once, the last an interval before the end. */
    while (people->sent < due) {
        struct user *user = &people->users[people->sent % people->bench.options.users];
        say_message(user,
                    people->bench.begin_us + people->sent * 1000000 / people->bench.options.rate);
        people->sent++;
    }
    if (now_us < people->bench.until_us)
        env_timer_start_us(people->bench.env, &people->tick, TICK_US);
    else
        look_done(people);
}

static int measure(struct bench *bench)
{
    struct people *people = CONTAINER_OF(bench, struct people, bench);
    const struct bench_options *options = &bench->options;
    struct user *users = people->users = bench_alloc(bench, options->users * sizeof(users[0]));
    for (unsigned i = 0; i < options->users; i++) {
        users[i].people = people;
        crowd_join(&bench->crowd, &users[i].as, i);
        crowd_direct(&users[i].as, i ^ 1, users[i].chat);
    }
    (void)cli_run(bench->cli->link, &people->ready, OPEN_MS);
    if (people->ready_count < options->users)
        return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " users could log in and open their chat",
                        people->ready_count, options->users);
    bench_start(bench);
    env_timer_init(&people->tick, tick);
    tick(&people->tick);
    (void)bench_wait(bench, options->seconds * 1000 + END_MS);
    (void)bench_stop(bench);
    env_timer_stop(bench->env, &people->tick);
    for (unsigned i = 0; i < options->users; i++)
        bench->crowd.errors += users[i].seen_n > users[i ^ 1].n;

    uint64_t acked = people->acks.count, delivered = people->deliveries.count;
    struct result result = {
        .what = BENCH_TEXT(
            bench, "chat: %" PRIu64 " users in pairs, %" PRIu64 " messages/s, %" PRIu64 " s",
            options->users, options->rate, options->seconds),
        .rate_per_s = (double)acked / (double)options->seconds,
        .latencies = {{"delivery", &people->deliveries}, {"ack", &people->acks}},
        .done = acked,
        .errors = bench->crowd.errors,
        .verified = delivered,
        .sync_us = disk_sync_us(bench->env, bench->cli->dir)};
    result_print(&result, &bench->cpu);
    if (bench->crowd.errors == 0 && delivered == people->sent && acked == people->sent)
        return EXIT_FINE;
    return cli_fail(EXIT_FAILED,
                    "%" PRIu64 " sent, %" PRIu64 " acknowledged, %" PRIu64 " delivered in order",
                    people->sent, acked, delivered);
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (options->users % 2 != 0)
        return cli_fail(EXIT_USAGE, "--users must be even, because users chat in pairs");
    return bench_main(cli, (struct benchmark){sizeof(struct people), measure, told, lost});
}

static const struct command_option OPTIONS[] = {
    {"users", "U", "Connect U users, in pairs", BENCH_USERS(200)},
    {"rate", "R", "Send R messages a second in total", BENCH_RATE(2000)},
    {"seconds", "S", "Run for S seconds", BENCH_SECONDS(10)},
    {"size", "BYTES", "Write messages of BYTES bytes", BENCH_SIZE(100)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_CHAT = {
    .name = "bench chat",
    .summary = "Measure the latency of direct messages over WebSockets",
    .details =
        "Messages are sent at a fixed rate, however slow the cluster is. The benchmark fails "
        "unless each message is delivered once and in order.",
    .example = "parley bench chat --dir data --rate 5000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
