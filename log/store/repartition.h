/* log/store/repartition.h -- distributes the streams of one store over the stores of a cluster that
 * has more partitions.
 *
 * Thread: the loop's. Tests: repartition_test. */
#ifndef LOG_STORE_REPARTITION_H_
#define LOG_STORE_REPARTITION_H_

#include "log/store/store.h"

/* The maximum number of targets per call. Each needs two open files and about 1 MiB. */
enum { REPARTITION_TARGETS_MAX = 16 };

struct repartition {
    /* Each target must belong to a different partition. The source store may be a target too. */
    struct store *targets[REPARTITION_TARGETS_MAX];
    unsigned targets_count;
    unsigned parts_count; /* The number of partitions in the new cluster. */
    void (*done)(void *arg, int err);
    void *arg;
};

/* Distribute the streams in the source's last checkpoint over the targets, according to
 * partition_of. Each target loses its previous contents. Rows keep their commit indexes, and each
 * target gets the source's `struct store_facts`. `plan` is copied.
 *
 * The stores must not be used until plan->done is called. No target may be closed before the
 * source, or from inside the callback. If the callback receives an error (ERR_CORRUPT, ERR_NO_SPACE
 * or ERR_IO), the source is unchanged, and the other targets can only be closed. */
void store_repartition(struct store *source, const struct repartition *plan);

#endif /* LOG_STORE_REPARTITION_H_ */
