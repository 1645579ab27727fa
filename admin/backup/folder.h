/* admin/backup/folder.h -- the folder of a backup, here or in a bucket, and the key that it may be
 * encrypted with.
 *
 * Thread: blocks. Errors: an exit code after its message. */
#ifndef ADMIN_BACKUP_FOLDER_H_
#define ADMIN_BACKUP_FOLDER_H_

#include "admin/cli/cli.h"
#include "log/store/backup.h"

struct backup_folder {
    char path[CLI_PATH_BYTES]; /* Absolute, or s3://BUCKET/NAME. */
    struct sealed_key key;
    struct cli_link *link; /* Borrowed. */
    struct env *env;       /* By which its files are reached. */
    struct remote *remote; /* NULL: they are on this machine. */
};

/* The folder of this name, with cli's --key. link: its loop alone is used, until folder_close,
 * which follows in any case. */
MUST_CHECK int folder_find(const struct cli *cli, struct cli_link *link, const char *name,
                           struct backup_folder *out);
void folder_close(struct backup_folder *folder);
/* Whether err means that one file is missing or damaged, rather than that the key is wrong or the
 * store is unreachable. */
bool folder_is_damage(const struct backup_folder *folder, int err);
/* Report such a file on stderr, and what the command does about it. */
void folder_warn(const char *path, int err, const char *consequence);

/* Load the newest readable list that is no later than until_ms (0: any time); the caller frees it.
 * out is all zeroes if there is none. *damaged: the newest list that was skipped, or 0. */
MUST_CHECK int folder_readable(const struct backup_folder *folder, int64_t until_ms,
                               struct backup *out, uint64_t *damaged);
/* The same for the backup that cli selects. It fails if there is none, or if the newest list is
 * damaged and neither --until nor --salvage allows an older one. With --salvage out may be all
 * zeroes. */
MUST_CHECK int folder_backup(const struct cli *cli, const struct backup_folder *folder,
                             struct backup *out);
/* The message about its file `path`, err the reason. Returns EXIT_FAILED. */
int folder_fail(const struct backup_folder *folder, const char *path, int err);
/* The same for a restore, which can go on without a damaged file. */
int folder_fail_salvage(const struct backup_folder *folder, const char *path, int err);
/* The message that the folder belongs to this cluster, which is another one. */
int folder_foreign(const struct backup_folder *folder, uint64_t cluster);

/* Told on stderr now and then, so that people see that long work goes on. All zeroes at first. */
struct folder_progress {
    uint64_t told_ms, bytes;
};
/* So many bytes more, of partition `part` (from 0) of `parts`. */
void folder_progress(const struct cli *cli, struct env *env, struct folder_progress *progress,
                     uint64_t bytes, unsigned part, unsigned parts);

#endif /* ADMIN_BACKUP_FOLDER_H_ */
