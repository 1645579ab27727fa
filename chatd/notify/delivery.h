/* chatd/notify/delivery.h -- notices on their way to providers: WebPush services, APNs, FCM.
 *
 * A post is what one device is to be told of one chat: in order, one notice at a time.
 *
 *     QUEUED --its turn--> ASKED --taken or refused--> the next notice, or the end
 *        ^      `-> TOKEN ---^ |                       (TOKEN: FCM's is being fetched)
 *        `------- PAUSED <-----' busy or not there: longer each time, POST_TRIES at most
 *
 * Every attempt begins with a permit (chatd/live/permit.h) for the device and the message, so a
 * retry never reaches someone who lost access meanwhile, and never carries a deleted message.
 * Of a chat a device needs the latest notice alone: one that is paused gives way to a later one,
 * here and at the provider (struct notice's topic).
 * Thread: the worker's. Bounds: POSTS_MAX, of which services that are down get half, and one
 * recipient POSTS_USER_MAX; others are dropped, and counted. */
#ifndef CHATD_NOTIFY_DELIVERY_H_
#define CHATD_NOTIFY_DELIVERY_H_

#include "chatd/notify/apns.h"
#include "chatd/notify/fcm_access.h"
#include "chatd/notify/service.h"
#include "chatd/notify/unread.h"

enum {
    POSTS_MAX = 20000, /* 3 KiB each. */
    POSTS_USER_MAX = POSTS_MAX / 10,
    /* Requests at a time for one recipient. Users choose their push services, and slow ones must
     * not take up all outgoing requests. */
    POSTS_USER_ASKED_MAX = 2 * SERVICE_ASKED_MAX,
};

struct takers;
struct worker;

struct posts {
    struct worker *worker;
    const struct takers *takers;
    struct post *by_topic;
    struct recipient *recipients; /* By user. */
    struct services services;
    struct apns apns;
    struct fcm_access fcm;
    struct post *for_token; /* A list: those that wait for fcm. */
    struct env_timer turn;
    uint64_t quiet_ms[NOTICE_WAYS]; /* Until then the log says no more of refusals. */
    bool stopped;
};

void posts_open(struct posts *posts, struct worker *worker, const struct takers *takers);
void posts_stop(struct posts *posts);  /* Before outgoing_destroy: nothing new is asked. */
void posts_close(struct posts *posts); /* After it. */

/* A device of a user; all copied. */
struct addressee {
    struct slice user, device;
    struct unread *unread; /* Used until the end: the badge is that of the moment of asking. */
    struct slice value;    /* Of its subscription's attribute, a good one; */
    uint64_t version;      /* that is dropped when the provider knows the device no more. */
};
/* Tell it of news. Their batch waits for the provider's first answer, unless that is down. */
void post_send(struct posts *posts, const struct addressee *to, struct news *news);

#endif /* CHATD_NOTIFY_DELIVERY_H_ */
