/* admin/import/markup.h -- converts a message to Parley's Markdown (see chatd/slack/convert.h),
 * resolving mentions to the names of the archive's users and channels.
 *
 * Borrows: every argument until return. Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_MARKUP_H_
#define ADMIN_IMPORT_MARKUP_H_

#include "admin/import/stage.h"

/* Append a message's text and attachments to `out`, and its mentions to `mentions`, in the format
 * of struct staged_message. Users and chats must already be staged. */
void markup_slack(struct stage *stage, json_t *message, struct buf *out, json_t *mentions);
void markup_mattermost(struct stage *stage, json_t *post, struct buf *out, json_t *mentions);

#endif /* ADMIN_IMPORT_MARKUP_H_ */
