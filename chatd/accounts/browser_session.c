/* chatd/accounts/browser_session.c -- see owner.h. */
#include "chatd/accounts/browser_session.h"

bool owner_open(struct owner *owner, struct slice cookie)
{
    if (!access_cookie(cookie, &owner->claims)) return false;
    const struct slice own = KEY_IN(owner->key, USER_BROWSER, slice_str(owner->claims.mark));
    owner->stream = user_stream(owner->name, slice_str(owner->claims.user));
    owner->checks[0] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = own};
    owner->checks[1] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    owner->checks[2] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = slice_str(USER_ACCOUNT)};
    return true;
}
