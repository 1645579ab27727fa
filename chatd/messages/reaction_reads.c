/* chatd/messages/reaction_reads.c -- see reaction_reads.h.
 *
 * Reactions are read in rounds of two queries. The first lists the events that refer to a set of
 * messages, and the second reads those that are reactions. One round is enough for an ordinary
 * page. A message with many reactions gets rounds of its own, because only a query for a single
 * message can resume where it stopped. */
#include "chatd/messages/reaction_reads.h"

#include "chatd/db/seqs.h"

enum {
    /* A message with at least this many cached reactions is read separately. A shared query would
     * list all of them again, which costs about as much as an extra round of queries. */
    MANY_REACTIONS = 200,
    /* The work limit for one reactions_read. Each reaction counts as 1, and each read_round as
     * MANY_REACTIONS. */
    WORK_MAX = 16000,
    CACHED_NS = 200, /* The charge to the user's work budget for scanning one cached reaction. */
    READ_BYTES = 768 * 1024,
    /* Reactions larger than this count toward LONG_BODIES_BYTES_MAX. A reaction can be large
     * because its body may have other fields besides the emoji. */
    LONG_BODY_BYTES = 256,
    LONG_BODIES_BYTES_MAX = 512 * 1024,
};

struct progress {
    unsigned work;
    size_t long_bytes;
    /* The last read_round found nothing, for example because the message has just expired. */
    bool stalled;
};

static struct message_reactions *find(struct message_reactions *const messages[], unsigned count,
                                      seq_t seq)
{
    for (unsigned i = 0; i < count; i++)
        if (messages[i]->message == seq) return messages[i];
    return NULL;
}

static int list_missing(const struct reaction_reader *reader,
                        struct message_reactions *const messages[], unsigned count,
                        struct buf *missing)
{
    struct buf *seqs = task_buf(reader->task);
    uint8_t after[QUERY_AFTER_BYTES];
    for (unsigned i = 0; i < count; i++)
        buf_u64(seqs, messages[i]->message);
    put_u64(after, messages[0]->message);
    put_u64(after + sizeof(seq_t), reactions_last(messages[0]->list));
    struct store_query query = {.kind = STORE_ABOUT,
                                .picks = seqs_sort(seqs),
                                .after = {after, count == 1 ? sizeof(after) : 0},
                                .limit_count = QUERY_PICKS_MAX,
                                .limit_bytes = DB_PAGE_BYTES};
    int err = reader->read(reader->arg, &query);
    for (struct reader r = reader_of(buf_bytes(&query.rows)); err == 0 && reader_left(&r) > 0;) {
        struct ref_view ref;
        ref_decode(&r, &ref);
        const struct message_reactions *target = find(messages, count, ref.ref);
        if (r.failed || target == NULL) return ERR_CORRUPT;
        if (ref.kind == EVENT_REACT && ref.seq > reactions_last(target->list) &&
            ref.seq <= target->last)
            buf_u64(missing, ref.seq);
    }
    return err;
}

static int read_round(const struct reaction_reader *reader,
                      struct message_reactions *const messages[], unsigned count,
                      struct progress *progress)
{
    const struct task_block *mark = task_mark(reader->task);
    struct buf *missing = task_buf(reader->task);
    seq_t before = reactions_last(messages[0]->list);
    int err = list_missing(reader, messages, count, missing);
    struct store_query query = {.kind = STORE_PICKED,
                                .picks = seqs_sort(missing),
                                .limit_count = QUERY_PICKS_MAX,
                                .limit_bytes = READ_BYTES};
    if (err == 0 && missing->len > 0) err = reader->read(reader->arg, &query);
    struct slice rows = buf_bytes(&query.rows);
    for (struct record_view record; err == 0 && next_record(&rows, &record);) {
        const struct message_reactions *target = find(messages, count, record.ref);
        if (target != NULL) reactions_add(target->list, &record);
        if (record.payload.len > LONG_BODY_BYTES) progress->long_bytes += record.payload.len;
    }
    progress->work += MANY_REACTIONS + query.rows_count;
    progress->stalled = count == 1 && reactions_last(messages[0]->list) == before;
    task_free_since(reader->task, mark);
    return err;
}

static void release(void *list)
{
    reactions_release(list);
}

int reactions_read(const struct reaction_reader *reader, struct message_reactions *const messages[],
                   unsigned count, unsigned required_count)
{
    struct message_reactions **few =
        task_alloc(reader->task, count * sizeof(struct message_reactions *));
    struct room *room = reader->room;
    struct progress progress = {0};
    unsigned few_count = 0;
    for (unsigned i = 0; i < count; i++) {
        struct message_reactions *one = messages[i];
        if (one->last == 0 || room == NULL) continue;
        one->list = reactions_get(&room->rooms->reactions, room_chat(room), one->message,
                                  room->reactions_erased);
        task_defer(reader->task, release, one->list);
        budget_charge(budgets_payer(room->rooms->budgets),
                      (uint64_t)reactions_added(one->list) * CACHED_NS);
        if (!reactions_complete(one) && reactions_added(one->list) < MANY_REACTIONS)
            few[few_count++] = one;
    }
    int err = few_count > 1 ? read_round(reader, few, few_count, &progress) : 0;
    /* Reset the byte count, so that the first message always makes progress. Long reactions to
     * other messages may have used up the limit. */
    progress.long_bytes = 0;
    for (unsigned i = 0; i < count; i++)
        while (err == 0 && !reactions_complete(messages[i]) && !progress.stalled &&
               progress.long_bytes < LONG_BODIES_BYTES_MAX &&
               (i < required_count || progress.work < WORK_MAX))
            err = read_round(reader, &messages[i], 1, &progress);
    return err;
}
