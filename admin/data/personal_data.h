/* admin/data/personal_data.h -- writes the members of person.json that the table of
 * chatd/db/life_cycle/life_cycle.h declares.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Format: admin/docs/import-and-export.md. */
#ifndef ADMIN_DATA_PERSONAL_DATA_H_
#define ADMIN_DATA_PERSONAL_DATA_H_

#include "chatd/db/db.h"

/* Append the members to the open JSON object in `out`. */
MUST_CHECK int personal_data_write(struct task *task, struct slice user, struct buf *out);

#endif /* ADMIN_DATA_PERSONAL_DATA_H_ */
