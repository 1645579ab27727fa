/* chatd/search/group_listing.c -- see group_listing.h. */
#include "chatd/search/group_listing.h"

#include "chatd/db/preview.h"
#include "log/base/bytes.h"

enum {
    /* A group does not store its number of members, so they are counted, up to this limit. */
    COUNT_MAX = 100,
    DESCRIPTION_KEYS = 4, /* How many attributes to read after CHAT_DESCRIPTION_START. */
};

enum read { READ_KIND, READ_DESCRIPTION, READ_MEMBERS, READS };

struct reads {
    struct store_query *queries; /* `per_group` consecutive queries for each group. */
    int *errs;
    unsigned per_group;
};

static int read_groups(struct rpc *rpc, const struct directory_entry groups[], unsigned count,
                       struct reads *reads)
{
    struct txn_check not_banned = {.kind = TXN_IF_ABSENT, .key = KEY(CHAT_BAN, rpc->user)};
    size_t total = (size_t)count * reads->per_group;
    reads->queries = task_alloc(rpc->task, total * sizeof(*reads->queries));
    reads->errs = task_alloc(rpc->task, total * sizeof(*reads->errs));
    for (unsigned i = 0; i < count; i++) {
        struct slice chat = groups[i].subject;
        struct store_query all[READS] = {
            [READ_KIND] = query_attributes(chat, slice_str(CHAT_KIND), 1),
            [READ_DESCRIPTION] = query_attributes(chat, slice_str(""), DESCRIPTION_KEYS),
            [READ_MEMBERS] = query_attributes(chat, slice_str(CHAT_MEMBER), COUNT_MAX)};
        all[READ_DESCRIPTION].after = slice_str(CHAT_DESCRIPTION_START);
        all[READ_DESCRIPTION].checks = &not_banned;
        all[READ_DESCRIPTION].checks_count = 1;
        memcpy(&reads->queries[(size_t)i * reads->per_group], all, reads->per_group * sizeof(*all));
    }
    db_query_all(rpc->task, reads->queries, reads->errs, total);
    for (size_t i = 0; i < total; i++)
        if (reads->errs[i] != 0 && reads->errs[i] != ERR_REJECTED &&
            reads->errs[i] != ERR_NO_STREAM)
            return reads->errs[i];
    return 0;
}

/* Count the members who are not bots. A full page counts as COUNT_MAX, because more members may
 * follow it. */
static unsigned count_people(const struct store_query *members)
{
    if (members->rows_count == COUNT_MAX) return COUNT_MAX;
    struct slice rows = buf_bytes(&members->rows);
    unsigned count = 0;
    for (struct item_view item; next_item(&rows, &item);)
        count += !id_is_bot(slice_from(item.key, strlen(CHAT_MEMBER)));
    return count;
}

/* Write a group's topic, member count and preview flag. Write nothing for a private group, which
 * the directory may still list if the group was public until recently. */
static void write_details(struct rpc *rpc, const struct store_query queries[READS],
                          bool may_preview)
{
    struct slice rows = buf_bytes(&queries[READ_DESCRIPTION].rows);
    struct slice settings = find_item(rows, slice_str(CHAT_SETTINGS)).value;
    struct slice topic = find_item(rows, slice_str(CHAT_TOPIC)).value;
    struct chat_rules rules = chat_rules_of(task_copy(rpc->task, settings).data);
    if (!rules.open) return;
    if (topic.len > 0) out_key_string(rpc->reply, "topic", topic);
    out_key_uint(rpc->reply, "count", count_people(&queries[READ_MEMBERS]));
    out_key_bool(rpc->reply, "preview", may_preview && rules.preview);
}

static bool is_archived(const struct store_query *kind)
{
    return slice_is(find_item(buf_bytes(&kind->rows), slice_str(CHAT_KIND)).value, KIND_ARCHIVED);
}

int group_listing_write(struct rpc *rpc, const struct directory_entry groups[], unsigned count,
                        unsigned *written)
{
    bool details = arg_flag(rpc->args, "details"), may_preview = false;
    struct reads reads = {.per_group = details ? READS : 1};
    if (count == 0) return 0;
    int err = details ? preview_user_allowed(rpc->task, rpc->user, &may_preview) : 0;
    if (err == 0) err = read_groups(rpc, groups, count, &reads);
    if (err == 0 && rpc_session(rpc) == NULL) err = ERR_CANCELED;
    if (err != 0) return err;

    const struct person *person = rpc_session(rpc)->person;
    struct buf *out = rpc->reply;
    for (size_t i = 0; i < count; i++) {
        bool archived = is_archived(&reads.queries[i * reads.per_group + READ_KIND]);
        if (archived && !arg_flag(rpc->args, "archived")) continue;
        out_object(out);
        out_key_string(out, "c", groups[i].subject);
        out_key_string(out, "title", groups[i].title);
        out_key_bool(out, "member",
                     person != NULL && person_chat_find(person, groups[i].subject) != NULL);
        if (archived) out_key_bool(out, "archived", true);
        if (details) write_details(rpc, &reads.queries[i * READS], may_preview);
        out_object_end(out);
        ++*written;
    }
    return 0;
}
