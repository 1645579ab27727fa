/* chatd/db/life_cycle/hidden.c -- see hidden.h. */
#include "chatd/db/life_cycle/hidden.h"

#include <inttypes.h>

#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "log/base/pack.h"

#define UNDO_MS (UNDO_DAYS * INT64_C(24) * 3600 * 1000)

int hidden_read_text(struct task *task, struct slice chat, const char *key, struct slice *out)
{
    struct item_view item = {0};
    int err = db_get(task, chat, slice_str(key), &item);
    *out = task_copy(task, item.value);
    return err;
}

int hidden_write(struct db_txn *txn, struct group_state *state, const char *kind,
                 struct slice *body)
{
    static const char *const DROPPED[] = {CHAT_TITLE, CHAT_TOPIC, CHAT_SETTINGS, CHAT_PREVIEW};
    struct task *task = txn->task;
    struct slice topic;
    int err = hidden_read_text(task, state->chat, CHAT_TOPIC, &topic);
    if (state->hidden_until_ms == 0) state->hidden_until_ms = env_wall_ms(task->env) + UNDO_MS;
    int64_t until_ms = state->hidden_until_ms;
    db_set(txn, slice_str(CHAT_UNDO_UNTIL), task_format(task, "%" PRId64, until_ms));
    db_set(txn, slice_str(CHAT_UNDO_SINCE), task_format(task, "%" PRId64, until_ms - UNDO_MS));
    db_set(txn, slice_str(SAVED_KIND), slice_str(kind));
    db_set(txn, slice_str(SAVED_SETTINGS), state->settings);
    db_set(txn, slice_str(SAVED_TITLE), state->title);
    db_set(txn, slice_str(SAVED_TOPIC), topic);
    for (size_t i = 0; i < ARRAY_COUNT(DROPPED); i++)
        db_drop(txn, slice_str(DROPPED[i]));
    *body = task_format(task, "{\"until\":%" PRId64 "}", until_ms);
    return err;
}

void hidden_drop_saved(struct db_txn *txn)
{
    static const char *const SAVED[] = {CHAT_UNDO_UNTIL, SAVED_KIND, SAVED_SETTINGS, SAVED_TITLE,
                                        SAVED_TOPIC};
    for (size_t i = 0; i < ARRAY_COUNT(SAVED); i++)
        db_drop(txn, slice_str(SAVED[i]));
}

int hidden_forget(struct db_txn *txn)
{
    struct slice proofs;
    hidden_drop_saved(txn);
    db_drop(txn, slice_str(CHAT_UNDO_SINCE));
    int err =
        db_list(txn->task, txn->txn.stream, slice_str(CHAT_PROOF), ENCRYPTED_MEMBERS_MAX, &proofs);
    for (struct item_view item; err == 0 && next_item(&proofs, &item);)
        db_drop(txn, item.key);
    return err;
}

/* The entry is read first, so that an outdated state never replaces a newer one. */
static int list_update_once(struct task *task, struct slice chat)
{
    struct item_view entry, until;
    int err = db_get(task, slice_str(HIDDEN_STREAM), chat, &entry);
    if (err == 0) err = db_get(task, chat, slice_str(CHAT_UNDO_UNTIL), &until);
    if (err != 0 || (entry.version == 0 && until.version == 0)) return err;
    struct db_txn *txn = db_txn(task, slice_str(HIDDEN_STREAM));
    db_if_version(txn, chat, entry.version);
    db_set_or_drop(txn, chat, until.value);
    return db_commit(txn);
}

int hidden_list_update(struct task *task, struct slice chat)
{
    return RETRY_CONFLICTS(task, list_update_once(task, chat));
}
