/* chatd/messages/send_limits.c -- see send_limits.h.
 *
 * Removing a reaction is an event too, and counts toward the message's limit. Normally nothing
 * checks that the reaction exists. One user could thus use up the limit with bogus removals, and
 * nobody else could remove a reaction. The last REACTIONS_MAX events are therefore reserved for
 * checked removals, which verify that the reaction exists. A checked removal also erases its
 * reaction, so it can happen only once per reaction. */
#include "chatd/messages/send_limits.h"

#include "chatd/chat/pins.h"
#include "chatd/messages/reaction_reads.h"

enum {
    EDITS_MAX = 1000,
    PINS_MAX = 1000,
    /* Reactions are limited because a worker reads all of them to show the message. */
    REACTIONS_MAX = 10000,
    UNCHECKED_MAX = 2 * REACTIONS_MAX,
    /* Once a message has this many reaction events, each removal looks up its reaction first. This
     * threshold is below UNCHECKED_MAX to allow for sends in flight. */
    CHECKED_FROM = UNCHECKED_MAX - REACTIONS_MAX / 2,
    CHECKED_MAX = UNCHECKED_MAX + REACTIONS_MAX,
};
_Static_assert(EDITS_MAX + PINS_MAX + 1 + CHECKED_MAX <= DEPENDENTS_MAX,
               "no kind displaces another");

static bool has_own_limit(const struct send *send)
{
    return send->kind == EVENT_EDIT || send->kind == EVENT_PIN || send->kind == EVENT_REACT;
}

static bool is_removal(const struct send *send)
{
    struct record_view record = send_record(send);
    return record.payload.len > 0 && !reaction_on(event_body(&record));
}

uint32_t send_dependents_max(const struct send *send)
{
    if (!has_own_limit(send)) return 0;
    if (send->kind == EVENT_EDIT) return EDITS_MAX;
    if (send->kind == EVENT_PIN) return is_removal(send) ? PINS_MAX + 1 : PINS_MAX;
    if (send->commit.withdrawn != 0) return CHECKED_MAX;
    return is_removal(send) ? UNCHECKED_MAX : REACTIONS_MAX;
}

struct fault send_limit_fault(const struct send *send)
{
    struct fault fault = {0};
    if (!has_own_limit(send))
        (void)fault_set(&fault, FAULT_BIG,
                        "a message can have at most %d edits, reactions and pins",
                        ERASE_DEPENDENTS_MAX);
    else if (send->kind == EVENT_EDIT)
        (void)fault_set(&fault, FAULT_BIG, "a message can be edited at most %d times", EDITS_MAX);
    else if (send->kind == EVENT_PIN)
        (void)fault_set(&fault, FAULT_BIG, "a message can be pinned and unpinned at most %d times",
                        PINS_MAX);
    else
        (void)fault_set(&fault, FAULT_BIG, "this message has reached its limit of %d reactions",
                        REACTIONS_MAX);
    return fault;
}

bool send_may_need_reserve(const struct send *send, const struct room *room)
{
    return send->kind == EVENT_REACT && room->head.last >= send->re + CHECKED_FROM &&
           send->sender.role != ROLE_NONE && send->target.readable &&
           send->target.kind == EVENT_MSG && has_own_limit(send) && is_removal(send);
}

struct send_read {
    struct task *task;
    struct send *send;
};

static int read_chat(void *arg, struct store_query *query)
{
    const struct send_read *read = arg;
    query->stream = send_chat(read->send);
    return call_read_chat(read->task, &read->send->call, query);
}

int send_check_pins(struct task *task, struct send *send, struct fault *fault)
{
    if (send->kind != EVENT_PIN || is_removal(send) || send->sender.role < ROLE_MEMBER) return 0;
    struct pins pins = {task, send_chat(send), read_chat, .arg = &(struct send_read){task, send}};
    bool full = false;
    /* Allow the pin if the others cannot be counted. The list is exact beyond the limit too. */
    if (pins_are_full(&pins, send->re, &full) != 0 || !full) return 0;
    return fault_set(fault, FAULT_BIG,
                     "a chat can have at most %d pinned messages: unpin one first", PINNED_MAX);
}

/* Count the message's reaction events after seq *last, add the result to *count, and set *last to
 * the latest one. This reads only the index of references, which has at most DEPENDENTS_MAX entries
 * per message. */
static int count_reactions(struct task *task, const struct send *send, seq_t *last, unsigned *count,
                           uint64_t *version)
{
    uint8_t after[QUERY_AFTER_BYTES];
    put_u64(after, send->re);
    put_u64(after + sizeof(seq_t), *last);
    for (bool more = true; more;) {
        struct store_query query = {.kind = STORE_ABOUT,
                                    .stream = send_chat(send),
                                    .picks = {after, sizeof(seq_t)},
                                    .after = {after, sizeof(after)},
                                    .limit_count = QUERY_PICKS_MAX,
                                    .limit_bytes = DB_PAGE_BYTES};
        int err = db_query(task, &query);
        if (err != 0) return err;
        more = false;
        for (struct reader r = reader_of(buf_bytes(&query.rows)); reader_left(&r) > 0;) {
            struct ref_view ref;
            ref_decode(&r, &ref);
            if (r.failed) return ERR_CORRUPT;
            put_u64(after + sizeof(seq_t), ref.seq);
            more = query.more;
            if (ref.kind != EVENT_REACT) continue;
            *last = ref.seq;
            ++*count;
        }
        *version = query.head.version;
    }
    return 0;
}

int send_find_withdrawn(struct task *task, struct send *send, struct room *room)
{
    struct reaction_reader reader = {
        .task = task, .read = read_chat, .arg = &(struct send_read){task, send}};
    struct reactions *cached =
        reactions_get(&room->rooms->reactions, send_chat(send), send->re, room->reactions_erased);
    struct reactions_tally tally = reactions_tally(cached, (struct reactions_tally){0});
    uint64_t version = 0;
    int err = count_reactions(task, send, &tally.last, &tally.count, &version);
    (void)reactions_tally(cached, tally); /* The next removal continues from here. */
    reactions_release(cached);
    if (err != 0 || tally.count < CHECKED_FROM) return err;
    struct message_reactions reactions = {
        .message = send->re, .last = tally.last, .search_only = true};
    err = call_await_room(task, &send->call, version, &reader.room);
    if (err == 0) err = reactions_read(&reader, (struct message_reactions *[]){&reactions}, 1, 1);
    if (err != 0) return err;
    if (!reactions_complete(&reactions)) return ERR_BUSY;
    struct record_view record = send_record(send);
    send->commit.withdrawn = reactions_find(reactions.list, &record);
    return 0;
}
