/* raft/node/install_fetch.c -- the receiving side of a snapshot: fetches and verifies a delta.
 *
 *     Snapshot: NONE -> WAITING -> OPENING -> READING -> FINISHING -> NONE (calls host.done)
 *     Repair:   NONE ------------> OPENING -> READING -> FINISHING -> STAGED <-> REPAIRING -> NONE
 *
 * A failure, cancellation or restart goes to NONE from any phase.
 *
 * Unanswered requests are retried. A READ carries an id and an offset, so a transfer can resume on
 * a new connection. If the delta is gone or the source refuses, the fetch ends, and the leader's
 * next message restarts it.
 *
 * Invariant: a partition's pending READs are for consecutive chunks, starting at `offset`. A chunk
 * that arrives out of order is dropped, and requested again after the timeout. */
#include <stdlib.h>

#include "log/base/mutant.h"
#include "raft/node/install_impl.h"

enum {
    /* Give up after this many unanswered OPENs. A few suffice, since even a busy source
     * responds. */
    OPEN_TRIES_MAX = 3,
    /* Unanswered READs before giving up. By then, the source's delta has expired. */
    READ_TRIES_MAX = INSTALL_LEND_MS / INSTALL_AGAIN_MS,
    /* The limit on bytes received but not yet written. */
    BACKLOG_BYTES_MAX = 4 * 1024 * 1024,
};

enum fetch_phase {
    FETCH_NONE,
    FETCH_WAITING,   /* Queued behind other fetches. */
    FETCH_OPENING,   /* The source is making a delta. */
    FETCH_READING,   /* Downloading the delta. */
    FETCH_FINISHING, /* The store is verifying the delta. */
    FETCH_STAGED,    /* A repair is waiting for our manifest to reach the delta's index. */
    FETCH_REPAIRING, /* A repair is replacing the damaged run. */
    FETCH_PHASES
};

/* What this node is fetching for one partition. */
struct fetch {
    struct install *install;
    part_t part;
    enum fetch_phase phase;
    bool repairs; /* True when replacing a damaged run, false when fetching a snapshot. */
    uint64_t from;
    index_t wanted; /* The minimum index to fetch. */
    index_t base;   /* Our manifest's index, where the delta starts. */
    uint64_t id;    /* The delta's id. */
    uint64_t bytes, offset;
    struct store_install *staged; /* The data received so far. Owned. */
    index_t staged_index;
    struct window *window; /* The source's flow control window. Valid in FETCH_READING. */
    /* The flow control tickets of pending READs, indexed by chunk number % INSTALL_READS_MAX.
     * Owned, and valid in FETCH_READING. */
    struct window_ticket *tickets;
    unsigned reads_count; /* The number of pending READs. */
    /* Chunks before this offset may have been requested twice, so their latency is not measured. */
    uint64_t repeated_end;
    uint64_t asked_ms; /* When the current wait for a response began. */
    unsigned tries;
};

static void fetch_move(struct fetch *fetch, enum fetch_phase phase)
{
    static const bool allowed[FETCH_PHASES][FETCH_PHASES] = {
        [FETCH_NONE] = {[FETCH_NONE] = true, [FETCH_WAITING] = true, [FETCH_OPENING] = true},
        [FETCH_WAITING] = {[FETCH_NONE] = true, [FETCH_WAITING] = true},
        [FETCH_OPENING] = {[FETCH_NONE] = true, [FETCH_READING] = true},
        [FETCH_READING] = {[FETCH_NONE] = true, [FETCH_FINISHING] = true},
        [FETCH_FINISHING] = {[FETCH_NONE] = true, [FETCH_STAGED] = true},
        [FETCH_STAGED] = {[FETCH_NONE] = true, [FETCH_REPAIRING] = true},
        [FETCH_REPAIRING] = {[FETCH_NONE] = true, [FETCH_STAGED] = true},
    };
    CHECK(allowed[fetch->phase][phase]);
    fetch->phase = phase;
}

static void request_send(const struct fetch *fetch, uint64_t to, enum install_item kind,
                         uint64_t first, uint64_t second)
{
    const struct install_host *host = &fetch->install->host;
    uint8_t bytes[2 + 8 + 8];
    put_u16(bytes, fetch->part);
    put_u64(bytes + 2, first);
    put_u64(bytes + 10, second);
    host->send(host->arg, to, kind, (struct slice){bytes, sizeof(bytes)});
}

static void wait_begin(struct fetch *fetch)
{
    fetch->asked_ms = env_now_ms(fetch->install->env);
    fetch->tries++;
}

static void open_send(struct fetch *fetch)
{
    wait_begin(fetch);
    request_send(fetch, fetch->from, INSTALL_OPEN, fetch->base, fetch->wanted);
}

/* ---- pending READs ---- */

/* Return the offset of the first chunk that has not been requested. */
static uint64_t reads_end(const struct fetch *fetch)
{
    return fetch->offset + (uint64_t)fetch->reads_count * INSTALL_CHUNK_BYTES;
}

static struct window_ticket *ticket_at(const struct fetch *fetch, uint64_t offset)
{
    return &fetch->tickets[offset / INSTALL_CHUNK_BYTES % INSTALL_READS_MAX];
}

static void read_send(struct fetch *fetch)
{
    uint64_t offset = reads_end(fetch);
    if (fetch->reads_count++ == 0) wait_begin(fetch);
    *ticket_at(fetch, offset) =
        window_send(fetch->window, fetch->install->env, INSTALL_CHUNK_BYTES);
    request_send(fetch, fetch->from, INSTALL_READ, fetch->id, offset);
}

static void reads_forget(struct fetch *fetch)
{
    if (fetch->repeated_end < reads_end(fetch)) fetch->repeated_end = reads_end(fetch);
    while (fetch->reads_count > 0) {
        fetch->reads_count--;
        window_release(fetch->window, ticket_at(fetch, reads_end(fetch)));
    }
}

/* Handle the arrival of the chunk at fetch->offset. The last chunk is shorter and arrives faster,
 * so its latency is not measured. */
static void read_answered(struct fetch *fetch, size_t bytes)
{
    struct env *env = fetch->install->env;
    struct window_ticket *ticket = ticket_at(fetch, fetch->offset);
    if (bytes < INSTALL_CHUNK_BYTES) reads_forget(fetch);
    if (fetch->offset >= fetch->repeated_end)
        window_measure(fetch->window, env, ticket, WINDOW_SLACK_PERCENT);
    window_release(fetch->window, ticket);
    if (fetch->reads_count > 0) fetch->reads_count--;
    fetch->offset += bytes;
    fetch->asked_ms = env_now_ms(env);
}

/* ---- starting and ending a fetch ---- */

/* Tell the source to delete its delta, by sending a READ at the end offset. If that READ is lost,
 * the file stays for INSTALL_LEND_MS. */
static void delta_release_remote(const struct fetch *fetch, uint64_t to, uint64_t id,
                                 uint64_t bytes)
{
    if (!fetch->install->closing) request_send(fetch, to, INSTALL_READ, id, bytes);
}

static void fetch_reset(struct fetch *fetch)
{
    if (fetch->phase == FETCH_READING)
        delta_release_remote(fetch, fetch->from, fetch->id, fetch->bytes);
    reads_forget(fetch);
    free(fetch->tickets);
    fetch->tickets = NULL;
    if (fetch->staged != NULL) store_install_cancel(fetch->staged);
    fetch->staged = NULL;
    fetch_move(fetch, FETCH_NONE);
    fetch->repairs = false;
    fetch->tries = 0;
}

static void fetch_fail(struct fetch *fetch, const char *why)
{
    struct install *install = fetch->install;
    bool repairs = fetch->repairs;
    diag_warn(install->diag, "install",
              "snapshot transfer aborted part=%u from=%u offset=%llu reason=\"%s\"",
              (unsigned)fetch->part, (unsigned)(fetch->from & 0xff),
              (unsigned long long)fetch->offset, why);
    fetch_reset(fetch);
    if (!repairs) install->host.done(install->host.arg, fetch->part, NULL, 0);
}

static void fetch_open(struct fetch *fetch, index_t base)
{
    fetch_reset(fetch);
    fetch_move(fetch, FETCH_OPENING);
    fetch->base = base;
    open_send(fetch);
}

void install_fetch(struct install *install, part_t part, uint64_t from, index_t index)
{
    CHECK(part < install->parts_count);
    struct fetch *fetch = &install->fetches.all[part];
    struct store *store = install->host.store(install->host.arg, part);
    /* Cancel any repair. If the snapshot does not fix the damage, the repair is retried. */
    if (fetch->repairs) fetch_reset(fetch);
    bool serves =
        fetch->from == from && fetch->phase == FETCH_READING && fetch->staged_index >= index;
    if (fetch->phase == FETCH_READING && fetch->from != from) fetch_reset(fetch);
    fetch->from = from;
    fetch->wanted = index;
    if (serves || fetch->phase == FETCH_FINISHING || install->closing) return;
    if (fetch->phase < FETCH_OPENING)
        fetch_move(fetch, FETCH_WAITING); /* A later tick starts the fetch. */
    else if (store != NULL)
        fetch_open(fetch, store_manifest(store)->index);
}

void install_cancel(struct install *install, part_t part)
{
    CHECK(part < install->parts_count);
    fetch_reset(&install->fetches.all[part]);
}

/* ---- repairing a damaged run ---- */

void install_repair(struct install *install, part_t part, uint64_t from, index_t index)
{
    CHECK(part < install->parts_count);
    struct fetch *fetch = &install->fetches.all[part];
    struct store *store = install->host.store(install->host.arg, part);
    index_t base, to;
    if (fetch->phase != FETCH_NONE || install->closing || store == NULL) return;
    if (!store_damaged(store, &base, &to)) return;
    diag_warn(install->diag, "install", "fetching a replacement for damaged rows part=%u from=%u",
              (unsigned)part, (unsigned)(from & 0xff));
    fetch->from = from;
    fetch->wanted = index > to ? index : to;
    fetch_open(fetch, base);
    fetch->repairs = true;
}

static void fetch_repaired(void *arg, int err)
{
    struct fetch *fetch = arg;
    if (err == ERR_BUSY || err_passes(err)) {
        fetch_move(fetch, FETCH_STAGED); /* A later tick retries the repair. */
        return;
    }
    if (err == 0) fetch->staged = NULL;
    if (err == 0)
        diag_info(fetch->install->diag, "install", "damaged rows replaced part=%u",
                  (unsigned)fetch->part);
    fetch_reset(fetch);
}

/* Replace the damaged run once our manifest has reached the delta's index. Start a checkpoint if
 * the manifest needs one to get there. If the damaged rows block the replica, it can never reach
 * that index, so install the delta as a snapshot instead. */
static void repair_tick(struct fetch *fetch)
{
    const struct install_host *host = &fetch->install->host;
    struct store *store = host->store(host->arg, fetch->part);
    if (store == NULL || store_checkpointing(store)) return;
    if (store_manifest(store)->index >= fetch->staged_index) {
        fetch_move(fetch, FETCH_REPAIRING);
        store_install_repair(fetch->staged, fetch_repaired, fetch);
    } else if (host->take(host->arg, fetch->part, fetch->staged, fetch->staged_index)) {
        fetch->staged = NULL;
        fetch_reset(fetch);
    } else if (env_now_ms(fetch->install->env) - fetch->asked_ms > INSTALL_STAGED_MS) {
        fetch_fail(fetch, "the sender's rows are newer than this replica's");
    } else if (store_facts(store)->index >= fetch->staged_index) {
        host->checkpoint(host->arg, fetch->part);
    }
}

static void fetch_finished(void *arg, int err)
{
    struct fetch *fetch = arg;
    struct install *install = fetch->install;
    struct store_install *staged = fetch->staged;
    if (err != 0 || fetch->staged_index < fetch->wanted) {
        fetch_fail(fetch, err == 0 ? "a newer snapshot is needed" : err_text(err));
        return;
    }
    if (fetch->repairs) {
        fetch_move(fetch, FETCH_STAGED);
        return;
    }
    fetch->staged = NULL;
    fetch_reset(fetch);
    install->host.done(install->host.arg, fetch->part, staged, fetch->staged_index);
}

/* ---- responses ---- */

/* Return whether another READ may be sent. After a timeout, only one READ may be pending until
 * the source responds again. */
static bool read_allowed(const struct fetch *fetch)
{
    struct install *install = fetch->install;
    if (reads_end(fetch) >= fetch->bytes || install->fetches.tokens < INSTALL_CHUNK_BYTES)
        return false;
    if (store_install_backlog(fetch->staged) > BACKLOG_BYTES_MAX) return false;
    if (fetch->reads_count == 0) return true;
    return fetch->tries <= 1 && fetch->reads_count < INSTALL_READS_MAX &&
           window_has_room(fetch->window, install->env, INSTALL_CHUNK_BYTES);
}

/* Request more chunks if the rate limit and memory allow; otherwise a later tick does. */
static void fetch_continue(struct fetch *fetch)
{
    struct install *install = fetch->install;
    if (fetch->offset == fetch->bytes) {
        delta_release_remote(fetch, fetch->from, fetch->id, fetch->bytes);
        /* A repair's INSTALL_STAGED_MS timeout starts now that the download is complete. */
        fetch->asked_ms = env_now_ms(install->env);
        fetch_move(fetch, FETCH_FINISHING);
        store_install_finish(fetch->staged, fetch_finished, fetch);
        return;
    }
    while (read_allowed(fetch)) {
        install->fetches.tokens -= INSTALL_CHUNK_BYTES;
        read_send(fetch);
    }
}

static int opened_receive(struct fetch *fetch, uint64_t from, struct reader *r)
{
    struct install *install = fetch->install;
    uint64_t id = read_u64(r);
    index_t base = read_u64(r);
    uint64_t bytes = read_u64(r);
    struct store_facts facts;
    facts_decode(r, &facts);
    if (!reader_done(r) || bytes == 0) return ERR_CORRUPT;
    if (fetch->from != from || fetch->phase == FETCH_NONE) {
        /* We abandoned this fetch while the source was building the delta. */
        delta_release_remote(fetch, from, id, bytes);
        return 0;
    }
    if (fetch->phase != FETCH_OPENING || (base != fetch->base && base != 0)) return 0;
    if (fetch->repairs && base != fetch->base) return 0;
    if (facts.index < fetch->wanted) return 0;
    struct store *store = install->host.store(install->host.arg, fetch->part);
    if (store == NULL) return 0;
    int err = store_install_begin(store, &facts, base, &fetch->staged);
    if (err != 0) {
        fetch->staged = NULL;
        fetch_fail(fetch, err_text(err));
        return 0;
    }
    fetch_move(fetch, FETCH_READING);
    fetch->id = id;
    fetch->bytes = bytes;
    fetch->offset = 0;
    fetch->staged_index = facts.index;
    fetch->window = &install->fetches.windows[from & UINT8_MAX];
    fetch->tickets = mem_zero(INSTALL_READS_MAX * sizeof(*fetch->tickets));
    fetch->repeated_end = 0;
    fetch->tries = 0;
    fetch_continue(fetch);
    return 0;
}

static int data_receive(struct fetch *fetch, struct reader *r)
{
    uint64_t id = read_u64(r);
    uint64_t offset = read_u64(r);
    size_t bytes = reader_left(r);
    if (r->failed || bytes == 0 || bytes > INSTALL_CHUNK_BYTES) return ERR_CORRUPT;
    /* Ignore chunks that we do not expect, such as the second response to a retried READ. */
    if (fetch->phase != FETCH_READING || id != fetch->id || offset != fetch->offset) return 0;
    if (bytes > fetch->bytes - fetch->offset) return ERR_CORRUPT;
    store_install_put(fetch->staged, read_bytes(r, bytes));
    read_answered(fetch, bytes);
    fetch->tries = 0;
    fetch_continue(fetch);
    return 0;
}

static int refused_receive(struct fetch *fetch, struct reader *r)
{
    uint64_t id = read_u64(r);
    int err = (int)-read_u32(r);
    if (!reader_done(r)) return ERR_CORRUPT;
    bool whole = fetch->base == 0 || fetch->repairs;
    if (fetch->phase == FETCH_OPENING && id == 0 && err == ERR_RESET && !whole)
        fetch_open(fetch, 0); /* Our base is too old, so request a full copy. */
    else if (fetch->phase == FETCH_OPENING && id == 0 && err == ERR_BUSY)
        fetch->tries = 0; /* A large delta takes time to make, so keep retrying. */
    else if ((fetch->phase == FETCH_OPENING && id == 0) ||
             (fetch->phase == FETCH_READING && id == fetch->id))
        fetch_fail(fetch, err_text(err));
    return 0;
}

int fetch_receive(struct install *install, uint64_t from, part_t part, enum install_item kind,
                  struct reader *r)
{
    struct fetch *fetch = &install->fetches.all[part];
    if (install->closing) return 0;
    if (kind == INSTALL_OPENED) return opened_receive(fetch, from, r);
    if (fetch->from != from) return 0;
    if (kind == INSTALL_DATA) return data_receive(fetch, r);
    return refused_receive(fetch, r);
}

/* ---- scheduling fetches ---- */

static void reads_tick(struct fetch *fetch, uint64_t now_ms)
{
    if (fetch->reads_count > 0 && now_ms - fetch->asked_ms >= INSTALL_AGAIN_MS) reads_forget(fetch);
    fetch_continue(fetch);
}

static void fetch_tick(struct fetch *fetch, uint64_t now_ms)
{
    if (fetch->phase == FETCH_STAGED) repair_tick(fetch);
    if (fetch->phase < FETCH_OPENING || fetch->phase >= FETCH_FINISHING) return;
    bool opening = fetch->phase == FETCH_OPENING && !MUTANT(dead_source_awaited);
    if (fetch->tries > (opening ? OPEN_TRIES_MAX : READ_TRIES_MAX))
        fetch_fail(fetch, "no response");
    else if (fetch->phase == FETCH_READING)
        reads_tick(fetch, now_ms);
    else if (now_ms - fetch->asked_ms >= INSTALL_AGAIN_MS)
        open_send(fetch);
}

/* Start waiting fetches round-robin, up to the concurrency limit. */
static void fetches_begin(struct install *install)
{
    /* Running fetches: [0] counts full copies, [1] incremental ones. */
    unsigned open_counts[2] = {0};
    for (unsigned i = 0; i < install->parts_count; i++)
        if (install->fetches.all[i].phase >= FETCH_OPENING)
            open_counts[install->fetches.all[i].base != 0]++;
    for (unsigned i = 0, first = install->fetches.next; i < install->parts_count; i++) {
        struct fetch *fetch = &install->fetches.all[(first + i) % install->parts_count];
        struct store *store = install->host.store(install->host.arg, fetch->part);
        if (fetch->phase != FETCH_WAITING || store == NULL) continue;
        index_t base = store_manifest(store)->index;
        if (open_counts[base != 0] >= INSTALL_FETCHES_MAX) continue;
        open_counts[base != 0]++;
        install->fetches.next = fetch->part + 1u;
        fetch_open(fetch, base);
    }
}

void fetches_init(struct install *install)
{
    struct fetch *all = mem_zero(install->parts_count * sizeof(*all));
    for (unsigned i = 0; i < install->parts_count; i++)
        all[i] = (struct fetch){.install = install, .part = (part_t)i};
    install->fetches.all = all;
}

void fetches_tick(struct install *install, uint64_t now_ms)
{
    const uint64_t ticks_per_s = 20;
    install->fetches.tokens = INSTALL_BYTES_PER_S / ticks_per_s;
    fetches_begin(install);
    for (unsigned i = 0; i < install->parts_count; i++)
        fetch_tick(&install->fetches.all[i], now_ms);
}

void fetches_reset(struct install *install)
{
    for (unsigned i = 0; i < install->parts_count; i++)
        fetch_reset(&install->fetches.all[i]);
}
