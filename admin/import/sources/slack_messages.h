/* admin/import/sources/slack_messages.h -- stage the messages in a Slack export's daily files, with
 * their authors, attachments, reactions and pins.
 *
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_SOURCES_SLACK_MESSAGES_H_
#define ADMIN_IMPORT_SOURCES_SLACK_MESSAGES_H_

#include "admin/import/archive.h"

#define SLACK_ID_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define SLACKBOT "USLACKBOT" /* Its user id in every workspace. */

struct slack_chat {
    struct archive *archive;
    const char *key;
    json_t *pins; /* Maps a message's `ts` to the user who pinned it, until the pin is staged. */
};

/* Stage one message, as a values_each callback. `chat` is a struct slack_chat. Returns 0, or an
 * exit code after printing an error. */
int slack_message_read(void *chat, json_t *message);

static inline const char *first_of(const char *one, const char *other)
{
    return one[0] != '\0' ? one : other;
}

static inline bool is_true(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

#endif /* ADMIN_IMPORT_SOURCES_SLACK_MESSAGES_H_ */
