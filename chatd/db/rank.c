/* chatd/db/rank.c -- see rank.h. */
#include "chatd/db/rank.h"

/* Set *hold to whether all the checks pass on the user's stream. It is false for a user who has
 * never logged in, and so has no stream. */
static int checks_hold(struct task *task, struct slice user, const struct txn_check checks[],
                       unsigned count, bool *hold)
{
    char stream[USER_STREAM_BYTES];
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = user_stream(stream, user),
                                .checks = checks,
                                .checks_count = count};
    int err = db_query(task, &query);
    *hold = err == 0;
    return err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err;
}

int rank_is_admin(struct task *task, struct slice user, bool *admin)
{
    const struct txn_check checks[] = {
        {.kind = TXN_IF_EQUALS, .key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    return checks_hold(task, user, checks, ARRAY_COUNT(checks), admin);
}

int rank_is_deactivated(struct task *task, struct slice user, bool *deactivated)
{
    const struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str(USER_OFF)};
    return checks_hold(task, user, &check, 1, deactivated);
}
