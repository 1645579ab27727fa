/* jepsen/year/year.h -- an operator's year: what the pages in admin/ tell is done to a cluster with
 * the real commands, while people chat and what they see is written down.
 *
 * Install, the steps of jepsen/year/steps.c, stop writing, catch up, read everything. A step that
 * fails is a trouble in the history, and the last one. Each wait has a bound.
 * Files in config->dir: history.edn, and site/ (jepsen/year/site.h).
 * Tests: year_test; `parley-jepsen selftest backup_behind` shows that it can fail. */
#ifndef JEPSEN_YEAR_YEAR_H_
#define JEPSEN_YEAR_YEAR_H_

#include "jepsen/run.h"

/* Of config: dir, command, seconds, seed, rate, patience. earlier: the folder of the build to begin
 * with; minio: the program that takes the backups; each absolute, or NULL. 0: there is a history to
 * be judged. Otherwise an exit code, after a message. The process works in another folder
 * afterwards. */
int year_run(const struct run_config *config, const char *earlier, const char *minio);

#endif /* JEPSEN_YEAR_YEAR_H_ */
