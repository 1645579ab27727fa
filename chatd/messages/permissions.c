/* chatd/messages/permissions.c -- see about.h. */
#include "chatd/messages/permissions.h"

#include "chatd/chat/reactions.h"

/* Whether the sender may, as things are; *role is set when that rests on their role. */
static bool may(enum event_kind kind, const struct about_facts *facts, enum role *role)
{
    *role = ROLE_NONE;
    if (facts->kind != EVENT_MSG && !facts->deletable) return false;
    if (kind == EVENT_MSG) return !facts->threaded; /* Also where they read the answers alone. */
    if (!facts->readable) return false;
    if (kind == EVENT_EDIT) return facts->own;
    if (kind != EVENT_DEL || facts->own) return true;
    *role = facts->role;
    return facts->role >= ROLE_ADMIN;
}

void about_checks(enum event_kind kind, seq_t re, const struct about_facts *facts,
                  struct slice member, struct txn_check checks[ABOUT_CHECKS])
{
    enum role role;
    checks[ABOUT_HEAD] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = member};
    checks[ABOUT_THERE] = (struct txn_check){.kind = TXN_IF_NOT_ERASED, .number = re};
    /* Of what they may not read they do not learn whether it is deleted, but for a thread of it. */
    if (!facts->readable && kind != EVENT_MSG) checks[ABOUT_THERE] = checks[ABOUT_HEAD];
    if (!may(kind, facts, &role)) /* Never holds: a member's stream is there. */
        checks[ABOUT_MAY] = (struct txn_check){.kind = TXN_IF_STREAM_ABSENT};
    else if (role != ROLE_NONE)
        checks[ABOUT_MAY] = (struct txn_check){
            .kind = TXN_IF_EQUALS, .key = member, .value = slice_str(role_name(role))};
    else
        checks[ABOUT_MAY] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = member};
}

struct fault about_fault(enum event_kind kind, unsigned failed)
{
    struct fault fault = {0};
    if (failed == ABOUT_MEMBER)
        fault.kind = FAULT_NOCHAT;
    else if (failed == ABOUT_THERE)
        fault.kind = FAULT_GONE;
    else if (failed == ABOUT_HEAD)
        fault.kind = FAULT_HEAD;
    else if (kind == EVENT_MSG)
        (void)fault_set(&fault, FAULT_FIELD,
                        "th must be the seq of a message that is in no thread itself");
    else if (failed != ABOUT_MAY)
        (void)fault_set(&fault, FAULT_BIG, "a message has %d edits, reactions and pins at most",
                        ERASE_DEPENDENTS_MAX);
    else if (kind == EVENT_EDIT)
        (void)fault_set(&fault, FAULT_DENIED, "only messages are edited, by their authors");
    else if (kind == EVENT_DEL)
        (void)fault_set(
            &fault, FAULT_DENIED,
            "only what a member sent can be deleted, by its author, an owner or an admin");
    else
        (void)fault_set(&fault, FAULT_DENIED, "only messages take reactions and pins");
    return fault;
}

/* {"e":"...","on":true}; `on` may be left out. */
void about_body(enum event_kind kind, const struct op *op, struct args *args)
{
    const struct value *body = value_member(op->args, "b");
    const struct value *emoji = value_member(body, "e"), *on = value_member(body, "on");
    bool reaction = kind == EVENT_REACT;
    if (!reaction && kind != EVENT_PIN) return;
    if (reaction && (value_string(emoji).len == 0 || value_string(emoji).len > REACTION_BYTES_MAX))
        args_refuse(args, "b.e", "must be an emoji, 1 to 64 bytes");
    if (on != NULL && !value_is_bool(on)) args_refuse(args, "b.on", "must be true or false");
}
