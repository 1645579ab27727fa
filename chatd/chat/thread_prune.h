/* chatd/chat/thread_prune.h -- drops the old threads that a user has read from their list of
 * threads (chatd/db/followed.h).
 *
 * The list is the only index of a user's unread replies, so an unread thread has to stay in it.
 * Thread: the worker's. */
#ifndef CHATD_CHAT_THREAD_PRUNE_H_
#define CHATD_CHAT_THREAD_PRUNE_H_

#include "chatd/db/followed.h"

/* Errors are ignored, because the next pruning will drop the same rows. */
void thread_list_prune(struct task *task, struct slice user);
/* The same in a new task, for a caller who must not wait. `user` is copied. */
void thread_list_prune_later(struct scheduler *scheduler, struct slice user);
/* Whether the user has read the row's reply, or is no longer a member of its chat. */
MUST_CHECK int thread_row_is_read(struct task *task, struct slice user, const struct followed *row,
                                  bool *read);

#endif /* CHATD_CHAT_THREAD_PRUNE_H_ */
