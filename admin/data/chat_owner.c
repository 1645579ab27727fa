/* admin/data/chat_owner.c -- parley chat owner. */
#include "admin/data/chat_owner.h"

#include <stdlib.h>

#include "admin/cli/audit.h"
#include "admin/cli/find_chat.h"
#include "admin/users/people.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/group_state.h"
#include "chatd/db/rank.h"

/* How many times to try the change. It is retried after a concurrent write or a leader change. */
enum { ATTEMPTS_MAX = 8 };

static void set_role(struct db_txn *txn, const struct item_view *member, enum role role)
{
    struct slice key = task_copy(txn->task, member->key);
    db_if_version(txn, key, member->version);
    db_put(txn, (struct txn_set){key, slice_str(role_name(role)), TXN_SET_KEEP});
}

static int transfer(struct task *task, struct slice chat, struct slice user)
{
    struct item_view successor;
    struct stream_head head;
    int err = db_head(task, chat, &head);
    if (err == 0) err = db_get(task, chat, KEY(CHAT_MEMBER, user), &successor);
    if (err != 0 || successor.version == 0) return err != 0 ? err : ERR_NOT_FOUND;

    struct db_txn *txn = db_txn(task, chat);
    struct db_scan *scan = scan_attributes(task, chat, CHAT_MEMBER);
    bool owned = false;
    for (struct item_view item; !owned && db_next_item(scan, &item);) {
        struct member_value member;
        owned = member_decode(item.value, &member) == 0 && member.role == ROLE_OWNER;
        if (owned && slice_equal(item.key, successor.key)) return 0;
        if (owned) set_role(txn, &item, ROLE_ADMIN);
    }
    if (scan->err != 0) return scan->err;
    /* If the group has no owner, another writer could set one concurrently. That would append an
     * event, so require that the last seq is unchanged. */
    if (!owned) db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = head.last});
    set_role(txn, &successor, ROLE_OWNER);
    group_append_event(
        txn, EVENT_OWNER, slice_str("operator"),
        task_format(task, "{\"user\":\"%.*s\"}", (int)user.len, (const char *)user.data));
    return db_commit(txn);
}

int chat_owner_set(struct task *task, struct slice chat, struct slice user)
{
    int err = ERR_UNKNOWN;
    for (unsigned i = 0; i < ATTEMPTS_MAX && err == ERR_UNKNOWN; i++)
        err = RETRY_CONFLICTS(task, transfer(task, chat, user));
    return err;
}

static int change_owner(struct cli *cli, const char *chat, const char *user, const char *name)
{
    struct task *task = cli->link->task;
    struct audit *audit;
    bool deactivated = false;
    int err = group_state_read(task, slice_str(chat), &(struct group_state){0});
    if (err == ERR_NO_STREAM) return cli_fail(EXIT_FAILED, "%s: no such channel", chat);
    if (err == 0) err = rank_is_deactivated(task, slice_str(user), &deactivated);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", chat, err_text(err));
    if (id_is_bot(slice_str(user)))
        return cli_fail(EXIT_FAILED, "%s is a bot: choose a person", name);
    if (deactivated)
        return cli_fail(EXIT_FAILED, "%s is deactivated: choose an active member", name);

    const char *how = task_format(task, "to %s", user).data;
    struct item_view item;
    struct member_value member;
    err = db_get(task, slice_str(chat), KEY(CHAT_MEMBER, slice_str(user)), &item);
    if (err == 0 && (member_decode(item.value, &member) != 0 || member.role != ROLE_OWNER)) {
        int rv = record_begin(cli, cli->link, "chat.owner", chat, how, &audit);
        if (rv != 0) return rv;
        err = chat_owner_set(task, slice_str(chat), slice_str(user));
        audit_close(audit, err);
    }
    if (err == ERR_NOT_FOUND)
        return cli_fail(EXIT_FAILED, "%s is not in %s: choose one of its members", name, chat);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", chat, err_text(err));
    return output_result(json_pack("{s:s, s:s}", "c", chat, "owner", user), "%s now owns %s\n",
                         name, chat);
}

static int run(struct cli *cli)
{
    const char *chat = cli->words[0];
    int rv = find_chat_check(chat, FIND_GROUP);
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv == 0) rv = find_chat(cli->link, chat, FIND_GROUP, &chat);
    if (rv == 0) rv = find_chat_channel(cli->link, chat, "it has no owner");
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[1], false, user);
    if (rv != 0) return rv;
    char *name = person_text(user);
    rv = change_owner(cli, chat, user->id, name);
    if (rv == 0 && user->guest)
        output_note("parley: %s is a guest, and can now remove members and delete the channel\n",
                    name);
    free(name);
    return rv;
}

const struct command COMMAND_CHAT_OWNER = {
    .name = "chat owner",
    .arguments = "CHANNEL USER",
    .summary = "Make a member the owner of a channel",
    .details =
        "The former owner becomes an admin of the channel, and the members are told. CHANNEL is a "
        "channel's id from `parley chat list`, or its exact title. " USER_ARGUMENT_HELP,
    .example = "parley chat owner sales anna@example.org",
    .shared = CLI_CLUSTER,
    .run = run,
};
