/* chatd/bots/bot.h -- bots: users that are programs, and come in by a token that can be taken
 * back.
 *
 * The id of a bot begins with BOT_ID, and the rest is chance: so whoever sees an event, a member or
 * a profile sees that it is a bot's. It has no account, and so gets neither password nor passkey: a
 * token that is taken back leaves no other way in.
 * Format:  a token is <id>.<secret>, as the cookie of a browser, and stored as that is, by a mark
 *          (chatd/db/schema.h, "a/s/<mark>"). Attribute "bot" names its owner: whoever made
 *          it, until an administrator adopts it. A bot is suspended while its owner lacks the right
 *          to make it (chatd/live/permit.h).
 *          Of a webhook: attribute "hook", the mark of its secret and its group; such a bot has no
 *          token, but an address (chatd/bots/incoming.h): whoever has that writes, and reads
 *          nothing.
 * Thread:  the loop's of the client. Requests are the caller's until done, which runs once.
 * Tests:   hooks_test */
#ifndef CHATD_BOTS_BOT_H_
#define CHATD_BOTS_BOT_H_

#include "chatd/accounts/account.h"
#include "chatd/db/access_rows.h"

enum { BOT_ID_BYTES = 4 + 15 };

/* What a new one begins with. */
struct bot {
    struct slice name, by; /* by: the user who makes it; empty for the operator. */
    struct slice chat;     /* Of a webhook; else empty. */
};

struct bot_act {
    /* ERR_NOT_FOUND: there is no such bot, or it was removed. */
    void (*done)(struct bot_act *act, int err);
    char user[BOT_ID_BYTES + 1];
    char token[COOKIE_BYTES_MAX + 1]; /* The new one. Of a webhook the end of its address. */
    struct client *client;            /* Private, as the rest. */
    struct env *env;
    struct client_query query;
    void (*changed)(void *act, int err);
    unsigned sets_count, checks_count;
    struct txn_set sets[2];
    struct client_txn txn;
    struct buf row, owner;
    char key[ACCESS_KEY_BYTES];
};

/* A new bot, and its token. All copied. */
void bot_make(struct bot_act *act, struct client *client, struct env *env, const struct bot *bot);
/* A new token; the old one ends, and who is connected by it is closed. user: copied. */
void bot_renew(struct bot_act *act, struct client *client, struct env *env, struct slice user);
/* Make `by` the owner, or the operator if that is empty. The previous owner knows the secret, so it
 * is replaced as by bot_renew. bot->chat: the group of a webhook; empty for other bots,
 * and then a webhook is not found. All copied. */
void bot_adopt(struct bot_act *act, struct client *client, struct env *env, struct slice user,
               const struct bot *bot);
/* Nobody comes in as this bot any more. Likewise. Its groups: chatd/bots/membership.h. */
void bot_remove(struct bot_act *act, struct client *client, struct env *env, struct slice user);

/* Of the end of a webhook's address: which bot it names, and the mark of the secret. False: it is
 * none. */
MUST_CHECK bool hook_read(struct slice text, char user[BOT_ID_BYTES + 1],
                          char mark[SECRET_MARK_BYTES + 1]);

#endif /* CHATD_BOTS_BOT_H_ */
