/* chatd/doctor/probe.h -- HTTP requests like a browser's, with access to the response headers.
 *
 * Owns:   nothing; the results are in the task's memory. Thread: the main thread, which it blocks.
 * Bounds: 8 seconds per request, and 64 KiB of the response body. */
#ifndef CHATD_DOCTOR_PROBE_H_
#define CHATD_DOCTOR_PROBE_H_

#include "chatd/net/outgoing.h"

/* The caller sets the first group of fields, and zeroes the rest. */
struct probe {
    const char *url;
    const char *method;                 /* NULL means GET. */
    const char *const *headers;         /* Optional NULL-terminated array of "Name: value". */
    const struct outbound_proxy *proxy; /* NULL to connect directly. */

    int status; /* The first response's status, which may be a 1xx. */
    const char *body, *error;
    struct outgoing_trace trace;
    struct task *task; /* Private. */
};

/* Make an HTTP/1.1 request without a body. Returns false and sets probe->error if there was no
 * response. */
MUST_CHECK bool probe_request(struct task *task, struct probe *probe);
/* Return the value of a response header, or "" if it is absent. */
const char *probe_header(const struct probe *probe, const char *name);

#endif /* CHATD_DOCTOR_PROBE_H_ */
