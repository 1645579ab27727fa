/* jepsen/sim/parley_sim.c -- parley-sim: runs whole clusters in virtual time, from seeds. */
#include <stdio.h>

#include "jepsen/sim/selftest.h"
#include "jepsen/sim/work.h"
#include "raft/program/options.h"
#include "raft/program/version.h"

static int set_seed(void *config, const char *value, const char **why)
{
    struct runner_options *o = config;
    o->seed_given = true;
    return option_number(value, 0, UINT64_MAX, &o->trial.seed, why);
}

static int set_seeds(void *config, const char *value, const char **why)
{
    int rv = option_number(value, 1, UINT32_MAX, &((struct runner_options *)config)->seeds, why);
    *why = "expected at least 1 run";
    return rv;
}

static int set_minutes(void *config, const char *value, const char **why)
{
    int rv = option_number(value, 1, 10000, &((struct runner_options *)config)->minutes, why);
    *why = "expected whole minutes, from 1 to 10000";
    return rv;
}

static int set_nodes(void *config, const char *value, const char **why)
{
    uint64_t count;
    if (option_number(value, 1, NODES_MAX, &count, why) == 0 &&
        (count == 1 || count == 3 || count == 5 || count > LEGACY_NODES_MAX)) {
        ((struct runner_options *)config)->trial.size.nodes_count = (unsigned)count;
        return 0;
    }
    *why = "a simulated cluster has 1, 3, 5 or 8 to 64 nodes";
    return -1;
}

static int set_partitions(void *config, const char *value, const char **why)
{
    uint64_t count;
    int rv = option_number(value, GRID_PARTS, PARTITIONS_MAX, &count, why);
    *why = "expected 4 to 1024 partitions";
    if (rv == 0) ((struct runner_options *)config)->trial.size.parts_count = (unsigned)count;
    return rv;
}

static int set_faults(void *config, const char *value, const char **why)
{
    *why = "expected a list of faults (see --help), \"all\" or \"none\"";
    return faults_parse(value, &((struct runner_options *)config)->trial.faults) ? 0 : -1;
}

static int set_require(void *config, const char *value, const char **why)
{
    *why = "expected a list of scenarios (see --help)";
    return scenarios_parse(value, &((struct runner_options *)config)->required) ? 0 : -1;
}

static int set_seconds(void *config, const char *value, const char **why)
{
    uint64_t seconds;
    int rv = option_number(value, 1, 60, &seconds, why);
    *why = "expected whole seconds, from 1 to 60";
    if (rv == 0) ((struct runner_options *)config)->trial.faults_us = seconds * 1000000;
    return rv;
}

static int set_skip(void *config, const char *value, const char **why)
{
    *why = "expected fault numbers from the trace, such as 1-7,9";
    return skip_parse(value, ((struct runner_options *)config)->trial.skip) ? 0 : -1;
}

static int set_trace(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->trial.out = stdout;
    return 0;
}

static int set_shrink(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->shrink = true;
    return 0;
}

static int set_mutant(void *config, const char *value, const char **why)
{
    *why = MUTANTS_BUILT ? "no bug has this name (--help lists them)"
                         : "this build has no bugs to plant: configure with -DMUTANTS=ON";
    ((struct runner_options *)config)->mutant = value;
    return selftest_knows(value) ? 0 : -1;
}

static int set_selftest(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->selftest = true;
    return 0;
}

static int set_work(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->work = true;
    return 0;
}

static int set_help(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->help = true;
    return 0;
}

static int set_version(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct runner_options *)config)->version = true;
    return 0;
}

static const struct option options[] = {
    {"seed", "S", "run only this seed", set_seed},
    {"seeds", "N", "run this many random seeds, or consecutive ones from --seed (default 1)",
     set_seeds},
    {"minutes", "M", "start no new run after this many CPU minutes", set_minutes},
    {"nodes", "N",
     "set the number of nodes: 1, 3, 5 or 8 to 64 (default 3, and 1 or 9 for some seeds)",
     set_nodes},
    {"partitions", "N", "set the number of partitions (default 4 for each node group)",
     set_partitions},
    {"faults", "F,...", "inject only these faults (default all)", set_faults},
    {"require", "S,...", "exit with 11 unless each of these scenarios occurred in some run",
     set_require},
    {"seconds", "T", "inject faults for this many virtual seconds, 1 to 60 (default 8)",
     set_seconds},
    {"skip", "N,...", "skip these faults of the run; --shrink finds the ones to skip", set_skip},
    {"trace", NULL, "print every event", set_trace},
    {"shrink", NULL, "after a failure, find a shorter run that also fails", set_shrink},
    {"mutant", "NAME", "plant this bug", set_mutant},
    {"selftest", NULL, "plant each bug, or the one named next, and check that it is found",
     set_selftest},
    {"work", NULL, "compare a node's work in a cluster of --nodes and in one of three", set_work},
    {"version", NULL, "print the version and exit", set_version},
    {"help", NULL, "show this help and exit", set_help},
};

static void usage(void)
{
    printf(
        "usage: parley-sim [--seed S] [OPTION]...\n\nSimulate a cluster, its clients and faults in "
        "one process, in virtual time.\nThe simulation is deterministic: the same seed gives the "
        "same run.\n\n");
    options_usage(options, ARRAY_COUNT(options));
    printf("\nFaults (each run uses a random subset):\n");
    for (unsigned i = 0; i < FAULT_KINDS; i++)
        printf("  %-10s %s\n", fault_name((enum fault_kind)i), fault_what((enum fault_kind)i));
    scenarios_print("\nScenarios:", UINT32_MAX);
    selftest_list();
    printf(
        "\nExit codes: 0 all checks passed, 12 a guarantee was violated, 11 inconclusive (too "
        "little happened), 2 usage error, 1 any other error.\n");
}

/* Each run has faults of its own: only one that is named can go without some of them. */
static bool skip_fits(const struct runner_options *o)
{
    struct plan plan;
    unsigned last = skip_last(o->trial.skip);
    if (last == 0) return true;
    if (!o->seed_given || o->seeds != 1) {
        fprintf(stderr, "parley-sim: --skip applies to a single run: give its --seed\n");
        return false;
    }
    plan_make(&plan, o->trial.seed, o->trial.size, o->trial.faults, o->trial.faults_us);
    if (last <= plan.count) return true;
    fprintf(stderr, "parley-sim: --skip %u: this run has %u faults, counted from 1\n", last,
            plan.count);
    return false;
}

/* With fewer partitions, the luck of hashing decides which node is the busiest. */
static int work_run(const struct runner_options *o)
{
    struct plan_size size = o->trial.size;
    if (size.nodes_count < 9 || size.nodes_count % 3 != 0 ||
        (size.parts_count != 0 && size.parts_count < 4 * size.nodes_count)) {
        fprintf(stderr,
                "parley-sim: --work needs --nodes 9, 12, ... or 63, and at least 4 partitions per "
                "node\n");
        return 2;
    }
    if (!MUTANTS_BUILT) {
        fprintf(stderr, "parley-sim: this build counts no steps: configure with -DMUTANTS=ON\n");
        return 2;
    }
    return work_compare(o->trial.seed, size);
}

int main(int argc, char **argv)
{
    struct runner_options o = {.seeds = 1, .trial = {.faults = FAULTS_ALL, .faults_us = 8000000}};
    char why[OPTIONS_WHY_BYTES];
    /* "--selftest NAME" is short for "--selftest --mutant NAME". */
    char *words[] = {argv[0], "--selftest", "--mutant", argv[argc - 1], NULL};
    if (argc == 3 && strcmp(argv[1], "--selftest") == 0 && argv[2][0] != '-') {
        argv = words;
        argc = 4;
    }
    if (options_flags(argc, argv, options, ARRAY_COUNT(options), &o, why) != 0) {
        fprintf(stderr, "parley-sim: %s\n", why);
        return 2;
    }
    if (o.help) {
        usage();
        return 0;
    }
    if (o.version) {
        printf("parley-sim %s\n", parley_version);
        return 0;
    }
    if (o.work) return work_run(&o);
    if (!skip_fits(&o)) return 2;
    return o.selftest ? selftest_run(&o) : runner_run(&o);
}
