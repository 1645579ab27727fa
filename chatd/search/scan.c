/* chatd/search/scan.c -- see scan.h.
 *
 * The index holds one contiguous range of each chat's records. New events extend it forward. While
 * the index is being built, the range starts at the chat's end and the backfill extends it
 * backward, so recent messages become searchable first. The backfill reaches an edit before the
 * message that it changes, so it fetches that message along with the edit.
 *
 * A chat is skipped if its cold history cannot be read from the S3 bucket. If that happens while
 * indexing new events, later scans read only hot records, and do not store the partition's
 * progress. After a backoff, a scan restarts from the log entry before the skip, and tries the
 * bucket again. */
#include "chatd/search/scan.h"

#include <stdlib.h>

#include "chatd/db/db.h"
#include "log/base/bytes.h"
#include "log/stream/piece.h"
#include "raft/client/read_ahead.h"

enum {
    /* A scan reads about this many bytes of one chat's new events, and then moves on to the next
     * chat. */
    TURN_BYTES = 256 * 1024,
    STEP_MS = 1000, /* The length of a backfill step, during which new events wait. */
    /* Retry cold reads rarely, because a read can block the other chats until it times out. */
    COLD_BACKOFF_MS_MIN = 5000,
    COLD_BACKOFF_MS_MAX = 120000,
    /* How long to wait before giving up on a lost object, so that an operator can restore it or fix
     * a setting. */
    LOST_MS = 3600 * 1000,
    DAY_MS = 24 * 3600 * 1000,
    PAGE_STREAMS = 256,
    PAGE_RECORDS = 1000,
    DESCRIPTION_BYTES = 16 * 1024, /* Enough for a chat's settings and title. */
};

/* The backfill makes several rounds over all chats, each going back this many days. The first round
 * reads only one small page of each chat. The last has no limit, and repeats until nothing is
 * left. */
static const int64_t ROUND_DAYS[] = {7, 30, 0};

/* A chat that is not fully indexed. */
struct stale_chat {
    struct slice name, description;
    struct index_chat known;
    seq_t first, end; /* The range of records that the log store has. */
    seq_t low, last;  /* The range of records that are indexed or in the batch. */
    bool backward;
};

struct scan {
    struct task *task;
    struct scanner *scanner;
    struct cold_retry *cold;
    index_t since;    /* The scan lists the streams that have changed after this log entry. */
    struct buf after; /* The listing continues after this stream name. */
    struct client_changed page;
    struct slice page_end; /* The name of the last stream in `page`. */
    struct stale_chat *chats;
    unsigned chats_count;
    /* Prefetches each chat's first page of records, and its title and settings if needed. */
    struct read_ahead ahead;
    unsigned ahead_end; /* The index of the first chat that has not been prefetched. */
    bool awaits_ahead;
    struct index_batch batch;
    bool history;            /* True in scan_history, and false in scan_changes. */
    bool deep;               /* Read more than one page of each chat's history. */
    int64_t horizon_ms;      /* The backfill stops at records older than this time. */
    uint64_t end_ms;         /* The deadline of this backfill step. */
    uint64_t indexed, total; /* To be added to the counters in scanner->history. */
    bool changed;            /* The scan has found a chat that needs indexing. */
    bool turns;              /* Limit each chat to TURN_BYTES in this scan. */
    bool paused;             /* A chat was left unfinished to let others go first. */
    bool hot_only;           /* Skip cold history, because the bucket has failed recently. */
    bool skipped; /* A chat was left unfinished because its cold history was unavailable. */
};

static int interrupted(const struct scan *scan)
{
    return scan->task->scheduler->stopped || *scan->scanner->stopping ? ERR_CANCELED : 0;
}

static int engine_result(struct scanner *scanner, int err)
{
    scanner->engine_failed = err != 0;
    return err;
}

static int write_batch(struct scan *scan, struct index_batch *batch)
{
    struct scanner *scanner = scan->scanner;
    if (interrupted(scan)) return ERR_CANCELED;
    batch->part = scanner->part;
    int err = scanner->engine->write(scanner->engine, scan->task, batch);
    if (err == 0) scanner->counters->bytes += batch->records_bytes;
    index_batch_free(batch);
    return engine_result(scanner, err);
}

static bool batch_is_full(const struct scan *scan)
{
    return scan->batch.bytes >= scan->scanner->batch_bytes;
}

static bool step_is_over(const struct scan *scan)
{
    return batch_is_full(scan) || env_now_ms(scan->task->env) >= scan->end_ms;
}

/* ---- reading records ---- */

static void ahead_ready(struct read_ahead *ahead)
{
    struct scan *scan = CONTAINER_OF(ahead, struct scan, ahead);
    if (!scan->awaits_ahead) return;
    scan->awaits_ahead = false;
    task_wake(scan->task, 0);
}

/* Wait for the oldest prefetched query, and return its result as db_query would. */
static int ahead_take(struct scan *scan, struct store_query *query)
{
    scan->awaits_ahead = !read_ahead_is_ready(&scan->ahead);
    if (scan->awaits_ahead) (void)task_wait(scan->task);
    int err = read_ahead_take(&scan->ahead, query);
    *task_buf(scan->task) = query->rows;
    return err;
}

static bool needs_description(const struct stale_chat *chat)
{
    return !chat->known.described && chat_parse(chat->name, NULL, NULL) == CHAT_GROUP;
}

static bool has_more(const struct stale_chat *chat)
{
    return chat->backward ? chat->low > chat->first : chat->last < chat->end;
}

static struct store_query next_page(const struct stale_chat *chat, uint32_t limit, bool hot_only)
{
    struct store_query query =
        query_records(chat->name, chat->backward ? chat->low - 1 : chat->last + 1, limit);
    query.to = chat->backward ? 0 : chat->end;
    query.backwards = chat->backward;
    query.hot_only = hot_only;
    return query;
}

static void advance(struct stale_chat *chat, seq_t count)
{
    if (chat->backward)
        chat->low -= count;
    else
        chat->last += count;
}

static int ahead_fill(struct scan *scan)
{
    if (interrupted(scan)) return ERR_CANCELED;
    while (scan->ahead_end < scan->chats_count && read_ahead_has_room(&scan->ahead)) {
        const struct stale_chat *chat = &scan->chats[scan->ahead_end++];
        struct store_query description = {.kind = STORE_ATTRIBUTES,
                                          .stream = chat->name,
                                          .after = slice_str(CHAT_DESCRIPTION_START),
                                          .limit_count = 4,
                                          .limit_bytes = DESCRIPTION_BYTES};
        struct store_query page = next_page(chat, PAGE_RECORDS, true);
        page.limit_bytes = READ_AHEAD_PAGE_BYTES;
        if (needs_description(chat)) read_ahead_add(&scan->ahead, &description);
        if (has_more(chat)) read_ahead_add(&scan->ahead, &page);
    }
    return 0;
}

static bool is_cold_error(int err)
{
    return err == ERR_COLD || err == ERR_COLD_LOST;
}

static bool may_use_bucket(const struct scan *scan, const struct stale_chat *chat)
{
    return !scan->hot_only && (!chat->backward || scan->deep);
}

/* Whether to skip a lost piece of cold history. That is allowed after LOST_MS, so that the rest of
 * the chat can still be indexed. */
static bool give_up_on(struct scan *scan, const struct stale_chat *chat, seq_t seq)
{
    uint64_t now_ms = env_now_ms(scan->task->env);
    if (scan->cold->give_up_ms == 0) scan->cold->give_up_ms = now_ms + LOST_MS;
    if (now_ms < scan->cold->give_up_ms) return false;
    diag_warn(scan->scanner->diag, "search",
              "leaving lost cold history out of the index chat=%.*s seq=%llu", (int)chat->name.len,
              (const char *)chat->name.data, (unsigned long long)seq);
    return true;
}

/* Read the next page of cold history from S3. If this function skips a lost piece, the page has no
 * data, and its rows_count is the number of skipped records. */
static int read_cold_page(struct scan *scan, const struct stale_chat *chat,
                          struct store_query *query)
{
    *query = next_page(chat, PAGE_RECORDS, false);
    seq_t from = query->from, after = cold_piece_last(from) - from;
    int err = db_query(scan->task, query);
    if (err != ERR_COLD_LOST) return err;
    uint32_t in_piece = (uint32_t)(chat->backward ? COLD_PIECE_RECORDS - after : after + 1);
    *query = next_page(chat, in_piece, false);
    err = db_query(scan->task, query);
    if (err != ERR_COLD_LOST || !give_up_on(scan, chat, from)) return err;
    *query = (struct store_query){.rows_count = in_piece};
    return 0;
}

/* Add the records whose seqs are listed in `picks` to the batch. If one is lost, fall back to
 * reading them one by one. */
static int read_picks(struct scan *scan, const struct stale_chat *chat, struct slice picks)
{
    for (bool singly = false; picks.len > 0;) {
        struct store_query query = query_page(STORE_PICKED, chat->name, PAGE_RECORDS);
        query.picks = singly ? slice_range(picks, 0, sizeof(seq_t)) : picks;
        query.hot_only = !may_use_bucket(scan, chat);
        size_t done_bytes = query.picks.len;
        int err = db_query(scan->task, &query);
        if (err == ERR_COLD_LOST && !singly) {
            singly = true;
            continue;
        }
        if (query.hot_only && query_lacks_cold(&query, err)) return ERR_COLD;
        if (err != 0 && (err != ERR_COLD_LOST || !give_up_on(scan, chat, get_u64(picks.data))))
            return err;
        if (err == 0) index_batch_records(&scan->batch, buf_bytes(&query.rows));
        if (err == 0 && query.more) done_bytes = query.rows_count * sizeof(seq_t);
        picks = slice_from(picks, done_bytes);
    }
    return 0;
}

static int seq_order(const void *a, const void *b)
{
    uint64_t one = get_u64(a), other = get_u64(b);
    return (one > other) - (one < other);
}

/* Add the earlier messages that this page edits, unless the engine can edit them in place. */
static int read_originals(struct scan *scan, const struct stale_chat *chat,
                          const struct store_query *page)
{
    struct buf *seqs = task_buf(scan->task), *picks = task_buf(scan->task);
    struct slice rows = buf_bytes(&page->rows);
    seq_t below = chat->backward                           ? chat->low - page->rows_count
                  : scan->scanner->engine->needs_originals ? chat->last + 1
                                                           : chat->low;
    for (struct record_view record; next_record(&rows, &record);)
        if (record.ref >= chat->first && record.ref < below && record_is_plain_edit(&record))
            buf_u64(seqs, record.ref);
    if (seqs->len == 0) return 0;
    qsort(seqs->data, seqs->len / sizeof(seq_t), sizeof(seq_t), seq_order);
    for (size_t at = 0; at < seqs->len; at += sizeof(seq_t))
        if (at == 0 || seq_order(seqs->data + at, seqs->data + at - sizeof(seq_t)) != 0)
            buf_put(picks, seqs->data + at, sizeof(seq_t));
    return read_picks(scan, chat, buf_bytes(picks));
}

/* ---- one chat ---- */

/* Mark the chat as unindexed up to page_last, such as for an edit whose original message cannot be
 * read from cold history. scan_history will read that range, so later events need not wait. */
static int reopen_history(struct scan *scan, struct stale_chat *chat, seq_t page_last)
{
    chat->low = page_last + 1;
    scan->scanner->history.unfinished = true;
    if (!scan->scanner->progress.complete) return 0;
    scan->scanner->progress.complete = false;
    index_t entry = scan->cold->backoff_ms != 0 ? scan->scanner->cold_entry : scan->since;
    return write_batch(scan, &(struct index_batch){.progress = {entry, false}});
}

/* Add the chat's next page of records to the batch. If `first` is set, the page was prefetched. */
static int index_page(struct scan *scan, struct stale_chat *chat, bool first,
                      struct store_query *page)
{
    bool uses_bucket = may_use_bucket(scan, chat);
    *page = next_page(chat, PAGE_RECORDS, true);
    if (interrupted(scan)) return ERR_CANCELED;
    int err = first ? ahead_take(scan, page) : db_query(scan->task, page);
    if (err == ERR_COLD && uses_bucket) err = read_cold_page(scan, chat, page);
    if (err == 0 && page->rows_count == 0) err = ERR_RESET; /* The records have just expired. */
    bool has_page = err == 0;
    if (has_page) {
        index_batch_records(&scan->batch, buf_bytes(&page->rows));
        err = read_originals(scan, chat, page);
    }
    scan->hot_only |= err == ERR_COLD && uses_bucket;
    if (has_page && is_cold_error(err) && !chat->backward)
        err = reopen_history(scan, chat, chat->last + page->rows_count);
    if (err != 0) return err;
    advance(chat, page->rows_count);
    if (chat->backward) scan->indexed += page->rows_count;
    return 0;
}

static bool passes_horizon(const struct scan *scan, struct slice rows)
{
    for (struct record_view record; scan->horizon_ms > 0 && next_record(&rows, &record);)
        if (record.time_ms < scan->horizon_ms) return true;
    return false;
}

/* Add the chat to the batch, with as many pages as fit. Sets *more if the caller should write the
 * batch and call again. */
static int index_pages(struct scan *scan, struct stale_chat *chat, bool first, bool *more)
{
    const struct task_block *mark = task_mark(scan->task);
    struct batch_chat *entry = index_batch_chat(&scan->batch, chat->name, chat->first);
    int err = 0;
    entry->before = chat->known;
    entry->history = chat->backward;
    buf_keep(&entry->description, chat->description);
    scan->batch.bytes += chat->description.len;
    for (*more = has_more(chat); *more; first = false) {
        struct store_query page;
        err = index_page(scan, chat, first, &page);
        *more = err == 0 && has_more(chat) &&
                (!chat->backward || (scan->deep && !passes_horizon(scan, buf_bytes(&page.rows))));
        task_free_since(scan->task, mark);
        bool yields = chat->backward ? !first && step_is_over(scan)
                                     : scan->turns && (entry->records.len >= TURN_BYTES ||
                                                       batch_is_full(scan));
        if (*more && yields) {
            scan->paused = true;
            *more = false;
        }
        if (batch_is_full(scan)) break;
    }
    entry->low = chat->low;
    entry->last = chat->last;
    return err;
}

static int index_chat(struct scan *scan, struct stale_chat *chat)
{
    const struct task_block *mark = task_mark(scan->task);
    struct store_query description = {0};
    int err = ahead_fill(scan);
    if (err == 0 && needs_description(chat)) err = ahead_take(scan, &description);
    chat->description = buf_bytes(&description.rows);
    /* Hidden messages have returned. Index the whole chat again, for the sake of their edits. */
    if (err == 0 && chat->first < chat->known.first) err = reopen_history(scan, chat, chat->last);
    for (bool first = true, more = true; more && err == 0; first = false) {
        if (batch_is_full(scan)) err = write_batch(scan, &scan->batch);
        if (err == 0) err = index_pages(scan, chat, first, &more);
    }
    task_free_since(scan->task, mark);
    if (is_cold_error(err) && (!chat->backward || scan->deep)) scan->skipped = true;
    if (scan->history && !scan->paused && has_more(chat)) scan->scanner->history.unfinished = true;
    if (!scan->history && chat->backward && has_more(chat)) {
        scan->scanner->history.unfinished = true;
        /* Cancel the backoff, because this chat's hot history does not need the bucket. */
        scan->scanner->history.cold.retry_ms = 0;
    }
    return is_cold_error(err) ? 0 : err;
}

/* ---- one page of streams ---- */

static void page_read(struct client_changed *page, int err)
{
    task_wake(CONTAINER_OF(page, struct scan, page)->task, err);
}

static int list_streams(struct scan *scan)
{
    if (interrupted(scan)) return ERR_CANCELED;
    scan->page = (struct client_changed){.part = scan->scanner->part,
                                         .since = scan->since,
                                         .after = buf_bytes(&scan->after),
                                         .limit_count = PAGE_STREAMS,
                                         .streams = scan->page.streams,
                                         .done = page_read};
    client_changed(scan->task->client, &scan->page);
    int err = task_wait(scan->task);
    /* An index that is ahead of the log must have been built from different data, so rebuild it. */
    if (err == 0 && scan->page.index < scan->scanner->progress.entry)
        return engine_result(scan->scanner, ERR_CORRUPT);
    return err != 0 ? err : interrupted(scan);
}

/* Add a chat to scan->chats, if this scan has to read it. */
static void plan_chat(struct scan *scan, struct slice name, const struct stream_head *head,
                      struct index_chat known)
{
    struct stale_chat chat = {name,
                              .known = known,
                              .first = head->first,
                              .end = head->last,
                              .low = known.low,
                              .last = known.last};
    bool starts_at_end = known.last == 0 && !scan->scanner->progress.complete;
    if (starts_at_end) {
        chat.last = head->last;
        chat.low = head->last + 1;
    }
    if (chat.last + 1 < head->first) chat.last = head->first - 1;
    seq_t missing = chat.low > chat.first ? chat.low - chat.first : 0;
    chat.backward = starts_at_end || (scan->history && missing > 0);
    if (scan->history && !scan->deep) {
        scan->total += head->last + 1 - head->first;
        scan->indexed += head->last + 1 - head->first - missing;
    }
    if (chat.backward && head->time_ms < scan->horizon_ms)
        scan->scanner->history.unfinished = true;
    else if (has_more(&chat) || head->first != known.first)
        scan->chats[scan->chats_count++] = chat;
}

static int find_stale_chats(struct scan *scan)
{
    struct task *task = scan->task;
    struct engine *engine = scan->scanner->engine;
    struct reader r = reader_of(buf_bytes(&scan->page.streams));
    unsigned count = 0, most = scan->page.streams_count;
    CHECK(most <= PAGE_STREAMS);
    struct slice *names = task_alloc(task, most * sizeof(*names));
    struct stream_head *heads = task_alloc(task, most * sizeof(*heads));
    struct index_chat *known = task_alloc(task, most * sizeof(*known));
    scan->chats = task_alloc(task, most * sizeof(*scan->chats));
    scan->chats_count = scan->ahead_end = 0;
    for (unsigned i = 0; i < most; i++) {
        scan->page_end = names[count] = read_slice(&r, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&r, &heads[count]);
        count += heads[count].last > 0 && chat_parse(names[count], NULL, NULL) != CHAT_INVALID;
    }
    int err =
        count == 0 ? 0 : engine->lookup(engine, task, scan->scanner->part, names, count, known);
    for (unsigned i = 0; i < count && err == 0; i++)
        plan_chat(scan, names[i], &heads[i], known[i]);
    scan->changed |= scan->chats_count > 0;
    return engine_result(scan->scanner, err);
}

/* Index the chats of scan->page, and advance scan->after. If scan->deep is set, this may pause
 * before the end of the page. */
static int index_streams(struct scan *scan)
{
    if (scan->page.streams_count == 0) return 0;
    const struct task_block *mark = task_mark(scan->task);
    int err = find_stale_chats(scan);
    for (unsigned i = 0; i < scan->chats_count && err == 0; i++) {
        if (scan->deep && i > 0 && step_is_over(scan))
            scan->paused = true;
        else
            err = index_chat(scan, &scan->chats[i]);
        if (scan->deep && scan->paused) break;
        buf_keep(&scan->after, scan->chats[i].name);
    }
    if (!scan->deep || !scan->paused) buf_keep(&scan->after, scan->page_end);
    task_free_since(scan->task, mark);
    return err;
}

/* ---- the steps ---- */

static void plan_cold_retry(struct scan *scan)
{
    struct cold_retry *cold = scan->cold;
    if (cold->backoff_ms == 0)
        diag_warn(scan->scanner->diag, "search",
                  "cannot index cold history, retrying with backoff partition=%u",
                  (unsigned)scan->scanner->part);
    cold->backoff_ms = cold->backoff_ms == 0 ? COLD_BACKOFF_MS_MIN : 2 * cold->backoff_ms;
    if (cold->backoff_ms > COLD_BACKOFF_MS_MAX) cold->backoff_ms = COLD_BACKOFF_MS_MAX;
    cold->retry_ms = env_now_ms(scan->task->env) + cold->backoff_ms;
}

/* Index the chats that have changed since the last scan. For a new index, only store the current
 * log position, and leave everything before it to the backfill. */
static int index_changes(struct scan *scan)
{
    struct scanner *scanner = scan->scanner;
    bool lacking = scanner->cold.backoff_ms != 0;
    bool waiting = lacking && env_now_ms(scan->task->env) < scanner->cold.retry_ms;
    scan->since = lacking && !waiting ? scanner->cold_entry : scanner->progress.entry;
    scan->hot_only = waiting;
    int err = list_streams(scan);
    index_t next = scan->page.index;
    /* Limiting each chat to TURN_BYTES takes extra scans, and each scan lists the streams again.
     * Apply the limit only if the list fits on one page. */
    scan->turns = !scan->page.more;
    while (err == 0 && scan->since != 0) {
        err = index_streams(scan);
        if (err != 0 || !scan->page.more) break;
        err = list_streams(scan);
    }
    bool reached = !scan->paused && !scan->skipped && !waiting;
    if (reached) scan->batch.progress = (struct index_progress){next, scanner->progress.complete};
    if (err == 0 && (scan->changed || scan->since == 0)) err = write_batch(scan, &scan->batch);
    if (err != 0) return err;
    scanner->behind = scan->paused;
    if (!scan->paused) scanner->progress.entry = next;
    if (reached) scanner->cold = (struct cold_retry){0};
    if (scan->skipped && !waiting) {
        scanner->cold_entry = scan->since;
        plan_cold_retry(scan);
    }
    return 0;
}

static void end_round(struct scan *scan)
{
    struct scanner *scanner = scan->scanner;
    scanner->progress.complete = !scanner->history.unfinished;
    if (scanner->progress.complete) scanner->history.cold = (struct cold_retry){0};
    if (scanner->history.round + 1 < ARRAY_COUNT(ROUND_DAYS))
        scanner->history.round++;
    else if (scanner->history.skipped)
        plan_cold_retry(scan);
    scanner->history.after.len = 0;
    scanner->history.unfinished = scanner->history.skipped = scanner->history.hot_only = false;
}

static int index_history(struct scan *scan)
{
    struct scanner *scanner = scan->scanner;
    int64_t days = ROUND_DAYS[scanner->history.round];
    int err;
    buf_keep(&scan->after, buf_bytes(&scanner->history.after));
    do {
        err = list_streams(scan);
        scan->horizon_ms = days == 0 ? INT64_MIN : scan->page.time_ms - days * DAY_MS;
        if (err == 0) err = index_streams(scan);
    } while (err == 0 && scan->page.more && !scan->paused && !step_is_over(scan));
    bool ends = !scan->page.more && !scan->paused, completes = ends && !scanner->history.unfinished;
    index_t entry = scanner->cold.backoff_ms != 0 ? scanner->cold_entry : scanner->progress.entry;
    if (completes) scan->batch.progress = (struct index_progress){entry, true};
    if (err == 0 && (scan->changed || completes)) err = write_batch(scan, &scan->batch);
    if (err != 0) return err;
    buf_keep(&scanner->history.after, buf_bytes(&scan->after));
    scanner->history.indexed += scan->indexed;
    scanner->history.total += scan->total;
    scanner->history.skipped |= scan->skipped;
    scanner->history.hot_only = scan->hot_only;
    if (ends) end_round(scan);
    return 0;
}

static int run_scan(struct scan *scan)
{
    scan->ahead = (struct read_ahead){
        .client = scan->task->client, .kind = READ_AHEAD_STREAMS, .ready = ahead_ready};
    scan->scanner->engine_failed = false;
    int err = scan->history ? index_history(scan) : index_changes(scan);
    read_ahead_clear(&scan->ahead);
    buf_free(&scan->page.streams);
    buf_free(&scan->after);
    index_batch_free(&scan->batch);
    return err;
}

int scan_changes(struct task *task, struct scanner *scanner)
{
    return run_scan(&(struct scan){task, scanner, &scanner->cold, .horizon_ms = INT64_MIN});
}

int scan_history(struct task *task, struct scanner *scanner)
{
    return run_scan(&(struct scan){
        task, scanner, &scanner->history.cold, .history = true, .deep = scanner->history.round > 0,
        .end_ms = env_now_ms(task->env) + STEP_MS, .hot_only = scanner->history.hot_only});
}

int scan_acquire(struct task *task, struct scanner *scanner)
{
    struct index_progress stored;
    int err = scanner->engine->acquire(scanner->engine, task, scanner->part, &stored);
    if (err == 0) {
        scanner->progress = stored;
        scanner->cold.backoff_ms = 0;
        /* If a backfill round is in progress, force another. The round has finished some chats, but
         * their index entries may have changed since. */
        scanner->history.unfinished |= scanner->history.after.len > 0;
    }
    return engine_result(scanner, err);
}
