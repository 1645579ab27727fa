/* admin/config/merge.c -- see merge.h. */
#include "admin/config/merge.h"

#include <fnmatch.h>

#include "admin/cli/output.h"
#include "admin/config/ini.h"
#include "chatd/proto/charset.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"

/* The saved credentials and options of one server do not suit another. */
static bool has_other_server(const struct shared_setting *row, const json_t *saved,
                             const json_t *current)
{
    while ((row = shared_parent(row)) != NULL) {
        const json_t *server = json_object_get(current, row->name);
        if (server != NULL && !json_equal(server, json_object_get(saved, row->name))) return true;
    }
    return false;
}

/* Append the missing settings to `lines`, and their names to `names`. */
static void find_missing(const char *path, struct slice text, const char *daemon, struct buf *lines,
                         struct buf *names)
{
    char why[OPTIONS_WHY_BYTES];
    json_t *saved = json_object(), *current = json_object(), *values;
    const char *name;
    if (shared_parse("the backup's copy", text, daemon, saved, why) != 0 ||
        shared_read_effective(path, daemon, current, why) != 0) {
        fprintf(stderr, "parley: warning: cannot compare the settings of %s: %s\n", daemon, why);
        json_object_clear(saved);
    }
    json_object_foreach(saved, name, values)
    {
        if (json_object_get(current, name) != NULL ||
            has_other_server(shared_find(daemon, slice_str(name)), saved, current))
            continue;
        bool added = false;
        for (size_t i = 0; i < json_array_size(values); i++) {
            char *value = mem_string(slice_str(json_string_value(json_array_get(values, i))));
            for (char *at = value; (at = strchr(at, '\n')) != NULL;)
                *at = ' ';
            added |= ini_put(lines, name, value);
            free(value);
        }
        if (added) buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
    json_decref(saved);
    json_decref(current);
}

static int append(const char *path, const char *daemon, struct slice lines)
{
    char why[SETTINGS_WHY_BYTES];
    struct buf text = {0};
    int rv = settings_text(path, &text, why) == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", why);
    if (rv == 0) {
        bool has_section = strchr((const char *)text.data, '[') != NULL;
        text.len--;
        if (!has_section) buf_printf(&text, "\n[%s]", daemon);
        buf_str(&text, "\n# Restored from a backup.\n");
        buf_append(&text, lines);
        rv = ini_replace(path, buf_bytes(&text));
    }
    buf_free(&text);
    return rv;
}

int merge_saved_settings(const char *path, struct slice saved)
{
    const char *file = basename(path);
    bool is_shared = strcmp(file, SHARED_FILE) == 0, is_chatd = strcmp(file, "chatd.ini") == 0;
    const char *daemon = is_chatd ? "chatd" : "logd";
    struct buf utf8 = {0}, lines = {0}, names = {0};
    int rv = 0;
    /* Up to version 0.5, a settings file could be UTF-16, or have invalid bytes in its comments. */
    (void)charset_decode(saved, charset_declared(saved, slice_str(""), CHARSET_UTF8), &utf8);
    saved = buf_bytes(&utf8);
    if (is_shared || is_chatd) find_missing(path, saved, "chatd", &lines, &names);
    if (is_shared || fnmatch("logd*.ini", file, 0) == 0)
        find_missing(path, saved, "logd", &lines, &names);
    if (names.len > 0 && is_shared)
        fprintf(stderr,
                "parley: warning: these stored settings were NOT restored: %.*s; extract the "
                "backup's " SHARED_FILE
                " to an empty folder, and set them with `parley config set`\n",
                (int)names.len, (const char *)names.data);
    else if (names.len > 0 && (rv = append(path, daemon, buf_bytes(&lines))) == 0)
        output_text("restored to %s: %.*s; restart %s to use them\n", path, (int)names.len,
                    (const char *)names.data, daemon);
    buf_free(&utf8);
    buf_free(&lines);
    buf_free(&names);
    return rv;
}
