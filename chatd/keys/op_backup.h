/* chatd/keys/op_backup.h -- the key backup belongs to one identity.
 *
 * Thread: the task's. */
#ifndef CHATD_KEYS_OP_BACKUP_H_
#define CHATD_KEYS_OP_BACKUP_H_

#include "chatd/task/task.h"

/* Forget the user's backup if it is that of an earlier identity. */
MUST_CHECK int key_backup_reset(struct task *task, struct slice user);

#endif /* CHATD_KEYS_OP_BACKUP_H_ */
