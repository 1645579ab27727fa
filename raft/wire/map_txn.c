/* raft/wire/map_txn.c -- see map_txn.h. */
#include "raft/wire/map_txn.h"

#include <stdio.h>

#include "log/store/store.h"

struct slice map_piece_key(unsigned piece)
{
    static const char *const keys[] = {"map",   "map.1", "map.2", "map.3",
                                       "map.4", "map.5", "map.6", "map.7"};
    _Static_assert(ARRAY_COUNT(keys) == MAP_PIECES_MAX, "each piece has a key");
    CHECK(piece < MAP_PIECES_MAX);
    return slice_str(keys[piece]);
}

/* Split the map into attribute writes in `sets`, and return their number. The last piece takes all
 * remaining bytes, so an oversized map makes txn_encode fail instead of being truncated. */
static unsigned pieces_set(struct txn_set *sets, struct slice map)
{
    unsigned count = map.len < VALUE_BYTES_MAX ? 1 : MAP_PIECES_MAX;
    for (unsigned i = 0; i < count; i++) {
        size_t bytes = map.len > VALUE_BYTES_MAX && i + 1 < count ? VALUE_BYTES_MAX : map.len;
        sets[i] = (struct txn_set){.key = map_piece_key(i),
                                   .value = {map.data, bytes},
                                   .flags = bytes == 0 ? TXN_SET_DROP : 0};
        map = (struct slice){(const char *)map.data + bytes, map.len - bytes};
    }
    return count;
}

void map_txn_init(struct map_txn *out, struct slice map, uint64_t version)
{
    CHECK(version >= 2);
    snprintf(out->old, sizeof(out->old), "%llu", (unsigned long long)version - 1);
    snprintf(out->new, sizeof(out->new), "%llu", (unsigned long long)version);
    out->check = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str("version")};
    if (version > 2) {
        out->check.kind = TXN_IF_EQUALS;
        out->check.value = slice_str(out->old);
    }
    unsigned count = pieces_set(out->sets, map);
    out->sets[count++] =
        (struct txn_set){.key = slice_str("version"), .value = slice_str(out->new)};
    out->txn = (struct txn){.stream = slice_str("sys/cluster"),
                            .checks = &out->check,
                            .checks_count = 1,
                            .sets = out->sets,
                            .sets_count = count};
}

int map_txn_encode(const struct identity *next, struct buf *out)
{
    struct buf map = {0};
    struct map_txn txn;
    identity_put_map(next, &map);
    map_txn_init(&txn, buf_bytes(&map), next->version);
    int err = txn_encode(&txn.txn, out);
    buf_free(&map);
    return err;
}

uint64_t map_pieces_join(struct slice rows, uint32_t count, struct buf *out)
{
    struct reader r = reader_of(rows);
    uint64_t version = 0;
    unsigned piece = 0;
    for (uint32_t i = 0; i < count && piece < MAP_PIECES_MAX; i++) {
        struct item_view item = {0};
        item_decode(&r, &item);
        if (r.failed) break;
        if (!slice_equal(item.key, map_piece_key(piece))) continue;
        if (piece++ == 0) version = item.version;
        buf_put(out, item.value.data, item.value.len);
        if (item.value.len < VALUE_BYTES_MAX) break;
    }
    return version;
}
