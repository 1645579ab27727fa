/* jepsen/orders.c -- see orders.h.
 *
 *     pause -> do it -> it lasts -> undo it -> pause ...
 *
 * What cannot be done is undone at once, since a part of it may be, and is told to nobody. */
#include "jepsen/orders.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/rig/proc.h"
#include "jepsen/sim/splitmix.h"
#include "raft/program/settings.h"

enum {
    PAUSE_MS = 8000, /* On average, between two faults. */
    LAST_MS = 5000,  /* On average. */
};

#define NO_MAJORITY "(no majority)"

struct order {
    char *name, *act, *undo;
    bool cuts_off; /* NO_MAJORITY stood behind its name. */
};

struct orders {
    struct order list[ORDERS_MAX];
    unsigned count;
    struct splitmix chance;
    struct keeper *keeper;
    struct env *env;
    const struct target_handlers *handlers;
    void *arg;

    const struct order *now; /* The last one begun. */
    unsigned id;             /* Its. */
    bool lasts;              /* It was done and not undone. */
    bool fault;              /* And wholly, so that it counts. */
    bool working, stopping;
    int code; /* The exit code of the last command. */
    struct env_timer timer;
    struct env_work work; /* Do it, or undo it. */
};

/* ---- the file ---- */

static char *trimmed(char *text)
{
    while (isspace((unsigned char)*text))
        text++;
    for (size_t len = strlen(text); len > 0 && isspace((unsigned char)text[len - 1]); len--)
        text[len - 1] = '\0';
    return text;
}

/* NAME: COMMAND => COMMAND. False: it is not of that form. */
static bool order_read(char *line, struct order *out)
{
    char *act = strchr(line, ':'), *undo = strstr(line, "=>");
    if (act == NULL || undo == NULL || undo < act) return false;
    *act++ = '\0';
    *undo = '\0';
    undo += 2;
    line = trimmed(line);
    act = trimmed(act);
    undo = trimmed(undo);
    if (line[0] == '\0' || act[0] == '\0' || undo[0] == '\0') return false;
    char *mark = strstr(line, NO_MAJORITY);
    if (mark != NULL) *mark = '\0';
    *out = (struct order){mem_string(slice_str(trimmed(line))), mem_string(slice_str(act)),
                          mem_string(slice_str(undo)), mark != NULL};
    return true;
}

int orders_read(const char *path, uint64_t seed, struct orders **out, char why[TARGET_WHY_BYTES])
{
    struct buf text = {0};
    char unread[SETTINGS_WHY_BYTES];
    int err = 0;
    if (settings_text(path, &text, unread) != 0) {
        snprintf(why, TARGET_WHY_BYTES, "%s", unread);
        buf_free(&text);
        return ERR_INVAL;
    }
    struct orders *orders = mem_zero(sizeof(*orders));
    orders->chance = splitmix_stream(seed, 'O', 0);
    char *rest = (char *)text.data;
    for (unsigned number = 1; err == 0 && rest != NULL; number++) {
        char *line = trimmed(strsep(&rest, "\n"));
        if (line[0] == '\0' || line[0] == '#') continue;
        if (orders->count < ORDERS_MAX && order_read(line, &orders->list[orders->count])) {
            orders->count++;
            continue;
        }
        snprintf(why, TARGET_WHY_BYTES,
                 "%.300s:%u: expected NAME: COMMAND => UNDO COMMAND, and at most %d faults", path,
                 number, ORDERS_MAX);
        err = ERR_INVAL;
    }
    buf_free(&text);
    if (err == 0 && orders->count == 0) {
        snprintf(why, TARGET_WHY_BYTES, "%.300s: the file defines no faults", path);
        err = ERR_INVAL;
    }
    if (err == 0)
        *out = orders;
    else
        orders_close(orders);
    return err;
}

void orders_close(struct orders *orders)
{
    for (unsigned i = 0; i < orders->count; i++) {
        free(orders->list[i].name);
        free(orders->list[i].act);
        free(orders->list[i].undo);
    }
    if (orders->keeper != NULL) keeper_destroy(orders->keeper);
    free(orders);
}

/* ---- one after the other ---- */

static void order_work(struct env_work *work)
{
    struct orders *orders = CONTAINER_OF(work, struct orders, work);
    char shell[] = "/bin/sh", flag[] = "-c";
    char *argv[] = {shell, flag, orders->lasts ? orders->now->undo : orders->now->act, NULL};
    struct proc_start start = {.argv = argv, .log = "/dev/null", .net_fd = -1, .in_fd = -1};
    orders->code = proc_run(orders->keeper, &start, ORDER_MS);
    if (orders->code == 0) return;
    fprintf(stderr, "parley-jepsen: exit code %d from command: %s\n", orders->code, argv[2]);
}

static void order_run(struct orders *orders)
{
    orders->working = true;
    env_work_submit(orders->env, NULL, &orders->work);
}

/* The next is chosen and done, or the one that lasts is undone. */
static void order_due(struct env_timer *timer)
{
    struct orders *orders = CONTAINER_OF(timer, struct orders, timer);
    if (!orders->lasts) {
        orders->now = &orders->list[splitmix_below(&orders->chance, orders->count)];
        orders->id++;
    }
    order_run(orders);
}

static void order_tell(struct orders *orders)
{
    struct target_event event = {.id = orders->id,
                                 .begins = orders->lasts,
                                 .reachable = !orders->lasts || !orders->now->cuts_off,
                                 .name = orders->now->name,
                                 .details = slice_str("")};
    orders->handlers->event(orders->arg, &event);
}

static void order_done(struct env_work *work)
{
    struct orders *orders = CONTAINER_OF(work, struct orders, work);
    orders->working = false;
    orders->lasts = !orders->lasts;
    if (orders->lasts) orders->fault = orders->code == 0;
    if (orders->fault) order_tell(orders);
    uint64_t ms = orders->lasts ? LAST_MS : PAUSE_MS;
    if (orders->lasts && (orders->stopping || !orders->fault))
        order_run(orders);
    else if (!orders->stopping)
        env_timer_start(orders->env, &orders->timer, ms / 2 + splitmix_below(&orders->chance, ms));
    else
        orders->handlers->healed(orders->arg, NULL);
}

void orders_begin(struct orders *orders, struct env *env, const struct target_handlers *handlers,
                  void *arg)
{
    orders->env = env;
    orders->handlers = handlers;
    orders->arg = arg;
    orders->keeper = keeper_create();
    orders->work = (struct env_work){.work = order_work, .done = order_done};
    env_timer_init(&orders->timer, order_due);
    env_timer_start(env, &orders->timer, splitmix_below(&orders->chance, PAUSE_MS));
}

void orders_stop(struct orders *orders)
{
    orders->stopping = true;
    env_timer_stop(orders->env, &orders->timer);
    if (orders->working) return; /* Its end goes on from there. */
    if (orders->lasts)
        order_run(orders);
    else
        orders->handlers->healed(orders->arg, NULL);
}
