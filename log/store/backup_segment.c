/* log/store/backup_segment.c -- see backup_segment.h. */
#include "log/store/backup_segment.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "log/store/run_stream.h"

[[gnu::nonstring]] static const uint8_t MAGIC[8] = "parlsegm";

enum {
    VERSION = 1,
    LENGTH_BYTES = 4,
    HEADER_BYTES_MAX = STORE_CONFIGURATION_BYTES_MAX + 1024,
};

/* ---- names ---- */

const char *segment_name_format(const struct segment_name *name, const char *suffix,
                                char out[SEGMENT_NAME_BYTES])
{
    snprintf(out, SEGMENT_NAME_BYTES, "%08" PRIu64 "-%08" PRIu64 "-%08" PRIx32 "-%08" PRIx32 "%s",
             name->backup, name->number, name->id, name->previous, suffix);
    return out;
}

const char *segment_name_parse(const char *text, struct segment_name *out)
{
    char canonical[SEGMENT_NAME_BYTES], *end;
    struct segment_name name = {.backup = strtoull(text, &end, 10)};
    if (*end == '-') name.number = strtoull(end + 1, &end, 10);
    if (*end == '-') name.id = (uint32_t)strtoull(end + 1, &end, 16);
    if (*end == '-') name.previous = (uint32_t)strtoull(end + 1, &end, 16);
    size_t len = strlen(segment_name_format(&name, ".", canonical));
    if (strncmp(text, canonical, len) != 0 || name.id == 0) return NULL;
    *out = name;
    return text + len - 1;
}

/* ---- writing ---- */

static void set_length(struct buf *out, size_t start)
{
    put_u32(out->data + start, (uint32_t)(out->len - start - LENGTH_BYTES));
}

void segment_put_head(const struct segment_head *head, struct buf *out)
{
    size_t start = out->len;
    buf_u32(out, 0);
    buf_put(out, MAGIC, sizeof(MAGIC));
    buf_u32(out, VERSION);
    buf_u64(out, head->cluster);
    buf_u16(out, (uint16_t)head->level);
    buf_u64(out, (uint64_t)head->backup_ms);
    buf_u64(out, (uint64_t)head->time_ms);
    buf_u32(out, head->id);
    buf_u64(out, head->repository);
    set_length(out, start);
}

void segment_put_rows(const struct backup_rows *rows, struct buf *out)
{
    size_t start = out->len;
    buf_u32(out, 0);
    backup_rows_encode(rows, out);
    set_length(out, start);
}

/* ---- parsing ---- */

struct segment_parser {
    struct segment_visitor visitor;
    struct buf header; /* The incomplete header, with its length in front. */
    bool has_head;
    uint64_t cluster, run_left;
    unsigned next_part;
    index_t from, to;
    struct run_stream run;
};

struct segment_parser *segment_parser_create(struct segment_visitor visitor)
{
    struct segment_parser *parser = mem_zero(sizeof(*parser));
    parser->visitor = visitor;
    return parser;
}

static int parse_head(struct segment_parser *parser, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    struct slice magic = read_bytes(&r, sizeof(MAGIC));
    if (r.failed || memcmp(magic.data, MAGIC, sizeof(MAGIC)) != 0) return ERR_CORRUPT;
    if (read_u32(&r) != VERSION) return r.failed ? ERR_CORRUPT : ERR_VERSION;
    struct segment_head head = {.cluster = read_u64(&r)};
    head.level = read_u16(&r);
    head.backup_ms = (int64_t)read_u64(&r);
    head.time_ms = (int64_t)read_u64(&r);
    head.id = read_u32(&r);
    head.repository = read_u64(&r);
    if (!reader_done(&r)) return ERR_CORRUPT;
    if (head.level > LEVEL_MAX) return ERR_VERSION;
    parser->has_head = true;
    parser->cluster = head.cluster;
    return parser->visitor.head != NULL ? parser->visitor.head(parser->visitor.arg, &head) : 0;
}

static int begin_run(struct segment_parser *parser, struct slice bytes)
{
    const struct segment_visitor *visitor = &parser->visitor;
    struct backup_rows rows;
    int err = backup_rows_decode(bytes, &rows);
    if (err != 0) return err;
    if (rows.cluster != parser->cluster || rows.part < parser->next_part || rows.run_bytes == 0)
        return ERR_CORRUPT;
    parser->next_part = rows.part + 1U;
    parser->from = rows.from;
    parser->to = rows.facts.index;
    parser->run_left = rows.run_bytes;
    run_stream_free(&parser->run);
    parser->run =
        (struct run_stream){.bytes = rows.run_bytes, .each = visitor->row, .arg = visitor->arg};
    return visitor->run_begin != NULL ? visitor->run_begin(visitor->arg, &rows) : 0;
}

static struct slice take(struct slice *bytes, uint64_t wanted)
{
    struct slice first = {bytes->data, wanted < bytes->len ? (size_t)wanted : bytes->len};
    *bytes = slice_from(*bytes, first.len);
    return first;
}

static size_t header_size(const struct buf *header)
{
    return LENGTH_BYTES + (header->len < LENGTH_BYTES ? 0 : (size_t)get_u32(header->data));
}

static int continue_header(struct segment_parser *parser, struct slice *bytes)
{
    struct buf *header = &parser->header;
    buf_append(header, take(bytes, header_size(header) - header->len));
    if (header_size(header) > HEADER_BYTES_MAX) return ERR_CORRUPT;
    if (header->len < header_size(header)) return 0;
    struct slice content = slice_from(buf_bytes(header), LENGTH_BYTES);
    int err = parser->has_head ? begin_run(parser, content) : parse_head(parser, content);
    header->len = 0;
    return err;
}

static int continue_run(struct segment_parser *parser, struct slice *bytes)
{
    const struct segment_visitor *visitor = &parser->visitor;
    struct run_footer footer;
    struct slice piece = take(bytes, parser->run_left);
    parser->run_left -= piece.len;
    int err = run_stream_put(&parser->run, piece);
    if (err == 0 && visitor->run_bytes != NULL) err = visitor->run_bytes(visitor->arg, piece);
    if (err != 0 || parser->run_left > 0) return err;
    err = run_stream_end(&parser->run, &footer);
    if (err == 0 && (footer.from != parser->from || footer.to != parser->to)) err = ERR_CORRUPT;
    return err == 0 && visitor->run_end != NULL ? visitor->run_end(visitor->arg) : err;
}

int segment_parser_put(struct segment_parser *parser, struct slice bytes)
{
    int err = 0;
    while (err == 0 && bytes.len > 0)
        err = parser->run_left > 0 ? continue_run(parser, &bytes) : continue_header(parser, &bytes);
    return err;
}

int segment_parser_end(const struct segment_parser *parser)
{
    return parser->has_head && parser->header.len == 0 && parser->run_left == 0 ? 0 : ERR_CORRUPT;
}

void segment_parser_destroy(struct segment_parser *parser)
{
    buf_free(&parser->header);
    run_stream_free(&parser->run);
    free(parser);
}
