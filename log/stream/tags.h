/* log/stream/tags.h -- the tags of a record, as they are stored with it (record_view.tags).
 *
 * Every tag is indexed, but a record keeps only its first RECORD_TAGS_MAX tags by name. It
 * may have more, of which it keeps sorted hashes. A reader can test for
 * such a tag in logarithmic time, but cannot list it. The hashes share PAYLOAD_BYTES_MAX with the
 * payload, so they do not raise the maximum size of a record.
 * Thread: any; no state. Format: log/FORMAT.md, "Transaction". Tests: apply_test, txn_test. */
#ifndef LOG_STREAM_TAGS_H_
#define LOG_STREAM_TAGS_H_

#include "log/stream/record.h"

enum {
    /* With the most tags, a test for an absent tag succeeds once in 25 billion times. */
    TAG_HASH_BYTES = 6,
    NAMED_TAGS_BYTES_MAX = 1 + RECORD_TAGS_MAX * (TAG_BYTES_MAX + 1),
    /* The limit on a record's encoded tags and its payload together. */
    TAGS_AND_PAYLOAD_BYTES_MAX = NAMED_TAGS_BYTES_MAX + PAYLOAD_BYTES_MAX,
};

/* Return how many tags a record with a payload of this size can have. */
static inline size_t tags_count_max(size_t payload_bytes)
{
    size_t left = payload_bytes < PAYLOAD_BYTES_MAX ? PAYLOAD_BYTES_MAX - payload_bytes : 0;
    return RECORD_TAGS_MAX + left / TAG_HASH_BYTES;
}

/* Append the encoding of `tags` to `out`. */
void tags_encode(const struct slice tags[], unsigned count, struct buf *out);
/* Return a reader of the slices that name tags. It ends before the hashes. */
struct reader tags_named(struct slice tags);
/* Whether the encoded `tags` include `wanted`, by name or by hash. */
bool tags_include(struct slice tags, struct slice wanted);

#endif /* LOG_STREAM_TAGS_H_ */
