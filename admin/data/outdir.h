/* admin/data/outdir.h -- a new folder that is there whole and on disk, or not at all: it is written
 * under another name, which it loses at the end. Its owner alone may read it.
 *
 * Borrows: path, until outdir_end. Thread: one.
 * Errors: the first that a write meets stays in outdir->error, and nothing more is written. */
#ifndef ADMIN_DATA_OUTDIR_H_
#define ADMIN_DATA_OUTDIR_H_

#include <stdio.h>

#include "admin/cli/cli.h"

struct outdir {
    const char *path;
    char partial[CLI_PATH_BYTES]; /* Its name meanwhile. */
    int fd;
    int error; /* An errno. */
};

/* 0, or an exit code after its message. */
MUST_CHECK int outdir_begin(struct outdir *outdir, const char *path);
/* Give it its name if it is to be kept and all was written; else remove it. Its files are closed.
 * 0, or an exit code after the message about outdir->error. */
MUST_CHECK int outdir_end(struct outdir *outdir, bool keep);

/* A new file in it, with the folders that lead there. name: ours, or of outdir_name. NULL after an
 * error, which the functions below take. */
FILE *outdir_create(struct outdir *outdir, const char *name);
bool outdir_has(const struct outdir *outdir, const char *name);
void outdir_append(struct outdir *outdir, FILE *file, struct slice bytes);
/* Append text to a file; text is emptied. */
void outdir_write(struct outdir *outdir, FILE *file, struct buf *text);
/* The same for JSON Lines, each ended by a newline. They are escaped for reading in a terminal. */
void outdir_write_json(struct outdir *outdir, FILE *file, struct buf *lines);
void outdir_close(struct outdir *outdir, FILE *file);
/* Create a file, call outdir_write_json, and close it. */
void outdir_save_json(struct outdir *outdir, const char *name, struct buf *lines);

/* Append what somebody called a file, as one name that every system takes. */
void outdir_name(struct slice called, struct buf *out);

#endif /* ADMIN_DATA_OUTDIR_H_ */
