/* admin/backup/folder.h -- the folder of a backup, here or in a bucket, and the key that it may be
 * encrypted with.
 *
 * Thread: blocks. Errors: an exit code after its message. */
#ifndef ADMIN_BACKUP_FOLDER_H_
#define ADMIN_BACKUP_FOLDER_H_

#include "admin/cli/cli.h"
#include "log/store/backup.h"

/* How to reach and decrypt a folder. Every command that has one includes FOLDER_OPTIONS. */
struct folder_options {
    const char *key, *s3_endpoint, *s3_region, *s3_login, *proxy, *proxy_login;
    bool has_second; /* Not an option: the bucket may be meant for another folder of the command. */
};
extern const struct command_option FOLDER_OPTIONS[];

struct backup_folder {
    char path[CLI_PATH_BYTES]; /* Absolute, or s3://BUCKET/NAME. */
    size_t root_len;           /* The part of path that was named; folder_enter adds the rest. */
    struct sealed_key key;
    struct sealed_key named_key; /* As --key gave it; `key` differs in a folder that 0.2 began. */
    struct cli_link *link;       /* Borrowed. */
    struct env *env;             /* By which its files are reached. */
    struct remote *remote;       /* NULL: they are on this machine. */
};

/* The folder of this name. link: its loop alone is used, until folder_close,
 * which follows in any case. */
MUST_CHECK int folder_find(const struct folder_options *options, struct cli_link *link,
                           const char *name, struct backup_folder *out);
void folder_close(struct backup_folder *folder);
/* Go to this subfolder of the folder that was named, or with NULL back to that one. */
void folder_enter(struct backup_folder *folder, const char *subfolder);

/* Numbered files other than the backups' own, such as dir/00000007.settings. */
void folder_file_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number,
                      const char *suffix);
/* List their numbers in ascending order; the caller frees them in any case. 0 or an ERR_*. */
struct folder_numbers {
    uint64_t *numbers;
    size_t count;
};
MUST_CHECK int folder_list_files(const struct backup_folder *folder, const char *dir,
                                 const char *suffix, struct folder_numbers *out);
/* Find the highest number up to `last`, which is 0 if there is none. Returns 0 or an ERR_*. */
MUST_CHECK int folder_newest_file(const struct backup_folder *folder, const char *dir,
                                  const char *suffix, uint64_t last, uint64_t *number);
MUST_CHECK int folder_delete_files(const struct backup_folder *folder, const char *dir,
                                   const char *suffix);

/* Whether err means that one file is missing or damaged, rather than that the key is wrong or the
 * store is unreachable. */
bool folder_is_damage(const struct backup_folder *folder, int err);
/* Whether err means that the file at path needs another key, or none. */
bool folder_is_other_key(const struct backup_folder *folder, const char *path, int err);
/* Report a damaged file on stderr, and what the command does about it. */
void folder_warn(const char *path, int err, const char *consequence);

/* Load the newest readable list that is no later than until_ms (0: any time); the caller frees it.
 * out is all zeroes if there is none. *damaged: the newest list that was skipped, or 0. */
MUST_CHECK int folder_readable(const struct backup_folder *folder, int64_t until_ms,
                               struct backup *out, uint64_t *damaged);
/* The same for the backup that --until and --salvage select. It fails if there is none, or if the
 * newest list is damaged and neither --until nor --salvage allows an older one. With --salvage out
 * may be all zeroes. */
MUST_CHECK int folder_backup(const struct backup_folder *folder, int64_t until_ms, bool salvage,
                             struct backup *out);
/* The message about its file `path`, err the reason. Returns EXIT_FAILED. */
int folder_fail(const struct backup_folder *folder, const char *path, int err);
/* The same for a restore, which can go on without a damaged file. */
int folder_fail_salvage(const struct backup_folder *folder, const char *path, int err);
/* The message that the folder belongs to this cluster, which is another one. */
int folder_foreign(const struct backup_folder *folder, uint64_t cluster);

/* Add bytes to *total, and report that as progress. part counts from 0. */
void folder_progress(uint64_t *total, uint64_t bytes, unsigned part, unsigned parts);

#endif /* ADMIN_BACKUP_FOLDER_H_ */
