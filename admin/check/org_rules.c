/* admin/check/org_rules.c -- the rules for the organization's data, and for the outbox. See
 * rules.h. */
#include "admin/check/rules.h"
#include "chatd/admin/retention.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/db/directory.h"
#include "chatd/db/outbox/queue.h"
#include "chatd/outbox/kinds.h"
#include "log/base/bytes.h"

/* The rules of the subject's own stream cover the entry if that stream exists. */
static int entry_has_subject(struct task *task, struct probe *probe)
{
    struct stream_head head;
    int err = db_head(task, probe->subject, &head);
    if (err != 0 || head.version != 0) return err;
    return directory_verify(task, probe->subject, probe->repair, &probe->difference);
}

static int profile_has_photo(struct task *task, struct probe *probe)
{
    const char *key = slice_is(probe->stream, ORG_STREAM) ? ORG_LOGO : USER_PHOTO;
    struct item_view shown, stored;
    int err = db_get(task, probe->stream, slice_str(key), &shown);
    if (err == 0)
        err = db_get(task, photo_stream(task, probe->stream), slice_str(PHOTO_PATH), &stored);
    if (err != 0 || !probe_differs(probe, !slice_equal(shown.value, stored.value),
                                   shown.version + stored.version))
        return err;
    return PHOTO_INTENT.run(task, &(struct intent){.subject = probe->stream});
}

static int emoji_are_announced(struct task *task, struct probe *probe)
{
    struct item_view announced;
    struct store_query list;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(ORG_EMOJI), &announced);
    if (err == 0) err = custom_emoji_list(task, &list);
    if (err != 0) return err;
    struct slice rows = buf_bytes(&list.rows);
    bool differs =
        !slice_equal(announced.value, rows.len > 0 ? custom_emoji_hash(task, rows) : rows);
    return probe_differs(probe, differs, list.head.version) ? custom_emoji_publish(task) : 0;
}

/* Nothing shows which policy an earlier version meant to set, and a wrong guess would delete
 * messages. So the operator must decide. */
static int partitions_share_retention(struct task *task, struct probe *probe)
{
    uint64_t groups_ms, direct_ms;
    bool partial = false;
    int err = retention_default(task, RETENTION_GROUPS, &groups_ms, &partial);
    if (err == 0) err = retention_default(task, RETENTION_DIRECT, &direct_ms, &partial);
    if (err == 0) (void)probe_differs(probe, partial, groups_ms + direct_ms);
    return err;
}

/* An intent that is in the retry queue needs no repair. */
static int intent_is_queued(struct task *task, struct probe *probe)
{
    struct intent intent = {.stream = probe->stream};
    struct item_view entry = {0};
    if (!intent_parse_key(db_name(task, INTENT_KEY, probe->subject), &intent)) return 0;
    int err = db_get(task, slice_str(OUTBOX_STREAM), outbox_key(task, &intent), &entry);
    if (err == 0 && entry.version == 0) err = intent_load(task, &intent);
    if (err != 0 || !probe_differs(probe, intent.version != 0, intent.version)) return err;
    return outbox_enqueue(task, &intent);
}

#define ORPHAN "directory", "the directory lists a user or channel that does not exist"
#define PHOTO "photo", "the profile does not show the stored photo or logo"

const struct check_rule ORG_RULES[] = {
    {ORPHAN, DIRECTORY_GROUPS, DIRECTORY_SUBJECT, .run = entry_has_subject},
    {ORPHAN, DIRECTORY_PEOPLE, DIRECTORY_SUBJECT, .run = entry_has_subject},
    {PHOTO, USER_STREAM, .run = profile_has_photo},
    {PHOTO, ORG_STREAM, .run = profile_has_photo},
    {"emoji", "a change of the custom emoji was not announced", CUSTOM_EMOJI_STREAM,
     .run = emoji_are_announced},
    {"outbox", "no front-end is finishing this change", NULL, INTENT_KEY, .run = intent_is_queued},
    {0},
};

const struct check_rule RETENTION_RULE = {
    "retention",
    "the partitions have different default policies; set one with `parley org retention`",
    RULE_STREAMS, .run = partitions_share_retention};
