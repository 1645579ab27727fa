/* chatd/chat/old_dm.c -- see old_dm.h. */
#include "chatd/chat/old_dm.h"

#include "chatd/db/group_dm.h"
#include "chatd/proto/out.h"

/* Check whether the group's id is the hash of its initial members, which marks an old group direct
 * message. Returns OLD_DM_MAYBE if the initial members are uncertain. The cache does not show when
 * former members joined, or whether current members have rejoined. */
static enum old_dm examine_members(const struct room *room)
{
    struct founders founders = {0};
    size_t certain = 0, all = 0;
    for (const struct room_member *at = room->members.first; at != NULL; at = at->next) {
        if (!room_was_member(at)) continue;
        if (!at->member || at->value.joined == 1)
            founders_add(&founders, (struct slice){at->user, at->user_len});
        certain += at->member && at->value.joined == 1;
        all++;
    }
    if (founders_match(&founders, room_chat(room))) return OLD_DM_YES;
    return certain == all || certain > GROUP_DM_MEMBERS_MAX ? OLD_DM_NO : OLD_DM_MAYBE;
}

static enum old_dm examine(struct room *room)
{
    struct room_about *about = &room->about;
    if (about->rules.group_dm || about->rules.open || about->old_dm == OLD_DM_NO ||
        about->version == 0 || chat_parse(room_chat(room), NULL, NULL) != CHAT_GROUP)
        return OLD_DM_NO;
    if (about->imported && about->settings == NULL) return OLD_DM_YES;
    if (about->title != NULL) return OLD_DM_NO;
    if (!room->loaded || room->change.torn) return OLD_DM_MAYBE;
    if (about->old_dm == OLD_DM_UNKNOWN) about->old_dm = examine_members(room);
    return about->old_dm;
}

bool old_dm_suspected(struct room *room)
{
    return examine(room) != OLD_DM_NO;
}

void old_dm_rule_out(struct room *room)
{
    if (room != NULL) room->about.old_dm = OLD_DM_NO;
}

void room_write_direct(struct room *room, struct buf *out)
{
    bool direct = room->about.rules.group_dm || examine(room) == OLD_DM_YES;
    if (direct || room->about.title == NULL) out_key_bool(out, "direct", direct);
}
