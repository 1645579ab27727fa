/* raft/node/seen.c -- see seen.h.
 *
 * The file has two slots, written in turn, each with a number that grows: a write that a power cut
 * tears leaves the one before. It never grows, so that a full disk does not keep it from being
 * written. It is written on a lane of its own, which nothing else can hold up. */
#include "raft/node/seen.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/base/pack.h"

enum { SLOTS = 2, SLOT_BYTES = 4096, FILE_VERSION = 1, PATH_BYTES = 4096 };
enum { FENCE_AT = SLOT_BYTES - 24 }; /* Two values and a checksum end the slot. */

[[gnu::nonstring]] static const char magic[8] = "parlseen";

struct seen {
    struct env *env;
    struct diag *diag;
    struct env_file *file;
    struct seen_place places[NODES_MAX]; /* One of each node: of its latest incarnation. */
    unsigned count;
    uint64_t version, saved_version; /* Of places; the latter is on disk, or on its way there. */
    uint64_t number;                 /* Of the slot written last. */
    batch_t condemned;
    struct seen_fence fence;
    uint64_t identity; /* The file's current identity; 0: unknown. */
    uint64_t stamp;    /* Its identity when this node last took part; 0: none was recorded. */
    struct trusted_time time;
    struct backdated backdated;
    bool has_time, time_unsaved;
    uint64_t saved_ms;
    int err; /* Of the last write. */

    /* Of the write under way; the lane's. */
    struct env_lane *lane;
    struct env_work work;
    bool saving;
    uint64_t offset;
    uint8_t slot[SLOT_BYTES];
    int slot_err;
};

/* ---- the file ---- */

static uint64_t fence_checksum(const uint8_t *slot, uint64_t number)
{
    return hash64_seed((struct slice){slot + FENCE_AT, 16}, number);
}

static void fence_encode(const struct seen *seen, uint8_t *slot)
{
    if (seen->fence.successor == 0) return;
    put_u64(slot + FENCE_AT, seen->fence.successor);
    put_u64(slot + FENCE_AT + 8, seen->fence.reinstated);
    put_u64(slot + FENCE_AT + 16, fence_checksum(slot, seen->number));
}

/* If the end of the newer slot is torn, the older slot's value is used. */
static void fence_decode(struct seen *seen, const uint8_t *slot, uint64_t number)
{
    if (get_u64(slot + FENCE_AT + 16) != fence_checksum(slot, number)) return;
    if (number <= seen->number && seen->fence.successor != 0) return;
    seen->fence = (struct seen_fence){get_u64(slot + FENCE_AT), get_u64(slot + FENCE_AT + 8) != 0};
}

/* The next slot's content; where it goes. */
static uint64_t slot_encode(struct seen *seen, uint8_t out[SLOT_BYTES])
{
    struct buf text = {0};
    seen->number++;
    buf_put(&text, magic, sizeof(magic));
    buf_u32(&text, FILE_VERSION);
    buf_u64(&text, seen->number);
    buf_u64(&text, seen->condemned);
    buf_u32(&text, seen->count);
    for (unsigned i = 0; i < seen->count; i++) {
        buf_u64(&text, seen->places[i].id);
        buf_u64(&text, seen->places[i].start);
        buf_u64(&text, seen->places[i].batch);
    }
    buf_u64(&text, hash64(buf_bytes(&text)));
    if (seen->stamp != 0 || seen->has_time) {
        buf_u64(&text, seen->stamp);
        buf_u64(&text, hash64(buf_bytes(&text)));
    }
    if (seen->has_time) {
        buf_u64(&text, (uint64_t)seen->time.ms);
        buf_u64(&text, seen->time.behind_ms);
        buf_u64(&text, hash64(buf_bytes(&text)));
    }
    if (seen->backdated.until_ms != 0) {
        buf_u64(&text, (uint64_t)seen->backdated.from_ms);
        buf_u64(&text, (uint64_t)seen->backdated.until_ms);
        buf_u64(&text, hash64(buf_bytes(&text)));
    }
    CHECK(text.len <= FENCE_AT);
    memset(out, 0, SLOT_BYTES);
    memcpy(out, text.data, text.len);
    fence_encode(seen, out);
    buf_free(&text);
    return seen->number % SLOTS * SLOT_BYTES;
}

/* Take it, when it is whole and newer than what there is. If only the time in the newer slot is
 * damaged, the older slot's time is used: without one, the node would accept a wrong clock. */
static void slot_decode(struct seen *seen, const uint8_t *slot)
{
    struct seen_place places[NODES_MAX];
    struct reader r = reader_of((struct slice){slot, SLOT_BYTES});
    struct slice head = read_bytes(&r, sizeof(magic));
    uint32_t version = read_u32(&r);
    uint64_t number = read_u64(&r);
    batch_t condemned = read_u64(&r);
    uint32_t count = read_u32(&r);
    if (memcmp(head.data, magic, sizeof(magic)) != 0 || version != FILE_VERSION) return;
    if (count > NODES_MAX) return;
    for (uint32_t i = 0; i < count; i++) {
        places[i].id = read_u64(&r);
        places[i].start = read_u64(&r);
        places[i].batch = read_u64(&r);
    }
    uint64_t sum = hash64((struct slice){slot, (size_t)(r.at - slot)});
    if (read_u64(&r) != sum) return;
    uint64_t stamp = read_u64(&r);
    sum = hash64((struct slice){slot, (size_t)(r.at - slot)});
    if (read_u64(&r) != sum) stamp = 0;
    struct trusted_time time = {.ms = (int64_t)read_u64(&r)};
    time.behind_ms = read_u64(&r);
    sum = hash64((struct slice){slot, (size_t)(r.at - slot)});
    if (read_u64(&r) == sum && (number > seen->number || !seen->has_time)) {
        seen->time = time;
        seen->has_time = true;
    }
    struct backdated backdated = {.from_ms = (int64_t)read_u64(&r)};
    backdated.until_ms = (int64_t)read_u64(&r);
    sum = hash64((struct slice){slot, (size_t)(r.at - slot)});
    if (read_u64(&r) == sum) backdated_merge(&seen->backdated, backdated);
    fence_decode(seen, slot, number);
    if (number <= seen->number) return;
    seen->stamp = stamp;
    seen->number = number;
    seen->condemned = condemned;
    seen->count = count;
    memcpy(seen->places, places, count * sizeof(places[0]));
}

static int file_read(struct seen *seen)
{
    uint8_t slots[SLOTS * SLOT_BYTES];
    size_t got;
    int err = env_file_read(seen->env, seen->file, slots, sizeof(slots), 0, &got);
    if (err != 0) return err;
    memset(slots + got, 0, sizeof(slots) - got);
    for (unsigned i = 0; i < SLOTS; i++)
        slot_decode(seen, slots + (size_t)i * SLOT_BYTES);
    if (seen->number == 0 && (slots[0] != 0 || slots[SLOT_BYTES] != 0))
        diag_warn(seen->diag, "seen", "the `peers` file is damaged, starting a new one");
    return 0;
}

/* Make it as long as it will ever be. */
static int file_make(struct seen *seen, const char *dir)
{
    uint64_t bytes;
    uint8_t zeroes[SLOTS * SLOT_BYTES] = {0};
    int err = env_file_size(seen->env, seen->file, &bytes);
    if (err != 0 || bytes == sizeof(zeroes)) return err;
    err = env_file_write(seen->env, seen->file, zeroes, sizeof(zeroes), 0);
    if (err == 0) err = env_file_sync(seen->env, seen->file);
    return err == 0 ? env_dir_sync(seen->env, dir) : err;
}

int seen_open(struct env *env, const char *dir, struct diag *diag, struct seen **out)
{
    char path[PATH_BYTES];
    int len = snprintf(path, sizeof(path), "%s/peers", dir);
    CHECK(len > 0 && len < PATH_BYTES);
    struct env_file *file;
    int err = env_file_open(env, path, ENV_READ | ENV_WRITE | ENV_CREATE, &file);
    if (err != 0) return err;
    struct seen *seen = mem_zero(sizeof(*seen));
    *seen = (struct seen){
        .env = env, .diag = diag, .file = file, .lane = env_lane_create(env, "peers")};
    seen->identity = env_file_identity(env, file);
    err = file_read(seen);
    /* On a full disk it is made by the first write that finds room. */
    if (err == 0) err = file_make(seen, dir);
    if (err != 0 && err != ERR_NO_SPACE) {
        seen_close(seen);
        return err;
    }
    *out = seen;
    return 0;
}

/* ---- writing ---- */

static int slot_write(struct seen *seen, const uint8_t *slot, uint64_t offset)
{
    int err = env_file_write(seen->env, seen->file, slot, SLOT_BYTES, offset);
    return err == 0 ? env_file_sync(seen->env, seen->file) : err;
}

static void save_work(struct env_work *work) /* On the lane. */
{
    struct seen *seen = CONTAINER_OF(work, struct seen, work);
    seen->slot_err = slot_write(seen, seen->slot, seen->offset);
}

static void save_done(struct env_work *work)
{
    struct seen *seen = CONTAINER_OF(work, struct seen, work);
    int err = seen->slot_err;
    seen->saving = false;
    if (err != 0) seen->saved_version = 0; /* Tried again. */
    if (err != 0 && seen->err == 0)
        diag_warn(seen->diag, "seen", "cannot write the `peers` file, retrying: %s", err_text(err));
    seen->err = err;
}

void seen_tick(struct seen *seen)
{
    uint64_t now_ms = env_now_ms(seen->env);
    if ((seen->saved_version == seen->version && !seen->time_unsaved) || seen->saving) return;
    if (seen->saved_ms != 0 && now_ms - seen->saved_ms < SEEN_SAVE_MS) return;
    seen->saving = true;
    seen->time_unsaved = false;
    seen->offset = slot_encode(seen, seen->slot);
    seen->saved_version = seen->version;
    seen->saved_ms = now_ms;
    seen->work = (struct env_work){.work = save_work, .done = save_done};
    env_work_submit(seen->env, seen->lane, &seen->work);
}

/* What the lane writes meanwhile has a lower number, and goes to the other slot. */
static int save_now(struct seen *seen)
{
    uint8_t slot[SLOT_BYTES];
    uint64_t offset = slot_encode(seen, slot);
    return slot_write(seen, slot, offset);
}

int seen_condemn(struct seen *seen, batch_t batch)
{
    CHECK(batch > 0);
    seen->condemned = batch;
    return save_now(seen);
}

int seen_pardon(struct seen *seen)
{
    batch_t was = seen->condemned;
    seen->condemned = 0;
    seen->stamp = 0; /* An empty folder is a copy of nothing. */
    int err = save_now(seen);
    if (err != 0) seen->condemned = was;
    return err;
}

batch_t seen_condemned(const struct seen *seen)
{
    return seen->condemned;
}

struct seen_fence seen_fence(const struct seen *seen)
{
    return seen->fence;
}

int seen_set_fence(struct seen *seen, struct seen_fence fence)
{
    CHECK(fence.successor != 0);
    seen->fence = fence;
    return save_now(seen);
}

bool seen_time(const struct seen *seen, struct trusted_time *out, struct backdated *backdated)
{
    *backdated = seen->backdated;
    if (seen->has_time) *out = seen->time;
    return seen->has_time;
}

void seen_save_time(struct seen *seen, struct trusted_time time, struct backdated backdated)
{
    seen->backdated = backdated;
    seen->time = time;
    seen->has_time = seen->time_unsaved = true;
}

bool seen_is_copy(const struct seen *seen)
{
    return seen->stamp != 0 && seen->identity != 0 && seen->stamp != seen->identity &&
           !MUTANT(copy_unnoticed);
}

void seen_stamp(struct seen *seen)
{
    if (seen->stamp == seen->identity) return;
    seen->stamp = seen->identity;
    seen->saved_ms = 0; /* The next tick writes it: the folder may be copied at any time. */
    seen->version++;
}

void seen_close(struct seen *seen)
{
    env_lane_destroy(seen->env, seen->lane);
    env_file_close(seen->env, seen->file);
    free(seen);
}

/* ---- places ---- */

static struct seen_place *place_of(const struct seen *seen, uint64_t id)
{
    for (unsigned i = 0; i < seen->count; i++)
        if ((uint8_t)seen->places[i].id == (uint8_t)id)
            return (struct seen_place *)&seen->places[i];
    return NULL;
}

void seen_note(struct seen *seen, const struct seen_place *place, bool direct)
{
    struct seen_place *known = place_of(seen, place->id);
    if (known == NULL) {
        if (seen->count == NODES_MAX) return;
        known = &seen->places[seen->count++];
        *known = (struct seen_place){0};
    }
    bool further = place->id > known->id || (place->id == known->id && place->batch > known->batch);
    /* Two starts in a row may have written nothing: the later one tells itself. */
    bool again = direct && place->id == known->id && place->batch == known->batch &&
                 place->start != known->start;
    if (!further && !again) return;
    *known = *place;
    seen->version++;
}

void seen_forget(struct seen *seen, uint64_t id)
{
    struct seen_place *known = place_of(seen, id);
    CHECK(known != NULL);
    *known = seen->places[--seen->count];
    seen->version++;
}

bool seen_beyond(const struct seen *seen, uint64_t id, uint64_t start, batch_t next,
                 struct seen_place *last)
{
    const struct seen_place *known = place_of(seen, id);
    if (MUTANT(past_votes) || known == NULL || known->id != id) return false;
    if (known->start == start || next > known->batch) return false;
    *last = *known;
    return true;
}

unsigned seen_places(const struct seen *seen, struct seen_place out[NODES_MAX])
{
    memcpy(out, seen->places, seen->count * sizeof(out[0]));
    return seen->count;
}

uint64_t seen_version(const struct seen *seen)
{
    return seen->version;
}
