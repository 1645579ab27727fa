/* chatd/notify/audience.c -- see audience.h. Calls the log client. */
#include "chatd/notify/audience.h"

#include <stdlib.h>
#include <utlist.h>

#include "log/base/pack.h"

enum { PAGE_ROWS = 1000, PAGE_BYTES = 256 * 1024 };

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
    buf_free(&audience->takers);
    buf_free(&audience->title);
    free(audience);
}

/* Of the members: it takes some ns each, and only when there is a new one among the takers. */
static void find_takers(struct audience *audience)
{
    const struct takers *takers = audience->all->takers;
    struct reader r = reader_of(buf_bytes(&audience->members));
    if (audience->takers_news == takers->news) return;
    audience->takers_news = takers->news;
    audience->takers.len = 0;
    while (reader_left(&r) > 0) {
        struct slice user = read_slice(&r, ID_BYTES_MAX);
        seq_t joined = read_varint(&r);
        CHECK(!r.failed);
        if (!takers_have(takers, user)) continue;
        buf_slice(&audience->takers, user);
        buf_varint(&audience->takers, joined);
    }
}

static void answer(struct audience *audience, int err)
{
    struct audience_ask *asks = audience->asks, *ask, *next;
    audience->asks = NULL;
    if (err == 0) find_takers(audience);
    LL_FOREACH_SAFE(asks, ask, next)
    {
        ask->done(ask, err, buf_bytes(&audience->takers), buf_bytes(&audience->title));
    }
}

/* Others have to go when there are too many; not those that are being read. */
static void make_room(struct audience *audience)
{
    struct audiences *all = audience->all;
    struct audience *other, *next;
    all->bytes += audience->members.capacity;
    HASH_ITER(hh, all->by_chat, other, next)
    {
        if (all->bytes <= AUDIENCES_BYTES_MAX) break;
        if (other != audience && other->asks == NULL) audience_free(other);
    }
}

static void audience_read(struct audience *audience, struct slice prefix, struct slice after,
                          void (*done)(struct client_query *, int));

static void title_read(struct client_query *query, int err)
{
    struct audience *audience = CONTAINER_OF(query, struct audience, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (!r.failed && slice_equal(item.key, slice_str(CHAT_TITLE)))
        buf_keep(&audience->title, item.value);
    buf_free(&query->query.rows);
    make_room(audience);
    answer(audience, err);
    if (err != 0 || audience->stale) audience_free(audience);
}

static void members_read(struct client_query *query, int err)
{
    struct audience *audience = CONTAINER_OF(query, struct audience, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = {NULL, 0}};
    char after[CHAT_KEY_BYTES];
    while (err == 0 && reader_left(&r) > 0) {
        struct member_value value;
        struct slice user;
        item_decode(&r, &item);
        if (r.failed || !key_strip(item.key, CHAT_MEMBER, &user)) break;
        if (member_decode(item.value, &value) != 0) continue;
        buf_slice(&audience->members, user);
        buf_varint(&audience->members, value.joined);
    }
    bool more = err == 0 && query->query.more && item.key.len <= sizeof(after);
    if (more) memcpy(after, item.key.data, item.key.len);
    struct slice last = {after, item.key.len};
    buf_free(&query->query.rows);
    if (more) {
        audience_read(audience, slice_str(CHAT_MEMBER), last, members_read);
    } else if (err == 0) {
        audience_read(audience, slice_str(CHAT_TITLE), (struct slice){NULL, 0}, title_read);
    } else {
        make_room(audience);
        answer(audience, err);
        audience_free(audience);
    }
}

static void audience_read(struct audience *audience, struct slice prefix, struct slice after,
                          void (*done)(struct client_query *, int))
{
    audience->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                      .stream = audience_chat(audience),
                                                      .prefix = prefix,
                                                      .after = after,
                                                      .limit_count = PAGE_ROWS,
                                                      .limit_bytes = PAGE_BYTES},
                                            .done = done};
    client_query(audience->all->client, &audience->query);
}

void audience_ask(struct audiences *all, struct slice chat, struct audience_ask *ask)
{
    struct audience *audience;
    HASH_FIND(hh, all->by_chat, chat.data, chat.len, audience);
    bool known = audience != NULL && audience->asks == NULL;
    if (audience == NULL) {
        audience = mem_zero(sizeof(*audience));
        audience->all = all;
        audience->takers_news = UINT64_MAX;
        memcpy(audience->chat, chat.data, chat.len);
        audience->chat_len = (uint8_t)chat.len;
        HASH_ADD_KEYPTR(hh, all->by_chat, audience->chat, audience->chat_len, audience);
        audience_read(audience, slice_str(CHAT_MEMBER), (struct slice){NULL, 0}, members_read);
    }
    LL_PREPEND(audience->asks, ask);
    if (!known) return;
    HASH_DEL(all->by_chat, audience); /* The latest one is the last. */
    HASH_ADD_KEYPTR(hh, all->by_chat, audience->chat, audience->chat_len, audience);
    answer(audience, 0);
}

/* What is being read is given to those who wait, and not kept. */
static void forget(struct audience *audience)
{
    audience->stale = true;
    if (audience->asks == NULL) audience_free(audience);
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
