/* chatd/db/meeting_link.h -- the template from which clients make links to an outside meeting
 * service, such as https://meet.example.org/{room}. It is a field of the organization's profile.
 *
 * Thread: any; no state. */
#ifndef CHATD_DB_MEETING_LINK_H_
#define CHATD_DB_MEETING_LINK_H_

#include "log/base/base.h"
#include "log/base/level.h"

#define ORG_MEETING_LINK "p/meeting"

enum { LEVEL_MEETING_LINK = LEVEL_OUTBOX, MEETING_LINK_BYTES_MAX = 256 };

#define MEETING_LINK_FORMAT \
    "an https URL with {room} after the host, such as https://meet.example.org/{room}"

/* Whether `link` has that format. It may have only characters that need no escaping in a URL. */
bool meeting_link_valid(struct slice link);

#endif /* CHATD_DB_MEETING_LINK_H_ */
