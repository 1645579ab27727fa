/* jepsen/check/check_works.c -- works: every log takes writes again soon after the last fault is
 * over, and is never without for long while a majority can be reached, whatever the faults; no
 * process ends as none should. Under the gray failures of jepsen/rig/fault_gray.c, it takes writes
 * within the bounds of G13. (Whether clients get on anywhere at all: check_progress.c.)
 *
 * A log that could not be read after the run is told here: nobody leads it. What was written to it
 * was not looked at, and nothing of it is called lost. */
#include <stdlib.h>

#include "jepsen/check/finding.h"

#define SECOND 1000000000

/* ---- when all was calm ---- */

int64_t calm_since(const struct history *h)
{
    int64_t on = 0, since = 0;
    bool reachable = true;
    for (size_t i = 0; i < h->faults_count; i++) {
        on += h->faults[i].begins ? 1 : -1;
        reachable = h->faults[i].reachable;
        since = h->faults[i].time_ns;
    }
    return on > 0 || !reachable ? INT64_MAX : since;
}

/* A condition under which every log must take writes within a limit. */
struct condition {
    uint64_t limit_s;
    const char *text;
    bool calm;         /* No fault is on. */
    const char *fault; /* This fault is on, and no other. NULL: a majority can be reached. */
};

struct span {
    int64_t from_ns, to_ns;
};

/* The times in which the condition holds, in order. */
static size_t spans(const struct history *h, const struct condition *condition, struct span *list)
{
    int64_t on = 0, since = 0;
    size_t count = 0;
    bool well = condition->fault == NULL;
    for (size_t i = 0; i < h->faults_count; i++) {
        const struct fault *fault = &h->faults[i];
        on += fault->begins ? 1 : -1;
        bool now = fault->reachable && (!condition->calm || on <= 0);
        if (condition->fault != NULL)
            now = fault->begins && on == 1 &&
                  strcmp(history_text(h, fault->name), condition->fault) == 0;
        if (well && !now) list[count++] = (struct span){since, fault->time_ns};
        if (!well) since = fault->time_ns;
        well = now;
    }
    if (well) list[count++] = (struct span){since, h->end_ns};
    return count;
}

/* ---- each log takes writes ---- */

bool send_answered(const struct op *op)
{
    bool nobody = op->why == WHY_LEADER || op->why == WHY_TIMEOUT || op->why == WHY_BUSY;
    return op->f == OP_SEND && (op->outcome == OP_OK || (op->outcome == OP_FAIL && !nobody));
}

static int by_value(const void *a, const void *b)
{
    const int64_t *x = a, *y = b;
    return *x < *y ? -1 : *x > *y;
}

/* When sends were answered, in order. */
struct answers {
    int64_t *times_ns;
    size_t count;
};

static struct answers answers_of(const struct book *book)
{
    struct answers answers = {mem_alloc(book->ops_count * sizeof(int64_t)), 0};
    for (size_t i = 0; i < book->ops_count; i++)
        if (send_answered(book_op(book, i)))
            answers.times_ns[answers.count++] = book_op(book, i)->done_ns;
    if (answers.count > 0)
        qsort(answers.times_ns, answers.count, sizeof(*answers.times_ns), by_value);
    return answers;
}

/* For how much of this time the clients themselves stood still. */
static int64_t stalled_ns(const struct history *h, int64_t from_ns, int64_t to_ns)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < h->clients.stalls_count; i++) {
        uint64_t begin = (uint64_t)h->clients.stalls[i].time_ns,
                 end = begin + h->clients.stalls[i].for_ns;
        if (begin < (uint64_t)from_ns) begin = (uint64_t)from_ns;
        if (end > (uint64_t)to_ns) end = (uint64_t)to_ns;
        if (begin < end) sum += end - begin;
        if (sum > (uint64_t)(to_ns - from_ns)) return to_ns - from_ns;
    }
    return (int64_t)sum;
}

/* Whenever somebody sends, somebody is answered within the limit, themselves or another. */
static void log_takes(struct verdict *v, const struct book *book, const struct answers *answers,
                      const struct condition *condition)
{
    int64_t limit = (int64_t)(condition->limit_s * v->limits.patience) * SECOND;
    int64_t linger_ns = condition->calm ? (int64_t)v->limits.linger_s * SECOND : 0;
    struct span *list = mem_alloc((book->h->faults_count + 1) * sizeof(*list)), *span = list;
    struct span *end = list + spans(book->h, condition, list);
    size_t next = 0, told = SIZE_MAX; /* Answers: the next one, and that of the last gap. */
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        struct witness witness = witness_op(book->h, op);
        while (span < end && span->to_ns < op->invoked_ns)
            span++;
        if (span == end) break;
        if (op->f != OP_SEND || op->invoked_ns < span->from_ns) continue;
        while (next < answers->count && answers->times_ns[next] < op->invoked_ns)
            next++;
        int64_t until_ns = next < answers->count ? answers->times_ns[next] : book->h->end_ns;
        int64_t from_ns = span->from_ns + linger_ns;
        int64_t due_ns = (op->invoked_ns > from_ns ? op->invoked_ns : from_ns) + limit;
        if (until_ns > due_ns) due_ns += stalled_ns(book->h, op->invoked_ns, until_ns);
        bool late = until_ns > due_ns;
        if (late && due_ns > span->to_ns) continue; /* They were cut off. */
        judged(v, CHECK_WORKS, 1);
        if (!late || next == told) continue;
        told = next;
        found(v, CHECK_WORKS, book->log, op->invoked_ns, &witness, 1,
              "the log accepted no write for %ld ms, although %s",
              (until_ns - op->invoked_ns) / 1000000, condition->text);
    }
    free(list);
}

/* ---- logs that nobody leads ---- */

static void unread(struct verdict *v, const struct book *book)
{
    for (size_t i = 0; i < book->ops_count && !book->complete && book->why == WHY_NONE; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_SEND || op->outcome != OP_OK) continue;
        v->unread++; /* Nobody tried: that proves little, and violates nothing. */
        break;
    }
    if (book->why == WHY_NONE) return;
    found(v, CHECK_WORKS, book->log, v->history->end_ns, NULL, 0,
          "the log could not be read after the run: it has no leader, or no node responds");
}

void check_log_works(struct verdict *verdict, const struct book *book)
{
    struct answers answers = answers_of(book);
    const struct condition conditions[] = {
        {verdict->limits.recover_s, "no fault was active", true, NULL},
        {verdict->limits.without_s, "a majority was reachable", false, NULL},
        {5, "a majority was up, with syncs of 250 ms", false, "slowkill"},
        {5, "only one port of one node was blocked", false, "firewall"},
        {30, "a majority was up and merely slow", false, "crawl"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(conditions); i++)
        log_takes(verdict, book, &answers, &conditions[i]);
    free(answers.times_ns);
    unread(verdict, book);
}

void check_works(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    for (size_t i = 0; i < h->troubles_count; i++) {
        const struct trouble *trouble = &h->troubles[i];
        found(verdict, CHECK_WORKS, 0, trouble->time_ns, NULL, 0, "%s%s%s",
              history_text(h, trouble->node),
              trouble->node == 0 ? "" : " failed: ", history_text(h, trouble->text));
    }
}
