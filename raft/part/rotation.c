/* raft/part/rotation.c -- see rotation.h. */
#include "raft/part/rotation.h"

#include "log/base/mutant.h"

/* The loop ends because a resumed member either uses some of the resource or stops waiting. */
static void resume_members(struct env_task *task)
{
    struct rotation *rotation = CONTAINER_OF(task, struct rotation, task);
    while (rotation->first != NULL && rotation->has_room(rotation)) {
        struct rotation_member *member = MUTANT(rotation_unfair) ? rotation->last : rotation->first;
        rotation_leave(member);
        rotation->resumed = member;
        member->resume(member);
        rotation->resumed = NULL;
    }
}

void rotation_init(struct rotation *rotation, struct env *env,
                   bool (*has_room)(struct rotation *rotation))
{
    *rotation = (struct rotation){.env = env, .has_room = has_room};
    env_task_init(&rotation->task, ENV_PHASE_WORK, resume_members);
}

bool rotation_admit(struct rotation *rotation, struct rotation_member *member)
{
    if (member->rotation != NULL) return false;
    if (rotation->resumed == member) {
        rotation->resumed = NULL;
        return true;
    }
    if (rotation->first == NULL && rotation->has_room(rotation)) return true;
    CHECK(member->resume != NULL);
    member->rotation = rotation;
    member->next = NULL;
    member->prev = rotation->last;
    *(rotation->last == NULL ? &rotation->first : &rotation->last->next) = member;
    rotation->last = member;
    return false;
}

void rotation_wake(struct rotation *rotation)
{
    if (rotation->first != NULL) env_defer(rotation->env, &rotation->task);
}

void rotation_leave(struct rotation_member *member)
{
    struct rotation *rotation = member->rotation;
    if (rotation == NULL) return;
    *(member->prev == NULL ? &rotation->first : &member->prev->next) = member->next;
    *(member->next == NULL ? &rotation->last : &member->next->prev) = member->prev;
    member->rotation = NULL;
    if (rotation->first == NULL) env_undefer(rotation->env, &rotation->task);
}
