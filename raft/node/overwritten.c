/* raft/node/overwritten.c -- see overwritten.h.
 *
 * One job at a time appends what has gathered. A job with nothing to append only opens the file,
 * which is how its removal is noticed. A write that a crash tore is overwritten by the next one. */
#include "raft/node/overwritten.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/env/job.h"
#include "raft/wire/frame.h"

enum { PATH_BYTES = 4096, FRAME_ENTRY = 1 };

static const char head[12] = "parlyovw\1\0\0\0"; /* With the version. */

struct overwritten {
    struct env *env;
    struct diag *diag;
    char dir[PATH_BYTES], path[PATH_BYTES + sizeof(OVERWRITTEN_FILE)];
    bool reporting;
    uint64_t file_bytes, file_count; /* What is whole in the file; no bytes: there is none yet. */
    struct buf pending;              /* Frames that are not in the file yet, */
    uint64_t pending_count;
    uint64_t pending_ms; /* since then. */
    uint64_t check_ms; /* When the next job is due, if nothing is pending or the last one failed. */
    bool failing, overflowed;
    uint8_t warned_of;        /* The node that a peer warned of, */
    uint64_t warned_until_ms; /* and until when that counts. */
    struct job_list jobs;
};

/* ---- reading ---- */

struct reading {
    int (*each)(void *arg, const struct overwritten_entry *entry); /* May be NULL. */
    void *arg;
    uint64_t bytes, count; /* They cover only complete entries. */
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

static int file_read(struct env *env, const char *path, struct reading *reading)
{
    struct env_file *file;
    struct frame_parser parser = {0};
    uint8_t piece[64 * 1024];
    uint64_t at = sizeof(head);
    size_t got = 0;
    int err = env_file_open(env, path, ENV_READ, &file);
    if (err != 0) return err;
    err = env_file_read(env, file, piece, sizeof(head), 0, &got);
    if (err == 0 && (got < sizeof(head) || memcmp(piece, head, sizeof(head)) != 0))
        err = ERR_CORRUPT;
    if (err == 0) reading->bytes = sizeof(head);
    for (; err == 0 && got > 0; at += got) {
        err = env_file_read(env, file, piece, sizeof(piece), at, &got);
        if (err == 0)
            err = frame_feed(&parser, (struct slice){piece, got}, FRAME_BYTES_MAX, frame_read,
                             reading);
    }
    frame_parser_free(&parser);
    env_file_close(env, file);
    return err == ERR_TOO_BIG || (err == 0 && reading->bytes != at) ? ERR_CORRUPT : err;
}

int overwritten_read(struct env *env, const char *path, const struct data_keys *keys,
                     int (*each)(void *arg, const struct overwritten_entry *entry), void *arg)
{
    (void)keys;
    return file_read(env, path, &(struct reading){.each = each, .arg = arg});
}

/* ---- writing ---- */

struct append {
    struct job job;
    struct overwritten *owner; /* The worker reads only its env and paths. */
    uint64_t offset, count;
    struct buf frames;
    int err;
};

static void append_run(struct job *job) /* On a worker. */
{
    struct append *append = CONTAINER_OF(job, struct append, job);
    struct env *env = append->owner->env;
    struct env_file *file;
    bool first = append->offset == 0;
    int err = env_file_open(env, append->owner->path, ENV_WRITE | (first ? ENV_CREATE : 0), &file);
    append->err = err;
    if (err != 0) return;
    if (first) err = env_file_write(env, file, head, sizeof(head), 0);
    if (err == 0 && append->frames.len > 0)
        err = env_file_write(env, file, append->frames.data, append->frames.len,
                             first ? sizeof(head) : append->offset);
    if (err == 0 && (first || append->frames.len > 0)) err = env_file_sync(env, file);
    if (err == 0 && first) err = env_dir_sync(env, append->owner->dir);
    env_file_close(env, file);
    append->err = err;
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
    bool removed = append->err == ERR_NOT_FOUND && append->offset > 0;
    bool failing = append->err != 0 && !removed;
    if (failing && !o->failing)
        diag_error(o->diag, "node", "cannot write %s, retrying: %s", o->path,
                   err_text(append->err));
    o->failing = failing;
    if (removed) {
        diag_info(o->diag, "node", "%s was removed; possible loss is no longer reported", o->path);
        o->reporting = o->overflowed = false;
        o->file_bytes = o->file_count = o->warned_until_ms = 0;
    } else if (!failing) {
        o->file_bytes = (append->offset == 0 ? sizeof(head) : append->offset) + append->frames.len;
        o->file_count += append->count;
        pending_drop(o, append->frames.len, append->count);
    }
}

static void append_release(struct job *job)
{
    buf_free(&CONTAINER_OF(job, struct append, job)->frames);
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
    bool news = !o->failing && (o->pending.len > 0 || o->file_bytes == 0);
    if (o->jobs.first != NULL || (!news && now_ms < o->check_ms)) return;
    struct append *append = mem_zero(sizeof(*append));
    append->owner = o;
    append->offset = o->file_bytes;
    append->count = o->pending_count;
    buf_keep(&append->frames, buf_bytes(&o->pending));
    o->check_ms = now_ms + OVERWRITTEN_CHECK_MS;
    job_start(o->env, &o->jobs, &append_kind, &append->job);
}

/* ---- what the node tells it ---- */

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
    size_t at = frame_begin(&o->pending, FRAME_ENTRY);
    buf_u16(&o->pending, entry->part);
    buf_u64(&o->pending, entry->index);
    buf_u64(&o->pending, entry->term);
    buf_put(&o->pending, entry->data.data, entry->data.len);
    frame_end(&o->pending, at);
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

/* ---- life ---- */

struct overwritten *overwritten_open(struct env *env, const char *dir, struct diag *diag)
{
    struct overwritten *o = mem_zero(sizeof(*o));
    struct reading reading = {0};
    o->env = env;
    o->diag = diag;
    snprintf(o->dir, sizeof(o->dir), "%s", dir);
    snprintf(o->path, sizeof(o->path), "%s/" OVERWRITTEN_FILE, dir);
    o->reporting = file_read(env, o->path, &reading) != ERR_NOT_FOUND;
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
