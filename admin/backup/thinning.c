/* admin/backup/thinning.c -- see thinning.h. All periods are in UTC. */
#include "admin/backup/thinning.h"

#include <sys/param.h>
#include <time.h>

#include "admin/backup/repository/counts.h"

#define STORED_PREFIX "--keep-"

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS, PERIODS_MAX = 1000000 };

static const struct count_names RULE_NAMES = {
    (const char *const[]){"last", "hourly", "daily", "weekly", "monthly", "months", NULL},
    PERIODS_MAX};

bool thinning_has_rules(const struct thinning_rules *rules)
{
    return memcmp(rules, &(struct thinning_rules){0}, sizeof(*rules)) != 0;
}

void thinning_widen(struct thinning_rules *rules, const struct thinning_rules *other)
{
    bool keeps_all = !thinning_has_rules(rules) || !thinning_has_rules(other);
    for (size_t i = 0; i < THINNING_RULES; i++)
        rules->of[i] = keeps_all ? 0 : MAX(rules->of[i], other->of[i]);
}

bool thinning_parse(const char *text, struct thinning_rules *out)
{
    struct thinning_rules rules = {0};
    bool valid =
        strcmp(text, "all") == 0 || counts_parse(&RULE_NAMES, STORED_PREFIX, text, rules.of);
    if (valid) *out = rules;
    return valid;
}

int thinning_parse_option(const char *text, struct thinning_rules *out)
{
    /* A bare number could mean days as well as backups. */
    bool is_bare = text[0] != '\0' && text[strspn(text, "0123456789 ,=")] == '\0';
    return !is_bare && thinning_parse(text, out)
               ? 0
               : cli_fail(EXIT_USAGE,
                          "--keep %s: expected 'all', or a list such as " THINNING_DEFAULT
                          " with the rules last, hourly, daily, weekly, monthly and months",
                          text);
}

const char *thinning_text(struct task *task, const struct thinning_rules *rules)
{
    return counts_text(task, &RULE_NAMES, rules->of);
}

const char *thinning_stored_text(struct task *task, const struct thinning_rules *rules)
{
    const char *text = "";
    for (size_t i = 0; i < THINNING_RULES; i++)
        if (rules->of[i] > 0)
            text = task_format(task, "%s " STORED_PREFIX "%s %" PRIu64, text, RULE_NAMES.names[i],
                               rules->of[i])
                       .data;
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
    uint64_t months = MAX(rules->of[KEEP_MONTHLY], rules->of[KEEP_MONTHS]);
    const struct {
        uint64_t count;
        int64_t period_ms;
    } spans[] = {{rules->of[KEEP_LAST], 0},
                 {rules->of[KEEP_HOURLY], HOUR_MS},
                 {rules->of[KEEP_DAILY], DAY_MS},
                 {rules->of[KEEP_WEEKLY], INT64_C(7) * DAY_MS},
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
    keep_periods(backups, count, rules->of[KEEP_LAST], NULL);
    keep_periods(backups, count, rules->of[KEEP_HOURLY], hour_of);
    keep_periods(backups, count, rules->of[KEEP_DAILY], day_of);
    keep_periods(backups, count, rules->of[KEEP_WEEKLY], week_of);
    keep_periods(backups, count, rules->of[KEEP_MONTHLY], month_of);
    keep_whole_months(backups, count, rules->of[KEEP_MONTHS]);
    keep_ends_of_histories(backups, count);
}
