/* admin/backup/revocations_edits.h -- keeps text that was edited out from coming back in a restore.
 *
 * The revocations list the seq of every edited message, and of its latest edit. A restore appends
 * the edits that the restored data lacks. That needs their text, which is too large to keep for
 * every edit. So only EDIT_TEXTS_BYTES_MAX are kept, for the edits that a restore is most likely to
 * need. Any other message gets EDIT_LOST_BODY, or is deleted if the chat is encrypted.
 *
 * A text leaves the revocations when its message is edited again, deleted or erased, or expires.
 * Thread: blocks, and runs the event loop. Errors: 0 or an ERR_*. Format: log/FORMAT.md,
 * "Revocations". Tests: edits_test, cold_edits_test, edit_level_test, engine_restore_edits_test. */
#ifndef ADMIN_BACKUP_REVOCATIONS_EDITS_H_
#define ADMIN_BACKUP_REVOCATIONS_EDITS_H_

#include "admin/backup/revocations.h"

/* About 5,000 edits. The whole file is written again up to once a minute. */
enum { EDIT_TEXTS_BYTES_MAX = 1024 * 1024 };
#define EDIT_LOST_BODY "{\"text\":\"(This message was edited, and a restore lost its new text.)\"}"

struct edit {
    seq_t message, seq;
};
/* Write the latest edit of each message in the bytes of a REVOKED_EDITS entry to the empty buffer
 * `out`, as an array that is sorted by message. Returns their number. */
size_t edits_list(struct slice pairs, struct buf *out);

struct edit_text {
    int64_t sent_ms, edited_ms; /* The times of the message (0 if unknown) and of the edit. */
    struct slice author, payload;
};
/* Return the edit's text, which points into its entry, or a zeroed struct if it is not kept. */
struct edit_text edit_text_find(struct revocations *revocations, struct slice chat,
                                struct edit edit);
/* Whether `message` may be the one that was edited. After a rollback or an earlier restore, another
 * message can have the same seq. */
bool edit_text_fits(const struct edit_text *text, const struct record_view *message);
bool edit_text_is_encrypted(const struct edit_text *text);

/* ---- recording: these do nothing unless the revocations have `has_edits` ---- */

struct edit_recorder {
    struct task *task;
    struct revocations *revocations;
    struct slice chat;  /* The current chat. */
    index_t index;      /* The Raft index of its last change. */
    size_t added_bytes; /* Private: the texts that were added since the last edit_texts_trim. */
};
/* Record the edits in a page of the chat's events. Pages must come in ascending order. */
MUST_CHECK int edits_record(struct edit_recorder *recorder, struct slice rows);
/* Record the edits among the cold records from `first` to `last`, without their texts. */
MUST_CHECK int edits_record_cold(struct edit_recorder *recorder, seq_t first, seq_t last);
void edit_text_remove(struct revocations *revocations, struct slice chat, seq_t message);
/* Remove the texts of expired messages, and those that exceed EDIT_TEXTS_BYTES_MAX. */
void edit_texts_trim(struct revocations *revocations);

/* ---- restoring ---- */

struct edit_replay {
    struct task *task;
    struct revocations *revocations;
    struct redo_result *redone;
    struct buf *deletions; /* Receives a varint seq for each message that the caller must delete. */
    /* From this seq on, the chat's restored records never existed in the entry's cluster. */
    seq_t unshared;
    bool encrypted; /* Apply only the encrypted edits, or else only the others. */
};
/* Append the edits of a REVOKED_EDITS entry that the restored chat lacks. Safe to repeat. */
MUST_CHECK int edits_redo(const struct edit_replay *replay, const struct revocation *one);

#endif /* ADMIN_BACKUP_REVOCATIONS_EDITS_H_ */
