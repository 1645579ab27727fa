/* admin/backup/objects/buckets.h -- opens and reads the S3 buckets for cold history and uploads,
 * which are configured in logd.ini and chatd.ini.
 *
 * Owns: the connections. Thread: the functions block, and run the event loop. Errors: 0, or an exit
 * code after printing an error. */
#ifndef ADMIN_BACKUP_OBJECTS_BUCKETS_H_
#define ADMIN_BACKUP_OBJECTS_BUCKETS_H_

#include "admin/backup/objects/inventory.h"
#include "admin/cold/objects.h"

struct buckets {
    const char *dir; /* The directory with logd.ini and chatd.ini. Borrowed. */
    bool has[OBJECT_KINDS];
    struct objects of[OBJECT_KINDS];
};

/* Read the buckets' settings from logd.ini and chatd.ini in `dir`. One of the two files may be
 * missing. No bucket is contacted yet. Always call buckets_close, which also accepts a zeroed
 * struct. */
MUST_CHECK int buckets_open(struct buckets *buckets, struct cli_link *link, const char *dir);
void buckets_close(struct buckets *buckets);
/* Fail if no bucket is configured for this kind of object. */
MUST_CHECK int buckets_require(const struct buckets *buckets, enum object_kind kind);
/* Print the error `err` for the bucket that stores this kind of object. Returns an exit code. */
int buckets_fail(const struct buckets *buckets, enum object_kind kind, int err);

/* Download an object, and pass each chunk to the callback `take`, unless that is NULL. An upload is
 * checked against the hash in `file`. For cold history, `file` is NULL. Returns 0, ERR_NOT_FOUND or
 * ERR_CORRUPT without printing anything. For other failures, including those of `take`, it returns
 * an exit code. */
MUST_CHECK int bucket_download(struct buckets *buckets, const struct object_id *id,
                               const struct file *file, int (*take)(void *arg, struct slice bytes),
                               void *arg);
/* Check that an object exists and is at least `bytes` long, without downloading it. The return
 * values are the same as for bucket_download. */
MUST_CHECK int bucket_probe(struct buckets *buckets, const struct object_id *id, uint64_t bytes);

#endif /* ADMIN_BACKUP_OBJECTS_BUCKETS_H_ */
