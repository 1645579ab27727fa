/* chatd/notify/notices_stats.h -- notification delivery metrics, written by chatd/notify/. */
#ifndef CHATD_NOTIFY_NOTICES_STATS_H_
#define CHATD_NOTIFY_NOTICES_STATS_H_

#include "log/base/histogram.h"

/* The delivery channel. These values are stored on disk: never change them. */
enum notification_channel { NOTICE_WEBPUSH, NOTICE_APNS, NOTICE_FCM, NOTICE_MAIL, NOTICE_CHANNELS };
static const char *const NOTICE_CHANNEL_NAMES[NOTICE_CHANNELS] = {"webpush", "apns", "fcm", "mail"};

/* The result of one attempt. NOTICE_EXPIRED and later values are retried. */
enum notification_result {
    NOTICE_SENT,
    NOTICE_GONE,        /* The device is no longer registered with the provider. */
    NOTICE_REQUEST,     /* The provider rejected the request for another reason. */
    NOTICE_CREDENTIALS, /* The provider rejected our credentials. */
    NOTICE_EXPIRED,     /* The access token must be renewed. */
    NOTICE_RATE,        /* The provider is rate limiting us. */
    NOTICE_SERVER,      /* The provider had a server error. */
    NOTICE_UNREACHABLE, /* There was no answer. */
    NOTICE_RESULTS
};

struct notice_channel_stats {
    uint64_t ends[NOTICE_RESULTS];
    uint64_t dropped; /* Notifications that were abandoned or never attempted. */
};

struct notices_stats {
    struct notice_channel_stats ways[NOTICE_CHANNELS];
    struct histogram delays; /* Time from a message to its successful push. */
};

#endif /* CHATD_NOTIFY_NOTICES_STATS_H_ */
