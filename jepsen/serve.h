/* jepsen/serve.h -- runs a cluster and a fault injector for a test that has its own clients and
 * checks.
 *
 * The test writes commands to standard input, one per line. README.md lists them. The default
 * network is a TCP proxy, so that clients in other processes can reach the front-ends. */
#ifndef JEPSEN_SERVE_H_
#define JEPSEN_SERVE_H_

#include "jepsen/run.h"

/* Run until standard input ends, and return an exit code. Only `dir`, `faults`, `nodes` and `seed`
 * of `config` are used. `net` names the kind of network (see rig_choose), or is NULL for the
 * default. */
int serve(const struct run_config *config, const char *net);

#endif /* JEPSEN_SERVE_H_ */
