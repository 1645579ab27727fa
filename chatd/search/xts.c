/* chatd/search/xts.c -- see xts.h.
 *
 * Files are encrypted in blocks called units. In the database and the WAL, SQLite always reads and
 * writes whole units. In journals and temporary files, it may write part of a unit. This VFS then
 * reads the whole unit, changes it, and writes it back. */
#include "chatd/search/xts.h"

#include <openssl/evp.h>
#include <openssl/rand.h>

enum { PAGE_BYTES = 4096, WAL_HEADER_BYTES = 32, FRAME_HEADER_BYTES = 24 };
enum file_kind { FILE_DATABASE, FILE_WAL, FILE_JOURNAL, FILE_TEMPORARY };

/* Per-file state, stored right after the default VFS's own file struct. */
struct xts {
    sqlite3_io_methods methods;
    const sqlite3_io_methods *real;
    enum file_kind kind;
    sqlite3_int64 start;               /* The file offset at which SQLite's data begins. */
    EVP_CIPHER_CTX *encrypt, *decrypt; /* NULL until the key is set. */
    uint8_t key[XTS_KEY_BYTES];
};

struct unit {
    sqlite3_int64 offset;
    int bytes;
};

static sqlite3_vfs *real_vfs; /* Global, because SQLite registers VFSs for the whole process. */

static struct xts *xts_of(sqlite3_file *file)
{
    return (struct xts *)((char *)file + real_vfs->szOsFile);
}

static void set_key(struct xts *xts, const uint8_t key[XTS_KEY_BYTES])
{
    CHECK(xts->encrypt == NULL);
    memcpy(xts->key, key, XTS_KEY_BYTES);
    xts->encrypt = EVP_CIPHER_CTX_new();
    xts->decrypt = EVP_CIPHER_CTX_new();
    CHECK(EVP_EncryptInit_ex(xts->encrypt, EVP_aes_256_xts(), NULL, key, NULL) == 1);
    CHECK(EVP_DecryptInit_ex(xts->decrypt, EVP_aes_256_xts(), NULL, key, NULL) == 1);
}

/* ---- encryption units ---- */

static struct unit unit_at(enum file_kind kind, sqlite3_int64 offset)
{
    if (kind != FILE_WAL) return (struct unit){offset - offset % PAGE_BYTES, PAGE_BYTES};
    if (offset < WAL_HEADER_BYTES) return (struct unit){0, WAL_HEADER_BYTES};
    sqlite3_int64 frame = offset - (offset - WAL_HEADER_BYTES) % (FRAME_HEADER_BYTES + PAGE_BYTES);
    if (offset < frame + FRAME_HEADER_BYTES) return (struct unit){frame, FRAME_HEADER_BYTES};
    return (struct unit){frame + FRAME_HEADER_BYTES, PAGE_BYTES};
}

static void transform(EVP_CIPHER_CTX *context, enum file_kind kind, struct unit unit, uint8_t *data)
{
    uint8_t tweak[16];
    int bytes;
    put_u64(tweak, (uint64_t)unit.offset);
    put_u64(tweak + 8, kind);
    CHECK(EVP_CipherInit_ex(context, NULL, NULL, NULL, tweak, -1) == 1);
    CHECK(EVP_CipherUpdate(context, data, &bytes, data, unit.bytes) == 1);
}

/* A unit that was never written, or that a crash cut short, reads as zeros. */
static int unit_read(sqlite3_file *file, struct unit unit, uint8_t data[PAGE_BYTES])
{
    const struct xts *xts = xts_of(file);
    int rc = xts->real->xRead(file, data, unit.bytes, xts->start + unit.offset);
    if (rc != SQLITE_OK) memset(data, 0, (size_t)unit.bytes);
    bool hole = data[0] == 0 && memcmp(data, data + 1, (size_t)unit.bytes - 1) == 0;
    if (!hole) transform(xts->decrypt, xts->kind, unit, data);
    return rc;
}

void xts_decrypt(const uint8_t key[XTS_KEY_BYTES], bool wal, struct slice file, size_t offset,
                 size_t count, struct buf *out)
{
    /* The file header, which is exactly one unit long, and a truncated last unit are copied without
     * decryption. */
    sqlite3_int64 start = wal ? 0 : XTS_HEADER_BYTES;
    size_t end = offset + count < file.len ? offset + count : file.len;
    enum file_kind kind = wal ? FILE_WAL : FILE_DATABASE;
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    CHECK(EVP_DecryptInit_ex(context, EVP_aes_256_xts(), NULL, key, NULL) == 1);
    while (offset < end) {
        uint8_t data[PAGE_BYTES];
        struct unit unit = unit_at(kind, (sqlite3_int64)offset);
        size_t from = (size_t)unit.offset, to = from + (size_t)unit.bytes;
        memcpy(data, (const uint8_t *)file.data + from, (to < file.len ? to : file.len) - from);
        unit.offset -= start;
        if (unit.offset >= 0 && to <= file.len) transform(context, kind, unit, data);
        buf_put(out, data + (offset - from), (to < end ? to : end) - offset);
        offset = to;
    }
    EVP_CIPHER_CTX_free(context);
}

/* ---- the methods of a file ---- */

static int xts_read(sqlite3_file *file, void *out, int bytes, sqlite3_int64 offset)
{
    const struct xts *xts = xts_of(file);
    uint8_t data[PAGE_BYTES];
    int done = 0;
    /* sqlite3_open_v2 reads the page size before the key is set. Report a short read, which it
     * tolerates. */
    int rc = xts->decrypt == NULL ? SQLITE_IOERR_SHORT_READ : SQLITE_OK;
    while (rc == SQLITE_OK && done < bytes) {
        struct unit unit = unit_at(xts->kind, offset + done);
        int skip = (int)(offset + done - unit.offset);
        int count = unit.bytes - skip < bytes - done ? unit.bytes - skip : bytes - done;
        rc = unit_read(file, unit, data);
        memcpy((uint8_t *)out + done, data + skip, (size_t)count);
        done += count;
    }
    memset((uint8_t *)out + done, 0, (size_t)(bytes - done));
    return rc;
}

static int xts_write(sqlite3_file *file, const void *in, int bytes, sqlite3_int64 offset)
{
    const struct xts *xts = xts_of(file);
    uint8_t data[PAGE_BYTES];
    int rc = SQLITE_OK;
    CHECK(xts->encrypt != NULL);
    for (int done = 0, count; rc == SQLITE_OK && done < bytes; done += count) {
        struct unit unit = unit_at(xts->kind, offset + done);
        int skip = (int)(offset + done - unit.offset);
        count = unit.bytes - skip < bytes - done ? unit.bytes - skip : bytes - done;
        if (count < unit.bytes) rc = unit_read(file, unit, data);
        if (rc != SQLITE_OK && rc != SQLITE_IOERR_SHORT_READ) break;
        memcpy(data + skip, (const uint8_t *)in + done, (size_t)count);
        transform(xts->encrypt, xts->kind, unit, data);
        rc = xts->real->xWrite(file, data, unit.bytes, xts->start + unit.offset);
    }
    return rc;
}

/* Only whole units can be decrypted, so the size is rounded up. */
static int xts_truncate(sqlite3_file *file, sqlite3_int64 size)
{
    const struct xts *xts = xts_of(file);
    struct unit last = unit_at(xts->kind, size);
    if (last.offset < size) size = last.offset + last.bytes;
    return xts->real->xTruncate(file, xts->start + size);
}

static int xts_size(sqlite3_file *file, sqlite3_int64 *size)
{
    const struct xts *xts = xts_of(file);
    int rc = xts->real->xFileSize(file, size);
    if (rc == SQLITE_OK) *size = *size > xts->start ? *size - xts->start : 0;
    return rc;
}

static int xts_close(sqlite3_file *file)
{
    struct xts *xts = xts_of(file);
    EVP_CIPHER_CTX_free(xts->encrypt);
    EVP_CIPHER_CTX_free(xts->decrypt);
    OPENSSL_cleanse(xts->key, sizeof(xts->key));
    return xts->real->xClose(file);
}

/* ---- the VFS ---- */

static enum file_kind kind_of(int flags)
{
    if (flags & SQLITE_OPEN_MAIN_DB) return FILE_DATABASE;
    if (flags & SQLITE_OPEN_WAL) return FILE_WAL;
    return flags & SQLITE_OPEN_MAIN_JOURNAL ? FILE_JOURNAL : FILE_TEMPORARY;
}

static int xts_open(sqlite3_vfs *self, const char *name, sqlite3_file *file, int flags, int *out)
{
    int rc = real_vfs->xOpen(self, name, file, flags, out);
    if (rc != SQLITE_OK) return rc;
    struct xts *xts = xts_of(file);
    *xts = (struct xts){*file->pMethods, file->pMethods, .kind = kind_of(flags)};
    /* Version 3 adds mmap, which would bypass decryption. */
    if (xts->methods.iVersion > 2) xts->methods.iVersion = 2;
    xts->methods.xRead = xts_read;
    xts->methods.xWrite = xts_write;
    xts->methods.xTruncate = xts_truncate;
    xts->methods.xFileSize = xts_size;
    xts->methods.xClose = xts_close;
    file->pMethods = &xts->methods;
    if (xts->kind == FILE_DATABASE) {
        xts->start = XTS_HEADER_BYTES;
    } else if (xts->kind == FILE_TEMPORARY) { /* Never reopened, so a random key will do. */
        uint8_t key[XTS_KEY_BYTES];
        CHECK(RAND_bytes(key, sizeof(key)) == 1);
        set_key(xts, key);
    } else {
        const struct xts *database = xts_of(sqlite3_database_file_object(name));
        CHECK(database->encrypt != NULL);
        set_key(xts, database->key);
    }
    return rc;
}

void xts_vfs_init(sqlite3_vfs *vfs)
{
    CHECK(real_vfs == NULL);
    real_vfs = sqlite3_vfs_find(NULL);
    CHECK(real_vfs != NULL);
    *vfs = *real_vfs;
    vfs->szOsFile += (int)sizeof(struct xts);
    vfs->xOpen = xts_open;
}

void xts_set_key(sqlite3 *db, const uint8_t key[XTS_KEY_BYTES])
{
    sqlite3_file *file;
    CHECK(sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, &file) == SQLITE_OK);
    set_key(xts_of(file), key);
}
