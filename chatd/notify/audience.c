/* chatd/notify/audience.c -- see audience.h. */
#include "chatd/notify/audience.h"

#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "chatd/db/chat_codec.h"
#include "chatd/db/rows.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum { PAGE_ROWS = 1000 };

struct audience {
    UT_hash_handle hh;
    struct audiences *all;
    struct client_query query;
    /* Each member's id (a slice), and the seq at which they joined (a varint). */
    struct buf members;
    struct buf subscribers; /* The members who are subscribers, encoded like `members`. */
    size_t subscribers_count;
    uint64_t additions; /* The value of all->subscribers->additions when `subscribers` was built. */
    struct buf title;
    bool group_dm;
    bool stale; /* The group changed while it was being read. */
    struct audience_lookup *lookups;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
};

static struct slice audience_chat(const struct audience *audience)
{
    return (struct slice){audience->chat, audience->chat_len};
}

static void audience_free(struct audience *audience)
{
    audience->all->bytes -= audience->members.capacity;
    HASH_DEL(audience->all->by_chat, audience);
    buf_free(&audience->query.query.rows);
    buf_free(&audience->members);
    buf_free(&audience->subscribers);
    buf_free(&audience->title);
    free(audience);
}

/* Rebuild the list of members who subscribe to notifications, if any user has subscribed since it
 * was last built. This takes a few ns per member. */
static void pick_subscribers(struct audience *audience)
{
    const struct subscribers *subscribers = audience->all->subscribers;
    struct reader r = reader_of(buf_bytes(&audience->members));
    if (audience->additions == subscribers->additions) return;
    audience->additions = subscribers->additions;
    audience->subscribers.len = audience->subscribers_count = 0;
    while (reader_left(&r) > 0) {
        struct slice user = read_slice(&r, ID_BYTES_MAX);
        seq_t joined = read_varint(&r);
        CHECK(!r.failed);
        if (!subscribers_have(subscribers, user)) continue;
        buf_slice(&audience->subscribers, user);
        buf_varint(&audience->subscribers, joined);
        audience->subscribers_count++;
    }
}

static void answer(struct audience *audience, int err)
{
    struct audience_lookup *lookups = audience->lookups, *ask, *next;
    audience->lookups = NULL;
    if (err == 0) pick_subscribers(audience);
    LL_FOREACH_SAFE(lookups, ask, next)
    {
        ask->count = audience->subscribers_count;
        ask->direct = audience->group_dm;
        ask->done(ask, err, buf_bytes(&audience->subscribers), buf_bytes(&audience->title));
    }
}

/* Evict other groups until the cache fits its limit. Groups that are being read are skipped. */
static void evict_others(struct audience *audience)
{
    struct audiences *all = audience->all;
    struct audience *other, *next;
    all->bytes += audience->members.capacity;
    HASH_ITER(hh, all->by_chat, other, next)
    {
        if (all->bytes <= AUDIENCES_BYTES_MAX) break;
        if (other != audience && other->lookups == NULL) audience_free(other);
    }
}

/* Read one page of the group's attributes. `after` may point into the previous page. */
static void read_page(struct audience *audience, const char *prefix, struct slice after,
                      void (*done)(struct client_query *, int))
{
    struct buf previous = audience->query.query.rows;
    audience->query = (struct client_query){
        .query = query_attributes(audience_chat(audience), slice_str(prefix), PAGE_ROWS),
        .done = done};
    audience->query.query.after = after;
    client_query(audience->all->client, &audience->query);
    buf_free(&previous);
}

static void read_end(struct audience *audience, int err)
{
    buf_free(&audience->query.query.rows);
    evict_others(audience);
    answer(audience, err);
    if (err != 0 || audience->stale) audience_free(audience);
}

static void settings_read(struct client_query *query, int err)
{
    struct audience *audience = CONTAINER_OF(query, struct audience, query);
    struct slice rows = buf_bytes(&query->query.rows), add;
    struct slice settings = find_item(rows, slice_str(CHAT_SETTINGS)).value;
    audience->group_dm =
        settings.len > 0 && scan_member(settings, "add", &add) && slice_is(add, "\"members\"");
    read_end(audience, err);
}

static void title_read(struct client_query *query, int err)
{
    struct audience *audience = CONTAINER_OF(query, struct audience, query);
    struct slice rows = buf_bytes(&query->query.rows);
    if (err == 0) buf_keep(&audience->title, find_item(rows, slice_str(CHAT_TITLE)).value);
    if (err == 0 && audience->title.len == 0)
        read_page(audience, CHAT_SETTINGS, (struct slice){0}, settings_read);
    else
        read_end(audience, err);
}

static void members_read(struct client_query *query, int err)
{
    struct audience *audience = CONTAINER_OF(query, struct audience, query);
    struct slice rows = buf_bytes(&query->query.rows), last = {0}, user;
    for (struct item_view item; err == 0 && next_item(&rows, &item); last = item.key) {
        struct member_value value;
        if (!key_strip(item.key, CHAT_MEMBER, &user) || member_decode(item.value, &value) != 0)
            continue;
        buf_slice(&audience->members, user);
        buf_varint(&audience->members, value.joined);
    }
    if (err != 0)
        read_end(audience, err);
    else if (query->query.more)
        read_page(audience, CHAT_MEMBER, last, members_read);
    else
        read_page(audience, CHAT_TITLE, (struct slice){0}, title_read);
}

/* Complete the lookup for a direct chat. No read is needed, because the chat's id lists both
 * members in sorted order. */
static void answer_direct(const struct audiences *all, const struct slice pair[2],
                          struct audience_lookup *ask)
{
    struct buf users = {0};
    ask->count = 0;
    ask->direct = true;
    for (unsigned i = 0; i < (slice_equal(pair[0], pair[1]) ? 1U : 2U); i++) {
        if (!subscribers_have(all->subscribers, pair[i])) continue;
        buf_slice(&users, pair[i]);
        buf_varint(&users, 0);
        ask->count++;
    }
    ask->done(ask, 0, buf_bytes(&users), slice_str(""));
    buf_free(&users);
}

bool audience_is_empty(struct audiences *all, struct slice chat, struct slice sender)
{
    struct audience *audience;
    struct slice a, b;
    if (chat_parse(chat, &a, &b) == CHAT_DIRECT)
        return !subscribers_have(all->subscribers, slice_equal(a, sender) ? b : a);
    HASH_FIND(hh, all->by_chat, chat.data, chat.len, audience);
    if (audience == NULL || audience->lookups != NULL) return false;
    pick_subscribers(audience);
    return audience->subscribers_count == 0;
}

void audience_lookup(struct audiences *all, struct slice chat, struct audience_lookup *ask)
{
    struct audience *audience;
    struct slice pair[2];
    if (chat_parse(chat, &pair[0], &pair[1]) == CHAT_DIRECT) {
        answer_direct(all, pair, ask);
        return;
    }
    HASH_FIND(hh, all->by_chat, chat.data, chat.len, audience);
    bool known = audience != NULL && audience->lookups == NULL;
    if (audience == NULL) {
        audience = mem_zero(sizeof(*audience));
        audience->all = all;
        audience->additions = UINT64_MAX;
        memcpy(audience->chat, chat.data, chat.len);
        audience->chat_len = (uint8_t)chat.len;
        HASH_ADD_KEYPTR(hh, all->by_chat, audience->chat, audience->chat_len, audience);
        read_page(audience, CHAT_MEMBER, (struct slice){0}, members_read);
    }
    LL_PREPEND(audience->lookups, ask);
    if (!known) return;
    HASH_DEL(all->by_chat, audience); /* Mark the group as most recently used. */
    HASH_ADD_KEYPTR(hh, all->by_chat, audience->chat, audience->chat_len, audience);
    answer(audience, 0);
}

/* Drop the group from the cache. A read in progress still answers its waiters, but its result is
 * not cached. */
static void forget(struct audience *audience)
{
    audience->stale = true;
    if (audience->lookups == NULL) audience_free(audience);
}

void audience_changed(struct audiences *all, struct slice chat)
{
    struct audience *audience;
    HASH_FIND(hh, all->by_chat, chat.data, chat.len, audience);
    if (audience != NULL) forget(audience);
}

void audiences_forget(struct audiences *all)
{
    struct audience *audience, *next;
    HASH_ITER(hh, all->by_chat, audience, next) forget(audience);
}

void audiences_close(struct audiences *all)
{
    struct audience *audience, *next;
    HASH_ITER(hh, all->by_chat, audience, next) audience_free(audience);
}
