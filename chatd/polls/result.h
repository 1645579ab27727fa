/* chatd/polls/result.h -- counts the votes in a poll for an export, as `poll.get` does.
 *
 * Thread: the task's. Results are in the task's memory. Errors: those of db_query. */
#ifndef CHATD_POLLS_RESULT_H_
#define CHATD_POLLS_RESULT_H_

#include "chatd/chat/edits.h"
#include "chatd/proto/json.h"

struct poll_result {
    unsigned options_count; /* 0 if the message is not a poll, or its votes are lost. */
    json_t *votes;          /* Maps each voter to the number of their option, from 1. */
};

MUST_CHECK int poll_result_read(const struct edit_reader *chat, const struct record_view *message,
                                struct poll_result *out);
/* Return how many users voted for `option`, which counts from 1. */
unsigned poll_result_count(const struct poll_result *result, unsigned option);

#endif /* CHATD_POLLS_RESULT_H_ */
