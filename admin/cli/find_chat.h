/* admin/cli/find_chat.h -- resolves a command's chat argument to a chat id. The argument is an id
 * or a group's title.
 *
 * An argument that starts with c/ or d/ is always treated as an id. Otherwise a user could hijack a
 * command by using another chat's id as a title. A title must match exactly one group, byte for
 * byte.
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after printing an error. */
#ifndef ADMIN_CLI_FIND_CHAT_H_
#define ADMIN_CLI_FIND_CHAT_H_

#include "admin/cli/cli.h"
#include "chatd/db/directory.h"

#define CHAT_ARGUMENT_HELP "CHAT is a chat id from `parley chat list`, or a channel's exact title."

enum find_kind {
    FIND_CHAT,   /* A group or a direct chat. */
    FIND_GROUP,  /* Only a group. */
    FIND_STREAM, /* Any stream. An existing stream's name takes precedence over a title. */
};

/* Refuse an empty argument or a malformed id. This needs no connection. */
MUST_CHECK int find_chat_check(const char *typed, enum find_kind kind);
/* Validate the argument `typed` as find_chat_check does, and resolve it to *id, which is valid
 * until the command returns. If the argument is already an id, the caller must check that the chat
 * exists. */
MUST_CHECK int find_chat(struct cli_link *link, const char *typed, enum find_kind kind,
                         const char **id);

/* Fail if the chat is end-to-end encrypted. `advice` is appended to the error message. */
MUST_CHECK int find_chat_plain(struct cli_link *link, const char *id, const char *advice);
/* Fail if the chat is a group direct message. */
MUST_CHECK int find_chat_channel(struct cli_link *link, const char *id, const char *advice);

#endif /* ADMIN_CLI_FIND_CHAT_H_ */
