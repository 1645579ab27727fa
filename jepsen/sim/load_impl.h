/* jepsen/sim/load_impl.h -- what the files of the load share; nobody else includes it.
 *
 * load.c: streams, life. load_client.c: client libraries. load_write.c: writers. load_ask.c: all
 * who have one request open at a time. load_tail.c: subscribers. load_session.c: devices, and who
 * is there. load_signal.c: what they signal. load_heavy.c: large requests, and what each costs.
 * load_feed.c: workers of a feed. load_retry.c: requests with an id. load_end.c: reading back.
 *
 * Who asks outlives the machine that it asks through, as people outlive front-ends: timers of all
 * are the env's of the grid's own client, which never dies. */
#ifndef JEPSEN_SIM_LOAD_IMPL_H_
#define JEPSEN_SIM_LOAD_IMPL_H_

#include "jepsen/sim/load.h"
#include "jepsen/sim/splitmix.h"

enum {
    LOAD_CLIENTS = 3,            /* Serve everybody; */
    LOAD_READING = LOAD_CLIENTS, /* one more serves readers alone: no write that fails tells it of a
                                    new leader. */
    LOAD_CLIENTS_ALL,
    LOAD_STREAMS_MAX = 6,
    LOAD_FEEDS_MAX = LOAD_STREAMS_MAX,
    LOAD_WRITERS_MAX = 10,
    LOAD_ASKERS_MAX = 25,
    LOAD_TAILS_MAX = 6,
    LOAD_DEVICES_MAX = 8,
    LOAD_SIGNALS = 64,     /* Of each device, that are remembered. */
    LOAD_WINDOW_MAX = 16,  /* Below PRODUCER_OUTCOMES_MAX: outcomes of what is open are kept. */
    LOAD_TOGETHER_MAX = 3, /* Records of one transaction. */
    LOAD_USERS = 2,        /* Of each stream: members now and then. */
    LOAD_PAYLOAD_MAX = 12000,
    LOAD_SENT_MAX = 256,
};

/* What the application calls its records. */
enum load_kind { KIND_SENT = 1, KIND_JOINED, KIND_LEFT };

/* Works on one partition of a feed that all machines share. */
struct worker {
    struct load_client *client;
    struct client_feed *feed; /* NULL: not opened yet. */
    bool held;
    seq_t given[LOAD_STREAMS_MAX]; /* Last, while it is held. */
    struct env_timer deal;         /* Its machine's. */
};

/* One client library, on its own machine. */
struct load_client {
    struct load *load;
    struct sim_node *sim;
    struct client *client; /* NULL: the machine is down. */
    struct worker workers[LOAD_FEEDS_MAX];
    struct assignment *assignment; /* Of the workers; may be NULL. */
};

struct load_stream {
    char name[16];
    name_t log;
    seq_t acked;                /* The largest seq that anybody was told of. */
    seq_t sent;                 /* The seq of a record that a writer sent. */
    seq_t older[LOAD_SENT_MAX]; /* The previous values of `sent`, in a ring. */
    unsigned older_count;
    seq_t cold;    /* Records up to it were in the bucket when its pieces were last listed. */
    seq_t dealt;   /* Workers dealt with all up to it. */
    seq_t trimmed; /* Records before it may be gone; 0: none are. */
    seq_t first;   /* Its first record when it was read back. */
    part_t part;
    int leader;      /* Of the partition, */
    uint64_t led_us; /* since then. */
};

/* Somebody's device: there through one machine, as long as it claims so, and signalling. */
struct device {
    struct load *load;
    struct load_stream *stream;
    struct load_client *client; /* NULL: it is not there, */
    uint64_t changed_us;        /* or is, since then. */
    uint64_t claimed_us;        /* When it claimed last; what it claims with. */
    char key[16];
    bool leaves; /* Now and then; others go only when their machine dies, */
    bool over;   /* and some for good. */
    uint64_t signals_count, signals_before; /* Sent; and before load_stop. */
    struct sent {
        uint64_t number, sent_us;
        uint64_t heard_us;   /* By the first who did; 0: nobody did yet. */
    } signals[LOAD_SIGNALS]; /* By number. */
    struct env_timer again;
    struct splitmix chance;
};
/* What a subscriber knows of a device. */
struct sight {
    bool there;
    uint64_t claimed_us; /* As told last; 0: this tail never told of it. */
    uint64_t signal;     /* The largest number heard. */
    uint64_t signals[LOAD_SIGNALS];
};

/* One number of a writer, and the attempt to write it that is under way. */
struct attempt {
    struct client_txn req;
    struct writer *writer;
    uint64_t n;
    bool settled; /* The outcome is known. */
    uint32_t tries;
    struct entry entries[LOAD_TOGETHER_MAX];
    struct op op;
};

struct writer {
    struct load *load;
    struct load_stream *stream;
    struct load_client *client; /* Changes only while nothing is open. */
    bool housed;                /* It lives on that machine, and forgets all when that dies. */
    unsigned life;              /* How often it forgot all. */
    bool resumed;               /* It goes on under the name of the life before, */
    bool lost;                  /* and has to ask first where that was. */
    char producer[16];
    char user[32]; /* Must be a member; "": anybody may. */
    uint64_t number;
    uint64_t first_n, next_n; /* Not settled from first_n on; next_n was never sent. */
    uint64_t born_n;          /* The first of this life. */
    unsigned window, open_count, late_count;
    uint64_t pause_us; /* Between bursts. */
    bool failed;       /* All from first_n on is to be sent again, once nothing is open. */
    struct env_timer again;
    struct attempt attempts[LOAD_WINDOW_MAX]; /* By n. */
    struct client_txn where;                  /* Asks where it was. */
    struct splitmix chance;
};

struct asker;
struct asker_kind {
    const char *name;
    void (*ask)(struct asker *asker); /* Begin one request. */
};

/* Somebody with one request open at a time. */
struct asker {
    struct load *load;
    const struct asker_kind *kind;
    struct load_stream *stream;
    struct load_client *client;
    unsigned number;
    char key[24], user[32];
    uint64_t pause_us;
    struct env_timer again;
    struct splitmix chance;
    bool open;
    struct op op;
    uint64_t version; /* Settlers: as last told. */
    struct client_txn txn;
    struct client_query query;
};

/* The one caller of load_retry.c. Its requests are numbered from 1. */
struct retrier {
    uint64_t begun, answered; /* The latest request that was sent, and that has an outcome. */
    uint64_t sent;            /* The one that is under way. */
    seq_t last;               /* The stream's last record that it knows of. */
    uint64_t oldest;          /* Requests after this one took effect */
    int64_t since_ms;         /* no earlier than this. */
};

struct follower {
    struct load *load;
    struct load_stream *stream;
    struct load_client *client;
    struct client_tail *tail;
    name_t subscriber;
    uint32_t connection;
    struct tail_position position; /* Up to there it was told; */
    struct tail_position got;      /* up to there the library handed out, */
    struct buf untold;             /* and these pushes are between the two. */
    struct op op;
    bool answered; /* The op is. */
    bool behind;   /* What comes next for it was trimmed. */
    bool ended;    /* The bucket returned something else in place of its next record. */
    uint64_t opened_us;
    struct sight sights[LOAD_DEVICES_MAX]; /* Of the tail that is open. */
    struct env_timer again, tell;
    struct splitmix chance;
};

struct load {
    struct grid *grid;
    struct env *env; /* For timers. */
    struct history *history;
    struct trace *trace;
    struct splitmix chance;
    bool stopping;
    uint64_t calm_us; /* Nothing goes wrong any more, since then; 0: it does. */
    char wrong[256];
    struct load_counts counts;
    size_t payload_max;
    bool trims; /* Streams lose their first records. */
    struct load_client clients[LOAD_CLIENTS_ALL];
    unsigned streams_count, writers_count, askers_count, followers_count, devices_count;
    /* With more than GRID_PARTS partitions, each has one more stream with a single slow writer.
     * They come after the first streams_count streams, and their writers count in writers_count. */
    struct load_stream *streams;
    struct writer *writers;
    struct asker askers[LOAD_ASKERS_MAX];
    struct follower followers[LOAD_TAILS_MAX];
    struct device devices[LOAD_DEVICES_MAX];
    struct heavy *heavy;
    struct retrier retrier;
};

/* ---- load.c ---- */
int64_t load_now_ns(const struct load *load);
unsigned load_all_streams_count(const struct load *load); /* With those of the slow writers. */
void load_saw(struct load_stream *stream, seq_t seq);     /* Somebody was told of it. */
PRINTF_LIKE(2, 3)
void load_say_wrong(struct load *load, const char *format, ...); /* The first counts. */
/* Note which streams have another leader than before. */
void load_look_at_leaders(struct load *load);
/* What an error says of a request: OP_FAIL or OP_INFO into outcome, and why. */
void load_judge_err(int err, struct op *op);
/* Whether a read failed because of the bucket. It is wrong if the bucket gave no cause. */
bool load_cold_failed(struct load *load, int err);
/* The content of the record with that key, at most LOAD_PAYLOAD_MAX bytes; its length. */
size_t load_payload(const struct load *load, uint64_t key, uint8_t *out);
/* What a record is to a history. */
struct entry load_entry(const struct record_view *record);

/* ---- load_client.c ---- */
void load_clients_open(struct load *load);
void load_clients_close(struct load *load);
struct load_client *load_any_client(struct load *load,
                                    struct splitmix *chance); /* One that is up. */

/* ---- the others ---- */
void writer_begin(struct writer *writer);
void writer_forget(struct writer *writer); /* The machine it lived on died. */
void asker_begin(struct asker *asker, const char *kind);
void asker_rest(struct asker *asker); /* Its request has ended. */
void retry_ask(struct asker *asker);
void follower_begin(struct follower *follower);
bool follower_done(const struct follower *follower);
void follower_lose(struct follower *follower);  /* The machine it listened through dies. */
void follower_leave(struct follower *follower); /* For good. */

void device_begin(struct device *device);
void device_lose(struct device *device); /* The machine it was there through died. */
/* Handlers of a subscriber's tail. */
void sessions_reset(void *arg);
void session_heard(void *arg, struct slice key, struct slice payload, bool present);
void signal_heard(void *arg, struct slice payload);
void sessions_look(struct load *load); /* Whether each knows who is there, as far as it must. */
/* Everybody knows who is there, and hears them; else why not, for people. */
bool sessions_done(const struct load *load, char *out, size_t bytes);

void signal_send(struct device *device); /* It is there. */

void heavy_begin(struct load *load);
bool heavy_done(const struct load *load); /* No request is open. */
void heavy_free(struct load *load);

void workers_begin(struct load_client *client); /* It came up. */
void workers_lose(struct load_client *client);  /* Before it is gone. */
/* Everything was dealt with; else what was not. */
bool workers_done(const struct load *load, char *out, size_t bytes);

#endif /* JEPSEN_SIM_LOAD_IMPL_H_ */
