/* chatd/sync/reaction_list.c -- see reaction_list.h.
 *
 * A reaction to another user's message carries that user's reaction_tag, and so does its removal.
 * Each chat is read backward, so the first reaction to a message that has not been removed is the
 * latest one. Every page starts from the chat's end again, to skip the messages of earlier pages.
 *
 * A tag lookup returns only the latest TAG_SEQS_MAX records, and one popular message can fill it.
 * The events before those are then scanned. Scans run last, so that a flood of reactions in one
 * chat cannot hide the reactions in another.
 * Bounds: three queries per chat before its scan, SCAN_EVENTS_MAX events per scan, and
 * SCAN_BYTES_MAX for all scans together. */
#include "chatd/sync/reaction_list.h"

#include "chatd/chat/reactions.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum {
    BATCH_CHATS = 32,     /* Chats that are read in parallel. */
    FIRST_RECORDS = 4,    /* A chat's first read is short, because it often reaches `since`. */
    REACTION_BYTES = 512, /* Ample for a reaction's record, unless its body has other fields. */
    SCAN_EVENTS_MAX = 5000,
    SCAN_PAGE_EVENTS = 500,
    SCAN_PAGE_BYTES = 64 * 1024,
    SCAN_BYTES_MAX = 8 * 1024 * 1024,
};

struct item {
    struct message_ref ref; /* The message, with the time of the reaction. */
    char user[ID_BYTES_MAX];
    uint8_t user_len;
    bool readable;
};

enum step { STEP_TAG, STEP_FIRST, STEP_REST, STEP_SCAN, STEP_DONE };

/* One chat. */
struct source {
    struct slice chat;
    enum step step;
    int64_t latest_ms; /* An upper bound on the times of the remaining reactions. */
    struct buf *seqs;  /* The tagged records still to be read, as ascending u64 values. */
    bool truncated;    /* The tag lookup may have left out earlier records. */
    seq_t before;      /* The records from this seq on have been handled. */
    seq_t scan_end;    /* The scan stops at this seq. */
    /* The seqs of the messages found so far, and the hashes of the removed reactions. */
    struct buf *settled;
};

struct search {
    struct rpc *rpc;
    const struct reaction_page *page;
    struct slice tag;
    struct txn_check member;
    size_t scan_bytes;
    /* The latest items found so far, latest first. One more than the limit is kept, to detect a
     * next page. */
    struct item *items;
    unsigned count;
};

/* ---- collecting the page's items ---- */

static bool is_settled(const struct source *source, uint64_t key)
{
    for (size_t at = 0; at < source->settled->len; at += sizeof(key))
        if (get_u64(source->settled->data + at) == key) return true;
    return false;
}

/* Hash the message, user and emoji, which a reaction has in common with its removal. */
static uint64_t reaction_key(const struct record_view *record)
{
    struct slice emoji = {0};
    uint64_t parts[] = {record->ref, hash64(event_user(record)),
                        scan_member(event_body(record), "e", &emoji) ? hash64(emoji) : 0};
    return hash64((struct slice){parts, sizeof(parts)});
}

static void add_item(struct search *search, const struct item *item)
{
    unsigned at = search->count;
    for (; at > 0 && message_ref_order(&item->ref, &search->items[at - 1].ref) < 0; at--)
        search->items[at] = search->items[at - 1];
    search->items[at] = *item;
    if (search->count <= search->page->limit) search->count++;
}

/* Handle a chat's next record, going backward. */
static void add_record(struct search *search, struct source *source,
                       const struct record_view *record)
{
    if (source->step == STEP_DONE) return;
    if ((record->flags & RECORD_COLD) || record->time_ms <= search->page->since_ms) {
        source->step = STEP_DONE;
        return;
    }
    source->before = record->seq;
    source->latest_ms = record->time_ms;
    struct slice user = event_user(record);
    if ((record->flags & RECORD_ERASED) || !tags_contain(record->tags, search->tag) ||
        !id_valid(user) || block_contains(rpc_session(search->rpc)->person, user) ||
        is_settled(source, record->ref))
        return;
    uint64_t key = reaction_key(record);
    if (is_settled(source, key)) return;
    bool on = reaction_on(event_body(record));
    buf_u64(source->settled, on ? record->ref : key);
    struct item item = {.ref = {source->chat, record->ref, 0, record->time_ms},
                        .user_len = (uint8_t)user.len};
    memcpy(item.user, user.data, user.len);
    if (on && message_ref_is_after(&item.ref, &search->page->cursor)) add_item(search, &item);
}

static bool may_add(const struct search *search, const struct source *source)
{
    unsigned limit = search->page->limit;
    return source->step != STEP_DONE && source->latest_ms > search->page->since_ms &&
           (search->count <= limit || source->latest_ms >= search->items[limit].ref.time_ms);
}

/* ---- reading the chats ---- */

static struct store_query chat_query(const struct search *search, struct slice chat,
                                     enum store_query_kind kind, uint32_t count)
{
    return (struct store_query){.kind = kind,
                                .stream = chat,
                                .hot_only = kind == STORE_PICKED || kind == STORE_RECORDS,
                                .checks = &search->member,
                                .checks_count = 1,
                                .limit_count = count,
                                .limit_bytes = count * REACTION_BYTES};
}

static struct store_query next_query(const struct search *search, const struct source *source)
{
    static const uint8_t SKIPPED_KINDS[] = {EVENT_MSG, 0, EVENT_EDIT, 0, EVENT_TOLD, 0};
    struct store_query query;
    if (source->step == STEP_TAG) {
        query = chat_query(search, source->chat, STORE_TAG, TAG_SEQS_MAX);
        query.prefix = search->tag;
        query.limit_bytes = TAG_SEQS_MAX * 16;
    } else if (source->step == STEP_SCAN) {
        query = chat_query(search, source->chat, STORE_RECORDS, SCAN_PAGE_EVENTS);
        query.from = source->before - 1;
        query.backwards = true;
        query.prefix = (struct slice){SKIPPED_KINDS, sizeof(SKIPPED_KINDS)};
        query.limit_bytes = SCAN_PAGE_BYTES;
    } else {
        size_t left = source->seqs->len / sizeof(seq_t);
        size_t count = source->step == STEP_FIRST && left > FIRST_RECORDS ? FIRST_RECORDS : left;
        query = chat_query(search, source->chat, STORE_PICKED, (uint32_t)count);
        query.picks = slice_from(buf_bytes(source->seqs), (left - count) * sizeof(seq_t));
    }
    return query;
}

static void take_tag(struct source *source, const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    for (struct item_view item; next_item(&rows, &item);) {
        buf_u64(source->seqs, item.seq);
        source->before = item.seq + 1;
    }
    source->truncated = query->rows_count == TAG_SEQS_MAX;
    source->step = query->rows_count > 0 ? STEP_FIRST : STEP_DONE;
}

static void start_scan(struct source *source, seq_t first)
{
    source->scan_end =
        source->before > first + SCAN_EVENTS_MAX ? source->before - SCAN_EVENTS_MAX : first;
    source->step = source->before > source->scan_end ? STEP_SCAN : STEP_DONE;
}

static void take_picked(struct search *search, struct source *source,
                        const struct store_query *query)
{
    struct record_view records[TAG_SEQS_MAX];
    struct slice rows = buf_bytes(&query->rows);
    unsigned count = 0;
    while (count < TAG_SEQS_MAX && next_record(&rows, &records[count]))
        count++;
    /* Long bodies have cut off the latest records. A scan reads those first. */
    if (query->more && count < query->limit_count) {
        start_scan(source, query->head.first);
        return;
    }
    source->seqs->len -= query->picks.len;
    source->step = STEP_REST;
    while (count > 0)
        add_record(search, source, &records[--count]);
    if (source->step == STEP_DONE || source->seqs->len > 0) return;
    source->step = STEP_DONE;
    if (source->truncated) start_scan(source, query->head.first);
}

static void take_scanned(struct search *search, struct source *source,
                         const struct store_query *query)
{
    struct slice rows = buf_bytes(&query->rows);
    search->scan_bytes += rows.len > SCAN_PAGE_BYTES ? rows.len : SCAN_PAGE_BYTES;
    for (struct record_view record; next_record(&rows, &record);)
        add_record(search, source, &record);
    source->before = query->number + 1;
    if (query->number < source->scan_end || query->number >= query->from) source->step = STEP_DONE;
}

/* Whether the user has just left the chat, or the rest of it has expired or is in cold history. */
static bool is_out_of_reach(int err)
{
    return err == ERR_REJECTED || err == ERR_NO_STREAM || err == ERR_RESET || err == ERR_COLD;
}

/* Take one step in each chat of the batch. */
static int read_batch(struct search *search, struct source *const batch[], unsigned count)
{
    struct task *task = search->rpc->task;
    struct store_query *queries = task_alloc(task, count * sizeof(*queries));
    int errs[BATCH_CHATS];
    for (unsigned i = 0; i < count; i++)
        queries[i] = next_query(search, batch[i]);
    db_query_all(task, queries, errs, count);
    if (rpc_session(search->rpc) == NULL) return ERR_CANCELED;
    for (unsigned i = 0; i < count; i++) {
        if (is_out_of_reach(errs[i]))
            batch[i]->step = STEP_DONE;
        else if (errs[i] != 0)
            return errs[i];
        else if (batch[i]->step == STEP_TAG)
            take_tag(batch[i], &queries[i]);
        else if (batch[i]->step == STEP_SCAN)
            take_scanned(search, batch[i], &queries[i]);
        else
            take_picked(search, batch[i], &queries[i]);
    }
    return 0;
}

/* Advance the sources until each is past `last_step`, or cannot add to the page. */
static int read_sources(struct search *search, struct source sources[], size_t count,
                        enum step last_step)
{
    struct task *task = search->rpc->task;
    const struct task_block *mark = task_mark(task);
    while (search->scan_bytes < SCAN_BYTES_MAX) {
        struct source *batch[BATCH_CHATS];
        unsigned batch_count = 0;
        for (size_t i = 0; i < count && batch_count < BATCH_CHATS; i++)
            if (sources[i].step <= last_step && may_add(search, &sources[i]))
                batch[batch_count++] = &sources[i];
        if (batch_count == 0) break;
        int err = read_batch(search, batch, batch_count);
        if (err != 0) return err;
        task_free_since(task, mark);
    }
    return 0;
}

/* ---- writing the response ---- */

/* Read the first `count` items' messages, to find their threads and whether they are readable. */
static int read_messages(struct search *search, unsigned count)
{
    struct task *task = search->rpc->task;
    struct store_query *queries = task_alloc(task, sizeof(*queries) * 2 * count);
    int *errs = task_alloc(task, sizeof(*errs) * 2 * count);
    for (size_t i = 0; i < count; i++) {
        const struct message_ref *ref = &search->items[i].ref;
        struct buf *seq = task_buf(task);
        buf_u64(seq, ref->seq);
        queries[i] = chat_query(search, ref->chat, STORE_PICKED, 1);
        queries[i].picks = buf_bytes(seq);
        queries[count + i] = chat_query(search, ref->chat, STORE_ATTRIBUTES, 1);
        queries[count + i].prefix = search->member.key;
    }
    db_query_all(task, queries, errs, 2 * (size_t)count);
    for (size_t i = 0; i < count; i++) {
        struct item *item = &search->items[i];
        struct slice rows = buf_bytes(&queries[i].rows);
        struct item_view row = find_item(buf_bytes(&queries[count + i].rows), search->member.key);
        struct record_view message;
        struct member_value member;
        int err = errs[i] != 0 ? errs[i] : errs[count + i];
        if (err != 0 && !is_out_of_reach(err)) return err;
        item->readable = err == 0 && next_record(&rows, &message) &&
                         !(message.flags & RECORD_ERASED) &&
                         slice_equal(event_user(&message), search->rpc->user) &&
                         member_decode(row.value, &member) == 0 && message.seq > member.joined;
        if (item->readable && (message.flags & RECORD_LISTED)) item->ref.thread = message.ref;
    }
    return 0;
}

static void write_item(const struct item *item, struct buf *out)
{
    out_object(out);
    out_key_string(out, "c", item->ref.chat);
    out_key_uint(out, "s", item->ref.seq);
    if (item->ref.thread != 0) out_key_uint(out, "th", item->ref.thread);
    out_key_uint(out, "ts", (uint64_t)item->ref.time_ms);
    out_key_string(out, "u", (struct slice){item->user, item->user_len});
    out_key_string(out, "kind", slice_str("reaction"));
    out_object_end(out);
}

int reaction_list_write(struct rpc *rpc, const struct reaction_page *page,
                        const struct recent_chat chats[], size_t count)
{
    struct task *task = rpc->task;
    struct search search = {
        .rpc = rpc,
        .page = page,
        .tag = reaction_tag(task_alloc(task, CHAT_KEY_BYTES), rpc->user),
        .member = {TXN_IF_PRESENT, .key = db_name(task, CHAT_MEMBER, rpc->user)},
        .items = task_alloc(task, (page->limit + 2) * sizeof(struct item))};
    struct source *sources = task_alloc(task, (count + 1) * sizeof(*sources));
    for (size_t i = 0; i < count; i++)
        sources[i] = (struct source){.chat = chats[i].chat,
                                     .latest_ms = chats[i].time_ms,
                                     .seqs = task_buf(task),
                                     .settled = task_buf(task)};
    int err = read_sources(&search, sources, count, STEP_REST);
    if (err == 0) err = read_sources(&search, sources, count, STEP_SCAN);
    bool more = search.count > page->limit;
    unsigned items_count = more ? page->limit : search.count;
    if (err == 0 && items_count > 0) err = read_messages(&search, items_count);
    if (err != 0) return err;

    out_key(rpc->reply, "items");
    out_array(rpc->reply);
    for (unsigned i = 0; i < items_count; i++)
        if (search.items[i].readable) write_item(&search.items[i], rpc->reply);
    out_array_end(rpc->reply);
    if (more)
        out_key_string(rpc->reply, "next",
                       message_cursor_write(task, &search.items[items_count - 1].ref));
    out_key_bool(rpc->reply, "more", more);
    return 0;
}
