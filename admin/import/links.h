/* admin/import/links.h -- makes the links between an archive's messages and channels lead to the
 * imported ones.
 *
 * Staged text keeps its original URLs, because a link to a message needs that message's seq. A URL
 * is replaced when its message is written, if the target has been written by then. When all chats
 * are written, an edit replaces the remaining ones. That step compares with the stored text, so it
 * also repairs the links of an interrupted or earlier import.
 *
 * Thread: not thread-safe. Errors: those of the staging database are in stage->err. */
#ifndef ADMIN_IMPORT_LINKS_H_
#define ADMIN_IMPORT_LINKS_H_

#include "admin/import/plan.h"

/* Fill the table `targets` with the messages that the staged text links to. Returns whether any URL
 * leads into the archive, in which case import->page must be set. */
bool links_find_targets(struct import *import);
/* Make links to the staged chat `key` lead to the chat `id`. */
void links_set_chat_id(struct stage *stage, const char *key, struct slice id);

/* Append `text` with the URLs replaced whose targets are known. Returns links_left of the result.
 */
int64_t links_replace(struct plan *plan, struct slice text, struct buf *out);
/* Return the number of Slack URLs in a text or payload. Replacing one makes it smaller. */
int64_t links_left(struct slice text);
/* Write the field "channels" of a body with this text, given the column events.links. */
void links_write_channels(struct stage *stage, struct slice text, const char *keys,
                          struct buf *out);

/* Remember where the chat's targets and its messages with links are. Call this when no event is
 * pending. */
void links_note_chat(struct plan *plan);
/* Report the links of the chat plan->key that lead nowhere in Parley. If others can be replaced
 * now, fill the empty `plan` table with the edits, and return true. */
bool links_plan_edits(struct plan *plan);
/* Report the messages whose edits could not be written. */
void links_report_conflicts(struct plan *plan);

/* If Markdown code starts at offset `at`, return the offset of its end. Otherwise return `at`. */
size_t links_skip_code(struct slice text, size_t at);

#endif /* ADMIN_IMPORT_LINKS_H_ */
