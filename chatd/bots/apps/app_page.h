/* chatd/bots/apps/app_page.h -- delivers the next page of one chat's events to a Slack app, for
 * app_events.c. Thread: the worker's. */
#ifndef CHATD_BOTS_APPS_APP_PAGE_H_
#define CHATD_BOTS_APPS_APP_PAGE_H_

#include "chatd/bots/action_server.h"

struct worker;

/* How far an app is in a chat. To start at the stored position, zero it. */
struct app_progress {
    seq_t done;
    seq_t partial; /* An event with several payloads, of which `parts_done` were delivered. */
    unsigned parts_done;
    unsigned failures_count; /* Failed attempts to deliver the next event. */
    int last_status;
    int64_t failing_ms; /* The time in the stored USER_APP_FAILURE, or 0. */
    bool loaded;
};

struct app_page {
    struct task *task;
    struct worker *worker;
    struct slice bot, chat;
    struct action_server server;
    seq_t head; /* An event that the chat is known to have. */
    struct app_progress *progress;
    const bool *active; /* The delivery stops once this is false. */
};

/* Advance page->progress. After an error, the caller should pause before it tries again. */
MUST_CHECK int app_page_deliver(const struct app_page *page);

#endif /* CHATD_BOTS_APPS_APP_PAGE_H_ */
