/* chatd/notify/excerpt.h -- what a summary shows of one chat: the first message that the user has
 * not read, as it is now.
 *
 * Thread: the worker's. The request is the caller's until done, which runs once, on a later turn.
 */
#ifndef CHATD_NOTIFY_EXCERPT_H_
#define CHATD_NOTIFY_EXCERPT_H_

#include "chatd/chat/replies.h"
#include "chatd/notify/news.h"
#include "raft/client/client.h"

struct excerpt {
    /* Borrowed until done. */
    struct client *client;
    struct slice user, chat;
    seq_t from; /* Earlier messages do not count. */
    enum org_notices shown;
    /* err 0 and news NULL: nothing is unread there, or they are no member. news is written, and
     * borrowed until return. */
    void (*done)(struct excerpt *excerpt, int err, const struct news *news);
    uint64_t unread_count; /* An answer: messages after their read mark. */

    struct client_query query; /* Private, as the rest. */
    struct replies_query unread;
    struct news *news;
    struct buf title;
};
void excerpt_ask(struct excerpt *excerpt);

#endif /* CHATD_NOTIFY_EXCERPT_H_ */
