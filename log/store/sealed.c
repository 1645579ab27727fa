/* log/store/sealed.c -- see sealed.h.
 *
 * Each file has its own key, derived with HMAC-SHA-512 from the operator's key and the file's salt.
 * That makes it safe to use the piece number as the nonce. In an unencrypted file, a checksum takes
 * the place of each piece's GCM tag. The checksum is seeded with the salt and the piece number. */
#include "log/store/sealed.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdlib.h>

#include "log/base/pack.h"
#include "log/base/sha.h"

[[gnu::nonstring]] static const uint8_t magic[8] = "parlseal";

enum {
    VERSION = 1,
    PIECE_HEAD_BYTES = 4,
    SALT_AT = 16,
    SALT_BYTES = 32,
    /* The offset of the key check value, which distinguishes a wrong key from corruption. */
    KEY_CHECK_AT = 48,
    SUM_AT = 56,
    /* Sync after this many bytes, so that one huge sync cannot stall a node on the same disk. */
    SYNC_BYTES = 8 * 1024 * 1024,
    PIECE_MAX = PIECE_HEAD_BYTES + SEALED_PIECE_BYTES + SEALED_TAG_BYTES,
};
static const uint32_t last_flag = 1u << 31;

enum cipher { CIPHER_NONE, CIPHER_AES_256_GCM };

/* Per-file state common to readers and writers. */
struct seal {
    uint8_t head[SEALED_HEAD_BYTES];
    EVP_CIPHER_CTX *run; /* NULL if the file is not encrypted. */
    uint8_t key[SEALED_KEY_BYTES];
    uint64_t number; /* The next piece's number. */
};

int sealed_key_make(struct slice secret, struct sealed_key *out)
{
    struct sha sha;
    if (secret.len < SEALED_KEY_BYTES) return ERR_INVAL;
    sha_init(&sha);
    sha_256(&sha, secret, out->bytes);
    sha_close(&sha);
    out->given = true;
    out->has_older = false;
    return 0;
}

/* ---- pieces ---- */

/* Derive the file's key, and return the key check value for its header. */
static uint64_t seal_keys(struct seal *seal, const uint8_t key[SEALED_KEY_BYTES])
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned len = 0;
    CHECK(HMAC(EVP_sha512(), key, SEALED_KEY_BYTES, seal->head + SALT_AT, SALT_BYTES, digest,
               &len) != NULL);
    CHECK(len >= SEALED_KEY_BYTES + 8);
    memcpy(seal->key, digest, SEALED_KEY_BYTES);
    if (seal->run == NULL) seal->run = EVP_CIPHER_CTX_new();
    CHECK(seal->run != NULL);
    return get_u64(digest + SEALED_KEY_BYTES);
}

static void seal_close(struct seal *seal)
{
    EVP_CIPHER_CTX_free(seal->run);
    seal->run = NULL;
}

static void seal_nonce(const struct seal *seal, uint8_t out[12])
{
    memset(out, 0, 4);
    put_u64(out + 4, seal->number);
}

/* Compute an unencrypted piece's checksum, which covers its header, content and position. */
static void seal_sum(const struct seal *seal, struct slice piece, uint8_t tag[SEALED_TAG_BYTES])
{
    uint64_t seed = hash64_seed((struct slice){seal->head + SALT_AT, SALT_BYTES}, seal->number);
    put_u64(tag, hash64_seed(piece, seed));
    put_u64(tag + 8, seal->number);
}

/* `piece` holds a header and content. Encrypt the content in place and append the tag. */
static void piece_seal(struct seal *seal, uint8_t *piece, size_t bytes)
{
    uint8_t *content = piece + PIECE_HEAD_BYTES, nonce[12];
    int len = 0;
    if (seal->run == NULL) {
        seal_sum(seal, (struct slice){piece, PIECE_HEAD_BYTES + bytes}, content + bytes);
    } else {
        seal_nonce(seal, nonce);
        CHECK(EVP_EncryptInit_ex(seal->run, EVP_aes_256_gcm(), NULL, seal->key, nonce) == 1);
        CHECK(EVP_EncryptUpdate(seal->run, NULL, &len, piece, PIECE_HEAD_BYTES) == 1);
        CHECK(EVP_EncryptUpdate(seal->run, content, &len, content, (int)bytes) == 1);
        CHECK((size_t)len == bytes);
        CHECK(EVP_EncryptFinal_ex(seal->run, content + bytes, &len) == 1);
        CHECK(EVP_CIPHER_CTX_ctrl(seal->run, EVP_CTRL_GCM_GET_TAG, SEALED_TAG_BYTES,
                                  content + bytes) == 1);
    }
    seal->number++;
}

/* Verify a piece and decrypt it in place. */
static bool piece_unseal(struct seal *seal, uint8_t *piece, size_t bytes)
{
    uint8_t *content = piece + PIECE_HEAD_BYTES, nonce[12], sum[SEALED_TAG_BYTES];
    int len = 0;
    bool good;
    if (seal->run == NULL) {
        seal_sum(seal, (struct slice){piece, PIECE_HEAD_BYTES + bytes}, sum);
        good = memcmp(sum, content + bytes, sizeof(sum)) == 0;
    } else {
        seal_nonce(seal, nonce);
        CHECK(EVP_DecryptInit_ex(seal->run, EVP_aes_256_gcm(), NULL, seal->key, nonce) == 1);
        CHECK(EVP_DecryptUpdate(seal->run, NULL, &len, piece, PIECE_HEAD_BYTES) == 1);
        CHECK(EVP_DecryptUpdate(seal->run, content, &len, content, (int)bytes) == 1);
        CHECK(EVP_CIPHER_CTX_ctrl(seal->run, EVP_CTRL_GCM_SET_TAG, SEALED_TAG_BYTES,
                                  content + bytes) == 1);
        good = EVP_DecryptFinal_ex(seal->run, sum, &len) == 1;
    }
    seal->number++;
    return good;
}

/* ---- writing ---- */

struct sealed_writer {
    struct env *env;
    struct env_file *file;
    struct seal seal;
    uint64_t written, synced;
    size_t filled; /* Content bytes in the current piece. */
    uint8_t piece[PIECE_MAX];
};

static void head_fill(struct env *env, const struct sealed_key *key, struct seal *seal)
{
    uint8_t *head = seal->head;
    memcpy(head, magic, sizeof(magic));
    put_u32(head + 8, VERSION);
    put_u32(head + 12, key->given ? CIPHER_AES_256_GCM : CIPHER_NONE);
    for (unsigned i = 0; i < SALT_BYTES; i += 8)
        put_u64(head + SALT_AT + i, env_random(env));
    put_u64(head + KEY_CHECK_AT, key->given ? seal_keys(seal, key->bytes) : 0);
    put_u64(head + SUM_AT, hash64((struct slice){head, SUM_AT}));
}

int sealed_create(struct env *env, const char *path, const struct sealed_key *key,
                  struct sealed_writer **out)
{
    struct sealed_writer *writer = mem_zero(sizeof(*writer));
    writer->env = env;
    head_fill(env, key, &writer->seal);
    int err = env_file_open(env, path, ENV_WRITE | ENV_CREATE, &writer->file);
    if (err == 0) err = env_file_truncate(env, writer->file, 0);
    if (err == 0) err = env_file_write(env, writer->file, writer->seal.head, SEALED_HEAD_BYTES, 0);
    if (err != 0) {
        sealed_drop(writer);
        return err;
    }
    writer->written = SEALED_HEAD_BYTES;
    *out = writer;
    return 0;
}

static int piece_write(struct sealed_writer *writer, bool last)
{
    size_t bytes = PIECE_HEAD_BYTES + writer->filled + SEALED_TAG_BYTES;
    put_u32(writer->piece, (uint32_t)writer->filled | (last ? last_flag : 0));
    piece_seal(&writer->seal, writer->piece, writer->filled);
    int err = env_file_write(writer->env, writer->file, writer->piece, bytes, writer->written);
    if (err != 0) return err;
    writer->written += bytes;
    writer->filled = 0;
    if (!last && writer->written - writer->synced < SYNC_BYTES) return 0;
    writer->synced = writer->written;
    return env_file_sync(writer->env, writer->file);
}

int sealed_put(struct sealed_writer *writer, struct slice bytes)
{
    const uint8_t *at = bytes.data;
    for (size_t left = bytes.len, now; left > 0; at += now, left -= now) {
        int err = writer->filled == SEALED_PIECE_BYTES ? piece_write(writer, false) : 0;
        if (err != 0) return err;
        now = SEALED_PIECE_BYTES - writer->filled;
        if (now > left) now = left;
        memcpy(writer->piece + PIECE_HEAD_BYTES + writer->filled, at, now);
        writer->filled += now;
    }
    return 0;
}

int sealed_end(struct sealed_writer *writer, uint64_t *file_bytes)
{
    int err = piece_write(writer, true);
    if (err == 0) *file_bytes = writer->written;
    sealed_drop(writer);
    return err;
}

void sealed_drop(struct sealed_writer *writer)
{
    if (writer == NULL) return;
    if (writer->file != NULL) env_file_close(writer->env, writer->file);
    seal_close(&writer->seal);
    free(writer);
}

/* ---- reading ---- */

struct sealed_reader {
    struct env *env;
    struct env_file *file;
    struct seal seal;
    uint64_t file_bytes, offset;
    /* The content size of the current piece, and how much of it sealed_next has returned. */
    size_t bytes, given;
    bool last;
    uint8_t piece[PIECE_MAX];
};

static int head_check(struct seal *seal, const struct sealed_key *key)
{
    const uint8_t *head = seal->head;
    if (memcmp(head, magic, sizeof(magic)) != 0) return ERR_CORRUPT;
    if (get_u64(head + SUM_AT) != hash64((struct slice){head, SUM_AT})) return ERR_CORRUPT;
    uint32_t cipher = get_u32(head + 12);
    if (get_u32(head + 8) != VERSION || cipher > CIPHER_AES_256_GCM) return ERR_VERSION;
    if (key->given != (cipher != CIPHER_NONE)) return ERR_PERM;
    uint64_t mark = get_u64(head + KEY_CHECK_AT);
    if (!key->given || seal_keys(seal, key->bytes) == mark) return 0;
    return key->has_older && seal_keys(seal, key->older) == mark ? 0 : ERR_PERM;
}

int sealed_open(struct env *env, const char *path, const struct sealed_key *key,
                struct sealed_reader **out)
{
    size_t got = 0;
    struct sealed_reader *reader = mem_zero(sizeof(*reader));
    reader->env = env;
    int err = env_file_open(env, path, ENV_READ, &reader->file);
    if (err == 0) err = env_file_size(env, reader->file, &reader->file_bytes);
    if (err == 0)
        err = env_file_read(env, reader->file, reader->seal.head, SEALED_HEAD_BYTES, 0, &got);
    if (err == 0) err = got == SEALED_HEAD_BYTES ? head_check(&reader->seal, key) : ERR_CORRUPT;
    if (err != 0) {
        sealed_close(reader);
        return err;
    }
    reader->offset = SEALED_HEAD_BYTES;
    *out = reader;
    return 0;
}

static int piece_read(struct sealed_reader *reader)
{
    size_t got = 0;
    int err =
        env_file_read(reader->env, reader->file, reader->piece, PIECE_MAX, reader->offset, &got);
    if (err != 0) return err;
    if (got < PIECE_HEAD_BYTES + SEALED_TAG_BYTES) return ERR_CORRUPT;
    uint32_t head = get_u32(reader->piece);
    size_t bytes = head & ~last_flag;
    if (bytes > got - PIECE_HEAD_BYTES - SEALED_TAG_BYTES) return ERR_CORRUPT;
    if (!piece_unseal(&reader->seal, reader->piece, bytes)) return ERR_CORRUPT;
    reader->last = (head & last_flag) != 0;
    reader->bytes = bytes;
    reader->given = 0;
    reader->offset += PIECE_HEAD_BYTES + bytes + SEALED_TAG_BYTES;
    /* Reject an empty piece unless it is the last. Writers never produce one, and sealed_next would
     * return it as an empty slice, which means the end of the file. */
    if (!reader->last && bytes == 0) return ERR_CORRUPT;
    return reader->last && reader->offset != reader->file_bytes ? ERR_CORRUPT : 0;
}

int sealed_next(struct sealed_reader *reader, size_t bytes_max, struct slice *out)
{
    if (reader->given == reader->bytes && !reader->last) {
        int err = piece_read(reader);
        if (err != 0) return err;
    }
    size_t bytes = reader->bytes - reader->given;
    if (bytes > bytes_max) bytes = bytes_max;
    *out = (struct slice){reader->piece + PIECE_HEAD_BYTES + reader->given, bytes};
    reader->given += bytes;
    return 0;
}

uint64_t sealed_file_bytes(const struct sealed_reader *reader)
{
    return reader->file_bytes;
}

void sealed_close(struct sealed_reader *reader)
{
    if (reader == NULL) return;
    if (reader->file != NULL) env_file_close(reader->env, reader->file);
    seal_close(&reader->seal);
    free(reader);
}
