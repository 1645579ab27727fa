/* chatd/rpc/rights.c -- see rights.h. */
#include "chatd/rpc/rights.h"

static const struct {
    const char *operation;
    struct permission allow;
} ROWS[RIGHTS] = {
#define X(name, text, group, quiet, direct, why) {text, ALLOW(group, quiet, direct, why)},
    RIGHT_TABLE(X)
#undef X
};

const char *right_operation(enum right right)
{
    return right < RIGHTS ? ROWS[right].operation : NULL;
}

bool right_held(enum right right, struct room *room, struct slice user, struct fault *fault)
{
    return permission_held(&ROWS[right].allow, room, user, fault);
}

struct fault right_fault(enum right right)
{
    return permission_fault(&ROWS[right].allow);
}

unsigned right_checks(enum right right, enum role role, bool quiet, struct slice key,
                      struct txn_check out[RIGHT_CHECKS_MAX])
{
    return permission_checks(&ROWS[right].allow, role, quiet, key, out);
}
