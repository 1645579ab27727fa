/* admin/backup/repository/recovery_file.c -- see recovery_file.h.
 *
 * The file has a member for each option of FOLDER_OPTIONS that is set. If the option names a file,
 * the member has that file's content in hex, because a key can be any bytes. */
#include "admin/backup/repository/recovery_file.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "admin/backup/repository/env_file.h"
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

static const char *key_of(struct task *task, const struct command_option *option)
{
    return task_format(task, "%s%s", option->name, names_file(option) ? "-hex" : "").data;
}

int recovery_file_write(struct task *task, const char *place, const struct folder_options *options)
{
    json_t *file = db_json(task, json_pack("{s:i, s:o}", RECOVERY_VERSION_KEY, VERSION, "folder",
                                           json_of_text(slice_str(place))));
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++) {
        const char *path = *(const char *const *)((const char *)options + option->offset);
        struct slice value = slice_str(path);
        if (value.len == 0) continue;
        if (names_file(option)) {
            char *bytes = task_alloc(task, SECRET_BYTES_MAX);
            if (!small_file_read(path, bytes, SECRET_BYTES_MAX, &value) ||
                value.len == SECRET_BYTES_MAX)
                return cli_fail(
                    EXIT_FAILED,
                    "cannot copy %s to the recovery file: it is unreadable or larger than 16 KiB",
                    path);
            if (path == options->key) value.len = folder_unwrap_key(bytes, value.len);
            value = hex_encode(value.data, value.len, task_alloc(task, 2 * value.len + 1));
        }
        json_object_set_new(file, key_of(task, option), json_of_text(value));
    }
    char *text = json_dumps(file, JSON_INDENT(2));
    CHECK(text != NULL);
    task_defer(task, free, text);
    return backup_env_write_private(task, RECOVERY_FILE, task_format(task, "%s\n", text));
}

static bool is_valid(const json_t *file)
{
    return json_integer_value(json_object_get(file, RECOVERY_VERSION_KEY)) == VERSION &&
           json_member_slice(file, "folder").len > 0;
}

int recovery_file_open(struct task *task, const char **name, struct folder_options *options)
{
    char why[SETTINGS_WHY_BYTES];
    struct buf *text = task_secret_buf(task);
    struct stat facts;
    if (stat(*name, &facts) != 0 || !S_ISREG(facts.st_mode)) return 0;
    if (settings_text(*name, text, why) != 0) return cli_fail(EXIT_USAGE, "%s", why);
    const json_t *file = db_json(task, json_loads((const char *)text->data, 0, NULL));
    bool valid = is_valid(file);
    for (const struct command_option *option = FOLDER_OPTIONS; valid && option->name != NULL;
         option++) {
        const char **field = (const char **)((char *)options + option->offset);
        struct slice value = json_member_slice(file, key_of(task, option));
        /* The login may have been replaced since the file was written. */
        bool keeps_given =
            field == &options->s3_login && (*field)[0] != '\0' && !options->has_second;
        if (keeps_given) continue;
        *field = value.len == 0 ? "" : value.data;
        if (value.len == 0 || !names_file(option)) continue;
        uint8_t *secret = task_alloc(task, value.len / 2 + 1);
        valid = hex_decode(value, secret, value.len / 2);
        *field = memory_file(task, (struct slice){secret, value.len / 2});
    }
    if (!valid)
        return cli_fail(EXIT_USAGE,
                        "%s is neither a folder nor a complete recovery file, such as "
                        "/etc/parley/" RECOVERY_FILE,
                        *name);
    *name = json_member_text(file, "folder");
    return 0;
}
