/* chatd/db/user_codec.h -- encode and decode what a user's stream stores: devices, bots and
 * webhooks. chatd/db/schema.h lists the keys.
 *
 * Thread: any; no state. */
#ifndef CHATD_DB_USER_CODEC_H_
#define CHATD_DB_USER_CODEC_H_

#include "chatd/db/schema.h"
#include "log/base/codec.h"

/* The size of the USER_REVOKED_TOKEN value for a removed device: the time plus one byte. */
enum { DROPPED_TOKEN_BYTES = 9 };

/* A device that has logged in. */
struct device_value {
    int64_t last_ms;    /* When it was last seen. */
    int64_t first_ms;   /* When it was first seen. */
    struct slice token; /* The hash of its latest token (chatd/client/auth.h). */
    struct slice agent; /* The user agent, from the `ua` field of the device's last `hello`. */
    bool by_passkey;    /* A browser session that began with a passkey. */
    /* The hash of that passkey's id. Empty if version 0.5 wrote the session. */
    struct slice passkey;
    int64_t until_ms; /* When a bot's token expires, or 0 for never. */
    bool post_only;   /* A bot's token that is limited to posting. */
};
void device_encode(const struct device_value *device, struct buf *out);
/* Decode a device, ignoring unknown trailing fields. *out points into `value`. Returns 0 or
 * ERR_CORRUPT. */
MUST_CHECK int device_decode(struct slice value, struct device_value *out);

/* The credential with which something was created; see chatd/live/source.h. A zeroed struct means
 * that it is unknown. */
struct grant_source {
    uint64_t session; /* Identifies a browser session or a bot's token. */
    /* For a JWT: the fingerprint of its key, whether that key was restricted, and its expiry. */
    uint64_t key;
    bool restricted;
    int64_t until_ms;
};
/* The source for the session whose cookie has the hash `mark`. Zeroed if `mark` is empty. */
struct grant_source source_session(struct slice mark);
/* Whether both are the same known session. */
static inline bool source_same_session(struct grant_source one, struct grant_source other)
{
    return one.session != 0 && one.session == other.session;
}
/* A source is the last field of a value, and is missing in the values of version 0.5. */
void source_encode(const struct grant_source *source, struct buf *out);
struct grant_source source_decode(struct reader *r);

/* Encode USER_BOT: u64 time in ms, slice owner, u8 whether the owner is a user. Pass an empty
 * `owner` for the operator. */
void bot_owner_encode(struct slice owner, int64_t now_ms, struct buf *out);
/* Decode USER_BOT. *owner points into `value`, and is empty for the operator. Older values lack the
 * final u8 flag, and store the operator as the name "operator". Returns 0 or ERR_CORRUPT. */
MUST_CHECK int bot_owner_decode(struct slice value, struct slice *owner);
/* Decode USER_HOOK into the hash of the webhook's secret (*mark) and its group (*chat). Both point
 * into `value`. Returns 0 or ERR_CORRUPT. */
MUST_CHECK int hook_decode(struct slice value, struct slice *mark, struct slice *chat);

#endif /* CHATD_DB_USER_CODEC_H_ */
