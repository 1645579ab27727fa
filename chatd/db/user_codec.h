/* chatd/db/user_codec.h -- how a user lies in their own stream, u/<user>: keys of attributes.
 *
 * "c/<chat>" for each chat and "seen": chatd/db/chat_codec.h.
 * "p/<field>" for each field of the profile that is set, as text; "p/ver" is written anew with each
 * change of them: its version is the profile's.
 * "a/..." says who may come in: "a/d/<device>" each device that did lately (struct device_value),
 * "a/s/<mark>" each browser that is signed in (likewise; chatd/proto/secret.h; the token is
 * a mark of the session at the identity provider by which it came, or empty),
 * "a/x/<device>" a device that was dropped, "a/t/<mark>" a token or browser that was refused,
 * "a/cut" that tokens issued before are, "a/off" that nobody may: the account is deactivated.
 * "a/floor" refuses tokens issued before its time, and leaves browsers alone: it replaces the rows
 * of the oldest dropped devices when there are too many. "a/guest" makes the user a guest.
 * "a/silence" says until when they say nothing to others (chatd/live/silence.h); 0: they may. All
 * begin with a time, u64 milliseconds.
 * "b/<user>" for each one whom they have blocked. Each such change is a record, too (enum
 * user_event), with the other's name: what follows from it in the direct chat of the two can be
 * finished by anybody (chatd/groups/finish.c).
 * Thread: any; no state. */
#ifndef CHATD_DB_USER_CODEC_H_
#define CHATD_DB_USER_CODEC_H_

#include "chatd/proto/ids.h"
#include "log/base/codec.h"

#define USER_PROFILE "p/"
#define USER_PROFILE_VERSION "p/ver"
#define USER_QUIET "p/dnd" /* Decimal milliseconds. */
#define USER_ACCESS "a/"
#define USER_CUT "a/cut"
#define USER_FLOOR "a/floor"
#define USER_GUEST "a/guest" /* From LEVEL_GUESTS on. Never together with USER_RANK. */
#define USER_OFF "a/off"
#define USER_SILENCE "a/silence"
/* The value of "a/t/<mark>" for a dropped device's token: the time and one more byte. */
enum { DROPPED_TOKEN_BYTES = 9 };
/* Written with every new device and passkey, so that concurrent writers notice each other. */
#define USER_DEVICES "devices"
#define USER_PASSKEYS "passkeys"
/* Of who signs in here: "account", when and how it came (time, then text: how, by whom, into which
 * group); "password", a hash, and "password/tries", who tried it lately (chatd/accounts/tries.h);
 * "login/<kind>/<hash>", log-in names (chatd/accounts/login.h); "passkey/<mark of its id>"
 * (chatd/accounts/passkey.h); "reset/<mark>", links by which a password is set
 * (chatd/accounts/reset.h); "linking", that they are on their way to the identity provider
 * (chatd/sso/oidc_link.h). */
#define USER_ACCOUNT "account"
#define USER_PASSWORD "password"
#define USER_TRIES "password/tries"
#define USER_PASSKEY "passkey/"
#define USER_RESET "reset/"
#define USER_RESET_CUT "reset-cut" /* A time. Links that were written before it are void. */
#define USER_PROVIDER "login/oidc/"
#define USER_LINKING "linking"
/* "bot" in place of an account: when a bot was made and by whom (chatd/bots/bot.h). */
#define USER_BOT "bot"
#define USER_HOOK "hook" /* Of a bot that is a webhook. */
/* "rank" is RANK_ADMIN of administrators of the organisation (chatd/db/rank.h); others have
 * none. */
#define USER_RANK "rank"
#define RANK_ADMIN "admin"
#define RANK_GUEST "guest" /* As clients and invitations name it; stored as USER_GUEST. */
/* "erased", with the time, is there from when `parley user erase` began: their list takes no more
 * entries. */
#define USER_ERASED "erased"

/* Kinds of records. Numbers are on disk: never change them. */
enum user_event { USER_BLOCKED = 1, USER_UNBLOCKED = 2 };

/* A key a/<letter>/<name>; borrowed from out. letter: d, s, x or t. */
enum { ACCESS_KEY_BYTES = 4 + ID_BYTES_MAX };
struct slice access_key(char out[ACCESS_KEY_BYTES], char letter, struct slice name);
/* True when key is a/letter/..., *name then is what follows, borrowed from key. */
bool access_key_is(struct slice key, char letter, struct slice *name);

/* A device that came in. */
struct device_value {
    int64_t last_ms;    /* When it was here last. */
    int64_t first_ms;   /* When it came first. */
    struct slice token; /* Mark of the token that it used last (chatd/client/auth.h). */
    struct slice agent; /* `ua` of its last hello. */
};
void device_encode(const struct device_value *device, struct buf *out);
/* Borrows from value; what is behind the known fields is ignored. ERR_CORRUPT. */
MUST_CHECK int device_decode(struct slice value, struct device_value *out);

/* The attribute "bot": u64 milliseconds, slice who owns the bot, u8 whether that is a user. Without
 * the last byte the owner is a user unless it is "operator". owner: empty for the operator. */
void bot_owner_encode(struct slice owner, int64_t now_ms, struct buf *out);
MUST_CHECK int bot_owner_decode(struct slice value,
                                struct slice *owner); /* Borrows. ERR_CORRUPT. */
/* The attribute "hook": the mark of its secret and its group, borrowed from value. ERR_CORRUPT. */
MUST_CHECK int hook_decode(struct slice value, struct slice *mark, struct slice *chat);

#endif /* CHATD_DB_USER_CODEC_H_ */
