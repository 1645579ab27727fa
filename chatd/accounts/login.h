/* chatd/accounts/login.h -- log-in names: what says whose account is meant.
 *
 * Each has a stream of its own, login/<kind>/<hash>, whose attribute "user" is the account; "at" is
 * when it was claimed. The account has the stream's name as an attribute, with the name as it was
 * given (chatd/db/schema.h). A name is claimed before its account is written. When that never
 * happened, since a front-end died in between, it is free again after LOGIN_CLAIM_MS.
 * Kinds: "name" is a name or mail address as people type it. Others: whoever adds them.
 * Nobody claims what somebody else is called, whatever its case, accents and signs, nor a name of
 * letters that look like others'. What was claimed before that was asked for stays.
 * Thread: the loop's of the client. Requests are the caller's until done, which runs once. */
#ifndef CHATD_ACCOUNTS_LOGIN_H_
#define CHATD_ACCOUNTS_LOGIN_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/secret.h"
#include "raft/client/client.h"

enum {
    LOGIN_BYTES_MAX = 256, /* As typed. */
    LOGIN_STREAM_BYTES = 16 + SECRET_MARK_BYTES,
    LOGIN_CLAIM_MS = 10 * 60 * 1000,
};

/* The stream of a log-in name; borrowed from out. kind: at most 8 letters. */
struct slice login_stream(const char *prefix, struct slice value, char out[LOGIN_STREAM_BYTES]);
/* Of one that people type: without case, and blanks around it. False: nothing is left. */
MUST_CHECK bool login_typed(struct slice typed, char out[LOGIN_STREAM_BYTES], struct slice *stream);

/* Why nobody new may log in as this; NULL: it is fine. */
const char *login_judge(struct slice typed);

/* Whoever says that they log in by a mail address has yet to confirm that it is theirs: the account
 * has LOGIN_CONFIRM<hash> until then (confirm.c). So it is when this is set as they take the name,
 * whose stream it is; of a name that is no address, or of one that they give up (typed is empty),
 * it takes that away. key: the set's memory. */
struct txn_set login_confirm(struct slice name, struct slice typed, char key[LOGIN_STREAM_BYTES]);
/* Of an account's attributes below LOGIN_STREAMS: *name is the one that people type, with an empty
 * key when there is none. True: it is an address that was not confirmed, and *confirm says so. */
bool login_unconfirmed(struct slice rows, struct item_view *name, struct item_view *confirm);

struct login_claim {
    /* 0: it is user's. ERR_EXISTS: another's, or what another is called. */
    void (*done)(struct login_claim *claim, int err);
    struct client *client; /* Private, as the rest. */
    struct env *env;
    struct client_txn txn;
    struct client_query query;
    char stream[LOGIN_STREAM_BYTES], user[ID_BYTES_MAX], owner[USER_STREAM_BYTES];
    char called[DIRECTORY_KEY_BYTES];
    uint64_t producer; /* Chance: each claim is another one. */
    uint8_t stream_len, user_len, owner_len;
    uint64_t version;
    unsigned attempts_count;
};
/* typed: what stream is made of, where people type it; else empty. All copied; done is set. */
void login_claim(struct login_claim *claim, struct client *client, struct env *env,
                 struct slice typed, struct slice stream, struct slice user);
/* It is not user's any more: best effort. */
void login_release(struct client *client, struct slice stream, struct slice user);

struct login_find {
    /* 0: user (borrowed until return) is who has it. ERR_NOT_FOUND: nobody. */
    void (*done)(struct login_find *find, int err, struct slice user);
    struct client_query query; /* Private. */
};
/* stream: borrowed until done. done is set. */
void login_find(struct login_find *find, struct client *client, struct slice stream);

#endif /* CHATD_ACCOUNTS_LOGIN_H_ */
