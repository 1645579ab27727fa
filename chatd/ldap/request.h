/* chatd/ldap/request.h -- ask an LDAP server or Active Directory for people, or verify a password.
 *
 * A request fails rather than return a partial answer, because callers assume that a missing person
 * has left the organization. Each request has its own connection, and tries the servers in turn.
 * Thread: the task's. libldap blocks, so it runs on a thread of ENV_CLASS_REMOTE. Bounds:
 * LDAP_PEOPLE_MAX people, and the time limits in connection.h. Tests: ldap_test. */
#ifndef CHATD_LDAP_REQUEST_H_
#define CHATD_LDAP_REQUEST_H_

#include <stdatomic.h>

#include "chatd/ldap/settings.h"
#include "chatd/task/task.h"

enum { LDAP_PEOPLE_MAX = 500000, LDAP_TEXT_BYTES_MAX = 256, LDAP_WHY_BYTES = 512 };

/* An entry that matches ldap-users, and is neither disabled nor expired. */
struct ldap_person {
    /* The entryUUID or objectGUID. It must be the first field, for compare_ids. */
    struct slice id;
    struct slice login, name, email; /* UTF-8 without control characters. Each may be empty. */
    struct slice aliases; /* The names and addresses that log in, each ending in a newline. */
    char *dn;             /* This allocation also backs the slices above. */
    bool admin, guest;    /* Membership in ldap-admins and ldap-guests, respectively. */
};

/* A group to read in addition to ldap-admins and ldap-guests. A failure to read it does not fail
 * the request. */
struct ldap_group {
    const char *dn;
    struct buf *members; /* Receives a bitmap indexed like request->people. Owned by the caller. */
    bool complete;       /* All of the group's members were read. */
};

enum ldap_question {
    ASK_EVERYONE,
    ASK_BY_LOGIN, /* `value` is the login that a user typed. */
    ASK_BY_ID,    /* `value` is a person's id. */
    ASK_PASSWORD, /* `value` is the password to verify for `dn`. */
};

enum ldap_problem {
    PROBLEM_NONE,
    PROBLEM_CONNECTION,
    PROBLEM_TIMEOUT,
    PROBLEM_TLS,
    PROBLEM_SERVICE_ACCOUNT,
    PROBLEM_SEARCH,
    PROBLEM_TRUNCATED,
    PROBLEM_ATTRIBUTE,
    PROBLEM_GROUP,
    PROBLEM_NO_GROUP,
};

/* The caller sets the fields from `settings` to `server`, and zeroes the rest. Pointers are
 * borrowed. */
struct ldap_request {
    const struct ldap_settings *settings;
    enum ldap_question question;
    struct slice value;
    const char *dn;
    struct ldap_group *groups; /* Optional. */
    size_t groups_count;
    const atomic_bool *stop; /* Optional: give up once this is true. */
    /* In: the index of the URL to try first. Out: the index of the URL that answered. */
    size_t server;

    struct ldap_person *people; /* Sorted by id, in the task's memory. */
    size_t people_count;
    bool accepted; /* The result of ASK_PASSWORD: the password is correct. */
    bool active_directory;
    enum ldap_problem problem; /* The error from the last server tried. */
    char why[LDAP_WHY_BYTES];  /* The error as one line of ASCII, without double quotes. */
};

/* Run the request. Returns false if no server gave a complete answer. */
MUST_CHECK bool ldap_ask(struct task *task, struct ldap_request *request);
/* Return the person with this id in request->people, or NULL. */
struct ldap_person *ldap_person_find(const struct ldap_request *request, struct slice id);
/* Whether `person` (from request->people) is a member of `group` (from request->groups). */
bool ldap_group_has(const struct ldap_request *request, const struct ldap_group *group,
                    const struct ldap_person *person);

#endif /* CHATD_LDAP_REQUEST_H_ */
