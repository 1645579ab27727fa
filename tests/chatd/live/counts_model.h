/* tests/chatd/live/counts_model.h -- what a user's list has to say of a chat, counted one by one
 * from a plain list of its events: slow, and easy to believe.
 *
 * The rules are those of PROTOCOL.md. Users are named by a letter, a to h, and what the test likes
 * behind it. Owns: the events of each chat, until model_free. */
#ifndef TESTS_CHATD_LIVE_COUNTS_MODEL_H_
#define TESTS_CHATD_LIVE_COUNTS_MODEL_H_

#include <jansson.h>

#include "chatd/proto/ids.h"

enum { MODEL_USERS = 8, MODEL_MENTIONS_MAX = 99 };

/* An event, as far as it counts. Sets of users are bits. */
struct model_event {
    int user;
    bool counted;       /* A message outside of threads, or a call. */
    bool message;       /* Others may be about it. */
    json_int_t thread;  /* The message in whose thread it was said; 0: in none. */
    uint32_t told;      /* Whom it mentions, or who followed its thread then. */
    uint32_t following; /* Of a message: who follows its thread, */
    uint32_t asked;     /* and who does or ever said that they do not. */
};

/* What a user is and set in a chat. */
struct model_user {
    bool member, mute, pin, hide, unseen;
    json_int_t recv, read;
    json_int_t joined;               /* Earlier messages cannot be read. */
    json_int_t hidden_at, unseen_at; /* The head, and the read mark, when that was set. */
};

struct model_chat {
    char id[CHAT_BYTES_MAX + 1];
    struct model_event *events; /* By seq. */
    json_int_t head, capacity;
    json_int_t first; /* The oldest that retention left; 0 is 1. */
    struct model_user users[MODEL_USERS];
};

/* A chat in somebody's list. */
struct model_row {
    bool listed;
    json_int_t head, unread, ment, recv, read;
    bool mute, pin, hide, unseen;
};

/* Take in the chat's next event, as `hist` tells it. */
void model_event(struct model_chat *chat, json_t *event);
void model_mark(struct model_chat *chat, int user, json_int_t recv, json_int_t read);
/* The user follows the thread of message root, or does not want to. */
void model_follow(struct model_chat *chat, int user, json_int_t root, bool follow);
struct model_row model_row(const struct model_chat *chat, int user);
void model_free(struct model_chat *chat);

static inline int model_user(const char *name)
{
    return name[0] - 'a';
}

#endif /* TESTS_CHATD_LIVE_COUNTS_MODEL_H_ */
