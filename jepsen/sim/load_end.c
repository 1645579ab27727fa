/* jepsen/sim/load_end.c -- after a run: every stream as the cluster gives it, and as it lies on
 * each replica. */
#include "jepsen/check/map.h"
#include "jepsen/sim/load_impl.h"
#include "log/base/pack.h"

enum {
    PAGE_RECORDS = 500,
    PAGE_BYTES = 256 * 1024,
    DEADLINE_MS = 10000,
    WAIT_US = 20000000,
    /* The part of a payload that disks are searched for: random bytes, which nothing compresses. */
    NEEDLE_AT = 16,
    NEEDLE_END = NEEDLE_AT + 8,
};

/* One page asked for, of the cluster or of one replica. */
struct page {
    struct client_query ask;
    struct store_query local;
    bool done;
    int err;
};

static void ask_done(struct client_query *req, int err)
{
    struct page *page = CONTAINER_OF(req, struct page, ask);
    page->err = err;
    page->done = true;
}

static void local_done(struct store_query *query, int err)
{
    struct page *page = CONTAINER_OF(query, struct page, local);
    page->err = err;
    page->done = true;
}

static bool page_is_done(void *arg)
{
    return ((struct page *)arg)->done;
}

/* Who joined and left, as the stream itself tells it. */
static void membership_note(struct load *load, const struct load_stream *stream,
                            const struct record_view *record)
{
    if (record->kind != KIND_JOINED && record->kind != KIND_LEFT) return;
    history_membership(load->history,
                       &(struct membership){.log = stream->log,
                                            .who = history_name(load->history, record->payload),
                                            .seq = record->seq,
                                            .joined = record->kind == KIND_JOINED});
}

static void page_note(struct load *load, const struct load_stream *stream, name_t node,
                      const struct store_query *query, seq_t first)
{
    struct entry entries[PAGE_RECORDS];
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct final final = {.log = stream->log,
                          .node = node,
                          .first = first,
                          .head = query->head.last,
                          .entries = entries,
                          .entries_count = query->rows_count};
    for (uint32_t i = 0; i < query->rows_count; i++) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed || record.seq != first + i)
            load_say_wrong(load, "%s: a gap at seq %llu", stream->name,
                           (unsigned long long)(first + i));
        entries[i] = load_entry(&record);
        if (node == 0) membership_note(load, stream, &record);
    }
    history_final(load->history, &final);
}

/* Read all of a stream; store NULL: from the cluster. */
static bool stream_read(struct load *load, struct load_stream *stream, name_t node,
                        struct store *store)
{
    seq_t from = 0; /* The first there is. */
    while (true) {
        struct store_query query = {.kind = STORE_RECORDS,
                                    .stream = slice_str(stream->name),
                                    .from = from,
                                    .limit_count = PAGE_RECORDS,
                                    .limit_bytes = PAGE_BYTES,
                                    .done = local_done};
        struct page page = {.ask = {.query = query, .deadline_ms = DEADLINE_MS, .done = ask_done},
                            .local = query};
        struct store_query *answer = store == NULL ? &page.ask.query : &page.local;
        if (store == NULL)
            client_query(load->grid->client, &page.ask);
        else
            store_query(store, &page.local);
        CHECK(world_run_until(load->grid->world, page_is_done, &page, WAIT_US));
        bool absent = page.err == ERR_NO_STREAM && stream->acked == 0;
        if (from == 0) from = stream->first = absent ? 1 : answer->head.first;
        if (page.err == 0 || absent) page_note(load, stream, node, answer, from);
        from += answer->rows_count;
        bool more = page.err == 0 && answer->more;
        buf_free(&answer->rows);
        if (page.err != 0 && !absent)
            load_say_wrong(load, "the final read of %s failed: %s", stream->name,
                           err_text(page.err));
        if (page.err != 0) return absent;
        if (!more) return true;
    }
}

void load_leave(struct load *load)
{
    for (unsigned i = 0; i < load->followers_count; i++)
        follower_leave(&load->followers[i]);
}

bool load_read_back(struct load *load)
{
    struct grid *grid = load->grid;
    load_leave(load);
    for (unsigned s = 0; s < load_all_streams_count(load); s++) {
        struct load_stream *stream = &load->streams[s];
        part_t number = stream->part;
        if (!stream_read(load, stream, 0, NULL)) return false;
        for (unsigned i = 0; i < grid->nodes_count; i++) {
            struct part *part = grid_part(grid, i, number);
            struct part_stats stats;
            if (part == NULL || grid->nodes[i].spare || !grid_holds(grid, i, number)) continue;
            part_stats(part, &stats);
            if (stats.stopped != 0) continue; /* It serves nobody. */
            name_t node = history_word(load->history, grid->nodes[i].name);
            if (!stream_read(load, stream, node, part_store(part))) return false;
        }
    }
    return true;
}

/* ---- what was erased ---- */

/* Whether retention or an acknowledged erasure has removed this record. */
static bool is_removed(const struct load *load, const struct map *erasures, name_t log, seq_t seq)
{
    for (unsigned s = 0; s < load_all_streams_count(load); s++)
        if (load->streams[s].log == log && seq < load->streams[s].first) return true;
    return map_get(erasures, map_pair(log, seq)) != 0;
}

static void needles_collect(const struct load *load, struct map *needles)
{
    const struct op *ops = load->history->ops, *end = ops + load->history->ops_count;
    uint8_t payload[LOAD_PAYLOAD_MAX];
    struct map erasures = {0};
    for (const struct op *op = ops; op < end; op++)
        if (op->f == OP_ERASE && op->outcome == OP_OK)
            map_put(&erasures, map_pair(op->log, op->erase.seq), 1);
    for (const struct op *op = ops; op < end; op++) {
        if (op->f != OP_SEND || op->outcome != OP_OK || op->send.seq == 0) continue;
        for (unsigned i = 0; i < op->send.entries_count; i++) {
            if (!is_removed(load, &erasures, op->log, op->send.seq + i)) continue;
            if (load_payload(load, op->send.entries[i].key, payload) < NEEDLE_END) continue;
            map_put(needles, get_u64(payload + NEEDLE_AT), 1);
        }
    }
    map_free(&erasures);
}

/* Whether wrong clocks have left entries with a time that is to come. What was erased then goes
 * half a day after the last search, and only the clocks on the wall were moved on here. */
static bool time_is_ahead(const struct load *load)
{
    for (unsigned i = 0; i < load->grid->nodes_count; i++) {
        int64_t wall_ms = env_wall_ms(sim_node_env(load->grid->nodes[i].sim));
        for (part_t p = 0; p < load->grid->parts_count; p++) {
            struct part *part = grid_part(load->grid, i, p);
            if (part != NULL && store_facts(part_store(part))->time_ms > wall_ms) return true;
        }
    }
    return false;
}

void load_erased_needles(const struct load *load, struct map *needles)
{
    if (!time_is_ahead(load)) needles_collect(load, needles);
}
