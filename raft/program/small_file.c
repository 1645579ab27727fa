/* raft/program/small_file.c -- see small_file.h. */
#include "raft/program/small_file.h"

#include <ctype.h>
#include <stdio.h>
#include <sys/stat.h>

#include "log/base/pack.h"

bool small_file_read(const char *path, void *memory, size_t size, struct slice *out)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    *out = (struct slice){memory, fread(memory, 1, size, file)};
    fclose(file);
    return true;
}

struct slice secret_trim(struct slice secret)
{
    const char *text = secret.data;
    while (secret.len > 0 && (text[secret.len - 1] == '\n' || text[secret.len - 1] == '\r'))
        secret.len--;
    return secret;
}

/* Convert UTF-16 with a byte order mark to UTF-8 in place, and return the new length. The input is
 * left unchanged if it has any character above U+00FF, so that a key of random bytes is never
 * mistaken for text. */
static size_t narrow(uint8_t *bytes, size_t len)
{
    if (len < 2 || len % 2 != 0) return len;
    bool little = memcmp(bytes, "\xff\xfe", 2) == 0;
    if (!little && memcmp(bytes, "\xfe\xff", 2) != 0) return len;
    for (size_t i = 2; i < len; i += 2)
        if (bytes[i + little] != 0) return len;
    size_t written = 0;
    for (size_t i = 2; i < len; i += 2) {
        uint8_t c = bytes[i + !little];
        if (c >= 0x80) bytes[written++] = 0xc0 | c >> 6;
        bytes[written++] = c < 0x80 ? c : 0x80 | (c & 0x3f);
    }
    return written;
}

struct slice secret_clean(void *memory, size_t len)
{
    len = narrow(memory, len);
    if (len >= 3 && memcmp(memory, "\xef\xbb\xbf", 3) == 0) {
        len -= 3;
        memmove(memory, (char *)memory + 3, len);
    }
    return secret_trim((struct slice){memory, len});
}

void secret_warn_of_spaces(const char *path, struct slice secret)
{
    const uint8_t *text = secret.data;
    for (size_t i = 0; i < secret.len; i++)
        if (iscntrl(text[i]) && !isspace(text[i])) return; /* Do not warn about a binary key. */
    if (secret.len == 0 || (!isblank(text[0]) && !isblank(text[secret.len - 1]))) return;
    fprintf(stderr,
            "warning: the secret in %s %s with a space or tab, which counts as part of it\n", path,
            isblank(text[0]) ? "starts" : "ends");
}

bool small_file_secret(const char *path, void *memory, size_t size, struct slice *out)
{
    if (!small_file_read(path, memory, size, out)) return false;
    *out = secret_clean(memory, out->len);
    return true;
}

uint64_t small_file_version(const char *path)
{
    struct stat file;
    if (path == NULL || stat(path, &file) != 0) return 0;
    const int64_t facts[] = {(int64_t)file.st_ino, file.st_size, file.st_ctim.tv_sec,
                             file.st_ctim.tv_nsec};
    return hash64((struct slice){facts, sizeof(facts)});
}
