/* admin/check/checker.h -- applies the rules of rules.h to every stream.
 *
 * Thread: the command's; check_copies blocks. Tests: consistency_test. */
#ifndef ADMIN_CHECK_CHECKER_H_
#define ADMIN_CHECK_CHECKER_H_

#include "admin/cli/output.h"
#include "chatd/task/task.h"

enum { CHECK_LISTED_MAX = 1000 }; /* Further problems are only counted. */

struct check_options {
    bool repair;
    uint64_t wait_s; /* How long a difference must last. 0 is enough if nobody is writing. */
};

/* The caller sets the first three fields, and zeroes the rest. */
struct check {
    struct task *task;
    const struct check_options *options;
    struct output_table *table; /* Optional. It gets a row for each problem. */

    int err; /* The first error, which has ended the check. */
    uint64_t streams_count, comparisons_count, problems_count, repaired_count;

    unsigned part, running_count, suspects_count; /* The fields from here on are private. */
    bool waiting;                                 /* `task` waits for a probe to end. */
    bool deciding;                                /* The suspects have had their time. */
    struct comparison *suspects;
};

/* Run the check. An error ends it early, and is stored in check->err. */
void check_copies(struct check *check);

#endif /* ADMIN_CHECK_CHECKER_H_ */
