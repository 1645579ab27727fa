/* jepsen/check/check_order.c -- order: is there one order of a log's operations that agrees with
 * real time? (jepsen/check/sweep.h tells the method.)
 *
 * What each operation says of the log's length v when it happened:
 *   a send that made record s                     the step from s - 1 to s
 *   a send answered as a duplicate of record s    v >= s
 *   a send whose outcome is unknown               the step, if the record is there; else nothing.
 *                                                 It never ended, and binds nobody
 *   a read that was told the length h             v = h
 *   a read without, up to record e                v >= e; one that found nothing from f on: v < f
 *   a push of record e, a subscription at head e  v >= e
 *   a refusal because v was not if_last           v is something else
 *   a refusal because the user is no member       a v at which they are none
 *   somebody was added or removed                 a v at which that holds
 *   a list of members                             a v at which they were, and nobody else
 *
 * The first attempt to send a key counts as the one that made its record: if a later one did, the
 * first had no effect, and to say that it had one later than it began contradicts nothing. */
#include "jepsen/check/finding.h"
#include "jepsen/check/sweep.h"

struct ordering {
    struct verdict *verdict;
    const struct book *book;
    struct sweep sweep;
    size_t push; /* The next one, in book->pushes. */
};

static uint64_t at_length(uint64_t length)
{
    return 2 * length + 1;
}

/* Pushes up to now_ns: what was delivered was in the log. */
static void take_pushes(struct ordering *o, int64_t now_ns)
{
    for (; o->push < o->book->pushes_count; o->push++) {
        const struct push *push = book_push(o->book, o->push);
        if (push->time_ns >= now_ns) break;
        if (push->what == PUSH_RECORD)
            sweep_done(&o->sweep, push->time_ns, at_length(push->seq),
                       witness_push(o->book->h, push));
    }
}

static void contradiction(struct ordering *o, enum check check, const struct op *op,
                          const char *what)
{
    struct witness both[2] = {witness_op(o->book->h, op), o->sweep.witness};
    found(o->verdict, check, o->book->log, op->done_ns != 0 ? op->done_ns : op->invoked_ns, both,
          o->sweep.witnessed ? 2 : 1, "%s, although the log already had %lu records", what,
          o->sweep.floor / 2);
}

/* The end of an operation, for those that come after it. */
static void ends(struct ordering *o, const struct op *op, uint64_t position)
{
    if (op->outcome == OP_OK || op->outcome == OP_FAIL)
        sweep_done(&o->sweep, op->done_ns, position, witness_op(o->book->h, op));
}

static void send(struct ordering *o, const struct op *op, uint64_t floor)
{
    uint64_t key = op->send.entries[0].key, seq = book_seq(o->book, key);
    char text[100];
    if (seq == 0)
        return; /* It may never take effect; or it is lost, and check_records.c says so. */
    judged(o->verdict, CHECK_ORDER, 1);
    if (book_first(o->book, key) != op) {
        uint64_t least = at_length(seq + op->send.entries_count - 1);
        ends(o, op, least > floor ? least : floor);
        return;
    }
    if (floor > 2 * seq) {
        (void)snprintf(text, sizeof(text), "not linearizable: a send was stored as record %lu",
                       seq);
        contradiction(o, CHECK_ORDER, op, text);
        return;
    }
    judged(o->verdict, CHECK_VERSION, op->send.if_last != UNSAID);
    if (op->send.if_last != UNSAID && op->send.if_last != seq - 1)
        found(o->verdict, CHECK_VERSION, o->book->log, op->invoked_ns,
              (struct witness[]){witness_op(o->book->h, op)}, 1,
              "record %lu was stored, but its send required a log of exactly %lu records", seq,
              op->send.if_last);
    ends(o, op, 2 * seq);
}

static void hist(struct ordering *o, const struct op *op, uint64_t floor)
{
    const struct op_hist *hist = &op->hist;
    uint64_t least = 0, most = UINT64_MAX;
    char text[100];
    if (hist->head != UNSAID)
        least = most = at_length(hist->head);
    else if (hist->entries_count > 0)
        least = at_length(hist->first + hist->entries_count - 1);
    else if (hist->from > 0)
        most = at_length(hist->from - 1);
    judged(o->verdict, CHECK_ORDER, 1);
    if (floor > most) {
        (void)snprintf(text, sizeof(text), "stale read: a read saw %lu records", most / 2);
        contradiction(o, CHECK_ORDER, op, text);
        return;
    }
    ends(o, op, least > floor ? least : floor);
}

/* It holds from this length on; UINT64_MAX: at none. */
static void member_at(struct ordering *o, const struct op *op, uint64_t length, const char *what)
{
    judged(o->verdict, CHECK_MEMBER, 1);
    if (length == UINT64_MAX ||
        (book_covers(o->book, length, op->done_ns) && length > o->book->head)) {
        contradiction(o, CHECK_MEMBER, op, what);
        return;
    }
    ends(o, op, at_length(length));
}

/* A length at which `who` is (or is not) a member, from the floor on. */
static void member(struct ordering *o, const struct op *op, uint64_t from, name_t who, bool is,
                   const char *what)
{
    member_at(o, op, book_member_from(o->book, who, is, from), what);
}

/* Whether the answer tells of them, by being silent too. */
static bool tells_of(const struct book *book, const struct op_members *told, name_t who)
{
    const char *name = history_text(book->h, who);
    if (told->after != 0 && strcmp(name, history_text(book->h, told->after)) <= 0) return false;
    if (!told->more || told->who_count == 0) return true;
    name_t last = (name_t)told->who[told->who_count - 1].key;
    return strcmp(name, history_text(book->h, last)) <= 0;
}

static bool is_told(const struct op_members *told, name_t who)
{
    for (uint32_t i = 0; i < told->who_count; i++)
        if (told->who[i].key == who) return true;
    return false;
}

/* Who asks is a member, and so are those who were told, and no others: the least length at which
 * all of that holds. */
static uint64_t as_told(const struct book *book, const struct op *op, uint64_t from)
{
    const struct op_members *told = &op->members;
    uint64_t length = from, before = UINT64_MAX;
    while (length != before && length != UINT64_MAX) {
        before = length;
        length = book_member_from(book, op->user, true, length);
        for (uint32_t i = 0; i < told->who_count && length != UINT64_MAX; i++)
            length = book_member_from(book, (name_t)told->who[i].key, true, length);
        for (size_t i = 0; i < book->members_count && length != UINT64_MAX; i++) {
            name_t who = book->members[i].who;
            if (i > 0 && book->members[i - 1].who == who) continue;
            if (tells_of(book, told, who) && !is_told(told, who))
                length = book_member_from(book, who, false, length);
        }
    }
    return length;
}

static void refused(struct ordering *o, const struct op *op, uint64_t floor)
{
    /* One that was sent before may be told again what was true then. */
    if (op->f == OP_SEND && book_first(o->book, op->send.entries[0].key) != NULL) return;
    if (op->why == WHY_DENIED && op->user != 0 && o->book->members_count > 0) {
        member(o, op, floor / 2, op->user, false, "a member was denied access");
    } else if (op->why == WHY_MISMATCH && op->f == OP_SEND && op->send.if_last != UNSAID) {
        uint64_t length = floor / 2;
        if (length == op->send.if_last) length++;
        judged(o->verdict, CHECK_VERSION, 1);
        if (book_covers(o->book, length, op->done_ns) && length > o->book->head)
            contradiction(o, CHECK_VERSION, op,
                          "a send that required the current length was rejected");
        else
            ends(o, op, at_length(length));
    }
}

static void step(struct ordering *o, const struct op *op)
{
    uint64_t floor = sweep_floor(&o->sweep, op->invoked_ns);
    if (op->f == OP_SEND && op->outcome != OP_FAIL) {
        send(o, op, floor);
    } else if (op->outcome == OP_FAIL) {
        refused(o, op, floor);
    } else if (op->outcome != OP_OK) {
        return;
    } else if (op->f == OP_HIST) {
        hist(o, op, floor);
    } else if (op->f == OP_FOLLOW && op->follow.head != UNSAID) {
        uint64_t least = at_length(op->follow.head);
        ends(o, op, least > floor ? least : floor);
    } else if (op->f == OP_MEMBERS && o->book->members_count > 0) {
        member_at(o, op, as_told(o->book, op, floor / 2),
                  "a read returned a member list that never existed");
    } else if ((op->f == OP_ADD || op->f == OP_KICK) && o->book->members_count > 0) {
        uint64_t from = op->member.seq > floor / 2 ? op->member.seq : floor / 2;
        member(o, op, from, op->member.who, op->f == OP_ADD,
               op->f == OP_ADD ? "a user was added but is not a member"
                               : "a user was removed but is still a member");
    }
}

void check_order(struct verdict *verdict, const struct book *book)
{
    struct ordering o = {.verdict = verdict, .book = book};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        take_pushes(&o, op->invoked_ns);
        step(&o, op);
    }
    sweep_free(&o.sweep);
}
