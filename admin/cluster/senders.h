/* admin/cluster/senders.h -- find the top senders, either right now or in a given period.
 *
 * The servers keep no per-sender counters. Instead, these functions read the changed chats on
 * demand, using the operator's certificate. This adds no cost to sending a message, and keeps user
 * names off the ops port.
 *
 * Thread: each function runs its own event loop.
 * Bounds: senders_find reads at most SENDERS_CHATS_MAX chats. In a busy chat, it reads only the
 * first events and extrapolates from them.
 * Tests: command_test. */
#ifndef ADMIN_CLUSTER_SENDERS_H_
#define ADMIN_CLUSTER_SENDERS_H_

#include "admin/cli/survey.h"
#include "admin/users/people.h"

enum { SENDERS_MAX = 5, SENDERS_CHATS_MAX = 2048 };

struct senders {
    int err;   /* Why the list is incomplete, or 0 if all partitions responded. */
    bool more; /* More chats changed than were read. */
    unsigned count;
    /* Most active first. If `err` is set, only the ids are filled in. */
    struct person_view people[SENDERS_MAX];
    struct sent {
        uint64_t count;                /* Messages, edits and reactions. */
        char chat[CHAT_BYTES_MAX + 1]; /* The chat in which the user was most active. */
    } sent[SENDERS_MAX];
};

/* Estimate the top senders of the last `ms` milliseconds. `before` is a status poll from the start
 * of that period. The caller frees out->people with people_free. */
void senders_find(const struct survey *before, uint64_t ms, struct senders *out);
/* Find the top senders by counting every event from `since_ms` to `until_ms` (0 means now). Returns
 * 0, or prints an error and returns an exit code. */
MUST_CHECK int senders_since(struct cli *cli, int64_t since_ms, int64_t until_ms,
                             struct senders *out);

#endif /* ADMIN_CLUSTER_SENDERS_H_ */
