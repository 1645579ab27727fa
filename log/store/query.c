/* log/store/query.c -- store_query and store_heads: from memory when it suffices, else on a worker.
 *
 * Happy path: memory has the answer, and the end of this turn tells it. Otherwise a worker answers
 * from the view of this moment and a copy of what the growing memtable has to say; when that is
 * long to look for, the memtable is frozen instead, and the view has all of it.
 * While an entry is applied in part, memory shows half of it: whoever asks then waits for its end.
 * A search by time that needs runs goes in two steps: a worker finds the seq, which no later change
 * moves once there is one, and the query is then asked anew from there, at its own read point.
 * A worker that lacks cold pieces stops. The query keeps its view while they are loaded, and then
 * runs again. */
#include <limits.h>
#include <stdlib.h>

#include "log/base/cost.h"
#include "log/store/cold/read.h"
#include "log/store/feed.h"
#include "log/store/query.h"
#include "log/store/store_impl.h"
#include "log/stream/packed.h"
#include "log/stream/times.h"

/* An answer from memory, waiting for the end of the turn; or a question, for that of an entry. */
struct answer {
    struct answer *next;
    struct store_query *query; /* Or heads. */
    struct store_heads *heads;
    struct store_changed *changed;
    struct store_query ask; /* What is asked for query: itself, or another step. */
    uint64_t deadline_ms;   /* For the bucket; 0 in the first step. */
    int err;
};

static void answers_run(struct env_task *task)
{
    struct store *store = CONTAINER_OF(task, struct store, answers.task);
    while (store->answers.first != NULL) {
        struct answer told = *store->answers.first;
        free(store->answers.first);
        store->answers.first = told.next;
        if (store->answers.first == NULL) store->answers.end = &store->answers.first;
        if (told.query != NULL)
            told.query->done(told.query, told.err);
        else if (told.heads != NULL)
            told.heads->done(told.heads, told.err);
        else
            told.changed->done(told.changed, told.err);
    }
}

void answers_init(struct store *store)
{
    store->answers.end = &store->answers.first;
    store->answers.held_end = &store->answers.held;
    env_task_init(&store->answers.task, ENV_PHASE_WORK, answers_run);
}

static void list_free(struct answer *answer)
{
    while (answer != NULL) {
        struct answer *next = answer->next;
        free(answer);
        answer = next;
    }
}

void answers_free(struct store *store)
{
    list_free(store->answers.first);
    list_free(store->answers.held);
    store->answers.first = store->answers.held = NULL;
}

static void answer_add(struct store *store, struct answer *answer)
{
    *store->answers.end = answer;
    store->answers.end = &answer->next;
    env_defer(store->env, &store->answers.task);
}

static void answer_later(struct store *store, struct store_query *query, struct store_heads *heads,
                         int err)
{
    struct answer *answer = mem_alloc(sizeof(*answer));
    *answer = (struct answer){.query = query, .heads = heads, .err = err};
    answer_add(store, answer);
}

/* True: an entry is applied in part, the question waits. */
static bool hold(struct store *store, const struct answer *question)
{
    if (store->applier.entry == NULL) return false;
    struct answer *held = mem_copy(question, sizeof(*question));
    held->err = ERR_CORRUPT; /* If it ever is an answer. */
    if (store->answers.halted) {
        answer_add(store, held);
        return true;
    }
    *store->answers.held_end = held;
    store->answers.held_end = &held->next;
    return true;
}

bool answers_hold(struct store *store, struct store_changed *changed)
{
    return hold(store, &(struct answer){.changed = changed});
}

void answers_add(struct store *store, struct store_changed *changed, int err)
{
    struct answer answer = {.changed = changed, .err = err};
    answer_add(store, mem_copy(&answer, sizeof(answer)));
}

/* ---- queries ---- */

struct query_job {
    struct job job;
    struct store *store;
    struct view *view;
    struct memtable *copy; /* What matters of the growing memtable. */
    struct store_query *query;
    struct store_query ask; /* As the worker sees it; its rows are its own. */
    bool search;            /* The first step of a search by time: */
    seq_t unseen, found;
    struct cold_set cold;
    struct cold_wait wait;
    int err;
};

static void query_run(struct job *base)
{
    struct query_job *job = CONTAINER_OF(base, struct query_job, job);
    struct reading reading = {
        .active = job->copy, .view = job->view, .wait = true, .cold = &job->cold};
    if (job->search)
        job->err = query_search(&reading, &job->ask, job->unseen, &job->found);
    else
        job->err = query_answer(&reading, &job->ask);
    reading_end(&reading);
}

static void query_give(struct store_query *query, struct store_query *ask)
{
    query->head = ask->head;
    query->failed = ask->failed;
    query->number = ask->number;
    buf_free(&query->rows);
    query->rows = ask->rows;
    ask->rows = (struct buf){0};
    query->rows_count = ask->rows_count;
    query->more = ask->more;
}

static void query_ask(struct store *store, struct store_query *query, struct store_query *ask,
                      bool told_later, uint64_t deadline_ms);

/* None was of that time yet, and what came since may still be earlier: the first that is not, or
 * the one to come. False: memory does not tell. */
static bool found_later(struct store *store, const struct store_query *ask, seq_t *found)
{
    struct reading reading = store_reading(store);
    struct stream_head head;
    struct row_key key;
    struct row row;
    struct record_view record;
    int err = query_head(&reading, ask->stream, &head);
    bool told = err == 0, earlier = true;
    while (told && earlier && *found <= head.last) {
        row_key_record(&key, ask->stream, *found);
        told = reading_in_tables(&reading, row_key_bytes(&key), &row) &&
               record_row_get(*found, row.value, &record);
        earlier = told && record.time_ms < (int64_t)ask->from;
        if (earlier) ++*found;
    }
    reading_end(&reading);
    return told;
}

static void query_wait(struct query_job *job);

static void query_done(struct job *base)
{
    struct query_job *job = CONTAINER_OF(base, struct query_job, job);
    struct store_query *query = job->query;
    if (job->err == ERR_COLD && job->cold.lacking) {
        query_wait(job);
        return;
    }
    if (job->search && job->err == 0) {
        bool none = job->found > job->ask.head.last;
        if (!none || found_later(job->store, &job->ask, &job->found)) {
            job->ask.kind = STORE_RECORDS;
            job->ask.from = job->found;
        }
        query_ask(job->store, query, &job->ask, false, job->wait.deadline_ms);
        return;
    }
    query_give(query, &job->ask);
    query->done(query, job->err);
}

static void query_release(struct job *base)
{
    struct query_job *job = CONTAINER_OF(base, struct query_job, job);
    if (job->view == NULL) return; /* query_wait took it over. */
    cold_set_close(&job->cold);
    buf_free(&job->ask.rows);
    view_unref(job->view);
    memtable_unref(job->copy);
}

static const struct job_kind query_kind = {query_run, query_done, query_release, ENV_CLASS_READ};

static void query_loaded(struct cold_wait *wait, int err)
{
    struct query_job *job = CONTAINER_OF(wait, struct query_job, wait);
    struct store_query *query = job->query;
    if (err == 0) {
        job_start(job->store->env, &job->store->jobs, &query_kind, &job->job);
        return;
    }
    if (err != ERR_CLOSED) {
        job->ask.rows.len = job->ask.rows_count = 0;
        query_give(query, &job->ask);
    }
    query_release(&job->job);
    free(job);
    if (err != ERR_CLOSED) query->done(query, err);
}

/* A job is freed after its `done` callback, so a copy of it waits for the bucket. */
static void query_wait(struct query_job *job)
{
    struct query_job *next = mem_copy(job, sizeof(*job));
    job->view = NULL;
    next->job = (struct job){0};
    next->wait = (struct cold_wait){.stream = next->ask.stream,
                                    .set = &next->cold,
                                    .deadline_ms = job->wait.deadline_ms,
                                    .done = query_loaded};
    int err = cold_load(&next->store->cold, &next->wait);
    if (err != 0) query_loaded(&next->wait, err);
}

/* *unseen: the first record in the growing memtable whose time is at least from; 0: none. False:
 * that is more than `pace` rows away. */
static bool unseen_from(const struct memtable *active, const struct store_query *ask, unsigned pace,
                        seq_t *unseen)
{
    struct row_key key, begins;
    struct memtable_iter iter;
    struct row row;
    struct record_view record;
    unsigned passed = 0;
    *unseen = 0;
    row_key_record(&key, ask->stream, 0);
    row_key_make(&begins, ask->stream, ROW_RECORD, (struct slice){NULL, 0});
    for (memtable_seek(active, row_key_bytes(&key), &iter);
         memtable_row(&iter, &row) && slice_begins(row.key, row_key_bytes(&begins));
         memtable_step(&iter)) {
        seq_t seq = row_first_seq(&row);
        COST(1);
        if (++passed > pace) return false;
        CHECK(record_row_get(seq, row.value, &record));
        if (record.time_ms < (int64_t)ask->from) continue;
        *unseen = seq;
        break;
    }
    return true;
}

/* What the worker needs of the growing memtable; false: to be had by passing more than `pace` of
 * its rows. */
static bool active_copy(const struct store *store, struct query_job *job, unsigned pace)
{
    if (job->search)
        return unseen_from(store->active, &job->ask, pace, &job->unseen) &&
               cold_copy(store->active, &job->ask, &job->ask.head, pace, job->copy);
    return query_copy(store->active, &job->ask, pace, job->copy);
}

/* Answer on a worker. ask: copied. */
static void query_send(struct store *store, struct store_query *query,
                       const struct store_query *ask, uint64_t deadline_ms)
{
    struct query_job *job = mem_zero(sizeof(*job));
    job->cold.cache = store->blocks;
    job->wait.deadline_ms =
        deadline_ms != 0 ? deadline_ms : env_now_ms(store->env) + COLD_DEADLINE_MS;
    job->store = store;
    job->query = query;
    job->ask = *ask;
    job->ask.rows = (struct buf){0};
    job->copy = memtable_create(store->budget);
    /* A head that memory does not have is asked for first: the plain way does that. */
    job->search = ask->kind == STORE_RECORDS_AT && ask->head.version != 0;
    if (!active_copy(store, job, store->pace)) {
        /* With no room for it, as on a full disk, a slow answer is better than none. */
        bool copied = store_freeze(store) || active_copy(store, job, UINT_MAX);
        CHECK(copied);
    }
    job->view = store->view;
    view_ref(job->view);
    job_start(store->env, &store->jobs, &query_kind, &job->job);
}

/* Answer from memory, or send to a worker. told_later: at the end of the turn; else now. */
static void query_ask(struct store *store, struct store_query *query, struct store_query *ask,
                      bool told_later, uint64_t deadline_ms)
{
    struct answer question = {.query = query, .ask = *ask, .deadline_ms = deadline_ms};
    question.ask.rows = (struct buf){0};
    if (hold(store, &question)) return;
    if (query->kind >= STORE_FEED) {
        int err = feed_answer(store, query);
        if (err != ERR_BUSY) answer_later(store, query, NULL, err);
        return;
    }
    struct reading reading = store_reading(store);
    int err = query_answer(&reading, ask);
    reading_end(&reading);
    if (err == ERR_BUSY) {
        query_send(store, query, ask, deadline_ms);
        return;
    }
    if (query != ask) query_give(query, ask);
    if (told_later)
        answer_later(store, query, NULL, err);
    else
        query->done(query, err);
}

/* The numbers of records ascend: so each run is passed once. */
static bool picks_sound(struct slice picks)
{
    const uint8_t *at = picks.data;
    if (picks.len % sizeof(seq_t) != 0 || picks.len / sizeof(seq_t) > QUERY_PICKS_MAX) return false;
    for (size_t i = sizeof(seq_t); i < picks.len; i += sizeof(seq_t))
        if (get_u64(at + i) <= get_u64(at + i - sizeof(seq_t))) return false;
    return true;
}

static bool keys_sound(struct slice keys)
{
    struct reader r = reader_of(keys);
    for (unsigned count = 0; reader_left(&r) > 0; count++) {
        struct slice key = read_slice(&r, KEY_BYTES_MAX + 1);
        if (r.failed || key.len < 2 || count == QUERY_PICKS_MAX) return false;
        if (*(const uint8_t *)key.data > 1) return false;
    }
    return true;
}

/* A query comes from outside: what would break a key is refused here. */
static bool query_sound(const struct store_query *query)
{
    bool limited = query->kind == STORE_HEAD || query->kind == STORE_PRODUCER;
    size_t mark = query->kind == STORE_CHANGES || query->kind == STORE_ITEMS ? 1 : 0;
    if (query->kind < STORE_HEAD || query->kind >= STORE_QUERY_KINDS_END) return false;
    if (query->stream.len == 0 || query->stream.len > STREAM_NAME_BYTES_MAX) return false;
    if (query->prefix.len > KEY_BYTES_MAX || query->after.len > KEY_BYTES_MAX + mark) return false;
    if (query->limit_count == 0 && !limited) return false;
    if (!(query->kind == STORE_ITEMS ? keys_sound(query->picks) : picks_sound(query->picks)))
        return false;
    for (unsigned i = 0; i < query->checks_count; i++) {
        const struct txn_check *check = &query->checks[i];
        if (check->kind < TXN_IF_PRESENT || check->kind >= TXN_IF_KINDS_END) return false;
        if (txn_check_keyed(check->kind) && check->key.len == 0) return false;
        if (check->key.len > KEY_BYTES_MAX) return false;
    }
    return true;
}

void store_query(struct store *store, struct store_query *query)
{
    if (query_sound(query))
        query_ask(store, query, query, true, 0);
    else
        answer_later(store, query, NULL, ERR_INVAL);
}

/* ---- heads ---- */

enum { HEADS_STREAMS_MAX = 4096 };

/* What is known of one of the streams asked for. */
struct heads_slot {
    struct stream_head head;
    bool open;    /* Not known yet. */
    bool undated; /* The head is known, but KEEP_TIMES has yet to be read. */
};

struct heads_job {
    struct job job;
    struct store *store;
    struct view *view;
    struct memtable *none; /* Empty: memory was looked at. */
    struct store_heads *heads;
    struct heads_slot *slots;
    int err;
};

/* A head that is in no table has its newest row in a run; when no run reaches beyond `since`, it
 * did not change after. */
static bool runs_after(const struct view *view, index_t since)
{
    for (unsigned i = 0; i < view->runs_count; i++)
        if (run_facts(view->runs[i])->to > since) return true;
    return false;
}

static bool head_in_tables(const struct reading *reading, struct slice stream)
{
    struct row_key key;
    struct row row;
    row_key_make(&key, stream, ROW_HEAD, (struct slice){NULL, 0});
    return reading_in_tables(reading, row_key_bytes(&key), &row);
}

/* If KEEP_TIMES covers all records, give the head their original time: 0 if there are none. */
static int head_backdate(struct reading *reading, struct slice stream, struct stream_head *head)
{
    struct row_key key;
    struct row row;
    struct item_view times;
    struct keep_time piece = {0};
    row_key_make(&key, stream, ROW_ATTRIBUTE, slice_str(KEEP_TIMES));
    int found = reading_get(reading, row_key_bytes(&key), &row);
    if (found <= 0 || (row.flags & ROW_DELETED) != 0) return found < 0 ? found : 0;
    int err = query_item_of(&row, &times);
    if (err != 0 || times.version <= head->forgotten) return err;
    struct reader r = reader_of(times.value);
    while (piece.last < head->last)
        if (!keep_time_next(&r, &piece)) return 0;
    if (piece.time_ms < (uint64_t)head->time_ms) head->time_ms = (int64_t)piece.time_ms;
    return 0;
}

/* A worker does not see the active memtable, so it must keep a head that the loop has found. */
static int slot_fill(struct reading *reading, struct slice stream, index_t since,
                     struct heads_slot *slot)
{
    int err = slot->undated ? 0 : query_head(reading, stream, &slot->head);
    slot->undated = err == 0 && slot->head.version != 0 && slot->head.index > since;
    return slot->undated ? head_backdate(reading, stream, &slot->head) : err;
}

/* Fill in what the reading knows; on the loop, *open: a worker has to know the rest. */
static int slots_fill(struct reading *reading, const struct store_heads *heads,
                      struct heads_slot *slots, bool *open)
{
    bool newer = runs_after(reading->view, heads->since);
    *open = false;
    for (unsigned i = 0; i < heads->streams_count; i++) {
        bool skip =
            reading->wait ? !slots[i].open : !newer && !head_in_tables(reading, heads->streams[i]);
        if (skip) continue;
        int err = slot_fill(reading, heads->streams[i], heads->since, &slots[i]);
        slots[i].open = err == ERR_BUSY;
        *open |= slots[i].open;
        if (err != 0 && err != ERR_BUSY) return err;
    }
    return 0;
}

static void heads_give(struct store_heads *heads, const struct heads_slot *slots)
{
    heads->out.len = 0;
    heads->hits_count = 0;
    for (unsigned i = 0; i < heads->streams_count; i++) {
        if (slots[i].head.version == 0 || slots[i].head.index <= heads->since) continue;
        buf_varint(&heads->out, i);
        const struct stream_head head = stream_head_shown(slots[i].head);
        stream_head_encode(&head, &heads->out);
        heads->hits_count++;
    }
}

static void heads_run(struct job *base)
{
    struct heads_job *job = CONTAINER_OF(base, struct heads_job, job);
    struct reading reading = {.active = job->none, .view = job->view, .wait = true};
    bool open;
    job->err = slots_fill(&reading, job->heads, job->slots, &open);
    reading_end(&reading);
}

static void heads_done(struct job *base)
{
    struct heads_job *job = CONTAINER_OF(base, struct heads_job, job);
    if (job->err == 0) heads_give(job->heads, job->slots);
    job->heads->done(job->heads, job->err);
}

static void heads_release(struct job *base)
{
    struct heads_job *job = CONTAINER_OF(base, struct heads_job, job);
    free(job->slots);
    view_unref(job->view);
    memtable_unref(job->none);
}

static const struct job_kind heads_kind = {heads_run, heads_done, heads_release, ENV_CLASS_READ};

static bool heads_sound(const struct store_heads *heads)
{
    if (heads->streams_count > HEADS_STREAMS_MAX) return false;
    for (unsigned i = 0; i < heads->streams_count; i++)
        if (heads->streams[i].len == 0 || heads->streams[i].len > STREAM_NAME_BYTES_MAX)
            return false;
    return true;
}

void store_heads(struct store *store, struct store_heads *heads)
{
    bool open = false;
    if (!heads_sound(heads)) {
        answer_later(store, NULL, heads, ERR_INVAL);
        return;
    }
    if (hold(store, &(struct answer){.heads = heads})) return;
    struct heads_slot *slots = mem_zero((heads->streams_count + 1) * sizeof(*slots));
    struct reading reading = store_reading(store);
    int err = slots_fill(&reading, heads, slots, &open);
    reading_end(&reading);
    if (err != 0 || !open) {
        if (err == 0) heads_give(heads, slots);
        free(slots);
        answer_later(store, NULL, heads, err);
        return;
    }
    struct heads_job *job = mem_zero(sizeof(*job));
    job->store = store;
    job->heads = heads;
    job->slots = slots;
    job->view = store->view;
    view_ref(job->view);
    job->none = memtable_create(store->budget);
    job_start(store->env, &store->jobs, &heads_kind, &job->job);
}

void answers_go_on(struct store *store)
{
    store->answers.halted = false;
}

void store_halt(struct store *store)
{
    struct answer *held = store->answers.held;
    store->answers.halted = true;
    store->answers.held = NULL;
    store->answers.held_end = &store->answers.held;
    while (held != NULL) {
        struct answer *next = held->next;
        held->next = NULL;
        answer_add(store, held);
        held = next;
    }
}

void answers_release(struct store *store)
{
    struct answer *held = store->answers.held;
    store->answers.held = NULL;
    store->answers.held_end = &store->answers.held;
    while (held != NULL) {
        struct answer *next = held->next;
        if (held->query != NULL)
            query_ask(store, held->query, &held->ask, true, held->deadline_ms);
        else if (held->heads != NULL)
            store_heads(store, held->heads);
        else
            store_changed(store, held->changed);
        free(held);
        held = next;
    }
}
