/* chatd/search/index_key.c -- see index_key.h. */
#include "chatd/search/index_key.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/small_file.h"

#define MAGIC "parlindx"
enum { MAGIC_BYTES = sizeof(MAGIC) - 1 };
static_assert((int)XTS_KEY_BYTES == (int)DATA_KEY_DERIVED_BYTES, "one derivation gives the key");

static void key_derive(const struct data_keys *keys, const struct file_key *file,
                       struct index_key *out)
{
    *out = (struct index_key){.id = file->id};
    if (file->id == KEY_ID_PLAIN) return;
    memcpy(out->header, file->header, KEY_HEADER_BYTES);
    data_key_derive(data_keys_find(keys, file->id), (struct slice){out->header, KEY_HEADER_BYTES},
                    out->bytes);
}

void index_key_create(struct env *env, const struct data_keys *keys, struct index_key *out)
{
    struct file_key file;
    file_key_create(env, keys, &file);
    key_derive(keys, &file, out);
}

int index_key_write(const char *path, const struct index_key *key)
{
    uint8_t header[XTS_HEADER_BYTES] = MAGIC;
    size_t bytes = key->id == KEY_ID_PLAIN ? 0 : sizeof(header);
    memcpy(header + MAGIC_BYTES, key->header, KEY_HEADER_BYTES);
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0) return err_from_errno(errno);
    errno = ENOSPC; /* A short write does not set errno. */
    bool written = write(fd, header, bytes) == (ssize_t)bytes && fsync(fd) == 0;
    int err = written ? 0 : err_from_errno(errno);
    close(fd);
    return err;
}

int index_key_read(const char *path, const struct data_keys *keys, struct index_key *out)
{
    uint8_t memory[MAGIC_BYTES + KEY_HEADER_BYTES];
    struct slice header;
    struct file_key file = {0};
    if (!small_file_read(path, memory, sizeof(memory), &header)) return err_from_errno(errno);
    if (header.len == 0) return ERR_NOT_FOUND;
    int err = 0;
    if (slice_starts(header, MAGIC))
        err = file_key_open(keys, slice_from(header, MAGIC_BYTES), &file);
    if (err == 0) key_derive(keys, &file, out);
    if (err == ERR_DATA_KEY) out->id = file.id;
    return err == ERR_NOT_FOUND ? ERR_CORRUPT : err;
}
