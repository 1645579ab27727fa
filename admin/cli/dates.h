/* admin/cli/dates.h -- parses and formats the CLI's dates and durations. Dates are in UTC. */
#ifndef ADMIN_CLI_DATES_H_
#define ADMIN_CLI_DATES_H_

#include "chatd/proto/duration.h"
#include "raft/program/command_options.h"

/* Parse a date option into *field, an int64_t of milliseconds since 1970. Accepts the format of
 * date_text, ISO 8601, or a duration before now such as "12h". The result is never 0, so callers
 * can use 0 for an option that was not given. */
int date_parse(void *field, const char *value, const char **why);
#define OPTION_DATE(tag, field) .set = date_parse, OPTION_AT(tag, field, int64_t)
/* Like date_parse, but refuse a time in the future. */
MUST_CHECK int past_date_parse(void *field, const char *value, const char **why);
#define OPTION_PAST_DATE(tag, field) .set = past_date_parse, OPTION_AT(tag, field, int64_t)
/* Like date_parse, but a duration is after now, and a time in the past is refused. */
MUST_CHECK int future_date_parse(void *field, const char *value, const char **why);
#define OPTION_FUTURE_DATE(tag, field) .set = future_date_parse, OPTION_AT(tag, field, int64_t)

/* Format a time as "2026-12-24 18:30:00 UTC". Returns `out`. */
enum { DATE_TEXT_BYTES = 32 };
const char *date_text(int64_t time_ms, char out[DATE_TEXT_BYTES]);

/* Parse a duration such as "60d" into an int64_t of milliseconds, which is never 0. */
int duration_parse(void *field, const char *value, const char **why);
#define OPTION_DURATION(tag, field) .set = duration_parse, OPTION_AT(tag, field, int64_t)

#endif /* ADMIN_CLI_DATES_H_ */
