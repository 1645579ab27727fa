/* log/wal/wal_files.c -- see wal_files.h.
 *
 * Blocks that were written once take a sync without the file system's journal: 136 us instead of
 * 200 for space that is only allocated. */
#include "log/wal/wal_files.h"

#include <stdlib.h>

#include "log/base/mutant.h"

enum { FILL_BYTES = 1024 * 1024 }; /* Written at once. */

static int fill_zeroes(struct env *env, struct env_file *file, uint64_t bytes, uint64_t sync_mib)
{
    int err = 0;
    size_t most = bytes < FILL_BYTES ? (size_t)bytes : FILL_BYTES;
    void *zeroes = memset(mem_aligned(ENV_DIRECT_BYTES, most), 0, most);
    for (uint64_t offset = 0; offset < bytes && err == 0; offset += FILL_BYTES) {
        uint64_t left = bytes - offset;
        size_t now = left < FILL_BYTES ? (size_t)left : FILL_BYTES;
        err = env_file_write(env, file, zeroes, now, offset);
        bool due = now == left || (offset / FILL_BYTES + 1) % sync_mib == 0;
        if (err == 0 && due) err = env_file_sync(env, file);
    }
    free(zeroes);
    return err;
}

static int reserve(struct env *env, struct env_file *file, uint64_t bytes, struct wal_fill *fill)
{
    if (fill->allocate) {
        int err = env_file_allocate(env, file, bytes);
        if (err == 0 || MUTANT(wal_unreserved)) return env_file_sync(env, file);
        if (err != ERR_INVAL) return err;
        fill->allocate = false;
    }
    return fill_zeroes(env, file, bytes, fill->sync_mib);
}

int wal_files_room(struct env *env, const char *dir, uint64_t bytes)
{
    uint64_t free_bytes;
    int err = env_disk_free(env, dir, &free_bytes);
    if (err != 0) return err;
    return free_bytes < 2 * bytes ? ERR_NO_SPACE : 0;
}

int wal_file_make(struct env *env, const char *dir, wal_number_t number, uint64_t bytes,
                  struct wal_fill *fill, struct env_file **out)
{
    char aside[WAL_PATH_BYTES], path[WAL_PATH_BYTES];
    struct env_file *file;
    wal_path_of(aside, dir, WAL_NAME_AHEAD);
    wal_path(path, dir, number);
    int err = env_file_open(env, aside, ENV_WRITE | ENV_CREATE | ENV_DIRECT, &file);
    if (err != 0) return err;
    const char *name = aside;
    err = reserve(env, file, bytes, fill);
    if (err == 0) err = env_rename(env, aside, path);
    if (err == 0) name = path;
    if (err == 0) err = env_dir_sync(env, dir);
    if (err == 0) {
        *out = file;
        return 0;
    }
    /* Its name may be lost with the power, so nothing may ever be written to it. */
    env_file_close(env, file);
    int undone = env_unlink(env, name);
    return undone == 0 ? err : undone;
}

int wal_file_drop(struct env *env, const char *dir, wal_number_t number)
{
    char path[WAL_PATH_BYTES];
    wal_path(path, dir, number);
    int err = env_unlink(env, path);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    return env_dir_sync(env, dir);
}
