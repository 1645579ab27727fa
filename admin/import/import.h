/* admin/import/import.h -- what the files of `parley import` share.
 *
 *     archive -> a source parses it -> stage -> accounts.c: match users -> chats.c: write each chat
 *
 * Nothing is written until the whole archive has been read. The ids of users and chats are derived
 * from the archive, and each step is idempotent, so another run continues an interrupted one.
 * Thread: runs the link's loop. Errors: 0, or an ERR_*, unless a function says otherwise. */
#ifndef ADMIN_IMPORT_IMPORT_H_
#define ADMIN_IMPORT_IMPORT_H_

#include "admin/cli/cli.h"
#include "admin/import/source.h"
#include "chatd/db/chat_codec.h"

struct import {
    struct cli_link *link;
    struct task *task; /* The link's. */
    struct stage stage;
    struct archive archive;
    const struct source *source;
    struct { /* The totals of this run. */
        uint64_t people_new, people_known;
        uint64_t chats_new, chats_before, chats_other;
        uint64_t messages, files;
    } count;
};

/* Give each staged user an id: that of their account, or of the one that accounts_make will create.
 * unconfirmed: also match accounts whose email address is not confirmed. This writes nothing to the
 * cluster. Returns 0, or an exit code after its message. */
MUST_CHECK int accounts_match(struct import *import, bool unconfirmed);
/* Create the accounts that are missing. */
MUST_CHECK int accounts_make(struct import *import);

/* Write all staged chats, and add them to their members' chat lists. */
MUST_CHECK int chats_write(struct import *import);

/* Append those of the count events in the stage's `plan` that the chat lacks. ERR_EXISTS: the chat
 * has events that were not imported. */
MUST_CHECK int events_write(struct import *import, struct slice chat, seq_t count);

#endif /* ADMIN_IMPORT_IMPORT_H_ */
