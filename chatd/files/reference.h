/* chatd/files/reference.h -- finding a message that attaches a file and is not deleted.
 *
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_REFERENCE_H_
#define CHATD_FILES_REFERENCE_H_

#include "chatd/files/file.h"

struct reference {
    seq_t seq; /* The first undeleted message that attaches the file, or 0 if none was found. */
    /* No message was found, but an older one may exist. The log store indexes only the last
     * TAG_SEQS_MAX messages with a given tag, and all of those are deleted. */
    bool uncertain;
    struct stream_head head; /* The chat's head, as of the last read. */
};

/* Search `chat`, starting at seq `from`, for an undeleted message that attaches the file `id`.
 * `check` is the condition under which a user may read the chat. If it is NULL, the search is for
 * the server, and also finds messages that retention has hidden. Returns ERR_REJECTED if the check
 * fails, and ERR_NO_STREAM if there is no such chat. */
MUST_CHECK int reference_find(struct task *task, struct slice chat, struct slice id, seq_t from,
                              const struct txn_check *check, struct reference *out);

#endif /* CHATD_FILES_REFERENCE_H_ */
