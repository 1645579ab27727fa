/* chatd/limits/load.h -- whether a worker keeps up, and what it puts off when it does not.
 *
 * Its loop looks at a clock every LOAD_LOOK_MS: the later it comes to that, the more waits, and the
 * more of the less important news is told late. Events and answers never are; typing is not told at
 * all, since it would not be true any more. Thread: the worker's. */
#ifndef CHATD_LIMITS_LOAD_H_
#define CHATD_LIMITS_LOAD_H_

#include "log/env/env.h"

struct worker;

enum {
    LOAD_LOOK_MS = 100,
    LOAD_LATER_MS = 500, /* What was put off is tried again. */
};

/* In the order in which it goes: how late the loop is by then, in ms. A busy machine alone makes it
 * some tenths of a second late now and then. */
enum load_late {
    LATE_PRESENCE = 250,
    LATE_TYPING = 1000,
    LATE_MARKS = 1500,
    LATE_INBOX = 2000,
};

/* A worker's. Only load.c writes it. */
struct load {
    struct env_timer look;
    uint64_t due_ms;
    uint64_t late_ms; /* The latest of the last looks: it halves with each. */
};

void load_open(struct worker *worker);
void load_close(struct worker *worker);
/* True: not now. It is counted. */
bool load_puts_off(struct worker *worker, enum load_late what);

#endif /* CHATD_LIMITS_LOAD_H_ */
