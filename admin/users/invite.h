/* admin/users/invite.h -- creating an invitation, for `parley invite` and `parley dev`. */
#ifndef ADMIN_USERS_INVITE_H_
#define ADMIN_USERS_INVITE_H_

#include "admin/cli/cli.h"
#include "chatd/accounts/invite.h"

struct invite_options {
    uint64_t uses, days; /* If `days` is 0, the role's default applies. */
    bool admin, guest;
    int64_t guest_until_ms; /* 0 for never. */
    struct invite_channels {
        unsigned count;
        const char *typed[INVITE_GROUPS_MAX];
    } channels;
    const char *url; /* May be empty. */
};

/* Create an invitation. `cli` must be connected, and its task owns *code. Returns 0, or an exit
 * code after printing an error. */
MUST_CHECK int invite_issue(struct cli *cli, const struct invite_options *options,
                            struct slice *code);

#endif /* ADMIN_USERS_INVITE_H_ */
