/* admin/backup/revocations_note.c -- what was revoked since the last look; see revocations.h.
 *
 * Each partition tells which streams changed after its mark. Of a user's stream the attributes are
 * read anew. Of a chat the events since the mark's time are: entries have times that never go back,
 * so those of later entries are among them; one that comes twice changes nothing. */

#include "admin/backup/revocations.h"
#include "admin/cli/sync.h"
#include "admin/data/batch.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

struct noting {
    struct cli_link *link;
    struct revocations *revocations;

    uint64_t streams_count;
    int64_t since_ms;    /* Of the partition's mark. */
    struct slice stream; /* The one at hand, */
    index_t index;       /* and its last change. */
};

static struct revocation *entry_touch(struct noting *noting, enum revocation_kind kind,
                                      struct slice user)
{
    struct revocation *one =
        revocations_find(noting->revocations, kind, noting->stream, user, true);
    one->index = noting->index;
    return one;
}

/* ---- who may come in ---- */

static int gather_prefix(struct task *task, struct slice stream, const char *prefix,
                         struct buf *out)
{
    struct db_scan *scan = scan_attributes(task, stream, prefix);
    for (struct item_view item; db_next_item(scan, &item);) {
        enum access_rule rule = access_rule_of(stream, item.key);
        if (rule == ACCESS_NO_RULE) continue;
        buf_slice(out, item.key);
        buf_slice(out, rule == ACCESS_GRANT ? slice_str("") : item.value);
    }
    return scan->err;
}

int access_gather(struct cli_link *link, struct slice stream, struct buf *out)
{
    /* A user's keys change with every claim, and most of them have no rule. */
    static const char *const KEYS[] = {KEYS_EARLIER, KEYS_REMOVED, KEYS_SECRET};
    if (!slice_starts(stream, KEYS_STREAM)) return gather_prefix(link->task, stream, "", out);
    int err = 0;
    for (size_t i = 0; i < ARRAY_COUNT(KEYS) && err == 0; i++)
        err = gather_prefix(link->task, stream, KEYS[i], out);
    return err;
}

static int access_note(struct noting *noting)
{
    struct revocation *one = entry_touch(noting, REVOKED_ACCESS, slice_str(""));
    one->bytes.len = 0;
    return access_gather(noting->link, noting->stream, &one->bytes);
}

/* ---- members ---- */

/* The group's attributes say how it ended, whatever events follow this one. */
static int member_note(struct noting *noting, struct slice user, const struct record_view *record)
{
    struct task *task = noting->link->task;
    struct item_view item, ban;
    struct member_value member = {.role = ROLE_NONE};
    if (record->kind == EVENT_JOIN &&
        revocations_find(noting->revocations, REVOKED_MEMBER, noting->stream, user, false) == NULL)
        return 0;
    int err = db_get(task, noting->stream, KEY(CHAT_MEMBER, user), &item);
    if (err == 0 && item.version != 0) err = member_decode(item.value, &member);
    if (err == 0) err = db_get(task, noting->stream, KEY(CHAT_BAN, user), &ban);
    if (err != 0) return err;
    struct revocation *one = entry_touch(noting, REVOKED_MEMBER, user);
    one->role = member.role;
    one->banned = ban.version != 0;
    buf_keep(&one->bytes, event_user(record));
    return 0;
}

static int members_note(struct noting *noting, const struct record_view *record)
{
    struct slice body = event_body(record);
    json_t *tree = json_loadb(body.data, body.len, 0, NULL), *name;
    size_t at;
    int err = 0;
    json_array_foreach(json_object_get(tree, "users"), at, name)
    {
        if (err == 0 && id_valid(json_slice(name)))
            err = member_note(noting, json_slice(name), record);
    }
    json_decref(tree);
    return err;
}

/* ---- the events of a chat ---- */

static void deletion_note(struct noting *noting, const struct record_view *record)
{
    struct revocation *one = entry_touch(noting, REVOKED_MESSAGES, slice_str(""));
    if (record->seq <= one->last) return;
    one->last = record->seq;
    buf_varint(&one->bytes, record->ref);
}

static int event_note(struct noting *noting, const struct record_view *record)
{
    uint16_t kind = record->kind;
    if (kind == EVENT_DEL) deletion_note(noting, record);
    bool names = kind == EVENT_JOIN || kind == EVENT_LEAVE || kind == EVENT_KICK ||
                 kind == EVENT_ROLE || kind == EVENT_BAN || kind == EVENT_UNBAN;
    if (!names || chat_parse(noting->stream, NULL, NULL) != CHAT_GROUP) return 0;
    return members_note(noting, record);
}

/* One page. query->from becomes where the next one begins; 0: there is none. */
static int page_note(struct noting *noting, struct store_query *query)
{
    const struct task_block *mark = task_mark(noting->link->task);
    int err = db_query(noting->link->task, query);
    struct slice rows = buf_bytes(&query->rows);
    seq_t seq = 0;
    for (struct record_view record; err == 0 && next_record(&rows, &record); seq = record.seq)
        err = event_note(noting, &record);
    task_free_since(noting->link->task, mark);
    query->from = !query->more ? 0 : query->prefix.len > 0 ? query->number : seq + 1;
    if (err != ERR_RESET) return err;
    query->from = query->head.first; /* It was trimmed meanwhile. */
    return 0;
}

/* The first record is found by its time. Of those behind it the nodes leave out what people said,
 * where they know how. */
static int events_note(struct noting *noting, seq_t last)
{
    uint8_t said[6];
    put_u16(said, EVENT_MSG);
    put_u16(said + 2, EVENT_EDIT);
    put_u16(said + 4, EVENT_REACT);
    struct store_query query = query_page(STORE_RECORDS_AT, noting->stream, 1);
    query.from = (uint64_t)noting->since_ms;
    int err = page_note(noting, &query);
    query.kind = STORE_RECORDS;
    query.limit_count = SCAN_PAGE_ROWS;
    query.to = last;
    if (client_level(noting->link->client) >= LEVEL_LISTS)
        query.prefix = (struct slice){said, sizeof(said)};
    while (err == 0 && query.from != 0 && query.from <= last)
        err = page_note(noting, &query);
    return err;
}

static int stream_note(void *arg, struct slice stream, const struct stream_head *head)
{
    struct noting *noting = arg;
    struct slice user;
    noting->stream = stream;
    noting->index = head->index;
    output_progress("revocations: %" PRIu64 " stream%s read", PLURAL(noting->streams_count));
    noting->streams_count++;
    if (access_stream_is(stream, &user)) return access_note(noting);
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID) return 0;
    if (head->first > 1) entry_touch(noting, REVOKED_MESSAGES, slice_str(""))->first = head->first;
    /* Messages are counted, and these events are not. */
    if (head->last == head->ordinal || head->time_ms < noting->since_ms) return 0;
    return events_note(noting, head->last);
}

int revocations_note(struct cli_link *link, struct revocations *revocations)
{
    struct noting noting = {.link = link, .revocations = revocations};
    revocations->cluster = client_cluster(link->client);
    revocations->parts_count = client_partitions(link->client);
    for (unsigned i = 0; i < revocations->parts_count; i++) {
        struct revocations_mark *mark = &revocations->marks[i];
        struct client_changed walk = {.part = (part_t)i, .since = mark->index};
        noting.since_ms = mark->time_ms;
        int err = sync_changed(link->task, &walk, stream_note, &noting);
        if (err != 0) return err;
        if (walk.index < mark->index) return ERR_RESET;
        *mark = (struct revocations_mark){walk.index, walk.time_ms};
    }
    return 0;
}
