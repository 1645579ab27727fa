/* admin/backup/folder.h -- a backup folder, local or in a bucket, and its optional encryption key.
 *
 * Thread: blocks. Errors: functions print a message and return an exit code. */
#ifndef ADMIN_BACKUP_FOLDER_H_
#define ADMIN_BACKUP_FOLDER_H_

#include "admin/cli/cli.h"
#include "log/store/backup.h"

/* How to reach and decrypt a folder. Every command that takes a folder includes FOLDER_OPTIONS. */
struct folder_options {
    const char *key, *s3_endpoint, *s3_region, *s3_login, *proxy, *proxy_login;
    /* Set if the command also takes a second folder. The S3 options are then allowed with a local
     * folder, because they may be meant for the other one. */
    bool has_second;
    bool
        writes; /* Set if the command changes the folder. A named folder then has no default key. */
};
extern const struct command_option FOLDER_OPTIONS[];

struct backup_folder {
    char path[CLI_PATH_BYTES]; /* Absolute, or s3://BUCKET/NAME. */
    size_t root_len; /* The length of `path` without the subfolder that folder_enter appends. */
    struct sealed_key key;
    /* The key derived from --key. In a folder created by version 0.2, `key` may differ from it. */
    struct sealed_key named_key;
    bool key_is_saved;     /* The key comes from a recovery file, and not from --key. */
    struct cli_link *link; /* Borrowed. */
    struct env *env;       /* Used to access the files. */
    struct remote *remote; /* NULL for a local folder. */
    /* A temporary folder (continuous/stage.h) that folder_close removes, or "". */
    char staged[CLI_PATH_BYTES];
    int staged_fd; /* If `staged` is set, this holds the lock that shows that it is in use. */
};

/* Set up *out for the folder `name`, which is a local path or an S3 URL. The folder borrows `link`
 * until folder_close, but needs only the link's event loop. Call folder_close even after a
 * failure. Commands call folder_find (scheduled.h), which also reads the key. */
MUST_CHECK int folder_locate(const struct folder_options *options, struct cli_link *link,
                             const char *name, struct backup_folder *out);
/* If the `len` bytes of `text` are a recovery file, overwrite them with its key. Returns the length
 * of the key, or else `len`. */
size_t folder_unwrap_key(char *text, size_t len);
/* Read the folder's key from a file. */
MUST_CHECK int folder_use_key(struct backup_folder *folder, const char *path);
/* Return TMPDIR, or else /var/tmp. */
const char *folder_temporary(void);
void folder_close(struct backup_folder *folder);
/* Enter a subfolder of the root folder, or return to the root if `subfolder` is NULL. */
void folder_enter(struct backup_folder *folder, const char *subfolder);

/* Return the id under which the cluster records this folder's backups. It includes the machine's
 * id, because several machines may each have their own folder at the same path. */
uint64_t folder_id(const struct backup_folder *folder);
/* Whether other machines can reach the folder, as they can a bucket or a network mount. */
bool folder_is_shared(const struct backup_folder *folder);
/* Whether the id depends on the machine, unlike that of a bucket or a network mount. */
bool folder_is_local(const struct backup_folder *folder);
/* Describe the file system that has the folder, or would have it: its type and mount point. The
 * text is empty for a bucket, and is in the task's memory. */
struct slice folder_mount(const struct backup_folder *folder);

/* Like env_dir_lock, but wait up to `wait_ms` for another process to release the lock. */
enum { FOLDER_LOCK_WAIT_MS = 10 * 60 * 1000 };
MUST_CHECK int folder_lock(const struct backup_folder *folder, const char *dir, uint64_t wait_ms,
                           struct env_file **lock);

/* Build the path of a numbered auxiliary file, such as dir/00000007.settings. */
void folder_file_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number,
                      const char *suffix);
/* The numbers of the files that have a given suffix, in ascending order. folder_list_files fills
 * this in, and returns 0 or an ERR_*. The caller frees `numbers` even after an error. */
struct folder_numbers {
    uint64_t *numbers;
    size_t count;
};
MUST_CHECK int folder_list_files(const struct backup_folder *folder, const char *dir,
                                 const char *suffix, struct folder_numbers *out);
/* Set *number to the highest file number that is at most `last`, or to 0 if there is none. Returns
 * 0 or an ERR_*. */
MUST_CHECK int folder_newest_file(const struct backup_folder *folder, const char *dir,
                                  const char *suffix, uint64_t last, uint64_t *number);
MUST_CHECK int folder_delete_files(const struct backup_folder *folder, const char *dir,
                                   const char *suffix);

/* Whether `err` means that a single file is missing or damaged. Returns false for a wrong key or an
 * unreachable store. */
bool folder_is_damage(const struct backup_folder *folder, int err);
/* Whether `err` means that the key does not match the file at `path`. That includes a missing key,
 * and a key given for an unencrypted file. */
bool folder_is_other_key(const struct backup_folder *folder, const char *path, int err);
/* Warn on stderr about a damaged file. `consequence` says what the command does about it. */
void folder_warn(const char *path, int err, const char *consequence);

/* Load the newest readable manifest made no later than `until_ms` (0 means no limit). The caller
 * frees *out, which is zeroed if there is no such manifest. *damaged is set to the number of the
 * newest manifest that was skipped as damaged, or to 0. */
MUST_CHECK int folder_readable(const struct backup_folder *folder, int64_t until_ms,
                               struct backup *out, uint64_t *damaged);
/* Load the newest manifest made no later than `until_ms` (0 means no limit). A damaged manifest is
 * skipped with a warning if --until or --salvage was given, and is an error otherwise.
 *
 * Fails if no manifest is found, unless --salvage was given without --until. *out is then all
 * zeroes. */
MUST_CHECK int folder_backup(const struct backup_folder *folder, int64_t until_ms, bool salvage,
                             struct backup *out);
/* Print the error `err` for the file at `path`. Returns EXIT_FAILED. */
int folder_fail(const struct backup_folder *folder, const char *path, int err);
/* Like folder_fail, but suggests --salvage if the file is damaged. */
int folder_fail_salvage(const struct backup_folder *folder, const char *path, int err);
/* Report that the folder belongs to another cluster, whose id is `cluster`. */
int folder_foreign(const struct backup_folder *folder, uint64_t cluster);

/* Add `bytes` to *total, and show the new total as progress. `part` is the current partition,
 * counted from 0. */
void folder_progress(uint64_t *total, uint64_t bytes, unsigned part, unsigned parts);

#endif /* ADMIN_BACKUP_FOLDER_H_ */
