/* chatd/live/access.h -- which devices, tokens and browsers of a user may come in, and which did
 * lately.
 *
 * chatd/live/permit.h decides at hello and auth; then the device is recorded if that is news.
 * Each worker follows the user's stream, and closes the connections that a change revokes.
 *
 *     asked --> judged: may not, or not known
 *           `-> judged: may --access_enter--> entered --access_join--> told when that changes
 *
 * A token says itself who comes. A browser that is signed in has a cookie, which is good while its
 * row is there: without the cluster nobody knows whose it is.
 *
 * Thread: the worker's. Bounds: see chatd/db/access_rows.h. */
#ifndef CHATD_LIVE_ACCESS_H_
#define CHATD_LIVE_ACCESS_H_

#include "chatd/db/access_rows.h"
#include "chatd/live/permit.h"

struct person;
struct session;
struct worker;

enum {
    AGENT_BYTES_MAX = 128, /* `ua`: name and version of a client. */
    ACCESS_MS = 1000, /* hello waits for the cluster: longer than it takes to elect a leader. */
};

/* A session's. Only access.c writes it. */
struct access {
    struct credential credential;
    struct client_tail *owner_tail; /* On the stream of a bot's owner; NULL for other users. */
    bool owner_by_rank;             /* That owner must stay an administrator. */
    int64_t first_ms;               /* When the device came first. */
    uint64_t version;               /* The user's stream version at the last check. */
    uint64_t written; /* Of the device's attribute as this session knows it; 0: there is none. */
    struct factor_state factor;
    char agent[AGENT_BYTES_MAX + 1];
};

/* One question. All zeroes at first; embedded in the request, which outlives it. */
struct admission {
    /* 0: it may. ERR_PERM: it may not; why (static storage) may be told. Others: not known now. */
    void (*judged)(struct admission *admission, int err, const char *why);
    void (*entered)(struct admission *admission);
    struct permit permit; /* The caller sets deadline_ms and credential.kind. */
    struct access access; /* Private, and what follows. */
    struct worker *worker;
    struct client_query query;
    struct client_txn txn;
    char stream[USER_STREAM_BYTES];
    uint8_t stream_len;
    bool today;         /* The device was here less than a day ago. */
    bool added;         /* The device is new in the list. */
    unsigned evicted;   /* Other devices that the write of this one drops. */
    unsigned conflicts; /* Evictions that failed because one of their rows had changed. */
};

/* Whether the user signed in here, with a cookie or as a bot, rather than by a JWT. */
static inline bool access_by_browser(const struct access *access)
{
    return access->credential.kind == CREDENTIAL_BROWSER;
}

/* What a cookie says: whose it is, if its row is there. False: it is none. */
MUST_CHECK bool access_cookie(struct slice cookie, struct auth_claims *out);
/* Whether device may come in with the token of claims; agent says what it is. All is copied. */
void access_ask(struct admission *admission, struct worker *worker, struct slice device,
                struct slice agent, const struct auth_claims *claims);
/* The same once more, since the answer was not known. */
void access_ask_again(struct admission *admission);
/* It may, and does. entered runs once, now or later: the device stands in the user's list, unless
 * that could not be written. */
void access_enter(struct admission *admission);
void access_end(struct admission *admission); /* Frees what it holds. */

/* The session is its person's from now on, and hears when it may not stay; or it is closed, since
 * something changed after it was judged: it comes back, and is judged anew. */
void access_join(struct session *session, const struct admission *admission);
/* The person learns from a permit what the tail may not have told yet. */
void access_learn(struct person *person, const struct permit *permit);
void access_close(struct session *session); /* The session ends. */
/* Close the session if it lacks a second factor that the organization now requires. */
void access_require_factor(struct session *session);
/* An attribute of the person's stream: sessions that may not stay are closed. */
void access_item(struct person *person, const struct item_view *item);

/* The session goes: *set, in a transaction with *check, says when its device was here last. key and
 * value: their memory. False: the list does not know it. */
bool access_leave(const struct session *session, char key[ACCESS_KEY_BYTES], struct buf *value,
                  struct txn_set *set, struct txn_check *check);

#endif /* CHATD_LIVE_ACCESS_H_ */
