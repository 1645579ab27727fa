/* chatd/db/photo.h -- profile photos and the organization's logo (LEVEL_WORKPLACE).
 *
 * A photo's owner is a user's stream or ORG_STREAM, and has at most one. Front-ends follow those
 * streams, so the image has a stream of its own, and the owner's profile has only its URL path. An
 * <img> cannot send a token, so the path has a secret, which is new for each upload.
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_DB_PHOTO_H_
#define CHATD_DB_PHOTO_H_

#include "chatd/db/db.h"

#define PHOTO_ROUTE "/v1/photo/"
#define PHOTO_FORMATS "a PNG, JPEG or WebP image of at most 45,000 bytes"

enum {
    PHOTO_BYTES_MAX = 45000, /* In base64, this fits into a request. */
    PHOTO_BASE64_BYTES_MAX = PHOTO_BYTES_MAX / 3 * 4,
};

/* The image's media type and file extension. NULL: it is none of PHOTO_FORMATS. */
struct photo_format {
    const char *type, *extension;
};
const struct photo_format *photo_format(struct slice image);
/* Decode an upload into the task's memory. False: it is neither empty nor one of PHOTO_FORMATS. */
MUST_CHECK bool photo_decode(struct task *task, struct slice base64, struct slice *image);

/* The name of the stream that has the owner's photo. */
struct slice photo_stream(struct task *task, struct slice owner);
/* Replace the owner's photo, or remove it if image is empty. *path is the URL path of the photo
 * that the owner has now, and *version is the new version of the profile. */
MUST_CHECK int photo_store(struct task *task, struct slice owner, struct slice image,
                           struct slice *path, uint64_t *version);
/* Read the photo at a URL path. ERR_NOT_FOUND: there is none, or it has been replaced. */
MUST_CHECK int photo_read(struct task *task, struct slice path, struct slice *image);

#endif /* CHATD_DB_PHOTO_H_ */
