/* chatd/proto/recurrence.h -- a calendar rule, such as "every other Monday at 9:00 in Berlin".
 *
 * A local time that a change of clocks skips is late by the length of the gap, so 2:30 becomes
 * 3:30. A local time that occurs twice counts the first time. A day that a month lacks becomes the
 * month's last day.
 * Thread: any; no state. Format: log/FORMAT.md, "Timers". Tests: recurrence_test. */
#ifndef CHATD_PROTO_RECURRENCE_H_
#define CHATD_PROTO_RECURRENCE_H_

#include "chatd/proto/value.h"

#define RECURRENCE_TIME_MS_MAX INT64_C(253402300799999) /* The end of the year 9999. */

/* The values are part of the storage format. */
enum period { PERIOD_NONE, PERIOD_DAY, PERIOD_WEEK, PERIOD_MONTH, PERIOD_YEAR };

struct recurrence {
    enum period period; /* PERIOD_NONE in a zeroed struct, which has no occurrences. */
    unsigned interval;  /* The number of periods from one that has occurrences to the next. */
    unsigned weekdays;  /* For PERIOD_WEEK: one bit for each day, starting with Monday. */
    int64_t start_s;    /* The local date and time of the start, counted as if it were in UTC. */
    struct slice zone;  /* Borrowed. */
    int32_t offset_s;   /* The zone's offset at the start, for servers that do not know the zone. */
};

/* Read the JSON object `repeat` of REFERENCE.md. NULL and an empty object give PERIOD_NONE. Returns
 * NULL, or what is wrong with the object. *out borrows from `json`. */
MUST_CHECK const char *recurrence_parse(const struct value *json, struct recurrence *out);
/* Append the rule as that JSON object. */
void recurrence_write(const struct recurrence *rule, struct buf *out);

/* Append the rule's stored form. */
void recurrence_encode(const struct recurrence *rule, struct buf *out);
/* Read the stored form, and fail the reader if it is invalid. The result borrows from `r`. */
struct recurrence recurrence_decode(struct reader *r);

/* Return the first occurrence that is later than `after_ms`. The rule must have a period. */
int64_t recurrence_next(const struct recurrence *rule, int64_t after_ms);

#endif /* CHATD_PROTO_RECURRENCE_H_ */
