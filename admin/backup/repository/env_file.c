/* admin/backup/repository/env_file.c -- see env_file.h. The syntax is that of systemd's
 * EnvironmentFile, except that a comment may follow a value. */
#include "admin/backup/repository/env_file.h"

#include <fnmatch.h>
#include <stdlib.h>

#include "admin/backup/folder.h"
#include "admin/cli/machine.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"

#define PREFIX "PARLEY_BACKUP_"
#define VALID_NAMES                                                                           \
    PREFIX                                                                                    \
    "@(DIR|MONTHS|QUICK|SETTINGS|OBJECTS|KEEP|RATE|?(VERIFY_)OPTIONS|?(VERIFY_|REVOCATIONS_)" \
    "EVERY)"
#define SPACES " \t\r\n"

/* Cut the value off the text at *rest, and advance that to the next line. */
static char *take_value(char **rest)
{
    char *value = *rest + strspn(*rest, " \t");
    char *quote = *value == '"' || *value == '\'' ? strchr(value + 1, *value) : NULL;
    *rest = quote != NULL ? quote + 1 : value;
    char *end = strsep(rest, "\n");
    if (quote != NULL) {
        *quote = '\0';
        return value + 1;
    }
    while (*end != '\0' && !(strchr("#;", *end) != NULL && strchr(" \t", end[-1]) != NULL))
        end++;
    while (end > value && strchr(SPACES, end[-1]) != NULL)
        end--;
    *end = '\0';
    return value;
}

/* Return the variables by their names without PREFIX. Sets *invalid if a line looks like a mistake.
 */
static json_t *read_variables(struct task *task, bool *invalid)
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES];
    json_t *variables = db_json(task, json_object());
    struct buf *file = task_secret_buf(task);
    if (settings_text(machine_path("backup.env", path), file, why) != 0) return variables;
    char *rest = (char *)file->data;
    for (char *at = rest; (at = strstr(at, "\\\n")) != NULL;)
        memmove(at, at + 2, strlen(at + 2) + 1);
    while (rest != NULL) {
        char *name = rest + strspn(rest, SPACES), *equals = name + strcspn(name, "=\n");
        rest = *equals == '=' && starts_with(name, PREFIX) ? equals + 1 : NULL;
        if (rest == NULL) {
            *invalid |=
                strchr("#;", *name) == NULL && (*equals != '=' || starts_with(name, "export"));
            rest = strchr(name, '\n');
            continue;
        }
        name[strcspn(name, " \t=")] = '\0';
        *invalid |= fnmatch(VALID_NAMES, name, FNM_EXTMATCH) != 0;
        json_object_set_new_nocheck(variables, name + strlen(PREFIX),
                                    json_string_nocheck(take_value(&rest)));
    }
    return variables;
}

static void add_folder_options(struct task *task, const char *options, json_t *out)
{
    char *words = mem_string(slice_str(options)), *rest;
    task_defer(task, free, words);
    for (char *flag = strtok_r(words, SPACES, &rest); flag != NULL;
         flag = strtok_r(NULL, SPACES, &rest)) {
        void *field;
        const struct command_option *option =
            starts_with(flag, "--")
                ? command_options_find(FOLDER_OPTIONS, &(struct folder_options){0}, flag, &field)
                : NULL;
        if (option == NULL) continue;
        const char *equals = strchr(flag, '=');
        const char *value = equals != NULL ? equals + 1 : strtok_r(NULL, SPACES, &rest);
        json_object_set_new(out, option->name, json_string_nocheck(value));
    }
}

static void add_number(const json_t *variables, const char *variable, json_t *out, const char *name)
{
    uint64_t number;
    if (slice_number(json_member_slice(variables, variable), &number) && number > 0)
        json_object_set_new(out, name, json_of_uint(number));
}

json_t *backup_env_convert(struct task *task)
{
    bool invalid = false;
    const json_t *variables = read_variables(task, &invalid);
    struct slice folder = json_member_slice(variables, "DIR");
    struct slice keep = json_member_slice(variables, "KEEP");
    struct slice months = json_member_slice(variables, "MONTHS");
    if (folder.len == 0) return NULL;
    /* Version 0.5 deleted nothing while a line was invalid. */
    if (invalid || (keep.len > 0 && strstr(keep.data, "--") == NULL)) keep = slice_str("invalid");
    if (keep.len == 0 && months.len > 0 && slice_starts(folder, "/"))
        keep = task_format(task, "months=%s", (const char *)months.data);
    json_t *every = json_object();
    json_t *out =
        db_json(task, json_pack("{s:O, s:o, s:o}", "folder", json_object_get(variables, "DIR"),
                                "keep", json_of_text(keep), "every", every));
    add_folder_options(task, task_copy(task, json_member_slice(variables, "OPTIONS")).data, out);
    add_number(variables, "RATE", out, "rate");
    add_number(variables, "EVERY", every, "backup");
    add_number(variables, "REVOCATIONS_EVERY", every, "revocations");
    add_number(variables, "VERIFY_EVERY", every, "verify");
    return out;
}
