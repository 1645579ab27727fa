/* admin/import/source.h -- the interface to the readers of Slack and Mattermost exports.
 *
 * Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_SOURCE_H_
#define ADMIN_IMPORT_SOURCE_H_

#include "admin/import/archive.h"
#include "log/base/bytes.h"

struct source {
    const char *name; /* User and chat ids are derived from this, so never change it. */
    /* The keys of users and chats are globally unique, not just unique within one server. */
    bool unique_keys;
    bool is_slack; /* Links have Slack's form, and files are downloaded. */
    /* Stage the whole archive. Returns 0, or prints an error and returns an exit code. */
    int (*read)(struct archive *archive);
};

extern const struct source SOURCE_SLACK, SOURCE_MATTERMOST;

/* Find the export in the archive, make all paths relative to its folder, and set *source. Returns
 * 0, or an exit code after printing an error. */
MUST_CHECK int source_recognize(struct archive *archive, const struct source **source);

/* Whether the host is slack.com or one of its subdomains. */
static inline bool source_is_slack_host(struct slice host)
{
    size_t len = strlen(".slack.com");
    return slice_is_nocase(host, "slack.com") ||
           (host.len > len && slice_is_nocase(slice_from(host, host.len - len), ".slack.com"));
}

/* Each attachment is also listed in the `entries` table under this prefix plus its Slack file
 * id. */
#define SLACK_FILE_BY_ID "/file/"
/* Matches "/" and the path of a downloaded attachment, which has a Slack file id in it. */
#define SLACK_ATTACHMENTS "*/F[0-9A-Z][0-9A-Z]*"

/* Return the kind for a public channel that only some teams or workspaces could see. */
static inline enum staged_kind source_limited_channel(struct archive *archive, const char *title)
{
    if (!archive->keep_public)
        stage_remark(archive->stage, "made private",
                     "public channels of one of several workspaces or teams (see --keep-public)",
                     title);
    return STAGED_LIMITED;
}

/* Reasons for skipping a record, shared by all sources. */
#define SKIP_SYSTEM_MESSAGES "notices, such as who joined"
#define SKIP_UNDATED "messages without a valid timestamp"
#define SKIP_EMOJI "pictures of custom emoji"
#define SKIP_REACTIONS "reactions without a user or an emoji"
#define SKIP_NAMELESS_USERS "users without an id"
#define SKIP_NAMELESS_CHATS "chats without an id or a name"
#define SKIP_ADMINS "administrator roles"

/* Placeholder text for an empty message that is imported because it has replies. */
#define EMPTY_ROOT "(no text)"

#endif /* ADMIN_IMPORT_SOURCE_H_ */
