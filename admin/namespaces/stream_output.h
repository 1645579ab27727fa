/* admin/namespaces/stream_output.h -- writes records to stdout without stalling the cluster
 * connection. */
#ifndef ADMIN_NAMESPACES_STREAM_OUTPUT_H_
#define ADMIN_NAMESPACES_STREAM_OUTPUT_H_

#include "admin/cli/cli.h"

struct stream_output {
    struct buf *bytes; /* The caller provides it, and may append to it. */
    int write_errno;
    size_t written; /* The fields from here on are private. */
    bool warned;
};

/* Add a record as a line of text. Control characters are escaped even if stdout is a pipe, because
 * piped output often reaches a terminal. Tabs are kept, for cut and awk. */
void stream_output_line(struct stream_output *out, seq_t seq, struct slice payload);
/* Close the JSON object in `object`, add it as a line, and free it. */
void stream_output_json(struct stream_output *out, struct buf *object);
/* Write for up to about half a second. Returns true once all is written, or writing has failed. */
bool stream_output_flush(struct task *task, struct stream_output *out);
/* Set write_errno if the other end of stdout has been closed. */
void stream_output_check(struct stream_output *out);
/* Report write_errno, and return the exit code. */
int stream_output_fail(const struct stream_output *out);

#endif /* ADMIN_NAMESPACES_STREAM_OUTPUT_H_ */
