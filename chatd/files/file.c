/* chatd/files/file.c -- see file.h. Calls the log client. */
#include "chatd/files/file.h"

#include <stdio.h>

#include "chatd/proto/secret.h"

bool file_id_valid(struct slice id)
{
    const char *text = id.data;
    if (id.len != FILE_ID_BYTES || text[0] != 'f') return false;
    for (size_t i = 1; i < id.len; i++)
        if (!((text[i] >= '0' && text[i] <= '9') || (text[i] >= 'a' && text[i] <= 'f')))
            return false;
    return true;
}

void file_id_make(char out[FILE_ID_BYTES + 1])
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    out[0] = 'f';
    secret_mark(slice_str(secret), out + 1);
}

void file_id_known(const struct file *file, struct slice scope, char out[FILE_ID_BYTES + 1])
{
    struct buf text = {0};
    buf_slice(&text, file->chat);
    buf_put(&text, file->sha, SHA_BYTES);
    buf_u64(&text, file->size);
    if (scope.len > 0) buf_put(&text, scope.data, scope.len);
    out[0] = 'f';
    secret_mark(buf_bytes(&text), out + 1);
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

struct slice file_owner_stream(char out[FILE_STREAM_BYTES], struct slice user)
{
    return key_join(out, FILE_STREAM_BYTES, QUOTA_STREAM, user);
}

struct slice file_part_stream(char out[FILE_STREAM_BYTES], struct slice data, uint64_t part)
{
    size_t len = key_join(out, FILE_STREAM_BYTES, FILE_DATA_STREAM, data).len;
    int more = snprintf(out + len, FILE_STREAM_BYTES - len, "/%llu", (unsigned long long)part);
    CHECK(more > 0 && len + (size_t)more < FILE_STREAM_BYTES);
    return (struct slice){out, len + (size_t)more};
}

void file_about_encode(const struct file *file, struct buf *out)
{
    buf_slice(out, file->chat);
    buf_slice(out, file->user);
    buf_slice(out, file->name);
    buf_slice(out, file->mime);
    buf_varint(out, file->size);
    buf_slice(out, file->data);
    buf_u64(out, (uint64_t)file->until_ms);
    buf_u8(out, file->hashed);
    if (file->hashed) buf_put(out, file->sha, SHA_BYTES);
}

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

/* False: there is no such file. */
static bool ask_decode(struct file_ask *ask)
{
    struct file *file = &ask->file;
    struct reader rows = reader_of(buf_bytes(&ask->query.query.rows));
    *file = (struct file){.size = 0};
    while (reader_left(&rows) > 0) {
        struct item_view item;
        item_decode(&rows, &item);
        struct reader r = reader_of(item.value);
        if (slice_equal(item.key, slice_str(FILE_GONE))) file->gone = true;
        if (slice_equal(item.key, slice_str(FILE_USE))) {
            file->use_version = item.version;
            file->use_ms = (int64_t)read_u64(&r);
        }
        if (slice_equal(item.key, slice_str(FILE_ABOUT))) {
            about_decode(&r, file);
            file->about_version = item.version;
        }
        if (slice_equal(item.key, slice_str(FILE_DONE))) { /* Comes behind a/about. */
            sha_read(&r, file);
            file->done = true;
        }
        if (slice_equal(item.key, slice_str(FILE_S3))) {
            file->stage = read_u8(&r);
            file->s3 = item.value;
            file->s3_version = item.version;
        }
        if (rows.failed || r.failed) return false;
    }
    file->gone = file->gone && file->about_version > 0;
    return file->about_version > 0 && !file->gone;
}

static void asked(struct client_query *query, int err)
{
    struct file_ask *ask = CONTAINER_OF(query, struct file_ask, query);
    if (err == ERR_NO_STREAM || (err == 0 && !ask_decode(ask))) err = ERR_NOT_FOUND;
    ask->told(ask, err);
}

void file_ask(struct file_ask *ask, struct client *client, struct slice id)
{
    file_ask_end(ask);
    CHECK(file_id_valid(id));
    if (id.data != ask->id) memcpy(ask->id, id.data, id.len);
    ask->id[FILE_ID_BYTES] = '\0';
    ask->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = file_stream(ask->stream, id),
                                                 .prefix = slice_str(FILE_STATE),
                                                 .limit_count = FILE_OWNERS_MAX + 10,
                                                 .limit_bytes = VALUE_BYTES_MAX},
                                       .done = asked};
    client_query(client, &ask->query);
}

bool file_owned(const struct file_ask *ask, struct slice user)
{
    return slice_equal(ask->file.user, user);
}

void file_ask_end(struct file_ask *ask)
{
    buf_free(&ask->query.query.rows);
}
