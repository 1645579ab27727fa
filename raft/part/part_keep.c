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
 * Undo: while a shortened policy can be undone, the leader computes two boundaries. It hides what
 * the policy does not keep, and trims only what none of the earlier policies keeps. The first
 * boundary can also move back, so a longer policy shows the records again.
 *
 * Failure: what goes wrong ends the look; the next one begins anew. */
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "log/stream/piece.h"
#include "log/stream/row.h"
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

/* A policy's limits, and the first record that it keeps. */
struct bound {
    uint64_t ms, bytes; /* 0: no limit. */
    uint64_t cutoff_ms; /* It keeps no older records; 0: age does not count. */
    seq_t first;
};

/* The stream that is looked at. */
struct look {
    struct buf stream;
    struct stream_head head; /* When the policy was read. */
    struct bound hide, trim;
    struct bound *aging; /* The one whose age limit is being searched for. */
    uint64_t ms_version, bytes_version, hold_version, undo_version; /* To be checked. */
    bool by_rule;                                                   /* The rules apply to it. */
    bool outdated;  /* Rules have changed since it began. */
    bool hides;     /* Records are hidden, or may have to be. */
    bool suspended; /* By a hold or a pause: hidden records may return, but no others go. */
    bool partial;   /* The rule or the bucket was unavailable, so do not unhide any records. */
    bool may_wait;  /* Its queries may wait for the bucket. */
    struct piece pieces[PIECES_MAX];
    unsigned pieces_count;
    uint64_t counted_bytes; /* Since KEEP_SIZES was written. */
};

/* Over the streams that rules are about. */
struct sweep {
    struct buf rules;          /* The attributes, as item_encode gives them. Empty: unknown. */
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
    keep->sweep.rules.len = 0;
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
            slice_is(txn->sets[i].key, KEEP_HOLD) || slice_is(txn->sets[i].key, KEEP_UNDO))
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
    if (keep->look.by_rule && keep->look.outdated) err = ERR_CANCELED;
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
                                       .with_hidden = true,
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
    bool failed = err == ERR_COLD || err == ERR_COLD_LOST;
    keep->look.partial |= failed;
    return failed;
}

static void txn_done(struct part_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    look_end(CONTAINER_OF(txn, struct part_keep, txn));
}

static void look_write(struct part_keep *keep, seq_t hide)
{
    const struct look *look = &keep->look;
    struct buf sizes = {0}, bytes = {0};
    struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_MS), .number = look->ms_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_BYTES), .number = look->bytes_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_HOLD), .number = look->hold_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(KEEP_UNDO), .number = look->undo_version}};
    for (unsigned i = 0; i < look->pieces_count; i++) {
        buf_varint(&sizes, look->pieces[i].last);
        buf_varint(&sizes, look->pieces[i].bytes);
    }
    struct txn_set set = {.key = slice_str(KEEP_SIZES), .value = buf_bytes(&sizes)};
    struct txn txn = {.stream = buf_bytes(&look->stream),
                      .trim = look->trim.first,
                      .hide = hide,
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

/* Return the txn.hide that this look needs, or 0. */
static seq_t hide_target(const struct part_keep *keep)
{
    const struct look *look = &keep->look;
    const struct stream_head *head = &look->head;
    seq_t now = stream_head_shown(*head).first;
    seq_t wanted = look->hide.first > head->first ? look->hide.first : head->first;
    if (!look->hides || wanted == now || *keep->part->config.level < LEVEL_UNDELETE) return 0;
    return (wanted > now ? look->suspended : look->partial) ? 0 : wanted;
}

/* All that has to be known is. */
static void look_judge(struct part_keep *keep)
{
    struct look *look = &keep->look;
    uint64_t piece = look->hide.bytes / PIECES, enough = piece < COUNT_BYTES ? piece : COUNT_BYTES;
    seq_t hide = hide_target(keep);
    bool trims = look->trim.first > keep->query.head.first;
    if (!trims && hide == 0 && (look->counted_bytes == 0 || look->counted_bytes < enough))
        look_end(keep);
    else
        look_write(keep, hide);
}

/* ---- bytes ---- */

static void piece_add(struct look *look, seq_t seq, uint64_t bytes)
{
    struct piece *pieces = look->pieces;
    bool fresh = look->pieces_count == 0 ||
                 pieces[look->pieces_count - 1].bytes >= look->hide.bytes / PIECES;
    if (fresh && look->pieces_count == PIECES_MAX) { /* The oldest two become one. */
        pieces[1].bytes += pieces[0].bytes;
        memmove(pieces, pieces + 1, --look->pieces_count * sizeof(pieces[0]));
    }
    if (fresh) pieces[look->pieces_count++] = (struct piece){0};
    pieces[look->pieces_count - 1].last = seq;
    pieces[look->pieces_count - 1].bytes += bytes;
    look->counted_bytes += bytes;
}

static void bound_raise(struct bound *bound, seq_t first)
{
    if (bound->first < first) bound->first = first;
}

/* Move the bound past the oldest pieces that it does not need, and return their number. */
static unsigned pieces_pass(const struct look *look, struct bound *bound)
{
    uint64_t total = 0;
    unsigned gone = 0;
    for (unsigned i = 0; i < look->pieces_count; i++)
        total += look->pieces[i].bytes;
    while (bound->bytes != 0 && gone < look->pieces_count &&
           total - look->pieces[gone].bytes >= bound->bytes) {
        total -= look->pieces[gone].bytes;
        bound_raise(bound, look->pieces[gone++].last + 1);
    }
    return gone;
}

static void pieces_drop(struct look *look)
{
    (void)pieces_pass(look, &look->hide);
    unsigned gone = pieces_pass(look, &look->trim);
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
    keep->look.partial |= query->more;
    look_judge(keep);
}

static void count_ask(struct part_keep *keep)
{
    const struct look *look = &keep->look;
    seq_t counted = look->pieces_count == 0 ? 0 : look->pieces[look->pieces_count - 1].last;
    if (counted + 1 < look->trim.first) counted = look->trim.first - 1;
    if (counted < keep->query.head.first) counted = 0;
    look_allow_wait(keep);
    look_ask(keep, STORE_RECORDS, counted == 0 ? 0 : counted + 1, PAGE_RECORDS, count_done);
}

/* ---- age ---- */

static void age_ask(struct part_keep *keep, struct bound *bound);

static void age_known(struct part_keep *keep)
{
    struct look *look = &keep->look;
    if (look->aging == NULL && look->hide.cutoff_ms != 0)
        age_ask(keep, &look->hide);
    else if (look->aging != &look->trim && look->trim.cutoff_ms != 0)
        age_ask(keep, &look->trim);
    else if (look->hide.bytes != 0)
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
    bound_raise(keep->look.aging, record.seq);
    age_known(keep);
}

/* Cold pieces that have expired as a whole are trimmed without the bucket. It is needed only if the
 * cutoff falls inside a piece. */
static void cold_age_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct bound *bound = keep->look.aging;
    struct cold_piece piece = {0};
    if (look_over(keep, err)) return;
    for (struct reader r = reader_of(buf_bytes(&query->rows)); reader_left(&r) > 0;) {
        cold_piece_decode(&r, &piece);
        if (r.failed || piece.last_ms >= (int64_t)bound->cutoff_ms) break;
        bound_raise(bound, piece.last + 1);
    }
    if (query->more && piece.last_ms < (int64_t)bound->cutoff_ms) {
        look_ask(keep, STORE_PIECES, piece.last + 1, PAGE_RECORDS, cold_age_done);
    } else if (piece.first_ms < (int64_t)bound->cutoff_ms) {
        look_allow_wait(keep);
        look_ask(keep, STORE_RECORDS_AT, bound->cutoff_ms, 1, age_done);
    } else {
        age_known(keep);
    }
}

static void age_ask(struct part_keep *keep, struct bound *bound)
{
    keep->look.aging = bound;
    if (cold_has(&keep->query.head, keep->query.head.cold))
        look_ask(keep, STORE_PIECES, 0, 1, cold_age_done); /* Mostly, the first one decides. */
    else
        look_ask(keep, STORE_RECORDS_AT, bound->cutoff_ms, 1, age_done);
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
    sweep->page = (struct store_changed){
        .after = after, .limit_count = WALK_STREAMS, .whole = true, .done = page_done};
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
        item_decode(&r, &item);
        if (!r.failed && slice_starts(item.key, KEEP_RULE)) item_encode(&item, &sweep->rules);
    }
    if (sweep->rules.len == 0) return;
    sweep->next_ms = now_ms + SWEEP_MS;
    sweep->on = true;
    page_ask(keep, (struct slice){NULL, 0});
}

/* Return the value of the attribute <kind><prefix> whose prefix matches the stream's name, or an
 * empty slice. */
static struct slice rule_of(const struct sweep *sweep, const char *kind, struct slice stream)
{
    for (struct reader r = reader_of(buf_bytes(&sweep->rules)); reader_left(&r) > 0;) {
        struct item_view item;
        item_decode(&r, &item);
        if (slice_starts(item.key, kind) && begins(stream, slice_from(item.key, strlen(kind))))
            return item.value;
    }
    return (struct slice){NULL, 0};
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

/* Widen the limits for trimming to the earlier ones that have not lapsed. A rule's list says
 * nothing about sizes. An entry that has lapsed by `hiding_ms` only delays the trim. */
static void undo_read(struct look *look, struct slice list, bool of_rule, uint64_t now_ms,
                      uint64_t hiding_ms)
{
    struct reader r = reader_of(list);
    for (struct keep_undo undo; keep_undo_next(&r, now_ms, &undo);) {
        look->hides |= undo.until_ms > hiding_ms;
        look->trim.ms = keep_longer(look->trim.ms, undo.ms);
        if (!of_rule) look->trim.bytes = keep_longer(look->trim.bytes, undo.bytes);
    }
}

static void bound_begin(const struct part_keep *keep, struct bound *bound, struct slice times,
                        uint64_t now_ms)
{
    if (bound->ms == 0 || bound->ms >= now_ms) return;
    bound->first = keep_time_first(times, now_ms - bound->ms);
    bound->cutoff_ms = (uint64_t)backdated_cutoff(keep->part->config.times->backdated,
                                                  (int64_t)(now_ms - bound->ms));
}

/* While expiry is paused, now_ms is 0. A size limit needs no clock, so it still applies. Hiding
 * destroys nothing, so it then goes by the clocks. */
static void bounds_begin(struct part_keep *keep, struct slice undo, struct slice times,
                         uint64_t now_ms)
{
    struct look *look = &keep->look;
    struct slice stream = buf_bytes(&look->stream), rule_undo = {NULL, 0};
    uint64_t hiding_ms = now_ms != 0 ? now_ms : (uint64_t)clock_now(keep->part);
    look->head = keep->query.head;
    look->hides = look->head.shown != 0;
    /* An undo should not have to wait for the sweep. */
    look->by_rule |= look->hides || undo.len > 0;
    if (look->by_rule && look->ms_version == 0) {
        struct slice rule = rule_of(&keep->sweep, KEEP_RULE, stream);
        look->partial = rule.len == 0;
        look->hide.ms = keep_number(rule);
        rule_undo = rule_of(&keep->sweep, KEEP_RULE_UNDO, stream);
    }
    look->by_rule &= look->ms_version == 0;
    look->trim = look->hide;
    if (look->suspended) {
        look->trim = (struct bound){0};
        if (!look->hides) look->hide = look->trim;
    } else {
        undo_read(look, undo, false, now_ms, hiding_ms);
        undo_read(look, rule_undo, true, now_ms, hiding_ms);
    }
    bound_begin(keep, &look->trim, times, now_ms);
    if (look->hides) bound_begin(keep, &look->hide, times, hiding_ms);
}

static void policy_done(struct store_query *query, int err)
{
    struct part_keep *keep = CONTAINER_OF(query, struct part_keep, query);
    struct look *look = &keep->look;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct slice times = {NULL, 0}, undo = {NULL, 0};
    if (look_over(keep, err)) return;
    uint64_t now_ms = (uint64_t)age_now(keep);
    while (reader_left(&r) > 0 && !r.failed) {
        struct item_view item;
        item_decode(&r, &item);
        if (slice_equal(item.key, slice_str(KEEP_MS))) {
            look->hide.ms = keep_number(item.value);
            look->ms_version = item.version;
        } else if (slice_equal(item.key, slice_str(KEEP_BYTES))) {
            look->hide.bytes = keep_number(item.value);
            look->bytes_version = item.version;
        } else if (slice_is(item.key, KEEP_HOLD)) {
            look->suspended = true;
            look->hold_version = item.version;
        } else if (slice_is(item.key, KEEP_PAUSE)) {
            look->suspended |= keep_number(item.value) > now_ms;
        } else if (slice_is(item.key, KEEP_UNDO)) {
            undo = item.value;
            look->undo_version = item.version;
        } else if (slice_equal(item.key, slice_str(KEEP_SIZES))) {
            pieces_read(look, item.value);
        } else if (slice_equal(item.key, slice_str(KEEP_TIMES))) {
            times = item.value;
        } else if (slice_starts(item.key, KEEP_HOT) && keep->cold_rules.len == 0) {
            cold_rules_note(keep, buf_bytes(&look->stream));
        }
    }
    bounds_begin(keep, undo, times, now_ms);
    rules_read(keep, buf_bytes(&query->rows));
    age_known(keep);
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

/* One step: a look at the next stream that has hidden records, or a rule and records; or the next
 * page. */
static void sweep_tick(struct part_keep *keep)
{
    struct sweep *sweep = &keep->sweep;
    if (sweep->on && !part_leads(keep->part)) sweep_end(keep);
    if (!part_leads(keep->part)) sweep->rules.len = 0; /* An install may change them unnoticed. */
    while (sweep->on && !sweep->listing && !keep->looking) {
        struct stream_head head;
        struct slice stream = read_slice(&sweep->found, STREAM_NAME_BYTES_MAX);
        /* This fails after the last page. */
        sweep->on = head_row_get(read_slice(&sweep->found, HEAD_BYTES_MAX), &head);
        if (sweep->on && head.first <= head.last &&
            (head.shown != 0 || keep_number(rule_of(sweep, KEEP_RULE, stream)) != 0)) {
            look_begin(keep, stream);
            keep->look.by_rule = true;
        }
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
