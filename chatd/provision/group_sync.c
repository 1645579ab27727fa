/* chatd/provision/group_sync.c -- see group_sync.h. */
#include "chatd/provision/group_sync.h"

#include "chatd/db/audit.h"
#include "log/base/bytes.h"

int group_sync_begin(struct task *task, struct group_sync *sync, struct ldap_request *request)
{
    size_t count;
    int err = user_groups_read(task, &sync->stored, &count);
    if (err != 0 || count == 0) return err;
    sync->planned = task_alloc(task, count * sizeof(*sync->planned));
    request->groups = task_alloc(task, count * sizeof(*request->groups));
    for (size_t i = 0; i < count; i++) {
        struct user_group group = sync->stored[i];
        if (group.dn.len == 0) continue;
        request->groups[request->groups_count++] =
            (struct ldap_group){.dn = task_copy(task, group.dn).data, .members = task_buf(task)};
        sync->stored[sync->count] = group;
        group.omitted_count = group.users_count = 0;
        group.users = task_alloc(task, USER_GROUP_MEMBERS_MAX * sizeof(*group.users));
        sync->planned[sync->count++] = group;
    }
    return 0;
}

void group_sync_add(struct task *task, struct group_sync *sync, const struct ldap_request *request,
                    const struct ldap_person *person, struct slice user)
{
    for (size_t i = 0; i < sync->count; i++) {
        struct user_group *group = &sync->planned[i];
        if (!ldap_group_has(request, &request->groups[i], person)) continue;
        if (group->users_count < USER_GROUP_MEMBERS_MAX)
            group->users[group->users_count++] = task_copy(task, user);
        else
            group->omitted_count++;
    }
}

static bool is_same(const struct user_group *a, const struct user_group *b)
{
    bool same = a->sync == b->sync && a->omitted_count == b->omitted_count &&
                a->users_count == b->users_count;
    for (unsigned i = 0; same && i < a->users_count; i++)
        same = slice_equal(a->users[i], b->users[i]);
    return same;
}

void group_sync_compare(struct group_sync *sync, const struct ldap_request *request)
{
    sync->count = 0;
    for (size_t i = 0; i < request->groups_count; i++) {
        bool complete = request->groups[i].complete;
        struct user_group group = complete ? sync->planned[i] : sync->stored[i];
        group.sync = complete ? GROUP_SYNC_OK : GROUP_SYNC_FAILED;
        if (!is_same(&group, &sync->stored[i])) sync->planned[sync->count++] = group;
    }
}

static void audit_ended(void *task)
{
    task_wake(task, 0);
}

static int store(struct task *task, const struct user_group *group, const char *source)
{
    if (group->sync == GROUP_SYNC_FAILED) return db_commit(user_group_txn(task, group));
    struct audit *audit = audit_make(&(struct audit_event){.by_operator = true,
                                                           .by = slice_str(source),
                                                           .what = slice_str("usergroup.set"),
                                                           .how = user_group_text(task, group)});
    audit_begin(audit, task->client, task_wake, task);
    int err = task_wait(task);
    if (err == 0) err = db_commit(user_group_txn(task, group));
    audit_end(audit, err, audit_ended, task);
    (void)task_wait_all(task, 1);
    return err;
}

int group_sync_apply(struct task *task, struct group_sync *sync, const char *source)
{
    size_t count = sync->count;
    sync->count = 0;
    for (size_t i = 0; i < count; i++) {
        int err = store(task, &sync->planned[i], source);
        if (err == 0) sync->planned[sync->count++] = sync->planned[i];
        if (err != 0 && err != ERR_REJECTED) return err;
    }
    return 0;
}
