/* log/base/mutant.h -- bugs planted on purpose, to prove that the tests would find them.
 *
 *     if (MUTANT(sync_skipped)) return 0;
 *
 * A mutant is a row below and, mostly, one line at its place in the code. At most one is active in
 * a process: the one that the environment's PARLEY_MUTANT names, or mutant_plant. The rules of
 * raft/gate/gate_rules.h are mutants as well, each switched off by its name.
 * Each needs a row in tests/jepsen/mutants, which names the test that catches it.
 * Only builds with -DMUTANTS=ON, and those with sanitizers, hold any; in all others MUTANT(...) is
 * false for the compiler and nothing of them is left.
 * Thread: planted before threads start; asked from any. */
#ifndef LOG_BASE_MUTANT_H_
#define LOG_BASE_MUTANT_H_

#include "log/base/base.h"

/* Name, and what it does wrong. */
#define MUTANTS(X)                                                                          \
    X(sync_skipped, "a batch of the write-ahead log counts as durable before it is synced") \
    X(sync_error_ignored, "a failed sync of the write-ahead log is treated as successful")  \
    X(dir_unsynced, "a manifest is renamed without syncing its directory")                  \
    X(wal_unchecked, "write-ahead log batches are read without verifying checksums")        \
    X(run_unchecked, "blocks of a run are read without verifying checksums")                \
    X(erased_stays, "runs that contain erased payloads are not rewritten")                  \
    X(erased_first_only, "an erased payload is removed from only one of its runs")          \
    X(delta_short, "a catch-up delta omits the rows of its first entry")                    \
    X(duplicate_admitted, "a producer's sequence number is accepted twice")                 \
    X(request_repeated, "a transaction is applied although its request has an outcome")     \
    X(deadline_ignored, "a leader accepts a transaction after its deadline")                \
    X(checks_skipped, "a transaction is applied without checking its preconditions")        \
    X(packed_unsought, "a run finds only the last record of each packed row")               \
    X(cursor_last_wins, "a cursor follows the latest advance, even backward")               \
    X(apply_unstable, "the applied state depends on when checkpoints were taken")           \
    X(dependents_again, "each erase of a record rereads its dependents")                    \
    X(dependents_searched, "an erase scans the whole entry for its dependents")             \
    X(pins_walked, "caching a row scans all pinned rows")                                   \
    X(members_walked, "each message scans all members of its chat")                         \
    X(round_skipped, "a leader serves reads without confirming its leadership")             \
    X(read_early, "a new leader answers reads before it committed anything")                \
    X(resume_skips, "a subscriber that reconnects misses a record")                         \
    X(session_unrenewed, "a session expires although it is being renewed")                  \
    X(session_unsettled, "a new leader expires sessions before they can be renewed")        \
    X(signal_doubled, "subscribers get a signal twice")                                     \
    X(feed_skips, "a feed resumes later than the position it had reached")                  \
    X(old_log_kept, "entries from before an install are replayed after it")                 \
    X(incarnation_reused, "a node that lost its disk comes back under its old name")        \
    X(past_votes, "a node that was restored from an older copy still votes")                \
    X(copy_believed, "a node's identity is trusted regardless of its address")              \
    X(relay_off, "a client waits for a leader that only other nodes can reach")             \
    X(late_votes_lost, "a candidate discards votes that arrive after its election timeout") \
    X(election_interrupted, "voters start another election while votes are being synced")   \
    X(timeouts_fixed, "timeouts ignore the measured sync and round-trip times")             \
    X(slow_disk_stalled, "a disk that is only slow counts as one that hangs")               \
    X(handover_unapplied, "leadership goes to a replica that has not applied its log")      \
    X(clock_forgotten, "after a start, retention believes whatever the clocks say")         \
    X(map_saved_on_loop, "a new cluster map is synced on the event loop")                   \
    X(folder_unchecked, "a node starts with another node's data directory")                 \
    X(salt_reused, "two encrypted files get the same salt")                                 \
    X(delta_plain, "a delta is written without encryption")                                 \
    X(wrong_key_damage, "a file under an unknown key is treated as damaged")                \
    X(cold_erase_lost, "a record that is erased during its upload stays readable")          \
    X(cold_key_kept, "the old key of a rewritten piece stays in the runs")                  \
    X(cold_unverified, "an uploaded object is used without reading it back")

/* Of front-ends and `parley`, which the simulator has none of: `parley-jepsen selftest` plants
 * them. */
#define MUTANTS_OF_FRONTS(X)                                                                \
    X(slow_skipped, "a slow reader silently misses messages")                               \
    X(backup_behind, "the newest backup in a directory is skipped")                         \
    X(removed_follows, "a removed member still receives a chat's messages")                 \
    X(claim_unchecked, "a one-time key is claimed without checking that it is still there") \
    X(claimed_revived, "a repeated upload brings back one-time keys that were claimed")     \
    X(enqueued_twice, "a retried to-device message is queued again")                        \
    X(fence_skipped, "a device change is acknowledged without rewriting the rosters")       \
    X(prefix_skips, "a read of a prefix misses the first entry after its position")         \
    X(lease_unfenced, "an instance of a consumer can commit after it has lost its lease")   \
    X(roster_unchecked, "an encrypted message is accepted whatever its roster")

/* Bugs that need a history or a load that random seeds do not produce. Each has a scripted test. */
#define MUTANTS_OF_TESTS(X)                                                              \
    X(erased_by_age, "the search for erased payloads assumes that runs never overlap")   \
    X(packed_trim_kept, "the trimmed records of a packed row stay on disk")              \
    X(packed_absent_kept, "the row cache still reports a new packed record as absent")   \
    X(erasure_unread, "a read skips the run in which its record was erased")             \
    X(merge_overruns, "a merge stays with one source although another has the same key") \
    X(erased_mark_kept, "the result of a search below cluster level 7 is trusted")       \
    X(erasure_first, "erasure takes both compaction slots, however many runs wait")      \
    X(tails_unpaced, "a leader change ends and reopens all tails in a single turn")      \
    X(feed_tick_missed, "a feed pauses after a slow batch, although records wait")       \
    X(cgroup_parents_ignored, "the limits of a parent cgroup are ignored")               \
    X(heap_unmapped, "large buffers are mapped and unmapped instead of reused")          \
    X(heap_unlimited, "a busy process keeps free memory beyond its limit")               \
    X(heap_hoarded, "free memory piles up under a large limit")                          \
    X(heap_never_calm, "a process with little to do keeps its free memory")              \
    X(wal_padding_early, "the zeros after a small batch overwrite its last bytes")       \
    X(wal_unreserved, "without fallocate, a busy log reserves no disk space")            \
    X(wal_always_filled, "a busy log fills its files with zeros")                        \
    X(wal_unpadded, "after a burst, small batches go to blocks that were never written") \
    X(appends_unmerged, "runs of large records are never merged")                        \
    X(trims_deferred, "trimmed records stay on the disk for half a day")                 \
    X(merges_unpaced, "merges run at the same pace however much is written")             \
    X(copy_unnoticed, "a copied data directory starts as if it were the original")       \
    X(dead_source_awaited, "a follower waits 30 s for a snapshot from a dead node")      \
    X(apply_unscaled, "a slow event loop applies no more per turn than a fast one")      \
    X(turn_unbounded, "the work of a turn is not added up over the partitions")          \
    X(rotation_unfair, "the partition that began to wait last is served first")          \
    X(throttle_off, "background writes are not throttled for chat messages")             \
    X(throttle_held, "a stuck partition blocks the background writes of others")         \
    X(small_write_passes, "a small write passes a large one of the same stream")         \
    X(large_write_passes, "a large write passes a small one of the same stream")         \
    X(client_one_queue, "a client queues chat messages behind application writes")       \
    X(cut_unchecked, "a cut is accepted although a log has grown since the hold began")  \
    X(cut_unconfirmed, "a cut is accepted from a leader that has been deposed")          \
    X(tie_unbroken, "two candidates whose pre-vote requests cross split the vote")       \
    X(cost_unsettled, "the simulator measures a request before followers apply it")      \
    X(overwritten_dropped, "entries that a restored node caused to be lost are not kept")

#ifdef PARLEY_MUTANTS
enum { MUTANTS_BUILT = true };
enum mutant {
    MUTANT_none,
#define X(name, what) MUTANT_##name,
    MUTANTS(X) MUTANTS_OF_FRONTS(X) MUTANTS_OF_TESTS(X)
#undef X
};

/* The one that is active; MUTANT_none: none of this table. */
enum mutant mutant_planted(void);
/* Plant the mutant, or switch the gate's rule off, of this name from now on; borrowed for good.
 * NULL: the one that PARLEY_MUTANT names, if any. */
void mutant_plant(const char *name);
/* Whether it was planted by this name; for rules of the gate, which are not in the table. */
bool mutant_is(const char *name);
#define MUTANT(name) (mutant_planted() == MUTANT_##name)
#else
enum { MUTANTS_BUILT = false };
#define MUTANT(name) false
static inline void mutant_plant(const char *name)
{
    (void)name;
}
static inline bool mutant_is(const char *name)
{
    (void)name;
    return false;
}
#endif

#endif /* LOG_BASE_MUTANT_H_ */
