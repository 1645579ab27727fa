/* log/store/dependents.c -- finds and counts the records that depend on a record, such as the
 * reactions to a message. See apply_impl.h.
 *
 * Each new dependent is checked against a limit. Listing the earlier ones every time would take
 * quadratic time, so their counts are cached, and only later ones are read. A fetch copies the
 * count that it relies on, because the cache may drop it before the entry is applied. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/apply_impl.h"

/* ---- listing ---- */

static int seq_order(const void *a, const void *b)
{
    seq_t x = get_u64(a), y = get_u64(b);
    return x < y ? -1 : x > y;
}

/* Append what a table knows to be DEPENDENT on ref, from seq first on. */
static void table_dependents(const struct memtable *table, struct slice stream, seq_t ref,
                             seq_t first, struct dependents *found)
{
    struct row_key from;
    struct memtable_iter iter;
    struct row row;
    struct xref_row xref;
    row_key_xref(&from, stream, ref, first);
    struct slice prefix = {from.bytes, from.len - sizeof(seq_t)};
    for (memtable_seek(table, row_key_bytes(&from), &iter);
         memtable_row(&iter, &row) && slice_begins(row.key, prefix); memtable_step(&iter)) {
        CHECK(xref_row_get(row.value, &xref));
        if (xref.flags & RECORD_DEPENDENT) dependents_add(found, row_key_seq(row.key), xref.kind);
    }
}

/* A record lies in a run and in a table that was written and still stays: keep each once. */
static void seqs_settle(struct buf *seqs)
{
    size_t count = seqs->len / DEPENDENT_BYTES, kept = 0;
    if (count == 0) return;
    qsort(seqs->data, count, DEPENDENT_BYTES, seq_order);
    for (size_t i = 0; i < count; i++) {
        uint8_t *at = seqs->data + i * DEPENDENT_BYTES;
        uint8_t *end = seqs->data + kept * DEPENDENT_BYTES;
        if (kept > 0 && get_u64(at) == get_u64(end - DEPENDENT_BYTES)) continue;
        memmove(end, at, DEPENDENT_BYTES);
        kept++;
    }
    seqs->len = kept * DEPENDENT_BYTES;
}

static void add_from_tables(struct change *c, seq_t ref, seq_t first, struct dependents *found)
{
    const struct view *view = c->store->view;
    table_dependents(c->store->active, c->txn->stream, ref, first, found);
    for (unsigned i = 0; i < view->tables_count; i++)
        table_dependents(view->tables[i].table, c->txn->stream, ref, first, found);
    seqs_settle(&found->seqs);
    c->work += found->seqs.len / DEPENDENT_BYTES / 4;
}

const struct buf *dependents_find(struct change *c, seq_t ref)
{
    struct dependents *found = fetch_dependents(c->fetch, c->txn->stream, ref);
    CHECK(found != NULL); /* store_fetch made it ready. */
    if (found->whole) return &found->seqs;
    add_from_tables(c, ref, found->before.through + 1, found);
    found->whole = true;
    return &found->seqs;
}

/* ---- counting ---- */

enum {
    CACHED_FROM = 16, /* Fewer dependents are listed again. */
    SETS = 512,
    WAYS = 16,
};

struct cached_count {
    seq_t ref;
    uint64_t priority; /* The lowest of a set is evicted first. */
    struct dependents_count count;
    size_t stream_len;
    char stream[];
};

/* It is set-associative, and holds at most 1 MiB for chats. */
struct count_cache {
    uint64_t evicted_priority; /* That of the count that was evicted last. */
    struct cached_count *sets[SETS][WAYS];
};

static struct cached_count **set_of(struct count_cache *cache, struct slice stream, seq_t ref)
{
    return cache->sets[hash64_seed(stream, ref) % SETS];
}

static struct cached_count *count_find(struct store *store, struct slice stream, seq_t ref)
{
    if (store->applier.counts == NULL) return NULL;
    struct cached_count **set = set_of(store->applier.counts, stream, ref);
    for (size_t i = 0; i < WAYS && set[i] != NULL; i++)
        if (set[i]->ref == ref &&
            slice_equal((struct slice){set[i]->stream, set[i]->stream_len}, stream))
            return set[i];
    return NULL;
}

/* Replace the count that is least worth keeping. */
static struct cached_count *count_add(struct store *store, struct slice stream, seq_t ref)
{
    if (store->applier.counts == NULL) store->applier.counts = mem_zero(sizeof(struct count_cache));
    struct cached_count **set = set_of(store->applier.counts, stream, ref), **least = set;
    for (size_t i = 1; i < WAYS && *least != NULL; i++)
        if (set[i] == NULL || set[i]->priority < (*least)->priority) least = &set[i];
    if (*least != NULL) store->applier.counts->evicted_priority = (*least)->priority;
    free(*least);
    *least = mem_alloc(sizeof(**least) + stream.len);
    **least = (struct cached_count){.ref = ref, .stream_len = stream.len};
    memcpy((*least)->stream, stream.data, stream.len);
    return *least;
}

void dependents_forget(struct store *store)
{
    for (size_t i = 0; store->applier.counts != NULL && i < SETS; i++)
        for (size_t way = 0; way < WAYS; way++)
            free(store->applier.counts->sets[i][way]);
    free(store->applier.counts);
    store->applier.counts = NULL;
}

struct dependents_count dependents_counted(struct store *store, struct slice stream, seq_t ref)
{
    /* The cache is valid only if no install has come between the entries. */
    bool valid =
        store->applier.entry != NULL || store->applier.next_index == store->facts.index + 1;
    const struct cached_count *cached = valid ? count_find(store, stream, ref) : NULL;
    return cached != NULL ? cached->count : (struct dependents_count){0};
}

static struct dependents_count count_dependents(struct change *c, seq_t ref)
{
    const struct buf *seqs = dependents_find(c, ref);
    struct cached_count *cached = count_find(c->store, c->txn->stream, ref);
    struct dependents_count count =
        cached != NULL ? cached->count : fetch_dependents(c->fetch, c->txn->stream, ref)->before;
    uint32_t before = count.all;
    for (size_t end = seqs->len; end > 0; end -= DEPENDENT_BYTES) {
        const uint8_t *one = seqs->data + end - DEPENDENT_BYTES;
        if (get_u64(one) <= count.through) break;
        uint16_t kind = get_u16(one + sizeof(seq_t));
        if (kind < COUNTED_KINDS) count.by_kind[kind]++;
        count.all++;
    }
    c->work += (count.all - before) / 256;
    count.through = c->head.last;
    if (count.all < CACHED_FROM) return count;
    if (cached == NULL) cached = count_add(c->store, c->txn->stream, ref);
    cached->count = count;
    /* As in GreedyDual, a count stays longer the more it would cost to rebuild. */
    cached->priority = c->store->applier.counts->evicted_priority + count.all + 1;
    return count;
}

/* Count a kind that the cache leaves out. For these, the fetch has listed all dependents. */
static uint32_t count_kind(struct change *c, seq_t ref, uint16_t kind)
{
    const struct buf *seqs = dependents_find(c, ref);
    uint32_t count = 0;
    for (size_t at = sizeof(seq_t); at < seqs->len; at += DEPENDENT_BYTES)
        count += get_u16(seqs->data + at) == kind;
    c->work += seqs->len / DEPENDENT_BYTES / 256;
    return count;
}

bool dependent_fits(struct change *c, const struct txn_record *record)
{
    const struct dependents_count count = count_dependents(c, record->ref);
    if (c->txn->dependents_max == 0) return count.all < ERASE_DEPENDENTS_MAX;
    uint32_t same_kind = record->kind < COUNTED_KINDS ? count.by_kind[record->kind]
                                                      : count_kind(c, record->ref, record->kind);
    return count.all < DEPENDENTS_MAX && same_kind < c->txn->dependents_max;
}
