/* log/store/backup.c -- see backup.h.
 *
 * Each .rows file is validated while it is written under a ".new" name, and is renamed once it is
 * complete and synced. The list file (.backup) is written last, in the same way. A failure leaves
 * existing files intact, but may leave .rows files that no list file refers to. */
#include "log/store/backup.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "log/base/pack.h"
#include "log/store/run_stream.h"

[[gnu::nonstring]] static const uint8_t list_magic[8] = "parlback", rows_magic[8] = "parlrows";

enum {
    VERSION = 1,
    /* The largest valid list file (1,024 partitions with 128 deltas each) is about 4 MiB. */
    LIST_BYTES_MAX = 64 * 1024 * 1024,
    ROWS_HEAD_BYTES_MAX = STORE_CONFIGURATION_BYTES_MAX + 1024,
    NUMBER_DIGITS = 8,
};

/* ---- the list file (.backup) ---- */

void backup_free(struct backup *backup)
{
    free(backup->parts);
    *backup = (struct backup){0};
}

void backup_encode(const struct backup *backup, struct buf *out)
{
    size_t start = out->len;
    buf_put(out, list_magic, sizeof(list_magic));
    buf_u32(out, VERSION);
    buf_u64(out, backup->cluster);
    buf_u16(out, (uint16_t)backup->level);
    buf_u64(out, backup->number);
    buf_u64(out, (uint64_t)backup->time_ms);
    buf_u16(out, (uint16_t)backup->parts_count);
    for (unsigned i = 0; i < backup->parts_count; i++) {
        const struct backup_part *part = &backup->parts[i];
        buf_u8(out, (uint8_t)part->links_count);
        for (unsigned k = 0; k < part->links_count; k++) {
            buf_u64(out, part->links[k].number);
            buf_u64(out, part->links[k].from);
            buf_u64(out, part->links[k].to);
            buf_u64(out, part->links[k].file_bytes);
        }
    }
    buf_u64(out, hash64((struct slice){out->data + start, out->len - start}));
}

/* Whether the partition's chain starts with a full copy, and each later delta starts where the
 * previous one ends. */
static bool links_follow(const struct backup_part *part, uint64_t number)
{
    for (unsigned i = 0; i < part->links_count; i++) {
        const struct backup_link *link = &part->links[i];
        index_t from = i == 0 ? 0 : link[-1].to;
        if (link->from != from || link->to <= from) return false;
        if (link->number > number || (i > 0 && link->number <= link[-1].number)) return false;
    }
    return part->links_count > 0;
}

static void part_decode(struct reader *r, uint64_t number, struct backup_part *part)
{
    part->links_count = read_u8(r);
    if (part->links_count > BACKUP_LINKS_MAX) r->failed = true;
    for (unsigned k = 0; k < part->links_count && !r->failed; k++) {
        part->links[k].number = read_u64(r);
        part->links[k].from = read_u64(r);
        part->links[k].to = read_u64(r);
        part->links[k].file_bytes = read_u64(r);
    }
    if (!r->failed && !links_follow(part, number)) r->failed = true;
}

int backup_decode(struct slice bytes, struct backup *out)
{
    const size_t sum_bytes = 8;
    const uint8_t *data = bytes.data;
    if (bytes.len < sizeof(list_magic) + 4 + sum_bytes) return ERR_CORRUPT;
    if (memcmp(data, list_magic, sizeof(list_magic)) != 0) return ERR_CORRUPT;
    struct slice summed = {data, bytes.len - sum_bytes};
    if (hash64(summed) != get_u64(data + summed.len)) return ERR_CORRUPT;
    if (get_u32(data + 8) != VERSION) return ERR_VERSION;
    struct reader r = reader_of((struct slice){data + 12, summed.len - 12});
    struct backup got = {.cluster = read_u64(&r)};
    got.level = read_u16(&r);
    got.number = read_u64(&r);
    got.time_ms = (int64_t)read_u64(&r);
    got.parts_count = read_u16(&r);
    if (r.failed || got.parts_count == 0 || got.parts_count > PARTITIONS_MAX) return ERR_CORRUPT;
    if (got.number == 0 || got.cluster == 0 || got.level == 0) return ERR_CORRUPT;
    if (got.level > LEVEL_MAX) return ERR_VERSION;
    got.parts = mem_zero(got.parts_count * sizeof(got.parts[0]));
    for (unsigned i = 0; i < got.parts_count && !r.failed; i++)
        part_decode(&r, got.number, &got.parts[i]);
    if (!reader_done(&r)) {
        backup_free(&got);
        return ERR_CORRUPT;
    }
    *out = got;
    return 0;
}

/* ---- the header of a .rows file ---- */

void backup_rows_encode(const struct backup_rows *rows, struct buf *out)
{
    buf_put(out, rows_magic, sizeof(rows_magic));
    buf_u32(out, VERSION);
    buf_u64(out, rows->cluster);
    buf_u16(out, rows->part);
    buf_u64(out, rows->from);
    buf_u64(out, rows->run_bytes);
    facts_encode(&rows->facts, out);
}

int backup_rows_decode(struct slice bytes, struct backup_rows *out)
{
    struct reader r = reader_of(bytes);
    struct slice magic = read_bytes(&r, sizeof(rows_magic));
    if (r.failed || memcmp(magic.data, rows_magic, sizeof(rows_magic)) != 0) return ERR_CORRUPT;
    if (read_u32(&r) != VERSION) return r.failed ? ERR_CORRUPT : ERR_VERSION;
    struct backup_rows got = {.cluster = read_u64(&r)};
    got.part = read_u16(&r);
    got.from = read_u64(&r);
    got.run_bytes = read_u64(&r);
    facts_decode(&r, &got.facts);
    if (!reader_done(&r) || got.part >= PARTITIONS_MAX) return ERR_CORRUPT;
    if (got.facts.index <= got.from) return ERR_CORRUPT;
    *out = got;
    return 0;
}

/* ---- file names ---- */

static void path_make(char out[BACKUP_PATH_BYTES], const char *dir, const char *name)
{
    int len = snprintf(out, BACKUP_PATH_BYTES, "%s/%s", dir, name);
    CHECK(len > 0 && len < BACKUP_PATH_BYTES);
}

void backup_list_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number)
{
    char name[64];
    snprintf(name, sizeof(name), "%08llu.backup", (unsigned long long)number);
    path_make(out, dir, name);
}

void backup_rows_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number, part_t part)
{
    char name[64];
    snprintf(name, sizeof(name), "%08llu-%03u.rows", (unsigned long long)number, (unsigned)part);
    path_make(out, dir, name);
}

enum name_kind { NAME_OTHER, NAME_LIST, NAME_ROWS, NAME_PARTIAL };

/* Returns NAME_OTHER for files that are not part of a backup. */
static enum name_kind name_parse(const char *name, uint64_t *number)
{
    size_t digits = strspn(name, "0123456789");
    const char *rest = name + digits;
    if (digits < NUMBER_DIGITS || digits > 18) return NAME_OTHER;
    *number = strtoull(name, NULL, 10);
    if (strcmp(rest, ".backup") == 0) return NAME_LIST;
    size_t part_digits = rest[0] == '-' ? strspn(rest + 1, "0123456789") : 0;
    bool rows = part_digits == 3 || part_digits == 4;
    if (rows) rest += 1 + part_digits;
    if (rows && strcmp(rest, ".rows") == 0) return NAME_ROWS;
    if (strcmp(rest, rows ? ".rows.new" : ".backup.new") == 0) return NAME_PARTIAL;
    return NAME_OTHER;
}

static void name_count(void *arg, const char *name)
{
    struct backup_numbers *numbers = arg;
    uint64_t number;
    enum name_kind kind = name_parse(name, &number);
    if (kind == NAME_OTHER) return;
    if (number > numbers->any) numbers->any = number;
    if (kind == NAME_LIST && number > numbers->list) numbers->list = number;
}

int backup_numbers(struct env *env, const char *dir, struct backup_numbers *out)
{
    struct backup_numbers found = {0};
    int err = env_dir_list(env, dir, name_count, &found);
    if (err == 0) *out = found;
    return err;
}

struct lists {
    uint64_t *numbers;
    unsigned count;
};

static void list_gather(void *arg, const char *name)
{
    struct lists *lists = arg;
    uint64_t number;
    if (name_parse(name, &number) != NAME_LIST) return;
    lists->numbers = mem_resize(lists->numbers, (lists->count + 1) * sizeof(lists->numbers[0]));
    lists->numbers[lists->count++] = number;
}

static int number_order(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return x < y ? -1 : x > y;
}

int backup_lists(struct env *env, const char *dir, uint64_t **numbers, unsigned *count)
{
    struct lists lists = {0};
    int err = env_dir_list(env, dir, list_gather, &lists);
    if (err != 0) {
        free(lists.numbers);
        return err;
    }
    if (lists.count > 0) qsort(lists.numbers, lists.count, sizeof(uint64_t), number_order);
    *numbers = lists.numbers;
    *count = lists.count;
    return 0;
}

static void rows_gather(void *arg, const char *name)
{
    struct backup_file file = {0};
    if (name_parse(name, &file.number) != NAME_ROWS) return;
    file.part = (part_t)strtoul(strchr(name, '-') + 1, NULL, 10);
    buf_put(arg, &file, sizeof(file));
}

static int file_order(const void *a, const void *b)
{
    const struct backup_file *x = a, *y = b;
    return x->part != y->part ? x->part - y->part : number_order(&x->number, &y->number);
}

int backup_rows_files(struct env *env, const char *dir, struct backup_file **files, size_t *count)
{
    struct buf found = {0};
    int err = env_dir_list(env, dir, rows_gather, &found);
    if (err == 0) {
        *count = found.len / sizeof(**files);
        *files = mem_alloc(found.len + 1);
        if (*count > 0) memcpy(*files, found.data, found.len);
        qsort(*files, *count, sizeof(**files), file_order);
    }
    buf_free(&found);
    return err;
}

static void name_gather(void *arg, const char *name)
{
    uint64_t number;
    if (name_parse(name, &number) == NAME_PARTIAL) buf_slice(arg, slice_str(name));
}

void backup_tidy(struct env *env, const char *dir)
{
    char path[BACKUP_PATH_BYTES], name[64];
    struct buf names = {0};
    (void)!env_dir_list(env, dir, name_gather, &names);
    struct reader r = reader_of(buf_bytes(&names));
    while (reader_left(&r) > 0 && !r.failed) {
        struct slice one = read_slice(&r, sizeof(name) - 1);
        snprintf(name, sizeof(name), "%.*s", (int)one.len, (const char *)one.data);
        path_make(path, dir, name);
        (void)!env_unlink(env, path); /* Ignore errors: a leftover file only wastes space. */
    }
    buf_free(&names);
}

/* Rename a complete, synced file to its final name. */
static int file_commit(struct env *env, const char *dir, const char *path)
{
    char temp_path[BACKUP_PATH_BYTES + 8];
    snprintf(temp_path, sizeof(temp_path), "%s.new", path);
    return env_replace(env, dir, temp_path, path);
}

/* ---- loading and saving list files and other small files ---- */

int backup_file_load(struct env *env, const char *path, const struct sealed_key *key,
                     size_t bytes_max, struct buf *out)
{
    struct sealed_reader *reader;
    struct slice piece = {0};
    int err = sealed_open(env, path, key, &reader);
    if (err != 0) return err;
    do {
        err = sealed_next(reader, SEALED_PIECE_BYTES, &piece);
        if (err == 0) buf_put(out, piece.data, piece.len);
        if (out->len > bytes_max) err = ERR_TOO_BIG;
    } while (err == 0 && piece.len > 0);
    sealed_close(reader);
    return err;
}

int backup_file_save(struct env *env, const char *dir, const char *path,
                     const struct sealed_key *key, struct slice bytes)
{
    char temp_path[BACKUP_PATH_BYTES + 8];
    struct sealed_writer *writer;
    uint64_t file_bytes;
    snprintf(temp_path, sizeof(temp_path), "%s.new", path);
    int err = sealed_create(env, temp_path, key, &writer);
    if (err != 0) return err;
    err = sealed_put(writer, bytes);
    if (err == 0)
        err = sealed_end(writer, &file_bytes);
    else
        sealed_drop(writer);
    if (err == 0) err = file_commit(env, dir, path);
    if (err != 0) (void)!env_unlink(env, temp_path);
    return err;
}

int backup_load(struct env *env, const char *dir, const struct sealed_key *key, uint64_t number,
                struct backup *out)
{
    char path[BACKUP_PATH_BYTES];
    struct buf bytes = {0};
    backup_list_path(path, dir, number);
    int err = backup_file_load(env, path, key, LIST_BYTES_MAX, &bytes);
    if (err == 0) err = backup_decode(buf_bytes(&bytes), out);
    if (err == 0 && out->number != number) {
        backup_free(out);
        err = ERR_CORRUPT;
    }
    buf_free(&bytes);
    return err;
}

int backup_save(struct env *env, const char *dir, const struct sealed_key *key,
                const struct backup *backup)
{
    char path[BACKUP_PATH_BYTES];
    struct buf bytes = {0};
    backup_list_path(path, dir, backup->number);
    backup_encode(backup, &bytes);
    int err = backup_file_save(env, dir, path, key, buf_bytes(&bytes));
    buf_free(&bytes);
    return err;
}

/* ---- writing rows ---- */

struct backup_writer {
    struct env *env;
    char *dir;
    char path[BACKUP_PATH_BYTES];
    struct sealed_writer *file;
    struct run_stream run;
    struct backup_link link;
};

int backup_rows_create(struct env *env, const char *dir, const struct sealed_key *key,
                       uint64_t number, const struct backup_rows *rows, struct backup_writer **out)
{
    char temp_path[BACKUP_PATH_BYTES + 8];
    struct buf head = {0}, length = {0};
    struct backup_writer *writer = mem_zero(sizeof(*writer));
    writer->env = env;
    writer->dir = mem_string(slice_str(dir));
    writer->run.bytes = rows->run_bytes;
    writer->link = (struct backup_link){number, rows->from, rows->facts.index, 0};
    backup_rows_path(writer->path, dir, number, rows->part);
    snprintf(temp_path, sizeof(temp_path), "%s.new", writer->path);
    backup_rows_encode(rows, &head);
    buf_u32(&length, (uint32_t)head.len);
    int err = sealed_create(env, temp_path, key, &writer->file);
    if (err == 0) err = sealed_put(writer->file, buf_bytes(&length));
    if (err == 0) err = sealed_put(writer->file, buf_bytes(&head));
    buf_free(&head);
    buf_free(&length);
    if (err == 0)
        *out = writer;
    else
        backup_rows_drop(writer);
    return err;
}

int backup_rows_put(struct backup_writer *writer, struct slice bytes)
{
    int err = run_stream_put(&writer->run, bytes);
    return err == 0 ? sealed_put(writer->file, bytes) : err;
}

/* Whether the run is complete and covers the range in the file's header. */
static bool run_fits(const struct run_stream *run, index_t from, index_t to)
{
    struct run_footer footer;
    return run_stream_end(run, &footer) == 0 && footer.from == from && footer.to == to;
}

int backup_rows_end(struct backup_writer *writer, struct backup_link *out)
{
    struct sealed_writer *file = writer->file;
    struct backup_link link = writer->link;
    int err = run_fits(&writer->run, link.from, link.to) ? 0 : ERR_CORRUPT;
    if (err == 0) {
        writer->file = NULL;
        err = sealed_end(file, &link.file_bytes);
    }
    if (err == 0) err = file_commit(writer->env, writer->dir, writer->path);
    if (err == 0) *out = link;
    backup_rows_drop(writer);
    return err;
}

void backup_rows_drop(struct backup_writer *writer)
{
    char temp_path[BACKUP_PATH_BYTES + 8];
    if (writer == NULL) return;
    sealed_drop(writer->file);
    snprintf(temp_path, sizeof(temp_path), "%s.new", writer->path);
    (void)!env_unlink(writer->env, temp_path); /* Fails harmlessly if the file was renamed. */
    run_stream_free(&writer->run);
    free(writer->dir);
    free(writer);
}

/* ---- reading rows ---- */

struct backup_reader {
    struct sealed_reader *file;
    struct buf head;
    struct backup_rows rows; /* Points into `head`. */
    struct run_stream run;
};

/* Append exactly `bytes` bytes to `out`. */
static int bytes_take(struct backup_reader *reader, size_t bytes, struct buf *out)
{
    while (bytes > 0) {
        struct slice piece;
        int err = sealed_next(reader->file, bytes, &piece);
        if (err != 0) return err;
        if (piece.len == 0) return ERR_CORRUPT;
        buf_put(out, piece.data, piece.len);
        bytes -= piece.len;
    }
    return 0;
}

static int head_take(struct backup_reader *reader)
{
    struct buf length = {0};
    int err = bytes_take(reader, 4, &length);
    size_t bytes = err == 0 ? get_u32(length.data) : 0;
    buf_free(&length);
    if (err == 0 && bytes > ROWS_HEAD_BYTES_MAX) err = ERR_CORRUPT;
    if (err == 0) err = bytes_take(reader, bytes, &reader->head);
    return err == 0 ? backup_rows_decode(buf_bytes(&reader->head), &reader->rows) : err;
}

int backup_rows_open(struct env *env, const char *dir, const struct sealed_key *key,
                     uint64_t number, part_t part, const struct backup_link *link,
                     struct backup_reader **out, const struct backup_rows **rows)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_reader *reader = mem_zero(sizeof(*reader));
    backup_rows_path(path, dir, number, part);
    int err = sealed_open(env, path, key, &reader->file);
    if (err == 0) err = head_take(reader);
    if (err == 0 && reader->rows.part != part) err = ERR_CORRUPT;
    if (err == 0 && link != NULL &&
        (reader->rows.from != link->from || reader->rows.facts.index != link->to ||
         sealed_file_bytes(reader->file) != link->file_bytes))
        err = ERR_CORRUPT;
    if (err != 0) {
        backup_rows_close(reader);
        return err;
    }
    reader->run.bytes = reader->rows.run_bytes;
    *rows = &reader->rows;
    *out = reader;
    return 0;
}

void backup_rows_watch(struct backup_reader *reader, void (*each)(void *arg, const struct row *row),
                       void *arg)
{
    reader->run.each = each;
    reader->run.arg = arg;
}

int backup_rows_next(struct backup_reader *reader, struct slice *out)
{
    int err = sealed_next(reader->file, SEALED_PIECE_BYTES, out);
    if (err != 0) return err;
    if (out->len > 0) return run_stream_put(&reader->run, *out);
    return run_fits(&reader->run, reader->rows.from, reader->rows.facts.index) ? 0 : ERR_CORRUPT;
}

void backup_rows_close(struct backup_reader *reader)
{
    if (reader == NULL) return;
    sealed_close(reader->file);
    run_stream_free(&reader->run);
    buf_free(&reader->head);
    free(reader);
}

struct backup_link backup_link_of(const struct backup_reader *reader, uint64_t number)
{
    return (struct backup_link){number, reader->rows.from, reader->rows.facts.index,
                                sealed_file_bytes(reader->file)};
}
