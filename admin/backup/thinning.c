/* admin/backup/thinning.c -- see thinning.h. All periods are in UTC. */
#include "admin/backup/thinning.h"

#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS, PERIODS_MAX = 1000000 };

#define KEEP(field, units) OPTION_NUMBER(thinning_rules, field, 1, PERIODS_MAX, units, 0)
const struct command_option THINNING_OPTIONS[] = {
    {"keep-last", "N", "Keep the last N backups", KEEP(last, "backups")},
    {"keep-hourly", "N", "Keep the newest backup of each of the last N hours that have one",
     KEEP(hourly, "hours")},
    {"keep-daily", "N", "Do the same for days, which begin at 00:00 UTC", KEEP(daily, "days")},
    {"keep-weekly", "N", "Do the same for weeks, which begin on Monday", KEEP(weekly, "weeks")},
    {"keep-monthly", "N", "Do the same for months", KEEP(monthly, "months")},
    {"keep-months", "N", "Keep all backups in the subfolders of the last N months that have any",
     KEEP(whole_months, "months")},
    {0},
};

bool thinning_has_rules(const struct thinning_rules *rules)
{
    return memcmp(rules, &(struct thinning_rules){0}, sizeof(*rules)) != 0;
}

bool thinning_widen(struct thinning_rules *rules, const struct thinning_rules *other)
{
    const struct thinning_rules old = *rules;
    *rules = (struct thinning_rules){
        MAX(old.last, other->last),       MAX(old.hourly, other->hourly),
        MAX(old.daily, other->daily),     MAX(old.weekly, other->weekly),
        MAX(old.monthly, other->monthly), MAX(old.whole_months, other->whole_months)};
    if (!thinning_has_rules(&old) || !thinning_has_rules(other))
        *rules = (struct thinning_rules){0};
    return memcmp(rules, &old, sizeof(old)) != 0;
}

bool thinning_parse(const char *text, struct thinning_rules *out)
{
    char why[OPTIONS_WHY_BYTES], *words = mem_string(slice_str(text)), *rest;
    struct thinning_rules rules = {0};
    bool valid = true;
    for (char *flag = strtok_r(words, " \t=", &rest); valid && flag != NULL;
         flag = strtok_r(NULL, " \t=", &rest)) {
        void *field;
        const char *value = strtok_r(NULL, " \t", &rest);
        const struct command_option *option =
            strncmp(flag, "--", 2) == 0
                ? command_options_find(THINNING_OPTIONS, &rules, flag, &field)
                : NULL;
        valid = option != NULL && value != NULL &&
                command_option_set(option, flag, field, value, why) == 0;
    }
    free(words);
    if (valid) *out = rules;
    return valid;
}

const char *thinning_text(struct task *task, const struct thinning_rules *rules)
{
    const char *text = "";
    for (const struct command_option *option = THINNING_OPTIONS; option->name != NULL; option++) {
        uint64_t count;
        memcpy(&count, (const char *)rules + option->offset, sizeof(count));
        if (count > 0) text = task_format(task, "%s --%s %" PRIu64, text, option->name, count).data;
    }
    return text + (text[0] == ' ');
}

static int64_t hour_of(int64_t time_ms)
{
    return time_ms / HOUR_MS;
}

static int64_t day_of(int64_t time_ms)
{
    return time_ms / DAY_MS;
}

static int64_t week_of(int64_t time_ms)
{
    return (day_of(time_ms) + 3) / 7; /* Weeks begin on Monday, and day 0 was a Thursday. */
}

static int64_t month_of(int64_t time_ms)
{
    struct tm date = {0};
    (void)gmtime_r(&(time_t){time_ms / 1000}, &date);
    return 12 * (int64_t)date.tm_year + date.tm_mon;
}

int64_t thinning_month_start_ms(int64_t time_ms, uint64_t months)
{
    int month = (int)(month_of(time_ms) + (int64_t)months);
    return 1000 *
           (int64_t)timegm(&(struct tm){.tm_year = month / 12, .tm_mon = month % 12, .tm_mday = 1});
}

int64_t thinning_expiry_ms(const struct thinning_rules *rules, int64_t time_ms, int64_t every_ms)
{
    uint64_t months = MAX(rules->monthly, rules->whole_months);
    const struct {
        uint64_t count;
        int64_t period_ms;
    } spans[] = {{rules->last, 0},
                 {rules->hourly, HOUR_MS},
                 {rules->daily, DAY_MS},
                 {rules->weekly, INT64_C(7) * DAY_MS},
                 {months, 0}};
    int64_t end_ms = thinning_month_start_ms(time_ms, 1),
            expiry_ms = thinning_month_start_ms(time_ms, months);
    for (size_t i = 0; i < ARRAY_COUNT(spans); i++) {
        int64_t span_ms = (int64_t)spans[i].count * MAX(spans[i].period_ms, every_ms);
        expiry_ms = MAX(expiry_ms, end_ms + span_ms);
    }
    return expiry_ms + every_ms; /* A period counts only once it has a backup. */
}

/* Keep the newest backup in each of the last `periods` periods. `period_of` maps a time to its
 * period. If it is NULL, each backup counts as one period. */
static void keep_periods(struct thinning_backup backups[], size_t count, uint64_t periods,
                         int64_t (*period_of)(int64_t time_ms))
{
    int64_t previous = INT64_MAX;
    for (size_t i = count; periods > 0 && i-- > 0;) {
        int64_t period = period_of != NULL ? period_of(backups[i].time_ms) : (int64_t)i;
        if (backups[i].damaged || period == previous) continue;
        backups[i].kept = true;
        /* The backups' timestamps are out of order, so the clock was wrong. Keep this backup, but
         * do not count its period. */
        if (period > previous) continue;
        previous = period;
        periods--;
    }
    size_t oldest = 0;
    while (oldest < count && backups[oldest].damaged)
        oldest++;
    if (periods > 0 && oldest < count) backups[oldest].kept = true;
}

static void keep_whole_months(struct thinning_backup backups[], size_t count, uint64_t months)
{
    for (size_t i = count; months > 0 && i-- > 0;) {
        backups[i].kept = true;
        if (i > 0 && backups[i].subfolder != NULL &&
            memcmp(backups[i].subfolder, backups[i - 1].subfolder, MONTH_BYTES) != 0)
            months--;
    }
}

/* Keep the last backup before each restore or rollback, unless all older backups are being deleted.
 * Restoring an older backup requires the final revocations of the old history, and those are in the
 * last backup's subfolder. */
static void keep_ends_of_histories(struct thinning_backup backups[], size_t count)
{
    bool any_kept = false;
    for (size_t i = 0; i + 1 < count; i++) {
        const struct thinning_backup *one = &backups[i], *next = one + 1;
        any_kept |= one->kept;
        if (one->subfolder == next->subfolder) continue;
        if (one->cluster != next->cluster ||
            memcmp(one->subfolder, next->subfolder, MONTH_BYTES) == 0)
            backups[i].kept = any_kept;
    }
}

void thinning_choose(const struct thinning_rules *rules, struct thinning_backup backups[],
                     size_t count)
{
    if (count > 0) backups[count - 1].kept = true;
    keep_periods(backups, count, rules->last, NULL);
    keep_periods(backups, count, rules->hourly, hour_of);
    keep_periods(backups, count, rules->daily, day_of);
    keep_periods(backups, count, rules->weekly, week_of);
    keep_periods(backups, count, rules->monthly, month_of);
    keep_whole_months(backups, count, rules->whole_months);
    keep_ends_of_histories(backups, count);
}
