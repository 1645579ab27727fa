/* chatd/messages/op_thread.c -- chat.thread: follow a thread, or do not; thread.mark: mark it as
 * read.
 *
 * The message that it hangs on is read first: so it is there, and who asks is a member. It may be
 * older than their joining: they may answer there all the same. */
#include <stdlib.h>

#include "chatd/db/followed.h"
#include "chatd/messages/followers.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"
#include "log/base/level.h"

struct thread {
    struct reading reading;
    struct client_txn txn;
    seq_t seq;
    seq_t read;         /* The position that thread.mark sets; 0 in chat.thread. */
    seq_t head;         /* The chat's last event when the root was read. */
    bool given, follow; /* As asked; not given: tell how it is. */
    char stream[THREADS_STREAM_BYTES], key[THREADS_KEY_BYTES];
};

static void thread_ok(struct thread *thread)
{
    struct buf ok = {0};
    out_object(&ok);
    if (thread->read == 0) out_key_bool(&ok, "follow", thread->follow);
    out_object_end(&ok);
    call_ok(&thread->reading.call, &ok);
    reading_close(&thread->reading);
}

static void thread_listed(void *arg, int err)
{
    struct thread *thread = arg;
    if (err != 0)
        reading_err(&thread->reading, err);
    else
        thread_ok(thread);
}

static void thread_mark(struct thread *thread, seq_t read)
{
    struct worker *worker = thread->reading.call.worker;
    const struct thread_mark mark = {.chat = reading_chat(&thread->reading),
                                     .user = reading_user(&thread->reading),
                                     .thread = thread->seq,
                                     .read = read,
                                     .done = thread_listed,
                                     .arg = thread};
    thread_reads_raise(&worker->rooms.thread_writers, worker->client, &mark);
}

/* A thread that is no longer listed could not be found to be read, so it counts as read. */
static void thread_dropped(void *arg, int err)
{
    struct thread *thread = arg;
    if (err == 0 && client_level(thread->reading.call.worker->client) >= LEVEL_THREAD_READS)
        thread_mark(thread, thread->head);
    else
        thread_listed(thread, err);
}

/* A thread that is new to the user's list comes first there. */
static void thread_written(struct client_txn *request, int err, const struct outcome *outcome,
                           uint32_t after_ms)
{
    struct thread *thread = CONTAINER_OF(request, struct thread, txn);
    const struct reading *reading = &thread->reading;
    (void)after_ms;
    if (err != 0) {
        reading_err(&thread->reading, err);
        return;
    }
    struct followed followed = {.chat = reading_chat(reading),
                                .thread = thread->seq,
                                .seq = thread->seq,
                                .time_ms = outcome->time_ms,
                                .by = reading_user(reading)};
    followed_write(reading->call.worker->client, reading_user(reading), &followed,
                   thread->follow ? FOLLOWED_ADD : FOLLOWED_DROP,
                   thread->follow ? thread_listed : thread_dropped, thread);
}

static void thread_read(struct client_query *request, int err)
{
    struct thread *thread = CONTAINER_OF(request, struct thread, reading.request);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct item_view item;
    struct slice user;
    if (err != 0 && err != ERR_NO_STREAM) {
        reading_err(&thread->reading, err);
        return;
    }
    if (err == 0 && request->query.rows_count > 0) {
        item_decode(&r,
                    &item); /* Another user's, whose id begins with this one's, does not count. */
        if (!r.failed && threads_item(&item, &user, &thread->follow) &&
            !slice_equal(user, reading_user(&thread->reading)))
            thread->follow = false;
    }
    thread_ok(thread);
}

static void thread_known(struct room_waiter *waiter, int err)
{
    struct thread *thread = CONTAINER_OF(waiter, struct thread, reading.waiter);
    struct reading *reading = &thread->reading;
    struct seat *seat = reading_seat(reading);
    struct client *client = reading->call.worker->client;
    struct reader r = reader_of(buf_bytes(&reading->request.query.rows));
    struct record_view record = {0};
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (reader_left(&r) > 0) record_decode(&r, &record);
    bool there = record.seq == thread->seq && record.kind == EVENT_MSG &&
                 (record.flags & RECORD_LISTED) == 0;
    /* Replies outlive a root that retention has removed. */
    there |= thread->read != 0 && thread->seq < reading->request.query.head.first;
    thread->head = reading->request.query.head.last;
    if (!there || thread->read > thread->head) {
        struct fault fault = {0};
        (void)fault_set(&fault, FAULT_FIELD, "%s",
                        there ? "read must not be above the chat's head"
                              : "th must be the seq of a message that is in no thread itself");
        call_fault(&reading->call, &fault);
        reading_close(reading);
        return;
    }
    if (thread->read != 0) {
        thread_mark(thread, thread->read);
        return;
    }
    struct slice stream = threads_stream(thread->stream, reading_chat(reading));
    struct slice key = threads_key(thread->key, thread->seq, reading_user(reading));
    buf_free(&reading->request.query.rows);
    if (thread->given) {
        struct txn_set set = {.key = key, .value = slice_str(thread->follow ? "1" : "0")};
        struct txn txn = {.stream = stream, .sets = &set, .sets_count = 1};
        thread->txn = (struct client_txn){.txn = &txn, .done = thread_written};
        client_txn(client, &thread->txn);
        return;
    }
    reading->request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES, .stream = stream, .prefix = key, .limit_count = 1},
        .done = thread_read};
    client_query(client, &reading->request);
}

static void thread_looked(struct client_query *request, int err)
{
    struct thread *thread = CONTAINER_OF(request, struct thread, reading.request);
    struct seat *seat = reading_seat(&thread->reading);
    if (err == ERR_RESET) err = 0; /* Retention took it: no message is found. */
    if (err != 0 || seat == NULL) {
        reading_err(&thread->reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    thread->reading.waiter.ready = thread_known;
    room_when_changed(seat->room, request->query.head.version, &thread->reading.waiter);
}

static void thread_begin(struct thread *thread, struct session *session, struct op *op,
                         struct args *args)
{
    struct reading *reading = &thread->reading;
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    thread->seq = (seq_t)arg_int(args, "th", 1, INT_MAX_53 - 1);
    if (!reading_begin(reading, session, op, args, chat)) return;
    reading->request = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                       .stream = reading_chat(reading),
                                                       .from = thread->seq,
                                                       .checks = &reading->check,
                                                       .checks_count = 1,
                                                       .limit_count = 1},
                                             .done = thread_looked};
    client_query(session->worker->client, &reading->request);
}

static void op_chat_thread(struct session *session, struct op *op, struct args *args)
{
    struct thread *thread = mem_zero(sizeof(*thread));
    thread->follow = arg_bool(args, "follow", ARG_OPTIONAL);
    thread->given = arg_given(args, "follow");
    thread_begin(thread, session, op, args);
}

static void op_thread_mark(struct session *session, struct op *op, struct args *args)
{
    struct thread *thread = mem_zero(sizeof(*thread));
    thread->read = (seq_t)arg_int(args, "read", 1, INT_MAX_53 - 1);
    if (client_level(session->worker->client) < LEVEL_THREAD_READS) {
        args->fault = fault_from_err(ERR_LEVEL);
        args->failed = true;
    }
    thread_begin(thread, session, op, args);
}

const struct op_row THREAD_OPS[] = {
    {.name = "chat.thread",
     .start = op_chat_thread,
     .allow = ALLOW_MEMBERS,
     .does =
         "Follows a thread, or does not any more. Who wrote its message, said something there or "
         "was mentioned there follows it by itself. Unfollowing also marks the thread as read.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"),
                      REQUIRED("th", SEQ, "the message that the thread hangs on"),
                      OPTIONAL("follow", BOOL, "what to do; without it nothing changes")),
     .answers = FIELDS(ALWAYS("follow", "bool", "whether the user follows it now")),
     .example = "{\"c\":\"<CHAT>\",\"th\":1,\"follow\":true}",
     .answer = "{\"follow\":true}"},

    {.name = "thread.mark",
     .start = op_thread_mark,
     .allow = ALLOW_MEMBERS,
     .does = "Marks a thread as read up to an event, on all of the user's devices. The position "
             "never moves back. Available from cluster level 6.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the chat"), REQUIRED("th", SEQ, "the thread's root message"),
                REQUIRED("read", SEQ, "the last reply that was read; at most the chat's head")),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"th\":1,\"read\":1}",
     .answer = "{}"},
    {0},
};
