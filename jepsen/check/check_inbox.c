/* jepsen/check/check_inbox.c -- inbox: once all is quiet, what somebody's list says of a chat is
 * what the chat itself says: whether they are a member, how long it is, how far they read, and what
 * of it is unread. */
#include "jepsen/check/finding.h"

/* The least that the user's cursor "read" can be: what was told of it, and their last message. */
static uint64_t read_least(const struct book *book, name_t user)
{
    uint64_t least = 0;
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        uint64_t at = 0;
        if (op->user != user || op->outcome != OP_OK) continue;
        if (op->f == OP_SEND && op->send.seq != 0) at = op->send.seq + op->send.entries_count - 1;
        if ((op->f == OP_MARK || op->f == OP_MARKS) &&
            strcmp(history_text(book->h, op->mark.cursor), "read") == 0)
            at = op->mark.result == UNSAID ? op->mark.value : op->mark.result;
        if (at > least) least = at;
    }
    return least;
}

/* Counted records up to seq. */
static uint64_t ordinal_at(const struct book *book, uint64_t seq)
{
    const struct fact *fact = book_fact(book, seq);
    return fact == NULL ? 0 : fact->entry.ordinal;
}

static uint32_t mentions(const struct book *book, const struct listing *listing)
{
    uint32_t count = 0;
    for (uint64_t seq = listing->read + 1; seq <= book->head; seq++) {
        const struct fact *fact = book_fact(book, seq);
        const struct op *op = fact == NULL ? NULL : book_first(book, fact->entry.key);
        count += op != NULL && op->send.mention == listing->user;
    }
    return count < LISTING_MENTIONS_MAX ? count : LISTING_MENTIONS_MAX;
}

static void differs(struct verdict *v, const struct book *book, const struct listing *listing,
                    const char *what, uint64_t told, uint64_t is)
{
    if (told != is)
        found(v, CHECK_INBOX, book->log, v->history->end_ns, NULL, 0,
              "wrong inbox for %s on %s: %s is %lu, expected %lu",
              history_text(book->h, listing->user), history_text(book->h, listing->node), what,
              told, is);
}

static void check(struct verdict *v, const struct book *book, const struct listing *listing)
{
    enum member member = book_member(book, listing->user, book->head);
    if (member == MEMBER_UNSAID) return;
    judged(v, CHECK_INBOX, 1);
    differs(v, book, listing, "length", listing->head, member == MEMBER_YES ? book->head : 0);
    if (member == MEMBER_NO || listing->head != book->head) return;
    uint64_t least = read_least(book, listing->user);
    if (listing->read < least || listing->read > book->head) {
        differs(v, book, listing, "read position", listing->read, least);
        return;
    }
    differs(v, book, listing, "unread", listing->unread,
            ordinal_at(book, book->head) - ordinal_at(book, listing->read));
    differs(v, book, listing, "mentions", listing->mentions, mentions(book, listing));
}

void check_inbox(struct verdict *verdict, const struct book *book)
{
    const struct history *h = verdict->history;
    for (size_t i = 0; i < h->listings_count && book->complete; i++)
        if (h->listings[i].log == book->log) check(verdict, book, &h->listings[i]);
}
