/* chatd/messages/followers.h -- who follows a thread: what is said there counts in their inbox.
 *
 * These are who wrote the message that it hangs on, who said something there, and who was mentioned
 * there, until they say otherwise. They stand beside the chat, in a stream of its own, th/<chat>:
 * attributes <message>/<user>, 1 or 0. So whoever reads the chat does not read them.
 * Thread: the worker's. */
#ifndef CHATD_MESSAGES_FOLLOWERS_H_
#define CHATD_MESSAGES_FOLLOWERS_H_

#include "chatd/db/chat_codec.h"
#include "chatd/messages/metadata.h"
#include "raft/client/client.h"

enum {
    FOLLOWERS_MAX = 50, /* Of a thread, who are told: with mentions they are tags of a record. */
    TAKING_PART_MAX = RECORD_TAGS_MAX + 2,
    THREADS_STREAM_BYTES = 3 + CHAT_BYTES_MAX,
    THREADS_KEY_BYTES = 21 + ID_BYTES_MAX,
};

/* Both borrow out. user: empty, what all keys of the thread begin with. */
struct slice threads_stream(char out[THREADS_STREAM_BYTES], struct slice chat);
struct slice threads_key(char out[THREADS_KEY_BYTES], seq_t thread, struct slice user);
/* Of an item of that stream: the user, borrowed, and whether they follow. False: it is none. */
bool threads_item(const struct item_view *item, struct slice *user, bool *follows);

/* Embedded in a request that says something in a thread. All zeroes at first. */
struct followers {
    void (*told)(struct followers *followers, int err); /* Runs once. */
    struct client *client;
    struct mentions *mentions;   /* Of what is said. */
    struct client_query request; /* Private, as the rest. */
    struct client_txn joining;
    struct slice taking_part[TAKING_PART_MAX];
    bool stated[TAKING_PART_MAX]; /* They have an attribute, though it may not have been read. */
    unsigned count;
    unsigned tries_count;
    bool joined;       /* They were written. */
    bool stored;       /* The message is, and it is asked again; */
    struct buf before; /* its mentions borrow from these rows. */
    char stream[THREADS_STREAM_BYTES], key[THREADS_KEY_BYTES];
    uint8_t stream_len;
    seq_t thread;
};
/* Somebody takes part, the user first; borrowed until followers_free. Twice is once. */
void followers_add(struct followers *followers, struct slice user);
/* They follow it from now on, unless they said otherwise: that is written first, so whoever got an
 * answer hears what is said after it. Then the others who follow are among the mentions, borrowed
 * likewise, and told runs. chat: copied. */
void followers_tell(struct followers *followers, struct slice chat, seq_t thread);
/* The message is stored. Whoever began to follow the thread since the others were read comes behind
 * them among the mentions, and told runs again. */
void followers_again(struct followers *followers);
/* All who follow it, as of then, perhaps with the user; borrowed. Returns how many. */
unsigned followers_all(const struct followers *followers, struct slice out[FOLLOWERS_MAX + 1]);
void followers_free(struct followers *followers);

#endif /* CHATD_MESSAGES_FOLLOWERS_H_ */
