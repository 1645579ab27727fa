/* chatd/messages/send_prepare.c -- see send_prepare.h.
 *
 *     send_prepare -> [add_content] -> check_chat -> room_loaded -> [look_up] -> send_commit
 *
 * The steps in brackets are tasks, which a plain message skips. The cached chat state usually has
 * the sender's role and the send's target event. The cache may be stale, which matters in two
 * cases: rejecting a send, and allowing a send that needs a role. In those cases, this code first
 * reads from the log store and waits for the cache to catch up. */
#include "chatd/messages/send_prepare.h"

#include "chatd/chat/edits.h"
#include "chatd/chat/old_dm.h"
#include "chatd/db/audit.h"
#include "chatd/db/group_dm.h"
#include "chatd/db/hold.h"
#include "chatd/db/rank.h"
#include "chatd/db/timers.h"
#include "chatd/messages/attach.h"
#include "chatd/messages/followers.h"
#include "chatd/messages/forward.h"
#include "chatd/messages/group_mentions.h"
#include "chatd/messages/online.h"
#include "chatd/messages/send_checks.h"
#include "chatd/messages/send_commit.h"
#include "chatd/messages/send_limits.h"
#include "chatd/messages/send_reply.h"
#include "chatd/net/sock.h"
#include "chatd/proto/poll.h"
#include "log/base/bytes.h"

/* A cheaper delivery needs no deposit, because the price of the write limits a burst of those. */
enum { DEPOSIT_NS_MIN = 250000 };

/* Fail the send after a preparatory write has failed. Never report an unknown outcome, because the
 * message itself was certainly not sent. */
static void fail_unsent(struct send *send, int err)
{
    send_fail(send, err == ERR_UNKNOWN ? ERR_NO_LEADER : err);
}

static bool refuse_if_silenced(struct send *send)
{
    struct fault fault;
    if (send->kind == EVENT_NONE || send->kind == EVENT_DEL ||
        silence_allows_write(send->call.session, &fault))
        return false;
    send->refused = SEND_SILENCED;
    send->sender.silenced_until_ms = fault.until_ms;
    return true;
}

static bool has_permission(const struct send *send, struct room *room)
{
    return permission_held(send_permission(send->kind), room, send_user(send), &(struct fault){0});
}

static void note_sender(struct send *send, struct room *room)
{
    send->sender.role = room_role(room, send_user(send));
    send->sender.archived = room->about.archived;
    send->sender.announcements = room->about.rules.admins_write;
    send->target.readable = send_target(send) >= room_first_visible(room, send_user(send));
}

static void note_target(struct send *send, uint16_t kind, bool threaded, struct slice author)
{
    send->target.kind = kind;
    send->target.threaded = threaded;
    send->target.own = slice_equal(author, send_user(send));
    /* Reminders count as the user's own messages, so that the user can delete them. */
    send->target.own |= send->kind == EVENT_DEL && slice_is(author, REMINDER_BOT) &&
                        slice_starts(send_chat(send), DIRECT_STREAM);
    if (author.len > 0) memcpy(send->reply.author, author.data, author.len);
    send->reply.author_len = (uint8_t)author.len;
}

/* ---- reading the target event, and adding thread followers ---- */

/* Detect a group direct message from version 0.3, so that all its members follow its threads. */
static int find_old_dm(struct task *task, struct send *send)
{
    const struct seat *seat = send_seat(send);
    if (seat == NULL || send->sender.role == ROLE_NONE || !old_dm_suspected(seat->room)) return 0;
    int err = group_dm_resolve(task, send_chat(send), &send->reply.old_dm);
    seat = send_seat(send);
    if (err == 0 && seat != NULL && !send->reply.old_dm) old_dm_rule_out(seat->room);
    return err;
}

/* If the chat is under a legal hold, save a copy of the event that the send erases. A send whose
 * `if_head` is already stale will be rejected, and needs no copy. */
static int preserve_erased(struct task *task, struct send *send, seq_t erased)
{
    struct stream_head head;
    int err = hold_read(task, send_chat(send), &send->commit.held);
    if (err != 0 || !send->commit.held) return err;
    if (send->if_head >= 0) {
        err = db_head(task, send_chat(send), &head);
        if (err != 0 || head.last > (seq_t)send->if_head) return err;
    }
    return hold_preserve(task, send_chat(send), erased);
}

/* Whether the send has yet to find out whom its mention of @online means. */
static bool needs_online(const struct send *send)
{
    return send->kind == EVENT_MSG && send->mentions.online && send->mentions.all &&
           send->sender.role != ROLE_NONE;
}

/* Read the version that an edit replaces, and set *problem if the edit would change a poll. A
 * concurrent edit does not matter, because it has to keep the options too. */
static int read_replaced(struct task *task, struct send *send, const char **problem)
{
    const struct edit_reader reader = {task, .chat = send_chat(send)};
    struct record_view version, edit = send_record(send);
    /* The transaction's checks reject these. */
    if (send->sender.role == ROLE_NONE ||
        target_verdict(send->kind, send->sender.role, &send->target) == VERDICT_DENIED)
        return 0;
    int err = edit_read_mentions(&reader, send->re, &version);
    if (err == 0) err = edit_fill_redacted(&reader, &version);
    if (err != 0) return err == ERR_COLD_LOST ? 0 : err;
    if (send->list.wanted) mentions_keep_replaced(send, &version);
    if (version.seq == 0 || (version.flags & RECORD_ERASED)) return 0;
    struct slice origin;
    bool forwarded = event_beside(&version, "fwd", &origin); /* A forwarded poll is only text. */
    *problem =
        poll_edit_problem(forwarded ? slice_str("{}") : event_body(&version), event_body(&edit));
    return 0;
}

/* Do the last steps that can refuse the send, and then commit it. */
static void check_and_commit(struct task *task, struct send *send)
{
    struct fault fault = {0};
    const char *problem = NULL;
    int err = send->kind == EVENT_REACT ? send_read_reactions(task, send) : 0;
    if (send->if_version != 0) err = send_read_version(task, send);
    if (err == 0 && send->kind == EVENT_EDIT) err = read_replaced(task, send, &problem);
    if (err != 0)
        fail_unsent(send, err);
    else if ((problem != NULL && fault_set(&fault, FAULT_DENIED, "%s", problem) != 0) ||
             (needs_online(send) && mention_online(task, send, &fault) != 0) ||
             send_check_pins(task, send, &fault) != 0)
        send_refuse(send, &fault, false);
    else
        send_commit(send);
}

/* Do the writes that must come first, and then commit the send. If the send erases an event under
 * legal hold, preserve a copy of the event. If the send is a permitted reply, add the thread's new
 * followers. */
static void write_prerequisites(struct task *task, struct send *send)
{
    bool deletes = send->kind == EVENT_DEL && send->sender.role != ROLE_NONE &&
                   target_verdict(send->kind, send->sender.role, &send->target) != VERDICT_DENIED;
    int err = deletes ? preserve_erased(task, send, send->re) : 0;
    if (err == 0 && send->thread != 0) err = find_old_dm(task, send);
    struct seat *seat = send_seat(send);
    if (err == 0 && seat == NULL) err = ERR_CANCELED;
    if (err == 0 && send->thread != 0 && send->target.kind == EVENT_MSG && !send->target.threaded &&
        has_permission(send, seat->room))
        err = reply_prepare(task, send, seat->room);
    if (err == 0)
        check_and_commit(task, send);
    else
        fail_unsent(send, err);
}

/* Read the event that the send refers to (send_target) into send->target, and set *head. If there
 * is no such event, only set *head. */
static int read_target(struct task *task, struct send *send, bool hot_only,
                       struct stream_head *head)
{
    struct record_view record;
    bool deletes_other = false;
    for (;;) {
        struct store_query query = {.kind = send_target(send) != 0 ? STORE_RECORDS : STORE_HEAD,
                                    .stream = send_chat(send),
                                    .from = send_target(send),
                                    .hot_only = hot_only,
                                    .with_hidden = send->kind == EVENT_DEL,
                                    .limit_count = 1,
                                    .limit_bytes = PAYLOAD_BYTES_MAX};
        int err = call_read_chat(task, &send->call, &query);
        if (err == ERR_COLD_LOST && deletes_other) {
            send->re = record.seq; /* The edit's message is lost, so delete only the edit. */
            break;
        }
        struct slice rows = buf_bytes(&query.rows);
        *head = query.head;
        if (err != 0 || !next_record(&rows, &record)) return err;
        deletes_other =
            send->kind == EVENT_DEL && record.kind != EVENT_MSG && event_posted(&record);
        if (!deletes_other || record.kind != EVENT_EDIT || record.ref < head->first) break;
        /* Deleting an edit deletes its message, because the edit is that message's text. */
        send->re = record.ref;
    }
    /* Build the `del` event's body even if its target is already erased, because a retry must have
     * the same content as the first attempt. */
    if (deletes_other) {
        send->target.deletable = true;
        send->target.reaction = record.kind == EVENT_REACT;
        deletion_body_write(&send->payload, &record);
    }
    if (send->kind == EVENT_DEL && (record.flags & RECORD_LISTED))
        deletion_body_write(&send->payload, &record);
    if (record.flags & RECORD_ERASED) return 0;
    note_target(send, record.kind, (record.flags & RECORD_LISTED) != 0, event_user(&record));
    return 0;
}

/* Record that the thread has replies, which proves that its root was a top-level message. */
static void note_replies(struct send *send)
{
    send->reply.continues = true;
    if (send->target.kind == 0) note_target(send, EVENT_MSG, false, slice_str(""));
}

/* Find out whether the thread has replies. If the root has expired, its list of replies is gone
 * too. In that case, check whether the thread has followers. */
static int look_for_replies(struct task *task, struct send *send, bool expired)
{
    struct store_query list = query_page(STORE_LISTED, send_chat(send), 1);
    struct slice followers = {0};
    list.to = send->thread;
    list.limit_bytes = KEY_BYTES_MAX;
    int err = expired ? followers_read(task, (struct thread_id){send_chat(send), send->thread},
                                       &followers)
                      : db_query(task, &list);
    if (err == 0 && (list.rows_count > 0 || followers.len > 0)) note_replies(send);
    return err == 0 && expired && !send->reply.continues ? ERR_RESET : err;
}

/* Read the thread's root. A root in cold history is fetched only for the first reply, so that
 * replies in an active thread never wait for S3. */
static int read_root(struct task *task, struct send *send, struct stream_head *head)
{
    int err = read_target(task, send, true, head);
    bool cold = err == ERR_COLD;
    if (err == 0 || err == ERR_RESET || cold) err = look_for_replies(task, send, err == ERR_RESET);
    if (err != 0 || send->reply.continues) return err;
    if (cold) err = read_target(task, send, false, head);
    return err == 0 && send->target.kind == EVENT_MSG ? reply_read_root(task, send) : err;
}

/* Write an audit event if an organization administrator deletes another user's message. Other group
 * admins are not audited, because anybody can become one and could then flood the log. */
static int audit_deletion(struct task *task, struct send *send)
{
    char from[SOCK_HOST_BYTES] = "";
    bool admin;
    if (target_verdict(send->kind, send->sender.role, &send->target) != VERDICT_BY_ROLE) return 0;
    if (send->call.session != NULL) sock_host_text(send->call.session->who.address, from);
    int err = rank_is_admin(task, send_user(send), &admin);
    if (err != 0 || !admin) return err;
    send->commit.audit =
        audit_make(&(struct audit_event){.by = send_user(send),
                                         .from = slice_str(from),
                                         .what = slice_str("message.delete"),
                                         .on = {send->reply.author, send->reply.author_len},
                                         .how = send_chat(send)});
    audit_begin(send->commit.audit, task->client, task_wake, task);
    return task_wait(task);
}

/* Treat the sender as an ordinary member in a group direct message, where users may delete only
 * their own messages. This also covers group direct messages from version 0.3. */
static int drop_old_role(struct task *task, struct send *send)
{
    const struct seat *seat = send_seat(send);
    bool is_dm;
    if (target_verdict(send->kind, send->sender.role, &send->target) != VERDICT_BY_ROLE) return 0;
    if (seat != NULL && !seat->room->about.rules.group_dm && !old_dm_suspected(seat->room))
        return 0;
    int err = group_dm_resolve(task, send_chat(send), &is_dm);
    if (is_dm) send->sender.role = ROLE_MEMBER;
    return err;
}

static void look_up(struct task *task, struct send *send)
{
    struct stream_head head;
    struct room *room;
    int err =
        send->thread != 0 ? read_root(task, send, &head) : read_target(task, send, false, &head);
    /* The target has expired or the chat does not exist. Commit anyway, so that the transaction's
     * checks reject the send. */
    if (err == ERR_RESET || err == ERR_NO_STREAM) {
        send_commit(send);
        return;
    }
    if (err == 0) err = call_await_room(task, &send->call, head.version, &room);
    if (err != 0) {
        send_fail(send, err);
        return;
    }
    note_sender(send, room);
    if (send->sender.role != ROLE_NONE && (send->re > head.last || send->thread > head.last)) {
        send->refused = send->thread > head.last ? SEND_NO_THREAD : SEND_NO_EVENT;
        send_commit(send);
        return;
    }
    err = drop_old_role(task, send);
    if (err == 0) err = audit_deletion(task, send);
    if (err == 0)
        write_prerequisites(task, send);
    else
        fail_unsent(send, err);
}

/* ---- checks against the cached chat state ---- */

/* Enforce slow mode and the limit on mentioning everybody. Owners and admins are exempt. Bots are
 * exempt from the latter, because alerts must reach a large channel too. */
static int check_limits(struct send *send, struct room *room, struct fault *fault)
{
    bool denied = send->mentions.all && !may_mention_all(send->sender.role, room->members_count) &&
                  !id_is_bot(send_user(send));
    if (denied && (send->thread != 0 || send->kind == EVENT_EDIT))
        send->mentions.all = false; /* Accept the event, and ignore the mention. */
    else if (denied)
        return fault_set(
            fault, FAULT_DENIED,
            "only the owner and admins can mention everyone in a group of more than %d members",
            MENTION_ALL_MEMBERS_MAX);
    if (send->kind != EVENT_MSG || send->sender.role >= ROLE_ADMIN) return 0;
    uint32_t after_ms = slow_mode_check(room, send_user(send), send_producer(send), send->n);
    send->sender.slow_mode_counted = after_ms == 0;
    if (send->sender.slow_mode_counted) return 0;
    (void)fault_set(fault, FAULT_RATE, "slow mode is on: members can send one message every %u s",
                    room->about.rules.pace_s);
    fault->after_ms = after_ms;
    return -1;
}

/* Look up the send's target among the chat's cached recent events. Returns false if the cache is
 * not enough, and the log store must be read. */
static bool find_target(struct send *send, struct room *room)
{
    const struct room_event *event = room_event_find(room, send_target(send));
    /* A truncated cache entry does not show whether the event is deleted. */
    if (event == NULL || event->cut) return false;
    bool deleted = event->kind == EVENT_MSG && event->text.len == event->brief_bytes + 1;
    note_target(send, deleted ? 0 : event->kind, event->threaded, event->user);

    if (send->sender.role == ROLE_NONE || !send->target.readable || send->re > room->head.last)
        return false;
    if (send->kind == EVENT_DEL)
        return send->target.own && send->target.kind == EVENT_MSG && !event->threaded;
    if (send->kind == EVENT_EDIT) return send->target.own;
    if (send->thread == 0) return true;
    struct reader tags = reader_of(event->tags);
    bool may_mention = read_varint(&tags) > 0 || event->superseded;
    for (seq_t seq = send->thread + 1; (event = room_event_find(room, seq)) != NULL; seq++)
        if (event->threaded && event->re == send->thread) note_replies(send);
    return (send->reply.continues || !may_mention) && reply_names_members(send, room);
}

static void budget_refilled(struct budget_waiter *turn)
{
    struct send *send = CONTAINER_OF(turn, struct send, sender.delivery.turn);
    struct seat *seat = send_seat(send);
    /* The user may have lost access or been silenced during the wait. */
    if (seat == NULL || !conn_is_open(seat->session->conn))
        send_fail(send, ERR_CANCELED);
    else if (refuse_if_silenced(send))
        send_commit(send);
    else
        room_when_loaded(seat->room, &send->room_waiter);
}

/* Take a deposit for the delivery, or return false if the send first has to wait for the budget.
 * The wait is needed because any number of sends may have been admitted while the chat was loading.
 * Non-members pay nothing, since a delay would reveal that the chat exists. */
static bool reserve_delivery(struct send *send, const struct room *room)
{
    struct send_delivery *delivery = &send->sender.delivery;
    struct budget *budget = budgets_payer(room->rooms->budgets);
    uint64_t estimate_ns = audience_estimate_ns(room, send->payload.len);
    if (estimate_ns < DEPOSIT_NS_MIN || send->sender.role == ROLE_NONE) return true;
    if (!delivery->waited && budget_delay_ms(budget) > 0) {
        delivery->waited = true;
        budget_wait(budget, POOL_NONE, &delivery->turn, budget_refilled);
        return false;
    }
    delivery->deposit = budget_deposit_at_most(budget, estimate_ns);
    /* A sender who disconnects at once may never hear about the readers on other workers. */
    delivery->cost_ns = audience_cost_ns(room, send->payload.len);
    if (delivery->cost_ns < delivery->deposit.work_ns)
        delivery->cost_ns = delivery->deposit.work_ns;
    return true;
}

static void room_loaded(struct room_waiter *waiter, int err)
{
    struct send *send = CONTAINER_OF(waiter, struct send, room_waiter);
    struct seat *seat = send_seat(send);
    struct fault fault = {0};
    if (err != 0 || seat == NULL) {
        send_fail(send, err != 0 ? err : ERR_CANCELED);
        return;
    }
    note_sender(send, seat->room);
    if (!reserve_delivery(send, seat->room)) return;
    if (check_limits(send, seat->room, &fault) != 0) {
        send_refuse(send, &fault, false);
        return;
    }
    bool target_known = send_target(send) == 0 || find_target(send, seat->room);
    if (!target_known || (send->sender.announcements && !has_permission(send, seat->room)))
        send_run(send, look_up);
    else if (send->thread != 0 || send->kind == EVENT_DEL)
        send_run(send, write_prerequisites);
    else if (needs_online(send) || send->kind == EVENT_PIN || send->kind == EVENT_REACT ||
             send->kind == EVENT_EDIT)
        send_run(send, check_and_commit);
    else
        send_commit(send);
}

static void direct_created(struct direct_waiter *waiter, int err)
{
    struct send *send = CONTAINER_OF(waiter, struct send, direct);
    if (err == ERR_PERM) {
        struct fault fault = send_block_fault(send);
        send_refuse(send, &fault, false);
    } else if (err == ERR_NOT_FOUND) {
        struct fault fault = {.kind = FAULT_NOCHAT,
                              .msg =
                                  "no user has the other id in this direct chat, so nothing was "
                                  "sent: chat.direct finds a user's chat"};
        send_refuse(send, &fault, false);
    } else if (err != 0) {
        fail_unsent(send, err);
    } else {
        send_commit(send);
    }
}

static void check_chat(struct send *send, struct seat *seat)
{
    bool direct = send_is_direct(send);
    send->room_waiter.ready = room_loaded;
    send->direct.ready = direct_created;
    if (send_target(send) != 0 || (!direct && send->kind != EVENT_NONE))
        room_when_loaded(seat->room, &send->room_waiter);
    else if (!direct || direct_ensure(send->call.session, send_chat(send), &send->direct))
        send_commit(send);
}

/* ---- forwarded text, attached files and user groups ---- */

static void add_content(struct task *task, struct send *send)
{
    struct fault fault = fault_from_err(ERR_CANCELED);
    int failed = send->call.session == NULL;
    if (!failed && send->original.seq != 0) failed = forward_copy(task, send, &fault);
    if (!failed && send->refused == 0) failed = attach_files(task, send, &fault);
    if (!failed && send->refused == 0) failed = mention_groups(task, send, &fault);
    if (failed)
        send_refuse(send, &fault, false);
    else if (send->refused != 0)
        send_commit(send);
    else
        check_chat(send, send_seat(send));
}

void send_prepare(struct send *send, struct seat *seat)
{
    struct record_view record = send_record(send);
    struct slice media;
    if (refuse_if_silenced(send))
        send_commit(send); /* A refused send creates no chat and reads nothing. */
    else if (send->original.seq != 0 || send->mentions.groups_count > 0 ||
             (send->kind == EVENT_MSG && event_beside(&record, "media", &media)))
        send_run(send, add_content);
    else
        check_chat(send, seat);
}
