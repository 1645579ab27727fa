/* admin/users/people.h -- finds the user that a command's USER argument refers to.
 *
 * Thread: the lookups block, running the CLI's event loop until they finish. */
#ifndef ADMIN_USERS_PEOPLE_H_
#define ADMIN_USERS_PEOPLE_H_

#include "admin/cli/cli.h"
#include "chatd/admin/people.h"

#define USER_ARGUMENT_HELP \
    "USER is an id, a login or a display name. Write u/ID to match only an id."

/* Find the user whose id, login or display name is `typed`. Name matching ignores case, accents and
 * spaces. The form u/ID matches only an id. With `allow_new`, the id of a user who has never logged
 * in is also accepted. Returns 0, or prints an error with the candidates and returns an exit
 * code. */
MUST_CHECK int people_find(struct cli_link *link, const char *typed, bool allow_new,
                           struct person_view *out);
/* Like people_find with `allow_new`, but for commands that revoke rights. An unknown id is refused
 * if it is a prefix of a user's name, because the operator probably meant that user. */
MUST_CHECK int people_find_to_restrict(struct cli_link *link, const char *typed,
                                       struct person_view *out);
/* Like people_find, but for read-only commands. If no user matches, `typed` is taken as an id, and
 * out->known is false. */
MUST_CHECK int people_find_any(struct cli_link *link, const char *typed, struct person_view *out);

/* Returns a C string like "Zoe (u3kdkqz6vnx2c5ab)", escaped for a terminal. The caller frees it. */
char *person_text(const struct person_view *person);
/* Print person_text followed by `result`, or the user's id with --json. Returns the exit code. */
int person_result(const struct person_view *person, const char *result);

#define UNCONFIRMED_ADVICE                                                                     \
    "the identity provider has ended this user's access. They must log in by single sign-on, " \
    "unless you run `parley sso unlink`"

#endif /* ADMIN_USERS_PEOPLE_H_ */
