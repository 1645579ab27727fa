/* admin/import/import.h -- `parley import`, as the files that take part in it see it.
 *
 *     archive -> a source reads it -> stage -> accounts.c: who is who -> chats.c: one by one
 *
 * Nothing is written before all was read. Ids of people and chats follow from the archive, and each
 * step can be done twice: so another run goes on where one ended.
 * Thread: runs the link's loop. Errors: an exit code after its message, unless it says otherwise.
 */
#ifndef ADMIN_IMPORT_IMPORT_H_
#define ADMIN_IMPORT_IMPORT_H_

#include "admin/import/source.h"
#include "chatd/db/chat_codec.h"

struct import {
    struct cli *cli;
    struct cli_link link;
    struct stage stage;
    struct archive archive;
    const struct source *source;
    struct { /* What became of them in this run. */
        uint64_t people_new, people_known;
        uint64_t chats_new, chats_before, chats_other;
        uint64_t messages, files;
    } count;
};

/* Give each staged person an id: that of their account, or of the one that accounts_make makes.
 * Writes nothing to the cluster. */
MUST_CHECK int accounts_match(struct import *import);
MUST_CHECK int accounts_make(struct import *import); /* 0, or an ERR_*. */

MUST_CHECK int chats_write(struct import *import); /* 0, or an ERR_*. */

/* Append to chat those events of the stage's `plan` that it lacks; the plan has count. 0, or an
 * ERR_*; ERR_EXISTS: it has others. */
MUST_CHECK int events_write(struct import *import, struct slice chat, seq_t count);

#endif /* ADMIN_IMPORT_IMPORT_H_ */
