/* raft/node/node.h -- everything of one logd around a given env: no process, no main.
 *
 * It opens its folder; when that belongs to a cluster it recovers the write-ahead log and the
 * partitions, links to the other nodes and serves clients. An empty folder serves nothing but
 * status, until it is asked to take part in a cluster: one that is being made, or one whose map
 * admits it as a new node or in place of one that lost its disk (raft/client/resize.h,
 * client_replace). So does one that was put back from a backup, and lacks what
 * its node has promised since (raft/node/seen.h).
 *
 * Owns:   the folder, the log, partitions, links, clients' connections. Borrows: env, diag.
 * Thread: the loop's. node_create blocks (recovery), and so does forming.
 * Errors: why says in one line what is wrong: a foreign, damaged or locked folder, a port in use.
 */
#ifndef RAFT_NODE_NODE_H_
#define RAFT_NODE_NODE_H_

#include "log/env/diag.h"
#include "log/wal/wal.h"
#include "raft/cold/mover.h"
#include "raft/node/install.h"
#include "raft/node/links.h"
#include "raft/node/seen.h"
#include "raft/part/part.h"
#include "raft/program/cert_watch.h"
#include "raft/serve/serve.h"
#include "raft/wire/identity.h"

struct node; /* Opaque. Made by node_create, ended by node_stop or node_abandon. */

enum {
    NODE_ELECTION_MS = 300, /* Longer than a hiccup, short enough to fail over within a second. */
    NODE_HEARTBEAT_MS = 50,
    NODE_CALM_TICK_MS = 100, /* The time between ticks while nothing waits for one (timing.h). */
    NODE_MEMORY_BYTES = 256 * 1024 * 1024,
    NODE_MEMORY_BYTES_MIN = 32 * 1024 * 1024,
    NODE_BURST_BYTES = 4 * 1024 * 1024, /* Of rows beyond their budget: then writes wait. */
    /* Of the memory budget, all partitions together, beside the half of it that rows have: */
    NODE_LOGS_SHARE = 4,       /* raft's logs, */
    NODE_QUEUES_SHARE = 8,     /* transactions that wait, */
    NODE_HELD_SHARE = 8,       /* raft's messages that wait, */
    NODE_UNWRITTEN_SHARE = 8,  /* and what waits for a slow disk. */
    NODE_FORM_AGAIN_MS = 2000, /* After a try to take part in a cluster that failed. */
    NODE_HAND_OVER_MS = 2000,  /* A planned stop waits so long for others to lead. */
    NODE_STALL_MS = 500,       /* A disk that does not answer for so long leads no more. */
    NODE_SCRUB_MS = 4 * 24 * 3600 * 1000, /* All blocks are read and checked in that time, */
    NODE_SCRUB_STEP_MS_MAX = 10 * 1000,   /* in less when there are few. */
    NODE_REPAIR_MS = 10 * 1000,           /* Between two tries to replace damaged rows. */
    NODE_CHECKPOINTS_MAX = 2,             /* At once: they share the disk with the log. */
    NODE_COMPACTIONS_MAX = 2,             /* At once; only one of them may be an erasure. */
    NODE_CHECKPOINT_AGE_MS = 3600 * 1000,
    NODE_CHECKPOINT_AGAIN_MS = 1000, /* After one that failed. */
    /* Files are taken while more is free than so many files of the log, and this part of all data
     * beside: messages of years. */
    NODE_SPARE_FILES = 8,
    NODE_SPARE_SHARE = 8,
    NODE_SPARE_MS = 1000,   /* Between two looks. */
    NODE_WAL_FILES_MAX = 4, /* Of live log: with more, writes wait for checkpoints. */
    /* Of one file of the log: it holds what was erased since, and an idle node fills no file. */
    NODE_WAL_AGE_MS = 12 * 3600 * 1000,
};

struct node_config {
    const char *dir;                 /* Copied. Absolute. */
    uint8_t node;                    /* Our number; 0: whatever the folder says. */
    struct env_address client, peer; /* As advertised. */
    /* Where the node listens. Port 0: on the advertised address. */
    struct env_address listen_client, listen_peer;
    char zone[ZONE_BYTES];         /* Told to whoever places replicas; "": none. */
    size_t memory_bytes;           /* Budget of logs in memory, memtables, caches. */
    uint64_t wal_file_bytes;       /* WAL_FILE_BYTES in the product. */
    const struct cert_watch *cert; /* Borrowed; told to operators. NULL: no certificate. */
    const char *encrypted;         /* device_encrypted of dir; told to operators. NULL: unknown. */
    const char *disk_id;           /* Borrowed: device_id of dir, for operators. May be NULL. */
    bool trust_clock;              /* The trusted time (trusted_time.h) jumps with the clocks. */
    bool upgrade_data;             /* Accept a directory of a release before the previous one. */
    const struct data_keys *data_keys;     /* Copied; may be NULL. Encrypts the node's files. */
    bool (*ntp_confirms)(int64_t wall_ms); /* Whether NTP vouches for this time. May be NULL. */
    /* set_aside_list, for operators. May be NULL. */
    struct json_t *(*set_aside)(const char *dir);
    /* Borrowed; why the last reload rejected the key file. NULL or empty if it did not. */
    const char *data_key_error;
    const char *version; /* Of the program. NULL in simulations, which must not depend on it. */
    struct cold_bucket *cold_bucket; /* Borrowed; NULL if none is configured. */
    /* Another incarnation took this node's place, or it was removed from the cluster: it is of no
     * use any more, why says so in a line. Called once; the caller ends the node, now or later. */
    void (*replaced)(void *arg, const char *why);
    void *arg;
};

/* Returns ERR_VERSION, with advice in `why`, if a node would refuse `dir` as too old. */
MUST_CHECK int node_check_level(const char *dir, const struct identity *identity, bool upgrade_data,
                                char *why, size_t why_bytes);
/* config: copied. diag: borrowed. */
MUST_CHECK int node_create(struct env *env, const struct node_config *config, struct diag *diag,
                           struct node **out, char *why, size_t why_bytes);
/* Replace the key ring; keys is copied and may be NULL. The node then rewrites its files in the
 * background. ERR_DATA_KEY: keys lacks a key that is still in use. After an error, nothing has
 * changed and why has a message. */
MUST_CHECK int node_set_data_keys(struct node *node, const struct data_keys *keys, char *why,
                                  size_t why_bytes);
/* The same in two steps within one turn, for a reload that can still fail for another reason. */
MUST_CHECK int node_check_data_keys(const struct node *node, const struct data_keys *keys,
                                    char *why, size_t why_bytes);
void node_use_data_keys(struct node *node, const struct data_keys *keys);
/* The bytes that the node's files have under each key, and without one. */
void node_key_usage(const struct node *node, struct key_usage *out);
/* Hand over leaderships, end all requests, close everything, free node; then stopped(arg), once. */
void node_stop(struct node *node, void (*stopped)(void *arg), void *arg);
/* For the simulator's crash: frees memory; env is dead already. */
void node_abandon(struct node *node);

/* ---- what others may see of it; borrowed, NULL or 0 while the node belongs to no cluster ---- */
struct cold_status {
    const char *error; /* Why cold history cannot be read or moved; NULL if it can. */
    uint64_t failing_ms;
    const struct cold_health *health;
    struct mover_stats mover;
};
struct node_view {
    const struct identity *identity;
    uint64_t raft_id;
    struct part *const *parts; /* identity->parts_count of them; NULL where none is open. */
    struct wal *wal;
    struct links *links;
    const struct seen *seen; /* How far the logs of the others were seen. */
    struct serve *serve;     /* Always there. */
    const struct node_config *config;
    uint64_t folder;    /* While it belongs to no cluster: what its folder is known by. */
    batch_t past;       /* Not 0: the folder was put back from the past; its log was seen there. */
    uint64_t past_of;   /* Which cluster it belongs to, if `past` or `successor` is set. */
    uint64_t successor; /* Not 0: the node has stopped, because this cluster superseded its own. */
    bool possible_loss; /* Acknowledged writes may be lost (raft/node/overwritten.h), */
    uint64_t overwritten_count; /* and this many entries were saved. */
    uint64_t started_ms;        /* env's clock. */
    const struct store_budget *budget;
    bool low;    /* The disk is nearly full. */
    bool scarce; /* What is left of it is kept for messages, so files are refused. */
    struct {
        int64_t expiry_ms;  /* Records expire by this time (trusted_time.h); 0: none do. */
        uint64_t held_ms;   /* How far that is behind the clocks. */
        int64_t trusted_ms; /* The trusted time, which is ahead of clocks that were set back. */
    } clock;
    struct env *env;
    bool restoring;          /* It has part of a restore's data, and no cluster yet. */
    const struct node *node; /* For node_key_usage. */
    uint64_t backup_ms;      /* Unix time of the last verified backup; 0: none is known here. */
    uint32_t round_trip_ms;  /* To the farthest peer, as measured. */
};
void node_view(struct node *node, struct node_view *out);
/* Explain why a superseded node has stopped, and what to do. The text continues "node 2 ". */
enum { NODE_FENCE_TEXT_BYTES = 320 };
void node_fence_describe(const struct node *node, char *out, size_t out_bytes);
/* The node must be a member of a cluster. This looks at every partition, unlike node_view. */
struct cold_status node_cold_status(const struct node *node);

#endif /* RAFT_NODE_NODE_H_ */
