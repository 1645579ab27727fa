/* chatd/files/op_file.h -- who may have a file, for other operations: file.get alone decides it.
 *
 * Thread: the worker's. */
#ifndef CHATD_FILES_OP_FILE_H_
#define CHATD_FILES_OP_FILE_H_

#include "chatd/live/visit.h"

/* The fields of file.get, and for whom it is asked. All are copied. */
struct file_wanted {
    struct slice user, id;
    struct slice chat; /* Empty: the one that the file was uploaded to. */
    bool upload;
};
/* errand->done is set, and gets the reply of file.get. */
void file_get_ask(struct worker *worker, struct errand *errand, const struct file_wanted *wanted);

#endif /* CHATD_FILES_OP_FILE_H_ */
