/* admin/backup/revocations_file.c -- reads and updates the revocations file; see revocations.h.
 *
 * The file is `revocations/latest`. It has its own subfolder and lock, so that it can be updated
 * during a backup. If a bucket refuses to overwrite the file, numbered files are written
 * instead. */
#include "admin/backup/lineage.h"
#include "admin/backup/remote.h"
#include "admin/backup/revocations.h"
#include "admin/backup/rollback.h"
#include "admin/cluster/conditions.h"
#include "log/base/level.h"

#define SUFFIX ".revocations"

enum {
    FILE_BYTES_MAX = 1 << 30, /* Enough for millions of users. */
    /* This is enough for another update, except the first, which reads every chat. */
    SHORT_WAIT_MS = 20 * 1000,
};

struct location {
    char dir[BACKUP_PATH_BYTES], path[BACKUP_PATH_BYTES];
    uint64_t number; /* The number in the file's name, or 0 if the file is `latest`. */
    bool exists;
};

static void location_of(const struct backup_folder *folder, struct location *out)
{
    *out = (struct location){0};
    snprintf(out->dir, sizeof(out->dir), "%s/revocations", folder->path);
    snprintf(out->path, sizeof(out->path), "%s/revocations/latest", folder->path);
}

static int file_read(const struct backup_folder *folder, struct location *location,
                     struct revocations *out)
{
    struct buf bytes = {0};
    int err = folder_newest_file(folder, location->dir, SUFFIX, UINT64_MAX, &location->number);
    if (location->number != 0)
        folder_file_path(location->path, location->dir, location->number, SUFFIX);
    if (err == 0)
        err = backup_file_load(folder->env, location->path, &folder->key, FILE_BYTES_MAX, &bytes);
    location->exists = err != ERR_NOT_FOUND;
    if (err == 0) err = revocations_decode(buf_bytes(&bytes), out);
    buf_free(&bytes);
    return err;
}

int revocations_read(const struct backup_folder *folder, struct revocations *out)
{
    struct location location;
    location_of(folder, &location);
    return file_read(folder, &location, out);
}

int revocations_load(const struct backup_folder *folder, const struct backup *backup,
                     struct revocations *out)
{
    struct location location;
    location_of(folder, &location);
    int err = file_read(folder, &location, out);
    if (folder_is_damage(folder, err))
        return cli_fail(
            EXIT_FAILED,
            "%s: %s. The next backup recreates this file. To restore without it, use `parley "
            "restore --revocations` with another backup folder of this cluster, or with 'none'",
            location.path, err_text(err));
    if (err != 0) return folder_fail(folder, location.path, err);
    if (backup == NULL) return 0;
    if (out->cluster == backup->cluster && out->parts_count == backup->parts_count) return 0;
    return cli_fail(EXIT_FAILED, "%s belongs to a different cluster than the backup",
                    location.path);
}

int revocations_delete(const struct backup_folder *folder)
{
    struct location location;
    location_of(folder, &location);
    int err = env_unlink(folder->env, location.path);
    if (err != 0 && err != ERR_NOT_FOUND) return folder_fail(folder, location.path, err);
    int rv = folder_delete_files(folder, location.dir, SUFFIX);
    if (rv == 0 && folder->remote == NULL) (void)cli_remove_tree(location.dir);
    return rv;
}

static int file_write(const struct backup_folder *folder, struct location *location,
                      struct slice bytes)
{
    int err = 0;
    if (location->number == 0) {
        err = backup_file_save(folder->env, location->dir, location->path, &folder->key, bytes);
        if (err == 0 || !location->exists || !remote_clear_refusal(folder->remote)) return err;
    }
    folder_file_path(location->path, location->dir, ++location->number, SUFFIX);
    err = backup_file_save(folder->env, location->dir, location->path, &folder->key, bytes);
    if (err != 0 || location->number <= 2) return err;
    /* Delete the file from two updates ago. Keep the previous one, as a restore may be reading
     * it. */
    char old[BACKUP_PATH_BYTES];
    folder_file_path(old, location->dir, location->number - 2, SUFFIX);
    if (env_unlink(folder->env, old) != 0) (void)remote_clear_refusal(folder->remote);
    return 0;
}

/* ---- updating ---- */

static int lock_take(const struct backup_folder *folder, const char *dir, bool wait,
                     struct env_file **lock)
{
    int err = env_dir_make(folder->env, folder->path);
    if (err != 0) return folder_fail(folder, folder->path, err);
    err = env_dir_make(folder->env, dir);
    if (err == 0) err = folder_lock(folder, dir, wait ? FOLDER_LOCK_WAIT_MS : SHORT_WAIT_MS, lock);
    if (err == ERR_LOCKED)
        return cli_fail(EXIT_FAILED, "%s: another process is updating the revocations", dir);
    return err == 0 ? 0 : folder_fail(folder, dir, err);
}

/* Without a revocations file, use the newest backup to identify the cluster and check the key. */
static int owner_read(const struct backup_folder *folder, uint64_t *cluster)
{
    struct backup backup;
    uint64_t damaged;
    int rv = folder_readable(folder, 0, &backup, &damaged);
    if (rv != 0) return rv;
    *cluster = backup.cluster;
    backup_free(&backup);
    return 0;
}

/* Load the existing revocations, and check that they belong to this cluster. A missing or damaged
 * file is not an error, because it can be rebuilt from the cluster. */
static int load_existing(const struct backup_folder *folder, struct location *location,
                         struct revocations *out)
{
    int err = file_read(folder, location, out), rv = 0;
    if (folder_is_damage(folder, err))
        rv = owner_read(folder, &out->cluster);
    else if (err != 0)
        rv = folder_fail(folder, location->path, err);
    if (rv != 0 || out->cluster == 0 || out->cluster == client_cluster(folder->link->client))
        return rv;
    return folder_foreign(folder, out->cluster);
}

/* Record new revocations. Returns ERR_RESET if the cluster was rolled back since `known` was
 * saved. */
static int record_changes(struct cli_link *link, enum revocations_mode mode,
                          struct revocations *known)
{
    struct buf *lineage = task_buf(link->task);
    int err = lineage_read(link, lineage);
    if (err != 0) return err;
    if (!lineage_follows(buf_bytes(lineage), buf_bytes(&known->lineage))) return ERR_RESET;
    bool has_edits = known->has_edits || client_level(link->client) >= LEVEL_REVOKE_EDITS;
    bool first_version = !known->has_policies;
    if (known->parts_count > 0 && (first_version || known->has_edits != has_edits)) {
        /* The file's version lacks some kinds of entries, so check it for a rollback, and then scan
         * the whole cluster again. Version 1 also has no lineage (lineage.h) to prove that the
         * cluster was not rolled back. */
        err = revocations_note(link, known);
        if (err != 0) return err;
        if (first_version && mode == REVOCATIONS_REBUILD) revocations_free(known);
        memset(known->marks, 0, sizeof(known->marks));
    }
    known->has_edits = has_edits;
    return revocations_note(link, known);
}

/* Add the cluster's new revocations to `known`. Advancing the scan positions (known->marks) costs a
 * write to the cluster; see lineage_advance. Updates in the mode REVOCATIONS_TRY run often between
 * backups, so they advance the positions only if something was revoked. */
static int refresh(const struct backup_folder *folder, enum revocations_mode mode,
                   struct revocations *known, bool *changed)
{
    struct revocations_mark *marks = task_alloc(folder->link->task, sizeof(known->marks));
    uint64_t digest = revocations_digest(known);
    int64_t time_ms = env_wall_ms(folder->link->env);
    memcpy(marks, known->marks, sizeof(known->marks));
    /* The continuous backup can notice a rollback that is too short for the lineage to show. */
    int err = conditions_reported(folder->link, REPORT_ROLLBACK, folder->path)
                  ? ERR_RESET
                  : record_changes(folder->link, mode, known);
    known->time_ms = time_ms;
    *changed = mode != REVOCATIONS_TRY || revocations_digest(known) != digest;
    if (!*changed) memcpy(known->marks, marks, sizeof(known->marks));
    if (err == 0 && *changed) {
        err = lineage_advance(folder);
        if (err == 0) err = lineage_read(folder->link, &known->lineage);
    }
    if (err == ERR_RESET) return rollback_fail(folder);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot read the revocations from the cluster: %s", err_text(err));
}

int revocations_update(const struct backup_folder *folder, enum revocations_mode mode,
                       int64_t *time_ms)
{
    struct revocations known = {0};
    struct buf bytes = {0};
    struct env_file *lock = NULL;
    struct location location;
    bool changed = false;
    location_of(folder, &location);
    int rv = lock_take(folder, location.dir, mode != REVOCATIONS_TRY, &lock);
    if (rv != 0) return rv;
    rv = load_existing(folder, &location, &known);
    if (rv == 0) rv = refresh(folder, mode, &known, &changed);
    /* A bucket may keep every version of an object, so skip the upload if only the timestamp has
     * changed. */
    if (rv == 0 && (changed || (folder->remote == NULL && location.number == 0))) {
        revocations_encode(&known, &bytes);
        int err = file_write(folder, &location, buf_bytes(&bytes));
        if (err != 0) rv = folder_fail(folder, location.path, err);
    }
    *time_ms = known.time_ms;
    buf_free(&bytes);
    revocations_free(&known);
    env_file_close(folder->env, lock);
    return rv;
}
