/* chatd/proto/posix_zone.h -- evaluates a POSIX time zone rule, such as the one at the end of a
 * TZif file: "CET-1CEST,M3.5.0,M10.5.0/3".
 *
 * Thread: any; no state. Format: RFC 8536. Tests: recurrence_test. */
#ifndef CHATD_PROTO_POSIX_ZONE_H_
#define CHATD_PROTO_POSIX_ZONE_H_

#include "log/base/base.h"

/* Get the UTC offset at `time_s`. Returns false, leaving *offset_s unchanged, unless `rule` has
 * daylight saving time with dates of the form Mm.w.d. tzdata has no others. */
bool posix_zone_offset(const char *rule, int64_t time_s, int32_t *offset_s);

#endif /* CHATD_PROTO_POSIX_ZONE_H_ */
