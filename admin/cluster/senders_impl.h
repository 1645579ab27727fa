/* admin/cluster/senders_impl.h -- the tally that senders.c and senders_since.c share. */
#ifndef ADMIN_CLUSTER_SENDERS_IMPL_H_
#define ADMIN_CLUSTER_SENDERS_IMPL_H_

#include "admin/cluster/senders.h"

struct sender; /* An entry of a tally. A tally is a pointer to one; NULL is an empty tally. */

/* Adds weight to the author of a message, an edit or a reaction; ignores other records. */
void tally_add(struct sender **tally, const struct record_view *record, double weight);
/* Adds the tally of one chat to that of all chats, and empties it. */
void tally_merge(struct sender **all, struct sender **of_chat, struct slice chat);
/* Fills out with the top senders and, unless out->err is set, their names. */
void tally_report(struct sender **all, struct cli_link *link, struct senders *out);
void tally_free(struct sender **tally);

#endif /* ADMIN_CLUSTER_SENDERS_IMPL_H_ */
