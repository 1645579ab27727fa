/* admin/certs/key_file.c -- see key_file.h. */
#include "admin/certs/key_file.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/cli.h"
#include "log/base/bytes.h"
#include "raft/program/data_key_file.h"
#include "raft/program/small_file.h"

enum { FILE_BYTES_MAX = 16 * 1024, WHY_BYTES = 1024 };

struct edit {
    /* The file's real path. Resolving symbolic links keeps the final rename from replacing a
     * link. */
    char path[PATH_MAX];
    /* The descriptor of the file's directory. It is locked, so that concurrent edits cannot lose a
     * key. */
    int folder;
    struct stat status; /* The owner and the permissions that the file gets. */
    char memory[FILE_BYTES_MAX];
    struct slice old;
    struct buf text; /* The new content. */
};

static int failed(const char *verb, const char *path)
{
    return cli_fail(EXIT_FAILED, "cannot %s %s: %s", verb, path, strerror(errno));
}

/* Choose the permissions of a new key file. Normally only the owner can read the file. But if we
 * run as root and the directory belongs to the group `parley` (as /etc/parley does), give that
 * group read access for the daemons. */
static void choose_owner(struct edit *edit)
{
    struct stat folder;
    const struct group *daemons = getgrnam("parley");
    edit->status = (struct stat){.st_mode = 0600, .st_uid = (uid_t)-1, .st_gid = (gid_t)-1};
    if (geteuid() != 0 || daemons == NULL || fstat(edit->folder, &folder) != 0) return;
    if (folder.st_gid != daemons->gr_gid) return;
    edit->status.st_mode = 0640;
    edit->status.st_gid = daemons->gr_gid;
}

static int edit_begin(struct edit *edit, const char *path)
{
    char folder[PATH_MAX], why[WHY_BYTES];
    struct data_keys keys;
    if (realpath(path, edit->path) == NULL) snprintf(edit->path, PATH_MAX, "%s", path);
    snprintf(folder, sizeof(folder), "%s", edit->path);
    edit->folder = open(dirname(folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (edit->folder < 0 || flock(edit->folder, LOCK_EX) != 0) return failed("write", path);
    /* Use lstat to detect a dangling symlink, which is an error. Do not replace the link with a new
     * file, because its target may be on an unmounted disk. */
    if (lstat(edit->path, &edit->status) != 0) {
        if (errno != ENOENT) return failed("read", path);
        choose_owner(edit);
        return 0;
    }
    if (S_ISREG(edit->status.st_mode) && edit->status.st_size == 0) return 0;
    if (data_key_file_read(path, &keys, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    if (!small_file_secret(path, edit->memory, sizeof(edit->memory), &edit->old))
        return failed("read", path);
    return 0;
}

/* Copy the old lines to edit->text, except those with the key `id`. KEY_ID_PLAIN matches the line
 * `none`. */
static void copy_without(struct edit *edit, key_id_t id)
{
    for (struct slice rest = edit->old; rest.len > 0;) {
        char why[WHY_BYTES];
        struct data_keys one;
        struct slice line = slice_split(&rest, '\n');
        if (data_keys_parse(line, "", &one, why, sizeof(why)) == 0 && one.current == id) continue;
        buf_put(&edit->text, line.data, line.len);
        buf_u8(&edit->text, '\n');
    }
}

static int edit_commit(struct edit *edit)
{
    char path[PATH_MAX + 8], why[WHY_BYTES];
    struct data_keys keys;
    if (data_keys_parse(buf_bytes(&edit->text), edit->path, &keys, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    if (edit->text.len > FILE_BYTES_MAX)
        return cli_fail(EXIT_FAILED, "%s would exceed 16 KiB; remove some comments", edit->path);
    snprintf(path, sizeof(path), "%s.tmp", edit->path);
    (void)unlink(path);
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0) return failed("create", path);
    errno = ENOSPC; /* The error to report for a short write, which does not set errno. */
    bool done = write(fd, edit->text.data, edit->text.len) == (ssize_t)edit->text.len &&
                fchown(fd, edit->status.st_uid, edit->status.st_gid) == 0 &&
                fchmod(fd, edit->status.st_mode & 0777) == 0 && fsync(fd) == 0 &&
                rename(path, edit->path) == 0 && fsync(edit->folder) == 0;
    int rv = done ? 0 : failed("write", edit->path);
    close(fd);
    if (!done) (void)unlink(path);
    return rv;
}

static void edit_end(struct edit *edit)
{
    if (edit->folder >= 0) close(edit->folder);
    buf_free(&edit->text);
}

int key_file_add(const char *path, key_id_t *id)
{
    uint8_t random[DATA_KEY_BYTES];
    char hex[2 * DATA_KEY_BYTES + 1], why[WHY_BYTES];
    struct data_keys fresh;
    struct edit edit = {0};
    CHECK(getrandom(random, sizeof(random), 0) == (ssize_t)sizeof(random));
    struct slice secret = hex_encode(random, sizeof(random), hex);
    CHECK(data_keys_parse(secret, path, &fresh, why, sizeof(why)) == 0);
    int rv = edit_begin(&edit, path);
    if (rv == 0) {
        buf_printf(&edit.text, "%.*s # key %08x\n", (int)secret.len, hex, fresh.current);
        copy_without(&edit, KEY_ID_PLAIN);
        rv = edit_commit(&edit);
    }
    edit_end(&edit);
    if (rv == 0) *id = fresh.current;
    return rv;
}

int key_file_remove(const char *path, key_id_t id)
{
    struct edit edit = {0};
    int rv = edit_begin(&edit, path);
    if (rv == 0) {
        copy_without(&edit, id);
        rv = edit_commit(&edit);
    }
    edit_end(&edit);
    return rv;
}
