/* tests/log/segment_fuzz.c -- fuzzes the parsers of segments and of their names.
 *
 * A run has checksums, so the input is also used as a recipe: a chunk size, and then offsets and
 * bytes that change a valid segment. The result must not depend on how the bytes are divided. */
#include "log/base/bytes.h"
#include "log/store/backup_segment.h"
#include "log/store/run.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void put_partition(part_t part, struct buf *out)
{
    struct backup_rows rows = {.cluster = 7, .part = part, .from = 3, .facts.index = 5};
    struct buf run = {0};
    struct row_key key;
    struct run_writer *writer = run_writer_to_memory(&run, 1);
    row_key_make(&key, slice_str("stream"), ROW_CURSOR, slice_str("key"));
    CHECK(run_writer_add(writer, &(struct row){row_key_bytes(&key), slice_str("value"), 4, 0}) ==
          0);
    CHECK(run_writer_finish(writer, rows.from, rows.facts.index, 0, &rows.run_bytes) == 0);
    run_writer_close(writer);
    segment_put_rows(&rows, out);
    buf_append(out, buf_bytes(&run));
    buf_free(&run);
}

static void count_row(void *count, const struct row *row)
{
    (void)row;
    ++*(int *)count;
}

/* Return the number of rows, or -1 if the segment is rejected. */
static int parse(struct slice bytes, size_t chunk_bytes)
{
    int count = 0, err = 0;
    struct segment_parser *parser =
        segment_parser_create((struct segment_visitor){.row = count_row, .arg = &count});
    for (size_t at = 0; at < bytes.len && err == 0; at += chunk_bytes) {
        struct slice rest = slice_from(bytes, at);
        if (rest.len > chunk_bytes) rest.len = chunk_bytes;
        err = segment_parser_put(parser, rest);
    }
    if (err == 0) err = segment_parser_end(parser);
    segment_parser_destroy(parser);
    return err == 0 ? count : -1;
}

static void check_name(struct slice input)
{
    char text[SEGMENT_NAME_BYTES] = "", again[SEGMENT_NAME_BYTES];
    struct segment_name name;
    if (input.len == 0 || input.len >= sizeof(text)) return;
    memcpy(text, input.data, input.len);
    const char *suffix = segment_name_parse(text, &name);
    CHECK(suffix == NULL || strcmp(segment_name_format(&name, suffix, again), text) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct buf segment = {0};
    size_t chunk_bytes = bytes > 0 ? data[0] + 1U : 1;
    check_name((struct slice){data, bytes});
    (void)parse((struct slice){data, bytes}, chunk_bytes);
    segment_put_head(&(struct segment_head){.cluster = 7, .level = 1, .id = 1}, &segment);
    put_partition(0, &segment);
    put_partition(2, &segment);
    CHECK(parse(buf_bytes(&segment), chunk_bytes) == 2);
    CHECK(parse((struct slice){segment.data, segment.len - 1}, chunk_bytes) == -1);
    for (size_t i = 1; i + 3 <= bytes; i += 3)
        segment.data[(size_t)(data[i] | data[i + 1] << 8) % segment.len] = data[i + 2];
    CHECK(parse(buf_bytes(&segment), chunk_bytes) == parse(buf_bytes(&segment), segment.len));
    buf_free(&segment);
    return 0;
}
