/* admin/data/forget.h -- what a stream's attributes were before leaves the disks: earlier values,
 * and the keys of those that were dropped.
 *
 * Thread: runs the link's loop. Errors: 0, or an ERR_*; the attributes are as they were then.
 * Tests: erase_test, traces_test. */
#ifndef ADMIN_DATA_FORGET_H_
#define ADMIN_DATA_FORGET_H_

#include "admin/cli/cli.h"

/* Each attribute is set anew to its value, while others write, and the store forgets all that is
 * older (struct txn). So their versions rise. Not for streams whose attributes have stamps. */
MUST_CHECK int forget_past(struct cli_link *link, struct slice stream);

#endif /* ADMIN_DATA_FORGET_H_ */
