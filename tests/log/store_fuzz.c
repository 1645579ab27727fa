/* tests/log/store_fuzz.c -- any bytes as what a store reads from its disk or from another node:
 * rows, blocks, frames, footers, manifests, facts, records, items, heads; and from a backup. The
 * first byte chooses.
 */
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/store/backup.h"
#include "log/store/manifest.h"
#include "log/store/run_stream.h"
#include "log/stream/packed.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Decoded and encoded again it is the same. */
#define ROUND(bytes, type, decode, encode)                           \
    do {                                                             \
        struct type view;                                            \
        struct buf again = {0};                                      \
        struct reader r = reader_of(bytes);                          \
        decode(&r, &view);                                           \
        if (!r.failed) {                                             \
            encode(&view, &again);                                   \
            CHECK(again.len <= (bytes).len);                         \
            CHECK(memcmp(again.data, (bytes).data, again.len) == 0); \
        }                                                            \
        buf_free(&again);                                            \
    } while (0)

/* Trimming a packed row removes the earlier records, and leaves the others as they were. */
static void try_trim(struct slice value)
{
    static uint8_t room[PACKED_ROW_BYTES];
    struct row row = {.value = value};
    struct record_view record;
    struct buf before = {0}, after = {0};
    seq_t first = row_first_seq(&row) + 2;
    packed_row_trim(&row, first, room);
    if (value.len > sizeof(room) || !record_row_get(first, value, &record)) return;
    if (first > INT64_MAX || record.ordinal > INT64_MAX) return;
    record_encode(&record, &before);
    CHECK(row_first_seq(&row) == first && record_row_get(first, row.value, &record));
    record_encode(&record, &after);
    CHECK(slice_equal(buf_bytes(&before), buf_bytes(&after)));
    buf_free(&before);
    buf_free(&after);
}

static void try_values(struct slice value)
{
    struct attribute_row attribute;
    struct cursor_row cursor;
    struct xref_row xref;
    struct tag_row tag;
    struct record_view record;
    struct producer_row producer;
    struct producer_outcome outcome = {.content = 1, .first = 5, .last = 6, .version = 7};
    struct stream_head head;
    struct buf out = {0};
    uint64_t last_n;
    if (head_row_get(value, &head)) {
        head_row_put(&out, &head);
        CHECK(slice_equal(buf_bytes(&out), value));
    }
    if (attribute_row_get(value, &attribute)) attribute_row_put(&out, &attribute);
    if (cursor_row_get(value, &cursor)) cursor_row_put(&out, &cursor);
    if (xref_row_get(value, &xref)) xref_row_put(&out, &xref);
    if (tag_row_get(value, &tag)) tag_row_put(&out, &tag);
    if (packed_is(value)) try_trim(value);
    if (record_row_get(3, value, &record)) record_row_put(&out, &record);
    out.len = 0;
    if (producer_row_get(value, &producer) && producer_row_last(value, &last_n)) {
        CHECK(producer.last_n == last_n);
        bool hashed = last_n % 2 == 0;
        CHECK(producer_row_add(&out, value, &outcome, hashed) == (last_n < UINT64_MAX));
        if (last_n == UINT64_MAX) goto out;
        hashed = hashed && producer.hashed;
        CHECK(producer_row_get(buf_bytes(&out), &producer));
        CHECK(producer.last_n == last_n + 1 && producer.hashed == hashed);
    }
out:
    buf_free(&out);
}

static void try_rows(struct slice content)
{
    struct rows_reader rows;
    struct row row;
    struct slice stream, rest;
    enum row_class class;
    rows_open(&rows, content);
    while (rows_next(&rows, &row)) {
        struct run_link link;
        if (row_key_split(row.key, &stream, &class, &rest)) try_values(row.value);
        (void)run_link_get(row.value, &link);
        (void)row_key_seq(row.key);
    }
}

static void try_run(struct slice bytes)
{
    struct run_place place = {1, 2, RUN_BLOCK_ROWS};
    struct run_footer footer;
    struct run_link link;
    struct buf out = {0};
    size_t frame_bytes;
    uint64_t id;
    if (bytes.len >= RUN_FRAME_BYTES) (void)!run_frame_size(bytes, 1 << 20, &frame_bytes);
    (void)!run_frame_get(bytes, place, 1 << 20, &out);
    (void)!run_footer_get(bytes, &footer);
    if (bytes.len >= RUN_HEAD_BYTES) (void)!run_head_get(bytes.data, &id);
    if (bytes.len >= RUN_TAIL_BYTES) (void)!run_tail_get(bytes.data, 1, &link);
    buf_free(&out);
}

/* A manifest whose checksum is right, as a damaged writer would make it. */
static void try_manifest(struct slice bytes)
{
    struct manifest manifest;
    struct buf whole = {0}, again = {0};
    if (manifest_decode(bytes, &manifest) == 0) manifest_free(&manifest);
    buf_put(&whole, "parlyman", 8);
    buf_put(&whole, bytes.data, bytes.len);
    uint64_t sum = hash64(buf_bytes(&whole));
    buf_u64(&whole, sum);
    if (manifest_decode(buf_bytes(&whole), &manifest) == 0) {
        manifest_encode(&manifest, &again);
        CHECK(slice_equal(buf_bytes(&again), buf_bytes(&whole)));
        manifest_free(&manifest);
    }
    buf_free(&whole);
    buf_free(&again);
}

/* A list whose checksum is right, and what stands before rows. */
static void try_backup(struct slice bytes)
{
    struct backup backup;
    struct backup_rows rows;
    struct buf whole = {0}, again = {0};
    buf_put(&whole, "parlback", 8);
    buf_put(&whole, bytes.data, bytes.len);
    uint64_t sum = hash64(buf_bytes(&whole));
    buf_u64(&whole, sum);
    if (backup_decode(buf_bytes(&whole), &backup) == 0) {
        backup_encode(&backup, &again);
        CHECK(slice_equal(buf_bytes(&again), buf_bytes(&whole)));
        backup_free(&backup);
    }
    again.len = 0;
    if (backup_rows_decode(bytes, &rows) == 0) {
        backup_rows_encode(&rows, &again);
        CHECK(slice_equal(buf_bytes(&again), bytes));
    }
    buf_free(&whole);
    buf_free(&again);
}

/* A run that comes in two pieces. */
static void try_stream(struct slice bytes)
{
    struct run_stream stream = {.bytes = bytes.len};
    struct run_footer footer;
    size_t half = bytes.len / 2;
    const uint8_t *data = bytes.data;
    if (run_stream_put(&stream, (struct slice){data, half}) == 0 &&
        run_stream_put(&stream, (struct slice){data + half, bytes.len - half}) == 0)
        (void)!run_stream_end(&stream, &footer);
    run_stream_free(&stream);
}

/* Mutations never produce a valid checksum, so this builds an intact run around the bytes: they are
 * its one block of rows and its footer. */
static void try_framed(struct slice bytes)
{
    enum { ID = 1 };
    const struct run_place rows = {ID, RUN_HEAD_BYTES, RUN_BLOCK_ROWS};
    struct buf run = {0}, content = {0};
    run_head_put(buf_grow(&run, RUN_HEAD_BYTES), ID);
    run_frame_put(&run, rows, bytes, true);
    CHECK(run_frame_get(slice_from(buf_bytes(&run), rows.offset), rows, bytes.len, &content) == 0);
    CHECK(slice_equal(buf_bytes(&content), bytes));
    struct run_link footer = {.offset = run.len};
    run_frame_put(&run, (struct run_place){ID, footer.offset, RUN_BLOCK_FOOTER}, bytes, false);
    footer.frame_bytes = run.len - footer.offset;
    run_tail_put(buf_grow(&run, RUN_TAIL_BYTES), ID, &footer);
    try_stream(buf_bytes(&run));
    buf_free(&run);
    buf_free(&content);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) return 0;
    struct slice bytes = {data + 1, size - 1};
    switch (data[0] % 10) {
        case 0:
            try_values(bytes);
            break;
        case 1:
            try_rows(bytes);
            break;
        case 2:
            try_run(bytes);
            break;
        case 3:
            try_manifest(bytes);
            break;
        case 4:
            ROUND(bytes, store_facts, facts_decode, facts_encode);
            break;
        case 5:
            ROUND(bytes, record_view, record_decode, record_encode);
            break;
        case 6:
            try_backup(bytes);
            break;
        case 7:
            try_stream(bytes);
            if (bytes.len > 0) try_framed(bytes);
            break;
        case 8:
            ROUND(bytes, item_view, item_decode, item_encode);
            ROUND(bytes, ref_view, ref_decode, ref_encode);
            break;
        default:
            ROUND(bytes, stream_head, stream_head_decode, stream_head_encode);
            break;
    }
    return 0;
}
