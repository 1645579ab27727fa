/* chatd/sync/features.c -- see features.h. */
#include "chatd/sync/features.h"

#include "chatd/accounts/qr_request.h"
#include "chatd/chat/reactions.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/db/org_profile.h"
#include "chatd/db/timers.h"
#include "chatd/db/user_groups.h"
#include "chatd/proto/out.h"
#include "chatd/sync/op_drafts.h"
#include "chatd/worker.h"
#include "log/base/level.h"

/* Operations left out of `feat`, because every server version supports them or another feature name
 * covers them. */
static const char *const UNANNOUNCED[] = {
    "hello",      "auth",     "send",         "open",       "close",        "hist",
    "mark",       "note",     "inbox",        "pres.watch", "pres.unwatch", "chat.new",
    "chat.get",   "chat.set", "chat.members", "chat.add",   "chat.kick",    "chat.leave",
    "chat.unban", "push.get", "push.add",     "push.drop",  "push.set"};

/* Features that are not operations: event kinds for `send`, fields, roles, settings and
 * transports. */
#define EXTENSIONS                                                                             \
    "\"edit\",\"del\",\"react\",\"pin\",\"call\",\"key\",\"ment\",\"media\",\"note.to\","      \
    "\"reader\",\"settings.pace\",\"settings.send\",\"http\",\"stream\",\"signin\",\"files\"," \
    "\"push\",\"lean\""

static bool has_search(const struct front *front)
{
    return front->index != NULL || front->config->index.others_count > 0;
}

static bool has_bucket(const struct front *front)
{
    return front->config->files.in_s3;
}

static bool has_previews(const struct front *front)
{
    return !front->config->no_previews;
}

static bool has_sso(const struct front *front)
{
    return front->oidc != NULL;
}

static bool has_email(const struct front *front)
{
    return front->config->mail.server != NULL;
}

/* Features that are announced only from a certain cluster level, or if the front-end's settings
 * enable them. */
static const struct {
    const char *name;
    unsigned level;
    bool (*enabled)(const struct front *front);
} CONDITIONAL[] = {
    {"fold", LEVEL_LISTS, NULL},
    {"hist.batch", LEVEL_LISTS, NULL},
    {"th", LEVEL_LISTS, NULL},
    {"th.broadcast", LEVEL_FILTERS, NULL},
    {"chat.thread", LEVEL_LISTS, NULL},
    {"threads", LEVEL_LISTS, NULL},
    {"pins", LEVEL_LISTS, NULL},
    {"report", LEVEL_LISTS, NULL},
    {"reports", LEVEL_LISTS, NULL},
    {"report.close", LEVEL_LISTS, NULL},
    {"fwd", LEVEL_LISTS, NULL},
    {"find", LEVEL_LISTS, has_search},
    {"guests", LEVEL_GUESTS, NULL},
    {"thread.mark", LEVEL_THREAD_READS, NULL},
    {"activity", LEVEL_THREAD_READS, NULL},
    {"activity.reactions", LEVEL_REACTION_TAGS, NULL},
    {"saved", LEVEL_WORKPLACE, NULL},
    {"saved.set", LEVEL_WORKPLACE, NULL},
    {"me.prefs", LEVEL_WORKPLACE, NULL},
    {"action", LEVEL_OUTBOX, NULL},
    {"action.take", LEVEL_OUTBOX, NULL},
    {"poll.get", LEVEL_LISTS, NULL},
    {"quiet_days", LEVEL_QUIET_DAYS, NULL},
    {"ment.online", LEVEL_WORKPLACE, NULL},
    {"report.delete", LEVEL_DELETE_ANY, NULL},
    {"webhook.add", LEVEL_WORKPLACE, NULL},
    {"command.add", LEVEL_WORKPLACE, NULL},
    {"del.any", LEVEL_DELETE_ANY, NULL},
    {"factor", LEVEL_WORKPLACE, NULL},
    {"qr", LEVEL_QR_LOGIN, NULL},
    {"me.photo", LEVEL_WORKPLACE, NULL},
    {"org.get", LEVEL_WORKPLACE, NULL},
    {"org.set", LEVEL_WORKPLACE, NULL},
    {"meeting_link", LEVEL_MEETING_LINK, NULL},
    {"chat.archive", LEVEL_WORKPLACE, NULL},
    {"chat.unarchive", LEVEL_WORKPLACE, NULL},
    {"chat.delete", LEVEL_WORKPLACE, NULL},
    {"timers", LEVEL_TIMERS, NULL},
    {"timer.remind", LEVEL_TIMERS, NULL},
    {"timer.send", LEVEL_TIMERS, NULL},
    {"timer.set", LEVEL_TIMERS, NULL},
    {"timer.cancel", LEVEL_TIMERS, NULL},
    {"timer.repeat", LEVEL_SERIES, NULL},
    {"mention.mark", LEVEL_KEPT, NULL},
    {"mention.send", LEVEL_KEPT, NULL},
    {"mark.range", LEVEL_SEEN_RANGES, NULL},
    {"usergroups", LEVEL_USER_GROUPS, NULL},
    {"usergroup.set", LEVEL_USER_GROUPS, NULL},
    {"usergroup.get", LEVEL_USER_GROUPS, NULL},
    {"usergroup.members", LEVEL_USER_GROUPS, NULL},
    {"usergroup.reach", LEVEL_USER_GROUPS, NULL},
    {"usergroup.delete", LEVEL_USER_GROUPS, NULL},
    {"emoji.add", LEVEL_CUSTOM_EMOJI, NULL},
    {"emoji.list", LEVEL_CUSTOM_EMOJI, NULL},
    {"emoji.get", LEVEL_CUSTOM_EMOJI, NULL},
    {"emoji.remove", LEVEL_CUSTOM_EMOJI, NULL},
    {"emoji.large", LEVEL_LARGE_EMOJI, NULL},
    {"drafts", LEVEL_DRAFTS, NULL},
    {"draft.set", LEVEL_DRAFTS, NULL},
    {"file.put", 0, has_bucket},
    {"link.get", 0, has_previews},
    {"oidc.link", 0, has_sso},
    {"confirm", 0, has_email},
    {"find.or", LEVEL_LISTS, has_search},
    {"chat.encrypt", LEVEL_ENCRYPTION, NULL},
    {"keys.upload", LEVEL_ENCRYPTION, NULL},
    {"keys.remove", LEVEL_ENCRYPTION, NULL},
    {"keys.identity", LEVEL_ENCRYPTION, NULL},
    {"keys.secret", LEVEL_ENCRYPTION, NULL},
    {"keys.sign", LEVEL_ENCRYPTION, NULL},
    {"keys.mine", LEVEL_ENCRYPTION, NULL},
    {"keys.query", LEVEL_ENCRYPTION, NULL},
    {"keys.claim", LEVEL_ENCRYPTION, NULL},
    {"keys.send", LEVEL_ENCRYPTION, NULL},
    {"keys.receive", LEVEL_ENCRYPTION, NULL},
    {"keys.backup", LEVEL_ENCRYPTION, NULL},
    {"keys.restore", LEVEL_ENCRYPTION, NULL},
};

void features_of_operations(const struct op_row rows[], size_t count, struct buf *out)
{
    for (const struct op_row *row = rows; row < rows + count; row++) {
        bool always = !(row->flags & OP_NAMESPACE);
        for (size_t i = 0; i < ARRAY_COUNT(UNANNOUNCED); i++)
            always &= strcmp(row->name, UNANNOUNCED[i]) != 0;
        for (size_t i = 0; i < ARRAY_COUNT(CONDITIONAL); i++)
            always &= strcmp(row->name, CONDITIONAL[i].name) != 0;
        if (always) out_string(out, slice_str(row->name));
    }
}

unsigned features_level(const struct worker *worker)
{
    return client_partitions(worker->client) > 0 ? client_level(worker->client) : LEVEL_MAX;
}

void features_write(const struct worker *worker, struct buf *out)
{
    const struct front *front = worker->front;
    unsigned level = features_level(worker);
    out_array(out);
    out_raw(out, slice_str(EXTENSIONS));
    if (front->operations.len > 0) out_raw(out, front->operations);
    for (size_t i = 0; i < ARRAY_COUNT(CONDITIONAL); i++)
        if (level >= CONDITIONAL[i].level &&
            (CONDITIONAL[i].enabled == NULL || CONDITIONAL[i].enabled(front)))
            out_string(out, slice_str(CONDITIONAL[i].name));
    out_array_end(out);
}
