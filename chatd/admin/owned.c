/* chatd/admin/owned.c -- see owned.h. */
#include "chatd/admin/owned.h"

#include "chatd/db/chat_codec.h"
#include "chatd/db/group_state.h"
#include "log/base/bytes.h"

enum { GROUPS_MAX = 2000 }; /* The most groups to examine, since each takes one read. */

static int add_if_channel(struct task *task, struct slice chat, struct owned *out)
{
    struct group_state state;
    int err = group_state_read(task, chat, &state);
    /* Skip an imported group that has no settings. It is a group direct message from the importer
     * of Parley 0.3. */
    struct item_view imported = {0};
    if (err == 0 && state.settings.len == 0)
        err = db_get(task, chat, slice_str(CHAT_IMPORT), &imported);
    if (err != 0 || state.archived || imported.version != 0) return err == ERR_NO_STREAM ? 0 : err;
    out->chats[out->count] = chat;
    out->titles[out->count++] = state.title;
    return 0;
}

int owned_find(struct task *task, struct slice user, struct owned *out)
{
    const struct txn_check checks[] = {{.kind = TXN_IF_EQUALS,
                                        .key = db_name(task, CHAT_MEMBER, user),
                                        .value = slice_str(role_name(ROLE_OWNER))},
                                       {.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_TITLE)}};
    struct store_query list =
        query_attributes(db_name(task, USER_STREAM, user), slice_str(USER_GROUPS), GROUPS_MAX);
    int err = db_query(task, &list);
    *out = (struct owned){.more = list.more};
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;

    struct slice rows = buf_bytes(&list.rows);
    for (struct item_view item; err == 0 && out->count < OWNED_MAX && next_item(&rows, &item);) {
        struct listing listing;
        struct store_query query = {.kind = STORE_HEAD,
                                    .stream = slice_from(item.key, strlen(USER_CHAT)),
                                    .checks = checks,
                                    .checks_count = ARRAY_COUNT(checks)};
        if (listing_decode(item.value, &listing) != 0 || !listing.member) continue;
        err = db_query(task, &query);
        if (err == 0) err = add_if_channel(task, query.stream, out);
        if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = 0;
    }
    out->more |= rows.len > 0;
    return err;
}
