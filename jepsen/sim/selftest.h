/* jepsen/sim/selftest.h -- plants bugs (log/base/mutant.h) and shows that the simulator finds them.
 *
 * The gate's rules, switched off, are looked for in single raft groups as well: those run so much
 * faster that rare coincidences come soon. Thread: the main one. */
#ifndef JEPSEN_SIM_SELFTEST_H_
#define JEPSEN_SIM_SELFTEST_H_

#include "jepsen/sim/runner.h"
#include "log/base/mutant.h"

bool selftest_knows(const char *mutant); /* False in a build without mutants. */
void selftest_list(void);                /* Print them, for the usage. */
/* Look for the one in options, or all, each for options->minutes (0: ten) of one core; a line for
 * each. An exit code: 0 when all were found. */
int selftest_run(const struct runner_options *options);

#endif /* JEPSEN_SIM_SELFTEST_H_ */
