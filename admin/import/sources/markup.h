/* admin/import/sources/markup.h -- converts a message to Parley's Markdown (see
 * chatd/slack/convert.h), resolving mentions to the names of the archive's users and channels.
 *
 * Borrows: every argument until return. Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_SOURCES_MARKUP_H_
#define ADMIN_IMPORT_SOURCES_MARKUP_H_

#include "admin/import/stage.h"

/* Append a message's text and attachments to `out`, and add to the `mentions` and `channels` of
 * `staged`. Users and chats must already be staged. */
void markup_slack(struct stage *stage, json_t *message, struct buf *out,
                  const struct staged_message *staged);
void markup_mattermost(struct stage *stage, json_t *post, struct buf *out,
                       const struct staged_message *staged);
/* Append converted text of the staged chat `chat`, with each ~name replaced by #title. Add the
 * channels' keys to the array `channels`, unless that is NULL. */
void markup_mattermost_channels(struct stage *stage, const char *chat, struct slice text,
                                json_t *channels, struct buf *out);

#endif /* ADMIN_IMPORT_SOURCES_MARKUP_H_ */
