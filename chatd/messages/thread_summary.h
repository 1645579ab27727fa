/* chatd/messages/thread_summary.h -- excludes deleted replies from a thread's reply count and
 * latest reply.
 *
 * The log store's list of a thread's replies never shrinks, so both values are corrected when they
 * are read. This works for every deletion, whichever program made it.
 * Thread: the worker's. Tests: thread_test. */
#ifndef CHATD_MESSAGES_THREAD_SUMMARY_H_
#define CHATD_MESSAGES_THREAD_SUMMARY_H_

#include "chatd/db/followed.h"
#include "chatd/messages/fold.h"
#include "chatd/rpc/rpc.h"

/* The deleted replies that were found while reading a page. */
struct noted_replies {
    /* The replies that a summary may have to omit. Each entry holds two seqs: the root's and the
     * reply's. The caller frees the buffer. */
    struct buf omitted;
    seq_t through; /* `omitted` includes all deleted replies up to this seq. */
};

/* Add `record` to `noted` if it is a deleted reply. Call this for each record read for the page. */
void thread_summary_note(struct noted_replies *noted, const struct record_view *record);
/* Correct each thread's reply count and latest reply in `fold`. Call this after fold_refs. It
 * checks at most 2,000 replies beyond the page, newest first. It assumes that unchecked replies are
 * not deleted. Errors: those of rpc_read_chat. */
MUST_CHECK int thread_summary_correct(struct rpc *rpc, struct slice chat, struct fold *fold,
                                      struct noted_replies *noted);

/* Update *thread to the latest undeleted reply among the last 50. Replies before `first` are
 * ignored. If no reply is left, thread->seq is set to the root. Returns the errors of db.h. */
MUST_CHECK int thread_latest_reply(struct task *task, seq_t first, struct followed *thread);

#endif /* CHATD_MESSAGES_THREAD_SUMMARY_H_ */
