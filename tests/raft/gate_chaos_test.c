/* tests/raft/gate_chaos_test.c -- random faults over the simulated group: nothing is ever lost,
 * doubled, or led twice. For more seeds: build/raft_chaos (jepsen/sim/raft_chaos_main.c). */
#include <criterion/criterion.h>

#include "jepsen/sim/raft_chaos.h"

TestSuite(gate_chaos, .timeout = 300);

static void expect_clean(struct chaos_options options, uint64_t first, uint64_t count)
{
    options.rules = GATE_RULES_ALL;
    for (uint64_t seed = first; seed < first + count; seed++) {
        struct chaos_result result;
        chaos_run(seed, &options, &result);
        cr_assert_str_empty(result.violation, "seed %llu: %s", (unsigned long long)seed,
                            result.violation);
        cr_expect_gt(result.counts.acked, 0);
    }
}

Test(gate_chaos, three_nodes_survive_crashes_cuts_and_slow_disks)
{
    expect_clean((struct chaos_options){.nodes = 3, .steps = 30}, 1, 4);
}

Test(gate_chaos, five_nodes_survive_crashes_cuts_and_slow_disks)
{
    expect_clean((struct chaos_options){.nodes = 5, .steps = 30}, 1, 2);
}

Test(gate_chaos, members_come_and_go_under_faults)
{
    expect_clean((struct chaos_options){.nodes = 5, .members = true, .steps = 30}, 90, 3);
}

/* The simulator is of use only if a seed gives the same run again. */
Test(gate_chaos, a_seed_gives_the_same_run_again)
{
    struct chaos_options options = {.nodes = 3, .steps = 20, .rules = GATE_RULES_ALL};
    struct chaos_result first, second;
    chaos_run(7, &options, &first);
    chaos_run(7, &options, &second);
    cr_expect_eq(first.hash, second.hash);
    cr_expect_eq(first.counts.acked, second.counts.acked);
}

/* ... and if it finds a bug when there is one: within 40 seeds, from one on that takes few. */
static void expect_seen_without(uint32_t rule, struct chaos_options options, uint64_t first)
{
    options.steps = 60;
    options.rules = GATE_RULES_ALL & ~rule;
    unsigned bad = 0;
    for (uint64_t seed = first; seed < first + 40 && bad == 0; seed++) {
        struct chaos_result result;
        chaos_run(seed, &options, &result);
        if (result.violation[0] != 0) bad++;
    }
    cr_expect_gt(bad, 0);
}

/* A leader counts what it never sent as replicated, and an applied entry is lost. */
Test(gate_chaos, it_sees_what_a_missing_rule_2_does)
{
    expect_seen_without(GATE_F2, (struct chaos_options){.nodes = 3}, 1);
}

/* A lost install blocks a follower for hours. */
Test(gate_chaos, it_sees_what_a_missing_rule_17_does)
{
    expect_seen_without(GATE_F17, (struct chaos_options){.nodes = 3}, 15);
}

/* Two leaders change the members at once, and their majorities do not meet. */
Test(gate_chaos, it_sees_what_a_missing_rule_14_does)
{
    expect_seen_without(GATE_F14, (struct chaos_options){.nodes = 5, .members = true}, 5);
}
