/* chatd/ldap/groups.h -- find the groups of the people that a request found. Private to this
 * folder.
 *
 * Thread: a background thread, because searching blocks. Tests: untidy_ldap_test. */
#ifndef CHATD_LDAP_GROUPS_H_
#define CHATD_LDAP_GROUPS_H_

#include "chatd/ldap/search.h"

/* Read ldap-guests, ldap-admins and the request's groups. This never fails the request: an
 * unreadable role group becomes a doubt, and any other group is marked as incomplete. */
void ldap_groups_read(const struct search_state *state);

#endif /* CHATD_LDAP_GROUPS_H_ */
