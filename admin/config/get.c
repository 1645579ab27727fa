/* admin/config/get.c -- parley config get. */
#include "admin/config/stored.h"
#include "chatd/db/cluster.h"

/* A proxy's URL may hold USER:PASSWORD. */
static const char *hide_login(struct task *task, const char *url)
{
    const char *at = strrchr(url, '@');
    size_t scheme = strspn(url, "htpsHTPS");
    int kept = strncmp(url + scheme, "://", 3) == 0 ? (int)scheme + 3 : 0;
    return at == NULL ? url : task_format(task, "%.*s***%s", kept, url, at).data;
}

/* Print a setting, and add its values to `settings`, without the contents of any file. */
static void show(const struct stored *stored, const struct shared_setting *row, json_t *settings)
{
    const json_t *values = stored_get(stored, row);
    const char *name = stored_name(stored->task, row);
    if (values != NULL) json_object_set_new(settings, name, json_array());
    for (size_t i = 0; i < json_array_size(values); i++) {
        const char *text = value_text(stored->task, json_array_get(values, i), "(stored file)");
        if (strcmp(row->name, "outbound-proxy") == 0) text = hide_login(stored->task, text);
        json_array_append_new(json_object_get(settings, name), json_string(text));
        output_text("%s = ", name);
        output_escaped(slice_str(text));
        output_text("\n");
    }
}

static int run(struct cli *cli)
{
    const struct shared_setting *rows[3] = {NULL};
    struct stored stored;
    int rv = cli->words[0] == NULL ? 0 : stored_lookup(slice_str(cli->words[0]), rows);
    if (rv == 0) rv = stored_open(&stored, cli);
    if (rv != 0) return rv;
    json_t *settings = db_json(stored.task, json_object());
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++)
        if (rows[0] == NULL || row == rows[0] || row == rows[1]) show(&stored, row, settings);
    json_t *result =
        json_pack("{s:I, s:O}", "version", stored_version(&stored), "settings", settings);
    if (rows[0] != NULL) {
        json_t *values = json_object_get(settings, stored_name(stored.task, rows[0]));
        json_object_set_new(result, "values", values == NULL ? json_array() : json_incref(values));
    }
    if (json_object_size(settings) == 0)
        output_note(
            "the cluster stores no %s, so the local files or the defaults in `chatd --help` and "
            "`logd --help` apply\n",
            rows[0] == NULL ? "settings" : rows[0]->name);
    output_json(result);
    return EXIT_FINE;
}

const struct command COMMAND_CONFIG_GET = {
    .name = "config get",
    .arguments = "[NAME]",
    .summary = "Show the settings that the cluster stores",
    .details = "The contents of stored files, such as passwords and keys, are never shown.",
    .example = "parley config get origin",
    .shared = CLI_NODES,
    .run = run,
};
