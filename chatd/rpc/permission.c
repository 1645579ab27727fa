/* chatd/rpc/permission.c -- see permission.h. */
#include "chatd/rpc/permission.h"

bool permission_held(const struct permission *permission, struct room *room, struct slice user,
                     struct fault *fault)
{
    enum role role = room_role(room, user);
    bool direct = chat_parse(room_chat(room), NULL, NULL) == CHAT_DIRECT;
    bool lacks_admins = room->about.rules.group_dm && permission->group > ROLE_MEMBER;
    enum role least = direct || lacks_admins           ? permission->direct
                      : room->about.rules.admins_write ? permission->announcements
                                                       : permission->group;
    bool frozen = room->about.archived && permission->group == ROLE_MEMBER;
    if (role >= least && !frozen) return true;
    if (role == ROLE_NONE)
        *fault = (struct fault){.kind = FAULT_NOCHAT};
    else if (frozen)
        *fault = (struct fault){.kind = FAULT_DENIED, .msg = WHY_ARCHIVED};
    else if (lacks_admins)
        *fault = (struct fault){.kind = FAULT_DENIED, .msg = WHY_GROUP_DM};
    else if (direct)
        (void)fault_set(
            fault, FAULT_DENIED,
            "a direct chat always has the same two members, and has no title or settings");
    else
        *fault = permission_fault(permission);
    return false;
}

struct fault permission_fault(const struct permission *permission)
{
    struct fault fault = {0};
    (void)fault_set(&fault, FAULT_DENIED, "%s", permission->why);
    return fault;
}

unsigned permission_checks(const struct permission *permission, enum role role, bool announcements,
                           struct slice key, struct txn_check out[PERMISSION_CHECKS_MAX])
{
    CHECK(permission->group <= ROLE_MEMBER &&
          permission->announcements <= ROLE_ADMIN); /* No caller needs higher roles. */
    unsigned count = 0;
    if (permission->group == ROLE_MEMBER)
        out[count++] = (struct txn_check){
            .kind = TXN_IF_DIFFERS, .key = key, .value = slice_str(role_name(ROLE_READER))};
    if (permission->announcements == permission->group) return count;
    if (role >= ROLE_ADMIN)
        out[count++] = (struct txn_check){
            .kind = TXN_IF_DIFFERS, .key = key, .value = slice_str(role_name(ROLE_MEMBER))};
    else if (announcements) /* The user is not an admin, so add a check that always fails. */
        out[count++] = (struct txn_check){.kind = TXN_IF_STREAM_ABSENT};
    else
        out[count++] = (struct txn_check){
            .kind = TXN_IF_EQUALS, .key = slice_str(CHAT_KIND), .value = slice_str(KIND_GROUP)};
    return count;
}
