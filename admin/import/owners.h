/* admin/import/owners.h -- choose members for chats that have none in the archive.
 *
 * Slack lists no members for an archived channel, and some tools write `null`. Without an owner,
 * nobody could read a private channel or add others to it. A channel gets only one member, its
 * owner, because other users who once wrote there may since have been removed.
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_OWNERS_H_
#define ADMIN_IMPORT_OWNERS_H_

#include "admin/import/stage.h"

/* Record who created a chat, and who left it. The archive reader calls these functions while it
 * stages the chats and messages. */
void owners_note_creator(struct stage *stage, const char *chat, const char *person);
void owners_note_departure(struct stage *stage, const char *chat, const char *person,
                           int64_t at_ms);

/* Add the missing members, and report them. Call this when the whole archive is staged. */
void owners_assign(struct stage *stage);

#endif /* ADMIN_IMPORT_OWNERS_H_ */
