/* admin/cluster/change.h -- which nodes are being added or removed, and how far that is, by what
 * the partitions' leaders say.
 *
 * Borrows: the survey. Thread: any. */
#ifndef ADMIN_CLUSTER_CHANGE_H_
#define ADMIN_CLUSTER_CHANGE_H_

#include "admin/cli/survey.h"

enum { CHANGE_WORDS_BYTES = 200 };

struct change {
    enum { CHANGE_NONE, CHANGE_JOINING, CHANGE_LEAVING } kind;
    unsigned node;
    unsigned voting_count,
        partitions_count; /* It votes in so many of its partitions that have a leader. */
};

/* Of the node that said it, or did not answer. One that replaces a lost node is not joining. */
struct change change_of(const struct said *said);
/* The same as a line for people. False: nothing is under way. */
bool change_words(const struct said *said, char out[CHANGE_WORDS_BYTES]);
/* The same for programs, or null; the caller owns it. */
json_t *change_json(const struct said *said);
/* A line about replicas that the map has as leaving. False: there are none. */
bool change_moves(const struct survey *survey, char out[CHANGE_WORDS_BYTES]);

#endif /* ADMIN_CLUSTER_CHANGE_H_ */
