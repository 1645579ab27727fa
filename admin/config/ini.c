/* admin/config/ini.c -- see ini.h. */
#include "admin/config/ini.h"

#include <errno.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/output.h"
#include "admin/cli/replace_file.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"

static int expect_value(void *arg, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    (void)fault;
    return strcmp(setting->value, *(const char **)arg) == 0 ? 0 : -1;
}

/* The parser decides which form is right, so that a value can never add another setting. */
bool ini_put(struct buf *out, const char *name, const char *value)
{
    static const char *const QUOTES[] = {"", "\"", "'"};
    char why[SETTINGS_WHY_BYTES];
    size_t start = out->len;
    for (size_t i = 0; i < ARRAY_COUNT(QUOTES); i++) {
        buf_printf(out, "%s = %s%s%s\n", name, QUOTES[i], value, QUOTES[i]);
        if (settings_parse("", slice_from(buf_bytes(out), start), expect_value, &value, why) == 0)
            return true;
        out->len = start;
    }
    return false;
}

struct editor {
    const char *daemon;
    const json_t *names;
    struct slice rest; /* The text from line number `line` on. */
    unsigned line;
    bool removing; /* Whether the setting that starts there is removed. */
    struct buf *out;
};

static void copy_lines(struct editor *editor, unsigned end)
{
    for (; editor->line < end && editor->rest.len > 0; editor->line++) {
        char *line = mem_string(slice_split(&editor->rest, '\n'));
        char first = line[strspn(line, " \t")];
        bool is_header = first == '[' && strcasestr(line, editor->daemon) != NULL;
        if (!editor->removing || is_header || first == '\0' || first == '#' || first == ';')
            buf_printf(editor->out, "%s\n", line);
        free(line);
    }
}

static int next_setting(void *arg, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    struct editor *editor = arg;
    const struct shared_setting *row = shared_find(editor->daemon, slice_str(setting->name));
    (void)fault;
    copy_lines(editor, setting->line);
    editor->removing = row != NULL && json_object_get(editor->names, row->name) != NULL;
    return 0;
}

void ini_remove(struct slice text, const char *daemon, const json_t *names, struct buf *out)
{
    char why[SETTINGS_WHY_BYTES];
    struct editor editor = {daemon, names, text, .line = 1, .out = out};
    CHECK(settings_parse("", text, next_setting, &editor, why) == 0);
    copy_lines(&editor, UINT_MAX);
}

int ini_replace(const char *path, struct slice text)
{
    char target[PATH_MAX], draft[PATH_MAX + 16];
    struct stat old;
    if (realpath(path, target) != NULL) path = target; /* A symbolic link stays one. */
    snprintf(draft, sizeof(draft), "%s.parley-new", path);
    if (stat(path, &old) != 0) return cli_fail(EXIT_FAILED, "%s: %s", path, strerror(errno));
    int rv = replace_file(draft, text, old.st_mode & 0666, old.st_gid);
    if (rv == 0 && (lchown(draft, old.st_uid, old.st_gid) != 0 || rename(draft, path) != 0))
        return cli_fail(EXIT_FAILED, "cannot replace %s: %s", path, strerror(errno));
    return rv;
}
