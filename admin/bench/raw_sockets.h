/* admin/bench/raw_sockets.h -- a yardstick for deliveries: a thread that writes the same bytes to N
 * sockets, and does nothing else.
 *
 * Thread: bare_open, bare_say and bare_close belong to one; the writer is inside. */
#ifndef ADMIN_BENCH_RAW_SOCKETS_H_
#define ADMIN_BENCH_RAW_SOCKETS_H_

#include "log/base/base.h"

struct bare; /* Opaque. */

/* Waits for count connections to 127.0.0.1:*port; then each bare_say writes text to all of them.
 * text: copied. NULL when the system refuses. */
struct bare *bare_open(unsigned count, struct slice text, uint16_t *port);
void bare_say(struct bare *bare);   /* Returns at once; they queue. */
void bare_close(struct bare *bare); /* Closes its ends. */

#endif /* ADMIN_BENCH_RAW_SOCKETS_H_ */
