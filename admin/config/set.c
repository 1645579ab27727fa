/* admin/config/set.c -- parley config set and parley config unset. */
#include <stdlib.h>
#include <strings.h>

#include "admin/cli/machine.h"
#include "admin/config/stored.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"

struct set_options {
    const char *unset;
    bool force;
};

static const struct command_option OPTIONS[] = {
    {"unset", "NAME,...", "Remove these settings in the same change",
     OPTION_NONEMPTY(set_options, unset)},
    {"force", NULL,
     "Stop using a bucket or OpenSearch index that may still hold data, or the server's own origin",
     OPTION_FLAG(set_options, force)},
    {0},
};

/* ---- the command line ---- */

/* `changes` maps each stored_name to an array of values, or to null to remove the setting. */
static int add_change(struct task *task, json_t *changes, struct slice name, const char *value)
{
    const struct shared_setting *rows[3];
    int rv = stored_lookup(name, rows);
    for (size_t i = 0; rv == 0 && rows[i] != NULL; i++) {
        const char *key = stored_name(task, rows[i]);
        const json_t *earlier = json_object_get(changes, key);
        if (earlier == NULL)
            json_object_set_new(changes, key, value == NULL ? json_null() : json_array());
        else if (json_is_null(earlier) != (value == NULL))
            return cli_fail(EXIT_USAGE, "%s cannot be both set and removed", key);
        else if (value != NULL && (rows[i]->flags & SHARED_LIST) == 0)
            return cli_fail(EXIT_USAGE,
                            "%s takes one value: put it in quotes if it has spaces, or write "
                            "NAME=VALUE for each of several settings",
                            rows[i]->name);
        if (value != NULL)
            json_array_append_new(json_object_get(changes, key), json_string_nocheck(value));
    }
    return rv;
}

static int add_removals(struct task *task, json_t *changes, const char *names)
{
    int rv = 0;
    for (struct slice rest = slice_str(names); rv == 0 && rest.len > 0;)
        rv = add_change(task, changes, slice_split(&rest, ','), NULL);
    return rv;
}

static int parse_set(const struct cli *cli, json_t *changes)
{
    struct task *task = cli->link->task;
    const char *const *words = cli->words;
    bool pairs = strchr(words[0], '=') != NULL;
    size_t first = pairs ? 0 : words[1] != NULL && strcmp(words[1], "=") == 0 ? 2 : 1;
    if (words[first] == NULL)
        return cli_fail(EXIT_USAGE, "config set needs a value after the name");
    int rv = add_removals(task, changes, ((const struct set_options *)cli->options)->unset);
    for (size_t i = first; rv == 0 && i < COMMAND_WORDS_MAX && words[i] != NULL; i++) {
        const char *equals = strchr(words[i], '=');
        if (!pairs)
            rv = add_change(task, changes, slice_str(words[0]), words[i]);
        else if (equals != NULL)
            rv = add_change(task, changes, (struct slice){words[i], strcspn(words[i], " =")},
                            equals + 1 + strspn(equals + 1, " "));
        else
            rv = cli_fail(EXIT_USAGE,
                          "argument %zu is not NAME=VALUE, as the first one is; put a value with "
                          "spaces in quotes",
                          i + 1);
    }
    return rv;
}

static int parse_unset(const struct cli *cli, json_t *changes)
{
    int rv = 0;
    for (size_t i = 0; rv == 0 && i < COMMAND_WORDS_MAX && cli->words[i] != NULL; i++)
        rv = add_removals(cli->link->task, changes, cli->words[i]);
    return rv;
}

/* A pipe can be read only once, so a setting of both daemons shares its result. */
static int read_files(const struct stored *stored, json_t *changes)
{
    json_t *seen = db_json(stored->task, json_object());
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const char *name = stored_name(stored->task, row), *why = NULL;
        const json_t *texts = json_object_get(changes, name);
        if (!json_is_array(texts)) continue;
        const char *key =
            task_format(stored->task, "%s=%s", row->name, stored_join(stored->task, texts)).data;
        json_t *values = json_object_get(seen, key);
        if (values == NULL)
            values = values_capture(&stored->local, row, texts, VALUE_BY_OPERATOR, &why);
        if (values == NULL)
            return cli_fail(EXIT_USAGE, "nothing was changed: %s: %s", row->name, why);
        json_object_set_nocheck(seen, key, values);
        json_object_set(changes, name, values);
    }
    return 0;
}

/* ---- the change ---- */

/* A list of servers that keeps one of them still names the same place. */
static bool abandons_data(const struct stored *stored, const struct shared_setting *row,
                          const json_t *values)
{
    const json_t *old = stored_get(stored, row);
    if ((row->flags & SHARED_HOLDS_DATA) == 0) return false;
    if (old == NULL)
        return json_is_array(values) && row->parent != NULL &&
               stored_get(stored, shared_parent(row)) != NULL;
    for (size_t i = 0; i < json_array_size(old); i++)
        for (size_t k = 0; k < json_array_size(values); k++)
            if (json_equal(json_array_get(old, i), json_array_get(values, k))) return false;
    return true;
}

/* Whether the change drops the name that parley-server has set up. */
static bool locks_users_out(const struct stored *stored, const struct shared_setting *row,
                            const json_t *values)
{
    char origin[CLI_PATH_BYTES];
    if (strcmp(row->name, "origin") != 0 || json_is_null(values) || !machine_origin(origin))
        return false;
    char *all = mem_string(slice_str(stored_join(stored->task, values))), *rest;
    bool found = false;
    for (char *one = strtok_r(all, ", \t", &rest); one != NULL; one = strtok_r(NULL, ", \t", &rest))
        found |= strncasecmp(one, origin, strlen(origin)) == 0 &&
                 strchr("/:", one[strlen(origin)]) != NULL;
    free(all);
    return !found;
}

static int edit(struct stored *stored, void *changes)
{
    const struct set_options *options = stored->cli->options;
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const json_t *values = json_object_get(changes, stored_name(stored->task, row));
        if (values != NULL && !options->force && abandons_data(stored, row, values))
            return cli_fail(
                EXIT_USAGE,
                "nothing was changed: Parley could no longer read or erase the data under the "
                "current `%s`; move or delete that data first, and then add --force",
                row->name);
        if (values != NULL && !options->force && locks_users_out(stored, row, values))
            return cli_fail(EXIT_USAGE,
                            "nothing was changed: without this server's own name in `origin`, no "
                            "browser could log in. "
                            "List all origins, or change the name with `parley-server setup HOST`");
    }
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        json_t *values = json_object_get(changes, stored_name(stored->task, row));
        if (values != NULL) stored_set(stored, row, json_is_null(values) ? NULL : values);
    }
    return 0;
}

static void print_notes(const struct stored *stored, const struct shared_setting *row, bool changed)
{
    if (changed && (row->flags & (SHARED_RESTART | SHARED_S3_LOGIN)) == SHARED_RESTART)
        output_text("%s takes effect when you restart %s\n", row->name, shared_daemon(row));
    for (size_t i = 0; i < stored->local.daemons_count; i++) {
        const struct local_daemon *daemon = &stored->local.daemons[i];
        if (strcmp(daemon->program, shared_daemon(row)) == 0 &&
            shared_is_overridden(row, daemon->settings))
            output_text("%s overrides %s on this machine\n", daemon->path, row->name);
    }
}

static int change(struct cli *cli, const char *action,
                  int (*parse)(const struct cli *cli, json_t *changes))
{
    struct stored stored;
    int rv = cli_acts(cli);
    if (rv == 0) rv = stored_open(&stored, cli);
    if (rv != 0) return rv;
    json_t *changes = db_json(stored.task, json_object());
    uint64_t serial = stored.document.serial;
    rv = parse(cli, changes);
    if (rv == 0) rv = read_files(&stored, changes);
    if (rv == 0) rv = stored_update(&stored, action, edit, changes);
    if (rv != 0) return rv;
    bool changed = stored.document.serial != serial;
    output_json(json_pack("{s:b, s:I}", "changed", changed, "version", stored_version(&stored)));
    if (changed)
        output_text("stored version %lld; `parley config status` shows which machines have it\n",
                    stored_version(&stored));
    else
        output_text("nothing to change\n");
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++)
        if (json_object_get(changes, stored_name(stored.task, row)) != NULL)
            print_notes(&stored, row, changed);
    return EXIT_FINE;
}

static int run_set(struct cli *cli)
{
    return change(cli, "config.set", parse_set);
}

static int run_unset(struct cli *cli)
{
    return change(cli, "config.unset", parse_unset);
}

const struct command COMMAND_CONFIG_SET = {
    .name = "config set",
    .arguments = "NAME [VALUE ...]",
    .summary = "Change a setting on all machines",
    .details =
        "A repeatable setting takes several values, which replace the stored ones. To change "
        "several "
        "settings at once, write each as NAME=VALUE. If a value names a file, its contents are "
        "stored. "
        "A setting of both daemons is changed for both, unless you write logd.NAME or chatd.NAME. "
        "Nothing is stored unless the daemons accept the result.",
    .example =
        "parley config set limit-members 5000\n"
        "parley config set mail=smtps://mail.example.org:465 mail-from=chat@example.org "
        "mail-login=login.txt",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(set_options, OPTIONS),
    .run = run_set,
};

const struct command COMMAND_CONFIG_UNSET = {
    .name = "config unset",
    .arguments = "NAME ...",
    .summary = "Remove stored settings, so that their defaults apply",
    .example = "parley config unset limit-members",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(set_options, OPTIONS + 1),
    .run = run_unset,
};
