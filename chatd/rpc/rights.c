/* chatd/rpc/rights.c -- see rights.h. */
#include "chatd/rpc/rights.h"

struct right_row {
    const char *operation;
    enum role group, quiet, direct;
    const char *why;
};

static const struct right_row ROWS[RIGHTS] = {
#define X(name, text, group, quiet, direct, why) \
    {text, (enum role)ROLE_##group, (enum role)ROLE_##quiet, (enum role)ROLE_##direct, why},
    RIGHT_TABLE(X)
#undef X
};

const char *right_operation(enum right right)
{
    return right < RIGHTS ? ROWS[right].operation : NULL;
}

bool right_held(enum right right, struct room *room, struct slice user, struct fault *fault)
{
    CHECK(right < RIGHTS);
    const struct right_row *row = &ROWS[right];
    enum role role = room_role(room, user);
    bool direct = chat_parse(room_chat(room), NULL, NULL) == CHAT_DIRECT;
    enum role least = direct                           ? row->direct
                      : room->about.rules.admins_write ? row->quiet
                                                       : row->group;
    if (role >= least) return true;
    if (role == ROLE_NONE)
        *fault = (struct fault){.kind = FAULT_NOCHAT};
    else if (direct)
        (void)fault_set(fault, FAULT_DENIED,
                        "a direct chat has two members for ever, no title and no settings");
    else
        *fault = right_fault(right);
    return false;
}

struct fault right_fault(enum right right)
{
    struct fault fault = {0};
    (void)fault_set(&fault, FAULT_DENIED, "%s", ROWS[right].why);
    return fault;
}

unsigned right_checks(enum right right, enum role role, bool quiet, struct slice key,
                      struct txn_check out[RIGHT_CHECKS_MAX])
{
    const struct right_row *row = &ROWS[right];
    CHECK(row->group <= ROLE_MEMBER && row->quiet <= ROLE_ADMIN); /* All that is asked for. */
    unsigned count = 0;
    if (row->group == ROLE_MEMBER)
        out[count++] = (struct txn_check){
            .kind = TXN_IF_DIFFERS, .key = key, .value = slice_str(role_name(ROLE_READER))};
    if (row->quiet == row->group) return count;
    if (role >= ROLE_ADMIN)
        out[count++] = (struct txn_check){
            .kind = TXN_IF_DIFFERS, .key = key, .value = slice_str(role_name(ROLE_MEMBER))};
    else if (quiet) /* Never holds: the stream is there. */
        out[count++] = (struct txn_check){.kind = TXN_IF_STREAM_ABSENT};
    else
        out[count++] = (struct txn_check){
            .kind = TXN_IF_EQUALS, .key = slice_str(CHAT_KIND), .value = slice_str(KIND_GROUP)};
    return count;
}
