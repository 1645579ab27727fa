/* chatd/live/visit.h -- requests over HTTP: those with one token, or one browser's cookie, for
 * one device share a session.
 *
 * That session has no socket, and begins with a hello like any other; so requests are judged and
 * answered as on a WebSocket, and what they need of a chat is still there for the next one. It is
 * never online, takes no other connection's place, and hears no news of the user's chats.
 *
 *     first request --hello--> OPEN --VISIT_IDLE_MS without one, or closed as sockets are--> gone
 *
 * Owns:   session and connection. Borrows: worker. Thread: the worker's.
 * Bounds: VISITS_MAX of a worker; of one, what a session may have. */
#ifndef CHATD_LIVE_VISIT_H_
#define CHATD_LIVE_VISIT_H_

#include "chatd/live/permit.h"
#include "chatd/net/transport.h"
#include "chatd/proto/frame.h"

struct budget;
struct worker;

enum {
    VISITS_MAX = 4000,
    VISIT_IDLE_MS = 90 * 1000, /* What asks again every minute finds its chats loaded. */
};

enum visit_kind {
    VISIT_TOKEN,
    VISIT_BROWSER, /* The token is a cookie: it comes with the connection. */
    VISIT_ERRAND,  /* The token is the user's id. */
};

/* Who asks. Borrowed until return; device and agent as in hello. */
struct visitor {
    struct slice token, device, agent;
    struct slice origin; /* As conn_origin. */
    uint64_t address;    /* As conn_address. */
    enum visit_kind kind;
    const struct permit *permit; /* For VISIT_ERRAND, the permit that was just granted. */
};

/* Ask for operation name with fields, JSON text, and answer request with its answer. */
void visit_ask(struct worker *worker, struct request *request, const struct visitor *visitor,
               const char *name, struct slice fields);
/* Who a visitor turned out to be. */
struct errand_user {
    char id[ID_BYTES_MAX + 1];
    struct credential credential;
};
/* Something that a front-end does in the name of a user. */
struct errand {
    /* Once, now or later. reply: borrowed until return. */
    void (*done)(struct errand *errand, const struct reply *reply);
    struct errand_user *user; /* Optional: filled in before done gets a 200. */
    struct budget *budget;    /* The user's budget while done runs; NULL if unknown. */
};
/* Ask for operation name with fields as user would, who is not there: what they may not do is
 * refused, with 403 if they have no permit. done is set. fields, user: copied. name: static. */
void visit_errand(struct worker *worker, struct errand *errand, struct slice user, const char *name,
                  struct slice fields);
/* The same as visitor, who asked for something else that needs it. */
void visit_ask_for(struct worker *worker, struct errand *errand, const struct visitor *visitor,
                   const char *name, struct slice fields);
/* Answer with a refusal. */
void request_refuse(struct request *request, const struct fault *fault);

/* The worker stops: visits end when they have no open request. */
void visits_stop(struct worker *worker);
void visits_close(struct worker *worker); /* All end now. */

#endif /* CHATD_LIVE_VISIT_H_ */
