/* log/base/bulk.h -- identifies bulk streams, which hold the contents of files.
 *
 * Such data is written once, rarely read, and deleted as a whole. So the store keeps it in separate
 * runs, which compaction does not have to copy.
 *
 * Thread: any. Tests: bulk_test. */
#ifndef LOG_BASE_BULK_H_
#define LOG_BASE_BULK_H_

#include "log/base/base.h"

/* Whether this is the name of a bulk stream. */
static inline bool bulk_is(struct slice stream)
{
    return stream.len >= 2 && memcmp(stream.data, "f/", 2) == 0;
}

#endif /* LOG_BASE_BULK_H_ */
