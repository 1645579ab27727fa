/* chatd/messages/online.c -- see online.h.
 *
 * The log store reports a user's sessions only to subscribers of the user's stream, so this file
 * briefly opens a subscription (a tail) for each member. */
#include "chatd/messages/online.h"

#include "log/base/bytes.h"

enum {
    BATCH_MEMBERS = 512, /* The most subscriptions that are open at a time. */
    POLL_MS = 5,
    /* How long to wait for a member's sessions to appear before treating the member as offline. A
     * newly elected partition leader takes 15 s to confirm that its session list is complete.
     * Waiting that long is unnecessary, because front-ends register their devices as soon as they
     * find the new leader. */
    GRACE_MS = 500,
    LATER_GRACE_MS = 25, /* The same for a batch that starts after GRACE_MS has passed. */
    DEADLINE_MS = 2000,  /* A member whose partition has not answered in time counts as online. */
};

struct member {
    struct slice user;
    part_t part;
    struct client_tail *tail;
    bool answered, confirmed, online;
};

static void member_started(void *member, const struct stream_head *head)
{
    (void)head;
    ((struct member *)member)->answered = true;
}

static void member_confirmed(void *member)
{
    ((struct member *)member)->confirmed = true;
}

static void member_session(void *member, struct slice device, struct slice claim, bool present)
{
    (void)device;
    (void)claim;
    ((struct member *)member)->online |= present;
}

static bool all_known(const struct member members[], unsigned count, bool grace_over)
{
    for (const struct member *member = members; member < members + count; member++)
        if (!member->online && !(member->answered && (member->confirmed || grace_over)))
            return false;
    return true;
}

static void poll_members(struct task *task, struct member members[], unsigned count,
                         uint64_t grace_ms)
{
    static const struct tail_handlers TAIL = {
        .started = member_started, .session = member_session, .session_reset = member_confirmed};
    char stream[USER_STREAM_BYTES];
    for (struct member *member = members; member < members + count; member++)
        member->tail = client_tail_open(task->client, user_stream(stream, member->user), TAIL_HEADS,
                                        (struct tail_position){0, 0}, true, &TAIL, member);
    uint64_t start_ms = env_now_ms(task->env), waited_ms = 0;
    while (!all_known(members, count, waited_ms >= grace_ms) && waited_ms < DEADLINE_MS &&
           task_sleep(task, POLL_MS) == 0)
        waited_ms = env_now_ms(task->env) - start_ms;
    for (unsigned i = 0; i < count; i++)
        client_tail_close(members[i].tail);
}

/* Return the chat's members other than the sender, in the task's memory. */
static struct slice *list_members(struct task *task, const struct send *send,
                                  const struct room *room, unsigned *count)
{
    struct slice *users = task_alloc(task, (room->members_count + 1) * sizeof(*users));
    struct buf *ids = task_buf(task);
    *count = 0;
    for (const struct room_member *m = room->members.first; m != NULL; m = m->next) {
        struct slice user = {m->user, m->user_len};
        if (!m->member || slice_equal(user, send_user(send))) continue;
        buf_slice(ids, user);
        ++*count;
    }
    CHECK(*count <= room->members_count);
    struct reader r = reader_of(buf_bytes(ids));
    for (unsigned i = 0; i < *count; i++)
        users[i] = read_slice(&r, ID_BYTES_MAX);
    return users;
}

/* Remove the users who are known to be offline, and return how many remain. A partition that has
 * failed to answer is not asked again, so that it delays the message only once. */
static unsigned drop_offline(struct task *task, const struct send *send, struct slice users[],
                             unsigned count)
{
    struct member *batch = task_alloc(task, BATCH_MEMBERS * sizeof(*batch));
    bool *silent = task_alloc(task, PARTITIONS_MAX * sizeof(*silent));
    uint64_t start_ms = env_now_ms(task->env);
    unsigned kept = 0;
    for (unsigned at = 0; at < count && send_seat(send) != NULL;) {
        unsigned polled = 0;
        for (; at < count && polled < BATCH_MEMBERS; at++) {
            char stream[USER_STREAM_BYTES];
            part_t part = client_partition_of(task->client, user_stream(stream, users[at]));
            if (silent[part])
                users[kept++] = users[at];
            else
                batch[polled++] = (struct member){.user = users[at], .part = part};
        }
        bool waited = env_now_ms(task->env) - start_ms >= GRACE_MS;
        poll_members(task, batch, polled, waited ? LATER_GRACE_MS : GRACE_MS);
        for (const struct member *member = batch; member < batch + polled; member++) {
            silent[member->part] |= !member->answered;
            if (member->online || !member->answered) users[kept++] = member->user;
        }
    }
    return kept;
}

int mention_online(struct task *task, struct send *send, struct fault *fault)
{
    struct bulk_mentions *bulk = &send->tags.bulk;
    bool reply = send->thread != 0;
    struct seat *seat = send_seat(send);
    unsigned count = 0;
    if (seat != NULL && seat->room->loaded) {
        struct slice *users = list_members(task, send, seat->room, &count);
        count = drop_offline(task, send, users, count);
        /* A reply's other tags are those of its followers, whom it has yet to mention. */
        unsigned named = reply ? send->mentions.named_count : send->mentions.count;
        bulk_mentions_add(bulk, users, count, send->mentions.tags, named);
        seat = send_seat(send);
    } else {
        seat = NULL;
    }
    if (seat == NULL) { /* The result is incomplete. The client sends the message again. */
        *fault = fault_from_err(ERR_NO_LEADER);
        return -1;
    }
    bulk->flagged = true;
    bool fits = bulk_mentions_fit(bulk, send->payload.len, reply);
    send->mentions.all = !fits;
    /* A bot or a scheduled message has nobody to rephrase it, so it mentions everybody. */
    if (fits || send->sender.internal || id_is_bot(send_user(send))) return 0;
    return fault_set(fault, FAULT_BIG,
                     "%u members are online, too many for one message: mention everyone instead",
                     bulk->count);
}
