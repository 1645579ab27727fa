/* chatd/files/due.h -- once a minute the files whose time is over are looked at: uploads that were
 * never finished or never sent, and files of messages that were deleted right away.
 *
 * Every front-end does it; who takes a file first puts it off for the others.
 * Owns: its requests. Borrows: env and client, which end after due_stop. Thread: the loop's. */
#ifndef CHATD_FILES_DUE_H_
#define CHATD_FILES_DUE_H_

#include "chatd/files/gc.h"

struct due; /* Opaque. */

/* What else is done for a file that stays. done runs once, now or later, as that of file_look;
 * again_ms 0: it need not be looked at sooner than others. */
typedef void (*due_kept_cb)(void *arg, struct slice id, look_cb done, void *done_arg);

struct due *due_create(struct env *env, struct client *client, due_kept_cb kept, void *arg);
void due_stop(struct due *due);    /* Before client_destroy: nothing new is begun. */
void due_destroy(struct due *due); /* When the client is gone. */

#endif /* CHATD_FILES_DUE_H_ */
