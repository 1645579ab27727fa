/* jepsen/sim/plan.c -- see plan.h. */
#include "jepsen/sim/plan.h"

#include "jepsen/sim/splitmix.h"
#include "log/base/limits.h"

enum {
    CHANCE_SWARM = 0x5a,
    CHANCE_FAULT = 0xfa,
    CHANCE_STORAGE = 0x57,
    GAP_MAX_US = 700000,
    LAST_MAX_US = 3000000,
    DEAF_US = 2000000,     /* Longer than clients wait before they look for another leader. */
    SCARCE_US = 3000000,   /* Long enough to see that somebody leads. */
    PAST_US = 3000000,     /* Long enough for the others to write down how far it was. */
    COPY_US = 2000000,     /* Long enough to be refused more than once. */
    SLOWDISK_US = 2000000, /* Long enough for more than one sync. */
    DAMAGE_US = 4000000,   /* Long enough to lead, and to be asked for old rows. */
};

static const struct {
    const char *name, *what;
    unsigned weight;
} rows[] = {
#define X(name, weight, what) {#name, what, weight},
    FAULTS(X)
#undef X
};

/* About half of the kinds, at least one. */
static uint64_t swarm(uint64_t seed, uint64_t kinds)
{
    struct splitmix chance = splitmix_stream(seed, CHANCE_SWARM, 0);
    uint64_t some = splitmix_next(&chance) & kinds;
    return some != 0 ? some : kinds;
}

/* Returns the kinds that remain to be drawn from. */
static uint64_t storage_choose(struct plan *plan, uint64_t seed, uint64_t kinds)
{
    const uint64_t keys = UINT64_C(1) << FAULT_keys, wrong = UINT64_C(1) << FAULT_wrongkey;
    const uint64_t cold = UINT64_C(1) << FAULT_cold;
    struct splitmix chance = splitmix_stream(seed, CHANCE_STORAGE, 0);
    bool all = kinds == FAULTS_ALL;
    plan->keys = all ? splitmix_below(&chance, 4) > 0 : (kinds & (keys | wrong)) != 0;
    plan->cold = all ? splitmix_below(&chance, 4) > 0 : (kinds & cold) != 0;
    return kinds & ~(keys | cold | (plan->keys ? 0 : wrong));
}

/* Returns the kinds that a single machine can have. */
static uint64_t single_choose(struct plan *plan, uint64_t kinds)
{
    static const enum fault_kind NEED_PEERS[] = {
        FAULT_cut,    FAULT_halves,  FAULT_transfer, FAULT_damage, FAULT_deaf,
        FAULT_scarce, FAULT_replace, FAULT_past,     FAULT_copy,   FAULT_swap};
    plan->firewall = plan->repair = plan->regions = false;
    for (size_t i = 0; i < ARRAY_COUNT(NEED_PEERS); i++)
        kinds &= ~(UINT64_C(1) << NEED_PEERS[i]);
    return kinds;
}

static void kinds_choose(struct plan *plan, uint64_t seed, uint64_t kinds)
{
    const uint64_t resizing = kinds & (UINT64_C(1) << FAULT_add | UINT64_C(1) << FAULT_remove |
                                       UINT64_C(1) << FAULT_place);
    plan->resizes = kinds == FAULTS_ALL ? seed % 20 >= 15 || plan->groups : resizing != 0;
    plan->restores = kinds == FAULTS_ALL ? seed % 7 == 3 : (kinds >> FAULT_restore & 1) != 0;
    if (plan->groups || plan->parts_count != 0) plan->restores = false;
    plan->gray = kinds == FAULTS_ALL ? seed % 5 == 1 : (kinds >> FAULT_gray & 1) != 0;
    plan->firewall = kinds == FAULTS_ALL ? seed % 5 == 4 : (kinds >> FAULT_firewall & 1) != 0;
    plan->outage = kinds == FAULTS_ALL ? seed % 10 == 2 : (kinds >> FAULT_outage & 1) != 0;
    plan->repair = kinds == FAULTS_ALL ? seed % 10 == 8 : (kinds >> FAULT_repair & 1) != 0;
    plan->regions = kinds == FAULTS_ALL ? seed % 20 == 13 : (kinds >> FAULT_region & 1) != 0;
    const uint64_t boot = kinds & UINT64_C(1) << FAULT_boot;
    plan->boots = kinds == FAULTS_ALL ? seed % 10 == 9 || plan->nodes_count == 1 : boot != 0;
    kinds = storage_choose(plan, seed, kinds) & ~boot;
    if (plan->nodes_count == 1 && !plan->resizes) kinds = single_choose(plan, kinds);
    kinds &= ~(resizing | UINT64_C(1) << FAULT_restore | UINT64_C(1) << FAULT_gray);
    kinds &= ~(UINT64_C(1) << FAULT_firewall | UINT64_C(1) << FAULT_outage |
               UINT64_C(1) << FAULT_repair | UINT64_C(1) << FAULT_region);
    if (plan->resizes || plan->groups) kinds &= ~(UINT64_C(1) << FAULT_move);
    plan->kinds = swarm(seed, kinds) | (plan->resizes ? resizing : 0) | (plan->boots ? boot : 0);
}

static enum fault_kind kind_draw(struct splitmix *chance, uint64_t kinds)
{
    uint64_t sum = 0;
    for (unsigned i = 0; i < FAULT_KINDS; i++)
        if (kinds >> i & 1) sum += rows[i].weight;
    uint64_t dice = splitmix_below(chance, sum);
    for (unsigned i = 0;; i++) {
        CHECK(i < FAULT_KINDS);
        if ((kinds >> i & 1) == 0) continue;
        if (dice < rows[i].weight) return (enum fault_kind)i;
        dice -= rows[i].weight;
    }
}

/* Nothing ends these before their time: what stands still, and a disk that hangs. */
static bool runs_its_course(enum fault_kind kind)
{
    return kind == FAULT_pause || kind == FAULT_stall || kind == FAULT_scarce;
}

static void size_choose(struct plan *plan, uint64_t seed, struct plan_size size, uint64_t kinds)
{
    bool any = size.nodes_count == 0 && size.parts_count == 0 && kinds == FAULTS_ALL;
    plan->nodes_count = size.nodes_count != 0 ? size.nodes_count : any && seed % 23 == 20 ? 9 : 3;
    if (any && seed % 23 == 11) plan->nodes_count = 1;
    plan->groups = plan->nodes_count > LEGACY_NODES_MAX;
    plan->parts_count = size.parts_count;
    if (plan->groups && size.parts_count == 0) plan->parts_count = plan->nodes_count / 3 * 4;
}

static unsigned machines_count(const struct plan *plan)
{
    if (!plan->resizes) return plan->nodes_count;
    if (!plan->groups) return PLAN_MACHINES;
    return plan->nodes_count + 3 < NODES_MAX ? plan->nodes_count + 3 : NODES_MAX;
}

void plan_make(struct plan *plan, uint64_t seed, struct plan_size size, uint64_t kinds,
               uint64_t for_us)
{
    *plan = (struct plan){0};
    size_choose(plan, seed, size, kinds);
    kinds_choose(plan, seed, kinds);
    unsigned nodes_count = plan->machines_count = machines_count(plan);
    if (plan->kinds == 0) return;
    uint64_t at_us = 0;
    for (unsigned i = 0; i < PLAN_MAX; i++) {
        struct splitmix chance = splitmix_stream(seed, CHANCE_FAULT, i);
        at_us += splitmix_below(&chance, GAP_MAX_US);
        if (at_us >= for_us) return;
        struct fault_planned *f = &plan->faults[plan->count++];
        f->kind = kind_draw(&chance, plan->kinds);
        f->at_us = at_us;
        f->for_us = splitmix_below(&chance, splitmix_below(&chance, LAST_MAX_US) + 1);
        if (f->kind == FAULT_slowdisk) f->for_us += SLOWDISK_US;
        if (f->kind == FAULT_deaf) f->for_us += DEAF_US;
        if (f->kind == FAULT_damage) f->for_us += DAMAGE_US;
        if (f->kind == FAULT_past) f->for_us += PAST_US;
        if (f->kind == FAULT_copy) f->for_us += COPY_US;
        if (f->kind == FAULT_scarce) f->for_us += SCARCE_US;
        if (f->kind == FAULT_scarce) at_us += f->for_us; /* With one more, nobody could lead. */
        if (runs_its_course(f->kind) && f->at_us + f->for_us > for_us)
            f->for_us = for_us - f->at_us; /* Afterwards all is said to be healed. */
        f->node = (unsigned)splitmix_below(&chance, nodes_count);
        if (nodes_count > 1) {
            f->other = (unsigned)splitmix_below(&chance, nodes_count - 1);
            if (f->other >= f->node) f->other++;
        }
        f->dice = splitmix_next(&chance);
    }
}

const char *fault_name(enum fault_kind kind)
{
    return rows[kind].name;
}

const char *fault_what(enum fault_kind kind)
{
    return rows[kind].what;
}

bool faults_parse(const char *text, uint64_t *kinds)
{
    uint64_t found = 0;
    if (strcmp(text, "all") == 0) found = FAULTS_ALL;
    while (found != FAULTS_ALL && strcmp(text, "none") != 0) {
        size_t len = strcspn(text, ",");
        unsigned i = 0;
        while (i < FAULT_KINDS &&
               (strlen(rows[i].name) != len || strncmp(rows[i].name, text, len) != 0))
            i++;
        if (i == FAULT_KINDS) return false;
        found |= UINT64_C(1) << i;
        if (text[len] == '\0') break;
        text += len + 1;
    }
    *kinds = found;
    return true;
}
