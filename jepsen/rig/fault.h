/* jepsen/rig/fault.h -- what can be done to a cluster: one table, and schedules drawn from it.
 *
 * A schedule is made before the start, from a seed alone: the same seed gives the same faults at
 * the same times. Whom they hit may depend on the cluster ("leader"), and real processes are never
 * quite the same twice: a seed repeats the intent.
 *
 * Thread: any; no state but the caller's.
 * Units:  milliseconds since the run's begin.
 * Format: a schedule is EDN, one fault a line, in order of time:
 *             {:at 4210, :for 3100, :fault :kill, :how :leader, :seed 8127}
 * Damage: faults come in spells with calm between. Within one no two faults of a family meet, and
 *         what loses or damages a disk hits one node, with all others whole.
 *         Last of all, when the others are over, the power of all nodes goes: a sync that was left
 *         out is missed then. */
#ifndef JEPSEN_RIG_FAULT_H_
#define JEPSEN_RIG_FAULT_H_

#include "jepsen/rig/rig.h"

/* At most one fault of a family lasts at a time. */
enum fault_family { FAULT_PROCS, FAULT_LINKS, FAULT_CLOCKS, FAULT_DISKS, FAULT_FRONTS };
enum { FAULT_FAMILIES = FAULT_FRONTS + 1, FAULT_KINDS_MAX = 32 };

struct blow;
struct fault_hit; /* jepsen/rig/fault_impl.h */

struct fault_kind {
    const char *name;         /* "kill". */
    const char *help;         /* For people, one line. */
    const char *hows;         /* Its variants: "one leader majority all". */
    enum fault_family family; /* Of what must not be hit twice at once. */
    unsigned needs;           /* RIG_CAN_* that it does not work without. */
    uint32_t ms_min, ms_max;  /* How long it lasts; 0: as long as it takes. */
    const char *last;         /* It comes once more as the end of all faults, so; NULL: no. */
    /* Both block, on a thread of the family's own. begin fills in whom it hits; ERR_BUSY: not now,
     * the cluster has not recovered from what came before. */
    int (*begin)(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
    void (*end)(struct rig *rig, const struct blow *fault, struct fault_hit *hit);
};

/* The table. Static storage. */
const struct fault_kind *fault_kinds(size_t *count);

/* Choose from "kill,pause" or "all": bit i of *chosen is kind i of the table. can: RIG_CAN_* of the
 * rig. Of "all" those are left out that cannot be here, and why says which and what they need (""
 * if none), and so are those that come by name only. ERR_INVAL: a name that is not known, or asked
 * for and not possible; why says it. */
MUST_CHECK int fault_choose(const char *names, unsigned can, uint32_t *chosen,
                            char why[RIG_WHY_BYTES]);

/* One fault of a schedule. */
struct blow {
    const struct fault_kind *kind;
    uint32_t at_ms, for_ms;
    char how[16];  /* One of kind->hows. */
    uint64_t seed; /* Of what is left to chance when it begins. */
};

struct schedule {
    struct blow *faults; /* Owned; in order of at_ms. */
    size_t count;
};

/* Faults of the chosen kinds that begin and end within ms. The same arguments, the same schedule.
 */
void schedule_draw(uint64_t seed, uint32_t chosen, uint32_t ms, struct schedule *out);
void schedule_write(const struct schedule *schedule, struct buf *out); /* Append the EDN text. */
/* Read what schedule_write wrote and people edited. ERR_INVAL: why names the line. */
MUST_CHECK int schedule_read(struct slice text, struct schedule *out, char why[RIG_WHY_BYTES]);
void schedule_free(struct schedule *schedule); /* Leaves an empty one. */

#endif /* JEPSEN_RIG_FAULT_H_ */
