/* chatd/db/lists.h -- whom a chat is listed for: attribute c/<chat> of each member's u/<user>.
 *
 * A chat and its members' lists are different streams, so this follows the chat's own transaction.
 * What is written says as of which event of the chat it is true (struct listing), and never takes
 * the place of a later one: it may be done twice, late, in any order, by whomever. Who changed the
 * chat does it at once; chatd/outbox/job.c does it for who died in between.
 * Thread: the worker's. Errors: the first one met; other partitions are tried all the same. */
#ifndef CHATD_DB_LISTS_H_
#define CHATD_DB_LISTS_H_

#include "chatd/db/chat_codec.h"

struct client;

struct list_entry {
    struct slice user;
    struct listing listing;
    bool keeps_prefs; /* The chat is only hidden, so the former member may return. */
};

/* For each of entries (copied, as chat is). done runs once, on a later turn. */
void lists_write(struct client *client, struct slice chat, const struct list_entry entries[],
                 size_t count, void (*done)(void *arg, int err), void *arg);

#endif /* CHATD_DB_LISTS_H_ */
