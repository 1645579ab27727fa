/* chatd/slack/emoji.h -- emoji by the names that Slack and Mattermost have for them.
 *
 * Thread: any; no state. */
#ifndef CHATD_SLACK_EMOJI_H_
#define CHATD_SLACK_EMOJI_H_

#include "log/base/codec.h"

/* In the order of their names. The build writes it, by emoji.mjs. */
struct emoji_name {
    const char *name, *sign;
};
extern const struct emoji_name EMOJI_NAMES[];
extern const size_t EMOJI_NAMES_COUNT;

/* If text begins with :name: of an emoji, append its sign; returns how many bytes of text that
 * took, or 0. */
size_t emoji_put(const char *text, struct buf *out);

/* The sign of a reaction's name, or :name: of one that only the source knows. The caller frees it.
 */
char *emoji_reaction(const char *name);

#endif /* CHATD_SLACK_EMOJI_H_ */
