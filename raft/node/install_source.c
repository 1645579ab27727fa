/* raft/node/install_source.c -- the sending side of a snapshot: builds a delta and serves it.
 *
 * OPEN builds the delta and is answered with OPENED. Each READ is answered with DATA, in order. A
 * READ at the end offset releases the delta, and an unused delta expires.
 *
 * The response is REFUSED if disk space is short, there are too many deltas, or the rows are
 * damaged or not yet in a run (which starts a checkpoint). Backups work even on a full disk,
 * because their delta can be streamed without a temporary file. */
#include <assert.h>
#include <stdlib.h>

#include "log/store/delta.h"
#include "raft/node/install_impl.h"

static_assert(INSTALL_READS_MAX * INSTALL_CHUNK_BYTES <= DELTA_WINDOW_BYTES,
              "every open read can be repeated");

/* A delta that a replica or a backup is downloading from this node. */
struct lend {
    struct install *install;
    uint64_t to;
    part_t part;
    uint64_t id;
    index_t base;
    uint64_t expected_bytes;   /* Disk space reserved while the delta is being built. */
    struct store_delta *delta; /* NULL while the delta is being built. */
    struct buf facts;
    uint64_t used_ms;
    unsigned busy_count; /* Pending operations: making the delta, or reads. */
    bool streamed;       /* The delta is generated as it is read, without a temporary file. */
    bool over;           /* The transfer has ended. Free this struct once busy_count is 0. */
    /* The offsets of the READs that are not answered yet. A worker is reading the first. */
    uint64_t reads[INSTALL_READS_MAX];
    unsigned reads_count;
    struct lend *next;
};

struct lend_read {
    struct env_work work;
    struct lend *lend;
    uint64_t offset;
    size_t bytes, got;
    int err;
    uint8_t data[];
};

static void lend_free(struct lend *lend)
{
    struct lend **at = &lend->install->lends.first;
    while (*at != lend)
        at = &(*at)->next;
    *at = lend->next;
    if (lend->delta != NULL) store_delta_release(lend->delta);
    buf_free(&lend->facts);
    free(lend);
}

static void lend_end(struct lend *lend)
{
    lend->over = true;
    if (lend->busy_count == 0) lend_free(lend);
}

/* Called when a pending operation (a build or a read) on `lend` completes. */
static void lend_rest(struct lend *lend)
{
    struct install *install = lend->install;
    CHECK(lend->busy_count > 0);
    lend->busy_count--;
    if (lend->over && lend->busy_count == 0) lend_free(lend);
    install_rested(install);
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

static void opened_send(struct lend *lend)
{
    struct buf out = {0};
    buf_u16(&out, lend->part);
    buf_u64(&out, lend->id);
    buf_u64(&out, lend->base);
    buf_u64(&out, store_delta_bytes(lend->delta));
    buf_put(&out, lend->facts.data, lend->facts.len);
    lend->install->host.send(lend->install->host.arg, lend->to, INSTALL_OPENED, buf_bytes(&out));
    lend->used_ms = env_now_ms(lend->install->env);
    buf_free(&out);
}

static void delta_made(void *arg, int err, struct store_delta *delta)
{
    struct lend *lend = arg;
    const struct install_host *host = &lend->install->host;
    if (err == ERR_CORRUPT) host->damaged(host->arg, lend->part);
    lend->delta = err == 0 ? delta : NULL;
    if (err == 0 && !lend->over) opened_send(lend);
    if (err != 0 && !lend->over) {
        refuse(lend->install, lend->to, lend->part, 0, err);
        lend->over = true;
    }
    lend_rest(lend);
}

static struct lend *lend_find(struct install *install, uint64_t to, part_t part)
{
    for (struct lend *l = install->lends.first; l != NULL; l = l->next)
        if (l->to == to && l->part == part && !l->over) return l;
    return NULL;
}

/* Return the disk space available for another delta, after reserving for those being made. */
static uint64_t lend_room(const struct install *install)
{
    uint64_t room = install->host.room(install->host.arg);
    for (const struct lend *l = install->lends.first; l != NULL; l = l->next)
        if (l->delta == NULL) room -= l->expected_bytes < room ? l->expected_bytes : room;
    return room;
}

static unsigned lends_count(const struct install *install)
{
    unsigned count = 0;
    for (const struct lend *l = install->lends.first; l != NULL; l = l->next)
        count++;
    return count;
}

/* Whether a backup's delta, and the checkpoint before it, might not fit on the disk. */
static bool must_stream(const struct install *install, uint64_t to, part_t part, index_t base)
{
    const struct install_host *host = &install->host;
    struct store *store = install_is_program(to) ? host->store(host->arg, part) : NULL;
    if (store == NULL) return false;
    if (host->disk_low != NULL && *host->disk_low) return true;
    return lend_room(install) / 2 <= store_delta_estimate(store, base) + store_dirty_bytes(store);
}

static int lend_make(struct install *install, uint64_t to, part_t part, index_t base, bool streamed)
{
    struct store *store = install->host.store(install->host.arg, part);
    uint64_t expected_bytes = streamed ? 0 : store_delta_estimate(store, base);
    uint64_t room = lend_room(install);
    /* Fail early if the delta cannot fit. Use the size estimate only for a full copy, because it is
     * unreliable otherwise. */
    if (!streamed && (room == 0 || (base == 0 && expected_bytes > room))) return ERR_NO_SPACE;
    struct lend *lend = mem_zero(sizeof(*lend));
    *lend = (struct lend){.install = install,
                          .to = to,
                          .part = part,
                          .base = base,
                          .expected_bytes = expected_bytes,
                          .id = env_random(install->env) | 1, /* Never 0, which means "no delta". */
                          .used_ms = env_now_ms(install->env),
                          .busy_count = 1,
                          .streamed = streamed,
                          .next = install->lends.first};
    install->lends.first = lend;
    facts_encode(streamed ? store_facts(store) : store_manifest(store), &lend->facts);
    int err = streamed ? store_delta_stream(store, base, &lend->over, delta_made, lend)
                       : store_delta_make(store, base, room, &lend->over, delta_made, lend);
    if (err == 0) return 0;
    lend->busy_count = 0;
    lend_free(lend);
    return err;
}

/* Whether this delta, which may be unfinished, satisfies the request. */
static bool lend_serves(const struct lend *lend, index_t base, index_t at_least)
{
    return lend->base == base &&
           (lend->delta == NULL || store_delta_facts(lend->delta)->index >= at_least);
}

/* Return 0 if a delta would include entry `index`, or ERR_BUSY if a checkpoint must finish
 * first. */
static int rows_reach(struct install *install, part_t part, index_t index, bool streamed)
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
    struct lend *lend = lend_find(install, from, part);
    if (lend != NULL && !lend_serves(lend, base, at_least)) {
        lend_end(lend);
        lend = NULL;
    }
    bool streamed =
        lend != NULL ? lend->streamed : !install->closing && must_stream(install, from, part, base);
    int err = install->closing ? ERR_NOT_FOUND : rows_reach(install, part, at_least, streamed);
    if (err == 0 && lend != NULL && lend->delta != NULL)
        /* Respond again, because the first OPENED was lost or is still in flight. */
        opened_send(lend);
    else if (err == 0 && (lend != NULL || lends_count(install) >= INSTALL_LENDS_MAX))
        err = ERR_BUSY;
    else if (err == 0)
        err = lend_make(install, from, part, base, streamed);
    if (err != 0) refuse(install, from, part, 0, err);
    return 0;
}

static void read_work(struct env_work *work)
{
    struct lend_read *read = CONTAINER_OF(work, struct lend_read, work);
    read->err =
        store_delta_read(read->lend->delta, read->offset, read->data, read->bytes, &read->got);
}

static void read_begin(struct lend *lend);

static void read_done(struct env_work *work)
{
    struct lend_read *read = CONTAINER_OF(work, struct lend_read, work);
    struct lend *lend = read->lend;
    struct install *install = lend->install;
    if (read->err == 0 && read->got > 0 && !lend->over) {
        struct buf out = {0};
        buf_u16(&out, lend->part);
        buf_u64(&out, lend->id);
        buf_u64(&out, read->offset);
        buf_put(&out, read->data, read->got);
        install->host.send(install->host.arg, lend->to, INSTALL_DATA, buf_bytes(&out));
        buf_free(&out);
    } else if (!lend->over) {
        refuse(install, lend->to, lend->part, lend->id, read->err == 0 ? ERR_INVAL : read->err);
        lend->over = true; /* The next request gets a new delta. */
    }
    free(read);
    memmove(lend->reads, lend->reads + 1, --lend->reads_count * sizeof(lend->reads[0]));
    if (lend->reads_count > 0 && !lend->over) read_begin(lend);
    lend_rest(lend);
}

static void read_begin(struct lend *lend)
{
    struct lend_read *read = mem_alloc(sizeof(*read) + INSTALL_CHUNK_BYTES);
    *read = (struct lend_read){.work = {read_work, read_done, .class = ENV_CLASS_LONG},
                               .lend = lend,
                               .offset = lend->reads[0],
                               .bytes = INSTALL_CHUNK_BYTES};
    lend->busy_count++;
    env_work_submit(lend->install->env, NULL, &read->work);
}

static int read_receive(struct install *install, uint64_t from, part_t part, struct reader *r)
{
    uint64_t id = read_u64(r);
    uint64_t offset = read_u64(r);
    if (!reader_done(r)) return ERR_CORRUPT;
    struct lend *lend = lend_find(install, from, part);
    if (lend == NULL || lend->id != id || lend->delta == NULL) {
        refuse(install, from, part, id, ERR_NOT_FOUND);
        return 0;
    }
    if (offset >= store_delta_bytes(lend->delta)) {
        lend_end(lend);
        /* Confirm the release to a client, such as `parley backup`. Nodes expect no response. */
        if (install_is_program(from)) refuse(install, from, part, id, ERR_CANCELED);
        return 0;
    }
    lend->used_ms = env_now_ms(install->env);
    for (unsigned i = 0; i < lend->reads_count; i++)
        if (lend->reads[i] == offset) return 0; /* A duplicate of a pending READ. */
    if (lend->reads_count == INSTALL_READS_MAX) return 0;
    lend->reads[lend->reads_count++] = offset;
    if (lend->reads_count == 1) read_begin(lend);
    return 0;
}

int lend_receive(struct install *install, uint64_t from, part_t part, enum install_item kind,
                 struct reader *r)
{
    return kind == INSTALL_OPEN ? open_receive(install, from, part, r)
                                : read_receive(install, from, part, r);
}

/* ---- expiry and shutdown ---- */

void lends_tick(struct install *install, uint64_t now_ms)
{
    for (struct lend *l = install->lends.first, *next; l != NULL; l = next) {
        next = l->next;
        if (l->busy_count == 0 && now_ms - l->used_ms > INSTALL_LEND_MS) lend_end(l);
    }
}

void lends_end(struct install *install)
{
    for (struct lend *l = install->lends.first, *next; l != NULL; l = next) {
        next = l->next;
        lend_end(l);
    }
}

void lends_abandon(struct install *install)
{
    while (install->lends.first != NULL)
        lend_free(install->lends.first);
}
