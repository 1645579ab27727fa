/* admin/import/zip.c -- see zip.h. Section numbers refer to APPNOTE.TXT.
 *
 * Sizes and checksums come from the central directory, because archivers that write to a pipe leave
 * them out of the local headers. */
#include "admin/import/zip.h"

#include <bzlib.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <zlib.h>

enum {
    /* The size of the fixed-length part of each zip record. */
    LOCAL_BYTES = 30,
    ENTRY_BYTES = 46,
    END64_BYTES = 56,
    LOCATOR_BYTES = 20,
    END_BYTES = 22,
    COMMENT_BYTES_MAX = 65535,

    MADE_ON_UNIX = 3,
    FLAG_ENCRYPTED = 1,
    EXTRA_ZIP64 = 1,
    EXTRA_UNICODE_PATH = 0x7075,
    METHOD_STORED = 0,
    METHOD_DEFLATE = 8,
    METHOD_BZIP2 = 12,
};

#define DAMAGED "the file is damaged"

struct zip_entry {
    uint64_t size, compressed, offset; /* `offset` is the position of the local header. */
    uint64_t next;                     /* The position of the next central directory entry. */
    uint32_t crc;
    uint16_t flags, method;
    bool link;
};

static bool read_at(FILE *file, uint64_t offset, void *out, size_t bytes)
{
    return offset <= INT64_MAX && fseeko(file, (off_t)offset, SEEK_SET) == 0 &&
           fread(out, 1, bytes, file) == bytes;
}

static bool read_record(FILE *file, uint64_t offset, const char *magic, uint8_t *out, size_t bytes)
{
    return read_at(file, offset, out, bytes) && memcmp(out, magic, strlen(magic)) == 0;
}

/* ---- the central directory ---- */

/* Apply an entry's extra fields. The zip64 field (section 4.5.3) holds the sizes and offset that do
 * not fit into 32 bits. The Unicode path field (section 4.6.9) holds the name in UTF-8 and a
 * checksum of the original name. If the checksum does not match, the field is stale and is
 * ignored. */
static void apply_extras(struct slice extras, struct zip_entry *entry, struct slice *name)
{
    uint64_t *numbers[] = {&entry->size, &entry->compressed, &entry->offset};
    for (struct reader r = reader_of(extras); reader_left(&r) >= 4 && !r.failed;) {
        uint16_t id = read_u16(&r);
        struct reader field = reader_of(read_bytes(&r, read_u16(&r)));
        for (size_t i = 0; i < ARRAY_COUNT(numbers) && id == EXTRA_ZIP64; i++)
            if (*numbers[i] == UINT32_MAX && reader_left(&field) >= 8)
                *numbers[i] = read_u64(&field);
        if (id == EXTRA_UNICODE_PATH && read_u8(&field) == 1 &&
            read_u32(&field) == crc32_z(0, name->data, name->len) && reader_left(&field) > 0)
            *name = read_bytes(&field, reader_left(&field));
    }
}

/* Read the central directory entry at offset `place` (section 4.3.12). If `name` is not NULL, the
 * caller frees `*name` on success. */
static bool read_entry(FILE *file, uint64_t place, struct zip_entry *entry, char **name)
{
    uint8_t head[ENTRY_BYTES];
    if (!read_record(file, place, "PK\1\2", head, sizeof(head))) return false;
    size_t name_bytes = get_u16(head + 28), bytes = name_bytes + get_u16(head + 30);
    *entry = (struct zip_entry){
        .flags = get_u16(head + 8),
        .method = get_u16(head + 10),
        .crc = get_u32(head + 16),
        .compressed = get_u32(head + 20),
        .size = get_u32(head + 24),
        .link = head[5] == MADE_ON_UNIX && S_ISLNK(get_u32(head + 38) >> 16),
        .offset = get_u32(head + 42),
        .next = place + ENTRY_BYTES + bytes + get_u16(head + 32),
    };
    uint8_t *rest = mem_alloc(bytes + 1);
    struct slice text = {rest, name_bytes};
    bool whole = fread(rest, 1, bytes, file) == bytes;
    if (whole) apply_extras((struct slice){rest + name_bytes, bytes - name_bytes}, entry, &text);
    if (whole && name != NULL) *name = mem_string(text);
    free(rest);
    return whole;
}

/* Read the directory's offset and size from the "end of central directory" record at offset `at`
 * (sections 4.3.14 to 4.3.16). Returns false if there is no valid record there. A signature is not
 * enough, because one can also appear in a nested zip file or in the archive comment. */
static bool read_end(FILE *file, uint64_t at, uint64_t *first, uint64_t *bytes)
{
    uint8_t record[END64_BYTES];
    if (!read_record(file, at, "PK\5\6", record, END_BYTES)) return false;
    *bytes = get_u32(record + 12);
    *first = get_u32(record + 16);
    if (read_record(file, at - LOCATOR_BYTES, "PK\6\7", record, LOCATOR_BYTES) &&
        read_record(file, get_u64(record + 8), "PK\6\6", record, END64_BYTES)) {
        *bytes = get_u64(record + 40);
        *first = get_u64(record + 48);
    }
    return *bytes <= at && *first <= at - *bytes &&
           read_record(file, *first, "PK\1\2", record, ENTRY_BYTES);
}

/* Use the directory's size rather than its entry count, because some archivers let the count
 * overflow at 65,536. */
bool zip_list(FILE *file, void (*each)(void *arg, const char *name, int64_t place), void *arg)
{
    uint64_t place = 0, bytes = 0;
    off_t last = fseeko(file, 0, SEEK_END) == 0 ? ftello(file) - END_BYTES : -1;
    bool found = false;
    for (off_t at = last; !found && at >= 0 && last - at <= COMMENT_BYTES_MAX; at--)
        found = read_end(file, (uint64_t)at, &place, &bytes);
    struct zip_entry entry;
    for (uint64_t end = place + bytes; found && place < end; place = entry.next) {
        char *name;
        if (!read_entry(file, place, &entry, &name)) return false;
        if (!entry.link) each(arg, name, (int64_t)place);
        free(name);
    }
    return found;
}

/* ---- reading an entry ---- */

struct zip_reader {
    FILE *file;
    /* The entry, with its offset and sizes updated to describe the unread part. */
    struct zip_entry left;
    uLong crc;
    /* Tracks the input and output buffers for all compression methods, not just Deflate. */
    z_stream stream;
    bz_stream bzip2;
    uint8_t input[16 * 1024];
};

struct zip_reader *zip_reader_create(FILE *file, int64_t place, const char **why)
{
    struct zip_entry entry;
    uint8_t local[LOCAL_BYTES];
    *why = NULL;
    if (!read_entry(file, (uint64_t)place, &entry, NULL) ||
        !read_record(file, entry.offset, "PK\3\4", local, sizeof(local)))
        *why = DAMAGED;
    else if (entry.flags & FLAG_ENCRYPTED)
        *why = "the file is encrypted; unpack the zip file first";
    else if (entry.method != METHOD_STORED && entry.method != METHOD_DEFLATE &&
             entry.method != METHOD_BZIP2)
        *why = "its compression method is not supported; unpack the zip file first";
    if (*why != NULL) return NULL;
    struct zip_reader *reader = mem_zero(sizeof(*reader));
    reader->file = file;
    reader->left = entry;
    reader->left.offset += sizeof(local) + get_u16(local + 26) + get_u16(local + 28);
    if (entry.method == METHOD_DEFLATE) CHECK(inflateInit2(&reader->stream, -MAX_WBITS) == Z_OK);
    if (entry.method == METHOD_BZIP2) CHECK(BZ2_bzDecompressInit(&reader->bzip2, 0, 0) == BZ_OK);
    return reader;
}

void zip_reader_destroy(struct zip_reader *reader)
{
    if (reader->left.method == METHOD_DEFLATE) (void)inflateEnd(&reader->stream);
    if (reader->left.method == METHOD_BZIP2) (void)BZ2_bzDecompressEnd(&reader->bzip2);
    free(reader);
}

static bool refill(struct zip_reader *reader)
{
    struct zip_entry *left = &reader->left;
    size_t bytes = sizeof(reader->input);
    if (bytes > left->compressed) bytes = left->compressed;
    if (!read_at(reader->file, left->offset, reader->input, bytes)) return false;
    left->offset += bytes;
    left->compressed -= bytes;
    reader->stream.next_in = reader->input;
    reader->stream.avail_in = (uInt)bytes;
    return true;
}

/* Decompress some of the buffered input. Returns false if the input is invalid or has ended. */
static bool decompress(struct zip_reader *reader)
{
    z_stream *stream = &reader->stream;
    bz_stream *bzip2 = &reader->bzip2;
    if (reader->left.method == METHOD_DEFLATE) {
        int code = inflate(stream, Z_NO_FLUSH);
        return code == Z_OK || (code == Z_STREAM_END && stream->avail_out == 0);
    }
    uInt taken = stream->avail_in < stream->avail_out ? stream->avail_in : stream->avail_out;
    uInt given = taken;
    if (reader->left.method == METHOD_BZIP2) {
        bzip2->next_in = (char *)stream->next_in;
        bzip2->avail_in = stream->avail_in;
        bzip2->next_out = (char *)stream->next_out;
        bzip2->avail_out = stream->avail_out;
        if (BZ2_bzDecompress(bzip2) < BZ_OK) return false;
        taken = stream->avail_in - bzip2->avail_in;
        given = stream->avail_out - bzip2->avail_out;
    } else {
        memcpy(stream->next_out, stream->next_in, given);
    }
    stream->next_in += taken;
    stream->avail_in -= taken;
    stream->next_out += given;
    stream->avail_out -= given;
    return taken > 0 || given > 0;
}

int64_t zip_read(struct zip_reader *reader, uint8_t *out, size_t bytes_max, const char **why)
{
    z_stream *stream = &reader->stream;
    size_t bytes = bytes_max < reader->left.size ? bytes_max : reader->left.size;
    CHECK(bytes <= UINT_MAX);
    stream->next_out = out;
    stream->avail_out = (uInt)bytes;
    while (stream->avail_out > 0) {
        if ((stream->avail_in > 0 || refill(reader)) && decompress(reader)) continue;
        *why = DAMAGED;
        return -1;
    }
    reader->crc = crc32_z(reader->crc, out, bytes);
    reader->left.size -= bytes;
    if (reader->left.size > 0 || reader->crc == reader->left.crc) return (int64_t)bytes;
    *why = DAMAGED " (CRC error)";
    return -1;
}
