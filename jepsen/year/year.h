/* jepsen/year/year.h -- `parley-jepsen year`, which runs the manual's procedures on a cluster with
 * the real commands. Meanwhile, users chat, and the test records what they see.
 *
 * The test installs a cluster, runs the steps in jepsen/year/steps.c, stops writing, lets the
 * clients catch up, and reads everything back. If a step fails, the history records that and the
 * remaining steps are skipped. Every wait has a timeout.
 * Files: history.edn and site/ (see jepsen/year/site.h), both in config->dir.
 * Tests: year_test. `parley-jepsen selftest backup_behind` checks that it detects a planted bug. */
#ifndef JEPSEN_YEAR_YEAR_H_
#define JEPSEN_YEAR_YEAR_H_

#include "jepsen/run.h"

/* Run the test, using the fields `dir`, `command`, `seconds`, `seed`, `rate` and `patience` of
 * `config`. `earlier` is the directory of an older version to start with, and `minio` is the S3
 * server binary for backups. Each is an absolute path or NULL. Returns 0 if there is a history to
 * check, or else prints an error and returns an exit code. Changes the working directory. */
int year_run(const struct run_config *config, const char *earlier, const char *minio);

#endif /* JEPSEN_YEAR_YEAR_H_ */
