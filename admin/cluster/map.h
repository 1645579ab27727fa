/* admin/cluster/map.h -- the cluster map, for commands that change it.
 *
 * It is attribute `map` of the stream sys/cluster, as JSON, with its version beside it.
 * raft/wire/identity.h tells its fields; those that are not known here stay as they are.
 * Thread: runs the link's loop until it is done. */
#ifndef ADMIN_CLUSTER_MAP_H_
#define ADMIN_CLUSTER_MAP_H_

#include "admin/cli/survey.h"

/* As it is now, in *out, which the caller frees. An ERR_*: partition 0 has no leader. */
MUST_CHECK int map_read(struct cli_link *link, const struct survey *survey, json_t **out);
/* Write map, as it was read and then changed, under the next version, unless somebody else did;
 * `what` and `on` are recorded (admin/cli/audit.h). 0, or an exit code after its message. */
MUST_CHECK int map_write(const struct cli *cli, struct cli_link *link, json_t *map,
                         const char *what, const char *on);
/* Append the stored map's revoked certificates as JSON. Nothing is appended if there are none, or
 * if the map changes while it is read. Returns 0 or an ERR_*. */
MUST_CHECK int map_read_revoked(struct task *task, struct buf *out);

/* Poll the nodes with ask until is_taken holds; what names the change in the error message. Needs
 * cli->link. 0, or an exit code after its message. */
MUST_CHECK int map_await(struct cli *cli, int (*ask)(struct cli *cli, struct survey *survey),
                         bool (*is_taken)(const struct survey *survey), const char *what);

#endif /* ADMIN_CLUSTER_MAP_H_ */
