/* admin/data/outdir.h -- create an output folder atomically and durably. The folder is written
 * under a temporary name and then renamed. It is readable only by its owner.
 *
 * Borrows: `path`, until outdir_end. Thread: not thread-safe.
 * Errors: the first write error is stored in outdir->error, and later writes are skipped. */
#ifndef ADMIN_DATA_OUTDIR_H_
#define ADMIN_DATA_OUTDIR_H_

#include <stdio.h>

#include "admin/cli/cli.h"

struct outdir {
    const char *path;
    char partial[CLI_PATH_BYTES]; /* The temporary name. */
    int fd;
    int error; /* The errno of the first failure, or 0. */
};

/* Create the temporary folder. Returns 0, or an exit code after printing an error. */
MUST_CHECK int outdir_begin(struct outdir *outdir, const char *path);
/* Give the folder its final name if `keep` is set and all writes succeeded. Otherwise remove it.
 * The caller must close all files first. Returns 0, or prints outdir->error and returns an exit
 * code. */
MUST_CHECK int outdir_end(struct outdir *outdir, bool keep);

/* Create a file and its parent folders. `name` must be trusted or come from outdir_name. Returns
 * NULL on error; the functions below accept a NULL file. */
FILE *outdir_create(struct outdir *outdir, const char *name);
bool outdir_has(const struct outdir *outdir, const char *name);
void outdir_append(struct outdir *outdir, FILE *file, struct slice bytes);
/* Append `text` to a file, and empty `text`. */
void outdir_write(struct outdir *outdir, FILE *file, struct buf *text);
/* Like outdir_write, but for JSON Lines. Each line must end with a newline. Characters that are
 * unsafe to print on a terminal are escaped. */
void outdir_write_json(struct outdir *outdir, FILE *file, struct buf *lines);
void outdir_close(struct outdir *outdir, FILE *file);
/* Create a file, call outdir_write_json, and close it. */
void outdir_save_json(struct outdir *outdir, const char *name, struct buf *lines);

/* Sanitize a user-supplied file name into one portable path component, and append it to `out`. */
void outdir_name(struct slice called, struct buf *out);

#endif /* ADMIN_DATA_OUTDIR_H_ */
