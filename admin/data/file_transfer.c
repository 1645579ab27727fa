/* admin/data/file_transfer.c -- see file_transfer.h.
 *
 * An imported file goes through the same steps as one uploaded to a front-end. It is queued for the
 * garbage collector, created, charged to a quota, uploaded and attached. The garbage collector
 * therefore removes the file if its message is never written. */
#include "admin/data/file_transfer.h"

#include "admin/cli/sync.h"
#include "chatd/files/cluster_download.h"
#include "chatd/files/cluster_upload.h"
#include "chatd/files/quota.h"
#include "chatd/files/remove.h"

/* ---- uploading ---- */

/* Read the file's metadata into `*stored`, creating the file if needed. If an earlier removal of
 * the file was interrupted, finish that removal first. */
static int find_or_create(struct task *task, struct file file, struct file *stored)
{
    int err = file_read(task, file.id, stored);
    if (err == ERR_NOT_FOUND && stored->gone) {
        err = file_remove_as_read(task, stored);
        if (err == 0) err = file_read(task, file.id, stored);
    }
    if (err != ERR_NOT_FOUND) return err;
    file.hashed = true;
    file.until_ms = env_wall_ms(task->env) + FILE_LIFE_MS;
    err = sync_commit(file_due_txn(task, file.id, file.until_ms, DUE_FILE));
    if (err == 0) err = sync_commit(file_create_txn(task, &file));
    /* ERR_REJECTED means that the file was created in the meantime. */
    return err == 0 || err == ERR_REJECTED ? file_read(task, file.id, stored) : err;
}

static void opened(void *task, int err, uint64_t at)
{
    (void)at;
    task_wake(task, err);
}

static void woken(void *task)
{
    task_wake(task, 0);
}

static int copy_to_upload(struct task *task, struct upload *upload, uint64_t size,
                          bytes_source source, void *arg)
{
    uint8_t chunk[FILE_CHUNK_BYTES];
    int err = 0;
    for (uint64_t at = 0; at < size && err == 0;) {
        int64_t got = source(arg, chunk, size - at < sizeof(chunk) ? size - at : sizeof(chunk));
        if (got <= 0) return got < 0 ? (int)got : ERR_CORRUPT;
        uint64_t stored_bytes = upload_at(upload) - at; /* Bytes stored by an earlier attempt. */
        if (stored_bytes < (uint64_t)got)
            upload_write(upload,
                         (struct slice){chunk + stored_bytes, (uint64_t)got - stored_bytes});
        at += (uint64_t)got;
        if (upload_full(upload)) err = task_wait(task);
        if (err == 0) err = upload_err(upload);
    }
    if (err == 0 && !upload_flush(upload)) err = task_wait(task);
    return err != 0 ? err : upload_err(upload);
}

static int send_bytes(struct task *task, const struct file *file, bytes_source source, void *arg)
{
    static const struct upload_calls CALLS = {.opened = opened, .room = woken, .flushed = woken};
    struct uploads uploads = {0};
    uint8_t sha[SHA_BYTES];
    struct upload *upload = upload_open(task->client, &uploads, file, &CALLS, task);
    int err = task_wait(task);
    if (err == 0) err = copy_to_upload(task, upload, file->size, source, arg);
    if (err == 0) upload_digest(upload, sha);
    if (err == 0 && memcmp(sha, file->sha, SHA_BYTES) != 0) err = ERR_CORRUPT;
    upload_close(upload);
    return err;
}

int file_transfer_restore(struct cli_link *link, const struct file *file, struct slice chat,
                          bytes_source source, void *arg)
{
    struct task *task = task_create(link->task->scheduler);
    struct file stored;
    int err = find_or_create(task, *file, &stored);
    /* The file counts toward its sender's quota, but the limit is not enforced. */
    if (err == 0 && !stored.done) err = quota_take(task, &stored, UINT64_MAX);
    if (err == 0 && !stored.done && stored.size > 0) err = send_bytes(task, &stored, source, arg);
    if (err == 0) {
        struct db_txn *txn = file_attach_txn(task, &stored, chat);
        db_set(txn, slice_str(FILE_DONE), (struct slice){stored.sha, SHA_BYTES});
        err = sync_commit(txn);
    }
    task_destroy(task);
    return err;
}

int file_transfer_put(struct cli_link *link, const struct file *file, bytes_source source,
                      void *arg, char id[FILE_ID_BYTES + 1])
{
    struct file wanted = *file;
    file_id_derive(file, slice_str(""), id);
    wanted.id = slice_str(id);
    return file_transfer_restore(link, &wanted, file->chat, source, arg);
}

/* ---- downloading ---- */

struct fetch_state {
    const struct bytes_sink *sink;
    void *arg;
    struct sha sha;
};

static int fetched(void *arg, struct slice bytes)
{
    struct fetch_state *fetching = arg;
    sha_add(&fetching->sha, bytes);
    return fetching->sink->take(fetching->arg, bytes);
}

static int from_bucket(struct in_bucket *in, const struct file *file, struct fetch_state *fetching)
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

static int fetch(struct task *task, struct in_bucket *in, const struct file *file,
                 struct fetch_state fetching)
{
    uint8_t digest[SHA_BYTES];
    sha_init(&fetching.sha);
    sha_begin(&fetching.sha);
    int err = file_in_bucket(file) ? from_bucket(in, file, &fetching)
                                   : download_each(task, file, 0, file->size, fetched, &fetching);
    sha_end(&fetching.sha, digest);
    sha_close(&fetching.sha);
    return err == 0 && memcmp(digest, file->sha, SHA_BYTES) != 0 ? ERR_CORRUPT : err;
}

int file_transfer_get(struct in_bucket *in, struct slice id, const struct bytes_sink *sink,
                      void *arg)
{
    struct task *task = task_create(in->link->task->scheduler);
    struct file file;
    int err = file_read(task, id, &file);
    if (err == 0) err = file.done ? sink->begin(arg, &file) : ERR_NOT_FOUND;
    if (err == 0 && file.size > 0)
        err = fetch(task, in, &file, (struct fetch_state){.sink = sink, .arg = arg});
    task_destroy(task);
    return err;
}
