/* admin/bench/chat.c -- parley bench chat: people in pairs who talk, through real WebSockets.
 *
 * Users 2k and 2k+1 share a direct chat, each on a front-end of their own where there are two, and
 * send in turn of a common clock, so that all together send `rate` messages a second: an open loop,
 * a slow cluster is not spared. Each message carries its number and when it was sent; the other
 * must see every number once, in order. Ack and delivery are measured from when the message was
 * due. */
#include <stdio.h>
#include <stdlib.h>

#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"
#include "chatd/proto/ids.h"
#include "chatd/proto/out.h"

enum {
    USERS_DEFAULT = 200,
    RATE_DEFAULT = 2000,
    SECONDS_DEFAULT = 10,
    SIZE_DEFAULT = 100,
    OPEN_MS = 30000,
    END_MS = 15000, /* What is under way at the end arrives by then. */
    TICK_US = 1000,
    REQUEST_OPEN = 2,
    REQUEST_SEND = 10, /* + n */
    DUE_MAX = 4096,    /* Sends of one user without an answer that are timed. */
};

struct people;

struct user {
    struct crowd_user as;
    struct people *people;
    unsigned number;
    char chat[CHAT_BYTES_MAX + 1];
    uint64_t n;      /* Last number sent. */
    uint64_t seen_n; /* The other's last number that arrived. */
    uint64_t due[DUE_MAX];
};

struct people {
    struct crowd crowd;
    struct cli *cli;
    struct cli_link link;
    struct user *users;
    unsigned ready_count, next;
    struct env_timer tick;
    uint64_t begin_us, until_us, sent;
    bool ready, done;
    char *padding;                   /* As JSON. */
    struct latency acks, deliveries; /* Of what was ok, and what arrived once and in order. */
};

static uint64_t user_other_sent(const struct user *user)
{
    return user->people->users[user->number ^ 1].n;
}

static void say_open(struct user *user)
{
    struct buf out = {0};
    crowd_ask(&out, REQUEST_OPEN, "open");
    out_key_string(&out, "c", slice_str(user->chat));
    out_key_raw(&out, "from", slice_str("-1"));
    out_key_raw(&out, "what", slice_str("[\"ev\"]"));
    crowd_send(&user->as, &out);
}

static void say_message(struct user *user, uint64_t due_us)
{
    struct buf out = {0};
    uint64_t n = ++user->n;
    user->due[n % DUE_MAX] = due_us;
    crowd_ask(&out, REQUEST_SEND + n, "send");
    out_key_string(&out, "c", slice_str(user->chat));
    out_key_uint(&out, "n", n);
    out_key_string(&out, "k", slice_str("msg"));
    out_key(&out, "b");
    out_object(&out);
    out_key_raw(&out, "text", slice_str(user->people->padding));
    out_key_uint(&out, "due", due_us);
    out_object_end(&out);
    crowd_send(&user->as, &out);
}

/* ---- what comes ---- */

static void look_done(struct people *people)
{
    if (people->until_us == 0 || env_now_us(people->link.env) < people->until_us) return;
    people->done = people->acks.count >= people->sent && people->deliveries.count >= people->sent;
}

static void answered(struct user *user, uint64_t id, bool ok)
{
    struct people *people = user->people;
    if (!ok) people->crowd.errors++;
    if (id == CROWD_HELLO && ok) {
        say_message(user, 0); /* The first one makes the chat. It is not measured. */
    } else if (id == REQUEST_SEND + 1) {
        say_open(user);
    } else if (id == REQUEST_OPEN && ok) {
        if (++people->ready_count == people->cli->users) people->ready = true;
    } else if (id > REQUEST_SEND + 1 && ok) {
        latency_add(&people->acks,
                    env_now_us(people->link.env) - user->due[(id - REQUEST_SEND) % DUE_MAX]);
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
        people->crowd.errors++;
        return;
    }
    latency_add(&people->deliveries, env_now_us(people->link.env) - due_us);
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
    struct people *people = CONTAINER_OF(user->crowd, struct people, crowd);
    user->crowd->errors++;
    people->ready = true; /* Without this one the others would wait in vain. */
    (void)cli_fail(EXIT_FAILED, "%s was closed: %s %d", user->name, err_text(err), code);
}

/* ---- the clock ---- */

static void tick(struct env_timer *timer)
{
    struct people *people = CONTAINER_OF(timer, struct people, tick);
    uint64_t now_us = env_now_us(people->link.env);
    uint64_t all = people->cli->seconds * people->cli->rate;
    uint64_t due = (now_us - people->begin_us) * people->cli->rate / 1000000 + 1;
    if (due > all) due = all; /* The first is due at once, the last an interval before the end. */
    while (people->sent < due) {
        struct user *user = &people->users[people->next++ % people->cli->users];
        say_message(user, people->begin_us + people->sent * 1000000 / people->cli->rate);
        people->sent++;
    }
    if (now_us < people->until_us)
        env_timer_start_us(people->link.env, &people->tick, TICK_US);
    else
        look_done(people);
}

static void people_make(struct people *people)
{
    struct cli *cli = people->cli;
    people->users = mem_zero(cli->users * sizeof(people->users[0]));
    for (unsigned i = 0; i < cli->users; i++) {
        struct user *user = &people->users[i];
        user->people = people;
        user->number = i;
        crowd_join(&people->crowd, &user->as, i);
    }
    for (unsigned i = 0; i < cli->users; i++) {
        struct user *user = &people->users[i];
        struct slice chat = chat_direct(slice_str(user->as.name),
                                        slice_str(people->users[i ^ 1].as.name), user->chat);
        user->chat[chat.len] = '\0';
    }
}

static int people_run(struct people *people)
{
    struct cli *cli = people->cli;
    struct cpu cpu;
    char what[128];
    people_make(people);
    (void)cli_run(&people->link, &people->ready, OPEN_MS);
    if (people->ready_count < cli->users)
        return cli_fail(EXIT_FAILED, "%u of %llu users could log in and open their chat",
                        people->ready_count, (unsigned long long)cli->users);
    cpu_begin(cli, &cpu);
    people->begin_us = env_now_us(people->link.env);
    people->until_us = people->begin_us + cli->seconds * 1000000;
    tick(&people->tick);
    (void)cli_run(&people->link, &people->done, cli->seconds * 1000 + END_MS);
    cpu_end(&cpu);
    uint64_t sync_us = disk_sync_us(people->link.env, cli->dir);
    uint64_t delivered = people->deliveries.count;
    for (unsigned i = 0; i < cli->users; i++) {
        struct user *user = &people->users[i];
        if (user->seen_n > user_other_sent(user)) people->crowd.errors++;
    }
    snprintf(what, sizeof(what), "chat: %llu users in pairs, %llu messages/s, %llu s",
             (unsigned long long)cli->users, (unsigned long long)cli->rate,
             (unsigned long long)cli->seconds);
    struct latency_named acks = {"ack", &people->acks};
    struct result result = {.what = what,
                            .rate_per_s = (double)people->acks.count / (double)cli->seconds,
                            .latency = {"delivery", &people->deliveries},
                            .others = &acks,
                            .others_count = 1,
                            .done = people->acks.count,
                            .errors = people->crowd.errors,
                            .verified = delivered,
                            .sync_us = sync_us};
    result_print(cli, &result, &cpu);
    if (people->crowd.errors > 0 || delivered != people->sent || people->acks.count != people->sent)
        return cli_fail(EXIT_FAILED, "%llu sent, %llu acknowledged, %llu delivered in order",
                        (unsigned long long)people->sent, (unsigned long long)people->acks.count,
                        (unsigned long long)delivered);
    return EXIT_FINE;
}

int command_bench_chat(struct cli *cli)
{
    if (cli->users == 0) cli->users = USERS_DEFAULT;
    if (cli->rate == 0) cli->rate = RATE_DEFAULT;
    if (cli->seconds == 0) cli->seconds = SECONDS_DEFAULT;
    if (cli->size == 0) cli->size = SIZE_DEFAULT;
    if (cli->users % 2 != 0) return cli_fail(EXIT_USAGE, "users come in pairs: an even number");
    struct people *people = mem_zero(sizeof(*people));
    people->cli = cli;
    env_timer_init(&people->tick, tick);
    people->crowd.told = told;
    people->crowd.lost = lost;
    int rv = crowd_open(&people->crowd, cli);
    if (rv == 0) rv = cli_open(cli, &people->link, true);
    if (rv == 0) {
        crowd_begin(&people->crowd, &people->link);
        people->padding = mem_zero(cli->size + sizeof("\"\""));
        memset(people->padding + 1, 'x', cli->size);
        people->padding[0] = people->padding[1 + cli->size] = '"';
        rv = people_run(people);
        env_timer_stop(people->link.env, &people->tick);
        people->crowd.closing = true;
        cli_close(&people->link);
        free(people->padding);
    }
    free(people->users);
    crowd_close(&people->crowd);
    free(people);
    return rv;
}
