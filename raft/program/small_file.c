/* raft/program/small_file.c -- see small_file.h. */
#include "raft/program/small_file.h"

#include <stdio.h>

bool small_file_read(const char *path, void *memory, size_t size, struct slice *out)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    *out = (struct slice){memory, fread(memory, 1, size, file)};
    fclose(file);
    return true;
}

bool small_file_secret(const char *path, void *memory, size_t size, struct slice *out)
{
    const char *text = memory;
    if (!small_file_read(path, memory, size, out)) return false;
    while (out->len > 0 && (text[out->len - 1] == '\n' || text[out->len - 1] == '\r'))
        out->len--;
    return true;
}
