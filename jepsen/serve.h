/* jepsen/serve.h -- a cluster and its nemesis, for a test that brings its own clients and checks.
 *
 * The test writes commands to standard input, one per line. README.md lists them. The default
 * network is the proxy, so that clients in other processes can reach the front-ends. */
#ifndef JEPSEN_SERVE_H_
#define JEPSEN_SERVE_H_

#include "jepsen/run.h"

/* Run until standard input ends. Uses config's dir, faults, nodes and seed. net: as in
 * rig_choose, or NULL for the default. Returns an exit code. */
int serve(const struct run_config *config, const char *net);

#endif /* JEPSEN_SERVE_H_ */
