/* log/stream/tags.c -- see tags.h. */
#include "log/stream/tags.h"

#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/pack.h"

static int hash_order(const void *a, const void *b)
{
    return memcmp(a, b, TAG_HASH_BYTES);
}

void tags_encode(const struct slice tags[], unsigned count, struct buf *out)
{
    unsigned named = count < RECORD_TAGS_MAX ? count : RECORD_TAGS_MAX;
    buf_varint(out, named);
    for (unsigned i = 0; i < named; i++)
        buf_slice(out, tags[i]);
    if (count == named) return;
    size_t hashes_at = out->len;
    for (unsigned i = named; i < count; i++) {
        uint8_t hash[sizeof(uint64_t)];
        put_u64(hash, hash64(tags[i]));
        buf_put(out, hash, TAG_HASH_BYTES);
    }
    qsort(out->data + hashes_at, count - named, TAG_HASH_BYTES, hash_order);
}

struct reader tags_named(struct slice tags)
{
    struct reader r = reader_of(tags);
    uint64_t count = read_bounded(&r, RECORD_TAGS_MAX);
    size_t start = tags.len - reader_left(&r);
    for (; count > 0 && !r.failed; count--)
        (void)read_slice(&r, TAG_BYTES_MAX);
    if (r.failed) return reader_of(slice_str(""));
    return reader_of(slice_range(tags, start, tags.len - reader_left(&r)));
}

bool tags_include(struct slice tags, struct slice wanted)
{
    struct reader r = reader_of(tags);
    for (uint64_t left = read_bounded(&r, RECORD_TAGS_MAX); left > 0 && !r.failed; left--)
        if (slice_equal(read_slice(&r, TAG_BYTES_MAX), wanted)) return true;
    if (r.failed || reader_left(&r) == 0) return false;
    struct slice hashes = read_bytes(&r, reader_left(&r));
    uint8_t hash[sizeof(uint64_t)];
    put_u64(hash, hash64(wanted));
    return bsearch(hash, hashes.data, hashes.len / TAG_HASH_BYTES, TAG_HASH_BYTES, hash_order) !=
           NULL;
}
