/* jepsen/check/history.h -- what clients asked and were told, in the order in which it happened.
 *
 * Whoever drives a cluster records here; the checkers (jepsen/check/check.h) judge it afterwards.
 * A chat and a stream of the log store are the same thing to a history: a log.
 *
 *     struct op op = {.f = OP_SEND, .invoked_ns = now, .log = history_name(h, chat),
 *                     .send = {.entries = &entry, .entries_count = 1, .producer = me, .n = 7}};
 *     history_invoke(h, &op);                  ... before the request leaves
 *     op.outcome = OP_OK, op.done_ns = now, op.send.seq = 42;
 *     history_done(h, &op);                    ... after the answer was read
 *
 * With a path the history is written as the run goes and nothing is kept in memory;
 * history_read reads it again. Without one it is kept, to be judged at once.
 *
 * Owns:   copies of all it is given. Every pointer is borrowed until the call returns.
 * Thread: one at a time.
 * Errors: a failed write is remembered and told by history_close.
 * Units:  ns on any one clock that never goes back, from the start of the run.
 * Format: jepsen/check/FORMAT.md: EDN, one map a line, as Jepsen writes it:
 *     {:index 7, :time 1203344, :process 3, :type :invoke, :f :send, :value ["c/1" 17], :n 7}
 *     {:index 9, :time 1309871, :process 3, :type :ok, :f :send, :value ["c/1" 17 42]} */
#ifndef JEPSEN_CHECK_HISTORY_H_
#define JEPSEN_CHECK_HISTORY_H_

#include "log/base/base.h"

/* A string of one history, kept once (history_name). 0 is none. */
typedef uint32_t name_t;

#define HISTORY_NS_MAX (INT64_C(1) << 53) /* 104 days: exact in a reader that has doubles only. */

/* ---- operations ---- */

/* One record of a log, as a client sees it. */
struct entry {
    uint64_t key;     /* Unique to what was sent, below 2^63, and part of the content. The same for
                         all attempts to send it. 0: not sent by OP_SEND (join, title ...). */
    uint32_t hash;    /* Of the content. 0: erased, or not looked at. */
    uint32_t ordinal; /* As told with it. 0: not told. */
    uint64_t time_ms; /* Its time stamp, likewise. */
};

enum op_f {
    OP_SEND,    /* Append one record, or several that must stand together. */
    OP_HIST,    /* Read records and the log's length. */
    OP_FOLLOW,  /* Subscribe from a position on; pushes follow. */
    OP_MARK,    /* Raise a cursor. */
    OP_MARKS,   /* Read a cursor. */
    OP_ADD,     /* Make somebody a member. */
    OP_KICK,    /* End somebody's membership; also one's own. */
    OP_SET,     /* Set a value, if its version is still the given one. */
    OP_GET,     /* Read a value and its version. */
    OP_ERASE,   /* Wipe what a record says, for ever; it keeps its place. */
    OP_MEMBERS, /* Read who is a member, in byte order. */
    /* End-to-end encryption. */
    OP_UPLOAD,         /* Publish keys, or turn encryption on. No check looks at it. */
    OP_CLAIM,          /* Take one of a device's one-time keys. */
    OP_ENQUEUE,        /* Append a message to a user's key queue. */
    OP_RECEIVE,        /* Read a page of a key queue. */
    OP_ROSTER,         /* Read the version of a chat's members and their devices. */
    OP_CHANGE_ROSTER,  /* Add or remove a member, or a member's device. */
    OP_SEND_ENCRYPTED, /* Send a message on the condition that the roster has this version. */
    /* Shared consumers. A request is recorded once for each stream that it concerns. */
    OP_CONSUME, /* Get a page of records under a lease. */
    OP_COMMIT,  /* Commit a position within such a page. */
    OP_F_COUNT,
};
enum op_outcome {
    OP_OPEN, /* Not answered yet, or never. Judged as OP_INFO. */
    OP_OK,   /* Done. */
    OP_FAIL, /* Surely not done, and never will be. `why` tells more. */
    OP_INFO, /* Unknown: it may be done, or still become so. */
};
/* Of a numbered send that failed, denied, mismatch, reused and other are its number's outcome: no
 * attempt to send it is ever done. After the others it may be sent again. */
enum op_why {
    WHY_NONE,
    WHY_DENIED,   /* The user is no member. A fact about the log, and judged. */
    WHY_MISMATCH, /* A check did not hold: if_last, if_version. Judged too. */
    WHY_REUSED,   /* The number was used with other content. */
    WHY_GAP,      /* The number is too far ahead. */
    WHY_BUSY,     /* Overloaded, or no space. */
    WHY_LEADER,   /* No leader, no connection. */
    WHY_TIMEOUT,
    WHY_OTHER,
    WHY_COUNT,
};
const char *history_why(int why); /* Its word in a history file: "denied". Static storage. */

#define UNSAID UINT64_MAX /* For fields that may be left out, where 0 means something. */

struct op_send {
    const struct entry *entries; /* In their order. */
    uint32_t entries_count;      /* At least 1. */
    name_t producer;             /* Who numbers: "user/device". */
    uint64_t n;                  /* The producer's number in this log; 0: without one. */
    uint64_t if_last;            /* Only if the log has this length; or UNSAID. */
    name_t mention;              /* Whom it names, in whose list of chats that counts; 0: nobody. */
    /* Answers. */
    uint64_t seq;     /* Of the first entry. 0: a duplicate too old for details,
                         perhaps of a number that was refused. */
    uint32_t ordinal; /* Of the first entry; 0: not told. */
    bool dup;         /* An earlier attempt had done it. */
};
struct op_hist {
    uint64_t from;     /* First seq wanted: there is a record in the answer if the log has it.
                          0: whatever (the length alone, or as one of the next says). */
    uint64_t since_ms; /* Or the first one of this time or later; 0: no matter when. */
    uint64_t around;   /* Or this one, with others before and behind it; 0: none in particular. */
    uint64_t to;       /* None behind this one; 0: up to the end. */
    bool back;         /* It ends there, and begins wherever. */
    /* Answers. */
    const struct entry *entries; /* Seq `first` and on, without a gap. */
    uint32_t entries_count;      /* 0: a read of the length alone, or an empty page. */
    uint64_t first;              /* Seq of entries[0]; 0 when there is none. */
    uint64_t head;               /* The log's length at the read point; or UNSAID. */
};
struct op_follow {
    name_t subscriber;   /* One who wants each record once, over all its connections. */
    uint32_t connection; /* This subscriber's 1st, 2nd, ... attempt to follow this log. */
    uint64_t from;       /* Pushes begin at from + 1. UNSAID: behind the head as answered. */
    /* Answers. */
    uint64_t head; /* The log's length at the start; or UNSAID. */
};
struct op_mark {
    name_t cursor;  /* "read", "recv" ...; with op.user and op.log it names one cursor. */
    uint64_t value; /* OP_MARK: raise it to this. */
    /* Answers. */
    uint64_t result; /* The cursor afterwards; or UNSAID. */
};
struct op_member {
    name_t who;   /* Is added or removed. */
    uint64_t seq; /* Answer: the event, or the log's length if nothing had to be done. */
};
struct op_setting {
    name_t key;          /* "title", an attribute's key ... */
    uint32_t value;      /* Hash of the value: wanted (OP_SET), found (OP_GET). Unique to a set. */
    uint64_t if_version; /* OP_SET: only if the version is this (0: absent); or UNSAID. */
    /* Answers. */
    uint64_t version; /* After OP_SET; of what OP_GET found; with WHY_MISMATCH the present one.
                         UNSAID: not told. */
};

struct op_erase {
    uint64_t seq; /* Of the record. */
};

struct op_members {
    name_t after; /* Those behind this one; 0: from the first. */
    /* Answers. */
    const struct entry *who; /* The key of each is their name. */
    uint32_t who_count;
    bool more; /* There are others behind the last one. */
};

struct op_keys {
    uint64_t id;    /* Identifies a claim, message or change; all attempts at it have the same. */
    uint64_t value; /* OP_CLAIM: the one-time key received, or 0 for the fallback key.
                       OP_ROSTER, OP_SEND_ENCRYPTED: the roster's version. */
};

struct op_shared {
    name_t consumer;
    uint64_t page;        /* Identifies the OP_CONSUME. */
    uint64_t first, last; /* The page's records, or 0. OP_COMMIT has only `last`, its position. */
};

/* One request and its answer. All zeroes but for what is said. */
struct op {
    int64_t invoked_ns; /* Taken before the request leaves. */
    int64_t done_ns;    /* Taken after the answer was read. */
    name_t log;
    name_t user;     /* On whose behalf; 0 for clients of the log store. */
    name_t node;     /* Whom it was asked of; 0 when the client library chose. */
    uint32_t place;  /* Set by history_invoke; of its :invoke line or in history.ops. */
    uint32_t number; /* Set by history_invoke: Jepsen's process, which does one thing at a time. */
    uint8_t f;       /* enum op_f */
    uint8_t outcome; /* enum op_outcome */
    uint8_t why;     /* enum op_why */
    union {          /* By f. */
        struct op_send send;
        struct op_hist hist; /* OP_HIST, OP_RECEIVE */
        struct op_follow follow;
        struct op_mark mark;       /* OP_MARK, OP_MARKS */
        struct op_member member;   /* OP_ADD, OP_KICK */
        struct op_setting setting; /* OP_SET, OP_GET */
        struct op_erase erase;
        struct op_members members;
        struct op_shared shared;
        struct op_keys keys; /* The other operations of end-to-end encryption. */
    };
};

/* ---- what came without being asked ---- */

enum push_what {
    PUSH_RECORD, /* A record was delivered. */
    PUSH_MARK,   /* A cursor was. */
    PUSH_END,    /* No more on this connection. */
};
struct push {
    int64_t time_ns;
    name_t subscriber;   /* As in op_follow. */
    uint32_t connection; /* As in op_follow. */
    name_t log;
    uint8_t what;       /* enum push_what */
    uint8_t why;        /* PUSH_END: WHY_NONE when the subscriber itself left,
                           WHY_TIMEOUT when it gave up waiting for the rest. */
    uint64_t seq;       /* Of the record; or where the cursor stands. */
    struct entry entry; /* PUSH_RECORD */
    name_t user;        /* PUSH_MARK: whose cursor */
    name_t cursor;      /* PUSH_MARK: and which. */
};

/* ---- what was done to the cluster, and found in it ---- */

struct fault {
    int64_t time_ns;
    uint32_t id;    /* The same for begin and end. From 1. */
    bool begins;    /* Or ends. What is over at once (a kill) has both. */
    bool reachable; /* From now on clients can reach a working majority, all faults considered. */
    name_t name;    /* "kill", "partition" ... */
    name_t target;  /* For people: "n1 | n2 n3". 0: none. */
};
/* A part of a log as it was found after the run; all parts together make the log. Whether anything
 * acknowledged was lost is judged by a linearizable read of the whole, begun after the last
 * operation ended; copies read from each replica, after all applied the same, must agree with it.
 */
struct final {
    int64_t time_ns; /* Taken before the reading began. */
    name_t log;
    name_t node;    /* Whose copy; 0: a linearizable read. */
    uint8_t why;    /* WHY_NONE; else it could not be read, and nothing below counts. */
    uint64_t first; /* Seq of entries[0]. Retention may have cut what was before. */
    uint64_t head;  /* Length of the log. */
    const struct entry *entries; /* Any number; many calls for a long log. */
    uint32_t entries_count;
};
/* An entry of a log changed who is a member. Told of all such entries, in the order of seq. */
struct membership {
    name_t log;
    name_t who;
    uint64_t seq;
    bool joined; /* Or left, or was removed. */
};
/* What a node said of its replica of a partition, at any time. */
struct replica {
    int64_t time_ns;
    name_t node;
    uint32_t incarnation; /* Raised when the node starts anew with an empty disk. */
    uint32_t part;
    uint64_t term;   /* On its disk: it may not forget it. 0: not told. */
    uint64_t leader; /* Raft's number of who leads in this term; 0: unknown. */
    uint64_t index;  /* Applied. */
    uint64_t hash;   /* History hash at index; 0: not told. */
    bool stopped;    /* It serves nobody: its disk is damaged, or it disagrees with the others. */
};
/* Who is online, after all was quiet for a while: as one front-end shows it. */
struct presence {
    name_t node; /* Which front-end; 0: as it is in truth. */
    name_t user;
    bool online;
};
/* What somebody's list of chats says of one, after all was quiet for a while. */
struct listing {
    name_t log;
    name_t user;
    name_t node;       /* Which front-end told. */
    uint64_t head;     /* The log's length; 0: the log is not in the list. */
    uint64_t read;     /* Where the user's cursor "read" stands. */
    uint32_t unread;   /* Records above it that are counted (their ordinals tell). */
    uint32_t mentions; /* Of these, those that name the user; at most LISTING_MENTIONS_MAX. */
};
enum { LISTING_MENTIONS_MAX = 99 };
/* A process ended as none should: crash, CHECK, sanitizer, wrong exit code. Or something else went
 * wrong that nobody was told in an answer. */
struct trouble {
    int64_t time_ns;
    name_t node; /* 0: none in particular. */
    name_t text;
};
/* What an operator was told about the cluster's health at some moment. */
#define HEALTH_STATUS "status" /* Good: `parley status` says healthy. */
#define HEALTH_READYZ "readyz" /* Good: that front-end is ready. */
#define HEALTH_ALERTS "alerts" /* Good: no alert pages. */
struct health {
    int64_t time_ns;
    name_t source; /* One of the above. */
    name_t node;   /* The front-end, or 0. */
    bool good;
    name_t text; /* The complaint, or 0. */
};
/* The process that runs the clients stood still, so it could neither send nor see an answer. */
struct stall {
    int64_t time_ns; /* When it began. */
    uint64_t for_ns;
};
/* A fact about the run: "seed", "command", "nodes", "version", "started" ... */
struct about {
    name_t key;
    name_t value;
};

/* ---- the history ---- */

/* Read-only for all but history*.c. The arrays are in the order of recording. */
struct history {
    struct op *ops;
    struct push *pushes;
    struct fault *faults;
    struct final *finals;
    struct membership *memberships;
    struct replica *replicas;
    struct presence *presences;
    struct listing *listings;
    struct trouble *troubles;
    struct health *healths;
    struct about *abouts;
    size_t ops_count;
    size_t pushes_count;
    size_t faults_count;
    size_t finals_count;
    size_t memberships_count;
    size_t replicas_count;
    size_t presences_count;
    size_t listings_count;
    size_t troubles_count;
    size_t healths_count;
    size_t abouts_count;
    struct {
        struct stall *stalls;
        size_t stalls_count;
    } clients;
    int64_t end_ns; /* The largest time told. */
    struct history_impl *impl;
};

/* Start a history: in the file at path (made anew), or in memory when path is NULL. ERR_IO,
 * ERR_PERM, ERR_NOT_FOUND ...: the file cannot be made. */
MUST_CHECK int history_create(const char *path, struct history **out);

/* Write what is buffered and free everything. The error of the first write that failed, or 0; in
 * memory always 0. */
int history_close(struct history *h);

/* The number of a string, the same each time; 0 for an empty one. */
name_t history_name(struct history *h, struct slice text);
static inline name_t history_word(struct history *h, const char *text)
{
    return history_name(h, slice_str(text));
}
/* The string of a number, with an end mark; "" for 0. Borrowed while h lives. */
const char *history_text(const struct history *h, name_t name);
name_t history_names(const struct history *h); /* Numbers given out so far, 0 included. */

/* An operation begins: f, invoked_ns, log, user, node and its inputs are set. Keep *op as it is
 * for history_done. */
void history_invoke(struct history *h, struct op *op);
/* ... and ends: outcome, why, done_ns and the answers are set. One that is never answered needs no
 * call. */
void history_done(struct history *h, struct op *op);

/* Everything else: one line each. */
void history_push(struct history *h, const struct push *push);
void history_fault(struct history *h, const struct fault *fault);
void history_final(struct history *h, const struct final *final);
void history_membership(struct history *h, const struct membership *membership);
void history_replica(struct history *h, const struct replica *replica);
void history_presence(struct history *h, const struct presence *presence);
void history_listing(struct history *h, const struct listing *listing);
void history_trouble(struct history *h, const struct trouble *trouble);
void history_health(struct history *h, const struct health *health);
void history_stall(struct history *h, const struct stall *stall);
void history_about(struct history *h, const char *key, const char *value);

/* Read a file back, into memory; lines of other kinds are skipped. ERR_CORRUPT: *line is the
 * number of one that is no EDN or contradicts what was before (a last line that was cut is not an
 * error). The caller closes *out. */
MUST_CHECK int history_read(const char *path, struct history **out, uint64_t *line);

#endif /* JEPSEN_CHECK_HISTORY_H_ */
