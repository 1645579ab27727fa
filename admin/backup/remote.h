/* admin/backup/remote.h -- implements `struct env` on an S3 bucket, so that the backup code can
 * treat objects as files.
 *
 * Only the file operations that log/store/backup.h needs are implemented. Paths have the form
 * s3://BUCKET/KEY. Files are read in ranges. They are written sequentially, one at a time, under a
 * name that ends in ".new", and become objects when renamed. A large file uses a multipart upload.
 * Its ".new" object stores the upload id, and unlinking that object aborts the upload.
 *
 * Locks exclude processes on this machine, and those that are connected to the same cluster
 * (repository/shared_lock.h). To protect against other writers, a rename fails rather than replace
 * a numbered file such as 00000002.backup.
 *
 * Owns: its connections. Borrows: the `struct cli_link`, whose event loop it runs. Bounds: it
 * buffers one upload part (8 MiB or 1/9,000 of the file, whichever is larger) and one downloaded
 * range, and remembers the sizes of 500,000 listed objects. Errors: as for `struct env`. Tests:
 * backup_s3_test. */
#ifndef ADMIN_BACKUP_REMOTE_H_
#define ADMIN_BACKUP_REMOTE_H_

#include "admin/backup/folder.h"

#define REMOTE_SCHEME "s3://"

struct remote; /* Opaque. */

/* Open s3://BUCKET[/FOLDER] on the server given in options, without sending a request. Returns 0,
 * or prints an error and returns an exit code. */
MUST_CHECK int remote_open(const struct folder_options *options, struct cli_link *link,
                           const char *path, struct remote **out);
void remote_close(struct remote *remote); /* `remote` may be NULL. */

/* Set the approximate size of the next file to be written, which determines the part size of its
 * multipart upload. Without this call, a file is limited to 80 GB. `remote` may be NULL. */
void remote_expect(struct remote *remote, uint64_t bytes);
/* Declare that the next file to be written has a random name. That saves the two requests which
 * look for an interrupted upload and for an existing file. `remote` may be NULL. */
void remote_expect_unique(struct remote *remote);

/* From now on, list a monthly subfolder only once, and once more after locking it. Each listing
 * takes up to 14 requests. Calling this again discards the last one. `remote` may be NULL. */
void remote_reuse_listing(struct remote *remote);

/* List subfolders, which env_dir_list omits in a bucket. */
MUST_CHECK int remote_subfolders(struct remote *remote, const char *path, env_name_cb each,
                                 void *arg);
/* Call this after an ERR_IO. If the cause was that S3 refused the request (for example, because of
 * object locking), clear the stored error and return true. `remote` may be NULL. */
bool remote_clear_refusal(struct remote *remote);

/* Append one of the bucket's configuration documents, such as "lifecycle", to `out`. It is empty if
 * the bucket has none. Returns false if the bucket does not reveal it. */
MUST_CHECK bool remote_configuration(struct remote *remote, const char *name, struct buf *out);

struct env *remote_env(struct remote *remote);       /* The result is valid until remote_close. */
const char *remote_why(const struct remote *remote); /* The cause of the first ERR_IO. */

#endif /* ADMIN_BACKUP_REMOTE_H_ */
