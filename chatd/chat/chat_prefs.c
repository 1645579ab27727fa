/* chatd/chat/chat_prefs.c -- see chat_prefs.h. */
#include "chatd/chat/chat_prefs.h"

#include <stdlib.h>

#include "chatd/proto/out.h"

enum { FLAG_MUTED = 1, FLAG_PINNED = 2, FLAG_HIDDEN = 4, FLAG_UNSEEN = 8 };

const char *const CHAT_NOTIFY_RULE_NAMES[CHAT_NOTIFY_RULES] = {"default", "all", "mentions",
                                                               "nothing"};

void chat_prefs_encode(const struct chat_prefs *mine, struct buf *out)
{
    buf_u8(out, (uint8_t)((mine->muted ? FLAG_MUTED : 0) | (mine->pinned ? FLAG_PINNED : 0) |
                          (mine->hidden ? FLAG_HIDDEN : 0) | (mine->unseen ? FLAG_UNSEEN : 0)));
    buf_varint(out, (uint64_t)mine->until_ms);
    buf_varint(out, mine->ordinal);
    buf_varint(out, mine->read);
    buf_varint(out, mine->seq);
    bool extended = mine->section != 0 || mine->unread_from != 0;
    if (mine->rule != CHAT_NOTIFY_DEFAULT || extended) buf_u8(out, (uint8_t)mine->rule);
    if (!extended) return;
    buf_varint(out, mine->section);
    buf_varint(out, mine->unread_from);
}

int chat_prefs_decode(struct slice value, struct chat_prefs *out)
{
    struct reader r = reader_of(value);
    uint8_t flags = read_u8(&r);
    struct chat_prefs mine = {.muted = flags & FLAG_MUTED,
                              .pinned = flags & FLAG_PINNED,
                              .hidden = flags & FLAG_HIDDEN,
                              .unseen = flags & FLAG_UNSEEN};
    mine.until_ms = (int64_t)read_bounded(&r, INT64_MAX);
    mine.ordinal = read_varint(&r);
    mine.read = read_varint(&r);
    mine.seq = read_varint(&r);
    uint8_t rule = reader_left(&r) > 0 ? read_u8(&r) : CHAT_NOTIFY_DEFAULT;
    if (rule < CHAT_NOTIFY_RULES) mine.rule = rule;
    if (reader_left(&r) > 0) {
        mine.section = (uint32_t)read_bounded(&r, SECTION_ID_MAX);
        mine.unread_from = read_varint(&r);
    }
    if (r.failed) return ERR_CORRUPT;
    *out = mine;
    return 0;
}

void chat_prefs_item(struct chat_prefs_cache *prefs_cache, struct slice chat,
                     const struct item_view *item)
{
    struct chat_prefs_entry *known;
    struct chat_prefs mine = {0};
    bool present = !item->dropped && chat_prefs_decode(item->value, &mine) == 0;
    HASH_FIND(hh, prefs_cache->by_chat, chat.data, chat.len, known);
    if (known != NULL) prefs_cache->pins_count -= known->mine.pinned;
    if (present && known == NULL && chat.len <= CHAT_BYTES_MAX) {
        known = mem_zero(sizeof(*known));
        memcpy(known->chat, chat.data, chat.len);
        known->chat_len = (uint8_t)chat.len;
        HASH_ADD_KEYPTR(hh, prefs_cache->by_chat, known->chat, known->chat_len, known);
    } else if (!present && known != NULL) {
        HASH_DELETE(hh, prefs_cache->by_chat, known);
        free(known);
        known = NULL;
    }
    if (known == NULL) return;
    known->mine = mine;
    prefs_cache->pins_count += mine.pinned;
}

void chat_prefs_free(struct chat_prefs_cache *prefs_cache)
{
    struct chat_prefs_entry *chat, *next;
    HASH_ITER(hh, prefs_cache->by_chat, chat, next)
    {
        HASH_DELETE(hh, prefs_cache->by_chat, chat);
        free(chat);
    }
    prefs_cache->pins_count = 0;
}

struct chat_prefs chat_prefs_find(const struct chat_prefs_cache *prefs_cache, struct slice chat)
{
    struct chat_prefs_entry *known;
    HASH_FIND(hh, prefs_cache->by_chat, chat.data, chat.len, known);
    return known == NULL ? (struct chat_prefs){0} : known->mine;
}

void chat_prefs_write(const struct chat_prefs *mine, const struct room *room, seq_t read,
                      seq_t mentioned, int64_t now_ms, struct buf *out)
{
    bool hidden = mine->hidden && room->head.ordinal <= mine->ordinal && mentioned <= mine->seq;
    bool muted = mine->muted && (mine->until_ms == 0 || mine->until_ms > now_ms);
    out_key_bool(out, "mute", muted);
    if (muted && mine->until_ms > 0) out_key_uint(out, "until", (uint64_t)mine->until_ms);
    if (mine->rule != CHAT_NOTIFY_DEFAULT)
        out_key_string(out, "rule", slice_str(CHAT_NOTIFY_RULE_NAMES[mine->rule]));
    out_key_bool(out, "pin", mine->pinned);
    out_key_bool(out, "hide", hidden);
    bool unseen = mine->unseen && read <= mine->read;
    out_key_bool(out, "unseen", unseen);
    if (unseen && mine->unread_from != 0) out_key_uint(out, "unread_from", mine->unread_from);
    if (mine->section != 0) out_key_uint(out, "section", mine->section);
}
