/* chatd/doctor/tcp_probe.h -- a raw TCP or TLS connection, for testing a TURN server.
 *
 * Thread: the main thread, which each call blocks for at most a few seconds.
 * Errors: the functions return false and set `error`. */
#ifndef CHATD_DOCTOR_TCP_PROBE_H_
#define CHATD_DOCTOR_TCP_PROBE_H_

#include "chatd/task/task.h"

struct tcp_probe {
    const char *address; /* The server's IP address. */
    const char *error;
    void *curl; /* Private. */
};

/* Connect to the URL's host and port, with TLS for https. The connection ends with the task. */
MUST_CHECK bool tcp_probe_connect(struct task *task, struct tcp_probe *probe, const char *url);
/* Send a short message. */
MUST_CHECK bool tcp_probe_write(struct tcp_probe *probe, struct slice bytes);
/* Read exactly `bytes` bytes, and append them to `out`. */
MUST_CHECK bool tcp_probe_read(struct tcp_probe *probe, size_t bytes, struct buf *out);

#endif /* CHATD_DOCTOR_TCP_PROBE_H_ */
