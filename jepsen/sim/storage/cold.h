/* jepsen/sim/storage/cold.h -- tests cold history with changing rules and a faulty bucket.
 *
 * While other faults are active, a simulated operator keeps changing the cold history rule: move
 * records after a short time, stop moving them, or recall them from the bucket. Meanwhile the
 * bucket slows down, fails, loses responses and corrupts data. None of this counts as a fault of
 * the cluster, so writes must continue. It is a violation if:
 * - a committed piece cannot be read from the bucket;
 * - two pieces have the same key, or an object contains unencrypted user data;
 * - a disk has a key that decrypts an erased payload in any version of any object.
 *
 * Borrows: `scene` and `load`. Thread: one. A process may have only one instance at a time. */
#ifndef JEPSEN_SIM_STORAGE_COLD_H_
#define JEPSEN_SIM_STORAGE_COLD_H_

#include "jepsen/sim/load.h"
#include "jepsen/sim/storage/scene.h"

struct sim_cold; /* Opaque. */

/* Start the scenario. The simulated cluster must have a bucket. */
struct sim_cold *sim_cold_create(struct scene *scene, struct load *load, uint64_t seed);
/* Call this every few milliseconds. */
void sim_cold_step(struct sim_cold *cold);
/* Make requests to the bucket hang for the next `us` microseconds. */
void sim_cold_hang(struct sim_cold *cold, uint64_t us);
/* Set a final rule that either moves all records to the bucket or recalls them all. Call this after
 * the writers have stopped. */
void sim_cold_finish(struct sim_cold *cold);
/* Return whether the rule from sim_cold_finish has been fully applied. If not, `why` says what
 * remains. If `clocks_right` is false, records need not have moved, because they may look too
 * recent. */
bool sim_cold_finished(const struct sim_cold *cold, bool clocks_right, char *why, size_t bytes);
/* Whether some stream had cold records when it was last listed. */
bool sim_cold_any(const struct sim_cold *cold);
/* `needles` holds erased payloads. Find the pieces that contain them, and report a violation if any
 * disk still has the key to such a piece. */
void sim_cold_check_erased(struct sim_cold *cold, const struct map *needles);
void sim_cold_free(struct sim_cold *cold); /* Destroy the cluster first. Accepts NULL. */

#endif /* JEPSEN_SIM_STORAGE_COLD_H_ */
