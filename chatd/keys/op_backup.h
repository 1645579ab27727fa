/* chatd/keys/op_backup.h -- discards a user's key backup when their identity is replaced.
 *
 * Thread: the task's. */
#ifndef CHATD_KEYS_OP_BACKUP_H_
#define CHATD_KEYS_OP_BACKUP_H_

#include "chatd/task/task.h"

/* Delete the user's key backup if it belongs to a previous identity. */
MUST_CHECK int key_backup_reset(struct task *task, struct slice user);

#endif /* CHATD_KEYS_OP_BACKUP_H_ */
