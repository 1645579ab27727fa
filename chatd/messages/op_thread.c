/* chatd/messages/op_thread.c -- chat.thread follows or unfollows a thread, and thread.mark marks it
 * as read.
 *
 * Both read the thread's root first, to verify that the root exists and that the user is a member
 * of the chat. A root from before the user joined is accepted, because the user can still reply to
 * it. */
#include "chatd/messages/read_privacy.h"
#include "chatd/messages/thread_lists.h"
#include "chatd/rpc/rpc.h"

/* Read the thread's root. If the root is in cold history, look for replies first, and set
 * *has_replies. A reply proves that the root is valid, so the slow read is then skipped. */
static int read_root(struct rpc *rpc, struct store_query *query, bool *has_replies)
{
    struct store_query list = {
        .kind = STORE_LISTED, .stream = query->stream, .to = query->from, .limit_count = 1};
    query->hot_only = true;
    int err = rpc_read_chat(rpc, query);
    query->hot_only = false;
    if (err != ERR_COLD) return err;
    err = rpc_read_chat(rpc, &list);
    *has_replies = list.rows_count > 0;
    return err != 0 || *has_replies ? err : rpc_read_chat(rpc, query);
}

/* Validate the requested thread. An expired root is accepted, because its replies outlive it. */
static int find_thread(struct rpc *rpc, struct thread_id *thread, seq_t *head)
{
    *thread = (struct thread_id){arg_text(rpc->args, "c"), (seq_t)arg_number(rpc->args, "th")};
    struct store_query query = {
        .kind = STORE_RECORDS, .stream = thread->chat, .from = thread->root, .limit_count = 1};
    struct room *room;
    bool has_replies = false;
    int err = rpc_enter_chat(rpc, thread->chat);
    if (err == 0) err = read_root(rpc, &query, &has_replies);
    if (err == 0 || err == ERR_RESET) err = rpc_await_room(rpc, query.head.version, &room);
    *head = query.head.last;
    if (err != 0 || has_replies || thread->root < query.head.first) return err;
    struct slice rows = buf_bytes(&query.rows);
    struct record_view root;
    if (next_record(&rows, &root) && root.seq == thread->root && root.kind == EVENT_MSG &&
        (root.flags & RECORD_LISTED) == 0)
        return 0;
    return rpc_bad_field(rpc, "th", "must be the seq of a message that is not itself in a thread");
}

static int mark_read(struct rpc *rpc, struct thread_id thread, seq_t read)
{
    const struct thread_mark mark = {.chat = thread.chat,
                                     .user = rpc->user,
                                     .thread = thread.root,
                                     .read = read,
                                     .done = task_wake,
                                     .arg = rpc->task};
    int err = read_privacy_sync(rpc);
    if (err != 0) return err;
    thread_reads_raise(&rpc->worker->rooms.thread_writers, rpc->task->client, &mark);
    err = task_wait(rpc->task);
    return err == ERR_REJECTED ? ERR_NO_STREAM : err; /* The user is no longer a member. */
}

static int set_following(struct rpc *rpc, struct thread_id thread, bool follow, seq_t head)
{
    int err = follow ? 0 : read_privacy_sync(rpc);
    if (err != 0) return err;
    return thread_follow(rpc->task, rpc->worker,
                         (struct follow_change){thread, rpc->user, follow, head});
}

/* Add the user's read position in the thread to the response. The cached chat state is up to date,
 * because find_thread has waited for it. */
static void write_position(struct rpc *rpc, seq_t root)
{
    struct room *room = rpc_room(rpc);
    const struct room_member *member = room == NULL ? NULL : room_member_find(room, rpc->user);
    if (member == NULL) return;
    const struct thread_reads reads = room_thread_reads(room, member);
    out_key_uint(rpc->reply, "read", thread_reads_of(&reads, root));
}

static int op_chat_thread(struct rpc *rpc)
{
    struct thread_id thread;
    seq_t head;
    bool follow = arg_flag(rpc->args, "follow");
    int err = find_thread(rpc, &thread, &head);
    if (err != 0) return err;
    if (!arg_given(rpc->args, "follow")) write_position(rpc, thread.root);
    err = arg_given(rpc->args, "follow") ? set_following(rpc, thread, follow, head)
                                         : follower_get(rpc->task, thread, rpc->user, &follow);
    out_key_bool(rpc->reply, "follow", follow);
    return err;
}

static int op_thread_mark(struct rpc *rpc)
{
    struct thread_id thread;
    seq_t head, read = (seq_t)arg_number(rpc->args, "read");
    int err = find_thread(rpc, &thread, &head);
    if (err != 0) return err;
    if (read > head) return rpc_bad_field(rpc, "read", "must not be greater than the chat's head");
    return mark_read(rpc, thread, read);
}

const struct op_row THREAD_OPS[] = {
    {.name = "chat.thread",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_chat_thread,
     .allow = ALLOW_MEMBERS,
     .does = "Follows or unfollows a thread. Users follow a thread automatically if they wrote its "
             "root message, replied in the thread or were mentioned in it. Unfollowing also marks "
             "the thread as read.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED("th", SEQ, "the thread's root message", .min = 1),
         OPTIONAL("follow", BOOL, "whether to follow the thread; if omitted, nothing changes")),
     .answers = FIELDS(
         ALWAYS("follow", "bool", "whether the user now follows the thread"),
         MAYBE("read", "seq", "if `follow` was omitted: the user's read position in the thread")),
     .example = "{\"c\":\"<CHAT>\",\"th\":1,\"follow\":true}",
     .answer = "{\"follow\":true}"},

    {.name = "thread.mark",
     .flags = OP_REPEATABLE,
     .guards = GUARD_ALLOW_MUTED,
     .run = op_thread_mark,
     .allow = ALLOW_MEMBERS,
     .does = "Marks a thread as read up to an event, on all of the user's devices. The read "
             "position never moves backward.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         REQUIRED("th", SEQ, "the thread's root message", .min = 1),
         REQUIRED(
             "read", SEQ,
             "the last reply that the user has read; it must not be after the chat's last event",
             .min = 1)),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"th\":1,\"read\":1}",
     .answer = "{}"},
    {0},
};
