/* admin/backup/objects/inventory.c -- see inventory.h. */
#include "admin/backup/objects/inventory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"

#define MAGIC "parlobjs"

enum { VERSION = 1, ENTRY_BYTES = offsetof(struct inventory_entry, stored), CAPACITY_MIN = 64 };
static_assert(ENTRY_BYTES == 41, "an entry has no padding");

static const char *const SUFFIXES[OBJECT_KINDS] = {".cold", ".upload"};

/* ---- S3 keys and file names ---- */

struct object_id object_id_of_cold(const struct cold_name *name)
{
    struct object_id id = {.kind = OBJECT_COLD};
    for (unsigned i = 0; i < sizeof(id.cluster); i++)
        id.cluster[i] = (uint8_t)(name->cluster >> (56 - 8 * i));
    memcpy(id.random, name->random, sizeof(id.random));
    return id;
}

const char *object_key(const struct object_id *id, char out[COLD_NAME_TEXT_BYTES])
{
    char *at = out;
    if (id->kind == OBJECT_COLD) {
        at += hex_encode(id->cluster, sizeof(id->cluster), at).len;
        *at++ = '/';
    }
    at[hex_encode(id->random, sizeof(id->random), at).len] = '\0';
    return out;
}

const char *object_file_name(const struct object_id *id, char out[OBJECT_FILE_NAME_BYTES])
{
    char key[COLD_NAME_TEXT_BYTES];
    snprintf(out, OBJECT_FILE_NAME_BYTES, "%s%s", object_key(id, key), SUFFIXES[id->kind]);
    if (id->kind == OBJECT_COLD) out[2 * sizeof(id->cluster)] = '-';
    return out;
}

bool object_file_name_parse(struct slice name, struct object_id *out, struct slice *rest)
{
    char expected[OBJECT_FILE_NAME_BYTES];
    struct slice suffix = name, key = slice_split(&suffix, '.');
    *out = (struct object_id){.kind =
                                  key.len == 2 * sizeof(out->random) ? OBJECT_UPLOAD : OBJECT_COLD};
    if (out->kind == OBJECT_COLD &&
        !hex_decode(slice_split(&key, '-'), out->cluster, sizeof(out->cluster)))
        return false;
    return hex_decode(key, out->random, sizeof(out->random)) &&
           slice_after(name, object_file_name(out, expected), rest);
}

/* ---- adding, sorting and finding entries ---- */

/* Compare two object ids. This also works for inventory entries, whose first field is the id. */
static int id_order(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct object_id));
}

void inventory_sort(struct inventory *inventory)
{
    struct inventory_entry *entries = inventory->entries;
    size_t count = 0;
    if (inventory->count > 0) qsort(entries, inventory->count, sizeof(*entries), id_order);
    for (size_t i = 0; i < inventory->count; i++)
        if (!entries[i].dropped && (count == 0 || id_order(&entries[count - 1], &entries[i]) != 0))
            entries[count++] = entries[i];
    inventory->count = count;
}

void inventory_add(struct inventory *inventory, struct inventory_entry entry)
{
    if (inventory->count == inventory->capacity) {
        inventory_sort(inventory);
        inventory->capacity = 2 * inventory->count + CAPACITY_MIN;
        inventory->entries = mem_resize(inventory->entries, inventory->capacity * sizeof(entry));
    }
    inventory->entries[inventory->count++] = entry;
}

struct inventory_entry *inventory_find(const struct inventory *inventory, struct object_id id)
{
    if (inventory->count == 0) return NULL;
    return bsearch(&id, inventory->entries, inventory->count, sizeof(*inventory->entries),
                   id_order);
}

/* ---- encoding and decoding ---- */

void inventory_encode(const struct inventory *inventory, struct buf *out)
{
    buf_str(out, MAGIC);
    buf_u32(out, VERSION);
    for (size_t i = 0; i < inventory->count; i++)
        buf_put(out, &inventory->entries[i], ENTRY_BYTES);
}

int inventory_decode(struct slice bytes, struct inventory *out)
{
    struct reader r = reader_of(bytes);
    struct slice magic = read_bytes(&r, strlen(MAGIC));
    uint32_t version = read_u32(&r);
    if (r.failed || !slice_is(magic, MAGIC)) return ERR_CORRUPT;
    if (version != VERSION) return ERR_VERSION;
    while (reader_left(&r) >= ENTRY_BYTES) {
        struct inventory_entry entry = {0};
        memcpy(&entry, read_bytes(&r, ENTRY_BYTES).data, ENTRY_BYTES);
        if (entry.id.kind >= OBJECT_KINDS) return ERR_CORRUPT;
        inventory_add(out, entry);
    }
    return reader_done(&r) ? 0 : ERR_CORRUPT;
}
