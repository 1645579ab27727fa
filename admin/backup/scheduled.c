/* admin/backup/scheduled.c -- see scheduled.h. */
#include "admin/backup/scheduled.h"

#include <limits.h>

#include "admin/backup/remote.h"
#include "admin/backup/series.h"
#include "admin/cli/machine.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"

/* As for systemd, a backslash continues a line, and the last assignment counts. */
const char *scheduled_setting(struct task *task, const char *name)
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES], *rest;
    struct buf *file = task_secret_buf(task);
    const char *variable = task_format(task, "PARLEY_BACKUP_%s", name).data, *found = "";
    if (settings_text(machine_path("backup.env", path), file, why) != 0) return "";
    char *text = (char *)file->data;
    for (char *at = text; (at = strstr(at, "\\\n")) != NULL;)
        memmove(at, at + 2, strlen(at + 2) + 1);
    for (char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        line += strspn(line, " \t");
        const char *equals = strchr(line, '=');
        if (equals != NULL && slice_is((struct slice){line, strcspn(line, " \t=")}, variable))
            found = equals + 1;
    }
    char *value = options_variable_value(found);
    task_defer(task, free, value);
    return value;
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
    if (!named) name = scheduled_setting(link->task, "DIR");
    if (name[0] == '\0')
        return cli_fail(
            EXIT_USAGE,
            named ? "the folder name is empty"
                  : "this command needs FOLDER, because no readable backup.env names one");
    *options = *given;
    scheduled_options(link->task, name, options);
    int rv = folder_locate(options, link, name, out);
    /* A named folder gets the scheduled key only for reads that would fail without it. */
    if (rv == 0 && options->key[0] != '\0' &&
        (!named || given->key[0] != '\0' || (!options->writes && needs_key(out))))
        rv = folder_use_key(out, options->key);
    return rv;
}
