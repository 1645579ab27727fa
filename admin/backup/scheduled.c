/* admin/backup/scheduled.c -- see scheduled.h. */
#include "admin/backup/scheduled.h"

#include <limits.h>
#include <unistd.h>

#include "admin/backup/remote.h"
#include "admin/backup/repository/env_file.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/series.h"
#include "admin/cli/machine.h"
#include "admin/cluster/conditions.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

const struct count_names SCHEDULED_JOB_NAMES = {
    (const char *const[]){"backup", "revocations", "verify", NULL}, JOB_EVERY_S_MAX};

json_t *scheduled_read(struct task *task)
{
    char path[CLI_PATH_BYTES];
    return machine_has(RECOVERY_FILE) ? recovery_file_read(task, machine_path(RECOVERY_FILE, path))
                                      : backup_env_convert(task);
}

const char *scheduled_folder(struct task *task)
{
    return task_copy(task, json_member_slice(scheduled_read(task), "folder")).data;
}

int scheduled_require_folder(struct task *task, const char **folder)
{
    char path[CLI_PATH_BYTES];
    *folder = scheduled_folder(task);
    if ((*folder)[0] != '\0') return 0;
    machine_path(RECOVERY_FILE, path);
    if (machine_has(RECOVERY_FILE) && access(path, R_OK) == 0)
        return cli_fail(EXIT_FAILED,
                        "%s is damaged: run `parley backup init` with your copy of that file",
                        path);
    if (machine_has(RECOVERY_FILE))
        return cli_fail(EXIT_USAGE, "cannot read %s: run this command as root, or pass FOLDER",
                        path);
    return cli_fail(EXIT_USAGE,
                    "this machine has no repository: pass FOLDER, or run `parley backup init "
                    "FOLDER`");
}

static uint64_t number_or(const json_t *number, uint64_t max, uint64_t fallback)
{
    json_int_t value = json_integer_value(number);
    return value > 0 && (uint64_t)value <= max ? (uint64_t)value : fallback;
}

int64_t scheduled_every_ms(struct task *task, enum scheduled_job job)
{
    static const uint64_t DEFAULT_SECONDS[SCHEDULED_JOBS] = {3600, 60, 86400};
    const json_t *every = json_object_get(scheduled_read(task), "every");
    return 1000 * (int64_t)number_or(json_object_get(every, SCHEDULED_JOB_NAMES.names[job]),
                                     JOB_EVERY_S_MAX, DEFAULT_SECONDS[job]);
}

static const char *const REPORTS[SCHEDULED_JOBS] = {REPORT_BACKUP_FAILED, REPORT_REVOCATIONS_FAILED,
                                                    REPORT_VERIFY_FAILED};

int scheduled_report(struct cli *cli, enum scheduled_job job, int rv)
{
    uint64_t every_s = (uint64_t)scheduled_every_ms(cli->link->task, job) / 1000;
    return conditions_report_job(cli, REPORTS[job], every_s, rv);
}

void scheduled_record_run(struct task *task, enum scheduled_job job)
{
    conditions_record_scheduled(task, REPORTS[job], (uint64_t)scheduled_every_ms(task, job) / 1000);
}

uint64_t scheduled_rate_mib(struct task *task, const char *name)
{
    enum { DEFAULT_MIB = 32 }; /* This leaves disk and network capacity for users. */
    const json_t *saved = scheduled_is_folder(task, name) ? scheduled_read(task) : NULL;
    return number_or(json_object_get(saved, "rate"), BACKUP_RATE_MIB_MAX, DEFAULT_MIB);
}

const char *scheduled_bucket_settings(struct task *task, const struct cli *cli)
{
    return machine_is_in(cli) && (machine_has("logd.ini") || machine_has("chatd.ini"))
               ? machine_path("", task_alloc(task, CLI_PATH_BYTES))
               : "";
}

int scheduled_repository_open(const struct backup_folder *folder, struct repository *out)
{
    int rv = repository_load(folder, out);
    if (rv != 0 || out->id != 0) return rv;
    const char *place = repository_replaced_by(folder->link->task, folder->path);
    if (place != NULL) return cli_fail(EXIT_FAILED, REPOSITORY_MOVED, folder->path, place);
    rv = repository_recall(folder, out);
    if (rv != 0 || out->id == 0) return rv;
    fprintf(stderr, "parley: warning: the repository %s was emptied or damaged; filling it again\n",
            folder->path);
    out->cluster = client_cluster(folder->link->client);
    return repository_save(folder, out);
}

static bool is_inside(const char *name, const char *folder)
{
    char real_name[PATH_MAX], real_folder[PATH_MAX];
    if (realpath(name, real_name) != NULL && realpath(folder, real_folder) != NULL) {
        name = real_name;
        folder = real_folder;
    }
    size_t len = strlen(folder);
    while (len > 0 && folder[len - 1] == '/')
        len--;
    return len > 0 && strncmp(name, folder, len) == 0 && (name[len] == '\0' || name[len] == '/');
}

bool scheduled_is_folder(struct task *task, const char *name)
{
    const char *dir = scheduled_folder(task);
    return name == NULL || (is_inside(name, dir) && is_inside(dir, name));
}

bool scheduled_contains(struct task *task, const char *name)
{
    return is_inside(name, scheduled_folder(task));
}

void scheduled_s3_options(struct task *task, const char *name, struct folder_options *options)
{
    const json_t *saved = scheduled_read(task);
    const char *key = options->key;
    /* Another server must not get the scheduled one's credentials. */
    if (slice_starts_nocase(slice_str(name), REMOTE_SCHEME) &&
        (options->s3_endpoint[0] == '\0' ||
         json_is_text(json_object_get(saved, "s3-endpoint"), options->s3_endpoint)))
        recovery_file_own_options(task, saved, options);
    options->key = key;
}

void scheduled_options(struct task *task, const char *name, struct folder_options *options)
{
    if (!scheduled_contains(task, name)) return;
    scheduled_s3_options(task, name, options);
    if (options->key[0] == '\0') options->key = scheduled_key(task);
}

const char *scheduled_key(struct task *task)
{
    struct folder_options options = {"", "", "", "", "", "", .writes = false};
    recovery_file_own_options(task, scheduled_read(task), &options);
    return options.key;
}

/* Load the newest undamaged manifest. Returns ERR_PERM if it needs a key. */
static int try_newest(const struct backup_folder *folder)
{
    struct backup backup;
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(folder->env, folder->path, &numbers, &count);
    if (err != 0) return err;
    for (err = ERR_NOT_FOUND; count > 0 && folder_is_damage(folder, err);)
        err = backup_load(folder->env, folder->path, &folder->key, numbers[--count], &backup);
    if (err == 0) backup_free(&backup);
    free(numbers);
    return err;
}

int folder_try_without_key(const struct backup_folder *folder)
{
    struct backup_folder month = *folder;
    struct series series = {0};
    int err = try_newest(folder);
    if (err == ERR_NOT_FOUND && series_list_all(folder, &series) != 0) series.count = 0;
    while (series.count > 0 && folder_is_damage(folder, err)) {
        folder_enter(&month, series.names[--series.count]);
        err = try_newest(&month);
    }
    free(series.names);
    return err;
}

int folder_find(const struct folder_options *given, struct cli_link *link, const char *name,
                struct backup_folder *out)
{
    *out = (struct backup_folder){.link = link, .env = link->env};
    struct folder_options *options = task_alloc(link->task, sizeof(*options));
    bool named = name != NULL;
    *options = *given;
    int rv = named ? recovery_file_open(link->task, &name, options)
                   : scheduled_require_folder(link->task, &name);
    if (rv != 0) return rv;
    if (name[0] == '\0') return cli_fail(EXIT_USAGE, "the folder name is empty");
    bool has_key = options->key[0] != '\0';
    scheduled_options(link->task, name, options);
    if (options->key[0] == '\0' && !options->writes) options->key = scheduled_key(link->task);
    rv = folder_locate(options, link, name, out);
    /* Unless it is this machine's repository, a named folder gets the scheduled key only for reads
     * that would fail without it. */
    if (rv == 0 && options->key[0] != '\0' &&
        (!named || has_key ||
         (is_inside(name, scheduled_folder(link->task)) && repository_exists(out)) ||
         (!options->writes && folder_try_without_key(out) == ERR_PERM))) {
        out->key_is_saved = options->key != given->key;
        rv = folder_use_key(out, options->key);
    }
    return rv;
}
