/* chatd/admin/group_view.h -- what an administrator of the organization may know about a group.
 *
 * Being an administrator gives no access to private groups. An administrator sees only open groups,
 * and groups that they are a member of.
 *
 * Thread: the task's. Errors: those of db_query. */
#ifndef CHATD_ADMIN_GROUP_VIEW_H_
#define CHATD_ADMIN_GROUP_VIEW_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"

struct group_view {
    bool visible;
    struct slice title; /* In the task's memory. Empty unless the group is visible. */
};

static inline int group_view_read(struct task *task, struct slice group, struct slice admin,
                                  struct group_view *out)
{
    struct item_view settings, member, title = {0};
    int err = db_get(task, group, slice_str(CHAT_SETTINGS), &settings);
    if (err == 0) err = db_get(task, group, db_name(task, CHAT_MEMBER, admin), &member);
    if (err != 0) return err;
    bool open = settings.version != 0 && chat_rules_of(task_copy(task, settings.value).data).open;
    out->visible = chat_parse(group, NULL, NULL) == CHAT_GROUP && (open || member.version != 0);
    if (out->visible) err = db_get(task, group, slice_str(CHAT_TITLE), &title);
    out->title = title.value;
    return err;
}

#endif /* CHATD_ADMIN_GROUP_VIEW_H_ */
