/* chatd/config/values.c -- see values.h. */
#include "chatd/config/values.h"

#include <stdlib.h>

#include "raft/program/small_file.h"

enum { KEY_FILE_BYTES_MAX = 16 * 1024 };

int config_text(char **text, const char *value, const char **why)
{
    *why = "a text, or no such option at all";
    if (value[0] == '\0') return -1;
    free(*text);
    *text = mem_string(slice_str(value));
    return 0;
}

char *config_file(const char *path, size_t *bytes)
{
    char *memory = mem_alloc(KEY_FILE_BYTES_MAX);
    struct slice secret;
    if (!small_file_secret(path, memory, KEY_FILE_BYTES_MAX, &secret)) {
        free(memory);
        return NULL;
    }
    *bytes = secret.len;
    return memory;
}
