/* admin/data/outdir.c -- see outdir.h. */
#include "admin/data/outdir.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "chatd/accounts/text.h"
#include "chatd/files/file.h"
#include "chatd/proto/out.h"
#include "log/base/escape.h"

enum {
    NAME_BYTES_MAX = 200,
};

int outdir_begin(struct outdir *outdir, const char *path)
{
    struct stat about;
    int len = (int)strnlen(path, CLI_PATH_BYTES);
    *outdir = (struct outdir){.path = path, .fd = -1};
    while (len > 1 && path[len - 1] == '/')
        len--;
    if (len == 0 || snprintf(outdir->partial, sizeof(outdir->partial), "%.*s.partial-XXXXXX", len,
                             path) >= CLI_PATH_BYTES)
        return cli_fail(EXIT_USAGE, "the folder's path is empty or too long");
    if (lstat(path, &about) == 0)
        return cli_fail(EXIT_FAILED, "%s already exists; choose a new folder", path);
    if (mkdtemp(outdir->partial) != NULL)
        outdir->fd = open(outdir->partial, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return outdir->fd >= 0 ? 0 : cli_fail(EXIT_FAILED, "%s: %s", path, strerror(errno));
}

static void record_errno(struct outdir *outdir, bool done)
{
    if (!done && outdir->error == 0) outdir->error = errno;
}

/* Sync before renaming, because some file systems report a full disk only on sync. */
int outdir_end(struct outdir *outdir, bool keep)
{
    if (keep && outdir->error == 0) record_errno(outdir, syncfs(outdir->fd) == 0);
    if (keep && outdir->error == 0)
        record_errno(outdir, rename(outdir->partial, outdir->path) == 0);
    close(outdir->fd);
    if (!keep || outdir->error != 0) (void)cli_remove_tree(outdir->partial);
    if (outdir->error == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot write %s: %s", outdir->path, strerror(outdir->error));
}

FILE *outdir_create(struct outdir *outdir, const char *name)
{
    for (const char *slash = strchr(name, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        char *folder = mem_string((struct slice){name, (size_t)(slash - name)});
        record_errno(outdir, mkdirat(outdir->fd, folder, 0700) == 0 || errno == EEXIST);
        free(folder);
    }
    if (outdir->error != 0) return NULL;
    int fd = openat(outdir->fd, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "w");
    record_errno(outdir, file != NULL);
    return file;
}

bool outdir_has(const struct outdir *outdir, const char *name)
{
    return faccessat(outdir->fd, name, F_OK, 0) == 0;
}

void outdir_append(struct outdir *outdir, FILE *file, struct slice bytes)
{
    if (outdir->error == 0 && bytes.len > 0)
        record_errno(outdir, fwrite(bytes.data, bytes.len, 1, file) == 1);
}

void outdir_write(struct outdir *outdir, FILE *file, struct buf *text)
{
    outdir_append(outdir, file, buf_bytes(text));
    text->len = 0;
}

void outdir_write_json(struct outdir *outdir, FILE *file, struct buf *lines)
{
    struct buf escaped = {0};
    for (size_t from = 0, i = 0; i < lines->len; i++) {
        if (lines->data[i] != '\n') continue;
        escape_json((struct slice){lines->data + from, i - from}, &escaped);
        buf_u8(&escaped, '\n');
        from = i + 1;
    }
    lines->len = 0;
    outdir_write(outdir, file, &escaped);
    buf_free(&escaped);
}

void outdir_close(struct outdir *outdir, FILE *file)
{
    if (file != NULL) record_errno(outdir, fclose(file) == 0);
}

void outdir_save_json(struct outdir *outdir, const char *name, struct buf *lines)
{
    FILE *file = outdir_create(outdir, name);
    outdir_write_json(outdir, file, lines);
    outdir_close(outdir, file);
}

void outdir_name(struct slice called, struct buf *out)
{
    size_t from = out->len;
    struct buf shown = {0};
    text_replace_controls(called, &shown);
    file_name_fit(buf_bytes(&shown), NAME_BYTES_MAX, out);
    buf_free(&shown);
    if (out->len == from) buf_put(out, "file", 4);
    uint8_t *name = out->data + from;
    size_t len = out->len - from;
    for (size_t i = 0; i < len; i++)
        if (name[i] < ' ' || strchr("/\\:*?\"<>|", name[i]) != NULL ||
            ((i == 0 || i == len - 1) && (name[i] == '.' || name[i] == ' ')))
            name[i] = '_';
}
