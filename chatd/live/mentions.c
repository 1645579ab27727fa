/* chatd/live/mentions.c -- see mentions.h. Calls inbox.c, call.c, seat.c, thread_counts.c and the
 * log client.
 *
 * Along with a count, the log store returns the last event that the count covers. If a later
 * mention has arrived in the meantime, the count is out of date, and the query is repeated. */
#include "chatd/live/mentions.h"

#include <stdlib.h>

#include "chatd/worker.h"
#include "log/base/level.h"

enum { SEQ_BYTES = 16 }; /* The size of one result row. */

struct counting {
    struct call call;
    struct client_query request;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    uint32_t count;     /* Mentions of this user by name. */
    seq_t counted;      /* The chat's last event when `count` was read. */
    seq_t last;         /* The latest mention that was counted. */
    bool everybody;     /* The current query is for MENTION_ALL. */
    struct picks picks; /* Reads the user's mentions, to separate replies from channel messages. */
    uint32_t replies_count;
};

static void mentions_last(struct counting *ask, struct seat *seat)
{
    struct slice rows = buf_bytes(&ask->request.query.rows);
    for (struct item_view item; next_item(&rows, &item);) {
        if (item.seq > ask->last) ask->last = item.seq;
        if (!ask->everybody) buf_u64(&ask->picks.seqs, item.seq);
        if (ask->everybody && seat != NULL) pending_add(&seat->pending, item.seq);
    }
}

static struct seat *counting_seat(const struct counting *ask)
{
    struct session *session = ask->call.session;
    return session == NULL ? NULL : seat_find(session, (struct slice){ask->chat, ask->chat_len});
}

static uint8_t capped(uint32_t count)
{
    return (uint8_t)(count < TAG_SEQS_MAX ? count : TAG_SEQS_MAX);
}

static void counting_end(struct picks *picks, int err)
{
    struct counting *ask = CONTAINER_OF(picks, struct counting, picks);
    struct client_query *request = &ask->request;
    struct seat *seat = counting_seat(ask);
    call_end(&ask->call);
    if (seat != NULL) {
        seat->mentions.asking = false;
        if (err == 0 || err == ERR_NO_STREAM) {
            uint32_t count = err == 0 ? ask->count + request->query.rows_count : 0;
            seat->mentions.count = capped(count);
            seat->mentions.channel = err == 0 ? capped(count - ask->replies_count) : 0;
            seat->mentions.replies = ask->replies_count > 0;
            seat->mentions.read = request->query.from;
            seat->mentions.counted = request->query.head.last;
            seat->mentions.first = request->query.head.first;
            if (ask->last > seat->mentions.last) seat->mentions.last = ask->last;
            /* Do not trust the count while the chat's state is loading, because new events are not
             * reported during that time. */
            seat->mentions.known = seat_is_known(seat) &&
                                   seat->mentions.last <= seat->mentions.counted &&
                                   (!ask->everybody || ask->counted == request->query.head.last);
            inbox_dirty(seat);
        }
    }
    buf_free(&request->query.rows);
    buf_free(&picks->seqs);
    free(ask);
}

/* Classify a mention as a thread reply or a channel message. A record in cold history does not show
 * whether it is a reply, so it counts as a channel message. */
static void record_picked(struct picks *picks, const struct record_view *record)
{
    struct counting *ask = CONTAINER_OF(picks, struct counting, picks);
    struct seat *seat = counting_seat(ask);
    if ((record->flags & RECORD_LISTED) != 0 || record->kind == EVENT_TOLD)
        ask->replies_count++;
    else if (seat != NULL)
        pending_add(&seat->pending, record->seq);
}

static void mentions_done(struct client_query *request, int err)
{
    struct counting *ask = CONTAINER_OF(request, struct counting, request);
    struct client *client = ask->call.worker->client;
    struct seat *seat = counting_seat(ask);
    if (err == 0) mentions_last(ask, seat);
    /* Also count mentions of everyone (MENTION_ALL) if the chat has any, or if the cached chat
     * state is behind and might be missing the first one. */
    bool alls = seat != NULL && err == 0 &&
                (seat->room->alls || request->query.head.last > seat->room->head.last);
    if (alls && !ask->everybody) {
        ask->everybody = true;
        ask->count = request->query.rows_count;
        ask->counted = request->query.head.last;
        buf_free(&request->query.rows);
        request->query.prefix = slice_str(MENTION_ALL);
        client_query(client, request);
    } else if (seat != NULL && err == 0 && ask->picks.seqs.len > 0 &&
               client_level(client) >= LEVEL_LISTS) {
        ask->picks.each = record_picked;
        ask->picks.done = counting_end;
        picks_read(&ask->picks, client, request->query.stream);
    } else {
        counting_end(&ask->picks, err);
    }
}

static void mentions_ask(struct seat *seat, seq_t read)
{
    if (seat->mentions.asking) return;
    struct counting *ask = mem_zero(sizeof(*ask));
    call_begin(&ask->call, seat->session, (struct op_id){0});
    memcpy(ask->chat, seat->room->chat, seat->room->chat_len);
    ask->chat_len = seat->room->chat_len;
    ask->request = (struct client_query){
        .query = {.kind = STORE_TAG,
                  .stream = {ask->chat, ask->chat_len},
                  .prefix = session_user(seat->session),
                  .from = read,
                  .limit_count = TAG_SEQS_MAX,
                  .limit_bytes = TAG_SEQS_MAX * SEQ_BYTES},
        .done = mentions_done,
    };
    seat->mentions.asking = true;
    client_query(seat->session->worker->client, &ask->request);
}

static void event_count(struct seat *seat, const struct room_event *event)
{
    struct reader r = reader_of(event->tags);
    uint64_t count = read_bounded(&r, RECORD_TAGS_MAX);
    while (count-- > 0 && !r.failed) {
        struct slice tag = read_slice(&r, TAG_BYTES_MAX);
        if (!slice_equal(tag, session_user(seat->session)) &&
            !slice_equal(tag, slice_str(MENTION_ALL)))
            continue;
        if (seat->mentions.count < TAG_SEQS_MAX) seat->mentions.count++;
        if (event->threaded || event->kind == EVENT_TOLD) {
            seat->mentions.replies = true;
        } else {
            seat->mentions.channel = capped(seat->mentions.channel + 1U);
            pending_add(&seat->pending, event->seq);
        }
        seat->mentions.last = event->seq;
    }
}

void mentions_event(struct seat *seat, const struct room_event *event)
{
    thread_counts_event(seat, event);
    if (event->kind == EVENT_DEL) pending_deleted(&seat->pending, event->re);
    if (event->tags.len == 0 || event->seq <= seat->mentions.counted || seat->mentions.behind)
        return;
    event_count(seat, event);
}

void mentions_reload(struct seat *seat)
{
    seat->mentions.known = seat->mentions.behind = false;
    thread_counts_reload(seat);
    pending_reload(&seat->pending);
}

/* ---- resuming the count after a chat was idle ---- */

void mentions_none(struct seat *seat, seq_t counted)
{
    if (counted == 0 || seat->mentions.known || seat->mentions.asking) return;
    seat->mentions = (struct mentioned){.behind = true, .counted = counted};
    thread_counts_none(seat, counted);
}

/* Count mentions in the chat's cached events. If the cache does not reach back to
 * mentions->counted, the count stays unknown, and the caller must query the log store. */
static void catch_up(struct seat *seat, seq_t read)
{
    struct mentioned *mentions = &seat->mentions;
    const struct events *events = &seat->room->events;
    mentions->behind = false;
    mentions->read = read;
    mentions->first = seat->room->head.first;
    seq_t seq = mentions->counted + 1, last = seat->room->head.last;
    if (last < events->last) last = events->last;
    if (seq < mentions->first) seq = mentions->first; /* Earlier events have expired. */
    for (; seq <= last; seq++) {
        const struct room_event *event = events_find(events, seq);
        if (event == NULL) break;
        if (event->tags.len > 0 && seq > read) event_count(seat, event);
    }
    mentions->known = seq > last;
    if (!mentions->known) *mentions = (struct mentioned){0};
}

bool mentions_are_none(struct seat *seat)
{
    return seat->mentions.known && seat->mentions.count == 0 && seat->threads.known &&
           seat->threads.replies.count == 0;
}

/* Ignore blocked authors, and the user's own messages unless the user marked them as unread. */
static bool ignores_author(struct pending_list *list, struct slice author, bool kept)
{
    const struct session *session = CONTAINER_OF(list, struct seat, pending)->session;
    return (!kept && slice_equal(author, session_user(session))) ||
           block_known(session->person, author);
}

static void pending_loaded(struct pending_list *list)
{
    inbox_dirty(CONTAINER_OF(list, struct seat, pending));
}

static const struct pending_calls PENDING_CALLS = {ignores_author, pending_loaded};

bool mentions_ready(struct seat *seat, seq_t read)
{
    if (seat->mentions.behind) catch_up(seat, read);
    bool fewer = read > seat->mentions.read ||
                 seat->room->head.first > seat->mentions.first; /* Some events have expired. */
    if (seat->mentions.count > 0 && fewer) seat->mentions.known = false;
    if (!seat->mentions.known && !seat->mentions.asking) {
        /* Start at the read position, since earlier mentions do not count as unread. */
        seat->mentions = (struct mentioned){.counted = read};
        catch_up(seat, read);
    }
    if (!seat->mentions.known) {
        mentions_ask(seat, read);
        return false;
    }
    seat->mentions.read = read;
    if (!thread_counts_ready(seat, seat->mentions.replies)) return false;
    return client_level(seat->session->worker->client) < LEVEL_KEPT ||
           pending_ready(&seat->pending, seat->room, seat_member(seat), &seat->threads.replies,
                         &PENDING_CALLS);
}
