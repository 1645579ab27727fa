/* admin/bench/company.c -- parley bench company: simulates a working day for a company whose users
 * all use the web client (web_page.h).
 *
 * Each user is in a team channel of 10, a department channel of 100, a company-wide channel and two
 * direct chats. Users log in at a steady rate and open their team channel. They then open their
 * other chats, to which the web client stays subscribed. In the work phase, each user acts at
 * random times, at the rates in ACTION_RATES, and reads whatever arrives in the chat on their
 * screen. An action's latency is measured from when it was scheduled, so a slow cluster does not
 * get a lighter load. */

#include "admin/bench/bench.h"
#include "admin/bench/web_page.h"

enum {
    TEAM = 10,
    DEPARTMENT = 100,
    ADD_MAX = 500,     /* The most users that the protocol allows one request to add. */
    JOINING_MAX = 100, /* How many users create their chats concurrently. */
    OPENING_MAX = 10,  /* How many users open their other chats concurrently. */
    TYPING_MS = 2 * 1000,
    AWAY_MS = 2 * 1000,
    /* The minimum interval between messages or reactions in the company-wide channel. */
    COMPANY_PAUSE_MS = 5 * 1000,
    READY_MS = 120 * 1000,
    END_MS = 15 * 1000,
    HOUR_MS = 3600 * 1000,
};

enum action {
    ACTION_login = PAGE_LOAD,
    ACTION_write = PAGE_WRITE,
    ACTION_read = PAGE_READ,
    /* Switching chats. Only the first switch to a chat waits for the server and is timed. */
    ACTION_switch = PAGE_OPEN,
    ACTION_profile = PAGE_VIEW_PROFILE,
    ACTION_react = PAGE_REACT,
    ACTION_reconnect = PAGE_ACTIONS,
    ACTIONS
};
static const struct {
    const char *name;
    unsigned hourly; /* Occurrences per user per hour, or 0 if other actions trigger this one. */
} ACTION_RATES[ACTIONS] = {{"login", 0}, {"write", 120}, {"read", 0},  {"turn", 60},
                           {"look", 30}, {"react", 20},  {"return", 3}};

enum place { PLACE_TEAM, PLACE_DEPARTMENT, PLACE_COMPANY, PLACE_NEXT, PLACE_ACROSS, PLACES };
/* Request ids. The request that creates the chat for `place` has the id REQUEST_CREATE + place. */
enum { REQUEST_ADD = CROWD_HELLO + 1, REQUEST_CREATE };
enum phase { PHASE_CREATE, PHASE_LOGIN, PHASE_OPEN, PHASE_WORK };

struct person {
    struct page page;
    struct company *company;
    unsigned setup_pending; /* Pending chat setup requests. */
    struct env_timer next, typed;
    uint64_t next_us;           /* When the user's next action is due. */
    uint64_t connected_us;      /* When the user connected. */
    uint64_t begun_us[ACTIONS]; /* When each action began, or 0 if it is not in progress. */
    struct page_chat places[PLACES], *current;
    bool in; /* The user is online, and the chat list has loaded. */
};

struct company {
    struct bench bench;
    struct person *people;
    enum phase phase;
    unsigned begun_count, done_count; /* How many users have begun and finished this phase. */
    unsigned added_count; /* How many users have been added to the company-wide channel so far. */
    uint64_t pause_until_us; /* Nobody may post in the company-wide channel before this time. */
    struct env_timer end;
    uint64_t actions, deliveries;
    unsigned open_count; /* The number of actions in progress. */
    /* The latency of each action. The extra last element is for message delivery. */
    struct latency took[ACTIONS + 1];
};

static uint64_t now_us(const struct company *company)
{
    return bench_now_us(&company->bench);
}

static uint64_t actions_hourly(void)
{
    uint64_t sum = 0;
    for (enum action action = 0; action < ACTIONS; action++)
        sum += ACTION_RATES[action].hourly;
    return sum;
}

static void failed(struct page *page, struct slice why)
{
    if (page->as.crowd->errors++ == 0)
        (void)cli_fail(EXIT_FAILED, "%s: %.*s", page->as.name, (int)why.len,
                       (const char *)why.data);
}

/* ---- user actions ---- */

static void action_begin(struct person *person, enum action action, uint64_t due_us)
{
    person->begun_us[action] = due_us;
    person->company->open_count++;
}

static void check_done(struct company *company)
{
    if (company->phase != PHASE_WORK) return;
    company->bench.done = company->open_count == 0 && now_us(company) >= company->bench.until_us;
}

static void end_fired(struct env_timer *timer)
{
    check_done(CONTAINER_OF(timer, struct company, end));
}

static void action_end(struct person *person, enum action action)
{
    struct company *company = person->company;
    if (person->begun_us[action] == 0) return;
    latency_add(&company->took[action], now_us(company) - person->begun_us[action]);
    person->begun_us[action] = 0;
    company->actions++;
    company->open_count--;
    check_done(company);
}

static void read_current(struct person *person)
{
    if (page_mark_read(&person->page, person->current))
        action_begin(person, ACTION_read, now_us(person->company));
}

static void open_place(struct person *person, struct page_chat *place)
{
    action_begin(person, ACTION_switch, now_us(person->company));
    person->current = place;
    page_open(&person->page, place);
}

static void switch_chat(struct person *person)
{
    static const enum place OFTEN[] = {PLACE_TEAM,   PLACE_TEAM,   PLACE_TEAM,       PLACE_NEXT,
                                       PLACE_ACROSS, PLACE_ACROSS, PLACE_DEPARTMENT, PLACE_COMPANY};
    struct env *env = person->company->bench.env;
    person->current = &person->places[OFTEN[env_random_below(env, ARRAY_COUNT(OFTEN))]];
    read_current(person);
}

/* Limit posts in the company-wide channel. If anyone posted there in the last COMPANY_PAUSE_MS,
 * switch this user to their team channel. */
static void choose_audience(struct person *person)
{
    struct company *company = person->company;
    if (person->current != &person->places[PLACE_COMPANY]) return;
    if (now_us(company) >= company->pause_until_us) {
        company->pause_until_us = now_us(company) + COMPANY_PAUSE_MS * 1000;
        return;
    }
    person->current = &person->places[PLACE_TEAM];
    read_current(person);
}

static void begin_typing(struct person *person, uint64_t due_us)
{
    choose_audience(person);
    page_typing(&person->page, person->current);
    action_begin(person, ACTION_write, due_us + TYPING_MS * 1000);
    env_timer_start(person->company->bench.env, &person->typed, TYPING_MS);
}

static void typed(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, typed);
    page_write(&person->page, person->current, person->begun_us[ACTION_write]);
}

static void react(struct person *person, uint64_t due_us)
{
    if (person->current->message != 0) choose_audience(person);
    if (person->current->message == 0) return;
    action_begin(person, ACTION_react, due_us);
    page_react(&person->page, person->current);
}

/* The number of the teammate `distance` positions ahead, wrapping around. */
static unsigned teammate(const struct person *person, unsigned distance)
{
    unsigned number = person->page.as.number;
    return number - number % TEAM + (number + distance) % TEAM;
}

static void view_profile(struct person *person, uint64_t due_us)
{
    action_begin(person, ACTION_profile, due_us);
    page_view_profile(&person->page, person->company->people[teammate(person, 2)].page.as.name);
}

static void disconnect(struct person *person)
{
    if (page_is_busy(&person->page) || person->page.as.ws == NULL) return;
    person->in = false;
    ws_client_close(person->page.as.ws);
}

/* ---- the work phase ---- */

static void schedule_next(struct person *person, bool first)
{
    struct env *env = person->company->bench.env;
    uint64_t time_us = now_us(person->company);
    uint64_t range_us = UINT64_C(2000) * HOUR_MS / actions_hourly();
    uint64_t pause_us = env_random_below(env, range_us), other_us = env_random_below(env, range_us);
    /* When the benchmark starts, each user should already be partway through a pause. So for the
     * first pause, draw two random durations and use the shorter. This keeps the load steady from
     * the start. */
    person->next_us += first && other_us < pause_us ? other_us : pause_us;
    if (person->next_us >= person->company->bench.until_us) return;
    env_timer_start_us(env, &person->next,
                       person->next_us > time_us ? person->next_us - time_us : 0);
}

static enum action action_draw(struct person *person)
{
    uint64_t roll = env_random_below(person->company->bench.env, actions_hourly());
    enum action action = 0;
    while (roll >= ACTION_RATES[action].hourly)
        roll -= ACTION_RATES[action++].hourly;
    return action;
}

static void action_do(struct person *person, enum action action, uint64_t due_us)
{
    /* Skip the action if the user's previous one of this kind has not finished. */
    if (person->begun_us[action] != 0) return;
    if (action == ACTION_profile) view_profile(person, due_us);
    if (person->begun_us[ACTION_write] != 0) return;
    if (action == ACTION_write) begin_typing(person, due_us);
    if (action == ACTION_switch) switch_chat(person);
    if (action == ACTION_react) react(person, due_us);
    if (action == ACTION_reconnect) disconnect(person);
}

/* Log in or reconnect if the user is offline. Otherwise start the next action. */
static void next_fired(struct env_timer *timer)
{
    struct person *person = CONTAINER_OF(timer, struct person, next);
    struct company *company = person->company;
    if (!person->in) {
        action_begin(person, person->current == NULL ? ACTION_login : ACTION_reconnect,
                     person->next_us);
        person->connected_us = now_us(company);
        crowd_join(&company->bench.crowd, &person->page.as, person->page.as.number);
        return;
    }
    uint64_t due_us = person->next_us;
    action_do(person, action_draw(person), due_us);
    if (person->in) schedule_next(person, false);
}

static void event(struct page *page, struct page_chat *chat, uint64_t due_us)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct company *company = person->company;
    if (due_us > 0) company->deliveries++;
    if (due_us > person->connected_us) /* Do not time messages sent while the user was offline. */
        latency_add(&company->took[ACTIONS], now_us(company) - due_us);
    if (chat == person->current && person->in) read_current(person);
}

/* ---- setup phases ---- */

/* Start the next user, in a phase that limits how many users run concurrently. */
static void phase_next(struct company *company)
{
    if (company->begun_count == company->bench.options.users) return;
    struct person *person = &company->people[company->begun_count++];
    if (company->phase == PHASE_CREATE)
        crowd_join(&company->bench.crowd, &person->page.as, person->page.as.number);
    if (company->phase == PHASE_OPEN) open_place(person, person->current + 1);
}

static void phase_user_done(struct company *company)
{
    company->bench.done = ++company->done_count == company->bench.options.users;
    phase_next(company);
}

static int phase_run(struct company *company, enum phase phase, unsigned at_once, const char *what)
{
    const struct bench_options *options = &company->bench.options;
    company->phase = phase;
    company->begun_count = company->done_count = 0;
    for (unsigned i = 0; i < at_once; i++)
        phase_next(company);
    if (bench_wait(&company->bench, READY_MS + options->users * 1000 / options->rate)) return 0;
    return cli_fail(EXIT_FAILED, "%u of %" PRIu64 " users could %s", company->done_count,
                    options->users, what);
}

/* Describe the group that this user must create for `place`. Its member count is 0 if another user
 * creates that group. */
static struct crowd_group group_of(const struct person *person, enum place place)
{
    static const char *const TITLES[] = {"team", "department", "company"};
    unsigned first = person->page.as.number, users = (unsigned)person->company->bench.options.users;
    unsigned size = place == PLACE_TEAM ? TEAM : place == PLACE_DEPARTMENT ? DEPARTMENT : users;
    unsigned count = size < users - first ? size : users - first;
    return (struct crowd_group){TITLES[place], TITLES[place], first, first % size == 0 ? count : 0,
                                users};
}

static void make_group(struct person *person, enum place place)
{
    struct crowd_group group = group_of(person, place);
    if (group.count == 0) return;
    /* Create the company-wide channel empty, because add_members fills it in batches. */
    if (place == PLACE_COMPANY) group.count = 0;
    person->setup_pending++;
    crowd_group(&person->page.as, REQUEST_CREATE + place, group);
}

static void add_members(struct person *person)
{
    struct crowd_group group = group_of(person, PLACE_COMPANY);
    group.first = person->company->added_count;
    group.count = group.count - group.first < ADD_MAX ? group.count - group.first : ADD_MAX;
    if (group.count == 0) return;
    person->company->added_count += group.count;
    person->setup_pending++;
    crowd_add(&person->page.as, REQUEST_ADD, person->places[PLACE_COMPANY].id, group);
}

static void make_direct(struct person *person, enum place place, unsigned with)
{
    struct page_chat *chat = &person->places[place];
    crowd_direct(&person->page.as, with, chat->id);
    if (with < person->page.as.number) return;
    person->setup_pending++;
    crowd_message(&person->page.as, REQUEST_CREATE + place, chat->id, ++chat->n, 0);
}

/* Retry a request to create a group or add members, after its outcome was reported as unknown. That
 * happens while a new cluster is rebalancing its leaders. */
static void setup_retry(struct person *person, uint64_t id)
{
    person->setup_pending--;
    if (id == REQUEST_ADD) {
        person->company->added_count = (person->company->added_count - 1) / ADD_MAX * ADD_MAX;
        add_members(person);
    } else {
        make_group(person, (enum place)(id - REQUEST_CREATE));
    }
}

static void setup_reply(struct person *person, uint64_t id, const struct value *ok)
{
    const char *chat = value_string(value_member(ok, "c")).data;
    if (id == CROWD_HELLO) {
        for (enum place place = 0; place <= PLACE_COMPANY; place++)
            make_group(person, place);
        make_direct(person, PLACE_NEXT, person->page.as.number ^ 1);
        make_direct(person, PLACE_ACROSS, teammate(person, TEAM / 2));
    } else {
        person->setup_pending--;
    }
    if (id >= REQUEST_CREATE && id <= REQUEST_CREATE + PLACE_COMPANY) {
        enum place place = (enum place)(id - REQUEST_CREATE);
        for (unsigned i = 0; i < group_of(person, place).count; i++)
            snprintf(person[i].places[place].id, sizeof(person->places[place].id), "%s", chat);
    }
    if (id == REQUEST_CREATE + PLACE_COMPANY || id == REQUEST_ADD) add_members(person);
    if (person->setup_pending == 0) ws_client_close(person->page.as.ws);
}

/* ---- replies and connections ---- */

static void done(struct page *page, enum page_action page_action)
{
    struct person *person = CONTAINER_OF(page, struct person, page);
    struct company *company = person->company;
    enum action action = (enum action)page_action;
    if (action == ACTION_login && person->current != NULL) action = ACTION_reconnect;
    action_end(person, action);
    if (page_action == PAGE_LOAD) person->in = true;
    if (action == ACTION_login) {
        open_place(person, &person->places[PLACE_TEAM]);
    } else if (action == ACTION_reconnect) {
        read_current(person);
        person->next_us = now_us(company);
        schedule_next(person, false);
    } else if (action == ACTION_switch) {
        read_current(person);
        if (company->phase == PHASE_OPEN && person->current < &person->places[PLACES - 1])
            open_place(person, person->current + 1);
        else
            phase_user_done(company);
    }
}

static void on_line(struct crowd_user *as, struct slice line)
{
    struct person *person = CONTAINER_OF(as, struct person, page.as);
    if (person->company->phase != PHASE_CREATE) {
        page_receive(&person->page, line);
        return;
    }
    if (!crowd_line_is(line, "i")) return;
    struct values values;
    const struct value *reply = crowd_read(as->crowd, line, &values),
                       *ok = value_member(reply, "ok");
    uint64_t id = (uint64_t)value_integer(value_member(reply, "i"));
    bool unknown = value_integer(value_member(value_member(reply, "err"), "code")) == 504;
    if (ok != NULL)
        setup_reply(person, id, ok);
    else if (unknown && id >= REQUEST_ADD && id <= REQUEST_CREATE + PLACE_COMPANY)
        setup_retry(person, id);
    else
        failed(&person->page, line);
    values_free(&values);
}

static void lost(struct crowd_user *as, int err, int code)
{
    struct person *person = CONTAINER_OF(as, struct person, page.as);
    struct company *company = person->company;
    if (company->phase == PHASE_WORK && !person->in && person->begun_us[ACTION_reconnect] == 0) {
        page_disconnected(&person->page);
        person->next_us = now_us(company) + AWAY_MS * 1000;
        env_timer_start(company->bench.env, &person->next, AWAY_MS);
    } else if (company->phase == PHASE_CREATE && person->setup_pending == 0) {
        phase_user_done(company);
    } else {
        char why[64];
        snprintf(why, sizeof(why), "a connection was closed: %s %d", err_text(err), code);
        failed(&person->page, slice_str(why));
    }
}

/* ---- the command ---- */

static int log_in(struct company *company)
{
    struct bench *bench = &company->bench;
    bench->crowd.web = true;
    for (unsigned i = 0; i < bench->options.users; i++) {
        uint64_t after_us = (uint64_t)i * 1000000 / bench->options.rate;
        company->people[i].next_us = now_us(company) + after_us;
        env_timer_start_us(bench->env, &company->people[i].next, after_us);
    }
    return phase_run(company, PHASE_LOGIN, 0, "log in");
}

static int work(struct company *company)
{
    struct bench *bench = &company->bench;
    const struct bench_options *options = &bench->options;
    company->phase = PHASE_WORK;
    company->actions = 0;
    bench_start(bench);
    uint64_t length_us = bench->until_us - bench->begin_us;
    env_timer_init(&company->end, end_fired);
    env_timer_start_us(bench->env, &company->end, length_us + 1);
    for (unsigned i = 0; i < options->users; i++) {
        company->people[i].next_us = bench->begin_us;
        switch_chat(&company->people[i]);
        schedule_next(&company->people[i], true);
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
                (struct latency_named){ACTION_RATES[i].name, &company->took[i]};
    result_print(&result, &bench->cpu);
    if (bench->crowd.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "%" PRIu64 " action%s got no response",
                    PLURAL(company->open_count));
}

static int measure(struct bench *bench)
{
    static const struct page_handlers HANDLERS = {done, failed, event};
    struct company *company = CONTAINER_OF(bench, struct company, bench);
    unsigned users = (unsigned)bench->options.users;
    struct person *people = company->people = bench_alloc(bench, users * sizeof(people[0]));
    for (unsigned i = 0; i < users; i++) {
        people[i].company = company;
        crowd_name(&bench->crowd, &people[i].page.as, i);
        page_init(&people[i].page, &HANDLERS, people[i].places, PLACES);
        env_timer_init(&people[i].next, next_fired);
        env_timer_init(&people[i].typed, typed);
    }
    int rv = phase_run(company, PHASE_CREATE, JOINING_MAX, "prepare their chats");
    if (rv == 0) rv = log_in(company);
    if (rv == 0) rv = phase_run(company, PHASE_OPEN, OPENING_MAX, "open their chats");
    if (rv == 0) rv = work(company);
    for (unsigned i = 0; i < users; i++) {
        page_close(&people[i].page);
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
    return bench_main(cli, (struct benchmark){sizeof(struct company), measure, on_line, lost});
}

static const struct command_option OPTIONS[] = {
    {"users", "U", "Connect U users, in teams of 10", BENCH_USERS(1000)},
    {"rate", "R", "Log in R users a second", BENCH_RATE(500)},
    {"seconds", "S", "Work for S seconds after all users have opened their chats",
     BENCH_SECONDS(30)},
    {"size", "BYTES", "Write messages of BYTES bytes", BENCH_SIZE(100)},
    {BENCH_FRONTS},
    {0},
};

const struct command COMMAND_BENCH_COMPANY = {
    .name = "bench company",
    .summary = "Measure the latency of each action in a simulated working day",
    .details =
        "Users write, read, switch chats, react, view profiles and reconnect at random, with the "
        "requests of the web client. Each follows two direct messages, a team of 10, a department "
        "of 100 and one channel for all.",
    .example = "parley bench company --dir data --users 5000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
