/* admin/backup/revocations.h -- revocations are the changes that a restore must not undo, such as
 * deleted messages, erased users, ended sessions and removed members.
 *
 * Revocations are stored in one file next to the backups. revocations_note.c updates them from the
 * cluster, and revocations_redo.c reapplies them after a restore. They cover the cluster's whole
 * lifetime, so they apply to any of its backups. They identify messages by seq. Their only
 * message content is the current text of some edited messages (revocations_edits.h). Each `struct
 * revocation` is called an entry.
 *
 * Owns: its entries, until revocations_free. Bounds: all entries are in memory, and take about 500
 * bytes per user, 150 per member who left or changed roles and per deleted stream, 3 per deleted
 * and 5 per edited message, and EDIT_TEXTS_BYTES_MAX. Thread: blocks, and runs the event loop.
 * Errors: 0 or an ERR_*, unless stated otherwise. Format: log/FORMAT.md, chapter "A backup". Tests:
 * web_restore_test, revocations_fuzz.
 */
#ifndef ADMIN_BACKUP_REVOCATIONS_H_
#define ADMIN_BACKUP_REVOCATIONS_H_

#include <uthash.h>

#include "admin/backup/folder.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/life_cycle/life_cycle.h"

/* These numbers are on disk: never change them. */
enum revocation_kind {
    /* The deleted messages of a chat, or the erased copies of reported messages in
     * REPORTS_STREAM. */
    REVOKED_MESSAGES = 1,
    /* The role and ban status of one group member. If `user` is empty, the entry applies to all
     * members who have no entry of their own. */
    REVOKED_MEMBER,
    REVOKED_ACCESS, /* A stream's attributes that control access (see `enum access_rule`). */
    REVOKED_POLICY, /* The retention policy and the legal hold of a stream. */
    REVOKED_GROUP,  /* What a group's settings allow, and whether it is archived. */
    REVOKED_FORKS,  /* The cluster's fork points (fork.h), which are stored like a revocation. */
    /* The custom emoji, the user groups, or a user's timers, that still exist. For an application's
     * stream, `last` is where it ended when it was last deleted. */
    REVOKED_LIST,
    /* These need version 3 of the file. */
    REVOKED_EDITS,        /* The edited messages of a chat. */
    REVOKED_EDIT_TEXT,    /* The latest edit of one message, whose seq in decimal is in `user`. */
    REVOKED_ENCRYPTION,   /* The chat is encrypted end to end. */
    REVOKED_CERTIFICATES, /* The cluster map's list (raft/wire/denylist.h), as JSON in `bytes`. */
    REVOKED_KINDS_END
};

/* The restrictions that a group's settings impose. These bits are on disk: never change them. */
enum group_limit {
    GROUP_LIMIT_JOIN = 1,
    GROUP_LIMIT_HISTORY = 2,
    GROUP_LIMIT_ADD = 4,
    GROUP_LIMIT_PREVIEW = 8,
    GROUP_LIMIT_SEND = 16,
    GROUP_LIMIT_ARCHIVED = 32,
};
unsigned group_limits(struct chat_rules rules, bool archived); /* Returns group_limit bits. */

struct revocation {
    UT_hash_handle hh;
    enum revocation_kind kind;
    struct slice stream, user; /* Both point into `key`. For most kinds, `user` is empty. */
    struct buf key;
    index_t index; /* A backup that reaches this Raft index already includes the revocation. */
    /* For REVOKED_MESSAGES, the first seq that retention has kept. For REVOKED_MEMBER, the seq of
     * the join, or 0 if unknown. For REVOKED_GROUP, the group_limit bits. revocations_edits.c
     * describes `first`, `last` and `bytes` of its two kinds. */
    seq_t first;
    /* For REVOKED_MESSAGES, the seq of the last recorded deletion. For REVOKED_GROUP, the time in
     * ms until which the group is hidden, or 0. */
    seq_t last;
    enum role role; /* For REVOKED_MEMBER, the current role, or ROLE_NONE for a former member. */
    /* For REVOKED_MEMBER, whether the user is banned. If `user` is empty, whether the group is
     * purged. */
    bool banned;
    /* For REVOKED_MESSAGES, a varint seq per deleted message. For REVOKED_MEMBER, the user who made
     * the change. For REVOKED_ACCESS and REVOKED_POLICY, a key slice and a value slice per recorded
     * attribute. For REVOKED_LIST, such a pair per item. */
    struct buf bytes;
};

struct revocations {
    uint64_t cluster;
    int64_t time_ms; /* Every change acknowledged before this time is recorded. */
    unsigned parts_count;
    struct revocations_mark {
        index_t index;   /* The last Raft entry that was read from the partition. */
        int64_t time_ms; /* The timestamp of the Raft entry at `index`. */
    } marks[PARTITIONS_MAX];
    bool has_policies;  /* From version 2, the file records policies and the lineage. */
    bool has_edits;     /* From version 3, it also records edits and encryption. */
    struct buf lineage; /* The counters that detect a rollback; see lineage.h. */
    struct revocation *all;
    /* Used during a restore: the revocations of this cluster's successor, which is the next cluster
     * that was created from a backup. May be NULL. Owned. */
    struct revocations *next;
};

/* This key shows that a user's entry records all of the user's logins. Entries written before
 * version 0.4 lack the key, and also lack most ACCESS_LOGIN attributes. */
#define ACCESS_HAS_LOGINS LOGIN_STREAMS
enum access_rule access_rule_of(struct slice stream, struct slice key);
/* Whether the stream can have attributes that control access. If it belongs to a user, *user is set
 * to their id, which points into `stream`. Otherwise *user is empty. */
bool access_stream_is(struct slice stream, struct slice *user);

/* ---- revocations.c ---- */

/* Iterate over or search the key-value pairs in an entry's `bytes`. *out points into that
 * buffer. */
bool pair_next(struct reader *r, struct txn_set *out);
bool pair_find(const struct buf *pairs, struct slice key, struct txn_set *out);
bool pair_has(const struct buf *pairs, struct slice key);

/* Find an entry. A missing entry is created if `make` is set; otherwise the result is NULL.
 * `stream` and `user` are copied. */
struct revocation *revocations_find(struct revocations *revocations, enum revocation_kind kind,
                                    struct slice stream, struct slice user, bool make);
void revocations_remove(struct revocations *revocations, struct revocation *one); /* Frees it. */
/* Return the key-value pairs of the stream's REVOKED_ACCESS entry, or an empty buffer if there is
 * no such entry. */
const struct buf *access_recorded(struct revocations *revocations, struct slice stream);
void revocations_free(struct revocations *revocations); /* Zeroes the struct. */

/* If a retention policy is in `earlier` but not in `later`, add an empty entry to `later` to mark
 * it as removed. This is needed because a backup folder has no record of removals from before its
 * creation. */
void revocations_mark_removed_policies(struct revocations *later,
                                       const struct revocations *earlier);

/* Return a hash of the entries. The hash does not depend on when, or at which Raft index, they were
 * recorded. */
uint64_t revocations_digest(const struct revocations *revocations);

/* revocations_encode appends to `out`. revocations_decode requires a zeroed `out`, and may return
 * ERR_CORRUPT or ERR_VERSION. */
void revocations_encode(const struct revocations *revocations, struct buf *out);
MUST_CHECK int revocations_decode(struct slice bytes, struct revocations *out);

/* ---- revocations_file.c: these return 0, or print an error and return an exit code ---- */

/* Load the folder's revocations. Unless `backup` is NULL, check that they belong to the same
 * cluster as `backup`. *out must be zeroed, and the caller frees it. */
MUST_CHECK int revocations_load(const struct backup_folder *folder, const struct backup *backup,
                                struct revocations *out);
/* Like revocations_load, but prints nothing and skips the cluster check. Returns 0 or an ERR_*. */
MUST_CHECK int revocations_read(const struct backup_folder *folder, struct revocations *out);
MUST_CHECK int revocations_delete(const struct backup_folder *folder);
enum revocations_mode {
    REVOCATIONS_TRY,  /* Wait only briefly if another process is updating the revocations. */
    REVOCATIONS_WAIT, /* Wait if another process is updating the revocations. */
    /* Like REVOCATIONS_WAIT, but also rebuild a version 1 file from scratch, because it may have
     * been written before a rollback. */
    REVOCATIONS_REBUILD,
};
/* Update or create the folder's revocations. Fails if the cluster was rolled back. */
MUST_CHECK int revocations_update(const struct backup_folder *folder, enum revocations_mode mode,
                                  int64_t *time_ms);

/* ---- revocations_note.c ---- */

/* Record the cluster's changes since the positions in revocations->marks, and advance those
 * positions. Returns ERR_RESET if the cluster is behind them, which means that it was rolled
 * back. */
MUST_CHECK int revocations_note(struct cli_link *link, struct revocations *revocations);
/* Append the stream's attributes that control access to `out`, in the format of
 * revocation.bytes. */
MUST_CHECK int access_gather(struct cli_link *link, struct slice stream, struct buf *out);
/* Like access_gather, but appends the attributes of the stream's retention policy. */
MUST_CHECK int policy_gather(struct cli_link *link, struct slice stream, struct buf *out);

/* ---- revocations_access.c ---- */

/* A revocation entry may come from a cluster that was itself restored from a backup. These flags
 * say which changes that cluster missed. If `stale` or `contested` is set, the entry's values may
 * be older than the ones being restored now. */
struct history {
    /* The cluster started from an older backup, so it lacked some of the data being restored
     * now. */
    bool diverged;
    /* `diverged` is set, and the cluster also never received this backup's revocations. */
    bool stale;
    bool contested; /* The cluster never received an earlier cluster's version of the same entry. */
};
/* Apply a REVOKED_ACCESS entry. Sets *changed if this modified a user's stream (USER_STREAM). */
MUST_CHECK int access_redo(struct cli_link *link, const struct revocation *one,
                           struct history history, bool *changed);
/* Assign the logins in the entry `one` to the entry's user, unless a newer cluster gave them to
 * another user. Call this only after access_redo has run for every entry.
 *
 * `all` holds the revocations of the backup's cluster and its successors. `disputes` (dispute.h)
 * collects conflicts between users with the same login. It must be NULL if the entry's cluster
 * received all earlier revocations. */
MUST_CHECK int access_claim_logins(struct task *task, struct revocations *all,
                                   const struct backup *backup, const struct revocation *one,
                                   json_t *disputes);

/* ---- revocations_keys.c ---- */

/* Return the master key recorded in a KEYS_STREAM entry, or an empty slice if there is none. */
struct slice identity_recorded(const struct buf *pairs);
/* Whether `later` records the same encryption identity as `pairs`, together with a recovery key or
 * passkey for it. */
bool identity_has_secrets_in(const struct buf *pairs, const struct buf *later);
/* Return the union of two values of an ACCESS_LIST attribute. If the result would be too long, its
 * oldest items are left out. */
struct slice key_lists_merge(struct task *task, struct slice key, struct slice older,
                             struct slice newer);
/* Find the user's latest identity reset in any cluster. Keep the encryption identity from that
 * reset, and mark all others as replaced. Call this only after access_redo has run for every
 * entry. */
MUST_CHECK int identities_reconcile(struct task *task, struct revocations *all, struct slice user);

/* ---- revocations_lists.c ---- */

/* Whether the stream gets a REVOKED_LIST entry. */
bool list_stream_is(struct slice stream);
/* Append the items of such a stream to `out`, in the format of revocation.bytes. */
MUST_CHECK int list_gather(struct task *task, struct slice stream, struct buf *out);
/* Remove the items that the REVOKED_LIST entry lacks, and end the series that no longer repeat. */
MUST_CHECK int list_redo(struct task *task, const struct revocation *one);

/* ---- revocations_redo.c ---- */

struct redo_result {
    uint64_t messages_count, members_count, accounts_count, erased_count;
    /* Each user erasure counts the unreadable records in cold history. This is the highest
     * count. */
    uint64_t lost_count;
    bool had_stale; /* Some entries were `stale` or `contested`, as defined in `struct history`. */
    json_t *disputes; /* The conflicting credentials (see dispute.h). The caller frees this. */
    /* The edits that were applied again, and the messages whose edited text was not available. */
    uint64_t edits_count, lost_edits_count;
    uint64_t streams_count; /* The application streams that were deleted again. */
    json_t *kept_streams;   /* The names of those that were not. The caller frees this. */
};
/* Update the restored cluster with the revocations made after the backup. This is safe to repeat
 * until another client writes to the cluster. In partition p, the restored data and the revocations
 * are known to share their history up to index certain[p]. With `keeps_streams`, deleted
 * application streams are only listed. `out` must be zeroed. */
MUST_CHECK int revocations_redo(struct cli_link *link, struct revocations *revocations,
                                const struct backup *backup, const index_t certain[],
                                bool keeps_streams, struct redo_result *out);

#endif /* ADMIN_BACKUP_REVOCATIONS_H_ */
