/* tests/chatd/live/counts_model.h -- a slow but simple model that computes a chat's inbox row from
 * its events.
 *
 * The rules are those of PROTOCOL.md. The first letter of a name, a to h, identifies the user.
 * Owns: the events of each chat, until model_free. */
#ifndef TESTS_CHATD_LIVE_COUNTS_MODEL_H_
#define TESTS_CHATD_LIVE_COUNTS_MODEL_H_

#include <jansson.h>

#include "chatd/proto/ids.h"

enum { MODEL_USERS = 8, MODEL_MENTIONS_MAX = 99 };

/* The parts of an event that affect counts. Sets of users are bitmasks. */
struct model_event {
    int user;
    bool counted;      /* Counts as unread: a message outside any thread, or the start of a call. */
    bool message;      /* A `msg` event, which other events can refer to. */
    json_int_t thread; /* The thread's root, or 0. */
    uint32_t notified; /* Mentioned users, and the thread's followers at the time. */
    uint32_t named;    /* The users whom `ment` names, until the first reply makes them follow. */
    uint32_t following; /* The followers of this message's thread. */
    uint32_t asked;     /* The followers, plus users who have opted out. */
};

/* A user's state and preferences in a chat. */
struct model_user {
    bool member, mute, pin, hide, unseen;
    json_int_t recv, read;
    json_int_t joined; /* The seq of the join; earlier messages are unreadable. */
    /* Setting `hide` saves the chat's last seq in `hidden_at`. Setting `unseen` saves the user's
     * read receipt in `unseen_at`. */
    json_int_t hidden_at, unseen_at;
};

struct model_chat {
    char id[CHAT_BYTES_MAX + 1];
    struct model_event *events; /* Indexed by seq - 1. */
    json_int_t head, capacity;
    json_int_t first; /* The oldest retained seq; 0 means 1. */
    struct model_user users[MODEL_USERS];
};

/* One row of a user's chat list. */
struct model_row {
    bool listed;
    json_int_t head, unread, ment, recv, read;
    bool mute, pin, hide, unseen;
};

/* Apply the chat's next event, as `hist` returns it. */
void model_event(struct model_chat *chat, json_t *event);
void model_mark(struct model_chat *chat, int user, json_int_t recv, json_int_t read);
/* Make the user follow or unfollow the thread that starts at seq `root`. */
void model_follow(struct model_chat *chat, int user, json_int_t root, bool follow);
struct model_row model_row(const struct model_chat *chat, int user);
void model_free(struct model_chat *chat);

static inline int model_user(const char *name)
{
    return name[0] - 'a';
}

#endif /* TESTS_CHATD_LIVE_COUNTS_MODEL_H_ */
