/* admin/backup/series.c -- see series.h. */
#include "admin/backup/series.h"

#include <stdlib.h>

#include "admin/backup/fork.h"
#include "admin/backup/lineage.h"
#include "admin/backup/remote.h"
#include "admin/backup/revocations.h"
#include "admin/cli/dates.h"
#include "chatd/db/cluster.h"

/* ---- names ---- */

/* Return a subfolder's position in its month: 1 for 2026-12, 2 for 2026-12.2, and 0 for a renamed
 * folder such as 2026-12.before-restore. */
static unsigned long position_in_month(const char *name)
{
    char *end;
    if (name[MONTH_BYTES] == '\0') return 1;
    unsigned long position = strtoul(name + MONTH_BYTES + 1, &end, 10);
    return *end == '\0' ? position : 0;
}

bool series_is_set_aside(const char *name)
{
    return position_in_month(name) == 0;
}

static int name_order(const void *a, const void *b)
{
    int months = memcmp(a, b, MONTH_BYTES);
    unsigned long x = position_in_month(a), y = position_in_month(b);
    return months != 0 ? months : x != y ? (x < y ? -1 : 1) : strcmp(a, b);
}

void series_leave_month(struct backup_folder *folder)
{
    char *path = folder->path, *real = folder->remote == NULL ? realpath(path, NULL) : NULL;
    if (path[folder->root_len] != '\0') {
        path[folder->root_len] = '\0';
    } else {
        /* Use the real path, because the user may have given the subfolder as "." or a symlink. */
        if (real != NULL && strlen(real) + SERIES_NAME_BYTES < sizeof(folder->path))
            memcpy(path, real, strlen(real) + 1);
        char *slash = strrchr(path, '/');
        if (slash > path && slash[-1] != '/' && series_is_month(slash + 1)) *slash = '\0';
        folder->root_len = strlen(path);
    }
    free(real);
}

static void add_name(void *arg, const char *name)
{
    struct series *series = arg;
    if (!series_is_month(name)) return;
    series->names = mem_resize(series->names, (series->count + 1) * SERIES_NAME_BYTES);
    memcpy(series->names[series->count++], name, strlen(name) + 1);
}

/* Whether a subfolder's name may come from a wrong clock. If its revocations file is version 1,
 * the month came from the system clock instead of the cluster's trusted time (db_expiry_ms). */
static bool may_be_misdated(const struct backup_folder *folder, const char *name)
{
    struct backup_folder subfolder = *folder;
    struct revocations known = {0};
    folder_enter(&subfolder, name);
    int err = revocations_read(&subfolder, &known);
    bool trusted = err == ERR_CORRUPT || (err == 0 && known.has_policies);
    revocations_free(&known);
    return !trusted;
}

/* Count the subfolders, leaving out those for future months. If a subfolder's name came from the
 * cluster's trusted time, always count it. Otherwise a slow local clock could hide the newest
 * subfolder. */
static size_t count_not_future(const struct backup_folder *folder, const struct series *series)
{
    char date[DATE_TEXT_BYTES];
    size_t count = series->count;
    date_text(env_wall_ms(folder->link->env), date);
    while (count > 0 && memcmp(series->names[count - 1], date, MONTH_BYTES) > 0 &&
           may_be_misdated(folder, series->names[count - 1]))
        count--;
    return count;
}

int series_list_all(const struct backup_folder *folder, struct series *out)
{
    *out = (struct series){0};
    int err = folder->remote != NULL
                  ? remote_subfolders(folder->remote, folder->path, add_name, out)
                  : env_dir_list(folder->env, folder->path, add_name, out);
    if (out->count > 0) qsort(out->names, out->count, SERIES_NAME_BYTES, name_order);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : folder_fail(folder, folder->path, err);
}

/* A folder may have both subfolders and backups of its own. Use whichever are newer. */
static int choose_own_or_series(const struct backup_folder *folder, struct series *series)
{
    struct backup_folder subfolder = *folder;
    struct backup own, other = {0};
    uint64_t damaged;
    int rv = folder_readable(folder, 0, &own, &damaged);
    if (rv != 0 || own.number == 0) return rv;
    for (size_t i = series->count; rv == 0 && other.number == 0 && i-- > 0;) {
        folder_enter(&subfolder, series->names[i]);
        rv = folder_readable(&subfolder, 0, &other, &damaged);
    }
    bool own_is_newer = own.time_ms > other.time_ms;
    if (rv == 0 && other.number != 0)
        fprintf(stderr,
                "parley: warning: ignoring the backups %s %s, because those %s it are newer\n",
                own_is_newer ? "in the subfolders of" : "directly in", folder->path,
                own_is_newer ? "directly in" : "in subfolders of");
    if (own_is_newer) series->count = 0;
    backup_free(&own);
    if (rv == 0) backup_free(&other);
    return rv;
}

int series_list(const struct backup_folder *folder, struct series *out)
{
    int rv = series_list_all(folder, out);
    if (rv != 0 || out->count == 0) return rv;
    size_t past = count_not_future(folder, out);
    if (past > 0 && past < out->count)
        output_note("parley: warning: ignoring %s/%s, because that month has not begun\n",
                    folder->path, out->names[out->count - 1]);
    if (past > 0) out->count = past;
    return choose_own_or_series(folder, out);
}

/* ---- reading ---- */

/* Warn that a folder's revocations are skipped because they come from a different history. Their
 * seqs may refer to different messages, and nothing records where the two histories diverged. */
static void warn_of_other_history(const struct backup_folder *folder)
{
    fprintf(stderr,
            "parley: warning: %s was written after a rollback, or after a restore that did not "
            "record where it diverged, so its deletions, bans, erasures and password changes are "
            "not applied: repeat them, or restore a backup from that folder\n",
            folder->path);
}

struct adoption {
    struct revocations *own;
    bool searching;    /* Still skipping the subfolders whose revocations are older than `own`. */
    bool same_cluster; /* Ignore the subfolders of other clusters. */
    /* A rollback was detected. No further clusters are added after that, because it is unknown
     * whether they were restored from the history before or after the rollback. */
    bool rolled_back;
};

/* Whether a later month's revocations lack changes that `own` has from the same history. The
 * schedule keeps updating a month's file until the next month's first backup ends. */
static bool lags_behind(const struct revocations *later, const struct revocations *own)
{
    struct slice theirs = buf_bytes(&later->lineage), ours = buf_bytes(&own->lineage);
    bool lags = false;
    for (unsigned i = 0; i < own->parts_count; i++)
        lags |= later->marks[i].index < own->marks[i].index;
    return lags && theirs.len > 0 && ours.len > 0 &&
           (lineage_follows(theirs, ours) || lineage_follows(ours, theirs));
}

/* Move *later into the list of revocations at adoption->own. If the list has older revocations of
 * the same cluster, replace them. If *later comes from another cluster with the same history,
 * append it. If it lags behind, ignore it. If its history is different, return false and leave
 * *later unchanged. */
static bool adopt(struct adoption *adoption, struct revocations *later)
{
    struct revocations_mark forks[PARTITIONS_MAX];
    struct revocations *last = adoption->own;
    while (last->cluster != later->cluster && last->next != NULL)
        last = last->next;
    bool same = last->cluster == later->cluster;
    if (same && lags_behind(later, last)) return true;
    if (same && !lineage_follows(buf_bytes(&later->lineage), buf_bytes(&last->lineage))) {
        adoption->rolled_back = true;
        return false;
    }
    if (!same && (adoption->rolled_back || !fork_find(adoption->own, later, forks))) return false;
    revocations_mark_removed_policies(later, last);
    if (same) {
        later->next = last->next;
        last->next = NULL;
        revocations_free(last);
        *last = *later;
    } else {
        last->next = mem_copy(later, sizeof(*later));
    }
    *later = (struct revocations){0};
    return true;
}

static bool is_older(struct revocations *other, const struct revocations *own)
{
    if (other->cluster != own->cluster) return !fork_descends(other, own->cluster);
    return other->lineage.len == 0 ||
           !lineage_follows(buf_bytes(&other->lineage), buf_bytes(&own->lineage));
}

/* Read a subfolder's revocations, and add them to the list if they apply. A subfolder without
 * readable revocations is skipped, because it may be empty or belong to another server. */
static int adopt_revocations(const struct backup_folder *folder, bool second,
                             struct adoption *adoption)
{
    struct revocations later = {0}, *own = adoption->own;
    int err = revocations_read(folder, &later);
    if (err == 0 && adoption->searching) adoption->searching = is_older(&later, own);
    bool ignored = adoption->same_cluster && later.cluster != own->cluster;
    if (err == 0 && !adoption->searching && !ignored) {
        /* Older revocations files have no lineage (lineage.h). For them, the only sign of a
         * rollback is a second subfolder in the same month. */
        bool same = later.cluster == own->cluster, unproven = same && own->lineage.len == 0;
        if (unproven && second) adoption->rolled_back = true;
        bool adopted = !(unproven && adoption->rolled_back) && adopt(adoption, &later);
        if (!adopted && (same || identity_is_restored(later.cluster)))
            warn_of_other_history(folder);
    } else if (err != 0 && second && own->lineage.len == 0) {
        adoption->rolled_back = true;
    }
    revocations_free(&later);
    if (err == 0 || err == ERR_NOT_FOUND) return 0;
    if (err != ERR_PERM && !folder_is_damage(folder, err))
        return folder_fail(folder, folder->path, err);
    fprintf(stderr,
            "parley: warning: the revocations in %s are damaged or use another key, so they are "
            "not applied\n",
            folder->path);
    return 0;
}

/* Collect the revocations of the subfolders that sort later than the name `after`, or of all
 * subfolders if `after` is NULL. */
static int adopt_series(const struct backup_folder *folder, const char *after,
                        struct adoption *adoption)
{
    struct backup_folder other = *folder;
    struct series series;
    folder_enter(&other, NULL);
    int rv = series_list(&other, &series);
    for (size_t i = 0; rv == 0 && i < series.count; i++) {
        if (after != NULL && name_order(series.names[i], after) <= 0) continue;
        folder_enter(&other, series.names[i]);
        rv = adopt_revocations(&other, position_in_month(series.names[i]) > 1, adoption);
    }
    free(series.names);
    return rv;
}

int series_update_revocations(const struct backup_folder *folder, struct revocations *revocations)
{
    return adopt_series(folder, folder->path + folder->root_len + 1,
                        &(struct adoption){.own = revocations});
}

int series_update_named_month(const struct backup_folder *folder, struct revocations *revocations)
{
    struct backup_folder parent = *folder;
    const char *name = strrchr(folder->path, '/') + 1;
    if (series_is_month(name)) series_leave_month(&parent);
    if (strcmp(parent.path, folder->path) == 0) return 0;
    return adopt_series(&parent, name,
                        &(struct adoption){.own = revocations, .same_cluster = true});
}

int series_enter_revocations(struct backup_folder *folder)
{
    struct series series = {0};
    int err = ERR_NOT_FOUND;
    int rv = folder->path[folder->root_len] == '\0' ? series_list(folder, &series) : 0;
    for (size_t i = series.count; rv == 0 && err == ERR_NOT_FOUND && i-- > 0;) {
        struct revocations found = {0};
        folder_enter(folder, series.names[i]);
        err = revocations_read(folder, &found);
        revocations_free(&found);
    }
    free(series.names);
    return rv;
}

int series_add_successors(const struct backup_folder *folder, struct revocations *revocations)
{
    struct adoption adoption = {.own = revocations, .searching = true};
    int rv = folder->path[folder->root_len] == '\0' ? 0 : adopt_series(folder, NULL, &adoption);
    if (rv != 0 || !adoption.searching) return rv;
    adoption.searching = false;
    return adopt_revocations(folder, false, &adoption);
}

/* ---- writing ---- */

enum owner { OWNER_UNKNOWN, OWNER_OTHER, OWNER_OTHER_KEY, OWNER_THIS, OWNER_ROLLED_BACK };

static enum owner owner_of_newest_manifest(const struct backup_folder *folder)
{
    struct backup_numbers numbers;
    struct backup backup;
    int err = backup_numbers(folder->env, folder->path, &numbers);
    if (err != 0 || numbers.list == 0) return OWNER_UNKNOWN;
    err = backup_load(folder->env, folder->path, &folder->key, numbers.list, &backup);
    if (err != 0) return err == ERR_PERM ? OWNER_OTHER_KEY : OWNER_UNKNOWN;
    bool own = backup.cluster == client_cluster(folder->link->client);
    backup_free(&backup);
    return own ? OWNER_THIS : OWNER_OTHER;
}

/* Find which cluster wrote the folder. OWNER_ROLLED_BACK means that this cluster did, but has since
 * been rolled back. */
static enum owner owner_of(const struct backup_folder *folder, struct slice lineage)
{
    struct revocations known = {0};
    enum owner owner = OWNER_THIS;
    int err = revocations_read(folder, &known);
    if (err != 0)
        owner = err == ERR_PERM ? OWNER_OTHER_KEY : owner_of_newest_manifest(folder);
    else if (known.cluster != client_cluster(folder->link->client))
        owner = OWNER_OTHER;
    else if (!lineage_follows(lineage, buf_bytes(&known.lineage)))
        owner = OWNER_ROLLED_BACK;
    revocations_free(&known);
    return owner;
}

/* Choose the month for the next backup from the cluster's trusted time. A clock that has jumped
 * ahead must not start a new month, because `parley backup forget` would then delete an old month
 * too early. For a day after a restore there is no trusted time, so the newest existing month is
 * used. */
static void current_month(const struct backup_folder *folder, const struct series *series,
                          char month[DATE_TEXT_BYTES])
{
    int64_t trusted_ms = db_expiry_ms(folder->link->task);
    date_text(trusted_ms != 0 ? trusted_ms : env_wall_ms(folder->link->env), month);
    if (series->count > 0 &&
        (trusted_ms == 0 || memcmp(series->names[series->count - 1], month, MONTH_BYTES) > 0))
        memcpy(month, series->names[series->count - 1], MONTH_BYTES);
    month[MONTH_BYTES] = '\0';
}

/* Enter the existing subfolder that gets the next backup, or return false if it needs a new one. If
 * the subfolder shows a rollback, the backup later fails with an explanation. Restores use the last
 * subfolder, so a cluster never writes to one that precedes another cluster's. */
static bool enter_existing(struct backup_folder *folder, const struct series *series,
                           const char *month, struct slice lineage)
{
    for (size_t i = series->count; i-- > 0;) {
        if (series_is_set_aside(series->names[i])) continue;
        folder_enter(folder, series->names[i]);
        enum owner owner = owner_of(folder, lineage);
        bool current = memcmp(series->names[i], month, MONTH_BYTES) == 0;
        /* A new subfolder would be a full copy without encryption. */
        if (owner == OWNER_OTHER_KEY && !folder->key.given) return true;
        if (owner == OWNER_OTHER || owner == OWNER_ROLLED_BACK) return owner == OWNER_ROLLED_BACK;
        if (owner == OWNER_THIS || (owner == OWNER_UNKNOWN && current)) return current;
    }
    return false;
}

static void enter_new(struct backup_folder *folder, const struct series *series, const char *month)
{
    char name[SERIES_NAME_BYTES + DATE_TEXT_BYTES];
    const char *last = series->count == 0 ? "" : series->names[series->count - 1];
    unsigned long position = strncmp(last, month, MONTH_BYTES) == 0 ? position_in_month(last) : 0;
    snprintf(name, sizeof(name), "%s.%lu", month, position + 1);
    folder_enter(folder, position == 0 ? month : name);
}

int series_enter_current(struct backup_folder *folder, bool fresh)
{
    char month[DATE_TEXT_BYTES];
    struct buf *lineage = task_buf(folder->link->task);
    struct series series = {0};
    int err = lineage_read(folder->link, lineage);
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot read from the cluster: %s", err_text(err));
    err = env_dir_make(folder->env, folder->path);
    int rv = err != 0 ? folder_fail(folder, folder->path, err) : series_list_all(folder, &series);
    if (rv == 0) {
        series.count = count_not_future(folder, &series);
        current_month(folder, &series, month);
        if (fresh || !enter_existing(folder, &series, month, buf_bytes(lineage)))
            enter_new(folder, &series, month);
    }
    free(series.names);
    return rv;
}
