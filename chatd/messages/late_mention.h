/* chatd/messages/late_mention.h -- late mentions, which are added after a message was sent.
 * mention.send appends a `told` event to notify the mentioned users.
 *
 * The event refers to the message, and has a tag for each user to notify. Unread counts ignore
 * these tags, because mention.send also stores the mention in the user's list of mentions that stay
 * unread (chatd/chat/kept.h).
 * Thread: any; no state. Format: log/FORMAT.md, "Thread read positions". */
#ifndef CHATD_MESSAGES_LATE_MENTION_H_
#define CHATD_MESSAGES_LATE_MENTION_H_

#include "chatd/db/chat_codec.h"
#include "log/base/bytes.h"

#define LATE_MENTION_BODY "{\"mention\":true}"

/* Write the user's late-mention tag to `out`, and return it. */
static inline struct slice late_mention_tag(char out[CHAT_KEY_BYTES], struct slice user)
{
    struct slice tag = reply_mention_tag(out, user);
    out[0] = '!';
    return tag;
}

/* Whether the record is a late mention. All other `told` events announce a thread reply. */
static inline bool is_late_mention(const struct record_view *record)
{
    return record->kind == EVENT_TOLD && slice_is(event_body(record), LATE_MENTION_BODY);
}

#endif /* CHATD_MESSAGES_LATE_MENTION_H_ */
