/* chatd/live/thread_counts.c -- see thread_counts.h. Calls inbox.c, call.c, seat.c and replies.c.
 *
 * The state loaded from the log store can lag. A reply is written first, and the user's thread list
 * and read position are updated shortly afterward. The chat's cached recent events are therefore
 * applied on top of the loaded state. */
#include "chatd/live/thread_counts.h"

#include <stdlib.h>

#include "chatd/chat/mention_search.h"
#include "chatd/worker.h"

enum { SEARCH_PAGES_MAX = 50 }; /* The inbox entry waits for this many. */

struct loading {
    struct call call;
    struct replies_query query; /* Only this or `search` is used. */
    struct mention_search search;
    char chat[CHAT_BYTES_MAX], user[ID_BYTES_MAX];
};

/* The user's own reply need not move their read position, so the replies before it stay in the set
 * until replies_prune finds that it has. */
static void own_reply_apply(struct seat *seat, const struct room_event *event)
{
    struct replies *replies = &seat->threads.replies;
    seq_t since = seat->room->replies_since;
    if (since == 0 || event->seq <= since)
        replies_read(replies, event->re, event->seq);
    else if (replies_have_thread(replies, event->re))
        replies_add(replies,
                    (struct unread_reply){.seq = event->seq, .thread = event->re, .seen = true});
}

/* Update the unread replies from an event. Returns false if the event refers to a reply that is no
 * longer cached. */
static bool event_apply(struct seat *seat, const struct room_event *event)
{
    if (!event->threaded && event->kind != EVENT_TOLD) return true;
    struct slice user = session_user(seat->session);
    char tag[CHAT_KEY_BYTES];
    if (event->threaded && slice_equal(event->user, user)) own_reply_apply(seat, event);
    struct slice mention = reply_mention_tag(tag, user);
    if (!tags_contain(event->tags, user) && !tags_contain(event->tags, mention)) return true;
    const struct room_event *reply =
        event->threaded ? event : events_find(&seat->room->events, event->re);
    if (reply == NULL) return false;
    replies_add(
        &seat->threads.replies,
        (struct unread_reply){
            .seq = reply->seq, .thread = reply->re, .mention = tags_contain(reply->tags, mention)});
    return true;
}

/* Apply the chat's events after `seq`. Returns false if some of them are not cached. */
static bool events_apply(struct seat *seat, seq_t seq)
{
    const struct events *events = &seat->room->events;
    bool all = seq >= seat->room->head.last || (events->first != 0 && events->first <= seq + 1);
    for (seq = seq < events->first ? events->first : seq + 1; events_find(events, seq) != NULL;
         seq++)
        all &= event_apply(seat, events_find(events, seq));
    return all;
}

static void loaded(struct replies_query *query, int err)
{
    struct loading *loading = CONTAINER_OF(query, struct loading, query);
    struct session *session = loading->call.session;
    struct seat *seat = session == NULL ? NULL : seat_find(session, query->chat);
    if (seat != NULL) seat->threads.asking = false;
    if (seat != NULL && (err == 0 || err == ERR_REJECTED || err == ERR_NO_STREAM)) {
        for (unsigned i = 0; i < query->replies.count; i++)
            replies_add(&seat->threads.replies, query->replies.all[i]);
        replies_truncated(&seat->threads.replies, query->replies.mentions_from);
        (void)events_apply(seat, query->floor);
        seat->threads.known = !seat->threads.stale;
        inbox_dirty(seat);
    }
    call_end(&loading->call);
    replies_query_free(query);
    free(loading);
}

static struct loading *loading_begin(struct seat *seat)
{
    struct loading *loading = mem_zero(sizeof(*loading));
    struct slice chat = room_chat(seat->room), user = session_user(seat->session);
    call_begin(&loading->call, seat->session, (struct op_id){0});
    CHECK(call_seat_summary(&loading->call, chat) == seat);
    memcpy(loading->chat, chat.data, chat.len);
    memcpy(loading->user, user.data, user.len);
    return loading;
}

static void load(struct seat *seat, seq_t floor)
{
    struct loading *loading = loading_begin(seat);
    struct slice chat = room_chat(seat->room), user = session_user(seat->session);
    loading->query = (struct replies_query){.client = seat->session->worker->client,
                                            .chat = {loading->chat, chat.len},
                                            .user = {loading->user, user.len},
                                            .positions_known = true,
                                            .floor = floor,
                                            .done = loaded};
    seat->threads.asking = true;
    seat->threads.stale = false;
    replies_query_start(&loading->query);
}

static void searched(struct mention_search *search, int err)
{
    struct loading *loading = CONTAINER_OF(search, struct loading, search);
    struct session *session = loading->call.session;
    struct seat *seat = session == NULL ? NULL : seat_find(session, search->chat);
    const struct room_member *me = seat != NULL && seat_is_known(seat) ? seat_member(seat) : NULL;
    struct thread_reads reads = {0};
    if (me != NULL) reads = room_thread_reads(seat->room, me);
    mention_search_finish(search, me != NULL && err == 0 ? &seat->threads.replies : NULL, &reads);
    if (seat != NULL) {
        seat->threads.searching = false;
        seat->threads.failed_at = err != 0 ? seat->room->head.last : 0;
        inbox_dirty(seat);
    }
    call_end(&loading->call);
    free(loading);
}

/* Look for older mentions if there is space for them. After a failure, the search resumes with the
 * chat's next event. */
static void search_mentions(struct seat *seat, const struct thread_reads *reads)
{
    struct thread_counts *counts = &seat->threads;
    if (counts->searching) return;
    if (counts->failed_at == seat->room->head.last ||
        mention_search_next(&counts->replies, reads) == 0) {
        counts->searched_pages = 0;
        return;
    }
    counts->sent_early |= ++counts->searched_pages > SEARCH_PAGES_MAX;
    struct loading *loading = loading_begin(seat);
    loading->search =
        (struct mention_search){.client = seat->session->worker->client,
                                .chat = {loading->chat, seat->room->chat_len},
                                .user = {loading->user, session_user(seat->session).len},
                                .done = searched};
    counts->searching = true;
    mention_search_start(&loading->search, &counts->replies, reads);
}

bool thread_counts_ready(struct seat *seat, bool old_replies)
{
    struct thread_counts *counts = &seat->threads;
    const struct room *room = seat->room;
    const struct thread_reads reads = room_thread_reads(room, seat_member(seat));
    if (!counts->known && !counts->asking) {
        seq_t floor = thread_reads_floor(&reads);
        seq_t before_new = reads.since == 0 ? room->head.last : reads.since;
        if (floor < counts->clean) floor = counts->clean;
        if (floor < before_new && !old_replies) floor = before_new;
        counts->known = events_apply(seat, floor);
        if (!counts->known) load(seat, floor);
    }
    if (!counts->known) return false;
    replies_prune(&counts->replies, &reads, room->head.first);
    search_mentions(seat, &reads);
    return !counts->searching || counts->searched_pages > SEARCH_PAGES_MAX;
}

void thread_counts_event(struct seat *seat, const struct room_event *event)
{
    bool counting = seat->threads.known || seat->threads.asking;
    if (counting && !event_apply(seat, event)) thread_counts_reload(seat);
}

void thread_counts_reload(struct seat *seat)
{
    seat->threads.known = false;
    seat->threads.stale = true;
}

void thread_counts_none(struct seat *seat, seq_t seq)
{
    seat->threads.clean = seq;
}

seq_t thread_counts_mentioned(const struct seat *seat)
{
    const struct replies *replies = &seat->threads.replies;
    seq_t latest = 0;
    for (unsigned i = 0; i < replies->count; i++)
        if (replies->all[i].mention && replies->all[i].seq > latest) latest = replies->all[i].seq;
    return latest;
}
