/* chatd/slack/emoji.h -- looks up emoji by their Slack and Mattermost names.
 *
 * Thread: any; no state. */
#ifndef CHATD_SLACK_EMOJI_H_
#define CHATD_SLACK_EMOJI_H_

#include "log/base/codec.h"

/* The emoji table, sorted by name. A variant with skin tones has a name like wave:3 or
 * handshake:2-5. The build generates the table with emoji.mjs. */
struct emoji_name {
    const char *name, *emoji;
};
extern const struct emoji_name EMOJI_NAMES[];
extern const size_t EMOJI_NAMES_COUNT;
/* For each emoji, the index of its first name in that table, sorted by the emoji's bytes. */
extern const uint16_t EMOJI_ROWS[];
extern const size_t EMOJI_ROWS_COUNT;

/* Return the length of the :name: at the start of `text`, including any skin tone, or 0 if there is
 * none. *emoji is set to the emoji, or to NULL for an unknown name, such as a custom emoji. */
size_t emoji_find(struct slice text, const char **emoji);

/* The reverse: if `text` starts with an emoji, append its :name: and return its length, or else 0.
 */
size_t emoji_to_name(struct slice text, struct buf *out);

/* Return the emoji for a reaction's name, or ":name:" for a custom emoji. The caller frees the
 * result. */
char *emoji_reaction(const char *name);
/* The reverse: append the name for a reaction. An unknown emoji is appended as it is. */
void emoji_reaction_name(struct slice emoji, struct buf *out);

#endif /* CHATD_SLACK_EMOJI_H_ */
