/* admin/config/files.c -- see files.h. */
#include "admin/config/files.h"

#include <dirent.h>
#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/replace_file.h"
#include "admin/config/ini.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"

#define SECRETS "shared"
#define DRAFT "shared.check"

enum { FILE_MODE = 0640, FOLDER_MODE = 0750 };

static const char *join(const struct stored *stored, const char *dir, const char *name)
{
    return task_format(stored->task, "%s/%s", dir, name).data;
}

/* ---- contents ---- */

static void add_file(json_t *files, const char *path, struct slice content)
{
    json_object_set_new_nocheck(files, path, json_stringn_nocheck(content.data, content.len));
}

static struct slice content_of(const json_t *file)
{
    return (struct slice){json_string_value(file), json_string_length(file)};
}

static bool render_setting(const struct stored *stored, const struct shared_setting *row,
                           const char *dir, struct buf *ini, json_t *files)
{
    const json_t *values = stored_get(stored, row);
    for (size_t i = 0; i < json_array_size(values); i++) {
        const json_t *value = json_array_get(values, i);
        const json_t *identity =
            (row->flags & SHARED_S3_LOGIN) != 0 ? stored_get(stored, shared_parent(row)) : value;
        const char *path = task_format(stored->task, "%s/" SECRETS "/%s-%.16s", dir, row->name,
                                       stored_digest(stored, identity))
                               .data;
        if (json_is_object(value)) add_file(files, path, value_file(stored->task, value));
        if (!ini_put(ini, row->name, value_text(stored->task, value, path))) return false;
    }
    return true;
}

/* Return an object that maps paths in `dir` to their contents, with shared.ini last. Returns NULL
 * if the document has a setting that this version does not know. */
static json_t *render(const struct stored *stored, const char *dir)
{
    static const char *const DAEMONS[] = {"logd", "chatd"};
    json_t *files = db_json(stored->task, json_object()), *values;
    struct buf *ini = task_buf(stored->task);
    const char *name;
    buf_str(ini, SHARED_HEADER);
    for (size_t i = 0; i < ARRAY_COUNT(DAEMONS); i++) {
        json_t *section = json_object_get(stored->document.content, DAEMONS[i]);
        buf_printf(ini, "\n[%s]\n", DAEMONS[i]);
        json_object_foreach(section, name, values)
        {
            const struct shared_setting *row = shared_find(DAEMONS[i], slice_str(name));
            if (row == NULL || !render_setting(stored, row, dir, ini, files)) return NULL;
        }
    }
    add_file(files, join(stored, dir, SHARED_FILE), buf_bytes(ini));
    return files;
}

/* ---- writing ---- */

static bool is_protected(const struct stored *stored, const char *path, mode_t mode)
{
    struct stat file;
    return lstat(path, &file) == 0 && (file.st_mode & ~(mode_t)S_ISGID) == mode &&
           file.st_uid == geteuid() && file.st_gid == stored->local.gid;
}

static bool is_current(const struct stored *stored, const char *path, struct slice content)
{
    struct slice found;
    return is_protected(stored, path, S_IFREG | FILE_MODE) &&
           local_read(&stored->local, path, content.len + 1, &found) && slice_equal(found, content);
}

bool files_are_current(const struct stored *stored)
{
    json_t *files = render(stored, stored->local.dir), *file;
    const char *path;
    json_object_foreach(files, path, file)
    {
        if (!is_current(stored, path, content_of(file))) return false;
    }
    return files != NULL &&
           is_protected(stored, local_path(&stored->local, SECRETS), S_IFDIR | FOLDER_MODE);
}

static const char *make_folder(const struct stored *stored, const char *path)
{
    struct stat folder;
    if ((mkdir(path, 0700) == 0 || errno == EEXIST) && lstat(path, &folder) == 0 &&
        S_ISDIR(folder.st_mode) && chown(path, geteuid(), stored->local.gid) == 0 &&
        chmod(path, FOLDER_MODE) == 0)
        return NULL;
    return task_format(stored->task, "cannot create the folder %s: %s", path, strerror(errno)).data;
}

static const char *write_to(const struct stored *stored, const char *dir)
{
    json_t *files = render(stored, dir), *file;
    if (files == NULL) return "the stored settings need a newer version of Parley on this machine";
    const char *path, *why = make_folder(stored, join(stored, dir, SECRETS));
    if (why != NULL) return why;
    json_object_foreach(files, path, file)
    {
        if (!is_current(stored, path, content_of(file)) &&
            replace_file(path, content_of(file), FILE_MODE, stored->local.gid) != 0)
            return task_format(stored->task, "%s", cli_last_failure()).data;
    }
    return NULL;
}

const char *files_write(const struct stored *stored)
{
    return write_to(stored, stored->local.dir);
}

/* The operator may have had a folder of the same name, so only NAME-DIGEST counts. */
static bool is_secret_name(const char *name)
{
    const char *dash = strrchr(name, '-');
    return dash != NULL && strspn(dash + 1, "0123456789abcdef") == 16;
}

void files_prune(const struct stored *stored)
{
    const json_t *files = render(stored, stored->local.dir);
    const char *dir = local_path(&stored->local, SECRETS);
    DIR *list = files == NULL ? NULL : opendir(dir);
    if (list == NULL) return;
    for (const struct dirent *entry; (entry = readdir(list)) != NULL;) {
        const char *path = join(stored, dir, entry->d_name);
        if (is_secret_name(entry->d_name) && json_object_get(files, path) == NULL)
            (void)unlink(path);
    }
    closedir(list);
    (void)cli_remove_tree(local_path(&stored->local, DRAFT)); /* An interrupted check leaves it. */
}

/* ---- checking ---- */

static const char *without(struct task *task, const char *text, const char *part)
{
    const char *at = text == NULL ? NULL : strstr(text, part);
    if (at == NULL) return text;
    return task_format(task, "%.*s%s", (int)(at - text), text, at + strlen(part)).data;
}

static const char *check_daemon(const struct stored *stored, const struct local_daemon *daemon)
{
    struct task *task = stored->task;
    const char *path =
        task_format(task, "%s/" DRAFT "/%s.ini", stored->local.dir, daemon->name).data;
    if (replace_file(path, daemon->text, FILE_MODE, stored->local.gid) != 0)
        return task_format(task, "%s", cli_last_failure()).data;
    const char *why = local_check(&stored->local, daemon, path);
    return without(task, without(task, why, "/" DRAFT), SHARED_FILE ": ");
}

/* Each machine may have S3 credentials of its own, so this pretends to have some. */
static const char *check_alone(const struct stored *stored, const char *program, const char *text)
{
    char id[] = "AWS_ACCESS_KEY_ID=x", secret[] = "AWS_SECRET_ACCESS_KEY=x";
    const struct local_daemon daemon = {program, program, .text = slice_str(text),
                                        .variables = {id, secret}};
    if (json_object_size(json_object_get(stored->document.content, program)) == 0) return NULL;
    return check_daemon(stored, &daemon);
}

const char *files_check(const struct stored *stored, bool for_all)
{
    const struct local *local = &stored->local;
    const char *draft = local_path(local, DRAFT), *ini = local_path(local, SHARED_FILE);
    struct slice header;
    if (local->error != NULL) return local->error;
    if (local_read(local, ini, strlen(SHARED_HEADER), &header) && header.len > 0 &&
        !slice_is(header, SHARED_HEADER))
        return task_format(stored->task, "%s was not written by `parley config`: rename it", ini)
            .data;
    const char *why = make_folder(stored, draft);
    if (why == NULL) why = write_to(stored, draft);
    if (why == NULL && for_all)
        why = check_alone(stored, "chatd", "[chatd]\nlisten = 127.0.0.1:1\nnodes = 127.0.0.1:2\n");
    if (why == NULL && for_all)
        why = check_alone(stored, "logd",
                          "[logd]\nnode = 1\ndir = /nonexistent/parley\nclient = 127.0.0.1:1\npeer "
                          "= 127.0.0.1:2\n");
    for (size_t i = 0; i < local->daemons_count && why == NULL; i++)
        why = check_daemon(stored, &local->daemons[i]);
    (void)cli_remove_tree(draft);
    return why;
}
