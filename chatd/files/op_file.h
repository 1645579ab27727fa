/* chatd/files/op_file.h -- who may access a file. Only file.get decides that, so other code makes
 * an internal file.get request as the user.
 *
 * Thread: the worker's. */
#ifndef CHATD_FILES_OP_FILE_H_
#define CHATD_FILES_OP_FILE_H_

#include "chatd/live/http_session.h"
#include "chatd/rpc/permission.h"
#include "chatd/task/task.h"

#define ALLOW_UPLOADERS ALLOW_WRITERS

/* The arguments of an internal file.get request, and the user to run it as. The slices are
 * copied. */
struct file_get_args {
    struct slice user, id;
    struct slice chat; /* If empty, the chat that the file was uploaded to. */
    bool upload;
};
/* Append the arguments of file.get as a JSON object. */
void file_get_fields(const struct file_get_args *wanted, struct buf *out);
/* Run file.get as wanted->user. file_get_call waits and returns the reply. file_get_start passes
 * the reply to internal->done. */
struct reply file_get_call(struct task *task, struct worker *worker,
                           const struct file_get_args *wanted);
void file_get_start(struct worker *worker, struct internal_request *internal,
                    const struct file_get_args *wanted);

#endif /* CHATD_FILES_OP_FILE_H_ */
