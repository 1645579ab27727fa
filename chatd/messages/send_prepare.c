/* chatd/messages/send_prepare.c -- what the sender of an event may do, and the message that it is
 * about.
 *
 * The room mostly knows both. A refusal, and what takes a role, rest on what is so now: then the
 * log store is asked, and the room waited for until it is as new. */
#include "chatd/messages/send.h"
#include "log/base/level.h"

enum { LOUD_MEMBERS_MAX = 100 }; /* In larger groups owners and admins alone mention everybody. */

static void author_note(struct send *send, struct slice author)
{
    send->look.facts.own = slice_equal(author, (struct slice){send->producer, send->user_len});
    if (author.len > 0) memcpy(send->look.author, author.data, author.len);
    send->look.author_len = (uint8_t)author.len;
}

static void followers_told(struct followers *followers, int err)
{
    struct send *send = CONTAINER_OF(followers, struct send, look.followers);
    if (err == 0) {
        send_ready(send);
        return;
    }
    /* The message itself was not sent. */
    struct fault fault = fault_from_err(err == ERR_UNKNOWN ? ERR_NO_LEADER : err);
    send_refuse(send, &fault, false);
}

/* Of those who take part in the thread the members follow it: the user, who wrote its message, who
 * is mentioned. False: some are no members, or the room did not hear of it yet. */
static bool thread_join(struct send *send, struct room *room)
{
    struct followers *followers = &send->look.followers;
    struct slice author = {send->look.author, send->look.author_len};
    bool all = room_role(room, author) != ROLE_NONE;
    followers->count = 0;
    followers_add(followers, send_user(send));
    if (all) followers_add(followers, author);
    for (unsigned i = 0; i < send->mentions.count; i++) {
        bool member = room_role(room, send->mentions.tags[i]) != ROLE_NONE;
        if (member) followers_add(followers, send->mentions.tags[i]);
        all &= member;
    }
    return all;
}

static void replies_stamped(struct client_txn *request, int err, const struct outcome *outcome,
                            uint32_t after_ms)
{
    struct send *send = CONTAINER_OF(request, struct send, request);
    (void)outcome, (void)after_ms; /* Rejected: another reply was first. */
    if (err == 0)
        followers_tell(&send->look.followers, send_chat(send), send->thread);
    else
        followers_told(&send->look.followers, err);
}

/* Record once from where on the chat's replies are no longer read with the channel. */
static void replies_stamp(struct send *send)
{
    const struct txn_set set = {.key = slice_str(CHAT_REPLIES), .flags = TXN_SET_STAMP};
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = set.key};
    const struct txn txn = {.stream = send_chat(send),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    send->request = (struct client_txn){.txn = &txn, .done = replies_stamped};
    client_txn(send->call.worker->client, &send->request);
}

/* What there is to be known of the message is known. Who may not write makes nobody follow. */
static void about_over(struct send *send, struct room *room)
{
    const struct about_facts *facts = &send->look.facts;
    bool there = facts->kind == EVENT_MSG && !facts->threaded;
    if (send->thread != 0 && there &&
        right_held(send->may.right, room, send_user(send), &(struct fault){0})) {
        struct followers *followers = &send->look.followers;
        (void)thread_join(send, room);
        followers->client = send->call.worker->client;
        followers->mentions = &send->mentions;
        followers->told = followers_told;
        if (room->replies_since == 0 && client_level(followers->client) >= LEVEL_THREAD_READS)
            replies_stamp(send);
        else
            followers_tell(followers, send_chat(send), send->thread);
    } else {
        send_ready(send);
    }
}

/* The sender's; NULL: what was asked failed, or the client went away, and the send is refused. */
static struct seat *seat_or_refuse(struct send *send, int err)
{
    struct seat *seat = err == 0 ? send_seat(send) : NULL;
    if (seat != NULL) return seat;
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    send_refuse(send, &fault, false);
    return NULL;
}

static void about_judge(struct send *send, struct room *room)
{
    struct slice user = {send->producer, send->user_len};
    send->look.facts.role = room_role(room, user);
    send->look.quiet = room->about.rules.admins_write;
    send->look.facts.readable = send_about(send) >= room_first_visible(room, user);
}

static void about_known(struct room_waiter *waiter, int err)
{
    struct send *send = CONTAINER_OF(waiter, struct send, look.loaded);
    struct seat *seat = seat_or_refuse(send, err);
    if (seat == NULL) return;
    about_judge(send, seat->room);
    if (send->look.facts.role != ROLE_NONE && send->look.unknown != 0) {
        send->may.refused = send->look.unknown;
        send_ready(send);
    } else {
        about_over(send, seat->room);
    }
}

static void about_ask(struct send *send);

/* A `del` of something other than a message. True: it is an edit, which is its message's text, so
 * that message is deleted and is looked up instead. The same holds if the event is erased by now: a
 * `del` that is sent again must have the same content. */
static bool deletion_of_other(struct send *send, const struct record_view *record, seq_t first)
{
    if (send->kind != EVENT_DEL || record->kind == EVENT_MSG || !event_posted(record) ||
        client_level(send->call.worker->client) < LEVEL_DELETE_ANY)
        return false;
    if (record->kind == EVENT_EDIT && record->ref >= first) {
        send->re = record->ref;
        about_ask(send);
        return true;
    }
    send->look.facts.deletable = true;
    send->look.unreacts = record->kind == EVENT_REACT;
    deletion_body_write(&send->payload, record);
    return false;
}

/* What the sender may is known once the room is as new as the read. */
static void about_looked(struct client_query *request, int err)
{
    struct send *send = CONTAINER_OF(request, struct send, again);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct record_view record;
    if (err == ERR_RESET || err == ERR_NO_STREAM) { /* There is no message (any more). */
        send_ready(send);
        return;
    }
    struct seat *seat = seat_or_refuse(send, err);
    if (seat == NULL) return;
    if (send->re > request->query.head.last) send->look.unknown = SEND_NO_EVENT;
    if (send->thread > request->query.head.last) send->look.unknown = SEND_NO_THREAD;
    if (request->query.rows_count > 0) {
        record_decode(&r, &record);
        if (!r.failed && deletion_of_other(send, &record, request->query.head.first)) return;
        if (!r.failed && !(record.flags & RECORD_ERASED)) {
            send->look.facts.kind = record.kind;
            send->look.facts.threaded = (record.flags & RECORD_LISTED) != 0;
            author_note(send, event_user(&record));
        }
    }
    send->look.loaded.ready = about_known;
    room_when_changed(seat->room, request->query.head.version, &send->look.loaded);
}

static void about_ask(struct send *send)
{
    buf_free(&send->again.query.rows);
    send->again = (struct client_query){
        .query = {.kind = send_about(send) != 0 ? STORE_RECORDS : STORE_HEAD,
                  .stream = send_chat(send),
                  .from = send_about(send),
                  .limit_count = 1,
                  .limit_bytes = PAYLOAD_BYTES_MAX},
        .done = about_looked,
    };
    client_query(send->call.worker->client, &send->again);
}

/* Owners and admins need not wait. */
static bool send_paced(struct send *send, struct room *room, struct fault *fault)
{
    if (send->kind != EVENT_MSG || send->look.facts.role >= ROLE_ADMIN) return true;
    uint32_t after_ms = pace_ask(room, send_user(send), send_producer(send), send->n);
    send->paced = after_ms == 0;
    if (send->paced) return true;
    (void)fault_set(fault, FAULT_RATE, "members write once in %u s here", room->about.rules.pace_s);
    fault->after_ms = after_ms;
    return false;
}

static void about_loaded(struct room_waiter *waiter, int err)
{
    struct send *send = CONTAINER_OF(waiter, struct send, look.loaded);
    struct seat *seat = seat_or_refuse(send, err);
    if (seat == NULL) return;
    struct slice user = {send->producer, send->user_len};
    struct room_event *event = room_event_find(seat->room, send_about(send));
    if (event != NULL && event->cut) event = NULL; /* Only the store knows if it is deleted. */
    about_judge(send, seat->room);
    if (send->mentions.all && seat->room->members_count > LOUD_MEMBERS_MAX &&
        send->look.facts.role < ROLE_ADMIN) {
        struct fault fault = {0};
        (void)fault_set(&fault, FAULT_DENIED,
                        "owners and admins mention everybody in groups of over %d members",
                        LOUD_MEMBERS_MAX);
        send_refuse(send, &fault, false);
        return;
    }
    struct fault slow = {0};
    if (!send_paced(send, seat->room, &slow)) {
        send_refuse(send, &slow, false);
        return;
    }
    /* The room may be behind: a refusal, and what takes a role, rest on what is so now. */
    bool silent =
        send->look.quiet && !right_held(send->may.right, seat->room, user, &(struct fault){0});
    if (send_about(send) == 0 && !silent) {
        send_ready(send);
        return;
    }
    if (event != NULL) {
        bool deleted = event->kind == EVENT_MSG && event->text.len == event->brief_bytes + 1;
        send->look.facts.kind = deleted ? 0 : event->kind;
        send->look.facts.threaded = event->threaded;
        author_note(send, event->user);
    }
    bool sure =
        !silent && (send->look.facts.own || (send->kind != EVENT_EDIT && send->kind != EVENT_DEL));
    if (send->kind == EVENT_DEL && send->look.facts.kind != EVENT_MSG) sure = false;
    if (send->re > seat->room->head.last) sure = false;
    if (send->thread != 0 && !thread_join(send, seat->room)) sure = false;
    if (event != NULL && send->look.facts.role != ROLE_NONE && send->look.facts.readable && sure) {
        about_over(send, seat->room);
        return;
    }
    about_ask(send);
}

void send_look(struct send *send, struct room *room)
{
    send->look.loaded.ready = about_loaded;
    room_when_loaded(room, &send->look.loaded);
}
