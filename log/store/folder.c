/* log/store/folder.c -- manages a store's directory: the manifest and the files that it lists.
 *
 * Opening reads the manifest and deletes unlisted store files, which were left by an interrupted
 * checkpoint or install.
 * Invariant: a directory with runs has a manifest; it is written before the first run. */
#include <stdio.h>
#include <stdlib.h>

#include "log/store/store_impl.h"

struct names {
    char (*list)[64];
    unsigned count, capacity;
};

static void name_note(void *arg, const char *name)
{
    struct names *names = arg;
    size_t len = strlen(name);
    if (len >= sizeof(names->list[0])) return; /* Too long to be one of the store's files. */
    if (names->count == names->capacity) {
        names->capacity = names->capacity == 0 ? 16 : names->capacity * 2;
        names->list = mem_resize(names->list, names->capacity * sizeof(names->list[0]));
    }
    memcpy(names->list[names->count++], name, len + 1);
}

/* Return whether `name` is a numbered store file: the prefix `prefix`, 16 hex digits, then `end`.
 */
static bool is_numbered(const char *name, const char *prefix, const char *end, uint64_t *number)
{
    static const char digits[] = "0123456789abcdef";
    size_t len = strlen(prefix), digits_count = strlen(name) < len ? 0 : strspn(name + len, digits);
    if (strlen(name) != len + 16 + strlen(end) || strncmp(name, prefix, len) != 0) return false;
    if (digits_count != 16 || strcmp(name + len + 16, end) != 0) return false;
    *number = strtoull(name + len, NULL, 16);
    return true;
}

/* Delete a file that is not in the manifest. Leave it alone unless it is named like a store
 * file. */
static void file_tidy(struct store *store, const char *name)
{
    struct folder *folder = &store->folder;
    char path[STORE_PATH_BYTES_MAX];
    uint64_t number = 0;
    int len = snprintf(path, sizeof(path), "%s/%s", folder->path, name);
    CHECK(len > 0 && (size_t)len < sizeof(path));
    if (strcmp(name, "manifest.new") == 0) (void)!env_unlink(store->env, path);
    if (!is_numbered(name, "", ".run", &number) && !is_numbered(name, "delta-", ".tmp", &number))
        return;
    /* Do not reuse the number while the file is being deleted. */
    if (number + 1 > folder->run_next) folder->run_next = number + 1;
    struct file_key key;
    if (data_file_key(store->env, path, store->keys, &key) == 0)
        key_ledger_add(&folder->ledger, number, key.id);
    remove_file(&folder->remover, path);
}

static void file_removed(struct remover *remover, const char *path)
{
    struct folder *folder = CONTAINER_OF(remover, struct folder, remover);
    const char *name = strrchr(path, '/') + 1;
    uint64_t number = 0;
    if (is_numbered(name, "", ".run", &number) || is_numbered(name, "delta-", ".tmp", &number))
        key_ledger_remove(&folder->ledger, number);
}

int folder_tidy(struct store *store)
{
    struct names names = {0};
    int err = env_dir_list(store->env, store->folder.path, name_note, &names);
    for (unsigned i = 0; i < names.count && err == 0; i++)
        if (!manifest_names(&store->folder.manifest, names.list[i]))
            file_tidy(store, names.list[i]);
    free(names.list);
    return err;
}

static void run_note(void *arg, const char *name)
{
    uint64_t number;
    if (is_numbered(name, "", ".run", &number)) *(bool *)arg = true;
}

/* Check a folder that has no manifest. Returns ERR_CORRUPT if the folder contains runs. */
static int fresh_check(struct env *env, const char *dir)
{
    bool has_runs = false;
    int err = env_dir_list(env, dir, run_note, &has_runs);
    return err == 0 && has_runs ? ERR_CORRUPT : err;
}

/* Sync the parent directory, so that `dir` itself survives a power failure. */
static int parent_sync(struct env *env, const char *dir)
{
    char above[STORE_PATH_BYTES_MAX];
    const char *end = strrchr(dir, '/');
    CHECK(dir[0] == '/' && end[1] != 0);
    int len = snprintf(above, sizeof(above), "%.*s/", (int)(end - dir), dir);
    CHECK(len > 0 && (size_t)len < sizeof(above));
    if (len > 1) above[len - 1] = 0; /* Remove the trailing slash, unless the parent is "/". */
    return env_dir_sync(env, above);
}

/* Read the manifest, or create it for a new store. The caller frees *manifest, even after an
 * error. */
static int manifest_establish(struct env *env, const struct store_config *config,
                              struct manifest *manifest, const char **what)
{
    *what = "manifest";
    int err = manifest_read(env, config->dir, manifest);
    bool fresh = err == ERR_NOT_FOUND;
    if (fresh) {
        *manifest = (struct manifest){.owner = config->owner, .part = config->part, .run_next = 1};
        manifest->runs = mem_zero(sizeof(struct manifest_run));
        err = 0;
    }
    if (err != 0) return err;
    if (manifest->owner != config->owner || manifest->part != config->part) return ERR_FOREIGN;
    *what = fresh ? "manifest (missing, but run files exist)" : "directory";
    /* The previous process may have died after renaming the manifest but before syncing the
     * directory. Sync the directory now, because we are about to delete WAL files and runs that the
     * previous manifest may need. */
    if (!fresh) return env_dir_sync(env, config->dir);
    err = fresh_check(env, config->dir);
    if (err == 0) err = parent_sync(env, config->dir);
    return err == 0 ? manifest_write(env, config->dir, manifest) : err;
}

int store_prepare(struct env *env, const struct store_config *config, struct buf *out)
{
    struct manifest manifest = {0};
    const char *what;
    int err = env_dir_make(env, config->dir);
    if (err == 0) err = manifest_establish(env, config, &manifest, &what);
    if (err == 0) manifest_encode(&manifest, out);
    manifest_free(&manifest);
    return err;
}

int folder_open(struct store *store, const struct store_config *config, const char **what)
{
    struct folder *folder = &store->folder;
    folder->remover.removed = file_removed;
    int err = config->prepared.len > 0
                  ? manifest_decode(config->prepared, &folder->manifest)
                  : manifest_establish(store->env, config, &folder->manifest, what);
    if (folder->run_next < folder->manifest.run_next) folder->run_next = folder->manifest.run_next;
    return err;
}

uint64_t folder_add(struct store *store, struct file_key *key)
{
    file_key_create(store->env, store->keys, key);
    key_ledger_add(&store->folder.ledger, store->folder.run_next, key->id);
    return store->folder.run_next++;
}

void folder_write(struct store *store)
{
    CHECK(!store->folder.writing);
    store->folder.writing = true;
}

void folder_written(struct store *store, const struct manifest *manifest)
{
    store->folder.writing = false;
    if (manifest == NULL) return;
    CHECK(manifest->run_next <= store->folder.run_next); /* File numbers are never reused. */
    manifest_free(&store->folder.manifest);
    manifest_copy(&store->folder.manifest, manifest);
    for (unsigned i = 0; i < manifest->runs_count; i++)
        key_ledger_resize(&store->folder.ledger, manifest->runs[i].number, manifest->runs[i].bytes);
}
