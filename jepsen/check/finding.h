/* jepsen/check/finding.h -- what the checks tell the verdict.
 *
 * Thread: one at a time. Errors: none. Bound: FINDINGS_MAX of a check are kept, all are counted. */
#ifndef JEPSEN_CHECK_FINDING_H_
#define JEPSEN_CHECK_FINDING_H_

#include "jepsen/check/book.h"
#include "jepsen/check/map.h"

/* So many more things were looked at. */
static inline void judged(struct verdict *verdict, enum check check, uint64_t count)
{
    verdict->checks[check].judged += count;
}

static inline struct witness witness_op(const struct history *h, const struct op *op)
{
    return (struct witness){false, (uint32_t)(op - h->ops)};
}
static inline struct witness witness_push(const struct history *h, const struct push *push)
{
    return (struct witness){true, (uint32_t)(push - h->pushes)};
}

/* A contradiction, between the witnesses (copied; at most WITNESSES_MAX) and what the text says. */
void found(struct verdict *verdict, enum check check, name_t log, int64_t time_ns,
           const struct witness *witnesses, unsigned witnesses_count, const char *format, ...)
    PRINTF_LIKE(7, 8);

/* Another witness of what was found before: counted, not told. */
static inline void found_again(struct verdict *verdict, enum check check)
{
    verdict->checks[check].found++;
}

/* The checks of one log. Each is told in its file. */
void check_records(struct verdict *verdict, const struct book *book);
void check_once(struct verdict *verdict, const struct book *book);
void check_order(struct verdict *verdict, const struct book *book);
void check_version(struct verdict *verdict, const struct book *book);
void check_follow(struct verdict *verdict, const struct book *book);
void check_shared(struct verdict *verdict, const struct book *book);
void check_member(struct verdict *verdict, const struct book *book);
void check_cursor(struct verdict *verdict, const struct book *book);
void check_inbox(struct verdict *verdict, const struct book *book);
void check_claims(struct verdict *verdict, const struct book *book);
void check_queue(struct verdict *verdict, const struct book *book);
void check_roster(struct verdict *verdict, const struct book *book);
void check_log_works(struct verdict *verdict, const struct book *book);

/* The checks of the whole run. */
void check_replicas(struct verdict *verdict);
void check_works(struct verdict *verdict);
void check_progress(struct verdict *verdict);
void check_health(struct verdict *verdict);
void check_online(struct verdict *verdict);
void check_enough(struct verdict *verdict);

void availability_measure(struct verdict *verdict); /* Sets verdict->sends and sends_prompt. */

/* Whether op is a send that a leader took, or refused for good. */
bool send_answered(const struct op *op);

/* When all faults were over and clients could reach a majority, for good; 0 when there was no
 * fault, INT64_MAX when it never came to that. */
int64_t calm_since(const struct history *h);

#endif /* JEPSEN_CHECK_FINDING_H_ */
