/* log/store/backup.h -- what lies in a backup's folder, and how it is read.
 *
 * A backup is a list (struct backup) that names, for each partition, files with its rows: the first
 * has all up to an entry, each later one what changed since the one before. Files are written once;
 * what no list names was left by a backup that was interrupted, and the next one goes on behind it.
 *
 * Owns:   struct backup's memory, until backup_free. Thread: any; the calls with env block.
 * Errors: ERR_CORRUPT, ERR_VERSION, ERR_PERM (as sealed.h), ERR_NOT_FOUND, ERR_IO, ERR_NO_SPACE.
 * Format: log/FORMAT.md, chapter "A backup". */
#ifndef LOG_STORE_BACKUP_H_
#define LOG_STORE_BACKUP_H_

#include "log/base/limits.h"
#include "log/store/sealed.h"
#include "log/store/store.h"

enum {
    BACKUP_LINKS_MAX = 128, /* Files of a partition: a restore reads them all. Then a whole one. */
    BACKUP_PATH_BYTES = 1100,
};

/* One file with rows of one partition. */
struct backup_link {
    uint64_t number;  /* Of the backup that wrote it. */
    index_t from, to; /* Rows written by entries in (from, to]. */
    uint64_t file_bytes;
};

struct backup_part {
    unsigned links_count; /* At least 1 in a list. */
    struct backup_link links[BACKUP_LINKS_MAX];
};

/* The last entry that the files cover; 0 if there are none. */
static inline index_t backup_part_end(const struct backup_part *part)
{
    return part->links_count == 0 ? 0 : part->links[part->links_count - 1].to;
}

struct backup {
    uint64_t cluster;
    unsigned level;  /* The cluster's (log/base/level.h). */
    uint64_t number; /* From 1; later ones have higher numbers. */
    int64_t time_ms; /* All that was acknowledged before is in it. */
    unsigned parts_count;
    struct backup_part *parts; /* Owned. */
};

void backup_free(struct backup *backup);
void backup_encode(const struct backup *backup, struct buf *out);
/* out: uninitialised; on success the caller frees it. */
MUST_CHECK int backup_decode(struct slice bytes, struct backup *out);

/* What stands in front of the rows in their file. */
struct backup_rows {
    uint64_t cluster;
    part_t part;
    index_t from;
    uint64_t run_bytes;       /* Of the run that follows. */
    struct store_facts facts; /* Of the state that it leads to; configuration borrows. */
};
void backup_rows_encode(const struct backup_rows *rows, struct buf *out);
MUST_CHECK int backup_rows_decode(struct slice bytes, struct backup_rows *out);

/* ---- the folder ---- */

/* The names that files get; while they are being written ".new" follows. */
void backup_list_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number);
void backup_rows_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number, part_t part);

/* Numbers that files of the folder have. */
struct backup_numbers {
    uint64_t list; /* The newest list; 0: there is none. */
    uint64_t any;  /* The highest of all. */
};
MUST_CHECK int backup_numbers(struct env *env, const char *dir, struct backup_numbers *out);
/* The numbers of all lists, oldest first; the caller frees *numbers. */
MUST_CHECK int backup_lists(struct env *env, const char *dir, uint64_t **numbers, unsigned *count);
struct backup_file {
    uint64_t number;
    part_t part;
};
/* All rows files, ordered by partition and then by number; the caller frees *files. */
MUST_CHECK int backup_rows_files(struct env *env, const char *dir, struct backup_file **files,
                                 size_t *count);
/* Delete what was not written to its end. */
void backup_tidy(struct env *env, const char *dir);

/* A file of the folder dir that fits into memory. Its content is appended to out, which the caller
 * frees in any case. Saving replaces what was there, at once and for good. */
MUST_CHECK int backup_file_load(struct env *env, const char *path, const struct sealed_key *key,
                                size_t bytes_max, struct buf *out);
MUST_CHECK int backup_file_save(struct env *env, const char *dir, const char *path,
                                const struct sealed_key *key, struct slice bytes);

/* Read list `number`. out: uninitialised; on success the caller frees it. */
MUST_CHECK int backup_load(struct env *env, const char *dir, const struct sealed_key *key,
                           uint64_t number, struct backup *out);
/* Write it: from then on it is complete. */
MUST_CHECK int backup_save(struct env *env, const char *dir, const struct sealed_key *key,
                           const struct backup *backup);

/* A file with rows, being written. */
struct backup_writer; /* Made by backup_rows_create, freed by backup_rows_end or _drop. */
MUST_CHECK int backup_rows_create(struct env *env, const char *dir, const struct sealed_key *key,
                                  uint64_t number, const struct backup_rows *rows,
                                  struct backup_writer **out);
/* The next bytes of the run; checked as they come. */
MUST_CHECK int backup_rows_put(struct backup_writer *writer, struct slice bytes);
/* All came: the file gets its name. Frees the writer in any case. */
MUST_CHECK int backup_rows_end(struct backup_writer *writer, struct backup_link *out);
void backup_rows_drop(struct backup_writer *writer); /* Deletes the file. NULL is fine. */

/* One being read. */
struct backup_reader; /* Made by backup_rows_open, freed by backup_rows_close. */
/* rows: borrows from the reader. link: what the file must be; NULL: any. */
MUST_CHECK int backup_rows_open(struct env *env, const char *dir, const struct sealed_key *key,
                                uint64_t number, part_t part, const struct backup_link *link,
                                struct backup_reader **out, const struct backup_rows **rows);
/* Have backup_rows_next pass each row to `each`, which may be NULL. Call this before it. */
struct row;
void backup_rows_watch(struct backup_reader *reader, void (*each)(void *arg, const struct row *row),
                       void *arg);
/* The next bytes of the run, checked; borrowed until the next call. Empty: that was all. */
MUST_CHECK int backup_rows_next(struct backup_reader *reader, struct slice *out);
void backup_rows_close(struct backup_reader *reader); /* NULL is fine. */
/* What a list would say of the file. */
struct backup_link backup_link_of(const struct backup_reader *reader, uint64_t number);

#endif /* LOG_STORE_BACKUP_H_ */
