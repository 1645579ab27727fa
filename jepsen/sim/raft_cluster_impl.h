/* jepsen/sim/raft_cluster_impl.h -- what raft_cluster.c (links, the watch, the test's calls) and
 * raft_replica.c (one node's process) share. Private to them. */
#ifndef JEPSEN_SIM_RAFT_CLUSTER_IMPL_H_
#define JEPSEN_SIM_RAFT_CLUSTER_IMPL_H_

#include "jepsen/sim/raft_cluster.h"
#include "raft/part/part_boot.h"

enum {
    HEARTBEAT_MS = 50,
    ELECTION_MS = 300,
    LINK_BYTES = 4 * 1024 * 1024,             /* What a link takes before it says no. */
    MESSAGE_BYTES_MAX = 2 * GATE_CHUNK_BYTES, /* A piece, or one entry of a test. */
    OP_BYTES = 8,                     /* An entry begins with the number of its operation. */
    WAL_FILE_TEST_BYTES = 512 * 1024, /* Holds the largest entry; small, so that many are used. */
};

enum frame { FRAME_GATE, FRAME_PROBE, FRAME_ANSWER };

/* Where a gate's message has what we look at (raft/gate/gate_msg.c). */
enum {
    TYPE_AT = 1,
    FROM_AT = 5,
    TO_AT = 13,
    TERM_AT = 21,
    INDEX_AT = 29, /* The entry that is compared, or was rejected. */
    PREVIOUS_TERM_AT = 37,
    LAST_INDEX_AT = 37, /* Of a candidate's log, */
    LAST_TERM_AT = 45,  /* and the term of that entry. */
    PRE_VOTE_AT = 54,
    GRANTED_AT = 29,
    TYPE_APPEND = 1,
    TYPE_RESULT = 2,
    TYPE_VOTE = 3,
    TYPE_VOTE_RESULT = 4,
    TYPE_INSTALL = 5,
};

/* A message on its way. */
struct parcel {
    uint64_t due_us;
    unsigned from;
    struct parcel *next;
    size_t bytes;
    uint8_t data[];
};

struct link {
    enum cluster_cut cut;
    uint64_t last_due_us[2]; /* Of patient messages, of urgent ones. */
};

struct committed {
    index_t index;
    term_t term;
    enum gate_entry type;
    struct slice data; /* Borrowed from the gate until a manifest covers it. */
};

/* The state that a manifest holds. */
struct state {
    index_t index;
    term_t term;
    uint64_t chain;
    index_t configuration_index;
    struct buf configuration;
    batch_t wal_from;
};

struct proposal {
    index_t index;
    term_t term;
    uint64_t op;
};

struct read {
    uint64_t round;
    term_t term;
    index_t index;    /* The read point. */
    index_t promise;  /* What was acknowledged when it began. */
    uint32_t answers; /* Bit per node. */
    bool busy;
};

enum job { JOB_NONE, JOB_CHECKPOINT, JOB_INSTALL };

/* What a follower rejected last. */
struct walk {
    term_t term;
    index_t index;
    uint64_t us;
    unsigned slow_count; /* Entries in a row, each a heartbeat after the one behind it. */
};

/* What the worker writes. */
struct replica_job {
    enum job kind;
    struct state state;
    struct env_work work;
    int err;
};

/* An install. */
struct replica_install {
    bool wanted; /* It waits for the worker. */
    struct state state;
    unsigned from; /* Who leads and has what we lack. */
};

/* What the gate learns of the WAL, some time later. */
struct replica_slow {
    uint64_t us;
    struct env_timer timer;
    batch_t durable; /* Of the WAL, */
    batch_t told;    /* and what of it the gate learns when the timer fires. */
};

/* What it takes from others. */
struct replica_hearing {
    struct slice message; /* That is being received. */
    bool refused;         /* It was an append, and rejected at once. */
    term_t joined_term;   /* In which it last took anything from a leader, or began. */
    uint64_t stirred_us;  /* When it last heard more than a pre-vote, or changed by itself. */
};

struct replica {
    struct cluster *cluster;
    unsigned number;
    struct sim_node *node;
    bool asleep;
    struct replica_slow slow;

    /* The process: gone with a crash. */
    struct env *env;
    struct wal *wal;
    struct gate *gate;
    struct {
        struct env_timer tick, inbox, fetch;
    } timers;
    struct env_task work;
    struct state applied, durable;
    struct {
        struct committed *all;
        size_t count, capacity, done;
    } queue;
    struct {
        struct proposal *all;
        size_t count, capacity;
    } proposals;
    struct parcel *inbox;
    struct {
        term_t term;    /* In which it led last, */
        index_t commit; /* and what was committed at the beginning of it. */
    } led;
    struct walk walk;
    struct replica_hearing hearing;
    unsigned pace; /* Its logs are so many times shorter than they may be. */
    struct read read;
    struct {
        bool wanted;
        index_t at_least;
    } get; /* A snapshot. */
    struct replica_job job;
    struct replica_install install;
    index_t committed;      /* Told by the gate. */
    struct part_boot *boot; /* Between wal_open and gate_open. */
};

struct fact {
    uint64_t chain;
    term_t term;
};

struct cluster {
    struct world *world;
    struct cluster_config config;
    struct replica replicas[CLUSTER_NODES_MAX];
    struct link links[CLUSTER_NODES_MAX][CLUSTER_NODES_MAX];
    uint64_t slow_us;   /* Of all links. */
    struct fact *facts; /* By index: what was applied there first. */
    size_t facts_count;
    uint64_t *leaders; /* By term: who led. */
    size_t leaders_count;
    uint64_t ops, rounds;
    index_t acked_index;
    struct cluster_counts counts;
    char violation[256];
    bool (*pass)(void *arg, unsigned from, unsigned to, struct slice message);
    void *pass_arg;
};

/* A node's raft id, and back. */
static inline uint64_t id_of(unsigned n)
{
    return 257 + n;
}

static inline unsigned number_of(uint64_t id)
{
    CHECK(id >= 257 && id < 257 + CLUSTER_NODES_MAX);
    return (unsigned)(id - 257);
}

/* ---- raft_cluster.c ---- */
PRINTF_LIKE(2, 3) void violated(struct cluster *c, const char *format, ...);
void watch_leader(struct replica *r); /* It leads: was there another in this term? */
/* Its leader committed up to this entry: by counting replicas of an older term? (F1) */
void watch_counted(struct replica *r, index_t index, term_t term);
void watch_applied(struct replica *r, const struct committed *e);   /* Was it another entry? */
void watch_committed(struct replica *r, const struct committed *e); /* Acknowledge what is ours. */
/* It sends: does it reject what it has committed (F9), or one entry per heartbeat (F6), refuse a
 * vote for no reason (F11, F13), or install what is there (F7)? */
void watch_sent(struct replica *r, unsigned to, struct slice message);
/* Send bytes (borrowed until return) to node `to`; they arrive in replica_inbox, or never. */
void post(struct replica *from, unsigned to, enum frame frame, struct slice bytes, bool urgent);
void host_send(void *arg, uint64_t to, struct slice message, enum gate_priority priority);
bool host_clogged(void *arg, uint64_t to);
size_t host_room(void *arg, uint64_t to);
void inbox_fired(struct env_timer *timer);

/* ---- raft_replica.c ---- */
void replica_boot(void *arg, struct env *env);
void replica_died(void *arg);
void replica_frame(struct replica *r, unsigned from, enum frame frame, struct slice body);

#endif /* JEPSEN_SIM_RAFT_CLUSTER_IMPL_H_ */
