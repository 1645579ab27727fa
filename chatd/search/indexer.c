/* chatd/search/indexer.c -- see gather.h.
 *
 * A scan that failed begins again from the entry that the index has: what it had read is dropped,
 * and what it had written is not read again, since the index knows how far each chat is. */
#include "chatd/search/indexer.h"

#include <stdlib.h>

#include "chatd/db/chat_codec.h"
#include "chatd/search/shelf.h"

enum {
    REST_MS = 400,         /* Nothing changed: look again. What is said is found within a second. */
    PAUSE_MS = 500,        /* A request failed: try again. */
    REOPEN_MS = 5000,      /* So did the disk. */
    BACKOFF_MS_MIN = 1000, /* After a failed write: each retry reads and indexes a whole batch. */
    BACKOFF_MS_MAX = 60000,
    READY_MS = 60000,
    FORGET_MS = 3600 * 1000, /* Words of deleted messages leave the disk so often, */
    FORGET_STEP_MS = 20,     /* in steps with this pause between. */
    PAGE_STREAMS = 256,
    PAGE_RECORDS = 1000,
    PAGE_BYTES = 256 * 1024,
    ABOUT_BYTES = 16 * 1024, /* Settings and title. */
};

enum step { STEP_SCAN, STEP_PLAN, STEP_ABOUT, STEP_READ, STEP_WRITE, STEP_REST, STEPS };

/* A partition. */
struct part {
    struct gather *gather;
    part_t number;
    enum step step;
    struct env_timer timer;
    struct env_work work;
    int err;       /* Of the work. */
    index_t entry; /* All up to it is in the index. */
    index_t next;  /* A scan will have come to. */
    struct client_changed changed;
    struct client_query query;
    struct buf after;  /* The last stream of the page before. */
    struct buf wanted; /* Chats to be read: name, first, from, whether the index knows it. */
    struct reader left;
    struct slice chat; /* Being read; in wanted. */
    seq_t first, from;
    struct shelf_batch batch;
    bool more;   /* The chat has more records. */
    bool news;   /* The scan found some. */
    bool turns;  /* Chats take turns in this scan. */
    bool behind; /* The turn of a chat ended before its last record: scan again. */
    size_t turn_bytes;
    bool end;            /* The write is the scan's last. */
    uint64_t backoff_ms; /* Not 0: the disk has failed since the last complete scan. */
};

struct gather {
    struct gather_config config;
    struct env_lane *lane;
    struct shelf *shelf; /* The lane's. */
    struct env_work open;
    struct env_timer again;
    struct env_timer forget_timer;
    struct env_work forget;
    bool forget_more; /* Another step is due. */
    int err, told;    /* Of opening it; what was said of that last. */
    bool stopped;
    unsigned running; /* Partitions that are not held for it to be made anew. */
    unsigned parts_count;
    struct part *parts;
};

static void part_go(struct part *part, enum step step);

/* ---- one partition ---- */

static void part_move(struct part *part, enum step step)
{
    static const bool allowed[STEPS][STEPS] = {
        [STEP_SCAN] = {[STEP_PLAN] = true, [STEP_REST] = true},
        [STEP_PLAN] = {[STEP_SCAN] = true,
                       [STEP_ABOUT] = true,
                       [STEP_READ] = true,
                       [STEP_WRITE] = true,
                       [STEP_REST] = true},
        [STEP_ABOUT] = {[STEP_READ] = true, [STEP_REST] = true},
        [STEP_READ] = {[STEP_ABOUT] = true,
                       [STEP_READ] = true,
                       [STEP_WRITE] = true,
                       [STEP_SCAN] = true,
                       [STEP_REST] = true},
        [STEP_WRITE] = {[STEP_READ] = true,
                        [STEP_ABOUT] = true,
                        [STEP_WRITE] = true,
                        [STEP_SCAN] = true,
                        [STEP_REST] = true},
        [STEP_REST] = {[STEP_SCAN] = true, [STEP_REST] = true},
    };
    CHECK(allowed[part->step][step]);
    part->step = step;
}

static void part_rest(struct part *part, uint64_t ms)
{
    part->after.len = 0;
    buf_free(&part->batch.bytes);
    part->batch.chats_count = 0;
    part->news = part->behind = false;
    part_move(part, STEP_REST);
    env_timer_start(part->gather->config.env, &part->timer, ms);
}

static bool gather_failing(const struct gather *gather)
{
    for (unsigned i = 0; i < gather->parts_count; i++)
        if (gather->parts[i].backoff_ms != 0) return true;
    return false;
}

/* Logs only the first failure of an outage; whole_judge logs its end. */
static void part_fail(struct part *part, int err)
{
    const struct gather_config *config = &part->gather->config;
    config->lookers->failures++;
    if (err == ERR_CORRUPT) {
        config->lookers->damaged = true;
        part_rest(part, PAUSE_MS);
        return;
    }
    if (!gather_failing(part->gather))
        diag_warn(config->diag, "search",
                  "the index cannot be written, retrying with backoff folder=%s reason=\"%s\"",
                  config->lookers->folder, err_text(err));
    config->lookers->whole = false;
    part->backoff_ms = part->backoff_ms == 0 ? BACKOFF_MS_MIN : 2 * part->backoff_ms;
    if (part->backoff_ms > BACKOFF_MS_MAX) part->backoff_ms = BACKOFF_MS_MAX;
    part_rest(part, part->backoff_ms);
}

/* A step's answer came. False: the gather ends. */
static bool part_back(const struct part *part, int err)
{
    return err != ERR_CANCELED && !part->gather->stopped;
}

static void timer_fired(struct env_timer *timer)
{
    part_go(CONTAINER_OF(timer, struct part, timer), STEP_SCAN);
}

static void whole_judge(struct gather *gather)
{
    bool whole = !gather_failing(gather);
    for (unsigned i = 0; i < gather->parts_count; i++)
        whole &= gather->parts[i].entry > 0;
    if (whole && !gather->config.lookers->whole)
        diag_info(gather->config.diag, "search", "the index is whole folder=%s",
                  gather->config.lookers->folder);
    gather->config.lookers->whole = whole;
}

/* All that had changed was read, and written if there was anything. */
static void scan_end(struct part *part)
{
    if (!part->behind) part->entry = part->next;
    part->backoff_ms = 0;
    if (!part->gather->config.lookers->whole) whole_judge(part->gather);
    part_rest(part, part->behind ? 0 : REST_MS);
}

/* ---- SCAN, PLAN: which chats ---- */

static void changed_done(struct client_changed *changed, int err)
{
    struct part *part = CONTAINER_OF(changed, struct part, changed);
    if (!part_back(part, err)) return;
    if (err != 0) {
        part_rest(part, PAUSE_MS);
        return;
    }
    if (part->after.len == 0) part->next = changed->index;
    /* A scan of several pages is too costly to repeat for each turn. */
    part->turns = part->gather->config.lookers->whole && part->after.len == 0 && !changed->more;
    if (changed->index < part->entry)
        part->gather->config.lookers->damaged = true; /* It is of another past. */
    if (changed->streams_count > 0 || part->news || part->entry == 0)
        part_go(part, STEP_PLAN);
    else
        scan_end(part);
}

static void scan(struct part *part)
{
    struct buf streams = part->changed.streams;
    part->changed = (struct client_changed){.part = part->number,
                                            .since = part->entry,
                                            .after = buf_bytes(&part->after),
                                            .limit_count = PAGE_STREAMS,
                                            .streams = streams,
                                            .done = changed_done};
    client_changed(part->gather->config.client, &part->changed);
}

/* Worker: the index knows how far each chat is. */
static void plan_work(struct env_work *work)
{
    struct part *part = CONTAINER_OF(work, struct part, work);
    struct reader r = reader_of(buf_bytes(&part->changed.streams));
    part->wanted.len = 0;
    part->err = 0;
    for (uint32_t i = 0; i < part->changed.streams_count && part->err == 0; i++) {
        struct stream_head head;
        struct shelf_chat chat;
        struct slice name = read_slice(&r, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&r, &head);
        part->after.len = 0;
        buf_put(&part->after, name.data, name.len);
        if (head.last == 0 || chat_parse(name, NULL, NULL) == CHAT_INVALID) continue;
        part->err = shelf_chat(part->gather->shelf, name, &chat);
        if (head.last <= chat.last && head.first <= chat.first) continue;
        buf_slice(&part->wanted, name);
        buf_varint(&part->wanted, head.first);
        buf_varint(&part->wanted, chat.last + 1 > head.first ? chat.last + 1 : head.first);
        buf_u8(&part->wanted, chat.id != 0);
    }
}

/* The next chat of the page, or the next page, or the end. */
static void chat_next(struct part *part)
{
    if (reader_left(&part->left) > 0) {
        part->chat = read_slice(&part->left, STREAM_NAME_BYTES_MAX);
        part->first = read_varint(&part->left);
        part->from = read_varint(&part->left);
        bool known = read_u8(&part->left) != 0;
        part->news = true;
        part->turn_bytes = 0;
        shelf_batch_chat(&part->batch, part->chat, part->first);
        bool group = chat_parse(part->chat, NULL, NULL) == CHAT_GROUP;
        part_go(part, group && !known ? STEP_ABOUT : STEP_READ);
    } else if (part->changed.more) {
        part_go(part, STEP_SCAN);
    } else if (part->news || part->entry == 0) {
        part->end = true;
        part_go(part, STEP_WRITE);
    } else {
        scan_end(part);
    }
}

static void plan_done(struct env_work *work)
{
    struct part *part = CONTAINER_OF(work, struct part, work);
    if (!part_back(part, 0)) return;
    part->left = reader_of(buf_bytes(&part->wanted));
    if (part->err != 0)
        part_fail(part, part->err);
    else
        chat_next(part);
}

/* ---- ABOUT, READ: a chat ---- */

static void query(struct part *part, const struct store_query *wanted,
                  void (*done)(struct client_query *query, int err))
{
    struct buf rows = part->query.query.rows;
    part->query = (struct client_query){.query = *wanted, .done = done};
    part->query.query.stream = part->chat;
    part->query.query.rows = rows;
    part->query.query.rows.len = 0;
    client_query(part->gather->config.client, &part->query);
}

static void about_done(struct client_query *done, int err)
{
    struct part *part = CONTAINER_OF(done, struct part, query);
    if (!part_back(part, err)) return;
    if (err != 0) {
        part_rest(part, PAUSE_MS);
        return;
    }
    shelf_batch_about(&part->batch, buf_bytes(&done->query.rows));
    part_go(part, STEP_READ);
}

static void records_done(struct client_query *done, int err)
{
    struct part *part = CONTAINER_OF(done, struct part, query);
    if (!part_back(part, err)) return;
    if (err != 0) { /* Also when some were trimmed meanwhile: the next scan tells. */
        part_rest(part, PAUSE_MS);
        return;
    }
    struct slice rows = buf_bytes(&done->query.rows);
    struct reader r = reader_of(rows);
    for (uint32_t i = 0; i < done->query.rows_count; i++) {
        struct record_view record;
        record_decode(&r, &record);
        if (!r.failed) part->from = record.seq + 1;
    }
    shelf_batch_records(&part->batch, rows);
    part->end = false;
    part->more = done->query.more && done->query.rows_count > 0;
    part->turn_bytes += rows.len;
    if (part->more && part->turns && part->turn_bytes >= GATHER_TURN_BYTES) {
        part->more = false;
        part->behind = true;
    }
    size_t bytes = part->batch.bytes.len;
    if (bytes >= GATHER_BATCH_BYTES ||
        bytes >= part->gather->config.memory_bytes / 2 / part->gather->parts_count)
        part_go(part, STEP_WRITE);
    else if (part->more)
        part_go(part, STEP_READ);
    else
        chat_next(part);
}

/* ---- WRITE ---- */

static void write_work(struct env_work *work)
{
    struct part *part = CONTAINER_OF(work, struct part, work);
    part->err = shelf_write(part->gather->shelf, &part->batch, part->number,
                            part->end && !part->behind ? part->next : 0);
}

static void write_done(struct env_work *work)
{
    struct part *part = CONTAINER_OF(work, struct part, work);
    if (!part_back(part, 0)) return;
    if (part->err != 0) {
        part_fail(part, part->err);
        return;
    }
    part->gather->config.lookers->bytes += part->batch.bytes.len;
    part->batch.bytes.len = part->batch.chats_count = 0;
    if (part->end) {
        scan_end(part);
    } else if (part->more) {
        shelf_batch_chat(&part->batch, part->chat, part->first);
        part_go(part, STEP_READ);
    } else {
        chat_next(part);
    }
}

static void work(struct part *part, void (*run)(struct env_work *), void (*done)(struct env_work *))
{
    part->work = (struct env_work){.work = run, .done = done};
    env_work_submit(part->gather->config.env, part->gather->lane, &part->work);
}

static void gather_open(struct gather *gather);

static void part_go(struct part *part, enum step step)
{
    struct gather *gather = part->gather;
    part_move(part, step);
    if (gather->config.lookers->damaged) { /* Held until all are. */
        if (--gather->running == 0) gather_open(gather);
        return;
    }
    switch (step) {
        case STEP_SCAN:
            scan(part);
            break;
        case STEP_PLAN:
            work(part, plan_work, plan_done);
            break;
        case STEP_ABOUT:
            query(part,
                  &(struct store_query){.kind = STORE_ATTRIBUTES,
                                        .after = slice_str(CHAT_DESCRIPTION_START),
                                        .limit_count = 4,
                                        .limit_bytes = ABOUT_BYTES},
                  about_done);
            break;
        case STEP_READ:
            query(part,
                  &(struct store_query){.kind = STORE_RECORDS,
                                        .from = part->from,
                                        .limit_count = PAGE_RECORDS,
                                        .limit_bytes = PAGE_BYTES},
                  records_done);
            break;
        case STEP_WRITE:
            work(part, write_work, write_done);
            break;
        case STEP_REST:
        case STEPS:
            break;
    }
}

/* ---- all of them ---- */

static void open_work(struct env_work *open)
{
    struct gather *gather = CONTAINER_OF(open, struct gather, open);
    const struct gather_config *config = &gather->config;
    shelf_close(gather->shelf);
    gather->shelf = NULL;
    if (gather->config.lookers->damaged) shelf_erase(config->lookers->folder);
    gather->err = shelf_open(config->lookers->folder, client_cluster(config->client),
                             client_epoch(config->client), &gather->shelf);
    if (gather->err == 0) shelf_set_cache(gather->shelf, config->memory_bytes / 4);
    for (unsigned i = 0; i < gather->parts_count && gather->err == 0; i++)
        gather->parts[i].entry = shelf_part(gather->shelf, gather->parts[i].number);
}

static void open_done(struct env_work *open)
{
    struct gather *gather = CONTAINER_OF(open, struct gather, open);
    if (gather->stopped) return;
    if (gather->err != 0) {
        gather->config.lookers->failures++;
        if (gather->err != gather->told)
            diag_error(gather->config.diag, "search", "no index folder=%s reason=\"%s\"",
                       gather->config.lookers->folder, err_text(gather->err));
        gather->told = gather->err;
        env_timer_start(gather->config.env, &gather->again, REOPEN_MS);
        return;
    }
    gather->told = 0;
    gather->config.lookers->damaged = false;
    gather->running = gather->parts_count;
    gather->config.lookers->life++;
    whole_judge(gather);
    for (unsigned i = 0; i < gather->parts_count; i++) {
        struct part *part = &gather->parts[i];
        part->step = STEP_REST;
        part_rest(part, 0);
    }
}

static void gather_open(struct gather *gather)
{
    if (gather->config.lookers->damaged && gather->told == 0) { /* Not again with each retry. */
        diag_warn(gather->config.diag, "search", "the index is damaged and made anew folder=%s",
                  gather->config.lookers->folder);
        gather->config.lookers->whole = false;
    }
    gather->open = (struct env_work){.work = open_work, .done = open_done};
    env_work_submit(gather->config.env, gather->lane, &gather->open);
}

static void again_fired(struct env_timer *timer)
{
    gather_open(CONTAINER_OF(timer, struct gather, again));
}

static void forget_work(struct env_work *forget)
{
    struct gather *gather = CONTAINER_OF(forget, struct gather, forget);
    gather->forget_more = gather->shelf != NULL && shelf_forget(gather->shelf);
}

static void forget_done(struct env_work *forget)
{
    struct gather *gather = CONTAINER_OF(forget, struct gather, forget);
    if (gather->stopped) return;
    env_timer_start(gather->config.env, &gather->forget_timer,
                    gather->forget_more ? FORGET_STEP_MS : FORGET_MS);
}

static void forget_fired(struct env_timer *timer)
{
    struct gather *gather = CONTAINER_OF(timer, struct gather, forget_timer);
    gather->forget = (struct env_work){.work = forget_work, .done = forget_done};
    env_work_submit(gather->config.env, gather->lane, &gather->forget);
}

static void gather_ready(void *arg, int err)
{
    struct gather *gather = arg;
    if (gather->stopped || err == ERR_CANCELED) return;
    if (err != 0) {
        client_when_ready(gather->config.client, READY_MS, gather_ready, gather);
        return;
    }
    gather->parts_count = client_partitions(gather->config.client);
    gather->parts = mem_zero(gather->parts_count * sizeof(gather->parts[0]));
    for (unsigned i = 0; i < gather->parts_count; i++) {
        gather->parts[i].gather = gather;
        gather->parts[i].number = (part_t)i;
        env_timer_init(&gather->parts[i].timer, timer_fired);
    }
    gather_open(gather);
    /* A front-end that is restarted often would never come to it otherwise. */
    env_timer_start(gather->config.env, &gather->forget_timer, FORGET_STEP_MS);
}

struct gather *gather_create(const struct gather_config *config)
{
    struct gather *gather = mem_zero(sizeof(*gather));
    gather->config = *config;
    gather->lane = env_lane_create(config->env, "search");
    env_timer_init(&gather->again, again_fired);
    env_timer_init(&gather->forget_timer, forget_fired);
    client_when_ready(config->client, READY_MS, gather_ready, gather);
    return gather;
}

void gather_stop(struct gather *gather)
{
    struct env *env = gather->config.env;
    gather->stopped = true;
    env_timer_stop(env, &gather->again);
    env_timer_stop(env, &gather->forget_timer);
    for (unsigned i = 0; i < gather->parts_count; i++)
        env_timer_stop(env, &gather->parts[i].timer);
}

void gather_destroy(struct gather *gather)
{
    env_lane_destroy(gather->config.env, gather->lane);
    shelf_close(gather->shelf);
    for (unsigned i = 0; i < gather->parts_count; i++) {
        struct part *part = &gather->parts[i];
        buf_free(&part->changed.streams);
        buf_free(&part->query.query.rows);
        buf_free(&part->after);
        buf_free(&part->wanted);
        buf_free(&part->batch.bytes);
    }
    free(gather->parts);
    free(gather);
}
