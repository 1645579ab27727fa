/* chatd/files/file.c -- see file.h. */
#include "chatd/files/file.h"

#include <stdio.h>

#include "chatd/proto/out.h"
#include "chatd/proto/secret.h"
#include "log/base/bytes.h"

/* ---- names ---- */

/* Return the extension including its dot, or an empty slice. A double extension such as .tar.gz is
 * returned whole. */
static struct slice extension_of(struct slice name)
{
    enum { EXTENSION_BYTES_MAX = 16 };
    const char *end = (const char *)name.data + name.len;
    const char *dot = memrchr(end - EXTENSION_BYTES_MAX, '.', EXTENSION_BYTES_MAX);
    if (dot == NULL) return slice_str("");
    if (slice_is_nocase((struct slice){dot - 4, 4}, ".tar")) dot -= 4;
    return (struct slice){dot, (size_t)(end - dot)};
}

void file_name_fit(struct slice name, size_t bytes_max, struct buf *out)
{
    if (name.len <= bytes_max) {
        buf_append(out, name);
        return;
    }
    struct slice extension = extension_of(name);
    buf_put(out, name.data, utf8_valid_bytes(slice_range(name, 0, bytes_max - extension.len)));
    buf_append(out, extension);
}

struct slice file_mime_essence(struct slice mime)
{
    struct slice essence = slice_split(&mime, ';');
    while (essence.len > 0 && ((const char *)essence.data)[essence.len - 1] == ' ')
        essence.len--;
    return essence;
}

/* Browsers use the last type in a Content-Type, so a second slash could smuggle in text/html. */
bool file_mime_fit(struct slice *mime)
{
    struct slice essence = file_mime_essence(*mime);
    const unsigned char *at = mime->data;
    size_t slashes = 0;
    bool drop = mime->len > FILE_MIME_BYTES_MAX;
    for (size_t i = 0; i < mime->len; i++) {
        if (at[i] < ' ') return false;
        if (i >= essence.len)
            drop |= at[i] > '~' || at[i] == '/' || at[i] == '\\';
        else if (at[i] > '~' || at[i] == '"' || at[i] == '\\')
            return false;
        else
            slashes += at[i] == '/' && i > 0 && i + 1 < essence.len;
    }
    if (drop) *mime = essence;
    return slashes == 1 && essence.len <= FILE_MIME_BYTES_MAX;
}

bool file_id_valid(struct slice id)
{
    const char *text = id.data;
    if (id.len != FILE_ID_BYTES || text[0] != 'f') return false;
    for (size_t i = 1; i < id.len; i++)
        if (!((text[i] >= '0' && text[i] <= '9') || (text[i] >= 'a' && text[i] <= 'f')))
            return false;
    return true;
}

static void random_hex(char out[SECRET_HASH_BYTES + 1])
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    secret_hash(slice_str(secret), out);
}

void file_id_make(char out[FILE_ID_BYTES + 1])
{
    out[0] = 'f';
    random_hex(out + 1);
}

void file_id_derive(const struct file *file, struct slice scope, char out[FILE_ID_BYTES + 1])
{
    struct buf text = {0};
    buf_slice(&text, file->chat);
    buf_put(&text, file->sha, SHA_BYTES);
    buf_u64(&text, file->size);
    if (scope.len > 0) buf_put(&text, scope.data, scope.len);
    out[0] = 'f';
    secret_hash(buf_bytes(&text), out + 1);
    buf_free(&text);
}

struct slice file_stream(char out[FILE_STREAM_BYTES], struct slice id)
{
    return key_join(out, FILE_STREAM_BYTES, FILE_STREAM, id);
}

struct slice file_tag(char out[FILE_STREAM_BYTES], struct slice id)
{
    return key_join(out, FILE_STREAM_BYTES, FILE_TAG, id);
}

struct slice file_part_stream(char out[FILE_STREAM_BYTES], struct slice data, uint64_t part)
{
    size_t len = key_join(out, FILE_STREAM_BYTES, FILE_DATA_STREAM, data).len;
    int more = snprintf(out + len, FILE_STREAM_BYTES - len, "/%llu", (unsigned long long)part);
    CHECK(more > 0 && len + (size_t)more < FILE_STREAM_BYTES);
    return (struct slice){out, len + (size_t)more};
}

struct slice due_key(char out[DUE_KEY_BYTES + 1], int64_t time_ms, struct slice id)
{
    CHECK(id.len == FILE_ID_BYTES);
    snprintf(out, DUE_KEY_BYTES + 1, "%016llx/%.*s", (unsigned long long)time_ms, (int)id.len,
             (const char *)id.data);
    return (struct slice){out, DUE_KEY_BYTES};
}

/* ---- reading ---- */

static void sha_read(struct reader *r, struct file *file)
{
    struct slice sha = read_bytes(r, SHA_BYTES);
    if (!r->failed) memcpy(file->sha, sha.data, SHA_BYTES);
}

static void about_decode(struct reader *r, struct file *file)
{
    file->chat = read_slice(r, CHAT_BYTES_MAX);
    file->user = read_slice(r, ID_BYTES_MAX);
    file->name = read_slice(r, FILE_NAME_BYTES_MAX);
    file->mime = read_slice(r, FILE_MIME_BYTES_MAX);
    file->size = read_varint(r);
    file->data = read_slice(r, FILE_DATA_BYTES);
    file->until_ms = (int64_t)read_u64(r);
    file->hashed = read_u8(r) != 0;
    if (file->hashed) sha_read(r, file);
}

struct store_query file_query(struct slice stream)
{
    struct store_query query =
        query_attributes(stream, slice_str(FILE_STATE), FILE_OWNERS_MAX + 10);
    query.limit_bytes = VALUE_BYTES_MAX;
    return query;
}

int file_decode(struct slice id, const struct store_query *query, int err, struct file *file)
{
    struct slice rows = buf_bytes(&query->rows);
    *file = (struct file){.id = id};
    if (err != 0) return err == ERR_NO_STREAM ? ERR_NOT_FOUND : err;
    for (struct item_view item; next_item(&rows, &item);) {
        struct reader r = reader_of(item.value);
        if (slice_is(item.key, FILE_ABOUT)) {
            about_decode(&r, file);
            file->about_version = item.version;
        } else if (slice_is(item.key, FILE_USE)) {
            file->use_version = item.version;
            file->use_ms = (int64_t)read_u64(&r);
        } else if (slice_is(item.key, FILE_DONE)) {
            /* This key sorts after FILE_ABOUT, so the computed hash replaces the declared one. */
            sha_read(&r, file);
            file->done = true;
        } else if (slice_is(item.key, FILE_GONE)) {
            file->gone = file->about_version > 0;
        } else if (slice_is(item.key, FILE_S3)) {
            file->stage = read_u8(&r);
            file->s3 = item.value;
            file->s3_version = item.version;
        }
        if (r.failed) return ERR_NOT_FOUND;
    }
    return file->about_version > 0 && !file->gone ? 0 : ERR_NOT_FOUND;
}

int file_read(struct task *task, struct slice id, struct file *file)
{
    CHECK(file_id_valid(id));
    struct store_query query = file_query(db_name(task, FILE_STREAM, id));
    int err = db_query(task, &query);
    return file_decode(id, &query, err, file);
}

/* ---- writing ---- */

struct db_txn *file_due_txn(struct task *task, struct slice id, int64_t time_ms, const char *kind)
{
    struct db_txn *txn = db_txn(task, slice_str(DUE_STREAM));
    db_set(txn, due_key(task_alloc(task, DUE_KEY_BYTES + 1), time_ms, id), slice_str(kind));
    return txn;
}

static struct slice about_encode(struct task *task, const struct file *file, struct slice chat,
                                 struct slice data)
{
    struct buf *about = task_buf(task);
    buf_slice(about, chat);
    buf_slice(about, file->user);
    buf_slice(about, file->name);
    buf_slice(about, file->mime);
    buf_varint(about, file->size);
    buf_slice(about, data);
    buf_u64(about, (uint64_t)file->until_ms);
    buf_u8(about, file->hashed);
    if (file->hashed) buf_put(about, file->sha, SHA_BYTES);
    return buf_bytes(about);
}

struct db_txn *file_create_txn(struct task *task, const struct file *file)
{
    char data[SECRET_HASH_BYTES + 1];
    random_hex(data);
    struct db_txn *txn = db_txn(task, db_name(task, FILE_STREAM, file->id));
    db_if_absent(txn, slice_str(FILE_ABOUT));
    db_if_absent(txn, slice_str(FILE_GONE));
    db_set(txn, slice_str(FILE_ABOUT), about_encode(task, file, file->chat, slice_str(data)));
    db_set(txn, db_name(task, FILE_OWNER, file->user), slice_str(VALUE_SET));
    return txn;
}

struct db_txn *file_txn(struct task *task, const struct file *file)
{
    struct db_txn *txn = db_txn(task, db_name(task, FILE_STREAM, file->id));
    db_if_version(txn, slice_str(FILE_ABOUT), file->about_version);
    db_if_absent(txn, slice_str(FILE_GONE));
    return txn;
}

struct db_txn *file_attach_txn(struct task *task, const struct file *file, struct slice chat)
{
    struct db_txn *txn = file_txn(task, file);
    struct buf *now = task_buf(task);
    buf_u64(now, (uint64_t)env_wall_ms(task->env));
    db_set(txn, slice_str(FILE_USE), buf_bytes(now));
    db_set(txn, db_name(task, FILE_CHAT, chat), slice_str(VALUE_SET));
    return txn;
}

struct db_txn *file_move_txn(struct task *task, const struct file *file, struct slice chat)
{
    struct db_txn *txn = file_txn(task, file);
    db_if_absent(txn, slice_str(FILE_USE));
    db_set(txn, slice_str(FILE_ABOUT), about_encode(task, file, chat, file->data));
    return txn;
}

void file_set_done(struct db_txn *txn, const uint8_t sha[SHA_BYTES])
{
    db_if_absent(txn, slice_str(FILE_DONE));
    db_set(txn, slice_str(FILE_DONE), (struct slice){sha, SHA_BYTES});
}
