/* admin/import/archive.h -- the files of an export: a zip, a folder, or one file alone; and those
 * of a folder beside it.
 *
 * All are listed in the stage's table `entries` first, by their path below the export's top folder,
 * and nothing else is ever opened: a path that an archive names leads to no other file of this
 * machine. Links are not listed. Nothing is unpacked.
 * Owns: the zip. Borrows: the stage. Thread: one.
 * Errors: an exit code after its message, unless it says otherwise. */
#ifndef ADMIN_IMPORT_ARCHIVE_H_
#define ADMIN_IMPORT_ARCHIVE_H_

#include <stdio.h>

#include "admin/cli/output.h"
#include "admin/import/stage.h"

struct archive {
    struct stage *stage;
    const char *path; /* As it was named. */
    struct zip *zip;  /* NULL: it is none. */
};

/* stage and path are set. beside: a folder with more files; "": none. Close it also when
 * it has failed. */
MUST_CHECK int archive_open(struct archive *archive, const char *beside);
void archive_close(struct archive *archive);

/* Append the path as `entries` has it: with / between its parts, in one form of Unicode; and an end
 * mark. */
void archive_path(const char *path, struct buf *out);
bool archive_has(struct archive *archive, const char *path); /* path: of archive_path. */

/* A file that is being read. */
struct archived {
    struct zip_file *zipped;
    FILE *plain;
    const char *why; /* After an error. */
};
/* 0, or ERR_IO and no message; close it in both cases. */
MUST_CHECK int archived_open(struct archive *archive, const char *path, struct archived *out);
/* How many bytes it put into out; 0 at the end; or ERR_IO and no message. A bytes_source. */
int64_t archived_read(void *entry, uint8_t *out, size_t bytes_max);
void archived_close(struct archived *entry);

/* Say what is wrong with a file of the archive. Returns EXIT_FAILED. */
int archive_fail(const struct archive *archive, const char *path, const char *why);

/* A message carries the file at path: read it, and note its size and SHA-256 in `entries`. */
MUST_CHECK int archive_measure(struct archive *archive, const char *path);

#endif /* ADMIN_IMPORT_ARCHIVE_H_ */
