/* admin/cold/objects.h -- direct access to an S3 bucket that holds cold history or uploaded files.
 *
 * Owns: its S3 connections. Borrows: `link`, whose event loop it runs.
 * Errors: functions return ERR_IO if the bucket is unusable, and objects_why gives the cause. */
#ifndef ADMIN_COLD_OBJECTS_H_
#define ADMIN_COLD_OBJECTS_H_

#include "admin/cli/cold_options.h"
#include "admin/cli/survey.h"
#include "admin/data/s3_client.h"
#include "log/cold/object.h"

struct objects {
    struct s3_client s3; /* Private. */
};

/* Open the bucket. The URL and region come from `options`, or else from `survey`, which may be NULL
 * if the options have a URL. Returns 0, or an exit code after printing an error. Close `objects`
 * before the link. */
MUST_CHECK int objects_open(struct objects *objects, struct cli_link *link,
                            const struct cold_options *options, const struct survey *survey);
void objects_close(struct objects *objects); /* Accepts a zeroed struct. */
/* Describe `err` for the operator. The error does not have to come from this module. */
const char *objects_why(const struct objects *objects, int err);

/* Read a range of at most S3_RANGE_BYTES into `out`, replacing its contents. The read is short at
 * the end of the object. Returns ERR_NOT_FOUND if the object is missing. */
MUST_CHECK int objects_read(struct objects *objects, const char *key, uint64_t offset,
                            uint64_t bytes, struct buf *out);
/* Store an object of approximately `bytes` bytes. `next` supplies the data in chunks, and ends with
 * an empty slice. If `next` fails, nothing is stored, and its error is returned. */
MUST_CHECK int objects_write(struct objects *objects, const char *key, uint64_t bytes,
                             int (*next)(void *arg, struct slice *out), void *arg);
/* Call `each` for the objects that this cluster wrote. Any other key in the bucket is ignored. */
MUST_CHECK int objects_list(struct objects *objects, uint64_t cluster,
                            void (*each)(void *arg, const struct cold_name *name, uint64_t bytes),
                            void *arg);
/* Delete an object. This also succeeds if the object does not exist. */
MUST_CHECK int objects_delete(struct objects *objects, const char *key);

#endif /* ADMIN_COLD_OBJECTS_H_ */
