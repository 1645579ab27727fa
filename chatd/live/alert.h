/* chatd/live/alert.h -- administrators of the organisation who are connected hear when a message
 * is reported, or a report closed.
 *
 * Thread: the worker's. */
#ifndef CHATD_LIVE_ALERT_H_
#define CHATD_LIVE_ALERT_H_

#include <stdint.h>

struct client_tail;
struct item_view;
struct person;

/* A person's. Only alert.c writes it. */
struct alert {
    struct client_tail *tail; /* Of the reports' heads; NULL: they are no administrator. */
    uint64_t version;         /* That they heard of. */
};

/* Their rank, as an attribute of their stream. */
void alert_rank(struct person *person, const struct item_view *item);
void alert_close(struct person *person);

#endif /* CHATD_LIVE_ALERT_H_ */
