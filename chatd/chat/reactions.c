/* chatd/chat/reactions.c -- see reactions.h. */
#include "chatd/chat/reactions.h"

#include <jansson.h>
#include <stdlib.h>

#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/pack.h"

/* ---- counting ---- */

struct reaction {
    struct slice user;
    seq_t seq;
    bool on;
    uint8_t emoji_len;
    char emoji[ENCRYPTED_REACTION_BYTES_MAX];
};

struct emoji {
    uint8_t len;
    char text[ENCRYPTED_REACTION_BYTES_MAX];
    seq_t first;                    /* The earliest reaction that counts. */
    unsigned users_at, users_count; /* In users: in order. */
};

struct reactions {
    unsigned holders;
    unsigned emojis_count;
    struct emoji *emojis;
    struct slice *users;
    char *names; /* Theirs. */
};

bool reaction_on(struct slice body)
{
    struct slice on;
    return !scan_member(body, "on", &on) || !slice_equal(on, slice_str("false"));
}

/* The emoji as it is meant, whether it was sent with escapes or not. */
static bool reaction_read(const struct record_view *record, struct reaction *out)
{
    struct slice body = event_body(record), text;
    if (!scan_member(body, "e", &text) || text.len < 2) return false;
    *out =
        (struct reaction){.user = event_user(record), .seq = record->seq, .on = reaction_on(body)};
    struct slice emoji = {(const char *)text.data + 1, text.len - 2};
    json_t *string = NULL;
    if (memchr(emoji.data, '\\', emoji.len) != NULL) {
        string = json_loadb(text.data, text.len, JSON_DECODE_ANY, NULL);
        emoji = json_slice(string);
    }
    bool sound = emoji.len > 0 && emoji.len <= sizeof(out->emoji);
    if (sound) memcpy(out->emoji, emoji.data, emoji.len);
    out->emoji_len = (uint8_t)emoji.len;
    json_decref(string);
    return sound;
}

static struct slice emoji_of(const struct reaction *reaction)
{
    return (struct slice){reaction->emoji, reaction->emoji_len};
}

/* By emoji, then by user, the latest last. */
static int reaction_order(const void *a, const void *b)
{
    const struct reaction *x = a, *y = b;
    int order = slice_compare(emoji_of(x), emoji_of(y));
    if (order == 0) order = slice_compare(x->user, y->user);
    return order != 0 ? order : x->seq < y->seq ? -1 : x->seq > y->seq;
}

/* The most frequent first; of equal ones the earlier. */
static int emoji_order(const void *a, const void *b)
{
    const struct emoji *x = a, *y = b;
    if (x->users_count != y->users_count) return x->users_count > y->users_count ? -1 : 1;
    return x->first < y->first ? -1 : x->first > y->first;
}

/* Of each user and emoji the latest counts. */
static void emojis_make(struct reactions *out, const struct reaction all[], unsigned count)
{
    unsigned users = 0;
    char *name = out->names;
    for (unsigned i = 0; i < count; i++) {
        const struct reaction *one = &all[i], *next = one + 1;
        bool same = i + 1 < count && slice_equal(emoji_of(one), emoji_of(next));
        if (same && slice_equal(one->user, next->user)) continue;
        if (!one->on) continue;
        struct emoji *emoji = &out->emojis[out->emojis_count - (out->emojis_count > 0)];
        if (out->emojis_count == 0 ||
            !slice_equal((struct slice){emoji->text, emoji->len}, emoji_of(one))) {
            emoji = &out->emojis[out->emojis_count++];
            *emoji = (struct emoji){.len = one->emoji_len, .first = one->seq, .users_at = users};
            memcpy(emoji->text, one->emoji, one->emoji_len);
        }
        emoji->users_count++;
        if (one->seq < emoji->first) emoji->first = one->seq;
        memcpy(name, one->user.data, one->user.len);
        out->users[users++] = (struct slice){name, one->user.len};
        name += one->user.len;
    }
}

struct reactions *reactions_count(const struct record_view *const records[], unsigned count)
{
    struct reactions *out = mem_zero(sizeof(*out));
    struct reaction *all = mem_alloc((count + 1) * sizeof(*all));
    unsigned read = 0;
    size_t bytes = 0;
    for (unsigned i = 0; i < count; i++) {
        if (!reaction_read(records[i], &all[read])) continue;
        bytes += all[read++].user.len;
    }
    if (read > 0) qsort(all, read, sizeof(*all), reaction_order);
    out->holders = 1;
    out->emojis = mem_alloc((read + 1) * sizeof(out->emojis[0]));
    out->users = mem_alloc((read + 1) * sizeof(out->users[0]));
    out->names = mem_alloc(bytes + 1);
    emojis_make(out, all, read);
    free(all);
    if (out->emojis_count > 0)
        qsort(out->emojis, out->emojis_count, sizeof(out->emojis[0]), emoji_order);
    if (out->emojis_count > REACTIONS_EMOJIS_MAX) out->emojis_count = REACTIONS_EMOJIS_MAX;
    out->emojis = mem_resize(out->emojis, (out->emojis_count + 1) * sizeof(out->emojis[0]));
    return out;
}

void reactions_release(struct reactions *reactions)
{
    if (reactions == NULL || --reactions->holders > 0) return;
    free(reactions->emojis);
    free(reactions->users);
    free(reactions->names);
    free(reactions);
}

static int user_order(const void *a, const void *b)
{
    return slice_compare(*(const struct slice *)a, *(const struct slice *)b);
}

void reactions_write(const struct reactions *reactions, struct slice user, struct buf *out)
{
    out_array(out);
    for (unsigned i = 0; i < reactions->emojis_count; i++) {
        const struct emoji *emoji = &reactions->emojis[i];
        const struct slice *users = &reactions->users[emoji->users_at];
        out_array(out);
        out_string(out, (struct slice){emoji->text, emoji->len});
        out_uint(out, emoji->users_count);
        out_bool(out, bsearch(&user, users, emoji->users_count, sizeof(user), user_order) != NULL);
        out_array_end(out);
    }
    out_array_end(out);
}

bool reactions_any(const struct reactions *reactions)
{
    return reactions->emojis_count > 0;
}

/* ---- remembering ---- */

/* A later message takes the place of an earlier one. */
struct reactions_slot {
    struct reactions *reactions; /* NULL: it is free. */
    seq_t message, last;
    unsigned count;
    uint64_t erased;
    uint8_t chat_len;
    char chat[CHAT_BYTES_MAX];
};

static struct reactions_slot *slot_of(const struct reactions_known *known,
                                      const struct reactions_of *of)
{
    return &known->slots[(hash64(of->chat) + of->message) % REACTIONS_SLOTS];
}

struct reactions *reactions_find(const struct reactions_known *known, const struct reactions_of *of)
{
    if (known->slots == NULL) return NULL;
    const struct reactions_slot *slot = slot_of(known, of);
    if (slot->reactions == NULL || slot->message != of->message || slot->last != of->last ||
        slot->count != of->count || slot->erased != of->erased ||
        !slice_equal((struct slice){slot->chat, slot->chat_len}, of->chat))
        return NULL;
    slot->reactions->holders++;
    return slot->reactions;
}

void reactions_keep(struct reactions_known *known, const struct reactions_of *of,
                    struct reactions *reactions)
{
    if (known->slots == NULL) known->slots = mem_zero(REACTIONS_SLOTS * sizeof(known->slots[0]));
    struct reactions_slot *slot = slot_of(known, of);
    reactions_release(slot->reactions);
    reactions->holders++;
    *slot = (struct reactions_slot){reactions,  of->message,           of->last, of->count,
                                    of->erased, (uint8_t)of->chat.len, ""};
    memcpy(slot->chat, of->chat.data, of->chat.len);
}

void reactions_forget(struct reactions_known *known)
{
    for (unsigned i = 0; i < REACTIONS_SLOTS && known->slots != NULL; i++)
        reactions_release(known->slots[i].reactions);
    free(known->slots);
    known->slots = NULL;
}
