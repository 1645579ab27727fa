/* chatd/db/integrations.h -- keys and rows of integrations. The keys are in the bot's stream
 * unless noted. */
#ifndef CHATD_DB_INTEGRATIONS_H_
#define CHATD_DB_INTEGRATIONS_H_

#include "chatd/db/rows.h"
#include "chatd/proto/ids.h"

/* channel/<hash of a normalized name> holds the id of the group (chatd/bots/apps/channel_names.h).
 */
#define USER_CHANNEL_NAME "channel/"
/* taken/<chat> holds the varint seq up to which the app has its events
 * (chatd/bots/apps/app_page.h). */
#define USER_APP_POSITION "taken/"
/* failing/<chat> exists while the app does not take the chat's next event. It holds the u64 time of
 * the first failure, and the varint HTTP status of the last one, or 0. */
#define USER_APP_FAILURE "failing/"
/* The id of a stored click starts with this if it is a ticket for Socket Mode. */
#define SOCKET_TICKET "s"

enum { COMMANDS_MAX = 50 }; /* The most slash commands in one group. */

/* Whether one of the stored slash commands in `rows` belongs to `bot`. Each starts with its bot. */
static inline bool commands_include(struct slice rows, struct slice bot)
{
    for (struct item_view item; next_item(&rows, &item);) {
        struct reader command = reader_of(item.value);
        if (slice_equal(read_slice(&command, ID_BYTES_MAX), bot)) return true;
    }
    return false;
}

#endif /* CHATD_DB_INTEGRATIONS_H_ */
