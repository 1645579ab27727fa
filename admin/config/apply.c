/* admin/config/apply.c -- implements apply.h, and `parley config apply`.
 *
 * The file shared.state holds what one run must tell the next, as JSON:
 *   version, serial  identify the settings that this machine has accepted.
 *   reload           is true from before the files change until a caller has been told to reload.
 *   daemons          has each daemon's `run`, and the settings that it `started` with.
 *   sources          has the local `values` and the `digest` of each setting with imported files.
 */
#include "admin/config/apply.h"

#include <unistd.h>

#include "admin/cli/replace_file.h"
#include "admin/config/files.h"
#include "chatd/db/cluster.h"

#define STATE "shared.state"

static json_t *state_load(const struct stored *stored)
{
    json_t *state =
        db_json(stored->task, json_pack("{s:i, s:i, s:b, s:{}, s:{}}", "version", 0, "serial", 0,
                                        "reload", false, "daemons", "sources"));
    json_object_update_new(state, json_load_file(local_path(&stored->local, STATE), 0, NULL));
    return state;
}

static int state_save(const struct stored *stored, const json_t *state)
{
    if (json_equal(state, state_load(stored))) return 0;
    size_t len = json_dumpb(state, NULL, 0, 0);
    char *text = task_alloc(stored->task, len + 1);
    struct slice content = {text, json_dumpb(state, text, len, 0)};
    return replace_file(local_path(&stored->local, STATE), content, 0600, (gid_t)-1);
}

/* ---- what the daemons use ---- */

static bool is_overridden(const struct local_daemon *daemon, const struct shared_setting *row)
{
    return strcmp(shared_daemon(row), daemon->program) == 0 &&
           (shared_is_overridden(row, daemon->settings) ||
            shared_is_overridden(row, daemon->arguments));
}

/* Return the settings in the daemon's files that it reads only when it starts. */
static json_t *startup_settings(const struct stored *stored, const struct local_daemon *daemon)
{
    char why[OPTIONS_WHY_BYTES];
    json_t *shared = db_json(stored->task, json_object()),
           *out = db_json(stored->task, json_object());
    if (shared_read_stored(daemon->path, daemon->program, shared, why) != 0) return out;
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const json_t *values =
            json_object_get(is_overridden(daemon, row) ? daemon->settings : shared, row->name);
        if (values == NULL || strcmp(shared_daemon(row), daemon->program) != 0) continue;
        if ((row->flags & SHARED_RESTART) != 0)
            json_object_set_new(out, row->name,
                                json_of_text(slice_str(stored_join(stored->task, values))));
        if ((row->flags & SHARED_RESTART_TO_TOGGLE) != 0)
            json_object_set_new(out, row->name, json_true());
    }
    return out;
}

/* A process that is new since the last run has read the files that are in place now. */
static void note_starts(const struct stored *stored, json_t *state)
{
    json_t *daemons = json_object_get(state, "daemons");
    for (size_t i = 0; i < stored->local.daemons_count && stored->local.error == NULL; i++) {
        const struct local_daemon *daemon = &stored->local.daemons[i];
        const char *run =
            json_string_value(json_object_get(json_object_get(daemons, daemon->name), "run"));
        if (daemon->run == NULL)
            json_object_del(daemons, daemon->name);
        else if (run == NULL || strcmp(run, daemon->run) != 0)
            json_object_set_new(daemons, daemon->name,
                                json_pack("{s:s, s:O}", "run", daemon->run, "started",
                                          startup_settings(stored, daemon)));
    }
}

static json_t *pending_restarts(const struct stored *stored, const json_t *state)
{
    json_t *restarts = json_object();
    for (size_t i = 0; i < stored->local.daemons_count && stored->local.error == NULL; i++) {
        const struct local_daemon *daemon = &stored->local.daemons[i];
        const json_t *started = json_object_get(
            json_object_get(json_object_get(state, "daemons"), daemon->name), "started");
        json_t *now = startup_settings(stored, daemon),
               *names = db_json(stored->task, json_array());
        for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
            const json_t *old = json_object_get(started, row->name),
                         *new = json_object_get(now, row->name);
            if (strcmp(shared_daemon(row), daemon->program) == 0 && old != new &&
                !json_equal(old, new))
                json_array_append_new(names, json_string(row->name));
        }
        if (started != NULL && json_array_size(names) > 0)
            json_object_set(restarts, daemon->name, names);
    }
    return restarts;
}

static json_t *overrides(const struct stored *stored)
{
    json_t *names = json_array();
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        bool found = false;
        for (size_t i = 0; i < stored->local.daemons_count; i++) {
            const struct local_daemon *daemon = &stored->local.daemons[i];
            found |= is_overridden(daemon, row) &&
                     (stored_get(stored, row) != NULL ||
                      json_object_get(daemon->settings, row->name) != NULL);
        }
        if (found) json_array_append_new(names, json_string(stored_name(stored->task, row)));
    }
    return names;
}

/* List the settings whose imported files have changed since, perhaps by a tool that rotates them.
 */
static json_t *stale_copies(const struct stored *stored, json_t *state)
{
    json_t *names = json_array(), *sources = json_object_get(state, "sources");
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const char *name = stored_name(stored->task, row), *digest, *why;
        json_t *texts;
        if (json_unpack(json_object_get(sources, name), "{s:o, s:s}", "values", &texts, "digest",
                        &digest) != 0)
            continue;
        const json_t *now = values_capture(&stored->local, row, texts, VALUE_BY_DAEMON, &why);
        if (strcmp(digest, stored_digest(stored, stored_get(stored, row))) != 0)
            json_object_del(sources, name);
        else if (now != NULL && !json_equal(now, stored_get(stored, row)))
            json_array_append_new(names, json_string(name));
    }
    return names;
}

/* ---- applying ---- */

static const char *replace_files(struct stored *stored, json_t *state)
{
    const char *why = files_check(stored, false);
    if (why != NULL) return why;
    local_open(&stored->local, stored->task,
               stored->local.dir); /* A daemon may have started since. */
    note_starts(stored, state);
    json_object_set_new(state, "reload", json_true());
    return state_save(stored, state) == 0 ? files_write(stored) : "cannot write " STATE;
}

/* Returns why this machine keeps its previous settings, or NULL. Old secrets are deleted one run
 * later, because the daemons may open them until they have reloaded. */
static const char *update(struct stored *stored, json_t *state)
{
    const char *why = stored->local.error;
    note_starts(stored, state);
    if (stored->document.serial == 0) {
        if (access(local_path(&stored->local, SHARED_FILE), F_OK) == 0)
            why =
                "the cluster has lost the settings in " SHARED_FILE "; run `parley config import`";
    } else if (!files_are_current(stored)) {
        why = replace_files(stored, state);
    } else if (!json_is_true(json_object_get(state, "reload"))) {
        files_prune(stored);
    }
    if (why == NULL)
        json_object_update_new(state, json_pack("{s:I, s:o}", "version", stored_version(stored),
                                                "serial", json_of_uint(stored->document.serial)));
    return why;
}

int apply_imported(struct stored *stored, const json_t *sources)
{
    json_t *state = state_load(stored);
    const char *why = update(stored, state);
    if (why != NULL) return cli_fail(EXIT_FAILED, "the local files were not changed: %s", why);
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const char *name = stored_name(stored->task, row);
        json_t *texts = json_object_get(sources, name);
        if (texts == NULL) continue;
        json_object_set_new(json_object_get(state, "sources"), name,
                            json_pack("{s:O, s:s}", "values", texts, "digest",
                                      stored_digest(stored, stored_get(stored, row))));
        json_object_set_new(state, "reload", json_true());
    }
    return state_save(stored, state);
}

/* ---- parley config apply ---- */

struct apply_options {
    uint64_t machine;
};

static const struct command_option OPTIONS[] = {
    {"machine", "N", "Report the result to `parley config status` as machine N",
     OPTION_NUMBER(apply_options, machine, 1, 255, "as the machine's number", 0)},
    {0},
};

static int report(struct stored *stored, uint64_t machine, json_t *state, json_t *rejected)
{
    const char *name = task_format(stored->task, "machine/%" PRIu64, machine).data;
    struct vault_document document;
    json_t *content = db_json(
        stored->task,
        json_pack("{s:O, s:O, s:O?, s:o, s:o, s:o}", "version", json_object_get(state, "version"),
                  "serial", json_object_get(state, "serial"), "rejected", rejected, "overrides",
                  overrides(stored), "restarts", pending_restarts(stored, state), "stale",
                  stale_copies(stored, state)));
    int rv = vault_read(&stored->vault, name, &document);
    /* A report that the key does not open must not keep the daemons from reloading. */
    if (rv == EXIT_FAILED && (rv = vault_discard(&stored->vault, name)) == 0)
        rv = vault_read(&stored->vault, name, &document);
    if (rv != 0 || json_equal(content, document.content)) return rv;
    document.content = content;
    return vault_write(&stored->vault, name, &document);
}

static int run(struct cli *cli)
{
    const struct apply_options *options = cli->options;
    struct stored stored;
    int rv = stored_open(&stored, cli);
    if (rv != 0) return rv;
    json_t *state = state_load(&stored);
    const char *why = update(&stored, state);
    json_t *rejected = why == NULL ? NULL : db_json(stored.task, json_of_text(slice_str(why)));
    /* If the report fails, the daemons must still reload. The next run reports again. */
    if (options->machine != 0) (void)report(&stored, options->machine, state, rejected);
    bool changed = why == NULL && json_is_true(json_object_get(state, "reload"));
    if (changed) json_object_set_new(state, "reload", json_false());
    if ((rv = state_save(&stored, state)) != 0) return rv;
    if (why != NULL && !output_is_json())
        return cli_fail(EXIT_FAILED, "this machine keeps its previous settings: %s", why);
    return output_result(json_pack("{s:b, s:O?}", "changed", changed, "rejected", rejected), "%s\n",
                         changed ? "the settings have changed: run `systemctl reload logd chatd`"
                                 : "this machine has the current settings");
}

const struct command COMMAND_CONFIG_APPLY = {
    .name = "config apply",
    .summary = "Write the stored settings to this machine",
    .details =
        "The agent of parley-server runs this command, and then reloads the daemons. Nothing is "
        "written unless the daemons accept the settings together with the local ones. With --json, "
        "a "
        "rejection is part of the result, and the exit code is 0.",
    .example = "parley config apply --machine 2",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(apply_options, OPTIONS),
    .run = run,
};
