/* chatd/notify/retries.c -- see retries.h.
 *
 * Each partition has at most one task, which loads the partition's stream of saved entries, and
 * then writes the entries that have changed. Every write checks and rewrites the attribute
 * PUSH_RETRY_FENCE, so it succeeds only if this worker has seen the stream's latest contents. After
 * any failure, the task loads the stream again.
 *
 * Entries may be freed while the task waits, so the task refers to them by topic instead of by
 * pointer. */
#include "chatd/notify/retries.h"

#include <stdlib.h>
#include <uthash.h>

#include "chatd/db/db.h"

enum {
    PAGE_ENTRIES = 512, /* Entries per transaction. Each takes up to 350 bytes. */
    /* The timeout for log store requests. It is short because they hold up the feed. */
    DEADLINE_MS = 2000,
    PAUSE_MS = 1000,
    /* Purge the tombstones of dropped attributes only once there are this many, because each purge
     * causes a compaction. */
    TOMBSTONES_MAX = 10000,
};

struct retry_entry {
    UT_hash_handle hh;
    uint64_t topic;
    struct retry_part *part;
    struct buf value;
    seq_t seq;
    uint64_t version; /* The stored attribute's version, or 0 until a write succeeds. */
    seq_t saved_seq;  /* The seq in the stored attribute. */
    bool tracked;     /* Every change to the entry is written to the store. */
    bool stored;      /* The entry's attribute may exist in the store. */
    bool finished;    /* The entry's attribute must be dropped. */
    bool fanout;      /* The entry is a fan-out's position. */
    /* The entry was loaded from the store, and this worker has not resumed it yet. */
    bool inherited;
    struct list link;  /* Link in part->unsaved or part->dirty, if the entry is in either. */
    struct list queue; /* Link in retries->due. */
    struct env_timer timer;
};

struct retry_part {
    struct retries *all;
    part_t number;
    bool held, loading, loaded, running;
    /* The last log store request failed. Until one succeeds, the feed does not wait for loads or
     * writes. */
    bool failing;
    uint64_t fence_version, tombstones_count;
    struct retry_entry *by_topic;
    /* Entries that need no write yet. The feed has not advanced past their messages, so it would
     * repeat them after a crash. */
    struct list unsaved;
    struct list dirty; /* Entries that are waiting to be written, oldest first. */
    unsigned writing_count;

    void (*waiter)(void *arg);
    void *waiter_arg;
    unsigned awaited_count; /* How many more entries must be written before `waiter` is called. */
};

void retry_encode(const struct retry *retry, struct buf *out)
{
    buf_slice(out, retry->user);
    buf_slice(out, retry->device);
    buf_slice(out, retry->chat);
    buf_varint(out, retry->seq);
    buf_u8(out, retry->withdrawal);
    buf_varint(out, retry->tries);
    buf_varint(out, (uint64_t)retry->due_ms);
    if (retry->from == 0) return;
    buf_varint(out, retry->from);
    buf_varint(out, retry->until);
}

int retry_decode(struct slice value, struct retry *out)
{
    struct reader r = reader_of(value);
    struct retry retry = {.user = read_slice(&r, ID_BYTES_MAX)};
    retry.device = read_slice(&r, ID_BYTES_MAX);
    retry.chat = read_slice(&r, CHAT_BYTES_MAX);
    retry.seq = read_varint(&r);
    retry.withdrawal = read_u8(&r) != 0;
    uint64_t tries = read_varint(&r), due_ms = read_varint(&r);
    bool valid = id_valid(retry.user) && id_valid(retry.device);
    if (retry.device.len == 0) {
        retry.from = read_bounded(&r, retry.seq);
        retry.until = read_bounded(&r, retry.seq);
        valid = retry.from > 0 && retry.seq <= INT64_MAX;
    }
    if (r.failed || !valid || tries > UINT8_MAX || due_ms > INT64_MAX / 2 ||
        chat_parse(retry.chat, NULL, NULL) == CHAT_INVALID)
        return ERR_CORRUPT;
    retry.tries = (unsigned)tries;
    retry.due_ms = (int64_t)due_ms;
    *out = retry;
    return 0;
}

/* ---- entries ---- */

static struct env *env_of(const struct retry_part *part)
{
    return part->all->scheduler->env;
}

static struct retry_entry *entry_find(const struct retry_part *part, uint64_t topic)
{
    struct retry_entry *entry;
    HASH_FIND(hh, part->by_topic, &topic, sizeof(topic), entry);
    return entry;
}

static void entry_due(struct env_timer *timer)
{
    struct retry_entry *entry = CONTAINER_OF(timer, struct retry_entry, timer);
    struct retries *retries = entry->part->all;
    list_append(&retries->due, &entry->queue);
    retries->handlers->due(retries);
}

static struct retry_entry *entry_add(struct retry_part *part, uint64_t topic)
{
    struct retry_entry *entry = mem_zero(sizeof(*entry));
    entry->topic = topic;
    entry->part = part;
    list_init(&entry->link);
    list_init(&entry->queue);
    env_timer_init(&entry->timer, entry_due);
    HASH_ADD(hh, part->by_topic, topic, sizeof(topic), entry);
    return entry;
}

static void entry_unschedule(struct retry_entry *entry)
{
    entry->inherited = false;
    env_timer_stop(env_of(entry->part), &entry->timer);
    list_remove(&entry->queue);
}

static void entry_free(struct retry_entry *entry)
{
    entry_unschedule(entry);
    list_remove(&entry->link);
    HASH_DEL(entry->part->by_topic, entry);
    buf_free(&entry->value);
    free(entry);
}

static void wake_if_ready(struct retry_part *part)
{
    void (*waiter)(void *arg) = part->waiter;
    bool written =
        part->awaited_count == 0 || (part->writing_count == 0 && list_empty(&part->dirty));
    if (part->held && !part->failing && !(part->loaded && written)) return;
    part->waiter = NULL;
    if (waiter != NULL) waiter(part->waiter_arg);
}

/* ---- loading ---- */

static struct slice stream_of(struct task *task, const struct retry_part *part)
{
    return task_format(task, "%s%u", PUSH_RETRY_STREAM, (unsigned)part->number);
}

/* Load one stored entry. A local entry with the same topic normally takes precedence. But if the
 * local entry is a fan-out that was never saved, the stored entry replaces it. The next purge of
 * tombstones (add_fence) deletes the stored entries that this function skips. */
static void load_entry(struct retry_part *part, uint64_t topic, const struct item_view *item)
{
    struct retry retry;
    struct retry_entry *entry = entry_find(part, topic);
    if (retry_decode(item->value, &retry) != 0 ||
        client_partition_of(part->all->scheduler->client, retry.chat) != part->number)
        return;
    if (entry != NULL && entry->fanout && !entry->stored) {
        entry_free(entry);
        entry = NULL;
    }
    if (entry == NULL) {
        if (HASH_COUNT(part->by_topic) >= RETRIES_INHERITED_MAX) {
            part->all->handlers->dropped(part->all);
            return;
        }
        int64_t wait_ms = retry.due_ms - env_wall_ms(env_of(part));
        entry = entry_add(part, topic);
        entry->seq = retry.seq;
        entry->inherited = true;
        buf_keep(&entry->value, item->value);
        env_timer_start(env_of(part), &entry->timer, wait_ms > 0 ? (uint64_t)wait_ms : 0);
    } else if (!entry->tracked) {
        list_append(&part->dirty, &entry->link);
    }
    entry->tracked = entry->stored = true;
    entry->version = item->version;
    entry->saved_seq = retry.seq;
    if (entry->inherited && retry.from != 0)
        part->all->handlers->fanout_loaded(part->all, retry.chat);
}

/* Load the partition's saved entries. PUSH_RETRY_FENCE is read first, so if another worker writes
 * during the scan, this worker's next write fails and it loads again. */
static int load(struct task *task, struct retry_part *part)
{
    struct db_scan *scan =
        db_scan(task, query_attributes(stream_of(task, part), slice_str(""), PAGE_ENTRIES));
    part->fence_version = part->tombstones_count = 0;
    /* retries_hold clears this flag if the feed changes hands during the scan. */
    part->loading = true;
    for (struct item_view item; db_next_item(scan, &item) && part->loading;) {
        struct slice topic;
        if (slice_equal(item.key, slice_str(PUSH_RETRY_FENCE))) {
            struct reader r = reader_of(item.value);
            part->fence_version = item.version;
            part->tombstones_count = read_varint(&r);
        } else if (key_strip(item.key, PUSH_RETRY, &topic)) {
            load_entry(part, strtoull(task_copy(task, topic).data, NULL, 16), &item);
        }
    }
    part->loaded = part->loading;
    return scan->err;
}

/* ---- writing ---- */

static uint64_t version_before_entries(const struct retry_part *part)
{
    uint64_t version = part->fence_version;
    for (const struct retry_entry *entry = part->by_topic; entry != NULL; entry = entry->hh.next)
        if (entry->version != 0 && entry->version <= version) version = entry->version - 1;
    return version;
}

static void add_fence(struct task *task, struct retry_part *part, struct db_txn *txn)
{
    struct buf *value = task_buf(task);
    if (part->tombstones_count >= TOMBSTONES_MAX) {
        txn->txn.forget = version_before_entries(part);
        part->tombstones_count = 0;
    }
    buf_varint(value, part->tombstones_count);
    db_if_version(txn, slice_str(PUSH_RETRY_FENCE), part->fence_version);
    db_set(txn, slice_str(PUSH_RETRY_FENCE), buf_bytes(value));
}

struct written {
    uint64_t topic;
    seq_t seq; /* 0 if the attribute was dropped. */
};

static struct written add_entry(struct task *task, struct retry_entry *entry, struct db_txn *txn)
{
    struct slice key = task_format(task, "%s%016llx", PUSH_RETRY, (unsigned long long)entry->topic);
    list_remove(&entry->link);
    entry->stored = true;
    entry->part->tombstones_count += entry->finished;
    if (entry->finished)
        db_drop(txn, key);
    else
        db_set(txn, key, task_copy(task, buf_bytes(&entry->value)));
    return (struct written){entry->topic, entry->finished ? 0 : entry->seq};
}

static int write_page(struct task *task, struct retry_part *part)
{
    struct written page[PAGE_ENTRIES];
    struct db_txn *txn = db_txn(task, stream_of(task, part));
    unsigned count = 0;
    while (count < PAGE_ENTRIES && !list_empty(&part->dirty))
        page[count++] =
            add_entry(task, CONTAINER_OF(part->dirty.next, struct retry_entry, link), txn);
    add_fence(task, part, txn);
    part->writing_count = count;
    int err = db_commit(txn);
    part->writing_count = 0;
    part->awaited_count -= count < part->awaited_count ? count : part->awaited_count;
    if (err == 0) part->fence_version = txn->outcome.version;
    for (unsigned i = 0; i < count; i++) {
        struct retry_entry *entry = entry_find(part, page[i].topic);
        if (entry == NULL) continue;
        if (err != 0) {
            entry->tracked = true;
            list_append(&part->dirty, &entry->link);
        } else if (entry->finished && page[i].seq == 0) {
            entry_free(entry);
        } else {
            entry->version = txn->outcome.version;
            entry->saved_seq = page[i].seq;
        }
    }
    return err;
}

static void sync_part(struct task *task, void *arg)
{
    struct retry_part *part = arg;
    const struct task_block *mark = task_mark(task);
    task->deadline_ms = DEADLINE_MS;
    while (part->held && (!part->loaded || !list_empty(&part->dirty))) {
        int err = part->loaded ? write_page(task, part) : load(task, part);
        task_free_since(task, mark);
        part->failing = err != 0;
        if (part->failing) part->loaded = false;
        wake_if_ready(part);
        if (part->failing && task_sleep(task, PAUSE_MS) != 0) break;
    }
    part->running = false;
}

static void sync_soon(struct retry_part *part)
{
    if (part->running || !part->held || (part->loaded && list_empty(&part->dirty))) return;
    part->running = true;
    task_start(task_create(part->all->scheduler), sync_part, part);
}

/* ---- the feed ---- */

void retries_hold(struct retries *retries, part_t number, bool held)
{
    if (retries->parts == NULL) {
        retries->parts_count = client_partitions(retries->scheduler->client);
        retries->parts = mem_zero(retries->parts_count * sizeof(retries->parts[0]));
        for (unsigned i = 0; i < retries->parts_count; i++) {
            retries->parts[i] = (struct retry_part){.all = retries, .number = (part_t)i};
            list_init(&retries->parts[i].unsaved);
            list_init(&retries->parts[i].dirty);
        }
    }
    struct retry_part *part = &retries->parts[number];
    part->held = held;
    part->loading = part->loaded = false;
    while (part->by_topic != NULL) {
        const struct retry_entry *entry = part->by_topic;
        uint64_t topic = entry->topic;
        bool saved = !entry->finished && !entry->inherited && entry->saved_seq == entry->seq;
        entry_free(part->by_topic);
        if (saved && !retries->stopped) retries->handlers->handed_over(retries, topic);
    }
    sync_soon(part);
}

static void wait_for(struct retry_part *part, unsigned count, void (*done)(void *), void *arg)
{
    CHECK(part->waiter == NULL);
    part->waiter = done;
    part->waiter_arg = arg;
    part->awaited_count = count;
    sync_soon(part);
    wake_if_ready(part);
}

void retries_when_loaded(struct retries *retries, part_t part, void (*done)(void *), void *arg)
{
    wait_for(&retries->parts[part], 0, done, arg);
}

static unsigned unwritten_count(const struct retry_part *part)
{
    unsigned count = part->writing_count;
    for (const struct list *at = part->dirty.next; at != &part->dirty; at = at->next)
        count++;
    return count;
}

void retries_when_saved(struct retries *retries, part_t part, void (*done)(void *), void *arg)
{
    wait_for(&retries->parts[part], unwritten_count(&retries->parts[part]), done, arg);
}

/* ---- deliveries ---- */

/* Return the chat's partition, or NULL if this worker does not save its notifications. */
static struct retry_part *part_of(const struct retries *retries, struct slice chat)
{
    if (retries->parts == NULL || retries->stopped) return NULL;
    struct retry_part *part =
        &retries->parts[client_partition_of(retries->scheduler->client, chat)];
    return part->held ? part : NULL;
}

/* Queue the entry for writing. A queued entry keeps its place, so `awaited_count` stays correct. */
static void mark_dirty(struct retry_entry *entry)
{
    if (!entry->tracked || list_empty(&entry->link)) list_append(&entry->part->dirty, &entry->link);
    entry->tracked = true;
    sync_soon(entry->part);
}

/* Move a fan-out's entry to the end of the write queue. Its position must be written after the
 * deliveries that precede that position. The feed may be waiting for this entry, so raise
 * `awaited_count` to cover the whole queue. */
static void move_last(struct retry_entry *entry)
{
    struct retry_part *part = entry->part;
    if (list_empty(&entry->link) || entry->link.next == &part->dirty) return;
    list_append(&part->dirty, &entry->link);
    if (part->awaited_count > 0) part->awaited_count = unwritten_count(part);
}

void retries_save_open(struct retries *retries, struct slice chat)
{
    struct retry_part *part = part_of(retries, chat);
    while (part != NULL && !list_empty(&part->unsaved))
        mark_dirty(CONTAINER_OF(part->unsaved.next, struct retry_entry, link));
}

void retries_note(struct retries *retries, const struct retry *retry, bool save)
{
    struct retry_part *part = part_of(retries, retry->chat);
    if (part == NULL) return;
    struct retry_entry *entry = entry_find(part, retry->topic);
    if (entry == NULL) entry = entry_add(part, retry->topic);
    if (entry->inherited && entry->seq > retry->seq) return;
    entry_unschedule(entry);
    entry->finished = false;
    entry->seq = retry->seq;
    entry->value.len = 0;
    retry_encode(retry, &entry->value);
    entry->fanout = retry->from != 0;
    if (entry->fanout) move_last(entry);
    if (save || entry->tracked)
        mark_dirty(entry);
    else
        list_append(&part->unsaved, &entry->link);
}

void retries_finish(struct retries *retries, struct slice chat, uint64_t topic, seq_t seq)
{
    struct retry_part *part = part_of(retries, chat);
    struct retry_entry *entry = part == NULL ? NULL : entry_find(part, topic);
    if (entry == NULL || entry->seq > seq) return;
    if (!entry->stored) {
        entry_free(entry);
        return;
    }
    entry_unschedule(entry);
    entry->finished = true;
    if (entry->fanout) move_last(entry);
    mark_dirty(entry);
}

/* ---- notifications inherited from another front-end ---- */

bool retries_next(struct retries *retries, struct task *task, struct retry *out)
{
    if (list_empty(&retries->due)) return false;
    struct retry_entry *entry = CONTAINER_OF(retries->due.next, struct retry_entry, queue);
    list_remove(&entry->queue);
    CHECK(retry_decode(task_copy(task, buf_bytes(&entry->value)), out) == 0);
    out->topic = entry->topic;
    return true;
}

bool retries_find(struct retries *retries, struct slice chat, uint64_t topic, struct retry *out)
{
    const struct retry_part *part = part_of(retries, chat);
    const struct retry_entry *entry = part == NULL ? NULL : entry_find(part, topic);
    return entry != NULL && entry->inherited && retry_decode(buf_bytes(&entry->value), out) == 0;
}

static struct retry_entry *find_inherited(struct retries *retries, const struct retry *retry)
{
    struct retry_part *part = part_of(retries, retry->chat);
    struct retry_entry *entry = part == NULL ? NULL : entry_find(part, retry->topic);
    return entry != NULL && entry->inherited && entry->seq == retry->seq ? entry : NULL;
}

bool retries_inherited(struct retries *retries, const struct retry *retry)
{
    return find_inherited(retries, retry) != NULL;
}

void retries_postpone(struct retries *retries, const struct retry *retry)
{
    struct retry_entry *entry = find_inherited(retries, retry);
    if (entry != NULL) env_timer_start(env_of(entry->part), &entry->timer, PAUSE_MS);
}

/* ---- opening and closing ---- */

void retries_open(struct retries *retries, struct scheduler *scheduler,
                  const struct retries_handlers *handlers)
{
    *retries = (struct retries){.scheduler = scheduler, .handlers = handlers};
    list_init(&retries->due);
}

void retries_stop(struct retries *retries)
{
    retries->stopped = true;
    for (unsigned i = 0; i < retries->parts_count; i++) {
        retries->parts[i].waiter = NULL;
        retries_hold(retries, (part_t)i, false);
    }
}

void retries_close(struct retries *retries)
{
    free(retries->parts);
}
