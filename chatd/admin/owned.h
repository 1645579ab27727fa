/* chatd/admin/owned.h -- finds the channels that a user owns. Used by chatd and by `parley`.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. */
#ifndef CHATD_ADMIN_OWNED_H_
#define CHATD_ADMIN_OWNED_H_

#include "chatd/db/db.h"

enum { OWNED_MAX = 50 };

struct owned {
    struct slice chats[OWNED_MAX], titles[OWNED_MAX];
    unsigned count;
    bool more; /* The search stopped at a limit, so the user may own more channels. */
};
/* List the user's channels in the task's memory, except those that are archived or have no
 * title. */
MUST_CHECK int owned_find(struct task *task, struct slice user, struct owned *out);

#endif /* CHATD_ADMIN_OWNED_H_ */
