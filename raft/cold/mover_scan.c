/* raft/cold/mover_scan.c -- collects the records of a round; see mover_impl.h.
 *
 * The scan walks the heads of the partition's streams from the pass's cursor on. Records to move or
 * rewrite go into the round's object, and records to recall go directly into transactions. A stream
 * or piece that cannot be read is skipped, so that it does not hold up the others. */
#include "log/base/bulk.h"
#include "log/base/bytes.h"
#include "log/stream/row.h"
#include "raft/cold/mover_impl.h"
#include "raft/part/keep.h"

enum {
    PAGE_STREAMS = 256,
    PAGE_RECORDS = 16 * COLD_PIECE_RECORDS,
    RULES_MAX = 64,
    OBJECT_SHARE = 16, /* An object's size is limited to memory_bytes / OBJECT_SHARE. */
    TXNS_BYTES_MAX = 2 * 1024 * 1024,
    ROUND_MS_MAX = 60 * 1000, /* A round's time limit, so that other passes get a turn. */
    /* A move pass runs every (age limit / INTERVAL_SHARE). Passes are rare because moving makes
     * every replica rewrite the runs that held the records. With a limit of 12 days, for example, a
     * record may stay on disk for 13. */
    INTERVAL_SHARE = 12,
    INTERVAL_MS_MIN = 10 * 1000,
    INTERVAL_MS_MAX = 7 * 24 * 3600 * 1000,
};
/* A special age limit that means: move the records back from the bucket. */
static const uint64_t RECALL = UINT64_MAX;

static void stream_next(struct mover *mover);

static struct store *store_of(const struct mover *mover)
{
    return part_store(mover->round.partition->part);
}

static struct slice cursor_stream(const struct mover *mover)
{
    return (struct slice){mover->round.cursor.stream, mover->round.cursor.stream_len};
}

/* Start a store query, by default on the cursor's stream. */
static void query_start(struct mover *mover, struct store_query query)
{
    if (query.stream.len == 0) query.stream = cursor_stream(mover);
    query.limit_bytes = COLD_PIECE_BYTES_MAX;
    query.with_hidden = true;
    query.rows = mover->scan.query.rows;
    query.rows.len = 0;
    mover->scan.query = query;
    store_query(store_of(mover), &mover->scan.query);
}

static void stream_finish(struct mover *mover)
{
    mover->round.cursor.next = 0;
    stream_next(mover);
}

static void stream_skip(struct mover *mover, int err)
{
    round_skip(mover, 0);
    mover->round.read_failed |= err == ERR_COLD;
    stream_finish(mover);
}

/* Call this at the start of a query callback to get the mover. Returns NULL if the round was
 * interrupted. If the query failed, skips the stream and returns NULL. */
static struct mover *query_finished(struct store_query *query, int err)
{
    struct mover *mover = CONTAINER_OF(query, struct mover, scan.query);
    if (round_interrupted(mover)) return NULL;
    if (err == 0) return mover;
    stream_skip(mover, err);
    return NULL;
}

static bool round_full(const struct mover *mover)
{
    const struct round *round = &mover->round;
    size_t bytes = round->object.bytes.len;
    return bytes >= COLD_OBJECT_BYTES || bytes >= mover->config.memory_bytes / OBJECT_SHARE ||
           round->txns.len >= TXNS_BYTES_MAX;
}

/* If the round can take no more records, start committing it and return true. */
static bool scan_ends(struct mover *mover)
{
    const struct round *round = &mover->round;
    if (!round->reached_end && !round->read_failed && !round_full(mover) &&
        env_now_ms(mover->config.env) < round->began_ms + ROUND_MS_MAX)
        return false;
    scan_close(&mover->scan);
    commit_begin(mover);
    return true;
}

static void txn_add(struct mover *mover, enum txn_cold_kind kind, struct slice cold, size_t bytes)
{
    struct buf encoded = {0};
    struct txn txn = {.stream = cursor_stream(mover), .cold_kind = kind, .cold = cold};
    CHECK(txn_encode(&txn, &encoded) == 0);
    buf_slice(&mover->round.txns, buf_bytes(&encoded));
    buf_varint(&mover->round.txns, bytes);
    buf_u8(&mover->round.txns, (uint8_t)kind);
    buf_free(&encoded);
}

/* ---- pieces ---- */

static void pieces_read(struct mover *mover);
static void due_find(struct mover *mover);

/* Add the query's records to the object, in complete pieces only. Runs on a worker thread. */
static void pack(struct mover *mover)
{
    struct round *round = &mover->round;
    struct reader records = reader_of(buf_bytes(&mover->scan.query.rows));
    struct cold_piece piece;
    struct buf encoded = {0};
    while (!round_full(mover) &&
           cold_object_add(&round->object, cursor_stream(mover), &records, &piece) == 0) {
        encoded.len = 0;
        cold_piece_encode(&piece, &encoded);
        txn_add(mover, TXN_COLD_PIECE, buf_bytes(&encoded), piece.bytes);
        round->cursor.next = piece.last + 1;
    }
    buf_free(&encoded);
}

static void pieces_skip(struct mover *mover, int err)
{
    if (mover->round.kind == PASS_MOVE) {
        stream_skip(mover, err);
        return;
    }
    round_skip(mover, mover->scan.due_ms);
    mover->round.read_failed |= err == ERR_COLD;
    mover->round.cursor.next = mover->scan.end + 1;
    due_find(mover);
}

static void packed(struct mover *mover)
{
    struct round *round = &mover->round;
    if (round->cursor.next == mover->scan.query.from) {
        pieces_skip(mover, ERR_NOT_FOUND);
    } else if (round->kind == PASS_ERASE) {
        round->due_ms = due_min(round->due_ms, mover->scan.due_ms);
        due_find(mover);
    } else if (round->cursor.next > mover->scan.end) {
        stream_finish(mover);
    } else if (!scan_ends(mover)) {
        pieces_read(mover);
    }
}

static void pieces_done(struct store_query *query, int err)
{
    struct mover *mover = CONTAINER_OF(query, struct mover, scan.query);
    if (round_interrupted(mover)) return;
    if (err == 0)
        round_work(mover, pack, packed);
    else
        pieces_skip(mover, err);
}

/* Read from the start of the cursor's piece up to scan.end. */
static void pieces_read(struct mover *mover)
{
    seq_t from = cold_read_from(&mover->scan.head, mover->round.cursor.next);
    mover->round.cursor.next = from;
    query_start(mover, (struct store_query){.kind = STORE_RECORDS,
                                            .from = from,
                                            .to = mover->scan.end,
                                            .limit_count = PAGE_RECORDS,
                                            .done = pieces_done});
}

/* ---- erasing ---- */

static void due_done(struct store_query *query, int err)
{
    struct mover *mover = query_finished(query, err);
    struct cold_piece piece;
    if (mover == NULL) return;
    if (query->rows_count == 0) {
        stream_finish(mover);
        return;
    }
    struct reader r = reader_of(buf_bytes(&query->rows));
    cold_piece_decode(&r, &piece);
    CHECK(!r.failed);
    mover->scan.head = query->head;
    mover->scan.due_ms = piece.due_ms;
    mover->scan.end = mover->round.cursor.next = piece.last;
    pieces_read(mover);
}

static void due_find(struct mover *mover)
{
    if (scan_ends(mover)) return;
    query_start(mover, (struct store_query){.kind = STORE_PIECES,
                                            .from = mover->round.cursor.next,
                                            .to = 1,
                                            .limit_count = 1,
                                            .done = due_done});
}

/* ---- recalling records from the bucket ---- */

static void recall_read(struct mover *mover);

static void recall_done(struct store_query *query, int err)
{
    struct mover *mover = query_finished(query, err);
    if (mover == NULL) return;
    struct reader records = reader_of(buf_bytes(&query->rows));
    for (struct slice some; (some = cold_recall_next(&records)).len > 0;)
        txn_add(mover, TXN_COLD_RECALL, some, some.len);
    mover->round.cursor.next -= query->rows_count;
    if (query->rows_count == 0 || mover->round.cursor.next < query->head.first)
        stream_finish(mover);
    else if (!scan_ends(mover))
        recall_read(mover);
}

static void recall_read(struct mover *mover)
{
    if (*mover->config.disk_scarce) {
        round_report(mover, "not enough free disk space to recall history");
        round_fail(mover, BACKOFF_MS_MAX);
        return;
    }
    query_start(mover, (struct store_query){.kind = STORE_RECORDS,
                                            .from = mover->round.cursor.next,
                                            .backwards = true,
                                            .limit_count = PAGE_RECORDS,
                                            .done = recall_done});
}

/* ---- moving records to the bucket ---- */

/* Move the whole pieces before `young`, the first record that is not old enough. */
static void move_before(struct mover *mover, seq_t young)
{
    struct scan *scan = &mover->scan;
    scan->end = cold_piece_first(young) - 1;
    if (scan->end > cold_movable(&scan->head)) scan->end = cold_movable(&scan->head);
    if (scan->end < mover->round.cursor.next) {
        stream_finish(mover);
    } else if (!monitor_has_bucket(mover->config.monitor)) {
        round_report(mover, COLD_NO_BUCKET);
        round_fail(mover, BACKOFF_MS_MAX);
    } else {
        pieces_read(mover);
    }
}

static void age_done(struct store_query *query, int err)
{
    /* ERR_COLD means that the cutoff is among the records that have moved already. */
    struct mover *mover = query_finished(query, err == ERR_COLD ? 0 : err);
    if (mover == NULL) return;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct record_view young = {.seq = err == 0 ? query->head.last + 1 : 1};
    if (err == 0 && query->rows_count > 0) record_decode(&r, &young);
    move_before(mover, young.seq > mover->scan.end ? young.seq : mover->scan.end + 1);
}

static void times_done(struct store_query *query, int err)
{
    struct mover *mover = query_finished(query, err);
    if (mover == NULL) return;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct item_view item = {0};
    uint64_t cutoff_ms = (uint64_t)mover->scan.cutoff_ms;
    if (query->rows_count > 0) item_decode(&r, &item);
    mover->scan.end =
        slice_is(item.key, KEEP_TIMES) ? keep_time_first(item.value, cutoff_ms) - 1 : 0;
    query_start(mover, (struct store_query){.kind = STORE_RECORDS_AT,
                                            .from = cutoff_ms,
                                            .hot_only = true,
                                            .limit_count = 1,
                                            .done = age_done});
}

static void move_begin(struct mover *mover)
{
    query_start(mover, (struct store_query){.kind = STORE_ATTRIBUTES,
                                            .prefix = slice_str(KEEP_TIMES),
                                            .limit_count = 1,
                                            .done = times_done});
}

/* ---- streams ---- */

static bool rule_next(struct reader *rules, struct slice *prefix, uint64_t *age_ms)
{
    struct item_view item;
    if (reader_left(rules) == 0) return false;
    item_decode(rules, &item);
    *age_ms = slice_is(item.value, KEEP_HOT_RECALL) ? RECALL : keep_number(item.value);
    return !rules->failed && slice_after(item.key, KEEP_HOT, prefix);
}

/* Return the age limit from the rule with the longest matching prefix (the rules are sorted). Files
 * and the cluster's own streams never move, because nodes must be able to start without the
 * bucket. */
static uint64_t rule_for(const struct partition *partition, struct slice stream)
{
    struct reader rules = reader_of(buf_bytes(&partition->rules));
    struct slice prefix;
    uint64_t found_ms = 0, age_ms;
    if (bulk_is(stream) || slice_starts(stream, "sys/")) return 0;
    while (rule_next(&rules, &prefix, &age_ms))
        if (stream.len >= prefix.len && slice_equal(slice_range(stream, 0, prefix.len), prefix))
            found_ms = age_ms;
    return found_ms;
}

typedef void (*step_fn)(struct mover *mover);

/* Choose the next step for the cursor's stream, based on scan.head, and position the cursor.
 * Returns NULL if there is no work. The previous round may have stopped partway through this
 * stream. Resume there only if that round's transactions took effect, or the pass could repeat the
 * same work forever. */
static step_fn stream_plan(struct mover *mover)
{
    struct round *round = &mover->round;
    const struct stream_head *head = &mover->scan.head;
    seq_t resumed = round->cursor.next;
    bool has_cold = cold_has(head, head->cold);
    if (round->kind == PASS_ERASE) {
        round->cursor.next = resumed != 0 ? resumed : 1;
        return has_cold && head->cold_due > round->partition->erased_up_to ? due_find : NULL;
    }
    uint64_t age_ms = rule_for(round->partition, cursor_stream(mover));
    if (age_ms == RECALL) {
        round->cursor.next = head->cold;
        if (resumed == 0 || head->cold <= resumed) return has_cold ? recall_read : NULL;
        /* The previous round recalled some records, but they are still cold. The erase pass may
         * have uploaded their piece again in the middle of the recall. Leave the stream for the
         * next pass. */
        round_skip(mover, 0);
        return NULL;
    }
    int64_t now_ms = part_time_ms(round->partition->part);
    round->cursor.next = cold_first_hot(head);
    if (age_ms == 0 || age_ms >= (uint64_t)now_ms || round->cursor.next < resumed) return NULL;
    mover->scan.cutoff_ms = now_ms - (int64_t)age_ms;
    return round->cursor.next <= cold_movable(head) ? move_begin : NULL;
}

static void page_done(struct store_changed *page, int err)
{
    struct mover *mover = CONTAINER_OF(page, struct mover, scan.page);
    if (round_interrupted(mover)) return;
    if (err != 0) {
        round_report(mover, "cannot list the streams: %s", err_text(err));
        round_fail(mover, BACKOFF_MS_MAX);
        return;
    }
    if (mover->round.pass->index == 0) mover->round.pass->index = page->index;
    mover->scan.streams = reader_of(buf_bytes(&page->out));
    stream_next(mover);
}

static void stream_next(struct mover *mover)
{
    struct round *round = &mover->round;
    struct scan *scan = &mover->scan;
    while (reader_left(&scan->streams) > 0) {
        if (scan_ends(mover)) return;
        struct slice stream = read_slice(&scan->streams, STREAM_NAME_BYTES_MAX);
        CHECK(head_row_get(read_slice(&scan->streams, ROW_VALUE_BYTES_MAX), &scan->head));
        memcpy(round->cursor.stream, stream.data, stream.len);
        round->cursor.stream_len = stream.len;
        step_fn step = stream_plan(mover);
        if (step != NULL) {
            step(mover);
            return;
        }
        round->cursor.next = 0;
    }
    round->reached_end = !scan->page.more;
    if (scan_ends(mover)) return;
    buf_free(&scan->page.out);
    scan->page = (struct store_changed){
        .since = round->kind == PASS_ERASE ? round->partition->erased_up_to : 0,
        .after = cursor_stream(mover),
        .limit_count = PAGE_STREAMS,
        .whole = true,
        .done = page_done};
    store_changed(store_of(mover), &scan->page);
}

static void resume_done(struct store_query *query, int err)
{
    struct mover *mover = query_finished(query, err);
    if (mover == NULL) return;
    mover->scan.head = query->head;
    step_fn step = stream_plan(mover);
    (step != NULL ? step : stream_finish)(mover);
}

static void walk_begin(struct mover *mover)
{
    mover->scan.page.more = true;
    if (mover->round.cursor.next == 0)
        stream_next(mover);
    else
        query_start(mover, (struct store_query){.kind = STORE_HEAD, .done = resume_done});
}

/* ---- loading the KEEP_HOT rules ---- */

static void rules_read(struct mover *mover);
static void rules_search(struct mover *mover);

static void rules_adopt(struct mover *mover, struct slice rows)
{
    struct partition *partition = mover->round.partition;
    struct reader rules = reader_of(rows);
    struct slice prefix;
    uint64_t age_ms;
    buf_keep(&partition->rules, rows);
    partition->interval_ms = 0;
    while (rule_next(&rules, &prefix, &age_ms)) {
        uint64_t ms = age_ms / INTERVAL_SHARE;
        ms = ms < INTERVAL_MS_MIN ? INTERVAL_MS_MIN : ms > INTERVAL_MS_MAX ? INTERVAL_MS_MAX : ms;
        if (age_ms != 0 && (partition->interval_ms == 0 || ms < partition->interval_ms))
            partition->interval_ms = ms;
    }
    mover->round.reached_end = partition->interval_ms == 0;
    if (!scan_ends(mover)) walk_begin(mover);
}

static void rules_fail(struct mover *mover, int err)
{
    round_report(mover, "cannot read the rules: %s", err_text(err));
    round_fail(mover, BACKOFF_MS_MAX);
}

static void search_done(struct store_find *find, int err)
{
    struct mover *mover = CONTAINER_OF(find, struct mover, scan.find);
    if (round_interrupted(mover)) return;
    struct reader found = reader_of(buf_bytes(&find->streams));
    if (err != 0) {
        rules_fail(mover, err);
    } else if (reader_left(&found) > 0) {
        buf_keep(&mover->round.partition->rules_stream, read_slice(&found, STREAM_NAME_BYTES_MAX));
        rules_read(mover);
    } else if (find->more) {
        store_find(store_of(mover), find);
    } else {
        rules_adopt(mover, (struct slice){NULL, 0});
    }
}

/* Search the store for rules that were applied before this node started. */
static void rules_search(struct mover *mover)
{
    struct scan *scan = &mover->scan;
    if (scan->searched || !monitor_has_bucket(mover->config.monitor)) {
        rules_adopt(mover, (struct slice){NULL, 0});
        return;
    }
    scan->searched = true;
    scan->find = (struct store_find){
        .prefix = slice_str(KEEP_HOT), .streams_max = PAGE_STREAMS, .done = search_done};
    store_find(store_of(mover), &scan->find);
}

static void rules_done(struct store_query *query, int err)
{
    struct mover *mover = CONTAINER_OF(query, struct mover, scan.query);
    if (round_interrupted(mover)) return;
    if (err != 0 && err != ERR_NO_STREAM)
        rules_fail(mover, err);
    else if (query->rows_count == 0)
        rules_search(mover);
    else
        rules_adopt(mover, buf_bytes(&query->rows));
}

static void rules_read(struct mover *mover)
{
    struct slice stream = buf_bytes(&mover->round.partition->rules_stream);
    if (stream.len == 0)
        rules_search(mover);
    else
        query_start(mover, (struct store_query){.kind = STORE_ATTRIBUTES,
                                                .stream = stream,
                                                .prefix = slice_str(KEEP_HOT),
                                                .limit_count = RULES_MAX,
                                                .done = rules_done});
}

void scan_begin(struct mover *mover)
{
    if (mover->round.kind == PASS_MOVE && mover->round.cursor.stream_len == 0)
        rules_read(mover);
    else
        walk_begin(mover);
}

void scan_close(struct scan *scan)
{
    buf_free(&scan->find.after);
    buf_free(&scan->find.streams);
    buf_free(&scan->page.out);
    buf_free(&scan->query.rows);
    *scan = (struct scan){0};
}
