/* jepsen/check/check_member.c -- member: nothing by somebody, and nothing for them, at a length of
 * the log at which they were no member. (Refusals and changes are check_order.c's.)
 *
 * A removal itself is still told to whom it removes. Who comes back does not see what was
 * meanwhile, unless the log is open: then every member sees all of it. */
#include "jepsen/check/finding.h"

static void sent(struct verdict *v, const struct book *book, const struct op *op)
{
    uint64_t key = op->send.entries[0].key, seq = book_seq(book, key);
    struct witness witness = witness_op(book->h, op);
    if (seq <= 1 || book_first(book, key) != op) return; /* The first record may make the chat. */
    judged(v, CHECK_MEMBER, 1);
    if (book_member(book, op->user, seq - 1) == MEMBER_NO)
        found(v, CHECK_MEMBER, book->log, op->invoked_ns, &witness, 1,
              "record %lu was sent by %s, who was not a member at the time", seq,
              history_text(book->h, op->user));
}

static void read(struct verdict *v, const struct book *book, const struct op *op)
{
    struct witness witness = witness_op(book->h, op);
    if (op->hist.head == UNSAID) return;
    judged(v, CHECK_MEMBER, 1);
    if (book_member(book, op->user, op->hist.head) == MEMBER_NO)
        found(v, CHECK_MEMBER, book->log, op->done_ns, &witness, 1,
              "%s read the log at length %lu, but was not a member at the time",
              history_text(book->h, op->user), op->hist.head);
    uint64_t first = op->hist.first, end = first + op->hist.entries_count;
    if (!book->open && first < end && book_member(book, op->user, first) != MEMBER_UNSAID &&
        book_member_from(book, op->user, false, first) < end)
        found(v, CHECK_MEMBER, book->log, op->done_ns, &witness, 1,
              "%s read record %lu, but was not a member when it was sent",
              history_text(book->h, op->user), book_member_from(book, op->user, false, first));
}

static void pushed(struct verdict *v, const struct book *book, const struct push *push,
                   const struct op *follow)
{
    struct witness both[2] = {witness_push(book->h, push), witness_op(book->h, follow)};
    judged(v, CHECK_MEMBER, 1);
    if (book_member(book, follow->user, push->seq - 1) == MEMBER_NO &&
        book_member(book, follow->user, push->seq) == MEMBER_NO)
        found(v, CHECK_MEMBER, book->log, push->time_ns, both, 2,
              "record %lu was pushed to %s, who was not a member at the time", push->seq,
              history_text(book->h, follow->user));
}

void check_member(struct verdict *verdict, const struct book *book)
{
    struct map follows = {0}; /* (subscriber, connection) -> place in h->ops, + 1. */
    if (book->members_count == 0) return;
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->user == 0) continue;
        if (op->f == OP_SEND) sent(verdict, book, op);
        if (op->f == OP_HIST && op->outcome == OP_OK) read(verdict, book, op);
        if (op->f == OP_FOLLOW)
            map_put(&follows, map_pair(op->follow.subscriber, op->follow.connection),
                    (uint64_t)book->ops[i] + 1);
    }
    for (size_t i = 0; i < book->pushes_count; i++) {
        const struct push *push = book_push(book, i);
        if (push->what != PUSH_RECORD || push->seq == 0) continue;
        uint64_t follow = map_get(&follows, map_pair(push->subscriber, push->connection));
        if (follow != 0 && !book->open) pushed(verdict, book, push, &book->h->ops[follow - 1]);
    }
    map_free(&follows);
}
