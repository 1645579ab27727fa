/* jepsen/sim/runner.h -- runs trials, each in a process of its own, and tells how they ended.
 *
 * A run that crashes, or never ends, is a finding like others: what it told until then lies in
 * memory that both processes see. Thread: the main one. */
#ifndef JEPSEN_SIM_RUNNER_H_
#define JEPSEN_SIM_RUNNER_H_

#include "jepsen/sim/trial.h"

enum {
    RUNNER_HELD = 0,
    RUNNER_BROKEN = 1,
    RUNNER_USAGE = 2,
    RUNNER_TOO_LITTLE = 11,
    RUNNER_VIOLATED = 12
};

/* One trial in a process of its own. */
struct runner {
    struct trial *trial;  /* As its process left it. */
    FILE *said;           /* What that said on stderr. */
    uint64_t cpu_us;      /* That all trials took. */
    unsigned watchdog_ms; /* CPU time in which a small cluster must advance one virtual second. */
};
void runner_open(struct runner *r);
void runner_close(struct runner *r);
/* Run one trial; r->trial tells how it ended. run: trial_run, or what does the same. */
void runner_try(struct runner *r, const struct trial_options *options,
                void (*run)(const struct trial_options *options, struct trial *trial));

struct runner_options {
    struct trial_options trial;
    bool work;          /* Compare the work of nodes, and inject no faults. */
    bool seed_given;    /* Otherwise seeds are fresh ones. */
    uint64_t seeds;     /* How many. */
    uint64_t minutes;   /* Of processor time; 0: no limit. */
    const char *mutant; /* A bug to plant; NULL: none. */
    uint32_t required;  /* Scenarios that must occur in some run. */
    bool shrink, selftest, version, help;
};

/* Run what is asked, tell it on stdout. An exit code: the worst of all runs. */
int runner_run(const struct runner_options *options);

/* The bits of a list as "1-7,9", counted from 1. False: it is none. */
bool skip_parse(const char *text, uint8_t skip[PLAN_MAX / 8]);
unsigned skip_last(const uint8_t skip[PLAN_MAX / 8]); /* The last one, from 1; 0: none. */

#endif /* JEPSEN_SIM_RUNNER_H_ */
