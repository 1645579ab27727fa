/* chatd/notify/preferences.h -- a user's notification preferences and push subscriptions: how they
 * are stored, and how they are applied.
 *
 * USER_PUSH holds the preferences for all devices. Each USER_PUSH_DEVICE attribute holds the
 * subscription of one browser or native app. PUSH_STREAM lists the users who have a subscription
 * (chatd/db/schema.h), so that a fan-out can skip all other members of a large group.
 * Thread: any; no state.
 * Format: see the structs. Readers ignore bytes after the last field. */
#ifndef CHATD_NOTIFY_PREFERENCES_H_
#define CHATD_NOTIFY_PREFERENCES_H_

#include "chatd/chat/chat_prefs.h"
#include "chatd/config/config_notices.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/org.h"
#include "chatd/notify/notices_stats.h"
#include "chatd/notify/webpush.h"
#include "chatd/proto/ids.h"

enum {
    SUBSCRIPTION_ADDRESS_BYTES_MAX = 1024, /* Push service URLs are about 200 bytes. */
    SUBSCRIPTION_SITE_BYTES_MAX = 256,
    SUBSCRIPTION_KEYS_BYTES_MAX = 512,
    /* Per user. This matches the number of devices that chatd/live/access.h remembers. */
    SUBSCRIPTIONS_MAX = 50,

    PREFS_ZONE_BYTES_MAX = 64,
    DAY_MINUTES = 24 * 60,
    WEEK_DAYS = 7,
};

/* Whether a front-end with these settings can use this provider. */
bool provider_enabled(const struct front_apps *apps, enum notification_channel way);

/* A push subscription. It has two stored formats:
 * - Browser: i64 `made_ms`; slices `address`, `browser` and `site`; keys.point; keys.auth.
 * - Native app: i64 `made_ms`; varint (SUBSCRIPTION_ADDRESS_BYTES_MAX + `way`); slices `address`
 *   and `browser`.
 * The varint is larger than the length of any `address`, which tells the two apart. Both end with
 * `source`. */
struct subscription {
    enum notification_channel way;
    int64_t made_ms;
    struct slice address; /* The push service's URL, or a native app's device token. */
    struct slice browser; /* The hash of the owning browser session, if any. */
    struct slice site;    /* The page's origin: https://HOST. */
    struct webpush_keys keys;
    struct grant_source source; /* The credential that last renewed the subscription. */
};
void subscription_encode(const struct subscription *subscription, struct buf *out);
/* Decode a subscription, or return ERR_CORRUPT. *out points into `value`. */
MUST_CHECK int subscription_decode(struct slice value, struct subscription *out);

enum prefs_rule { PREFS_ALL, PREFS_MENTIONS, PREFS_NOTHING, PREFS_RULES };
extern const char *const PREFS_RULE_NAMES[PREFS_RULES];

/* A user's notification preferences, stored as u8 `rule`, u16 `from`, u16 `to`, slice `zone` and,
 * unless it is 0, u8 `days`. A zeroed struct holds the defaults. */
struct prefs {
    /* The user has saved preferences. Otherwise the organization's default replaces `rule`. */
    bool stored;
    enum prefs_rule rule;
    /* The start and end of quiet hours, in minutes since local midnight. They are equal if there
     * are no quiet hours. */
    uint16_t from, to;
    uint8_t days;                        /* The weekdays that are quiet all day. Bit 0 is Monday. */
    char zone[PREFS_ZONE_BYTES_MAX + 1]; /* Such as "Europe/London", or empty for UTC. */
};
void prefs_encode(const struct prefs *prefs, struct buf *out);
MUST_CHECK int prefs_decode(struct slice value, struct prefs *out); /* May return ERR_CORRUPT. */
struct prefs prefs_of(struct slice value); /* Returns the defaults for an empty or corrupt value. */

/* Return which messages notify the user: their own choice, or else the organization's default. */
enum prefs_rule prefs_rule_in(const struct prefs *prefs, const struct org *org);
/* Whether quiet hours, a quiet day or Do Not Disturb apply at the wall-clock time `now_ms`.
 * `dnd_ms` is when Do Not Disturb ends. */
bool prefs_paused(const struct prefs *prefs, int64_t dnd_ms, int64_t now_ms);
/* Whether there are quiet hours or quiet days, which are in the time zone `zone`. */
bool prefs_has_schedule(const struct prefs *prefs);
/* Append the field `rule` and, if they are set, `quiet`, `quiet_days` and `tz`. */
void prefs_write(const struct prefs *prefs, const struct org *org, struct buf *out);

#endif /* CHATD_NOTIFY_PREFERENCES_H_ */
