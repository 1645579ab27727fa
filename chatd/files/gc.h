/* chatd/files/gc.h -- garbage collection: a file is removed when no message attaches it.
 *
 * A file is checked when one of its messages is deleted, and when its entry in DUE_STREAM is due
 * (chatd/files/job.c). The file is kept while an undeleted message attaches it. A legal hold on a
 * chat keeps every file that was ever attached there. A file is also kept for GC_GRACE_MS after
 * each attempt to attach it, to give the message time to commit.
 *
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_GC_H_
#define CHATD_FILES_GC_H_

#include "chatd/db/outbox/intent.h"
#include "chatd/files/file.h"

/* How long a message that attaches a file may take to commit. Up to 32 sends can queue behind each
 * other, and each can take 10 s. */
enum { GC_GRACE_MS = 10 * 60 * 1000 };

/* Remove the file if it is not needed at now_ms. *again_ms is when to check it again, or 0 if it is
 * gone. Both are wall-clock times. */
MUST_CHECK int gc_check_file(struct task *task, int64_t now_ms, struct slice id, int64_t *again_ms);
/* Garbage-collect the files of a deleted message. The caller should retry after an error. If
 * `hot_only` is set and the message is in cold history, this returns ERR_COLD without waiting. */
MUST_CHECK int gc_message_deleted(struct task *task, struct slice chat, seq_t seq, bool hot_only);

/* Counts a new file toward its uploader's quota, or removes it if it does not fit. The value is the
 * quota in bytes, as a varint. */
extern const struct intent_kind QUOTA_INTENT;

#endif /* CHATD_FILES_GC_H_ */
