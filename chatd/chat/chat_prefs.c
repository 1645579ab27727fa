/* chatd/chat/chat_prefs.c -- see chat_prefs.h. */
#include "chatd/chat/chat_prefs.h"

#include <stdlib.h>

#include "chatd/proto/out.h"

enum { FLAG_MUTED = 1, FLAG_PINNED = 2, FLAG_HIDDEN = 4, FLAG_UNSEEN = 8 };

const char *const CHAT_NOTIFY_RULE_NAMES[CHAT_NOTIFY_RULES] = {"default", "all", "mentions",
                                                               "nothing"};

void chat_prefs_encode(const struct chat_prefs *prefs, struct buf *out)
{
    buf_u8(out, (uint8_t)((prefs->muted ? FLAG_MUTED : 0) | (prefs->pinned ? FLAG_PINNED : 0) |
                          (prefs->hidden ? FLAG_HIDDEN : 0) | (prefs->unseen ? FLAG_UNSEEN : 0)));
    buf_varint(out, (uint64_t)prefs->until_ms);
    buf_varint(out, prefs->ordinal);
    buf_varint(out, prefs->read);
    buf_varint(out, prefs->seq);
    bool extended = prefs->section != 0 || prefs->unread_from != 0;
    if (prefs->rule != CHAT_NOTIFY_DEFAULT || extended) buf_u8(out, (uint8_t)prefs->rule);
    if (!extended) return;
    buf_varint(out, prefs->section);
    buf_varint(out, prefs->unread_from);
}

int chat_prefs_decode(struct slice value, struct chat_prefs *out)
{
    struct reader r = reader_of(value);
    uint8_t flags = read_u8(&r);
    struct chat_prefs prefs = {.muted = flags & FLAG_MUTED,
                               .pinned = flags & FLAG_PINNED,
                               .hidden = flags & FLAG_HIDDEN,
                               .unseen = flags & FLAG_UNSEEN};
    prefs.until_ms = (int64_t)read_bounded(&r, INT64_MAX);
    prefs.ordinal = read_varint(&r);
    prefs.read = read_varint(&r);
    prefs.seq = read_varint(&r);
    uint8_t rule = reader_left(&r) > 0 ? read_u8(&r) : CHAT_NOTIFY_DEFAULT;
    if (rule < CHAT_NOTIFY_RULES) prefs.rule = rule;
    if (reader_left(&r) > 0) {
        prefs.section = (uint32_t)read_bounded(&r, SECTION_ID_MAX);
        prefs.unread_from = read_varint(&r);
    }
    if (r.failed) return ERR_CORRUPT;
    *out = prefs;
    return 0;
}

void chat_prefs_item(struct chat_prefs_cache *prefs_cache, struct slice chat,
                     const struct item_view *item)
{
    struct chat_prefs_entry *known;
    struct chat_prefs prefs = {0};
    bool present = !item->dropped && chat_prefs_decode(item->value, &prefs) == 0;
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
    known->mine = prefs;
    prefs_cache->pins_count += prefs.pinned;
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

void chat_prefs_write(const struct chat_prefs *prefs, const struct room *room, seq_t read,
                      seq_t mentioned, int64_t now_ms, struct buf *out)
{
    bool hidden = prefs->hidden && room->head.ordinal <= prefs->ordinal && mentioned <= prefs->seq;
    bool muted = prefs->muted && (prefs->until_ms == 0 || prefs->until_ms > now_ms);
    out_key_bool(out, "mute", muted);
    if (muted && prefs->until_ms > 0) out_key_uint(out, "until", (uint64_t)prefs->until_ms);
    if (prefs->rule != CHAT_NOTIFY_DEFAULT)
        out_key_string(out, "rule", slice_str(CHAT_NOTIFY_RULE_NAMES[prefs->rule]));
    out_key_bool(out, "pin", prefs->pinned);
    out_key_bool(out, "hide", hidden);
    bool unseen = prefs->unseen && read <= prefs->read;
    out_key_bool(out, "unseen", unseen);
    if (unseen && prefs->unread_from != 0) out_key_uint(out, "unread_from", prefs->unread_from);
    if (prefs->section != 0) out_key_uint(out, "section", prefs->section);
}
