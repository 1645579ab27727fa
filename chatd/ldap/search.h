/* chatd/ldap/search.h -- find people and their groups on one server. Private to this folder.
 *
 * Thread: a background thread, because searching blocks. */
#ifndef CHATD_LDAP_SEARCH_H_
#define CHATD_LDAP_SEARCH_H_

#include "chatd/ldap/connection.h"

/* Run the link's request, and set the request's `problem` on failure. `people` must be empty on
 * entry, and owns the results afterward. */
void ldap_people_read(struct ldap_link *link, int64_t now_ms, struct buf *people);
/* Free the contents of the struct buf that ldap_people_read filled. */
void ldap_people_free(void *people);

#endif /* CHATD_LDAP_SEARCH_H_ */
