/* jepsen/check/check_follow.c -- follow: what subscribers got, connection by connection.
 *
 * Each connection begins behind the position it was asked for and goes on without a gap, so that a
 * subscriber that comes back from where it was has every record once. In the end it must have all
 * that was known to be there a while before (limits.catch_up_s), counted from when all was calm.
 * Who is removed has all up to their removal, and that itself. */
#include <stdlib.h>

#include "jepsen/check/finding.h"

enum {
    KEPT_MAX = 256, /* Records: a front-end that is further behind itself catches up by reading. */
};

struct connection {
    const struct op *follow;
    uint64_t last;    /* Seq of the last record pushed; 0: none yet. */
    int64_t until_ns; /* Pushes could come until then. */
    bool broken;      /* It ended, but not by the subscriber. */
    bool ended;       /* By whom ever. */
    bool marks;       /* It is told of marks. */
};
struct following {
    struct verdict *verdict;
    const struct book *book;
    struct connection *connections;
    size_t count;
    struct map places; /* (subscriber, connection) -> place in connections, + 1. */
    struct map latest; /* Subscriber -> place of its last connection, + 1. */
    struct map marks;  /* (place, whose, cursor) -> value as last pushed, + 1. */
};

static uint64_t mark_key(size_t place, name_t user, name_t cursor)
{
    return map_pair(map_pair(place, user), cursor);
}

static void connections(struct following *f)
{
    for (size_t i = 0; i < f->book->ops_count; i++) {
        const struct op *op = book_op(f->book, i);
        if (op->f != OP_FOLLOW || op->outcome == OP_FAIL) continue;
        if ((f->count & (f->count - 1)) == 0)
            f->connections = mem_resize(
                f->connections, (f->count == 0 ? 1 : f->count * 2) * sizeof(*f->connections));
        f->connections[f->count++] =
            (struct connection){.follow = op, .until_ns = f->book->h->end_ns};
        map_put(&f->places, map_pair(op->follow.subscriber, op->follow.connection), f->count);
        map_put(&f->latest, op->follow.subscriber, f->count);
    }
}

/* ---- each push ---- */

/* Where it stands before anything was pushed, if that is known. */
static uint64_t began(const struct op_follow *follow)
{
    return follow->from != UNSAID ? follow->from : follow->head;
}

/* The record that comes next; 0: any. */
static uint64_t wanted(const struct connection *c)
{
    const struct op_follow *follow = &c->follow->follow;
    if (c->last != 0) return c->last + 1;
    if (follow->from != UNSAID) return follow->from + 1;
    return c->follow->outcome == OP_OK && follow->head != UNSAID ? follow->head + 1 : 0;
}

static void record(struct following *f, struct connection *c, const struct push *push)
{
    uint64_t next = wanted(c);
    struct witness both[2] = {witness_push(f->book->h, push), witness_op(f->book->h, c->follow)};
    bool fine = next == 0 || push->seq == next ||
                (c->last == 0 && book_may_begin(f->book, c->follow->user, next, push->seq));
    judged(f->verdict, CHECK_FOLLOW, 1);
    if (c->ended)
        found(f->verdict, CHECK_FOLLOW, f->book->log, push->time_ns, both, 2,
              "record %lu was pushed to %s after the subscription ended", push->seq,
              history_text(f->book->h, push->subscriber));
    else if (!fine)
        found(f->verdict, CHECK_FOLLOW, f->book->log, push->time_ns, both, 2,
              "%s: record %lu was pushed to %s, but record %lu was next",
              push->seq < next ? "duplicate" : "gap", push->seq,
              history_text(f->book->h, push->subscriber), next);
    c->last = push->seq;
}

static void mark(struct following *f, struct connection *c, const struct push *push)
{
    uint64_t key = mark_key((size_t)(c - f->connections), push->user, push->cursor);
    uint64_t before = map_get(&f->marks, key);
    struct witness witness = witness_push(f->book->h, push);
    c->marks = true;
    if (c->ended)
        found(f->verdict, CHECK_FOLLOW, f->book->log, push->time_ns, &witness, 1,
              "a cursor of %s was pushed to %s after the subscription ended",
              history_text(f->book->h, push->user), history_text(f->book->h, push->subscriber));
    if (before > push->seq + 1)
        found(f->verdict, CHECK_CURSOR, f->book->log, push->time_ns, &witness, 1,
              "cursor %s of %s moved backward: %lu was pushed after %lu",
              history_text(f->book->h, push->cursor), history_text(f->book->h, push->user),
              push->seq, before - 1);
    map_put(&f->marks, key, push->seq + 1);
}

/* The chat was closed for who is no member. One that still caught up when it was removed may lack
 * something: it may not read any more. */
static void removed(struct following *f, const struct connection *c, const struct push *push)
{
    const struct book *book = f->book;
    name_t user = c->follow->user;
    uint64_t head = c->follow->follow.head,
             last = c->last != 0 ? c->last : began(&c->follow->follow);
    struct witness both[2] = {witness_push(book->h, push), witness_op(book->h, c->follow)};
    if (!book->complete || last == UNSAID) return;
    uint64_t removal = book_member_from(book, user, false, last);
    judged(f->verdict, CHECK_MEMBER, 1);
    if (removal == UINT64_MAX)
        found(f->verdict, CHECK_MEMBER, book->log, push->time_ns, both, 2,
              "%s was unsubscribed as a nonmember, but was a member from record %lu on",
              history_text(book->h, user), last);
    else if (removal > last && head != UNSAID && last >= head && removal - last <= KEPT_MAX)
        found(f->verdict, CHECK_FOLLOW, book->log, push->time_ns, both, 2,
              "%s was removed by record %lu, but received records only up to %lu",
              history_text(book->h, push->subscriber), removal, last);
}

static void ended(struct following *f, struct connection *c, const struct push *push)
{
    c->until_ns = push->time_ns;
    c->broken = push->why != WHY_NONE && push->why != WHY_TIMEOUT;
    c->ended = true;
    if (push->why == WHY_DENIED) removed(f, c, push);
}

static void pushes(struct following *f)
{
    for (size_t i = 0; i < f->book->pushes_count; i++) {
        const struct push *push = book_push(f->book, i);
        uint64_t place = map_get(&f->places, map_pair(push->subscriber, push->connection));
        if (place == 0) continue; /* Its beginning is not in the history. */
        struct connection *c = &f->connections[place - 1];
        if (push->what == PUSH_RECORD)
            record(f, c, push);
        else if (push->what == PUSH_MARK)
            mark(f, c, push);
        else
            ended(f, c, push);
    }
}

/* ---- the end ---- */

/* How long the log was known to be at a time. */
static uint64_t length_at(const struct book *book, int64_t time_ns)
{
    uint64_t length = 0;
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        uint64_t told = 0;
        if (op->invoked_ns > time_ns) break;
        if (op->outcome != OP_OK || op->done_ns > time_ns) continue;
        if (op->f == OP_SEND && op->send.seq != 0) told = op->send.seq + op->send.entries_count - 1;
        if (op->f == OP_HIST && op->hist.head != UNSAID) told = op->hist.head;
        if (told > length) length = told;
    }
    return length;
}

static void latest_marks(struct following *f, const struct connection *c, int64_t time_ns)
{
    const struct book *book = f->book;
    for (size_t i = 0; c->marks && i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f != OP_MARK || op->outcome != OP_OK || op->invoked_ns < c->follow->done_ns ||
            op->done_ns > time_ns || op->user == c->follow->user ||
            book_member(book, op->user, UINT64_MAX) == MEMBER_NO)
            continue;
        uint64_t key = mark_key((size_t)(c - f->connections), op->user, op->mark.cursor);
        uint64_t pushed = map_get(&f->marks, key);
        struct witness both[2] = {witness_op(book->h, op), witness_op(book->h, c->follow)};
        judged(f->verdict, CHECK_FOLLOW, 1);
        if (pushed < op->mark.value + 1)
            found(f->verdict, CHECK_FOLLOW, book->log, op->done_ns, both, 2,
                  "%s was never notified that a cursor of %s reached %lu",
                  history_text(book->h, c->follow->follow.subscriber),
                  history_text(book->h, op->user), op->mark.value);
    }
}

static void end(struct following *f, const struct connection *c, int64_t calm_ns)
{
    const struct book *book = f->book;
    const struct limits *limits = &f->verdict->limits;
    int64_t time_ns = c->until_ns - (int64_t)(limits->catch_up_s * limits->patience) * 1000000000;
    name_t user = c->follow->user; /* 0: a client of the log store, which nobody has to admit. */
    if (c->broken || c->follow->outcome != OP_OK || time_ns < calm_ns ||
        time_ns < c->follow->done_ns ||
        (user != 0 && book_member(book, user, UINT64_MAX) == MEMBER_NO))
        return;
    uint64_t length = length_at(book, time_ns), next = wanted(c);
    struct witness witness = witness_op(book->h, c->follow);
    f->verdict->followed++;
    judged(f->verdict, CHECK_FOLLOW, 1);
    if (next != 0 && next <= length)
        found(f->verdict, CHECK_FOLLOW, book->log, c->until_ns, &witness, 1,
              "%s never received record %lu of %lu, even after %lu s without faults",
              history_text(book->h, c->follow->follow.subscriber), next, length,
              limits->catch_up_s * limits->patience);
    latest_marks(f, c, time_ns);
}

void check_follow(struct verdict *verdict, const struct book *book)
{
    struct following f = {.verdict = verdict, .book = book};
    int64_t calm_ns = calm_since(book->h);
    connections(&f);
    pushes(&f);
    for (size_t i = 0; i < f.count; i++)
        if (map_get(&f.latest, f.connections[i].follow->follow.subscriber) == i + 1)
            end(&f, &f.connections[i], calm_ns);
    free(f.connections);
    map_free(&f.places);
    map_free(&f.latest);
    map_free(&f.marks);
}
