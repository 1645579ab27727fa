/* jepsen/sim/scenario.h -- the scenarios that occur in only some simulated runs.
 *
 * The same seed produces a different run whenever the simulator or the product changes. So each run
 * records which scenarios occurred, and a test with a fixed seed can check that it still covers the
 * intended ones. A set of scenarios is a bitmap, indexed by `enum scenario`. */
#ifndef JEPSEN_SIM_SCENARIO_H_
#define JEPSEN_SIM_SCENARIO_H_

#include "log/base/base.h"

#define SCENARIOS(X) \
    X(upgrade)       \
    X(add)           \
    X(remove)        \
    X(place)         \
    X(single)        \
    X(boot)          \
    X(groups) X(gray) X(firewall) X(outage) X(region) X(repair) X(restore) X(keys) X(cold) X(costs)

enum scenario {
#define X(name) SCENARIO_##name,
    SCENARIOS(X)
#undef X
};

/* Parses a list such as "gray,restore". Returns false if a name is unknown. */
bool scenarios_parse(const char *text, uint32_t *set);
/* Prints the title and the names in one line, or nothing if the set is empty. */
void scenarios_print(const char *title, uint32_t set);

#endif /* JEPSEN_SIM_SCENARIO_H_ */
