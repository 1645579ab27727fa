/* raft/program/data_key_file.c -- see data_key_file.h. */
#include "raft/program/data_key_file.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <sys/stat.h>

#include "raft/program/small_file.h"

enum { FILE_BYTES_MAX = 16 * 1024 };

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
    return err;
}
