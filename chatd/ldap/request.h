/* chatd/ldap/request.h -- ask an LDAP server or Active Directory for people, or verify a password.
 *
 * A request fails rather than return a partial list of people, because callers assume that a
 * missing person has left the organization. Anything else that cannot be read is reported as a
 * doubt, so that leavers can still be removed. Each request has its own connection, and tries the
 * servers in turn. Thread: the task's. libldap blocks, so it runs on a thread of ENV_CLASS_REMOTE.
 * Bounds: LDAP_PEOPLE_MAX people, and the time limits in connection.h. Tests: ldap_test. */
#ifndef CHATD_LDAP_REQUEST_H_
#define CHATD_LDAP_REQUEST_H_

#include <stdatomic.h>

#include "chatd/ldap/settings.h"
#include "chatd/task/task.h"

enum { LDAP_PEOPLE_MAX = 500000, LDAP_TEXT_BYTES_MAX = 256, LDAP_WHY_BYTES = 512 };

/* An entry that matches ldap-users, and is not disabled, expired or permanently locked. */
struct ldap_person {
    /* The entryUUID, ipaUniqueID or objectGUID. It must be the first field, for compare_ids. */
    struct slice id;
    struct slice login, name, email; /* UTF-8 without control characters. Each may be empty. */
    struct slice aliases; /* The names and addresses that log in, each ending in a newline. */
    struct slice uids;    /* The part of `aliases` that memberUid can name. */
    /* The gidNumber or the SID of the primary group. It is empty if there is none. */
    struct slice primary_group;
    char *dn; /* This allocation also backs the slices above. */
    /* When the password last changed, in ms since 1970, or 0 if that is unknown. It is also 0 while
     * Active Directory requires a change. A replica that lags returns an earlier time. */
    uint64_t password_changed;
    /* Membership in ldap-admins and ldap-guests. ASK_BY_ID does not read groups. */
    bool admin, guest;
    bool maybe_admin, maybe_guest; /* Not found in the group, but part of it is unreadable. */
    bool maybe_disabled; /* The server hides whether the account is disabled or expired. */
    bool primary_group_hidden;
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

/* Something that could not be read, although the request succeeded. */
struct ldap_doubt {
    enum ldap_problem problem;
    char why[LDAP_WHY_BYTES];
};
enum { DOUBT_GUESTS, DOUBT_ADMINS, DOUBT_DISABLED, DOUBTS };

/* What a request saw and ignored. */
struct ldap_ignored {
    size_t disabled;     /* People who are disabled, expired or permanently locked. */
    size_t lockouts;     /* Lockouts after wrong passwords. These people stay active. */
    size_t unidentified; /* People without a readable permanent id. */
    size_t referrals;
    size_t members; /* Members of the role groups that are neither in `people` nor groups. */
    /* Those of `members` whose DN names no visible entry, indexed by DOUBT_GUESTS and DOUBT_ADMINS.
     */
    size_t missing[2];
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
    bool count_missing;      /* Spend more searches to make ignored.missing accurate. */
    /* In: the index of the URL to try first. Out: the index of the URL that answered. */
    size_t server;

    struct ldap_person *people; /* Sorted by id, in the task's memory. */
    size_t people_count;
    bool accepted; /* The result of ASK_PASSWORD: the password is correct. */
    bool active_directory;
    struct ldap_doubt doubts[DOUBTS];
    struct ldap_ignored ignored;
    enum ldap_problem problem; /* The error from the last server tried. */
    char why[LDAP_WHY_BYTES];  /* The error as one line of ASCII, without double quotes. */
};

/* Run the request. Returns false if no server gave a complete answer. */
MUST_CHECK bool ldap_ask(struct task *task, struct ldap_request *request);
/* Return the message of the first doubt, or NULL if there is none. */
const char *ldap_first_doubt(const struct ldap_request *request);
/* Return the person with this id in request->people, or NULL. */
struct ldap_person *ldap_person_find(const struct ldap_request *request, struct slice id);
/* Whether `person` (from request->people) is a member of `group` (from request->groups). */
bool ldap_group_has(const struct ldap_request *request, const struct ldap_group *group,
                    const struct ldap_person *person);

#endif /* CHATD_LDAP_REQUEST_H_ */
