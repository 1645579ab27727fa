/* admin/import/owners.h -- give a member to each chat for which the archive lists none.
 *
 * Slack lists no members for an archived channel, and some tools write `null`. Without an owner,
 * nobody could read a private channel or add others to it. Only one user is added, because those
 * who once wrote in a channel may have been removed since.
 * Thread: one. */
#ifndef ADMIN_IMPORT_OWNERS_H_
#define ADMIN_IMPORT_OWNERS_H_

#include "admin/import/stage.h"

/* The reader calls these two while it stages the chats and messages. */
void owners_note_creator(struct stage *stage, const char *chat, const char *person);
void owners_note_departure(struct stage *stage, const char *chat, const char *person,
                           int64_t at_ms);

/* Add the missing members, and report them. Call this when the whole archive is staged. */
void owners_assign(struct stage *stage);

#endif /* ADMIN_IMPORT_OWNERS_H_ */
