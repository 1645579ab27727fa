/* jepsen/load/txn.c -- workload txn: the log store itself, through its client library. Transactions
 * of several records, some only for a log of a given length, and reads.
 *
 * A producer does one thing at a time; what has no outcome is sent again under its number. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/workload.h"

enum {
    STREAMS = 4,
    PRODUCERS = 2, /* Of each stream. */
    RECORDS_MAX = 4,
    EVERY_MS = 80,
    READS = 4,      /* One of so many turns reads. */
    CONDITIONS = 4, /* One of so many transactions is for a log of this length alone. */
    PAGE_RECORDS = 200,
    PAGE_BYTES = 256 * 1024,
    KIND = 1000, /* Of its records: none of a chat's. */
};

enum doing { NOTHING, WRITING, READING, READING_ALL };

struct producers;

struct producer {
    struct load *load;
    struct producers *all;
    char stream[LOAD_NAME_BYTES], name[LOAD_NAME_BYTES];
    name_t log;
    uint32_t writer;
    struct splitmix chance;
    struct env_timer timer;
    enum doing doing;
    bool stopped, reads_all, has_all;
    uint64_t head; /* As last told. */
    uint64_t next; /* Of the whole log, to be read. */
    struct op op;

    /* The transaction under way or without an outcome. */
    struct client_txn request;
    uint64_t n, records; /* Numbers given out. */
    unsigned attempts, entries_count;
    uint64_t if_last;
    struct entry entries[RECORDS_MAX];

    struct client_query query;
};

struct producers {
    bool ended; /* Freed once nothing is under way. */
    struct producer all[STREAMS * PRODUCERS];
};

/* What was under way is done. */
static void producer_idle(struct producer *p)
{
    struct producers *producers = p->all;
    p->doing = NOTHING;
    if (!producers->ended) return;
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i++)
        if (producers->all[i].doing != NOTHING) return;
    p->load->devices_open--;
    free(producers);
}

static void again_soon(struct producer *p)
{
    env_timer_start(p->load->env, &p->timer, EVERY_MS / 2 + splitmix_below(&p->chance, EVERY_MS));
}

/* The client library gave up: the operation ends with what that says of it. */
static void library_refused(struct producer *p, int err)
{
    if (err == ERR_BUSY || err == ERR_NO_SPACE)
        load_op_done(p->load, &p->op, OP_FAIL, WHY_BUSY);
    else if (err == ERR_NO_LEADER)
        load_op_done(p->load, &p->op, OP_FAIL, WHY_LEADER);
    else
        load_op_done(p->load, &p->op, OP_INFO, WHY_TIMEOUT);
}

/* ---- writing ---- */

static void txn_decided(struct producer *p, const struct outcome *outcome)
{
    enum op_outcome told = outcome->status == 0 ? OP_OK : OP_FAIL;
    enum op_why why = WHY_NONE;
    p->op.send.seq = outcome->first;
    p->op.send.dup = outcome->duplicate;
    if (outcome->ordinal != 0)
        p->op.send.ordinal = (uint32_t)(outcome->ordinal - (p->entries_count - 1));
    /* A number's outcome is the first one: it may be of a time before this attempt. */
    if (outcome->status != 0) why = p->attempts == 1 ? WHY_MISMATCH : WHY_OTHER;
    if (outcome->status != 0 && outcome->status != ERR_REJECTED)
        load_trouble(p->load,
                     "%s: send number %llu failed, although the producer skips no numbers: %s",
                     p->name, (unsigned long long)p->n, err_text(outcome->status));
    if (told == OP_OK) p->load->counts.txns_ok++;
    load_op_done(p->load, &p->op, told, why);
    p->attempts = 0;
}

static void txn_done(struct client_txn *request, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct producer *p = CONTAINER_OF(request, struct producer, request);
    (void)after_ms;
    if (err == 0)
        txn_decided(p, outcome);
    else
        library_refused(p, err);
    producer_idle(p);
}

/* A new transaction, kept until it has an outcome. */
static void txn_choose(struct producer *p)
{
    p->n++;
    p->entries_count = 1 + (unsigned)splitmix_below(&p->chance, RECORDS_MAX);
    p->if_last = splitmix_below(&p->chance, CONDITIONS) == 0 ? p->head : UNSAID;
    for (unsigned i = 0; i < p->entries_count; i++)
        p->entries[i] = load_expected(load_key(p->writer, ++p->records));
}

static void txn_send(struct producer *p)
{
    struct buf bodies[RECORDS_MAX] = {0};
    struct txn_record records[RECORDS_MAX];
    if (p->attempts++ == 0) txn_choose(p);
    struct txn_check check = {.kind = TXN_IF_LAST, .number = p->if_last};
    for (unsigned i = 0; i < p->entries_count; i++) {
        load_body(p->entries[i].key, &bodies[i]);
        records[i] = (struct txn_record){
            .kind = KIND, .flags = RECORD_COUNTED, .payload = buf_bytes(&bodies[i])};
    }
    struct txn txn = {.stream = slice_str(p->stream),
                      .producer = slice_str(p->name),
                      .n = p->n,
                      .checks = &check,
                      .checks_count = p->if_last == UNSAID ? 0 : 1,
                      .records = records,
                      .records_count = p->entries_count};
    p->op = load_op(p->load, OP_SEND, p->log, 0, 0);
    p->op.send = (struct op_send){.entries = p->entries,
                                  .entries_count = p->entries_count,
                                  .producer = history_word(p->load->history, p->name),
                                  .n = p->n,
                                  .if_last = p->if_last};
    history_invoke(p->load->history, &p->op);
    p->doing = WRITING;
    p->request = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(p->load->client, &p->request);
    for (unsigned i = 0; i < p->entries_count; i++)
        buf_free(&bodies[i]);
}

/* ---- reading ---- */

static uint32_t rows_take(const struct store_query *query, struct entry *entries, uint64_t *first)
{
    struct reader r = reader_of(buf_bytes(&query->rows));
    uint32_t count = 0;
    *first = 0;
    while (count < query->rows_count) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed) break;
        json_t *body = json_loadb(record.payload.data, record.payload.len, 0, NULL);
        if (count == 0) *first = record.seq;
        entries[count] = load_entry(body);
        entries[count].time_ms = (uint64_t)record.time_ms;
        entries[count++].ordinal = (uint32_t)record.ordinal;
        json_decref(body);
    }
    return count;
}

static void read_took(struct producer *p, int64_t asked_ns)
{
    const struct store_query *query = &p->query.query;
    struct entry *entries = mem_alloc((query->rows_count + 1) * sizeof(*entries));
    uint64_t first;
    uint32_t count = rows_take(query, entries, &first);
    p->head = query->head.last;
    if (p->doing == READING) {
        p->op.hist.entries = entries;
        p->op.hist.entries_count = count;
        p->op.hist.first = first;
        p->op.hist.head = p->head;
        load_op_done(p->load, &p->op, OP_OK, WHY_NONE);
    } else {
        struct final final = {.time_ns = asked_ns,
                              .log = p->log,
                              .first = first,
                              .head = p->head,
                              .entries = entries,
                              .entries_count = count};
        history_final(p->load->history, &final);
        p->next += count;
        p->has_all = !query->more;
    }
    free(entries);
}

static void query_send(struct producer *p, enum doing doing, uint64_t from);

static void query_done(struct client_query *request, int err)
{
    struct producer *p = CONTAINER_OF(request, struct producer, query);
    if (err == 0 || err == ERR_NO_STREAM) {
        if (err != 0) request->query.head = (struct stream_head){0}; /* Nobody wrote yet. */
        read_took(p, p->op.invoked_ns);
    } else if (p->doing == READING) {
        library_refused(p, err);
    }
    buf_free(&request->query.rows);
    if (err == 0 && p->doing == READING_ALL && !p->has_all && !p->all->ended)
        query_send(p, READING_ALL, p->next);
    else
        producer_idle(p);
}

static void query_send(struct producer *p, enum doing doing, uint64_t from)
{
    p->op = load_op(p->load, OP_HIST, p->log, 0, 0);
    p->op.hist = (struct op_hist){.from = from, .head = UNSAID};
    if (doing == READING) history_invoke(p->load->history, &p->op);
    p->doing = doing;
    p->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                               .stream = slice_str(p->stream),
                                               .from = from,
                                               .limit_count = PAGE_RECORDS,
                                               .limit_bytes = PAGE_BYTES},
                                     .done = query_done};
    client_query(p->load->client, &p->query);
}

static void producer_turn(struct env_timer *timer)
{
    struct producer *p = CONTAINER_OF(timer, struct producer, timer);
    again_soon(p);
    if (p->doing != NOTHING) return;
    if (p->attempts > 0) /* Its outcome first, also after the end. */
        txn_send(p);
    else if (p->stopped)
        return;
    else if (splitmix_below(&p->chance, READS) == 0)
        query_send(p, READING, 1 + splitmix_below(&p->chance, p->head + 1));
    else
        txn_send(p);
}

/* ---- the workload ---- */

static void *txn_begin(struct load *load, struct rooms *rooms)
{
    struct producers *producers = mem_zero(sizeof(*producers));
    (void)rooms;
    load->devices_open++;
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i++) {
        struct producer *p = &producers->all[i];
        p->load = load;
        p->all = producers;
        p->next = 1;
        snprintf(p->stream, sizeof(p->stream), "jepsen/%s/%u", load->tag, i / PRODUCERS);
        snprintf(p->name, sizeof(p->name), "%s-x%u/library", load->tag, i);
        p->log = history_word(load->history, p->stream);
        p->writer = load_writer(load);
        p->chance = load_chance(load, "txn", i);
        env_timer_init(&p->timer, producer_turn);
        again_soon(p);
    }
    return producers;
}

static void txn_stop(void *work)
{
    struct producers *producers = work;
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i++)
        producers->all[i].stopped = true;
}

/* The first producer of each stream reads the whole of it. */
static bool txn_settled(void *work)
{
    struct producers *producers = work;
    bool settled = true;
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i++)
        settled &= producers->all[i].doing != WRITING && producers->all[i].attempts == 0;
    for (unsigned i = 0; i < STREAMS * PRODUCERS && settled; i += PRODUCERS) {
        struct producer *p = &producers->all[i];
        p->reads_all = true;
        if (p->doing == NOTHING && !p->has_all) query_send(p, READING_ALL, p->next);
    }
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i += PRODUCERS)
        settled &= producers->all[i].has_all;
    return settled;
}

static void txn_end(void *work)
{
    struct producers *producers = work;
    struct producer *idle = &producers->all[0];
    for (unsigned i = 0; i < STREAMS * PRODUCERS; i++) {
        struct producer *p = &producers->all[i];
        env_timer_stop(p->load->env, &p->timer);
        if (p->doing == NOTHING) idle = p;
        if (p->reads_all && !p->has_all) /* What is missing was not looked at, and is not lost. */
            history_final(p->load->history,
                          &(struct final){
                              .time_ns = load_now_ns(p->load), .log = p->log, .why = WHY_TIMEOUT});
    }
    producers->ended = true;
    if (idle->doing == NOTHING) producer_idle(idle);
}

const struct workload WORKLOAD_TXN = {
    .name = "txn",
    .help = "batches, conditional writes and reads, directly on the log store",
    .begin = txn_begin,
    .stop = txn_stop,
    .settled = txn_settled,
    .end = txn_end,
};
