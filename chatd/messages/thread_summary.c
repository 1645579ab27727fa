/* chatd/messages/thread_summary.c -- see thread_summary.h.
 *
 * The replies to the latest messages of a chat are among the events that were read for their page.
 * So further reads are needed only for threads that go on after the end of the page. */
#include "chatd/messages/thread_summary.h"

#include <stdlib.h>

#include "log/base/bytes.h"

enum {
    REPLIES_MAX = 2000, /* That are read for one page, in addition to its events. */
    READ_REPLIES_MAX = 500,
    READS_MAX = 8, /* Of DB_PAGE_BYTES each. */
    LATEST_MAX = 50,
};

struct noted_reply {
    seq_t root, seq;
    int64_t time_ms;
    bool deleted;
};

/* What the noted replies of one thread come to. */
struct tally {
    uint64_t noted_count, omitted_count;
    bool last_omitted;
    struct noted_reply latest; /* Among those that count. */
};

void thread_summary_note(struct buf *noted, const struct record_view *record)
{
    const struct noted_reply reply = {record->ref, record->seq, record->time_ms,
                                      (record->flags & RECORD_ERASED) != 0};
    if (record->flags & RECORD_LISTED) buf_put(noted, &reply, sizeof(reply));
}

/* The page shows the chat as of its head. The client applies later deletions itself. */
static bool deleted_after(const struct room *room, seq_t head, seq_t reply)
{
    for (seq_t seq = room->events.last; seq > head; seq--) {
        const struct room_event *event = events_find(&room->events, seq);
        if (event == NULL) break;
        if (event->kind == EVENT_DEL && event->re == reply) return true;
    }
    return false;
}

/* Move the noted replies into tallies, which has one entry for each event of the fold. */
static void tally_noted(const struct room *room, const struct fold *fold, struct buf *noted,
                        struct tally tallies[])
{
    for (size_t at = 0; at < noted->len; at += sizeof(struct noted_reply)) {
        struct noted_reply reply;
        memcpy(&reply, noted->data + at, sizeof(reply));
        const struct fold_event *root = fold_find(fold, reply.root);
        if (root == NULL) continue;
        struct tally *tally = &tallies[root - fold->events];
        tally->noted_count++;
        if (reply.seq > fold->head ||
            (reply.deleted && !deleted_after(room, fold->head, reply.seq))) {
            tally->omitted_count++;
            tally->last_omitted |= reply.seq == root->thread.seq;
        } else if (reply.seq > tally->latest.seq) {
            tally->latest = reply;
        }
    }
    noted->len = 0;
}

static uint64_t replies_to_read(const struct fold_event *root, const struct tally *tally,
                                uint64_t max)
{
    uint64_t count = root->thread.count;
    count = count > tally->noted_count ? count - tally->noted_count : 0;
    return count < max ? count : max;
}

/* How many replies each thread may have read. Only the longest threads reach this limit. */
static uint64_t fair_share(const struct fold *fold, const struct tally tallies[])
{
    for (uint64_t share = REPLIES_MAX;; share = share * 3 / 4) {
        uint64_t total = 0;
        for (unsigned i = 0; i < fold->count; i++)
            total += replies_to_read(&fold->events[i], &tallies[i], share);
        if (total <= REPLIES_MAX) return share;
    }
}

static struct store_query query_last_replies(struct slice chat, seq_t root, uint32_t count)
{
    struct store_query query = query_page(STORE_LISTED, chat, count);
    query.to = root;
    query.backwards = true;
    query.limit_bytes = 32 * count; /* A row has only a seq. */
    return query;
}

static int seq_order(const void *a, const void *b)
{
    seq_t x = get_u64(a), y = get_u64(b);
    return x < y ? -1 : x > y;
}

/* Append the seqs that a query_last_replies found. */
static void add_seqs(struct buf *seqs, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    for (struct item_view item; next_item(&rows, &item);)
        buf_u64(seqs, item.seq);
}

static void sort_seqs(struct buf *seqs)
{
    if (seqs->len > 0) qsort(seqs->data, seqs->len / sizeof(seq_t), sizeof(seq_t), seq_order);
}

static int list_missing(struct task *task, struct slice chat, const struct fold *fold,
                        const struct tally tallies[], struct buf *seqs)
{
    struct store_query *queries = task_alloc(task, fold->count * sizeof(*queries));
    int *errs = task_alloc(task, fold->count * sizeof(*errs));
    uint64_t share = fair_share(fold, tallies);
    size_t count = 0;
    for (unsigned i = 0; i < fold->count; i++) {
        const struct fold_event *root = &fold->events[i];
        uint32_t wanted = (uint32_t)replies_to_read(root, &tallies[i], share);
        if (wanted == 0) continue;
        queries[count] = query_last_replies(chat, root->record.seq, wanted);
        queries[count++].from = root->thread.count;
    }
    if (count > 0) db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (errs[i] != 0) return errs[i];
        add_seqs(seqs, &queries[i]);
    }
    sort_seqs(seqs);
    return 0;
}

/* Read the replies in batches, the latest batch first. *version: of the stream at the last read. */
static int read_missing(struct rpc *rpc, struct slice chat, struct slice seqs, struct buf *noted,
                        uint64_t *version)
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

int thread_summary_correct(struct rpc *rpc, struct slice chat, struct fold *fold, struct buf *noted)
{
    struct tally *tallies = task_alloc(rpc->task, fold->count * sizeof(*tallies));
    struct buf *seqs = task_buf(rpc->task);
    struct room *room = rpc_room(rpc);
    uint64_t version = 0;
    if (room == NULL) return ERR_CANCELED;
    tally_noted(room, fold, noted, tallies);
    int err = list_missing(rpc->task, chat, fold, tallies, seqs);
    if (err == 0) err = read_missing(rpc, chat, buf_bytes(seqs), noted, &version);
    if (err == 0) err = rpc_await_room(rpc, version, &room);
    if (err != 0) return err;
    tally_noted(room, fold, noted, tallies);

    for (unsigned i = 0; i < fold->count; i++) {
        struct ref_view *thread = &fold->events[i].thread;
        if (thread->count == 0) continue;
        thread->count -= tallies[i].omitted_count;
        if (!tallies[i].last_omitted || tallies[i].latest.seq == 0) continue;
        thread->seq = tallies[i].latest.seq;
        thread->time_ms = tallies[i].latest.time_ms;
    }
    return 0;
}

int thread_latest_reply(struct task *task, seq_t first, struct followed *thread)
{
    struct store_query list = query_last_replies(thread->chat, thread->thread, LATEST_MAX);
    struct store_query replies = query_page(STORE_PICKED, thread->chat, LATEST_MAX);
    struct buf *seqs = task_buf(task);
    int err = db_query(task, &list);
    if (err != 0 || list.rows_count == 0) return err; /* The root has expired, with its list. */
    add_seqs(seqs, &list);
    sort_seqs(seqs);
    replies.picks = buf_bytes(seqs);
    replies.hot_only = true;
    err = db_query(task, &replies);
    if (err != 0 || replies.more) return err;
    const struct followed deleted = *thread;
    if (!list.more) thread->seq = thread->thread;
    struct slice rows = buf_bytes(&replies.rows);
    for (struct record_view reply; next_record(&rows, &reply);) {
        if ((reply.flags & RECORD_ERASED) || reply.seq < first) continue;
        if (reply.flags & RECORD_COLD) { /* The list of threads must not wait for the bucket. */
            *thread = deleted;
            continue;
        }
        thread->seq = reply.seq;
        thread->time_ms = reply.time_ms;
        thread->by = event_user(&reply);
    }
    return 0;
}
