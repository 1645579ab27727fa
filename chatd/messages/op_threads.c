/* chatd/messages/op_threads.c -- threads: those that the user follows, in all chats or in one.
 *
 * Their list (chatd/db/followed.h) is short, and read as a whole. The chats of a page tell
 * whether the user is a member still, and how far they have read. That takes several reads for each
 * chat, so a connection has one page after the other. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/chat/replies.h"
#include "chatd/db/followed.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum { PAGE_MAX = 50, PAGE_DEFAULT = 20, NEXT_BYTES = 21 + CHAT_BYTES_MAX + 21 };

struct threads;

/* A thread of the page. */
struct thread_row {
    struct threads *threads;
    struct followed thread;         /* Borrows from the list's rows. */
    const struct thread_row *first; /* The chat's first row, which holds the next two fields. */
    struct replies_query unread;
    bool member;
};

struct threads {
    struct call call;
    struct queued queued;
    struct client_query list;
    char user[ID_BYTES_MAX];
    uint8_t user_len;
    char chat[CHAT_BYTES_MAX], from[NEXT_BYTES]; /* As given. */
    uint8_t chat_len;
    struct followed after; /* Of it; time_ms 0: it begins with the first. */
    unsigned limit, count, pending_count;
    int err;
    bool more;
    struct thread_row *rows;
};

static void threads_free(struct threads *threads)
{
    call_end(&threads->call);
    for (unsigned i = 0; i < threads->count; i++)
        replies_query_free(&threads->rows[i].unread);
    buf_free(&threads->list.query.rows);
    free(threads->rows);
    free(threads);
}

static void threads_drop(struct queued *queued)
{
    threads_free(CONTAINER_OF(queued, struct threads, queued));
}

/* It is answered, which parts it from the session: the next one may begin there. */
static void threads_end(struct threads *threads, struct session *session)
{
    threads_free(threads);
    if (session != NULL) queue_next(session);
}

/* ---- the answer ---- */

static void threads_fail(struct threads *threads, int err)
{
    struct session *session = threads->call.session;
    call_err(&threads->call, err);
    threads_end(threads, session);
}

/* The list may lag behind the chat, so others may have replied since the user's own reply. */
static unsigned count_after(const struct replies *replies, seq_t thread, seq_t read, bool mentions)
{
    unsigned count = 0;
    for (unsigned i = 0; i < replies->count; i++) {
        const struct unread_reply *reply = &replies->all[i];
        count += reply->thread == thread && reply->seq > read && reply->mention == mentions;
    }
    return count;
}

static void row_write(const struct thread_row *row, struct buf *ok)
{
    const struct followed *thread = &row->thread;
    struct slice me = {row->threads->user, row->threads->user_len};
    const struct replies_query *chat = &row->first->unread;
    bool own = slice_equal(thread->by, me), replied = own && thread->seq != thread->thread;
    seq_t read = thread_reads_of(&chat->reads, thread->thread);
    if (replied && read < thread->seq) read = thread->seq; /* The position may not be stored yet. */
    out_object(ok);
    out_key_string(ok, "c", thread->chat);
    out_key_uint(ok, "th", thread->thread);
    out_key_uint(ok, "s", thread->seq);
    out_key_uint(ok, "ts", (uint64_t)thread->time_ms);
    out_key_string(ok, "u", thread->by);
    out_key_bool(ok, "new", thread->seq > chat->reads.channel && !own);
    out_key_uint(ok, "read", read);
    out_key_bool(ok, "unread", count_after(&chat->replies, thread->thread, read, false) > 0);
    out_key_uint(ok, "mentions", count_after(&chat->replies, thread->thread, read, true));
    out_object_end(ok);
}

static void threads_answer(struct threads *threads)
{
    struct buf ok = {0};
    char next[NEXT_BYTES];
    out_object(&ok);
    out_key(&ok, "threads");
    out_array(&ok);
    for (unsigned i = 0; i < threads->count; i++)
        if (threads->rows[i].first->member) row_write(&threads->rows[i], &ok);
    out_array_end(&ok);
    if (threads->more) {
        const struct followed *last = &threads->rows[threads->count - 1].thread;
        int len = snprintf(next, sizeof(next), "%lld/%.*s/%llu", (long long)last->time_ms,
                           (int)last->chat.len, (const char *)last->chat.data,
                           (unsigned long long)last->thread);
        out_key_string(&ok, "next", (struct slice){next, (size_t)len});
    }
    out_key_bool(&ok, "more", threads->more);
    out_object_end(&ok);
    struct session *session = threads->call.session;
    call_ok(&threads->call, &ok);
    threads_end(threads, session);
}

/* ---- the chats of the page ---- */

static void row_done(struct threads *threads)
{
    if (--threads->pending_count > 0) return;
    if (threads->err == 0) {
        threads_answer(threads);
        return;
    }
    threads_fail(threads, threads->err);
}

static void row_known(struct replies_query *query, int err)
{
    struct thread_row *row = CONTAINER_OF(query, struct thread_row, unread);
    row->member = err == 0;
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM) row->threads->err = err;
    row_done(row->threads);
}

static void row_ask(struct thread_row *row)
{
    struct threads *threads = row->threads;
    row->first = threads->rows;
    while (!slice_equal(row->first->thread.chat, row->thread.chat))
        row->first++;
    if (row->first != row) return;
    row->unread = (struct replies_query){.client = threads->call.worker->client,
                                         .chat = row->thread.chat,
                                         .user = {threads->user, threads->user_len},
                                         .done = row_known};
    threads->pending_count++;
    replies_ask(&row->unread);
}

/* ---- the list ---- */

static int thread_order(const void *a, const void *b)
{
    return followed_order(a, b);
}

/* The page is what comes behind `after`. */
static void page_take(struct threads *threads)
{
    struct followed all[FOLLOWED_ROWS_MAX];
    struct reader r = reader_of(buf_bytes(&threads->list.query.rows));
    unsigned count = 0;
    while (reader_left(&r) > 0 && count < FOLLOWED_ROWS_MAX) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed) break;
        if (followed_decode(&item, &all[count]) != 0) continue;
        if (threads->after.time_ms == 0 || followed_order(&threads->after, &all[count]) < 0)
            count++;
    }
    if (count > 0) qsort(all, count, sizeof(all[0]), thread_order);
    threads->more = count > threads->limit;
    threads->count = threads->more ? threads->limit : count;
    threads->rows = mem_alloc((threads->count + 1) * sizeof(threads->rows[0]));
    for (unsigned i = 0; i < threads->count; i++)
        threads->rows[i] = (struct thread_row){.threads = threads, .thread = all[i]};
}

static void list_read(struct client_query *list, int err)
{
    struct threads *threads = CONTAINER_OF(list, struct threads, list);
    if (err != 0 && err != ERR_NO_STREAM) {
        threads_fail(threads, err);
        return;
    }
    page_take(threads);
    threads->pending_count = 1; /* Ours, until all are asked. */
    for (unsigned i = 0; i < threads->count; i++)
        row_ask(&threads->rows[i]);
    row_done(threads);
}

/* ---- the request ---- */

/* `next` of the page before: time, chat and message. */
static void arg_from(struct args *args, struct threads *threads)
{
    struct slice from = arg_string(args, "from", ARG_OPTIONAL, NEXT_BYTES - 1);
    if (from.len == 0) return;
    memcpy(threads->from, from.data, from.len);
    char *end;
    long long time_ms = strtoll(threads->from, &end, 10);
    struct slice key = {end + 1, from.len - (size_t)(end - threads->from) - 1};
    if (time_ms <= 0 || *end != '/' || !followed_key_read(key, &threads->after))
        args_refuse(args, "from", "must be next of the page before");
    threads->after.time_ms = time_ms;
}

static void threads_begin(struct queued *queued)
{
    struct threads *threads = CONTAINER_OF(queued, struct threads, queued);
    followed_read(threads->call.worker->client, &threads->list,
                  (struct slice){threads->user, threads->user_len},
                  (struct slice){threads->chat, threads->chat_len}, list_read);
}

static void op_threads(struct session *session, struct op *op, struct args *args)
{
    struct threads *threads = mem_zero(sizeof(*threads));
    struct slice user = session_user(session);
    struct slice chat = arg_chat(args, "c", ARG_OPTIONAL);
    call_begin(&threads->call, session, op->id);
    threads->user_len = (uint8_t)user.len;
    memcpy(threads->user, user.data, user.len);
    threads->limit = (unsigned)arg_int_or(args, "limit", 1, PAGE_MAX, PAGE_DEFAULT);
    arg_from(args, threads);
    if (args_failed(args)) {
        call_fault(&threads->call, &args->fault);
        threads_free(threads);
        return;
    }
    if (chat.len > 0) memcpy(threads->chat, chat.data, chat.len);
    threads->chat_len = (uint8_t)chat.len;
    threads->queued = (struct queued){.begin = threads_begin, .drop = threads_drop};
    queue_add(session, &threads->queued);
}

const struct op_row THREADS_OPS[] = {
    {.name = "threads",
     .start = op_threads,
     .does = "Lists the threads that the user follows, in all chats or in one, the one where "
             "something was said last first. It has the latest 200: what is said in an older one "
             "brings that back.",
     .fields = FIELDS(OPTIONAL("c", CHAT, "only those of this chat"),
                      OPTIONAL("from", STRING, "`next` of the page before"),
                      OPTIONAL("limit", INT, "threads in the answer; default 20", .max = 50)),
     .answers = FIELDS(
         ALWAYS("threads", "thread[]",
                "a page of them; it may be short where the user left chats, and others follow"),
         MAYBE("next", "string", "if there are more: `from` of the next page"),
         ALWAYS("more", "bool", "whether there are more")),
     .example = "{}",
     .answer = "{\"threads\":[{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"th\":7,\"s\":12,"
               "\n           "
               "\"ts\":1790000000000,\"u\":\"bob\",\"new\":true,\"read\":9,\"unread\":true,"
               "\"mentions\":0}],\n \"more\":false}"},
    {0},
};
