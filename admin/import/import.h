/* admin/import/import.h -- the state and functions that the files of `parley import` share.
 *
 * An import has these steps:
 *   1. sources/recognize.c detects the archive's format.
 *   2. The reader for that format (source.h) parses it into a staging database (stage.h).
 *   3. accounts.c and erased.c match the archive's users to accounts.
 *   4. download.c fetches the files and images of a Slack export.
 *   5. chats.c compares each chat with the cluster, and writes what is missing. The files in later/
 *      first take away the access that has ended since an earlier import.
 *   6. report.c prints the summary.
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

/* What to do with a user who was imported before, but with another email address. */
enum changed_address { CHANGED_REFUSE, CHANGED_MATCH, CHANGED_CREATE };

struct import {
    const struct cli *cli;
    struct cli_link *link;
    struct task *task; /* The same as link->task. */
    struct stage stage;
    struct archive archive;
    const struct source *source;
    bool dry_run;
    bool downloads;            /* What the archive lacks may be downloaded. */
    char *folder;              /* The folder of --files, or its default. */
    char slack_token[1024];    /* Empty if there is none. */
    bool has_links;            /* Some messages have work for links.c. */
    char page[CLI_PATH_BYTES]; /* The web client's URL, if links need it. */
    enum changed_address changed_address;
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

/* Read the addresses that single sign-on and LDAP have verified. */
MUST_CHECK int provided_load(struct import *import);
/* Set *account to the account with that address. Returns ERR_NOT_FOUND if there is none, and
 * ERR_EXISTS if there are several. A deactivated account is preferred only for a `gone` user. */
MUST_CHECK int provided_find(struct import *import, struct slice email, bool gone,
                             struct slice *account);

/* Count the users, and list erased users in the table `erased`, so that the import skips them. Call
 * this between accounts_match and accounts_create. */
MUST_CHECK int erased_find(struct import *import);

/* Deactivate accounts and make them guests, as the archive says. This never gives a right back.
 * Call this after erased_find, and before accounts_create. */
MUST_CHECK int account_access_narrow(struct import *import);

/* Derive an id from a user's key in the archive and their email address. The address is included
 * because two source servers may have the same usernames. */
struct slice usernames_derive_id(struct import *import, struct slice key, struct slice email);
/* Return the prefix of the IMPORT_STATUS keys of the archive's user `key`. */
struct slice usernames_status_prefix(struct import *import, struct slice key);
/* List the accounts in the archive's channels from earlier imports. */
MUST_CHECK int usernames_load(struct import *import);
/* Take an account off that list, because it belongs to a user of the archive. */
void usernames_take(struct import *import, struct slice account);
/* Set *account to the listed account that an earlier import gave to the user `key`, or to empty. */
MUST_CHECK int usernames_find(struct import *import, struct slice key, struct slice *account);

/* Find the chat that --replace names, and check that it can be replaced. This writes nothing.
 * Returns 0, or an exit code after printing an error. */
MUST_CHECK int replace_check(struct import *import, const char *typed);

/* Write whatever the cluster is missing from the staged chats, and update the totals. May return
 * ERR_EXISTS (see replace_begin) or ERR_DIVERGED (see stored_sync). */
MUST_CHECK int chats_write(struct import *import);

/* Give the staged photos to the users who have never had one. */
MUST_CHECK int photos_write(struct import *import);

/* Stage the custom emoji of a Slack workspace, which its export lacks. With a token, this downloads
 * their list. Otherwise it uses the list of an earlier run, if there is one. Returns 0, or an exit
 * code after printing an error. */
MUST_CHECK int emoji_read_slack(struct import *import);
/* Add the staged custom emoji, and update the totals. An emoji that was removed after an earlier
 * import is not added again. */
MUST_CHECK int emoji_write(struct import *import);

#endif /* ADMIN_IMPORT_IMPORT_H_ */
