/* admin/bench/company.c -- parley bench company: people who do at work what people do in a chat.
 *
 * Everybody has a team of 10, a department of 100, and two colleagues to whom they write directly.
 * They log in one after the other; then each of them, at random moments and about as often as the
 * table ACTION_FACTS says, writes, turns to another chat, reacts, looks who is there, loses the
 * connection. Each action is timed from when it was due until its answer: a slow cluster is not
 * spared. In the chat that is open every event must come once, in order. */

#include "admin/bench/bench.h"
#include "chatd/proto/out.h"

enum {
    TEAM = 10,
    DEPARTMENT = 100,
    JOINING_MAX = 100, /* Of those who prepare the chats, at once. */
    TYPING_MS = 2 * 1000,
    AWAY_MS = 2 * 1000,
    READY_MS = 120 * 1000,
    END_MS = 15 * 1000,
    HOUR_MS = 3600 * 1000,
    PAGE = 50, /* Events of a chat, and chats of the list. */
};

enum action {
    ACTION_login,
    ACTION_write,
    ACTION_read,
    ACTION_turn,
    ACTION_look,
    ACTION_react,
    ACTION_return,
    ACTIONS
};
static const struct {
    const char *name;
    unsigned hourly; /* How often each user does it; 0: it follows from other actions. */
} ACTION_FACTS[ACTIONS] = {{"login", 0}, {"write", 120}, {"read", 0},  {"turn", 60},
                           {"look", 30}, {"react", 20},  {"return", 3}};

enum request { /* Numbers of requests, from the first free one on. */
               REQUEST_TEAM = CROWD_HELLO + 1,
               REQUEST_DEPARTMENT,
               REQUEST_GREET,
               REQUEST_LEAVE,
               REQUEST_FOLLOW,
               REQUEST_ACTION /* + action */
};

enum place_kind { PLACE_TEAM, PLACE_DEPARTMENT, PLACE_NEXT, PLACE_ACROSS, PLACES };
struct place {
    char chat[CHAT_BYTES_MAX + 1];
    uint64_t n; /* Last number sent. */
};

struct person {
    struct crowd_user as;
    struct company *company;
    unsigned making; /* Chats that it prepares and has no answer for. */
    struct env_timer next, typed;
    uint64_t next_us;           /* When its next action is due. */
    uint64_t there_us;          /* Since when it is connected. */
    uint64_t begun_us[ACTIONS]; /* 0: not under way. */
    struct place places[PLACES], *here;
    uint64_t seen, message; /* Of the chat that is open: the last event, the last message. */
    bool in, follows;       /* Its chats are on the screen; one of them is open. */
};

struct company {
    struct bench bench;
    struct person *people;
    unsigned joined_count, made_count; /* Who prepare the chats, and are done. */
    struct env_timer end;
    uint64_t actions, deliveries;
    unsigned open_count; /* Actions under way. */
    bool ready;
    struct latency took[ACTIONS + 1]; /* The last is for deliveries. */
};

static uint64_t now_us(const struct company *company)
{
    return bench_now_us(&company->bench);
}

static uint64_t actions_hourly(void)
{
    uint64_t sum = 0;
    for (enum action action = 0; action < ACTIONS; action++)
        sum += ACTION_FACTS[action].hourly;
    return sum;
}

static void failed(struct company *company, const struct person *person, const char *what)
{
    if (company->bench.crowd.errors++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s: %s", person->as.name, what);
}

/* ---- actions and their answers ---- */

static void action_begin(struct person *person, enum action action, uint64_t due_us)
{
    person->begun_us[action] = due_us;
    person->company->open_count++;
}

static void done_look(struct company *company)
{
    company->bench.done = company->open_count == 0 && now_us(company) >= company->bench.until_us;
}

static void end_fired(struct env_timer *timer)
{
    done_look(CONTAINER_OF(timer, struct company, end));
}

static void action_end(struct person *person, enum action action)
{
    struct company *company = person->company;
    if (person->begun_us[action] == 0) return;
    latency_add(&company->took[action], now_us(company) - person->begun_us[action]);
    person->begun_us[action] = 0;
    company->actions++;
    company->open_count--;
    done_look(company);
}

static void ask_about(struct buf *out, const struct person *person, uint64_t id, const char *op)
{
    crowd_ask(out, id, op);
    out_key_string(out, "c", slice_str(person->here->chat));
}

static void send_begin(struct buf *out, struct person *person, uint64_t id, const char *kind)
{
    ask_about(out, person, id, "send");
    out_key_uint(out, "n", ++person->here->n);
    out_key_string(out, "k", slice_str(kind));
}

static void read_all(struct person *person)
{
    struct buf out = {0};
    if (person->begun_us[ACTION_read] != 0) return; /* The next event does it. */
    action_begin(person, ACTION_read, now_us(person->company));
    ask_about(&out, person, REQUEST_ACTION + ACTION_read, "mark");
    out_key_uint(&out, "read", person->seen);
    crowd_send(&person->as, &out);
}

static void turn_to(struct person *person, struct place *place, uint64_t due_us)
{
    struct buf out = {0};
    if (person->here != NULL) {
        ask_about(&out, person, REQUEST_LEAVE, "close");
        crowd_send(&person->as, &out);
    }
    action_begin(person, ACTION_turn, due_us);
    person->here = place;
    person->follows = false;
    person->message = 0;
    ask_about(&out, person, REQUEST_FOLLOW, "open");
    crowd_send(&person->as, &out);
    ask_about(&out, person, REQUEST_ACTION + ACTION_turn, "hist");
    out_key_uint(&out, "limit", PAGE);
    out_key_bool(&out, "back", true);
    crowd_send(&person->as, &out);
}

static void begin_typing(struct person *person, uint64_t due_us)
{
    struct buf out = {0};
    out_object(&out);
    out_key(&out, "note");
    out_object(&out);
    out_key_string(&out, "c", slice_str(person->here->chat));
    out_key_string(&out, "k", slice_str("typing"));
    crowd_send(&person->as, &out);
    action_begin(person, ACTION_write, due_us + TYPING_MS * 1000);
    env_timer_start(person->company->bench.env, &person->typed, TYPING_MS);
}

static void typed(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, typed);
    crowd_message(&person->as, REQUEST_ACTION + ACTION_write, person->here->chat, ++person->here->n,
                  person->begun_us[ACTION_write]);
}

static void react(struct person *person, uint64_t due_us)
{
    struct buf out = {0};
    if (person->message == 0) return;
    action_begin(person, ACTION_react, due_us);
    send_begin(&out, person, REQUEST_ACTION + ACTION_react, "react");
    out_key_uint(&out, "re", person->message);
    out_key_raw(&out, "b", slice_str("{\"e\":\"\xf0\x9f\x91\x8d\",\"on\":true}"));
    crowd_send(&person->as, &out);
}

/* Who of the team is there? */
static void look(struct person *person, uint64_t due_us)
{
    struct company *company = person->company;
    struct buf out = {0};
    unsigned first = person->as.number - person->as.number % TEAM;
    action_begin(person, ACTION_look, due_us);
    crowd_ask(&out, REQUEST_ACTION + ACTION_look, "pres.watch");
    out_key_string(&out, "c", slice_str(person->places[PLACE_TEAM].chat));
    out_key(&out, "users");
    out_array(&out);
    for (unsigned i = first; i < first + TEAM; i++)
        out_string(&out, slice_str(company->people[i].as.name));
    out_array_end(&out);
    crowd_send(&person->as, &out);
}

static void lose(struct person *person)
{
    for (enum action action = 0; action < ACTIONS; action++)
        if (person->begun_us[action] != 0) return; /* Not in the middle of something. */
    if (!person->follows) return;
    person->in = false;
    ws_client_close(person->as.ws);
}

/* ---- a day ---- */

static struct place *place_draw(struct person *person)
{
    static const enum place_kind OFTEN[] = {PLACE_TEAM,   PLACE_TEAM,   PLACE_TEAM,      PLACE_NEXT,
                                            PLACE_ACROSS, PLACE_ACROSS, PLACE_DEPARTMENT};
    return &person->places[OFTEN[env_random_below(person->company->bench.env, ARRAY_COUNT(OFTEN))]];
}

static void next_later(struct person *person)
{
    struct env *env = person->company->bench.env;
    uint64_t time_us = now_us(person->company);
    person->next_us += env_random_below(env, 2 * HOUR_MS / actions_hourly()) * 1000;
    if (person->next_us >= person->company->bench.until_us) return;
    env_timer_start_us(env, &person->next,
                       person->next_us > time_us ? person->next_us - time_us : 0);
}

static enum action action_draw(struct person *person)
{
    uint64_t chance = env_random_below(person->company->bench.env, actions_hourly());
    enum action action = 0;
    while (chance >= ACTION_FACTS[action].hourly)
        chance -= ACTION_FACTS[action++].hourly;
    return action;
}

static void action_do(struct person *person, enum action action, uint64_t due_us)
{
    if (person->begun_us[action] != 0) return; /* People do one thing at a time. */
    if (action == ACTION_write && person->follows) begin_typing(person, due_us);
    if (action == ACTION_turn && person->begun_us[ACTION_write] == 0)
        turn_to(person, place_draw(person), due_us);
    if (action == ACTION_look) look(person, due_us);
    if (action == ACTION_react && person->begun_us[ACTION_write] == 0) react(person, due_us);
    if (action == ACTION_return) lose(person);
}

/* It comes in the morning, or after its connection was lost; or the next action is due. */
static void next_fired(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, next);
    struct company *company = person->company;
    if (!person->in) {
        action_begin(person, person->here == NULL ? ACTION_login : ACTION_return, person->next_us);
        crowd_join(&company->bench.crowd, &person->as, person->as.number);
        return;
    }
    uint64_t due_us = person->next_us;
    action_do(person, action_draw(person), due_us);
    if (person->in) next_later(person);
}

static void event(struct person *person, const struct value *ev)
{
    struct company *company = person->company;
    const char *chat = value_string(value_member(ev, "c")).data;
    const char *kind = value_string(value_member(ev, "k")).data;
    uint64_t seq = (uint64_t)value_integer(value_member(ev, "s"));
    const struct value *due = value_member(value_member(ev, "b"), "due");
    if (!person->follows || strcmp(chat, person->here->chat) != 0) return;
    if (seq != person->seen + 1) failed(company, person, "an event was duplicated or lost");
    person->seen = seq;
    if (strcmp(kind, "msg") == 0) person->message = seq;
    if (value_member(ev, "d") != NULL) return; /* Its own. */
    uint64_t due_us = (uint64_t)value_integer(due);
    if (due_us > 0) company->deliveries++;
    if (due_us > person->there_us) /* Otherwise it waited for its reader. */
        latency_add(&company->took[ACTIONS], now_us(company) - due_us);
    read_all(person);
}

static void followed(struct person *person, const struct value *ok)
{
    person->seen = (uint64_t)value_integer(value_member(ok, "head"));
    person->follows = true;
    read_all(person);
}

/* What it needs is on its screen. */
static void answered(struct person *person, uint64_t id, const struct value *ok)
{
    struct buf out = {0};
    enum action coming = person->begun_us[ACTION_return] != 0 ? ACTION_return : ACTION_login;
    if (id == CROWD_HELLO) {
        person->there_us = now_us(person->company);
        crowd_ask(&out, REQUEST_ACTION + coming, "inbox");
        out_key_uint(&out, "limit", PAGE);
        crowd_send(&person->as, &out);
    } else if (id == REQUEST_FOLLOW) {
        followed(person, ok);
    } else if (id >= REQUEST_ACTION) {
        enum action action = (enum action)(id - REQUEST_ACTION);
        action_end(person, action);
        if (action != ACTION_login && action != ACTION_return) return;
        person->in = true;
        person->next_us = now_us(person->company);
        if (action == ACTION_login) turn_to(person, &person->places[PLACE_TEAM], person->next_us);
        next_later(person);
    }
}

/* ---- before: chats are made ---- */

static void make_group(struct person *person, const char *key, unsigned size)
{
    unsigned first = person->as.number, users = (unsigned)person->company->bench.options.users;
    if (first % size != 0) return;
    person->making++;
    crowd_group(
        &person->as, size == TEAM ? REQUEST_TEAM : REQUEST_DEPARTMENT,
        (struct crowd_group){key, key, first, size < users - first ? size : users - first, users});
}

static void make_direct(struct person *person, enum place_kind kind, unsigned with)
{
    struct place *place = &person->places[kind];
    struct buf out = {0};
    crowd_direct(&person->as, with, place->chat);
    if (with < person->as.number) return;
    person->making++;
    person->here = place;
    send_begin(&out, person, REQUEST_GREET, "msg");
    out_key_raw(&out, "b", slice_str("{\"text\":\"hello\"}"));
    crowd_send(&person->as, &out);
    person->here = NULL;
}

static void make_begin(struct person *person)
{
    unsigned first = person->as.number - person->as.number % TEAM;
    make_group(person, "team", TEAM);
    make_group(person, "department", DEPARTMENT);
    make_direct(person, PLACE_NEXT, person->as.number ^ 1);
    make_direct(person, PLACE_ACROSS, first + (person->as.number + TEAM / 2) % TEAM);
}

static void make_next(struct company *company)
{
    if (company->joined_count == company->bench.options.users) return;
    struct person *person = &company->people[company->joined_count++];
    crowd_join(&company->bench.crowd, &person->as, person->as.number);
}

static void made(struct person *person, uint64_t id, const struct value *ok)
{
    struct company *company = person->company;
    const char *chat = value_string(value_member(ok, "c")).data;
    if (id == CROWD_HELLO) {
        make_begin(person);
    } else {
        enum place_kind kind = id == REQUEST_TEAM ? PLACE_TEAM : PLACE_DEPARTMENT;
        unsigned size = kind == PLACE_TEAM ? TEAM : DEPARTMENT;
        uint64_t left = company->bench.options.users - person->as.number;
        person->making--;
        for (unsigned i = 0; id != REQUEST_GREET && i < size && i < left; i++)
            snprintf(person[i].places[kind].chat, sizeof(person->places[kind].chat), "%s", chat);
    }
    if (person->making == 0) ws_client_close(person->as.ws);
}

/* ---- what comes ---- */

static void told(struct crowd_user *as, struct slice line)
{
    struct person *person = CONTAINER_OF(as, struct person, as);
    struct company *company = person->company;
    if (!crowd_line_is(line, "i") && !crowd_line_is(line, "ev") && !crowd_line_is(line, "closed"))
        return;
    struct values values;
    const struct value *said = crowd_read(as->crowd, line, &values);
    const struct value *ok = value_member(said, "ok"), *ev = value_member(said, "ev");
    uint64_t id = (uint64_t)value_integer(value_member(said, "i"));
    if (ev != NULL) {
        event(person, ev);
    } else if (ok == NULL) {
        char why[256];
        snprintf(why, sizeof(why), "%.*s", (int)(line.len < 255 ? line.len : 255),
                 (const char *)line.data);
        failed(company, person, why);
    } else if (company->ready) {
        answered(person, id, ok);
    } else {
        made(person, id, ok);
    }
    values_free(&values);
}

static void lost(struct crowd_user *as, int err, int code)
{
    struct person *person = CONTAINER_OF(as, struct person, as);
    struct company *company = person->company;
    if (company->ready && !person->in && person->here != NULL &&
        person->begun_us[ACTION_return] == 0) {
        snprintf(person->as.pos, sizeof(person->as.pos), "{\"%s\":%llu}", person->here->chat,
                 (unsigned long long)person->seen);
        person->next_us = now_us(company) + AWAY_MS * 1000;
        env_timer_start(company->bench.env, &person->next, AWAY_MS);
    } else if (!company->ready && person->making == 0) {
        company->ready = ++company->made_count == company->bench.options.users;
        make_next(company);
    } else {
        char why[64];
        snprintf(why, sizeof(why), "a connection was closed: %s %d", err_text(err), code);
        failed(company, person, why);
    }
}

/* ---- the command ---- */

static int work(struct company *company)
{
    struct bench *bench = &company->bench;
    const struct bench_options *options = &bench->options;
    bench_start(bench);
    bench->until_us += options->users * 1000000 / options->rate; /* The logins come first. */
    uint64_t length_us = bench->until_us - bench->begin_us;
    env_timer_init(&company->end, end_fired);
    env_timer_start_us(bench->env, &company->end, length_us + 1);
    for (unsigned i = 0; i < options->users; i++) {
        uint64_t after_us = (uint64_t)i * 1000000 / options->rate;
        company->people[i].next_us = bench->begin_us + after_us;
        env_timer_start_us(bench->env, &company->people[i].next, after_us);
    }
    if (!bench_wait(bench, length_us / 1000 + END_MS)) bench->crowd.errors += company->open_count;
    (void)bench_stop(bench);
    env_timer_stop(bench->env, &company->end);

    struct result result = {
        .what = BENCH_TEXT(bench, "company: %" PRIu64 " users, %" PRIu64 " s of work",
                           options->users, options->seconds),
        .rate_per_s = (double)company->actions * 1e6 / (double)length_us,
        .latencies = {{"write", &company->took[ACTION_write]},
                      {"deliver", &company->took[ACTIONS]}},
        .done = company->actions,
        .errors = bench->crowd.errors,
        .verified = company->deliveries};
    for (unsigned i = 0, count = 2; i < ACTIONS; i++)
        if (i != ACTION_write)
            result.latencies[count++] =
                (struct latency_named){ACTION_FACTS[i].name, &company->took[i]};
    result_print(&result, &bench->cpu);
    if (bench->crowd.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " action%s got no response",
                    PLURAL(company->open_count));
}

static int measure(struct bench *bench)
{
    struct company *company = CONTAINER_OF(bench, struct company, bench);
    unsigned users = (unsigned)bench->options.users;
    struct person *people = company->people = bench_alloc(bench, users * sizeof(people[0]));
    for (unsigned i = 0; i < users; i++) {
        people[i].company = company;
        crowd_name(&bench->crowd, &people[i].as, i);
        env_timer_init(&people[i].next, next_fired);
        env_timer_init(&people[i].typed, typed);
    }
    for (unsigned i = 0; i < JOINING_MAX; i++)
        make_next(company);
    if (!cli_run(bench->cli->link, &company->ready, READY_MS))
        return cli_fail(EXIT_FAILED, "%u of %u users could prepare their chats",
                        company->made_count, users);
    int rv = work(company);
    for (unsigned i = 0; i < users; i++) {
        env_timer_stop(bench->env, &people[i].next);
        env_timer_stop(bench->env, &people[i].typed);
    }
    return rv;
}

static int run(struct cli *cli)
{
    const struct bench_options *options = cli->options;
    if (options->users % TEAM != 0)
        return cli_fail(EXIT_USAGE, "--users must be a multiple of %d, the size of a team", TEAM);
    return bench_main(cli, (struct benchmark){sizeof(struct company), measure, told, lost});
}

static const struct command_option OPTIONS[] = {
    {"users", "U", "Connect U users, in teams of 10", BENCH_USERS(1000)},
    {"rate", "R", "Log in R users a second", BENCH_RATE(500)},
    {"seconds", "S", "Run for S seconds after the last login", BENCH_SECONDS(30)},
    {"size", "BYTES", "Write messages of BYTES bytes", BENCH_SIZE(100)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_COMPANY = {
    .name = "bench company",
    .summary = "Measure the latency of each action in a simulated working day",
    .details = "Users write, read, switch chats, react, check presence and reconnect at random.",
    .example = "parley bench company --dir data --users 5000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
