/* chatd/calls/op_call.c -- call.join and call.leave: a device comes into a group's call, and goes.
 *
 * Who is in it stands in the group's stream (chatd/chat/meeting.h), so this is a change of the
 * chat like others: what was decided holds at the commit point, or is decided again. That the
 * device is there is claimed once it is in. */
#include "chatd/chat/meeting.h"
#include "chatd/groups/group_txn.h"
#include "chatd/live/attend.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

static void call_answer(const struct change *change, struct buf *ok)
{
    out_key_uint(ok, "ver", change->version);
}

/* What is asked for is so, as of the room. */
static enum verdict call_done(struct change *change, struct room *room,
                              const struct attendance *now)
{
    change->seq = now->seq;
    change->version = room->head.version;
    return CHANGE_DONE;
}

static const struct attendee *attendee_find(const struct attendance *attendance, struct slice user)
{
    for (unsigned i = 0; i < attendance->count; i++)
        if (slice_equal(attendee_user(&attendance->all[i]), user)) return &attendance->all[i];
    return NULL;
}

/* The session is there while a change is judged, and while it is written. */
static bool is_here(const struct change *change, const struct attendee *attendee)
{
    return attendee != NULL &&
           slice_equal(attendee_device(attendee), session_device(change->call.session));
}

static void call_write(struct change *change, struct room *room, struct parts *parts,
                       const struct attendance *next)
{
    struct meeting_step step;
    meeting_step(room, next, change_user(change), env_wall_ms(change->call.worker->env), &step);
    parts_check(parts, step.check);
    parts->sets[parts->sets_count++] = step.set;
    parts->value = step.value;
    if (step.record.kind == 0) return;
    parts->payloads[parts->records_count] = step.payload;
    parts->records[parts->records_count++] = step.record;
}

/* ---- call.join ---- */

static enum verdict join_judge(struct change *change, struct room *room, struct fault *fault)
{
    struct attendance now;
    struct slice user = change_user(change);
    if (!right_held(RIGHT_CALL_JOIN, room, user, fault)) return CHANGE_REFUSED;
    meeting_now(room, &now);
    if (is_here(change, attendee_find(&now, user))) return call_done(change, room, &now);
    change->seq = now.seq;
    if (attendance_add(&now, user, session_device(change->call.session), 0)) return CHANGE_GO;
    (void)fault_set(fault, FAULT_CROWDED, "%d people are in the call already", MEETING_MAX);
    return CHANGE_REFUSED;
}

/* Whoever begins a call has read it. */
static void join_write(struct change *change, struct room *room, struct parts *parts)
{
    struct attendance next;
    struct slice user = change_user(change);
    meeting_now(room, &next);
    CHECK(attendance_add(&next, user, session_device(change->call.session),
                         room_member_find(room, user)->value.joined));
    (void)parts_is(parts, room, user);
    call_write(change, room, parts, &next);
    if (parts->records_count > 0) parts_read(parts, user);
}

static void join_answer(const struct change *change, struct buf *ok)
{
    if (change->call.session != NULL) attend_begin(change->call.session, change_chat(change));
    call_answer(change, ok);
}

static void op_call_join(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind JOIN = {
        .judge = join_judge, .write = join_write, .answer = join_answer};
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    if (!args_failed(args) && !rate_call(session, &args->fault)) args->failed = true;
    change_begin(change_make(session, op, &JOIN, NULL, 0), args, chat);
}

/* ---- call.leave ---- */

/* Another device of the user may have taken this one's place. */
static enum verdict leave_judge(struct change *change, struct room *room, struct fault *fault)
{
    struct attendance now;
    if (!right_held(RIGHT_CALL_LEAVE, room, change_user(change), fault)) return CHANGE_REFUSED;
    meeting_now(room, &now);
    if (!is_here(change, attendee_find(&now, change_user(change))))
        return call_done(change, room, &now);
    change->seq = now.seq;
    return CHANGE_GO;
}

static void leave_write(struct change *change, struct room *room, struct parts *parts)
{
    struct attendance next;
    meeting_now(room, &next);
    attendance_remove(&next, change_user(change));
    call_write(change, room, parts, &next);
}

/* Should the cluster not hear of it now, the claim that ends tells it later. */
static void op_call_leave(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind LEAVE = {
        .judge = leave_judge, .write = leave_write, .answer = call_answer};
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    if (!args_failed(args)) attend_end(session, chat);
    change_begin(change_make(session, op, &LEAVE, NULL, 0), args, chat);
}

const struct op_row CALL_OPS[] = {
    {.name = "call.join",
     .start = op_call_join,
     .allow = ALLOW(MEMBER, ADMIN, NOBODY, "your role does not call here"),
     .flags = OP_SPEAKS | OP_WEBSOCKET,
     .does = "The device comes into a group's [call](#calls), which begins with the first one. Who "
             "is in it is told by `call` pushes. Asking again changes nothing: a client does after "
             "each `hello`. With another device of the same user the earlier one is out.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers =
         FIELDS(ALWAYS("ver", "int",
                       "the call's state, from that `ver` on, has the device in it, or it was "
                       "taken out since"),
                ALWAYS("seq", "seq", "the event with which the call began: each `offer` names it")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"ver\":57,\"seq\":41}"},

    {.name = "call.leave",
     .start = op_call_leave,
     .allow = ALLOW_GROUP_MEMBERS,
     .flags = OP_WEBSOCKET,
     .does = "The device leaves a group's call, which ends with the last one.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group")),
     .answers = FIELDS(ALWAYS("ver", "int", "the call's state, from that `ver` on, is without it"),
                       ALWAYS("seq", "seq", "the last event of the call; 0: there never was one")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"ver\":58,\"seq\":41}"},
    {0},
};
