/* chatd/live/thread_counts.h -- counts the unread thread replies for a chat's inbox entry.
 *
 * The replies are loaded once. After that, the chat's events and the user's read positions keep the
 * count current.
 *
 * Thread: the worker's. */
#ifndef CHATD_LIVE_THREAD_COUNTS_H_
#define CHATD_LIVE_THREAD_COUNTS_H_

#include "chatd/chat/replies.h"
#include "chatd/chat/room.h"

struct seat;

/* The unread replies of one session in one chat. Only thread_counts.c writes this struct. */
struct thread_counts {
    bool known, asking;
    bool stale;      /* Events were missed during the load, so the load must be repeated. */
    seq_t clean;     /* All replies up to this seq have been read. */
    bool searching;  /* A page of the search for older mentions is being read. */
    seq_t failed_at; /* The chat's last event when that search failed, or 0. */
    unsigned searched_pages;
    bool sent_early; /* An inbox entry did not wait for the search, so it may change later. */
    struct replies replies;
};

/* Return whether the set of unread replies is current. If not, start loading it, and call
 * inbox_dirty when done. The chat must be loaded, and the user must be a member. Set `old_replies`
 * if some unread replies may date from before the cluster had per-thread read positions. */
bool thread_counts_ready(struct seat *seat, bool old_replies);
/* Handle a new event in the chat, or a reload of its cached state (see struct room_calls). */
void thread_counts_event(struct seat *seat, const struct room_event *event);
void thread_counts_reload(struct seat *seat);
/* Record in a new subscription that the user has no unread replies up to `seq`. */
void thread_counts_none(struct seat *seat, seq_t seq);
/* Return the seq of the latest unread mention in a thread, or 0 if there is none. */
seq_t thread_counts_mentioned(const struct seat *seat);

#endif /* CHATD_LIVE_THREAD_COUNTS_H_ */
