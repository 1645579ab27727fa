/* log/store/compact.c -- neighbouring runs become one: reads look into fewer files, what was
 * overwritten leaves the disk, and so do the payloads of erased records, in time.
 *
 * Happy path: the loop chooses neighbours; each step on a worker merges some MiB of their rows into
 * a new file (two, when there are bulk streams among others) and syncs it. Then a manifest that
 * names it in their place is renamed in, and the view follows. Once nobody reads the old files any
 * more, they are deleted. Which: the neighbours that cost least for each file that goes, when they
 * are of similar size; the more runs there are, the less similar they have to be. So a byte is
 * written again when there are eight times as many, and merging catches up after it fell behind:
 * the further, the wider merges are, and the more steps follow each other without a pause. Runs of
 * bulk streams (log/base/bulk.h) lie between the others, share no key with them and are passed
 * over. Among themselves they are joined while they are small: what they hold is too much to be
 * copied again and again, and is seldom looked for. And before them, when records were erased half
 * a day ago, each run that holds a payload of theirs (log/store/erased.c): it is written again
 * without the rows that newer runs replace. Failure modes: whatever fails before the rename leaves
 * the store as it was; the file is deleted, at the latest at the next start, and another attempt
 * waits. Invariants: one manifest is written at a time. Checkpoints put runs in front of the chosen
 * ones meanwhile, and an install or a repair may replace some: then the work was in vain. Runs are
 * in the order of their last entries, newest first: a merged one is where its newest part was.
 *
 * A run that is at least a third dead (log/store/dead.h) is rewritten by itself in the same way.
 *
 * Runs of large appended records are left alone until the store has COMPACT_RUNS_TOLERATED runs.
 * Merging them frees no space, and a reader needs as many blocks afterward. It only saves seeks. */
#include "log/store/compact.h"

#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/store/split.h"
#include "log/store/store_impl.h"
#include "log/store/trim.h"

enum {
    RUNS_COUNT_MIN = 8,                 /* Fewer are not worth it, but for small ones: */
    RUNS_SMALL_MIN = 4,                 /* so many, */
    RUNS_SMALL_BYTES = 8 * 1024 * 1024, /* of this size together. */
    RUNS_COUNT_MAX = 16,                /* At once: each takes two blocks of memory. */
    RUN_BYTES_MIN = 1024 * 1024,        /* Smaller ones count as this: a file costs a seek. */
    STEP_BYTES = 2 * 1024 * 1024,       /* Some 10 ms of a core, then a sync. */
    STEP_RUNS = 16,         /* With each call one such step, and another for so many runs, */
    STEPS_MAX = 8,          /* up to this. */
    ALLOWED_STEPS_MAX = 16, /* The limit for store_compact_allow. */
    LARGE_ROW_BYTES = 1024, /* Compressed. Messages, keys and state rows average far less. */
    DEAD_PERCENT_MIN = 33,
    /* Freeing space may write this much even if there is no room, from the WAL's reserve. */
    ROOMLESS_BYTES = 2 * STEP_BYTES,
    AGAIN_MS = 10 * 1000,             /* After one that failed; */
    DAMAGE_AGAIN_MS = 10 * 60 * 1000, /* and when a run is damaged: that does not mend itself. */
};
/* Neighbours that would be larger together stay as they are: each merge of theirs takes hours. */
#define MERGED_BYTES_MAX ((uint64_t)16 << 30)
/* Runs of bulk streams stay as they are from this size on, twice that when there are BULK_COUNT,
 * and so on: then there are never as many as a manifest can name. */
#define BULK_BYTES_MIN ((uint64_t)8 << 20)
enum { BULK_COUNT = 256 };

enum stage { STAGE_MERGE, STAGE_COMMIT, STAGE_SEARCH, STAGE_SAMPLE };

struct compaction {
    struct store *store;
    struct view *view;  /* The runs that become one, behind `above` newer ones. */
    unsigned above;     /* These stay: rows that they replace are left out. */
    bool without;       /* Rows that those replace are left out. */
    struct merge merge; /* Of their rows; with `without`, only of the newer runs' rows. */
    struct trim_walk trim;
    struct dead_filter filter; /* With `without`. */
    bool frees;                /* It was chosen for its dead rows. */
    unsigned dead_percent;     /* The result of STAGE_SAMPLE. */
    uint64_t room_bytes, written_bytes;
    struct split split;
    int64_t time_ms; /* Of the last entry. */
    bool begun;
    enum stage stage;
    unsigned steps_left;          /* Before the next call is waited for. */
    struct erased_search *search; /* STAGE_SEARCH: instead of all that. */
    bool busy;                    /* A step is under way: all but this is the worker's. */
};

struct compact_job {
    struct job job;
    struct compaction *compaction; /* NULL once it may be gone. */
    enum stage stage;              /* That it did a step of. */
    struct manifest manifest;      /* STAGE_COMMIT: what is to hold afterwards. */
    bool searched;                 /* STAGE_SEARCH: to its end. */
    int err;
};

/* ---- which runs ---- */

/* Runs of the store's view, newest first. */
struct choice {
    unsigned count;
    unsigned places[RUNS_COUNT_MAX];
};

/* Neighbours being considered. */
struct group {
    struct choice choice;
    unsigned holds;  /* Bits of enum run_holds: of them, */
    unsigned passed; /* and of those between them that stay where they are. */
    uint64_t bytes, largest, file_bytes;
    uint64_t appended_bytes; /* The part of `bytes` in runs for which is_appended holds. */
};

static uint64_t weight(const struct run *run)
{
    uint64_t bytes = run_file_bytes(run);
    return bytes < RUN_BYTES_MIN ? RUN_BYTES_MIN : bytes;
}

/* Whether it has bulk streams alone, and enough of them. */
static bool stays(const struct view *view, const struct run *run)
{
    return run_holds(run) == RUN_BULK &&
           run_file_bytes(run) >= BULK_BYTES_MIN << view->runs_count / BULK_COUNT;
}

/* Whether the run consists mostly of large rows. */
static bool is_appended(const struct run *run)
{
    const struct run_footer *facts = run_facts(run);
    uint64_t bytes = run_file_bytes(run);
    return run_holds(run) == RUN_OTHERS && bytes >= RUN_BYTES_MIN &&
           bytes / LARGE_ROW_BYTES >= facts->rows_count;
}

/* The number of runs, without bulk runs and those that are left unmerged on purpose. */
static unsigned backlog_count(const struct view *view)
{
    unsigned tolerated = 0;
    for (unsigned i = 0; i < view->runs_count && tolerated < COMPACT_RUNS_TOLERATED; i++)
        tolerated += is_appended(view->runs[i]);
    return view->runs_count - view->bulk_count - tolerated;
}

/* Take the run to the group, or pass it over, since it shares no stream with them. False: neither
 * can be. */
static bool group_add(struct group *group, const struct view *view, unsigned place)
{
    const struct run *run = view->runs[place];
    unsigned holds = run_holds(run);
    if (group->choice.count > 0 && (group->holds & holds) == 0) {
        group->passed |= holds;
        return true;
    }
    if ((group->passed & holds) || stays(view, run)) return false;
    if (group->choice.count > 0 && (group->holds == RUN_BULK) != (holds == RUN_BULK)) return false;
    group->choice.places[group->choice.count++] = place;
    group->holds |= holds;
    group->bytes += weight(run);
    if (is_appended(run)) group->appended_bytes += weight(run);
    group->file_bytes += run_file_bytes(run);
    if (weight(run) > group->largest) group->largest = weight(run);
    return group->bytes <= MERGED_BYTES_MAX;
}

/* Whether they should become one. The more of their kind there are, the less similar they have to
 * be. */
static bool worth_it(const struct group *group, const struct view *view, unsigned backlog)
{
    bool bulk = group->holds == RUN_BULK, small = group->bytes <= RUNS_SMALL_BYTES && !bulk;
    unsigned unlike = bulk ? view->bulk_count / 64 : backlog / 4;
    bool crowded =
        view->runs_count - view->bulk_count > COMPACT_RUNS_TOLERATED && !MUTANT(appends_unmerged);
    if (group->appended_bytes > group->bytes / 2 && !crowded) return false;
    if (unlike < 2) unlike = 2;
    if (group->choice.count < (small ? RUNS_SMALL_MIN : RUNS_COUNT_MIN)) return false;
    return group->largest * group->choice.count <= unlike * group->bytes;
}

/* Look for a better group among those that begin with run `first`; *least: of the best one so far,
 * bytes for each file that goes. */
static int choose_from(const struct view *view, unsigned backlog, unsigned first,
                       uint64_t room_bytes, uint64_t *least, struct choice *choice)
{
    struct group group = {0};
    int err = ERR_NOT_FOUND;
    for (unsigned i = first; i < view->runs_count && group.choice.count < RUNS_COUNT_MAX; i++) {
        unsigned before = group.choice.count;
        if (!group_add(&group, view, i)) break;
        if (group.choice.count == before || !worth_it(&group, view, backlog)) continue;
        if (group.file_bytes > room_bytes && err != 0) err = ERR_NO_SPACE;
        if (group.file_bytes > room_bytes || group.bytes / before >= *least) continue;
        *least = group.bytes / before;
        *choice = group.choice;
        err = 0;
    }
    return err;
}

/* ERR_NO_SPACE: there are some, but they do not fit into room_bytes. ERR_NOT_FOUND: none. */
static int choose_similar(const struct view *view, uint64_t room_bytes, struct choice *choice)
{
    unsigned backlog = backlog_count(view);
    uint64_t least = UINT64_MAX;
    int err = ERR_NOT_FOUND;
    for (unsigned i = 0; i < view->runs_count; i++) {
        int found = choose_from(view, backlog, i, room_bytes, &least, choice);
        if (found == 0 || (found == ERR_NO_SPACE && err != 0)) err = found;
    }
    return err;
}

/* What came from another node holds all kinds of streams, and would keep newer runs from being
 * merged with older ones: it becomes two. The oldest run is in nobody's way. Answers as above. */
static int choose_mixed(const struct view *view, uint64_t room_bytes, struct choice *choice)
{
    int err = ERR_NOT_FOUND;
    for (unsigned i = 0; i + 1 < view->runs_count && err != 0; i++) {
        uint64_t bytes = run_file_bytes(view->runs[i]);
        if (run_holds(view->runs[i]) != (RUN_BULK | RUN_OTHERS) || bytes > MERGED_BYTES_MAX)
            continue;
        err = bytes > room_bytes ? ERR_NO_SPACE : 0;
        *choice = (struct choice){1, {i}};
    }
    return err;
}

/* Choose the smallest run that does not use the current key. Returns the same errors as
 * choose_similar. Damaged runs are skipped, because their repair uses the current key. */
static int choose_stale(const struct store *store, uint64_t room_bytes, struct choice *choice)
{
    key_id_t wanted_id = data_keys_writing(store->keys);
    uint64_t least = UINT64_MAX;
    for (unsigned i = 0; i < store->view->runs_count; i++) {
        const struct run *run = store->view->runs[i];
        if (run_key(run)->id == wanted_id || run_is_damaged(run) || run_file_bytes(run) >= least)
            continue;
        least = run_file_bytes(run);
        *choice = (struct choice){1, {i}};
    }
    return least == UINT64_MAX ? ERR_NOT_FOUND : least > room_bytes ? ERR_NO_SPACE : 0;
}

/* ---- life ---- */

/* Of the rows' sources. */
static void merge_end(struct compaction *compaction)
{
    dead_close(&compaction->filter);
    merge_close(&compaction->merge);
    compaction->merge = (struct merge){0};
}

void compaction_free(struct compaction *compaction)
{
    if (compaction == NULL) return;
    if (compaction->search != NULL) {
        erased_search_close(compaction->search);
    } else {
        merge_end(compaction);
        split_close(&compaction->split);
    }
    view_unref(compaction->view);
    free(compaction);
}

/* The chosen runs, behind those newer ones that may replace rows of theirs when these are to be
 * left out. */
static void view_choose(struct compaction *compaction, const struct choice *choice)
{
    const struct view *view = compaction->store->view;
    unsigned first = choice->places[0], count = 0;
    struct run **runs = mem_alloc((first + choice->count) * sizeof(runs[0]));
    for (unsigned i = 0; i < first && compaction->without; i++)
        if (run_holds(view->runs[i]) & run_holds(view->runs[first])) runs[count++] = view->runs[i];
    compaction->above = count;
    for (unsigned i = 0; i < choice->count; i++)
        runs[count++] = view->runs[choice->places[i]];
    compaction->view = view_create(NULL, 0, runs, count);
    free(runs);
}

static void output_open(struct compaction *compaction)
{
    const struct view *view = compaction->view;
    index_t from = UINT64_MAX, to = 0;
    for (unsigned i = compaction->above; i < view->runs_count; i++) {
        const struct run_footer *facts = run_facts(view->runs[i]);
        if (facts->from < from) from = facts->from;
        if (facts->to > to) to = facts->to;
    }
    split_open(&compaction->split, compaction->store, from, to);
    compaction->stage = STAGE_MERGE;
}

/* choice: becomes one run. without: it is one, and what newer runs replace is left out. */
static struct compaction *compaction_prepare(struct store *store, const struct choice *choice,
                                             bool without)
{
    struct compaction *compaction = mem_zero(sizeof(*compaction));
    compaction->store = store;
    compaction->without = without;
    view_choose(compaction, choice);
    compaction->time_ms = store->folder.manifest.facts.time_ms;
    compaction->trim.time_ms = compaction->time_ms;
    for (unsigned i = 0; i <= choice->places[0]; i++)
        compaction->time_ms = run_time_ms(store->view->runs[i], compaction->time_ms);
    const struct view *view = compaction->view;
    merge_init(&compaction->merge, view->runs_count);
    /* Earlier erasures were dealt with, but not the earlier changes of attributes. */
    if (without && store->erasing.sweep_week == 0)
        compaction->merge.since = store->erasing.known.index;
    for (unsigned i = 0; i < (without ? compaction->above : view->runs_count); i++)
        merge_add_run(&compaction->merge, view->runs[i], false);
    compaction->filter = (struct dead_filter){.run = view->runs[compaction->above],
                                              .newer = &compaction->merge,
                                              .trim = &compaction->trim};
    return compaction;
}

static struct compaction *compaction_create(struct store *store, const struct choice *choice,
                                            bool without)
{
    struct compaction *compaction = compaction_prepare(store, choice, without);
    output_open(compaction);
    return compaction;
}

static struct compaction *search_create(struct store *store, uint64_t room_bytes)
{
    struct compaction *compaction = mem_zero(sizeof(*compaction));
    compaction->store = store;
    compaction->stage = STAGE_SEARCH;
    compaction->view = store->view;
    view_ref(compaction->view);
    const struct run *newest = store->view->runs[0];
    erased_searches(store, (struct erased_mark){.index = run_facts(newest)->to,
                                                .time_ms = run_time_ms(
                                                    newest, store->folder.manifest.facts.time_ms)});
    compaction->search = erased_search_open(store, room_bytes);
    return compaction;
}

void compaction_retry(struct store *store)
{
    store->merging.after_ms = 0;
}

/* Over, well or not. */
static void compaction_end(struct store *store, int err)
{
    compaction_free(store->merging.compaction);
    store->merging.compaction = NULL;
    store->merging.over = true;
    store->merging.err = err;
    if (err != 0)
        store->merging.after_ms =
            env_now_ms(store->env) + (err == ERR_CORRUPT ? DAMAGE_AGAIN_MS : AGAIN_MS);
}

/* ---- worker ---- */

/* These two return 1 if there are more rows. */
static int rows_merge(struct compaction *compaction)
{
    struct merge *merge = &compaction->merge;
    size_t bytes = 0;
    int err = 0;
    if (!compaction->begun) merge_seek(merge, (struct slice){NULL, 0});
    compaction->begun = true;
    for (; err == 0 && merge->valid && bytes < STEP_BYTES; merge_next(merge)) {
        bytes += merge->row.key.len + merge->row.value.len;
        if (!trim_drops(&compaction->trim, &merge->row))
            err = split_add(&compaction->split, &merge->row);
    }
    return err != 0 ? err : merge->err != 0 ? merge->err : merge->valid;
}

static int rows_filter(struct compaction *compaction)
{
    struct row row;
    bool live;
    for (size_t bytes = 0; bytes < STEP_BYTES; bytes += row.key.len + row.value.len) {
        int more = dead_next(&compaction->filter, &row, &live);
        if (more <= 0) return more;
        int err = live ? split_add(&compaction->split, &row) : 0;
        if (err != 0) return err;
        if (live) compaction->written_bytes += row.key.len + row.value.len;
    }
    return 1;
}

static int rows_write(struct compaction *compaction)
{
    int more = compaction->without ? rows_filter(compaction) : rows_merge(compaction);
    if (more != 0) return more < 0 ? more : split_sync(&compaction->split);
    int err = split_end(&compaction->split, compaction->time_ms);
    if (err == 0) compaction->stage = STAGE_COMMIT;
    return err;
}

static void step_run(struct job *base)
{
    struct compact_job *job = CONTAINER_OF(base, struct compact_job, job);
    struct compaction *compaction = job->compaction;
    const struct store *store = compaction->store;
    job->stage = compaction->stage;
    switch (job->stage) {
        case STAGE_SEARCH:
            job->err = erased_search_step(compaction->search, STEP_BYTES, &job->searched);
            break;
        case STAGE_SAMPLE:
            job->err = dead_sample(&compaction->filter, &compaction->dead_percent);
            break;
        case STAGE_MERGE:
            job->err = rows_write(compaction);
            break;
        case STAGE_COMMIT:
            job->err = manifest_write(store->env, store->folder.path, &job->manifest);
            if (job->err == 0) split_keep(&compaction->split);
            break;
    }
}

/* ---- loop ---- */

/* Where a run is in the manifest by now; its runs_count: nowhere. */
static unsigned id_find(const struct store *store, uint64_t id)
{
    unsigned place = 0;
    while (place < store->folder.manifest.runs_count && store->folder.manifest.runs[place].id != id)
        place++;
    return place;
}

static bool replaces(const struct compaction *compaction, uint64_t id)
{
    const struct view *view = compaction->view;
    for (unsigned i = compaction->above; i < view->runs_count; i++)
        if (run_facts(view->runs[i])->id == id) return true;
    return false;
}

/* All runs that are to be replaced are still there; of those that are searched the newest is. */
static bool wanted(const struct compaction *compaction)
{
    const struct view *view = compaction->view;
    const struct store *store = compaction->store;
    unsigned end = compaction->search != NULL ? 1 : view->runs_count;
    for (unsigned i = compaction->above; i < end; i++)
        if (id_find(store, run_facts(view->runs[i])->id) == store->folder.manifest.runs_count)
            return false;
    return true;
}

/* What was written comes where the newest of the replaced runs was. */
static void manifest_plan(const struct compaction *compaction, struct manifest *plan)
{
    const struct manifest *old = &compaction->store->folder.manifest;
    struct manifest_run named[SPLIT_RUNS];
    struct run *runs[SPLIT_RUNS];
    unsigned count = 0, fresh = split_runs(&compaction->split, named, runs);
    manifest_copy(plan, old);
    plan->runs = mem_resize(plan->runs, (old->runs_count + SPLIT_RUNS) * sizeof(plan->runs[0]));
    for (unsigned i = 0; i < old->runs_count; i++) {
        bool replaced = replaces(compaction, old->runs[i].id);
        for (unsigned k = 0; k < fresh && replaced; k++)
            plan->runs[count++] = named[k];
        if (replaced) fresh = 0;
        if (!replaced) plan->runs[count++] = old->runs[i];
    }
    plan->runs_count = count;
    plan->run_next = compaction->store->folder.run_next;
    plan->erased = compaction->store->erasing.known;
}

/* The view's runs are those of the manifest, in the same order. */
static void view_replace(struct store *store, const struct compaction *compaction)
{
    const struct view *old = store->view;
    struct manifest_run named[SPLIT_RUNS];
    struct run *fresh_runs[SPLIT_RUNS];
    unsigned count = 0, fresh = split_runs(&compaction->split, named, fresh_runs);
    struct run **runs = mem_alloc((old->runs_count + SPLIT_RUNS) * sizeof(runs[0]));
    for (unsigned i = 0; i < old->runs_count; i++) {
        bool replaced = replaces(compaction, run_facts(old->runs[i])->id);
        for (unsigned k = 0; k < fresh && replaced; k++)
            runs[count++] = fresh_runs[k];
        if (replaced) fresh = 0;
        if (replaced) run_doom(old->runs[i], &store->folder.remover);
        if (!replaced) runs[count++] = old->runs[i];
    }
    store_view_set(store, view_create(old->tables, old->tables_count, runs, count));
    free(runs);
}

/* What the search found is written again, one run after the other. */
static void search_done(struct store *store, const struct compaction *compaction)
{
    const struct view *view = compaction->view;
    CHECK(store->merging.holders_count == 0);
    store->merging.holders = mem_resize(store->merging.holders,
                                        view->runs_count * sizeof(store->merging.holders[0]) + 1);
    for (unsigned i = 0; i < view->runs_count; i++)
        if (erased_search_found(compaction->search, i))
            store->merging.holders[store->merging.holders_count++] = run_facts(view->runs[i])->id;
    if (store->merging.holders_count == 0) erased_gone(store);
}

/* Payloads that were not left out lie in other runs now. */
static void holders_follow(struct store *store, const struct compaction *compaction)
{
    struct merging *merging = &store->merging;
    struct manifest_run named[SPLIT_RUNS];
    struct run *runs[SPLIT_RUNS];
    unsigned count = 0, before = merging->holders_count;
    if (compaction->without) return;
    for (unsigned i = 0; i < before; i++)
        if (!replaces(compaction, merging->holders[i]))
            merging->holders[count++] = merging->holders[i];
    merging->holders_count = count;
    if (count == before) return;
    unsigned fresh = split_runs(&compaction->split, named, runs);
    merging->holders =
        mem_resize(merging->holders, (count + SPLIT_RUNS) * sizeof(merging->holders[0]));
    for (unsigned i = 0; i < fresh; i++)
        merging->holders[merging->holders_count++] = named[i].id;
}

static void committed(struct store *store, const struct compact_job *job)
{
    if (job->err == 0) { /* Both look up places in the manifest before. */
        view_replace(store, store->merging.compaction);
        holders_follow(store, store->merging.compaction);
    }
    folder_written(store, job->err == 0 ? &job->manifest : NULL);
    if (job->err != 0) return;
    store->merging.count++;
    store->merging.bytes += split_bytes(&store->merging.compaction->split);
}

static void step_begin(struct compaction *compaction);

/* Rewrite the run if that is worth it. If the rest of it does not fit, other runs may make room. */
static void sample_done(struct compaction *compaction)
{
    struct store *store = compaction->store;
    uint64_t live_bytes =
        run_file_bytes(compaction->filter.run) / 100 * (100 - compaction->dead_percent);
    bool worth = compaction->dead_percent >= DEAD_PERCENT_MIN;
    bool fits = live_bytes <= ROOMLESS_BYTES || live_bytes <= compaction->room_bytes;
    if (worth && !fits && !store->merging.survey.due) dead_unknown(store);
    if (worth && fits)
        output_open(compaction);
    else
        compaction_end(store, 0);
}

static void step_done(struct job *base)
{
    struct compact_job *job = CONTAINER_OF(base, struct compact_job, job);
    struct compaction *compaction = job->compaction;
    struct store *store = compaction->store;
    job->compaction = NULL;
    compaction->busy = false;
    if (job->stage == STAGE_COMMIT) committed(store, job);
    if (job->searched && job->err == 0) search_done(store, compaction);
    if (job->stage == STAGE_COMMIT || job->searched || job->err != 0) {
        compaction_end(store, job->err);
    } else if (job->stage == STAGE_SAMPLE) {
        sample_done(compaction);
    } else if (compaction->stage == STAGE_COMMIT) {
        merge_end(compaction);
    } else if (compaction->steps_left > 0) {
        step_begin(compaction);
    }
}

static void step_release(struct job *base)
{
    struct compact_job *job = CONTAINER_OF(base, struct compact_job, job);
    manifest_free(&job->manifest);
}

static const struct job_kind step_kind = {step_run, step_done, step_release, ENV_CLASS_LONG};

/* Whether the next step has to wait for others. */
static bool waits(const struct compaction *compaction)
{
    const struct store *store = compaction->store;
    return compaction->stage == STAGE_COMMIT && (store->folder.writing || store->installing);
}

static void step_begin(struct compaction *compaction)
{
    struct store *store = compaction->store;
    struct compact_job *job = mem_zero(sizeof(*job));
    job->compaction = compaction;
    compaction->busy = true;
    compaction->steps_left--;
    if (compaction->stage == STAGE_COMMIT) {
        manifest_plan(compaction, &job->manifest);
        folder_write(store);
    }
    job_start(store->env, &store->jobs, &step_kind, &job->job);
}

/* The next run that holds the payload of an erased record, or a search for such runs. */
static int begin_erased(struct store *store, uint64_t room_bytes)
{
    while (store->merging.holders_count > 0) {
        unsigned place = id_find(store, store->merging.holders[store->merging.holders_count - 1]);
        if (place < store->view->runs_count) {
            if (run_file_bytes(store->view->runs[place]) > room_bytes) return ERR_NO_SPACE;
            store->merging.compaction =
                compaction_create(store, &(struct choice){1, {place}}, true);
            return 0;
        }
        store->merging.holders_count--; /* Written again. */
        if (store->merging.holders_count == 0) erased_gone(store);
    }
    if (!erased_due(store)) return ERR_NOT_FOUND;
    store->merging.compaction = search_create(store, room_bytes);
    return 0;
}

/* Dead rows go first, because the others may need their space. */
static int begin_removal(struct store *store, uint64_t room_bytes)
{
    int place = erased_urgent(store) && room_bytes > 0 && !store->merging.no_room
                    ? -1
                    : dead_next_run(store);
    if (place < 0) return begin_erased(store, room_bytes);
    struct compaction *compaction = store->merging.compaction =
        compaction_prepare(store, &(struct choice){1, {(unsigned)place}}, true);
    compaction->stage = STAGE_SAMPLE;
    compaction->frees = true;
    compaction->room_bytes = room_bytes;
    return 0;
}

static int begin_similar(struct store *store, uint64_t room_bytes)
{
    struct choice choice;
    int err = ERR_NOT_FOUND;
    if (!store->merging.settled) {
        err = choose_similar(store->view, room_bytes, &choice);
        if (err == ERR_NOT_FOUND) err = choose_mixed(store->view, room_bytes, &choice);
        store->merging.settled = err == ERR_NOT_FOUND;
    }
    /* The key can change while the runs stay the same, so `settled` does not cover this. */
    int stale = err != 0 ? choose_stale(store, room_bytes, &choice) : ERR_NOT_FOUND;
    if (stale != ERR_NOT_FOUND) err = stale;
    if (err != 0) return err;
    store->merging.compaction = compaction_create(store, &choice, false);
    return 0;
}

static bool erasure_waits(const struct store *store)
{
    return store->merging.holders_count > 0 || erased_due(store) || dead_is_due(store);
}

/* An erasure pass can take hours. Runs must not pile up meanwhile, but neither may a store that
 * always has many runs miss the deadline for erasure. */
static bool merges_first(const struct store *store)
{
    /* What failed last may fail again, and shall not keep the other from its turn. */
    if (store->merging.err != 0) return true;
    return store_runs_count(store) >= STORE_RUNS_MANY && !erased_urgent(store) &&
           !MUTANT(erasure_first);
}

/* ERR_NO_SPACE: one of them finds no room. */
static int begin(struct store *store, uint64_t room_bytes)
{
    bool similar_first = merges_first(store);
    int first = (similar_first ? begin_similar : begin_removal)(store, room_bytes);
    if (store->merging.compaction != NULL) return 0;
    int second = (similar_first ? begin_removal : begin_similar)(store, room_bytes);
    return first == ERR_NO_SPACE || second == ERR_NO_SPACE ? ERR_NO_SPACE : 0;
}

/* Told once, and by the stats for as long as it is so. */
static bool begin_is_news(struct store *store, uint64_t room_bytes, bool may_erase)
{
    if (store->merging.compaction != NULL || store->merging.over) return false;
    if (env_now_ms(store->env) < store->merging.after_ms) return false;
    bool before = store->merging.no_room;
    int err = (may_erase ? begin : begin_similar)(store, room_bytes);
    if (store->merging.compaction != NULL && store->merging.compaction->frees) return false;
    store->merging.no_room = err == ERR_NO_SPACE || (before && !may_erase && erasure_waits(store));
    return store->merging.no_room && !before;
}

static int compact(struct store *store, uint64_t room_bytes, bool may_erase)
{
    erased_upgrade(store);
    remover_retry(&store->folder.remover);
    if (begin_is_news(store, room_bytes, may_erase)) return ERR_NO_SPACE;
    struct compaction *compaction = store->merging.compaction;
    if (compaction != NULL && !compaction->busy) {
        if (room_bytes == 0 &&
            !(compaction->frees && compaction->written_bytes <= 2 * ROOMLESS_BYTES))
            compaction_end(store, ERR_NO_SPACE);
        else if (!wanted(compaction))
            compaction_end(store, 0); /* They were replaced. */
    }
    if (store->merging.over) {
        store->merging.over = false;
        return store->merging.err;
    }
    if (store->merging.compaction == NULL || (!compaction->busy && waits(compaction))) return 0;
    if (compaction->busy) return 1;
    compaction->steps_left = 1 + backlog_count(store->view) / STEP_RUNS;
    if (compaction->steps_left > STEPS_MAX) compaction->steps_left = STEPS_MAX;
    step_begin(compaction);
    return 1;
}

int store_compact(struct store *store, uint64_t room_bytes)
{
    return compact(store, room_bytes, true);
}

int store_merge(struct store *store, uint64_t room_bytes)
{
    return compact(store, room_bytes, false);
}

void store_compact_allow(struct store *store, uint64_t bytes)
{
    struct compaction *compaction = store->merging.compaction;
    CHECK(compaction != NULL);
    uint64_t steps = bytes / STEP_BYTES;
    if (steps > ALLOWED_STEPS_MAX) steps = ALLOWED_STEPS_MAX;
    if (compaction->steps_left < steps) compaction->steps_left = (unsigned)steps;
}

bool compaction_cancel(struct store *store)
{
    if (store->merging.compaction != NULL && store->merging.compaction->busy) return false;
    if (store->merging.compaction != NULL) compaction_end(store, 0);
    store->merging.holders_count = 0;
    store->merging.no_room = false;
    return true;
}

enum store_compaction store_compaction(const struct store *store)
{
    const struct compaction *compaction = store->merging.compaction;
    if (compaction == NULL) return erasure_waits(store) ? STORE_ERASURE_DUE : STORE_IDLE;
    return compaction->search != NULL || compaction->without ? STORE_ERASING : STORE_MERGING;
}

unsigned store_compact_need(const struct store *store)
{
    enum store_compaction state = store_compaction(store);
    if (state == STORE_IDLE) return store_runs_count(store);
    return state == STORE_ERASURE_DUE ? RUNS_MAX : RUNS_MAX + 1;
}
