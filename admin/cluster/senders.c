/* admin/cluster/senders.c -- see senders.h. Each partition has a task of its own, which lists the
 * chats that changed and reads their events. An error ends that partition's task. */
#include "admin/cluster/senders.h"

#include <stdlib.h>
#include <uthash.h>

#include "admin/cli/sync.h"

enum {
    WAIT_MS = 3000, /* A short timeout, because the cluster may be in trouble. */
    SAMPLE_EVENTS = 64,
    SAMPLE_BYTES = 16 * 1024,
    PAGE_EVENTS = 1000,
};

/* One user's event counts. A tally is a uthash table of these structs, and is NULL when empty. */
struct sender {
    UT_hash_handle hh;
    char id[ID_BYTES_MAX + 1];
    /* `count` is the user's number of events in all chats. `chat` is the user's busiest chat, and
     * `most` is their number of events there. */
    double count, most;
    char chat[CHAT_BYTES_MAX + 1];
};

struct scan {
    struct job *job;
    struct task *task;
    part_t part;
};

struct job {
    struct cli_link link;
    struct senders *out;
    int (*count)(struct scan *scan);
    const struct survey *before; /* `before` and `ms` are for senders_find. */
    uint64_t ms;
    int64_t since_ms, until_ms; /* The period to count. Only senders_since uses it. */
    struct sender *tally;
    unsigned running_count;
    bool done;
};

/* ---- tallies ---- */

static struct sender *sender_of(struct sender **tally, struct slice user)
{
    struct sender *sender;
    HASH_FIND(hh, *tally, user.data, user.len, sender);
    if (sender != NULL) return sender;
    sender = mem_zero(sizeof(*sender));
    memcpy(sender->id, user.data, user.len);
    HASH_ADD_KEYPTR(hh, *tally, sender->id, user.len, sender);
    return sender;
}

/* Add `weight` to the author's count if the record is a message, an edit or a reaction. */
static void tally_add(struct sender **tally, const struct record_view *record, double weight)
{
    struct slice user = event_user(record);
    bool said =
        record->kind == EVENT_MSG || record->kind == EVENT_EDIT || record->kind == EVENT_REACT;
    if (said && id_valid(user)) sender_of(tally, user)->count += weight;
}

static void tally_free(struct sender **tally)
{
    struct sender *sender = *tally, *next;
    HASH_CLEAR(hh, *tally);
    for (; sender != NULL; sender = next) {
        next = sender->hh.next;
        free(sender);
    }
}

/* Add one chat's tally to the overall tally, and empty the chat's tally. */
static void tally_merge(struct sender **all, struct sender **of_chat, struct slice chat)
{
    for (const struct sender *here = *of_chat; here != NULL; here = here->hh.next) {
        struct sender *sender = sender_of(all, slice_str(here->id));
        sender->count += here->count;
        if (here->count <= sender->most) continue;
        sender->most = here->count;
        snprintf(sender->chat, sizeof(sender->chat), "%.*s", (int)chat.len,
                 (const char *)chat.data);
    }
    tally_free(of_chat);
}

static int sender_order(const struct sender *a, const struct sender *b)
{
    return (a->count < b->count) - (a->count > b->count);
}

/* Fill `out` with the top senders and, unless out->err is set, their names. */
static void tally_report(struct sender **all, struct cli_link *link, struct senders *out)
{
    HASH_SORT(*all, sender_order);
    for (struct sender *s = *all; s != NULL && out->count < SENDERS_MAX; s = s->hh.next) {
        memcpy(out->people[out->count].id, s->id, sizeof(s->id));
        memcpy(out->sent[out->count].chat, s->chat, sizeof(s->chat));
        out->sent[out->count++].count = (uint64_t)(s->count + 0.5);
    }
    if (out->err == 0 && out->count > 0)
        out->err = people_read(link->task, out->people, out->count);
}

/* ---- scanning all partitions concurrently ---- */

static void scan_run(struct task *task, void *arg)
{
    struct scan *scan = arg;
    struct job *job = scan->job;
    scan->task = task;
    int err = job->count(scan);
    if (job->out->err == 0) job->out->err = err;
    job->done = --job->running_count == 0;
}

/* Count events in all partitions for up to `ms` milliseconds. Then close the connection, which
 * cancels unfinished tasks. */
static void count_all(struct job *job, uint64_t ms)
{
    struct cli_link *link = &job->link;
    unsigned count = job->out->err == 0 ? client_partitions(link->client) : 0;
    job->running_count = count;
    for (unsigned part = 0; part < count; part++) {
        struct task *task = task_create(&link->scheduler);
        struct scan *scan = task_alloc(task, sizeof(*scan));
        *scan = (struct scan){job, .part = (part_t)part};
        task_start(task, scan_run, scan);
    }
    if (count > 0 && !cli_run(link, &job->done, ms) && job->out->err == 0)
        job->out->err = ERR_TIMEOUT;
    tally_report(&job->tally, link, job->out);
    cli_close(link);
    tally_free(&job->tally);
}

static bool has_events(struct slice stream, const struct stream_head *head, int64_t since_ms)
{
    return head->last > 0 && head->time_ms >= since_ms &&
           chat_parse(stream, NULL, NULL) != CHAT_INVALID;
}

/* ---- recent activity ---- */

/* Return the highest applied Raft index that any node reported for the partition. */
static index_t part_applied(const struct survey *survey, unsigned part)
{
    index_t last = 0;
    for (unsigned i = 0; i < NODES_MAX; i++) {
        const json_t *parts = json_object_get(survey->nodes[i].tree, "partitions");
        index_t applied = survey_number(json_array_get(parts, part), "applied");
        if (applied > last) last = applied;
    }
    return last;
}

static void count_sample(struct job *job, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    struct sender *tally = NULL;
    /* Scales the sample up: the events in the whole range, divided by the events that were read. */
    double weight = 0;
    for (struct record_view record; next_record(&rows, &record);) {
        if (weight == 0) weight = (double)(query->to + 1 - record.seq) / query->rows_count;
        tally_add(&tally, &record, weight);
    }
    tally_merge(&job->tally, &tally, query->stream);
}

SYNC_FUNCTION(fetch_changed, client_changed)

static int count_recent(struct scan *scan)
{
    struct job *job = scan->job;
    struct task *task = scan->task;
    unsigned limit = SENDERS_CHATS_MAX / client_partitions(task->client), count = 0;
    struct client_changed page = {
        .part = scan->part, .since = part_applied(job->before, scan->part), .limit_count = limit};
    int err = fetch_changed(task, client_changed, &page);
    *task_buf(task) = page.streams;
    if (err != 0) return err;
    job->out->more |= page.more;
    /* Use the time that the partition reported, so that this machine's clock does not matter. */
    int64_t since_ms = page.time_ms - (int64_t)job->ms;
    struct store_query *queries = task_alloc(task, limit * sizeof(*queries));
    int *errs = task_alloc(task, limit * sizeof(*errs));
    for (struct reader r = reader_of(buf_bytes(&page.streams));
         reader_left(&r) > 0 && count < limit;) {
        struct stream_head head;
        struct slice stream = read_slice(&r, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&r, &head);
        if (r.failed) return ERR_CORRUPT;
        if (!has_events(stream, &head, since_ms)) continue;
        queries[count++] = (struct store_query){.kind = STORE_RECORDS_AT,
                                                .stream = stream,
                                                .from = (uint64_t)since_ms,
                                                .to = head.last,
                                                .limit_count = SAMPLE_EVENTS,
                                                .limit_bytes = SAMPLE_BYTES};
    }
    db_query_all(task, queries, errs, count);
    for (unsigned i = 0; i < count; i++) {
        if (errs[i] == 0) count_sample(job, &queries[i]);
        if (err == 0) err = errs[i];
    }
    return err;
}

void senders_find(const struct survey *before, uint64_t ms, struct senders *out)
{
    struct job job = {.out = out, .count = count_recent, .before = before, .ms = ms};
    *out = (struct senders){.err = cli_open(before->cli, &job.link, false) == 0 ? 0 : ERR_IO};
    if (out->err != 0) return;
    client_when_ready(job.link.client, WAIT_MS, task_wake, job.link.task);
    out->err = task_wait(job.link.task);
    count_all(&job, WAIT_MS);
}

/* ---- exact counts for a period ---- */

static int count_chat(void *arg, struct slice stream, const struct stream_head *head)
{
    const struct scan *scan = arg;
    struct job *job = scan->job;
    if (head->last < head->first || !has_events(stream, head, job->since_ms)) return 0;
    const struct task_block *mark = task_mark(scan->task);
    struct store_query query = query_page(STORE_RECORDS_AT, stream, PAGE_EVENTS);
    struct sender *tally = NULL;
    query.from = (uint64_t)job->since_ms;
    query.to = head->last;
    int err = 0;
    for (bool more = true; more; query.kind = STORE_RECORDS) {
        err = db_query(scan->task, &query);
        struct slice rows = buf_bytes(&query.rows);
        more = err == 0 && rows.len > 0;
        for (struct record_view record; more && next_record(&rows, &record);) {
            bool within = record.time_ms < job->until_ms;
            /* Skip imported messages, whose original time differs from the record's. */
            if (within && event_written_ms(&record) == record.time_ms)
                tally_add(&tally, &record, 1);
            more = within && record.seq < head->last;
            query.from = record.seq + 1;
        }
        task_free_since(scan->task, mark);
    }
    if (err == 0) tally_merge(&job->tally, &tally, stream);
    tally_free(&tally);
    return err;
}

static int count_period(struct scan *scan)
{
    return db_changed(scan->task, &(struct client_changed){.part = scan->part}, count_chat, scan);
}

int senders_since(struct cli *cli, int64_t since_ms, int64_t until_ms, struct senders *out)
{
    struct job job = {.out = out,
                      .count = count_period,
                      .since_ms = since_ms,
                      .until_ms = until_ms != 0 ? until_ms : INT64_MAX};
    *out = (struct senders){0};
    int rv = cli_open(cli, &job.link, true);
    /* No overall timeout is needed, because each request has its own deadline. */
    if (rv == 0) count_all(&job, UINT32_MAX);
    return rv;
}
