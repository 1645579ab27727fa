/* chatd/messages/permissions.c -- see permissions.h. */
#include "chatd/messages/permissions.h"

const struct permission *send_permission(enum event_kind kind)
{
    /* The roles are for a group, for an announcement group and for a direct chat. */
    static const struct permission BY_KIND[] = {
        [EVENT_MSG] = ALLOW_WRITERS,
        [EVENT_EDIT] = ALLOW_WRITERS,
        [EVENT_DEL] = ALLOW_MEMBERS,
        [EVENT_REACT] = ALLOW(MEMBER, MEMBER, MEMBER, "readers cannot add reactions"),
        [EVENT_PIN] = ALLOW(MEMBER, ADMIN, MEMBER,
                            "your role does not allow you to pin messages in this chat"),
        [EVENT_CALL] =
            ALLOW(MEMBER, ADMIN, MEMBER, "your role does not allow you to join calls in this chat"),
        [EVENT_NONE] = ALLOW_MEMBERS,
    };
    return &BY_KIND[kind];
}

bool may_mention_all(enum role role, size_t members_count)
{
    return role >= ROLE_ADMIN || members_count <= MENTION_ALL_MEMBERS_MAX;
}

enum verdict target_verdict(enum event_kind kind, enum role role, const struct target *target)
{
    if (target->kind != EVENT_MSG && !target->deletable) return VERDICT_DENIED;
    /* Threads do not nest. A member who joined after a message may still reply in its thread. */
    if (kind == EVENT_MSG) return target->threaded ? VERDICT_DENIED : VERDICT_ALLOWED;
    if (!target->readable) return VERDICT_DENIED;
    if (target->own) return VERDICT_ALLOWED;
    /* Only the author may edit a message. The author, owners and admins may delete it. */
    if (kind == EVENT_EDIT) return VERDICT_DENIED;
    if (kind == EVENT_DEL) return role >= ROLE_ADMIN ? VERDICT_BY_ROLE : VERDICT_DENIED;
    return VERDICT_ALLOWED;
}

struct fault target_fault(enum event_kind kind)
{
    switch (kind) {
        case EVENT_MSG:
            return (struct fault){
                .kind = FAULT_FIELD,
                .msg = "th must be the seq of a message that is not itself in a thread"};
        case EVENT_EDIT:
            return (struct fault){.kind = FAULT_DENIED,
                                  .msg = "you can edit only messages, and only your own"};
        case EVENT_DEL:
            return (struct fault){.kind = FAULT_DENIED,
                                  .msg =
                                      "only something that a member sent can be deleted, and only "
                                      "by its author, the owner or an admin"};
        default:
            return (struct fault){.kind = FAULT_DENIED,
                                  .msg = "only messages can have reactions or be pinned"};
    }
}
