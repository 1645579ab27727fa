/* admin/cluster/senders.h -- who sent most in the last moments, or in a given period.
 *
 * Nobody counts that while people write: the chats that changed are read afterwards, as far as an
 * operator's certificate allows. So sending costs nothing more, and no name is on an ops port.
 * Thread: runs a loop of its own. Bounds: senders_find reads SENDERS_CHATS_MAX chats; of a busy one
 * the first events stand for all. Tests: command_test. */
#ifndef ADMIN_CLUSTER_SENDERS_H_
#define ADMIN_CLUSTER_SENDERS_H_

#include "admin/cli/survey.h"
#include "admin/users/people.h"

enum { SENDERS_MAX = 5, SENDERS_CHATS_MAX = 2048 };

struct senders {
    int err;   /* Why some or all are missing; 0: all partitions answered. */
    bool more; /* More chats changed than were read. */
    unsigned count;
    struct person_view people[SENDERS_MAX]; /* Most first. With err by their ids alone. */
    struct sent {
        uint64_t count;                /* Messages, edits and reactions. */
        char chat[CHAT_BYTES_MAX + 1]; /* Where most of them went. */
    } sent[SENDERS_MAX];
};

/* Within the last ms, since the nodes said `before`. The caller ends out->people by people_free. */
void senders_find(const struct survey *before, uint64_t ms, struct senders *out);
/* The same from since_ms to until_ms (0: now), exactly. 0, or an exit code after its message. */
MUST_CHECK int senders_since(struct cli *cli, int64_t since_ms, int64_t until_ms,
                             struct senders *out);

#endif /* ADMIN_CLUSTER_SENDERS_H_ */
