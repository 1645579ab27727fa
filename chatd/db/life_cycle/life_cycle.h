/* chatd/db/life_cycle/life_cycle.h -- the life cycle of everything that chatd/db/schema.h names:
 * whose it is, and what deletion, export, erasure, a legal hold and a restore do with it.
 *
 * table.c has the rows. `parley user export`, `parley user erase`, the deletion of a channel and
 * the backup's revocations work from them. In every column, the action 0 means "nothing", and its
 * text must give the reason.
 *
 * A stream or key that is empty or ends in a slash matches as a prefix. The longest match wins.
 * Thread: any; no state. Tests: life_cycle_test, markers_test. */
#ifndef CHATD_DB_LIFE_CYCLE_LIFE_CYCLE_H_
#define CHATD_DB_LIFE_CYCLE_LIFE_CYCLE_H_

#include "chatd/db/db.h"

#define STREAM_RECORDS "(records)" /* Used in place of a key, for the stream's records. */

enum data_owner {
    OWNER_STREAM_USER = 1, /* The user after whom the stream is named. */
    OWNER_KEY_USER,        /* The user whose id follows the key's prefix. */
    OWNER_NAMED_USER,      /* A user who is named elsewhere, such as in the value. */
    OWNER_CHAT,
    OWNER_ORGANIZATION,
    OWNER_APPLICATION,
    OWNER_SYSTEM,
};

enum deletion_action {
    DELETION_NONE,
    DELETION_WITH_CHANNEL, /* The transaction that deletes a channel drops this exact key. */
    DELETION_BY,           /* The text says what deletes it. */
};

/* How `parley user export` writes it. The text names a member of person.json, except for the first
 * two actions. */
enum export_action {
    EXPORT_NONE,
    EXPORT_ELSEWHERE, /* The text says which other part of the export has it. */
    /* These add members to an object. */
    EXPORT_TEXT_MEMBER,
    EXPORT_JSON_MEMBER,
    EXPORT_TIME_MEMBER,
    EXPORT_NOTIFICATIONS,
    EXPORT_DIGEST,
    EXPORT_ORIGIN,
    /* These add elements to an array. */
    EXPORT_KEY,
    EXPORT_VALUE,
    EXPORT_JSON,
    EXPORT_DEVICE,
    EXPORT_AUTHENTICATOR,
    EXPORT_PASSKEY,
    EXPORT_SUBSCRIPTION,
    EXPORT_CHAT,
    EXPORT_CHAT_PREFS,
    EXPORT_THREAD,
    EXPORT_SAVED,
    EXPORT_INVITATION,
    EXPORT_TIMERS,
    EXPORT_KEY_DEVICES,
    EXPORT_USER_GROUPS,
    EXPORT_REPORTS,
};

/* What `parley user erase` does. A stream's rows are handled in order. In the user's own streams,
 * every attribute is then dropped, unless its row has one of the first three actions. */
enum erasure_action {
    ERASURE_NONE,
    ERASURE_ELSEWHERE, /* The text says which other step covers it. */
    ERASURE_FILES,     /* Collect the files, except those that another message or a hold needs. */
    ERASURE_DROP,      /* For OWNER_STREAM_USER and OWNER_KEY_USER. */
    /* Each of these has a function in chatd/erasure/erase.c. */
    ERASURE_IMPORT,
    ERASURE_MEMBERSHIP,
    ERASURE_EVENTS,
    ERASURE_TIMERS,
    ERASURE_IDENTITY,
    ERASURE_SENT_KEYS,
    ERASURE_REPORTS,
    ERASURE_AUDIT,
    ERASURE_INVITATIONS,
    ERASURE_USER_GROUPS,
    ERASURE_LOGINS,
};

/* What a legal hold does (chatd/db/hold.h). */
enum hold_action {
    HOLD_NONE,
    HOLD_KEEPS,  /* It is not deleted during the hold. */
    HOLD_COPIES, /* It is copied to HELD_STREAM before it is erased. */
};

/* How a restore treats a change that was made after the backup. A new rule also needs a row in the
 * table in admin/docs/backup-reference.md. The ACCESS_ rules are for attributes that control
 * access. */
enum access_rule {
    ACCESS_NO_RULE,
    /* Drop the attribute if it was removed after the backup. Its value is not recorded. */
    ACCESS_GRANT,
    /* Drop the attribute if it was removed after the backup. Otherwise give it its latest value. */
    ACCESS_SECRET,
    /* Give the attribute its latest value, if one is recorded. Older revocations files have
     * none. */
    ACCESS_OWNER,
    ACCESS_RESTRICTION, /* Add, update or drop the attribute to match its latest state. */
    /* Like ACCESS_RESTRICTION, but add the attribute only if the backup contains the account. */
    ACCESS_LOGIN,
    ACCESS_LIST, /* The attribute lists revoked keys. Merge the lists from all clusters. */
    /* Never write the attribute. Its hash only shows whether two clusters have the same account or
     * encryption identity. */
    ACCESS_ORIGIN,
    RESTORE_POLICY,    /* A part of the stream's retention policy, which gets its latest state. */
    RESTORE_ELSEWHERE, /* The text says what the restore does. */
};

struct life_cycle {
    const char *const *keys; /* Attributes, cursors or STREAM_RECORDS. NULL ends the list. */
    enum data_owner owner;
#define COLUMN(actions)      \
    struct {                 \
        enum actions action; \
        const char *text;    \
    }
    COLUMN(deletion_action) deletion;
    COLUMN(export_action) exported;
    COLUMN(erasure_action) erasure;
    COLUMN(hold_action) hold;
    COLUMN(access_rule) restore;
#undef COLUMN
};

/* When the hourly job removes a stream's old values and dropped keys from disk (purge.h). A purge
 * rewrites all attributes, and makes subscribers that are behind start over. */
enum purge_rule {
    PURGE_NEVER,
    PURGE_CHANGES,      /* After any change of an attribute. */
    PURGE_DROPS,        /* After a key was dropped. */
    PURGE_DELETED_CHAT, /* Like PURGE_DROPS, but only once the channel is deleted. */
};

struct stream_kind {
    const char *name;
    const struct life_cycle *rows; /* A zeroed row ends the list. */
    enum purge_rule purge;
    bool erased_first;    /* An erasure handles it before it reads the chats. */
    bool restores_policy; /* RESTORE_POLICY applies. */
};
/* A zeroed entry ends the list. An erasure follows its order. */
extern const struct stream_kind STREAM_KINDS[];
extern const struct life_cycle ANY_STREAM_ROWS[]; /* Keys that every stream may have. */

/* Whether a stream or key matches one of the table's names. */
bool life_cycle_matches(struct slice name, const char *pattern);
/* These return NULL if the table has no match. `kind` may be NULL. */
const struct stream_kind *stream_kind_of(struct slice stream);
const struct life_cycle *life_cycle_of(const struct stream_kind *kind, struct slice key);

/* Whether the kind is one stream, rather than a prefix. */
bool stream_kind_is_single(const struct stream_kind *kind);
/* Return the kind's only stream, or the one that is named after `user`, in the task's memory. The
 * result is empty if the kind has neither. */
struct slice stream_kind_for_user(struct task *task, const struct stream_kind *kind,
                                  struct slice user);

/* Return the row's ACCESS_ rule. `row` may be NULL. */
static inline enum access_rule life_cycle_access(const struct life_cycle *row)
{
    return row != NULL && row->restore.action < RESTORE_POLICY ? row->restore.action
                                                               : ACCESS_NO_RULE;
}

#endif /* CHATD_DB_LIFE_CYCLE_LIFE_CYCLE_H_ */
