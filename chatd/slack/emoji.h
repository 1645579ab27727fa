/* chatd/slack/emoji.h -- emoji by the names that Slack and Mattermost have for them.
 *
 * Thread: any; no state. */
#ifndef CHATD_SLACK_EMOJI_H_
#define CHATD_SLACK_EMOJI_H_

#include "log/base/codec.h"

/* Sorted by name. A variant with skin tones has a name like wave:3 or handshake:2-5. The build
 * generates this table with emoji.mjs. */
struct emoji_name {
    const char *name, *sign;
};
extern const struct emoji_name EMOJI_NAMES[];
extern const size_t EMOJI_NAMES_COUNT;

/* The length of the :name: that text starts with, including a skin tone; 0 if there is none. *sign
 * is the emoji, or NULL if the name is unknown, as that of a custom emoji is. */
size_t emoji_find(struct slice text, const char **sign);

/* The emoji for a reaction's name, or :name: for a custom one. The caller frees it. */
char *emoji_reaction(const char *name);

#endif /* CHATD_SLACK_EMOJI_H_ */
