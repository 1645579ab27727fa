/* tests/chatd/live/counts_device.h -- a device that maintains its user's chat list from `inbox`
 * responses and pushes, as PROTOCOL.md describes.
 *
 * Each request completes exactly once: if the front-end dies, it is retried on another. Owns: its
 * connection and pending requests. Thread: one. Errors: refusals go to the callback; a server that
 * is silent for WS_WAIT_MS fails the test. */
#ifndef TESTS_CHATD_LIVE_COUNTS_DEVICE_H_
#define TESTS_CHATD_LIVE_COUNTS_DEVICE_H_

#include "tests/chatd/live/counts_model.h"
#include "tests/lib/chat_client.h"
#include "tests/lib/cluster.h"

enum { DEVICE_CHATS = 10, DEVICE_ASKED_MAX = 32 };

struct device;

/* A pending request. */
struct device_request {
    json_int_t i;
    char *text; /* The JSON after the "i" member. */
    /* Called once, with the response's `ok` member, or NULL if the request was refused. */
    void (*done)(struct device *device, const struct device_request *asked, const json_t *ok);
    int chat; /* `chat`, `seq` and `value` are context for the callback. */
    json_int_t seq, value;
};

struct device {
    const struct cluster *cluster;
    const struct model_chat *chats; /* DEVICE_CHATS entries. Only their ids are read. */
    struct buf *log;                /* A line for each request and answer. */
    char user[24], name[4];
    char *token;
    unsigned front;
    struct ws ws;
    json_int_t i;
    struct device_request asked[DEVICE_ASKED_MAX];
    unsigned asked_count;
    struct model_row rows[DEVICE_CHATS]; /* The device's copy of the chat list. */
    char *iv;          /* The inbox cursor from the last response or push, or NULL. */
    json_int_t before; /* The cursor for the next page of the full chat list. */
    bool more;
    /* The device reconnected after its front-end died, and must fetch the chat list again. */
    bool reconnected;
};

static inline bool device_online(const struct device *device)
{
    return device->ws.fd >= 0;
}

/* Connect to the next available front-end and send hello, with the inbox cursor `iv` if known. */
void device_connect(struct device *device);
void device_leave(struct device *device);  /* Disconnect, but keep the cached chat list. */
void device_forget(struct device *device); /* Discard the cached chat list. */

/* Send a request without waiting. Call device_settle to wait for the response. `format` is the
 * request's JSON after the "i" member, including the closing brace. */
void device_ask(struct device *device, struct device_request asked, const char *format, ...)
    PRINTF_LIKE(3, 4);
/* Read until all requests have completed. */
void device_settle(struct device *device);
/* Process input for up to wait_ms. Returns false if none arrived. */
bool device_receive(struct device *device, int wait_ms);
/* Update the chat list, in pages of `limit` chats. Fetches only the changes since `device->iv` if
 * that is set, and otherwise the full list. */
void device_list(struct device *device, int limit);

#endif /* TESTS_CHATD_LIVE_COUNTS_DEVICE_H_ */
