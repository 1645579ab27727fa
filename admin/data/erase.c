/* admin/data/erase.c -- see erase.h. */
#include "admin/data/erase.h"

#include "admin/cli/sync.h"
#include "admin/data/batch.h"
#include "admin/data/forget.h"
#include "chatd/db/directory.h"
#include "chatd/db/keys.h"
#include "chatd/db/photo.h"
#include "chatd/db/roster.h"
#include "chatd/db/timers.h"
#include "chatd/db/user_groups.h"
#include "chatd/files/gc.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum { DROPS_MAX = 500, ERASES_MAX = 100 }; /* Limits per transaction. */

static int deactivate(struct task *task, struct slice own)
{
    uint8_t now[8];
    struct db_txn *txn = db_txn(task, own);
    put_u64(now, (uint64_t)env_wall_ms(task->env));
    db_set(txn, slice_str(USER_OFF), (struct slice){now, sizeof(now)});
    db_set(txn, slice_str(USER_ERASED), (struct slice){now, sizeof(now)});
    return sync_commit(txn);
}

/* Whether a message report must be erased. It must if the user filed it, or if it contains one of
 * the user's messages, even as a forwarded copy. */
static bool is_their_report(const struct erasure *erasure, const struct record_view *record)
{
    struct slice report = record->payload, event, origin;
    bool forwarded = scan_member(report, "ev", &event) && scan_member(event, "fwd", &origin) &&
                     erase_field_is_user(erasure, origin, "u");
    return record->kind == REPORT_MADE && (forwarded || erase_field_is_user(erasure, report, "u") ||
                                           erase_field_is_user(erasure, report, "by"));
}

/* Whether an audit entry contains the name or address of the user's single sign-on account.
 * Versions 0.2 and 0.3 recorded these when an account was linked. */
static bool has_their_address(const struct erasure *erasure, const struct record_view *record)
{
    struct slice entry = record->payload, action, address;
    return scan_member(entry, "what", &action) && slice_is(action, "\"oidc.link\"") &&
           scan_member(entry, "how", &address) && erase_field_is_user(erasure, entry, "by");
}

/* Erase the records that `matches` selects, or all records if it is NULL. */
static int erase_records(struct erasure *erasure, struct slice stream,
                         bool (*matches)(const struct erasure *, const struct record_view *))
{
    struct db_scan *scan = scan_records(erasure->link->task, stream);
    struct batch batch = batch_begin(erasure->link->task, stream);
    int err = 0;
    for (struct record_view record; err == 0 && scan_next_record(scan, &record);) {
        if ((record.flags & RECORD_ERASED) || (matches != NULL && !matches(erasure, &record)))
            continue;
        db_erase(batch.txn, record.seq);
        if (batch.txn->txn.erases_count == ERASES_MAX) err = batch_flush(&batch);
    }
    if (err == 0) err = scan->err;
    return err != 0 ? err : batch_flush(&batch);
}

/* Run garbage collection on the user's files as if they had expired. A file is kept if it is
 * attached to another user's message. */
static int erase_files(struct erasure *erasure)
{
    struct task *task = erasure->link->task;
    struct db_scan *scan =
        scan_attributes(task, db_name(task, QUOTA_STREAM, erasure->user), FILE_TAG);
    const struct task_block *mark = task_mark(task);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        struct slice id = slice_from(item.key, strlen(FILE_TAG));
        int64_t later_ms = env_wall_ms(task->env) + 2 * (int64_t)FILE_LIFE_MS, again_ms;
        if (!file_id_valid(id)) continue;
        err = gc_check_file(task, later_ms, id, &again_ms);
        if (err == 0 && again_ms == 0) {
            erasure->files_count++;
            err = purge_attribute_history(task, db_name(task, FILE_STREAM, id));
        }
        output_progress("erasing: %" PRIu64 " file%s so far", PLURAL(erasure->files_count));
        task_free_since(task, mark);
    }
    return err != 0 ? err : scan->err;
}

/* Make the login name available to other users. Leave it assigned if another user has already taken
 * it. */
static int release_login(struct task *task, struct slice login, struct slice user)
{
    struct db_txn *txn = db_txn(task, login);
    db_if_equals(txn, slice_str(LOGIN_USER), user);
    db_drop(txn, slice_str(LOGIN_USER));
    db_drop(txn, slice_str(LOGIN_CLAIMED_AT));
    int err = sync_commit(txn);
    return err == 0 || err == ERR_REJECTED || err == ERR_NO_STREAM
               ? purge_attribute_history(task, login)
               : err;
}

/* Release all of the user's login names. Read the stream's changes rather than its current
 * attributes, so that former login names are found too. */
static int release_logins(struct task *task, struct slice own, struct slice user)
{
    struct buf *after = task_buf(task);
    const struct task_block *mark = task_mark(task);
    /* STORE_CHANGES lists both attributes and cursors. A start position that begins with a zero
     * byte selects the attributes. */
    buf_u8(after, 0);
    buf_str(after, LOGIN_STREAMS);
    for (;; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_CHANGES, own, 1);
        struct item_view item;
        query.after = buf_bytes(after);
        int err = db_query(task, &query);
        struct slice rows = buf_bytes(&query.rows), name;
        if (err != 0 || !next_item(&rows, &item) || !key_strip(item.key, LOGIN_STREAMS, &name))
            return err;
        err = release_login(task, item.key, user);
        if (err != 0) return err;
        after->len = 1;
        buf_append(after, item.key);
    }
}

/* The user's attributes that survive erasure. USER_OFF and USER_ERASED lock the user out.
 * publish_profile rewrites USER_PROFILE_VERSION. */
static const char *const USER_KEPT[] = {USER_OFF, USER_ERASED, USER_PROFILE_VERSION, NULL};
/* Keep the public master keys, so that others can still verify the messages they received. */
static const char *const KEYS_KEPT[] = {KEYS_EARLIER, KEYS_VERSION, NULL};
static const char *const NONE_KEPT[] = {NULL};

static bool is_among(struct slice key, const char *const keys[])
{
    while (*keys != NULL && !slice_is(key, *keys))
        keys++;
    return *keys != NULL;
}

static int drop_attributes(struct task *task, struct slice stream, const char *const kept[])
{
    struct db_scan *scan = scan_attributes(task, stream, "");
    struct batch batch = batch_begin(task, stream);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        if (is_among(item.key, kept) || slice_is(item.key, TXN_TRIMMED)) continue;
        db_drop(batch.txn, task_copy(task, item.key));
        if (batch.txn->txn.sets_count == DROPS_MAX) err = batch_flush(&batch);
    }
    if (err == 0) err = scan->err != 0 ? scan->err : batch_flush(&batch);
    return err != 0 ? err : purge_attribute_history(task, stream);
}

/* Drop the user's timers, and wake the timer job so that it removes the user from its index. */
static int erase_timers(struct task *task, struct slice user)
{
    struct slice stream = db_name(task, TIMERS_STREAM, user);
    struct stream_head head;
    int err = db_head(task, stream, &head);
    if (err != 0 || head.version == 0) return err;
    err = drop_attributes(task, stream, NONE_KEPT);
    return err != 0 ? err : timers_wake(task, user);
}

/* Remove the user from all user groups, and purge old versions that may still name the user. */
static int erase_from_user_groups(struct task *task, struct slice user)
{
    struct stream_head head;
    int err = db_head(task, slice_str(USERGROUPS_STREAM), &head);
    if (err != 0 || head.version == 0) return err;
    err = user_groups_remove(task, user);
    return err != 0 ? err : purge_attribute_history(task, slice_str(USERGROUPS_STREAM));
}

/* Erase the user's encryption keys. roster_fence must run before the attributes are dropped,
 * because it needs the user's list of encrypted chats. */
static int erase_keys(struct erasure *erasure)
{
    struct task *task = erasure->link->task;
    struct slice user = erasure->user, queue = db_name(task, KEY_QUEUE_STREAM, user);
    struct user_keys *keys;
    int err = keys_read(task, user, &keys);
    if (err == 0 && keys->identity.id.len > 0 && (err = keys_edit(task, keys)) == 0) {
        for (struct key_device *device = NULL; keys_next(keys, &device);)
            keys_drop_device(keys, device, false);
        keys_drop_identity(keys);
        err = keys_commit(keys);
    }
    if (err == 0) err = roster_fence(task, user);
    if (err == 0) err = drop_attributes(task, keys->stream, KEYS_KEPT);
    if (err == 0) err = drop_attributes(task, db_name(task, KEY_BACKUP_STREAM, user), NONE_KEPT);
    if (err == 0) err = erase_records(erasure, queue, NULL);
    return err != 0 ? err : drop_attributes(task, queue, NONE_KEPT);
}

static bool is_their_key(const struct erasure *erasure, const struct record_view *record)
{
    struct reader r = reader_of(record->payload);
    return record->kind == KEY_QUEUE_MESSAGES &&
           slice_equal(read_slice(&r, ID_BYTES_MAX), erasure->user);
}

/* Erase the keys that the user sent to this queue. Drop the user's KEY_QUEUE_SENDER attribute last.
 * After an interruption, that attribute tells the next run to search the queue again. */
static int erase_sent_keys(struct erasure *erasure, struct slice queue)
{
    struct task *task = erasure->link->task;
    struct slice sender = db_name(task, KEY_QUEUE_SENDER, erasure->user);
    struct item_view item;
    int err = db_get(task, queue, sender, &item);
    if (err != 0 || item.version == 0) return err;
    err = erase_records(erasure, queue, is_their_key);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, queue);
    db_drop(txn, sender);
    return sync_commit(txn);
}

static int erase_in_stream(void *erasure, struct slice stream, const struct stream_head *head)
{
    (void)head;
    if (slice_starts(stream, KEY_QUEUE_STREAM)) return erase_sent_keys(erasure, stream);
    return chat_parse(stream, NULL, NULL) == CHAT_INVALID ? 0 : erase_chat(erasure, stream);
}

static int erase_in_streams(struct erasure *erasure)
{
    int err = 0;
    for (unsigned part = 0; part < client_partitions(erasure->link->client) && err == 0; part++) {
        struct client_changed walk = {.part = (part_t)part};
        err = db_changed(erasure->link->task, &walk, erase_in_stream, erasure);
    }
    return err;
}

/* Make other users' devices reload the erased profile, and update the people directory. */
static int publish_profile(struct task *task, struct slice own)
{
    struct db_txn *txn = db_txn(task, own);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    int err = sync_commit(txn);
    if (err != 0) return err;
    directory_update(task->client, own, task_wake, task);
    err = task_wait(task);
    return err != 0 ? err : purge_attribute_history(task, slice_str(DIRECTORY_PEOPLE));
}

int erase_all(struct erasure *erasure)
{
    struct task *task = erasure->link->task;
    const struct task_block *mark = task_mark(task);
    struct slice own = db_name(task, USER_STREAM, erasure->user);
    int err = deactivate(task, own);
    if (err == 0) err = erase_timers(task, erasure->user);
    if (err == 0) err = erase_keys(erasure);
    if (err == 0) err = erase_in_streams(erasure);
    if (err == 0) err = erase_records(erasure, slice_str(REPORTS_STREAM), is_their_report);
    if (err == 0) err = erase_records(erasure, slice_str(AUDIT_STREAM), has_their_address);
    if (err == 0) err = erase_from_user_groups(task, erasure->user);
    if (err == 0) err = erase_files(erasure);
    if (err == 0)
        err = drop_attributes(task, db_name(task, FOLLOWED_STREAM, erasure->user), NONE_KEPT);
    if (err == 0)
        err = drop_attributes(task, db_name(task, SAVED_STREAM, erasure->user), NONE_KEPT);
    /* Erase the records in the user's own stream, because they show whom the user blocked. */
    if (err == 0) err = erase_records(erasure, own, NULL);
    if (err == 0) err = release_logins(task, own, erasure->user);
    if (err == 0) err = drop_attributes(task, own, USER_KEPT);
    if (err == 0) err = drop_attributes(task, photo_stream(task, own), NONE_KEPT);
    if (err == 0) err = publish_profile(task, own);
    task_free_since(task, mark);
    return err;
}
