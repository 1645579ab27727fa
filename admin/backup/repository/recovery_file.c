/* admin/backup/repository/recovery_file.c -- see recovery_file.h.
 *
 * The file has a member for each option of FOLDER_OPTIONS that is set. If the option names a file,
 * the member NAME-hex has that file's content, because a key can be any bytes. For a login, the
 * member NAME also has its path, because another program may renew it. Only a machine's own file
 * is trusted with such a path. */
#include "admin/backup/repository/recovery_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/machine.h"
#include "admin/cli/memory_file.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"
#include "raft/program/small_file.h"

enum { VERSION = 1, SECRET_BYTES_MAX = 16 * 1024 };

static bool names_file(const struct command_option *option)
{
    return strcmp(option->value, "FILE") == 0;
}

static const char *hex_name(struct task *task, const struct command_option *option)
{
    return task_format(task, "%s-hex", option->name).data;
}

static const char **field_of(struct folder_options *options, const struct command_option *option)
{
    return (const char **)((char *)options + option->offset);
}

/* ---- reading ---- */

/* Returns false unless the member is missing or valid. */
static bool read_secret(struct task *task, const json_t *file, const struct command_option *option,
                        struct slice *out)
{
    struct slice hex = json_member_slice(file, hex_name(task, option));
    uint8_t *secret = task_alloc(task, hex.len / 2 + 1);
    *out = (struct slice){secret, hex.len / 2};
    return hex.len == 0 || hex_decode(hex, secret, hex.len / 2);
}

json_t *recovery_file_read(struct task *task, const char *path)
{
    char why[SETTINGS_WHY_BYTES];
    struct buf *text = task_secret_buf(task);
    if (settings_text(path, text, why) != 0) return NULL;
    json_t *file = db_json(task, json_loads((const char *)text->data, 0, NULL));
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++)
        if (!read_secret(task, file, option, &(struct slice){0})) return NULL;
    bool valid = json_integer_value(json_object_get(file, RECOVERY_VERSION_KEY)) == VERSION &&
                 json_member_slice(file, "folder").len > 0;
    return valid ? file : NULL;
}

static const char *value_of(struct task *task, const json_t *file,
                            const struct command_option *option, bool is_own)
{
    const char *text = task_copy(task, json_member_slice(file, option->name)).data;
    struct slice secret;
    if (!names_file(option)) return text;
    CHECK(read_secret(task, file, option, &secret));
    if (is_own && text[0] != '\0' && (secret.len == 0 || access(text, R_OK) == 0)) return text;
    if (secret.len == 0) return "";
    /* A recovery file is a valid key file, and unlike a file in memory, a child can open it. */
    if (is_own && strcmp(option->name, "key") == 0)
        return machine_path(RECOVERY_FILE, task_alloc(task, CLI_PATH_BYTES));
    return memory_file(task, secret);
}

void recovery_file_own_options(struct task *task, const json_t *file,
                               struct folder_options *options)
{
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++)
        if ((*field_of(options, option))[0] == '\0')
            *field_of(options, option) = value_of(task, file, option, true);
}

static bool is_own_file(const struct stat *facts)
{
    char path[CLI_PATH_BYTES];
    struct stat own;
    return stat(machine_path(RECOVERY_FILE, path), &own) == 0 && own.st_dev == facts->st_dev &&
           own.st_ino == facts->st_ino;
}

int recovery_file_open(struct task *task, const char **name, struct folder_options *options)
{
    char why[SETTINGS_WHY_BYTES];
    struct stat facts;
    if (stat(*name, &facts) != 0 || !S_ISREG(facts.st_mode)) return 0;
    const json_t *file = recovery_file_read(task, *name);
    if (file == NULL && settings_text(*name, task_secret_buf(task), why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    if (file == NULL)
        return cli_fail(
            EXIT_USAGE,
            "%s is neither a folder nor a complete recovery file, which `parley backup "
            "init` writes. If it is a key, name the backup's folder too: FOLDER --key %s",
            *name, *name);
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++) {
        const char **field = field_of(options, option);
        /* The login may have been replaced since the file was written. */
        if (field != &options->s3_login || (*field)[0] == '\0' || options->has_second)
            *field = value_of(task, file, option, is_own_file(&facts));
    }
    *name = json_member_text(file, "folder");
    return 0;
}

/* ---- writing ---- */

int secret_file_write(struct task *task, const char *name, struct slice text)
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

static int add_secret(struct task *task, json_t *file, const struct command_option *option,
                      const char *path)
{
    char *bytes = task_alloc(task, SECRET_BYTES_MAX), absolute[CLI_PATH_BYTES];
    bool is_key = strcmp(option->name, "key") == 0;
    struct slice secret;
    if (!small_file_read(path, bytes, SECRET_BYTES_MAX, &secret) || secret.len == SECRET_BYTES_MAX)
        return cli_fail(
            EXIT_FAILED,
            "cannot copy %s to the recovery file: it is unreadable or larger than 16 KiB", path);
    if (is_key) secret.len = folder_unwrap_key(bytes, secret.len);
    struct slice hex = hex_encode(secret.data, secret.len, task_alloc(task, 2 * secret.len + 1));
    json_object_set_new(file, hex_name(task, option), json_of_text(hex));
    /* A path such as /dev/stdin, or that of a file in memory, ends with this process. */
    if (is_key || starts_with(path, "/proc/") || starts_with(path, "/dev/")) return 0;
    int rv = cli_absolute(path, absolute);
    if (rv == 0) json_object_set_new(file, option->name, json_of_text(slice_str(absolute)));
    return rv;
}

int recovery_file_write(struct task *task, const char *place, const struct folder_options *options,
                        json_t *schedule)
{
    struct folder_options copy = *options;
    json_t *file = db_json(
        task, json_pack("{s:i, s:o}", RECOVERY_VERSION_KEY, VERSION, "folder", json_string(place)));
    if (file == NULL) return cli_fail(EXIT_USAGE, "%s: the folder's name is not UTF-8", place);
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++) {
        const char *value = *field_of(&copy, option);
        if (value[0] == '\0') continue;
        int rv = names_file(option) ? add_secret(task, file, option, value) : 0;
        if (rv != 0) return rv;
        if (!names_file(option))
            json_object_set_new(file, option->name, json_of_text(slice_str(value)));
    }
    json_object_update(file, schedule);
    char *text = json_dumps(file, JSON_INDENT(2) | JSON_ENSURE_ASCII);
    CHECK(text != NULL);
    task_defer(task, free, text);
    return secret_file_write(task, RECOVERY_FILE, task_format(task, "%s\n", text));
}
