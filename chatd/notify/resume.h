/* chatd/notify/resume.h -- continues the notifications that another front-end left unfinished.
 *
 * Only a message's chat and seq are saved (retries.h), so the notification is rebuilt from the
 * message's current text.
 * Borrows: `retries` and `recipients`. Thread: the worker's. Bounds: RESUME_TASKS_MAX tasks. */
#ifndef CHATD_NOTIFY_RESUME_H_
#define CHATD_NOTIFY_RESUME_H_

#include "chatd/notify/fanout.h"
#include "chatd/notify/retries.h"

enum { RESUME_TASKS_MAX = 64 };

/* To initialize this struct, set the pointers and zero the rest. */
struct resumer {
    struct worker *worker;
    struct retries *retries;
    struct recipients *recipients;
    struct fanouts *fanouts;
    unsigned tasks_count;
};

/* Start a task to send any saved notifications that are due (see retries_next). */
void resume_due(struct resumer *resumer);

#endif /* CHATD_NOTIFY_RESUME_H_ */
