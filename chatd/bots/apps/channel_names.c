/* chatd/bots/apps/channel_names.c -- see channel_names.h. */
#include "chatd/bots/apps/channel_names.h"

#include "chatd/db/group_state.h"
#include "chatd/db/integrations.h"
#include "chatd/proto/secret.h"
#include "log/base/bytes.h"

enum { PAGE_GROUPS = 100, SEARCHED_GROUPS_MAX = 1000 };

/* An ambiguous name fails with ERR_EXISTS. Anyone can add the bot to another group with the same
 * name, so picking one of the groups could leak the bot's messages. For the same reason, a private
 * group does not inherit the name of an archived group that the bot had joined earlier. */
static int search_groups(struct task *task, struct slice id, struct slice wanted,
                         struct slice *chat)
{
    struct slice group;
    struct slice stream = db_name(task, USER_STREAM, id);
    struct db_scan *scan =
        db_scan(task, query_attributes(stream, slice_str(USER_GROUPS), PAGE_GROUPS));
    struct buf *found = task_buf(task);
    unsigned searched = 0;
    uint64_t first_archived = UINT64_MAX, private_match = 0; /* Versions in the bot's chat list. */
    const struct task_block *mark = task_mark(task);
    for (struct item_view item, name; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct listing listing;
        struct group_state state;
        if (!key_strip(item.key, USER_CHAT, &group)) break;
        if (listing_decode(item.value, &listing) != 0 || !listing.member) continue;
        if (++searched > SEARCHED_GROUPS_MAX) return ERR_TOO_BIG;
        int err = db_get(task, group, slice_str(CHAT_TITLE), &name);
        if (err == 0 && !slice_equal(group_title_normalized(task, name.value), wanted)) continue;
        if (err == 0) err = group_state_read(task, group, &state);
        if (err != 0 && err != ERR_NO_STREAM) return err;
        if (err == 0 && state.archived && item.version < first_archived)
            first_archived = item.version;
        if (err != 0 || state.archived) continue;
        if (found->len > 0) return ERR_EXISTS;
        buf_append(found, group);
        if (!state.rules.open) private_match = item.version;
    }
    if (first_archived < private_match) return ERR_EXISTS;
    *chat = buf_bytes(found);
    return scan->err == 0 && found->len == 0 ? ERR_NOT_FOUND : scan->err;
}

static struct slice normalized(struct task *task, struct slice name)
{
    (void)slice_after(name, "#", &name);
    return group_title_normalized(task, name);
}

static struct slice key_of(struct task *task, struct slice name)
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(normalized(task, name), hash);
    return db_name(task, USER_CHANNEL_NAME, slice_str(hash));
}

struct db_txn *channel_name_txn(struct task *task, struct slice bot, struct slice name,
                                struct slice chat)
{
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, bot));
    db_set(txn, key_of(task, name), chat);
    return txn;
}

static int read_binding(struct task *task, struct slice bot, struct slice name, struct slice *chat)
{
    struct item_view binding, member;
    int err = db_get(task, db_name(task, USER_STREAM, bot), key_of(task, name), &binding);
    if (err != 0 || binding.version == 0) return err != 0 ? err : ERR_NOT_FOUND;
    *chat = binding.value;
    err = db_get(task, *chat, db_name(task, CHAT_MEMBER, bot), &member);
    if (err != 0 || member.version == 0) return err != 0 ? err : ERR_PERM;
    struct group_state state;
    err = group_state_read(task, *chat, &state);
    return err == 0 && state.archived ? ERR_PERM : err;
}

int channel_name_resolve(struct task *task, struct slice bot, struct slice name, struct slice *chat)
{
    struct slice wanted = normalized(task, name);
    if (wanted.len == 0) return ERR_NOT_FOUND;
    int err = read_binding(task, bot, name, chat);
    if (err != ERR_NOT_FOUND) return err;
    err = search_groups(task, bot, wanted, chat);
    if (err != 0) return err;
    struct db_txn *txn = channel_name_txn(task, bot, name, *chat);
    db_if_absent(txn, key_of(task, name));
    err = db_commit(txn);
    return err == ERR_REJECTED ? read_binding(task, bot, name, chat) : err;
}
