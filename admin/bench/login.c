/* admin/bench/login.c -- parley bench login and bench back: what a log-in costs, and how soon
 * everybody is back when a front-end dies.
 *
 * Everybody is in CHATS groups of as many people. All log in, as fast as they are let in, and ask
 * for their whole list of chats.
 * login: then all go, and log in again, telling what they know: nothing has changed.
 * back: in each round the front-end with most people is killed (SIGKILL). They come back elsewhere
 * as the protocol asks for: at a random moment within BACK_MS, telling what they know; and are back
 * when they have their list of chats as it is. Only for a cluster of `parley dev`: the front-end is
 * started again afterwards. */
#include <stdio.h>
#include <stdlib.h>

#include "admin/bench/kill_target.h"
#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"
#include "chatd/proto/out.h"

enum {
    USERS_DEFAULT = 1000,
    ROUNDS_DEFAULT = 2,
    CHATS = 20,
    COMING_DEFAULT = 100, /* Who prepare their chats, or log in, at once. */
    BACK_MS = 3000,       /* What hello answers as back_ms. */
    AGAIN_MS = 500,       /* After a refusal. */
    CALM_MS = 5000,       /* Before each kill: what was opened is at rest. */
    AWAY_MS = 500,        /* Before all log in: the front-ends have written down who went. */
    READY_MS = 300 * 1000,
    END_MS = 60 * 1000,
    REQUEST_GROUP = CROWD_HELLO + 1,
    REQUEST_LIST,
};

enum phase { PHASE_GROUPS, PHASE_LOGIN, PHASE_LEAVE, PHASE_AGAIN, PHASE_BACK, PHASES };

struct back;

struct person {
    struct crowd_user as;
    struct back *back;
    unsigned number, front;
    uint64_t begin_us; /* 0: it is there. */
    struct env_timer again;
};

struct back {
    struct crowd crowd;
    struct cli *cli;
    struct cli_link link;
    struct person *people;
    enum phase phase;
    unsigned begun_count, left_count; /* Of this phase: who began, and who is not done. */
    unsigned lost_count;              /* Whose log-in ended with their connection. */
    uint64_t refusals;
    bool done;
    struct latency *took; /* By phase. */
};

static uint64_t now_us(const struct back *back)
{
    return env_now_us(back->link.env);
}

static void come(struct person *person)
{
    crowd_connect(&person->as, person->front);
}

static void come_next(struct back *back)
{
    if (back->begun_count == back->cli->users) return;
    struct person *person = &back->people[back->begun_count++];
    person->begin_us = now_us(back);
    if (back->phase == PHASE_LEAVE && person->as.ws != NULL)
        ws_client_close(person->as.ws);
    else
        come(person);
}

/* Everybody does it once. False: not all were done in time. */
static bool phase_run(struct back *back, enum phase phase)
{
    uint64_t at_once = phase == PHASE_GROUPS ? COMING_DEFAULT : back->cli->inflight;
    back->phase = phase;
    back->done = false;
    back->begun_count = 0;
    back->left_count = (unsigned)back->cli->users;
    for (unsigned i = 0; i < at_once; i++)
        come_next(back);
    return cli_run(&back->link, &back->done, READY_MS);
}

static void person_done(struct person *person)
{
    struct back *back = person->back;
    if (person->begin_us == 0) return;
    latency_add(&back->took[back->phase], now_us(back) - person->begin_us);
    person->begin_us = 0;
    back->done = --back->left_count == 0;
    if (back->phase != PHASE_BACK) come_next(back);
}

/* ---- what is asked and answered ---- */

static void group_ask(struct person *person)
{
    const struct back *back = person->back;
    struct buf out = {0};
    crowd_ask(&out, REQUEST_GROUP, "chat.new");
    out_key_string(&out, "key", slice_str("back"));
    out_key_string(&out, "title", slice_str(person->as.name));
    out_key(&out, "users");
    out_array(&out);
    for (unsigned i = 1; i < CHATS; i++)
        out_string(&out, slice_str(back->people[(person->number + i) % back->cli->users].as.name));
    out_array_end(&out);
    crowd_send(&person->as, &out);
}

static void list_ask(struct person *person)
{
    struct buf out = {0};
    crowd_ask(&out, REQUEST_LIST, "inbox");
    if (person->as.iv.len > 0) out_key_string(&out, "iv", buf_bytes(&person->as.iv));
    crowd_send(&person->as, &out);
}

static void iv_keep(struct person *person, const struct value *inbox)
{
    struct slice iv = value_string(value_member(inbox, "iv"));
    if (iv.len > 0) buf_keep(&person->as.iv, iv);
}

static void listed(struct person *person, const struct value *inbox)
{
    struct back *back = person->back;
    size_t count = value_count(value_member(inbox, "chats"));
    if (back->phase == PHASE_LOGIN && count != CHATS) back->crowd.errors++;
    if (back->phase == PHASE_AGAIN && count != 0) back->crowd.errors++;
    iv_keep(person, inbox);
    person_done(person);
}

static void refused(struct person *person, struct slice line)
{
    struct back *back = person->back;
    if (back->refusals++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s: refused: %.*s", person->as.name, (int)line.len,
                       (const char *)line.data);
    if (person->as.ws != NULL) env_timer_start(back->link.env, &person->again, AGAIN_MS);
}

static void told(struct crowd_user *as, struct slice line)
{
    struct person *person = CONTAINER_OF(as, struct person, as);
    struct values values;
    const struct value *said = crowd_read(as->crowd, line, &values), *ok = value_member(said, "ok");
    int64_t request = value_integer(value_member(said, "i"));
    if (request == 0)
        iv_keep(person, value_member(said, "inbox"));
    else if (ok == NULL)
        refused(person, line);
    else if (request == CROWD_HELLO)
        person->back->phase == PHASE_GROUPS ? group_ask(person) : list_ask(person);
    else if (request == REQUEST_GROUP)
        ws_client_close(person->as.ws);
    else if (request == REQUEST_LIST)
        listed(person, ok);
    values_free(&values);
}

static void again_fired(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, again);
    if (person->as.ws == NULL)
        come(person);
    else if (person->back->phase == PHASE_GROUPS)
        group_ask(person);
    else
        list_ask(person);
}

static void lost(struct crowd_user *as, int err, int code)
{
    struct person *person = CONTAINER_OF(as, struct person, as);
    struct back *back = person->back;
    struct env *env = back->link.env;
    bool logs_in = back->phase == PHASE_LOGIN || back->phase == PHASE_AGAIN;
    if (logs_in && back->lost_count++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s was closed: %s %d", as->name, err_text(err), code);
    if (back->phase != PHASE_BACK) {
        person_done(person);
        return;
    }
    person->front = (person->front + 1) % back->cli->fronts_count;
    env_timer_start(env, &person->again, env_random_below(env, BACK_MS));
}

/* ---- the commands ---- */

/* Where most people are. */
static unsigned front_choose(const struct back *back)
{
    unsigned there[CLI_FRONTS_MAX] = {0}, most = 0;
    for (unsigned i = 0; i < back->cli->users; i++)
        there[back->people[i].front]++;
    for (unsigned front = 0; front < back->cli->fronts_count; front++)
        if (there[front] >= there[most]) most = front;
    return most;
}

/* One front-end dies, and is there again when everybody has come back elsewhere. */
static int back_round(struct back *back, unsigned number)
{
    const bool never = false;
    struct latency *round = &back->took[PHASE_BACK];
    struct victim victim;
    struct cpu cpu;
    (void)cli_run(&back->link, &never, CALM_MS);
    unsigned front = front_choose(back);
    *round = (struct latency){0};
    back->phase = PHASE_BACK;
    back->done = false;
    back->left_count = 0;
    for (unsigned i = 0; i < back->cli->users; i++) {
        if (back->people[i].front != front) continue;
        back->people[i].begin_us = now_us(back);
        back->left_count++;
    }
    unsigned gone_count = back->left_count;
    if (!victim_find(&victim, back->cli, "chatd", front + 1) || !victim_kill(&victim))
        return cli_fail(EXIT_FAILED, "chatd %u is not there to be killed", front + 1);
    cpu_begin(back->cli, &cpu);
    (void)cli_run(&back->link, &back->done, END_MS);
    cpu_end(&cpu);
    victim_start(&victim);
    if (back->left_count > 0)
        return cli_fail(EXIT_FAILED, "%u of %u people did not come back", back->left_count,
                        gone_count);
    if (!back->cli->json)
        printf(
            "round %u: a front-end with %u people killed; half were back after %llu ms, 99 %% "
            "after %llu ms, all after %llu ms\n",
            number, gone_count, (unsigned long long)latency_at(round, 0.5) / 1000,
            (unsigned long long)latency_at(round, 0.99) / 1000,
            (unsigned long long)round->max_us / 1000);
    return 0;
}

/* Everybody logs in: the result, but for its name and what went wrong. */
static int logins(struct back *back, enum phase phase, struct result *result, struct cpu *cpu)
{
    const bool never = false;
    (void)cli_run(&back->link, &never, AWAY_MS);
    cpu_begin(back->cli, cpu);
    uint64_t begin_us = now_us(back);
    if (!phase_run(back, phase) || back->lost_count > 0)
        return cli_fail(EXIT_FAILED, "%u people could not log in",
                        back->left_count + back->lost_count);
    *result = (struct result){
        .rate_per_s = (double)back->cli->users * 1e6 / (double)(now_us(back) - begin_us),
        .latency = {"login", &back->took[phase]},
        .done = back->cli->users,
        .verified = back->took[phase].count};
    cpu_end(cpu);
    return 0;
}

static void print(const struct back *back, const char *name, struct result result,
                  const struct cpu *cpu)
{
    char what[128];
    snprintf(what, sizeof(what), "%s of %llu people, each in %d groups, %llu at once", name,
             (unsigned long long)back->cli->users, CHATS, (unsigned long long)back->cli->inflight);
    result.what = what;
    result.errors = back->crowd.errors + back->refusals;
    result_print(back->cli, &result, cpu);
}

static int login_run(struct back *back)
{
    struct result result;
    struct cpu cpu;
    int rv = logins(back, PHASE_LOGIN, &result, &cpu);
    if (rv != 0) return rv;
    print(back, "login: first log-ins", result, &cpu);
    if (!phase_run(back, PHASE_LEAVE))
        return cli_fail(EXIT_FAILED, "%u people could not leave", back->left_count);
    rv = logins(back, PHASE_AGAIN, &result, &cpu);
    if (rv != 0) return rv;
    print(back, "login: second log-ins", result, &cpu);
    if (back->crowd.errors + back->refusals == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%llu were refused, %llu answers were wrong",
                    (unsigned long long)back->refusals, (unsigned long long)back->crowd.errors);
}

static int back_run(struct back *back)
{
    uint64_t rounds = back->cli->rounds == 0 ? ROUNDS_DEFAULT : back->cli->rounds;
    struct latency_named others = {"return", &back->took[PHASE_BACK]};
    struct result result;
    struct cpu cpu;
    int rv = logins(back, PHASE_LOGIN, &result, &cpu);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < rounds && rv == 0; i++)
        rv = back_round(back, i + 1);
    result.others = &others;
    result.others_count = 1;
    result.verified = back->took[PHASE_BACK].count;
    print(back, "back: log-ins", result, &cpu);
    return rv;
}

static void back_stop(struct back *back)
{
    back->crowd.closing = true;
    for (unsigned i = 0; i < back->cli->users; i++)
        env_timer_stop(back->link.env, &back->people[i].again);
    cli_close(&back->link);
    for (unsigned i = 0; i < back->cli->users; i++)
        buf_free(&back->people[i].as.iv);
}

static void people_make(struct back *back)
{
    back->people = mem_zero(back->cli->users * sizeof(back->people[0]));
    for (unsigned i = 0; i < back->cli->users; i++) {
        struct person *person = &back->people[i];
        person->back = back;
        person->number = i;
        person->front = i % back->cli->fronts_count;
        env_timer_init(&person->again, again_fired);
        crowd_name(&back->crowd, &person->as, i);
    }
}

/* run: once the groups are made. */
static int command(struct cli *cli, int (*run)(struct back *back))
{
    if (cli->inflight == 0) cli->inflight = COMING_DEFAULT;
    if (cli->users == 0) cli->users = USERS_DEFAULT;
    if (cli->users < CHATS)
        return cli_fail(EXIT_USAGE, "--users: at least %d, the size of a group", CHATS);
    struct back *back = mem_zero(sizeof(*back));
    back->cli = cli;
    back->crowd.told = told;
    back->crowd.lost = lost;
    int rv = crowd_open(&back->crowd, cli);
    if (rv == 0 && run == back_run && cli->fronts_count < 2)
        rv = cli_fail(EXIT_USAGE, "there is one front-end: nobody could come back elsewhere");
    if (rv == 0) rv = cli_open(cli, &back->link, true);
    if (rv == 0) {
        crowd_begin(&back->crowd, &back->link);
        back->took = mem_zero(PHASES * sizeof(back->took[0]));
        people_make(back);
        rv = phase_run(back, PHASE_GROUPS)
                 ? run(back)
                 : cli_fail(EXIT_FAILED, "%u groups could not be made", back->left_count);
        back_stop(back);
    }
    free(back->took);
    free(back->people);
    crowd_close(&back->crowd);
    free(back);
    return rv;
}

int command_bench_login(struct cli *cli)
{
    return command(cli, login_run);
}

int command_bench_back(struct cli *cli)
{
    return command(cli, back_run);
}
