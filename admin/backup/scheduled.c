/* admin/backup/scheduled.c -- see scheduled.h. */
#include "admin/backup/scheduled.h"

#include <limits.h>

#include "admin/backup/remote.h"
#include "admin/backup/repository/env_file.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/series.h"
#include "admin/cluster/conditions.h"
#include "log/base/bytes.h"

const char *scheduled_setting(struct task *task, const char *name)
{
    const char *value = json_string_value(json_object_get(backup_env_read(task).values, name));
    return value != NULL ? value : "";
}

int64_t scheduled_every_ms(struct task *task, enum scheduled_job job)
{
    static const struct {
        const char *name;
        uint64_t default_s;
    } JOBS[] = {[SCHEDULED_BACKUP] = {"EVERY", 3600},
                [SCHEDULED_REVOCATIONS] = {"REVOCATIONS_EVERY", 60},
                [SCHEDULED_VERIFY] = {"VERIFY_EVERY", 86400}};
    const char *why;
    uint64_t seconds = JOBS[job].default_s;
    (void)!option_number(scheduled_setting(task, JOBS[job].name), 1, JOB_EVERY_S_MAX, &seconds,
                         &why);
    return 1000 * (int64_t)seconds;
}

uint64_t scheduled_rate_mib(struct task *task, const char *name)
{
    const char *why;
    uint64_t rate_mib = 32; /* This leaves disk and network capacity for users. */
    if (scheduled_is_folder(task, name))
        (void)!option_number(scheduled_setting(task, "RATE"), 1, BACKUP_RATE_MIB_MAX, &rate_mib,
                             &why);
    return rate_mib;
}

bool scheduled_is_on(const char *value)
{
    static const char *const OFF[] = {"", "0", "n", "no", "off", "false"};
    for (size_t i = 0; value != NULL && i < ARRAY_COUNT(OFF); i++)
        if (slice_is_nocase((struct slice){value, strcspn(value, " \t#")}, OFF[i])) return false;
    return value != NULL;
}

bool scheduled_rules(struct task *task, struct thinning_rules *out)
{
    const char *keep = scheduled_setting(task, "KEEP"), *months = scheduled_setting(task, "MONTHS");
    if (keep[0] == '\0' && months[0] != '\0' && scheduled_setting(task, "DIR")[0] == '/')
        keep = task_format(task, "--keep-months %s", months).data;
    return thinning_parse(keep, out);
}

bool scheduled_repository_rules(struct task *task, const struct repository *repository,
                                struct thinning_rules *out)
{
    struct thinning_rules stored;
    if (!scheduled_rules(task, out)) return false;
    if (thinning_parse(repository->keep, &stored) && thinning_has_rules(&stored))
        (void)thinning_widen(out, &stored);
    return true;
}

int scheduled_repository_open(const struct backup_folder *folder, struct repository *out)
{
    struct task *task = folder->link->task;
    struct thinning_rules rules;
    int rv = repository_load(folder, out);
    if (rv != 0 || out->id != 0) return rv;
    rv = repository_recall(folder, out);
    if (rv != 0 || out->id == 0) return rv;
    fprintf(stderr, "parley: warning: the repository %s was emptied or damaged; filling it again\n",
            folder->path);
    out->cluster = client_cluster(task->client);
    if (scheduled_rules(task, &rules)) out->keep = thinning_text(task, &rules);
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
    const char *dir = scheduled_setting(task, "DIR");
    return name == NULL || (is_inside(name, dir) && is_inside(dir, name));
}

int scheduled_validate(struct task *task, const char *name)
{
    const char *fault = backup_env_read(task).fault;
    return fault != NULL && scheduled_is_folder(task, name) ? cli_fail(EXIT_FAILED, "%s", fault)
                                                            : 0;
}

void scheduled_options(struct task *task, const char *name, struct folder_options *options)
{
    if (!is_inside(name, scheduled_setting(task, "DIR"))) return;
    /* Another server must not get the scheduled one's credentials. */
    bool only_key =
        options->s3_endpoint[0] != '\0' || !slice_starts_nocase(slice_str(name), REMOTE_SCHEME);
    char *words = mem_string(slice_str(scheduled_setting(task, "OPTIONS"))), *rest;
    task_defer(task, free, words);
    for (char *flag = strtok_r(words, " \t", &rest); flag != NULL;
         flag = strtok_r(NULL, " \t", &rest)) {
        void *field;
        if (!starts_with(flag, "--") ||
            command_options_find(FOLDER_OPTIONS, options, flag, &field) == NULL)
            continue;
        const char **option = field, *equals = strchr(flag, '=');
        const char *value = equals != NULL ? equals + 1 : strtok_r(NULL, " \t", &rest);
        if (value != NULL && (*option)[0] == '\0' && (!only_key || option == &options->key))
            *option = value;
    }
}

const char *scheduled_key(struct task *task)
{
    struct folder_options options = {"", "", "", "", "", "", .writes = false};
    scheduled_options(task, scheduled_setting(task, "DIR"), &options);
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

static bool needs_key(const struct backup_folder *folder)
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
    return err == ERR_PERM;
}

int folder_find(const struct folder_options *given, struct cli_link *link, const char *name,
                struct backup_folder *out)
{
    *out = (struct backup_folder){.link = link, .env = link->env};
    struct folder_options *options = task_alloc(link->task, sizeof(*options));
    bool named = name != NULL;
    struct backup_env env = backup_env_read(link->task);
    /* systemd passes an invalid folder with its comment, or with the rest of the file. */
    if (given->writes && env.invalid_dir && (!named || strpbrk(name, "#;\n") != NULL))
        return cli_fail(EXIT_FAILED, "%s", env.fault);
    if (!named) name = scheduled_setting(link->task, "DIR");
    if (name[0] == '\0')
        return cli_fail(
            EXIT_USAGE,
            named ? "the folder name is empty"
                  : "this command needs FOLDER, because no readable backup.env names one");
    *options = *given;
    int rv = named ? recovery_file_open(link->task, &name, options) : 0;
    bool has_key = options->key[0] != '\0';
    scheduled_options(link->task, name, options);
    if (options->key[0] == '\0' && !options->writes) options->key = scheduled_key(link->task);
    if (rv == 0) rv = folder_locate(options, link, name, out);
    /* Unless it is this machine's repository, a named folder gets the scheduled key only for reads
     * that would fail without it. */
    if (rv == 0 && options->key[0] != '\0' &&
        (!named || has_key ||
         (is_inside(name, scheduled_setting(link->task, "DIR")) && repository_exists(out)) ||
         (!options->writes && needs_key(out))))
        rv = folder_use_key(out, options->key);
    return rv;
}
