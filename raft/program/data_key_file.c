/* raft/program/data_key_file.c -- see data_key_file.h. */
#include "raft/program/data_key_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "raft/program/small_file.h"

enum { FILE_BYTES_MAX = 16 * 1024 };

static void path_sync(const char *path)
{
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0) return;
    (void)fsync(fd);
    close(fd);
}

/* Sync the key file and its directory. A shell or scp does not sync the file that it writes, so a
 * power cut could lose a new key but keep the data that was encrypted with it. Errors are ignored,
 * because pipes and some read-only file systems cannot be synced. */
static void key_file_sync(const char *path)
{
    char *target = realpath(path, NULL);
    if (target == NULL) return;
    path_sync(target);
    path_sync(dirname(target));
    free(target);
}

/* A core dump would put the keys and decrypted messages on the disk. */
static void core_dumps_disable(void)
{
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
}

int data_key_file_read(const char *path, struct data_keys *out, char *why, size_t why_bytes)
{
    char memory[FILE_BYTES_MAX + 1];
    struct slice text;
    struct stat file;
    const char *problem = NULL;
    if (path == NULL || path[0] == '\0') {
        *out = (struct data_keys){0};
        return 0;
    }
    if (stat(path, &file) == 0 && S_ISDIR(file.st_mode))
        problem = strerror(EISDIR);
    else if (!small_file_read(path, memory, sizeof(memory), &text))
        problem = strerror(errno);
    else if (text.len > FILE_BYTES_MAX)
        problem = "the file is larger than 16 KiB, so it is not a key file";
    int err = ERR_INVAL;
    if (problem != NULL)
        snprintf(why, why_bytes, "data-key %s: %s", path, problem);
    else
        err = data_keys_parse(secret_clean(memory, text.len), path, out, why, why_bytes);
    OPENSSL_cleanse(memory, sizeof(memory));
    if (err != 0 || out->count == 0) return err;
    key_file_sync(path);
    core_dumps_disable();
    return 0;
}

void data_key_file_warn(struct diag *diag, const char *path)
{
    struct stat file;
    if (path == NULL || stat(path, &file) != 0 || (file.st_mode & S_IROTH) == 0) return;
    diag_warn(diag, "start",
              "the data-key file is readable by all users: run `chmod o-r` on it file=%s mode=%04o",
              path, (unsigned)file.st_mode & 0777);
}
