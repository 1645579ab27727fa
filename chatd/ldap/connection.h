/* chatd/ldap/connection.h -- one connection to one LDAP server. Private to this folder.
 *
 * libldap's own timeouts cover neither a TLS handshake nor a partly received message. So the event
 * loop tracks the deadline, and shuts the socket down when the deadline passes.
 * Thread: ldap_link_tick runs on the event loop. The other functions block, and run on a background
 * thread. */
#ifndef CHATD_LDAP_CONNECTION_H_
#define CHATD_LDAP_CONNECTION_H_

#include <ldap.h>
#include <pthread.h>

#include "chatd/ldap/request.h"

enum {
    LINK_TICK_MS = 250,
    LINK_SHORT_MS = 5000, /* The timeout for each connect, bind or single lookup. */
    LINK_LONG_MS = 90000, /* The timeout for listing all people in the directory. */
};

struct ldap_link {
    struct ldap_request *request;
    LDAP *ldap;
    atomic_int left_ms;    /* The time left for the current step. */
    atomic_bool timed_out; /* Fields from here on are private. */
    pthread_mutex_t mutex; /* Guards `socket`. */
    /* A dup() of libldap's socket, or -1. libldap may close its own descriptor at any time. */
    int socket;
    struct ldap_conncb callbacks;
};
#define LDAP_LINK_OF(asked) \
    ((struct ldap_link){.request = (asked), .mutex = PTHREAD_MUTEX_INITIALIZER, .socket = -1})

/* Connect to the request's server, and start TLS. Close the link even if this returns false. */
MUST_CHECK bool ldap_link_open(struct ldap_link *link);
void ldap_link_close(struct ldap_link *link);
/* Perform a simple bind as `dn`. Returns libldap's result code. */
MUST_CHECK int ldap_link_bind(struct ldap_link *link, const char *dn, struct slice password);
/* Record a failure in the request's `problem` and `why`, and return false. `code` is libldap's
 * error, or LDAP_SUCCESS if there is none. */
bool ldap_link_fail(struct ldap_link *link, enum ldap_problem problem, const char *what, int code);
/* Enforce the timeout and the request's `stop` flag. The event loop calls this every
 * LINK_TICK_MS. */
void ldap_link_tick(struct ldap_link *link);

/* Cast away const, which libldap's prototypes lack. */
static inline char *unconst(const void *text)
{
    return (char *)(uintptr_t)text;
}

#endif /* CHATD_LDAP_CONNECTION_H_ */
