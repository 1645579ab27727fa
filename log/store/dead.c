/* log/store/dead.c -- see dead.h. */
#include "log/base/mutant.h"
#include "log/store/store_impl.h"
#include "log/stream/piece.h"

enum {
    SAMPLES = 16,
    DROPPED_SHARE = 8, /* A survey is due when the dropped records may be this part of the runs. */
    RUNS_BYTES_MIN = 32 * 1024,
    DELAY_MS = 5000, /* More deletions usually follow. */
    PAUSE_MS = 30 * 1000,
};

/* ---- judging rows ---- */

static bool newer_has(struct merge *newer, struct slice key)
{
    if (newer->valid && slice_compare(newer->row.key, key) < 0) merge_skip(newer, key);
    return newer->valid && slice_equal(newer->row.key, key);
}

static bool is_live(struct dead_filter *filter, struct row *row)
{
    struct slice stream, rest;
    enum row_class class;
    struct row_key head;
    if (!row_key_split(row->key, &stream, &class, &rest)) return true;
    row_key_make(&head, stream, ROW_HEAD, (struct slice){0});
    if (!slice_equal(row_key_bytes(&head), row_key_bytes(&filter->head))) {
        filter->head = head;
        if (newer_has(filter->newer, row_key_bytes(&head)))
            (void)trim_drops(filter->trim, &filter->newer->row);
    }
    return !newer_has(filter->newer, row->key) && !trim_drops(filter->trim, row);
}

static void begin_at(struct dead_filter *filter, uint64_t offset)
{
    dead_close(filter);
    run_iter_open_at(&filter->iter, filter->run, offset);
    filter->open = true;
    filter->head.len = filter->trim->front.len = 0;
    if (!filter->iter.valid) return;
    struct slice key = filter->iter.row.key;
    merge_seek(filter->newer, (struct slice){key.data, (size_t)1 + *(const uint8_t *)key.data});
}

static int error_of(const struct dead_filter *filter)
{
    return filter->iter.err != 0 ? filter->iter.err : filter->newer->err;
}

void dead_close(struct dead_filter *filter)
{
    if (filter->open) run_iter_close(&filter->iter);
    filter->open = false;
}

int dead_sample(struct dead_filter *filter, unsigned *percent)
{
    uint64_t sum = 0, rows_bytes = run_facts(filter->run)->filter_offset;
    int err = 0;
    for (unsigned i = 0; i < SAMPLES && err == 0; i++) {
        size_t bytes = 0, dead_bytes = 0;
        begin_at(filter, rows_bytes * (2 * i + 1) / (2 * (uint64_t)SAMPLES));
        for (; filter->iter.valid && bytes < RUN_ROWS_BYTES; run_iter_next(&filter->iter)) {
            struct row row = filter->iter.row;
            size_t row_bytes = row.key.len + row.value.len;
            bytes += row_bytes;
            if (!is_live(filter, &row)) dead_bytes += row_bytes;
        }
        if (bytes > 0) sum += 100 * dead_bytes / bytes;
        err = error_of(filter);
    }
    dead_close(filter);
    *percent = (unsigned)(sum / SAMPLES);
    return err;
}

static void advance(struct dead_filter *filter)
{
    struct slice stream, rest;
    enum row_class class;
    struct row_key first;
    const struct trim_walk *trim = filter->trim;
    struct slice key = filter->iter.row.key;
    if (trim->front.len > 0 && slice_begins(key, row_key_bytes(&trim->front)) &&
        row_key_split(key, &stream, &class, &rest) && class == ROW_RECORD &&
        row_key_seq(key) < cold_first_hot(&trim->head)) {
        row_key_record(&first, stream, cold_first_hot(&trim->head));
        run_iter_skip(&filter->iter, row_key_bytes(&first));
    } else {
        run_iter_next(&filter->iter);
    }
}

int dead_next(struct dead_filter *filter, struct row *row, bool *live)
{
    if (filter->open)
        advance(filter);
    else
        begin_at(filter, 0);
    if (!filter->iter.valid) return error_of(filter);
    *row = filter->iter.row;
    *live = is_live(filter, row);
    return error_of(filter) != 0 ? error_of(filter) : 1;
}

/* ---- when to look ---- */

static void make_due(struct store *store, index_t index)
{
    struct dead_survey *survey = &store->merging.survey;
    uint64_t after_ms = env_now_ms(store->env) + DELAY_MS;
    survey->dropped_count = 0;
    survey->due = !MUTANT(trims_deferred);
    survey->due_index = index;
    if (survey->after_ms < after_ms) survey->after_ms = after_ms;
}

void dead_note(struct store *store, index_t index, uint64_t records_count)
{
    struct dead_survey *survey = &store->merging.survey;
    uint64_t runs_bytes = 0;
    survey->dropped_count += records_count;
    if (survey->due) {
        if (env_now_ms(store->env) < survey->after_ms) survey->due_index = index;
        return;
    }
    for (unsigned i = 0; i < store->view->runs_count; i++)
        runs_bytes += run_file_bytes(store->view->runs[i]);
    if (runs_bytes >= RUNS_BYTES_MIN &&
        survey->dropped_count >= runs_bytes / DROPPED_SHARE / PAYLOAD_BYTES_MAX)
        make_due(store, index);
}

void dead_unknown(struct store *store)
{
    make_due(store, store->folder.manifest.facts.index);
}

static bool waits_for_checkpoint(const struct store *store)
{
    return store->folder.manifest.facts.index < store->merging.survey.due_index;
}

static bool time_has_come(const struct store *store)
{
    const struct dead_survey *survey = &store->merging.survey;
    return survey->due && !survey->running && env_now_ms(store->env) >= survey->after_ms;
}

bool store_wants_checkpoint(const struct store *store)
{
    return time_has_come(store) && waits_for_checkpoint(store);
}

bool dead_is_due(const struct store *store)
{
    return store->merging.survey.running || (time_has_come(store) && !waits_for_checkpoint(store));
}

int dead_next_run(struct store *store)
{
    struct dead_survey *survey = &store->merging.survey;
    const struct view *view = store->view;
    if (!dead_is_due(store)) return -1;
    if (!survey->running) {
        *survey = (struct dead_survey){.dropped_count = survey->dropped_count, .running = true};
        /* Deletions that came too late for this survey's checkpoint may need another. */
        if (store->facts.index > store->folder.manifest.facts.index && survey->dropped_count > 0)
            dead_note(store, store->facts.index, 0);
    }
    int next = -1;
    uint64_t next_id = UINT64_MAX;
    bool shadowed = false; /* A newer run has deletions that no erasure has dealt with. */
    for (unsigned i = 0; i < view->runs_count; i++) {
        uint64_t id = run_facts(view->runs[i])->id;
        if (shadowed && id > survey->done_id && id < next_id && !run_is_damaged(view->runs[i])) {
            next = (int)i;
            next_id = id;
        }
        shadowed |= erased_is_new(store, view->runs[i]);
    }
    survey->done_id = next_id;
    survey->running = next >= 0;
    if (next < 0) survey->after_ms = env_now_ms(store->env) + PAUSE_MS;
    return next;
}
