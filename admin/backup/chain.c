/* admin/backup/chain.c -- see chain.h. */
#include "admin/backup/chain.h"

#include <stdlib.h>

enum { YIELD_PIECES = 128 }; /* Run the event loop after reading this many blocks (8 MiB). */

/* Run the event loop once, to update its clock and keep connections alive during long reads. */
static void loop_yield(const struct chain_reader *reader)
{
    cli_sleep(reader->folder->link, 0);
}

int chain_open(const struct backup_folder *folder, part_t part, const struct backup_link *link,
               uint64_t position, struct backup_reader **file, const struct backup_rows **rows)
{
    if (link->number & CHAIN_STAGED)
        return backup_rows_open(folder->link->env, folder->staged, &folder->key, position + 1, part,
                                NULL, file, rows);
    return backup_rows_open(folder->env, folder->path, &folder->key, link->number, part,
                            link->to != 0 ? link : NULL, file, rows);
}

void chain_path(char out[BACKUP_PATH_BYTES], const struct backup_folder *folder, part_t part,
                const struct backup_link *link)
{
    if (link->number & CHAIN_STAGED)
        snprintf(out, BACKUP_PATH_BYTES, "%s", folder->staged);
    else
        backup_rows_path(out, folder->path, link->number, part);
}

/* Like chain_open, and check that the file belongs to this cluster. */
static int file_open(const struct chain_reader *reader, part_t part, const struct backup_link *link,
                     uint64_t position, struct backup_reader **file,
                     const struct backup_rows **rows)
{
    loop_yield(reader);
    int err = chain_open(reader->folder, part, link, position, file, rows);
    if (err != 0 || (*rows)->cluster == reader->backup->cluster) return err;
    backup_rows_close(*file);
    return ERR_FOREIGN;
}

static int file_read(struct chain_reader *reader, part_t part, struct backup_reader *file)
{
    struct slice bytes;
    for (uint64_t count = 1;; count++) {
        int err = backup_rows_next(file, &bytes);
        if (err != 0 || bytes.len == 0) return err;
        if (count % YIELD_PIECES == 0) loop_yield(reader);
        folder_progress(&reader->read_bytes, bytes.len, part, reader->backup->parts_count);
    }
}

int chain_verify(struct chain_reader *reader, part_t part, const struct backup_link *link)
{
    struct backup_reader *file;
    const struct backup_rows *rows;
    int err = 0;
    for (uint64_t i = 0, count = chain_files_count(link); i < count && err == 0; i++) {
        err = file_open(reader, part, link, reader->newest_first ? count - 1 - i : i, &file, &rows);
        if (err != 0) return err;
        backup_rows_watch(file, reader->each_row, reader->arg);
        err = file_read(reader, part, file);
        backup_rows_close(file);
    }
    return err;
}

int chain_last_entry(const struct chain_reader *reader, part_t part,
                     const struct backup_part *chain, term_t *term, int64_t *time_ms)
{
    struct backup_reader *file;
    const struct backup_rows *rows;
    CHECK(chain->links_count > 0);
    const struct backup_link *link = &chain->links[chain->links_count - 1];
    int err = file_open(reader, part, link, chain_files_count(link) - 1, &file, &rows);
    if (err != 0) return err;
    *term = rows->facts.term;
    *time_ms = rows->facts.time_ms;
    backup_rows_close(file);
    return 0;
}

/* Return the position in `chain` at which the file `link` belongs, or BACKUP_LINKS_MAX if the file
 * does not continue the chain. */
static unsigned position_of(const struct backup_part *chain, const struct backup_link *link)
{
    if (link->from == 0) return 0;
    for (unsigned i = 0; i < chain->links_count; i++)
        if (chain->links[i].to == link->from) return i + 1;
    return BACKUP_LINKS_MAX;
}

void chain_append(struct backup_part *chain, const struct backup_link *link)
{
    unsigned position = position_of(chain, link);
    CHECK(position < BACKUP_LINKS_MAX);
    chain->links[position] = *link;
    chain->links_count = position + 1;
}

static int size_check(const struct chain_reader *reader, const char *path, uint64_t wanted_bytes)
{
    struct env *env = reader->folder->env;
    struct env_file *file;
    uint64_t bytes = 0;
    loop_yield(reader);
    int err = env_file_open(env, path, ENV_READ, &file);
    if (err != 0) return err;
    err = env_file_size(env, file, &bytes);
    env_file_close(env, file);
    return err == 0 && bytes != wanted_bytes ? ERR_CORRUPT : err;
}

int chain_trim(struct chain_reader *reader, part_t part, struct backup_part *chain,
               const char *consequence)
{
    char path[BACKUP_PATH_BYTES];
    for (unsigned i = 0; i < chain->links_count; i++) {
        const struct backup_link *link = &chain->links[i];
        backup_rows_path(path, reader->folder->path, link->number, part);
        int err = reader->quick ? size_check(reader, path, link->file_bytes)
                                : chain_verify(reader, part, link);
        if (err == 0) continue;
        if (!folder_is_damage(reader->folder, err)) return folder_fail(reader->folder, path, err);
        folder_warn(path, err, consequence);
        chain->links_count = i;
    }
    return 0;
}

static int file_adopt(struct chain_reader *reader, part_t part, uint64_t number,
                      struct backup_part *chain)
{
    struct backup_reader *file;
    const struct backup_rows *rows;
    int err = file_open(reader, part, &(struct backup_link){.number = number}, 0, &file, &rows);
    if (err != 0) return err;
    struct backup_link link = backup_link_of(file, number);
    if (position_of(chain, &link) < BACKUP_LINKS_MAX) {
        err = file_read(reader, part, file);
        if (err == 0) chain_append(chain, &link);
    }
    backup_rows_close(file);
    return err;
}

/* Return the index of the first file that belongs to this partition or a later one. */
static size_t files_start(const struct chain_reader *reader, part_t part)
{
    size_t low = 0, high = reader->files_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (reader->files[middle].part < part)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

int chain_extend(struct chain_reader *reader, part_t part, uint64_t first, uint64_t last,
                 struct backup_part *chain)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = reader->folder;
    int err = reader->files != NULL ? 0
                                    : backup_rows_files(folder->env, folder->path, &reader->files,
                                                        &reader->files_count);
    if (err != 0) return folder_fail(folder, folder->path, err);
    for (size_t i = files_start(reader, part);
         i < reader->files_count && reader->files[i].part == part; i++) {
        uint64_t number = reader->files[i].number;
        if (number < first || number > last) continue;
        backup_rows_path(path, folder->path, number, part);
        err = file_adopt(reader, part, number, chain);
        if (err != 0 && !folder_is_damage(folder, err)) return folder_fail(folder, path, err);
    }
    return 0;
}

void chain_forget_files(struct chain_reader *reader)
{
    free(reader->files);
    reader->files = NULL;
    reader->files_count = 0;
}
