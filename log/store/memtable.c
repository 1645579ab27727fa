/* log/store/memtable.c -- see memtable.h.
 *
 * Happy path: put finds the key in the hash table and overwrites the value in place, or links a new
 * node. Each stream has a slot with its last record, so nearly all new records (those of height 1
 * and 2) are linked without a search. Packed rows have no slots of their own, because they are
 * mostly read in order. State rows, which every transaction reads again, and records, which are
 * written once, have a hash table and chunks each: so the few that are used often lie close
 * together. */
#include "log/store/memtable.h"

#include <stdlib.h>

#include "log/stream/packed.h"

enum {
    HEIGHT_MAX = 12, /* At 1 in 4 a level: 16 million nodes. */
    CHUNK_BYTES = 64 * 1024,
    SHARED_BYTES_MAX = 4096, /* A larger value gets a chunk of exactly its size. */
    CHUNK_BYTES_MIN = 4096,  /* The first ones are as large as the table: many stay small. */
    SLOTS_FIRST = 128,
    LINE_BYTES = 64, /* Of the processor's cache. */

    COPY_ROW_BYTES = 512, /* Copying this much of a value takes about as long as adding a row. */
};

struct memtable_node {
    uint8_t *value;
    /* This node or an earlier one, of height 2 or more; NULL: none is known. */
    struct memtable_node *tall;
    index_t index;
    uint32_t value_len, value_room;
    uint16_t key_len;
    uint8_t flags, height;
    struct memtable_node *next[]; /* height of them, then the key's bytes. */
};

struct chunk {
    struct chunk *next;
    size_t used, room;
    uint8_t bytes[];
};

/* With the hash in it, looking for what is not here touches no node. */
struct __attribute__((packed)) slot {
    struct memtable_node *node; /* NULL: it is free. */
    uint32_t hash;
};

/* The rows of one kind. */
struct memtable_shelf {
    struct chunk *chunks; /* The first one is being filled. */
    size_t chunks_bytes;  /* Counts only the chunks that values share. */
    struct slot *slots;
    size_t slots_count; /* A power of two. */
    size_t used_count;
};
enum { SHELF_STATES, SHELF_RECORDS, SHELVES };

struct memtable {
    struct store_budget *budget;
    struct memtable_shelf shelves[SHELVES];
    size_t bytes;
    uint64_t chance; /* Heights need no secret, and the same rows give the same table. */
    unsigned refs;
    bool frozen;
    size_t rows_count;
    bool has_packed;
    /* Pointers to the nodes that were written after entry changed_since, each once. They are
     * tracked only from the first memtable_copy_since on. */
    struct buf changed;
    index_t changed_since;
    struct memtable_node *first[HEIGHT_MAX];
};

static void table_grew(struct memtable *table, size_t bytes)
{
    table->bytes += bytes;
    table->budget->used_bytes += bytes;
}

struct memtable *memtable_create(struct store_budget *budget)
{
    struct memtable *table = mem_zero(sizeof(*table));
    table->budget = budget;
    for (unsigned i = 0; i < SHELVES; i++) {
        table->shelves[i].slots = mem_zero(SLOTS_FIRST * sizeof(struct slot));
        table->shelves[i].slots_count = SLOTS_FIRST;
    }
    table->chance = 0x9e3779b97f4a7c15; /* Any odd number. */
    table->refs = 1;
    table->changed_since = UINT64_MAX;
    table_grew(table, sizeof(*table) + SHELVES * SLOTS_FIRST * sizeof(struct slot));
    return table;
}

void memtable_ref(struct memtable *table)
{
    CHECK(table->refs > 0);
    table->refs++;
}

void memtable_unref(struct memtable *table)
{
    CHECK(table->refs > 0);
    if (--table->refs > 0) return;
    for (struct memtable_shelf *shelf = table->shelves; shelf < table->shelves + SHELVES; shelf++) {
        while (shelf->chunks != NULL) {
            struct chunk *chunk = shelf->chunks;
            shelf->chunks = chunk->next;
            free(chunk);
        }
        free(shelf->slots);
    }
    buf_free(&table->changed);
    table->budget->used_bytes -= table->bytes;
    free(table);
}

/* 0: it is no key of a row. */
static unsigned class_of(struct slice key)
{
    const uint8_t *bytes = key.data;
    return key.len >= 2 && bytes[0] <= key.len - 2 ? bytes[1 + bytes[0]] : 0;
}

static unsigned shelf_of(struct slice key)
{
    return class_of(key) >= ROW_RECORD ? SHELF_RECORDS : SHELF_STATES;
}

/* ---- memory ---- */

static struct chunk *chunk_add(struct memtable *table, size_t room)
{
    struct chunk *chunk = mem_alloc(sizeof(*chunk) + room);
    *chunk = (struct chunk){.room = room};
    table_grew(table, sizeof(*chunk) + room);
    return chunk;
}

static size_t chunk_room(const struct memtable_shelf *shelf, size_t bytes)
{
    size_t room = shelf->chunks_bytes < CHUNK_BYTES ? shelf->chunks_bytes : CHUNK_BYTES;
    if (room < CHUNK_BYTES_MIN) room = CHUNK_BYTES_MIN;
    return room < bytes ? bytes : room;
}

/* Memory that lives as long as the table, aligned for a pointer. */
static void *shelf_alloc(struct memtable *table, struct memtable_shelf *shelf, size_t bytes)
{
    bytes = (bytes + 7) & ~(size_t)7;
    struct chunk *chunk = shelf->chunks;
    if (bytes > SHARED_BYTES_MAX) {
        struct chunk *own = chunk_add(table, bytes);
        own->used = bytes;
        if (chunk == NULL) {
            shelf->chunks = own;
        } else { /* Behind the one being filled. */
            own->next = chunk->next;
            chunk->next = own;
        }
        return own->bytes;
    }
    if (chunk == NULL || chunk->room - chunk->used < bytes) {
        struct chunk *fresh = chunk_add(table, chunk_room(shelf, bytes));
        fresh->next = chunk;
        shelf->chunks_bytes += fresh->room;
        shelf->chunks = chunk = fresh;
    }
    void *at = chunk->bytes + chunk->used;
    chunk->used += bytes;
    return at;
}

static struct slice node_key(const struct memtable_node *node)
{
    return (struct slice){node->next + node->height, node->key_len};
}

__attribute__((noinline)) static void changed_add(struct memtable *table,
                                                  const struct memtable_node *node)
{
    size_t capacity = table->changed.capacity;
    buf_put(&table->changed, &node, sizeof(node));
    table_grew(table, table->changed.capacity - capacity);
}

static void node_set(struct memtable *table, struct memtable_node *node, const struct row *row)
{
    size_t len = row->value.len;
    CHECK(len <= ROW_VALUE_BYTES_MAX);
    CHECK(node->index <= row->index);
    if (row->index > table->changed_since && node->index <= table->changed_since)
        changed_add(table, node);
    if (len > node->value_room) {
        /* A value that was outgrown once will be again: producers and tags fill up. */
        size_t room = node->value_room == 0 ? len : len + len / 2;
        node->value = shelf_alloc(table, &table->shelves[shelf_of(row->key)], room);
        node->value_room = (uint32_t)room;
    }
    if (len != 0) memcpy(node->value, row->value.data, len);
    node->value_len = (uint32_t)len;
    node->index = row->index;
    node->flags = row->flags;
}

/* ---- the hash table ---- */

static uint32_t hash_of(struct slice key)
{
    return hashed_key_of(key).hash;
}

/* The key's slot, or the free one that it belongs in. Its node's key has `more` further bytes. */
static inline struct slot *slot_of(const struct memtable_shelf *shelf, struct slice key,
                                   size_t more, uint32_t hash)
{
    for (size_t at = hash;; at++) {
        struct slot *slot = &shelf->slots[at & (shelf->slots_count - 1)];
        if (slot->node == NULL) return slot;
        if (slot->hash != hash || slot->node->key_len != key.len + more) continue;
        if (slice_equal((struct slice){node_key(slot->node).data, key.len}, key)) return slot;
    }
}

/* The slot with the last record of a record's stream. It is among the state rows, under the
 * record's key without the seq. */
static struct slot *last_slot(const struct memtable *table, struct slice key, uint32_t *hash)
{
    key.len = (size_t)2 + *(const uint8_t *)key.data;
    *hash = hash_of(key);
    return slot_of(&table->shelves[SHELF_STATES], key, sizeof(seq_t), *hash);
}

/* The first node whose key is at least `key`, or NULL. */
static struct memtable_node *node_seek(const struct memtable *table, struct slice key)
{
    struct memtable_node *const *next = table->first;
    for (int level = HEIGHT_MAX - 1; level >= 0; level--)
        while (next[level] != NULL && slice_compare(node_key(next[level]), key) < 0)
            next = next[level]->next;
    return next[0];
}

/* The first record node of the key's stream from that key on, or NULL. */
static struct memtable_node *record_seek(const struct memtable *table, struct slice key)
{
    uint32_t hash;
    struct memtable_node *last = last_slot(table, key, &hash)->node;
    int order = last == NULL ? 1 : slice_compare(key, node_key(last));
    return order < 0 ? node_seek(table, key) : order == 0 ? last : NULL;
}

/* The node with this key, or NULL. For a record, it may also be the next node, which is where a
 * packed record is. */
static struct memtable_node *node_find(const struct memtable *table, struct slice key)
{
    struct memtable_node *node =
        slot_of(&table->shelves[shelf_of(key)], key, 0, hash_of(key))->node;
    if (node != NULL || !table->has_packed || class_of(key) != ROW_RECORD) return node;
    return record_seek(table, key);
}

static void slots_double(struct memtable *table, struct memtable_shelf *shelf)
{
    size_t old_count = shelf->slots_count;
    struct slot *old = shelf->slots;
    shelf->slots_count *= 2;
    shelf->slots = mem_zero(shelf->slots_count * sizeof(*old));
    for (size_t i = 0; i < old_count; i++) {
        if (old[i].node == NULL) continue;
        size_t at = old[i].hash & (shelf->slots_count - 1);
        while (shelf->slots[at].node != NULL)
            at = (at + 1) & (shelf->slots_count - 1);
        shelf->slots[at] = old[i];
    }
    table_grew(table, old_count * sizeof(*old));
    free(old);
}

struct memtable_expected memtable_expect(const struct memtable *table, struct slice key)
{
    bool bare = key.len == (size_t)2 + *(const uint8_t *)key.data;
    const struct memtable_shelf *shelf = &table->shelves[bare ? SHELF_STATES : shelf_of(key)];
    uint32_t hash = hash_of(key);
    __builtin_prefetch(&shelf->slots[hash & (shelf->slots_count - 1)]);
    return (struct memtable_expected){shelf, hash, NULL};
}

static void lines_expect(const void *at, size_t count)
{
    for (size_t i = 0; i < count; i++)
        __builtin_prefetch((const char *)at + i * LINE_BYTES);
}

void memtable_expect_row(struct memtable_expected *expected)
{
    const struct memtable_shelf *shelf = expected->shelf;
    for (size_t at = expected->hash;; at++) {
        struct slot slot = shelf->slots[at & (shelf->slots_count - 1)];
        if (slot.node == NULL) return;
        if (slot.hash != expected->hash) continue;
        expected->node = slot.node;
        lines_expect(slot.node, 2); /* With its key. */
        return;
    }
}

void memtable_expect_value(const struct memtable_expected *expected)
{
    if (expected->node != NULL && class_of(node_key(expected->node)) != ROW_RECORD)
        lines_expect(expected->node->value, 3);
}

/* ---- the list ---- */

/* 1 in 4 nodes of a level is in the next; of hinted ones, which need no search at the lowest level
 * alone, 1 in 16 is in the second. */
static unsigned height_draw(struct memtable *table, bool hinted)
{
    unsigned height = 1;
    table->chance ^= table->chance << 13; /* xorshift64, Marsaglia 2003. */
    table->chance ^= table->chance >> 7;
    table->chance ^= table->chance << 17;
    uint64_t bits = table->chance;
    if (hinted && (bits & 3) != 0) return 1;
    if (hinted) bits >>= 2;
    while (height < HEIGHT_MAX && (bits & 3) == 0) {
        height++;
        bits >>= 2;
    }
    return height;
}

/* At each level from `lowest` up, the link that a node with this key belongs behind. */
static void links_find(struct memtable *table, struct slice key, int lowest,
                       struct memtable_node **links[HEIGHT_MAX])
{
    struct memtable_node **next = table->first;
    for (int level = HEIGHT_MAX - 1; level >= lowest; level--) {
        while (next[level] != NULL && slice_compare(node_key(next[level]), key) < 0)
            next = next[level]->next;
        links[level] = &next[level];
    }
}

/* The hinted node when the key belongs right behind it; otherwise NULL. */
static struct memtable_node *node_hinted(struct memtable *table, struct slice key,
                                         const struct row_key *before)
{
    struct memtable_node *node = node_find(table, row_key_bytes(before));
    if (node == NULL || slice_compare(node_key(node), key) >= 0) return NULL;
    if (node->next[0] != NULL && slice_compare(node_key(node->next[0]), key) < 0) return NULL;
    return node;
}

/* `hint` is the node's predecessor, or NULL if that is unknown. */
static void node_link(struct memtable *table, struct memtable_node *node,
                      struct memtable_node *hint)
{
    struct memtable_node **links[HEIGHT_MAX];
    struct slice key = node_key(node);
    struct memtable_node *tall = hint == NULL ? NULL : hint->tall;
    int known = 0; /* Levels whose link needs no search. */
    if (hint != NULL) links[known++] = &hint->next[0];
    if (tall != NULL && node->height > 1 &&
        (tall->next[1] == NULL || slice_compare(node_key(tall->next[1]), key) > 0))
        links[known++] = &tall->next[1];
    if (known < node->height) links_find(table, key, known, links);
    node->tall = node->height > 1 ? node : tall;
    for (unsigned level = 0; level < node->height; level++) {
        node->next[level] = *links[level];
        *links[level] = node;
    }
}

static struct memtable_node *node_add(struct memtable *table, const struct row *row,
                                      unsigned height, struct memtable_node *hint)
{
    CHECK(row->key.len >= 3 && row->key.len <= ROW_KEY_BYTES_MAX);
    struct memtable_shelf *shelf = &table->shelves[shelf_of(row->key)];
    struct memtable_node *node =
        shelf_alloc(table, shelf, sizeof(*node) + height * sizeof(node->next[0]) + row->key.len);
    *node = (struct memtable_node){.key_len = (uint16_t)row->key.len, .height = (uint8_t)height};
    memcpy(node->next + height, row->key.data, row->key.len);
    node_set(table, node, row);
    node_link(table, node, hint);
    table->rows_count++;
    return node;
}

static void slot_set(struct memtable *table, struct memtable_shelf *shelf, struct slot *slot,
                     struct slot to)
{
    shelf->used_count += slot->node == NULL;
    *slot = to;
    if (shelf->used_count * 2 > shelf->slots_count) slots_double(table, shelf);
}

static bool record_put(struct memtable *table, const struct row *row)
{
    uint32_t hash;
    struct memtable_shelf *shelf = &table->shelves[SHELF_RECORDS];
    struct slot *last = last_slot(table, row->key, &hash);
    bool appends = last->node == NULL || slice_compare(row->key, node_key(last->node)) > 0;
    struct memtable_node *node = appends ? NULL : node_find(table, row->key);
    table->has_packed |= packed_is(row->value);
    if (node != NULL && slice_equal(node_key(node), row->key)) {
        node_set(table, node, row);
        return false;
    }
    node = node_add(table, row, height_draw(table, appends), appends ? last->node : NULL);
    if (appends) slot_set(table, &table->shelves[SHELF_STATES], last, (struct slot){node, hash});
    if (packed_is(row->value)) return true;
    hash = hash_of(row->key);
    slot_set(table, shelf, slot_of(shelf, row->key, 0, hash), (struct slot){node, hash});
    return true;
}

bool memtable_put(struct memtable *table, const struct row *row, const struct row_key *before)
{
    CHECK(!table->frozen);
    if (class_of(row->key) == ROW_RECORD) return record_put(table, row);
    struct memtable_shelf *shelf = &table->shelves[shelf_of(row->key)];
    uint32_t hash = hash_of(row->key);
    struct slot *slot = slot_of(shelf, row->key, 0, hash);
    if (slot->node != NULL) {
        node_set(table, slot->node, row);
        return false;
    }
    struct memtable_node *hint = before == NULL ? NULL : node_hinted(table, row->key, before);
    struct memtable_node *node = node_add(table, row, height_draw(table, before != NULL), hint);
    slot_set(table, shelf, slot, (struct slot){node, hash});
    return true;
}

static void node_row(const struct memtable_node *node, struct row *out)
{
    *out = (struct row){node_key(node), {node->value, node->value_len}, node->index, node->flags};
}

/* Inlined, its stack frame would slow down every lookup. */
__attribute__((noinline)) static bool record_row(const struct memtable_node *node, struct slice key,
                                                 struct row *out)
{
    struct row row;
    node_row(node, &row);
    if (!row_covers(&row, key)) return false;
    *out = row;
    return true;
}

bool memtable_get_hashed(const struct memtable *table, const struct hashed_key *key,
                         struct row *out)
{
    struct slice bytes = key->bytes;
    const struct memtable_node *node =
        slot_of(&table->shelves[shelf_of(bytes)], bytes, 0, key->hash)->node;
    if (node != NULL) {
        node_row(node, out);
        return true;
    }
    if (!table->has_packed || class_of(bytes) != ROW_RECORD) return false;
    node = record_seek(table, bytes);
    return node != NULL && record_row(node, bytes, out);
}

bool memtable_get(const struct memtable *table, struct slice key, struct row *out)
{
    struct hashed_key hashed = hashed_key_of(key);
    return memtable_get_hashed(table, &hashed, out);
}

bool memtable_get_next(const struct memtable *table, struct slice key, struct memtable_iter *iter,
                       struct row *out)
{
    if (iter->node == NULL) iter->node = node_find(table, key);
    while (iter->node != NULL && slice_compare(node_key(iter->node), key) < 0)
        memtable_step(iter);
    return iter->node != NULL && record_row(iter->node, key, out);
}

/* Make `changed` list exactly the nodes after entry `since`. Returns false, and changes nothing, if
 * that means visiting more than visits_max nodes. */
static bool changed_select(struct memtable *table, index_t since, size_t visits_max)
{
    struct memtable_node **nodes = (void *)table->changed.data;
    bool covered = table->changed_since <= since;
    size_t count = covered ? table->changed.len / sizeof(*nodes) : table->rows_count;
    if (count > visits_max) return false;
    table->changed_since = since;
    table->changed.len = 0;
    for (size_t i = 0; covered && i < count; i++)
        if (nodes[i]->index > since) changed_add(table, nodes[i]);
    for (struct memtable_node *node = table->first[0]; !covered && node != NULL;
         node = node->next[0])
        if (node->index > since) changed_add(table, node);
    return true;
}

struct memtable *memtable_copy_since(struct memtable *table, index_t since, size_t rows_max)
{
    CHECK(!table->frozen);
    /* The list usually still has the rows of the previous copy, so it is twice as long. */
    if (!changed_select(table, since, 2 * rows_max)) return NULL;
    struct memtable_node **nodes = (void *)table->changed.data;
    size_t count = table->changed.len / sizeof(*nodes), cost = count;
    for (size_t i = 0; i < count; i++)
        cost += nodes[i]->value_len / COPY_ROW_BYTES;
    if (cost > rows_max) return NULL;
    struct memtable *copy = memtable_create(table->budget);
    for (size_t i = 0; i < count; i++) {
        struct row row;
        node_row(nodes[i], &row);
        (void)memtable_put(copy, &row, NULL);
    }
    memtable_freeze(copy);
    return copy;
}

void memtable_freeze(struct memtable *table)
{
    table->frozen = true;
}

size_t memtable_bytes(const struct memtable *table)
{
    return table->bytes;
}

size_t memtable_rows(const struct memtable *table)
{
    return table->rows_count;
}

void memtable_seek(const struct memtable *table, struct slice key, struct memtable_iter *iter)
{
    iter->node = node_find(table, key);
    if (iter->node == NULL) iter->node = node_seek(table, key);
}

bool memtable_row(const struct memtable_iter *iter, struct row *out)
{
    if (iter->node == NULL) return false;
    node_row(iter->node, out);
    return true;
}

void memtable_step(struct memtable_iter *iter)
{
    CHECK(iter->node != NULL);
    iter->node = iter->node->next[0];
    /* The records of a stream are scattered, so fetch the next one with a small value early. */
    if (iter->node != NULL && iter->node->next[0] != NULL) lines_expect(iter->node->next[0], 7);
}
