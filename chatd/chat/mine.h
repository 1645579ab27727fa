/* chatd/chat/mine.h -- what a user set for one of their chats, for themselves alone: muted, a
 * rule for notices, pinned, hidden, marked as unread.
 *
 * It lies in the user's stream, attribute s/<chat>, so that all their devices hear of it; and goes
 * when they leave the chat (chatd/db/lists.h).
 * Thread: the worker's. Bounds: MINE_PINS_MAX pinned chats of a user.
 * Format: u8 flags, varint until, varint ordinal, varint read, varint seq; perhaps u8 rule; from
 * LEVEL_WORKPLACE, perhaps varint section and varint unread_from. Readers ignore the rest. */
#ifndef CHATD_CHAT_MINE_H_
#define CHATD_CHAT_MINE_H_

#include "chatd/chat/room.h"
#include "chatd/db/table.h"

struct person;

enum { MINE_PINS_MAX = 100 }; /* All come with the first page of the list. */
enum { MINE_SECTION_MAX = INT32_MAX };

/* Which of its messages the user is notified of. Numbers are on disk: never change them. */
enum mine_rule { MINE_DEFAULT, MINE_ALL, MINE_MENTIONS, MINE_NOTHING, MINE_RULES };
extern const char *const MINE_RULE_NAMES[MINE_RULES];

struct mine {
    bool muted, pinned, hidden, unseen;
    enum mine_rule rule;
    int64_t until_ms;  /* The end of being muted; 0: there is none. */
    uint64_t ordinal;  /* Hidden until the chat has more messages than that, */
    seq_t seq;         /* and while no unread event after this one mentions the user. */
    seq_t read;        /* Unseen until the user has read further. */
    seq_t unread_from; /* Unseen from this message on; 0: from none in particular. */
    uint32_t section;  /* The id of its sidebar section, or 0. */
};

void mine_encode(const struct mine *mine, struct buf *out);
/* ERR_CORRUPT: not the value of such an attribute. */
MUST_CHECK int mine_decode(struct slice value, struct mine *out);

/* A person's, for those chats where there is something. Only mine.c writes them. */
struct mine_chat {
    UT_hash_handle hh; /* By chat. */
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
    struct mine mine;
};
struct mines {
    struct mine_chat *by_chat;
    unsigned pins_count;
};

/* The attribute of a chat changed; the person's tail told it. */
void mine_item(struct mines *mines, struct slice chat, const struct item_view *item);
void mines_free(struct mines *mines);
/* All is false where there is nothing. */
struct mine mine_find(const struct mines *mines, struct slice chat);

/* Append the members "mute" ... of a chat's entry in the inbox, as they are now. mentioned: the
 * latest unread event that mentions the user; 0: there is none. */
void mine_write(const struct mine *mine, const struct room *room, seq_t read, seq_t mentioned,
                int64_t now_ms, struct buf *out);

#endif /* CHATD_CHAT_MINE_H_ */
