/* admin/import/report.h -- prints an import's progress and summary, and writes the CSV report of
 * what was not imported.
 *
 * Thread: not thread-safe. Errors: functions return 0, or an exit code after printing an error. */
#ifndef ADMIN_IMPORT_REPORT_H_
#define ADMIN_IMPORT_REPORT_H_

#include "admin/import/import.h"

/* Show the progress, given the number of completed events in the current chat. */
void report_progress(const struct import *import, int64_t done);

/* Count the records that were read. Call this once, before any is matched or written. */
void report_count_read(struct import *import);
/* Check that the report can be written to `path`, so that a typo is noticed before the import. */
MUST_CHECK int report_check(const struct import *import, const char *path);
/* Print the summary, and write the report to `path`. If `path` is empty, the report goes to a new
 * file in the current folder. That file is not created for an empty report or a dry run. */
MUST_CHECK int report_finish(struct import *import, const char *path);

#endif /* ADMIN_IMPORT_REPORT_H_ */
