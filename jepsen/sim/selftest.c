/* jepsen/sim/selftest.c -- see selftest.h. */
#include "jepsen/sim/selftest.h"

#include <stdlib.h>

#ifdef PARLEY_MUTANTS
#include "jepsen/sim/raft_chaos.h"
#include "log/base/mutant.h"
#include "raft/gate/gate_rules.h"

enum {
    MINUTES_USUAL = 10,
    MINUTE_US = 60 * 1000000,
    GROUP_STEPS = 60,
    GROUP_NODES = 5,
    GROUP_EVERY = 8, /* Whole nodes take much longer, and meet what a single group does not. */
};

static const struct mutant_row {
    const char *name, *what;
    uint32_t rule; /* Of the gate; 0: none. */
} rows[] = {
#define X(name, what) {#name, what, 0},
    MUTANTS(X)
#undef X
#define X(bit, rule, without) {#rule, without, (uint32_t)(rule)},
        GATE_RULES(X)
#undef X
};

static const struct mutant_row *row_of(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        if (strcmp(rows[i].name, name) == 0) return &rows[i];
    return NULL;
}

/* Whether a single raft group meets it. Leaders that fell have entries beyond an install only where
 * logs are as short as there. */
static bool is_of_group(const struct mutant_row *row)
{
    return row->rule != 0 || strcmp(row->name, "old_log_kept") == 0;
}

/* A single raft group in place of whole nodes, without the rule that is planted. */
static void group_run(const struct trial_options *options, struct trial *trial)
{
    struct chaos_options group = {
        .nodes = options->size.nodes_count, .steps = GROUP_STEPS, .rules = GATE_RULES_ALL};
    struct chaos_result result;
    group.members = group.nodes == GROUP_NODES && options->seed % 4 == 1;
    chaos_run(options->seed, &group, &result);
    snprintf(trial->why, sizeof(trial->why), "%s", result.violation);
    trial->end = result.violation[0] == '\0' ? TRIAL_HELD : TRIAL_VIOLATED;
}

static bool find(struct runner *r, const struct runner_options *options,
                 const struct mutant_row *row)
{
    uint64_t minutes = options->minutes == 0 ? MINUTES_USUAL : options->minutes;
    uint64_t until_us = r->cpu_us + minutes * MINUTE_US, begun_us = r->cpu_us;
    struct trial_options o = options->trial;
    mutant_plant(row->name);
    for (unsigned runs = 1; r->cpu_us < until_us; runs++, o.seed++) {
        o.size.nodes_count = o.seed % 2 == 0 ? 3 : 5;
        bool group = is_of_group(row) && runs % GROUP_EVERY != 0;
        runner_try(r, &o, group ? group_run : trial_run);
        if (r->trial->end != TRIAL_VIOLATED) continue;
        printf("%-20s found in %5.1f s, run %u (%sseed %llu): %s\n", row->name,
               (double)(r->cpu_us - begun_us) / 1e6, runs, group ? "single Raft group, " : "",
               (unsigned long long)o.seed, r->trial->why);
        return true;
    }
    printf("%-20s NOT FOUND in %llu min: %s\n", row->name, (unsigned long long)minutes, row->what);
    return false;
}

bool selftest_knows(const char *mutant)
{
    return row_of(mutant) != NULL;
}

void selftest_list(void)
{
    printf("\nBugs to plant:\n");
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        printf("  %-20s %s\n", rows[i].name, rows[i].what);
}

int selftest_run(const struct runner_options *options)
{
    struct runner r;
    bool all = true;
    runner_open(&r);
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (options->mutant != NULL && row_of(options->mutant) != &rows[i]) continue;
        if (!find(&r, options, &rows[i])) all = false;
        fflush(stdout);
    }
    runner_close(&r);
    return all ? RUNNER_HELD : RUNNER_BROKEN;
}
#else
bool selftest_knows(const char *mutant)
{
    (void)mutant;
    return false;
}

void selftest_list(void) {}

int selftest_run(const struct runner_options *options)
{
    (void)options;
    fprintf(stderr, "parley-sim: this build has no bugs to plant: configure with -DMUTANTS=ON\n");
    return RUNNER_USAGE;
}
#endif
