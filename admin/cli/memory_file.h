/* admin/cli/memory_file.h -- gives a secret a path, without writing it to a disk.
 *
 * Thread: the task's. */
#ifndef ADMIN_CLI_MEMORY_FILE_H_
#define ADMIN_CLI_MEMORY_FILE_H_

#include "chatd/task/task.h"

/* Return the path of a file with a copy of `content`, or "" on error. The file lasts as long as the
 * task's memory, and only this process can open it. */
const char *memory_file(struct task *task, struct slice content);

#endif /* ADMIN_CLI_MEMORY_FILE_H_ */
