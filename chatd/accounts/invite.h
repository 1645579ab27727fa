/* chatd/accounts/invite.h -- invitations: a code that lets people in who have no account yet.
 *
 * All lie in one stream, each as the attribute i/<mark of its code> (chatd/proto/secret.h). What is
 * used up goes; what has ended goes when the next one is made. One that an administrator made ends
 * with their rank, and with their account.
 * Thread: the loop's of the client. Requests are the caller's until done, which runs once. */
#ifndef CHATD_ACCOUNTS_INVITE_H_
#define CHATD_ACCOUNTS_INVITE_H_

#include "chatd/db/chat_codec.h"
#include "chatd/proto/secret.h"
#include "raft/client/client.h"

enum {
    INVITES_MAX = 200,      /* At a time: making one reads them all. */
    INVITE_USES_MAX = 1000, /* People that one lets in. */
    INVITE_DAYS_MAX = 365,
    INVITE_DAYS = 7,       /* Unless whoever makes it says otherwise; */
    INVITE_DAYS_ADMIN = 1, /* one that makes administrators: it may lie about somewhere. */
    INVITE_NOTE_BYTES_MAX = 256,
    INVITE_KEY_BYTES = 2 + SECRET_MARK_BYTES,
};

struct invite {
    int64_t made_ms, until_ms;
    uint64_t left;     /* Uses. */
    bool by_operator;  /* `parley invite` made it. */
    struct slice by;   /* Who made it, or of an operator's, in whose name people enter the group. */
    struct slice chat; /* The group that they enter; empty: none. */
    struct slice rank; /* Theirs: RANK_ADMIN, RANK_GUEST, or empty. */
    struct slice note;
};
void invite_encode(const struct invite *invite, struct buf *out);
/* Borrows from value. ERR_CORRUPT. */
MUST_CHECK int invite_decode(struct slice value, struct invite *out);
/* For people: "3 uses until 2026-12-31 07:40 UTC, for administrators". */
enum { INVITE_WORDS_BYTES = 96 };
void invite_words(const struct invite *invite, char out[INVITE_WORDS_BYTES]);
/* The key of a code; borrowed from out. */
struct slice invite_key(struct slice code, char out[INVITE_KEY_BYTES]);

/* Reads all rows. */
struct store_query invites_query(void);

struct invite_make {
    /* ERR_BUSY: there are INVITES_MAX. */
    void (*done)(struct invite_make *make, int err);
    char code[SECRET_BYTES + 1];
    struct client *client; /* Private, as the rest. */
    struct client_query query;
    struct client_txn txn;
    struct buf value;
};
/* invite: copied. done is set. */
void invite_make(struct invite_make *make, struct client *client, const struct invite *invite);

/* Somebody comes with a code. */
struct invite_use {
    /* 0: invite and by_name are as they are, borrowed until invite_end. ERR_NOT_FOUND: it is used
     * up, has ended or never was. */
    void (*done)(struct invite_use *use, int err);
    struct invite invite;
    struct slice by_name;
    struct client *client; /* Private, as the rest. */
    struct env *env;
    struct client_query query, maker;
    struct txn_check checks[2];
    struct client_txn txn;
    char key[INVITE_KEY_BYTES], by[USER_STREAM_BYTES], user[ID_BYTES_MAX];
    uint8_t user_len;
    uint64_t version;
    unsigned attempts_count;
};
/* Whether it is good. code: copied. */
void invite_look(struct invite_use *use, struct client *client, struct env *env, struct slice code);
/* After a look: take one of its uses, for a user that nobody else is. Copied. */
void invite_take(struct invite_use *use, struct slice user);
void invite_end(struct invite_use *use); /* Frees what it holds. */

#endif /* CHATD_ACCOUNTS_INVITE_H_ */
