/* chatd/files/reference.h -- finding a message that attaches a file and is not deleted.
 *
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_REFERENCE_H_
#define CHATD_FILES_REFERENCE_H_

#include "chatd/files/file.h"

struct reference {
    seq_t seq; /* The first such message, or 0 if none was found. */
    /* None was found, but there may be one: the log store indexes only the last TAG_SEQS_MAX
     * messages with a tag, and all of those are deleted. */
    bool uncertain;
    struct stream_head head; /* The chat's, at the last read. */
};

/* Search chat, from the message `from` on. check is optional, and must hold in the chat.
 * ERR_REJECTED: it did not. ERR_NO_STREAM: there is no such chat. */
MUST_CHECK int reference_find(struct task *task, struct slice chat, struct slice id, seq_t from,
                              const struct txn_check *check, struct reference *out);

#endif /* CHATD_FILES_REFERENCE_H_ */
