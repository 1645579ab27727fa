/* chatd/chat/bulk_mentions.c -- see bulk_mentions.h. The set is a sorted array. */
#include "chatd/chat/bulk_mentions.h"

#include <stdlib.h>

#include "log/base/bytes.h"
#include "log/stream/tags.h"

enum {
    /* Enough for a send's transaction without its payload and bulk mentions. */
    TXN_REST_BYTES = 16 * 1024,
    REPLY_TAG_BYTES = sizeof(REPLY_MENTION_TAG) - 1 + 2 * sizeof(uint64_t),
};

struct entry {
    char id[ID_BYTES_MAX]; /* Padded with zeros. */
    uint8_t len;
};

static struct entry entry_of(struct slice user)
{
    struct entry entry = {.len = (uint8_t)user.len};
    CHECK(user.len <= sizeof(entry.id));
    memcpy(entry.id, user.data, user.len);
    return entry;
}

static int entry_order(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct entry));
}

void bulk_mentions_add(struct bulk_mentions *bulk, const struct slice users[], unsigned count,
                       const struct slice named[], unsigned named_count)
{
    for (unsigned i = 0; i < count; i++) {
        struct entry entry = entry_of(users[i]);
        if (!slice_in(users[i], named, named_count)) buf_put(&bulk->users, &entry, sizeof(entry));
    }
    struct entry *all = (struct entry *)bulk->users.data;
    size_t total = bulk->users.len / sizeof(*all);
    if (total > 0) qsort(all, total, sizeof(*all), entry_order);
    bulk->count = 0;
    for (size_t i = 0; i < total; i++)
        if (bulk->count == 0 || entry_order(&all[i], &all[bulk->count - 1]) != 0)
            all[bulk->count++] = all[i];
    bulk->users.len = bulk->count * sizeof(*all);
}

struct slice bulk_mentions_at(const struct bulk_mentions *bulk, unsigned index)
{
    CHECK(index < bulk->count);
    const struct entry *entry = (const struct entry *)bulk->users.data + index;
    return (struct slice){entry->id, entry->len};
}

bool bulk_mentions_have(const struct bulk_mentions *bulk, struct slice user)
{
    if (bulk->count == 0) return false;
    struct entry key = entry_of(user);
    return bsearch(&key, bulk->users.data, bulk->count, sizeof(key), entry_order) != NULL;
}

/* The most tags that a record with these mentions has. */
static size_t tags_count(const struct bulk_mentions *bulk, bool reply)
{
    return RECORD_TAGS_MAX + 1 + (size_t)bulk->count * (reply ? 2 : 1);
}

bool bulk_mentions_fit(const struct bulk_mentions *bulk, size_t payload_bytes, bool reply)
{
    size_t bytes = TXN_REST_BYTES + payload_bytes;
    for (unsigned i = 0; i < bulk->count; i++)
        bytes += 1 + bulk_mentions_at(bulk, i).len + (reply ? 1 + REPLY_TAG_BYTES : 0);
    return bytes <= TXN_BYTES_MAX && tags_count(bulk, reply) <= tags_count_max(payload_bytes);
}

void *bulk_mentions_tag(const struct bulk_mentions *bulk, struct txn_record *record)
{
    if (bulk->count == 0 && !bulk->flagged) return NULL;
    bool reply = (record->flags & RECORD_LISTED) != 0;
    size_t capacity = tags_count(bulk, reply);
    struct slice *tags =
        mem_alloc(capacity * sizeof(*tags) + (reply ? (size_t)bulk->count * CHAT_KEY_BYTES : 0));
    char *names = (char *)(tags + capacity);
    unsigned count = record->tags_count;
    CHECK(count <= RECORD_TAGS_MAX);
    memcpy(tags, record->tags, count * sizeof(*tags));
    if (bulk->flagged) tags[count++] = slice_str(MENTION_BULK);
    for (size_t i = 0; i < bulk->count; i++) {
        struct slice user = bulk_mentions_at(bulk, (unsigned)i);
        if (reply) tags[count++] = reply_mention_tag(names + i * CHAT_KEY_BYTES, user);
        /* A follower of the thread may have a tag already. */
        if (!slice_in(user, record->tags, record->tags_count)) tags[count++] = user;
    }
    record->tags = tags;
    record->tags_count = count;
    return tags;
}

void bulk_mentions_free(struct bulk_mentions *bulk)
{
    buf_free(&bulk->users);
    *bulk = (struct bulk_mentions){0};
}
