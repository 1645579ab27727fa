/* chatd/chat/summary.c -- see summary.h. */
#include "chatd/chat/summary.h"

#include <stdlib.h>

#include "chatd/chat/members.h"
#include "chatd/db/rows.h"
#include "raft/part/keep.h"

enum {
    /* The most users per query. Their keys fit into one query even with the longest ids. */
    READ_USERS_MAX = 64,
    REPEATS_MAX = 3,
    /* The response size limits for the group's metadata and for each user. They are small because a
     * query reserves its full limit from the user's budget. If a response exceeds the limit, the
     * whole chat is loaded instead. */
    DESCRIPTION_BYTES = 4096,
    USER_BYTES = 2048,
};

static const char *const DESCRIPTION[] = {
    CHAT_KIND,    CHAT_TITLE,  CHAT_SETTINGS, CHAT_ROSTER, CHAT_MENTIONS_ALL, MEETING_KEY,
    CHAT_REPLIES, TXN_TRIMMED, TXN_HIDDEN,    CHAT_IMPORT, KEEP_HOLD};

struct summary_query {
    struct client_query request;
    struct summary *summary; /* NULL if the summary was destroyed during the query. */
    bool answered;
    unsigned members_count;
    struct room_member *members[READ_USERS_MAX];
};

struct summary {
    struct room *room;
    void (*answered)(struct room *room, int err);
    enum lookup description;
    unsigned repeats;  /* How many times the group's metadata had to be read again. */
    struct buf wanted; /* A pointer to each member in state LOOKUP_WANTED. */
    struct summary_query *query;
};

struct summary *summary_create(struct room *room, void (*answered)(struct room *room, int err))
{
    struct summary *summary = mem_alloc(sizeof(*summary));
    *summary = (struct summary){.room = room, .answered = answered, .description = LOOKUP_WANTED};
    return summary;
}

static void query_free(struct summary_query *query)
{
    buf_free(&query->request.query.rows);
    free(query);
}

void summary_destroy(struct summary *summary)
{
    if (summary->query != NULL && summary->query->answered)
        query_free(summary->query);
    else if (summary->query != NULL)
        summary->query->summary = NULL;
    buf_free(&summary->wanted);
    free(summary);
}

static void member_want(struct summary *summary, struct room_member *member)
{
    member->lookup = LOOKUP_WANTED;
    buf_put(&summary->wanted, &member, sizeof(void *));
}

void summary_want(struct summary *summary, struct slice user)
{
    struct room_member *member = member_get_or_add(summary->room, user);
    if (member->lookup == LOOKUP_NONE) member_want(summary, member);
}

static void key_add(struct buf *keys, bool cursor, const char *prefix, struct slice name)
{
    buf_varint(keys, 1 + strlen(prefix) + name.len);
    buf_u8(keys, cursor);
    buf_put(keys, prefix, strlen(prefix));
    buf_put(keys, name.data, name.len);
}

static void member_keys_add(struct buf *keys, const struct room_member *member)
{
    struct slice user = {member->user, member->user_len};
    key_add(keys, false, CHAT_MEMBER, user);
    key_add(keys, false, CHAT_PRIVATE_READ, user);
    key_add(keys, false, CHAT_THREAD_READS, user);
    key_add(keys, true, CHAT_DELIVERED, user);
    key_add(keys, true, CHAT_READ, user);
}

static void query_done(struct client_query *request, int err)
{
    struct summary_query *query = CONTAINER_OF(request, struct summary_query, request);
    struct summary *summary = query->summary;
    query->answered = true;
    if (summary == NULL)
        query_free(query);
    else
        summary->answered(summary->room, err == 0 && request->query.more ? ERR_TOO_BIG : err);
}

void summary_read(struct summary *summary)
{
    struct buf *wanted = &summary->wanted, keys = {0};
    bool describe = summary->description == LOOKUP_WANTED;
    if (summary->query != NULL || (!describe && wanted->len == 0)) return;
    struct summary_query *query = summary->query = mem_zero(sizeof(*query));
    query->summary = summary;
    if (describe) summary->description = LOOKUP_READING;
    for (size_t i = 0; describe && i < ARRAY_COUNT(DESCRIPTION); i++)
        key_add(&keys, false, DESCRIPTION[i], slice_str(""));
    while (wanted->len > 0 && query->members_count < READ_USERS_MAX) {
        struct room_member **member = &query->members[query->members_count++];
        wanted->len -= sizeof(void *);
        memcpy(member, wanted->data + wanted->len, sizeof(void *));
        (*member)->lookup = LOOKUP_READING;
        member_keys_add(&keys, *member);
    }
    if (wanted->len == 0) buf_free(wanted);
    uint32_t bytes = DESCRIPTION_BYTES + query->members_count * USER_BYTES;
    query->request = (struct client_query){.query = {.kind = STORE_ITEMS,
                                                     .stream = room_chat(summary->room),
                                                     .picks = buf_bytes(&keys),
                                                     .limit_count = QUERY_PICKS_MAX,
                                                     .limit_bytes = bytes},
                                           .done = query_done};
    client_query(summary->room->rooms->client, &query->request);
    buf_free(&keys);
}

/* Return the member that `item` belongs to, or NULL if it is not a per-user item. */
static struct room_member *member_of(struct summary *summary, const struct item_view *item)
{
    struct slice user;
    bool personal = item_is_receipt(item, &user) || key_strip(item->key, CHAT_MEMBER, &user);
    return personal ? member_get_or_add(summary->room, user) : NULL;
}

void summary_changed(struct summary *summary, const struct item_view *item)
{
    /* A changed cursor needs no second read. Cursors only move forward, so a stale value in the
     * query's result is ignored. */
    if (item->cursor || summary->query == NULL) return;
    struct room_member *member = member_of(summary, item);
    if (member != NULL && member->lookup == LOOKUP_READING) member_want(summary, member);
    if (member == NULL && summary->description == LOOKUP_READING) {
        summary->description = LOOKUP_WANTED;
        summary->repeats++;
    }
}

void summary_apply(struct summary *summary,
                   void (*apply)(struct room *room, const struct item_view *item))
{
    struct summary_query *query = summary->query;
    struct room *room = summary->room;
    if (query == NULL || !query->answered) return;
    if (room->head.version < query->request.query.head.version) return;
    struct slice rows = buf_bytes(&query->request.query.rows);
    for (struct item_view item; next_item(&rows, &item);) {
        const struct room_member *member = member_of(summary, &item);
        if ((member != NULL ? member->lookup : summary->description) == LOOKUP_READING)
            apply(room, &item);
    }
    if (summary->description == LOOKUP_READING) summary->description = LOOKUP_DONE;
    for (unsigned i = 0; i < query->members_count; i++)
        if (query->members[i]->lookup == LOOKUP_READING) query->members[i]->lookup = LOOKUP_DONE;
    summary->query = NULL;
    query_free(query);
}

bool summary_is_starved(const struct summary *summary)
{
    return summary->repeats > REPEATS_MAX;
}

bool summary_has_description(const struct summary *summary)
{
    return summary->description == LOOKUP_DONE;
}
