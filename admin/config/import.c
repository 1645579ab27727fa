/* admin/config/import.c -- parley config import: move this machine's settings into the cluster.
 *
 * It stores the settings, then writes shared.ini, and only then removes them from the local files.
 * Local settings win, so the daemons have the same configuration after each of these steps. */
#include "admin/config/apply.h"
#include "admin/config/ini.h"
#include "chatd/db/cluster.h"

struct import_options {
    bool store_nothing;
};

static const struct command_option OPTIONS[] = {
    {"store-nothing", NULL, "Only remove the local settings that equal the stored ones",
     OPTION_FLAG(import_options, store_nothing)},
    {0},
};

struct plan {
    json_t
        *moved[LOCAL_DAEMONS_MAX]; /* For each daemon, the values that leave its file, by name. */
    json_t *names;                 /* The stored_name of each of those. */
    json_t *kept;                  /* Maps the other settings to the reason why they stay. */
    json_t *sources;               /* As in apply_imported. */
};

static const struct shared_setting *root_of(const struct shared_setting *row)
{
    const struct shared_setting *parent = shared_parent(row);
    return parent == NULL ? row : root_of(parent);
}

/* Return why the daemon would behave differently with the stored setting, or NULL. */
static const char *conflict(const struct stored *stored, const struct local_daemon *daemon,
                            const struct shared_setting *row, const json_t *values)
{
    const struct import_options *options = stored->cli->options;
    const json_t *old = stored_get(stored, row);
    if (json_object_get(daemon->arguments, row->name) != NULL)
        return "is also set by a flag or variable";
    if (values == NULL && json_object_get(daemon->settings, row->name) != NULL)
        return row->parent == NULL ? "cannot be stored" : NULL;
    if (options->store_nothing && values != NULL && old == NULL) return "is not stored";
    bool differs =
        old != NULL && shared_is_overridden(row, daemon->settings) && !json_equal(old, values);
    return differs ? "differs from the stored value" : NULL;
}

/* If a server or one of its credentials must stay, all settings for that server stay. */
static const char *reason_to_keep(const struct stored *stored, const struct local_daemon *daemon,
                                  const struct shared_setting *setting, const json_t *captured)
{
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        bool decides =
            row == setting || row->parent == NULL || (row->flags & SHARED_CREDENTIAL) != 0;
        if (!decides || root_of(row) != root_of(setting)) continue;
        const char *why = conflict(stored, daemon, row, json_object_get(captured, row->name));
        if (why != NULL)
            return task_format(stored->task, "%s %s", row == setting ? "it" : row->name, why).data;
    }
    return NULL;
}

/* Return the values that can move, and add the others to `kept`. */
static json_t *choose(const struct stored *stored, const struct local_daemon *daemon, json_t *kept)
{
    struct task *task = stored->task;
    json_t *captured = db_json(task, json_object()), *moved = db_json(task, json_object()), *texts,
           *values;
    const char *name, *why;
    json_object_foreach(daemon->settings, name, texts)
    {
        const struct shared_setting *row = shared_find(daemon->program, slice_str(name));
        values = values_capture(&stored->local, row, texts, VALUE_BY_DAEMON, &why);
        if (values != NULL)
            json_object_set(captured, name, values);
        else
            json_object_set_new(kept, stored_name(task, row), json_string(why));
    }
    json_object_foreach(captured, name, values)
    {
        const struct shared_setting *row = shared_find(daemon->program, slice_str(name));
        why = reason_to_keep(stored, daemon, row, captured);
        if (why == NULL)
            json_object_set(moved, name, values);
        else
            json_object_set_new(kept, stored_name(task, row), json_string(why));
    }
    return moved;
}

static int edit(struct stored *stored, void *arg)
{
    struct task *task = stored->task;
    struct plan *plan = arg;
    *plan = (struct plan){.names = db_json(task, json_array()),
                          .kept = db_json(task, json_object()),
                          .sources = db_json(task, json_object())};
    for (size_t i = 0; i < stored->local.daemons_count; i++) {
        const struct local_daemon *daemon = &stored->local.daemons[i];
        const char *name;
        json_t *values;
        plan->moved[i] = choose(stored, daemon, plan->kept);
        json_object_foreach(plan->moved[i], name, values)
        {
            const struct shared_setting *row = shared_find(daemon->program, slice_str(name));
            stored_set(stored, row, values);
            json_array_append_new(plan->names, json_string(stored_name(task, row)));
            if (json_is_object(json_array_get(values, 0)))
                json_object_set(plan->sources, stored_name(task, row),
                                json_object_get(daemon->settings, name));
        }
    }
    return 0;
}

/* `before` has the files as the plan saw them. */
static int remove_moved(const struct local *before, const struct plan *plan)
{
    struct local now;
    local_open(&now, before->task, before->dir);
    for (size_t i = 0; i < before->daemons_count; i++) {
        const struct local_daemon *daemon = &before->daemons[i];
        struct buf *text = task_buf(before->task);
        if (json_object_size(plan->moved[i]) == 0) continue;
        if (i >= now.daemons_count || !slice_equal(now.daemons[i].text, daemon->text))
            return cli_fail(EXIT_FAILED, "%s changed during the import; run the command again",
                            daemon->path);
        ini_remove(daemon->text, daemon->program, plan->moved[i], text);
        int rv = ini_replace(daemon->path, buf_bytes(text));
        if (rv != 0) return rv;
    }
    return 0;
}

static void print_plan(const struct stored *stored, const struct plan *plan)
{
    const char *name;
    json_t *value;
    output_json(json_pack("{s:I, s:O, s:O}", "version", stored_version(stored), "moved",
                          plan->names, "kept", plan->kept));
    if (json_array_size(plan->names) == 0)
        output_text("no settings to move\n");
    else
        output_text("moved to the cluster: %s\n", stored_join(stored->task, plan->names));
    json_object_foreach(plan->sources, name, value)
    {
        output_text("%s now uses a copy of its file; change it with `parley config set`\n", name);
    }
    json_object_foreach(plan->kept, name, value)
    {
        output_text("%s stays local: %s\n", name, json_string_value(value));
    }
}

static int run(struct cli *cli)
{
    struct stored stored;
    struct plan plan = {0};
    int rv = cli_acts(cli);
    if (rv == 0) rv = stored_open(&stored, cli);
    if (rv != 0) return rv;
    const struct local before = stored.local;
    if (before.error != NULL) return cli_fail(EXIT_USAGE, "%s", before.error);
    if (before.daemons_count == 0)
        return cli_fail(EXIT_FAILED, "%s has neither logd.ini nor chatd.ini", before.dir);
    rv = stored_update(&stored, "config.import", edit, &plan);
    if (rv == 0) rv = apply_imported(&stored, plan.sources);
    if (rv == 0) rv = remove_moved(&before, &plan);
    if (rv == 0) print_plan(&stored, &plan);
    return rv;
}

const struct command COMMAND_CONFIG_IMPORT = {
    .name = "config import",
    .summary = "Move this machine's settings into the cluster",
    .details =
        "The settings in logd.ini and chatd.ini that all machines can share are stored, with the "
        "files that they name, and removed from those two files. A value that differs from the "
        "stored one stays as a local override. You can run the command again at any time.",
    .example = "parley config import",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(import_options, OPTIONS),
    .run = run,
};
