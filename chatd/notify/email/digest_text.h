/* chatd/notify/email/digest_text.h -- the wording of an email digest.
 *
 * Text from users appears only in the email's body, with each line of a message quoted. The `site`
 * parameters are the base URL for links, as in https://HOST.
 * Thread: any; no state. */
#ifndef CHATD_NOTIFY_EMAIL_DIGEST_TEXT_H_
#define CHATD_NOTIFY_EMAIL_DIGEST_TEXT_H_

#include "chatd/notify/news.h"

#define DIGEST_SUBJECT "Unread messages in Parley"

/* Append the paragraph for one chat: its first unread message, and how many are unread. */
void digest_write_chat(struct buf *out, const char *site, const struct news *news,
                       uint64_t unread_count);
/* Append the whole body. chats_count includes the chats that have no paragraph. */
void digest_write(struct buf *out, const char *site, struct slice paragraphs, unsigned chats_count,
                  struct slice unsubscribe_link);

#endif /* CHATD_NOTIFY_EMAIL_DIGEST_TEXT_H_ */
