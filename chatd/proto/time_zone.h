/* chatd/proto/time_zone.h -- the offset from UTC in a named time zone.
 *
 * Thread: any. Each thread rereads a zone's file about once a minute, so tzdata updates take effect
 * without a restart. */
#ifndef CHATD_PROTO_TIME_ZONE_H_
#define CHATD_PROTO_TIME_ZONE_H_

#include "log/base/base.h"

enum { TIME_ZONE_BYTES_MAX = 64 }; /* The longest name of a zone. */

/* Get the UTC offset of `zone` at `time_ms`. `zone` is a name such as "Europe/London", or empty for
 * UTC. Returns false, leaving *offset_s unchanged, if the zone is unknown. */
bool time_zone_offset(const char *zone, int64_t time_ms, int32_t *offset_s);

#endif /* CHATD_PROTO_TIME_ZONE_H_ */
