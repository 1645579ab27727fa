/* chatd/files/gc.h -- garbage collection: a file is removed when no message attaches it.
 *
 * A file is checked when one of its messages is deleted, and when its entry in DUE_STREAM is due
 * (chatd/files/job.c). It stays while some chat has a message with its tag that is not deleted, or
 * had one and is under a legal hold. It also stays for GC_GRACE_MS after a message tried to attach
 * it, as that may still be committed.
 *
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_GC_H_
#define CHATD_FILES_GC_H_

#include "chatd/files/file.h"

enum { GC_GRACE_MS = 10 * 60 * 1000 }; /* 32 sends can wait for each other, up to 10 s each. */

/* Remove the file if it is not needed at now_ms. *again_ms is when to check it again, or 0 if it is
 * gone. Both are wall-clock times. */
MUST_CHECK int gc_check_file(struct task *task, int64_t now_ms, struct slice id, int64_t *again_ms);
/* Check the files of a message that was deleted. After an error, call it again. With hot_only,
 * the error is ERR_COLD at once if the message is in cold history. */
MUST_CHECK int gc_message_deleted(struct task *task, struct slice chat, seq_t seq, bool hot_only);

#endif /* CHATD_FILES_GC_H_ */
