/* jepsen/year/people.h -- people whose messages the operator erases, or lets expire. The history
 * does not know of their chats.
 *
 * Thread and errors: as jepsen/year/site.h. */
#ifndef JEPSEN_YEAR_PEOPLE_H_
#define JEPSEN_YEAR_PEOPLE_H_

#include "jepsen/load/load.h"
#include "jepsen/year/site.h"

/* user connects, says "USER says 1." to "USER says COUNT." in a direct chat, and leaves. Once for
 * each user and chat. */
void person_says(struct site *site, struct load *load, const char *user, const char *chat,
                 unsigned count);

#endif /* JEPSEN_YEAR_PEOPLE_H_ */
