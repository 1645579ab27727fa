/* chatd/db/preview.c -- see preview.h. */
#include "chatd/db/preview.h"

int preview_user_allowed(struct task *task, struct slice user, bool *allowed)
{
    struct item_view guest, people;
    *allowed = false;
    if (id_is_bot(user)) return 0;
    int err = db_get(task, db_name(task, USER_STREAM, user), slice_str(USER_GUEST), &guest);
    if (err == 0) err = db_get(task, slice_str(ORG_STREAM), slice_str(ORG_PEOPLE), &people);
    *allowed =
        err == 0 && guest.version == 0 && !slice_equal(people.value, slice_str(PEOPLE_SHARED));
    return err;
}

void preview_require(struct task *task, struct slice user, struct store_query *query)
{
    const struct txn_check checks[] = {
        {.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_PREVIEW)},
        {.kind = TXN_IF_ABSENT, .key = db_name(task, CHAT_BAN, user)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(CHAT_ROSTER)}};
    query->checks = memcpy(task_alloc(task, sizeof(checks)), checks, sizeof(checks));
    query->checks_count = ARRAY_COUNT(checks);
}

int preview_allowed(struct task *task, struct slice user, struct slice chat, bool *allowed)
{
    struct store_query query = {.kind = STORE_HEAD, .stream = chat};
    *allowed = false;
    preview_require(task, user, &query);
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err;
    return preview_user_allowed(task, user, allowed);
}
