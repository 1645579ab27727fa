/* chatd/admin/people.h -- users as administrators and operators see them, including deactivated
 * users and those without a name.
 *
 * Owns:   a struct person_view owns its strings, which people_free releases.
 * Thread: the task's. Errors: those of db_query. */
#ifndef CHATD_ADMIN_PEOPLE_H_
#define CHATD_ADMIN_PEOPLE_H_

#include "chatd/db/db.h"
#include "chatd/db/directory.h"

enum { PAGE_PEOPLE = 100 };

struct person_view {
    char id[ID_BYTES_MAX + 1];
    char *name, *login; /* NULL if the user has none. */
    char *address;      /* Their verified email address, or NULL. */
    /* The user's stream exists: they have logged in, or an operator changed them. */
    bool known;
    bool admin, guest, off;
    bool ldap;              /* The account is linked to the company directory. */
    bool sso;               /* The account is linked to the identity provider. */
    int64_t joined_ms;      /* When their account was created; 0 if they have none. */
    int64_t seen_ms;        /* When they were last online; 0 if never. */
    int64_t welcomed_ms;    /* When a welcome email was sent to `address`; 0 if never. */
    int64_t silent_ms;      /* When the user's silence expires; 0 if they are not silenced. */
    int64_t guest_until_ms; /* When a guest's access ends; 0 if it does not. */
    /* When the access ends that the identity provider no longer renews; 0 if there is no such end.
     */
    int64_t confirmed_until_ms;
};
static inline bool person_is_unconfirmed(const struct person_view *person, int64_t now_ms)
{
    return !person->ldap && person->confirmed_until_ms != 0 && person->confirmed_until_ms <= now_ms;
}
static inline bool person_is_expired_guest(const struct person_view *person, int64_t now_ms)
{
    return person->guest_until_ms != 0 && person->guest_until_ms <= now_ms;
}

/* Read the details of `count` users. The caller sets the `id` of each element of `people`. */
MUST_CHECK int people_read(struct task *task, struct person_view *people, unsigned count);
void people_free(struct person_view *people, unsigned count); /* Frees the views' strings. */
/* Allocate an empty view, which is freed when the task ends. */
struct person_view *person_new(struct task *task);

/* Set *lacks to whether the user has a session that requiring a second factor would block. */
MUST_CHECK int person_lacks_factor(struct task *task, const struct person_view *person,
                                   bool *lacks);

/* people_by_name reads up to PAGE_PEOPLE users whose name matches `name` after normalization.
 * Unless `exact` is set, it matches names that start with `name`. The caller must call people_free
 * on the result, even after an error. */
struct people_named {
    unsigned count;
    bool more;
    struct person_view people[PAGE_PEOPLE];
};
MUST_CHECK int people_by_name(struct task *task, struct slice name, bool exact,
                              struct people_named *out);

/* Which users to list. */
struct people_query {
    /* Prefixes of words in a name, or an id prefix for users without a name. Empty matches all. */
    const char *words;
    const char *after; /* The `next` of the previous page, or empty. */
    unsigned limit;
    unsigned scan_max; /* Optional: end the page after about this many directory entries. */
    bool no_bots;
    /* Optional: a directory list, such as DIRECTORY_ADMINS, to scan instead of all users. It must
     * contain every user who passes `checks`. It is ignored until the lists have been fully
     * built. */
    enum directory_list list;
    const struct txn_check *checks; /* Optional: conditions on each user's stream. */
    unsigned checks_count;
};
/* Call `each` for the matching users in name order, with nameless users last. `next` receives the
 * key for requesting the next page, or an empty string after the last page. */
MUST_CHECK int people_list(struct task *task, const struct people_query *wanted,
                           void (*each)(void *arg, const struct person_view *person), void *arg,
                           char next[DIRECTORY_KEY_BYTES + 1]);

/* Call `each` for the administrators who have access, among the first PAGE_PEOPLE active ones. */
MUST_CHECK int people_list_admins(struct task *task,
                                  void (*each)(void *arg, const struct person_view *admin),
                                  void *arg);

#endif /* CHATD_ADMIN_PEOPLE_H_ */
