/* log/store/scrub.c -- a slow walk over all runs that reads every block from the disk and checks
 * it, so that damage is found while other nodes still have the rows.
 *
 * Happy path: a pass takes the runs there are when it begins, by number, and in each step about one
 * MiB of the next one: whole frames, whose checksums are enough. What merges write meanwhile was
 * read and checked by them.
 * Failure modes: a run with a damaged frame, or one that cannot be read again and again, is marked;
 * the walk goes on with the next.
 * Invariant: one step is under way at most; between two nothing is held, and runs may go. */
#include <stdlib.h>

#include "log/base/aligned.h"
#include "log/store/store_impl.h"

enum {
    /* For a step that begins with a frame that is larger: the footer may be. */
    LARGE_BYTES = RUN_FOOTER_BYTES_MAX + 2 * ENV_DIRECT_BYTES,
    TRIES_MAX = 10, /* Of reading one place: then its sectors are lost. */
};

struct scrub_job {
    struct job job;
    struct store *store;
    struct run *run;
    uint64_t number;
    uint64_t offset; /* Where the next frame begins. */
    int answer;      /* 1: there is more; 0: the run is whole; or an error. */
};

/* ---- worker ---- */

/* A piece of the file, read past the page cache: what matters is what the disk has. */
struct piece {
    uint8_t *data;
    uint64_t at; /* Its place in the file. */
    size_t bytes;
};

static int piece_read(struct scrub_job *job, size_t bytes_max, struct piece *piece)
{
    char path[STORE_PATH_BYTES_MAX];
    struct data_reader *file;
    run_path(path, job->store->folder.path, job->number);
    int err = data_reader_open(job->store->env, path, run_key(job->run), true, &file);
    if (err != 0) return err == ERR_NOT_FOUND ? ERR_CORRUPT : err;
    piece->at = job->offset / ENV_DIRECT_BYTES * ENV_DIRECT_BYTES;
    piece->data = aligned_create(ENV_DIRECT_BYTES, bytes_max);
    err = data_reader_read(file, piece->data, bytes_max, piece->at, &piece->bytes);
    data_reader_close(file);
    return err;
}

/* Check the whole frames of the piece and go on behind them. 1: there are others. */
static int frames_check(struct scrub_job *job, const struct piece *piece)
{
    const uint64_t id = run_facts(job->run)->id, bytes = run_file_bytes(job->run);
    const uint64_t tail = bytes - RUN_TAIL_BYTES, end = piece->at + piece->bytes;
    struct run_link footer;
    uint64_t head_id = id;
    if (piece->at == 0 && run_head_get(piece->data, &head_id) != 0) return ERR_CORRUPT;
    if (head_id != id) return ERR_CORRUPT;
    while (job->offset < tail) {
        const uint8_t *frame = piece->data + (job->offset - piece->at);
        size_t frame_bytes = 0;
        if (end < job->offset + RUN_FRAME_BYTES) return end < tail ? 1 : ERR_CORRUPT;
        if (run_frame_size((struct slice){frame, RUN_FRAME_BYTES}, RUN_FOOTER_BYTES_MAX,
                           &frame_bytes) != 0)
            return ERR_CORRUPT;
        if (job->offset + frame_bytes > tail) return ERR_CORRUPT;
        if (job->offset + frame_bytes > end) return 1;
        if (!run_frame_whole((struct slice){frame, frame_bytes}, id, job->offset))
            return ERR_CORRUPT;
        job->offset += frame_bytes;
    }
    if (end < bytes) return 1;
    return run_tail_get(piece->data + (tail - piece->at), id, &footer);
}

static int piece_check(struct scrub_job *job, size_t bytes_max)
{
    struct piece piece = {0};
    int answer = piece_read(job, bytes_max, &piece);
    bool short_read = piece.bytes < bytes_max && piece.at + piece.bytes < run_file_bytes(job->run);
    if (answer == 0) answer = short_read ? ERR_CORRUPT : frames_check(job, &piece);
    aligned_destroy(piece.data);
    return answer;
}

static void scrub_run(struct job *base)
{
    struct scrub_job *job = CONTAINER_OF(base, struct scrub_job, job);
    uint64_t offset = job->offset;
    job->answer = piece_check(job, STORE_SCRUB_BYTES);
    if (job->answer == 1 && job->offset == offset) job->answer = piece_check(job, LARGE_BYTES);
    if (job->answer == 1 && job->offset == offset) job->answer = ERR_CORRUPT;
}

/* ---- loop ---- */

static void scrub_done(struct job *base)
{
    struct scrub_job *job = CONTAINER_OF(base, struct scrub_job, job);
    struct scrub *scrub = &job->store->scrub;
    scrub->busy = false;
    scrub->offset = job->offset;
    if (err_passes(job->answer) && ++scrub->failed_count < TRIES_MAX) return;
    scrub->failed_count = 0;
    if (job->answer > 0) return;
    if (job->answer < 0) run_blame(job->run);
    scrub->number = job->number + 1;
    scrub->offset = 0;
}

static void scrub_release(struct job *base)
{
    struct scrub_job *job = CONTAINER_OF(base, struct scrub_job, job);
    run_unref(job->run);
}

static const struct job_kind scrub_kind = {scrub_run, scrub_done, scrub_release, ENV_CLASS_IDLE};

/* The place in the manifest of the run whose turn it is; runs_count: none is left. */
static unsigned place_next(const struct store *store)
{
    const struct manifest *manifest = &store->folder.manifest;
    unsigned next = manifest->runs_count;
    for (unsigned i = 0; i < manifest->runs_count; i++) {
        uint64_t number = manifest->runs[i].number;
        if (number < store->scrub.number || number >= store->scrub.end) continue;
        if (next == manifest->runs_count || number < manifest->runs[next].number) next = i;
    }
    return next;
}

bool store_scrub(struct store *store)
{
    struct scrub *scrub = &store->scrub;
    if (scrub->busy) return true;
    if (scrub->end == 0)
        *scrub = (struct scrub){.end = store->folder.run_next, .passed_ms = scrub->passed_ms};
    unsigned place = place_next(store);
    if (place == store->folder.manifest.runs_count) {
        scrub->end = 0;
        scrub->passed_ms = env_wall_ms(store->env);
        return false;
    }
    uint64_t number = store->folder.manifest.runs[place].number;
    struct scrub_job *job = mem_zero(sizeof(*job));
    job->store = store;
    job->run = store->view->runs[place];
    run_ref(job->run);
    job->number = number;
    job->offset = number == scrub->number && scrub->offset != 0 ? scrub->offset : RUN_HEAD_BYTES;
    scrub->number = number;
    scrub->busy = true;
    job_start(store->env, &store->jobs, &scrub_kind, &job->job);
    return true;
}
