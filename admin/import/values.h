/* admin/import/values.h -- iterate over the JSON objects in one of an archive's files (see
 * admin/import/json_split.h).
 *
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_VALUES_H_
#define ADMIN_IMPORT_VALUES_H_

#include "admin/import/archive.h"

/* Call `each` with every object in the file, and stop if `each` returns nonzero. The object is
 * borrowed. Before each call, stage_place records the object's location, and fields_begin is
 * called. Invalid JSON is listed in the import report.
 *
 * A file with a bad checksum is skipped, but a bad checksum in Mattermost's main file
 * (archive->lines) fails the import. Returns 0, or an exit code after printing an error. */
MUST_CHECK int values_each(struct archive *archive, const char *path,
                           int (*each)(void *arg, json_t *object), void *arg);
/* Like values_each, but invalid JSON is a fatal error. Use this for files that the rest of the
 * archive depends on. If `report` is set, the import report lists non-object items, such as null.
 * Pass false when rereading a file, to avoid duplicate entries. */
MUST_CHECK int values_require(struct archive *archive, const char *path,
                              int (*each)(void *arg, json_t *object), void *arg, bool report);

#endif /* ADMIN_IMPORT_VALUES_H_ */
