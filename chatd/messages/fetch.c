/* chatd/messages/fetch.c -- see fetch.h. */
#include "chatd/messages/fetch.h"

#include "chatd/chat/edit_privacy.h"
#include "chatd/db/changes.h"

static bool fail(struct fault *fault, int err)
{
    *fault = fault_from_err(err);
    return false;
}

static bool refuse(const struct message_fetch *fetch, struct fault *fault, enum fault_kind kind,
                   const char *why)
{
    (void)fault_set(fault, kind, "%s %s", fetch->field, why);
    return false;
}

static int read_chat(struct task *task, const struct message_fetch *fetch,
                     struct store_query *query, struct slice *rows)
{
    query->stream = fetch->chat;
    int err = read_as_member(task, fetch->call, fetch->user, query);
    *rows = buf_bytes(&query->rows);
    return err == 0 && fetch->call->session == NULL ? ERR_CANCELED : err;
}

static int read_latest_edit(struct task *task, struct message_fetch *fetch, seq_t message)
{
    uint8_t pick[sizeof(seq_t)];
    struct slice rows;
    struct store_query query = query_latest_changes(task, fetch->chat, message);
    int err = read_chat(task, fetch, &query, &rows);
    seq_t edit = latest_change(&query, EVENT_EDIT);
    if (err != 0 || edit == 0) return err;

    put_u64(pick, edit);
    query = (struct store_query){.kind = STORE_PICKED,
                                 .picks = {pick, sizeof(pick)},
                                 .limit_count = 1,
                                 .limit_bytes = PAYLOAD_BYTES_MAX};
    err = read_chat(task, fetch, &query, &rows);
    (void)next_record(&rows, &fetch->edit);
    return err;
}

bool message_fetch(struct task *task, struct message_fetch *fetch, struct fault *fault)
{
    const struct record_view *message = &fetch->message;
    struct store_query query = {.kind = STORE_RECORDS,
                                .from = fetch->seq,
                                .to = fetch->seq,
                                .limit_count = 1,
                                .limit_bytes = PAYLOAD_BYTES_MAX};
    struct slice rows;
    struct room *room;
    int err = read_chat(task, fetch, &query, &rows);
    if (err != 0 && err != ERR_RESET) return fail(fault, err);
    if (fetch->seq > query.head.last)
        return refuse(fetch, fault, FAULT_FIELD, "must be the seq of a message");
    (void)next_record(&rows, &fetch->message);

    err = call_await_room(task, fetch->call, query.head.version, &room);
    if (err != 0) return fail(fault, err);
    fetch->chat_encrypted = room->about.roster.since != 0;
    bool other = fetch->any_kind && message->kind != EVENT_MSG && event_posted(message);
    if (fetch->seq < room_first_visible(room, fetch->user) ||
        (other && room_hides(room, fetch->user, message->kind, message->ref)))
        return refuse(fetch, fault, FAULT_NOCHAT, "refers to an event that you cannot read");
    if (message->seq == 0)
        return refuse(fetch, fault, FAULT_GONE, "refers to an event that is no longer retained");
    if (message->kind != EVENT_MSG && !other)
        return refuse(fetch, fault, FAULT_FIELD, "must be the seq of a message");

    /* A forward copies only the latest text anyway. */
    bool came_later = fetch->any_kind && viewer_came_later(viewer_of(room, fetch->user), message);
    if (came_later || (!other && !(message->flags & RECORD_ERASED)))
        err = read_latest_edit(task, fetch, other ? message->ref : fetch->seq);
    if (err != 0) return fail(fault, err);
    /* An erased edit means that the message was deleted between the two reads. */
    if ((message->flags | fetch->edit.flags) & RECORD_ERASED)
        return refuse(fetch, fault, FAULT_GONE, "refers to a deleted message");
    if (came_later && other && fetch->edit.seq != fetch->seq)
        return refuse(fetch, fault, FAULT_NOCHAT, "refers to an event that you cannot read");
    if (other) fetch->edit = (struct record_view){0};
    if (came_later && fetch->edit.seq != 0)
        message_replace_body(&fetch->message, &fetch->edit, task_buf(task));
    return true;
}
