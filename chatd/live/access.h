/* chatd/live/access.h -- admits a user's devices, tokens and browsers, and records recent logins.
 *
 * On a `hello` or `auth` request, chatd/live/permit.h decides whether the user has access, and the
 * user's device list is then updated if necessary. Each worker follows the user's stream, and
 * closes the connections whose access is revoked.
 *
 *     1. access_check starts the check. Its callback reports allowed, denied or unknown.
 *     2. If access is allowed, access_record_device records the device.
 *     3. access_join attaches the result to the session, which is then watched for revocation.
 *
 * A token is self-contained. A browser's cookie is valid only while its session row exists, so it
 * cannot be verified without the cluster.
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
    /* The limit for the request field "ua": the client's name and version. */
    AGENT_BYTES_MAX = 128,
    ACCESS_MS = 1000, /* How long `hello` waits for the cluster; longer than a leader election. */
};

/* Per-session state. Only access.c writes it. */
struct access {
    struct credential credential;
    struct client_tail *owner_tail; /* Follows the bot owner's stream; NULL for other users. */
    bool owner_by_rank; /* The bot has access only while its owner is an administrator. */
    bool post_only;     /* Only operations with OP_POSTS are allowed. */
    int64_t first_ms;   /* When the device was first seen. */
    uint64_t version;   /* The version of the user's stream when access was last checked. */
    uint64_t written;   /* The last known version of the device's attribute, or 0. */
    struct factor_state factor;
    struct leases leases;
    struct env_timer lease_timer; /* Runs while the session has a lease. */
    bool joined;                  /* access_join has been called. */
    char agent[AGENT_BYTES_MAX + 1];
};

/* The state of one access check. Embed it, zeroed, in a request that outlives the check. */
struct admission {
    /* Receives the result. `err` is 0 if access is allowed, or ERR_PERM if it is denied, with a
     * static message for the client in `why`. Any other error means that the result is unknown. */
    void (*checked)(struct admission *admission, int err, const char *why);
    void (*entered)(struct admission *admission);
    struct permit permit; /* The caller sets deadline_ms and credential.kind. */
    struct access access; /* Fields from here on are private. */
    struct worker *worker;
    struct client_query query;
    struct client_txn txn;
    char stream[USER_STREAM_BYTES];
    uint8_t stream_len;
    bool today;         /* The device was last seen less than a day ago. */
    bool added;         /* The device is new in the list. */
    unsigned evicted;   /* The number of other devices evicted to make room for this one. */
    unsigned conflicts; /* Evictions that failed because one of their rows had changed. */
};

/* Whether the credential is a session that Parley issued (a cookie or a bot's token), not a JWT. */
static inline bool access_by_browser(const struct access *access)
{
    return access->credential.kind == CREDENTIAL_BROWSER;
}

/* Parse a cookie into claims. This does not authenticate the user: the browser session must still
 * be looked up. Returns false if the cookie is malformed. */
MUST_CHECK bool access_cookie(struct slice cookie, struct auth_claims *out);
/* Check whether `device`, with user agent `agent`, may log in with `claims`. All are copied. */
void access_check(struct admission *admission, struct worker *worker, struct slice device,
                  struct slice agent, const struct auth_claims *claims);
/* Retry a check whose result was unknown. */
void access_recheck(struct admission *admission);
/* Record an admitted device in the user's device list. The `entered` callback runs exactly once,
 * even if the write fails, and may run before this function returns. */
void access_record_device(struct admission *admission);
void access_end(struct admission *admission); /* Frees the admission's resources. */

/* Attach the result of a successful check to the session, and start watching for revocations. If
 * the user's access has changed since the check, close the connection so that the client logs in
 * again. */
void access_join(struct session *session, const struct admission *admission);
/* Update the user's cached guest and mute status from the rows that `permit` read. The subscription
 * to the user's stream may not have delivered those rows yet. */
void access_update_user(struct person *person, const struct permit *permit);
void access_close(struct session *session); /* Call when the session ends. */
/* Close the session if it lacks a second factor that the organization now requires. */
void access_require_factor(struct session *session);
/* Close the session if a reload has removed its token's key, or changed the rules for that key. */
void access_require_key(struct session *session);
/* Apply a changed attribute of the user's stream, and close the sessions that it revokes. */
void access_item(struct person *person, const struct item_view *item);

/* Prepare the write that updates the device's last-seen time on disconnect. The outputs *set and
 * *check borrow from `key` and `value`. Returns false if the device is not in the list. */
bool access_leave(const struct session *session, char key[ACCESS_KEY_BYTES], struct buf *value,
                  struct txn_set *set, struct txn_check *check);

#endif /* CHATD_LIVE_ACCESS_H_ */
