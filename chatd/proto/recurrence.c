/* chatd/proto/recurrence.c -- see recurrence.h.
 *
 * A `day` is a local date, counted in days since 1970. The rule selects days without regard to the
 * zone, and only the chosen day is converted to UTC. */
#include "chatd/proto/recurrence.h"

#include <stdio.h>
#include <time.h>

#include "chatd/proto/out.h"
#include "chatd/proto/time_zone.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    DAY_S = 24 * 3600,
    WEEK_DAYS = 7,
    YEAR_MONTHS = 12,
    INTERVAL_MAX = 99,
    START_S_MIN = 946684800, /* The year 2000. It keeps all days positive, in every zone. */
    START_BYTES = sizeof("2027-01-31T09:00"),
};
#define START_FORMAT "%Y-%m-%dT%H:%M"

static const char *const PERIOD_NAMES[] = {NULL, "day", "week", "month", "year"};

/* ---- the calendar ---- */

static struct tm parts_of(int64_t local_s)
{
    struct tm parts;
    time_t seconds = local_s;
    CHECK(gmtime_r(&seconds, &parts) != NULL);
    return parts;
}

/* Monday is 0. Day 0 was a Thursday. */
static unsigned weekday_of(int64_t day)
{
    return (unsigned)((day + 3) % WEEK_DAYS);
}

static int64_t round_up(int64_t count, int64_t step)
{
    return (count + step - 1) / step * step;
}

/* Return the day that is `months` after `start`, or the last day of that month if it is shorter. */
static int64_t months_after(const struct tm *start, int64_t months)
{
    struct tm same = {.tm_year = start->tm_year, .tm_mon = start->tm_mon + (int)months};
    struct tm last = same;
    same.tm_mday = start->tm_mday;
    last.tm_mon++; /* Day 0 of the next month is the last day of this one. */
    int64_t same_s = timegm(&same), last_s = timegm(&last);
    return (same_s < last_s ? same_s : last_s) / DAY_S;
}

static int64_t first_monthly_day(const struct recurrence *rule, int64_t from, int64_t step)
{
    struct tm start = parts_of(rule->start_s), now = parts_of(from * DAY_S);
    int64_t months =
        round_up((now.tm_year - start.tm_year) * YEAR_MONTHS + now.tm_mon - start.tm_mon, step);
    int64_t day = months_after(&start, months);
    return day >= from ? day : months_after(&start, months + step);
}

/* Weeks begin on Monday. The loop looks at two of them at most. */
static int64_t first_weekly_day(const struct recurrence *rule, int64_t from)
{
    int64_t start = rule->start_s / DAY_S, monday = start - weekday_of(start);
    for (int64_t day = from;; day++) {
        int64_t week = (day - monday) / WEEK_DAYS;
        if (week % rule->interval != 0) day = monday + round_up(week, rule->interval) * WEEK_DAYS;
        if (rule->weekdays >> weekday_of(day) & 1) return day;
    }
}

/* Return the first day, from `from` on, that has an occurrence. */
static int64_t first_day(const struct recurrence *rule, int64_t from)
{
    int64_t start = rule->start_s / DAY_S, interval = rule->interval;
    if (from < start) from = start;
    if (rule->period == PERIOD_DAY) return start + round_up(from - start, interval);
    if (rule->period == PERIOD_WEEK) return first_weekly_day(rule, from);
    return first_monthly_day(rule, from,
                             interval * (rule->period == PERIOD_YEAR ? YEAR_MONTHS : 1));
}

/* ---- local time ---- */

static bool find_offset(struct slice zone, int64_t time_s, int32_t *offset_s)
{
    char name[TIME_ZONE_BYTES_MAX + 1];
    snprintf(name, sizeof(name), "%.*s", (int)zone.len, (const char *)zone.data);
    return strlen(name) == zone.len && time_zone_offset(name, time_s * 1000, offset_s);
}

static int32_t offset_at(const struct recurrence *rule, int64_t time_s)
{
    int32_t offset_s = rule->offset_s;
    (void)find_offset(rule->zone, time_s, &offset_s);
    return offset_s;
}

/* Use the offset from before a change of clocks, unless only the new one fits. That handles both a
 * skipped and a repeated time. */
static int64_t to_utc_s(const struct recurrence *rule, int64_t local_s)
{
    int32_t before_s = offset_at(rule, local_s - DAY_S), after_s = offset_at(rule, local_s + DAY_S);
    bool changed = offset_at(rule, local_s - before_s) != before_s &&
                   offset_at(rule, local_s - after_s) == after_s;
    return local_s - (changed ? after_s : before_s);
}

int64_t recurrence_next(const struct recurrence *rule, int64_t after_ms)
{
    CHECK(rule->period != PERIOD_NONE);
    /* Begin two days early: one for the zone's offset, and one for a skipped time that has moved
     * past midnight. So the loop looks at five days at most. */
    for (int64_t day = after_ms / 1000 / DAY_S - 2;; day++) {
        day = first_day(rule, day);
        int64_t at_ms = to_utc_s(rule, day * DAY_S + rule->start_s % DAY_S) * 1000;
        if (at_ms > after_ms) return at_ms;
    }
}

/* ---- JSON ---- */

static struct slice format_start(int64_t start_s, char out[START_BYTES])
{
    struct tm parts = parts_of(start_s);
    return (struct slice){out, strftime(out, START_BYTES, START_FORMAT, &parts)};
}

static bool parse_start(struct slice text, int64_t *start_s)
{
    struct tm parts = {0};
    if (strptime(text.data, START_FORMAT, &parts) == NULL) return false;
    *start_s = timegm(&parts);
    /* The comparison rejects other spellings, and dates such as February 30. */
    return *start_s >= START_S_MIN &&
           slice_equal(format_start(*start_s, (char[START_BYTES]){0}), text);
}

static bool parse_weekdays(const struct value *days, unsigned *weekdays)
{
    if (!value_is(days, VALUE_ARRAY) || value_count(days) > WEEK_DAYS) return false;
    for (const struct value *day = NULL; (day = value_next(days, day)) != NULL;) {
        if (value_integer(day) < 1 || value_integer(day) > WEEK_DAYS) return false;
        *weekdays |= 1U << (value_integer(day) - 1);
    }
    return *weekdays != 0;
}

/* A field that is ignored, such as an end date, would give another schedule than the caller
 * wants. */
static bool has_unknown_field(const struct value *json)
{
    static const char *const FIELDS[] = {"every", "interval", "days", "start", "tz"};
    size_t known_count = 0;
    for (size_t i = 0; i < ARRAY_COUNT(FIELDS); i++)
        known_count += value_member(json, FIELDS[i]) != NULL;
    return known_count < value_count(json);
}

const char *recurrence_parse(const struct value *json, struct recurrence *out)
{
    *out = (struct recurrence){0};
    if (json != NULL && !value_is(json, VALUE_OBJECT)) return "must be an object";
    if (value_count(json) == 0) return NULL;
    if (has_unknown_field(json)) return "can only have every, interval, days, start and tz";
    const struct value *interval = value_member(json, "interval");
    const struct value *days = value_member(json, "days");
    struct recurrence rule = {.zone = value_string(value_member(json, "tz"))};
    for (enum period period = PERIOD_DAY; period <= PERIOD_YEAR; period++)
        if (slice_is(value_string(value_member(json, "every")), PERIOD_NAMES[period]))
            rule.period = period;
    if (rule.period == PERIOD_NONE) return "needs every: day, week, month or year";
    int64_t count = value_given(interval) ? value_integer(interval) : 1;
    if (count < 1 || count > INTERVAL_MAX) return "needs an interval from 1 to 99";
    rule.interval = (unsigned)count;
    if (!parse_start(value_string(value_member(json, "start")), &rule.start_s))
        return "needs start: a local time from the year 2000 on, such as 2027-01-31T09:00";
    if (rule.zone.len == 0 || !find_offset(rule.zone, rule.start_s, &rule.offset_s))
        return "needs tz: a time zone that the server knows, such as Europe/Berlin";
    if (value_given(days) && rule.period != PERIOD_WEEK)
        return "can have days only with every week";
    if (value_given(days) && !parse_weekdays(days, &rule.weekdays))
        return "needs days from 1 for Monday to 7 for Sunday";
    if (rule.weekdays == 0) rule.weekdays = 1U << weekday_of(rule.start_s / DAY_S);
    *out = rule;
    return NULL;
}

void recurrence_write(const struct recurrence *rule, struct buf *out)
{
    out_object(out);
    out_key_string(out, "every", slice_str(PERIOD_NAMES[rule->period]));
    out_key_uint(out, "interval", rule->interval);
    if (rule->period == PERIOD_WEEK) {
        out_key(out, "days");
        out_array(out);
        for (unsigned day = 0; day < WEEK_DAYS; day++)
            if (rule->weekdays >> day & 1) out_uint(out, day + 1);
        out_array_end(out);
    }
    out_key_string(out, "start", format_start(rule->start_s, (char[START_BYTES]){0}));
    out_key_string(out, "tz", rule->zone);
    out_object_end(out);
}

/* ---- the stored form ---- */

void recurrence_encode(const struct recurrence *rule, struct buf *out)
{
    buf_varint(out, rule->period);
    buf_varint(out, rule->interval);
    buf_varint(out, rule->weekdays);
    buf_varint(out, (uint64_t)rule->start_s);
    buf_varint(out, (uint64_t)(rule->offset_s + DAY_S));
    buf_slice(out, rule->zone);
}

struct recurrence recurrence_decode(struct reader *r)
{
    struct recurrence rule;
    rule.period = (enum period)read_bounded(r, PERIOD_YEAR);
    rule.interval = (unsigned)read_bounded(r, INTERVAL_MAX);
    rule.weekdays = (unsigned)read_bounded(r, (1U << WEEK_DAYS) - 1);
    rule.start_s = (int64_t)read_bounded(r, RECURRENCE_TIME_MS_MAX / 1000);
    rule.offset_s = (int32_t)read_bounded(r, UINT64_C(2) * DAY_S) - DAY_S;
    rule.zone = read_slice(r, TIME_ZONE_BYTES_MAX);
    if (rule.period == PERIOD_NONE || rule.interval == 0 || rule.weekdays == 0 ||
        rule.start_s < START_S_MIN)
        r->failed = true;
    return rule;
}
