/* raft/serve/tails_impl.h -- private to tails*.c: subscribers, and the points they stand at. */
#ifndef RAFT_SERVE_TAILS_IMPL_H_
#define RAFT_SERVE_TAILS_IMPL_H_

#include "raft/program/list.h"
#include "raft/serve/sessions.h"
#include "raft/serve/tails.h"
#include "raft/wire/frame.h"

/* A stream that somebody follows. */
struct tails_stream {
    struct table_link link;
    struct tails *tails;
    part_t part;
    struct slice name; /* Points to the end of this struct. */
    struct point *points;
    uint64_t version; /* The latest heard of; 0: none yet. */
    /* Attributes and cursors that changed after version changes_from until changes_to: a varint
     * version and a slice each, as store_query's `changed` has it. */
    struct buf changes;
    uint64_t changes_from, changes_to;
    bool dirty; /* In tails->dirty. */
    struct tails_stream *next_dirty;
    struct list watch_link; /* If it is a FEED_WATCH: in the list of its partition. */
    index_t signaled;       /* The last entry that such a watch was told of. */
};

/* A position in a stream, with those who stand there.
 *
 *     CONFIRMING -> QUEUED -> READING <-> RESTING      (a paused point rests, whatever comes)
 *
 * The last subscriber to leave takes the point along, unless something is under way: then its
 * callback does. */
enum point_state { POINT_CONFIRMING, POINT_QUEUED, POINT_READING, POINT_RESTING, POINT_STATES };
struct point {
    struct tails_stream *stream;
    struct point *next, **at; /* Of its stream. */
    enum point_state state;
    bool heads;   /* Its subscribers want heads alone. */
    bool started; /* They were told STARTED. */
    bool paused;  /* It has one subscriber, whose connection is full. */
    bool more;    /* The last read was stopped by a limit. */
    bool paging;  /* That was among the items: they are told up to `after`, of page_head. */
    seq_t seq;    /* Told up to here. */
    uint64_t version;
    struct tails_sub *subs;
    union {
        struct part_confirm confirm; /* CONFIRMING. */
        struct list queue_link;      /* QUEUED. */
    };
    struct point_read *read; /* READING. */
    struct stream_head page_head;
    struct buf after;
};

struct tails_sub {
    struct table_link link;
    struct tails_conn *conn;
    struct tails_sub *next, **at; /* Of its connection. */
    struct list part_link;        /* In the list of its partition, or in tails->ending. */
    uint64_t id;                  /* The client's. */
    bool sessions;
    bool missed; /* Session events were lost while its connection was full. */
    struct point *point;
    struct tails_sub *point_next, **point_at;
};

struct tails {
    struct env *env;
    struct part *const *parts; /* NULL before tails_join. */
    unsigned parts_count;
    struct sessions *sessions;
    struct {
        struct table streams; /* One table for all would stall the loop when it grows. */
        struct list subs, watches;
    } by_part[PARTITIONS_MAX];
    struct tails_stream *dirty;
    struct env_task pump;
    struct buf events; /* Scratch: what is told to several. */
    size_t streams_count, count, limit;
    uint64_t refused_count, claims_refused_count;
    uint64_t full_until_ms;
    /* A leader change starts and ends many tails. Each turn handles TAILS_TURN_MAX of them. */
    struct list ending;   /* Subscribers whose partition this node no longer leads. */
    struct list starting; /* QUEUED points. */
    unsigned turn_count;  /* Handled since next_turn was started. */
    struct env_timer next_turn;
    bool stopped;
};

/* ---- tails.c ---- */
void stream_dirty(struct tails_stream *stream); /* Look at it at the end of this turn. */
void tails_work(struct tails *tails);           /* End and start as many tails as this turn may. */
bool tails_conn_full(const struct tails_conn *c);
/* Append what changed after version `from` to out; false: not all of that is known. */
bool stream_changes(const struct tails_stream *stream, uint64_t from, struct buf *out);
/* One frame with these events. */
void sub_tell(const struct tails_sub *sub, struct slice events);
void sub_tell_sessions(struct tails_sub *sub);
void sub_end(struct tails_sub *sub, int err); /* Tells and frees it; its point may go with it. */

/* ---- tails_point.c ---- */
struct point *point_create(struct tails_stream *stream, bool heads, seq_t seq, uint64_t version);
void point_destroy(struct point *point);
void point_join(struct point *point, struct tails_sub *sub);
void point_leave(struct tails_sub *sub); /* Frees the point when it was the last and may. */
void point_confirm(struct point *point); /* Then reads. */
void point_start(struct point *point);   /* Takes it from the queue; may free it. */
void point_pump(struct point *point);    /* Read what is new, if anything is; may free it. */

#endif /* RAFT_SERVE_TAILS_IMPL_H_ */
