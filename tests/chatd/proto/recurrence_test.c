/* tests/chatd/proto/recurrence_test.c -- the occurrences of calendar rules. */
#include "chatd/proto/recurrence.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/proto/time_zone.h"
#include "log/base/pack.h"

#define MINUTES "%Y-%m-%d %H:%M"
#define DAILY(start, zone) "{'every':'day','start':'" start "','tz':'" zone "'}"
#define IN_UTC(fields, start) "{" fields ",'start':'" start "T09:00','tz':'UTC'}"

static struct values document; /* Each test runs in its own process. */
static struct buf stored;

static void tear_down(void)
{
    values_free(&document);
    buf_free(&stored);
}
TestSuite(recurrence, .fini = tear_down, .timeout = 60);

/* In `template`, ' stands for ". */
static const char *parse(const char *template, struct recurrence *rule)
{
    static char text[256];
    snprintf(text, sizeof(text), "%s", template);
    for (char *at = text; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    values_free(&document);
    const struct value *json = values_read(slice_str(text), 4, &document);
    cr_assert_not_null(json, "%s", text);
    return recurrence_parse(json, rule);
}

/* Return the rule as it is after it has been stored and read again. */
static struct recurrence rule_of(const char *template)
{
    struct recurrence rule;
    const char *why = parse(template, &rule);
    cr_assert_null(why, "%s", why);
    stored.len = 0;
    recurrence_encode(&rule, &stored);
    struct reader r = reader_of(buf_bytes(&stored));
    rule = recurrence_decode(&r);
    cr_assert(!r.failed && reader_left(&r) == 0);
    return rule;
}

static int64_t ms_of(const char *utc)
{
    struct tm parts = {0};
    cr_assert_not_null(strptime(utc, MINUTES, &parts));
    return timegm(&parts) * 1000;
}

/* Expect these consecutive occurrences after the first argument. All are in UTC. */
#define EXPECT(template, ...) expect(rule_of(template), (const char *[]){__VA_ARGS__, NULL})
static void expect(struct recurrence rule, const char *const times[])
{
    for (size_t i = 1; times[i] != NULL; i++) {
        int64_t at_ms = ms_of(times[i]), found_ms = recurrence_next(&rule, ms_of(times[i - 1]));
        cr_expect_eq(found_ms, at_ms, "%s is off by %lld minutes", times[i],
                     (long long)(found_ms - at_ms) / 60000);
        cr_expect_eq(recurrence_next(&rule, at_ms - 1), at_ms, "just before %s", times[i]);
    }
}

Test(recurrence, nothing_occurs_before_the_start)
{
    EXPECT(DAILY("2027-03-10T09:00", "UTC"), "1970-01-01 00:00", "2027-03-10 09:00");
    EXPECT(IN_UTC("'every':'week','days':[1,5]", "2027-03-10"), "2027-01-01 00:00",
           "2027-03-12 09:00", "2027-03-15 09:00", "2027-03-19 09:00");
}

Test(recurrence, intervals_count_from_the_start_also_after_a_gap)
{
    EXPECT(IN_UTC("'every':'day','interval':3", "2027-01-01"), "2027-02-01 00:00",
           "2027-02-03 09:00", "2027-02-06 09:00");
    EXPECT(IN_UTC("'every':'week','interval':2,'days':[7,1]", "2026-12-23"), "2026-12-01 00:00",
           "2026-12-27 09:00", "2027-01-04 09:00", "2027-01-10 09:00", "2027-01-18 09:00");
    EXPECT(IN_UTC("'every':'week','interval':3", "2027-01-06"), "2027-03-01 00:00",
           "2027-03-10 09:00", "2027-03-31 09:00");
    EXPECT(IN_UTC("'every':'month','interval':5", "2027-01-15"), "2027-07-01 00:00",
           "2027-11-15 09:00", "2028-04-15 09:00");
}

Test(recurrence, a_short_month_uses_its_last_day_and_the_next_month_recovers)
{
    EXPECT(IN_UTC("'every':'month'", "2027-12-31"), "2028-01-01 00:00", "2028-01-31 09:00",
           "2028-02-29 09:00", "2028-03-31 09:00", "2028-04-30 09:00", "2028-05-31 09:00");
    EXPECT(IN_UTC("'every':'year'", "2028-02-29"), "2029-01-01 00:00", "2029-02-28 09:00",
           "2030-02-28 09:00", "2031-02-28 09:00", "2032-02-29 09:00");
}

Test(recurrence, the_local_time_stays_when_the_clocks_change)
{
    EXPECT(DAILY("2027-01-01T09:00", "America/New_York"), "2027-03-13 00:00", "2027-03-13 14:00",
           "2027-03-14 13:00", "2027-03-15 13:00");
    /* The system's files end in 2037. */
    EXPECT(DAILY("2027-01-01T09:00", "Europe/Berlin"), "2050-10-29 00:00", "2050-10-29 07:00",
           "2050-10-30 08:00");
}

/* The system's files list no transitions after 2037. Compare with the C library, which reads the
 * same files, once a week and on both sides of each change. */
Test(recurrence, offsets_after_2037_follow_the_rule_in_the_zone_file)
{
    static const char *const ZONES[] = {
        "Africa/Cairo",         "America/Nuuk",     "America/Ojinaga", "America/Ciudad_Juarez",
        "America/Scoresbysund", "America/Santiago", "Europe/Dublin",   "Australia/Lord_Howe",
        "Pacific/Chatham",      "Antarctica/Troll"};
    time_t from = ms_of("2040-01-01 00:00") / 1000, to = ms_of("2041-01-02 00:00") / 1000;
    for (size_t i = 0; i < ARRAY_COUNT(ZONES); i++) {
        setenv("TZ", ZONES[i], 1);
        tzset();
        struct tm before, after;
        for (time_t at = from; at < to; at += 1800) {
            int32_t offset_s;
            localtime_r(&(time_t){at - 1}, &before);
            localtime_r(&at, &after);
            if (before.tm_gmtoff == after.tm_gmtoff && at % (7 * 86400) != 0) continue;
            cr_assert(time_zone_offset(ZONES[i], at * 1000 - 1, &offset_s), "%s", ZONES[i]);
            cr_expect_eq(offset_s, before.tm_gmtoff, "%s before %ld", ZONES[i], at);
            cr_assert(time_zone_offset(ZONES[i], at * 1000, &offset_s));
            cr_expect_eq(offset_s, after.tm_gmtoff, "%s at %ld", ZONES[i], at);
        }
    }
}

Test(recurrence, a_skipped_time_occurs_once_after_the_gap)
{
    EXPECT(DAILY("2027-01-01T02:30", "Europe/Berlin"), "2027-03-27 00:00", "2027-03-27 01:30",
           "2027-03-28 01:30", "2027-03-29 00:30");
    EXPECT(DAILY("2027-01-01T02:15", "Australia/Lord_Howe"), "2027-10-01 00:00", "2027-10-01 15:45",
           "2027-10-02 15:45", "2027-10-03 15:15");
    EXPECT(DAILY("2022-01-01T00:00", "America/Santiago"), "2022-09-10 00:00", "2022-09-10 04:00",
           "2022-09-11 04:00", "2022-09-12 03:00");
    /* Samoa had no December 30 in 2011. */
    EXPECT(DAILY("2011-01-01T09:00", "Pacific/Apia"), "2011-12-29 00:00", "2011-12-29 19:00",
           "2011-12-30 19:00", "2011-12-31 19:00");
}

Test(recurrence, a_repeated_time_occurs_only_the_first_time)
{
    EXPECT(DAILY("2027-01-01T02:30", "Europe/Berlin"), "2027-10-30 00:00", "2027-10-30 00:30",
           "2027-10-31 00:30", "2027-11-01 01:30");
    EXPECT(DAILY("2027-01-01T01:00", "America/New_York"), "2027-11-07 00:00", "2027-11-07 05:00",
           "2027-11-08 06:00");
}

Test(recurrence, weekdays_are_those_of_the_zone)
{
    EXPECT("{'every':'week','days':[1],'start':'2027-01-01T00:30','tz':'Pacific/Kiritimati'}",
           "2027-01-01 00:00", "2027-01-03 10:30", "2027-01-10 10:30");
    EXPECT("{'every':'week','days':[1],'start':'2027-01-01T23:30','tz':'Pacific/Pago_Pago'}",
           "2027-01-01 00:00", "2027-01-05 10:30", "2027-01-12 10:30");
}

Test(recurrence, a_server_that_lacks_the_zone_uses_the_stored_offset)
{
    struct recurrence rule = rule_of(DAILY("2027-01-01T09:00", "America/New_York"));
    rule.zone = slice_str("Nowhere/Town");
    expect(rule, (const char *[]){"2027-07-01 00:00", "2027-07-01 14:00", NULL});
}

Test(recurrence, an_invalid_rule_is_refused_with_the_name_of_its_field)
{
    static const char *const CASES[][2] = {
        {"[]", "object"},
        {IN_UTC("'every':'hour'", "2027-01-01"), "needs every"},
        {IN_UTC("'every':'day','until':1", "2027-01-01"), "can only have"},
        {IN_UTC("'every':'day','interval':0", "2027-01-01"), "an interval"},
        {IN_UTC("'every':'day','interval':100", "2027-01-01"), "an interval"},
        {IN_UTC("'every':'day','interval':'2'", "2027-01-01"), "an interval"},
        {IN_UTC("'every':'day','days':[1]", "2027-01-01"), "days only"},
        {IN_UTC("'every':'week','days':[]", "2027-01-01"), "needs days"},
        {IN_UTC("'every':'week','days':[0]", "2027-01-01"), "needs days"},
        {IN_UTC("'every':'week','days':[8]", "2027-01-01"), "needs days"},
        {DAILY("2027-02-30T09:00", "UTC"), "needs start"},
        {DAILY("1999-12-31T23:59", "UTC"), "needs start"},
        {DAILY("2027-01-01T09:00Z", "UTC"), "needs start"},
        {DAILY("2027-01-01T09:00", ""), "needs tz"},
        {DAILY("2027-01-01T09:00", "Nowhere/Town"), "needs tz"},
        {DAILY("2027-01-01T09:00", "UTC\\u0000x"), "needs tz"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        const char *why = parse(CASES[i][0], &(struct recurrence){0});
        cr_expect(why != NULL && strstr(why, CASES[i][1]) != NULL, "%s", CASES[i][0]);
    }
}
