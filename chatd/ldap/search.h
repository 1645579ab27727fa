/* chatd/ldap/search.h -- run searches and find people on one server. Private to this folder.
 *
 * Thread: a background thread, because searching blocks. */
#ifndef CHATD_LDAP_SEARCH_H_
#define CHATD_LDAP_SEARCH_H_

#include "chatd/ldap/connection.h"

#define AD_NESTED_MEMBER "memberOf:1.2.840.113556.1.4.1941:"

struct search_state {
    struct ldap_link *link;
    struct ldap_request *request;
    int64_t now_ms;
    struct buf *people;            /* Empty at first. It owns the results. */
    const struct dialect *dialect; /* Private. */
    int code;                      /* libldap's result of the last search. */
    /* The DN of the one domain of which this Active Directory server has a full replica. */
    char domain[LDAP_TEXT_BYTES_MAX + 1];
};

struct search {
    const char *base;
    int scope;
    const char *filter; /* Optional. */
    const char *const *attributes;
    /* Called for each entry. On failure, it sets the request's problem and returns false. */
    bool (*each)(struct search_state *state, LDAPMessage *entry);
    enum ldap_problem problem;
    const char *failure;
};

/* The next three functions set the request's `problem` and return false on failure. */

/* Bind as the service account, and read the people that the request names. */
MUST_CHECK bool ldap_people_read(struct search_state *state);
/* Read all pages of a search. The loop is bounded by the connection's timeout. */
bool ldap_run_search(struct search_state *state, struct search search);
/* Search for the people that the request names. If `group` is not NULL, only the members of that
 * Active Directory group match. */
bool ldap_search_people(struct search_state *state, const char *group,
                        bool (*each)(struct search_state *state, LDAPMessage *entry));

/* Return the person for an entry that ldap_search_people found, or NULL. */
struct ldap_person *ldap_person_of(const struct search_state *state, LDAPMessage *entry);
/* Whether an attribute of the entry has this value, ignoring ASCII case. */
bool ldap_entry_has(const struct search_state *state, LDAPMessage *entry, const char *attribute,
                    const char *value);
/* Return an attribute's first value as a number, or 0 if it has none. */
int64_t ldap_entry_number(const struct search_state *state, LDAPMessage *entry,
                          const char *attribute);
/* Append an equality term to the filter, escaping every byte of the value (RFC 4515, section 3).
 * All values must go through this function. */
void ldap_put_term(struct buf *filter, const char *attribute, struct slice value);
/* Return a lowercase, normalized copy of the text. The caller frees it. */
char *ldap_fold(const char *text);
/* Move the request's problem to `doubt`, unless that already holds one. */
void ldap_doubt(struct ldap_request *request, struct ldap_doubt *doubt);
/* Free the contents of the struct buf that ldap_people_read filled. */
void ldap_people_free(void *people);

#endif /* CHATD_LDAP_SEARCH_H_ */
