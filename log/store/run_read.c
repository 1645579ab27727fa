/* log/store/run_read.c -- reading a run by key and in order, through the block cache.
 *
 * Happy path: the top index, in memory, names an index block, which names a block of rows; each is
 * found in the cache, or read, checked and put there.
 * Failure modes: a frame whose checksum or form is wrong counts as damage and ends the read with
 * ERR_CORRUPT; nothing of it is given to anybody.
 * Invariant: an iterator that is valid holds the block its row lies in. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/store/run.h"
#include "log/store/run_files.h"

enum { CHECK_STEP_BYTES = 4 * 1024 * 1024 }; /* Some 10 ms of a core. */

struct run {
    struct env *env;
    struct cache *cache;
    char *path;
    struct file_key key;
    _Atomic uint64_t *damage;
    uint64_t bytes;
    struct run_footer footer; /* top: empty; its rows are in `top`. */
    struct buf top;
    index_t newest; /* The highest of top, where all are known. */
    unsigned holds;
    unsigned refs;
    _Atomic bool damaged;
    bool lost;               /* See run_lost. */
    struct remover *remover; /* NULL: the file stays. */
};

void run_blame(struct run *run)
{
    run->damaged = true;
    (*run->damage)++;
}

bool run_is_damaged(const struct run *run)
{
    return run->damaged;
}

static int damaged(struct run *run, int err)
{
    if (err == ERR_CORRUPT) run_blame(run);
    return err;
}

/* ERR_CORRUPT when the file is gone, or has another length than it should. */
static int file_open(struct run *run, struct data_reader **out)
{
    uint64_t bytes = 0;
    struct data_reader *file = run_files_take(cache_files(run->cache), run);
    int err = file != NULL ? 0 : data_reader_open(run->env, run->path, &run->key, false, &file);
    if (err != 0) return err == ERR_NOT_FOUND ? ERR_CORRUPT : err;
    err = data_reader_size(file, &bytes);
    if (err == 0 && bytes != run->bytes) err = ERR_CORRUPT;
    if (err != 0)
        data_reader_close(file);
    else
        *out = file;
    return err;
}

/* Read exactly bytes. */
static int file_read(struct run *run, void *out, size_t bytes, uint64_t offset)
{
    struct data_reader *file;
    size_t got = 0;
    int err = file_open(run, &file);
    if (err != 0) return err;
    err = data_reader_read(file, out, bytes, offset, &got);
    run_files_put(cache_files(run->cache), run, file);
    if (err != 0) return err;
    return got == bytes ? 0 : ERR_CORRUPT;
}

/* Read, check and unpack a frame that its link says is there. */
static int frame_read(struct run *run, const struct run_link *link, enum run_block_kind kind,
                      size_t content_max, struct buf *out)
{
    if (link->frame_bytes > content_max + RUN_FRAME_BYTES) return ERR_CORRUPT;
    if (link->offset > run->bytes || link->frame_bytes > run->bytes - link->offset)
        return ERR_CORRUPT;
    void *frame = mem_alloc(link->frame_bytes);
    int err = file_read(run, frame, link->frame_bytes, link->offset);
    if (err == 0) {
        struct run_place place = {run->footer.id, link->offset, kind};
        err = run_frame_get((struct slice){frame, link->frame_bytes}, place, content_max, out);
    }
    free(frame);
    COST_FREED(link->frame_bytes);
    return err;
}

/* The block, held; from the cache when it is there. */
static int block_load(struct run *run, const struct run_link *link, enum run_block_kind kind,
                      bool keep, struct block **out)
{
    struct block *block = cache_find(run->cache, run->footer.id, link->offset);
    if (block == NULL) {
        struct buf content = {0};
        int err = frame_read(run, link, kind, RUN_ROWS_BYTES_MAX, &content);
        if (err != 0) {
            buf_free(&content);
            return damaged(run, err);
        }
        enum cache_use use = kind == RUN_BLOCK_ROWS ? CACHE_ROWS : CACHE_GUIDE;
        block =
            cache_add(run->cache, run->footer.id, link->offset, &content, keep ? use : CACHE_ONCE);
    }
    *out = block;
    return 0;
}

/* ---- opening ---- */

static index_t top_newest(const struct run *run)
{
    struct rows_reader rows;
    struct row up;
    index_t newest = run->footer.from;
    rows_open(&rows, buf_bytes(&run->top));
    while (rows_next(&rows, &up)) {
        if (up.index == 0) return run->footer.to;
        if (up.index > newest) newest = up.index;
    }
    return newest;
}

static unsigned top_holds(const struct run *run)
{
    struct rows_reader rows;
    struct row up;
    unsigned holds = 0;
    rows_open(&rows, buf_bytes(&run->top));
    while (rows_next(&rows, &up)) {
        if (!(up.flags & RUN_LINK_ALIKE)) return RUN_BULK | RUN_OTHERS | RUN_UNKNOWN;
        holds |= row_key_bulk(up.key) ? RUN_BULK : RUN_OTHERS;
    }
    return holds;
}

static int footer_read(struct run *run)
{
    uint8_t head[RUN_HEAD_BYTES], tail[RUN_TAIL_BYTES];
    struct run_link link;
    struct run_footer footer;
    uint64_t id = 0, want = run->footer.id;
    if (run->bytes < RUN_HEAD_BYTES + RUN_TAIL_BYTES) return ERR_CORRUPT;
    int err = file_read(run, head, sizeof(head), 0);
    if (err == 0) err = run_head_get(head, &id);
    if (err == 0 && id != want) err = ERR_CORRUPT;
    if (err == 0) err = file_read(run, tail, sizeof(tail), run->bytes - RUN_TAIL_BYTES);
    if (err == 0) err = run_tail_get(tail, id, &link);
    if (err != 0) return err;

    struct buf content = {0};
    err = frame_read(run, &link, RUN_BLOCK_FOOTER, RUN_FOOTER_BYTES_MAX, &content);
    if (err == 0) err = run_footer_get(buf_bytes(&content), &footer);
    if (err == 0 && (footer.id != id || footer.filter_blocks > UINT32_MAX)) err = ERR_CORRUPT;
    if (err == 0) {
        buf_put(&run->top, footer.top.data, footer.top.len);
        run->footer = footer;
        run->footer.top = (struct slice){NULL, 0};
        run->newest = top_newest(run);
        run->holds = top_holds(run);
    }
    buf_free(&content);
    return err;
}

static void run_free(struct run *run)
{
    /* Before it is removed: otherwise closing it frees its blocks, which takes long. */
    run_files_drop(cache_files(run->cache), run);
    if (run->remover != NULL) remove_file(run->remover, run->path);
    buf_free(&run->top);
    free(run->path);
    free(run);
}

static struct run *run_new(struct env *env, struct cache *cache, const char *path, uint64_t id,
                           uint64_t bytes, _Atomic uint64_t *damage)
{
    struct run *run = mem_zero(sizeof(*run));
    run->env = env;
    run->cache = cache;
    run->path = mem_string(slice_str(path));
    run->damage = damage;
    run->bytes = bytes;
    run->footer.id = id;
    run->refs = 1;
    return run;
}

int run_open(struct env *env, struct cache *cache, const char *path, const struct file_key *key,
             uint64_t id, uint64_t bytes, _Atomic uint64_t *damage, struct run **out)
{
    struct run *run = run_new(env, cache, path, id, bytes, damage);
    if (key != NULL) run->key = *key;
    int err = footer_read(run);
    if (err != 0) {
        (void)damaged(run, err);
        run_free(run);
        return err;
    }
    *out = run;
    return 0;
}

struct run *run_lost(struct env *env, struct cache *cache, const char *path, uint64_t id,
                     uint64_t bytes, index_t from, index_t to, _Atomic uint64_t *damage)
{
    struct run *run = run_new(env, cache, path, id, bytes, damage);
    run->footer.from = from;
    run->footer.to = to;
    run->footer.time_ms = run->footer.erased_ms = INT64_MAX;
    run->newest = to;
    run->holds = RUN_BULK | RUN_OTHERS | RUN_UNKNOWN;
    run->damaged = run->lost = true;
    return run;
}

void run_ref(struct run *run)
{
    CHECK(run->refs > 0);
    run->refs++;
}

void run_unref(struct run *run)
{
    CHECK(run->refs > 0);
    if (--run->refs == 0) run_free(run);
}

void run_doom(struct run *run, struct remover *remover)
{
    run->remover = remover;
}

bool run_is_doomed(const struct run *run)
{
    return run->remover != NULL;
}

const struct run_footer *run_facts(const struct run *run)
{
    return &run->footer;
}

uint64_t run_file_bytes(const struct run *run)
{
    return run->bytes;
}

const struct file_key *run_key(const struct run *run)
{
    return &run->key;
}

index_t run_newest(const struct run *run)
{
    return run->newest;
}

/* ---- the filter ---- */

unsigned run_holds(const struct run *run)
{
    return run->holds;
}

struct run_stream run_stream_of(struct slice name)
{
    return (struct run_stream){hash64(name), bulk_is(name) ? RUN_BULK : RUN_OTHERS};
}

int run_may_have(struct run *run, struct run_stream stream, bool wait)
{
    if (run->lost) return ERR_CORRUPT;
    if ((run->holds & stream.kind) == 0) return RUN_ABSENT;
    if (run->footer.filter_blocks == 0) return RUN_ABSENT;
    uint64_t number = run_filter_block(stream.hash, run->footer.filter_blocks);
    struct run_link link = {
        run->footer.filter_offset + number * (RUN_FRAME_BYTES + RUN_FILTER_BYTES),
        RUN_FRAME_BYTES + RUN_FILTER_BYTES};
    struct block *block = cache_find(run->cache, run->footer.id, link.offset);
    if (block == NULL && !wait) return ERR_BUSY;
    if (block == NULL) {
        int err = block_load(run, &link, RUN_BLOCK_FILTER, true, &block);
        if (err != 0) return err;
    }
    bool whole = block->bytes.len == RUN_FILTER_BYTES;
    bool has = whole && run_filter_has(block->bytes.data, stream.hash);
    cache_release(run->cache, block);
    if (!whole) return damaged(run, ERR_CORRUPT);
    return has ? RUN_MAYBE : RUN_ABSENT;
}

/* ---- iterators ---- */

static void iter_fail(struct run_iter *iter, int err)
{
    iter->valid = false;
    iter->err = err;
}

/* The form is wrong although the checksum is right: written so, or for another version. */
static void iter_damaged(struct run_iter *iter)
{
    iter_fail(iter, damaged(iter->run, ERR_CORRUPT));
}

/* Hold the block that an index row names in *hold, and read its rows with *rows. */
static bool iter_descend(struct run_iter *iter, const struct row *from, enum run_block_kind kind,
                         struct block **hold, struct rows_reader *rows)
{
    struct run_link link;
    struct block *block;
    if (!run_link_get(from->value, &link)) {
        iter_damaged(iter);
        return false;
    }
    int err = block_load(iter->run, &link, kind, iter->keep, &block);
    if (err != 0) {
        iter_fail(iter, err);
        return false;
    }
    cache_release(iter->run->cache, *hold);
    *hold = block;
    rows_open(rows, block->bytes);
    return true;
}

/* The next row of rows whose key is at least key (empty: any). False at its end, or failed. */
static bool rows_find(struct run_iter *iter, struct rows_reader *rows, struct slice key,
                      struct row *out)
{
    if (rows_seek(rows, key, out)) return true;
    if (rows->r.failed) iter_damaged(iter);
    return false;
}

/* The next row of an index whose key is at least key and whose block has rows to give. */
static bool link_find(struct run_iter *iter, struct rows_reader *rows, struct slice key,
                      struct row *up)
{
    while (rows_find(iter, rows, key, up))
        if (up->index == 0 || up->index > iter->since) return true;
    return false;
}

/* Stand at the first row at or behind where the readers are whose key is at least key. */
static void iter_settle(struct run_iter *iter, struct slice key)
{
    struct row up;
    while (iter->err == 0) {
        while (iter->block != NULL && rows_find(iter, &iter->rows, key, &iter->row)) {
            iter->valid = iter->row.index > iter->since;
            if (iter->valid) return;
        }
        if (iter->err != 0) return;
        if (iter->index_block != NULL && link_find(iter, &iter->index, key, &up)) {
            iter->newest = up.index;
            (void)iter_descend(iter, &up, RUN_BLOCK_ROWS, &iter->block, &iter->rows);
            continue;
        }
        if (iter->err != 0) return;
        if (!link_find(iter, &iter->top, key, &up)) return; /* The end of the run. */
        cache_release(iter->run->cache, iter->block);
        iter->block = NULL;
        (void)iter_descend(iter, &up, RUN_BLOCK_INDEX, &iter->index_block, &iter->index);
    }
}

void run_iter_open(struct run_iter *iter, struct run *run, struct slice key, bool keep)
{
    run_iter_open_since(iter, run, key, keep, 0);
}

static void iter_init(struct run_iter *iter, struct run *run, bool keep, index_t since)
{
    iter->run = run;
    iter->keep = keep;
    iter->since = since;
    iter->err = run->lost ? ERR_CORRUPT : 0;
    iter->valid = false;
    iter->index_block = NULL;
    iter->block = NULL;
    rows_open(&iter->top, buf_bytes(&run->top));
}

void run_iter_open_since(struct run_iter *iter, struct run *run, struct slice key, bool keep,
                         index_t since)
{
    iter_init(iter, run, keep, since);
    iter_settle(iter, key);
}

/* The next row of an index whose block ends after `offset`. An index block follows its blocks. */
static bool link_find_at(struct run_iter *iter, struct rows_reader *rows, uint64_t offset,
                         struct row *up)
{
    struct run_link link;
    while (iter->err == 0 && rows_find(iter, rows, (struct slice){0}, up))
        if (!run_link_get(up->value, &link) || link.offset + link.frame_bytes > offset) return true;
    return false;
}

void run_iter_open_at(struct run_iter *iter, struct run *run, uint64_t offset)
{
    struct row up;
    iter_init(iter, run, false, 0);
    if (link_find_at(iter, &iter->top, offset, &up) &&
        iter_descend(iter, &up, RUN_BLOCK_INDEX, &iter->index_block, &iter->index) &&
        link_find_at(iter, &iter->index, offset, &up))
        (void)iter_descend(iter, &up, RUN_BLOCK_ROWS, &iter->block, &iter->rows);
    iter_settle(iter, (struct slice){0});
}

void run_iter_next(struct run_iter *iter)
{
    run_iter_skip(iter, (struct slice){NULL, 0});
}

void run_iter_skip(struct run_iter *iter, struct slice key)
{
    CHECK(iter->valid);
    iter->valid = false;
    iter_settle(iter, key);
}

/* Make probe->block the fingerprints for the block that the index row probe->row names. */
static void fingerprints_load(struct run_iter *probe)
{
    struct run *run = probe->run;
    struct run_link link;
    struct block *rows = NULL;
    struct buf prints = {0};
    if (!run_link_get(probe->row.value, &link)) {
        iter_damaged(probe);
        return;
    }
    uint64_t place = link.offset + 1; /* No real block starts there. */
    cache_release(run->cache, probe->block);
    probe->block = cache_find(run->cache, run->footer.id, place);
    if (probe->block != NULL) return;
    probe->err = block_load(run, &link, RUN_BLOCK_ROWS, false, &rows);
    if (probe->err != 0) return;
    rows_open(&probe->rows, rows->bytes);
    for (struct row row; rows_next(&probe->rows, &row);)
        buf_u16(&prints, (uint16_t)hash64(row.key));
    if (probe->rows.r.failed)
        iter_damaged(probe);
    else
        probe->block = cache_add(run->cache, run->footer.id, place, &prints, CACHE_ROWS);
    cache_release(run->cache, rows);
    buf_free(&prints);
}

/* Move to the index row of the block that would have `key`. Returns false if there is none. */
static bool probe_advance(struct run_iter *probe, struct slice key)
{
    struct row up;
    while (probe->index_block == NULL || !rows_find(probe, &probe->index, key, &probe->row))
        if (probe->err != 0 || !rows_find(probe, &probe->top, key, &up) ||
            !iter_descend(probe, &up, RUN_BLOCK_INDEX, &probe->index_block, &probe->index))
            return false;
    fingerprints_load(probe);
    return probe->err == 0;
}

int run_probe(struct run_iter *probe, struct run *run, struct slice key)
{
    if (run->lost) return ERR_CORRUPT;
    if (probe->run == NULL) {
        probe->run = run;
        probe->keep = probe->valid = true;
        rows_open(&probe->top, buf_bytes(&run->top));
    }
    if (probe->valid && slice_compare(probe->row.key, key) < 0)
        probe->valid = probe_advance(probe, key);
    if (!probe->valid) return probe->err != 0 ? probe->err : RUN_ABSENT;
    struct slice prints = probe->block->bytes;
    uint16_t wanted = (uint16_t)hash64(key);
    for (size_t at = 0; at < prints.len; at += sizeof(wanted))
        if (get_u16((const uint8_t *)prints.data + at) == wanted) return RUN_MAYBE;
    return RUN_ABSENT;
}

void run_iter_close(struct run_iter *iter)
{
    cache_release(iter->run->cache, iter->block);
    cache_release(iter->run->cache, iter->index_block);
}

/* ---- verifying ---- */

/* A row's form, beyond what its block's checksum says; damage to us, a bug to who wrote it. */
static bool row_sound(const struct run *run, const struct row *row)
{
    struct slice stream, rest;
    enum row_class class;
    return row_key_split(row->key, &stream, &class, &rest) && row->index > run->footer.from &&
           row->index <= run->footer.to && row_erased_ms(row) >= run->footer.erased_ms;
}

/* The first row of a stream is there: does the filter know it? */
static int stream_check(struct run_check *check, struct slice front)
{
    struct slice name = {(const uint8_t *)front.data + 1, front.len - 1};
    int answer = run_may_have(check->iter.run, run_stream_of(name), true);
    check->streams_count++;
    return answer == RUN_ABSENT ? ERR_CORRUPT : answer == RUN_MAYBE ? 0 : answer;
}

static int row_check(struct run_check *check)
{
    const struct row *row = &check->iter.row;
    struct row_key *last = &check->last;
    if (!row_sound(check->iter.run, row)) return ERR_CORRUPT;
    if (check->iter.newest != 0 && row->index > check->iter.newest) return ERR_CORRUPT;
    if (last->len != 0 && slice_compare(row_key_bytes(last), row->key) >= 0) return ERR_CORRUPT;
    struct slice front = {row->key.data, (size_t)1 + *(const uint8_t *)row->key.data};
    bool same = last->len >= front.len && memcmp(last->bytes, front.data, front.len) == 0;
    int err = same ? 0 : stream_check(check, front);
    memcpy(last->bytes, row->key.data, row->key.len);
    last->len = row->key.len;
    check->rows_count++;
    return err;
}

void run_check_open(struct run_check *check, struct run *run)
{
    check->last.len = 0;
    check->rows_count = check->streams_count = 0;
    run_iter_open(&check->iter, run, (struct slice){NULL, 0}, false);
}

int run_check_step(struct run_check *check)
{
    const struct run_footer *footer = run_facts(check->iter.run);
    for (size_t bytes = 0; check->iter.valid; run_iter_next(&check->iter)) {
        if (bytes >= CHECK_STEP_BYTES) return 1;
        bytes += check->iter.row.key.len + check->iter.row.value.len;
        int err = row_check(check);
        if (err != 0) return err;
    }
    if (check->iter.err != 0) return check->iter.err;
    bool whole =
        check->rows_count == footer->rows_count && check->streams_count == footer->streams_count;
    return whole ? 0 : ERR_CORRUPT;
}

void run_check_close(struct run_check *check)
{
    run_iter_close(&check->iter);
}

int run_verify(struct run *run)
{
    struct run_check check;
    int answer = 1;
    run_check_open(&check, run);
    while (answer > 0)
        answer = run_check_step(&check);
    run_check_close(&check);
    return answer;
}
