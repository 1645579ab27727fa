/* tests/chatd/accounts/challenge_test.c -- a challenge is good for five minutes, whoever made it.
 *
 * Method: two clients of a simulated cluster, in virtual time, from a seed (GRID_SEED). */
#include "chatd/accounts/challenge.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#include "jepsen/sim/grid.h"

enum { SECOND_US = 1000000 };

static struct grid grid;
static void set_up(void)
{
    const char *seed = getenv("GRID_SEED");
    grid_set_up(&grid, seed == NULL ? 7 : strtoull(seed, NULL, 10), 1, 1024 * 1024);
}
static void tear_down(void)
{
    grid_tear_down(&grid);
}
TestSuite(challenge, .init = set_up, .fini = tear_down, .timeout = 120);

static unsigned open_count; /* Questions without an answer. */

static void ended(struct challenge *challenge, int err)
{
    cr_expect(err == 0 || err == ERR_NOT_FOUND, "%s", err_name(err));
    if (err != 0) challenge->text[0] = '\0';
    open_count--;
}

static bool all_ended(void *arg)
{
    return *(unsigned *)arg == 0;
}

static void await_all(void)
{
    cr_assert(world_run_until(grid.world, all_ended, &open_count, 60 * SECOND_US));
}

static bool is_good(const char *text)
{
    struct challenge challenge = {.done = ended};
    open_count = 1;
    challenge_check(&challenge, grid.client, grid.env, slice_str(text));
    await_all();
    return challenge.text[0] != '\0';
}

/* The first ones are asked for at once: of their secrets one counts. */
Test(challenge, one_is_good_for_five_minutes_and_nothing_else_is)
{
    struct challenge made[4];
    for (unsigned i = 0; i < ARRAY_COUNT(made); i++) {
        made[i] = (struct challenge){.done = ended};
        open_count++;
        challenge_make(&made[i], grid.client, grid.env);
    }
    await_all();
    for (unsigned i = 0; i < ARRAY_COUNT(made); i++) {
        cr_expect(is_good(made[i].text));
        cr_expect_neq(strcmp(made[i].text, made[(i + 1) % ARRAY_COUNT(made)].text), 0);
    }
    char other[CHALLENGE_BYTES + 1];
    for (unsigned at = 0; at < CHALLENGE_BYTES; at++) {
        memcpy(other, made[0].text, sizeof(other));
        other[at] = other[at] == 'A' ? 'B' : 'A';
        cr_expect_not(is_good(other), "%s", other);
    }
    cr_expect_not(is_good("A"));
    world_run_for(grid.world, (uint64_t)(CHALLENGE_MS - 10000) * 1000);
    cr_expect(is_good(made[0].text));
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_not(is_good(made[0].text));
}
