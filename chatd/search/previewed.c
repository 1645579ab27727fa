/* chatd/search/previewed.c -- see previewed.h. */
#include "chatd/search/previewed.h"

#include "chatd/db/preview.h"

enum { CHECKS_PER_ROUND = 4 * DB_PARALLEL_MAX };

/* Whether the user is a member of `group`, according to their chat list *own. Each call advances
 * *own, so the caller must pass groups in sorted order. */
static bool is_member(struct slice *own, struct slice group)
{
    struct slice rest = *own, key = KEY(USER_CHAT, group);
    struct listing listing;
    for (struct item_view item; next_item(&rest, &item) && slice_compare(item.key, key) <= 0;) {
        *own = rest;
        if (slice_equal(item.key, key))
            return listing_decode(item.value, &listing) == 0 && listing.member;
    }
    return false;
}

int previewed_list(struct rpc *rpc, struct slice own, struct previewed *out)
{
    struct store_query query =
        query_attributes(slice_str(DIRECTORY_GROUPS), slice_str(DIRECTORY_PREVIEW), PREVIEWED_MAX);
    bool allowed;
    int err = preview_user_allowed(rpc->task, rpc->user, &allowed);
    if (err == 0 && allowed) err = db_query(rpc->task, &query);
    if (err != 0 || !allowed) return err == ERR_NO_STREAM ? 0 : err;

    struct slice rows = buf_bytes(&query.rows), group;
    out->groups = task_alloc(rpc->task, query.rows_count * sizeof(*out->groups));
    out->incomplete = query.more;
    for (struct item_view item; next_item(&rows, &item);)
        if (key_strip(item.key, DIRECTORY_PREVIEW, &group) &&
            chat_parse(group, NULL, NULL) == CHAT_GROUP && !is_member(&own, group))
            out->groups[out->count++] = group;
    return 0;
}

int previewed_only(struct rpc *rpc, struct slice chat, struct previewed *out)
{
    bool allowed;
    int err = preview_allowed(rpc->task, rpc->user, chat, &allowed);
    if (err != 0 || !allowed) return err != 0 ? err : ERR_NO_STREAM;
    out->groups = memcpy(task_alloc(rpc->task, sizeof(chat)), &chat, sizeof(chat));
    out->count = 1;
    return 0;
}

bool previewed_has(const struct previewed *previewed, struct slice chat)
{
    for (size_t i = 0; i < previewed->count; i++)
        if (slice_equal(previewed->groups[i], chat)) return true;
    return false;
}

void previewed_append(const struct previewed *previewed, struct buf *chats)
{
    uint8_t value[LISTING_BYTES];
    struct slice from_the_start = listing_encode((struct listing){.member = true}, value);
    for (size_t i = 0; i < previewed->count; i++)
        item_encode(&(struct item_view){.key = KEY(USER_CHAT, previewed->groups[i]),
                                        .value = from_the_start},
                    chats);
}

int previewed_check_all(struct rpc *rpc, struct previewed *previewed)
{
    const struct task_block *mark = task_mark(rpc->task);
    size_t kept = 0;
    for (size_t at = 0; at < previewed->count; task_free_since(rpc->task, mark)) {
        size_t count = previewed->count - at;
        if (count > CHECKS_PER_ROUND) count = CHECKS_PER_ROUND;
        struct store_query *queries = task_alloc(rpc->task, count * sizeof(*queries));
        int errs[CHECKS_PER_ROUND];
        for (size_t i = 0; i < count; i++) {
            queries[i] =
                (struct store_query){.kind = STORE_HEAD, .stream = previewed->groups[at++]};
            preview_require(rpc->task, rpc->user, &queries[i]);
        }
        db_query_all(rpc->task, queries, errs, count);
        for (size_t i = 0; i < count; i++) {
            if (errs[i] != 0 && errs[i] != ERR_REJECTED && errs[i] != ERR_NO_STREAM) return errs[i];
            if (errs[i] == 0) previewed->groups[kept++] = queries[i].stream;
        }
    }
    previewed->count = kept;
    return 0;
}

int previewed_check_hits(struct rpc *rpc, const struct previewed *previewed,
                         const struct search *search, bool *denied)
{
    struct slice groups[SEARCH_HITS_MAX + 1];
    struct previewed hit = {.groups = groups};
    for (unsigned i = 0; i < search->hits_count + search->more; i++) {
        struct slice chat = {search->hits[i].position.chat, search->hits[i].position.chat_len};
        if (previewed_has(previewed, chat) && !previewed_has(&hit, chat))
            groups[hit.count++] = chat;
    }
    size_t count = hit.count;
    int err = previewed_check_all(rpc, &hit);
    *denied = hit.count < count;
    return err;
}
