/* raft/node/status.h -- what a node says of itself to operators, as JSON and as metrics.
 *
 * Thread: the loop's. Format of the JSON:
 *   {"version": see admin/version, "node": 1, "client": "HOST:PORT", "peer": "HOST:PORT",
 *    "cluster": "16 hex digits" or null while it belongs to none, "incarnation": 1, "raft_id": 257,
 *    "backup": 2 (a constant, which parley of 0.5 checks),
 *    "restoring": false (true: it has part of a restore's data, and no cluster yet),
 *    "copy_awaits": 0 (see status_copy_awaits), "possible_loss": false, "overwritten": 0 (entries),
 *    "superseded": {"cluster": hex, "by": hex, "text": advice} (only if the node has stopped),
 *    "uptime_ms": 1, "healthy": true, "disk_low": false, "disk_tight": false,
 *    "disk_free_bytes": 1, "cert_days": 396 (until its certificate ends; absent without one),
 *    "cert_until_ms": 1 (the same as a time),
 *    "encrypted": "yes" | "no" | "unknown" (the device of its folder, when logd started),
 *    "disk_scarce": false (files are refused), "disk_id": see device_id,
 *    "set_aside": [PATH] (old data on this machine; see set_aside_list),
 *    "cold_bucket": URL or null,
 *    "memory": {"limit_bytes": 1, "used_bytes": 1},
 *    "map": the cluster map that this node goes by, as raft/wire/identity.h has it,
 *    "nodes": [{"node": 1, "client": "HOST:PORT", "peer": "HOST:PORT", "connected": true}],
 *    "zone": "text" or null, "round_trip_ms": 0 (to the farthest peer, as measured),
 *    "partitions": [{"part": 0, "id": 257 (of the replica; 0: this node has none),
 *        "role": "leader" | "candidate" | "follower", "term": 1,
 *        "durable_term": 1 (0: one is being written), "leader": 1 (0: unknown), "leads": true,
 *        "commit": 1, "applied": 1, "last": 1,
 *        "manifest": 1, "history": "16 hex digits" (at applied), "stopped": null or "DIVERGED",
 *        "unread": null or "IO" (why the rows of its next entry cannot be read yet),
 *        "queued_bytes": 0, "log_bytes": 0, "waiting": 0, "txns": 0, "entries": 0, "reads": 0,
 *        "busy": 0, "elections": 0, "changing": false (its voters are),
 *        "voters": [{"id": 257, "node": 1, "lag": 0}]  (lag: only known to a leader),
 *        "learners": [the same, of members that have no vote yet],
 *        "store": {"runs": 0, "runs_bytes": 0, "dirty_bytes": 0, "cache_bytes": 0, "damage": 0,
 *            "checkpoints": 0, "compactions": 0, "compacted_bytes": 0, "erased_ms": 0,
 *            "damaged_runs": 0, "scrubbed_ms": 0, "no_room": false (see struct store_stats),
 *            "slowed": false (writes, for there are too many runs)}}],
 *    "wal": {"live_bytes": 1, "durable": 1, "batches": 1, "bytes": 1, "sync_us_last": 1,
 *        "sync_us_max": 1, "stall_us": 0},
 *    "times": {"queue": [counts by class, log/base/histogram.h], "commit": [], "sync": []},
 *    "links": {"up": 4, "frames_sent": 1, "bytes_sent": 1, "bytes_received": 1, "refused": 0},
 *    "cold": {"bucket": URL or null, "region": "text" or null, "error": null or "the cause",
 *        "failing_ms": 0, "lost": 0 (pieces), "lost_object": null or the name of one,
 *        "overdue_ms": 0, "sweeping": false, "moved_bytes": 0, "recalled_bytes": 0,
 *        "requests": 0, "failures": 0} (see raft/cold/monitor.h and mover.h),
 *    "clock": {"wall_ms": 1, "entries_ms": 1 (the latest entry's time, if that is later),
 *        "expiry_ms": 1 (see trusted_time.h; 0: paused), "held_ms": 0 (behind the clocks),
 *        "trusted_ms": 1 (later than expiry_ms if the clocks were set back)},
 *    "clients": {"connections": 1, "tails": 0, "sessions": 0, "open": 0, "txns": 0, "queries": 0,
 *        "relayed": 0 (connections through a peer), "relayed_from": "HOST:PORT" (the latest one),
 *        "tails_limit": 1, "tails_refused": 0, "sessions_refused": 0, "full": false (lately),
 *        "busy": 0, "closed": 0}}
 * A node of no cluster says "cluster": null, "folder": "16 hex digits" (drawn at its start, null
 * while it takes its place in a cluster), and neither "map" nor what follows it. */
#ifndef RAFT_NODE_STATUS_H_
#define RAFT_NODE_STATUS_H_

#include "raft/node/node.h"

/* Append the JSON text. view: borrowed until return. */
void status_json(const struct node_view *view, struct buf *out);

/* The disk is full, or about to be: the log may still have room in the files that it made ahead,
 * but the next one would find none, and checkpoints may not. */
bool status_disk_tight(const struct node_view *view);

/* A node that this one waits for because its folder is a copy; 0: none. */
uint8_t status_copy_awaits(const struct node_view *view);

/* Why this node does not serve all it could; NULL: each of its replicas knows a leader,
 * none stopped here, and the disk is not full. Static storage. */
const char *status_unready(const struct node_view *view);

/* Whether the node was replaced or added, and does not yet vote in all of its partitions. Until
 * then it cannot make up for another node that stops. */
bool status_rebuilding(const struct node_view *view);

/* It serves all, and the disk is not about to be full either. */
bool status_healthy(const struct node_view *view);

/* Append the same in Prometheus' text format; names begin with parley_logd_. */
void status_metrics(const struct node_view *view, struct buf *out);
/* Whether new files are encrypted. */
bool status_encrypts(const struct node_view *view);

/* node_local.c: false if the node has no replica of the partition in a cluster that has node groups
 * or more than seven nodes. Its status is then only {"part": N, "id": 0}, and it has no metrics. */
bool node_part_active(const struct node *node, part_t part);

#endif /* RAFT_NODE_STATUS_H_ */
