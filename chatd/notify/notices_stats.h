/* chatd/notify/notices_stats.h -- what became of notices, for the metrics. chatd/notify/ writes it.
 */
#ifndef CHATD_NOTIFY_NOTICES_STATS_H_
#define CHATD_NOTIFY_NOTICES_STATS_H_

#include "log/base/histogram.h"

/* How a notice travels. Numbers are on disk: never change them. */
enum notice_way { NOTICE_WEBPUSH, NOTICE_APNS, NOTICE_FCM, NOTICE_MAIL, NOTICE_WAYS };
static const char *const NOTICE_WAY_NAMES[NOTICE_WAYS] = {"webpush", "apns", "fcm", "mail"};

/* How one try ended. From NOTICE_EXPIRED on there is another. */
enum notice_end {
    NOTICE_SENT,
    NOTICE_GONE,        /* The provider knows the device no more. */
    NOTICE_REQUEST,     /* It finds something else wrong. */
    NOTICE_CREDENTIALS, /* It does not take our key. */
    NOTICE_EXPIRED,     /* It wants a new access token. */
    NOTICE_RATE,        /* It is asked too often. */
    NOTICE_SERVER,      /* It failed. */
    NOTICE_UNREACHABLE, /* There was no answer. */
    NOTICE_ENDS
};

struct notices_way_stats {
    uint64_t ends[NOTICE_ENDS];
    uint64_t dropped; /* Given up, or never tried. */
};

struct notices_stats {
    struct notices_way_stats ways[NOTICE_WAYS];
    struct histogram delays; /* Of pushes that were sent, from the message on. */
};

#endif /* CHATD_NOTIFY_NOTICES_STATS_H_ */
