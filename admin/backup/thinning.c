/* admin/backup/thinning.c -- see thinning.h. All periods are in UTC. */
#include "admin/backup/thinning.h"

#include <time.h>

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS };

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
