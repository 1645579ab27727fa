/* log/wal/wal_files.h -- private to log/wal*.c: makes the files that the log will go on in, and
 * deletes those that nobody needs.
 *
 * Thread: a worker's, for they block; wal_files_room is the loop's, too. Errors: ERR_NO_SPACE,
 *         ERR_IO. */
#ifndef LOG_WAL_WAL_FILES_H_
#define LOG_WAL_WAL_FILES_H_

#include "log/wal/wal_format.h"

/* ERR_NO_SPACE: with a file of `bytes` more, less than as much again would be free, which belongs
 * to the checkpoints that let old files go. */
MUST_CHECK int wal_files_room(struct env *env, const char *dir, uint64_t bytes);

/* How a new file gets its zeros. */
struct wal_fill {
    bool allocate;     /* Only reserve the space. Cleared if the file system cannot do that. */
    uint64_t sync_mib; /* Otherwise write them, and sync after every sync_mib MiB. */
};

/* Make file `number` of `bytes` zeroes, all of it and its name durable; *out is open for writing
 * and the caller's. A file of that name is replaced: the log must not have begun it. ERR_NO_SPACE:
 * the disk is full, and nothing is left behind. fill is borrowed until return. */
MUST_CHECK int wal_file_make(struct env *env, const char *dir, wal_number_t number, uint64_t bytes,
                             struct wal_fill *fill, struct env_file **out);

/* Delete file `number`, durably: so the files of the log are always without a gap. */
MUST_CHECK int wal_file_drop(struct env *env, const char *dir, wal_number_t number);

#endif /* LOG_WAL_WAL_FILES_H_ */
