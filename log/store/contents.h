/* log/store/contents.h -- all that one file of a node's folder holds, unpacked: also what no longer
 * counts, and what no manifest names. For who must know whether something is still on a disk.
 *
 * Thread: blocks; any. Nothing is written. Tests: traces_test. */
#ifndef LOG_STORE_CONTENTS_H_
#define LOG_STORE_CONTENTS_H_

#include "log/env/env.h"

/* The key or the value of a row, or a transaction, and the stream that it is of; both borrowed
 * until return. */
typedef void contents_cb(void *arg, struct slice stream, struct slice bytes);

/* file: all bytes of the file at path. Nothing is told of a file that has nothing packed.
 * ERR_CORRUPT, ERR_VERSION, ERR_IO: it is a run that cannot be read whole. */
MUST_CHECK int contents_unpack(struct env *env, const char *path, struct slice file,
                               contents_cb *each, void *arg);

#endif /* LOG_STORE_CONTENTS_H_ */
