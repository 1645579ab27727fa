/* admin/import/stage.h -- a temporary SQLite database that holds the parsed archive before anything
 * is written to the cluster. Its format is the same for Slack and Mattermost. Staging means that a
 * broken archive changes nothing, that messages may come in any order, and that memory use does not
 * grow with the number of messages.
 *
 * Owns: its prepared statements and the database, whose unnamed file is encrypted, and disappears
 * with the process. Borrows: every argument until return. Thread: not thread-safe. Errors: the
 * first error is stored in stage->err, and later queries return no rows. */
#ifndef ADMIN_IMPORT_STAGE_H_
#define ADMIN_IMPORT_STAGE_H_

#include <jansson.h>

#include "chatd/search/sql.h"
#include "log/base/codec.h"

enum { STAGE_STATEMENTS_MAX = 250 };

struct stage {
    sqlite3 *db;
    int err;
    /* An optional callback for stage_yield. It must not use the database. */
    void (*yield)(void *arg);
    void *yield_arg;
    /* The current location in the archive. `file` is an id in the `places` table. */
    int64_t file, line;
    /* The latest time in the archive, which tells a newer archive from an older one. */
    int64_t archive_ms;
    unsigned statements_count; /* Private from here on. */
    struct {
        const char *text;
        sqlite3_stmt *statement;
    } statements[STAGE_STATEMENTS_MAX];
};

/* Create the database, with the tables described in stage.c. Close it even after a failure. */
void stage_open(struct stage *stage);
void stage_close(struct stage *stage);

/* Prepare the SQL literal `text` and bind copies of the values. `kinds` has one letter per value: s
 * for a string or NULL, i for an int64_t, b for a struct slice. */
sqlite3_stmt *stage_query(struct stage *stage, const char *text, const char *kinds, ...);
/* Step to the next row. Returns false if there is none. */
bool stage_row(struct stage *stage, sqlite3_stmt *statement);
/* Call the `yield` callback. stage_row does this after each step, and other slow work should
 * too. */
void stage_yield(struct stage *stage);
/* Like stage_row, but for a slow query. `doing` is shown as the progress message while it runs. */
bool stage_row_with_progress(struct stage *stage, sqlite3_stmt *statement, const char *doing);
/* Run the statement, and return the first column of the first row, or 0 if there is no row. */
int64_t stage_number(struct stage *stage, sqlite3_stmt *statement);
/* Run a statement that returns no rows. */
#define stage_do(stage, ...) (void)stage_row(stage, stage_query(stage, __VA_ARGS__))
/* Return a text column of the current row, or "" if it is NULL. Valid until the next step. */
const char *stage_text(sqlite3_stmt *statement, int column);
/* Return the next transaction number for writing as this user. The `numbers` table holds the
 * counters. */
uint64_t stage_next_number(struct stage *stage, struct slice user);

/* ---- staging records; a key is an id or name from Slack or Mattermost ---- */

/* Note a time that occurs in the archive. Times in the future are ignored. */
void stage_time(struct stage *stage, int64_t at_ms);

struct staged_person {
    const char *key, *name, *mail;
    const char *username;  /* Optional; the --emails file may use it instead of the key. */
    bool bot, guest, gone; /* `gone` means that a new account starts deactivated. */
    /* The archive lists the user as one of its own, so `guest` and `gone` are not just assumed. */
    bool listed;
    /* Optional paths in the archive. The small photo is used if the other one is too large. */
    const char *photo, *small_photo;
};
/* Stage a user. Duplicate keys are ignored. */
void stage_person(struct stage *stage, const struct staged_person *person);
/* Supply a display name for a user who has none. The user may be staged before or after this call.
 * If several names are supplied, the earliest is used. */
void stage_name(struct stage *stage, const char *key, const char *name);
/* Append "@NAME" to `text`, and the key to `mentions`. Returns false for an unknown key. */
bool stage_mention(struct stage *stage, const char *key, struct buf *text, json_t *mentions);

/* CHAT_IMPORT_APPLIED stores these numbers. */
enum staged_kind {
    STAGED_OPEN,    /* A group that everybody may join. */
    STAGED_PRIVATE, /* A private group. If untitled, it is named after its members. */
    STAGED_DIRECT,
    STAGED_LIMITED, /* A public channel that only some workspaces or teams could see. */
};
/* Stage a chat. Duplicate keys are ignored. */
void stage_chat(struct stage *stage, const char *key, enum staged_kind kind, const char *title,
                bool archived);
/* Set a staged chat's topic by joining `topic` and `description`. Either may be empty. */
void stage_topic(struct stage *stage, const char *key, const char *topic, const char *description);
/* Stage a member. `leads` means that the user created or administers the chat. */
void stage_member(struct stage *stage, const char *chat, const char *person, bool leads);
/* Stage a member's settings for a chat, in addition to those that are already staged. `rule` is one
 * of CHAT_NOTIFY_RULE_NAMES, or NULL. */
void stage_preferences(struct stage *stage, const char *chat, const char *person, bool pinned,
                       bool muted, const char *rule);

struct staged_message {
    const char *chat, *key, *person;
    const char *root; /* The key of the thread's root, or NULL. */
    /* The root's timestamp, for finding a root that was in an earlier archive. */
    int64_t root_at_ms;
    bool broadcast; /* The reply was also sent to the channel. */
    int64_t at_ms;
    int64_t edited_ms; /* When the message was last edited, or 0 if never. */
    struct slice text; /* In Parley's Markdown. */
    const char *as;    /* The name that a bot posted under, or "". */
    json_t *mentions;  /* An array of the mentioned users' keys. It may include "@all". */
    json_t *channels;  /* An array of the keys of the channels that the text names. */
    json_t *files;     /* Objects with "path" and "name", and optionally "mime", "w" and "h". */
};
/* Stage a message, splitting it if it is too long. Returns false, and reports it as skipped, if it
 * is empty or a duplicate. */
bool stage_message(struct stage *stage, const struct staged_message *message);
/* Stage a reaction or a pin for `message`, which must be the last message staged. `emoji` is a
 * Unicode emoji or :name:. */
void stage_reaction(struct stage *stage, const struct staged_message *message, const char *person,
                    const char *emoji);
void stage_pin(struct stage *stage, const struct staged_message *message, const char *person);

/* Stage a custom emoji whose image is at `path` in the archive. Duplicate names are skipped. */
void stage_emoji(struct stage *stage, const char *name, const char *path);

/* The first two are attachments. */
enum download_kind { DOWNLOAD_FILE, DOWNLOAD_CANVAS, DOWNLOAD_IMAGE, DOWNLOAD_EMOJI_LIST };
struct staged_download {
    enum download_kind kind;
    const char *path; /* In the archive. Its last part must be safe as the name of a file. */
    const char *url;
    int64_t size;       /* In bytes, or 0 if it is unknown. */
    const char *person; /* Optional: the key of the user whom it belongs to. */
};
/* Stage the URL of a file, in case the archive lacks it. */
void stage_download(struct stage *stage, const struct staged_download *download);
/* Stage the URL of an image, and return the image's path in the archive. */
enum { IMAGE_PATH_BYTES = 48 };
const char *stage_image(struct stage *stage, const char *url, const char *person,
                        char path[IMAGE_PATH_BYTES]);

#define SLACK_IN_URL "slack.com/"
#define CHAT_IN_URL "/#chat="

/* Longer texts are split into several messages. The limit leaves room in a message body for JSON
 * escapes and file names. */
enum { STAGE_TEXT_BYTES_MAX = 12000 };
/* Return how many bytes of `text` go into the next message. A long text is split at a line or word
 * boundary if possible. */
size_t stage_piece(struct slice text);

/* Hash a text for comparison, ignoring white space and emoji variation selectors. All URLs that
 * links.c may replace, and their replacements, count as equal. */
int64_t stage_hash(struct slice text);

/* ---- the report of what was skipped or changed ---- */

/* The types of record that the summary counts. */
enum staged_type {
    STAGED_USER,
    STAGED_CHAT,
    STAGED_MEMBER,
    STAGED_MESSAGE,
    STAGED_REACTION,
    STAGED_PIN,
    STAGED_FILE,
    STAGED_OTHER, /* Anything else, such as a custom emoji or a line that is not valid JSON. */
    STAGED_TYPES,
};

/* Set the location in the archive to cite for everything that is staged or reported from now on.
 * Lines count from 1, and line 0 means the whole file. */
void stage_place(struct stage *stage, const char *file, uint64_t line);
/* Like stage_place, but takes the file id from `column` of `row`, and the line from the next
 * column. */
void stage_place_from(struct stage *stage, sqlite3_stmt *row, int column);

/* Report a record that is not imported. Call this instead of staging the record. The summary groups
 * by `reason`, a plural such as "messages without a timestamp". `detail` identifies this record. */
void stage_skip(struct stage *stage, enum staged_type type, const char *reason, const char *detail);
/* Report a detail that is not imported, such as a user's profile photo. Unlike stage_skip, this
 * does not count a skipped record. */
void stage_left_out(struct stage *stage, const char *reason, const char *detail);
/* Report something else that the operator should know. The summary prints "how: reason: count". */
void stage_remark(struct stage *stage, const char *how, const char *reason, const char *detail);

#endif /* ADMIN_IMPORT_STAGE_H_ */
