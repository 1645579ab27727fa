/* admin/import/import.h -- the state and functions that the files of `parley import` share.
 *
 * An import has these steps:
 *   1. recognize.c detects the archive's format.
 *   2. The reader for that format (source.h) parses it into a staging database (stage.h).
 *   3. accounts.c and erased.c match the archive's users to accounts.
 *   4. chats.c compares each chat with the cluster, and writes what is missing.
 *   5. report.c prints the summary.
 *
 * Nothing is written to the cluster until all messages have been read. The ids of users and chats
 * are derived from the archive, and each step is idempotent, so running the command again resumes
 * an interrupted import. A dry run takes the same steps, but skips the writes.
 *
 * Thread: the functions block, running the event loop of `link`.
 * Errors: they return 0 or an ERR_*, unless noted. */
#ifndef ADMIN_IMPORT_IMPORT_H_
#define ADMIN_IMPORT_IMPORT_H_

#include "admin/cli/cli.h"
#include "admin/import/source.h"
#include "chatd/db/chat_codec.h"

/* Counts for one record type. At the end, `read` equals the sum of the other three. */
struct tally {
    uint64_t read, imported, present, skipped;
};

struct import {
    struct cli_link *link;
    struct task *task; /* The same as link->task. */
    struct stage stage;
    struct archive archive;
    const struct source *source;
    bool dry_run;
    bool repeated; /* An earlier import has created one of the archive's groups. */
    struct tally tally[STAGED_TYPES];
    struct { /* Totals of this run that `tally` does not cover. */
        /* Users with new and existing accounts, excluding bots. */
        uint64_t people_new, people_known;
        uint64_t chats_extended; /* Existing chats that this run added to. */
        uint64_t chats_other;    /* Chats whose id is taken by an unrelated chat. */
        uint64_t messages;       /* A long message that is split counts once per piece. */
    } count;
    struct {
        uint64_t chats, chats_total;  /* `chats` includes the current chat. */
        int64_t events, events_total; /* `events` excludes those of the current chat. */
        int64_t chat_events;
    } progress;
    /* The archive key, id and last seq of the chat to replace. Set by replace_check. The pointers
     * are NULL without --replace. */
    char *replace_key, *replace_id;
    seq_t replace_last;
};

/* Set import->repeated if an earlier import created any of the archive's groups. */
MUST_CHECK int chats_find_earlier(struct import *import);

/* Assign each staged user the id of their existing account, or of the account that accounts_create
 * will create. If `unconfirmed` is set, also match accounts whose email address is not confirmed.
 * This writes nothing to the cluster. Returns 0, or an exit code after printing an error. */
MUST_CHECK int accounts_match(struct import *import, bool unconfirmed);
/* Create the missing accounts, and record each user's account for later imports. */
MUST_CHECK int accounts_create(struct import *import);

/* Count the users, and list erased users in the table `erased`, so that the import skips them. Call
 * this between accounts_match and accounts_create. */
MUST_CHECK int erased_find(struct import *import);

/* Fail if a user was erased after erased_find, because the erasure may have missed what the import
 * wrote. Returns 0, or an exit code after printing an error for each such user. */
MUST_CHECK int erased_check_again(struct import *import);

/* Find the chat that --replace names, and check that it can be replaced. This writes nothing.
 * Returns 0, or an exit code after printing an error. */
MUST_CHECK int replace_check(struct import *import, const char *typed);

/* Write whatever the cluster is missing from the staged chats, and update the totals. May return
 * ERR_EXISTS (see replace_begin) or ERR_DIVERGED (see stored_sync). */
MUST_CHECK int chats_write(struct import *import);

/* Add the staged custom emoji, and update the totals. An emoji that was removed after an earlier
 * import is not added again. */
MUST_CHECK int emoji_write(struct import *import);

#endif /* ADMIN_IMPORT_IMPORT_H_ */
