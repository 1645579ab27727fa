/* chatd/messages/thread_summary.c -- see thread_summary.h.
 *
 * A thread's summary leaves out deleted replies. Reading a page of history already finds the
 * deleted replies in that page's range. Only threads that continue past the page need further
 * reads. */
#include "chatd/messages/thread_summary.h"

#include "chatd/db/seqs.h"
#include "log/base/bytes.h"

enum {
    /* The most replies to check for one page, in addition to the page's own events. */
    REPLIES_MAX = 2000,
    READ_REPLIES_MAX = 500,
    READS_MAX = 8, /* Each read returns up to DB_PAGE_BYTES. */
    LATEST_MAX = 50,
};

/* The reply counts for one event in a `struct fold`. */
struct tally {
    uint64_t omitted_count;
    uint64_t wanted_count; /* How many of the latest replies list_replies should list. */
    struct slice rows;     /* The result of list_replies, newest first. */
};

static void note_omitted(struct noted_replies *noted, seq_t root, seq_t reply)
{
    buf_u64(&noted->omitted, root);
    buf_u64(&noted->omitted, reply);
}

void thread_summary_note(struct noted_replies *noted, const struct record_view *record)
{
    if ((record->flags & RECORD_LISTED) && (record->flags & RECORD_ERASED))
        note_omitted(noted, record->ref, record->seq);
}

/* Whether the reply was deleted after `head`. The page shows the chat as of `head`, and the client
 * applies later deletions itself. */
static bool deleted_after(const struct room *room, seq_t head, seq_t reply)
{
    for (seq_t seq = room->events.last; seq > head; seq--) {
        const struct room_event *event = events_find(&room->events, seq);
        if (event == NULL) break;
        if (event->kind == EVENT_DEL && event->re == reply) return true;
    }
    return false;
}

/* For each thread on the page, count the replies to leave out of its summary, and append their seqs
 * to `seqs`. */
static void tally_noted(const struct room *room, const struct fold *fold, struct slice omitted,
                        struct tally tallies[], struct buf *seqs)
{
    for (struct reader r = reader_of(omitted); reader_left(&r) > 0;) {
        const struct fold_event *root = fold_find(fold, read_u64(&r));
        seq_t reply = read_u64(&r);
        if (root == NULL || root->thread.count == 0) continue;
        if (reply <= fold->head && deleted_after(room, fold->head, reply)) continue;
        tallies[root - fold->events].omitted_count++;
        buf_u64(seqs, reply);
    }
}

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Return a per-thread limit that keeps the total number of replies to read within REPLIES_MAX. Only
 * the longest threads are affected. */
static uint64_t fair_share(const struct fold *fold, const struct tally tallies[])
{
    for (uint64_t share = REPLIES_MAX;; share = share * 3 / 4) {
        uint64_t total = 0;
        for (unsigned i = 0; i < fold->count; i++)
            total += smaller(tallies[i].wanted_count, share);
        if (total <= REPLIES_MAX) return share;
    }
}

static struct store_query query_last_replies(struct slice chat, seq_t root, uint32_t count)
{
    struct store_query query = query_page(STORE_LISTED, chat, count);
    query.to = root;
    query.backwards = true;
    query.limit_bytes = 32 * count; /* Each row holds only a seq, so 32 bytes is enough. */
    return query;
}

/* Append the seqs from the result of a query that query_last_replies built. */
static void add_seqs(struct buf *seqs, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    for (struct item_view item; next_item(&rows, &item);)
        buf_u64(seqs, item.seq);
}

static int list_replies(struct task *task, struct slice chat, const struct fold *fold,
                        struct tally tallies[], uint64_t share)
{
    struct store_query *queries = task_alloc(task, fold->count * sizeof(*queries));
    int *errs = task_alloc(task, fold->count * sizeof(*errs));
    size_t count = 0;
    for (unsigned i = 0; i < fold->count; i++) {
        const struct fold_event *root = &fold->events[i];
        uint32_t wanted = (uint32_t)smaller(tallies[i].wanted_count, share);
        tallies[i].rows = (struct slice){0};
        if (wanted == 0) continue;
        queries[count] = query_last_replies(chat, root->record.seq, wanted);
        queries[count++].from = root->thread.count;
    }
    if (count > 0) db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (errs[i] != 0) return errs[i];
        tallies[fold_find(fold, queries[i].to) - fold->events].rows = buf_bytes(&queries[i].rows);
    }
    return 0;
}

/* Read the replies in `seqs` in batches, newest first, and add the deleted ones to `noted`. Sets
 * *version to the stream's version at the last read. */
static int read_missing(struct rpc *rpc, struct slice chat, struct slice seqs,
                        struct noted_replies *noted, uint64_t *version)
{
    const size_t batch_bytes = READ_REPLIES_MAX * sizeof(seq_t);
    const struct task_block *mark = task_mark(rpc->task);
    struct slice batch = {0};
    for (unsigned i = 0; i < READS_MAX && batch.len + seqs.len > 0; i++) {
        if (batch.len == 0) {
            batch = slice_from(seqs, seqs.len > batch_bytes ? seqs.len - batch_bytes : 0);
            seqs.len -= batch.len;
        }
        struct store_query query = query_page(STORE_PICKED, chat, READ_REPLIES_MAX);
        query.picks = batch;
        /* Have the log store filter out the replies that are not deleted, except when reading cold
         * history. A cold read may stop early, and only the returned rows show how far it got. */
        if (!rpc->call->cold) query.skip_listed = 1;
        int err = rpc_read_chat(rpc, &query);
        if (err != 0) return err;
        *version = query.head.version;
        struct slice rows = buf_bytes(&query.rows);
        seq_t last = 0;
        for (struct record_view record; next_record(&rows, &record); last = record.seq)
            thread_summary_note(noted, &record);
        while (batch.len > 0 && (!query.more || get_u64(batch.data) <= last))
            batch = slice_from(batch, sizeof(seq_t));
        task_free_since(rpc->task, mark);
    }
    return 0;
}

/* If a thread's latest reply is in `omitted`, put the latest remaining reply in its summary
 * instead. */
static int replace_latest(struct rpc *rpc, struct slice chat, struct fold *fold,
                          struct tally tallies[], struct slice omitted)
{
    struct buf *seqs = task_buf(rpc->task);
    for (unsigned i = 0; i < fold->count; i++) {
        const struct ref_view *thread = &fold->events[i].thread;
        bool replace =
            thread->count > tallies[i].omitted_count && seqs_contain(omitted, thread->seq);
        tallies[i].wanted_count = replace ? tallies[i].omitted_count + 1 : 0;
    }
    int err = list_replies(rpc->task, chat, fold, tallies, UINT32_MAX);
    for (unsigned i = 0; i < fold->count; i++)
        for (struct item_view item; next_item(&tallies[i].rows, &item);) {
            if (seqs_contain(omitted, item.seq)) continue;
            fold->events[i].thread.seq = item.seq;
            buf_u64(seqs, item.seq);
            break;
        }
    if (err != 0 || seqs->len == 0) return err;
    struct store_query query = query_page(STORE_PICKED, chat, fold->count);
    query.picks = seqs_sort(seqs);
    err = rpc_read_chat(rpc, &query);
    struct slice rows = buf_bytes(&query.rows);
    for (struct record_view reply; err == 0 && next_record(&rows, &reply);) {
        struct fold_event *root = fold_find(fold, reply.ref);
        if (root != NULL) root->thread.time_ms = reply.time_ms;
    }
    return err;
}

int thread_summary_correct(struct rpc *rpc, struct slice chat, struct fold *fold,
                           struct noted_replies *noted)
{
    struct tally *tallies = task_alloc(rpc->task, fold->count * sizeof(*tallies));
    struct buf *unchecked = task_buf(rpc->task), *omitted = task_buf(rpc->task);
    struct room *room;
    uint64_t version = 0;
    for (unsigned i = 0; i < fold->count; i++) {
        const struct ref_view *thread = &fold->events[i].thread;
        if (thread->seq > noted->through)
            tallies[i].wanted_count = smaller(thread->count, thread->seq - noted->through);
    }
    int err = list_replies(rpc->task, chat, fold, tallies, fair_share(fold, tallies));
    for (unsigned i = 0; i < fold->count; i++)
        for (struct item_view item; next_item(&tallies[i].rows, &item);) {
            if (item.seq > fold->head)
                note_omitted(noted, fold->events[i].record.seq, item.seq);
            else if (item.seq > noted->through)
                buf_u64(unchecked, item.seq);
        }
    if (err == 0) err = read_missing(rpc, chat, seqs_sort(unchecked), noted, &version);
    if (err == 0) err = rpc_await_room(rpc, version, &room);
    if (err != 0) return err;
    tally_noted(room, fold, buf_bytes(&noted->omitted), tallies, omitted);
    if (omitted->len > 0) err = replace_latest(rpc, chat, fold, tallies, seqs_sort(omitted));
    for (unsigned i = 0; i < fold->count; i++)
        fold->events[i].thread.count -= tallies[i].omitted_count;
    return err;
}

int thread_latest_reply(struct task *task, seq_t first, struct followed *thread)
{
    struct store_query list = query_last_replies(thread->chat, thread->thread, LATEST_MAX);
    struct store_query replies = query_page(STORE_PICKED, thread->chat, LATEST_MAX);
    struct buf *seqs = task_buf(task);
    int err = db_query(task, &list);
    /* An empty result means that the root has expired, along with its list of replies. */
    if (err != 0 || list.rows_count == 0) return err;
    add_seqs(seqs, &list);
    replies.picks = seqs_sort(seqs);
    replies.hot_only = true;
    err = db_query(task, &replies);
    if (err != 0 || replies.more) return err;
    const struct followed deleted = *thread;
    if (!list.more) thread->seq = thread->thread;
    struct slice rows = buf_bytes(&replies.rows);
    for (struct record_view reply; next_record(&rows, &reply);) {
        if ((reply.flags & RECORD_ERASED) || reply.seq < first) continue;
        /* This reply is in cold history. Keep showing the deleted reply instead of waiting for
         * S3. */
        if (reply.flags & RECORD_COLD) {
            *thread = deleted;
            continue;
        }
        thread->seq = reply.seq;
        thread->time_ms = reply.time_ms;
        thread->by = event_user(&reply);
    }
    return 0;
}
