/* admin/backup/revocations_file.c -- the file with the revocations, and parley backup revocations;
 * see revocations.h.
 *
 * It lies in a folder of its own, for the lock: it is brought up to date while a backup is made. */

#include "admin/backup/revocations.h"
#include "admin/cli/dates.h"
#include "admin/cli/survey.h"

enum {
    FILE_BYTES_MAX = 1 << 30, /* Millions of users. */
    LOCK_MS = 10 * 60 * 1000, /* The first update reads all chats. */
    LOCK_AGAIN_MS = 100,
};

struct place {
    char dir[BACKUP_PATH_BYTES], path[BACKUP_PATH_BYTES];
};

static void place_of(const struct backup_folder *folder, struct place *out)
{
    snprintf(out->dir, sizeof(out->dir), "%s/revocations", folder->path);
    snprintf(out->path, sizeof(out->path), "%s/revocations/latest", folder->path);
}

static int file_read(const struct backup_folder *folder, const struct place *place,
                     struct revocations *out)
{
    struct buf bytes = {0};
    int err = backup_file_load(folder->env, place->path, &folder->key, FILE_BYTES_MAX, &bytes);
    if (err == 0) err = revocations_decode(buf_bytes(&bytes), out);
    buf_free(&bytes);
    return err;
}

int revocations_load(const struct backup_folder *folder, const struct backup *backup,
                     struct revocations *out)
{
    struct place place;
    place_of(folder, &place);
    int err = file_read(folder, &place, out);
    if (folder_is_damage(folder, err))
        return cli_fail(
            EXIT_FAILED,
            "%s: %s. The next backup recreates this file. To restore without it, use `parley "
            "restore --revocations` with another backup folder of this cluster, or with 'none'",
            place.path, err_text(err));
    if (err != 0) return folder_fail(folder, place.path, err);
    if (backup == NULL) return 0;
    if (out->cluster == backup->cluster && out->parts_count == backup->parts_count) return 0;
    return cli_fail(EXIT_FAILED, "%s belongs to a different cluster than the backup", place.path);
}

/* ---- up to date ---- */

static int lock_take(const struct backup_folder *folder, const char *dir, bool wait,
                     struct env_file **lock)
{
    int err = env_dir_make(folder->env, folder->path);
    if (err != 0) return folder_fail(folder, folder->path, err);
    err = env_dir_make(folder->env, dir);
    if (err == 0) err = env_dir_lock(folder->env, dir, lock);
    for (unsigned ms = 0; err == ERR_LOCKED && wait && ms < LOCK_MS; ms += LOCK_AGAIN_MS) {
        cli_sleep(folder->link, LOCK_AGAIN_MS);
        err = env_dir_lock(folder->env, dir, lock);
    }
    if (err == ERR_LOCKED)
        return cli_fail(EXIT_FAILED, "%s: another process is updating the revocations", dir);
    return err == 0 ? 0 : folder_fail(folder, dir, err);
}

/* Without a file that tells, the newest backup says whose folder it is, and its key. */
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

/* The cluster knows all that a missing or damaged file did. */
static int known_read(const struct backup_folder *folder, const struct place *place,
                      struct revocations *out)
{
    int err = file_read(folder, place, out), rv = 0;
    if (folder_is_damage(folder, err))
        rv = owner_read(folder, &out->cluster);
    else if (err != 0)
        rv = folder_fail(folder, place->path, err);
    if (rv != 0 || out->cluster == 0 || out->cluster == client_cluster(folder->link->client))
        return rv;
    return folder_foreign(folder, out->cluster);
}

static int changes_note(struct cli_link *link, struct revocations *known)
{
    int64_t time_ms = env_wall_ms(link->env);
    int err = revocations_note(link, known);
    if (err == ERR_RESET) {
        revocations_free(known);
        err = revocations_note(link, known);
    }
    known->time_ms = time_ms;
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot read the revocations from the cluster: %s", err_text(err));
}

int revocations_update(const struct backup_folder *folder, enum revocations_mode mode,
                       int64_t *time_ms)
{
    struct revocations known = {0};
    struct buf bytes = {0};
    struct env_file *lock = NULL;
    struct place place;
    place_of(folder, &place);
    int rv = lock_take(folder, place.dir, mode != REVOCATIONS_TRY, &lock);
    if (rv != 0) return rv;
    rv = known_read(folder, &place, &known);
    if (mode == REVOCATIONS_REBUILD) revocations_free(&known);
    if (rv == 0) rv = changes_note(folder->link, &known);
    if (rv == 0) {
        revocations_encode(&known, &bytes);
        int err =
            backup_file_save(folder->env, place.dir, place.path, &folder->key, buf_bytes(&bytes));
        if (err != 0) rv = folder_fail(folder, place.path, err);
    }
    *time_ms = known.time_ms;
    buf_free(&bytes);
    revocations_free(&known);
    env_file_close(folder->env, lock);
    return rv;
}

static int run(struct cli *cli)
{
    char time[DATE_TEXT_BYTES];
    struct backup_folder folder = {0};
    int64_t time_ms = 0;
    struct survey survey;
    int rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    survey_free(&survey);
    rv = cli_connect(cli);
    if (rv == 0) rv = folder_find(cli->options, cli->link, cli->words[0], &folder);
    if (rv == 0) rv = revocations_update(&folder, REVOCATIONS_TRY, &time_ms);
    folder_close(&folder);
    if (rv != 0) return rv;
    return output_result(json_pack("{s:I}", "revocations_ms", (json_int_t)time_ms),
                         "a restore will preserve deletions and revocations made before %s\n",
                         date_text(time_ms, time));
}

const struct command COMMAND_BACKUP_REVOCATIONS = {
    .name = "backup revocations",
    .arguments = "FOLDER",
    .summary = "Record deletions and revoked access, so that a restore does not undo them",
    .details =
        "Each backup also records deletions and revoked access, but this command is much cheaper. "
        "Run it every minute between backups, as the packaged systemd timer does.",
    .example = "parley backup revocations /var/backups/parley",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(folder_options, FOLDER_OPTIONS),
    .run = run,
};
