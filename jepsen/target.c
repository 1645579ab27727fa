/* jepsen/target.c -- see target.h. What is started here is a rig, hurt by a nemesis. */
#include "jepsen/target.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/orders.h"
#include "jepsen/rig/nemesis.h"

enum { SETTLE_MS = 10000 };

struct target_own {
    struct rig *rig;
    struct schedule schedule;
    struct schedule timely; /* Of that, what comes at its time: all, or all but the last, */
    struct blow last;       /* which waits until everything else has healed. */
    bool ending;            /* It does, or did. */
    struct env *env;
    struct nemesis *nemesis;
    const struct target_handlers *handlers;
    void *arg;
};

_Static_assert((int)TARGET_WHY_BYTES == (int)RIG_WHY_BYTES, "why is passed on");

/* ---- what is there ---- */

static void address_add(struct target_address *to, const char *name, struct env_address at)
{
    to->at = at;
    if (name != NULL)
        snprintf(to->name, sizeof(to->name), "%s", name);
    else
        snprintf(to->name, sizeof(to->name), "%s:%u", at.host, at.port);
}

static int target_there(const struct target_config *config, struct target *out,
                        char why[TARGET_WHY_BYTES])
{
    *out = (struct target){.nodes_count = config->nodes_count,
                           .fronts_count = config->fronts_count,
                           .secret = config->secret};
    for (unsigned i = 0; i < config->nodes_count; i++)
        address_add(&out->nodes[i], NULL, config->nodes[i]);
    for (unsigned i = 0; i < config->fronts_count; i++)
        address_add(&out->fronts[i], NULL, config->fronts[i]);
    if (config->orders == NULL) return 0;
    return orders_read(config->orders, config->seed, &out->orders, why);
}

/* ---- what is started ---- */

/* Fails if this machine cannot inject one of the faults. */
static int schedule_copy(const struct schedule *given, unsigned can, struct schedule *out,
                         char why[TARGET_WHY_BYTES])
{
    uint32_t chosen;
    for (size_t i = 0; i < given->count; i++) {
        int err = fault_choose(given->faults[i].kind->name, can, &chosen, why);
        if (err != 0) return err;
    }
    if (given->count == 0) return 0;
    *out = (struct schedule){mem_alloc(given->count * sizeof(*given->faults)), given->count};
    memcpy(out->faults, given->faults, given->count * sizeof(*given->faults));
    return 0;
}

static int schedule_make(const struct target_config *config, unsigned can, struct schedule *out,
                         char why[TARGET_WHY_BYTES])
{
    uint32_t chosen;
    *out = (struct schedule){0};
    if (config->schedule != NULL) return schedule_copy(config->schedule, can, out, why);
    if (strcmp(config->faults, "none") == 0) return 0;
    int err = fault_choose(config->faults, can, &chosen, why);
    if (err == 0) schedule_draw(config->seed, chosen, config->faults_ms, out);
    return err;
}

int target_open(const struct target_config *config, struct target *out, char why[TARGET_WHY_BYTES])
{
    struct rig_config rig = {.dir = config->dir,
                             .nodes = config->nodes_count,
                             .fronts = config->fronts_count,
                             .seed = config->seed,
                             .data_keys = config->seed % 2 == 1};
    char left_out[TARGET_WHY_BYTES] = "";
    struct schedule schedule;
    struct rig *made;
    why[0] = '\0';
    if (config->secret != NULL) return target_there(config, out, why);
    int err = rig_choose(&rig, config->plain ? "none" : NULL, config->plain ? "dir" : NULL, why);
    if (err == 0) err = schedule_make(config, rig_can(&rig), &schedule, left_out);
    if (err != 0) {
        if (left_out[0] != '\0') memcpy(why, left_out, TARGET_WHY_BYTES);
        return err;
    }
    err = rig_create(&rig, &made, why);
    if (err != 0) {
        schedule_free(&schedule);
        return err;
    }
    memcpy(why, left_out, TARGET_WHY_BYTES);
    *out = (struct target){.nodes_count = rig_nodes(made),
                           .fronts_count = rig_fronts(made),
                           .secret = rig_secret(made),
                           .faults_count = schedule.count,
                           .own = mem_zero(sizeof(*out->own))};
    *out->own = (struct target_own){.rig = made, .schedule = schedule};
    for (unsigned i = 0; i < out->nodes_count; i++)
        address_add(&out->nodes[i], rig_name(made, i), rig_address(made, i));
    for (unsigned i = 0; i < out->fronts_count; i++)
        address_add(&out->fronts[i], rig_name(made, out->nodes_count + i),
                    rig_address(made, out->nodes_count + i));
    return config->alerts == NULL ? 0
                                  : rig_alerts_start(made, config->alerts, &out->prometheus, why);
}

void target_close(struct target *target)
{
    struct target_own *own = target->own;
    if (target->orders != NULL) orders_close(target->orders);
    target->orders = NULL;
    if (own == NULL) return;
    if (own->nemesis != NULL) nemesis_destroy(own->nemesis);
    rig_destroy(own->rig);
    schedule_free(&own->schedule);
    free(own);
    target->own = NULL;
}

struct rig *target_rig(const struct target *target)
{
    return target->own->rig;
}

void target_schedule(const struct target *target, struct buf *out)
{
    if (target->own != NULL) schedule_write(&target->own->schedule, out);
}

/* ---- faults ---- */

static const struct nemesis_handlers HURT_HANDLERS;

static void hurt_event(void *arg, const struct nemesis_event *event)
{
    struct target_own *own = arg;
    const struct schedule *all = &own->schedule;
    struct target_event told = {.id = event->fault == &own->last
                                          ? (unsigned)all->count
                                          : 1 + (unsigned)(event->fault - all->faults),
                                .begins = event->what == NEMESIS_BEGUN,
                                .reachable = event->majority,
                                .name = event->fault->kind->name,
                                .details = event->value};
    if (event->what == NEMESIS_LEFT_OUT)
        printf("fault skipped because the cluster had not recovered: %s\n",
               event->fault->kind->name);
    else
        own->handlers->event(own->arg, &told);
}

static void hurt_healed(void *arg, int err, const char *why)
{
    struct target_own *own = arg;
    if (err != 0 || own->ending || own->timely.count == own->schedule.count) {
        own->handlers->healed(own->arg, err == 0 ? NULL : why);
        return;
    }
    own->ending = true;
    own->timely = (struct schedule){&own->last, 1};
    nemesis_destroy(own->nemesis);
    own->nemesis = nemesis_start(own->env, own->rig, &own->timely, &HURT_HANDLERS, own);
}

static const struct nemesis_handlers HURT_HANDLERS = {hurt_event, hurt_healed};

void target_hurt(struct target *target, struct env *env, const struct target_handlers *handlers,
                 void *arg)
{
    struct target_own *own = target->own;
    if (own == NULL) {
        if (target->orders == NULL)
            handlers->healed(arg, NULL);
        else
            orders_begin(target->orders, env, handlers, arg);
        return;
    }
    own->handlers = handlers;
    own->arg = arg;
    own->env = env;
    own->timely = own->schedule;
    if (own->schedule.count > 0) {
        own->last = own->schedule.faults[own->schedule.count - 1];
        own->last.at_ms = 0;
        own->timely.count -= own->last.kind->last != NULL;
    }
    own->nemesis = nemesis_start(env, own->rig, &own->timely, &HURT_HANDLERS, own);
}

void target_heal(struct target *target)
{
    if (target->orders != NULL) orders_stop(target->orders);
    if (target->own != NULL && target->own->nemesis != NULL) nemesis_stop(target->own->nemesis);
}

/* ---- the end ---- */

void target_absent(struct target *target, unsigned node, bool absent)
{
    char why[RIG_WHY_BYTES];
    struct rig *rig = target->own->rig;
    if (absent)
        rig_stop(rig, (procs_t)1 << node, SIGTERM);
    else if (rig_start(rig, (procs_t)1 << node, why) == 0)
        (void)rig_settled(rig, rig_all_nodes(rig), SETTLE_MS);
}

void target_stop_fronts(struct target *target)
{
    if (target->own != NULL) rig_stop(target->own->rig, rig_all_fronts(target->own->rig), SIGTERM);
}

void target_stop_nodes(struct target *target)
{
    if (target->own != NULL) rig_stop(target->own->rig, rig_all_nodes(target->own->rig), SIGTERM);
}

void target_troubles(struct target *target, struct buf *lines)
{
    if (target->own != NULL) (void)rig_troubles(target->own->rig, lines);
}
