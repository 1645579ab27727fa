/* admin/dev/demo_unread.h -- the messages that wait in the first sample user's Inbox.
 *
 * An import marks everything as read, so these messages are sent through a front-end instead.
 * Thread: the function blocks. Errors: it returns 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_DEMO_UNREAD_H_
#define ADMIN_DEV_DEMO_UNREAD_H_

#include "admin/dev/dev_impl.h"

/* Send the messages. Call this after demo_fill, once the front-ends are listening. */
MUST_CHECK int demo_send_unread(const struct dev *dev);

#endif /* ADMIN_DEV_DEMO_UNREAD_H_ */
