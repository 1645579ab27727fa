/* chatd/notify/notice.h -- what one device is to be told, and the HTTP request that its provider's
 * file makes of it: browser.c, apns.c, fcm.c.
 *
 * Thread: any; no state. */
#ifndef CHATD_NOTIFY_NOTICE_H_
#define CHATD_NOTIFY_NOTICE_H_

#include "chatd/notify/news.h"
#include "chatd/notify/preferences.h"

enum {
    NOTICE_TTL_S = 24 * 3600, /* So long a provider keeps it for a device that is not there. */
    NOTICE_HEADERS_MAX = 8,
    NOTICE_TOPIC_BYTES = 16,
};

/* All borrowed. */
struct notice {
    const struct subscription *to;
    const struct news *news;
    /* Hex digits that stand for the device and the chat: a provider keeps the latest of each. */
    const char *topic;
    unsigned badge;
    int64_t now_ms; /* Since 1970. */
};

/* Owns all, until notice_request_free. */
struct notice_request {
    struct buf url;                        /* With an end mark. */
    char *headers[NOTICE_HEADERS_MAX + 1]; /* Then NULL. */
    struct buf body;
};
/* Set its address: the parts one after the other, up to one that is empty. */
void notice_url(struct notice_request *request, const struct slice parts[]);
/* Add a header. start: its name, and how its value begins. */
void notice_header(struct notice_request *request, const char *start, struct slice value);
void notice_request_free(struct notice_request *request); /* It is empty afterwards. */

/* What an answer's status says at every provider; -1: there was no answer. */
enum notice_end notice_end_of(int status);

#endif /* CHATD_NOTIFY_NOTICE_H_ */
