/* chatd/live/permit.h -- the central access check: may the server serve or act for this user now?
 *
 * The check runs at the moment an action takes effect. It covers `hello`, `auth`, webhooks, slash
 * commands, and requests that the server makes for a user. It also covers each attempt to deliver a
 * notification or a digest. The check uses linearizable reads of the user's stream
 * (chatd/db/schema.h), so all front-ends agree. A failed read grants nothing. Permissions within a
 * chat are in chatd/rpc/permission.h.
 *
 * The check first reads the user's access rows (chatd/db/access_rows.h), and checks the credential
 * and the account's leases (chatd/db/lease.h). For a bot, it then checks the bot's owner by the
 * same rules. Finally, if a chat is given, it checks the user's membership.
 *
 * Thread: the worker's. */
#ifndef CHATD_LIVE_PERMIT_H_
#define CHATD_LIVE_PERMIT_H_

#include "chatd/client/auth.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/lease.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/error.h"
#include "raft/client/client.h"

struct task;
struct worker;

enum credential_kind {                  /* These values are stored. */
                       CREDENTIAL_NONE, /* The server acts for the user: the account must be active.
                                         */
                       CREDENTIAL_TOKEN = 2, /* A JWT. */
                       CREDENTIAL_BROWSER,   /* A cookie or a bot's token, which is valid while its
                                                row exists. */
};

/* What a user signed in with. */
struct credential {
    struct auth_signer signer;
    enum credential_kind kind;
    bool restricted; /* The JWT's signing key is not allowed to sign for Parley accounts or bots. */
    /* A bot token that is limited to posting is refused, unless the caller sets this and then
     * enforces that limit. */
    bool accept_post_only;
    int64_t issued_ms;              /* When the token was issued; 0 if unknown. */
    int64_t expires_ms;             /* When a JWT expires. */
    char mark[AUTH_MARK_BYTES + 1]; /* The hash of the token or cookie; empty if unknown. */
    char device[ID_BYTES_MAX + 1];
};

/* X(name, explanation for the client, whether the credential is permanently invalid). */
#define REFUSAL_TABLE(X)                                                                        \
    X(DEVICE, "this device was removed from the account", true)                                 \
    X(TOKEN, "this token was used by a device that has been removed", true)                     \
    X(CUT, "all earlier sessions and tokens of this user were revoked", true)                   \
    X(ENDED, "this browser is no longer logged in", true)                                       \
    X(EXPIRED, "the single sign-on session has expired: log in again", true)                    \
    X(OFF, "this account is deactivated", false)                                                \
    X(GUEST, "your access as a guest has ended", false)                                         \
    X(PROVIDER, "your access must be confirmed: log in with single sign-on", false)             \
    X(DIRECTORY, "your access must be confirmed: log in with your company password", false)     \
    X(UNCONFIRMED, "the company directory has not confirmed access for a day: try again later", \
      false)                                                                                    \
    X(FACTOR, "your organization requires a second factor: set one up, or use your passkey",    \
      false)                                                                                    \
    X(KEY, "the key that signed this token is not allowed to sign for accounts or bots", false) \
    X(SUSPENDED, "this bot is suspended because its owner lost access; an admin can adopt it",  \
      false)                                                                                    \
    X(POST_ONLY, "this token is limited to posting messages and files over HTTP", false)        \
    X(CHAT, "no such chat, or the user cannot read the message", false)                         \
    X(CHECK, "the target of this action no longer exists", false)

enum refusal {
    REFUSAL_NONE,
#define X(name, text, final) REFUSAL_##name,
    REFUSAL_TABLE(X)
#undef X
};
/* refusal_text returns a static message for the client. refusal_final returns whether the
 * credential is permanently invalid. */
const char *refusal_text(enum refusal refusal);
bool refusal_final(enum refusal refusal);
/* Like refusal_text, in words that fit `user`: a bot's token is stored like a browser session. */
const char *refusal_text_for(enum refusal refusal, struct slice user);

/* Return why a lease that has ended refuses access, or REFUSAL_NONE if it has not ended. */
enum refusal refusal_of_lease(const struct worker *worker, struct lease_expiry end);
/* The error with which to report a refusal, or `usual` if the refusal has no error of its own. */
enum fault_kind refusal_fault(enum refusal refusal, enum fault_kind usual);

/* The inputs to the organization's second-factor policy. A zeroed struct passes every policy. */
struct factor_state {
    /* The session belongs to a person who logged in without a passkey or single sign-on. */
    bool by_password;
    /* The user has an authenticator app. Every session of such a user has presented a code, because
     * setting up the app ends all other sessions. */
    bool totp;
    bool admin;
};
static inline bool factor_required(enum factor_policy policy, bool admin)
{
    return policy == FACTOR_FOR_EVERYONE || (policy == FACTOR_FOR_ADMINS && admin);
}
static inline bool factor_missing(enum factor_policy policy, struct factor_state state)
{
    return state.by_password && !state.totp && factor_required(policy, state.admin);
}
/* Parse the value of ORG_FACTOR, which is empty if it was never set. */
enum factor_policy factor_policy_of(struct slice value);
/* Derive a session's state from the user's access `rows`. `browser` is the cookie's hash. */
struct factor_state factor_state_of(struct slice rows, struct slice browser, bool admin);

/* One access check. The caller embeds it, zeroes it, and sets the fields from `done` to `seq`. */
struct permit {
    /* Called once, asynchronously. `err` is 0 if access is granted, or ERR_PERM if it is refused
     * (see `refusal`). Any other error means that the result is unknown. */
    void (*done)(struct permit *permit, int err);
    struct credential credential;
    uint32_t deadline_ms; /* The timeout per read; 0 uses the client's default. */
    /* An optional condition that the user's stream must meet. Borrowed until `done` runs. */
    struct txn_check check;
    /* An optional chat that the user must be a member of. Borrowed until `done` runs. */
    struct slice chat;
    seq_t seq; /* Optional: a message in `chat` that must be readable and not deleted. */

    /* The results, valid until permit_end or the next permit_check. */
    enum refusal refusal;
    struct permit_user {
        struct buf rows;  /* All attributes under USER_ACCESS. */
        uint64_t version; /* The rows are at least as new as this stream version. */
        int64_t until_ms; /* When the credential expires; 0 if it does not. */
        bool admin;       /* The user is an administrator of the organization. */
        bool post_only;   /* The credential is a bot token that is limited to posting. */
        struct factor_state factor;
        struct leases leases; /* For a bot, those of its owner. */
    } user;
    struct member_value member; /* The user's membership, if `chat` was set. */
    struct permit_owner {
        char id[ID_BYTES_MAX + 1];      /* The bot's owner; empty if it has none. */
        struct tail_position checked;   /* The position at which the owner's stream was read. */
        char group[CHAT_BYTES_MAX + 1]; /* The webhook's group; empty for other bots. */
    } owner;

    struct permit_state { /* Private. */
        struct worker *worker;
        struct task *task;
        struct client_query query;
        struct stream_head head;
        char stream[USER_STREAM_BYTES];
        uint8_t stream_len, depth, step;
    } state;
};
/* Start the check. `user` is copied. */
void permit_check(struct permit *permit, struct worker *worker, struct slice user);
/* Like permit_check, but suspend the task and return the result. Use each struct only once, and do
 * not call permit_end, because the results are freed with the task. */
MUST_CHECK int permit_await(struct task *task, struct permit *permit, struct worker *worker,
                            struct slice user);
/* Repeat the check after `done` has run. */
void permit_recheck(struct permit *permit);
/* The user's role in the organization: RANK_ADMIN, RANK_GUEST, or NULL for a member. */
const char *permit_rank(const struct permit *permit);
void permit_end(struct permit *permit); /* Frees the results. */

/* Validate a credential against access rows that the caller has already read, with the same rules
 * as permit_check. */
enum refusal permit_validate(struct worker *worker, const struct credential *credential,
                             struct slice rows);

/* Return why the attribute `item` of a user's stream revokes the credential, or REFUSAL_NONE.
 * `version` is the stream version at which the credential was granted. Open connections call this
 * for every changed attribute. */
enum refusal permit_revokes(const struct item_view *item, const struct credential *credential,
                            uint64_t version);

#endif /* CHATD_LIVE_PERMIT_H_ */
