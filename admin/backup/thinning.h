/* admin/backup/thinning.h -- chooses the backups to keep.
 *
 * Each rule keeps the newest backup in each of the last N periods (hours, days and so on), counting
 * only periods that have a backup. A rule with periods to spare also keeps the oldest backup. No
 * rule looks at the current time, so a long pause in the backups does not cause extra deletions.
 *
 * Thread: any; no state. Tests: series_test. */
#ifndef ADMIN_BACKUP_THINNING_H_
#define ADMIN_BACKUP_THINNING_H_

#include "admin/backup/series.h"

enum thinning_rule {
    KEEP_LAST,
    KEEP_HOURLY,
    KEEP_DAILY,
    KEEP_WEEKLY,
    KEEP_MONTHLY,
    KEEP_MONTHS, /* Keeps all backups in the folders of the last N months. */
    THINNING_RULES
};

/* How many periods each rule keeps. A rule of 0 keeps nothing, but without any, all is kept. */
struct thinning_rules {
    uint64_t of[THINNING_RULES];
};

#define THINNING_DEFAULT "hourly=48,daily=30"
#define THINNING_HELP                                                                          \
    "Keep the newest backup of each of the last N periods that have one: a list of hourly=N, " \
    "daily=N, weekly=N and monthly=N; also last=N backups, every backup of months=N, or all"

bool thinning_has_rules(const struct thinning_rules *rules); /* Whether any rule is set. */
/* Parse either kind of text. Returns false for other text. */
MUST_CHECK bool thinning_parse(const char *text, struct thinning_rules *out);
/* Parse the value of --keep. Returns 0, or an exit code after printing an error. */
MUST_CHECK int thinning_parse_option(const char *text, struct thinning_rules *out);
/* Return text such as "daily=30", or as a repository stores it, "--keep-daily 30". */
const char *thinning_text(struct task *task, const struct thinning_rules *rules);
const char *thinning_stored_text(struct task *task, const struct thinning_rules *rules);
/* Widen `rules` to keep all that `other` keeps. */
void thinning_widen(struct thinning_rules *rules, const struct thinning_rules *other);
/* Return the start of the month that is `months` after that of `time_ms`. */
int64_t thinning_month_start_ms(int64_t time_ms, uint64_t months);
/* Return when the rules stop keeping any backup of the month of `time_ms`, provided that a backup
 * is made every `every_ms`. */
int64_t thinning_expiry_ms(const struct thinning_rules *rules, int64_t time_ms, int64_t every_ms);

struct thinning_backup {
    const char *subfolder; /* The name of the backup's monthly subfolder, or NULL. Borrowed. */
    uint64_t number, cluster;
    int64_t time_ms;
    bool damaged; /* The backup's manifest is damaged, so `time_ms` is unknown. */
    bool kept;
};

/* Set `kept` in each of `backups`, which must be sorted oldest first. The newest is always kept. */
void thinning_choose(const struct thinning_rules *rules, struct thinning_backup backups[],
                     size_t count);

#endif /* ADMIN_BACKUP_THINNING_H_ */
