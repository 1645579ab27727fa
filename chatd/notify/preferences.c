/* chatd/notify/preferences.c -- see preferences.h. */
#include "chatd/notify/preferences.h"

#include <stdio.h>

#include "chatd/proto/out.h"
#include "chatd/proto/time_zone.h"

const char *const PREFS_RULE_NAMES[PREFS_RULES] = {"all", "mentions", "nothing"};

bool provider_enabled(const struct front_apps *apps, enum notification_channel way)
{
    if (way == NOTICE_APNS) return apps->apns.server != NULL;
    return way == NOTICE_FCM ? apps->fcm.server != NULL : way == NOTICE_WEBPUSH;
}

void subscription_encode(const struct subscription *subscription, struct buf *out)
{
    buf_u64(out, (uint64_t)subscription->made_ms);
    if (subscription->way != NOTICE_WEBPUSH)
        buf_varint(out, SUBSCRIPTION_ADDRESS_BYTES_MAX + subscription->way);
    buf_slice(out, subscription->address);
    buf_slice(out, subscription->browser);
    if (subscription->way == NOTICE_WEBPUSH) {
        buf_slice(out, subscription->site);
        buf_put(out, subscription->keys.point, WEBPUSH_POINT_BYTES);
        buf_put(out, subscription->keys.auth, WEBPUSH_AUTH_BYTES);
    }
    source_encode(&subscription->source, out);
}

int subscription_decode(struct slice value, struct subscription *out)
{
    struct reader r = reader_of(value);
    struct subscription made = {.made_ms = (int64_t)read_u64(&r)};
    struct reader after = r;
    uint64_t first = read_bounded(&after, SUBSCRIPTION_ADDRESS_BYTES_MAX + NOTICE_FCM);
    if (first > SUBSCRIPTION_ADDRESS_BYTES_MAX) {
        made.way = (enum notification_channel)(first - SUBSCRIPTION_ADDRESS_BYTES_MAX);
        r = after;
    }
    made.address = read_slice(&r, SUBSCRIPTION_ADDRESS_BYTES_MAX);
    made.browser = read_slice(&r, ID_BYTES_MAX);
    if (made.way == NOTICE_WEBPUSH) {
        made.site = read_slice(&r, SUBSCRIPTION_SITE_BYTES_MAX);
        struct slice point = read_bytes(&r, WEBPUSH_POINT_BYTES);
        struct slice auth = read_bytes(&r, WEBPUSH_AUTH_BYTES);
        if (r.failed) return ERR_CORRUPT;
        memcpy(made.keys.point, point.data, point.len);
        memcpy(made.keys.auth, auth.data, auth.len);
    }
    made.source = source_decode(&r);
    if (r.failed) return ERR_CORRUPT;
    *out = made;
    return 0;
}

void prefs_encode(const struct prefs *prefs, struct buf *out)
{
    buf_u8(out, (uint8_t)prefs->rule);
    buf_u16(out, prefs->from);
    buf_u16(out, prefs->to);
    buf_slice(out, slice_str(prefs->zone));
    if (prefs->days != 0) buf_u8(out, prefs->days);
}

int prefs_decode(struct slice value, struct prefs *out)
{
    struct reader r = reader_of(value);
    struct prefs made = {.stored = true, .rule = read_u8(&r)};
    made.from = read_u16(&r);
    made.to = read_u16(&r);
    struct slice zone = read_slice(&r, PREFS_ZONE_BYTES_MAX);
    if (reader_left(&r) > 0) made.days = read_u8(&r);
    if (r.failed || made.rule >= PREFS_RULES || made.from >= DAY_MINUTES || made.to >= DAY_MINUTES)
        return ERR_CORRUPT;
    memcpy(made.zone, zone.data, zone.len);
    *out = made;
    return 0;
}

struct prefs prefs_of(struct slice value)
{
    struct prefs prefs;
    return prefs_decode(value, &prefs) == 0 ? prefs : (struct prefs){0};
}

enum prefs_rule prefs_rule_in(const struct prefs *prefs, const struct org *org)
{
    return !prefs->stored && org->notify_mentions ? PREFS_MENTIONS : prefs->rule;
}

bool prefs_has_schedule(const struct prefs *prefs)
{
    return prefs->from != prefs->to || prefs->days != 0;
}

bool prefs_paused(const struct prefs *prefs, int64_t dnd_ms, int64_t now_ms)
{
    /* Fall back to UTC for an unknown time zone, which versions before 0.4 could store. */
    int32_t offset_s = 0;
    if (dnd_ms > now_ms) return true;
    if (!prefs_has_schedule(prefs)) return false;
    (void)time_zone_offset(prefs->zone, now_ms, &offset_s);
    uint64_t minutes = (uint64_t)(now_ms / 1000 + offset_s) / 60, minute = minutes % DAY_MINUTES;
    uint64_t weekday = (minutes / DAY_MINUTES + 3) % WEEK_DAYS; /* 1 January 1970 was a Thursday. */
    if (prefs->days & 1U << weekday) return true;
    if (prefs->from <= prefs->to) return minute >= prefs->from && minute < prefs->to;
    return minute >= prefs->from || minute < prefs->to; /* The range spans midnight. */
}

static void write_days(unsigned days, struct buf *out)
{
    out_key(out, "quiet_days");
    out_array(out);
    for (unsigned day = 0; day < WEEK_DAYS; day++)
        if (days & 1U << day) out_uint(out, day + 1);
    out_array_end(out);
}

void prefs_write(const struct prefs *prefs, const struct org *org, struct buf *out)
{
    char quiet[32];
    out_key_string(out, "rule", slice_str(PREFS_RULE_NAMES[prefs_rule_in(prefs, org)]));
    if (!prefs_has_schedule(prefs)) return;
    snprintf(quiet, sizeof(quiet), "%02u:%02u-%02u:%02u", prefs->from / 60U, prefs->from % 60U,
             prefs->to / 60U, prefs->to % 60U);
    if (prefs->from != prefs->to) out_key_string(out, "quiet", slice_str(quiet));
    if (prefs->days != 0) write_days(prefs->days, out);
    out_key_string(out, "tz", slice_str(prefs->zone));
}
