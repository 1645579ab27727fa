/* chatd/accounts/account.h -- accounts: users who sign in here, rather than by tokens of another
 * application.
 *
 * An account is a user, u/<id>, with the attribute "account" (chatd/db/schema.h). Its id is
 * chance and no name: names change, are given anew, and come from several places. All that it
 * begins with is written in one transaction, so that there is never half of one. Thread: the loop's
 * of the client. Requests are the caller's until done, which runs once. */
#ifndef CHATD_ACCOUNTS_ACCOUNT_H_
#define CHATD_ACCOUNTS_ACCOUNT_H_

#include "chatd/accounts/login.h"
#include "chatd/db/audit.h"
#include "chatd/db/rank.h"
#include "chatd/live/access.h"

enum {
    ACCOUNT_ID_BYTES = 16,
    ACCOUNT_NAME_BYTES_MAX = 128, /* As me.set allows. */
};

/* A new id, with an end mark. Not empty, seed (a secret of who asks) gives the same id each time.
 */
void account_id(struct slice seed, char out[ACCOUNT_ID_BYTES + 1]);

/* What a new account begins with. Slices that are empty: without. */
struct account {
    struct slice user; /* Of account_id. */
    struct slice came; /* How: "invitation", or a provider's name. */
    struct slice by;   /* Who let them in. */
    struct slice chat; /* Into which group. */
    struct slice name; /* For people. */
    struct slice rank;
    struct slice login, login_stream; /* As typed, and claimed before (login.h). */
    struct slice password;            /* A hash. */
    bool confirmed;                   /* login is an address that is known to be theirs. */
    bool off;                         /* It is deactivated. */
};

/* What else is checked and set in the same transaction. */
struct account_with {
    const struct txn_check *checks;
    const struct txn_set *sets; /* At most 64. */
    unsigned checks_count, sets_count;
};

#define ACCOUNT_VIA_ANY "*"

/* An account is made; a browser signs in to one, and gets a cookie; or it signs out. */
struct account_entry {
    /* ERR_NOT_FOUND: no such account, or it is deactivated; or what came `with` does not hold. */
    void (*done)(struct account_entry *entry, int err);
    const struct account_with *with; /* NULL: nothing. Borrowed until done. */
    /* All other browsers are signed out, and those that come in at this moment by what `with`
     * changes. */
    bool alone;
    /* Of who comes by the identity provider, set before: a mark of their session there; else empty.
     * To leave: only those that came by it; ACCOUNT_VIA_ANY: by any. */
    char via[SECRET_MARK_BYTES + 1];
    /* Of who signs in, for the audit: how, as "by a passkey", and whence, as conn_address. */
    const char *how;
    uint64_t address;
    char cookie[COOKIE_BYTES_MAX + 1];
    struct client *client; /* Private, as the rest. */
    struct env *env;
    bool written; /* `with` is; what is left to do is for `alone`. */
    bool more;    /* The last transaction could not sign out all browsers. */
    struct rank_ask rank;
    struct audit *audit;
    struct client_query query;
    struct client_txn txn;
    char stream[USER_STREAM_BYTES], agent[AGENT_BYTES_MAX + 1];
    char mark[SECRET_MARK_BYTES + 1], but[SECRET_MARK_BYTES + 1];
    uint8_t stream_len;
};
/* All copied; done is set. `with` does not count. */
void account_make(struct account_entry *entry, struct client *client, struct env *env,
                  const struct account *account);
/* A browser signs in; agent: what it says it is. That clears the count of wrong passwords. Of
 * administrators, and of who becomes one or ceases to be one by what `with` changes, it is recorded
 * before it is done. Likewise. */
void account_enter(struct account_entry *entry, struct client *client, struct env *env,
                   struct slice user, struct slice agent);

/* These browsers of a user are not signed in any more, and those connected are closed everywhere.
 * mark: of one, as its row has it; empty: all, but for the one of mark `but`. ERR_NOT_FOUND: there
 * is none. Likewise. */
void account_leave(struct account_entry *entry, struct client *client, struct env *env,
                   struct slice user, struct slice mark, struct slice but);

#endif /* CHATD_ACCOUNTS_ACCOUNT_H_ */
