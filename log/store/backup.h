/* log/store/backup.h -- reads and writes the files in a backup directory.
 *
 * A backup consists of a list file (`struct backup`), which names a chain of .rows files for each
 * partition. The first file of a chain is a full copy up to some Raft entry, and each later file is
 * incremental. Files are immutable. An interrupted backup leaves .rows files that no list file
 * refers to, and the next backup continues from where they end.
 *
 * Owns:   a `struct backup` owns its memory until backup_free.
 * Thread: any. Functions that take an `env` block.
 * Errors: ERR_CORRUPT, ERR_VERSION, ERR_PERM (see sealed.h), ERR_NOT_FOUND, ERR_IO, ERR_NO_SPACE.
 * Format: log/FORMAT.md, chapter "A backup". */
#ifndef LOG_STORE_BACKUP_H_
#define LOG_STORE_BACKUP_H_

#include "log/base/limits.h"
#include "log/store/sealed.h"
#include "log/store/store.h"

enum {
    /* When a partition's chain has this many files, the next backup makes a new full copy. This
     * limits how many files a restore must read. */
    BACKUP_LINKS_MAX = 128,
    BACKUP_PATH_BYTES = 1100,
};

/* One .rows file in a partition's chain. */
struct backup_link {
    uint64_t number;  /* The backup that wrote the file. */
    index_t from, to; /* The file has the rows that Raft entries (from, to] wrote. */
    uint64_t file_bytes;
};

struct backup_part {
    unsigned links_count; /* At least 1 in a completed backup. */
    /* A restore adds one more link in memory, for the continuous backup. */
    struct backup_link links[BACKUP_LINKS_MAX + 1];
};

/* Return the index of the last entry that the partition's files cover, or 0 if it has no files. */
static inline index_t backup_part_end(const struct backup_part *part)
{
    return part->links_count == 0 ? 0 : part->links[part->links_count - 1].to;
}

struct backup {
    uint64_t cluster;
    unsigned level;  /* The cluster level (log/base/level.h). */
    uint64_t number; /* The backup's sequence number, starting at 1. */
    int64_t time_ms; /* Every write acknowledged before this time is included. */
    unsigned parts_count;
    struct backup_part *parts; /* Owned. */
};

void backup_free(struct backup *backup);
void backup_encode(const struct backup *backup, struct buf *out);
/* Decode a list file into *out, which need not be initialized. On success, call backup_free. */
MUST_CHECK int backup_decode(struct slice bytes, struct backup *out);

/* The header of a .rows file. */
struct backup_rows {
    uint64_t cluster;
    part_t part;
    index_t from;
    uint64_t run_bytes; /* The length of the run (SSTable) that follows this header. */
    /* The store's state once the run is applied. facts.configuration is borrowed. */
    struct store_facts facts;
};
void backup_rows_encode(const struct backup_rows *rows, struct buf *out);
MUST_CHECK int backup_rows_decode(struct slice bytes, struct backup_rows *out);

/* ---- the backup directory ---- */

/* Build the final file paths. A file has the extra suffix ".new" while it is being written. */
void backup_list_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number);
void backup_rows_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number, part_t part);

/* The highest backup numbers in a directory. */
struct backup_numbers {
    uint64_t list; /* The number of the newest list file, or 0 if there is none. */
    uint64_t any;  /* The highest number of any file. */
};
MUST_CHECK int backup_numbers(struct env *env, const char *dir, struct backup_numbers *out);
/* Get the numbers of all completed backups, oldest first. The caller frees *numbers. */
MUST_CHECK int backup_lists(struct env *env, const char *dir, uint64_t **numbers, unsigned *count);
struct backup_file {
    uint64_t number;
    part_t part;
};
/* List all .rows files, ordered by partition and then by number. The caller frees *files. */
MUST_CHECK int backup_rows_files(struct env *env, const char *dir, struct backup_file **files,
                                 size_t *count);
/* Delete incomplete files. */
void backup_tidy(struct env *env, const char *dir);

/* Load or save a small file in `dir`. Loading appends to `out`, which the caller must free even on
 * error. Saving replaces the file atomically and durably. */
MUST_CHECK int backup_file_load(struct env *env, const char *path, const struct sealed_key *key,
                                size_t bytes_max, struct buf *out);
MUST_CHECK int backup_file_save(struct env *env, const char *dir, const char *path,
                                const struct sealed_key *key, struct slice bytes);

/* Read the list file of backup `number` into *out, which need not be initialized. On success, call
 * backup_free. */
MUST_CHECK int backup_load(struct env *env, const char *dir, const struct sealed_key *key,
                           uint64_t number, struct backup *out);
/* Write the list file, which completes the backup. */
MUST_CHECK int backup_save(struct env *env, const char *dir, const struct sealed_key *key,
                           const struct backup *backup);

/* A .rows file that is being written. */
struct backup_writer; /* Made by backup_rows_create, freed by backup_rows_end or _drop. */
MUST_CHECK int backup_rows_create(struct env *env, const char *dir, const struct sealed_key *key,
                                  uint64_t number, const struct backup_rows *rows,
                                  struct backup_writer **out);
/* Validate and append the next bytes of the run. */
MUST_CHECK int backup_rows_put(struct backup_writer *writer, struct slice bytes);
/* Finish the file and rename it into place. Frees the writer even on error. */
MUST_CHECK int backup_rows_end(struct backup_writer *writer, struct backup_link *out);
void backup_rows_drop(struct backup_writer *writer); /* Deletes the file. NULL is fine. */

/* A .rows file that is being read. */
struct backup_reader; /* Made by backup_rows_open, freed by backup_rows_close. */
/* Open a .rows file. If `link` is not NULL, the file must match it. *rows receives the file's
 * header, and is valid until the reader is closed. */
MUST_CHECK int backup_rows_open(struct env *env, const char *dir, const struct sealed_key *key,
                                uint64_t number, part_t part, const struct backup_link *link,
                                struct backup_reader **out, const struct backup_rows **rows);
/* Have backup_rows_next pass each row to `each`, which may be NULL. Call this before reading. */
struct row;
void backup_rows_watch(struct backup_reader *reader, void (*each)(void *arg, const struct row *row),
                       void *arg);
/* Read and validate the next bytes of the run. *out is valid until the next call, and is empty at
 * the end of the file. */
MUST_CHECK int backup_rows_next(struct backup_reader *reader, struct slice *out);
void backup_rows_close(struct backup_reader *reader); /* NULL is fine. */
/* Return the entry that describes this .rows file in a backup's list file. */
struct backup_link backup_link_of(const struct backup_reader *reader, uint64_t number);

#endif /* LOG_STORE_BACKUP_H_ */
