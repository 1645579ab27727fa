/* admin/namespaces/stream_target.h -- the NAMESPACE/STREAM argument of the `parley stream`
 * commands.
 *
 * Errors: 0, or an exit code after printing an error. Tests: stream_command_test. */
#ifndef ADMIN_NAMESPACES_STREAM_TARGET_H_
#define ADMIN_NAMESPACES_STREAM_TARGET_H_

#include "admin/cli/cli.h"
#include "chatd/streams/app_stream.h"

/* How long a command waits for a leader once it has started to read or append records. */
enum { STREAM_DEADLINE_MS = 60000 };

struct stream_target {
    const char *text; /* The argument as the operator typed it. */
    struct app_stream stream;
    struct slice path; /* The stream's name in the log store. NUL-terminated. */
};

/* Parse the first argument, connect, and check that the namespace exists. */
MUST_CHECK int stream_target_open(struct cli *cli, int (*connect)(struct cli *cli),
                                  struct stream_target *out);
/* The same for NAMESPACE or NAMESPACE/PREFIX. */
MUST_CHECK int stream_prefix_open(struct cli *cli, int (*connect)(struct cli *cli),
                                  struct stream_target *out);
MUST_CHECK int stream_namespace_check(struct task *task, struct slice name);

/* A seq, and the epoch that it is from. The epoch is 0 if the operator gave none. */
struct stream_position {
    seq_t seq;
    uint64_t epoch;
};
/* Parse `text`, the value of the option `flag`, as SEQ or SEQ@EPOCH. */
MUST_CHECK int stream_position_parse(const char *flag, const char *text,
                                     struct stream_position *out);
/* Fail if a restore has changed the records up to position.seq, or may have without an epoch. */
MUST_CHECK int stream_position_check(struct task *task, const struct stream_target *target,
                                     struct stream_position position);

/* Whether the nodes now belong to another cluster, as they do after a restore. */
bool stream_cluster_replaced(struct task *task);

/* Like err_text, for the errors of chatd/streams/app_stream.h. */
const char *stream_error_text(int err);
int stream_fail(const struct stream_target *target, int err);
/* The same for the errors of follower.h, of which ERR_VERSION comes with a position. */
int stream_follower_fail(const struct stream_target *target, int err, struct slice position);

#endif /* ADMIN_NAMESPACES_STREAM_TARGET_H_ */
