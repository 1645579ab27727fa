/* chatd/files/s3_trash.h -- once a minute the objects of removed files are deleted from the bucket.
 *
 * They are listed in FILE_TRASH_STREAM until the store has said that they are gone; so a file can
 * be removed while the store is away, and by a program without the key to it.
 * Borrows: s3, whose client ends after trash_stop. Thread: the loop's. Tests: s3_test. */
#ifndef CHATD_FILES_S3_TRASH_H_
#define CHATD_FILES_S3_TRASH_H_

#include "chatd/net/bucket_request.h"

struct trash; /* Opaque. */

struct trash *trash_create(struct s3 *s3);
void trash_stop(struct trash *trash);    /* Nothing new is begun. */
void trash_destroy(struct trash *trash); /* When the client is gone. */

#endif /* CHATD_FILES_S3_TRASH_H_ */
