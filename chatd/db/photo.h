/* chatd/db/photo.h -- profile photos and the organization's logo.
 *
 * An `owner` is the name of a user's stream, or ORG_STREAM. Each owner has at most one photo. The
 * image has its own stream, and the profile holds only its URL path. This keeps the owner's stream
 * small, which matters because front-ends subscribe to it. An <img> element cannot send a token, so
 * the path contains a secret, which changes with each upload.
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_DB_PHOTO_H_
#define CHATD_DB_PHOTO_H_

#include "chatd/db/outbox/intent.h"

/* Its subject is the owner's stream. */
extern const struct intent_kind PHOTO_INTENT;

#define PHOTO_ROUTE "/v1/photo/"
#define PHOTO_FORMATS "a PNG, JPEG or WebP image of at most 45,000 bytes"

enum {
    PHOTO_BYTES_MAX = 45000, /* The image must fit into one request after base64 encoding. */
    PHOTO_BASE64_BYTES_MAX = PHOTO_BYTES_MAX / 3 * 4,
};

/* photo_format detects an image's media type and file extension. It returns NULL if the image is
 * not one of PHOTO_FORMATS. */
struct photo_format {
    const char *type, *extension;
};
const struct photo_format *photo_format(struct slice image);
/* Decode an upload into the task's memory. Returns false unless the upload is empty or one of
 * PHOTO_FORMATS. */
MUST_CHECK bool photo_decode(struct task *task, struct slice base64, struct slice *image);

/* The name of the stream that has the owner's photo. */
struct slice photo_stream(struct task *task, struct slice owner);
/* Replace the owner's photo, or remove it if image is empty. *path is the URL path of the photo
 * that the owner has now, and *version is the new version of the profile. */
MUST_CHECK int photo_store(struct task *task, struct slice owner, struct slice image,
                           struct slice *path, uint64_t *version);
/* Read the photo at a URL path. Returns ERR_NOT_FOUND if it does not exist or has been replaced. */
MUST_CHECK int photo_read(struct task *task, struct slice path, struct slice *image);

#endif /* CHATD_DB_PHOTO_H_ */
