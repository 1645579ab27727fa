/* admin/cli/progress.h -- a line on stderr every few seconds, so that people see that long work
 * goes on. None with --json. Thread: any, one at a time. */
#ifndef ADMIN_CLI_PROGRESS_H_
#define ADMIN_CLI_PROGRESS_H_

#include "admin/cli/cli.h"

struct progress {
    bool quiet;
    int64_t told_s; /* 0 at first. */
};

/* Print the line, if the last one is long enough ago. */
PRINTF_LIKE(2, 3) void progress_tell(struct progress *progress, const char *format, ...);

#endif /* ADMIN_CLI_PROGRESS_H_ */
