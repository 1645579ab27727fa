/* jepsen/check/check.h -- judges a history: what was promised, and what contradicts it.
 *
 * Each check has a row in CHECK_TABLE, a file of its own, and the guarantees that it protects
 * (admin/docs/architecture.md). A finding names its witnesses: the operations that cannot both be
 * true. What could not be looked at is said, never called lost.
 *
 * Owns:   a verdict borrows its history until verdict_free.
 * Thread: any, one at a time.
 * Cost:   near linear: 500,000 operations with 1.3 million deliveries take 5 s of one core, reading
 *         included, and 160 MiB. */
#ifndef JEPSEN_CHECK_CHECK_H_
#define JEPSEN_CHECK_CHECK_H_

#include <stdio.h>

#include "jepsen/check/history.h"
#include "log/base/codec.h"

/* What a check protects. G1 .. G13 as in admin/docs/architecture.md. */
#define GUARANTEE(n) (1u << (n))
#define ALIVE GUARANTEE(13)    /* It works whenever a majority does. */
#define PRESENCE GUARANTEE(14) /* Best effort: right once all is quiet. */
enum { GUARANTEES_COUNT = 15 };

/* id, name, what it protects, what must hold */
#define CHECK_TABLE(X)                                                                            \
    X(DENSE, "dense", GUARANTEE(1), "a log has no gaps, and all complete reads of it agree")      \
    X(TIME, "time", GUARANTEE(1),                                                                 \
      "timestamps never decrease within a log, whatever the clocks do")                           \
    X(SAME, "same", GUARANTEE(1) | GUARANTEE(10),                                                 \
      "everything that was read or pushed matches the log")                                       \
    X(KEPT, "kept", GUARANTEE(2),                                                                 \
      "every acknowledged record is in the log, at the acknowledged position")                    \
    X(ORDER, "order", GUARANTEE(3), "sends and reads of a log are linearizable")                  \
    X(WHOLE, "whole", GUARANTEE(3), "records sent together are stored together, or not at all")   \
    X(VERSION, "version", GUARANTEE(3) | GUARANTEE(6),                                            \
      "a compare-and-set succeeds only on the expected version")                                  \
    X(LEADER, "leader", GUARANTEE(3), "each term has one leader, and terms never decrease")       \
    X(ONCE, "once", GUARANTEE(4),                                                                 \
      "duplicates are stored once, and a producer's records stay in order")                       \
    X(FOLLOW, "follow", GUARANTEE(5),                                                             \
      "a subscriber gets every record once, in order, and in the end all of them")                \
    X(SHARED, "shared", GUARANTEE(5),                                                             \
      "a shared consumer skips nothing, and its commits are fenced")                              \
    X(INBOX, "inbox", GUARANTEE(5),                                                               \
      "every user's inbox lists their chats with correct unread counts")                          \
    X(MEMBER, "member", GUARANTEE(6), "nonmembers can neither send nor receive")                  \
    X(CURSOR, "cursor", GUARANTEE(7),                                                             \
      "a cursor never moves backward, or to a position that no client set")                       \
    X(HASH, "hash", GUARANTEE(9), "replicas at the same index have the same history hash")        \
    X(HONEST, "honest", GUARANTEE(11), "a write that definitely failed is not in the log")        \
    X(CLAIM, "claim", GUARANTEE(12), "no one-time key is handed out twice")                       \
    X(QUEUE, "queue", GUARANTEE(12), "a key queue has every acknowledged message once, in order") \
    X(ROSTER, "roster", GUARANTEE(12),                                                            \
      "no message is accepted for members or devices that have changed")                          \
    X(WORKS, "works", ALIVE, "every log accepts writes again in time, and nothing crashes")       \
    X(PROGRESS, "progress", ALIVE,                                                                \
      "clients that reach a majority make progress in nearly every second")                       \
    X(HEALTH, "health", ALIVE, "status, /readyz and the alerts agree with what clients see")      \
    X(ONLINE, "online", PRESENCE, "after a quiet period, all front-ends know who is online")      \
    X(ENOUGH, "enough", 0, "the run had enough operations, faults and retries to be conclusive")

enum check {
#define X(id, name, guarantees, text) CHECK_##id,
    CHECK_TABLE(X)
#undef X
        CHECK_COUNT
};

/* A row of the table. */
struct check_row {
    const char *name;
    unsigned guarantees;
    const char *text;
};
extern const struct check_row check_rows[CHECK_COUNT];

/* What is asked of a run. A history may carry its own, so that it is judged the same for ever:
 * history_about(h, "limit NAME", "VALUE"). */
#define LIMIT_TABLE(X)                                                                  \
    X(progress_percent, 95, "minimum share of seconds with progress, given a majority") \
    X(seconds, 20, "minimum seconds with a majority to check progress; 0: skip it")     \
    X(recover_s, 5, "each log must accept writes this soon after the last fault")       \
    X(linger_s, 0, "faults may still have an effect this long after they end")          \
    X(without_s, 15, "longest a log may accept no write, given a majority")             \
    X(catch_up_s, 10, "subscribers must catch up this soon after the last fault")       \
    X(settle_s, 10, "health must be reported good this soon after the last fault")      \
    X(patience, 1, "factor for timeouts and allowed stalls, on a busy machine")         \
    X(sends, 100, "minimum acknowledged sends for a conclusive run")                    \
    X(faults, 1, "minimum number of faults; 0 for a run without faults")                \
    X(unknown, 5, "minimum indeterminate sends; 0 without faults")                      \
    X(retries, 2, "minimum retries that found such a send stored; 0 without faults")    \
    X(rate, 0, "minimum acknowledged sends per second over the whole run")

struct limits {
#define X(name, value, text) uint64_t name;
    LIMIT_TABLE(X)
#undef X
};

enum { WITNESSES_MAX = 4, FINDINGS_MAX = 10 /* Kept per check; the others are counted. */ };

struct witness {
    bool push;      /* In history.pushes; else in history.ops. */
    uint32_t place; /* There. */
};
struct finding {
    enum check check;
    name_t log;      /* 0: no log in particular. */
    int64_t time_ns; /* When it showed; -1: no time in particular. */
    char *text;      /* One line. */
    struct witness witnesses[WITNESSES_MAX];
    unsigned witnesses_count;
};

struct verdict {
    const struct history *history;
    struct limits limits;
    struct {
        uint64_t judged; /* Things looked at; 0: the run had nothing of the kind. */
        uint64_t found;  /* Contradictions, all of them. */
    } checks[CHECK_COUNT];
    uint64_t followed; /* Subscribers that were held against the end of their log. */
    uint64_t unread;   /* Logs that took messages, and that nobody read after the run. */
    uint64_t retries;  /* Messages found done by who sent them again, for want of an answer. */
    uint64_t seconds;  /* In which clients asked, and could reach a majority. */
    uint64_t sends, sends_prompt; /* Messages, and those acknowledged within 1 s. */
    struct finding *findings;     /* In the order of the checks. */
    size_t findings_count;
};

/* Judge everything. */
struct verdict *check_history(const struct history *history);
void verdict_free(struct verdict *verdict);

/* Availability: the percentage of sends that were acknowledged within 1 s. */
double verdict_availability(const struct verdict *verdict);

/* The exit code of a program whose run this was: 0 all was judged and held, VERDICT_VIOLATION, or
 * VERDICT_TOO_LITTLE when nothing was violated but too little was proved. */
enum { VERDICT_VIOLATION = 12, VERDICT_TOO_LITTLE = 11 };
int verdict_code(const struct verdict *verdict);

/* The verdict in lines for people: one per check, then the findings with their witnesses. */
void verdict_print(const struct verdict *verdict, FILE *out);

/* An operation or a push in one line of at most some 300 bytes, appended to out. */
void witness_describe(const struct history *history, struct witness witness, struct buf *out);

#endif /* JEPSEN_CHECK_CHECK_H_ */
