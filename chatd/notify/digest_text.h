/* chatd/notify/digest_text.h -- the words of a summary by mail.
 *
 * What users wrote stands in its body alone, each line of a message as a quotation.
 * Thread: any, one at a time. */
#ifndef CHATD_NOTIFY_DIGEST_TEXT_H_
#define CHATD_NOTIFY_DIGEST_TEXT_H_

#include "chatd/notify/news.h"

#define SUMMARY_SUBJECT "Unread messages in Parley"

enum { SUMMARY_CHATS_MAX = 20 }; /* Of others it tells the number. */

struct summary_text {
    const char *page; /* Where links lead: https://HOST. Borrowed. */
    unsigned chats_count;
    struct buf chats, whole; /* Private. */
};

/* A chat: its first message that is unread, written; and how many are. */
void summary_text_add(struct summary_text *text, const struct news *news, uint64_t unread_count);
/* All of it, once; borrowed until it is freed. more_count: chats that were not added. */
struct slice summary_text_end(struct summary_text *text, unsigned more_count,
                              struct slice unsubscribe);
void summary_text_free(struct summary_text *text);

#endif /* CHATD_NOTIFY_DIGEST_TEXT_H_ */
