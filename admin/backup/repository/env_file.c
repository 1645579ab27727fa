/* admin/backup/repository/env_file.c -- see env_file.h. */
#include "admin/backup/repository/env_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/cli/machine.h"
#include "admin/cluster/conditions.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"

#define FILE_NAME "backup.env"
#define PREFIX "PARLEY_BACKUP_"

/* systemd's commands never use the values of the first two, so those may have a comment. */
static const char *const NAMES[] = {
    "MONTHS", "QUICK",          "DIR",   "OPTIONS",           "SETTINGS",     "OBJECTS",
    "KEEP",   "VERIFY_OPTIONS", "EVERY", "REVOCATIONS_EVERY", "VERIFY_EVERY", "RATE"};
enum { COMMENTABLE_COUNT = 2 };

/* A quoted value may span lines. */
static void join_quoted_lines(char *at)
{
    for (; *at != '\0'; at += strcspn(at, "\n")) {
        at += strspn(at, " \t\r\n");
        at += strcspn(at, "=#;\n");
        if (*at != '=' || (at[1] != '"' && at[1] != '\'')) continue;
        const char *end = strchr(at + 2, at[1]);
        if (end == NULL || strchr(" \t\r\n", end[1]) == NULL) continue;
        for (; at < end; at++)
            if (*at == '\n') *at = ' ';
    }
}

/* Return the text with continued lines joined, or NULL after setting `why`. */
static char *read_text(struct task *task, char why[SETTINGS_WHY_BYTES])
{
    char path[CLI_PATH_BYTES];
    struct buf *file = task_secret_buf(task);
    if (settings_text(machine_path(FILE_NAME, path), file, why) != 0) return NULL;
    char *text = (char *)file->data;
    for (char *at = text; (at = strstr(at, "\\\n")) != NULL;)
        memmove(at, at + 2, strlen(at + 2) + 1);
    join_quoted_lines(text);
    return text;
}

static const char *name_of(struct task *task, const char *line)
{
    line += strspn(line, " \t");
    return task_format(task, "%.*s", (int)strcspn(line, " \t="), line).data;
}

static const char *unquote(struct task *task, const char *raw)
{
    char *value = options_variable_value(raw);
    task_defer(task, free, value);
    return value;
}

/* Cut off a comment. Returns what is wrong with the value, or NULL. */
static const char *clean_value(char *value, bool may_have_comment)
{
    char *at = value + strspn(value, " \t");
    if (*at == '"' || *at == '\'') at = strchr(at + 1, *at);
    if (at == NULL) return "the closing quote is missing";
    for (; *at != '\0'; at++) {
        if ((*at != '#' && *at != ';') || (at[-1] != ' ' && at[-1] != '\t')) continue;
        *at = '\0';
        return may_have_comment ? NULL : "move the comment to a line of its own";
    }
    return NULL;
}

static const char *check_value(const char *name, const char *value)
{
    static const char *const SWITCHES[] = {"1", "y", "yes", "on",  "true",
                                           "0", "n", "no",  "off", "false"};
    const char *why;
    if (value[0] == '\0') return NULL;
    if (strstr(name, "EVERY") != NULL &&
        option_number(value, 1, JOB_EVERY_S_MAX, &(uint64_t){0}, &why) != 0)
        return "expected a number of seconds, up to a year";
    if (strcmp(name, "RATE") == 0 &&
        option_number(value, 1, BACKUP_RATE_MIB_MAX, &(uint64_t){0}, &why) != 0)
        return "expected a number of MiB per second";
    for (size_t i = 0; i < ARRAY_COUNT(SWITCHES); i++)
        if (slice_is_nocase(slice_str(value), SWITCHES[i])) return NULL;
    return strcmp(name, "QUICK") == 0 ? "expected yes or no" : NULL;
}

/* Returns what is wrong with the line, or NULL. */
static const char *read_line(struct task *task, char *line, struct backup_env *env)
{
    const char *name = name_of(task, line);
    char *equals = line + strlen(name) + strspn(line + strlen(name), " \t");
    size_t known = 0;
    if (strcmp(name, "export") == 0) return "remove `export`, because systemd ignores such lines";
    if (*equals != '=') return "expected NAME=VALUE";
    if (!slice_starts_nocase(slice_str(name), "PARLEY_BACKUP")) return NULL;
    while (known < ARRAY_COUNT(NAMES) &&
           !slice_is(task_format(task, PREFIX "%s", NAMES[known]), name))
        known++;
    if (known == ARRAY_COUNT(NAMES)) return "there is no such variable";
    const char *fault = clean_value(equals + 1, known < COMMENTABLE_COUNT);
    if (strcmp(NAMES[known], "DIR") == 0) env->invalid_dir = fault != NULL;
    const char *value = unquote(task, equals + 1);
    json_object_set_new(env->values, NAMES[known], json_string_nocheck(value));
    return fault != NULL ? fault : check_value(NAMES[known], value);
}

struct backup_env backup_env_read(struct task *task)
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES];
    struct backup_env env = {.values = db_json(task, json_object())};
    char *rest = read_text(task, why);
    for (unsigned number = 1; rest != NULL; number++) {
        char *line = strsep(&rest, "\n");
        line += strspn(line, " \t\r");
        const char *fault = strchr("#;", line[0]) != NULL ? NULL : read_line(task, line, &env);
        if (fault != NULL && env.fault == NULL)
            env.fault =
                task_format(task, "%s:%u: %s", machine_path(FILE_NAME, path), number, fault).data;
    }
    return env;
}

int backup_env_write_private(struct task *task, const char *name, struct slice text)
{
    char dir[CLI_PATH_BYTES], path[CLI_PATH_BYTES], draft[CLI_PATH_BYTES + 8];
    snprintf(draft, sizeof(draft), "%s.XXXXXX", machine_path(name, path));
    int fd = mkostemp(draft, O_CLOEXEC);
    if (fd < 0) return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
    bool written = write(fd, text.data, text.len) == (ssize_t)text.len && fsync(fd) == 0;
    close(fd);
    int err = written ? env_replace(task->env, machine_path("", dir), draft, path) : ERR_IO;
    if (err == 0) return 0;
    (void)unlink(draft);
    return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, err_text(err));
}

int backup_env_change(struct task *task, json_t *changes)
{
    char why[SETTINGS_WHY_BYTES], *rest = read_text(task, why);
    struct buf *text = task_secret_buf(task);
    const char *name;
    json_t *value;
    if (json_object_size(changes) == 0) return 0;
    if (rest == NULL && machine_has(FILE_NAME)) return cli_fail(EXIT_FAILED, "%s", why);
    while (rest != NULL && rest[0] != '\0') {
        const char *line = strsep(&rest, "\n");
        name = name_of(task, line);
        if (!starts_with(name, PREFIX) || json_object_get(changes, name + strlen(PREFIX)) == NULL)
            buf_printf(text, "%s\n", line);
    }
    json_object_foreach(changes, name, value)
    {
        buf_printf(text, PREFIX "%s=%s\n", name, json_string_value(value));
    }
    return backup_env_write_private(task, FILE_NAME, buf_bytes(text));
}
