/* raft/node/install_source.c -- the sending side of a snapshot: builds a delta and serves it.
 *
 * OPEN builds the delta and is answered with OPENED. Each READ is answered with DATA, in order. A
 * READ at the end offset releases the delta, and an unused delta expires.
 *
 * The node responds with REFUSED if it is short of disk space, has too many deltas, or has damaged
 * rows. It also refuses if the rows are not in a run yet, and then starts a checkpoint. Backups
 * work even on a full disk, because their delta can be streamed without a temporary file.
 *
 * A cut (raft/wire/cut.h) pins streamed deltas, which OPEN_PINNED builds later. A pin keeps old
 * memtables and runs alive, so it is released if it gets too old or too expensive. */
#include <assert.h>
#include <stdlib.h>

#include "log/store/delta.h"
#include "raft/node/install_impl.h"

static_assert(INSTALL_READS_MAX * INSTALL_CHUNK_BYTES <= DELTA_WINDOW_BYTES,
              "every open read can be repeated");

enum {
    PINS_PER_PART = 4,     /* Enough for several backups at once, and for some that have died. */
    PINS_MEMORY_SHARE = 4, /* All pins together may retain this fraction of the memory budget. */
    PIN_APPLY_MS = 3000,   /* If the pinned entry is not applied by then, a new cut is quicker. */
};

/* A delta that a replica or a backup is downloading from this node. */
struct delta_export {
    struct install *install;
    uint64_t to;
    part_t part;
    uint64_t id; /* 0 for a pin that has not been opened. */
    index_t base;
    uint64_t expected_bytes;   /* Disk space reserved while the delta is being built. */
    struct store_delta *delta; /* NULL while the delta is being built. */
    struct buf facts;
    struct store *store;     /* This and the next two are set only for a pin. */
    struct store_delta *pin; /* Owned until it is opened. Invalid once `over` is set. */
    uint64_t pinned_ms;
    uint64_t used_ms;
    unsigned busy_count; /* Pending operations: making the delta, or reads. */
    bool streamed;       /* The delta is generated as it is read, without a temporary file. */
    bool over;           /* The transfer has ended. Free this struct once busy_count is 0. */
    /* The offsets of the READs that are not answered yet. A worker is reading the first. */
    uint64_t reads[INSTALL_READS_MAX];
    unsigned reads_count;
    struct delta_export *next;
};

struct export_read {
    struct env_work work;
    struct delta_export *delta_export;
    uint64_t offset;
    size_t bytes, got;
    int err;
    uint8_t data[];
};

static void export_free(struct delta_export *delta_export)
{
    struct delta_export **at = &delta_export->install->exports.first;
    while (*at != delta_export)
        at = &(*at)->next;
    *at = delta_export->next;
    if (delta_export->delta != NULL) store_delta_release(delta_export->delta);
    if (delta_export->id == 0) store_delta_release(delta_export->pin);
    buf_free(&delta_export->facts);
    free(delta_export);
}

static void export_end(struct delta_export *delta_export)
{
    delta_export->over = true;
    if (delta_export->busy_count == 0) export_free(delta_export);
}

/* Called when a pending operation (a build or a read) on `delta_export` completes. */
static void export_work_done(struct delta_export *delta_export)
{
    struct install *install = delta_export->install;
    CHECK(delta_export->busy_count > 0);
    delta_export->busy_count--;
    if (delta_export->over && delta_export->busy_count == 0) export_free(delta_export);
    install_work_done(install);
}

static void refuse(struct install *install, uint64_t to, part_t part, uint64_t id, int err)
{
    struct buf out = {0};
    buf_u16(&out, part);
    buf_u64(&out, id);
    buf_u32(&out, (uint32_t)-err);
    install->host.send(install->host.arg, to, INSTALL_REFUSED, buf_bytes(&out));
    buf_free(&out);
}

static void opened_send(struct delta_export *delta_export)
{
    struct buf out = {0};
    buf_u16(&out, delta_export->part);
    buf_u64(&out, delta_export->id);
    buf_u64(&out, delta_export->base);
    buf_u64(&out, store_delta_bytes(delta_export->delta));
    buf_put(&out, delta_export->facts.data, delta_export->facts.len);
    delta_export->install->host.send(delta_export->install->host.arg, delta_export->to,
                                     INSTALL_OPENED, buf_bytes(&out));
    delta_export->used_ms = env_now_ms(delta_export->install->env);
    buf_free(&out);
}

static void delta_made(void *arg, int err, struct store_delta *delta)
{
    struct delta_export *delta_export = arg;
    const struct install_host *host = &delta_export->install->host;
    if (err == ERR_CORRUPT) host->damaged(host->arg, delta_export->part);
    delta_export->delta = err == 0 ? delta : NULL;
    if (err == 0) facts_encode(store_delta_facts(delta), &delta_export->facts);
    if (err == 0 && !delta_export->over) opened_send(delta_export);
    if (err != 0 && !delta_export->over) {
        refuse(delta_export->install, delta_export->to, delta_export->part, 0, err);
        delta_export->over = true;
    }
    export_work_done(delta_export);
}

static struct delta_export *export_find(struct install *install, uint64_t to, part_t part)
{
    for (struct delta_export *l = install->exports.first; l != NULL; l = l->next)
        if (l->to == to && l->part == part && !l->over) return l;
    return NULL;
}

/* Return the disk space available for another delta. Space reserved for unfinished deltas does not
 * count. */
static uint64_t export_free_space(const struct install *install)
{
    uint64_t room = install->host.room(install->host.arg);
    for (const struct delta_export *l = install->exports.first; l != NULL; l = l->next)
        if (l->delta == NULL) room -= l->expected_bytes < room ? l->expected_bytes : room;
    return room;
}

static unsigned exports_count(const struct install *install, bool pins)
{
    unsigned count = 0;
    for (const struct delta_export *l = install->exports.first; l != NULL; l = l->next)
        count += (l->store != NULL) == pins;
    return count;
}

/* Whether to stream a backup's delta because disk space is short. Without streaming, the disk must
 * hold both a new checkpoint and the delta's file. */
static bool must_stream(const struct install *install, uint64_t to, part_t part, index_t base)
{
    const struct install_host *host = &install->host;
    struct store *store = install_is_program(to) ? host->store(host->arg, part) : NULL;
    if (store == NULL) return false;
    if (host->disk_low != NULL && *host->disk_low) return true;
    return export_free_space(install) / 2 <=
           store_delta_estimate(store, base) + store_dirty_bytes(store);
}

static int export_create(struct install *install, uint64_t to, part_t part, index_t base,
                         bool streamed)
{
    struct store *store = install->host.store(install->host.arg, part);
    uint64_t expected_bytes = streamed ? 0 : store_delta_estimate(store, base);
    uint64_t room = export_free_space(install);
    /* Fail early if the delta cannot fit. Use the size estimate only for a full copy, because it is
     * unreliable otherwise. */
    if (!streamed && (room == 0 || (base == 0 && expected_bytes > room))) return ERR_NO_SPACE;
    struct delta_export *delta_export = mem_zero(sizeof(*delta_export));
    *delta_export = (struct delta_export){
        .install = install,
        .to = to,
        .part = part,
        .base = base,
        .expected_bytes = expected_bytes,
        .id = env_random(install->env) | 1, /* Never 0, which means "no delta". */
        .used_ms = env_now_ms(install->env),
        .busy_count = 1,
        .streamed = streamed,
        .next = install->exports.first};
    install->exports.first = delta_export;
    int err =
        streamed
            ? store_delta_stream(store, base, &delta_export->over, delta_made, delta_export)
            : store_delta_make(store, base, room, &delta_export->over, delta_made, delta_export);
    if (err == 0) return 0;
    delta_export->busy_count = 0;
    export_free(delta_export);
    return err;
}

/* Whether this delta, which may be unfinished, satisfies the request. */
static bool export_satisfies(const struct delta_export *delta_export, index_t base,
                             index_t at_least)
{
    return delta_export->store == NULL && delta_export->base == base &&
           (delta_export->delta == NULL ||
            store_delta_facts(delta_export->delta)->index >= at_least);
}

/* Check that a new delta would include entry `index`. Returns ERR_NOT_FOUND if the entry has not
 * been applied, or ERR_BUSY if a checkpoint must finish first. */
static int require_index(struct install *install, part_t part, index_t index, bool streamed)
{
    struct store *store = install->host.store(install->host.arg, part);
    if (store == NULL || store_facts(store)->index < index) return ERR_NOT_FOUND;
    if (streamed || store_manifest(store)->index >= index) return 0;
    install->host.checkpoint(install->host.arg, part);
    return ERR_BUSY;
}

/* ---- requests ---- */

static int open_receive(struct install *install, uint64_t from, part_t part, struct reader *r)
{
    index_t base = read_u64(r);
    index_t at_least = read_u64(r);
    if (!reader_done(r)) return ERR_CORRUPT;
    struct delta_export *delta_export = export_find(install, from, part);
    if (delta_export != NULL && !export_satisfies(delta_export, base, at_least)) {
        export_end(delta_export);
        delta_export = NULL;
    }
    bool streamed = delta_export != NULL
                        ? delta_export->streamed
                        : !install->closing && must_stream(install, from, part, base);
    int err = install->closing ? ERR_NOT_FOUND : require_index(install, part, at_least, streamed);
    if (err == 0 && delta_export != NULL && delta_export->delta != NULL)
        /* Respond again, because the first OPENED was lost or is still in flight. */
        opened_send(delta_export);
    else if (err == 0 &&
             (delta_export != NULL || exports_count(install, false) >= INSTALL_LENDS_MAX))
        err = ERR_BUSY;
    else if (err == 0)
        err = export_create(install, from, part, base, streamed);
    if (err != 0) refuse(install, from, part, 0, err);
    return 0;
}

/* A program fetches one partition at a time, so opening a pin releases the one that it had open. */
static int pin_open(struct delta_export *pinned)
{
    struct install *install = pinned->install;
    if (pinned->delta != NULL) opened_send(pinned);
    if (pinned->id != 0) return pinned->delta != NULL ? 0 : ERR_BUSY;
    for (struct delta_export *l = install->exports.first, *next; l != NULL; l = next) {
        next = l->next;
        if (l->to == pinned->to && l->store != NULL && l->id != 0) export_end(l);
    }
    int err = store_delta_start(pinned->store, pinned->pin, &pinned->over, delta_made, pinned);
    bool late = env_now_ms(install->env) - pinned->pinned_ms > PIN_APPLY_MS;
    if (err != 0) return late ? ERR_NOT_FOUND : err;
    pinned->id = env_random(install->env) | 1;
    pinned->busy_count = 1;
    return 0;
}

static int pin_receive(struct install *install, uint64_t from, part_t part, struct reader *r)
{
    index_t base = read_u64(r);
    (void)read_u64(r); /* The program checks the index in the response. */
    if (!reader_done(r)) return ERR_CORRUPT;
    struct delta_export *pinned = export_find(install, from, part);
    bool found = pinned != NULL && pinned->store != NULL && pinned->base == base;
    int err = found ? pin_open(pinned) : ERR_NOT_FOUND;
    if (err != 0) refuse(install, from, part, 0, err);
    return 0;
}

int install_pin(struct install *install, uint64_t whom, const struct cut_message *pins)
{
    for (struct delta_export *l = install->exports.first, *next; l != NULL; l = next) {
        next = l->next;
        if (l->to == whom) export_end(l);
    }
    if (exports_count(install, true) + pins->count > PINS_PER_PART * install->parts_count)
        return ERR_BUSY;
    for (const struct cut_row *row = pins->rows; row < pins->rows + pins->count; row++) {
        if (row->from >= row->index) continue;
        struct store *store = install->host.store(install->host.arg, row->part);
        if (store == NULL) return ERR_BUSY;
        struct delta_export *pinned = mem_zero(sizeof(*pinned));
        *pinned =
            (struct delta_export){.install = install,
                                  .to = whom,
                                  .part = row->part,
                                  .base = row->from,
                                  .store = store,
                                  .pin = store_delta_pin(store, row->from, row->index, row->term),
                                  .pinned_ms = env_now_ms(install->env),
                                  .next = install->exports.first};
        install->exports.first = pinned;
    }
    return 0;
}

static void read_work(struct env_work *work)
{
    struct export_read *read = CONTAINER_OF(work, struct export_read, work);
    read->err = store_delta_read(read->delta_export->delta, read->offset, read->data, read->bytes,
                                 &read->got);
}

static void read_begin(struct delta_export *delta_export);

static void read_done(struct env_work *work)
{
    struct export_read *read = CONTAINER_OF(work, struct export_read, work);
    struct delta_export *delta_export = read->delta_export;
    struct install *install = delta_export->install;
    if (read->err == 0 && read->got > 0 && !delta_export->over) {
        struct buf out = {0};
        buf_u16(&out, delta_export->part);
        buf_u64(&out, delta_export->id);
        buf_u64(&out, read->offset);
        buf_put(&out, read->data, read->got);
        install->host.send(install->host.arg, delta_export->to, INSTALL_DATA, buf_bytes(&out));
        buf_free(&out);
    } else if (!delta_export->over) {
        refuse(install, delta_export->to, delta_export->part, delta_export->id,
               read->err == 0 ? ERR_INVAL : read->err);
        /* Discard the delta after a failed read. The next OPEN builds a new one. */
        delta_export->over = true;
    }
    free(read);
    memmove(delta_export->reads, delta_export->reads + 1,
            --delta_export->reads_count * sizeof(delta_export->reads[0]));
    if (delta_export->reads_count > 0 && !delta_export->over) read_begin(delta_export);
    export_work_done(delta_export);
}

static void read_begin(struct delta_export *delta_export)
{
    struct export_read *read = mem_alloc(sizeof(*read) + INSTALL_CHUNK_BYTES);
    *read = (struct export_read){.work = {read_work, read_done, .class = ENV_CLASS_LONG},
                                 .delta_export = delta_export,
                                 .offset = delta_export->reads[0],
                                 .bytes = INSTALL_CHUNK_BYTES};
    delta_export->busy_count++;
    env_work_submit(delta_export->install->env, NULL, &read->work);
}

static int read_receive(struct install *install, uint64_t from, part_t part, struct reader *r)
{
    uint64_t id = read_u64(r);
    uint64_t offset = read_u64(r);
    if (!reader_done(r)) return ERR_CORRUPT;
    struct delta_export *delta_export = export_find(install, from, part);
    if (delta_export == NULL || delta_export->id != id || delta_export->delta == NULL) {
        refuse(install, from, part, id, ERR_NOT_FOUND);
        return 0;
    }
    if (offset >= store_delta_bytes(delta_export->delta)) {
        export_end(delta_export);
        /* Confirm the release to a client, such as `parley backup`. Nodes expect no response. */
        if (install_is_program(from)) refuse(install, from, part, id, ERR_CANCELED);
        return 0;
    }
    delta_export->used_ms = env_now_ms(install->env);
    for (unsigned i = 0; i < delta_export->reads_count; i++)
        if (delta_export->reads[i] == offset) return 0; /* A duplicate of a pending READ. */
    if (delta_export->reads_count == INSTALL_READS_MAX) return 0;
    delta_export->reads[delta_export->reads_count++] = offset;
    if (delta_export->reads_count == 1) read_begin(delta_export);
    return 0;
}

int export_receive(struct install *install, uint64_t from, part_t part, enum install_item kind,
                   struct reader *r)
{
    if (kind == INSTALL_OPEN_PINNED) return pin_receive(install, from, part, r);
    return kind == INSTALL_OPEN ? open_receive(install, from, part, r)
                                : read_receive(install, from, part, r);
}

/* ---- expiry and shutdown ---- */

/* Add what a pin retains to *sum, unless that would exceed the limits. Pins may retain no more disk
 * space than is still free. */
static bool pin_fits(const struct delta_export *pinned, struct delta_retained *sum)
{
    const struct install_host *host = &pinned->install->host;
    struct delta_retained with = *sum;
    store_delta_retained(pinned->store, pinned->pin, &with);
    if (with.memory_bytes > host->budget->limit_bytes / PINS_MEMORY_SHARE) return false;
    if (with.disk_bytes > sum->disk_bytes && with.disk_bytes > host->room(host->arg)) return false;
    *sum = with;
    return true;
}

/* The newest exports come first, so the pins of a dead program are the first to lose out. */
void exports_tick(struct install *install, uint64_t now_ms)
{
    struct delta_retained retained = {0};
    for (struct delta_export *l = install->exports.first, *next; l != NULL; l = next) {
        next = l->next;
        if (l->over) continue;
        bool expired = l->store != NULL
                           ? now_ms - l->pinned_ms > CUT_PIN_MS || !pin_fits(l, &retained)
                           : l->busy_count == 0 && now_ms - l->used_ms > INSTALL_LEND_MS;
        if (expired) export_end(l);
    }
}

void exports_end(struct install *install)
{
    for (struct delta_export *l = install->exports.first, *next; l != NULL; l = next) {
        next = l->next;
        export_end(l);
    }
}

void exports_abandon(struct install *install)
{
    while (install->exports.first != NULL)
        export_free(install->exports.first);
}
