/* chatd/calls/op_call.c -- call.join and call.leave: a device joins or leaves a group's call.
 *
 * The participants are stored in the group's stream (chatd/chat/meeting.h), so both operations are
 * ordinary group changes (chatd/groups/change.h). The change's `arg` is the call's new state. */
#include "chatd/chat/meeting.h"
#include "chatd/groups/group_txn.h"
#include "chatd/live/participant.h"

/* Load the current call into `change`, and return whether the requesting device is a participant.
 * The device id must match too, because the user may have rejoined from another device. */
static bool load_call(struct rpc *rpc, struct change *change, struct room *room)
{
    struct attendance *call = change->arg;
    meeting_participants(room, call);
    change->seq = call->seq;
    change->version = room->head.version;
    for (unsigned i = 0; i < call->count; i++)
        if (slice_equal(attendee_user(&call->all[i]), rpc->user))
            return slice_equal(attendee_device(&call->all[i]), rpc->device);
    return false;
}

static void write_call(const struct change *change, struct room *room, struct db_txn *txn)
{
    struct meeting_step step;
    meeting_step(room, change->arg, change->user, env_wall_ms(txn->task->env), &step);
    *task_buf(txn->task) = step.value;
    *task_buf(txn->task) = step.payload;
    db_check(txn, step.check);
    db_put(txn, step.set);
    if (step.record.kind != 0) db_append(txn, step.record);
}

/* ---- call.join ---- */

static int check_join(struct rpc *rpc, struct change *change, struct room *room)
{
    if (load_call(rpc, change, room)) return CHANGE_NOT_NEEDED;
    seq_t joined = room_member_find(room, rpc->user)->value.joined;
    if (attendance_add(change->arg, rpc->user, rpc->device, joined)) return CHANGE_COMMIT;
    return rpc_fail(rpc, FAULT_CROWDED, "this call is full (%d participants)", MEETING_MAX);
}

static void write_join_and_read(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    write_call(change, room, txn);
    if (txn->txn.records_count > 0) group_mark_read(txn, change->user);
}

/* The event that starts a call counts as read only if its author has nothing else unread. */
static void write_join(const struct change *change, struct room *room, struct db_txn *txn)
{
    group_if_same_role(txn, room, change->user);
    write_call(change, room, txn);
    if (txn->txn.records_count > 0)
        db_advance(txn,
                   (struct txn_advance){.key = db_name(txn->task, CHAT_READ, change->user),
                                        .flags = TXN_ADVANCE_WRITTEN | TXN_ADVANCE_IF_CURRENT});
}

static int op_call_join(struct rpc *rpc)
{
    static const struct change_kind JOIN = {
        .answers_version = true, .check = check_join, .write = write_join};
    static const struct change_kind JOIN_AND_READ = {
        .answers_version = true, .check = check_join, .write = write_join_and_read};
    bool reads = arg_given(rpc->args, "keep_unread") && !arg_flag(rpc->args, "keep_unread");
    const struct change_kind *kind = reads ? &JOIN_AND_READ : &JOIN;
    struct fault fault = {0};
    if (!rate_call(rpc_session(rpc), &fault)) return rpc_refuse(rpc, fault);
    int err = change_run(rpc, kind, NULL, 0, &(struct attendance){0});
    struct session *session = rpc_session(rpc);
    if (err == 0 && session != NULL) participant_begin(session, arg_text(rpc->args, "c"));
    return err;
}

/* ---- call.leave ---- */

static int check_leave(struct rpc *rpc, struct change *change, struct room *room)
{
    if (!load_call(rpc, change, room)) return CHANGE_NOT_NEEDED;
    attendance_remove(change->arg, rpc->user);
    return CHANGE_COMMIT;
}

static int op_call_leave(struct rpc *rpc)
{
    static const struct change_kind LEAVE = {
        .answers_version = true, .check = check_leave, .write = write_call};
    /* Stop reporting the device as connected first, so that it is evicted from the call even if the
     * change below fails. */
    participant_end(rpc_session(rpc), arg_text(rpc->args, "c"));
    return change_run(rpc, &LEAVE, NULL, 0, &(struct attendance){0});
}

const struct op_row CALL_OPS[] = {
    {.name = "call.join",
     .run = op_call_join,
     .allow =
         ALLOW(MEMBER, ADMIN, NOBODY, "your role does not allow you to join calls in this chat"),
     .flags = OP_SPEAKS | OP_WEBSOCKET,
     .does = "Joins a group's [call](PROTOCOL.md#calls) with this device. The first device to join "
             "starts the call. The server reports the participants in `call` pushes. The request "
             "is safe to repeat, and a client should repeat it after each `hello`. If the user is "
             "already in the call on another device, this device replaces the other one.",
     .fields = FIELDS(
         GROUP_FIELD,
         OPTIONAL("keep_unread", BOOL, "`false`: starting the call marks the whole chat as read")),
     .answers = FIELDS(
         ALWAYS(
             "ver", "int",
             "a version number of the call's state at which this device is a participant. "
             "If a later version does not list the device, the device was removed from the call"),
         ALWAYS("seq", "seq",
                "the event that started the call; pass it as `re` in each `offer` note")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"ver\":57,\"seq\":41}"},

    {.name = "call.leave",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_call_leave,
     .allow = ALLOW_GROUP_MEMBERS,
     .flags = OP_WEBSOCKET,
     .does = "Leaves a group's call. The call ends when the last device leaves.",
     .fields = FIELDS(GROUP_FIELD),
     .answers =
         FIELDS(ALWAYS("ver", "int",
                       "a version number of the call's state; from this version on, this device is "
                       "no longer listed as a participant"),
                ALWAYS("seq", "seq", "the call's last event, or 0 if there never was a call")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"ver\":58,\"seq\":41}"},
    {0},
};
