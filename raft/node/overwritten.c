/* raft/node/overwritten.c -- see overwritten.h.
 *
 * An encrypted file cannot be appended to, so a background job replaces the file with a copy that
 * includes the pending entries. Only one job runs at a time. The job also re-encrypts the file
 * after a key change. With nothing to write, the job only checks that the file still exists. */
#include "raft/node/overwritten.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/crypt/data_file.h"
#include "log/env/job.h"
#include "raft/wire/frame.h"

enum { PATH_BYTES = 4096, FRAME_ENTRY = 1 };

[[gnu::nonstring]] static const char head[12] =
    "parlyovw\1\0\0\0"; /* The magic and the format version. */

struct overwritten {
    struct env *env;
    struct diag *diag;
    char dir[PATH_BYTES], path[PATH_BYTES + sizeof(OVERWRITTEN_FILE)];
    char new_path[PATH_BYTES + sizeof(OVERWRITTEN_FILE ".new")];
    const struct data_keys *keys;
    key_id_t key_id; /* The file's key. */
    /* The keys of the file's other versions. Those versions may remain on disk until the file has
     * been replaced durably. */
    struct key_usage replacing;
    bool reporting;
    /* The size and entry count of the file's intact part. file_bytes is 0 if there is no file. */
    uint64_t file_bytes, file_count;
    struct buf pending; /* Frames that are not in the file yet. */
    uint64_t pending_count;
    uint64_t pending_ms; /* When the oldest pending frame was added. */
    uint64_t check_ms;   /* When to next check that the file exists, or to retry a failed write. */
    bool failing, overflowed;
    /* A peer has warned us that the node with this number lost part of its log. */
    uint8_t warned_of;
    uint64_t warned_until_ms; /* When the peer's warning expires. */
    struct job_list jobs;
};

static void entry_put(struct buf *out, const struct overwritten_entry *entry)
{
    size_t at = frame_begin(out, FRAME_ENTRY);
    buf_u16(out, entry->part);
    buf_u64(out, entry->index);
    buf_u64(out, entry->term);
    buf_put(out, entry->data.data, entry->data.len);
    frame_end(out, at);
}

/* ---- reading ---- */

struct reading {
    int (*each)(void *arg, const struct overwritten_entry *entry); /* May be NULL. */
    void *arg;
    uint64_t bytes, count; /* Totals up to the last complete entry. */
    key_id_t key_id;
};

static int frame_read(void *arg, uint8_t kind, struct slice body)
{
    struct reading *reading = arg;
    struct reader r = reader_of(body);
    struct overwritten_entry entry = {.part = read_u16(&r)};
    entry.index = read_u64(&r);
    entry.term = read_u64(&r);
    entry.data = read_bytes(&r, reader_left(&r));
    if (kind != FRAME_ENTRY || r.failed) return ERR_CORRUPT;
    reading->bytes += FRAME_HEAD_BYTES + body.len;
    reading->count++;
    return reading->each == NULL ? 0 : reading->each(reading->arg, &entry);
}

static int file_read(struct env *env, const char *path, const struct data_keys *keys,
                     struct reading *reading)
{
    struct data_reader *file;
    struct frame_parser parser = {0};
    /* Read one piece at a time, so that a damaged piece does not hide the intact data before it. */
    uint8_t piece[DATA_PIECE_BYTES];
    uint64_t at = sizeof(head);
    size_t got = 0;
    struct file_key key;
    int err = data_file_key(env, path, keys, &key);
    if (err == 0) {
        reading->key_id = key.id;
        err = data_reader_open(env, path, &key, false, &file);
    }
    if (err != 0) return err;
    err = data_reader_read(file, piece, sizeof(head), 0, &got);
    if (err == 0 && (got < sizeof(head) || memcmp(piece, head, sizeof(head)) != 0))
        err = ERR_CORRUPT;
    if (err == 0) reading->bytes = sizeof(head);
    for (; err == 0 && got > 0; at += got) {
        err = data_reader_read(file, piece, sizeof(piece) - at % sizeof(piece), at, &got);
        if (err == 0)
            err = frame_feed(&parser, (struct slice){piece, got}, FRAME_BYTES_MAX, frame_read,
                             reading);
    }
    frame_parser_free(&parser);
    data_reader_close(file);
    return err == ERR_TOO_BIG || (err == 0 && reading->bytes != at) ? ERR_CORRUPT : err;
}

int overwritten_read(struct env *env, const char *path, const struct data_keys *keys,
                     int (*each)(void *arg, const struct overwritten_entry *entry), void *arg)
{
    return file_read(env, path, keys, &(struct reading){.each = each, .arg = arg});
}

/* ---- writing ---- */

struct append {
    struct job job;
    struct overwritten *owner; /* The worker reads only the owner's env and paths. */
    bool exists, writes;
    struct buf frames;
    uint64_t count;                  /* The number of frames. */
    struct data_keys keys;           /* The keys for reading the old file. */
    struct file_key key;             /* The key for writing the new file. */
    uint64_t file_bytes, file_count; /* The new file's length and number of entries. */
    int err;
};

static int entry_copy(void *arg, const struct overwritten_entry *entry)
{
    struct buf frame = {0};
    entry_put(&frame, entry);
    int err = data_writer_put(arg, buf_bytes(&frame));
    buf_free(&frame);
    return err;
}

/* Write the new file: the intact entries of the old one, and then the new frames. */
static int copy_write(struct append *append)
{
    const struct overwritten *o = append->owner;
    struct data_writer *file;
    int err = data_writer_open(o->env, o->new_path, &append->key, &file);
    if (err != 0) return err;
    struct reading old = {.each = entry_copy, .arg = file};
    err = data_writer_put(file, (struct slice){head, sizeof(head)});
    if (err == 0) err = file_read(o->env, o->path, &append->keys, &old);
    if (err == ERR_NOT_FOUND && !append->exists) err = 0;
    if (err == 0 || err == ERR_CORRUPT) err = data_writer_put(file, buf_bytes(&append->frames));
    if (err == 0) err = data_writer_finish(file);
    data_writer_close(file);
    append->file_bytes = (old.bytes > 0 ? old.bytes : sizeof(head)) + append->frames.len;
    append->file_count = old.count + append->count;
    return err;
}

static void append_run(struct job *job) /* Runs on a worker thread. */
{
    struct append *append = CONTAINER_OF(job, struct append, job);
    const struct overwritten *o = append->owner;
    struct env_file *file;
    if (!append->writes) {
        append->err = env_file_open(o->env, o->path, ENV_READ, &file);
        if (append->err == 0) env_file_close(o->env, file);
        return;
    }
    append->err = copy_write(append);
    if (append->err == 0) append->err = env_replace(o->env, o->dir, o->new_path, o->path);
    if (append->err != 0) (void)!env_unlink(o->env, o->new_path);
}

static void pending_drop(struct overwritten *o, size_t bytes, uint64_t count)
{
    if (bytes > 0) memmove(o->pending.data, o->pending.data + bytes, o->pending.len - bytes);
    o->pending.len -= bytes;
    o->pending_count -= count;
    if (o->pending.len == 0) buf_free(&o->pending);
}

static void append_done(struct job *job)
{
    const struct append *append = CONTAINER_OF(job, struct append, job);
    struct overwritten *o = append->owner;
    bool removed = append->err == ERR_NOT_FOUND && append->exists;
    bool failing = append->err != 0 && !removed;
    bool renamed = append->writes && (append->err == 0 || append->err == ERR_UNKNOWN);
    if (!failing) o->replacing = (struct key_usage){0};
    if (failing && !o->failing)
        diag_error(o->diag, "node", "cannot write %s, retrying: %s", o->path,
                   err_text(append->err));
    o->failing = failing;
    if (removed) {
        diag_info(o->diag, "node", "%s was removed; possible loss is no longer reported", o->path);
        o->reporting = o->overflowed = false;
        o->file_bytes = o->file_count = o->warned_until_ms = 0;
    } else if (renamed) {
        if (failing && append->exists) key_usage_add(&o->replacing, o->key_id, o->file_bytes);
        o->key_id = append->key.id;
        o->file_bytes = append->file_bytes;
        o->file_count = append->file_count;
        pending_drop(o, append->frames.len, append->count);
    }
}

static void append_release(struct job *job)
{
    struct append *append = CONTAINER_OF(job, struct append, job);
    buf_free(&append->frames);
    data_keys_wipe(&append->keys);
}

static const struct job_kind append_kind = {append_run, append_done, append_release,
                                            ENV_CLASS_CHECKPOINT};

void overwritten_tick(struct overwritten *o)
{
    uint64_t now_ms = env_now_ms(o->env);
    if (o->pending.len > 0 && now_ms < o->warned_until_ms) overwritten_suspect(o, o->warned_of);
    if (!o->reporting) {
        if (now_ms - o->pending_ms > OVERWRITTEN_SPARE_MS)
            pending_drop(o, o->pending.len, o->pending_count);
        return;
    }
    bool writes = o->pending.len > 0 || o->file_bytes == 0 || o->replacing.count > 0 ||
                  o->key_id != data_keys_writing(o->keys);
    bool write_now = writes && !o->failing;
    if (o->jobs.first != NULL || (!write_now && now_ms < o->check_ms)) return;
    struct append *append = mem_zero(sizeof(*append));
    append->owner = o;
    append->exists = o->file_bytes > 0;
    append->writes = writes;
    if (writes) {
        if (o->keys != NULL) append->keys = *o->keys;
        file_key_create(o->env, o->keys, &append->key);
        if (key_usage_of(&o->replacing, append->key.id) == 0)
            key_usage_add(&o->replacing, append->key.id, o->file_bytes + sizeof(head));
    }
    append->count = o->pending_count;
    buf_keep(&append->frames, buf_bytes(&o->pending));
    o->check_ms = now_ms + OVERWRITTEN_CHECK_MS;
    job_start(o->env, &o->jobs, &append_kind, &append->job);
}

/* ---- events from the node ---- */

void overwritten_add(struct overwritten *o, const struct overwritten_entry *entry)
{
    size_t limit = o->reporting ? OVERWRITTEN_BYTES_MAX : OVERWRITTEN_SPARE_BYTES_MAX;
    if (MUTANT(overwritten_dropped)) return;
    if (o->file_bytes + o->pending.len + entry->data.len > limit) {
        if (o->reporting && !o->overflowed)
            diag_error(o->diag, "node", "%s is full; further entries are not saved", o->path);
        o->overflowed = o->reporting;
        return;
    }
    if (o->pending.len == 0) o->pending_ms = env_now_ms(o->env);
    entry_put(&o->pending, entry);
    o->pending_count++;
}

void overwritten_suspect(struct overwritten *o, uint8_t node)
{
    if (o->reporting) return;
    o->reporting = true;
    diag_error(o->diag, "node",
               "acknowledged writes may be lost: node %u voted after it was restored from an older "
               "copy; overwritten entries are saved in %s",
               (unsigned)node, o->path);
}

void overwritten_warn(struct overwritten *o, uint8_t node)
{
    o->warned_of = node;
    o->warned_until_ms = env_now_ms(o->env) + OVERWRITTEN_SPARE_MS;
}

bool overwritten_reports(const struct overwritten *o, uint64_t *entries_count)
{
    *entries_count = o->file_count;
    return o->reporting;
}

void overwritten_key_usage(const struct overwritten *o, struct key_usage *usage)
{
    if (o->file_bytes > 0)
        key_usage_add(usage, o->key_id, data_file_size(o->key_id, o->file_bytes));
    for (unsigned i = 0; i < o->replacing.count; i++)
        key_usage_add(usage, o->replacing.of[i].id, o->replacing.of[i].bytes);
}

/* ---- lifecycle ---- */

struct overwritten *overwritten_open(struct env *env, const char *dir, const struct data_keys *keys,
                                     struct diag *diag)
{
    struct overwritten *o = mem_zero(sizeof(*o));
    struct reading reading = {0};
    o->env = env;
    o->diag = diag;
    snprintf(o->dir, sizeof(o->dir), "%s", dir);
    snprintf(o->path, sizeof(o->path), "%s/" OVERWRITTEN_FILE, dir);
    snprintf(o->new_path, sizeof(o->new_path), "%s/" OVERWRITTEN_FILE ".new", dir);
    (void)!env_unlink(env, o->new_path); /* Remove any leftover from a crash. */
    o->keys = keys;
    o->reporting = file_read(env, o->path, keys, &reading) != ERR_NOT_FOUND;
    o->key_id = reading.key_id;
    o->file_bytes = reading.bytes;
    o->file_count = reading.count;
    if (o->reporting) diag_error(diag, "node", "acknowledged writes may be lost: see %s", o->path);
    return o;
}

void overwritten_abandon(struct overwritten *o)
{
    jobs_abandon(&o->jobs);
}

void overwritten_close(struct overwritten *o)
{
    jobs_close(o->env, &o->jobs);
    buf_free(&o->pending);
    free(o);
}
