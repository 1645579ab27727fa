/* chatd/groups/op_encrypt.c -- chat.encrypt: turning on end-to-end encryption in a chat.
 *
 * The chat is first added to every member's list of encrypted chats (encrypted_enroll). The
 * transaction then requires that the chat has no new event. This proves that nobody has joined in
 * the meantime. */
#include "chatd/db/hold.h"
#include "chatd/db/roster.h"
#include "chatd/groups/encrypted.h"
#include "chatd/groups/group_txn.h"
#include "chatd/live/block.h"
#include "chatd/live/direct.h"
#include "chatd/live/visibility.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"

struct encryption {
    bool allowed; /* The organization allows encryption. */
    struct item_view hold;
    struct enrollment enrollment;
};

static int refuse_off(struct rpc *rpc)
{
    return rpc_fail(rpc, FAULT_DENIED,
                    "end-to-end encryption is turned off: ask an administrator to allow it");
}

/* A legal hold would get only ciphertext. Members are not told about holds. */
static int refuse_held(struct rpc *rpc)
{
    return rpc_fail(rpc, FAULT_DENIED, "end-to-end encryption is not available in this chat");
}

static int refuse_unreachable(struct rpc *rpc)
{
    return rpc_fail(rpc, FAULT_DENIED, "you cannot send messages to this user");
}

/* ---- callbacks for change_run ---- */

static int check_encrypt(struct rpc *rpc, struct change *change, struct room *room)
{
    struct encryption *encryption = change->arg;
    struct enrollment *enrollment = &encryption->enrollment;
    if (room->about.roster.since != 0) {
        change->seq = room->about.roster.since;
        return CHANGE_NOT_NEEDED;
    }
    if (!encryption->allowed) return refuse_off(rpc);
    if (room->about.rules.open)
        return rpc_fail(rpc, FAULT_DENIED,
                        "an open group cannot be encrypted: make it private first");
    if (encryption->hold.version != 0 && !slice_is(encryption->hold.value, HOLD_OF_ENCRYPTED))
        return refuse_held(rpc);
    int err = encrypted_check_size(rpc, room->members_count);
    if (err != 0) return err;

    struct slice users[ENCRYPTED_MEMBERS_MAX];
    size_t count = 0;
    for (const struct room_member *at = room->members.first; at != NULL; at = at->next)
        if (at->member && (enrollment->version == 0 || at->value.joined > enrollment->seq))
            users[count++] = task_copy(rpc->task, (struct slice){at->user, at->user_len});
    if (count == 0) return CHANGE_COMMIT;
    err = encrypted_enroll(rpc, enrollment, room, users, count);
    if (err == CHANGE_RECHECK) err = encryption_record_use(rpc->task);
    return err != 0 ? err : CHANGE_RECHECK;
}

enum { BLOCK_CONDITION, HOLD_CONDITION }; /* The indexes of the transaction's first checks. */

static void write_encrypt(const struct change *change, struct room *room, struct db_txn *txn)
{
    const struct encryption *encryption = change->arg;
    db_check(txn, BLOCK_CHECK);
    db_if_version(txn, slice_str(KEEP_HOLD), encryption->hold.version);
    db_check(txn, (struct txn_check){.kind = TXN_IF_LAST, .number = room->head.last});
    db_put(txn, (struct txn_set){.key = slice_str(CHAT_ROSTER), .flags = TXN_SET_STAMP});
    group_event(txn, change, EVENT_ENCRYPT, group_event_body(txn));
}

static int encrypt_rejected(struct rpc *rpc, const struct change *change,
                            const struct outcome *outcome)
{
    (void)change;
    if (outcome->failed == HOLD_CONDITION) return refuse_held(rpc);
    return outcome->failed == BLOCK_CONDITION ? refuse_unreachable(rpc) : 0;
}

/* ---- creating a direct chat before encrypting it ---- */

struct direct_wait {
    struct direct_waiter waiter;
    struct task *task;
};

static void direct_ready(struct direct_waiter *waiter, int err)
{
    task_wake(CONTAINER_OF(waiter, struct direct_wait, waiter)->task, err);
}

/* Create the direct chat if needed. The checks come first, so that a refusal leaves no empty chat
 * behind, and reveals nothing about users hidden from the caller. */
static int create_direct(struct rpc *rpc, struct slice chat, bool allowed)
{
    struct slice users[2];
    struct roster roster;
    CHECK(chat_parse(chat, &users[0], &users[1]) == CHAT_DIRECT);
    if (!slice_in(rpc->user, users, 2)) return ERR_NO_STREAM;
    bool visible = visibility_unrestricted(rpc_session(rpc));
    int err = roster_read(rpc->task, chat, &roster);
    if (err != 0 || roster.since != 0) return err;
    if (!allowed) return refuse_off(rpc);

    const struct slice *other = &users[slice_equal(users[0], rpc->user)];
    if (!visible)
        err = visibility_check(rpc->task, rpc->worker, rpc->user, other, 1, VISIBLE_NOW, &visible);
    if (err == 0 && !visible) return refuse_unreachable(rpc);
    if (err == 0)
        err = encrypted_check_identities(rpc, users, slice_equal(users[0], users[1]) ? 1 : 2);
    if (err == 0 && rpc_session(rpc) == NULL) return ERR_CANCELED;
    struct direct_wait wait = {{.ready = direct_ready}, rpc->task};
    if (err != 0 || direct_ensure(rpc_session(rpc), chat, &wait.waiter)) return err;
    err = task_wait(rpc->task);
    return err == ERR_PERM ? refuse_unreachable(rpc) : err;
}

static int op_chat_encrypt(struct rpc *rpc)
{
    static const struct change_kind ENCRYPT = {
        .check = check_encrypt, .write = write_encrypt, .rejected = encrypt_rejected};
    struct slice chat = arg_text(rpc->args, "c");
    struct encryption encryption = {0};
    int err = encryption_allowed(rpc->task, &encryption.allowed);
    if (err == 0) err = db_get(rpc->task, chat, slice_str(KEEP_HOLD), &encryption.hold);
    if (err == 0 && rpc_session(rpc) != NULL && chat_parse(chat, NULL, NULL) == CHAT_DIRECT)
        err = create_direct(rpc, chat, encryption.allowed);
    if (err != 0) return err;
    return rpc_session(rpc) == NULL ? ERR_CANCELED
                                    : change_run(rpc, &ENCRYPT, NULL, 0, &encryption);
}

const struct op_row ENCRYPT_OPS[] = {
    {.name = "chat.encrypt",
     .run = op_chat_encrypt,
     .allow = ALLOW(ADMIN, ADMIN, MEMBER, "only the owner and admins can turn on encryption"),
     .flags = OP_SPEAKS,
     .does = "Turns on [end-to-end encryption](ENCRYPTION.md) in a chat, forever. Either user of a "
             "direct chat may do this, and it creates the chat if necessary. So may any member of "
             "a group direct message, and the owner and "
             "admins of a group that is not open and has at most 256 members. If a member has not "
             "set up encryption, the request fails with 409 `NOKEYS`.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the chat's `encrypt` event")),
     .example = "{\"c\":\"d/frank/grace\"}",
     .answer = "{\"seq\":1}"},
    {0},
};
