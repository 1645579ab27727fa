/* chatd/proto/posix_zone.c -- see posix_zone.h. Each reader advances *at past what it has read. */
#include "chatd/proto/posix_zone.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { HOUR_S = 3600, DAY_S = 24 * HOUR_S };

static bool skip(const char **at, char expected)
{
    bool found = **at == expected;
    *at += found;
    return found;
}

static int read_number(const char **at)
{
    char *end;
    unsigned long number = strtoul(*at, &end, 10);
    *at = end;
    return number < 1000 ? (int)number : 0;
}

/* Skip an abbreviation, such as CET or <-03>. */
static void skip_name(const char **at)
{
    *at += strcspn(*at, **at == '<' ? ">" : "+-,0123456789");
    (void)skip(at, '>');
}

/* Read [+|-]hh[:mm[:ss]] as seconds. */
static int32_t read_duration(const char **at)
{
    int sign = skip(at, '-') ? -1 : 1;
    int32_t seconds = read_number(at) * HOUR_S;
    for (int unit = 60; unit > 0 && skip(at, ':'); unit /= 60)
        seconds += read_number(at) * unit;
    return sign * seconds;
}

/* Read ",Mmonth.week.weekday[/time]", and get its local time in a year of struct tm. */
static bool read_change(const char **at, int year, int64_t *local_s)
{
    if (!skip(at, ',') || !skip(at, 'M')) return false;
    int month = read_number(at);
    int week = skip(at, '.') ? read_number(at) : 0;
    if (week == 0 || !skip(at, '.')) return false;
    /* Week 5 means the last seven days of the month. */
    struct tm from = {.tm_year = year,
                      .tm_mon = week == 5 ? month : month - 1,
                      .tm_mday = week == 5 ? -6 : 7 * week - 6};
    int64_t from_s = timegm(&from);
    int days = (read_number(at) + 7 - from.tm_wday) % 7;
    *local_s = from_s + (int64_t)days * DAY_S + (skip(at, '/') ? read_duration(at) : 2 * HOUR_S);
    return true;
}

bool posix_zone_offset(const char *rule, int64_t time_s, int32_t *offset_s)
{
    /* POSIX counts offsets westward. */
    skip_name(&rule);
    int32_t standard_s = -read_duration(&rule);
    skip_name(&rule);
    int32_t daylight_s = *rule == ',' ? standard_s + HOUR_S : -read_duration(&rule);
    struct tm date;
    int64_t start_s, end_s;
    if (gmtime_r(&(time_t){time_s + standard_s}, &date) == NULL ||
        !read_change(&rule, date.tm_year, &start_s) || !read_change(&rule, date.tm_year, &end_s))
        return false;
    bool started = time_s >= start_s - standard_s, ended = time_s >= end_s - daylight_s;
    /* In the southern hemisphere, daylight saving time spans the turn of the year. */
    bool is_daylight = start_s < end_s ? started && !ended : started || !ended;
    *offset_s = is_daylight ? daylight_s : standard_s;
    return true;
}
