/* jepsen/check/history.c -- records to a file or into memory, and reads a file back.
 *
 * Both ways go through history_keep and line.c: what is read is kept as what is recorded. */
#include "jepsen/check/history.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/check/line.h"
#include "jepsen/check/map.h"
#include "log/base/pack.h"

enum {
    OUT_BYTES = 1024 * 1024,       /* Written at once: some 10,000 lines. */
    CHUNK_ENTRIES_MIN = 64,        /* Entries kept in the first piece of memory; each next one */
    CHUNK_ENTRIES_MAX = 64 * 1024, /* is twice as large, up to 1 MiB. */
};

/* Entries that kept operations point to; they never move. */
struct chunk {
    struct chunk *next;
    uint32_t used, room;
    struct entry entries[];
};

struct history_impl {
    FILE *file;     /* NULL: kept in memory. */
    struct buf out; /* Lines not written yet. */
    int err;        /* Of the first write that failed. */
    uint64_t index; /* Of the next line. */

    char **texts; /* By name_t; texts[0] is "". */
    name_t texts_count;
    struct map names; /* Hash of a text -> name_t. */

    uint32_t *idle; /* Process numbers that may be used again. */
    size_t idle_count;
    uint32_t processes; /* Numbers given out so far. */

    struct chunk *chunks;
};

/* Room for one more item in an array that has count of them: it doubles at each power of two. */
static void *grow(void *array, size_t count, size_t item_bytes)
{
    if ((count & (count - 1)) != 0) return array;
    return mem_resize(array, (count == 0 ? 1 : count * 2) * item_bytes);
}

int history_create(const char *path, struct history **out)
{
    FILE *file = path == NULL ? NULL : fopen(path, "we");
    if (path != NULL && file == NULL) return err_from_errno(errno);
    struct history *h = mem_zero(sizeof(*h));
    h->impl = mem_zero(sizeof(*h->impl));
    h->impl->file = file;
    h->impl->texts = grow(NULL, 0, sizeof(char *));
    h->impl->texts[h->impl->texts_count++] = mem_string((struct slice){0});
    *out = h;
    return 0;
}

static void flush(struct history_impl *impl)
{
    if (fwrite(impl->out.data, 1, impl->out.len, impl->file) != impl->out.len && impl->err == 0)
        impl->err = err_from_errno(errno);
    impl->out.len = 0;
}

int history_close(struct history *h)
{
    struct history_impl *impl = h->impl;
    if (impl->file != NULL) {
        flush(impl);
        if (fclose(impl->file) != 0 && impl->err == 0) impl->err = err_from_errno(errno);
    }
    int err = impl->err;
    for (name_t i = 0; i < impl->texts_count; i++)
        free(impl->texts[i]);
    for (struct chunk *next, *chunk = impl->chunks; chunk != NULL; chunk = next) {
        next = chunk->next;
        free(chunk);
    }
    for (int kind = OP_F_COUNT - 1; kind < LINE_COUNT; kind++)
        free(*(void **)(void *)((char *)h + line_homes[kind].array));
    free(impl->texts);
    free(impl->idle);
    map_free(&impl->names);
    buf_free(&impl->out);
    free(impl);
    free(h);
    return err;
}

/* ---- names ---- */

name_t history_name(struct history *h, struct slice text)
{
    struct history_impl *impl = h->impl;
    if (text.len == 0) return 0;
    uint64_t hash = hash64(text), found;
    for (; (found = map_get(&impl->names, hash)) != 0; hash++) /* + 1: two texts of one hash. */
        if (slice_equal(text, slice_str(impl->texts[found]))) return (name_t)found;
    impl->texts = grow(impl->texts, impl->texts_count, sizeof(char *));
    impl->texts[impl->texts_count] = mem_string(text);
    map_put(&impl->names, hash, impl->texts_count);
    return impl->texts_count++;
}

const char *history_text(const struct history *h, name_t name)
{
    CHECK(name < h->impl->texts_count);
    return h->impl->texts[name];
}

name_t history_names(const struct history *h)
{
    return h->impl->texts_count;
}

/* ---- recording ---- */

/* A copy that stays where it is. */
static const struct entry *entries_keep(struct history_impl *impl, const struct entry *entries,
                                        uint32_t count)
{
    struct chunk *chunk = impl->chunks;
    if (count == 0) return NULL;
    if (chunk == NULL || chunk->room - chunk->used < count) {
        uint32_t room = chunk == NULL ? CHUNK_ENTRIES_MIN : chunk->room * 2;
        if (room > CHUNK_ENTRIES_MAX) room = CHUNK_ENTRIES_MAX;
        if (room < count) room = count;
        chunk = mem_alloc(sizeof(*chunk) + room * sizeof(struct entry));
        *chunk = (struct chunk){.next = impl->chunks, .room = room};
        impl->chunks = chunk;
    }
    struct entry *copy = chunk->entries + chunk->used;
    memcpy(copy, entries, count * sizeof(*copy));
    chunk->used += count;
    return copy;
}

/* Append a copy of *item to its array; where it is. */
static void *item_keep(struct history *h, int kind, const void *item)
{
    const struct line_home *home = &line_homes[kind];
    void **array = (void **)(void *)((char *)h + home->array);
    size_t *count = (size_t *)(void *)((char *)h + home->count);
    *array = grow(*array, *count, home->item_bytes);
    return memcpy((char *)*array + (*count)++ * home->item_bytes, item, home->item_bytes);
}

static void time_seen(struct history *h, int64_t time_ns)
{
    if (time_ns > h->end_ns) h->end_ns = time_ns;
}

/* A line of the file, or an item in memory. */
static void record(struct history *h, int kind, const void *item)
{
    struct history_impl *impl = h->impl;
    const struct line_home *home = &line_homes[kind];
    if (home->time != NO_TIME) {
        int64_t time_ns;
        memcpy(&time_ns, (const char *)item + home->time, sizeof(time_ns));
        time_seen(h, time_ns);
    }
    if (impl->file == NULL) {
        item_keep(h, kind, item);
        return;
    }
    line_write(&impl->out, h, impl->index++, kind, item, OP_OPEN);
    if (impl->out.len >= OUT_BYTES) flush(impl);
}

void history_invoke(struct history *h, struct op *op)
{
    struct history_impl *impl = h->impl;
    CHECK(op->f < OP_F_COUNT);
    CHECK(op->f != OP_SEND || op->send.entries_count > 0);
    op->outcome = OP_OPEN;
    op->number = impl->idle_count > 0 ? impl->idle[--impl->idle_count] : impl->processes++;
    op->place = (uint32_t)(impl->file == NULL ? h->ops_count : impl->index);
    record(h, op->f, op);
    if (impl->file != NULL || op->f != OP_SEND) return;
    struct op *kept = &h->ops[op->place];
    kept->send.entries = entries_keep(impl, op->send.entries, op->send.entries_count);
}

void history_done(struct history *h, struct op *op)
{
    struct history_impl *impl = h->impl;
    CHECK(op->outcome != OP_OPEN);
    CHECK(op->done_ns >= op->invoked_ns);
    time_seen(h, op->done_ns);
    if (op->outcome != OP_INFO) { /* Else it may still be busy: the number is never used again. */
        impl->idle = grow(impl->idle, impl->idle_count, sizeof(*impl->idle));
        impl->idle[impl->idle_count++] = op->number;
    }
    if (impl->file != NULL) {
        line_write(&impl->out, h, impl->index++, op->f, op, op->outcome);
        if (impl->out.len >= OUT_BYTES) flush(impl);
        return;
    }
    struct op *kept = &h->ops[op->place];
    const struct entry *sent = kept->send.entries;
    CHECK(kept->outcome == OP_OPEN && kept->f == op->f);
    *kept = *op;
    if (op->f == OP_SEND) kept->send.entries = sent;
    if (op->f == OP_HIST || op->f == OP_RECEIVE)
        kept->hist.entries = entries_keep(impl, op->hist.entries, op->hist.entries_count);
    if (op->f == OP_MEMBERS)
        kept->members.who = entries_keep(impl, op->members.who, op->members.who_count);
}

void history_push(struct history *h, const struct push *push)
{
    record(h, LINE_PUSH, push);
}

void history_fault(struct history *h, const struct fault *fault)
{
    record(h, LINE_FAULT, fault);
}

void history_final(struct history *h, const struct final *final)
{
    record(h, LINE_FINAL, final);
    if (h->impl->file != NULL) return;
    struct final *kept = &h->finals[h->finals_count - 1];
    kept->entries = entries_keep(h->impl, final->entries, final->entries_count);
}

void history_membership(struct history *h, const struct membership *membership)
{
    record(h, LINE_MEMBERSHIP, membership);
}

void history_replica(struct history *h, const struct replica *replica)
{
    record(h, LINE_REPLICA, replica);
}

void history_presence(struct history *h, const struct presence *presence)
{
    record(h, LINE_PRESENCE, presence);
}

void history_listing(struct history *h, const struct listing *listing)
{
    record(h, LINE_LISTING, listing);
}

void history_trouble(struct history *h, const struct trouble *trouble)
{
    record(h, LINE_TROUBLE, trouble);
}

void history_health(struct history *h, const struct health *health)
{
    record(h, LINE_HEALTH, health);
}

void history_stall(struct history *h, const struct stall *stall)
{
    record(h, LINE_STALL, stall);
}

void history_about(struct history *h, const char *key, const char *value)
{
    struct about about = {history_word(h, key), history_word(h, value)};
    record(h, LINE_ABOUT, &about);
}
