/* jepsen/year/people.h -- users whose messages the operator erases or lets expire. Their chats are
 * not recorded in the history.
 *
 * Thread and errors: see jepsen/year/site.h. */
#ifndef JEPSEN_YEAR_PEOPLE_H_
#define JEPSEN_YEAR_PEOPLE_H_

#include "jepsen/load/load.h"
#include "jepsen/year/site.h"

/* Connect as `user`, send "USER says 1." through "USER says COUNT." to a direct chat, and
 * disconnect. Call at most once per user and chat. */
void user_send_messages(struct site *site, struct load *load, const char *user, const char *chat,
                        unsigned count);

#endif /* JEPSEN_YEAR_PEOPLE_H_ */
