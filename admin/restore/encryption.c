/* admin/restore/encryption.c -- see encryption.h. */
#include "admin/restore/encryption.h"

#include "admin/cli/sync.h"
#include "chatd/admin/identity.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/keys.h"
#include "chatd/db/roster.h"
#include "log/base/level.h"

enum { DROPS_MAX = 1000 }; /* Attributes dropped per transaction. */

static int drop_prefix(struct task *task, struct slice stream, const char *prefix)
{
    struct db_scan *scan = scan_attributes(task, stream, prefix);
    struct batch batch = batch_begin(task, stream);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        db_drop(batch.txn, task_copy(task, item.key));
        if (batch.txn->txn.sets_count == DROPS_MAX) err = batch_flush(&batch);
    }
    if (err == 0) err = scan->err;
    return err != 0 ? err : batch_flush(&batch);
}

/* Expire each of the user's encryption devices if its login session has ended. KEYS_REMOVED may not
 * list such a device, because the session may have ended in a cluster that never had the device. An
 * expired device keeps its secrets. */
static int expire_logged_out(struct task *task, struct slice user, struct user_keys *keys)
{
    struct slice rows = {0};
    int err = access_rows_get(task, db_name(task, USER_STREAM, user), &rows, NULL);
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        if (!device->dehydrated && identity_login_has_ended(&device->login, rows))
            keys_drop_device(keys, device, true);
    return 0;
}

/* Drop the user's devices that are listed in KEYS_REMOVED. If the user's encryption identity is
 * listed as replaced in KEYS_EARLIER, drop it with all its devices. Both lists are up to date,
 * because the revocations have been reapplied.
 *
 * Keep a dehydrated device even if KEYS_REMOVED lists it. The restored data has neither a
 * replacement for the device nor a backup of its keys. (A dehydrated device stores its private
 * keys, encrypted, on the server.) */
static int drop_revoked(struct task *task, struct slice user)
{
    struct user_keys *keys;
    int err = keys_read(task, user, &keys);
    if (err == 0) err = keys_edit(task, keys);
    if (err != 0) return err;
    struct slice removed = keys->removed;
    bool replaced = keys_list_find(keys->earlier, keys->identity.id).id.len > 0;
    for (struct key_device *device = NULL; keys_next(keys, &device);)
        if (replaced || (!device->dehydrated && keys_list_find(removed, device->id).id.len > 0))
            keys_drop_device(keys, device, false);
    if (replaced) keys_drop_identity(keys);
    /* keys_drop_device also lists each device as removed, which would lock it out. Undo that,
     * because the user may have created their new identity on one of these devices. */
    keys->removed = removed;
    err = expire_logged_out(task, user, keys);
    if (err == 0 && keys->txn->txn.sets_count > 0) err = keys_commit(keys);
    /* Without an identity, drop any secrets: they belong to an identity that the backup lacks. */
    return err != 0 || keys->identity.id.len > 0 ? err
                                                 : drop_prefix(task, keys->stream, KEYS_SECRET);
}

static int restore_stream(void *task, struct slice stream, const struct stream_head *head)
{
    struct slice user;
    if (key_strip(stream, KEYS_STREAM, &user) && id_valid(user)) {
        int err = drop_revoked(task, user);
        return err != 0 ? err : drop_prefix(task, stream, KEYS_ONE_TIME);
    }
    /* Skip chats that contain only messages (last == ordinal). They have no `encrypt` event, so
     * they are not encrypted. */
    if (chat_parse(stream, NULL, NULL) == CHAT_INVALID || head->last == head->ordinal) return 0;
    return roster_restore(task, stream);
}

int encryption_restore(struct restore_job *job)
{
    struct task *task = job->link.task;
    /* Without a manifest, the backup's cluster level is unknown. */
    bool unknown = job->backup.number == 0 && job->nodes_count == 0;
    bool older = job->backup.level < LEVEL_ENCRYPTION;
    int err = older || unknown ? encryption_turn_off(task) : 0;
    /* Check the keys even if the backup's cluster level predates encryption, because the level may
     * have been raised while the backup ran. */
    for (unsigned part = 0; part < client_partitions(task->client) && err == 0; part++) {
        struct client_changed walk = {.part = (part_t)part};
        output_progress("checking encryption keys: partition %u", part);
        err = db_changed(task, &walk, restore_stream, task);
    }
    return err;
}
