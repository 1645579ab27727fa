/* jepsen/load/visitor.h -- somebody who asks one thing after the other, at a random pace, and takes
 * note of each answer. Most workloads are a crowd of them.
 *
 * Owns:   their devices. Thread: the env's loop. */
#ifndef JEPSEN_LOAD_VISITOR_H_
#define JEPSEN_LOAD_VISITOR_H_

#include "jepsen/load/device.h"

struct visitor {
    struct load *load;
    struct device *device;
    const char *chat; /* Borrowed; "" while it is not made. */
    struct splitmix chance;
    struct op op;   /* Under way, or to be asked next. */
    uint64_t known; /* What it remembers, by workload: a length, a version. */
    void *about;    /* Likewise: whom or what it deals with. Borrowed. */

    /* Set visitor->op and ask, with visitor_ask; or leave it. */
    void (*turn)(struct visitor *visitor);
    /* Take the answers into visitor->op and end it (load_op_done). */
    void (*told)(struct visitor *visitor, json_t *ok);
    /* Take what an error tells; the operation ends by itself. May be NULL. */
    void (*refused)(struct visitor *visitor, json_t *err);

    /* Private. */
    struct env_timer timer;
    struct ask ask;
    uint32_t every_ms;
    bool asking, stopped;
};

struct crowd {
    unsigned count;
    struct visitor all[];
};

struct crowd *crowd_make(unsigned count);
/* Its callbacks, chat and about are set. user, device: copied. It has a turn every_ms on
 * average. */
void visitor_come(struct visitor *visitor, struct load *load, const char *user, const char *device,
                  uint32_t every_ms);
struct op visitor_op(const struct visitor *visitor, enum op_f f); /* Begins now. */
/* As device_ask; visitor->op is told to the history. */
void visitor_ask(struct visitor *visitor, const char *op, const char *format, ...)
    PRINTF_LIKE(3, 4);

/* For rows of the table of workloads; work: a struct crowd. */
void crowd_stop(void *work);
bool crowd_settled(void *work);
void crowd_end(void *work); /* Frees it. */

#endif /* JEPSEN_LOAD_VISITOR_H_ */
