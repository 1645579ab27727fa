/* chatd/bots/command.h -- slash commands: what somebody writes behind a / is asked of a server,
 * which answers to them alone or, by its bot, to the group.
 *
 * A command belongs to one group, and to a bot there: taken out of the group, it answers nobody.
 * Format:  attribute "k/<chat>/<name>" of the stream "hooks" (chatd/bots/relay.h): struct slash.
 *          Requests are signed (chatd/bots/signature.h); answers are those that Slack takes.
 * Thread:  the worker's. Bounds: COMMANDS_MAX of a group; each is asked as often as a webhook may
 * write. Tests:   hooks_test */
#ifndef CHATD_BOTS_COMMAND_H_
#define CHATD_BOTS_COMMAND_H_

#include "chatd/bots/signature.h"
#include "chatd/bots/slack.h"
#include "chatd/db/chat_codec.h"
#include "chatd/live/permit.h"
#include "chatd/live/visit.h"
#include "chatd/net/outgoing.h"
#include "raft/client/client.h"

enum {
    COMMANDS_MAX = 50,
    COMMAND_NAME_BYTES_MAX = 32,
    COMMAND_HELP_BYTES_MAX = 200,
    COMMAND_URL_BYTES_MAX = 1000,
    COMMAND_MS = 3000, /* For the answer; later ones come by its bot's webhook. */
};

struct slash {
    struct slice bot, url;
    struct slice key;  /* Of secret_sign. */
    struct slice help; /* For people: what it takes and does. */
};
void command_encode(const struct slash *command, struct buf *out);
/* Borrows from value. ERR_CORRUPT. */
MUST_CHECK int command_decode(struct slice value, struct slash *out);
/* True when name is one: small letters, digits, - and _, the first a letter. */
bool command_named(struct slice name);
/* The attribute's key; an empty name: what those of a group begin with. Borrowed from out. */
struct slice command_key(char out[CHAT_KEY_BYTES], struct slice chat, struct slice name);

/* Somebody asks. All zeroes at first; embedded in the request. */
struct command_ask {
    /* Once, on a later turn. fault NULL: message.text is for who asked, or empty; the caller frees
     * the message in any case. */
    void (*done)(struct command_ask *ask, const struct fault *fault);
    struct slack_message message;
    struct worker *worker; /* Private, as the rest. */
    struct client_query query;
    struct permit permit; /* The bot is one. */
    struct outgoing_request request;
    struct errand errand;
    struct signed_head head;
    struct buf body;
    char *url, *text;
    char chat[CHAT_BYTES_MAX + 1], user[ID_BYTES_MAX + 1], bot[ID_BYTES_MAX + 1];
    char name[COMMAND_NAME_BYTES_MAX + 1], key[CHAT_KEY_BYTES];
};
/* user, a member of chat who may write there, says /name text. done is set; all copied. */
void command_ask(struct command_ask *ask, struct worker *worker, struct slice chat,
                 struct slice user, struct slice name, struct slice text);

#endif /* CHATD_BOTS_COMMAND_H_ */
