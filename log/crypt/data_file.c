/* log/crypt/data_file.c -- see data_file.h.
 *
 * All encrypted pieces but the last have the same size, so their file offsets can be computed. An
 * unencrypted file has no header and no pieces, and is read and written directly through `env`. */
#include "log/crypt/data_file.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/aligned.h"
#include "log/base/bytes.h"

enum { STORED_PIECE_BYTES = DATA_PIECE_BYTES + CIPHER_TRAILER_BYTES };

static uint64_t divide_up(uint64_t bytes, uint64_t unit)
{
    return (bytes + unit - 1) / unit;
}

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

uint64_t data_file_size(key_id_t id, uint64_t content_bytes)
{
    if (id == KEY_ID_PLAIN) return content_bytes;
    return KEY_HEADER_BYTES + content_bytes +
           divide_up(content_bytes, DATA_PIECE_BYTES) * CIPHER_TRAILER_BYTES;
}

/* ---- writing ---- */

struct data_writer {
    struct env *env;
    struct env_file *file;
    struct cipher *cipher; /* NULL for a plain file. */
    uint64_t offset;       /* File offset of the next write. */
    uint64_t pieces_count;
    struct buf partial; /* Content that does not fill a piece yet. */
    struct buf sealed;  /* Encrypted bytes that are waiting to be written. */
    bool ended;         /* Set by data_writer_finish, or by an error. */
};

int data_writer_open(struct env *env, const char *path, const struct file_key *key,
                     struct data_writer **out)
{
    struct env_file *file;
    int err = env_file_open(env, path, ENV_WRITE | ENV_CREATE, &file);
    if (err != 0) return err;
    err = env_file_truncate(env, file, 0);
    if (err != 0) {
        env_file_close(env, file);
        return err;
    }
    struct data_writer *writer = mem_zero(sizeof(*writer));
    writer->env = env;
    writer->file = file;
    writer->cipher = key == NULL ? NULL : cipher_create(key);
    if (writer->cipher != NULL) buf_put(&writer->sealed, key->header, KEY_HEADER_BYTES);
    *out = writer;
    return 0;
}

static int bytes_write(struct data_writer *writer, struct slice bytes)
{
    if (bytes.len == 0) return 0;
    int err = env_file_write(writer->env, writer->file, bytes.data, bytes.len, writer->offset);
    writer->offset += bytes.len;
    writer->sealed.len = 0;
    if (err != 0) writer->ended = true;
    return err;
}

static void piece_seal(struct data_writer *writer, struct slice content)
{
    CHECK(writer->pieces_count <= UINT32_MAX);
    uint8_t *out = buf_grow(&writer->sealed, content.len + CIPHER_TRAILER_BYTES);
    cipher_seal(writer->cipher, writer->pieces_count++, content, out);
}

int data_writer_put(struct data_writer *writer, struct slice bytes)
{
    struct buf *partial = &writer->partial;
    CHECK(!writer->ended);
    if (writer->cipher == NULL) return bytes_write(writer, bytes);
    while (bytes.len > 0) {
        struct slice now = {bytes.data, smaller(bytes.len, DATA_PIECE_BYTES - partial->len)};
        bytes = slice_from(bytes, now.len);
        if (now.len < DATA_PIECE_BYTES) {
            buf_append(partial, now);
            now = buf_bytes(partial);
        }
        if (now.len < DATA_PIECE_BYTES) break;
        piece_seal(writer, now);
        partial->len = 0;
    }
    return bytes_write(writer, buf_bytes(&writer->sealed));
}

int data_writer_sync(struct data_writer *writer)
{
    return env_file_sync(writer->env, writer->file);
}

int data_writer_finish(struct data_writer *writer)
{
    CHECK(!writer->ended);
    writer->ended = true;
    if (writer->partial.len > 0) piece_seal(writer, buf_bytes(&writer->partial));
    int err = bytes_write(writer, buf_bytes(&writer->sealed));
    return err != 0 ? err : data_writer_sync(writer);
}

void data_writer_close(struct data_writer *writer)
{
    if (writer == NULL) return;
    env_file_close(writer->env, writer->file);
    cipher_destroy(writer->cipher);
    buf_free(&writer->partial);
    buf_free(&writer->sealed);
    free(writer);
}

/* ---- finding a file's key ---- */

int data_file_key(struct env *env, const char *path, const struct data_keys *keys,
                  struct file_key *out)
{
    struct env_file *file;
    uint8_t header[KEY_HEADER_BYTES];
    size_t got = 0;
    int err = env_file_open(env, path, ENV_READ, &file);
    if (err != 0) return err;
    err = env_file_read(env, file, header, sizeof(header), 0, &got);
    env_file_close(env, file);
    if (err != 0) return err;
    *out = (struct file_key){0};
    err = file_key_open(keys, (struct slice){header, got}, out);
    return err == ERR_NOT_FOUND ? 0 : err;
}

int data_file_check_key(struct env *env, const char *path, const struct data_keys *keys, char *why,
                        size_t why_bytes)
{
    struct file_key key;
    int err = data_file_key(env, path, keys, &key);
    if (err == ERR_DATA_KEY) return data_keys_missing(keys, key.id, path, why, why_bytes);
    if (!err_passes(err)) return 0;
    snprintf(why, why_bytes, "%s: %s", path, err_text(err));
    return err;
}

/* ---- reading ---- */

struct data_reader {
    struct env *env;
    struct env_file *file;
    struct cipher *cipher; /* NULL for a plain file. */
    bool direct;
    uint8_t header[KEY_HEADER_BYTES];
};

int data_reader_open(struct env *env, const char *path, const struct file_key *key, bool direct,
                     struct data_reader **out)
{
    struct env_file *file;
    int err = env_file_open(env, path, ENV_READ | (direct ? ENV_DIRECT : 0), &file);
    if (err != 0) return err;
    struct data_reader *reader = mem_alloc(sizeof(*reader));
    *reader = (struct data_reader){env, file, cipher_create(key), direct, {0}};
    memcpy(reader->header, key->header, KEY_HEADER_BYTES);
    *out = reader;
    return 0;
}

int data_reader_size(struct data_reader *reader, uint64_t *bytes)
{
    uint64_t size = 0;
    int err = env_file_size(reader->env, reader->file, &size);
    if (err != 0) return err;
    if (reader->cipher != NULL) {
        if (size < KEY_HEADER_BYTES) return ERR_CORRUPT;
        size -= KEY_HEADER_BYTES;
        uint64_t rest = size % STORED_PIECE_BYTES;
        if (rest > 0 && rest <= CIPHER_TRAILER_BYTES) return ERR_CORRUPT;
        size -= divide_up(size, STORED_PIECE_BYTES) * CIPHER_TRAILER_BYTES;
    }
    *bytes = size;
    return 0;
}

/* Fill `out` with decrypted content, starting at `offset`. `stored` must begin with the piece that
 * contains that offset. If only part of a piece is needed, the piece is decrypted in place, which
 * modifies `stored`. */
static int pieces_open(struct cipher *cipher, struct buf stored, uint64_t offset, struct buf *out)
{
    uint64_t number = offset / DATA_PIECE_BYTES;
    size_t skip = offset % DATA_PIECE_BYTES;
    for (size_t at = 0; at < stored.len && out->len < out->capacity; at += STORED_PIECE_BYTES) {
        uint8_t *piece = stored.data + at, *to = out->data + out->len;
        struct slice sealed = {piece, smaller(stored.len - at, STORED_PIECE_BYTES)};
        if (sealed.len <= CIPHER_TRAILER_BYTES) return ERR_CORRUPT;
        size_t content = sealed.len - CIPHER_TRAILER_BYTES;
        size_t now = skip < content ? smaller(content - skip, out->capacity - out->len) : 0;
        if (!cipher_open(cipher, number++, sealed, now == content ? to : piece)) return ERR_CORRUPT;
        if (now > 0 && now < content) memcpy(to, piece + skip, now);
        out->len += now;
        skip = 0;
    }
    return 0;
}

int data_reader_read(struct data_reader *reader, void *out, size_t bytes, uint64_t offset,
                     size_t *got)
{
    if (reader->cipher == NULL)
        return env_file_read(reader->env, reader->file, out, bytes, offset, got);
    uint64_t unit = reader->direct ? ENV_DIRECT_BYTES : 1;
    uint64_t first = KEY_HEADER_BYTES + offset / DATA_PIECE_BYTES * STORED_PIECE_BYTES;
    uint64_t end =
        KEY_HEADER_BYTES + divide_up(offset + bytes, DATA_PIECE_BYTES) * STORED_PIECE_BYTES;
    uint64_t from = first / unit * unit;
    size_t want = divide_up(end - from, unit) * unit, have = 0, lead = first - from;
    uint8_t *memory = aligned_create(unit, want);
    struct buf content = {.data = out, .capacity = bytes};
    int err = env_file_read(reader->env, reader->file, memory, want, from, &have);
    if (err == 0 && from == 0 &&
        (have < KEY_HEADER_BYTES || memcmp(memory, reader->header, KEY_HEADER_BYTES) != 0))
        err = ERR_CORRUPT;
    if (err == 0 && have > lead)
        err = pieces_open(reader->cipher, (struct buf){.data = memory + lead, .len = have - lead},
                          offset, &content);
    aligned_destroy(memory);
    if (err == 0) *got = content.len;
    return err;
}

void data_reader_abandon(struct data_reader *reader)
{
    cipher_destroy(reader->cipher);
    free(reader);
}

void data_reader_close(struct data_reader *reader)
{
    if (reader == NULL) return;
    env_file_close(reader->env, reader->file);
    data_reader_abandon(reader);
}

int data_file_decrypt(const struct data_keys *keys, struct slice file, struct buf *out)
{
    struct file_key key;
    int err = file_key_open(keys, file, &key);
    if (err != 0) return err;
    struct cipher *cipher = cipher_create(&key);
    uint64_t number = 0;
    for (size_t at = KEY_HEADER_BYTES; at + CIPHER_TRAILER_BYTES < file.len;
         at += STORED_PIECE_BYTES) {
        struct slice piece = slice_range(file, at, smaller(file.len, at + STORED_PIECE_BYTES));
        (void)!cipher_open(cipher, number++, piece,
                           buf_grow(out, piece.len - CIPHER_TRAILER_BYTES));
    }
    cipher_destroy(cipher);
    return 0;
}
