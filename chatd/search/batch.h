/* chatd/search/batch.h -- a batch of log records to be indexed, and the changes that they cause.
 *
 * Owns: copies of everything added to it. Thread: one at a time. Tests: index_test. */
#ifndef CHATD_SEARCH_BATCH_H_
#define CHATD_SEARCH_BATCH_H_

#include "chatd/db/chat_codec.h"

/* How far a partition has been indexed. */
struct index_progress {
    index_t entry; /* New events are indexed up to this log entry. 0: indexing has not begun. */
    bool complete; /* All older history is indexed too. */
};

/* How far a chat has been indexed. All zeros if the index does not know the chat. */
struct index_chat {
    seq_t first;     /* Messages before this sequence number have expired and been removed. */
    seq_t low, last; /* The range of indexed records. History is missing if low > first. */
    bool described;  /* The index has the chat's title and settings. */
};

/* A chat appears in a batch at most once. */
struct batch_chat {
    struct buf name;
    struct index_chat before; /* The chat's indexing progress when the scan began. */
    seq_t first, low, last;   /* The chat's progress after this batch; see struct index_chat. */
    /* These are backfilled records. The index already has later ones, which take precedence. */
    bool history;
    struct buf description; /* Optional: the current title and settings, as encoded items. */
    struct buf records;     /* Encoded, in any order. A message may repeat. */
};

/* A zeroed struct is an empty batch. */
struct index_batch {
    struct batch_chat *chats;
    unsigned chats_count;
    size_t bytes; /* Approximate memory use. */
    size_t records_bytes;
    part_t part;
    struct index_progress progress; /* Stored with the batch, unless progress.entry is 0. */
    struct index_batch *next; /* Links batches that index_store_write commits in one transaction. */
};

/* Add a chat. `first` is its oldest retained record. The result is valid until the next call. */
struct batch_chat *index_batch_chat(struct index_batch *batch, struct slice chat, seq_t first);
/* Append encoded records to the chat that was added last. */
void index_batch_records(struct index_batch *batch, struct slice records);
/* Free the contents. The batch can then be reused for the same partition. */
void index_batch_free(struct index_batch *batch);

/* ---- helpers for the search engines ---- */

enum change_kind {
    CHANGE_MESSAGE, /* A message. Any edits in the same batch are already applied. */
    CHANGE_EDIT,    /* An edit of a message that is not in the batch. */
    CHANGE_DELETE,
    CHANGE_HIDE, /* An encrypted edit. Unlike a deletion, it leaves the old text in the log. */
};

struct message_change {
    enum change_kind kind;
    seq_t seq;                 /* The message. */
    seq_t version;             /* The last record that changed the message. */
    struct slice body;         /* The current body, for CHANGE_MESSAGE and CHANGE_EDIT. */
    struct record_view record; /* The original, for CHANGE_MESSAGE. */
};

/* The net effect of a chat's records. It borrows from the batch. */
struct chat_changes {
    struct message_change *messages; /* One for each message, sorted by seq. */
    size_t count;
    seq_t last; /* The chat's last indexed record, once these changes are applied. */
    bool has_title, has_settings; /* Whether `title` and `shared` are set, respectively. */
    struct buf title;
    bool shared; /* Members may read messages from before they joined. */
};
void chat_changes_init(struct chat_changes *changes, const struct batch_chat *chat);
void chat_changes_close(struct chat_changes *changes);

/* Whether a record is an edit with a text to index. */
bool record_is_plain_edit(const struct record_view *record);
/* Returns the root message of the thread if the record is a reply, and otherwise 0. */
static inline seq_t message_thread(const struct record_view *record)
{
    return (record->flags & RECORD_LISTED) != 0 ? record->ref : 0;
}
/* Append the names of the attached files, one per line. Returns the flag QUERY_FILE if there are
 * any, plus QUERY_IMAGE if one is an image. */
unsigned message_file_names(const struct record_view *record, struct buf *out);
/* Write a message's searchable text to `out`: its text, the decoded form of the percent-encoded
 * parts of its links, and the file names. Returns QUERY_LINK if it has a link, and otherwise 0. */
unsigned message_search_text(struct slice body, struct slice names, struct buf *out);

#endif /* CHATD_SEARCH_BATCH_H_ */
