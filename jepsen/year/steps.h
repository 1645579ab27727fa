/* jepsen/year/steps.h -- a year of operator tasks, as a table that is run in order.
 *
 * Thread and errors: see jepsen/year/site.h. */
#ifndef JEPSEN_YEAR_STEPS_H_
#define JEPSEN_YEAR_STEPS_H_

#include "jepsen/year/site.h"
#include "jepsen/year/waits.h"

enum { STEP_FRONTS = 3 }; /* Machines 1 to 3 each run a front-end, even while they run no node. */

/* The context of a step. All pointers are borrowed. */
struct scene {
    struct site *site;
    bool earlier; /* The run begins with an older version of Parley. */
    bool bucket;  /* Backups go to MinIO instead of a directory. */
    /* The remaining fields are set once the cluster is installed. */
    struct load *load;
    struct rooms *rooms;
    struct waits *waits;
};

enum {
    STEP_EARLIER = 1, /* The step is skipped unless an older version is available. */
    STEP_OUTAGE = 2,  /* The manual does not promise availability during this step. */
    /* The step creates a new cluster, whose Raft terms and entries differ from the old one's. */
    STEP_NEW_CLUSTER = 4,
};

struct step {
    const char *name;
    void (*run)(const struct scene *scene);
    unsigned flags;
};

extern const struct step STEPS[];
extern const size_t STEPS_COUNT;

/* Before the first step, set up three machines with a node and a front-end each. Tokens are signed
 * with the file `secret`. */
void step_install(const struct scene *scene);
/* Get the current addresses of the front-ends. */
void step_fronts(const struct site *site, struct env_address fronts[STEP_FRONTS]);

#endif /* JEPSEN_YEAR_STEPS_H_ */
