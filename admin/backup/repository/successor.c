/* admin/backup/repository/successor.c -- see successor.h. */
#include "admin/backup/repository/successor.h"

#include "admin/backup/repository/repository.h"
#include "admin/backup/revocations.h"
#include "admin/backup/scheduled.h"

#define SUFFIX ".successor"

enum { MOVES_MAX = 16 };

static const char *dir_of(const struct backup_folder *root)
{
    return task_format(root->link->task, "%s/repository", root->path).data;
}

void successor_record(struct cli_link *link, const char *place)
{
    const struct folder_options scheduled = {"", "", "", "", "", "", .writes = true};
    char path[BACKUP_PATH_BYTES];
    struct backup_folder old;
    struct repository repository;
    int rv = folder_find(&scheduled, link, NULL, &old);
    if (rv == 0) rv = repository_load(&old, &repository);
    /* Another machine may have left the same pointer. */
    const char *known = NULL;
    if (rv == 0) rv = successor_read(&old, &known);
    if (rv == 0 && repository.cluster == client_cluster(link->client) &&
        (known == NULL || strcmp(known, place) != 0)) {
        /* The pointer has the current identity's number, so any later identity outranks it. */
        if (known != NULL) rv = repository_save(&old, &repository);
        folder_file_path(path, dir_of(&old), repository.generation, SUFFIX);
        int err = rv != 0 ? 0
                          : backup_file_save(old.env, dir_of(&old), path, &old.named_key,
                                             slice_str(place));
        if (err != 0) rv = folder_fail(&old, path, err);
    }
    if (rv != 0)
        fprintf(stderr,
                "parley: warning: the previous repository does not know of this one, so a restore "
                "from it needs --revocations %s\n",
                place);
    folder_close(&old);
}

int successor_read(const struct backup_folder *folder, const char **place)
{
    char path[BACKUP_PATH_BYTES];
    struct backup_folder root = *folder;
    struct buf *text = task_buf(folder->link->task);
    uint64_t number, generation;
    *place = NULL;
    series_leave_month(&root);
    int err = folder_newest_file(&root, dir_of(&root), SUFFIX, UINT64_MAX, &number);
    if (number == 0 && (err == 0 || err == ERR_NOT_FOUND || err == ERR_NOT_DIR)) return 0;
    if (err == 0)
        err = folder_newest_file(&root, dir_of(&root), ".identity", UINT64_MAX, &generation);
    if (err == 0 && generation > number) return 0;
    folder_file_path(path, dir_of(&root), number, SUFFIX);
    if (err == 0) err = backup_file_load(root.env, path, &root.named_key, CLI_PATH_BYTES, text);
    if (err == 0) *place = task_copy(folder->link->task, buf_bytes(text)).data;
    return err == 0 ? 0 : folder_fail(&root, path, err);
}

static int open_next(struct cli_link *link, const char *place, struct backup_folder *out)
{
    const struct folder_options scheduled = {"", "", "", "", "", "", .writes = false};
    output_note("parley: the backups have moved to %s, which has the later revocations\n", place);
    int rv = series_find(&scheduled, link, place, 0, out);
    if (rv == 0 && !repository_exists(out)) rv = cli_fail(EXIT_FAILED, "%s is gone", place);
    if (rv == 0) rv = series_enter_revocations(out);
    if (rv != 0) return rv;
    struct revocations revocations = {0};
    int err = revocations_read(out, &revocations);
    revocations_free(&revocations);
    return err == 0 || err == ERR_NOT_FOUND || folder_is_damage(out, err)
               ? 0
               : folder_fail(out, out->path, err);
}

int successor_find(const struct backup_folder *folder, struct backup_folder *out, bool *found)
{
    const char *place;
    *found = false;
    int rv = successor_read(folder, &place);
    for (unsigned i = 0; rv == 0 && place != NULL && i < MOVES_MAX; i++) {
        struct backup_folder next;
        rv = open_next(folder->link, place, &next);
        if (rv == 0) rv = successor_read(&next, &place);
        bool is_used = rv == 0 && next.path[next.root_len] != '\0';
        if (is_used && *found) folder_close(out);
        if (is_used) *out = next;
        if (!is_used) folder_close(&next);
        *found |= is_used;
    }
    if (rv == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "nothing was done, because deleted messages and revoked access could come "
                    "back. Pass the newer repository's recovery file to --revocations. If that "
                    "repository is lost, pass this backup's own folder, or 'none'");
}
