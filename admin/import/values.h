/* admin/import/values.h -- iterate over the JSON objects in one of an archive's files (see
 * admin/import/json_split.h).
 *
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_VALUES_H_
#define ADMIN_IMPORT_VALUES_H_

#include "admin/import/archive.h"

/* Call `each` with every object in the file, until it returns nonzero. The object is borrowed, and
 * its location is set with stage_place. Invalid JSON is listed in the import report.
 *
 * A file that fails its checksum is skipped. If that file is Mattermost's main file,
 * archive->lines, the import fails instead. Returns 0, or an exit code after printing an error. */
MUST_CHECK int values_each(struct archive *archive, const char *path,
                           int (*each)(void *arg, json_t *object), void *arg);
/* Like values_each, but invalid JSON is a fatal error. Use it for files that the rest of the
 * archive depends on. Items that are not objects, such as null, are reported only if `report` is
 * set, so pass false when reading a file for the second time. */
MUST_CHECK int values_require(struct archive *archive, const char *path,
                              int (*each)(void *arg, json_t *object), void *arg, bool report);

#endif /* ADMIN_IMPORT_VALUES_H_ */
