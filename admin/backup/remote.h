/* admin/backup/remote.h -- a folder of backups in an S3 bucket, as an env whose files are objects.
 *
 * It does what log/store/backup.h asks of files, and no more. Paths are s3://BUCKET/KEY. A file is
 * read in ranges. It is written from its first byte to its last under a name that ends in ".new",
 * one file at a time, and becomes an object when it is renamed. A large one goes in parts: the
 * object ".new" then has the id of that upload, and unlinking it gives the upload up. A lock keeps
 * out the processes of this machine only, so a numbered file, such as 00000002.backup, is never
 * replaced: renaming fails instead.
 *
 * Owns:   its connections. Borrows: the link, whose loop it runs. Bounds: one part (8 MiB, or
 * 1/9,000 of a larger file) and one range in memory. Errors: as env's. Tests: backup_s3_test. */
#ifndef ADMIN_BACKUP_REMOTE_H_
#define ADMIN_BACKUP_REMOTE_H_

#include "admin/backup/folder.h"

#define REMOTE_SCHEME "s3://"

struct remote; /* Opaque. */

/* path: s3://BUCKET, perhaps with a folder behind it; options name the store. 0, or an exit code
 * after its message; nothing is asked yet. */
MUST_CHECK int remote_open(const struct folder_options *options, struct cli_link *link,
                           const char *path, struct remote **out);
void remote_close(struct remote *remote); /* NULL is fine. */

/* Announce the approximate size of the next file that is written, which sets the size of its parts.
 * Without this a file can have 80 GB. remote may be NULL. */
void remote_expect(struct remote *remote, uint64_t bytes);

/* As env_dir_list, which names only files here, for the folders. */
MUST_CHECK int remote_subfolders(struct remote *remote, const char *path, env_name_cb each,
                                 void *arg);
/* If the first ERR_IO was a refusal, as from a bucket that locks its objects, forget it and return
 * true. remote may be NULL. */
bool remote_forgive_refusal(struct remote *remote);

struct env *remote_env(struct remote *remote);       /* Lives as long as remote. */
const char *remote_why(const struct remote *remote); /* Of the first ERR_IO, for the operator. */

#endif /* ADMIN_BACKUP_REMOTE_H_ */
