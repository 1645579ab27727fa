/* admin/backup/repository/repository.c -- see repository.h. */
#include "admin/backup/repository/repository.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/backup/series.h"
#include "admin/cli/dates.h"
#include "admin/cli/machine.h"
#include "admin/cluster/backup_report.h"
#include "chatd/health/facts.h"
#include "chatd/health/records.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"

#define SUFFIX ".identity"

enum { VERSION = 1, FILE_BYTES_MAX = 4096, KEEP_BYTES_MAX = 1024 };

/* ---- in the folder ---- */

static const char *path_in(const struct backup_folder *folder, const char *name)
{
    return task_format(folder->link->task, "%.*s%s", (int)folder->root_len, folder->path, name)
        .data;
}

static int find_newest(const struct backup_folder *folder, uint64_t *generation)
{
    int err =
        folder_newest_file(folder, path_in(folder, "/repository"), SUFFIX, UINT64_MAX, generation);
    return err == ERR_NOT_FOUND || err == ERR_NOT_DIR ? 0 : err;
}

bool repository_exists(const struct backup_folder *folder)
{
    uint64_t generation;
    return find_newest(folder, &generation) == 0 && generation > 0;
}

struct thinning_rules repository_rules(const struct repository *repository)
{
    struct thinning_rules rules = {0};
    (void)!thinning_parse(repository->keep, &rules);
    return rules;
}

static int decode(struct task *task, struct slice bytes, struct repository *out)
{
    struct reader r = reader_of(bytes);
    if (read_u32(&r) > VERSION) return ERR_VERSION;
    uint64_t id = read_u64(&r), cluster = read_u64(&r);
    struct slice keep = read_slice(&r, KEEP_BYTES_MAX);
    if (!reader_done(&r)) return ERR_CORRUPT;
    out->id = id;
    out->cluster = cluster;
    out->keep = task_format(task, "%.*s", (int)keep.len, (const char *)keep.data).data;
    return 0;
}

/* Read the file of `identity->generation`, and set `path` to its name. Returns 0 or an ERR_*. */
static int read_identity(const struct backup_folder *folder, char path[BACKUP_PATH_BYTES],
                         struct repository *identity)
{
    struct buf *bytes = task_buf(folder->link->task);
    folder_file_path(path, path_in(folder, "/repository"), identity->generation, SUFFIX);
    int err = backup_file_load(folder->env, path, &folder->named_key, FILE_BYTES_MAX, bytes);
    return err != 0 ? err : decode(folder->link->task, buf_bytes(bytes), identity);
}

static int load_generation(const struct backup_folder *folder, uint64_t generation,
                           struct repository *out)
{
    char path[BACKUP_PATH_BYTES];
    *out = (struct repository){.generation = generation, .keep = ""};
    if (generation == 0) return 0;
    int err = read_identity(folder, path, out);
    return err == 0 || folder_is_damage(folder, err) ? 0 : folder_fail(folder, path, err);
}

int repository_load(const struct backup_folder *folder, struct repository *out)
{
    uint64_t generation;
    *out = (struct repository){.keep = ""};
    int err = find_newest(folder, &generation);
    return err != 0 ? folder_fail(folder, folder->path, err)
                    : load_generation(folder, generation, out);
}

int repository_last_writer(const struct backup_folder *folder, uint64_t *cluster)
{
    struct backup_folder month = *folder;
    struct series series = {0};
    struct backup newest = {0};
    uint64_t damaged;
    int rv = series_list_all(folder, &series);
    for (size_t i = series.count; rv == 0 && newest.number == 0 && i-- > 0;) {
        if (series_is_set_aside(series.names[i])) continue;
        folder_enter(&month, series.names[i]);
        rv = folder_readable(&month, 0, &newest, &damaged);
    }
    *cluster = newest.cluster;
    backup_free(&newest);
    free(series.names);
    return rv;
}

int repository_load_parent(const struct backup_folder *folder, struct backup_folder *parent,
                           struct repository *out)
{
    *out = (struct repository){.keep = ""};
    *parent = *folder;
    if (series_is_month(strrchr(folder->path, '/') + 1)) series_leave_month(parent);
    if (series_is_month(strrchr(folder->path, '/') + 1) && strcmp(parent->path, folder->path) != 0)
        return repository_load(parent, out);
    parent->path[0] = '\0';
    return 0;
}

int repository_save(const struct backup_folder *folder, struct repository *repository)
{
    char path[BACKUP_PATH_BYTES];
    const char *dir = path_in(folder, "/repository");
    struct buf *bytes = task_buf(folder->link->task);
    buf_u32(bytes, VERSION);
    buf_u64(bytes, repository->id);
    buf_u64(bytes, repository->cluster);
    buf_slice(bytes, slice_str(repository->keep));
    folder_file_path(path, dir, ++repository->generation, SUFFIX);
    int err = env_dir_make(folder->env, path_in(folder, ""));
    if (err == 0) err = env_dir_make(folder->env, dir);
    if (err == 0)
        err = backup_file_save(folder->env, dir, path, &folder->named_key, buf_bytes(bytes));
    return err == 0 ? 0 : folder_fail(folder, folder->path, err);
}

/* ---- in the cluster ---- */

/* Return the name of the folder's record, or with `shared`, the name that it has as a network
 * mount. `host` is set for a local folder. It is part of the name, because cloned machines may have
 * the same id. */
static const char *record_name(const struct backup_folder *folder, bool shared,
                               char host[HOST_NAME_MAX + 1])
{
    struct backup_folder root = *folder;
    root.path[root.root_len] = '\0';
    uint64_t id = hash64(slice_str(root.path));
    memset(host, 0, HOST_NAME_MAX + 1);
    if (!shared && folder_id(&root) != id) {
        (void)gethostname(host, HOST_NAME_MAX);
        id = hash64_seed(slice_str(host), folder_id(&root));
    }
    return task_format(folder->link->task, "%016" PRIx64, id).data;
}

static int delete_oldest_record(struct task *task)
{
    json_t *all = records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER), *record;
    const char *name, *oldest = NULL;
    json_object_foreach(all, name, record)
    {
        if (oldest == NULL || health_number(record, "updated_ms") <
                                  health_number(json_object_get(all, oldest), "updated_ms"))
            oldest = name;
    }
    return oldest == NULL ? ERR_NO_LEADER : record_write(task, RECORD_BACKUP_FOLDER, oldest, NULL);
}

static bool is_of_this_cluster(struct task *task, const json_t *record)
{
    return (uint64_t)health_number(record, "cluster") == client_cluster(task->client);
}

/* All local folders at one path count as one place, because the machines share a recovery file. */
const char *repository_replaced_by(struct task *task, const char *path)
{
    json_t *all = records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER), *record;
    const char *name;
    json_object_foreach(all, name, record)
    {
        const char *place = json_string_value(json_object_get(record, BACKUP_REPLACED_BY));
        if (place != NULL && is_of_this_cluster(task, record) &&
            json_is_text(json_object_get(record, "folder"), path))
            return place;
    }
    return NULL;
}

static void mark_replaced(json_t *record, const char *place)
{
    json_object_set_new(record, BACKUP_REPLACED_BY, json_of_text(slice_str(place)));
    json_object_set_new(record, "erased_by_ms", json_null());
    json_object_set_new(record, "erasure",
                        json_string("another repository has replaced this folder, so erased "
                                    "data stays until you delete it"));
}

int repository_record(const struct backup_folder *folder, const struct repository *repository,
                      json_t *facts)
{
    char host[HOST_NAME_MAX + 1];
    struct task *task = folder->link->task;
    const char *name = record_name(folder, false, host);
    if (repository->id == 0) name = "other";
    json_object_update_new(
        db_json(task, facts),
        json_pack("{s:o, s:o, s:o, s:o, s:I}", "folder",
                  json_of_text(slice_str(path_in(folder, ""))), "host",
                  json_of_text(slice_str(host)), "cluster",
                  json_of_uint(client_cluster(task->client)), "repository",
                  json_of_uint(repository->id), "updated_ms", (json_int_t)env_wall_ms(task->env)));
    if (repository->id != 0) json_object_set_new(facts, "keep", json_string(repository->keep));
    json_object_set_new(facts, "mount", json_of_text(folder_mount(folder)));
    if (host[0] != '\0') json_object_set_new(facts, "machine", json_of_uint(machine_number()));
    /* A backup may end after a move. */
    const char *place = json_object_get(facts, BACKUP_REPLACED_BY) == NULL && repository->id != 0
                            ? repository_replaced_by(folder->link->task, path_in(folder, ""))
                            : NULL;
    json_object_del(facts, BACKUP_REPLACED_BY);
    if (place != NULL) mark_replaced(facts, place);
    int err = record_write(task, RECORD_BACKUP_FOLDER, name, facts);
    if (err == ERR_TOO_BIG && (err = delete_oldest_record(task)) == 0)
        err = record_write(task, RECORD_BACKUP_FOLDER, name, facts);
    return err;
}

int repository_record_move(struct task *task, const char *old, const char *place)
{
    json_t *all = records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER), *record;
    const char *name;
    int err = all == NULL ? ERR_NO_LEADER : 0;
    json_object_foreach(all, name, record)
    {
        const json_t *folder = json_object_get(record, "folder");
        const json_t *successor = json_object_get(record, BACKUP_REPLACED_BY);
        bool is_old = json_is_text(folder, old) || successor != NULL;
        if (err != 0 || !is_old || !is_of_this_cluster(task, record) ||
            json_is_text(successor, place))
            continue;
        if (json_is_text(folder, place))
            json_object_del(record, BACKUP_REPLACED_BY);
        else
            mark_replaced(record, place);
        err = record_write(task, RECORD_BACKUP_FOLDER, name, record);
    }
    return err;
}

/* ---- comparing the two ---- */

/* Set *record to the cluster's record of the folder, or to NULL. */
static int find_record(const struct backup_folder *folder, json_t **record)
{
    char host[HOST_NAME_MAX + 1];
    const json_t *all = records_read(folder->link->task, HEALTH_STREAM, RECORD_BACKUP_FOLDER);
    /* A network mount that is missing looks like a local folder. */
    json_t *local = json_object_get(all, record_name(folder, false, host));
    json_t *mount = json_object_get(all, record_name(folder, true, host));
    *record =
        health_number(mount, "updated_ms") > health_number(local, "updated_ms") ? mount : local;
    return all != NULL
               ? 0
               : cli_fail(EXIT_FAILED,
                          "cannot read the cluster's record of its backups: check `parley status`");
}

json_t *repository_recorded(const struct backup_folder *folder, const struct repository *repository)
{
    json_t *record;
    bool found = find_record(folder, &record) == 0 &&
                 (uint64_t)health_number(record, "repository") == repository->id;
    return found ? record : NULL;
}

bool repository_recorded_rules(struct task *task, struct thinning_rules *out)
{
    json_t *all = records_read(task, HEALTH_STREAM, RECORD_BACKUP_FOLDER), *record;
    const char *name;
    bool found = false;
    json_object_foreach(all, name, record)
    {
        const char *keep = json_string_value(json_object_get(record, "keep"));
        if (keep == NULL || json_object_get(record, BACKUP_REPLACED_BY) != NULL) continue;
        struct thinning_rules rules = repository_rules(&(struct repository){.keep = keep});
        if (found) thinning_widen(&rules, out);
        *out = rules;
        found = true;
    }
    return found;
}

int repository_recall(const struct backup_folder *folder, struct repository *repository)
{
    uint64_t cluster = client_cluster(folder->link->client), last_writer;
    json_t *record;
    if (repository->id != 0) return 0;
    int rv = find_record(folder, &record);
    if (rv != 0 || health_number(record, "repository") == 0 ||
        (uint64_t)health_number(record, "cluster") != cluster ||
        !slice_equal(json_member_slice(record, "mount"), folder_mount(folder)))
        return rv;
    rv = repository_last_writer(folder, &last_writer);
    if (rv != 0 || (last_writer != 0 && last_writer != cluster)) return rv;
    repository->id = (uint64_t)health_number(record, "repository");
    repository->keep = task_copy(folder->link->task, json_member_slice(record, "keep")).data;
    return 0;
}

bool repository_is_displaced(const struct backup_folder *folder)
{
    char path[BACKUP_PATH_BYTES];
    struct repository found = {0};
    json_t *record;
    if (find_record(folder, &record) != 0 || !is_of_this_cluster(folder->link->task, record) ||
        health_number(record, "repository") == 0 || health_number(record, "time_ms") == 0 ||
        json_object_get(record, BACKUP_REPLACED_BY) != NULL ||
        find_newest(folder, &found.generation) != 0 || found.generation == 0)
        return false;
    int err = read_identity(folder, path, &found);
    return err == 0 ? found.id != (uint64_t)health_number(record, "repository") ||
                          found.cluster != client_cluster(folder->link->client)
                    : folder_is_other_key(folder, path, err);
}

int repository_problem(const struct backup_folder *folder, const struct repository *repository,
                       bool is_empty, const char **problem)
{
    char time[DATE_TEXT_BYTES];
    struct task *task = folder->link->task;
    uint64_t cluster = client_cluster(folder->link->client);
    json_t *record;
    int rv = find_record(folder, &record);
    uint64_t id = (uint64_t)health_number(record, "repository");
    int64_t time_ms = health_number(record, "time_ms");
    struct slice text = {0};
    if (repository->generation > 0 && repository->id == 0)
        text = task_format(task, "the identity of the repository %s is damaged", folder->path);
    else if (repository->generation > 0 && repository->cluster != cluster)
        text = task_format(task, "the repository %s belongs to another cluster (%016" PRIx64 ")",
                           folder->path, repository->cluster);
    else if (id != 0 && id != repository->id)
        text = task_format(task, "the repository in %s is gone%s, so its disk may not be mounted",
                           folder->path,
                           repository->id != 0 ? ", and another one is in its place" : "");
    else if (is_empty && repository->id == 0 && time_ms != 0 &&
             (uint64_t)health_number(record, "cluster") == cluster)
        text = task_format(task,
                           "the backups in %s are gone, although one was made there at %s, so its "
                           "disk may not be mounted",
                           folder->path, date_text(time_ms, time));
    *problem = text.data;
    return rv;
}

int repository_check(const struct backup_folder *folder, const struct repository *repository)
{
    const char *problem, *place = repository->id != 0 ? repository_replaced_by(folder->link->task,
                                                                               path_in(folder, ""))
                                                      : NULL;
    if (place != NULL) return cli_fail(EXIT_FAILED, REPOSITORY_MOVED, path_in(folder, ""), place);
    int rv = repository_problem(folder, repository, false, &problem);
    return rv != 0 || problem == NULL
               ? rv
               : cli_fail(EXIT_FAILED,
                          "%s. If this cluster should use the folder anyway, run `parley backup "
                          "init` on this machine",
                          problem);
}

int repository_check_destination(const struct backup_folder *folder,
                                 const struct repository *repository)
{
    struct series series = {0};
    int rv = repository_check(folder, repository);
    if (rv != 0 || repository->id != 0) return rv;
    /* A restore from the parent would use a backup in such a folder. */
    if (series_is_month(strrchr(folder->path, '/') + 1))
        return cli_fail(EXIT_FAILED,
                        "%s is named like a month of a repository: name the repository instead, or "
                        "a folder for one-off backups",
                        folder->path);
    rv = series_list_all(folder, &series);
    free(series.names);
    return rv != 0 || series.count == 0
               ? rv
               : cli_fail(EXIT_FAILED,
                          "%s has monthly subfolders, but is not a repository. To make it the "
                          "cluster's repository, and keep its backups, run `parley backup init "
                          "%s`. For a one-off backup, name an empty folder",
                          folder->path, folder->path);
}
