/* raft/s3/operations.h -- the S3 operations that Parley uses: objects, lists and multipart uploads.
 *
 * Keys are relative to the bucket's path, which may include a folder.
 * Borrows: all arguments until return. Thread, errors and tests: see raft/s3/request.h. */
#ifndef RAFT_S3_OPERATIONS_H_
#define RAFT_S3_OPERATIONS_H_

#include "raft/s3/request.h"

/* Make a request and discard the response body. */
MUST_CHECK int s3_call(struct s3_session *session, struct bucket_link link, struct slice body);
/* Download a nonempty byte range and append it to `out`. The range is cut at the object's end. */
MUST_CHECK int s3_get(struct s3_session *session, struct slice key, uint64_t from, uint64_t bytes,
                      struct buf *out);
/* Upload an object. For create_only, see struct bucket_link. */
MUST_CHECK int s3_put(struct s3_session *session, struct slice key, struct slice body,
                      bool create_only);
/* Delete an object. A missing object is not an error. */
MUST_CHECK int s3_delete(struct s3_session *session, struct slice key);
/* Delete an object, and then all its versions if the bucket has versioning. It is not an error if
 * the store refuses to list or delete versions, but then *complete is set to false. */
MUST_CHECK int s3_purge(struct s3_session *session, struct slice key, bool *complete);

typedef void s3_list_cb(void *arg, const char *key, uint64_t bytes);
enum s3_scope {
    S3_ALL_OBJECTS,
    S3_OBJECTS, /* Only those directly below the prefix. */
    S3_FOLDERS, /* The folders directly below the prefix. Their keys end in a slash. */
};
/* Call `each` for every key in the scope that starts with `prefix`. The callback may make requests.
 * Success means that the list was complete. */
MUST_CHECK int s3_list_keys(struct s3_session *session, struct slice prefix, enum s3_scope scope,
                            s3_list_cb *each, void *arg);

/* Choose the part size for a multipart upload. Cloudflare R2 requires all parts but the last to
 * have the same size. The upload may exceed expected_bytes by up to 10%. */
uint64_t s3_part_bytes(uint64_t expected_bytes);

struct s3_multipart {
    struct slice key, id;
    /* `bytes` is the object's size. part_bytes is the size of every part but the last. */
    uint64_t bytes, part_bytes;
    bool create_only;
};
/* Start a multipart upload, and store the upload id in `id`. */
MUST_CHECK int s3_multipart_begin(struct s3_session *session, struct slice key, struct buf *id);
/* Upload a part. Part numbers start at 1. */
MUST_CHECK int s3_multipart_put(struct s3_session *session, struct s3_multipart upload,
                                unsigned number, struct slice body);
/* Assemble the object from its parts. If any parts are absent or have the wrong size, nothing is
 * assembled. The function then calls `missing` for each such part and returns 0. If `missing` is
 * NULL, it returns an error instead. */
MUST_CHECK int s3_multipart_complete(struct s3_session *session, struct s3_multipart upload,
                                     void (*missing)(void *arg, unsigned number), void *arg);
/* Abort a multipart upload and discard its parts. A missing upload is not an error. */
MUST_CHECK int s3_multipart_abort(struct s3_session *session, struct slice key, struct slice id);

#endif /* RAFT_S3_OPERATIONS_H_ */
