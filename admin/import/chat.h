/* admin/import/chat.h -- the state of the chat that is being imported, and the functions that
 * locate and write it.
 *
 * Thread: the functions block, running the event loop of import->link.
 * Errors: they return 0 or an ERR_*, unless noted. */
#ifndef ADMIN_IMPORT_CHAT_H_
#define ADMIN_IMPORT_CHAT_H_

#include "admin/import/plan.h"
#include "chatd/db/lists.h"

/* The size of the CHAT_IMPORT attribute, which holds the chat's `origin` followed by eight zero
 * bytes. Those bytes are never read: in a chat that version 0.2 imported, they hold a hash. */
enum { ORIGIN_BYTES = 16 };

struct imported_chat {
    struct import *import;
    struct stage *stage;
    struct task *task;
    const char *key;
    /* What the chat is in the archive, and what a new chat becomes. `kind` is never
     * STAGED_LIMITED. */
    enum staged_kind source_kind, kind;
    bool titled, archived;
    struct slice title; /* NUL-terminated. */
    struct slice topic; /* May be empty. */
    /* A hash of the source's name and `key`, which identifies the chat across imports. */
    uint64_t origin;

    /* Where the chat is stored. Set by chat_locate. */
    struct slice id;     /* Empty for a new direct chat with an erased user, which is skipped. */
    bool regrouped;      /* A direct chat that is stored as a group. */
    bool adopted;        /* The chat is imported into a channel that was created in Parley. */
    uint64_t generation; /* How many times --replace has replaced the group. */
    /* `listed` means that an import has completed the chat and put it in its members' chat
     * lists. */
    bool exists, listed;
    uint64_t replaced_version; /* The version of CHAT_IMPORT_REPLACED. */
    bool owned;                /* The chat has an owner. Set by members_compare. */
    bool emptied; /* This is a direct chat whose messages --replace has removed in this run. */
};

/* ---- locate.c ---- */

/* Query the staged chats. Pass each row to chat_of. */
sqlite3_stmt *chats_select(struct stage *stage);
/* Build a chat from a row of chats_select, and make later report entries cite the chat's location
 * in the archive. The result borrows from `row` and from the task's memory. */
struct imported_chat chat_of(struct import *import, sqlite3_stmt *row);
/* Find the stream in which the chat is or will be stored. This writes nothing. */
MUST_CHECK int chat_locate(struct imported_chat *chat);
/* Return the group id that the chat has after being replaced `generation` times. */
struct slice chat_group_id(const struct imported_chat *chat, uint64_t generation);

/* ---- name_conflict.c ---- */

/* Resolve a title conflict before the chat is created. If a public channel has the same title,
 * either import into that channel (which sets `exists` and `adopted`) or rename the chat. Returns
 * ERR_REJECTED if another import has just taken that channel. */
MUST_CHECK int name_conflict_resolve(struct imported_chat *chat);
/* Set chat->id to the channel that name_conflict_resolve would import into, if there is one. This
 * writes nothing. */
MUST_CHECK int name_conflict_predict(struct imported_chat *chat);

/* ---- members.c ---- */

/* Fill the table `roster` with the chat's members in the archive. */
void members_plan(struct imported_chat *chat);
/* Build a title from the members' names. */
struct slice members_title(struct imported_chat *chat);
/* Return the id of the direct chat between the members. It is empty unless there are one or two
 * members. */
struct slice members_direct_id(struct imported_chat *chat, bool *any_erased);
/* Compare the chat's members in the archive with the current and former members of the stored chat.
 * Sets `*related` if the two seem to be the same chat, which means one of the following:
 * - All of the archive's members match.
 * - Some members match, and the stored chat has no messages to compare.
 * - One of the two chats has no members. */
MUST_CHECK int members_compare(struct imported_chat *chat, const struct plan *plan, bool *related);
/* Add the archive's members to the stored chat, except for those who left or were removed in
 * Parley. An outdated archive adds nobody. */
MUST_CHECK int members_add(struct imported_chat *chat, struct plan *plan);
/* Whether the user is a member for whom the chat appears only with this run. */
bool members_is_new(struct imported_chat *chat, struct slice user);
/* Count and report the members. Returns whether this run added any. */
bool members_tally(struct imported_chat *chat, bool chat_skipped);
/* Advance the user's delivery and read receipts in `txn`, if the user is a member. */
void members_advance(struct db_txn *txn, struct slice user, struct txn_advance to);
/* Mark all events as read by all members, in a chat whose first import is not complete yet. Uses
 * only chat->task and chat->id. */
MUST_CHECK int members_mark_read(struct imported_chat *chat);
/* Mark imported events as read in a chat that is already in use. Messages written in Parley must
 * stay unread, so each member's read receipt stops before the next such message. */
MUST_CHECK int members_mark_late_read(struct imported_chat *chat);
/* Put the chat in its members' chat lists. Uses only chat->task and chat->id. */
MUST_CHECK int members_list(struct imported_chat *chat);
/* Append a membership event for these users to `txn`, with the operator as its author. */
void members_event(struct db_txn *txn, enum event_kind kind, const struct list_entry users[],
                   unsigned count);

/* ---- preferences.c ---- */

/* Write the staged settings of the new members. Call this after members_add. */
MUST_CHECK int preferences_write(struct imported_chat *chat);

/* ---- later/chat_access.c ---- */

/* Apply the archive's privacy and removals to the stored chat, unless a newer archive was imported.
 * Call this after members_compare, and before adding any member or message. */
MUST_CHECK int chat_access_narrow(struct imported_chat *chat, struct plan *plan);

/* ---- replace.c ---- */

/* Close the chat that --replace names, and point `chat` at its replacement. Returns ERR_EXISTS if
 * someone has written in the chat or put it under a legal hold since replace_check. */
MUST_CHECK int replace_begin(struct imported_chat *chat);
/* Copy the replaced group's retention policy to the new group that `txn` creates. */
MUST_CHECK int replace_inherit(struct imported_chat *chat, struct db_txn *txn);
/* Erase the groups that this group has replaced, unless they are already erased. */
MUST_CHECK int replace_finish(struct imported_chat *chat);

#endif /* ADMIN_IMPORT_CHAT_H_ */
