/* chatd/notify/preferences.h -- what people want to be told of while they look at no device of
 * theirs, and where: how that lies in their stream, and what follows from it.
 *
 * "push/<device>" is the subscription of a browser or a native app, "push" what holds for all of
 * them. Who has a subscription stands in the stream PUSH_STREAM, too, as u/<user> with the time
 * when they last said so: a message in a group of thousands looks only at those. Whose unread chats
 * are counted (unread.h) stands there as n/<user> besides. Its "vapid" is the key pair by which
 * push services know this cluster. Thread: any; no state. Format: below; later builds may append to
 * values. */
#ifndef CHATD_NOTIFY_PREFERENCES_H_
#define CHATD_NOTIFY_PREFERENCES_H_

#include "chatd/chat/mine.h"
#include "chatd/config/config_notices.h"
#include "chatd/db/schema.h"
#include "chatd/notify/notices_stats.h"
#include "chatd/notify/webpush.h"
#include "chatd/proto/ids.h"

enum {
    WISH_ADDRESS_BYTES_MAX = 1024, /* Of a push service: they have some 200. */
    WISH_SITE_BYTES_MAX = 256,
    WISH_KEYS_BYTES_MAX = 512,
    WISH_DEVICES_MAX = 50, /* As many as are remembered (chatd/live/access.h). */
    WISH_KEY_BYTES = 5 + ID_BYTES_MAX,
    WISH_ZONE_BYTES_MAX = 64,
    DAY_MINUTES = 24 * 60,
};

/* A key push/<device>; borrowed from out. */
struct slice wish_device_key(char out[WISH_KEY_BYTES], struct slice device);

/* Whether a front-end with these settings can push notices this way. */
bool wish_way_open(const struct front_apps *apps, enum notice_way way);

/* Of a browser: i64 made_ms, address, browser, site (slices), point, auth.
 * Of an app: i64 made_ms, varint WISH_ADDRESS_BYTES_MAX + way, address, browser (slices). A build
 * that knows only browsers finds an address that is too long there, and leaves it alone. */
struct subscription {
    enum notice_way way;
    int64_t made_ms;
    struct slice address; /* Of the push service, https://...; or the app's token. */
    struct slice
        browser; /* The mark of its secret, if it is signed in by one: the two end together. */
    struct slice site; /* Where the page was: https://HOST. */
    struct webpush_keys keys;
};
void subscription_encode(const struct subscription *subscription, struct buf *out);
/* Borrows from value. ERR_CORRUPT. */
MUST_CHECK int subscription_decode(struct slice value, struct subscription *out);

enum wish_rule { WISH_ALL, WISH_MENTIONS, WISH_NOTHING, WISH_RULES };
extern const char *const WISH_RULE_NAMES[WISH_RULES];

/* u8 rule, u16 from, u16 to, slice zone. All zeroes: nothing was said. */
struct wish {
    enum wish_rule rule;
    /* Not from then to then: minutes of their day. Equal: there is no such time. */
    uint16_t from, to;
    char zone[WISH_ZONE_BYTES_MAX + 1]; /* Where they are, "Europe/London"; empty: UTC. */
};
void wish_encode(const struct wish *wish, struct buf *out);
MUST_CHECK int wish_decode(struct slice value, struct wish *out); /* ERR_CORRUPT. */

/* Of an attribute that is a time, in decimal digits; 0: it is dropped. */
int64_t wish_time(struct slice value);

/* Whether now_ms, since 1970, is a time at which they want to hear nothing. */
bool wish_quiet(const struct wish *wish, int64_t now_ms);
/* Whether they hear of a message. rule: the chat's own; muted: the chat is. */
bool wish_tells(const struct wish *wish, enum mine_rule rule, bool muted, bool mentioned,
                bool direct);

#endif /* CHATD_NOTIFY_PREFERENCES_H_ */
