/* jepsen/check/status_probe.h -- asks the nodes as `parley status` does, and judges their answers
 * with that command's own code. It works on any env, so the simulator uses it too.
 *
 * Owns: the answers, until done runs. Thread: the client's loop. */
#ifndef JEPSEN_CHECK_STATUS_PROBE_H_
#define JEPSEN_CHECK_STATUS_PROBE_H_

#include "admin/cli/survey.h"

struct status_probe;
/* why: what status complains about, borrowed until return; NULL: it says healthy. */
typedef void (*status_probe_cb)(struct status_probe *probe, const char *why);

/* The caller's memory; all zeroes is an idle one. The fields are private. */
struct status_probe {
    struct survey survey;
    status_probe_cb done;
};

/* nodes: a bit for each place in the client's list that is to be asked; not 0. */
void status_probe_ask(struct status_probe *probe, struct client *client, uint64_t nodes,
                      status_probe_cb done);
bool status_probe_busy(const struct status_probe *probe);

#endif /* JEPSEN_CHECK_STATUS_PROBE_H_ */
