/* jepsen/year/steps.h -- what the operator does in a year: a table, from the first row to the last.
 *
 * Thread and errors: as jepsen/year/site.h. */
#ifndef JEPSEN_YEAR_STEPS_H_
#define JEPSEN_YEAR_STEPS_H_

#include "jepsen/year/site.h"
#include "jepsen/year/waits.h"

enum { STEP_FRONTS = 3 }; /* Machines 1 to 3 have one, whether they have a node or not. */

/* What steps work with; all borrowed. */
struct scene {
    struct site *site;
    bool earlier; /* The year begins with an earlier build. */
    bool bucket;  /* Backups go to MINIO, not into a folder. */
    /* Not before the cluster is installed: */
    struct load *load;
    struct rooms *rooms;
    struct waits *waits;
};

enum {
    STEP_EARLIER = 1, /* Left out without an earlier build. */
    STEP_OUTAGE = 2,  /* The pages do not promise that people are served meanwhile. */
    STEP_ANEW = 4,    /* From then on it is another cluster, with other terms and entries. */
};

struct step {
    const char *name;
    void (*run)(const struct scene *scene);
    unsigned flags;
};

extern const struct step STEPS[];
extern const size_t STEPS_COUNT;

/* Before them: three machines with a node and a front-end each. Tokens are signed with the file
 * `secret`. */
void step_install(const struct scene *scene);
/* Where people find the front-ends now. */
void step_fronts(const struct site *site, struct env_address fronts[STEP_FRONTS]);

#endif /* JEPSEN_YEAR_STEPS_H_ */
