/* admin/cli/dates.c -- see dates.h. */
#include "admin/cli/dates.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

/* Return the number of seconds in the unit `name`, or 0 for an unknown unit. The match is
 * case-sensitive, because a user who types "M" may mean months rather than minutes. */
static int64_t unit_seconds(const char *name, size_t len)
{
    static const struct {
        const char *names[5];
        int64_t seconds;
    } UNITS[] = {{{"s", "sec", "secs", "second", "seconds"}, 1},
                 {{"m", "min", "mins", "minute", "minutes"}, 60},
                 {{"h", "hr", "hrs", "hour", "hours"}, 3600},
                 {{"d", "day", "days"}, 86400},
                 {{"w", "week", "weeks"}, 7 * 86400}};
    for (size_t i = 0; i < ARRAY_COUNT(UNITS); i++)
        for (size_t k = 0; k < ARRAY_COUNT(UNITS[i].names); k++) {
            const char *known = UNITS[i].names[k];
            if (known != NULL && strlen(known) == len && memcmp(known, name, len) == 0)
                return UNITS[i].seconds;
        }
    return 0;
}

/* Parse "12h", "1h30m" or "2 days ago". A huge value is capped. */
static bool seconds_parse(const char *value, int64_t *total_s)
{
    *total_s = 0;
    do {
        size_t digits = strspn(value, "0123456789");
        const char *unit = value + digits + strspn(value + digits, " ");
        size_t len = strspn(unit, "abcdefghijklmnopqrstuvwxyz");
        int64_t seconds = unit_seconds(unit, len);
        if (digits == 0 || digits > 9 || seconds == 0) return false;
        *total_s += strtoll(value, NULL, 10) * seconds;
        if (*total_s > UINT32_MAX) *total_s = UINT32_MAX;
        value = unit + len + strspn(unit + len, " ");
    } while (*value != '\0' && strcmp(value, "ago") != 0);
    return true;
}

static bool ago_parse(const char *value, int64_t *ms)
{
    int64_t ago_s, now_s = (int64_t)time(NULL);
    if (!seconds_parse(value, &ago_s)) return false;
    /* Clamp to 1 ms after the epoch, because 0 would mean that no time was given. */
    *ms = now_s > ago_s ? (now_s - ago_s) * 1000 : 1;
    return true;
}

int duration_parse(void *field, const char *value, const char **why)
{
    int64_t seconds;
    *why = "expected a duration with a unit, such as 60d, 8w or 12h";
    if (!seconds_parse(value, &seconds) || seconds == 0) return -1;
    *(int64_t *)field = seconds * 1000;
    return 0;
}

/* Parse the optional time zone: " UTC", "Z" or, if there is a time of day, an offset like
 * +02:00. */
static bool zone_parse(const char *text, bool has_time, long *offset_s)
{
    struct tm zone = {0};
    *offset_s = 0;
    if (*text == '\0' || strcasecmp(text, " UTC") == 0 || strcasecmp(text, "Z") == 0) return true;
    const char *end = has_time ? strptime(text, "%z", &zone) : NULL;
    *offset_s = zone.tm_gmtoff;
    return end != NULL && *end == '\0' && labs(*offset_s) <= 14 * 3600;
}

int date_parse(void *field, const char *value, const char **why)
{
    int64_t *ms = field;
    static const char *const FORMS[] = {"%Y-%m-%d", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S",
                                        "%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"};
    if (ago_parse(value, ms)) return 0;
    *why =
        "expected a duration before now (30m, 12h, 1h30m, 7d) or a date in UTC (2026-12-24, "
        "'2026-12-24 18:30')";
    for (size_t i = 0; i < ARRAY_COUNT(FORMS); i++) {
        struct tm parts = {0};
        const char *end = strptime(value, FORMS[i], &parts);
        long offset_s;
        /* Logs and JSON have fractions of a second, which no option needs. */
        if (end != NULL && end[0] == '.' && strchr(FORMS[i], 'S') != NULL)
            end += 1 + strspn(end + 1, "0123456789");
        if (end == NULL || !zone_parse(end, i > 0, &offset_s)) continue;
        int day = parts.tm_mday;
        /* timegm normalizes invalid dates (February 30 becomes March 2), so check below that the
         * day did not change. */
        *ms = ((int64_t)timegm(&parts) - offset_s) * 1000;
        *why = *ms > 0 ? "that month has no such day"
                       : "expected a date after 1970-01-01, with the year first";
        return *ms > 0 && parts.tm_mday == day ? 0 : -1;
    }
    return -1;
}

int past_date_parse(void *field, const char *value, const char **why)
{
    enum { CLOCK_ERROR_MS = 60 * 1000 };
    if (date_parse(field, value, why) != 0) return -1;
    *why = "that is in the future; times are in UTC, unless you add an offset such as +02:00";
    return *(int64_t *)field <= (int64_t)time(NULL) * 1000 + CLOCK_ERROR_MS ? 0 : -1;
}

int future_date_parse(void *field, const char *value, const char **why)
{
    int64_t *ms = field, now_ms = (int64_t)time(NULL) * 1000;
    if (strstr(value, "ago") == NULL && duration_parse(ms, value, why) == 0) {
        *ms += now_ms;
        return 0;
    }
    bool valid = date_parse(ms, value, why) == 0 && *ms > now_ms;
    *why = "expected a future date in UTC (2031-12-24, '2031-12-24 18:30') or a duration (30d)";
    return valid ? 0 : -1;
}

const char *date_text(int64_t time_ms, char out[DATE_TEXT_BYTES])
{
    struct tm parts;
    time_t seconds = (time_t)(time_ms / 1000);
    (void)gmtime_r(&seconds, &parts);
    strftime(out, DATE_TEXT_BYTES, "%Y-%m-%d %H:%M:%S UTC", &parts);
    return out;
}
