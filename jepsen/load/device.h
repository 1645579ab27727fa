/* jepsen/load/device.h -- one device of a user: a client of the public protocol that stays
 * connected, whatever happens to front-ends.
 *
 * A connection that is lost, or does not answer, is followed by one to another front-end after a
 * pause. What was asked on it ends without an answer: it may be done. What was asked before a move
 * may end after `lost`.
 *
 * Owns:   its connections. Requests (struct ask) are the caller's until done.
 * Thread: the env's loop. Callbacks never run from inside a call.
 * Bounds: DEVICE_ASKS_MAX requests without an answer on one connection. */
#ifndef JEPSEN_LOAD_DEVICE_H_
#define JEPSEN_LOAD_DEVICE_H_

#include <stdarg.h>

#include "jepsen/load/load.h"

enum { DEVICE_ASKS_MAX = 256 };

struct ask {
    /* Runs once. Both NULL: the connection was lost. Borrowed until return. */
    void (*done)(struct ask *ask, json_t *ok, json_t *err);
    const char *members; /* Optional: JSON beside the operation, such as `"id":"...",`. */
    name_t front;        /* Set by device_ask: who was asked. */
    uint64_t i;          /* Private. */
    uint64_t asked_ms;   /* Private. */
};

struct device_handlers {
    /* Each may be NULL. */
    void (*ready)(void *arg);                /* hello was answered. */
    void (*pos)(void *arg, struct buf *out); /* Write positions for hello: `"c/42":7` ... */
    const char *(*iv)(void *arg);            /* How far the list of chats was told, for hello. */
    void (*push)(void *arg, json_t *tree);   /* tree: borrowed until return. */
    void (*lost)(void *arg);                 /* After all asks ended. */
};

/* user, name: copied. handlers: borrowed until closed. */
struct device *device_open(struct load *load, const char *user, const char *name,
                           const struct device_handlers *handlers, void *arg);
/* Log in with this token, which is copied, instead of the user's. Call it right after opening. */
void device_use_token(struct device *device, const char *token);
/* Not from inside a callback. Open asks end before it returns, no callback runs afterwards. The
 * device frees itself later: load->devices_open tells. */
void device_close(struct device *device);

bool device_ready(const struct device *device);
name_t device_user(const struct device *device);
name_t device_front(const struct device *device); /* Whom it is connected to. */

/* Ask {"i":..,"OP":{FORMAT...}}. False: not connected or too many open; ask->done never runs. */
bool device_ask(struct device *device, struct ask *ask, const char *op, const char *format, ...)
    PRINTF_LIKE(4, 5);
bool device_ask_list(struct device *device, struct ask *ask, const char *op, const char *format,
                     va_list args);
/* Read nothing on the present connection for now, or again. */
void device_hold(struct device *device, bool hold);
/* Come in on another front-end while the old connection is still there with all that was asked on
 * it: it ends when the cluster notices. */
void device_move(struct device *device);
/* The connection is lost, now: what was asked just before is on its way, and has no answer. */
void device_lose(struct device *device);

#endif /* JEPSEN_LOAD_DEVICE_H_ */
