/* raft/node/node_impl.h -- the inside of a node, shared by node*.c alone.
 *
 * Each file has a struct here, embedded in struct node, whose fields it alone writes; the others
 * call its functions. The other fields are written by node.c. */
#ifndef RAFT_NODE_NODE_IMPL_H_
#define RAFT_NODE_NODE_IMPL_H_

#include "log/env/job.h"
#include "log/store/repartition.h"
#include "raft/cold/scrub.h"
#include "raft/node/balance.h"
#include "raft/node/folder_keys.h"
#include "raft/node/node.h"
#include "raft/node/overwritten.h"
#include "raft/node/seen.h"
#include "raft/node/timing.h"
#include "raft/part/confirm.h"
#include "raft/part/scheduler.h"

/* Items on the message links. On the bulk link: enum install_item. */
enum node_item {
    NODE_ITEM_RAFT = 1, /* u16 part, then the gate's message. */
    NODE_ITEM_ASK,      /* A question of confirm. */
    NODE_ITEM_ANSWER,   /* An answer of confirm. */
    NODE_ITEM_TELL,     /* u16 part, u64 index, u64 history hash. */
    NODE_ITEM_MAP,      /* The cluster map as JSON (raft/wire/identity.h). */
    NODE_ITEM_LEFT,     /* u16 part, u64 version of the map: the group is as that wants it. */
    NODE_ITEM_PING,     /* This and the next: see raft/node/timing.h. */
    NODE_ITEM_PONG,
    NODE_ITEM_VOTED,       /* u8 node that took part although it had forgotten. */
    NODE_ITEM_COLD,        /* For mover_receive. */
    NODE_ITEM_MAP_VERSION, /* u64 version of the sender's map. */
    NODE_ITEM_MAP_REQUEST, /* Empty; the response is NODE_ITEM_MAP. */
    NODE_ITEM_TIME,        /* u64 trusted time of the sender, and its struct backdated. */
};

enum node_state {
    NODE_ALONE,   /* Belongs to no cluster. */
    NODE_CHOSEN,  /* Has an identity, opens with the next tick, or once that is possible. */
    NODE_FORMING, /* Waits until its first entries are durable. */
    NODE_RUNNING, /* Takes part. */
    NODE_LEAVING, /* Asked to stop: hands over leaderships. */
    NODE_ENDING,  /* Requests end. */
    NODE_CLOSING, /* Connections close. */
    NODE_STATES
};

/* ---- node_member.c: what a node has as a member of a cluster ---- */

/* The time by which records expire. node_clock.c keeps it. */
struct node_clock {
    struct trusted_time trusted;
    struct time_limits times;
    uint64_t held_ms;              /* How far times.expiry_ms is behind the clocks. */
    uint64_t passed_ms, shared_ms; /* When it was last advanced, and last saved and sent. */
    struct backdated shared;       /* times.backdated, as last saved and sent. */
    bool guessed;                  /* It rests on nothing but this node's clock. */
};

/* All zeroes while it is none. */
struct member {
    struct part_scheduler scheduler;
    struct node_clock clock;
    uint64_t raft_id;
    batch_t boot;        /* Which batch the log went on with at this start. */
    struct wal *wal;     /* This and the next: all there from FORMING on. */
    struct part **parts; /* By number; NULL where none is open (node_local.c). */
    struct confirm *confirm;
    struct install *install;
    struct cold_monitor *monitor;
    struct mover *mover;
    struct cold_scrub *scrub; /* NULL without a bucket. */
    struct links *links;      /* From RUNNING on. */
    int replay_err;           /* What part_replayed said first, */
    part_t replay_part;       /* and of which partition. */
    batch_t formed_with;      /* FORMING ends when the WAL is durable up to here. */
    unsigned closing_count;   /* CLOSING: links and install. */
};

/* Open all that a member has; the node is FORMING or RUNNING then. On an error the caller shuts
 * what was opened. */
MUST_CHECK int member_open(struct node *node, char *why, size_t why_bytes);
MUST_CHECK int member_connect(struct node *node, char *why, size_t why_bytes); /* Open the links. */
/* Create links for a member or a superseded node. */
MUST_CHECK int member_links_create(struct node *node, struct links **out, char *why,
                                   size_t why_bytes);
void member_replayed(void *arg, const struct wal_record *record, batch_t batch); /* The WAL's. */
void member_close(struct node *node); /* Begin to close what is connected to others, */
bool member_closed(const struct node *node);
void member_shut(struct node *node);    /* and then the rest. */
void member_abandon(struct node *node); /* env is gone; member_shut follows. */

/* ---- node_local.c: the partitions and peers that this node works with ---- */

struct node_local {
    struct part_set wanted;             /* The partitions that must be open, by the map. */
    struct part_set active;             /* Those that are open and not dormant, */
    struct part *parts[PARTITIONS_MAX]; /* and the same as a list. */
    unsigned parts_count;
    bool is_partner[IDENTITY_NODE_MAX + 1]; /* By node number: it shares a partition with us. */
    uint8_t partners[NODES_MAX];            /* Those nodes, without this one. */
    unsigned partners_count;
    struct window bulk_window; /* Shared by all partitions, which update it. */
    struct job_list opening;   /* A partition's directory is being created. */
    unsigned next_part;        /* Where the search for the next one to open continues. */
    uint64_t again_ms;         /* After a failure, nothing is opened before this time. */
};

void local_follow_map(struct node *node); /* The identity has changed. */
void local_list_parts(struct node *node); /* Bring the list of active partitions up to date. */
/* At the start: open the partitions that are wanted or have a directory. Blocks. */
MUST_CHECK int local_open_parts(struct node *node, char *why, size_t why_bytes);
/* At the start: close the dormant partitions, before anything else refers to them. */
void local_close_dormant(struct node *node);
struct part *local_part(const struct node *node, part_t part); /* NULL unless it is active. */
void local_tick(struct node *node);
void local_close(struct node *node);   /* Waits for the worker. The partitions are closed next. */
void local_abandon(struct node *node); /* env is gone; local_close follows. */

/* ---- node_clock.c: the time by which records expire ---- */

void node_clock_open(struct node *node);
void node_clock_tick(struct node *node);
int64_t node_clock_now(void *node); /* The cluster time: the median of the voters' clocks. */
void node_clock_tell(struct node *node, uint64_t to); /* Send NODE_ITEM_TIME to this raft id. */
MUST_CHECK int node_clock_receive(struct node *node, struct slice bytes);

/* ---- node_cold.c: cold history ---- */

void node_cold_open(struct node *node); /* The partitions are open. */
void node_cold_tick(struct node *node);

/* ---- node_bootstrap.c: coming to take part in a cluster ---- */

struct forming {
    uint64_t again_ms; /* It failed: not tried before. */
};

int form_asked(void *arg, struct slice map, struct buf *text); /* What a client of serve asks. */
void form_tick(struct node *node);                             /* Go on with it, */
void form_after(struct node *node, uint32_t ms);               /* not before that time. */

/* ---- node_restore.c: the data of a backup, before a cluster is made of this node ---- */

struct seeding {
    uint64_t cluster; /* Of which there may be files; 0: of none. */
    /* The clusters whose files were deleted, newest first. Their restores may still be running. */
    uint64_t abandoned[16];
    part_t part;
    struct store *store;           /* Of part, while it is filled. */
    struct store_install *install; /* While rows come. */
    uint64_t taken_bytes;          /* By install. */
    struct buf entry;              /* One that is applied behind what came, */
    struct store_fetch fetch;      /* and its rows. */
    bool whole;                    /* store is complete, and has not been repartitioned. */
    struct repartition split;      /* Owns the targets other than store. */
    bool busy;                     /* The last step goes on. */
    int err;                       /* How it ended. */
};

int seed_asked(void *arg, struct slice text); /* What a client of serve asks. */
void seed_close(struct node *node);           /* Nothing more comes. */
/* Prepare to join `cluster`, and delete the data that was sent for any other. Returns ERR_LOCKED if
 * the data of `cluster` itself was deleted in this way, or an error from the disk. */
MUST_CHECK int seed_clear(struct node *node, uint64_t cluster);

/* ---- node_stop.c: handing over, ending requests, closing ---- */

struct ending {
    uint64_t since_ms;
    void (*stopped)(void *arg); /* node_stop's; NULL: the node goes on as one of no cluster. */
    void *stopped_arg;
};

/* Close everything; then end as node_stop wants it, or go on as a node of no cluster. */
void node_leave(struct node *node);
void node_stop_tick(struct node *node); /* Stopping goes on; it may free the node. */

/* ---- node_map.c: the cluster map, and what follows from it ---- */

struct node_map {
    unsigned level_needed;    /* identity_level_needed, for the links. */
    uint64_t folder;          /* Drawn at each start: names our folder while it is empty. */
    struct identity heard;    /* The newest map heard of; version 0: none since the start. */
    struct job_list saving;   /* A map that is being written to disk. */
    uint32_t replaced_by;     /* The incarnation that a peer says took our place; 0: none. */
    uint64_t again_ms;        /* Keeping it failed: not tried before. */
    struct store_query query; /* Of partition 0. */
    bool querying;
    index_t looked_index; /* Where partition 0 was when it was looked at, */
    uint64_t looked_ms;   /* and when. */
    uint64_t seen;        /* The attribute's version that was read last. */
    uint64_t backup_ms;   /* The attribute beside it: the time of the last verified backup. */
    bool replaced;        /* The caller was told. */
    uint64_t compared;    /* The map's version that our own addresses were compared with. */
    uint64_t told_ms; /* When links were told to go elsewhere than the map says; 0: they do not. */
    uint64_t announce_ms;  /* When the next distant node is told the map's version, */
    unsigned announce_at;  /* and its position in the map. */
    uint64_t requested;    /* The version that was last requested from a peer, */
    uint64_t requested_ms; /* and when. */
};

void map_tick(struct node *node);            /* Look for a newer map. */
bool map_is_newest(const struct node *node); /* No newer one was heard of, and ours has us. */
/* The cluster's level has risen, and the identity file does not say so yet. Until it does, entries
 * and rows are refused: an older build must reject the folder before a new format is in it. */
bool map_awaits_level(const struct node *node);
bool map_is_level_raise(void *node, struct slice txn); /* See struct serve_config. */
void map_close(struct node *node);                     /* Waits for a map that is being written. */
void map_abandon(struct node *node);                   /* The same when env is gone. */
void map_say(struct node *node, uint64_t to); /* Send the map, or to a distant peer its version. */
/* Somebody knows where the other nodes are now: links go there until a newer map comes. False: this
 * is not our map with other addresses. */
MUST_CHECK bool map_redirect(struct node *node, struct slice bytes);
MUST_CHECK int map_receive(struct node *node, struct slice bytes); /* ERR_CORRUPT: no map. */
/* Handle NODE_ITEM_MAP_VERSION from raft id `from`. ERR_CORRUPT: malformed. */
MUST_CHECK int map_version_received(struct node *node, uint64_t from, struct slice bytes);
void map_send(struct node *node, uint64_t to);     /* Send the whole map. */
void map_replaced(struct node *node, uint64_t by); /* Raft id `by` is us now. */
/* True when our folder is of an incarnation that was replaced or removed; why says so. */
bool map_is_past(const struct node *node, char *why, size_t why_bytes);
/* Whether the newest known map revokes this certificate. A client is also refused if it has the
 * certificate of a node that is not in the map, which may have left before level 15. */
bool map_refuses_peer(void *node, const X509 *x509);
bool map_refuses_client(void *node, const X509 *x509);
/* For clients and for links: as our map has them. */
struct wire_map map_for_clients(const struct identity *map);
unsigned map_peers(const struct node *node, const struct identity *map,
                   struct links_peer out[NODES_MAX]);

/* ---- node_place.c: replicas and groups follow the map ---- */

struct node_place {
    uint64_t tell_ms;          /* When groups are told of next. */
    bool left[PARTITIONS_MAX]; /* Those that have no leaving member any more, */
    uint64_t version;          /* by this version of the map; 0: none. */
    bool turned;         /* The WAL went on in another file since the last replica was deleted. */
    struct part_txn txn; /* Puts the next map, */
    bool putting;        /* and is open. */
};

uint64_t place_self(const struct node *node,
                    unsigned part); /* Our replica's raft id, by the map. */
void place_tick(struct node *node);
MUST_CHECK int place_receive(struct node *node,
                             struct slice bytes); /* ERR_CORRUPT: no such item. */

/* ---- node_fence.c: superseded clusters ---- */

struct node_fence {
    struct links *links; /* Replaces member.links once this node is superseded. */
    bool closing;
};

uint64_t fence_successor(const struct node *node); /* 0 unless this node is superseded. */
/* The links' handlers `successor_of` and `superseded`. */
struct link_successor fence_check_caller(void *arg, const struct link_hello *hello);
void fence_told(void *arg, struct link_successor successor);
/* If the text of a WIRE_FORM is {"superseded": this cluster, "by": another}, stop the node unless
 * it was reinstated, and return true. */
bool fence_take_notice(struct node *node, struct slice text);
/* Start a superseded node, in place of member_open. */
MUST_CHECK int fence_open(struct node *node, char *why, size_t why_bytes);
void fence_view(const struct node *node, struct node_view *out);
void fence_tick(struct node *node);
bool fence_close(struct node *node); /* Call this until it returns true. */
void fence_abandon(struct node *node);

/* ---- node_past.c: a folder that was put back from the past ---- */

struct node_past {
    struct seen *seen;               /* NULL while the folder has no identity. */
    struct overwritten *overwritten; /* The same. */
    struct job_list clearing;        /* Files of a folder of the past are being deleted. */
    struct node_fence fence;         /* node_fence.c writes it. */
};

MUST_CHECK int past_load(struct node *node, char *why, size_t why_bytes); /* What was seen. */
void past_free(struct node *node);
void past_abandon(struct node *node);                         /* env is gone; past_free follows. */
void past_told(struct node *node, uint8_t by, batch_t batch); /* Node `by` saw our log there. */
/* For partitions and links: an entry leaves the log; a peer took part although it had forgotten. */
void past_dropped(void *arg, part_t part, index_t index, term_t term, struct slice data);
void past_voted(void *arg, uint8_t peer);
MUST_CHECK int past_receive(struct node *node, struct slice bytes); /* NODE_ITEM_VOTED. */
/* Delete files of the log and of stores that lie in dir, which may be missing. Blocks. */
MUST_CHECK int past_folder_clear(struct env *env, const char *dir);
bool past_is(const struct node *node); /* Our folder is of the past. */
void past_say(const struct node *node, char *why, size_t why_bytes);
bool past_clear(struct node *node); /* True when no file of the past is left; else call it again. */

/* ---- node_disk.c: checkpoints, repairs, a disk that is full ---- */

struct node_disk {
    bool compacting;      /* The last tick made a step of a compaction. */
    uint64_t debt_bytes;  /* The merging that recent checkpoints are expected to cause. */
    int64_t hour_wall_ms; /* Partitions that changed write a checkpoint after each hour, */
    uint64_t hour_ms;     /* which began then. */
    int64_t log_wall_ms;  /* When the WAL went on in another file because of the old one's age. */
    unsigned scrubbing;   /* Which active partition is being checked, */
    uint64_t scrub_ms;    /* and when the next step is due. */
    uint64_t repair_ms;   /* When damaged rows are asked for next, */
    unsigned repair_from; /* and from whom: a position in local.partners. */
    bool wal_low;         /* The WAL says that the disk is nearly full. */
    bool low;             /* It, or a checkpoint, does. */
    bool scarce, tight;   /* See LINK_STATES_BUDGET. */
    uint64_t scarce_ms;   /* When those were last checked. */
    bool long_log;        /* The WAL is longer than checkpoints can follow. */
    bool rekeying;        /* The WAL has files under an old key, which checkpoints release. */
    bool pressed;         /* For that or another reason, writes wait. */
};

void node_disk_begin(struct node *node);      /* Of no cluster, from now on. */
bool node_disk_calm(const struct node *node); /* No work waits for the next tick. */
void node_disk_tick(struct node *node);
void node_disk_space(void *arg, bool low);   /* The WAL's: the disk is nearly full. */
uint64_t node_disk_room(void *arg);          /* Bytes that runs may take. */
uint8_t node_flags(const struct node *node); /* What others are told of this node: LINK_STATE_*. */

/* ---- node_turn.c: the tick, and what partitions, links and the others ask of their node ---- */

void node_tick(struct env_timer *timer);
struct part_host node_part_host(struct node *node);
struct confirm_host node_confirm_host(struct node *node);
struct install_host node_install_host(struct node *node);
struct links_handlers node_links_handlers(struct node *node);
struct wal_handlers node_wal_handlers(struct node *node);

/* ---- node.c: life ---- */

struct node {
    struct env *env;
    struct diag *diag;
    struct node_config config;
    char *dir;             /* Owned; config.dir points to it. */
    struct data_keys keys; /* config.data_keys points to it. node_keys.c replaces it. */
    struct env_file *lock;
    enum node_state state;
    struct identity identity;
    struct store_budget budget;
    struct part_share share; /* Of each partition, by now: node_turn.c's. */
    struct serve *serve;
    struct env_timer tick;
    uint64_t started_ms;

    struct member member;
    struct node_local local;
    struct forming forming;
    struct ending ending;
    struct node_map map;
    struct node_place place;
    struct node_past past;
    struct seeding seeding;
    struct node_disk disk;
    struct balance balance;
    struct timing timing;
    struct election_log election_log;
};

void node_move(struct node *node, enum node_state state); /* node.c draws which moves there are. */
void node_identify(struct node *node, const struct identity *identity); /* Go by this one. */
void node_clients_join(struct node *node); /* Clients are served from now on. */
/* Stopping came to its end: free the node, or go on as one of no cluster. */
void node_closed(struct node *node);

#endif /* RAFT_NODE_NODE_IMPL_H_ */
