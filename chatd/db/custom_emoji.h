/* chatd/db/custom_emoji.h -- the organization's custom emoji: small images with a name.
 *
 * One transaction stores or drops an emoji with its image. custom_emoji_publish then notifies the
 * front-ends by writing to ORG_STREAM, which they subscribe to. Both steps can be repeated after a
 * crash.
 * Thread: the task's; results are in its memory. Errors: those of db.h. Format: log/FORMAT.md.
 * Tests: emoji_test. */
#ifndef CHATD_DB_CUSTOM_EMOJI_H_
#define CHATD_DB_CUSTOM_EMOJI_H_

#include "chatd/db/outbox/intent.h"
#include "chatd/db/photo.h"

extern const struct intent_kind EMOJI_INTENT;

#define CUSTOM_EMOJI_FORMATS "a PNG, JPEG, GIF or WebP image of at most 128 KiB"

enum {
    CUSTOM_EMOJI_BYTES_MAX = 128 * 1024, /* Slack's limit. */
    CUSTOM_EMOJI_MAX = 500,              /* Limited because every client downloads all the emoji. */
    CUSTOM_EMOJI_NAME_BYTES_MAX = 60,    /* Short enough that :name: fits into a reaction. */
};

/* A name has letters, digits and, after the first character, also combining marks, _, - and +. It
 * must be folded. */
bool custom_emoji_name_valid(struct slice name);
/* Return the name in lowercase and NFKC, with a NUL after it. Clients look up a shortcode in this
 * form (chatd/web/emoji/emoji.js). */
struct slice custom_emoji_name_fold(struct task *task, struct slice name);
/* Return whether a Unicode emoji already has this name, as in :smile:. The name must be valid. */
bool custom_emoji_name_reserved(struct slice name);
/* Return the image's media type, or NULL if it is not one of CUSTOM_EMOJI_FORMATS. */
const char *custom_emoji_type(struct slice image);
/* The hash that identifies an image. */
struct slice custom_emoji_hash(struct task *task, struct slice image);

/* Read all CUSTOM_EMOJI_NAME attributes into the query's rows. */
MUST_CHECK int custom_emoji_list(struct task *task, struct store_query *list);
/* Read an emoji's image. The name must be valid. *image is empty if there is no such emoji. */
MUST_CHECK int custom_emoji_read(struct task *task, struct slice name, struct slice *image);

/* Add an emoji. The name and image must be valid. Adding the same emoji again succeeds. Returns
 * ERR_EXISTS if the name is taken by a different image, and ERR_TOO_BIG if there are already
 * CUSTOM_EMOJI_MAX emoji. */
MUST_CHECK int custom_emoji_add(struct task *task, struct slice name, struct slice image,
                                bool imported);
/* An image that does not fit into a request is collected first. The organization has one unfinished
 * upload, which a new upload replaces, and which adding a large image deletes. `owner` identifies
 * it. Reading returns an empty *image if the upload has another owner. */
MUST_CHECK int custom_emoji_upload_write(struct task *task, struct slice owner, struct slice image);
MUST_CHECK int custom_emoji_upload_read(struct task *task, struct slice owner, struct slice *image);
/* Remove the emoji if it exists. The name must be valid. */
MUST_CHECK int custom_emoji_remove(struct task *task, struct slice name);
/* Bring ORG_EMOJI up to date. Call this after adding or removing, even if nothing changed. */
MUST_CHECK int custom_emoji_publish(struct task *task);

#endif /* CHATD_DB_CUSTOM_EMOJI_H_ */
