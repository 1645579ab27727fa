/* admin/bench/fan.c -- parley bench fan: how fast one group's messages reach all who follow it.
 *
 * Everybody logs in and follows one group. One of them writes: first a message at a time, the next
 * when all have the last one; then with OUTSTANDING under way. A delivery counts for the last who
 * gets the message. Beside it, in the same two ways, the same bytes go to as many bare sockets,
 * written by a thread that does nothing else, and read by the same loop: what the machine could do
 * at most. */
#include <stdio.h>
#include <stdlib.h>

#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"
#include "admin/bench/raw_sockets.h"
#include "chatd/proto/ids.h"
#include "chatd/proto/out.h"

enum {
    USERS_DEFAULT = 1000,
    SECONDS_DEFAULT = 10,
    SIZE_DEFAULT = 100,
    OUTSTANDING = 8,
    WAYS = 2,
    JOINING_MAX = 100, /* Users who log in at once. */
    ADD_MAX = 500,     /* Members added by one request. */
    READY_MS = 60 * 1000,
    END_MS = 15 * 1000,
    REQUEST_GROUP = 2,
    REQUEST_ADD = 3,
    REQUEST_OPEN = 4,
    REQUEST_SEND = 10, /* + n */
};

static const unsigned AT_ONCE[WAYS] = {1, OUTSTANDING};

/* What one way of delivering did. */
struct way {
    struct latency latency; /* Until the last one had a message. */
    uint64_t deliveries;
    double per_s;
};

/* A message on its way to everybody. */
struct flight {
    uint64_t number, begin_us;
    unsigned arrived_count;
};

struct fan {
    struct crowd crowd;
    struct cli *cli;
    struct cli_link link;
    struct crowd_user *users;
    unsigned joined_count, members_count, following_count;
    char group[CHAT_BYTES_MAX + 1];
    bool ready;
    char *padding;

    /* One way of delivering, for so many seconds. */
    void (*write)(struct fan *fan, uint64_t number);
    struct flight flights[OUTSTANDING];
    unsigned open_count, open_max;
    uint64_t number, until_us; /* The last message written; and until when there are more. */
    struct way *way;
    bool done;

    struct bare *bare;
    struct bare_reader {
        struct fan *fan;
        uint64_t bytes, count;
    } * readers;
    size_t bare_bytes; /* Of one message. */
    unsigned connected_count;
};

/* ---- messages and their arrivals ---- */

static void write_more(struct fan *fan)
{
    uint64_t now_us = env_now_us(fan->link.env);
    while (fan->open_count < fan->open_max && now_us < fan->until_us) {
        uint64_t number = ++fan->number;
        fan->flights[number % OUTSTANDING] = (struct flight){number, now_us, 0};
        fan->open_count++;
        fan->write(fan, number);
    }
    fan->done = fan->open_count == 0;
}

/* Somebody got message `number`. */
static void arrived(struct fan *fan, uint64_t number)
{
    struct flight *flight = &fan->flights[number % OUTSTANDING];
    if (flight->number != number) {
        fan->crowd.errors++;
        return;
    }
    if (++flight->arrived_count < fan->cli->users) return;
    latency_add(&fan->way->latency, env_now_us(fan->link.env) - flight->begin_us);
    fan->way->deliveries += fan->cli->users;
    fan->open_count--;
    write_more(fan);
}

static void deliver(struct fan *fan, void (*write)(struct fan *, uint64_t), unsigned open_max,
                    struct way *way)
{
    uint64_t begin_us = env_now_us(fan->link.env);
    fan->write = write;
    fan->open_max = open_max;
    fan->way = way;
    fan->done = false;
    fan->until_us = begin_us + fan->cli->seconds * 1000000;
    write_more(fan);
    if (!cli_run(&fan->link, &fan->done, fan->cli->seconds * 1000 + END_MS)) fan->crowd.errors++;
    way->per_s = (double)way->deliveries * 1e6 / (double)(env_now_us(fan->link.env) - begin_us);
}

static void write_event(struct fan *fan, uint64_t number)
{
    struct buf out = {0};
    crowd_ask(&out, REQUEST_SEND + number, "send");
    out_key_string(&out, "c", slice_str(fan->group));
    out_key_uint(&out, "n", number);
    out_key_string(&out, "k", slice_str("msg"));
    out_key(&out, "b");
    out_object(&out);
    out_key_string(&out, "text", slice_str(fan->padding));
    out_object_end(&out);
    crowd_send(&fan->users[0], &out);
}

/* ---- everybody joins and follows ---- */

static void join_more(struct fan *fan)
{
    unsigned *next = &fan->joined_count;
    if (*next < fan->cli->users) {
        crowd_join(&fan->crowd, &fan->users[*next], *next);
        ++*next;
    }
}

static void follow(struct fan *fan)
{
    for (unsigned i = 0; i < fan->cli->users; i++) {
        struct buf out = {0};
        crowd_ask(&out, REQUEST_OPEN, "open");
        out_key_string(&out, "c", slice_str(fan->group));
        out_key_raw(&out, "from", slice_str("-1"));
        out_key_raw(&out, "what", slice_str("[\"ev\"]"));
        crowd_send(&fan->users[i], &out);
    }
}

/* Make the group, add the next members, or have all follow it. */
static void group_go_on(struct fan *fan)
{
    struct buf out = {0};
    if (fan->members_count == fan->cli->users) {
        follow(fan);
        return;
    }
    if (fan->members_count == 0) {
        crowd_ask(&out, REQUEST_GROUP, "chat.new");
        out_key_string(&out, "key", slice_str(fan->users[0].name));
        out_key_string(&out, "title", slice_str("bench fan"));
        fan->members_count = 1;
    } else {
        crowd_ask(&out, REQUEST_ADD, "chat.add");
        out_key_string(&out, "c", slice_str(fan->group));
        out_key(&out, "users");
        out_array(&out);
        for (unsigned i = 0; i < ADD_MAX && fan->members_count < fan->cli->users; i++)
            out_string(&out, slice_str(fan->users[fan->members_count++].name));
        out_array_end(&out);
    }
    crowd_send(&fan->users[0], &out);
}

static void answered(struct fan *fan, uint64_t id, const struct value *ok)
{
    if (ok == NULL) {
        fan->crowd.errors++;
        fan->done = true;
    } else if (id == CROWD_HELLO) {
        join_more(fan);
        if (++fan->connected_count == fan->cli->users) group_go_on(fan);
    } else if (id == REQUEST_GROUP) {
        snprintf(fan->group, sizeof(fan->group), "%s",
                 (const char *)value_string(value_member(ok, "c")).data);
        group_go_on(fan);
    } else if (id == REQUEST_ADD) {
        group_go_on(fan);
    } else if (id == REQUEST_OPEN) {
        if (++fan->following_count == fan->cli->users) fan->ready = true;
    }
}

/* Events come by the hundred thousand: of these the writer's number is all that counts. */
static void told(struct crowd_user *user, struct slice line)
{
    static const char NUMBER[] = "\"n\":";
    struct fan *fan = CONTAINER_OF(user->crowd, struct fan, crowd);
    struct values values;
    if (crowd_line_is(line, "ev") && fan->ready) {
        const char *at = memmem(line.data, line.len, NUMBER, sizeof(NUMBER) - 1);
        arrived(fan, at == NULL ? 0 : strtoull(at + sizeof(NUMBER) - 1, NULL, 10));
        return;
    }
    if (crowd_line_is(line, "closed")) fan->crowd.errors++;
    if (!crowd_line_is(line, "i")) return;
    const struct value *said = crowd_read(&fan->crowd, line, &values);
    const struct value *ok = value_member(said, "ok");
    if (ok == NULL && fan->crowd.errors == 0)
        (void)cli_fail(EXIT_FAILED, "%s: refused: %.*s", user->name, (int)line.len,
                       (const char *)line.data);
    answered(fan, (uint64_t)value_integer(value_member(said, "i")), ok);
    values_free(&values);
}

static void lost(struct crowd_user *user, int err, int code)
{
    struct fan *fan = CONTAINER_OF(user->crowd, struct fan, crowd);
    user->crowd->errors++;
    fan->done = true;
    if (fan->following_count < fan->cli->users) fan->ready = true; /* It will never be complete. */
    (void)cli_fail(EXIT_FAILED, "%s was closed: %s %d", user->name, err_text(err), code);
}

/* ---- bare sockets ---- */

static void write_bare(struct fan *fan, uint64_t number)
{
    (void)number;
    bare_say(fan->bare);
}

static void bare_opened(struct env_conn *conn, void *arg)
{
    struct fan *fan = ((struct bare_reader *)arg)->fan;
    (void)conn;
    fan->ready = ++fan->connected_count == fan->cli->users;
}

static void bare_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct bare_reader *reader = arg;
    (void)conn;
    reader->bytes += bytes.len;
    while (reader->bytes >= (reader->count + 1) * reader->fan->bare_bytes)
        arrived(reader->fan, ++reader->count);
}

static void bare_closed(struct env_conn *conn, void *arg, int err)
{
    struct fan *fan = ((struct bare_reader *)arg)->fan;
    (void)conn;
    (void)err;
    if (!fan->crowd.closing) fan->crowd.errors++;
}

/* As many bytes as an event of this size has. */
static size_t event_bytes(const struct fan *fan)
{
    const size_t around = 130;
    return fan->cli->size + around;
}

static void bare_run(struct fan *fan, struct way ways[WAYS])
{
    static const struct env_conn_ops OPS = {
        .opened = bare_opened, .received = bare_received, .closed = bare_closed};
    struct env_address address = {.host = "127.0.0.1"};
    struct buf text = {0};
    fan->bare_bytes = event_bytes(fan);
    while (text.len < fan->bare_bytes)
        buf_put(&text, "x", 1);
    fan->bare = bare_open((unsigned)fan->cli->users, buf_bytes(&text), &address.port);
    buf_free(&text);
    if (fan->bare == NULL) return;
    fan->number = 0;
    fan->connected_count = 0;
    fan->ready = false;
    fan->readers = mem_zero(fan->cli->users * sizeof(fan->readers[0]));
    for (unsigned i = 0; i < fan->cli->users; i++) {
        fan->readers[i].fan = fan;
        (void)env_connect(fan->link.env, &address, &OPS, &fan->readers[i]);
    }
    if (cli_run(&fan->link, &fan->ready, READY_MS))
        for (unsigned i = 0; i < WAYS; i++)
            deliver(fan, write_bare, AT_ONCE[i], &ways[i]);
    fan->crowd.closing = true;
    bare_close(fan->bare);
}

/* ---- the command ---- */

static int fan_run(struct fan *fan)
{
    struct cli *cli = fan->cli;
    struct cpu cpus[WAYS];
    char what[128];
    for (unsigned i = 0; i < JOINING_MAX; i++)
        join_more(fan);
    (void)cli_run(&fan->link, &fan->ready, READY_MS);
    if (fan->following_count < cli->users)
        return cli_fail(EXIT_FAILED, "%u of %llu users could log in and follow the group",
                        fan->following_count, (unsigned long long)cli->users);
    struct way *ours = mem_zero(2 * WAYS * sizeof(ours[0])), *bare = ours + WAYS;
    for (unsigned i = 0; i < WAYS && fan->open_count == 0; i++) {
        cpu_begin(cli, &cpus[i]);
        deliver(fan, write_event, AT_ONCE[i], &ours[i]);
        cpu_end(&cpus[i]);
    }
    if (fan->open_count > 0) {
        free(ours);
        return cli_fail(EXIT_FAILED, "a message of %llu bytes did not come to everybody",
                        (unsigned long long)cli->size);
    }
    bare_run(fan, bare);
    for (unsigned i = 0; i < WAYS; i++) {
        snprintf(what, sizeof(what), "fan: deliveries to %llu users, messages %u at a time, %llu s",
                 (unsigned long long)cli->users, AT_ONCE[i], (unsigned long long)cli->seconds);
        struct result result = {.what = what,
                                .rate_per_s = ours[i].per_s,
                                .latency = {"last", &ours[i].latency},
                                .done = ours[i].deliveries,
                                .errors = fan->crowd.errors,
                                .verified = ours[i].deliveries,
                                .beside_name = "bare",
                                .beside_per_s = bare[i].per_s};
        result_print(cli, &result, &cpus[i]);
    }
    free(ours);
    if (fan->crowd.errors == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED, "not every message came to everybody once");
}

int command_bench_fan(struct cli *cli)
{
    if (cli->users == 0) cli->users = USERS_DEFAULT;
    if (cli->seconds == 0) cli->seconds = SECONDS_DEFAULT;
    if (cli->size == 0) cli->size = SIZE_DEFAULT;
    struct fan *fan = mem_zero(sizeof(*fan));
    fan->cli = cli;
    fan->crowd.told = told;
    fan->crowd.lost = lost;
    int rv = crowd_open(&fan->crowd, cli);
    if (rv == 0) rv = cli_open(cli, &fan->link, true);
    if (rv == 0) {
        crowd_begin(&fan->crowd, &fan->link);
        fan->users = mem_zero(cli->users * sizeof(fan->users[0]));
        fan->padding = mem_alloc(cli->size + 1);
        memset(fan->padding, 'x', cli->size);
        fan->padding[cli->size] = '\0';
        rv = fan_run(fan);
        fan->crowd.closing = true;
        cli_close(&fan->link);
    }
    free(fan->padding);
    free(fan->readers);
    free(fan->users);
    crowd_close(&fan->crowd);
    free(fan);
    return rv;
}
