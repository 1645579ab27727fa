/* admin/cluster/init.h -- the options for a new cluster, which `cluster init` and `cluster
 * bootstrap` share. */
#ifndef ADMIN_CLUSTER_INIT_H_
#define ADMIN_CLUSTER_INIT_H_

#include "admin/cluster/bootstrap.h"

struct init_options {
    bool alone;
    uint64_t partitions, replicas; /* Each is 0 if its option was not given. */
};
extern const struct command_option INIT_OPTIONS[];

/* Return the partition and replica counts from `options`. The default number of partitions depends
 * on the number of nodes in `cli`. */
struct form_shape init_shape(const struct cli *cli, const struct init_options *options);

#endif /* ADMIN_CLUSTER_INIT_H_ */
