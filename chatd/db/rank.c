/* chatd/db/rank.c -- see rank.h. */
#include "chatd/db/rank.h"

#include "chatd/db/user_codec.h"

/* Of a user who was never here there is no stream. */
static void ask_done(struct client_query *query, int err)
{
    struct rank_ask *ask = CONTAINER_OF(query, struct rank_ask, query);
    bool not = err == ERR_REJECTED || err == ERR_NO_STREAM;
    ask->told(ask, not ? 0 : err, err == 0);
}

/* Whether the checks hold in the user's stream. */
static void ask_whether(struct rank_ask *ask, struct client *client, struct slice user,
                        unsigned checks_count, uint32_t deadline_ms)
{
    ask->query = (struct client_query){.query = {.kind = STORE_HEAD,
                                                 .stream = user_stream(ask->stream, user),
                                                 .checks = ask->checks,
                                                 .checks_count = checks_count},
                                       .deadline_ms = deadline_ms,
                                       .done = ask_done};
    client_query(client, &ask->query);
}

void rank_ask(struct rank_ask *ask, struct client *client, struct slice user, uint32_t deadline_ms)
{
    ask->checks[0] = (struct txn_check){
        .kind = TXN_IF_EQUALS, .key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)};
    ask->checks[1] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    ask_whether(ask, client, user, 2, deadline_ms);
}

void rank_ask_off(struct rank_ask *ask, struct client *client, struct slice user)
{
    ask->checks[0] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = slice_str(USER_OFF)};
    ask_whether(ask, client, user, 1, 0);
}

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
