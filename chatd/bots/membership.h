/* chatd/bots/membership.h -- an operator or an administrator puts a bot into a group, or takes it
 * out.
 *
 * One transaction on the group, and then the bot's list of chats (chatd/db/lists.h). Members of
 * a group do the same by chat.add and chat.kick.
 * Thread: the loop's of the client. */
#ifndef CHATD_BOTS_MEMBERSHIP_H_
#define CHATD_BOTS_MEMBERSHIP_H_

#include "chatd/db/chat_codec.h"
#include "raft/client/client.h"

struct place {
    /* Once. 0 also when it was so before, and for a group that it owns, where it stays.
     * ERR_NO_STREAM: there is no such group. ERR_PERM: it is banned there. */
    void (*done)(struct place *place, int err);
    seq_t seq;             /* Of the event; 0: it was so before. */
    struct client *client; /* Private, as the rest. */
    struct client_txn txn;
    char chat[CHAT_BYTES_MAX], user[ID_BYTES_MAX];
    uint8_t chat_len, user_len;
    bool in;
};
/* done is set. chat, user: copied. by: the operator, as the event tells it. */
void place_bot(struct place *place, struct client *client, struct slice chat, struct slice user,
               bool in, struct slice by);

/* Take it out of all groups in its list. done runs once, in a later turn. user, by: copied. */
void place_nowhere(struct client *client, struct slice user, struct slice by,
                   void (*done)(void *arg, int err), void *arg);

#endif /* CHATD_BOTS_MEMBERSHIP_H_ */
