/* raft/wire/supersedes.c -- see supersedes.h. */
#include "raft/wire/supersedes.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#include "log/base/codec.h"

bool supersedes_has(const struct supersedes *list, uint64_t cluster)
{
    for (unsigned i = 0; i < list->count; i++)
        if (list->clusters[i] == cluster) return true;
    return false;
}

void supersedes_add(struct supersedes *list, uint64_t cluster)
{
    if (cluster == 0 || supersedes_has(list, cluster)) return;
    if (list->count == SUPERSEDES_MAX)
        memmove(list->clusters, list->clusters + 1, --list->count * sizeof(cluster));
    list->clusters[list->count++] = cluster;
}

struct supersedes supersedes_of(const struct identity *map)
{
    struct supersedes list = {0};
    if (map->others[0] == '\0') return list;
    json_t *fields = json_loads(map->others, 0, NULL);
    const json_t *ids = json_object_get(fields, "supersedes");
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const char *text = json_string_value(json_array_get(ids, i));
        uint64_t cluster = text == NULL ? 0 : strtoull(text, NULL, 16);
        if (cluster != map->cluster) supersedes_add(&list, cluster);
    }
    json_decref(fields);
    return list;
}

void supersedes_store(const struct supersedes *list, struct identity *map)
{
    CHECK(map->others[0] == '\0');
    if (list->count == 0) return;
    json_t *ids = json_array();
    for (unsigned i = 0; i < list->count; i++)
        json_array_append_new(ids, json_sprintf("%016" PRIx64, list->clusters[i]));
    json_t *fields = json_pack("{s:o}", "supersedes", ids);
    size_t len = json_dumpb(fields, map->others, sizeof(map->others), JSON_COMPACT);
    CHECK(len < sizeof(map->others));
    map->others[len] = '\0';
    json_decref(fields);
}

void supersedes_encode(const struct supersedes *list, struct buf *out)
{
    for (unsigned i = 0; i < list->count; i++)
        buf_u64(out, list->clusters[i]);
}

int supersedes_decode(struct slice body, struct supersedes *list)
{
    if (body.len % sizeof(uint64_t) != 0 || body.len > sizeof(list->clusters)) return ERR_CORRUPT;
    for (struct reader r = reader_of(body); reader_left(&r) > 0;)
        supersedes_add(list, read_u64(&r));
    return 0;
}
