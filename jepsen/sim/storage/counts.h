/* jepsen/sim/storage/counts.h -- counts how often a run used encryption at rest and cold history. A
 * count of zero reveals that a check was never exercised. */
#ifndef JEPSEN_SIM_STORAGE_COUNTS_H_
#define JEPSEN_SIM_STORAGE_COUNTS_H_

#include "log/base/base.h"

#define KEY_COUNTS(X)                                              \
    X(key_runs, "runs")                                            \
    X(turned_on, "times turned on")                                \
    X(rotated, "rotations")                                        \
    X(turned_off, "times turned off")                              \
    X(deleted, "keys deleted")                                     \
    X(deletions_refused, "early deletions refused")                \
    X(starts_refused, "starts refused for a wrong or missing key") \
    X(salts, "files with distinct salts")                          \
    X(nonces, "distinct nonces")                                   \
    X(encrypted_installs, "installs on encrypted nodes")           \
    X(encrypted_disks, "encrypted disks searched for plaintext")   \
    X(encrypted_writes, "writes of encrypted nodes searched")      \
    X(plain_writes, "writes of other nodes with plaintext")        \
    X(decrypted_files, "files decrypted in searches for erased bytes")

#define COLD_COUNTS(X)                                   \
    X(cold_runs, "runs")                                 \
    X(rules, "rule changes")                             \
    X(built, "pieces built")                             \
    X(moved, "pieces moved")                             \
    X(rewritten, "pieces rewritten")                     \
    X(recalled, "pieces recalled")                       \
    X(trimmed, "pieces trimmed")                         \
    X(cold_erasures, "cold records erased")              \
    X(cold_reads, "cold pages read")                     \
    X(failed_reads, "reads failed for the bucket")       \
    X(cold_installs, "installs with cold history")       \
    X(cold_restores, "restores with cold history")       \
    X(dead_keys, "keys of erased payloads searched for") \
    X(outages, "long outages")                           \
    X(outage_acks, "writes during long outages")         \
    X(puts, "puts")                                      \
    X(gets, "gets")                                      \
    X(failed_requests, "failed requests")                \
    X(lost_answers, "lost answers")                      \
    X(altered_puts, "altered puts")                      \
    X(altered_gets, "altered gets")

struct storage_counts {
#define X(name, text) uint64_t name;
    KEY_COUNTS(X)
    COLD_COUNTS(X)
#undef X
};

#endif /* JEPSEN_SIM_STORAGE_COUNTS_H_ */
