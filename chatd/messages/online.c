/* chatd/messages/online.c -- see online.h.
 *
 * The log store reports a user's sessions only to subscribers of the user's stream, so this file
 * briefly opens a subscription (a tail) for each member. */
#include "chatd/messages/online.h"

#include "log/base/bytes.h"

enum {
    MEMBERS_MAX = 256,
    POLL_MS = 5,
    /* How long to wait for a member's sessions to appear before treating the member as offline. A
     * newly elected partition leader takes 15 s to confirm that its session list is complete.
     * Waiting that long is unnecessary, because front-ends register their devices as soon as they
     * find the new leader. */
    GRACE_MS = 500,
    DEADLINE_MS = 2000, /* A member whose partition has not answered in time counts as online. */
};

struct member {
    struct slice user;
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

static void poll_members(struct task *task, struct member members[], unsigned count)
{
    static const struct tail_handlers TAIL = {
        .started = member_started, .session = member_session, .session_reset = member_confirmed};
    char stream[USER_STREAM_BYTES];
    for (struct member *member = members; member < members + count; member++)
        member->tail = client_tail_open(task->client, user_stream(stream, member->user), TAIL_HEADS,
                                        (struct tail_position){0, 0}, true, &TAIL, member);
    uint64_t start_ms = env_now_ms(task->env), waited_ms = 0;
    while (!all_known(members, count, waited_ms >= GRACE_MS) && waited_ms < DEADLINE_MS &&
           task_sleep(task, POLL_MS) == 0)
        waited_ms = env_now_ms(task->env) - start_ms;
    for (unsigned i = 0; i < count; i++)
        client_tail_close(members[i].tail);
}

void mention_online(struct task *task, struct send *send)
{
    struct seat *seat = send_seat(send);
    if (seat == NULL || !seat->room->loaded || seat->room->members_count > MEMBERS_MAX) return;
    struct member *members = task_alloc(task, MEMBERS_MAX * sizeof(*members));
    unsigned count = 0;
    for (struct room_member *m = seat->room->members.first; m != NULL; m = m->next) {
        struct slice user = {m->user, m->user_len};
        if (m->member && !slice_equal(user, send_user(send)))
            members[count++].user = task_copy(task, user);
    }
    poll_members(task, members, count);

    struct mentions narrowed = send->mentions;
    /* Reserve the space now: the tags point into this buffer, so it must not be reallocated. */
    buf_reserve(&send->tags.online_users, (size_t)count * ID_BYTES_MAX);
    for (const struct member *member = members; member < members + count; member++) {
        if (member->answered && !member->online) continue;
        if (narrowed.count >= RECORD_TAGS_MAX - MEDIA_MAX) return;
        buf_append(&send->tags.online_users, member->user);
        mentions_add(&narrowed, slice_from(buf_bytes(&send->tags.online_users),
                                           send->tags.online_users.len - member->user.len));
    }
    narrowed.all = false;
    send->mentions = narrowed;
}
