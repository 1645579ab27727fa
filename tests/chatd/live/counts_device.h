/* tests/chatd/live/counts_device.h -- a device that keeps its user's list of chats as PROTOCOL.md
 * says: what `inbox` answers, and what is pushed, added up.
 *
 * Each request is answered once, however often the front-end dies: it is asked again, at another.
 * Owns: its connection and what waits for an answer. Thread: one.
 * Errors: a refusal is handed on; a server that says nothing for WS_WAIT_MS fails the test. */
#ifndef TESTS_CHATD_LIVE_COUNTS_DEVICE_H_
#define TESTS_CHATD_LIVE_COUNTS_DEVICE_H_

#include "tests/chatd/live/counts_model.h"
#include "tests/lib/chat_client.h"
#include "tests/lib/cluster.h"

enum { DEVICE_CHATS = 10, DEVICE_ASKED_MAX = 32 };

struct device;

/* A request without an answer. */
struct device_asked {
    json_int_t i;
    char *text; /* Behind "i":..., */
    /* Runs once. ok: the answer, NULL when it was refused. */
    void (*done)(struct device *device, const struct device_asked *asked, const json_t *ok);
    int chat; /* What done may want to know. */
    json_int_t seq, value;
};

struct device {
    const struct cluster *cluster;
    const struct model_chat *chats; /* The test's: DEVICE_CHATS. Only their ids are read. */
    struct buf *log;                /* A line for each request and answer. */
    char user[24], name[4];
    char *token;
    unsigned front;
    struct ws ws;
    json_int_t i;
    struct device_asked asked[DEVICE_ASKED_MAX];
    unsigned asked_count;
    struct model_row rows[DEVICE_CHATS]; /* The list as it knows it. */
    char *iv;                            /* Of the last inbox; NULL: none. */
    json_int_t before;                   /* Where the next page of the whole list begins. */
    bool more;
    bool returned; /* After a front-end died: its list is asked for again. */
};

static inline bool device_online(const struct device *device)
{
    return device->ws.fd >= 0;
}

/* Say hello, to the next front-end that listens; whoever knows an iv gives it. */
void device_connect(struct device *device);
void device_leave(struct device *device);  /* The connection ends; the list stays. */
void device_forget(struct device *device); /* So does the list. */

/* Ask; text: the operation and what closes the object. The answer is heard by device_settle. */
void device_ask(struct device *device, struct device_asked asked, const char *format, ...)
    PRINTF_LIKE(3, 4);
/* Hear until all that was asked is answered. */
void device_settle(struct device *device);
/* Take in what comes within wait_ms; false: nothing did. */
bool device_hear(struct device *device, int wait_ms);
/* Ask for the list: what changed since iv, or without one all of it, limit chats a page. */
void device_list(struct device *device, int limit);

#endif /* TESTS_CHATD_LIVE_COUNTS_DEVICE_H_ */
