/* chatd/files/cluster_upload.c -- see cluster_upload.h.
 *
 *     FINDING --the last record was read--> WRITING --upload_flush--> FLUSHING --> flushed
 *          `---------- an error is reported once, and ends the writing ----------'
 *
 * Invariant: a part is written only after the one before it is complete. Parts are in different
 * partitions, so they could otherwise commit out of order. A resumed upload continues in the last
 * part, and would never fill a gap in an earlier one. */
#include "chatd/files/cluster_upload.h"

#include <stdlib.h>

#include "chatd/files/cluster_record.h"
#include "chatd/files/file.h"
#include "chatd/proto/secret.h"
#include "raft/client/bulk.h"

/* TXNS_MAX limits the transactions in flight, because the log store deduplicates only a producer's
 * last PRODUCER_OUTCOMES_MAX transactions. That limit would slow a high-latency link. So once
 * UPLOAD_WINDOW_MAX transactions are in flight, each further one carries two chunks. */
enum { TXN_CHUNKS_MAX = 2, TXNS_MAX = PRODUCER_OUTCOMES_MAX - 2 };

struct chunk {
    struct client_txn txn;
    struct upload *upload;
};

struct upload {
    struct client *client;
    struct uploads *uploads;
    const struct upload_calls *calls; /* NULL after upload_close. */
    void *arg;
    struct client_query query;
    uint64_t size, at;
    uint64_t low, high; /* The bounds of the binary search for the last part: [low, high). */
    uint64_t part;
    seq_t last; /* The part's last record, including those in flight. */
    uint64_t n; /* The producer's last transaction number in this part. */
    struct digest digest;
    struct buf chunk;       /* Unsent bytes: up to TXN_CHUNKS_MAX chunks of one part. */
    struct buf held;        /* Bytes after `at`, held until the previous part is committed. */
    unsigned pending_count; /* Transactions or a query in flight. */
    bool flushing, waits;
    int err;
    char data[FILE_DATA_BYTES], stream[FILE_STREAM_BYTES];
    char producer[2 + SECRET_HASH_BYTES + 1];
};

/* ---- finding the offset to resume at ---- */

static void find(struct upload *upload);

static void upload_free(struct upload *upload)
{
    upload->uploads->open--;
    buf_free(&upload->chunk);
    buf_free(&upload->held);
    buf_free(&upload->query.query.rows);
    free(upload);
}

static void opened(struct upload *upload, int err)
{
    upload->err = err;
    upload->calls->opened(upload->arg, err, upload->at);
}

/* Restore the upload's offset and digest from the last stored record. */
static int last_read(struct upload *upload)
{
    struct part_record record;
    struct reader rows = reader_of(buf_bytes(&upload->query.query.rows));
    if (!part_record_next(&rows, &record)) return ERR_CORRUPT;
    upload->at = record.at + record.bytes.len;
    upload->digest = record.digest;
    upload->last = record.seq;
    return upload->digest.bytes == upload->at && upload->at <= upload->size ? 0 : ERR_CORRUPT;
}

static void found(struct client_query *query, int err)
{
    struct upload *upload = CONTAINER_OF(query, struct upload, query);
    bool reads = query->query.kind == STORE_RECORDS;
    upload->pending_count--;
    if (upload->calls == NULL) {
        upload_free(upload);
    } else if (err != 0 && err != ERR_NO_STREAM) {
        opened(upload, err);
    } else if (reads) {
        /* ERR_NO_STREAM means that nothing is stored yet, so the upload starts at offset 0. */
        opened(upload, err == 0 ? last_read(upload) : 0);
    } else {
        if (err == 0)
            upload->low = upload->part;
        else
            upload->high = upload->part;
        find(upload);
    }
}

/* Find the last part by binary search, and then read its last record. */
static void find(struct upload *upload)
{
    bool reads = upload->high - upload->low <= 1;
    upload->part = reads ? upload->low : upload->low + (upload->high - upload->low) / 2;
    buf_free(&upload->query.query.rows);
    upload->query = (struct client_query){
        .query = {.kind = reads ? STORE_RECORDS : STORE_HEAD,
                  .stream = file_part_stream(
                      upload->stream, (struct slice){upload->data, FILE_DATA_BYTES}, upload->part),
                  .backwards = reads,
                  .limit_count = reads,
                  .limit_bytes = PAYLOAD_BYTES_MAX},
        .done = found};
    upload->pending_count++;
    client_query(upload->client, &upload->query);
}

struct upload *upload_open(struct client *client, struct uploads *uploads, const struct file *file,
                           const struct upload_calls *calls, void *arg)
{
    struct upload *upload = mem_zero(sizeof(*upload));
    char secret[SECRET_BYTES + 1];
    upload->client = client;
    upload->uploads = uploads;
    upload->calls = calls;
    upload->arg = arg;
    upload->size = file->size;
    upload->high = file->size / FILE_PART_BYTES + 1;
    CHECK(file->data.len == FILE_DATA_BYTES);
    memcpy(upload->data, file->data.data, FILE_DATA_BYTES);
    secret_make(secret);
    upload->producer[0] = 'f';
    upload->producer[1] = '/';
    secret_hash(slice_str(secret), upload->producer + 2);
    digest_begin(&upload->digest);
    uploads->open++;
    find(upload);
    return upload;
}

/* ---- writing ---- */

uint64_t upload_at(const struct upload *upload)
{
    return upload->at + upload->held.len;
}

/* Return whether the upload has too many writes in flight. Each upload gets an equal share of
 * UPLOAD_CHUNKS_MAX, and at least one chunk. It may exceed its share while the link to the part's
 * leader has spare capacity. */
static bool is_full(const struct upload *upload)
{
    char stream[FILE_STREAM_BYTES];
    unsigned share = UPLOAD_CHUNKS_MAX / upload->uploads->open;
    if (share > UPLOAD_WINDOW_MAX) share = UPLOAD_WINDOW_MAX;
    if (upload->err != 0 || upload->pending_count == 0) return false;
    if (upload->held.len > 0) return true;
    if (upload->pending_count < share) return false;
    struct slice data = {upload->data, FILE_DATA_BYTES};
    return upload->pending_count >= TXNS_MAX ||
           !client_bulk_has_room(upload->client, file_part_stream(stream, data, upload->part),
                                 CLIENT_BULK_WRITE, FILE_CHUNK_BYTES);
}

/* Return the saved flag, because other uploads can change the result of is_full at any time. The
 * flag guarantees that the `room` callback will run after this function returns true. */
bool upload_full(const struct upload *upload)
{
    return upload->waits;
}

/* Free a closed upload once nothing is in flight. For an open upload, run the `flushed` or `room`
 * callback if it is due. */
static void settle(struct upload *upload)
{
    if (upload->calls == NULL) {
        if (upload->pending_count == 0) upload_free(upload);
    } else if (upload->flushing && (upload->pending_count == 0 || upload->err != 0)) {
        upload->flushing = false;
        upload->calls->flushed(upload->arg);
    } else if (upload->waits && !is_full(upload)) {
        upload->waits = false;
        upload->calls->room(upload->arg);
    }
}

static void held_send(struct upload *upload);

static void chunk_done(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct chunk *chunk = CONTAINER_OF(txn, struct chunk, txn);
    struct upload *upload = chunk->upload;
    (void)after_ms;
    free(chunk);
    upload->pending_count--;
    if (err == 0) err = outcome->status;
    if (upload->err == 0) upload->err = err;
    if (upload->pending_count == 0 && upload->held.len > 0 && upload->err == 0) held_send(upload);
    settle(upload);
}

static void chunk_send(struct upload *upload)
{
    struct buf payloads[TXN_CHUNKS_MAX] = {{0}};
    struct txn_record records[TXN_CHUNKS_MAX];
    struct slice bytes = buf_bytes(&upload->chunk);
    uint64_t from = upload->at - bytes.len, part = from / FILE_PART_BYTES;
    if (part != upload->part) {
        upload->part = part;
        upload->last = upload->n = 0;
    }
    unsigned count = 0;
    for (size_t done = 0; done < bytes.len; count++) {
        size_t room = FILE_CHUNK_BYTES - (from + done) % FILE_CHUNK_BYTES, left = bytes.len - done;
        struct slice some = {(const uint8_t *)bytes.data + done, left < room ? left : room};
        CHECK(count < TXN_CHUNKS_MAX);
        digest_add(&upload->digest, some);
        part_record_encode(from + done, &upload->digest, some, &payloads[count]);
        records[count] =
            (struct txn_record){.kind = PART_RECORD, .payload = buf_bytes(&payloads[count])};
        done += some.len;
    }
    const struct txn_check check = part_ends_at(upload->last);
    const struct txn txn = {
        .stream =
            file_part_stream(upload->stream, (struct slice){upload->data, FILE_DATA_BYTES}, part),
        .producer = slice_str(upload->producer),
        .n = ++upload->n,
        .checks = &check,
        .checks_count = 1,
        .records = records,
        .records_count = count};
    struct chunk *chunk = mem_zero(sizeof(*chunk));
    chunk->upload = upload;
    chunk->txn =
        (struct client_txn){.txn = &txn, .deadline_ms = UPLOAD_LATE_MS, .done = chunk_done};
    upload->last += count;
    upload->pending_count++;
    upload->chunk.len = 0;
    client_txn(upload->client, &chunk->txn);
    for (unsigned i = 0; i < count; i++)
        buf_free(&payloads[i]);
}

static void bytes_add(struct upload *upload, struct slice bytes)
{
    const uint8_t *from = bytes.data;
    while (bytes.len > 0 && upload->err == 0) {
        if (upload->at % FILE_PART_BYTES == 0 && upload->pending_count > 0) {
            buf_put(&upload->held, from, bytes.len);
            return;
        }
        /* Chunks end at multiples of FILE_CHUNK_BYTES, so no chunk spans two parts. */
        size_t room = FILE_CHUNK_BYTES - upload->at % FILE_CHUNK_BYTES;
        size_t part = bytes.len < room ? bytes.len : room;
        buf_put(&upload->chunk, from, part);
        upload->at += part;
        from += part;
        bytes.len -= part;
        bool paired = upload->pending_count >= UPLOAD_WINDOW_MAX &&
                      upload->chunk.len <= FILE_CHUNK_BYTES && upload->at % FILE_PART_BYTES != 0;
        if (part == room && !paired) chunk_send(upload);
    }
}

static void held_send(struct upload *upload)
{
    struct buf held = upload->held;
    upload->held = (struct buf){0};
    bytes_add(upload, buf_bytes(&held));
    buf_free(&held);
    if (upload->flushing && upload->chunk.len > 0) chunk_send(upload);
}

void upload_write(struct upload *upload, struct slice bytes)
{
    CHECK(bytes.len <= upload->size - upload_at(upload));
    bytes_add(upload, bytes);
    upload->waits = is_full(upload);
}

bool upload_flush(struct upload *upload)
{
    if (upload->chunk.len > 0 && upload->err == 0) chunk_send(upload);
    upload->waits = false;
    upload->flushing = upload->pending_count > 0 && upload->err == 0;
    return !upload->flushing;
}

int upload_err(const struct upload *upload)
{
    return upload->err;
}

void upload_digest(const struct upload *upload, uint8_t out[SHA_BYTES])
{
    CHECK(upload->at == upload->size);
    digest_end(&upload->digest, out);
}

void upload_close(struct upload *upload)
{
    upload->calls = NULL;
    buf_free(&upload->held);
    settle(upload);
}
