/* admin/import/plan.h -- decide which of a chat's events in the archive are still missing from the
 * cluster.
 *
 * The staging table `plan` holds the chat's events from the archive in time order, each with a
 * state. The table `stored` holds the events that are already in the chat's stream. No other record
 * of earlier imports is kept. Comparing the two tables is enough to resume an interrupted import,
 * to apply a later archive, and to cope with a concurrent import.
 *
 * Thread: the functions block, running the event loop of import->link.
 * Errors: they return 0 or an ERR_*. */
#ifndef ADMIN_IMPORT_PLAN_H_
#define ADMIN_IMPORT_PLAN_H_

#include "admin/import/import.h"
#include "chatd/db/imported.h"

/* The SQL statements rely on PLAN_PENDING being 0. */
enum plan_state {
    PLAN_PENDING,
    PLAN_SENT,
    PLAN_PRESENT,
    /* The remaining states are reasons for skipping an event. */
    PLAN_DELETED,     /* The event was deleted after an earlier import. */
    PLAN_EXPIRED,     /* Retention has already removed messages of this age. */
    PLAN_ERASED_USER, /* The author was erased. */
    PLAN_NO_TARGET,   /* The message that the event changes is not in the chat. */
    PLAN_CONFLICT,    /* The event is an edit that cannot replace the stored text. */
    PLAN_REFUSED,     /* The log store accepts no more changes to the message. */
    PLAN_NO_CHAT,     /* The whole chat is skipped. */
};

/* A pseudo event kind for an attachment that was missing when its message was imported. The
 * attachment is posted as a separate message. */
enum { PLAN_LATE_FILE = EVENT_NONE };

/* In a message's text, these surround the name of a missing file. */
#define MISSING_FILE_END " (not imported)"
#define MISSING_FILE_START "\U0001f4ce "

/* The attribute CHAT_IMPORT_APPLIED. Its value has the last three fields, as a u64 and two u8. */
struct applied_archive {
    uint64_t version; /* 0 if the chat has none, as after an import by version 0.5. */
    /* stage->archive_ms. Without the attribute, this is the time of the newest imported event. */
    int64_t time_ms;
    enum staged_kind kind; /* STAGED_PRIVATE without the attribute. */
    bool closing;          /* The channel may still have to be made private. */
};

struct plan {
    struct import *import;
    struct stage *stage;
    struct task *task;
    const char *key; /* The chat's key in the archive. */
    struct slice chat;
    bool relinking;     /* The plan has only the edits of links_plan_edits. */
    bool ignore_stream; /* Treat the chat as empty. Set in a dry run for a new or replaced chat. */
    bool live;          /* The chat's first import is complete, so users can write in it. */
    bool extends;       /* The chat was complete and listed before this run, and is not replaced. */
    /* The chat is an adopted channel, and the records up to `scanned` are all notices. */
    bool only_notices;
    uint64_t replaced_version; /* The version of CHAT_IMPORT_REPLACED that chat_locate read. */
    struct applied_archive applied;
    /* The versions of CHAT_IMPORT_FENCE and KEEP_HOLD, once `guarded` is set. */
    uint64_t fence_version, hold_version;
    bool guarded;
    int64_t too_old_ms; /* The retention policy would remove messages up to this time. */
    struct buf *times;  /* The value of KEEP_TIMES. */
    seq_t scanned;      /* The last record that was read into the `stored` table. */
    seq_t acknowledged; /* The last record that this run is known to have written. */
    int64_t newest_ms;  /* The latest original time of the records up to `scanned`. */
    int64_t expired_ms; /* Retention has removed records up to this original time. */
    /* The rows of the `plan` table up to this number have been written or skipped. */
    int64_t settled;
    int64_t sent; /* The last row of the `plan` table that was sent. */
};

/* Whether a newer archive has been imported into the chat. The members and privacy in this one are
 * then out of date. */
static inline bool plan_is_outdated(const struct plan *plan)
{
    return plan->stage->archive_ms < plan->applied.time_ms;
}

/* ---- plan.c ---- */

/* Empty the tables `plan` and `stored`. */
void plan_clear(struct plan *plan);
/* Call plan_clear, and fill the `plan` table with the chat's staged events. Returns their number.
 */
int64_t plan_make(struct plan *plan);

/* The columns of plan_pending. */
enum plan_column {
    PLAN_ROW,
    PLAN_AT,
    PLAN_KIND,
    PLAN_USER,
    PLAN_TEXT,
    PLAN_NAME,
    PLAN_MENTIONS,
    PLAN_FILES,
    PLAN_FILE, /* For PLAN_LATE_FILE, the index into PLAN_FILES. */
    PLAN_EDITED,
    PLAN_BROADCAST,
    PLAN_LINKS,
    PLAN_COLUMNS,
};
sqlite3_stmt *plan_pending(struct plan *plan);

/* How a pending event is written. */
struct plan_step {
    enum plan_state state; /* PLAN_SENT means that the event should be written. */
    seq_t ref;
    bool threaded; /* `ref` is the root of the event's thread. */
    seq_t quoted;  /* For a PLAN_LATE_FILE, the message that the file belongs to. */
};
/* Decide whether and how to write the current row of plan_pending as record `seq`. */
struct plan_step plan_decide(struct plan *plan, sqlite3_stmt *event, seq_t seq);
/* After a failed write, reset the PLAN_SENT events after row plan->settled to PLAN_PENDING. */
void plan_reset_sent(struct plan *plan);
void plan_set_state(struct plan *plan, int64_t row, enum plan_state state);

/* Whether a message is pending that will not be skipped. */
bool plan_adds_messages(struct plan *plan);
/* Version 0.5 stored a reply that was also sent to the channel as two messages. Match the second
 * one too, and plan the reply's edit for it. Call this once, after the first stored_sync. */
void plan_channel_copies(struct plan *plan);
/* Report the imported messages that the archive lacks. Call this before writing any. */
void plan_report_missing(struct plan *plan, struct slice title);

/* Whether the stored message with the original timestamp `at_ms` has a file with this name or
 * id. */
bool plan_has_file(struct plan *plan, int64_t at_ms, const char *name_or_id);
/* Count and report the files of all messages. If an earlier import left out a file, plan an event
 * for it. Call this only when no message is pending. Returns whether any event was added. */
bool plan_files(struct plan *plan);
/* Count and report all events. Returns whether this run wrote any. */
bool plan_tally(struct plan *plan);

/* ---- stored.c ---- */

/* Read the records after plan->scanned, and match them to pending messages. Returns ERR_DIVERGED if
 * another process has replaced the chat. */
MUST_CHECK int stored_sync(struct plan *plan);
/* Make `txn` fail if a user was erased, or a legal hold was added or lifted, since stored_sync. */
void stored_guard(const struct plan *plan, struct db_txn *txn);
/* Whether the record is a notice that an import wrote, such as a join. */
bool stored_is_import_notice(const struct record_view *record);
/* The last record that plan->times covers. */
seq_t stored_times_last(const struct plan *plan);
/* Return a new KEEP_TIMES value that extends plan->times to cover all records read or written so
 * far. The task owns the result. */
struct slice stored_times_extend(struct plan *plan);

/* ---- events.c ---- */

/* Append the pending events. Call stored_sync first. */
MUST_CHECK int events_write(struct plan *plan);

/* ---- followers.c ---- */

/* Add the missing followers of the archive's threads. Call this when no event is pending. */
MUST_CHECK int followers_write(struct plan *plan);

#endif /* ADMIN_IMPORT_PLAN_H_ */
