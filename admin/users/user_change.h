/* admin/users/user_change.h -- shared code for commands that change a user's attributes. */
#ifndef ADMIN_USERS_USER_CHANGE_H_
#define ADMIN_USERS_USER_CHANGE_H_

#include "admin/users/people.h"
#include "chatd/admin/user_state.h"

struct user_change {
    struct user_state state;
    bool allow_new; /* The user need not have logged in yet. */
    bool restricts; /* The change revokes rights, so find the user with people_find_to_restrict. */
    const char *result;   /* Printed after the user's name. */
    const char *json_key; /* With --json, printed next to the user's id. */
    json_t *json_value;   /* user_change takes ownership. */
    /* An optional clause that starts with "if". It is appended to the warning "the account is
     * linked to LDAP, so the sync will undo this". */
    const char *ldap_undoes;
    /* Optional: runs after a successful change. */
    void (*then)(struct task *task, const char *user);
};

/* Find the user that the first argument names, apply the change, and print the result. `cli` must
 * be connected. Returns the exit code. */
int user_change(struct cli *cli, const struct user_change *change);

#endif /* ADMIN_USERS_USER_CHANGE_H_ */
