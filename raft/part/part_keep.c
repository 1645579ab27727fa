/* raft/part/part_keep.c -- retention: the leader moves the first record of streams that have a
 * policy.
 *
 * The policy is in the stream: attributes KEEP_MS and KEEP_BYTES, decimal numbers, either or both.
 * A stream is looked at when it changed, not more often than every AGAIN_MS, and when a slow walk
 * over all streams comes to it, for those where nothing happens. All replicas walk and notice
 * changes, so that a new leader knows where to look.
 *
 * A look, one stream at a time: policy; the first record that is young enough, by a search; the
 * records that were not counted yet, page by page; then one transaction, which holds only if the
 * policy is still the same.
 *
 * Rules: a look at the stream that has them begins a sweep, which lists all streams page by page,
 * and looks at those of a rule when nothing else is to be done. A change of a rule ends it.
 *
 * Bytes: attribute KEEP_SIZES has {varint last seq, varint bytes} for each of some pieces of the
 * stream, oldest first, so every record is read once for it. The oldest piece goes when the others
 * are enough: at least KEEP_BYTES stay, and at most 1/PIECES more.
 *
 * Failure: what goes wrong ends the look; the next one begins anew. */
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/stream/piece.h"
#include "raft/part/keep.h"
#include "raft/part/part_impl.h"

enum {
    SLOTS = 256,                 /* Streams with a policy whose changes are noticed at once. */
    AGAIN_MS = 5 * 1000,         /* Between two looks at one that changes all the time. */
    WALK_MS = 8 * 1000,          /* Between two steps of the walk, */
    WALK_STREAMS = 64,           /* each over so many streams: a million take two hours. */
    PASS_MS = 60 * 1000,         /* Between the beginnings of two walks. */
    SWEEP_MS = 3600 * 1000,      /* Between the beginnings of two sweeps. */
    BUCKET_PAUSE_MS = 60 * 1000, /* After the bucket failed. */
    PIECES = 16,                 /* Of KEEP_BYTES. */
    PIECES_MAX = 64,             /* The policy may have been another one before. */
    PAGE_RECORDS = 4096,         /* Counted at once, */
    PAGE_BYTES = 1 << 20,        /* a few ms of a worker. */
    COUNT_BYTES =
        16 << 20, /* Before the count is written, at the latest: then they are read again. */
};

struct keep_slot {
    struct buf stream;
    bool changed;
    uint64_t looked_ms;
};

struct piece {
    seq_t last;
    uint64_t bytes;
};

/* The stream that is looked at. */
struct look {
    struct buf stream;
    uint64_t ms, bytes;                 /* The policy; 0: none. */
    uint64_t ms_version, bytes_version; /* Of the attributes, to be checked. */
    uint64_t rule_ms;                   /* Of the sweep's look; else 0. */
    bool outdated;                      /* Rules have changed since it began. */
    seq_t trim;
    uint64_t cutoff_ms; /* Older records are trimmed. */
    bool may_wait;      /* Its queries may wait for the bucket. */
    struct piece pieces[PIECES_MAX];
    unsigned pieces_count;
    uint64_t counted_bytes; /* Since KEEP_SIZES was written. */
};

/* Over the streams that rules are about. */
struct sweep {
    struct buf rules;          /* Of each a slice, its prefix, and a varint, its ms. */
    struct store_changed page; /* Of all streams. */
    struct reader found;       /* Of page.out: those not looked at yet. */
    bool on, listing;
    uint64_t next_ms;
};

struct part_keep {
    struct part *part;
    bool slots_used; /* Some stream has had a policy. */
    struct keep_slot slots[SLOTS];
    struct store_find walk;
    struct reader found; /* Of walk.streams: those not looked at yet. */
    uint64_t walk_ms, pass_ms;
    bool walking, looking;
    struct buf cold_rules; /* The stream that has the KEEP_HOT rules. */
    uint64_t cold_rules_version;
    uint64_t hot_only_until_ms; /* The bucket failed, so looks do not wait for it until then. */
    struct sweep sweep;
    struct look look;
    struct store_query query;
    struct part_txn txn;
};

static bool begins(struct slice name, struct slice prefix)
{
    return name.len >= prefix.len && slice_equal((struct slice){name.data, prefix.len}, prefix);
}

/* ---- streams that change ---- */

static struct keep_slot *slot_of(struct part_keep *keep, struct slice stream)
{
    return &keep->slots[hash64(stream) % SLOTS];
}

/* Its changes are noticed from now on. */
static struct keep_slot *slot_take(struct part_keep *keep, struct slice stream)
{
    struct keep_slot *slot = slot_of(keep, stream);
    keep->slots_used = true;
    slot->looked_ms = 0;
    if (slice_equal(buf_bytes(&slot->stream), stream)) return slot;
    slot->changed = false;
    slot->stream.len = 0;
    buf_put(&slot->stream, stream.data, stream.len);
    return slot;
}

/* Before it is through: the next look at the rules begins another one, not a look that has read
 * them already. */
static void sweep_end(struct part_keep *keep)
{
    keep->sweep.on = false;
    keep->sweep.next_ms = 0;
    keep->look.outdated = true;
}

static void cold_rules_note(struct part_keep *keep, struct slice stream)
{
    buf_keep(&keep->cold_rules, stream);
    keep->cold_rules_version++;
}

struct part_cold_rules part_cold_rules(const struct part *part)
{
    return (struct part_cold_rules){buf_bytes(&part->keep->cold_rules),
                                    part->keep->cold_rules_version};
}

void keep_applied(struct part_keep *keep, const struct applied_txn *applied)
{
    const struct txn *txn = applied->txn;
    if (!applied->changed) return;
    if (keep->slots_used && txn->records_count > 0) {
        struct keep_slot *slot = slot_of(keep, txn->stream);
        if (slice_equal(buf_bytes(&slot->stream), txn->stream)) slot->changed = true;
    }
    for (unsigned i = 0; i < txn->sets_count; i++) {
        bool rule = begins(txn->sets[i].key, slice_str(KEEP_RULE));
        if (rule) sweep_end(keep);
        if (slice_starts(txn->sets[i].key, KEEP_HOT)) cold_rules_note(keep, txn->stream);
        if (rule || slice_equal(txn->sets[i].key, slice_str(KEEP_MS)) ||
            slice_equal(txn->sets[i].key, slice_str(KEEP_BYTES)) ||
            slice_is(txn->sets[i].key, KEEP_HOLD))
            slot_take(keep, txn->stream)->changed = true;
    }
}

/* ---- a look ---- */

static void look_end(struct part_keep *keep)
{
    keep->looking = false;
}

/* Nothing new begins once this node does not lead, nor by a rule that has changed. */
static bool look_over(struct part_keep *keep, int err)
{
    if (keep->look.rule_ms != 0 && keep->look.outdated) err = ERR_CANCELED;
    if (err == 0 && !keep->part->ended && part_leads(keep->part)) return false;
    look_end(keep);
    return true;
}

static void look_ask(struct part_keep *keep, enum store_query_kind kind, uint64_t from,
                     uint32_t limit, void (*done)(struct store_query *query, int err))
{
    struct buf rows = keep->query.rows;
    keep->query = (struct store_query){.kind = kind,
                                       .stream = buf_bytes(&keep->look.stream),
                                       .from = from,
                                       .limit_count = limit,
                                       .limit_bytes = PAGE_BYTES,
                                       .hot_only = !keep->look.may_wait,
                                       .rows = rows,
                                       .done = done};
    if (kind == STORE_ATTRIBUTES) keep->query.prefix = slice_str(KEEP_PREFIX);
    store_query(keep->part->store, &keep->query);
}

static void look_allow_wait(struct part_keep *keep)
{
    keep->look.may_wait = env_now_ms(keep->part->env) >= keep->hot_only_until_ms;
}

/* Whether a query needed the bucket in vain. The look then goes on with what it knows. */
static bool bucket_failed(struct part_keep *keep, int err)
{
    if (err == ERR_COLD && keep->look.may_wait)
        keep->hot_only_until_ms = env_now_ms(keep->part->env) + BUCKET_PAUSE_MS;
    return err == ERR_COLD || err == ERR_COLD_LOST;
}

static void txn_done(struct part_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    look_end(CONTAINER_OF(txn, struct part_keep, txn));
}

static void look_write(struct part_keep *keep)
{
    const struct look *look = &keep->look;
    struct buf sizes = {0}, bytes = {0};
    struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_MS), .number = look->ms_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_BYTES), .number = look->bytes_version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(KEEP_HOLD)}};
    for (unsigned i = 0; i < look->pieces_count; i++) {
        buf_varint(&sizes, look->pieces[i].last);
        buf_varint(&sizes, look->pieces[i].bytes);
    }
    struct txn_set set = {.key = slice_str(KEEP_SIZES), .value = buf_bytes(&sizes)};
    struct txn txn = {.stream = buf_bytes(&look->stream),
                      .trim = look->trim,
                      .checks = checks,
                      .checks_count = ARRAY_COUNT(checks),
                      .sets = &set,
                      .sets_count = look->counted_bytes > 0};
    CHECK(txn_encode(&txn, &bytes) == 0);
    keep->txn = (struct part_txn){.txn = buf_bytes(&bytes), .done = txn_done};
    part_txn(keep->part, &keep->txn);
    buf_free(&sizes);
    buf_free(&bytes);
}

/* All that has to be known is. */
static void look_judge(struct part_keep *keep)
{
    struct look *look = &keep->look;
    uint64_t enough = look->bytes / PIECES < COUNT_BYTES ? look->bytes / PIECES : COUNT_BYTES;
    bool trims = look->trim > keep->query.head.first;
    if (!trims && (look->counted_bytes == 0 || look->counted_bytes < enough))
        look_end(keep);
    else
        look_write(keep);
}

/* ---- bytes ---- */

static void piece_add(struct look *look, seq_t seq, uint64_t bytes)
{
    struct piece *pieces = look->pieces;
    bool fresh =
        look->pieces_count == 0 || pieces[look->pieces_count - 1].bytes >= look->bytes / PIECES;
    if (fresh && look->pieces_count == PIECES_MAX) { /* The oldest two become one. */
        pieces[1].bytes += pieces[0].bytes;
        memmove(pieces, pieces + 1, --look->pieces_count * sizeof(pieces[0]));
    }
    if (fresh) pieces[look->pieces_count++] = (struct piece){0};
    pieces[look->pieces_count - 1].last = seq;
    pieces[look->pieces_count - 1].bytes += bytes;
    look->counted_bytes += bytes;
}

/* Let go of the oldest pieces that are not needed. */
static void pieces_drop(struct look *look)
{
    uint64_t total = 0;
    unsigned gone = 0;
    for (unsigned i = 0; i < look->pieces_count; i++)
        total += look->pieces[i].bytes;
    while (gone < look->pieces_count && total - look->pieces[gone].bytes >= look->bytes) {
        total -= look->pieces[gone].bytes;
        if (look->trim <= look->pieces[gone].last) look->trim = look->pieces[gone].last + 1;
        gone++;
    }
    look->pieces_count -= gone;
    memmove(look->pieces, look->pieces + gone, look->pieces_count * sizeof(look->pieces[0]));
}

static void count_ask(struct part_keep *keep);

static void count_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct reader r = reader_of(buf_bytes(&query->rows));
    if (bucket_failed(keep, err)) {
        if (!look_over(keep, 0)) look_judge(keep);
        return;
    }
    if (look_over(keep, err)) return;
    while (reader_left(&r) > 0) {
        struct record_view record;
        size_t before = reader_left(&r);
        record_decode(&r, &record);
        if (r.failed) break;
        piece_add(&keep->look, record.seq, before - reader_left(&r));
    }
    pieces_drop(&keep->look);
    if (query->more && keep->look.counted_bytes < COUNT_BYTES) {
        count_ask(keep);
        return;
    }
    if (query->more) slot_take(keep, buf_bytes(&keep->look.stream))->changed = true; /* At once. */
    look_judge(keep);
}

static void count_ask(struct part_keep *keep)
{
    const struct look *look = &keep->look;
    seq_t counted = look->pieces_count == 0 ? 0 : look->pieces[look->pieces_count - 1].last;
    if (counted + 1 < look->trim) counted = look->trim - 1;
    if (counted < keep->query.head.first) counted = 0;
    look_allow_wait(keep);
    look_ask(keep, STORE_RECORDS, counted == 0 ? 0 : counted + 1, PAGE_RECORDS, count_done);
}

/* ---- age ---- */

static void age_known(struct part_keep *keep)
{
    if (keep->look.bytes != 0)
        count_ask(keep);
    else
        look_judge(keep);
}

static void age_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct record_view record = {.seq = err == 0 ? query->head.last + 1 : 0};
    if (look_over(keep, bucket_failed(keep, err) ? 0 : err)) return;
    if (err == 0 && query->rows_count > 0) record_decode(&r, &record);
    if (keep->look.trim < record.seq) keep->look.trim = record.seq;
    age_known(keep);
}

/* Cold pieces that have expired as a whole are trimmed without the bucket. It is needed only if the
 * cutoff falls inside a piece. */
static void cold_age_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct look *look = &keep->look;
    struct cold_piece piece = {0};
    if (look_over(keep, err)) return;
    for (struct reader r = reader_of(buf_bytes(&query->rows)); reader_left(&r) > 0;) {
        cold_piece_decode(&r, &piece);
        if (r.failed || piece.last_ms >= (int64_t)look->cutoff_ms) break;
        if (look->trim <= piece.last) look->trim = piece.last + 1;
    }
    if (query->more && piece.last_ms < (int64_t)look->cutoff_ms) {
        look_ask(keep, STORE_PIECES, piece.last + 1, PAGE_RECORDS, cold_age_done);
    } else if (piece.first_ms < (int64_t)look->cutoff_ms) {
        look_allow_wait(keep);
        look_ask(keep, STORE_RECORDS_AT, look->cutoff_ms, 1, age_done);
    } else {
        age_known(keep);
    }
}

static void age_ask(struct part_keep *keep, uint64_t cutoff_ms)
{
    keep->look.cutoff_ms = cutoff_ms;
    if (cold_has(&keep->query.head, keep->query.head.cold))
        look_ask(keep, STORE_PIECES, 0, 1, cold_age_done); /* Mostly, the first one decides. */
    else
        look_ask(keep, STORE_RECORDS_AT, cutoff_ms, 1, age_done);
}

/* Wrong clocks may have moved the time of entries by years. */
static int64_t age_now(const struct part_keep *keep)
{
    int64_t now_ms = clock_now(keep->part), limit_ms = keep->part->config.times->expiry_ms;
    return now_ms < limit_ms ? now_ms : limit_ms;
}

/* ---- rules ---- */

static void page_done(struct store_changed *page, int err)
{
    struct sweep *sweep = CONTAINER_OF(page, struct sweep, page);
    sweep->listing = false;
    sweep->on = sweep->on && err == 0;
    sweep->found = reader_of(buf_bytes(&page->out));
}

static void page_ask(struct part_keep *keep, struct slice after)
{
    struct sweep *sweep = &keep->sweep;
    struct buf before = sweep->page.out; /* after may lie in it. */
    sweep->page =
        (struct store_changed){.after = after, .limit_count = WALK_STREAMS, .done = page_done};
    sweep->listing = true;
    store_changed(keep->part->store, &sweep->page);
    buf_free(&before);
}

/* Begin a sweep by the rules among a stream's attributes, if it has some and one is due. */
static void rules_read(struct part_keep *keep, struct slice rows)
{
    struct sweep *sweep = &keep->sweep;
    uint64_t now_ms = env_now_ms(keep->part->env);
    if (sweep->on || now_ms < sweep->next_ms || keep->look.outdated) return;
    sweep->rules.len = 0;
    for (struct reader r = reader_of(rows); reader_left(&r) > 0 && !r.failed;) {
        struct item_view item;
        size_t skip = strlen(KEEP_RULE);
        item_decode(&r, &item);
        if (r.failed || !begins(item.key, slice_str(KEEP_RULE))) continue;
        buf_slice(&sweep->rules,
                  (struct slice){(const char *)item.key.data + skip, item.key.len - skip});
        buf_varint(&sweep->rules, keep_number(item.value));
    }
    if (sweep->rules.len == 0) return;
    sweep->next_ms = now_ms + SWEEP_MS;
    sweep->on = true;
    page_ask(keep, (struct slice){NULL, 0});
}

/* ---- the policy ---- */

static void pieces_read(struct look *look, struct slice value)
{
    struct reader r = reader_of(value);
    while (reader_left(&r) > 0 && !r.failed && look->pieces_count < PIECES_MAX) {
        struct piece *piece = &look->pieces[look->pieces_count++];
        piece->last = read_varint(&r);
        piece->bytes = read_varint(&r);
    }
    if (r.failed) look->pieces_count = 0;
}

static void policy_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct look *look = &keep->look;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct slice times = {NULL, 0};
    bool held = false;
    if (look_over(keep, err)) return;
    while (reader_left(&r) > 0 && !r.failed) {
        struct item_view item;
        item_decode(&r, &item);
        if (slice_equal(item.key, slice_str(KEEP_MS))) {
            look->ms = keep_number(item.value);
            look->ms_version = item.version;
        } else if (slice_equal(item.key, slice_str(KEEP_BYTES))) {
            look->bytes = keep_number(item.value);
            look->bytes_version = item.version;
        } else if (slice_is(item.key, KEEP_HOLD)) {
            held = true;
        } else if (slice_equal(item.key, slice_str(KEEP_SIZES))) {
            pieces_read(look, item.value);
        } else if (slice_equal(item.key, slice_str(KEEP_TIMES))) {
            times = item.value;
        } else if (slice_starts(item.key, KEEP_HOT) && keep->cold_rules.len == 0) {
            cold_rules_note(keep, buf_bytes(&look->stream));
        }
    }
    if (look->ms_version == 0) look->ms = look->rule_ms;
    rules_read(keep, buf_bytes(&query->rows));
    int64_t now_ms = age_now(keep);
    if (held) look->ms = look->bytes = 0;
    /* While expiry is paused, now_ms is 0. A size limit needs no clock, so it still applies. */
    bool ages = look->ms != 0 && look->ms < (uint64_t)now_ms;
    if (ages) look->trim = keep_time_first(times, (uint64_t)now_ms - look->ms);
    if (ages)
        age_ask(keep, (uint64_t)backdated_cutoff(keep->part->config.times->backdated,
                                                 now_ms - (int64_t)look->ms));
    else if (look->bytes != 0)
        count_ask(keep);
    else
        look_end(keep);
}

static void look_begin(struct part_keep *keep, struct slice stream)
{
    struct buf name = keep->look.stream;
    name.len = 0;
    buf_put(&name, stream.data, stream.len);
    keep->look = (struct look){.stream = name};
    keep->looking = true;
    look_ask(keep, STORE_ATTRIBUTES, 0, PIECES, policy_done);
}

/* ---- the sweep ---- */

/* 0: no rule is about this stream. */
static uint64_t rule_of(const struct sweep *sweep, struct slice stream)
{
    for (struct reader r = reader_of(buf_bytes(&sweep->rules)); reader_left(&r) > 0;) {
        struct slice prefix = read_slice(&r, KEY_BYTES_MAX);
        uint64_t ms = read_varint(&r);
        if (begins(stream, prefix)) return ms;
    }
    return 0;
}

/* One step: a look at the next stream that has a rule and records, or the next page. */
static void sweep_tick(struct part_keep *keep)
{
    struct sweep *sweep = &keep->sweep;
    if (sweep->on && !part_leads(keep->part)) sweep_end(keep);
    while (sweep->on && !sweep->listing && !keep->looking) {
        struct stream_head head;
        struct slice stream = read_slice(&sweep->found, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&sweep->found, &head);
        sweep->on = !sweep->found.failed; /* Behind the last page. */
        uint64_t ms = sweep->on && head.first <= head.last ? rule_of(sweep, stream) : 0;
        if (ms != 0) look_begin(keep, stream);
        keep->look.rule_ms = ms;
        if (sweep->on && reader_left(&sweep->found) == 0 && sweep->page.more)
            page_ask(keep, stream);
    }
}

/* ---- whose turn it is ---- */

static void walk_done(struct store_find *walk, int err)
{
    struct part_keep *keep = CONTAINER_OF(walk, struct part_keep, walk);
    keep->walking = false;
    if (err != 0 || !walk->more) walk->after.len = 0;
    keep->found = reader_of(buf_bytes(&walk->streams));
    if (err != 0) keep->found = (struct reader){0};
}

static void walk_tick(struct part_keep *keep, uint64_t now_ms)
{
    if (keep->walking) return; /* A worker thread is writing to keep->walk. */
    bool begins = keep->walk.after.len == 0;
    if (now_ms < keep->walk_ms || (begins && now_ms < keep->pass_ms)) return;
    if (begins) keep->pass_ms = now_ms + PASS_MS;
    keep->walk_ms = now_ms + WALK_MS;
    keep->walking = true;
    keep->walk.prefix = slice_str(KEEP_PREFIX);
    keep->walk.streams_max = WALK_STREAMS;
    keep->walk.done = walk_done;
    store_find(keep->part->store, &keep->walk);
}

void keep_tick(struct part_keep *keep)
{
    uint64_t now_ms = env_now_ms(keep->part->env);
    if (keep->looking || keep->sweep.listing) return;
    if (!keep->walking && reader_left(&keep->found) > 0) {
        struct slice stream = read_slice(&keep->found, STREAM_NAME_BYTES_MAX);
        bool leads = part_leads(keep->part);
        if (!slot_of(keep, stream)->changed) slot_take(keep, stream)->changed = !leads;
        if (leads) look_begin(keep, stream);
        return;
    }
    unsigned slots_count = keep->slots_used && part_leads(keep->part) ? SLOTS : 0;
    for (unsigned i = 0; i < slots_count; i++) {
        struct keep_slot *slot = &keep->slots[i];
        if (!slot->changed || now_ms < slot->looked_ms + AGAIN_MS) continue;
        slot->changed = false;
        slot->looked_ms = now_ms;
        look_begin(keep, buf_bytes(&slot->stream));
        return;
    }
    walk_tick(keep, now_ms);
    sweep_tick(keep);
}

bool keep_is_calm(const struct part_keep *keep)
{
    return !keep->looking && !keep->walking && !keep->sweep.on && reader_left(&keep->found) == 0;
}

/* ---- life ---- */

struct part_keep *keep_create(struct part *part)
{
    struct part_keep *keep = mem_zero(sizeof(*keep));
    keep->part = part;
    return keep;
}

void keep_free(struct part_keep *keep)
{
    for (unsigned i = 0; i < SLOTS; i++)
        buf_free(&keep->slots[i].stream);
    buf_free(&keep->walk.after);
    buf_free(&keep->walk.streams);
    buf_free(&keep->cold_rules);
    buf_free(&keep->sweep.rules);
    buf_free(&keep->sweep.page.out);
    buf_free(&keep->look.stream);
    buf_free(&keep->query.rows);
    free(keep);
}
