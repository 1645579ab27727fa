/* tests/jepsen/schedule_test.c -- schedules of faults: from a seed, to text and back. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "jepsen/rig/fault.h"

enum { ALL = RIG_CAN_LINKS | RIG_CAN_POWER | RIG_CAN_FRONTS | RIG_CAN_MAJORITY };

static char why[RIG_WHY_BYTES];

static uint32_t all_kinds(void)
{
    uint32_t chosen = 0;
    cr_assert_eq(fault_choose("all", ALL, &chosen, why), 0);
    cr_assert_str_eq(why, "");
    return chosen;
}

static char *drawn_text(uint64_t seed, uint32_t ms)
{
    struct schedule schedule;
    struct buf text = {0};
    schedule_draw(seed, all_kinds(), ms, &schedule);
    schedule_write(&schedule, &text);
    schedule_free(&schedule);
    char *copy = mem_string(buf_bytes(&text));
    buf_free(&text);
    return copy;
}

Test(schedule, the_same_seed_gives_the_same_schedule_and_another_another)
{
    char *first = drawn_text(7, 600000), *again = drawn_text(7, 600000),
         *other = drawn_text(8, 600000);
    cr_expect_str_eq(first, again);
    cr_expect_str_neq(first, other);
    free(first);
    free(again);
    free(other);
}

Test(schedule, what_was_written_is_read_as_it_was)
{
    struct schedule schedule;
    struct buf again = {0};
    char *text = drawn_text(9, 600000);
    cr_assert_eq(schedule_read(slice_str(text), &schedule, why), 0, "%s", why);
    cr_expect_gt(schedule.count, 50);
    schedule_write(&schedule, &again);
    cr_expect(slice_equal(slice_str(text), buf_bytes(&again)));
    schedule_free(&schedule);
    buf_free(&again);
    free(text);
}

/* Each line is wrong in another way; why names its number. */
Test(schedule, a_line_that_is_wrong_is_named)
{
    static const char *const lines[] = {
        "{:at 1, :for 2, :fault :rain, :how :one, :seed 3}",
        "{:at 1, :for 2, :fault :kill, :how :on, :seed 3}",
        "{:at 1, :for 2, :fault :kill, :how :one}",
        "{:at x, :for 2, :fault :kill, :how :one, :seed 3}",
        "kill",
    };
    for (size_t i = 0; i < ARRAY_COUNT(lines); i++) {
        struct schedule schedule;
        struct buf text = {0};
        buf_put(&text, "; fine\n\n", 8);
        buf_put(&text, lines[i], strlen(lines[i]));
        cr_expect_eq(schedule_read(buf_bytes(&text), &schedule, why), ERR_INVAL, "%s", lines[i]);
        cr_expect_eq(strncmp(why, "line 3: ", 8), 0, "%s", why);
        buf_free(&text);
    }
}

/* In a run of some minutes each kind comes, no two faults of a family overlap by plan, and all end
 * in time. */
Test(schedule, every_kind_comes_and_families_do_not_overlap)
{
    for (uint64_t seed = 0; seed < 50; seed++) {
        struct schedule schedule;
        uint32_t free_ms[FAULT_FAMILIES] = {0}, seen = 0, ms = 300000;
        size_t count;
        const struct fault_kind *kinds = fault_kinds(&count);
        schedule_draw(seed, all_kinds(), ms, &schedule);
        for (size_t i = 0; i < schedule.count; i++) {
            const struct blow *fault = &schedule.faults[i];
            uint32_t *free_at = &free_ms[fault->kind->family];
            cr_assert(fault->at_ms >= *free_at && fault->at_ms + fault->for_ms <= ms);
            *free_at = fault->at_ms + fault->for_ms;
            seen |= 1u << (fault->kind - kinds);
        }
        cr_expect_eq(seen, all_kinds());
        schedule_free(&schedule);
    }
}

Test(schedule, the_seed_of_harness_test_draws_every_kind)
{
    struct schedule schedule;
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    uint32_t seen = 0;
    schedule_draw(HARNESS_SEED, all_kinds(), HARNESS_MINUTES * 60000, &schedule);
    for (size_t i = 0; i < schedule.count; i++)
        seen |= 1u << (schedule.faults[i].kind - kinds);
    cr_expect_eq(seen, all_kinds(), "missing kinds: %#x", all_kinds() & ~seen);
    schedule_free(&schedule);
}

/* Whatever was not synced is missed then, by all nodes at once. */
Test(schedule, the_power_of_all_nodes_goes_in_the_end)
{
    struct schedule schedule;
    schedule_draw(3, all_kinds(), 60000, &schedule);
    cr_assert_gt(schedule.count, 5);
    const struct blow *last = &schedule.faults[schedule.count - 1];
    cr_expect_str_eq(last->kind->name, "power");
    cr_expect_str_eq(last->how, "all");
    schedule_free(&schedule);
}

/* Whatever takes a disk is of one family, so that it never meets another of its kind: a majority
 * keeps its disks. */
Test(schedule, what_takes_a_disk_is_of_one_family)
{
    static const char *const names[] = {"power", "eio", "replace", "corrupt", "full"};
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    unsigned found = 0;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < ARRAY_COUNT(names); k++)
            found += strcmp(kinds[i].name, names[k]) == 0 && kinds[i].family == FAULT_PROCS;
    cr_expect_eq(found, ARRAY_COUNT(names));
}

Test(schedule, a_fault_that_cannot_be_here_is_left_out_of_all_and_refused_by_name)
{
    uint32_t chosen = 0, all = all_kinds();
    cr_assert_eq(fault_choose("all", 0, &chosen, why), 0);
    cr_expect(chosen != 0 && chosen != all);
    cr_expect_not_null(strstr(why, "front needs front-ends"));
    cr_expect_eq(fault_choose("kill,front", 0, &chosen, why), ERR_INVAL);
    cr_expect_str_eq(why, "front needs front-ends");
    cr_expect_eq(fault_choose("kill,rain", ALL, &chosen, why), ERR_INVAL);
    cr_expect_not_null(strstr(why, "unknown fault rain; choose from all, kill"));
}
