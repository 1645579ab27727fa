/* chatd/chat/reactions.c -- see reactions.h. */
#include "chatd/chat/reactions.h"

#include <jansson.h>
#include <stdlib.h>

#include "chatd/db/table.h"
#include "chatd/proto/json.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"

enum {
    /* Holds about 60,000 reactions. The list in use is kept even if it is larger. */
    CACHE_BYTES = 4 * 1024 * 1024,
    OVERHEAD_BYTES = 32, /* The overhead per reaction: its pointer in `all`, and malloc's header. */
};

struct reaction {
    seq_t seq;
    bool on;
    uint8_t emoji_len, user_len;
    char text[]; /* The emoji, then the user. */
};

struct reactions {
    UT_hash_handle hh;
    struct reactions_cache *cache; /* The cache that holds this list, or NULL after eviction. */
    unsigned holders;
    size_t bytes;
    uint64_t erased;
    seq_t last;
    struct reaction **all; /* The first `sorted_count` entries are sorted by reaction_order. */
    unsigned count, sorted_count, capacity, added_count;
    uint8_t key[]; /* The message's seq, then its chat. */
};

/* ---- the cache ---- */

void reactions_release(struct reactions *reactions)
{
    if (reactions == NULL || --reactions->holders > 0) return;
    for (unsigned i = 0; i < reactions->count; i++)
        free(reactions->all[i]);
    free(reactions->all);
    free(reactions);
}

static void evict(struct reactions_cache *cache, struct reactions *reactions)
{
    HASH_DEL(cache->lists, reactions);
    cache->bytes -= reactions->bytes;
    reactions->cache = NULL;
    reactions_release(reactions);
}

void reactions_cache_clear(struct reactions_cache *cache)
{
    while (cache->lists != NULL)
        evict(cache, cache->lists);
}

static void count_bytes(struct reactions *reactions, size_t bytes)
{
    struct reactions_cache *cache = reactions->cache;
    if (cache == NULL) return;
    reactions->bytes += bytes;
    cache->bytes += bytes;
    while (cache->bytes > CACHE_BYTES && HASH_COUNT(cache->lists) > 1)
        evict(cache, cache->lists == reactions ? reactions->hh.next : cache->lists);
}

struct reactions *reactions_get(struct reactions_cache *cache, struct slice chat, seq_t message,
                                uint64_t erased)
{
    uint8_t key[sizeof(message) + CHAT_BYTES_MAX];
    unsigned key_len = (unsigned)(sizeof(message) + chat.len);
    struct reactions *list;
    put_u64(key, message);
    memcpy(key + sizeof(message), chat.data, chat.len);
    HASH_FIND(hh, cache->lists, key, key_len, list);
    if (list != NULL && list->erased == erased) {
        /* The list is added again below, as the most recently used. */
        HASH_DEL(cache->lists, list);
    } else {
        if (list != NULL) evict(cache, list);
        list = mem_alloc(sizeof(*list) + key_len);
        *list = (struct reactions){.cache = cache, .holders = 1, .erased = erased};
        memcpy(list->key, key, key_len);
        count_bytes(list, sizeof(*list) + key_len + OVERHEAD_BYTES);
    }
    HASH_ADD(hh, cache->lists, key, key_len, list);
    list->holders++;
    return list;
}

/* ---- adding reactions to a list ---- */

bool reaction_on(struct slice body)
{
    struct slice on;
    return !scan_member(body, "on", &on) || !slice_equal(on, slice_str("false"));
}

/* Parse a reaction event, decoding any JSON escapes in the emoji. Returns NULL if the record is
 * erased or invalid. */
static struct reaction *reaction_create(const struct record_view *record)
{
    struct slice body = event_body(record), user = event_user(record), text;
    if (!scan_member(body, "e", &text) || text.len < 2) return NULL;
    struct slice emoji = {(const char *)text.data + 1, text.len - 2};
    struct reaction *one = NULL;
    json_t *string = NULL;
    if (memchr(emoji.data, '\\', emoji.len) != NULL) {
        string = json_loadb(text.data, text.len, JSON_DECODE_ANY, NULL);
        emoji = json_slice(string);
    }
    if (emoji.len > 0 && emoji.len <= ENCRYPTED_REACTION_BYTES_MAX && user.len > 0) {
        one = mem_alloc(sizeof(*one) + emoji.len + user.len);
        *one = (struct reaction){record->seq, reaction_on(body), (uint8_t)emoji.len,
                                 (uint8_t)user.len};
        memcpy(one->text, emoji.data, emoji.len);
        memcpy(one->text + emoji.len, user.data, user.len);
    }
    json_decref(string);
    return one;
}

void reactions_add(struct reactions *reactions, const struct record_view *record)
{
    if (record->seq <= reactions->last) return;
    reactions->last = record->seq;
    reactions->added_count++;
    struct reaction *one = reaction_create(record);
    if (one == NULL) return;
    if (reactions->count == reactions->capacity) {
        reactions->capacity = 2 * reactions->capacity + 2;
        reactions->all =
            mem_resize(reactions->all, reactions->capacity * sizeof(struct reaction *));
    }
    reactions->all[reactions->count++] = one;
    count_bytes(reactions, sizeof(*one) + one->emoji_len + one->user_len + OVERHEAD_BYTES);
}

seq_t reactions_last(const struct reactions *reactions)
{
    return reactions->last;
}

unsigned reactions_added(const struct reactions *reactions)
{
    return reactions->added_count;
}

/* ---- counting ---- */

static struct slice emoji_of(const struct reaction *one)
{
    return (struct slice){one->text, one->emoji_len};
}

static struct slice user_of(const struct reaction *one)
{
    return (struct slice){one->text + one->emoji_len, one->user_len};
}

static bool same_user_and_emoji(const struct reaction *x, const struct reaction *y)
{
    return slice_equal(user_of(x), user_of(y)) && slice_equal(emoji_of(x), emoji_of(y));
}

/* Compare by emoji, then by user, and then by seq. */
static int reaction_order(const void *a, const void *b)
{
    const struct reaction *x = *(struct reaction *const *)a, *y = *(struct reaction *const *)b;
    int order = slice_compare(emoji_of(x), emoji_of(y));
    if (order == 0) order = slice_compare(user_of(x), user_of(y));
    return order != 0 ? order : x->seq < y->seq ? -1 : x->seq > y->seq;
}

/* Sort the newly added reactions, and merge them into the sorted part of the array, working
 * backward from the end. */
static void sort_added(struct reactions *reactions)
{
    struct reaction **all = reactions->all;
    size_t old = reactions->sorted_count, left = reactions->count - old;
    if (left == 0) return;
    struct reaction **added = mem_alloc(left * sizeof(struct reaction *));
    memcpy(added, all + old, left * sizeof(struct reaction *));
    qsort(added, left, sizeof(struct reaction *), reaction_order);
    for (size_t at = reactions->count; left > 0;)
        all[--at] = old > 0 && reaction_order(&all[old - 1], &added[left - 1]) > 0 ? all[--old]
                                                                                   : added[--left];
    free(added);
    reactions->sorted_count = reactions->count;
}

struct emoji {
    struct slice text;
    seq_t first; /* The seq of the earliest reaction that is still in effect. */
    unsigned users_count;
    bool own;
};

/* Count the reactions with the emoji at index *at, as of seq `head`, and advance *at to the next
 * emoji. */
static struct emoji count_emoji(const struct reactions *reactions, unsigned *at, seq_t head,
                                struct slice user)
{
    struct emoji emoji = {.text = emoji_of(reactions->all[*at]), .first = UINT64_MAX};
    while (*at < reactions->count && slice_equal(emoji_of(reactions->all[*at]), emoji.text)) {
        const struct reaction *one = reactions->all[(*at)++];
        const struct reaction *next = *at < reactions->count ? reactions->all[*at] : NULL;
        bool replaced = next != NULL && next->seq <= head && same_user_and_emoji(one, next);
        if (replaced || !one->on || one->seq > head) continue;
        emoji.users_count++;
        emoji.own |= slice_equal(user_of(one), user);
        if (one->seq < emoji.first) emoji.first = one->seq;
    }
    return emoji;
}

static bool ranks_above(const struct emoji *x, const struct emoji *y)
{
    return x->users_count != y->users_count ? x->users_count > y->users_count : x->first < y->first;
}

void reactions_write(struct reactions *reactions, seq_t head, struct slice user, struct buf *out)
{
    struct emoji top[REACTIONS_EMOJIS_MAX + 1];
    unsigned count = 0;
    sort_added(reactions);
    for (unsigned at = 0; at < reactions->count;) {
        struct emoji emoji = count_emoji(reactions, &at, head, user);
        if (emoji.users_count == 0) continue;
        unsigned place = count;
        for (; place > 0 && ranks_above(&emoji, &top[place - 1]); place--)
            top[place] = top[place - 1];
        top[place] = emoji;
        count += count < REACTIONS_EMOJIS_MAX;
    }
    if (count == 0) return;
    out_key(out, "r");
    out_array(out);
    for (unsigned i = 0; i < count; i++) {
        out_array(out);
        out_string(out, top[i].text);
        out_uint(out, top[i].users_count);
        out_bool(out, top[i].own);
        out_array_end(out);
    }
    out_array_end(out);
}

/* ---- polls ---- */

/* Return 1 to 10 for a keycap emoji, and otherwise 0. */
static unsigned option_of(const struct reaction *one)
{
    struct slice emoji = emoji_of(one);
    if (slice_is(emoji, "\U0001F51F")) return 10;
    bool digit = one->text[0] >= '1' && one->text[0] <= '9';
    return digit && slice_is(slice_from(emoji, 1), "\uFE0F\u20E3") ? (unsigned)(one->text[0] - '0')
                                                                   : 0;
}

enum reaction_effect reaction_effect(const struct record_view *record,
                                     const struct record_view *earlier)
{
    struct reaction *one = reaction_create(record), *old = reaction_create(earlier);
    enum reaction_effect effect = REACTION_UNRELATED;
    if (one != NULL && old != NULL && same_user_and_emoji(one, old))
        effect = one->on == old->on ? REACTION_REPEATS : REACTION_CHANGES;
    else if (one != NULL && old != NULL && one->on && old->on && option_of(one) && option_of(old))
        effect = REACTION_CHANGES;
    free(one);
    free(old);
    return effect;
}

static int vote_order(const void *a, const void *b)
{
    const struct reaction *x = *(struct reaction *const *)a, *y = *(struct reaction *const *)b;
    int order = slice_compare(user_of(x), user_of(y));
    return order != 0 ? order : x->seq < y->seq ? -1 : x->seq > y->seq;
}

void reactions_write_votes(struct reactions *reactions, seq_t head, unsigned options_count,
                           struct buf *out)
{
    unsigned total = reactions == NULL ? 0 : reactions->count, count = 0, option = 0;
    struct reaction **votes = mem_alloc((total + 1) * sizeof(struct reaction *));
    for (unsigned i = 0; i < total; i++) {
        unsigned number = option_of(reactions->all[i]);
        if (reactions->all[i]->seq <= head && number != 0 && number <= options_count)
            votes[count++] = reactions->all[i];
    }
    qsort(votes, count, sizeof(struct reaction *), vote_order);
    out_object(out);
    for (unsigned i = 0; i < count; i++) {
        if (votes[i]->on)
            option = option_of(votes[i]);
        else if (option == option_of(votes[i]))
            option = 0;
        if (i + 1 < count && slice_equal(user_of(votes[i]), user_of(votes[i + 1]))) continue;
        if (option != 0) {
            out_name(out, user_of(votes[i]));
            out_uint(out, option);
        }
        option = 0;
    }
    out_object_end(out);
    free(votes);
}
