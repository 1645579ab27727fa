/* chatd/chat/chat_prefs.h -- a user's private preferences for a chat: muted, notification rule,
 * pinned, hidden, marked as unread.
 *
 * They are stored in the attribute s/<chat> of the user's stream, so that all of the user's devices
 * get updates, and are deleted when the user leaves the chat (chatd/db/lists.h).
 * Thread: the worker's. Bounds: PINNED_CHATS_MAX pinned chats per user.
 * Format: u8 flags, varint until, varint ordinal, varint read, varint seq; optional u8 rule;
 * optional varint section and varint unread_from. Readers ignore any further bytes. */
#ifndef CHATD_CHAT_CHAT_PREFS_H_
#define CHATD_CHAT_CHAT_PREFS_H_

#include "chatd/chat/room.h"
#include "chatd/db/table.h"

struct person;

/* Pinned chats are limited because all of them are sent with the first page of the inbox. */
enum { PINNED_CHATS_MAX = 100 };
enum { SECTION_ID_MAX = INT32_MAX };

/* Which messages trigger a notification. The values are stored on disk, so never renumber them. */
enum chat_notify_rule {
    CHAT_NOTIFY_DEFAULT,
    CHAT_NOTIFY_ALL,
    CHAT_NOTIFY_MENTIONS,
    CHAT_NOTIFY_NOTHING,
    CHAT_NOTIFY_RULES
};
extern const char *const CHAT_NOTIFY_RULE_NAMES[CHAT_NOTIFY_RULES];

struct chat_prefs {
    bool muted, pinned, hidden, unseen;
    enum chat_notify_rule rule;
    int64_t until_ms;  /* When muting expires, or 0 if it never does. */
    uint64_t ordinal;  /* A hidden chat reappears once its message count exceeds this. */
    seq_t seq;         /* A hidden chat also reappears on an unread mention after this seq. */
    seq_t read;        /* The chat stays marked as unread until the user reads past this event. */
    seq_t unread_from; /* The first message that is marked as unread, or 0. */
    uint32_t section;  /* The id of the chat's sidebar section, or 0. */
};

void chat_prefs_encode(const struct chat_prefs *prefs, struct buf *out);
/* Decode stored preferences. Returns ERR_CORRUPT if `value` is malformed. */
MUST_CHECK int chat_prefs_decode(struct slice value, struct chat_prefs *out);

/* A user's cached preferences, for the chats that have any. Only chat_prefs.c writes them. */
struct chat_prefs_entry {
    UT_hash_handle hh; /* Keyed by chat id. */
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    struct chat_prefs mine;
};
struct chat_prefs_cache {
    struct chat_prefs_entry *by_chat;
    unsigned pins_count;
};

/* Update the cached preferences for `chat`. `item` is a change from the subscription to the user's
 * stream. */
void chat_prefs_item(struct chat_prefs_cache *prefs_cache, struct slice chat,
                     const struct item_view *item);
void chat_prefs_free(struct chat_prefs_cache *prefs_cache);
/* Returns a zeroed struct if the chat has no preferences. */
struct chat_prefs chat_prefs_find(const struct chat_prefs_cache *prefs_cache, struct slice chat);

/* Append the preference fields ("mute" and so on) to a chat's inbox entry. `mentioned` is the
 * latest unread event that mentions the user, or 0. */
void chat_prefs_write(const struct chat_prefs *prefs, const struct room *room, seq_t read,
                      seq_t mentioned, int64_t now_ms, struct buf *out);

#endif /* CHATD_CHAT_CHAT_PREFS_H_ */
