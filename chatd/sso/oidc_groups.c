/* chatd/sso/oidc_groups.c -- see oidc_groups.h. */
#include "chatd/sso/oidc_groups.h"

#include <stdlib.h>

#include "chatd/db/conflicts.h"
#include "chatd/db/user_groups/edit.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

#define AUDITED_AS "single sign-on"

/* A cached user group. Its members are sorted hashes of their ids. */
struct source {
    uint64_t name; /* From oidc_group_hash. */
    size_t first, count;
    bool overflowed;
};

static int compare_hashes(const void *one, const void *other)
{
    const uint64_t *a = one, *b = other;
    return (*a > *b) - (*a < *b);
}

void oidc_groups_close(struct oidc_groups *cache)
{
    buf_free(&cache->sources);
    buf_free(&cache->members);
    cache->version = 0;
}

/* The version is read first, so the cache is never older than it claims. */
static int refresh(struct task *task, struct oidc_groups *cache)
{
    struct stream_head head;
    struct user_group *groups;
    size_t count;
    int err = db_head(task, slice_str(USERGROUPS_STREAM), &head);
    if (err != 0 || head.version == cache->version) return err;
    err = user_groups_read(task, &groups, &count);
    if (err != 0) return err;
    cache->version = head.version;
    cache->sources.len = cache->members.len = 0;
    for (const struct user_group *group = groups; group < groups + count; group++) {
        if (group->oidc.len == 0) continue;
        const struct source source = {oidc_group_hash(group->oidc),
                                      cache->members.len / sizeof(uint64_t), group->users_count,
                                      group->omitted_count > 0};
        buf_put(&cache->sources, &source, sizeof(source));
        for (unsigned i = 0; i < group->users_count; i++)
            buf_put(&cache->members, &(uint64_t){hash64(group->users[i])}, sizeof(uint64_t));
        if (source.count > 0)
            qsort((uint64_t *)cache->members.data + source.first, source.count, sizeof(uint64_t),
                  compare_hashes);
    }
    return 0;
}

static bool is_current(const struct oidc_groups *cache, struct slice user,
                       const struct oidc_person *person)
{
    uint64_t hash = hash64(user);
    for (size_t i = 0; i < cache->sources.len / sizeof(struct source); i++) {
        const struct source *source = (const struct source *)cache->sources.data + i;
        bool member = source->count > 0 &&
                      bsearch(&hash, (const uint64_t *)cache->members.data + source->first,
                              source->count, sizeof(hash), compare_hashes) != NULL;
        if (member != oidc_person_in(person, source->name) && (member || !source->overflowed))
            return false;
    }
    return true;
}

static int try_sync(struct task *task, struct slice user, const struct oidc_person *person)
{
    struct user_group *groups;
    size_t count, changed = 0;
    bool erased;
    int err = users_have(task, &user, 1, USER_ERASED, &erased);
    if (err == 0) err = user_groups_read(task, &groups, &count);
    if (err != 0) return err;
    for (size_t i = 0; i < count; i++) {
        struct user_group group = groups[i];
        if (group.oidc.len == 0) continue;
        bool member = !erased && oidc_person_in(person, oidc_group_hash(group.oidc));
        bool moved = user_group_set_member(task, &group, user, member);
        bool omitted = member && !slice_in(user, group.users, group.users_count);
        if (!moved && (!omitted || group.omitted_count > 0)) continue;
        group.omitted_count = omitted;
        groups[changed++] = group;
    }
    count = changed;
    err = user_groups_store(task, groups, &count, AUDITED_AS);
    return err == 0 && count < changed ? ERR_REJECTED : err;
}

int oidc_groups_wanted(struct task *task, bool *wanted)
{
    const struct task_block *mark = task_mark(task);
    struct user_group *groups;
    size_t count;
    int err = user_groups_list(task, &groups, &count);
    *wanted = false;
    for (size_t i = 0; i < count; i++)
        *wanted |= groups[i].oidc.len > 0;
    task_free_since(task, mark);
    return err;
}

int oidc_groups_sync(struct task *task, struct oidc_groups *cache, struct slice user,
                     const struct oidc_person *person)
{
    if (!person->groups_known) return 0;
    const struct task_block *mark = task_mark(task);
    int err = cache != NULL ? refresh(task, cache) : 0;
    if (err == 0 && (cache == NULL || !is_current(cache, user, person)))
        err = RETRY_CONFLICTS(task, try_sync(task, user, person));
    task_free_since(task, mark);
    return err;
}
