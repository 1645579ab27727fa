/* jepsen/load/retry.c -- the "retry" workload: a request takes effect once, and never late (G18).
 *
 * Each caller is the only one who changes its group, and adds and removes one member in turn. So
 * call number k must write the group's k-th change, and every attempt of it must report that event.
 * The caller retries each call with one id, and loses some responses on purpose. Between calls, it
 * delivers what a stalled front-end or proxy would: a copy of the call before the last, which would
 * undo the last one, or a request whose deadline has passed. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/workload.h"

enum { CALLERS = 4, EVERY_MS = 200, ONE_IN = 6 };

struct caller {
    struct load *load;
    struct host *host;
    struct device *device;
    struct splitmix chance;
    struct ask ask;
    char members[128];
    uint64_t begun, answered; /* Calls are numbered from 1. */
    uint64_t sent;            /* The call that is under way; 0 for one that has expired. */
    uint64_t first_seq;       /* The event of call 1. */
    bool asking;
};

struct callers {
    struct env_timer timer;
    bool stopped;
    struct caller all[CALLERS];
};

static void answered(struct ask *ask, json_t *ok, json_t *err)
{
    struct caller *c = CONTAINER_OF(ask, struct caller, ask);
    uint64_t seq = (uint64_t)json_integer_value(json_object_get(ok, "seq"));
    c->asking = false;
    if (ok == NULL && (err == NULL || json_is_true(json_object_get(err, "retry")))) return;
    if (c->sent == 1 && c->answered == 0) c->first_seq = seq;
    if (c->sent == 0)
        load_trouble(c->load, "%s: a request ran after its deadline", host_chat(c->host));
    else if (seq != c->first_seq + c->sent - 1)
        load_trouble(c->load, "%s: call %" PRIu64 " did not take effect exactly once",
                     host_chat(c->host), c->sent);
    if (c->sent > c->answered) c->answered = c->sent;
}

static bool one_in(struct caller *c)
{
    return splitmix_below(&c->chance, ONE_IN) == 0;
}

static void take_turn(struct caller *c)
{
    bool between = c->begun == c->answered && c->answered >= 2;
    if (between && one_in(c))
        c->sent = one_in(c) ? 0 : c->answered - 1;
    else
        c->sent = c->begun = c->answered + 1;
    snprintf(c->members, sizeof(c->members), "\"id\":\"%s-call-%016" PRIu64 "\",%s", c->load->tag,
             c->sent, c->sent == 0 ? "\"deadline\":1," : "");
    bool add = (c->sent == 0 ? c->answered + 1 : c->sent) % 2 == 1;
    c->asking =
        device_ask(c->device, &c->ask, add ? "chat.add" : "chat.kick",
                   "\"c\":\"%s\",\"users\":[\"%s-guest\"]", host_chat(c->host), host_user(c->host));
    if (c->asking && one_in(c)) device_lose(c->device);
}

static void turn(struct env_timer *timer)
{
    struct callers *callers = CONTAINER_OF(timer, struct callers, timer);
    for (struct caller *c = callers->all; c < callers->all + CALLERS; c++)
        if (!c->asking && host_chat(c->host)[0] != '\0' && device_ready(c->device) &&
            (!callers->stopped || c->begun > c->answered))
            take_turn(c);
    env_timer_start(callers->all->load->env, timer, EVERY_MS);
}

static void *retry_begin(struct load *load, struct rooms *rooms)
{
    static const struct device_handlers HANDLERS = {0};
    struct callers *callers = mem_zero(sizeof(*callers));
    (void)rooms;
    for (unsigned i = 0; i < CALLERS; i++) {
        struct caller *c = &callers->all[i];
        char name[16];
        snprintf(name, sizeof(name), "retry%u", i);
        *c = (struct caller){.load = load,
                             .host = host_open(load, name, "[]", true),
                             .chance = load_chance(load, "retry", i),
                             .ask = {.done = answered, .members = c->members}};
        c->device = device_open(load, host_user(c->host), "caller", &HANDLERS, c);
    }
    env_timer_init(&callers->timer, turn);
    env_timer_start(load->env, &callers->timer, EVERY_MS);
    return callers;
}

static void retry_stop(void *work)
{
    ((struct callers *)work)->stopped = true;
}

static bool retry_settled(void *work)
{
    const struct callers *callers = work;
    for (const struct caller *c = callers->all; c < callers->all + CALLERS; c++)
        if (c->asking || c->begun > c->answered) return false;
    return true;
}

static void retry_end(void *work)
{
    struct callers *callers = work;
    env_timer_stop(callers->all->load->env, &callers->timer);
    for (struct caller *c = callers->all; c < callers->all + CALLERS; c++) {
        device_close(c->device);
        host_close(c->host);
    }
    free(callers);
}

const struct workload WORKLOAD_RETRY = {
    .name = "retry",
    .help = "requests are retried, copied and delayed, and must take effect once",
    .begin = retry_begin,
    .stop = retry_stop,
    .settled = retry_settled,
    .end = retry_end,
};
