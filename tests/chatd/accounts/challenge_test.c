/* tests/chatd/accounts/challenge_test.c -- a passkey challenge is valid for five minutes.
 *
 * Method: run tasks against a simulated cluster in virtual time, seeded by GRID_SEED. */
#include "chatd/accounts/challenge.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#include "jepsen/sim/grid.h"

enum { SECOND_US = 1000000 };

static struct grid grid;
static struct scheduler scheduler;
static void set_up(void)
{
    const char *seed = getenv("GRID_SEED");
    grid_set_up(&grid, seed == NULL ? 7 : strtoull(seed, NULL, 10), 1, 1024 * 1024);
    scheduler = (struct scheduler){.env = grid.env, .client = grid.client, .stacks_max = 4};
}
static void tear_down(void)
{
    scheduler_close(&scheduler);
    grid_tear_down(&grid);
}
TestSuite(challenge, .init = set_up, .fini = tear_down, .timeout = 120);

static unsigned open_count; /* Pending requests. */

static void create(struct task *task, void *text)
{
    cr_expect_eq(challenge_create(task, text), 0);
    open_count--;
}

/* Verify the challenge in `text`, and clear `text` if the challenge is invalid. */
static void verify(struct task *task, void *text)
{
    uint8_t id[CHALLENGE_ID_BYTES];
    int err = challenge_verify(task, text, id);
    cr_expect(err == 0 || err == ERR_NOT_FOUND, "%s", err_name(err));
    if (err != 0) *(char *)text = '\0';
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
    char copy[CHALLENGE_BYTES + 1];
    memcpy(copy, text, strlen(text) + 1);
    open_count = 1;
    task_start(task_create(&scheduler), verify, copy);
    await_all();
    return copy[0] != '\0';
}

/* The first challenges are requested concurrently, so they race to create the secret. */
Test(challenge, is_valid_for_five_minutes_and_cannot_be_altered)
{
    char made[4][CHALLENGE_BYTES + 1];
    for (unsigned i = 0; i < ARRAY_COUNT(made); i++) {
        open_count++;
        task_start(task_create(&scheduler), create, made[i]);
    }
    await_all();
    for (unsigned i = 0; i < ARRAY_COUNT(made); i++) {
        cr_expect(is_good(made[i]));
        cr_expect_neq(strcmp(made[i], made[(i + 1) % ARRAY_COUNT(made)]), 0);
    }
    char other[CHALLENGE_BYTES + 1];
    for (unsigned at = 0; at < CHALLENGE_BYTES; at++) {
        memcpy(other, made[0], sizeof(other));
        other[at] = other[at] == 'A' ? 'B' : 'A';
        cr_expect_not(is_good(other), "%s", other);
    }
    cr_expect_not(is_good("A"));
    world_run_for(grid.world, (uint64_t)(CHALLENGE_MS - 10000) * 1000);
    cr_expect(is_good(made[0]));
    world_run_for(grid.world, 10 * SECOND_US);
    cr_expect_not(is_good(made[0]));
}
