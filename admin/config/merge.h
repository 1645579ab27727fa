/* admin/config/merge.h -- restores the settings that a newly installed machine lacks from a
 * backup's copy of logd.ini or chatd.ini. The machine keeps its addresses, and everything that it
 * has set.
 *
 * Thread: blocks on files. Errors: 0, or an exit code after its message. */
#ifndef ADMIN_CONFIG_MERGE_H_
#define ADMIN_CONFIG_MERGE_H_

#include "log/base/base.h"

/* If the existing file at `path` is a daemon's, add the shareable settings that only `saved` has,
 * and print their names. For shared.ini, only name them. Other files are left alone. */
MUST_CHECK int merge_saved_settings(const char *path, struct slice saved);

#endif /* ADMIN_CONFIG_MERGE_H_ */
