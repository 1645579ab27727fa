/* chatd/proto/poll.h -- the format of a poll (PROTOCOL.md, "Polls"). Tests: actions_test. */
#ifndef CHATD_PROTO_POLL_H_
#define CHATD_PROTO_POLL_H_

#include "chatd/proto/args.h"

/* Returns 0 if the text is not that of a poll. */
unsigned poll_options_count(struct slice text);
/* Returns 0 if the stored body of a message is not that of a poll. */
unsigned poll_body_options_count(struct slice body);
/* Return why an edit may not replace the body `before` with `after`, or NULL if it may. A vote
 * names only a number, so no edit may add, change or remove the options. */
const char *poll_edit_problem(struct slice before, struct slice after);
/* Refuse the field `b` if it claims to be a poll, and no client could show it as one. */
void poll_validate(struct args *args);

#endif /* CHATD_PROTO_POLL_H_ */
