/* jepsen/sim/storage/cold.c -- see cold.h. */
#include "jepsen/sim/storage/cold.h"

#include <inttypes.h>
#include <stdlib.h>

#include "jepsen/check/map.h"
#include "jepsen/sim/load_impl.h"
#include "log/base/pack.h"
#include "log/cold/object.h"
#include "raft/part/keep.h"

enum {
    CHANCE_COLD = 0xc0,
    DEADLINE_MS = 1500,
    /* How often to list a stream's pieces, and to retry writing a cold history rule. */
    AGAIN_US = 100000,
    IDLE_AGAIN_US = 700000, /* How often to list pieces after the writers have stopped. */
    RULE_PAUSE_MAX_US = 2000000,
    AGE_MAX_MS = 1500,
    BUCKET_PHASE_MAX_US = 2000000,
    DELAY_MAX_US = 1500000,
    PIECES_MAX = 1024, /* Pieces tracked per stream; any more are ignored. */
    VALUE_BYTES = 16,
};

/* Writes the cold history rule to one partition. The rule says when records move to the bucket. The
 * writes have sequence numbers, so a delayed write cannot overwrite a newer one. */
struct rule {
    struct sim_cold *cold;
    char stream[16];
    char value[VALUE_BYTES]; /* The value that write number `n` sets. */
    uint64_t n;
    bool open, settled;
    uint64_t next_us;
    struct client_txn req;
};

/* A stream's cold pieces, as of the latest STORE_PIECES query. */
struct piece_list {
    struct sim_cold *cold;
    struct load_stream *stream;
    char name[sizeof(((struct load_stream *)0)->name)];
    struct stream_head head;
    /* The first 8 bytes of each piece's encryption key, or 0 if the piece is not in the bucket. */
    uint64_t keys[PIECES_MAX];
    bool open;
    /* When the latest request was sent, and when the latest successful request was sent. */
    uint64_t asked_us, listed_us;
    struct client_query req;
};

struct built_piece {
    /* The last 8 bytes of the piece. The object has no final name yet when the piece is built, so
     * the checks find the object by these bytes. */
    uint64_t tail;
    char stream[24];
    struct cold_piece piece;
};

struct sim_cold {
    struct scene *scene;
    struct splitmix chance;
    char value[VALUE_BYTES]; /* The cold history rule that all partitions should have. */
    uint64_t rule_us, bucket_us, finish_us;
    struct rule rules[PARTITIONS_MAX];
    struct piece_list listings[LOAD_STREAMS_MAX];
    unsigned listings_count;
    struct buf built; /* An array of built_piece. */
    struct map keys;  /* The first 8 bytes of every piece key so far, to detect reuse. */
    size_t objects_searched;
};

static uint64_t now_us(const struct sim_cold *cold)
{
    return world_now_us(cold->scene->grid->world);
}

/* ---- pieces ---- */

/* The context for __wrap_cold_object_add, which sees every piece as it is built. Polling with
 * STORE_PIECES would miss pieces that are replaced quickly or never committed. */
static struct sim_cold *observing;

static uint64_t piece_tail(const struct cold_piece *piece, const struct buf *object)
{
    size_t end = (size_t)piece->offset + piece->bytes;
    return end <= object->len ? get_u64(object->data + end - 8) : 0;
}

static void built_note(struct sim_cold *cold, struct slice stream, const struct cold_piece *piece,
                       const struct buf *object)
{
    struct built_piece built = {.piece = *piece, .tail = piece_tail(piece, object)};
    CHECK(stream.len < sizeof(built.stream));
    memcpy(built.stream, stream.data, stream.len);
    buf_put(&cold->built, &built, sizeof(built));
    cold->scene->counts->built++;
    /* The nonce is constant, so each key may be used only once. */
    if (map_get(&cold->keys, get_u64(piece->key)) != 0)
        scene_violate(cold->scene, "two pieces have the same key and nonce");
    map_put(&cold->keys, get_u64(piece->key), 1);
}

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(cold_object_add) __real_cold_object_add, __wrap_cold_object_add;

int __wrap_cold_object_add(struct cold_object *object, struct slice stream, struct reader *records,
                           struct cold_piece *out)
{
    int err = __real_cold_object_add(object, stream, records, out);
    if (err == 0 && observing != NULL) built_note(observing, stream, out, &object->bytes);
    return err;
}
// NOLINTEND(bugprone-reserved-identifier)

/* Append the piece's records to `out`, if this version of an object has them. */
static bool piece_read(const struct sim_object *object, const char *stream,
                       const struct cold_piece *piece, struct buf *out)
{
    if (object == NULL || memcmp(&object->name, &piece->object, sizeof(object->name)) != 0)
        return false;
    if ((uint64_t)piece->offset + piece->bytes > object->bytes.len) return false;
    struct slice sealed = {object->bytes.data + piece->offset, piece->bytes};
    return cold_piece_open(slice_str(stream), piece, sealed, out) == 0;
}

static void piece_verify(const struct piece_list *l, const struct cold_piece *piece)
{
    struct scene *scene = l->cold->scene;
    struct buf records = {0};
    if (!piece_read(sim_bucket_find(&scene->grid->bucket, &piece->object), l->name, piece,
                    &records))
        scene_violate(scene, "the cold records of %s up to seq %" PRIu64 " are not in the bucket",
                      l->name, (uint64_t)piece->last);
    buf_free(&records);
}

static bool has_cold(const struct piece_list *l)
{
    return l->head.cold != 0 && l->head.cold >= l->head.first;
}

static void listing_note(struct piece_list *l, const struct store_query *query)
{
    struct storage_counts *counts = l->cold->scene->counts;
    uint64_t keys[PIECES_MAX] = {0};
    struct reader r = reader_of(buf_bytes(&query->rows));
    for (uint32_t i = 0; i < query->rows_count; i++) {
        struct cold_piece piece;
        cold_piece_decode(&r, &piece);
        CHECK(!r.failed);
        size_t at = piece.last / COLD_PIECE_RECORDS - 1;
        if (at >= PIECES_MAX) break;
        keys[at] = get_u64(piece.key);
        if (keys[at] != l->keys[at]) piece_verify(l, &piece);
    }
    for (size_t at = 0; at < PIECES_MAX; at++) {
        if (keys[at] == l->keys[at]) continue;
        if (keys[at] != 0)
            ++*(l->keys[at] == 0 ? &counts->moved : &counts->rewritten);
        else
            ++*((at + 1) * COLD_PIECE_RECORDS < query->head.first ? &counts->trimmed
                                                                  : &counts->recalled);
        l->keys[at] = keys[at];
    }
    l->head = query->head;
    l->head.cold = query->number;
}

static void listing_done(struct client_query *req, int err)
{
    struct piece_list *l = CONTAINER_OF(req, struct piece_list, req);
    l->open = false;
    if (err == 0) listing_note(l, &req->query);
    if (err == 0 || err == ERR_NO_STREAM) l->listed_us = l->asked_us;
    buf_free(&req->query.rows);
}

static void listing_step(struct piece_list *l)
{
    l->stream->cold = l->head.cold;
    uint64_t pause_us = l->cold->finish_us == 0 ? AGAIN_US : IDLE_AGAIN_US;
    if (l->open || now_us(l->cold) < l->asked_us + pause_us) return;
    l->open = true;
    l->asked_us = now_us(l->cold);
    l->req = (struct client_query){.query = {.kind = STORE_PIECES,
                                             .stream = slice_str(l->name),
                                             .limit_count = PIECES_MAX,
                                             .limit_bytes = 1024 * 1024},
                                   .deadline_ms = DEADLINE_MS,
                                   .done = listing_done};
    client_query(l->cold->scene->grid->client, &l->req);
}

/* ---- cold history rules ---- */

static void rule_done(struct client_txn *req, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct rule *rule = CONTAINER_OF(req, struct rule, req);
    (void)after_ms;
    rule->open = false;
    rule->settled = err == 0;
    if (err == 0 && outcome->status != 0)
        scene_violate(rule->cold->scene, "a rule was refused: %s", err_text(outcome->status));
}

static bool rule_is_set(const struct rule *rule)
{
    return rule->settled && strcmp(rule->value, rule->cold->value) == 0;
}

/* Write the desired cold history rule to a partition, unless it is already set. The rule also
 * covers the streams of load_heavy.c, so that large entries, reactions and lists are tested too. */
static void rule_step(struct rule *rule)
{
    if (rule->open || rule_is_set(rule) || now_us(rule->cold) < rule->next_us) return;
    if (rule->settled) {
        memcpy(rule->value, rule->cold->value, sizeof(rule->value));
        rule->n++;
    }
    struct txn_set sets[] = {{.key = slice_str(KEEP_HOT "h/"), .value = slice_str(rule->value)},
                             {.key = slice_str(KEEP_HOT "s/"), .value = slice_str(rule->value)}};
    struct txn txn = {.stream = slice_str(rule->stream),
                      .producer = slice_str("operator"),
                      .n = rule->n,
                      .sets = sets,
                      .sets_count = ARRAY_COUNT(sets)};
    rule->open = true;
    rule->settled = false;
    rule->next_us = now_us(rule->cold) + AGAIN_US;
    rule->req = (struct client_txn){.txn = &txn, .deadline_ms = DEADLINE_MS, .done = rule_done};
    client_txn(rule->cold->scene->grid->client, &rule->req);
}

static void rule_want(struct sim_cold *cold, const char *value)
{
    snprintf(cold->value, sizeof(cold->value), "%s", value);
    cold->scene->counts->rules++;
    trace_put(cold->scene->trace, now_us(cold), "", "the rule for cold history is now %s", value);
}

static void rule_change(struct sim_cold *cold)
{
    char age[VALUE_BYTES];
    uint64_t dice = splitmix_below(&cold->chance, 8);
    snprintf(age, sizeof(age), "%u", 2 + (unsigned)splitmix_below(&cold->chance, AGE_MAX_MS));
    rule_want(cold, dice == 0 ? KEEP_HOT_RECALL : dice == 1 ? "0" : age);
    cold->rule_us = now_us(cold) + splitmix_below(&cold->chance, RULE_PAUSE_MAX_US);
}

void sim_cold_finish(struct sim_cold *cold)
{
    rule_want(cold, splitmix_below(&cold->chance, 5) == 0 ? KEEP_HOT_RECALL : "1");
    cold->finish_us = now_us(cold);
}

bool sim_cold_finished(const struct sim_cold *cold, bool clocks_right, char *why, size_t bytes)
{
    bool recall = strcmp(cold->value, KEEP_HOT_RECALL) == 0;
    snprintf(why, bytes, "the rule cannot be set, or pieces cannot be listed");
    for (part_t p = 0; p < cold->scene->grid->parts_count; p++)
        if (!rule_is_set(&cold->rules[p])) return false;
    for (unsigned i = 0; i < cold->listings_count; i++) {
        const struct piece_list *l = &cold->listings[i];
        seq_t hot = cold_first_hot(&l->head), movable = cold_movable(&l->head);
        if (l->listed_us < cold->finish_us) return false;
        if (recall ? !has_cold(l) : !clocks_right || movable == 0 || hot > movable) continue;
        snprintf(why, bytes, "the rule is %s, but %s is hot from seq %" PRIu64 " to %" PRIu64,
                 cold->value, l->name, (uint64_t)hot, (uint64_t)l->head.last);
        return false;
    }
    return true;
}

bool sim_cold_any(const struct sim_cold *cold)
{
    for (unsigned i = 0; i < cold->listings_count; i++)
        if (has_cold(&cold->listings[i])) return true;
    return false;
}

/* ---- the bucket ---- */

static void bucket_set(struct sim_cold *cold, struct sim_bucket_faults faults, uint64_t us,
                       const char *what)
{
    cold->scene->grid->bucket.faults = faults;
    cold->bucket_us = now_us(cold) + us;
    trace_put(cold->scene->trace, now_us(cold), "bucket", "%s for %" PRIu64 " ms", what, us / 1000);
}

void sim_cold_hang(struct sim_cold *cold, uint64_t us)
{
    bucket_set(cold, (struct sim_bucket_faults){.hangs = true, .hang_max_us = us}, us, "hangs");
}

static void bucket_change(struct sim_cold *cold)
{
    static const struct {
        const char *what;
        struct sim_bucket_faults faults;
    } rows[] = {
        {"is a little slow", {.delay_us = DELAY_MAX_US / 10}},
        {"is slow and alters objects", {.delay_us = DELAY_MAX_US / 5, .altered_put_percent = 30}},
        {"is slow", {.delay_us = DELAY_MAX_US}},
        {"refuses requests", {.refuses = true}},
        {"hangs", {.hangs = true, .hang_max_us = BUCKET_PHASE_MAX_US}},
        {"loses answers", {.lost_percent = 40}},
        {"alters objects", {.altered_put_percent = 60}},
        {"alters answers", {.altered_get_percent = 40}},
    };
    uint64_t us = splitmix_below(&cold->chance, BUCKET_PHASE_MAX_US);
    size_t row = splitmix_below(&cold->chance, ARRAY_COUNT(rows) * 5 / 4);
    cold->scene->grid->bucket.faults = (struct sim_bucket_faults){0};
    cold->bucket_us = now_us(cold) + us;
    if (row < ARRAY_COUNT(rows) && !cold->scene->calm)
        bucket_set(cold, rows[row].faults, us, rows[row].what);
}

static void bucket_check(struct sim_cold *cold)
{
    const struct sim_bucket *bucket = &cold->scene->grid->bucket;
    struct storage_counts *counts = cold->scene->counts;
    for (; cold->objects_searched < bucket->versions_count; cold->objects_searched++) {
        const struct buf *bytes = &bucket->versions[cold->objects_searched].bytes;
        if (bytes->len > 0 && memmem(bytes->data, bytes->len, LOAD_MARKER, LOAD_MARKER_BYTES))
            scene_violate(cold->scene, "an object in the bucket has user data in the clear");
    }
    counts->puts = bucket->counts.puts;
    counts->gets = bucket->counts.gets;
    counts->failed_requests = bucket->counts.failed;
    counts->lost_answers = bucket->counts.lost;
    counts->altered_puts = bucket->counts.altered_puts;
    counts->altered_gets = bucket->counts.altered_gets;
}

/* ---- erasure ---- */

void sim_cold_check_erased(struct sim_cold *cold, const struct map *needles)
{
    const struct sim_bucket *bucket = &cold->scene->grid->bucket;
    struct map dead = {0};
    struct buf records = {0};
    char where[160];
    for (size_t at = 0; at < cold->built.len; at += sizeof(struct built_piece)) {
        struct built_piece built;
        memcpy(&built, cold->built.data + at, sizeof(built));
        records.len = 0;
        for (size_t i = 0; i < bucket->versions_count; i++) {
            if (piece_tail(&built.piece, &bucket->versions[i].bytes) != built.tail) continue;
            built.piece.object = bucket->versions[i].name;
            (void)piece_read(&bucket->versions[i], built.stream, &built.piece, &records);
        }
        if (needles_occur(needles, buf_bytes(&records)))
            map_put(&dead, get_u64(built.piece.key), 1);
    }
    cold->scene->counts->dead_keys = dead.count;
    if (scene_disks_contain(cold->scene, &dead, where, sizeof(where)))
        scene_violate(cold->scene,
                      "a key in %s opens a payload in the bucket that was erased a day ago", where);
    buf_free(&records);
    map_free(&dead);
}

/* ---- lifecycle ---- */

void sim_cold_step(struct sim_cold *cold)
{
    if (!cold->scene->calm && now_us(cold) >= cold->rule_us) rule_change(cold);
    if (now_us(cold) >= cold->bucket_us) bucket_change(cold);
    bucket_check(cold);
    for (part_t p = 0; p < cold->scene->grid->parts_count; p++)
        rule_step(&cold->rules[p]);
    for (unsigned i = 0; i < cold->listings_count; i++)
        listing_step(&cold->listings[i]);
}

struct sim_cold *sim_cold_create(struct scene *scene, struct load *load, uint64_t seed)
{
    struct sim_cold *cold = mem_zero(sizeof(*cold));
    cold->scene = scene;
    cold->chance = splitmix_stream(seed, CHANCE_COLD, 0);
    for (part_t p = 0; p < cold->scene->grid->parts_count; p++) {
        struct rule *rule = &cold->rules[p];
        *rule = (struct rule){.cold = cold, .settled = true};
        unsigned number = 0;
        do
            snprintf(rule->stream, sizeof(rule->stream), "r/%u", number++);
        while (partition_of(slice_str(rule->stream), cold->scene->grid->parts_count) != p);
    }
    for (unsigned i = 0; i < load->streams_count; i++) {
        if (load->streams[i].name[0] != 's') continue;
        struct piece_list *l = &cold->listings[cold->listings_count++];
        l->cold = cold;
        l->stream = &load->streams[i];
        memcpy(l->name, l->stream->name, sizeof(l->name));
    }
    scene->counts->cold_runs = 1;
    observing = cold;
    return cold;
}

void sim_cold_free(struct sim_cold *cold)
{
    if (cold == NULL) return;
    observing = NULL;
    buf_free(&cold->built);
    map_free(&cold->keys);
    free(cold);
}
