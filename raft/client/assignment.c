/* raft/client/assignment.c -- see assignment.h.
 *
 * A member is dropped after SILENT_ROUNDS rounds without a heartbeat. A round ends when this member
 * receives its own heartbeat back from the stream's leader. Counting rounds instead of time means
 * that nobody is dropped just because there was an election, or because this member was paused or
 * disconnected.
 *
 * A member that knows of no other members sends heartbeats only rarely. */
#include "raft/client/assignment.h"

#include <stdlib.h>

#include "log/base/pack.h"
#include "log/env/timer_grid.h"
#include "raft/client/client_impl.h"

enum {
    HEARTBEAT_MS = 500,
    ALONE_MS = 30000,
    /* Drop a member after this many rounds of silence, which tolerates three lost heartbeats in a
     * row. */
    SILENT_ROUNDS = 5,
};

struct member {
    uint64_t id;
    uint64_t heard_round;
    uint64_t changes_count; /* The number of joins and departures that this member has observed. */
    uint32_t skills;
    bool leaving;
};

struct assignment {
    struct client *client;
    struct slice stream;
    /* The subscription to the heartbeats. NULL if it has ended; the timer then reopens it. */
    struct client_tail *tail;
    struct env_timer timer;
    struct member self;
    /* The other members. If there are too many, only those with the lowest ids are kept. */
    struct member others[ASSIGNMENT_MEMBERS_MAX];
    unsigned others_count;
    uint64_t round;
    /* Until this round, send heartbeats at the full rate even if no other member is known. */
    uint64_t announce_round;
    uint64_t generation;
    struct list watches;
    unsigned feeds_held;
};

/* ---- members ---- */

static void notify_watches(struct assignment *assignment)
{
    for (struct list *at = assignment->watches.next; at != &assignment->watches; at = at->next) {
        struct assignment_watch *watch = CONTAINER_OF(at, struct assignment_watch, link);
        watch->changed(watch);
    }
}

/* Return the member's index in `others`, or `others_count` if the id is unknown. */
static unsigned find_other(const struct assignment *assignment, uint64_t id)
{
    unsigned at = 0;
    while (at < assignment->others_count && assignment->others[at].id != id)
        at++;
    return at;
}

static unsigned highest_other(const struct assignment *assignment)
{
    unsigned highest = 0;
    for (unsigned i = 1; i < assignment->others_count; i++)
        if (assignment->others[i].id > assignment->others[highest].id) highest = i;
    return highest;
}

/* Whether ASSIGNMENT_MEMBERS_MAX other members have lower ids. This member then gets no work and
 * sends no heartbeats. That bounds the heartbeat traffic, which is quadratic in the number of
 * senders. */
static bool is_surplus(const struct assignment *assignment)
{
    return assignment->others_count == ASSIGNMENT_MEMBERS_MAX &&
           assignment->others[highest_other(assignment)].id < assignment->self.id;
}

/* ---- sending heartbeats ---- */

static void send_heartbeat(struct assignment *assignment)
{
    struct buf payload = {0};
    buf_u64(&payload, assignment->self.id);
    buf_varint(&payload, assignment->round);
    buf_varint(&payload, assignment->self.changes_count);
    buf_varint(&payload, assignment->self.skills);
    buf_u8(&payload, assignment->self.leaving);
    client_signal(assignment->client, assignment->stream, buf_bytes(&payload));
    buf_free(&payload);
}

/* Align the heartbeat timer with the polls of idle feeds, so that both need only one wake-up. */
static void schedule_heartbeat(struct assignment *assignment)
{
    struct env *env = assignment->client->env;
    bool alone = assignment->others_count == 0 && assignment->round >= assignment->announce_round;
    uint64_t period_ms = alone ? ALONE_MS : HEARTBEAT_MS;
    env_timer_start_aligned(env, &assignment->timer, period_ms, period_ms);
}

static void announce(struct assignment *assignment)
{
    assignment->announce_round = assignment->round + SILENT_ROUNDS;
    if (!is_surplus(assignment)) send_heartbeat(assignment);
    schedule_heartbeat(assignment);
}

/* ---- receiving heartbeats ---- */

static void end_round(struct assignment *assignment)
{
    /* assignment_gone starts to report missing members in round SILENT_ROUNDS, so always notify the
     * watches in that round. */
    bool changed = ++assignment->round == SILENT_ROUNDS;
    for (unsigned i = assignment->others_count; i-- > 0;) {
        if (assignment->round - assignment->others[i].heard_round < SILENT_ROUNDS) continue;
        assignment->others[i] = assignment->others[--assignment->others_count];
        assignment->self.changes_count++;
        changed = true;
    }
    if (changed) notify_watches(assignment);
}

static void heard_other(struct assignment *assignment, const struct member *member)
{
    unsigned at = find_other(assignment, member->id);
    bool known = at < assignment->others_count, was_alone = assignment->others_count == 0;
    if (at == ASSIGNMENT_MEMBERS_MAX) {
        at = highest_other(assignment);
        if (assignment->others[at].id < member->id) return;
    } else if (!known) {
        assignment->others_count++;
    }
    struct member *other = &assignment->others[at];
    bool changed = !known || other->skills != member->skills || other->leaving != member->leaving;
    assignment->self.changes_count += !known;
    assignment->generation += !known || other->changes_count != member->changes_count;
    *other = *member;
    if (was_alone) announce(assignment);
    if (changed) notify_watches(assignment);
}

static void on_signal(void *arg, struct slice payload)
{
    struct assignment *assignment = arg;
    struct reader r = reader_of(payload);
    struct member member = {.id = read_u64(&r), .heard_round = assignment->round};
    uint64_t round = read_varint(&r);
    member.changes_count = read_varint(&r);
    member.skills = (uint32_t)read_varint(&r);
    member.leaving = read_u8(&r) != 0;
    if (r.failed || !assignment_is_member_id(member.id)) return;
    if (member.id != assignment->self.id) heard_other(assignment, &member);
    /* This is our own heartbeat. Ignore it if it is from an earlier round, so that a burst of
     * delayed heartbeats ends only one round. */
    else if (round == assignment->round)
        end_round(assignment);
}

static void on_started(void *assignment, const struct stream_head *head)
{
    (void)head;
    announce(assignment);
}

static void on_ended(void *arg, int err)
{
    struct assignment *assignment = arg;
    (void)err;
    client_tail_close(assignment->tail);
    assignment->tail = NULL;
    announce(assignment);
}

static void open_tail(struct assignment *assignment)
{
    static const struct tail_handlers TAIL = {
        .started = on_started, .signal = on_signal, .ended = on_ended};
    assignment->tail = client_tail_open(assignment->client, assignment->stream, TAIL_HEADS,
                                        (struct tail_position){0, 0}, false, &TAIL, assignment);
}

/* Send a heartbeat. Normally, the round ends when that heartbeat comes back. A surplus member (see
 * is_surplus) sends no heartbeats, so this timer ends its rounds. */
static void timer_fired(struct env_timer *timer)
{
    struct assignment *assignment = CONTAINER_OF(timer, struct assignment, timer);
    if (assignment->tail == NULL)
        open_tail(assignment);
    else if (is_surplus(assignment))
        end_round(assignment);
    else
        send_heartbeat(assignment);
    schedule_heartbeat(assignment);
}

/* ---- roles ---- */

/* The member with the highest score is the primary. */
static uint64_t score(const struct member *member, struct slice key, uint32_t wanted)
{
    return (uint64_t)__builtin_popcount(member->skills & wanted) << 58 |
           hash64_seed(key, member->id) >> 6;
}

enum assignment_role assignment_role(const struct assignment *assignment, struct slice key,
                                     uint32_t wanted)
{
    if (assignment->self.leaving || is_surplus(assignment)) return ASSIGNED_NONE;
    uint64_t own = score(&assignment->self, key, wanted);
    unsigned ahead = 0;
    for (unsigned i = 0; i < assignment->others_count && ahead < ASSIGNED_NONE; i++)
        ahead += !assignment->others[i].leaving && score(&assignment->others[i], key, wanted) > own;
    return (enum assignment_role)ahead;
}

/* For the first SILENT_ROUNDS rounds, this member may not have heard from all live members yet, so
 * it does not report an unknown owner as gone. */
bool assignment_gone(const struct assignment *assignment, uint64_t owner)
{
    if (owner == ASSIGNMENT_NOBODY) return true;
    return assignment_is_member_id(owner) && owner != assignment->self.id &&
           assignment->round >= SILENT_ROUNDS &&
           find_other(assignment, owner) == assignment->others_count;
}

uint64_t assignment_self(const struct assignment *assignment)
{
    return assignment->self.id;
}

void assignment_watch(struct assignment *assignment, struct assignment_watch *watch)
{
    list_init(&watch->link);
    list_append(&assignment->watches, &watch->link);
}

struct client *assignment_client(const struct assignment *assignment)
{
    return assignment->client;
}

uint64_t assignment_generation(const struct assignment *assignment)
{
    return assignment->generation;
}

void assignment_count_feed(struct assignment *assignment, bool held)
{
    CHECK(held || assignment->feeds_held > 0);
    assignment->feeds_held = held ? assignment->feeds_held + 1 : assignment->feeds_held - 1;
}

unsigned assignment_feeds_held(const struct assignment *assignment)
{
    return assignment->feeds_held;
}

/* ---- joining and leaving ---- */

struct assignment *assignment_open(struct client *client, struct slice stream)
{
    struct assignment *assignment = mem_zero(sizeof(*assignment));
    assignment->client = client;
    assignment->stream = stream;
    assignment->self.id = ASSIGNMENT_NOBODY | env_random(client->env) >> 24 | 1;
    list_init(&assignment->watches);
    env_timer_init(&assignment->timer, timer_fired);
    open_tail(assignment);
    return assignment;
}

void assignment_set_skills(struct assignment *assignment, uint32_t skills)
{
    if (assignment->self.skills == skills) return;
    assignment->self.skills = skills;
    notify_watches(assignment);
}

void assignment_leave(struct assignment *assignment)
{
    assignment->self.leaving = true;
    announce(assignment);
    notify_watches(assignment);
}

void assignment_close(struct assignment *assignment)
{
    CHECK(list_empty(&assignment->watches));
    env_timer_stop(assignment->client->env, &assignment->timer);
    if (assignment->tail != NULL) client_tail_close(assignment->tail);
    free(assignment);
}
