/* chatd/accounts/reset_link.h -- links by which somebody sets a password, and so comes into their
 * account: who forgot theirs, and who never had one.
 *
 * Each is the attribute reset/<mark> of the account's own stream (chatd/db/schema.h). Its code
 * names the user and has a secret, as a cookie does; the page has it behind #reset=. Setting the
 * password ends all links of the account, and its passkeys: one may be of somebody else, who joined
 * under a mail address that is not theirs. A link that an administrator made ends with their rank,
 * and opens no administrator's account. A new password or address, signing out everywhere and
 * deactivation void all earlier links: see reset_cut.
 * Thread: the loop's of the client. Requests are the caller's until done, which runs once.
 * Bounds: RESETS_MAX of an account at a time. Strangers may ask for those that go by mail: one more
 * is refused, so that none that was sent stops working. Others take the oldest one's place. */
#ifndef CHATD_ACCOUNTS_RESET_LINK_H_
#define CHATD_ACCOUNTS_RESET_LINK_H_

#include "chatd/accounts/passkey.h"
#include "chatd/db/rank.h"
#include "chatd/proto/secret.h"

enum {
    RESETS_MAX = 5,
    RESET_ROWS_MAX = 2 * RESETS_MAX, /* Several that are made at the same time may exceed it. */
    /* The rows that securing an account changes. Passkeys can exceed their limit in the same way.
     */
    RESET_DROPS_MAX = 2 + RESET_ROWS_MAX + 2 * PASSKEYS_MAX,
    RESET_KEY_BYTES = 6 + SECRET_MARK_BYTES,
};

enum reset_way {
    RESET_MAIL,     /* Good for an hour. */
    RESET_ADMIN,    /* An administrator hands it over: a day. */
    RESET_OPERATOR, /* `parley user reset`: likewise. */
    RESET_FIRST,    /* The account is new: a week, as an invitation. */
    RESET_WAYS
};

/* A set for the user's stream that voids the links made so far. It lives in *cut. */
struct reset_cut {
    struct txn_set set;
    uint8_t time[8];
};
const struct txn_set *reset_cut(struct reset_cut *cut, int64_t now_ms);

struct reset_make {
    /* 0: code, and until when it is good. ERR_NOT_FOUND: no such account, or it is deactivated.
     * ERR_PERM: an administrator's, and another one asked. ERR_BUSY: too many go by mail. */
    void (*done)(struct reset_make *make, int err);
    char code[COOKIE_BYTES_MAX + 1];
    int64_t until_ms;
    struct slice login;    /* Optional, borrowed until done: the user must still have this login. */
    struct client *client; /* Private, as the rest. */
    struct client_query query;
    struct client_txn txn;
    enum reset_way way;
    char stream[USER_STREAM_BYTES], by[ID_BYTES_MAX];
    uint8_t stream_len, by_len;
    int64_t now_ms;
};
/* by: who asks with RESET_ADMIN, an administrator; else empty. Copied, as user is. done is set. */
void reset_make(struct reset_make *make, struct client *client, struct env *env, enum reset_way way,
                struct slice user, struct slice by);

/* Somebody comes with a code. */
struct reset_use {
    /* 0: it is user's, who logs in by login (empty: by nothing yet); both borrowed until reset_end.
     * ERR_NOT_FOUND: it was used, has ended or never was. */
    void (*done)(struct reset_use *use, int err);
    struct slice user, login;
    struct client *client; /* Private, as the rest. */
    struct env *env;
    struct client_query query, passkeys, names;
    struct rank_ask maker;
    char stream[USER_STREAM_BYTES], key[RESET_KEY_BYTES];
    uint8_t stream_len;
    bool handed; /* An administrator made it. */
    struct reset_cut cut;
};
/* code: copied. done is set. False: it is no code, and done does not run. */
MUST_CHECK bool reset_look(struct reset_use *use, struct client *client, struct env *env,
                           struct slice code);

/* After a look: what must hold when it is used, and the sets that end all links and passkeys of the
 * account; their memory is that of use. Both return how many. */
enum { RESET_CHECKS_MAX = 3 };
unsigned reset_checks(const struct reset_use *use, struct txn_check checks[RESET_CHECKS_MAX]);
unsigned reset_drops(struct reset_use *use, struct txn_set sets[RESET_DROPS_MAX]);
void reset_end(struct reset_use *use); /* Frees what it holds. */

#endif /* CHATD_ACCOUNTS_RESET_LINK_H_ */
