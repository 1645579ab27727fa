/* admin/backup/folder.h -- the folder of a backup, and the key that it may be encrypted with.
 *
 * Thread: blocks. Errors: an exit code after its message. */
#ifndef ADMIN_BACKUP_FOLDER_H_
#define ADMIN_BACKUP_FOLDER_H_

#include "admin/cli.h"
#include "log/store/backup.h"

struct backup_folder {
    char path[CLI_PATH_BYTES]; /* Absolute. */
    struct sealed_key key;
    struct env_file *lock; /* NULL: not taken. */
};

/* The folder that the command's first word names, and --key. */
MUST_CHECK int folder_find(const struct cli *cli, struct backup_folder *out);
/* The newest backup there, or with cli's --until the last one before that; the caller frees it.
 * EXIT_FAILED: there is none, or it cannot be read. */
MUST_CHECK int folder_backup(const struct cli *cli, struct env *env,
                             const struct backup_folder *folder, struct backup *out);
/* The message about file `path`, err the reason. Returns EXIT_FAILED. */
int folder_fail(const char *path, int err);
/* "2026-12-24 18:30:00 UTC". */
enum { FOLDER_TIME_BYTES = 32 };
void folder_time(int64_t time_ms, char out[FOLDER_TIME_BYTES]);

/* Told on stderr now and then, so that people see that long work goes on. All zeroes at first. */
struct folder_progress {
    uint64_t told_ms, bytes;
};
/* So many bytes more, of partition `part` (from 0) of `parts`. */
void folder_progress(const struct cli *cli, struct env *env, struct folder_progress *progress,
                     uint64_t bytes, unsigned part, unsigned parts);

#endif /* ADMIN_BACKUP_FOLDER_H_ */
