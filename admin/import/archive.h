/* admin/import/archive.h -- reads the files of an archive (a zip, a folder or a single file), and
 * of the --files folder.
 *
 * All files are first listed in the staging table `entries`, and only listed files are ever opened.
 * Symbolic links are not listed. So a path in an archive cannot reach other local files. Nothing is
 * unpacked, and memory use does not grow with the number of files.
 *
 * Owns: the open zip file. Borrows: `stage`. Thread: not thread-safe.
 * Errors: functions return 0, or an exit code after printing an error, unless noted. */
#ifndef ADMIN_IMPORT_ARCHIVE_H_
#define ADMIN_IMPORT_ARCHIVE_H_

#include <stdio.h>

#include "admin/cli/output.h"
#include "admin/import/fields.h"
#include "chatd/proto/charset.h"

struct file;

struct archive {
    struct stage *stage;
    const char *path; /* As the operator typed it. */
    /* The path of Mattermost's JSON Lines file within the archive, or "". Set by
     * source_recognize. */
    char *lines;
    uint64_t damaged; /* The number of files and records that were skipped as unreadable. */
    uint64_t strays;  /* The number of messages that were skipped because they have no chat. */
    uint64_t others;  /* The number of further exports in the archive, which are not read. */
    struct fields fields;
    bool keep_public;       /* The option --keep-public. */
    struct charset charset; /* The option --encoding, for file names that are not UTF-8. */
    char *bad_name;         /* Private. The first file name that could not be converted, or NULL. */
    FILE *file; /* Private. The open archive file, or NULL if the archive is a folder. */
};

/* Open the archive and list its files. The caller sets `stage`, `path` and `charset` first,
 * and calls archive_close even on failure. */
MUST_CHECK int archive_open(struct archive *archive);
/* Add the files in `folder` to the archive's list of files. */
MUST_CHECK int archive_add_folder(struct archive *archive, const char *folder);
void archive_close(struct archive *archive);

/* Convert `path`, which is UTF-8, to the form used in the `entries` table (Unicode NFKC, with / as
 * the separator), and append it to `out` with a NUL. */
void archive_path(const char *path, struct buf *out);
/* Whether the archive has this file. `path` must have been normalized with archive_path. */
bool archive_has(struct archive *archive, const char *path);

/* A file that is being read. */
struct archived {
    const char *why;           /* Describes the last error. */
    struct zip_reader *zipped; /* `zipped` and `plain` are private. */
    FILE *plain;
};
/* Open a file in the archive. Returns 0 or ERR_IO, and prints nothing. Close `out` in either
 * case. */
MUST_CHECK int archived_open(struct archive *archive, const char *path, struct archived *out);
/* Read the file's next bytes. Returns the byte count, 0 at the end, or ERR_IO, and prints nothing.
 * This can be used as a bytes_source. */
int64_t archived_read(void *entry, uint8_t *out, size_t bytes_max);
void archived_close(struct archived *entry);

/* Append at most the first `bytes_max` bytes of a file to `out`. Returns false, and counts the
 * archive as damaged, if they cannot be read. */
bool archive_read_start(struct archive *archive, const char *path, size_t bytes_max,
                        struct buf *out);

/* If the download of a file has failed, return the reason for skipping it, which starts with the
 * plural `what`. Otherwise return NULL. The result is valid until the next call. */
const char *archive_why_missing(struct archive *archive, const char *path, const char *what);

/* Print what is wrong with a file of the archive. Returns EXIT_FAILED. */
int archive_fail(const struct archive *archive, const char *path, const char *why);

/* Check that a file can be read to its end. Returns NULL, or a description of the problem. */
const char *archive_verify(struct archive *archive, const char *path);

/* Set file->size and file->sha for an attachment. The result is cached, so each file is read only
 * once. Returns NULL, or the reason for skipping the attachment. */
const char *archive_measure(struct archive *archive, const char *path, struct file *file);

#endif /* ADMIN_IMPORT_ARCHIVE_H_ */
