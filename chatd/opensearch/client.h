/* chatd/opensearch/client.h -- requests to OpenSearch's REST API, with failover between its nodes.
 *
 * Thread: the task's. Responses live in the task's memory.
 * Errors: ERR_NOT_FOUND: no such index or alias. ERR_BUSY: it is overloaded. ERR_TOO_BIG: the
 *         request or the response is too large. ERR_CANCELED: chatd is stopping. ERR_IO: any other.
 * Tests:  response_test, response_fuzz. */
#ifndef CHATD_OPENSEARCH_CLIENT_H_
#define CHATD_OPENSEARCH_CLIENT_H_

#include <stdatomic.h>

#include "chatd/net/outgoing.h"
#include "chatd/opensearch/settings.h"
#include "chatd/proto/json.h"

enum {
    OPENSEARCH_SEARCH_MS = 2000, /* The time limit for each request of a search. */
    OPENSEARCH_ERROR_BYTES = 640,
    OPENSEARCH_RESPONSE_BYTES_MAX = 1024 * 1024,
};

/* The OpenSearch nodes and the failover position, shared by all threads. */
struct opensearch_servers {
    const struct opensearch_settings *_Atomic settings; /* Replaced by a configuration reload. */
    atomic_uint current; /* The index of the URL to try first, modulo urls_count. */
};

struct opensearch {
    struct opensearch_servers *servers;
    /* The HTTP client. Its owner sets *outgoing to NULL at shutdown. */
    struct outgoing *const *outgoing;
    char *error; /* A buffer of OPENSEARCH_ERROR_BYTES that receives the cause of a failure. */
};

struct opensearch_request {
    const char *method;
    struct slice path; /* Without the leading slash. */
    struct slice body;
    uint32_t limit_ms; /* The timeout for all attempts together. 0 means 30 seconds. */
    bool read_only;    /* If a node fails, the request is repeated at the next one. */

    int status; /* The HTTP status, or -1 if there was no response. */
    struct slice response;
};

/* Send a request, and set its `status` and `response`. Succeeds if the status is 2xx. */
MUST_CHECK int opensearch_send(const struct opensearch *client, struct task *task,
                               struct opensearch_request *request);
/* Like opensearch_send, but also parse the response, which must be a JSON object. `out` may be
 * NULL. */
MUST_CHECK int opensearch_call(const struct opensearch *client, struct task *task,
                               struct opensearch_request request, json_t **out);

/* Convert an OpenSearch error to an error code, and describe it in `text` as one line of printable
 * ASCII. `error` is the "error" member of a response or of a response item. It may be any JSON
 * value, or NULL. */
int opensearch_error(int status, const json_t *error, char text[OPENSEARCH_ERROR_BYTES]);

/* Returns the object's member `key` if it is a positive integer, and otherwise 0. */
static inline uint64_t opensearch_number(const json_t *object, const char *key)
{
    json_int_t value = json_integer_value(json_object_get(object, key));
    return value > 0 ? (uint64_t)value : 0;
}

#endif /* CHATD_OPENSEARCH_CLIENT_H_ */
