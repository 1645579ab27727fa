/* admin/data/bytes.c -- see bytes.h.
 *
 * A file comes as it does by a front-end: noted as due, announced, counted, uploaded, marked as
 * done and as carried. So one whose message never follows is removed after a day. */
#include "admin/data/bytes.h"

#include <stdio.h>

#include "admin/cli/sync.h"
#include "chatd/files/cluster_download.h"
#include "chatd/files/cluster_upload.h"
#include "chatd/files/gc.h"
#include "chatd/files/quota.h"
#include "chatd/files/remove.h"
#include "chatd/proto/secret.h"

struct asking {
    struct file_ask ask;
    struct sync sync;
};

static void asked(struct file_ask *ask, int err)
{
    sync_done(&CONTAINER_OF(ask, struct asking, ask)->sync, err);
}

static int ask_file(struct cli_link *link, struct asking *asking, struct slice id)
{
    asking->ask.told = asked;
    file_ask(&asking->ask, link->client, id);
    return sync_wait(link, &asking->sync);
}

/* ---- in ---- */

/* Set attributes of a file that is still the one that was read. */
static int file_set(struct cli_link *link, const struct file_ask *ask, const struct txn_set sets[],
                    unsigned count)
{
    char stream[FILE_STREAM_BYTES];
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_ABOUT), .number = ask->file.about_version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_GONE)}};
    return sync_txn(link, &(struct txn){.stream = file_stream(stream, slice_str(ask->id)),
                                        .checks = checks,
                                        .checks_count = ARRAY_COUNT(checks),
                                        .sets = sets,
                                        .sets_count = count});
}

static int announce(struct cli_link *link, const struct file_ask *ask, struct file file)
{
    char secret[SECRET_BYTES + 1], data[SECRET_MARK_BYTES + 1];
    char key[DUE_KEY_BYTES + 1], owner[CHAT_KEY_BYTES];
    struct buf about = {0};
    secret_make(secret);
    secret_mark(slice_str(secret), data);
    file.data = slice_str(data);
    file.hashed = true;
    file.until_ms = env_wall_ms(link->env) + FILE_LIFE_MS;
    file_about_encode(&file, &about);
    snprintf(owner, sizeof(owner), FILE_OWNER "%.*s", (int)file.user.len,
             (const char *)file.user.data);
    const struct txn_set due = {.key = due_key(key, file.until_ms, slice_str(ask->id)),
                                .value = slice_str(DUE_FILE)};
    const struct txn_set sets[] = {{.key = slice_str(FILE_ABOUT), .value = buf_bytes(&about)},
                                   {.key = slice_str(owner), .value = slice_str(VALUE_SET)}};
    int err = sync_txn(
        link, &(struct txn){.stream = slice_str(DUE_STREAM), .sets = &due, .sets_count = 1});
    if (err == 0) err = file_set(link, ask, sets, ARRAY_COUNT(sets));
    buf_free(&about);
    return err == ERR_REJECTED ? 0 : err; /* It was announced meanwhile. */
}

/* Afterwards asking tells of the file. One that is half removed is removed first. */
static int ensure(struct cli_link *link, struct asking *asking, const struct file *file,
                  struct slice id)
{
    int err = ask_file(link, asking, id);
    if (err == ERR_NOT_FOUND && asking->ask.file.gone) {
        file_remove(link->client, id, 0, sync_done, &asking->sync);
        err = sync_wait(link, &asking->sync);
        if (err == 0) err = ask_file(link, asking, id);
    }
    if (err != ERR_NOT_FOUND) return err;
    err = announce(link, &asking->ask, *file);
    return err == 0 ? ask_file(link, asking, id) : err;
}

static void counted(void *sync, int err, uint64_t used)
{
    (void)used;
    sync_done(sync, err);
}

static void opened(void *sync, int err, uint64_t at)
{
    (void)at;
    sync_done(sync, err);
}

static void woken(void *sync)
{
    sync_done(sync, 0);
}

static int pour(struct cli_link *link, struct upload *upload, struct sync *sync, uint64_t size,
                bytes_source source, void *arg)
{
    uint8_t chunk[FILE_CHUNK_BYTES];
    int err = 0;
    for (uint64_t at = 0; at < size && err == 0;) {
        int64_t got = source(arg, chunk, size - at < sizeof(chunk) ? size - at : sizeof(chunk));
        if (got <= 0) return got < 0 ? (int)got : ERR_CORRUPT;
        uint64_t there = upload_at(upload) - at; /* Of an earlier attempt. */
        if (there < (uint64_t)got)
            upload_write(upload, (struct slice){chunk + there, (uint64_t)got - there});
        at += (uint64_t)got;
        if (upload_full(upload)) err = sync_wait(link, sync);
        if (err == 0) err = upload_err(upload);
    }
    if (err == 0 && !upload_flush(upload)) err = sync_wait(link, sync);
    return err != 0 ? err : upload_err(upload);
}

static int send_bytes(struct cli_link *link, const struct file *file, bytes_source source,
                      void *arg)
{
    static const struct upload_calls CALLS = {.opened = opened, .room = woken, .flushed = woken};
    struct uploads uploads = {0};
    struct sync sync = {0};
    uint8_t sha[SHA_BYTES];
    struct upload *upload = upload_open(link->client, &uploads, file, &CALLS, &sync);
    int err = sync_wait(link, &sync);
    if (err == 0) err = pour(link, upload, &sync, file->size, source, arg);
    if (err == 0) upload_digest(upload, sha);
    if (err == 0 && memcmp(sha, file->sha, SHA_BYTES) != 0) err = ERR_CORRUPT;
    upload_close(upload);
    return err;
}

static int carry(struct cli_link *link, const struct file_ask *ask)
{
    char key[CHAT_KEY_BYTES];
    uint8_t now[8];
    put_u64(now, (uint64_t)env_wall_ms(link->env));
    const struct txn_set sets[] = {
        {.key = slice_str(FILE_DONE), .value = {ask->file.sha, SHA_BYTES}},
        {.key = slice_str(FILE_USE), .value = {now, sizeof(now)}},
        {.key = KEY_IN(key, FILE_CHAT, ask->file.chat), .value = slice_str(VALUE_SET)}};
    return file_set(link, ask, sets, ARRAY_COUNT(sets));
}

int bytes_put(struct cli_link *link, const struct file *file, bytes_source source, void *arg,
              char id[FILE_ID_BYTES + 1])
{
    struct asking asking = {.sync = {0}};
    const struct file *known = &asking.ask.file;
    file_id_known(file, slice_str(""), id);
    int err = ensure(link, &asking, file, slice_str(id));
    if (err == 0 && !known->done) { /* It counts for its sender, but no quota refuses it. */
        quota_take(link->client, slice_str(id), known, UINT64_MAX, counted, &asking.sync);
        err = sync_wait(link, &asking.sync);
    }
    if (err == 0 && !known->done && known->size > 0) err = send_bytes(link, known, source, arg);
    if (err == 0) err = carry(link, &asking.ask);
    file_ask_end(&asking.ask);
    return err;
}

/* ---- out ---- */

struct fetching {
    const struct bytes_sink *sink;
    void *arg;
    struct sha sha;
};

static int fetched(struct fetching *fetching, struct slice bytes)
{
    sha_add(&fetching->sha, bytes);
    return fetching->sink->take(fetching->arg, bytes);
}

static int from_cluster(struct cli_link *link, const struct file *file, struct fetching *fetching)
{
    static const struct download_calls CALLS = {.ready = woken};
    struct sync sync = {0};
    int err = 0;
    struct download *download = download_open(link->client, file, 0, file->size, &CALLS, &sync);
    while (err == 0 && !download_done(download)) {
        struct slice bytes = download_next(download);
        err = bytes.len > 0 ? fetched(fetching, bytes) : download_err(download);
        if (err == 0 && bytes.len == 0 && !download_done(download)) err = sync_wait(link, &sync);
    }
    download_close(download);
    return err;
}

static int from_bucket(struct in_bucket *in, const struct file *file, struct fetching *fetching)
{
    struct buf bytes = {0};
    int err = 0;
    for (uint64_t at = 0; at < file->size && err == 0; at += bytes.len) {
        err = in_bucket_read(in, file, at, &bytes);
        if (err == 0) err = fetched(fetching, buf_bytes(&bytes));
    }
    buf_free(&bytes);
    return err;
}

static int fetch(struct in_bucket *in, const struct file *file, struct fetching fetching)
{
    uint8_t digest[SHA_BYTES];
    sha_init(&fetching.sha);
    sha_begin(&fetching.sha);
    int err = file_in_bucket(file) ? from_bucket(in, file, &fetching)
                                   : from_cluster(in->link, file, &fetching);
    sha_end(&fetching.sha, digest);
    sha_close(&fetching.sha);
    return err == 0 && memcmp(digest, file->sha, SHA_BYTES) != 0 ? ERR_CORRUPT : err;
}

int bytes_get(struct in_bucket *in, struct slice id, const struct bytes_sink *sink, void *arg)
{
    struct asking asking = {.sync = {0}};
    const struct file *file = &asking.ask.file;
    int err = ask_file(in->link, &asking, id);
    if (err == 0) err = file->done ? sink->begin(arg, file) : ERR_NOT_FOUND;
    if (err == 0 && file->size > 0)
        err = fetch(in, file, (struct fetching){.sink = sink, .arg = arg});
    file_ask_end(&asking.ask);
    return err;
}
