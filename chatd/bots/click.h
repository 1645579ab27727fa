/* chatd/bots/click.h -- the stored state of one click on a button or menu, which makes sure that
 * the bot acts on it at most once.
 *
 *     WAITING --one of the bot's connections takes it--> DELIVERED
 *     WAITING --nobody takes it in time----------------> MISSED
 *     CALLING --the bot's server returns 2xx-----------> DELIVERED
 *     CALLING --that server cannot be reached----------> MISSED
 *     CALLING --any other outcome----------------------> UNCONFIRMED
 *
 * Every write is conditional on the version that was read. A click is removed with the response
 * URLs, at the earliest after an hour.
 * Format: RESPONSES_CLICK in chatd/db/schema.h. Errors: those of db.h. Tests: actions_test. */
#ifndef CHATD_BOTS_CLICK_H_
#define CHATD_BOTS_CLICK_H_

#include "chatd/db/db.h"

enum { CLICK_KEY_BYTES_MAX = 128 };

/* These values are stored. */
enum click_state { CLICK_WAITING, CLICK_CALLING, CLICK_DELIVERED, CLICK_MISSED, CLICK_UNCONFIRMED };

struct click {
    struct slice id;
    uint64_t version; /* 0 if the click is not stored. */
    enum click_state state;
    int64_t time_ms;
    struct slice bot;
    struct slice taker; /* The `key` of the `action.take` that got the click, or empty. */
};

/* Read the click with click->id. If there is none, set only click->version, to 0. */
MUST_CHECK int click_read(struct task *task, struct click *click);
/* Store the click, and update its version. ERR_REJECTED: it has changed since it was read. */
MUST_CHECK int click_write(struct task *task, struct click *click);

#endif /* CHATD_BOTS_CLICK_H_ */
