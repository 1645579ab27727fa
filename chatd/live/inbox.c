/* chatd/live/inbox.c -- see inbox.h. Calls bell, mentions, seat and room.
 *
 * A row needs its room loaded and the user's mentions counted; until then its seat stays dirty and
 * the next push tries again. What the client knows already, by its position, is not told. */
#include "chatd/live/inbox.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/chat/meeting.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    INBOX_PUSH_ROWS_MAX = 200,
    YIELD_LOOK = 64,      /* Seats looked at to free one: a page of the list wants 200. */
    READ_MS = 3000,       /* A chat that was only looked at gives up its seat after that, */
    REST_MS = 30000,      /* one in which something was said when it was quiet for so long. */
    INBOX_LATE_MS = 2000, /* Gathering while the worker does not keep up. */
    INBOX_SOON_MS = 1,    /* Gathering while a request waits for the list. */
};

/* ---- rows ---- */

bool inbox_row_ready(struct seat *seat)
{
    if (!seat->room->loaded) return false;
    const struct room_member *me = seat_member(seat);
    return me == NULL || mentions_ready(seat, me->read);
}

static void row_last(const struct room_event *last, bool bare, struct buf *out)
{
    if (!bare && out->len + last->text.len <= INBOX_BODIES_BYTES_MAX) {
        out_key_raw(out, "last", buf_bytes(&last->text));
        return;
    }
    out_key_raw(out, "last", (struct slice){last->text.data, last->brief_bytes});
    out_object_end(out);
}

bool inbox_row_write(struct seat *seat, struct buf *out)
{
    struct room *room = seat->room;
    const struct room_member *me = seat_member(seat);
    if (!inbox_row_ready(seat) || me == NULL) return false;
    if (out->len > INBOX_BYTES_MAX) return false;
    uint64_t read_ordinal = me->read_ordinal;
    if (read_ordinal < me->value.joined_ordinal && !room->about.rules.history_all)
        read_ordinal = me->value.joined_ordinal;
    if (read_ordinal < room->trimmed_ordinal) read_ordinal = room->trimmed_ordinal;

    uint64_t total = room->head.ordinal;
    out_object(out);
    out_key_string(out, "c", room_chat(room));
    out_key_uint(out, "head", room->head.last);
    struct room_event *last = room_event_find(room, room->head.last);
    bool bare = last != NULL && room_hides(room, session_user(seat->session), last->kind, last->re);
    if (last != NULL && last->text.len > 0) row_last(last, bare, out);
    uint64_t unread = total > read_ordinal ? total - read_ordinal : 0;
    if (unread < seat->mentions.count) unread = seat->mentions.count; /* In threads. */
    out_key_uint(out, "unread", unread);
    out_key_uint(out, "ment", seat->mentions.count);
    unsigned mentions = seat->mentions.channel + replies_count(&seat->threads.replies, true);
    out_key_uint(out, "mentions", mentions < TAG_SEQS_MAX ? mentions : TAG_SEQS_MAX);
    out_key_uint(out, "threads", replies_count(&seat->threads.replies, false));
    out_key_uint(out, "recv", me->recv);
    out_key_uint(out, "read", me->read);
    struct mine mine = mine_find(&seat->session->person->mines, room_chat(room));
    seq_t mentioned = seat->mentions.count > 0 ? seat->mentions.last : 0;
    if (mentioned < thread_counts_mentioned(seat)) mentioned = thread_counts_mentioned(seat);
    mine_write(&mine, room, me->read, mentioned, env_wall_ms(seat->session->worker->env), out);
    meeting_write(room, out);
    out_object_end(out);
    return true;
}

/* The client has this chat as it is: nothing changed since its position. */
static bool row_known(const struct seat *seat)
{
    const struct session *session = seat->session;
    const struct room *room = seat->room;
    const struct person_chat *chat = person_chat_find(session->person, room_chat(room));
    part_t part = client_partition_of(session->worker->client, room_chat(room));
    return room->loaded && room->head.index <= position_of(&session->inbox.told, part) &&
           chat != NULL && chat->version <= session->inbox.told.listed;
}

void inbox_gone_write(const struct session *session, struct slice chats, struct buf *out)
{
    struct reader r = reader_of(chats);
    out_key(out, "gone");
    out_array(out);
    while (reader_left(&r) > 0) {
        struct slice chat = read_slice(&r, CHAT_BYTES_MAX);
        if (person_chat_find(session->person, chat) == NULL) out_string(out, chat);
    }
    out_array_end(out);
}

/* ---- pushes ---- */

void inbox_soon(struct session *session)
{
    struct inbox *inbox = &session->inbox;
    bool soon = inbox->waiting != NULL;
    if (env_timer_started(&inbox->timer) && (inbox->soon || !soon)) return;
    unsigned ms = INBOX_SOON_MS;
    if (!soon) ms = load_puts_off(session->worker, LATE_INBOX) ? INBOX_LATE_MS : INBOX_GATHER_MS;
    inbox->soon = soon;
    env_timer_start(session->worker->env, &inbox->timer, ms);
}

/* It keeps its seat for so long at least. */
static void awake(struct seat *seat, uint64_t ms)
{
    uint64_t until_ms = env_now_ms(seat->session->worker->env) + ms;
    if (seat->inbox.awake_ms < until_ms) seat->inbox.awake_ms = until_ms;
}

void inbox_event(struct seat *seat)
{
    awake(seat, REST_MS);
}

static void listed_set(struct seat *seat, bool listed)
{
    struct inbox *inbox = &seat->session->inbox;
    CHECK(seat->inbox.listed != listed);
    seat->inbox.listed = listed;
    if (listed) {
        awake(seat, READ_MS);
        DL_APPEND2(inbox->listed, seat, inbox.prev, inbox.next);
        inbox->listed_count++;
    } else {
        DL_DELETE2(inbox->listed, seat, inbox.prev, inbox.next);
        inbox->listed_count--;
    }
}

/* It was wanted, or something happened in it: others give up their seats before. */
static void listed_use(struct seat *seat)
{
    struct inbox *inbox = &seat->session->inbox;
    awake(seat, READ_MS);
    DL_DELETE2(inbox->listed, seat, inbox.prev, inbox.next);
    DL_APPEND2(inbox->listed, seat, inbox.prev, inbox.next);
}

void inbox_dirty(struct seat *seat)
{
    struct session *session = seat->session;
    if (!seat->inbox.listed) return;
    listed_use(seat);
    inbox_soon(session);
    if (seat->inbox.dirty) return;
    seat->inbox.dirty = true;
    seat->inbox.dirty_next = session->inbox.dirty;
    session->inbox.dirty = seat;
}

static void inbox_clean(struct seat *seat)
{
    if (!seat->inbox.dirty) return;
    struct seat **at = &seat->session->inbox.dirty;
    while (*at != seat)
        at = &(*at)->inbox.dirty_next;
    *at = seat->inbox.dirty_next;
    seat->inbox.dirty = false;
}

static void inbox_push(struct session *session)
{
    struct seat *seat = session->inbox.dirty, *next;
    struct buf out = {0};
    unsigned rows = 0;
    if (seat == NULL && session->inbox.gone.len == 0) return;
    session->inbox.dirty = NULL;
    out_object(&out);
    out_key(&out, "inbox");
    out_object(&out);
    out_key(&out, "iv");
    position_write(&session->inbox.told, &out);
    out_key(&out, "chats");
    out_array(&out);
    for (; seat != NULL; seat = next) {
        next = seat->inbox.dirty_next;
        seat->inbox.dirty = false;
        if (row_known(seat)) continue;
        if (rows < INBOX_PUSH_ROWS_MAX && inbox_row_write(seat, &out))
            rows++;
        else if (rows == INBOX_PUSH_ROWS_MAX || out.len > INBOX_BYTES_MAX)
            inbox_dirty(seat); /* What a row waits for says so itself. */
    }
    out_array_end(&out);
    bool gone = session->inbox.gone.len > 0;
    inbox_gone_write(session, buf_bytes(&session->inbox.gone), &out);
    buf_free(&session->inbox.gone);
    out_object_end(&out);
    out_object_end(&out);
    if (rows > 0 || gone) session_say(session, &out);
    buf_free(&out);
}

void inbox_close(struct session *session)
{
    env_timer_stop(session->worker->env, &session->inbox.timer);
    struct inbox_waiter *next;
    for (struct inbox_waiter *waiter = session->inbox.waiting; waiter != NULL; waiter = next) {
        next = waiter->next;
        waiter->close(waiter);
    }
    session->inbox.waiting = NULL;
    while (session->inbox.dirty != NULL)
        inbox_clean(session->inbox.dirty);
    while (session->inbox.listed != NULL)
        listed_set(session->inbox.listed, false);
    seating_close(session);
    position_free(&session->inbox.told);
    position_free(&session->inbox.paged);
    buf_free(&session->inbox.gone);
}

static void inbox_timer(struct env_timer *timer)
{
    struct session *session = CONTAINER_OF(timer, struct session, inbox.timer);
    if (session->person == NULL) return;
    if (conn_blocked(session->conn)) return; /* inbox_resume comes. */
    struct inbox_waiter *next;
    for (struct inbox_waiter *waiter = session->inbox.waiting; waiter != NULL; waiter = next) {
        next = waiter->next;
        waiter->look(waiter);
    }
    /* A page that waits tells most of it. */
    if (session->inbox.waiting == NULL && !conn_blocked(session->conn)) inbox_push(session);
}

void inbox_wait(struct session *session, struct inbox_waiter *waiter)
{
    waiter->next = session->inbox.waiting;
    session->inbox.waiting = waiter;
    inbox_soon(session);
}

void inbox_wait_end(struct session *session, struct inbox_waiter *waiter)
{
    struct inbox_waiter **at = &session->inbox.waiting;
    while (*at != waiter)
        at = &(*at)->next;
    *at = waiter->next;
    inbox_resume(session);
}

void inbox_resume(struct session *session)
{
    if (session->inbox.dirty != NULL || session->inbox.waiting != NULL ||
        session->inbox.gone.len > 0)
        inbox_soon(session);
}

void inbox_open(struct session *session)
{
    env_timer_init(&session->inbox.timer, inbox_timer);
    seating_open(session);
}

/* ---- how far the client knows it ---- */

void inbox_from(struct session *session, struct slice iv)
{
    if (position_read(iv, &session->inbox.told) != 0) position_free(&session->inbox.told);
}

void inbox_paged(struct session *session, struct position *position, bool last)
{
    struct inbox *inbox = &session->inbox;
    struct position *at = last ? &inbox->told : &inbox->paged;
    position_free(&inbox->paged);
    position_free(at);
    *at = *position;
}

/* ---- the list ---- */

/* The chat gives up its seat: a bell tells of its next event. False: it loads, is yet to be told,
 * or something just happened. */
static bool seat_rest(struct seat *seat)
{
    const struct room *room = seat->room;
    struct person_chat *chat = person_chat_find(seat->session->person, room_chat(room));
    bool waits =
        seat->inbox.dirty || seat->mentions.asking || seat->threads.asking || room->change.torn;
    if (waits || !room->loaded || chat == NULL) return false;
    if (meeting_on(room)) return false; /* Somebody has to see when the last one is gone. */
    if (!bell_rest(chat, &room->head, mentions_are_none(seat))) return false;
    listed_set(seat, false);
    return true;
}

/* That which was not used for longest does so for another one. False: none of those looked at. */
static bool seat_yield(struct session *session)
{
    struct seat *seat = session->inbox.listed;
    for (unsigned i = 0; i < YIELD_LOOK && seat != NULL; i++, seat = seat->inbox.next) {
        if (!seat_rest(seat)) continue;
        seats_look(session);
        return true;
    }
    return false;
}

/* In slow mode the room has to remember who wrote, and when. A page that waits needs its seats. */
void inbox_rest(struct session *session)
{
    uint64_t now_ms = env_now_ms(session->worker->env);
    struct seat *seat = session->inbox.waiting != NULL ? NULL : session->inbox.listed, *next;
    for (; seat != NULL; seat = next) {
        next = seat->inbox.next;
        bool used = seat->inbox.awake_ms > now_ms || seat->following.on || seat->holds > 0;
        if (!used && seat->room->about.rules.pace_s == 0) (void)seat_rest(seat);
    }
}

static void listed_seat(struct session *session, struct slice chat)
{
    struct person_chat *known = person_chat_find(session->person, chat);
    struct seat *seat = seat_take(session, chat);
    if (seat == NULL) {
        (void)bell_rest(known, NULL, false);
        return;
    }
    mentions_none(seat, bell_unmentioned(known));
    listed_set(seat, true);
    inbox_dirty(seat);
}

void inbox_take(struct session *session, struct slice chat)
{
    struct seat *seat = seat_find(session, chat);
    if (seat != NULL && seat->inbox.listed) {
        listed_use(seat);
        return;
    }
    /* While all others load or are being told, there are some more for a while. */
    while (session->inbox.listed_count >= SESSION_CHATS_MAX && seat_yield(session))
        ;
    listed_seat(session, chat);
}

bool inbox_wake(struct session *session)
{
    unsigned before = session->inbox.listed_count;
    struct person_chat *chat = NULL;
    if (session->person == NULL) return false;
    while (session->inbox.listed_count < SESSION_CHATS_MAX &&
           HASH_COUNT(session->seats.by_chat) < SEATS_MAX &&
           (chat = person_chat_next(session->person, chat)) != NULL)
        inbox_take(session, person_chat_name(chat));
    return session->inbox.listed_count > before;
}

void inbox_want(struct session *session, struct slice chat)
{
    if (person_chat_find(session->person, chat) != NULL) inbox_take(session, chat);
}

void inbox_set(struct session *session, struct slice chat)
{
    inbox_take(session, chat);
    struct seat *seat = seat_find(session, chat);
    if (seat != NULL) inbox_dirty(seat);
}

void inbox_listed(struct session *session, struct slice chat, bool listed)
{
    struct seat *seat = seat_find(session, chat);
    if (listed && (seat == NULL || !seat->inbox.listed)) {
        struct person_chat *known = person_chat_find(session->person, chat);
        if (session->inbox.listed_count < SESSION_CHATS_MAX && !seating_told(session, known))
            listed_seat(session, chat);
        else if (bell_rest(known, NULL, false) && bell_missed(known, session))
            inbox_take(session, chat);
    }
    if (listed) return;
    if (seat != NULL && seat->inbox.listed) {
        inbox_clean(seat);
        listed_set(seat, false);
        seats_look(session);
    }
    if (session->inbox.gone.len > INBOX_GONE_BYTES_MAX) {
        conn_close(session->conn, CLOSE_FULL, "changes of the list were not read");
        return;
    }
    buf_slice(&session->inbox.gone, chat);
    inbox_soon(session);
}
