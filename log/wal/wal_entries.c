/* log/wal/wal_entries.c -- see wal_entries.h. A valid batch may follow a torn one, so every aligned
 * offset is checked for a batch header. */
#include "log/wal/wal_entries.h"

#include "log/wal/wal_format.h"

struct batches {
    struct slice file;
    struct wal_head head;
    struct cipher *cipher; /* NULL for a plain file. */
    size_t at;             /* The offset at which to look for the next batch. */
    struct buf plain;
};

static int batches_open(struct batches *batches, struct slice file, const struct data_keys *keys)
{
    struct file_key key;
    *batches = (struct batches){.file = file};
    if (wal_head_decode(file, &batches->head) != 0) return ERR_NOT_FOUND;
    int err = wal_head_key(&batches->head, keys, &key);
    if (err == 0) batches->cipher = cipher_create(&key);
    return err;
}

/* Find the next batch. *body is its decrypted body, and *offset is the body's file offset. */
static bool batches_next(struct batches *batches, struct slice *body, size_t *offset)
{
    const uint8_t *bytes = batches->file.data;
    struct wal_batch_head batch;
    for (size_t at = batches->at; at + WAL_BATCH_HEAD_BYTES <= batches->file.len; at += WAL_ALIGN) {
        if (!wal_batch_head_decode(bytes + at, batches->head.salt, &batch)) continue;
        size_t len = batch.bytes < batches->file.len - at ? batch.bytes : batches->file.len - at;
        batches->at = at + WAL_ALIGN;
        *offset = at + WAL_BATCH_HEAD_BYTES;
        *body = (struct slice){bytes + *offset, len - WAL_BATCH_HEAD_BYTES};
        (void)!wal_body_open(batches->cipher, batch.batch, body, &batches->plain);
        return true;
    }
    return false;
}

static void batches_close(struct batches *batches)
{
    cipher_destroy(batches->cipher);
    buf_free(&batches->plain);
}

int wal_entries(struct slice file, const struct data_keys *keys,
                void (*each)(void *arg, struct slice entry), void *arg)
{
    struct batches batches;
    struct slice body;
    size_t offset;
    int err = batches_open(&batches, file, keys);
    if (err != 0) return err;
    while (batches_next(&batches, &body, &offset)) {
        struct reader r = reader_of(body);
        struct wal_record record;
        bool end = false;
        while (wal_record_decode(&r, batches.head.parts_count, &record, &end) == 0 && !end)
            if (record.kind == WAL_ENTRY) each(arg, record.data);
    }
    batches_close(&batches);
    return 0;
}

int wal_decrypt(struct slice file, const struct data_keys *keys, struct buf *out)
{
    struct batches batches;
    struct slice body;
    size_t offset, start = out->len;
    int err = batches_open(&batches, file, keys);
    if (err != 0) return err;
    buf_put(out, file.data, file.len);
    while (batches.cipher != NULL && batches_next(&batches, &body, &offset))
        if (body.len > 0) memcpy(out->data + start + offset, body.data, body.len);
    batches_close(&batches);
    return 0;
}

struct slice wal_key_header(struct slice file)
{
    struct wal_head head;
    return wal_head_decode(file, &head) == 0 ? head.key_header : (struct slice){NULL, 0};
}
