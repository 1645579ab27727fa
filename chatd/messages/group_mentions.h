/* chatd/messages/group_mentions.h -- resolves user groups to their members, and stores the
 * resolved list of mentions with a message or an edit (chatd/chat/mention_list.h).
 *
 * The record is tagged with each member as for an ordinary mention, so unread counts, notifications
 * and the activity list need no knowledge of groups. If the message mentions at most
 * NAMED_MENTIONS_MAX users, the event lists the members, and they count as mentioned by name.
 * Otherwise they are all bulk mentions (chatd/chat/bulk_mentions.h).
 * Thread: the worker's. Tests: usergroups_test. */
#ifndef CHATD_MESSAGES_GROUP_MENTIONS_H_
#define CHATD_MESSAGES_GROUP_MENTIONS_H_

#include "chatd/db/user_groups.h"
#include "chatd/messages/send.h"

enum { REACH_BATCH_USERS = 50 };

/* The recipients of a message's group mentions. The caller sets the fields from `call` to
 * `mentions`, and zeroes the rest. */
struct group_reach {
    struct call *call; /* The request. It must be subscribed to the chat (call_seat). */
    struct slice chat, sender;
    seq_t thread;
    /* The mentioned group members are added to this list, as far as they fit. */
    struct mentions mentions;

    struct slice handles[MENTIONED_GROUPS_MAX]; /* The mentioned groups that exist. */
    unsigned handles_count;
    /* The groups' members, without the sender or duplicates. */
    struct slice *users;
    enum reach_result {
        REACH_MENTIONED,
        REACH_OUTSIDE, /* The user is not in the chat. */
        REACH_SKIPPED, /* The user cannot open the thread. */
        /* The user is deactivated. group_reach_find checks only users that it would mention. */
        REACH_INACTIVE,
    } *
        results;
    unsigned users_count;
    uint64_t omitted_count; /* The sum of the groups' `omitted_count` (see struct user_group). */
    bool bulk;              /* Some of the mentioned members did not fit into `mentions`. */
    bool outage; /* Private. A check for deactivated users failed, so further checks are skipped. */
};

/* Resolve the groups in `ment` to their members. `ment` is a JSON list that mentions_read has
 * accepted. The results are in the task's memory. */
MUST_CHECK int group_reach_find(struct task *task, struct group_reach *reach, struct slice ment);
/* Mark deactivated users as REACH_INACTIVE. Only users whose current result is `result` are
 * checked. One call starts at index `from`, and checks up to REACH_BATCH_USERS users. Returns
 * the index for the next call. */
unsigned group_reach_drop_inactive(struct task *task, struct group_reach *reach,
                                   enum reach_result result, unsigned from);
/* Append an array named `key` to a JSON object. The first function lists the groups' handles. The
 * second lists the users whose result equals `result`. */
void group_reach_write_handles(const struct group_reach *reach, const char *key, struct buf *out);
void group_reach_write_users(const struct group_reach *reach, enum reach_result result,
                             const char *key, struct buf *out);

/* Add the mentioned groups' members to the send's mentions and payload. Returns 0, or sets
 * *fault. */
MUST_CHECK int mention_groups(struct task *task, struct send *send, struct fault *fault);
/* Copy the mentions of the version that an edit replaces into send->list. */
void mentions_keep_replaced(struct send *send, const struct record_view *version);
/* Add the resolved list to the payload, if the send needs one. This is its last change. */
void mentions_store(struct send *send);
/* After an edit is stored, stop keeping its message unread for the users whom it no longer names.
 * Failures are ignored. */
void mentions_release_kept(struct task *task, struct send *send);
/* Like event_body, but omit the fields that this file adds, which may differ in a retry. */
struct slice body_as_sent(const struct record_view *record);

#endif /* CHATD_MESSAGES_GROUP_MENTIONS_H_ */
