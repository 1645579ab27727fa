/* jepsen/sim/storage/scene.h -- state that the encryption and cold history scenarios share: the
 * cluster, the event counts, and the first violation.
 *
 * Borrows: `grid`, `trace` and `counts`. Thread: one. */
#ifndef JEPSEN_SIM_STORAGE_SCENE_H_
#define JEPSEN_SIM_STORAGE_SCENE_H_

#include "jepsen/sim/grid.h"
#include "jepsen/sim/storage/counts.h"
#include "jepsen/sim/trace.h"

struct scene {
    struct grid *grid;
    struct trace *trace;
    struct storage_counts *counts;
    bool calm; /* If set, there are no more random key changes, rule changes or bucket faults. */
    char violation[400]; /* The first violation, or an empty string. */
};

/* Record a violation, unless there already is one. */
PRINTF_LIKE(2, 3)
void scene_violate(struct scene *scene, const char *format, ...);

/* Call `each` for every file of a node. `path` and `bytes` are valid only during the callback. */
typedef void node_file_cb(void *arg, const char *path, struct slice bytes);
void node_files_each(const struct grid_node *node, node_file_cb *each, void *arg);

/* Decrypt every file of every cluster member with that node's keys, and search it for the 8-byte
 * words in `needles`. On a match, returns true and writes the file and node names to `where`. A
 * file that cannot be decrypted is a violation. */
struct map;
bool scene_disks_contain(struct scene *scene, const struct map *needles, char *where, size_t bytes);
/* Whether `bytes` contains one of the 8-byte words in `needles`. */
bool needles_occur(const struct map *needles, struct slice bytes);

#endif /* JEPSEN_SIM_STORAGE_SCENE_H_ */
