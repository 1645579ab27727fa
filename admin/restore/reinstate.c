/* admin/restore/reinstate.c -- parley cluster reinstate: let a superseded node serve again; see
 * raft/node/node_fence.c. */
#include <unistd.h>

#include "admin/cli/cli.h"
#include "raft/node/seen.h"
#include "raft/wire/identity.h"

static int fence_lift(struct env *env, const char *dir, const struct identity *identity)
{
    struct seen *seen;
    int err = seen_open(env, dir, NULL, &seen);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s/peers: %s", dir, err_text(err));
    struct seen_fence fence = seen_fence(seen);
    fence.reinstated = true;
    if (fence.successor != 0) err = seen_set_fence(seen, fence);
    seen_close(seen);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s/peers: %s", dir, err_text(err));
    if (fence.successor == 0)
        return cli_fail(EXIT_FAILED, "%s is not marked as superseded; nothing was changed", dir);
    return output_result(json_pack("{s:i, s:o}", "node", (int)identity->node, "cluster",
                                   json_sprintf("%016" PRIx64, identity->cluster)),
                         "node %u can serve cluster %016" PRIx64
                         " again\nnext: stop every node of cluster %016" PRIx64
                         ", start logd, and restart the front-ends\n",
                         (unsigned)identity->node, identity->cluster, fence.successor);
}

static int reinstate(struct env *env, const char *dir)
{
    char why[CLI_PATH_BYTES + 512];
    struct identity identity;
    if (identity_load(env, dir, 0, &identity, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    const struct identity_node *self = identity_find(&identity, identity.node);
    if (self != NULL && self->incarnation == identity.incarnation)
        return fence_lift(env, dir, &identity);
    return cli_fail(EXIT_FAILED,
                    "%s was replaced, removed or used for a recovery, so it cannot serve again: "
                    "reinstate the other nodes, and run `parley cluster replace %u`",
                    dir, (unsigned)identity.node);
}

static int run(struct cli *cli)
{
    char dir[CLI_PATH_BYTES], peers[CLI_PATH_BYTES + 8];
    struct env_file *lock;
    if (cli_absolute(cli->words[0], dir) != 0) return EXIT_USAGE;
    snprintf(peers, sizeof(peers), "%s/peers", dir);
    if (access(peers, W_OK) != 0)
        return cli_fail(EXIT_FAILED, "%s is not a writable data directory of a node", dir);
    int rv = cli_start_loop(cli);
    if (rv != 0) return rv;
    struct env *env = cli->link->env;
    int err = env_dir_lock(env, dir, &lock);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "%s: %s%s", dir, err_text(err),
                        err == ERR_LOCKED ? "; stop logd first" : "");
    rv = reinstate(env, dir);
    env_file_close(env, lock);
    return rv;
}

const struct command COMMAND_CLUSTER_REINSTATE = {
    .name = "cluster reinstate",
    .arguments = "DIR",
    .summary = "Let a node of a superseded cluster serve again, to undo a recovery",
    .details =
        "Stop all nodes of the recovered cluster first, or they will stop this node again. Then "
        "run this command on each old node's data directory while its logd is stopped. The old "
        "cluster lacks everything that was written, deleted or revoked since the recovery.",
    .example = "parley cluster reinstate /var/lib/parley",
    .run = run,
};
