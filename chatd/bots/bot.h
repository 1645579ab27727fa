/* chatd/bots/bot.h -- bots: users that are programs, and log in with a token that can be revoked.
 *
 * A bot's id is the prefix BOT_ID plus a random part, so bots are recognizable in events, member
 * lists and profiles. A bot has no account, password or passkey, so revoking its token locks it
 * out.
 *
 * A bot is owned by the user who created it, until an administrator adopts it (takes it over). A
 * bot that reads messages is suspended while its owner lacks the permission to create it
 * (chatd/live/permit.h).
 *
 * An incoming webhook is a bot with a URL instead of a token (chatd/bots/incoming.h). Anyone who
 * has the URL can write to its group, but cannot read anything. It keeps working when its
 * owner leaves.
 * Format: a token is <id>.<secret>, and is stored like a browser's cookie, under USER_BROWSER. See
 *         also USER_BOT and USER_HOOK in chatd/db/schema.h.
 * Errors: ERR_NOT_FOUND if there is no such bot, or it was removed. Otherwise those of db.h.
 * Tests:  hooks_test. */
#ifndef CHATD_BOTS_BOT_H_
#define CHATD_BOTS_BOT_H_

#include "chatd/bots/hook_format.h"
#include "chatd/db/outbox/intent.h"
#include "chatd/proto/secret.h"

extern const struct intent_kind BOT_SETUP_INTENT, BOT_REMOVAL_INTENT;

enum { BOT_ID_BYTES = 4 + 15 };

enum { TOKEN_DAYS_MAX = 3650 };
enum token_scope { SCOPE_ALL, SCOPE_POST, SCOPES };
extern const char *const TOKEN_SCOPE_NAMES[SCOPES];

/* The limits of a bot's tokens. A zeroed struct means none. They are stored with the bot, as two
 * varints in USER_TOKEN_LIMITS, so that a new token is no more powerful than the old one. */
struct token_limits {
    enum token_scope scope;
    uint32_t days; /* Each token's lifetime, or 0 for no expiry. */
};
#define WHY_NO_TOKEN_LIMITS "a token cannot be limited until the cluster's upgrade is finished"
/* Whether the cluster can enforce these limits. Version 0.5 would ignore them. */
bool token_limits_supported(struct task *task, struct token_limits limits);

/* The id and token that these functions return are in the task's memory, and are also C strings. */
struct bot {
    struct slice id, name;
    struct slice owner;      /* Empty if no user owns the bot, as when an operator created it. */
    struct slice chat;       /* The group of an incoming webhook. Empty for other bots. */
    struct slice token;      /* The login token, or for a webhook, the last segment of its URL. */
    enum hook_format format; /* Of an incoming webhook. */
    struct slice secret;     /* The signing secret of an incoming webhook in GitHub's format. */
    struct token_limits limits; /* Those of the next token. */
    int64_t until_ms;           /* When the token expires, or 0. */
    bool mentions;    /* Whether mentions in an incoming webhook's messages notify users. */
    bool provisional; /* The bot is removed again unless bot_settle keeps it. */
};

/* Read the `limits` and `until_ms` of bot->id. Call this before bot_renew or bot_adopt. */
MUST_CHECK int bot_read_limits(struct task *task, struct bot *bot);
/* Make `txn`, which is on a bot's stream, invalidate the URL of its webhook, if it has one. */
MUST_CHECK int bot_revoke_url(struct db_txn *txn);

/* Create a bot from the `name`, `owner`, `chat`, `format`, `limits`, `mentions` and `provisional`
 * fields, and fill in `id`, `token`, `secret` and `until_ms`. */
MUST_CHECK int bot_create(struct task *task, struct bot *bot);
/* Issue a new token for bot->id. This revokes the old token and closes the connections that use
 * it. */
MUST_CHECK int bot_renew(struct task *task, struct bot *bot);
/* Make bot->owner the new owner of bot->id. Like bot_renew, this replaces the token, because the
 * previous owner knows it. For a webhook, bot->chat must be set, or the result is ERR_NOT_FOUND. */
MUST_CHECK int bot_adopt(struct task *task, struct bot *bot);
/* Like bot_adopt, but issue no new token. This is for an outgoing webhook, which needs none. */
MUST_CHECK int bot_transfer(struct task *task, const struct bot *bot);
/* End the setup of a provisional bot. Keep it if `err` is 0, and otherwise remove it and return
 * `err`. Returns ERR_BUSY if the setup took so long that the outbox has removed the bot. */
MUST_CHECK int bot_settle(struct task *task, const struct bot *bot, int err);
/* Deactivate the bot if it is still active, and remove it from all groups on behalf of the user
 * `by`. Returns ERR_NO_STREAM if there is no user with this id. */
MUST_CHECK int bot_remove(struct task *task, struct slice id, struct slice by);

/* Count the keys of HOOKS_STREAM that have this prefix, up to max. */
MUST_CHECK int hooks_count(struct task *task, struct slice prefix, unsigned max, unsigned *count);

/* Split the last segment of a webhook's URL into the bot's id and the hash of the secret. Returns
 * false if `text` is malformed. */
MUST_CHECK bool hook_parse(struct slice text, char id[BOT_ID_BYTES + 1],
                           char hash[SECRET_HASH_BYTES + 1]);

#endif /* CHATD_BOTS_BOT_H_ */
