/* jepsen/sim/storage/keys.h -- simulates an operator who manages data keys, and checks encryption
 * at rest.
 *
 * Some nodes start with a key. While other faults are active, the operator turns encryption on and
 * off, rotates keys, and deletes each old key as soon as the node reports that it is unused. None
 * of this counts as a fault, so the cluster must keep working. It is a violation if:
 * - a node stores a payload or a stream name as plaintext after reporting full encryption;
 * - a file needs a key that its node reports as unused;
 * - two files have the same salt, or two messages have the same nonce;
 * - a node that lacks a required key starts anyway, or modifies its disk before it exits.
 *
 * Borrows: `scene`. Thread: one. A process may have only one instance at a time. */
#ifndef JEPSEN_SIM_STORAGE_KEYS_H_
#define JEPSEN_SIM_STORAGE_KEYS_H_

#include "jepsen/sim/storage/scene.h"

struct sim_keys; /* Opaque. */

/* Add the initial keys, and a hook that checks disk writes, to `options`. Call this before setting
 * up the cluster. */
struct sim_keys *sim_keys_create(struct scene *scene, struct grid_options *options);
/* Call this every few milliseconds. */
void sim_keys_step(struct sim_keys *keys);
/* Return whether all members use only their current keys. If not, `why` names an offending node. */
bool sim_keys_settled(const struct sim_keys *keys, char *why, size_t bytes);
/* Let the operator make at most `count` more changes. */
void sim_keys_limit(struct sim_keys *keys, unsigned count);
/* Put a new key first in a node's key file, and reload it. */
void sim_keys_rotate(struct sim_keys *keys, unsigned node);
/* Whether the node has reported that all its files are encrypted. */
bool sim_keys_is_encrypted(const struct sim_keys *keys, unsigned node);
/* Start a stopped node without one of the keys that it needs, and check that it refuses to run. The
 * node is down again before virtual time advances. Does nothing if the node needs no key. */
void sim_keys_start_wrong(struct sim_keys *keys, unsigned node, uint64_t dice);
void sim_keys_free(struct sim_keys *keys); /* Destroy the cluster first. Accepts NULL. */

#endif /* JEPSEN_SIM_STORAGE_KEYS_H_ */
