/* log/store/run_files.h -- files of runs that stay open between reads, for all stores that share a
 * budget: opening one takes as long as reading a block.
 *
 * There may be more runs than files that a process may have open, so the RUN_FILES_MAX that were
 * read last stay. A reader takes a file out and puts it back; two that read the same run at once
 * have it open twice.
 *
 * Owns:   the files in it. Thread: any; a lock inside.
 * Tests:  run_test. */
#ifndef LOG_STORE_RUN_FILES_H_
#define LOG_STORE_RUN_FILES_H_

#include "log/crypt/data_file.h"

struct run;
struct run_files; /* Opaque. */

struct run_files *run_files_create(void);
void run_files_destroy(struct run_files *files); /* Every run was dropped. */

/* An open file of run, which the caller puts back or closes. NULL: open it. */
struct data_reader *run_files_take(struct run_files *files, const struct run *run);
/* file: taken. May close the one that was not read for longest. */
void run_files_put(struct run_files *files, const struct run *run, struct data_reader *file);
void run_files_drop(struct run_files *files, const struct run *run); /* Close. */
/* For the simulator's crash, which has closed all files: forget them. */
void run_files_abandon(struct run_files *files);

#endif /* LOG_STORE_RUN_FILES_H_ */
