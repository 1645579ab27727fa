/* admin/backup/revocations_note.c -- record new revocations; see revocations.h.
 *
 * Each partition reports the streams that changed since the previous scan. For a user's stream, the
 * scan rereads the attributes. For a chat, it reads the events, starting at the previous scan's
 * timestamp. Timestamps never decrease, so no event is missed. Reading an event twice is harmless.
 *
 * The scan never reads events in cold history, because a backup must not depend on the S3 bucket or
 * download from it. Instead, the scan uses the chat's attributes and the metadata of its cold
 * pieces. Both are on the nodes' disks. */

#include "admin/backup/revocations_edits.h"
#include "admin/cli/sync.h"
#include "admin/cluster/map.h"
#include "admin/cold/pieces.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/keys.h"
#include "chatd/db/life_cycle/undelete.h"
#include "chatd/db/roster.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "raft/client/restored.h"
#include "raft/part/keep.h"

struct recorder {
    struct cli_link *link;
    struct revocations *revocations;
    struct edit_recorder edits;

    uint64_t streams_count;
    int64_t since_ms;     /* The timestamp at which the previous scan of this partition ended. */
    struct slice stream;  /* The current stream. */
    index_t index;        /* The Raft index of the stream's last change. */
    seq_t cold;           /* The seq of the last cold history record that has been accounted for. */
    seq_t cold_first;     /* The seq of the first one. */
    bool cold_changes;    /* The stream's cold history has edits, reactions or pins. */
    bool limits_recorded; /* The stream's group_limits are already recorded. */
    bool admins_recorded; /* The stream's owner and admins are already recorded. */
};

static struct revocation *entry_touch(struct recorder *recorder, enum revocation_kind kind,
                                      struct slice user)
{
    struct revocation *one =
        revocations_find(recorder->revocations, kind, recorder->stream, user, true);
    one->index = recorder->index;
    return one;
}

/* ---- access ---- */

static int gather_prefix(struct task *task, struct slice stream, const char *prefix,
                         struct buf *out)
{
    struct db_scan *scan = scan_attributes(task, stream, prefix);
    const struct stream_kind *kind = stream_kind_of(stream);
    for (struct item_view item; db_next_item(scan, &item);) {
        enum access_rule rule = life_cycle_access(life_cycle_of(kind, item.key));
        if (rule == ACCESS_NO_RULE) continue;
        buf_slice(out, item.key);
        if (rule == ACCESS_ORIGIN) {
            struct buf *origin = task_buf(task);
            struct reader r = reader_of(item.value);
            buf_u64(origin, hash64(item.value));
            if (slice_is(item.key, KEYS_IDENTITY))
                buf_append(origin, read_slice(&r, KEY_ID_BYTES_MAX));
            item.value = buf_bytes(origin);
        }
        buf_slice(out, rule == ACCESS_GRANT ? slice_str("") : item.value);
    }
    return scan->err;
}

int access_gather(struct cli_link *link, struct slice stream, struct buf *out)
{
    if (!slice_starts(stream, KEYS_STREAM)) return gather_prefix(link->task, stream, "", out);
    /* Skip the keys without a rule, which change whenever a one-time key is claimed. */
    int err = 0;
    for (const struct life_cycle *row = stream_kind_of(stream)->rows; row->keys != NULL; row++)
        for (const char *const *key = row->keys; *key != NULL && err == 0; key++)
            if (life_cycle_access(row) != ACCESS_NO_RULE)
                err = gather_prefix(link->task, stream, *key, out);
    return err;
}

static int record_access(struct recorder *recorder)
{
    struct revocation *one = entry_touch(recorder, REVOKED_ACCESS, slice_str(""));
    one->bytes.len = 0;
    if (slice_starts(recorder->stream, USER_STREAM)) {
        buf_slice(&one->bytes, slice_str(ACCESS_HAS_LOGINS));
        buf_slice(&one->bytes, slice_str(""));
    }
    return access_gather(recorder->link, recorder->stream, &one->bytes);
}

static int record_forks(struct recorder *recorder)
{
    struct revocation *one = entry_touch(recorder, REVOKED_FORKS, slice_str(""));
    struct db_scan *scan = scan_attributes(recorder->link->task, recorder->stream, "");
    one->bytes.len = 0;
    for (struct item_view item; db_next_item(scan, &item);) {
        buf_slice(&one->bytes, item.key);
        buf_slice(&one->bytes, item.value);
    }
    return scan->err;
}

static int record_certificates(struct recorder *recorder)
{
    struct buf *list = task_buf(recorder->link->task);
    int err = map_read_revoked(recorder->link->task, list);
    if (err == 0 && list->len > 0 && recorder->revocations->has_edits)
        buf_keep(&entry_touch(recorder, REVOKED_CERTIFICATES, slice_str(""))->bytes,
                 buf_bytes(list));
    return err;
}

static int record_list(struct recorder *recorder)
{
    struct revocation *one = entry_touch(recorder, REVOKED_LIST, slice_str(""));
    one->bytes.len = 0;
    return list_gather(recorder->link->task, recorder->stream, &one->bytes);
}

static int record_limits(struct recorder *recorder)
{
    struct group_state state;
    if (recorder->limits_recorded) return 0;
    recorder->limits_recorded = true;
    int err = hidden_state_read(recorder->link->task, recorder->stream, &state);
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
    struct revocation *one = entry_touch(recorder, REVOKED_GROUP, slice_str(""));
    one->first = group_limits(state.rules, state.archived);
    one->last = (uint64_t)state.hidden_until_ms;
    return 0;
}

static int record_encryption(struct recorder *recorder)
{
    struct roster roster;
    struct slice nobody = slice_str("");
    if (!recorder->revocations->has_edits ||
        revocations_find(recorder->revocations, REVOKED_ENCRYPTION, recorder->stream, nobody,
                         false))
        return 0;
    int err = roster_read(recorder->link->task, recorder->stream, &roster);
    if (err == 0 && roster.since != 0) (void)entry_touch(recorder, REVOKED_ENCRYPTION, nobody);
    return err;
}

/* ---- retention ---- */

int policy_gather(struct cli_link *link, struct slice stream, struct buf *out)
{
    struct db_scan *scan = scan_attributes(link->task, stream, KEEP_PREFIX);
    for (struct item_view item; db_next_item(scan, &item);) {
        const struct life_cycle *row = life_cycle_of(stream_kind_of(stream), item.key);
        if (row == NULL || row->restore.action != RESTORE_POLICY) continue;
        buf_slice(out, item.key);
        buf_slice(out, item.value);
    }
    return scan->err;
}

/* Record the stream's retention policy. Most chats never had one, and get no entry. */
static int record_policy(struct recorder *recorder)
{
    struct slice stream = recorder->stream, nobody = slice_str("");
    bool rules = slice_starts(stream, RULE_STREAMS);
    const struct stream_kind *kind = stream_kind_of(stream);
    if (kind == NULL || !kind->restores_policy) return 0;
    struct buf *policy = task_buf(recorder->link->task);
    int err = policy_gather(recorder->link, stream, policy);
    if (rules || policy->len > 0 ||
        revocations_find(recorder->revocations, REVOKED_POLICY, stream, nobody, false) != NULL)
        buf_keep(&entry_touch(recorder, REVOKED_POLICY, nobody)->bytes, buf_bytes(policy));
    return err;
}

/* ---- members ---- */

/* Whether to record that `user` joined the group. A join matters if the user was a member before. A
 * bot's join always matters: when a bot's owner changes, the bot rejoins without leaving first
 * (chatd/bots/membership.h). */
static bool join_matters(struct recorder *recorder, struct slice user)
{
    if (id_is_bot(user)) return true;
    return revocations_find(recorder->revocations, REVOKED_MEMBER, recorder->stream, user, false) !=
           NULL;
}

/* Record a user's current role and ban status, which are read from the group's attributes. `by` is
 * the user who made the change. Hiding a group does not count as removing its members. */
static int record_member(struct recorder *recorder, struct slice user, struct slice by)
{
    struct task *task = recorder->link->task;
    struct item_view ban;
    struct member_value member;
    int err = hidden_member_read(task, recorder->stream, user, &member);
    if (err == 0) err = db_get(task, recorder->stream, KEY(CHAT_BAN, user), &ban);
    if (err != 0) return err;
    struct revocation *one = entry_touch(recorder, REVOKED_MEMBER, user);
    one->role = member.role;
    one->first = member.joined;
    one->banned = ban.version != 0;
    buf_keep(&one->bytes, by);
    return 0;
}

static int record_members(struct recorder *recorder, const struct record_view *record)
{
    struct slice body = event_body(record);
    json_t *tree = json_loadb(body.data, body.len, 0, NULL), *name;
    size_t at;
    int err = 0;
    json_array_foreach(json_object_get(tree, "users"), at, name)
    {
        struct slice user = json_slice(name);
        if (err != 0 || !id_valid(user)) continue;
        if (record->kind != EVENT_JOIN || join_matters(recorder, user))
            err = record_member(recorder, user, event_user(record));
    }
    json_decref(tree);
    return err;
}

static int record_direct_bots(struct recorder *recorder)
{
    struct slice users[2];
    int err = 0;
    if (chat_parse(recorder->stream, &users[0], &users[1]) != CHAT_DIRECT) return 0;
    for (size_t i = 0; i < ARRAY_COUNT(users) && err == 0; i++)
        if (join_matters(recorder, users[i])) err = record_member(recorder, users[i], users[i]);
    return err;
}

/* Record the owner and all admins after an ownership transfer. The event does not name the former
 * owner, who is now an admin unless a later event changed that. */
static int record_admins(struct recorder *recorder, struct slice by)
{
    if (recorder->admins_recorded) return 0;
    recorder->admins_recorded = true;
    struct db_scan *scan = scan_attributes(recorder->link->task, recorder->stream, CHAT_MEMBER);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        struct member_value member;
        struct slice user;
        if (key_strip(item.key, CHAT_MEMBER, &user) && id_valid(user) &&
            member_decode(item.value, &member) == 0 && member.role >= ROLE_ADMIN)
            err = record_member(recorder, user, by);
    }
    return err != 0 ? err : scan->err;
}

/* ---- cold history ---- */

static int common_role(struct recorder *recorder, enum role *out)
{
    uint64_t counts[ROLES] = {0};
    struct member_value member;
    struct db_scan *scan = scan_attributes(recorder->link->task, recorder->stream, CHAT_MEMBER);
    for (struct item_view item; db_next_item(scan, &item);)
        if (member_decode(item.value, &member) == 0) counts[member.role]++;
    *out = counts[ROLE_READER] > counts[ROLE_MEMBER] ? ROLE_READER : ROLE_MEMBER;
    return scan->err;
}

/* Record the user of every current or deleted attribute with this prefix. Skip members with the
 * role `common`. Attributes do not say who changed them, so name the affected user as the author of
 * each change. */
static int record_exceptions(struct recorder *recorder, const char *prefix, enum role common)
{
    struct task *task = recorder->link->task;
    struct buf *after = task_buf(task);
    const struct task_block *mark = task_mark(task);
    int err = 0;
    /* STORE_CHANGES lists both attributes and cursors. A start position that begins with a zero
     * byte selects the attributes. */
    buf_u8(after, 0);
    buf_str(after, prefix);
    for (bool more = true; more && err == 0; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_CHANGES, recorder->stream, SCAN_PAGE_ROWS);
        query.after = buf_bytes(after);
        err = db_query(task, &query);
        more = query.more;
        struct slice rows = buf_bytes(&query.rows), user;
        for (struct item_view item; err == 0 && next_item(&rows, &item);) {
            struct member_value member;
            if (item.cursor || !key_strip(item.key, prefix, &user)) {
                more = false;
                break;
            }
            after->len = 1;
            buf_append(after, item.key);
            bool usual = member_decode(item.value, &member) == 0 && member.role == common;
            if (id_valid(user) && (!usual || join_matters(recorder, user)))
                err = record_member(recorder, user, user);
        }
    }
    return err;
}

/* Record a group's membership from its attributes, for when its events cannot be read. Any member
 * may have been demoted, so every role must be recorded. To save space, the members with the most
 * common role share one entry. */
static int record_membership(struct recorder *recorder)
{
    enum role common;
    int err = common_role(recorder, &common);
    if (err == 0) err = record_exceptions(recorder, CHAT_MEMBER, common);
    if (err == 0) err = record_exceptions(recorder, CHAT_BAN, common);
    if (err == 0) entry_touch(recorder, REVOKED_MEMBER, slice_str(""))->role = common;
    return err != 0 ? err : record_limits(recorder);
}

/* Clear the entry's list of deleted messages, except for the seqs below `first`. The caller
 * rebuilds the list from cold history, but messages below `first` have expired and are no longer
 * there. If the list lost them, `parley chat restore` could bring them back. */
static void keep_expired_deletions(struct revocation *one, seq_t first)
{
    struct buf kept = {0};
    for (struct reader r = reader_of(buf_bytes(&one->bytes)); reader_left(&r) > 0;) {
        seq_t seq = read_varint(&r);
        if (seq < first) buf_varint(&kept, seq);
    }
    buf_free(&one->bytes);
    one->bytes = kept;
}

/* Record the erased messages in one piece of cold history. The first piece starts a rebuild of the
 * chat's list of deleted messages. Deletion events in cold history need not be read. The deleted
 * message is older than the event, so it is in cold history too, and its piece marks it as
 * erased. */
static int record_piece(void *arg, const struct piece_view *view)
{
    struct recorder *recorder = arg;
    struct revocation *one = entry_touch(recorder, REVOKED_MESSAGES, slice_str(""));
    if (recorder->cold == 0) {
        recorder->cold_first = view->first;
        keep_expired_deletions(one, view->first);
    }
    one->last = recorder->cold = view->last;
    recorder->cold_changes |= view->piece.dependent != 0;
    for (seq_t seq = view->first; seq <= view->last; seq++) {
        if (!(view->piece.erased & cold_bit(seq))) continue;
        buf_varint(&one->bytes, seq);
        edit_text_remove(recorder->revocations, recorder->stream, seq);
    }
    return 0;
}

/* Record the revocations in the stream's cold history, and make `query` continue after the last
 * cold record. */
static int record_cold_history(struct recorder *recorder, struct store_query *query)
{
    bool group = chat_parse(recorder->stream, NULL, NULL) == CHAT_GROUP;
    recorder->cold = 0;
    recorder->cold_changes = false;
    int err = pieces_of_stream(recorder->link->task, recorder->stream, record_piece, recorder);
    if (err == 0 && group) err = record_membership(recorder);
    if (err == 0) err = record_encryption(recorder);
    if (err == 0 && recorder->cold_changes)
        err = edits_record_cold(&recorder->edits, recorder->cold_first, recorder->cold);
    query->from = recorder->cold + 1;
    return err;
}

/* ---- the events of a chat ---- */

static void record_deletion(struct recorder *recorder, const struct record_view *record)
{
    struct revocation *one = entry_touch(recorder, REVOKED_MESSAGES, slice_str(""));
    if (record->seq <= one->last) return;
    one->last = record->seq;
    buf_varint(&one->bytes, record->ref);
    edit_text_remove(recorder->revocations, recorder->stream, record->ref);
}

static int record_event(struct recorder *recorder, const struct record_view *record)
{
    uint16_t kind = record->kind;
    if (slice_is(recorder->stream, REPORTS_STREAM) ? kind == REPORT_CLOSED : kind == EVENT_DEL)
        record_deletion(recorder, record);
    if (kind == EVENT_ENCRYPT) return record_encryption(recorder);
    if (kind == EVENT_SETTINGS || kind == EVENT_ARCHIVE || kind == EVENT_UNARCHIVE ||
        kind == EVENT_GROUP_DELETED || kind == EVENT_UNDELETE)
        return record_limits(recorder);
    bool names = kind == EVENT_JOIN || kind == EVENT_LEAVE || kind == EVENT_KICK ||
                 kind == EVENT_ROLE || kind == EVENT_BAN || kind == EVENT_UNBAN ||
                 kind == EVENT_OWNER;
    if (!names || chat_parse(recorder->stream, NULL, NULL) != CHAT_GROUP) return 0;
    return kind == EVENT_OWNER ? record_admins(recorder, event_user(record))
                               : record_members(recorder, record);
}

/* Read one page, and set query->from to the start of the next, or to 0 at the end. */
static int record_page(struct recorder *recorder, struct store_query *query)
{
    const struct task_block *mark = task_mark(recorder->link->task);
    int err = db_query(recorder->link->task, query);
    struct slice rows = buf_bytes(&query->rows);
    seq_t seq = 0;
    if (err == 0) err = edits_record(&recorder->edits, rows);
    for (struct record_view record; err == 0 && next_record(&rows, &record); seq = record.seq)
        err = record_event(recorder, &record);
    task_free_since(recorder->link->task, mark);
    query->from = !query->more ? 0 : query->prefix.len > 0 ? query->number : seq + 1;
    if (err == ERR_COLD) return record_cold_history(recorder, query);
    if (err != ERR_RESET) return err;
    /* The stream was trimmed in the meantime, so continue at its new first record. */
    query->from = query->head.first;
    return 0;
}

/* Record the revocations among the chat's events since the previous scan. The first query finds the
 * starting record by its timestamp. In later queries, the nodes filter out messages and
 * reactions. */
static int record_events(struct recorder *recorder, seq_t last)
{
    uint8_t skipped_kinds[4];
    put_u16(skipped_kinds, EVENT_MSG);
    put_u16(skipped_kinds + 2, EVENT_REACT);
    struct store_query query = query_page(STORE_RECORDS_AT, recorder->stream, 1);
    query.from = (uint64_t)recorder->since_ms;
    query.hot_only = query.with_hidden = true;
    int err = record_page(recorder, &query);
    query.kind = STORE_RECORDS;
    query.limit_count = SCAN_PAGE_ROWS;
    query.to = last;
    if (!slice_is(recorder->stream, REPORTS_STREAM))
        query.prefix = (struct slice){skipped_kinds, sizeof(skipped_kinds)};
    while (err == 0 && query.from != 0 && query.from <= last)
        err = record_page(recorder, &query);
    return err;
}

/* Record whether the group is purged. This reads attributes, because a purge trims all events. */
static int record_group_deletion(struct recorder *recorder, bool *deleted)
{
    struct task *task = recorder->link->task;
    struct item_view item;
    struct group_state state = {0};
    int err = db_get(task, recorder->stream, slice_str(CHAT_DELETED), &item);
    if (err == 0 && item.version != 0) err = group_state_read(task, recorder->stream, &state);
    *deleted = state.deleted && state.hidden_until_ms == 0;
    if (!*deleted) return err;
    struct revocation *one = entry_touch(recorder, REVOKED_MEMBER, slice_str(""));
    one->role = ROLE_NONE;
    one->banned = true;
    return 0;
}

/* Retention can delete a ban or removal event before any scan reads it. If that may have happened,
 * record the whole membership. The first scan for a new backup folder must always assume so. */
static int record_expired_events(struct recorder *recorder)
{
    struct record_view record;
    struct store_query query = query_page(STORE_RECORDS_AT, recorder->stream, 1);
    if (chat_parse(recorder->stream, NULL, NULL) != CHAT_GROUP) return 0;
    query.from = (uint64_t)recorder->since_ms;
    query.hot_only = true;
    int err = db_query(recorder->link->task, &query);
    /* ERR_COLD is not an error here, because record_cold_history will then record the membership.
     */
    if (err != 0) return err == ERR_COLD ? 0 : err;
    struct slice rows = buf_bytes(&query.rows);
    bool complete = next_record(&rows, &record) && record.seq > query.head.first;
    return complete ? 0 : record_membership(recorder);
}

/* A trim alone is not recorded, because the restore may lose the summary that replaced the records.
 */
static int record_stream_deletion(struct recorder *recorder)
{
    struct item_view item;
    int err = db_get(recorder->link->task, recorder->stream, slice_str(APP_DELETED), &item);
    if (err != 0 || item.value.len < TXN_STAMP_BYTES) return err;
    const struct revocation *known = revocations_find(recorder->revocations, REVOKED_LIST,
                                                      recorder->stream, slice_str(""), false);
    seq_t last = get_u64(item.value.data);
    if (known == NULL || known->last != last)
        entry_touch(recorder, REVOKED_LIST, slice_str(""))->last = last;
    return 0;
}

static int record_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    struct recorder *recorder = arg;
    struct slice user;
    recorder->stream = recorder->edits.chat = stream;
    recorder->index = recorder->edits.index = head->index;
    recorder->admins_recorded = recorder->limits_recorded = false;
    output_progress("revocations: %" PRIu64 " stream%s read", PLURAL(recorder->streams_count));
    recorder->streams_count++;
    if (access_stream_is(stream, &user)) return record_access(recorder);
    if (list_stream_is(stream)) return record_list(recorder);
    if (slice_is(stream, RESTORE_STREAM)) return record_forks(recorder);
    int err = record_policy(recorder);
    if (err == 0 && slice_is(stream, CLUSTER_STREAM)) return record_certificates(recorder);
    if (err == 0 && head->first > 1 && slice_starts(stream, APP_STREAM))
        return record_stream_deletion(recorder);
    bool reports = slice_is(stream, REPORTS_STREAM);
    if (err != 0 || (!reports && chat_parse(stream, NULL, NULL) == CHAT_INVALID)) return err;
    /* A restore must not delete the messages that a shortened policy has only hidden. */
    struct store_query stored = {STORE_HEAD, stream, .with_hidden = true};
    if (head->first > 1) err = db_query(recorder->link->task, &stored);
    if (err != 0) return err;
    if (stored.head.first > 1)
        entry_touch(recorder, REVOKED_MESSAGES, slice_str(""))->first = stored.head.first;
    /* Skip a chat that has no new events, or nothing but messages. `ordinal` counts only messages,
     * so it equals `last` if there are no other events. */
    if (head->last == head->ordinal || head->time_ms < recorder->since_ms) return 0;
    bool deleted = false;
    err = head->first > 1 ? record_group_deletion(recorder, &deleted) : 0;
    if (err == 0 && !deleted && head->first > 1) err = record_expired_events(recorder);
    if (err == 0 && !deleted && head->first > 1) err = record_encryption(recorder);
    if (err == 0) err = record_direct_bots(recorder);
    return err != 0 || deleted ? err : record_events(recorder, head->last);
}

int revocations_note(struct cli_link *link, struct revocations *revocations)
{
    struct recorder recorder = {.link = link,
                                .revocations = revocations,
                                .edits = {.task = link->task, .revocations = revocations}};
    revocations->has_policies = true;
    revocations->cluster = client_cluster(link->client);
    revocations->parts_count = client_partitions(link->client);
    for (unsigned i = 0; i < revocations->parts_count; i++) {
        struct revocations_mark *mark = &revocations->marks[i];
        struct client_changed walk = {.part = (part_t)i, .since = mark->index};
        recorder.since_ms = mark->time_ms;
        int err = db_changed(link->task, &walk, record_stream, &recorder);
        if (err != 0) return err;
        if (walk.index < mark->index) return ERR_RESET;
        *mark = (struct revocations_mark){walk.index, walk.time_ms};
    }
    edit_texts_trim(revocations);
    return 0;
}
