/* admin/backup/revocations_note.c -- what was revoked since the last look; see revocations.h.
 *
 * Each partition tells which streams changed after its mark. Of a user's stream the attributes are
 * read anew. Of a chat the events since the mark's time are: entries have times that never go back,
 * so those of later entries are among them; one that comes twice changes nothing. */
#include <inttypes.h>
#include <jansson.h>

#include "admin/backup/revocations.h"
#include "admin/cli/progress.h"
#include "admin/cli/sync.h"
#include "log/base/level.h"

enum { PAGE_ROWS = 1000, PAGE_BYTES = 512 * 1024 };

struct noting {
    struct cli_link *link;
    struct revocations *revocations;
    struct progress progress;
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

struct gathering {
    struct slice stream;
    struct buf *out;
};

static int attribute_gather(void *arg, const struct item_view *item)
{
    const struct gathering *gathering = arg;
    enum access_rule rule = access_rule_of(gathering->stream, item->key);
    if (rule == ACCESS_NO_RULE) return 0;
    buf_slice(gathering->out, item->key);
    buf_slice(gathering->out, rule == ACCESS_GRANT ? slice_str("") : item->value);
    return 0;
}

int access_gather(struct cli_link *link, struct slice stream, struct buf *out)
{
    return sync_attributes(link, stream, "", attribute_gather, &(struct gathering){stream, out});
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
    char key[CHAT_KEY_BYTES];
    struct buf value = {0};
    struct member_value member = {.role = ROLE_NONE};
    if (record->kind == EVENT_JOIN &&
        revocations_find(noting->revocations, REVOKED_MEMBER, noting->stream, user, false) == NULL)
        return 0;
    int err = sync_attribute(noting->link, noting->stream, KEY_IN(key, CHAT_MEMBER, user), &value);
    if (err == 0) err = member_decode(buf_bytes(&value), &member);
    buf_free(&value);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    err = sync_attribute(noting->link, noting->stream, KEY_IN(key, CHAT_BAN, user), NULL);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    struct revocation *one = entry_touch(noting, REVOKED_MEMBER, user);
    one->role = member.role;
    one->banned = err == 0;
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
        struct slice user = {json_string_value(name), json_string_length(name)};
        if (err == 0 && json_is_string(name) && id_valid(user))
            err = member_note(noting, user, record);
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
    struct client_query answer;
    struct record_view record = {.seq = 0};
    int err = cli_ask(noting->link, query, &answer);
    struct reader r = reader_of(buf_bytes(&answer.query.rows));
    if (err == ERR_RESET) { /* Trimmed meanwhile. */
        query->from = answer.query.head.first;
        buf_free(&answer.query.rows);
        return 0;
    }
    while (err == 0 && reader_left(&r) > 0) {
        record_decode(&r, &record);
        err = r.failed ? ERR_CORRUPT : event_note(noting, &record);
    }
    query->from = query->prefix.len > 0 ? answer.query.number : record.seq + 1;
    if (!answer.query.more) query->from = 0;
    buf_free(&answer.query.rows);
    return err;
}

/* The first record is found by its time. Of those behind it the nodes leave out what people said,
 * where they know how. */
static int events_note(struct noting *noting, seq_t last)
{
    uint8_t said[6];
    put_u16(said, EVENT_MSG);
    put_u16(said + 2, EVENT_EDIT);
    put_u16(said + 4, EVENT_REACT);
    struct store_query query = {.kind = STORE_RECORDS_AT,
                                .stream = noting->stream,
                                .from = (uint64_t)noting->since_ms,
                                .limit_count = 1,
                                .limit_bytes = PAGE_BYTES};
    int err = page_note(noting, &query);
    query.kind = STORE_RECORDS;
    query.limit_count = PAGE_ROWS;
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
    progress_tell(&noting->progress, "revocations: %" PRIu64 " streams read",
                  noting->streams_count++);
    if (access_stream_is(stream, &user)) return access_note(noting);
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID) return 0;
    if (head->first > 1) entry_touch(noting, REVOKED_MESSAGES, slice_str(""))->first = head->first;
    /* Messages are counted, and these events are not. */
    if (head->last == head->ordinal || head->time_ms < noting->since_ms) return 0;
    return events_note(noting, head->last);
}

int revocations_note(struct cli_link *link, struct revocations *revocations, bool quiet)
{
    struct noting noting = {.link = link, .revocations = revocations, .progress.quiet = quiet};
    revocations->cluster = client_cluster(link->client);
    revocations->parts_count = client_partitions(link->client);
    for (unsigned i = 0; i < revocations->parts_count; i++) {
        struct revocations_mark *mark = &revocations->marks[i];
        struct client_changed walk = {.part = (part_t)i, .since = mark->index};
        noting.since_ms = mark->time_ms;
        int err = sync_changed(link, &walk, stream_note, &noting);
        if (err != 0) return err;
        if (walk.index < mark->index) return ERR_RESET;
        *mark = (struct revocations_mark){walk.index, walk.time_ms};
    }
    return 0;
}
