/* chatd/provision/group_sync.c -- see group_sync.h. */
#include "chatd/provision/group_sync.h"

#include <stdlib.h>

#include "chatd/db/user_groups/edit.h"
#include "log/base/bytes.h"

struct linked_group {
    struct user_group stored; /* Its users are sorted. */
    bool *stays;              /* Indexed like stored.users. */
    struct slice *newcomers;  /* The first USER_GROUP_MEMBERS_MAX of them. */
    size_t newcomers_count;
};

static int compare_users(const void *one, const void *other)
{
    return slice_compare(*(const struct slice *)one, *(const struct slice *)other);
}

int group_sync_begin(struct task *task, struct group_sync *sync, struct ldap_request *request)
{
    size_t count;
    int err = user_groups_read(task, &sync->planned, &count);
    if (err != 0 || count == 0) return err;
    sync->linked = task_alloc(task, count * sizeof(*sync->linked));
    request->groups = task_alloc(task, count * sizeof(*request->groups));
    for (size_t i = 0; i < count; i++) {
        struct user_group group = sync->planned[i];
        if (group.dn.len == 0) continue;
        qsort(group.users, group.users_count, sizeof(*group.users), compare_users);
        sync->linked[request->groups_count] = (struct linked_group){
            group, task_alloc(task, (group.users_count + 1) * sizeof(bool)),
            .newcomers = task_alloc(task, USER_GROUP_MEMBERS_MAX * sizeof(struct slice))};
        request->groups[request->groups_count++] =
            (struct ldap_group){.dn = task_copy(task, group.dn).data, .members = task_buf(task)};
    }
    return 0;
}

void group_sync_add(struct task *task, struct group_sync *sync, const struct ldap_request *request,
                    const struct ldap_person *person, struct slice user)
{
    for (size_t i = 0; i < request->groups_count; i++) {
        struct linked_group *group = &sync->linked[i];
        if (person != NULL && !ldap_group_has(request, &request->groups[i], person)) continue;
        const struct slice *member = bsearch(&user, group->stored.users, group->stored.users_count,
                                             sizeof(user), compare_users);
        if (member != NULL)
            group->stays[member - group->stored.users] = true;
        else if (person != NULL && group->newcomers_count++ < USER_GROUP_MEMBERS_MAX)
            group->newcomers[group->newcomers_count - 1] = task_copy(task, user);
    }
}

/* Members come before newcomers, so that nobody loses their channels because a group is too large.
 * Returns whether the members have changed. */
static bool plan_members(struct task *task, const struct linked_group *linked,
                         struct user_group *group)
{
    size_t added = 0;
    group->users = task_alloc(task, USER_GROUP_MEMBERS_MAX * sizeof(*group->users));
    group->users_count = 0;
    for (unsigned i = 0; i < linked->stored.users_count; i++)
        if (linked->stays[i]) group->users[group->users_count++] = linked->stored.users[i];
    while (added < linked->newcomers_count && group->users_count < USER_GROUP_MEMBERS_MAX)
        group->users[group->users_count++] = linked->newcomers[added++];
    qsort(group->users, group->users_count, sizeof(*group->users), compare_users);
    group->omitted_count = linked->newcomers_count - added;
    return added > 0 || group->users_count != linked->stored.users_count ||
           group->omitted_count != linked->stored.omitted_count;
}

void group_sync_compare(struct task *task, struct group_sync *sync,
                        const struct ldap_request *request)
{
    for (size_t i = 0; i < request->groups_count; i++) {
        const struct linked_group *linked = &sync->linked[i];
        struct user_group group = linked->stored;
        bool complete = request->groups[i].complete;
        bool changed = complete && plan_members(task, linked, &group);
        group.sync = complete ? GROUP_SYNC_OK : GROUP_SYNC_FAILED;
        if (changed || group.sync != linked->stored.sync) sync->planned[sync->count++] = group;
    }
}

int group_sync_apply(struct task *task, struct group_sync *sync, const char *source)
{
    return user_groups_store(task, sync->planned, &sync->count, source);
}
