/* admin/backup/objects/pool.c -- see pool.h. */
#include "admin/backup/objects/pool.h"

#include <stdlib.h>

#include "admin/backup/remote.h"
#include "admin/backup/series.h"
#include "log/base/bytes.h"
#include "log/base/sha.h"

#define TEMP_SUFFIX ".new"

enum {
    INVENTORY_BYTES_MAX = INT32_MAX, /* Enough for about 50 million objects. */
    KEY_ID_BYTES = 8,
    /* Run the event loop after reading this many blocks (8 MiB), to keep connections alive. */
    YIELD_PIECES = 128,
};

/* ---- locating, locking and listing the pool ---- */

static void key_id(const struct sealed_key *key, char out[2 * KEY_ID_BYTES])
{
    uint8_t digest[SHA_BYTES];
    struct sha sha;
    sha_init(&sha);
    sha_begin(&sha);
    sha_add(&sha, slice_str("parley objects"));
    sha_add(&sha, (struct slice){key->bytes, sizeof(key->bytes)});
    sha_end(&sha, digest);
    sha_close(&sha);
    hex_encode(digest, KEY_ID_BYTES, out);
}

void pool_init(struct pool *pool, const struct backup_folder *folder)
{
    char id[2 * KEY_ID_BYTES + 1] = "plain";
    *pool = (struct pool){.root = *folder};
    series_leave_month(&pool->root);
    pool->root.key = folder->named_key;
    if (pool->root.key.given) key_id(&pool->root.key, id);
    int len = snprintf(pool->dir, sizeof(pool->dir), "%s/objects-%s", pool->root.path, id);
    CHECK(len > 0 && (size_t)len < sizeof(pool->dir));
}

int pool_fail(const struct pool *pool, int err)
{
    return folder_fail(&pool->root, pool->path, err);
}

static const char *set_path(struct pool *pool, const struct object_id *id, const char *suffix)
{
    char name[OBJECT_FILE_NAME_BYTES];
    snprintf(pool->path, sizeof(pool->path), "%s/%s%s", pool->dir, object_file_name(id, name),
             suffix);
    return pool->path;
}

int pool_lock(struct pool *pool, bool create, struct env_file **lock)
{
    snprintf(pool->path, sizeof(pool->path), "%s", pool->dir);
    int err = create ? env_dir_make(pool->root.env, pool->dir) : 0;
    return err != 0 ? err
                    : folder_lock(&pool->root, pool->dir, create ? FOLDER_LOCK_WAIT_MS : 0, lock);
}

struct listing {
    struct inventory *complete, partial;
};

static void name_listed(void *arg, const char *name)
{
    struct listing *listing = arg;
    struct inventory_entry entry = {0};
    struct slice rest;
    if (!object_file_name_parse(slice_str(name), &entry.id, &rest)) return;
    if (rest.len == 0) inventory_add(listing->complete, entry);
    if (slice_is(rest, TEMP_SUFFIX)) inventory_add(&listing->partial, entry);
}

int pool_list(struct pool *pool, struct inventory *out)
{
    struct listing listing = {.complete = out};
    snprintf(pool->path, sizeof(pool->path), "%s", pool->dir);
    int err = env_dir_list(pool->root.env, pool->dir, name_listed, &listing);
    for (size_t i = 0; i < listing.partial.count && err == 0; i++)
        (void)!env_unlink(pool->root.env,
                          set_path(pool, &listing.partial.entries[i].id, TEMP_SUFFIX));
    free(listing.partial.entries);
    inventory_sort(out);
    return err;
}

static void copy_seen(void *any, const char *name)
{
    struct object_id id;
    struct slice rest;
    *(bool *)any |= object_file_name_parse(slice_str(name), &id, &rest) && rest.len == 0;
}

int pool_has_copies(struct pool *pool, bool *any)
{
    *any = false;
    snprintf(pool->path, sizeof(pool->path), "%s", pool->dir);
    int err = env_dir_list(pool->root.env, pool->dir, copy_seen, any);
    if (err == ERR_IO && remote_clear_refusal(pool->root.remote)) return 0;
    return err == ERR_NOT_FOUND ? 0 : err;
}

int pool_delete(struct pool *pool, const struct object_id *id)
{
    int err = env_unlink(pool->root.env, set_path(pool, id, ""));
    return err == ERR_NOT_FOUND ? 0 : err;
}

/* ---- copies of objects (each starts with the object's id, to detect swapped files) ---- */

int pool_create(struct pool *pool, const struct object_id *id, uint64_t bytes,
                struct sealed_writer **out)
{
    remote_expect(pool->root.remote, bytes);
    set_path(pool, id, TEMP_SUFFIX);
    if (pool->own_temp_path != NULL && pool->root.remote == NULL)
        snprintf(pool->path, sizeof(pool->path), "%s", pool->own_temp_path);
    int err = sealed_create(pool->root.env, pool->path, &pool->root.key, out);
    if (err != 0) return err;
    err = sealed_put(*out, (struct slice){id, sizeof(*id)});
    if (err != 0) pool_discard(pool, *out);
    return err;
}

void pool_discard(struct pool *pool, struct sealed_writer *writer)
{
    sealed_drop(writer);
    (void)!env_unlink(pool->root.env, pool->path);
}

int pool_commit(struct pool *pool, const struct object_id *id, struct sealed_writer *writer)
{
    char temp_path[BACKUP_PATH_BYTES];
    uint64_t bytes = 0;
    memcpy(temp_path, pool->path, sizeof(temp_path));
    int err = sealed_end(writer, &bytes);
    if (err == 0) err = env_replace(pool->root.env, pool->dir, temp_path, set_path(pool, id, ""));
    if (err != 0) (void)!env_unlink(pool->root.env, temp_path);
    return err != 0 ? err : pool_check(pool, id, &bytes);
}

int pool_open(struct pool *pool, const struct object_id *id, struct sealed_reader **out)
{
    struct sealed_reader *reader;
    struct slice head;
    int err = sealed_open(pool->root.env, set_path(pool, id, ""), &pool->root.key, &reader);
    if (err != 0) return err;
    err = sealed_next(reader, sizeof(*id), &head);
    if (err == 0 && !slice_equal(head, (struct slice){id, sizeof(*id)})) err = ERR_CORRUPT;
    if (err == 0)
        *out = reader;
    else
        sealed_close(reader);
    return err;
}

int pool_check(struct pool *pool, const struct object_id *id, uint64_t *bytes)
{
    struct sealed_reader *reader = NULL;
    struct slice piece;
    int err = pool_open(pool, id, &reader);
    for (uint64_t count = 0; err == 0; count++) {
        if (count % YIELD_PIECES == 0) cli_sleep(pool->root.link, 0);
        err = sealed_next(reader, SEALED_PIECE_BYTES, &piece);
        if (err != 0 || piece.len == 0) break;
        *bytes += piece.len;
    }
    sealed_close(reader);
    return err;
}

/* ---- inventories ---- */

int pool_load_list(struct pool *pool, const char *path, struct inventory *out)
{
    struct buf bytes = {0};
    snprintf(pool->path, sizeof(pool->path), "%s", path);
    int err =
        backup_file_load(pool->root.env, pool->path, &pool->root.key, INVENTORY_BYTES_MAX, &bytes);
    if (err == 0) err = inventory_decode(buf_bytes(&bytes), out);
    buf_free(&bytes);
    return err;
}

int pool_load_inventory(struct pool *pool, const char *dir, uint64_t number, struct inventory *out)
{
    char path[BACKUP_PATH_BYTES];
    folder_file_path(path, dir, number, INVENTORY_SUFFIX);
    return pool_load_list(pool, path, out);
}

int pool_save_inventory(struct pool *pool, const char *dir, uint64_t number,
                        const struct inventory *inventory)
{
    struct buf bytes = {0};
    inventory_encode(inventory, &bytes);
    folder_file_path(pool->path, dir, number, INVENTORY_SUFFIX);
    int err =
        bytes.len > INVENTORY_BYTES_MAX
            ? ERR_TOO_BIG
            : backup_file_save(pool->root.env, dir, pool->path, &pool->root.key, buf_bytes(&bytes));
    buf_free(&bytes);
    return err;
}
