/* jepsen/sim/load_write.c -- writers: numbered records, pipelined, sent again until settled.
 *
 * Happy path: up to `window` numbers are under way; each outcome settles one and lets the next go.
 * Failure modes: once an attempt fails, nothing new is sent; when all have ended, everything that
 * is not settled goes again, in order, perhaps through another client library, while the network
 * may still carry what the first one sent.
 * A writer that lived on a machine that died knows neither its numbers nor what became of them. It
 * begins under another name, or asks the stream for its last number; what it sent before may still
 * arrive then, and take numbers away from it.
 * Invariant: attempts of numbers first_n .. next_n - 1 have a slot each. */
#include <stdlib.h>

#include "jepsen/sim/load_impl.h"

enum {
    DEADLINE_MS = 1500,
    AGAIN_US = 20000,
    LATE_MAX = 50,     /* Numbers back, at most. */
    N_FAR = 1u << 31,  /* Nobody comes that far: a gap, which tells where the writer was. */
    LIVES_MAX = 1 << 6 /* What a key has room for. */
};

static struct attempt *attempt_of(struct writer *w, uint64_t n)
{
    return &w->attempts[n % LOAD_WINDOW_MAX];
}

static void writer_pump(struct writer *w);

static void writer_later(struct writer *w, uint64_t us)
{
    if (!env_timer_started(&w->again)) env_timer_start_us(w->load->env, &w->again, us);
}

static void again_fired(struct env_timer *timer)
{
    writer_pump(CONTAINER_OF(timer, struct writer, again));
}

/* Every stream gets both kinds of records. Packed ones are not offered for erasure. */
static bool wants_packing(const struct attempt *a)
{
    return a->n % 3 == 0;
}

/* What an outcome says of an attempt; true when it settles the number. */
static bool outcome_note(struct attempt *a, const struct outcome *outcome)
{
    struct writer *w = a->writer;
    struct load *load = w->load;
    struct op *op = &a->op;
    if (outcome->status == ERR_GAP) { /* One before it got lost. */
        op->outcome = OP_FAIL;
        op->why = WHY_GAP;
        return false;
    }
    if (outcome->duplicate) load->counts.dups++;
    if (outcome->duplicate && !outcome->details && a->tries == 1)
        load_say_wrong(load, "%s n=%llu was rejected as an old duplicate on its first attempt",
                       w->producer, (unsigned long long)a->n);
    if (outcome->status == 0 || (outcome->duplicate && !outcome->details)) {
        op->outcome = OP_OK;
        op->send.dup = outcome->duplicate;
        op->send.seq = outcome->details ? outcome->first : 0;
        op->send.ordinal = outcome->duplicate ? 0 : (uint32_t)outcome->ordinal;
        load->counts.acks++;
        load_saw(w->stream, op->send.seq);
        if (op->send.seq != 0 && splitmix_below(&w->chance, 4) == 0 && !wants_packing(a)) {
            w->stream->sent = op->send.seq;
            w->stream->older[w->stream->older_count++ % LOAD_SENT_MAX] = op->send.seq;
        }
        return true;
    }
    if (outcome->status == ERR_REJECTED && w->user[0] != '\0') {
        /* Of a duplicate: that was so when it was first tried, not now. */
        op->outcome = OP_FAIL;
        op->why = outcome->duplicate ? WHY_OTHER : WHY_DENIED;
        load->counts.denied++;
        return true;
    }
    if (outcome->status == ERR_REUSED && w->resumed) { /* By what it sent in another life. */
        op->outcome = OP_FAIL;
        op->why = WHY_REUSED;
        return true;
    }
    load_say_wrong(load, "%s n=%llu got an unexpected response: %s", w->producer,
                   (unsigned long long)a->n, err_text(outcome->status));
    op->outcome = OP_INFO;
    return true;
}

static void attempt_done(struct client_txn *req, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    struct attempt *a = CONTAINER_OF(req, struct attempt, req);
    struct writer *w = a->writer;
    (void)after_ms;
    w->open_count--;
    a->op.done_ns = load_now_ns(w->load);
    if (err == 0)
        a->settled = outcome_note(a, outcome);
    else
        load_judge_err(err, &a->op);
    history_done(w->load->history, &a->op);
    if (!a->settled) w->failed = true;
    while (w->first_n < w->next_n && attempt_of(w, w->first_n)->settled)
        w->first_n++;
    writer_later(w, w->failed ? AGAIN_US : splitmix_below(&w->chance, w->pause_us + 1));
}

/* The records of a number, mostly one. Their content follows from it: every attempt has the same.
 * payloads: where their bytes go. */
static unsigned records_make(const struct attempt *a, struct txn_record records[LOAD_TOGETHER_MAX],
                             struct entry entries[LOAD_TOGETHER_MAX], struct buf *payloads)
{
    const struct writer *w = a->writer;
    uint64_t key = w->number << 40 | (uint64_t)w->life << 34 | a->n << 2; /* + place among them */
    struct splitmix mix = {key};
    unsigned count = splitmix_below(&mix, 6) > 0 ? 1 : 2 + (unsigned)splitmix_below(&mix, 2);
    size_t at[LOAD_TOGETHER_MAX], len[LOAD_TOGETHER_MAX];
    for (unsigned i = 0; i < count; i++) {
        uint8_t payload[LOAD_PAYLOAD_MAX];
        at[i] = payloads->len;
        len[i] = load_payload(w->load, key + i, payload);
        buf_put(payloads, payload, len[i]);
    }
    for (unsigned i = 0; i < count; i++) {
        records[i] = (struct txn_record){.kind = KIND_SENT,
                                         .flags = RECORD_COUNTED,
                                         .payload = {payloads->data + at[i], len[i]}};
        entries[i] =
            load_entry(&(struct record_view){.kind = KIND_SENT, .payload = records[i].payload});
    }
    return count;
}

static void attempt_send(struct attempt *a, struct load_client *client,
                         void (*done)(struct client_txn *req, int err,
                                      const struct outcome *outcome, uint32_t after_ms))
{
    struct writer *w = a->writer;
    struct load *load = w->load;
    struct txn_record records[LOAD_TOGETHER_MAX];
    struct buf payloads = {0};
    char member[40];
    snprintf(member, sizeof(member), "m/%s", w->user);
    struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str(member)};
    struct txn txn = {.stream = slice_str(w->stream->name),
                      .producer = slice_str(w->producer),
                      .n = a->n,
                      .checks = &check,
                      .checks_count = w->user[0] != '\0' ? 1 : 0,
                      .records = records,
                      .records_count = records_make(a, records, a->entries, &payloads)};
    txn.packed = wants_packing(a);
    a->op = (struct op){.f = OP_SEND,
                        .invoked_ns = load_now_ns(load),
                        .log = w->stream->log,
                        .user = history_word(load->history, w->user),
                        .node = history_word(load->history, sim_node_name(client->sim)),
                        .send = {.entries = a->entries,
                                 .entries_count = txn.records_count,
                                 .producer = history_word(load->history, w->producer),
                                 .n = a->n,
                                 .if_last = UNSAID}};
    history_invoke(load->history, &a->op);
    if (a->tries++ > 0) load->counts.retries++;
    a->req = (struct client_txn){.txn = &txn, .deadline_ms = DEADLINE_MS, .done = done};
    client_txn(client->client, &a->req);
    buf_free(&payloads);
}

/* ---- copies that come late ---- */

static void late_done(struct client_txn *req, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct attempt *a = CONTAINER_OF(req, struct attempt, req);
    (void)after_ms;
    a->op.done_ns = load_now_ns(a->writer->load);
    if (err == 0)
        (void)outcome_note(a, outcome);
    else
        load_judge_err(err, &a->op);
    history_done(a->writer->load->history, &a->op);
    a->writer->late_count--;
    free(a);
}

/* Send a settled number once more, through any library, beside all that is under way. */
static void late_send(struct writer *w, uint64_t n)
{
    struct attempt *a = mem_zero(sizeof(*a));
    a->writer = w;
    a->n = n;
    a->tries = 1;
    w->late_count++;
    attempt_send(a, w->housed ? w->client : load_any_client(w->load, &w->chance), late_done);
}

/* ---- the writer ---- */

static void numbers_send(struct writer *w)
{
    for (uint64_t n = w->first_n; n < w->next_n; n++) {
        if (attempt_of(w, n)->settled) continue;
        w->open_count++;
        attempt_send(attempt_of(w, n), w->client, attempt_done);
    }
}

static void where_done(struct client_txn *req, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct writer *w = CONTAINER_OF(req, struct writer, where);
    (void)after_ms;
    w->open_count--;
    if (err == 0 && outcome->status != ERR_GAP)
        load_say_wrong(w->load,
                       "%s queried its last send number and got an unexpected response: %s",
                       w->producer, err_text(outcome->status));
    if (err == 0) {
        w->lost = false;
        w->first_n = w->next_n = w->born_n = outcome->last_n + 1;
    }
    writer_later(w, AGAIN_US);
}

static void where_ask(struct writer *w)
{
    struct txn txn = {
        .stream = slice_str(w->stream->name), .producer = slice_str(w->producer), .n = N_FAR};
    w->open_count++;
    w->where = (struct client_txn){.txn = &txn, .deadline_ms = DEADLINE_MS, .done = where_done};
    client_txn(w->client->client, &w->where);
}

static void writer_pump(struct writer *w)
{
    if (w->open_count > 0 && (w->failed || w->lost)) return; /* The last one comes here again. */
    if (w->housed && w->client->client == NULL) {
        writer_later(w, AGAIN_US);
        return;
    }
    if (w->failed) {
        w->failed = false;
        if (!w->housed) w->client = load_any_client(w->load, &w->chance);
        numbers_send(w);
        return;
    }
    if (w->load->stopping) return;
    if (w->lost) {
        where_ask(w);
        return;
    }
    if (w->client->client == NULL) w->client = load_any_client(w->load, &w->chance);
    if (w->first_n > w->born_n && splitmix_below(&w->chance, 8) == 0)
        late_send(w,
                  w->first_n - 1 - splitmix_below(&w->chance, w->first_n - w->born_n) % LATE_MAX);
    while (w->next_n - w->first_n < w->window) {
        struct attempt *a = attempt_of(w, w->next_n);
        *a = (struct attempt){.writer = w, .n = w->next_n++};
        w->open_count++;
        attempt_send(a, w->client, attempt_done);
    }
}

void writer_begin(struct writer *w)
{
    w->first_n = w->next_n = w->born_n = 1;
    env_timer_init(&w->again, again_fired);
    writer_later(w, splitmix_below(&w->chance, 50000));
}

void writer_forget(struct writer *w)
{
    CHECK(w->open_count == 0 && w->late_count == 0);
    CHECK(++w->life < LIVES_MAX);
    w->failed = false;
    w->resumed = w->lost = splitmix_below(&w->chance, 2) == 0;
    w->first_n = w->next_n = w->born_n = 1;
    if (!w->resumed)
        snprintf(w->producer, sizeof(w->producer), "p%u.%u", (unsigned)w->number, w->life);
    writer_later(w, AGAIN_US);
}
