/* jepsen/sim/storage/scene.h -- what the parts of a run's storage scenarios share: the cluster, the
 * counts of what happened, and the first violation.
 *
 * Borrows: the grid, the trace and the counts. Thread: one. */
#ifndef JEPSEN_SIM_STORAGE_SCENE_H_
#define JEPSEN_SIM_STORAGE_SCENE_H_

#include "jepsen/sim/grid.h"
#include "jepsen/sim/storage/counts.h"
#include "jepsen/sim/trace.h"

struct scene {
    struct grid *grid;
    struct trace *trace;
    struct storage_counts *counts;
    bool calm;           /* The operator changes nothing more, and the bucket works. */
    char violation[400]; /* Empty if there is none. */
};

/* Record a violation, unless there already is one. */
PRINTF_LIKE(2, 3)
void scene_violate(struct scene *scene, const char *format, ...);

/* Call each for every file of a node. Its arguments are borrowed until it returns. */
typedef void node_file_cb(void *arg, const char *path, struct slice bytes);
void node_files_each(const struct grid_node *node, node_file_cb *each, void *arg);

/* Decrypt every file of every member with that node's keys, and search it for the 8-byte words in
 * `needles`. Returns true, with the file and the node in `where`, if a file has one. A file that
 * cannot be decrypted is a violation. */
struct map;
bool scene_disks_hold(struct scene *scene, const struct map *needles, char *where, size_t bytes);
/* Whether bytes contains one of the 8-byte words in `needles`. */
bool needles_occur(const struct map *needles, struct slice bytes);

#endif /* JEPSEN_SIM_STORAGE_SCENE_H_ */
