/* jepsen/sim/damage.c -- see damage.h. */
#include "jepsen/sim/damage.h"

#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"

enum {
    FILES_MAX = 64,
    PATH_BYTES = 128,
    TRIES = 10,
    WAL_USED_MIN = 128 * 1024, /* Then its first quarter has several batches behind it. */
};

struct files {
    struct env *env;
    const char *dir;
    unsigned count;
    char paths[FILES_MAX][PATH_BYTES];
};

static void file_found(void *arg, const char *name)
{
    struct files *files = arg;
    char path[PATH_BYTES];
    struct files inside = {.env = files->env, .dir = path};
    int len = snprintf(path, sizeof(path), "%s/%s", files->dir, name);
    if (len >= PATH_BYTES || files->count == FILES_MAX) return;
    if (env_dir_list(files->env, path, file_found, &inside) != 0) {
        memcpy(files->paths[files->count++], path, sizeof(path));
        return;
    }
    for (unsigned i = 0; i < inside.count && files->count < FILES_MAX; i++)
        memcpy(files->paths[files->count++], inside.paths[i], sizeof(path));
}

/* Where the file's last byte is that is not zero, + 1: the write-ahead log's are made ahead. */
static uint64_t used_bytes(struct env *env, const char *path)
{
    struct env_file *file;
    uint64_t size = 0;
    size_t used = 0;
    if (env_file_open(env, path, ENV_READ, &file) != 0) return 0;
    if (env_file_size(env, file, &size) == 0) {
        uint8_t *bytes = mem_alloc(size);
        if (env_file_read(env, file, bytes, size, 0, &used) != 0) used = 0;
        while (used > 0 && bytes[used - 1] == 0)
            used--;
        free(bytes);
    }
    env_file_close(env, file);
    return used;
}

/* One that has this in its path; NULL: none has. */
static const char *file_pick(const struct files *files, const char *part, struct splitmix *chance)
{
    const char *path = NULL;
    for (unsigned i = 0, count = 0; i < files->count; i++)
        if (strstr(files->paths[i], part) != NULL && splitmix_below(chance, ++count) == 0)
            path = files->paths[i];
    return path;
}

/* False: there is nothing to damage in it. */
static bool file_damage(struct sim_node *node, const char *path, struct splitmix *chance,
                        char *what, size_t bytes)
{
    uint64_t used = used_bytes(sim_node_env(node), path);
    bool wal = strstr(path, "/wal/") != NULL;
    if (used == 0 || (wal && used < WAL_USED_MIN)) return false;
    uint64_t offset = splitmix_below(chance, wal ? used / 4 : used);
    bool cut = !wal && splitmix_below(chance, 4) == 0;
    int err = cut ? disk_cut_file(sim_node_disk(node), path, offset)
                  : disk_flip(sim_node_disk(node), path, offset,
                              (uint8_t)(1u << splitmix_below(chance, 8)));
    if (err != 0) return false;
    snprintf(what, bytes, "%s %s at byte %llu", path, cut ? "is truncated" : "has a flipped bit",
             (unsigned long long)offset);
    return true;
}

void damage(struct sim_node *node, uint64_t dice, char *what, size_t bytes)
{
    /* The write-ahead log, which everything rests on; runs, where old rows lie; any file. */
    static const char *const parts[] = {"/wal/", ".run", "/"};
    struct splitmix chance = {dice};
    struct files files = {.env = sim_node_env(node), .dir = "/data"};
    what[0] = '\0';
    if (env_dir_list(files.env, files.dir, file_found, &files) != 0) return;
    for (unsigned i = 0; i < TRIES; i++) {
        const char *part = parts[splitmix_below(&chance, ARRAY_COUNT(parts))];
        const char *path = file_pick(&files, part, &chance);
        if (path != NULL && file_damage(node, path, &chance, what, bytes)) return;
    }
}
