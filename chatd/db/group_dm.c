/* chatd/db/group_dm.c -- see group_dm.h. */
#include "chatd/db/group_dm.h"

#include <stdlib.h>

#include "chatd/db/conflicts.h"
#include "chatd/db/group_state.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

enum {
    /* Group direct messages had no member limit in version 0.3. Those with more members than this
     * are not converted, and remain channels. */
    OLD_MEMBERS_MAX = 256,
    SETS_AT_ONCE = 32, /* How many candidate sets of initial members to hash before yielding. */
    /* The most candidate sets to try. This covers all subsets of 10 users, or all pairs among 44
     * users. */
    SETS_MAX = 1024,
};

/* ---- ids ---- */

void founders_add(struct founders *founders, struct slice user)
{
    if (founders->count < GROUP_DM_MEMBERS_MAX) founders->users[founders->count] = user;
    founders->count++;
}

static int user_order(const void *a, const void *b)
{
    return slice_compare(*(const struct slice *)a, *(const struct slice *)b);
}

/* Pass an empty creator to chat_group, so that the id cannot collide with an ordinary group's
 * id. */
struct slice founders_id(struct founders *founders, unsigned nth, char out[GROUP_BYTES])
{
    struct buf name = {0};
    CHECK(founders->count <= GROUP_DM_MEMBERS_MAX);
    qsort(founders->users, founders->count, sizeof(founders->users[0]), user_order);
    for (size_t i = 0; i < founders->count; i++)
        buf_slice(&name, founders->users[i]);
    for (unsigned i = 0; i <= nth; i++)
        buf_u8(&name, 0);
    struct slice id = chat_group(slice_str(""), buf_bytes(&name), out);
    buf_free(&name);
    return id;
}

bool founders_match(struct founders *founders, struct slice chat)
{
    char id[GROUP_BYTES];
    for (unsigned i = 0; i < GROUP_DM_IDS_MAX && founders->count <= GROUP_DM_MEMBERS_MAX; i++)
        if (slice_equal(founders_id(founders, i, id), chat)) return true;
    return false;
}

/* ---- settings ---- */

const char *group_dm_settings(struct task *task, const char *given)
{
    static const char *const DROPPED[] = {"history", "join", "preview", "send", "pace"};
    json_t *tree = json_loads(given, 0, NULL) ?: json_object();
    for (size_t i = 0; i < ARRAY_COUNT(DROPPED); i++)
        json_object_del(tree, DROPPED[i]);
    json_object_set_new(tree, "add", json_string("members"));
    json_object_set_new(tree, "topic", json_string("members"));
    json_object_set_new(tree, SETTING_GROUP_DM, json_true());
    char *text = json_dumps(tree, JSON_COMPACT);
    CHECK(text != NULL);
    struct slice settings = task_copy(task, slice_str(text));
    free(text);
    json_decref(tree);
    return settings.data;
}

/* ---- group direct messages from version 0.3 ---- */

struct candidates {
    struct founders certain; /* Users who have been members since the first event. */
    struct founders likely;  /* The users in `certain`, plus all former members. */
    /* Former members, and members who joined or rejoined later. */
    struct slice others[OLD_MEMBERS_MAX];
    size_t others_count;
};

/* Collect the users who may have been the group's initial members. This scans the read cursors,
 * because a cursor remains after its member leaves. */
static int read_candidates(struct task *task, struct slice chat, struct candidates *all)
{
    struct store_query query = query_page(STORE_CURSORS, chat, OLD_MEMBERS_MAX);
    struct slice members, user;
    query.prefix = slice_str(CHAT_READ);
    int err = db_query(task, &query);
    if (err == 0) err = db_list(task, chat, slice_str(CHAT_MEMBER), OLD_MEMBERS_MAX, &members);
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);) {
        struct member_value member;
        if (!key_strip(item.key, CHAT_READ, &user)) continue;
        bool former = member_decode(find_item(members, KEY(CHAT_MEMBER, user)).value, &member) != 0;
        if (former || member.joined == 1) founders_add(&all->likely, user);
        if (!former && member.joined == 1)
            founders_add(&all->certain, user);
        else if (all->others_count < OLD_MEMBERS_MAX)
            all->others[all->others_count++] = user;
    }
    return err;
}

/* Advance to the next subset of `total` indexes, smaller sets first. `picks` is ascending, and has
 * room for one more index. After the last subset, *count exceeds `total`. */
static void next_subset(size_t picks[], size_t *count, size_t total)
{
    size_t i = 0;
    for (; i < *count && picks[i] + 1 == (i + 1 < *count ? picks[i + 1] : total); i++)
        picks[i] = i;
    if (i < *count)
        picks[i]++;
    else
        picks[(*count)++] = i;
}

/* Try up to `sets_max` candidate sets of initial members, and set *found if one of the sets hashes
 * to the chat's id. */
static int guess_founders(struct task *task, struct slice chat, unsigned sets_max, bool *found)
{
    struct candidates *all = task_alloc(task, sizeof(*all));
    size_t picks[GROUP_DM_MEMBERS_MAX + 1], count = 0;
    int err = read_candidates(task, chat, all);
    *found = err == 0 && founders_match(&all->likely, chat);
    for (unsigned tried = 0; err == 0 && !*found && tried < sets_max; tried++) {
        struct founders guess = all->certain;
        if (count > all->others_count || guess.count + count > GROUP_DM_MEMBERS_MAX) break;
        if (tried > 0 && tried % SETS_AT_ONCE == 0) err = task_sleep(task, 1);
        for (size_t i = 0; i < count; i++)
            founders_add(&guess, all->others[picks[i]]);
        *found = founders_match(&guess, chat);
        next_subset(picks, &count, all->others_count);
    }
    return err;
}

/* A group direct message's id is a hash of its initial members, so recompute the hash and compare.
 * The first event lists those members. Guess them if that event has expired or cannot be read from
 * cold history. */
int group_created_as_dm(struct task *task, struct slice chat, bool hot_only, bool *began)
{
    struct store_query query = query_records(chat, 1, 1);
    struct founders founders = {0};
    struct record_view record;
    *began = false;
    query.hot_only = hot_only;
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    if (err == 0 && !query_lacks_cold(&query, err) && next_record(&rows, &record)) {
        struct slice body = record.kind == EVENT_JOIN ? event_body(&record) : slice_str("{}");
        json_t *tree = json_loadb(body.data, body.len, 0, NULL);
        const json_t *users = json_object_get(tree, "users");
        for (size_t i = 0; i < json_array_size(users) && i <= GROUP_DM_MEMBERS_MAX; i++)
            founders_add(&founders, task_copy(task, json_slice(json_array_get(users, i))));
        json_decref(tree);
        *began = founders_match(&founders, chat);
    } else if (err == 0 || err == ERR_RESET || (err == ERR_COLD && hot_only) ||
               err == ERR_COLD_LOST) {
        err = guess_founders(task, chat, hot_only ? SETS_AT_ONCE : SETS_MAX, began);
    }
    return err == ERR_NO_STREAM ? 0 : err;
}

/* Check whether the group is a direct message from version 0.3. The importer writes settings for
 * every channel, so an imported group without settings is a direct message. Such a group may still
 * have a title, made from its members' names. */
static int is_old_dm(struct task *task, const struct group_state *state, bool *old)
{
    struct item_view origin = {0};
    *old = false;
    if (state->deleted || state->rules.open) return 0;
    int err =
        state->settings.len > 0 ? 0 : db_get(task, state->chat, slice_str(CHAT_IMPORT), &origin);
    *old = origin.version != 0;
    return err != 0 || *old || state->title.len > 0
               ? err
               : group_created_as_dm(task, state->chat, true, old);
}

/* Convert a version 0.3 group direct message. Returns ERR_TOO_BIG if it has too many members. */
static int convert(struct task *task, const struct group_state *state)
{
    struct store_query query =
        query_attributes(state->chat, slice_str(CHAT_MEMBER), OLD_MEMBERS_MAX + 1);
    int err = db_query(task, &query);
    if (err != 0 || query.rows_count > OLD_MEMBERS_MAX) return err != 0 ? err : ERR_TOO_BIG;

    struct db_txn *txn = db_txn(task, state->chat);
    struct slice rows = buf_bytes(&query.rows), role = slice_str(role_name(ROLE_MEMBER));
    const char *settings = group_dm_settings(task, state->settings.data);
    db_if_version(txn, slice_str(CHAT_KIND), state->version);
    for (struct item_view item; next_item(&rows, &item);) {
        db_if_version(txn, item.key, item.version);
        db_put(txn, (struct txn_set){.key = item.key, .value = role, .flags = TXN_SET_KEEP});
    }
    group_write_settings(txn, settings, state->archived);
    /* Append a settings event, so that clients and search indexes learn that members can no longer
     * read messages from before they joined. */
    if (state->rules.history_all)
        group_append_event(txn, EVENT_SETTINGS, slice_str("operator"),
                           task_format(task, "{\"settings\":%s}", settings));
    return db_commit(txn);
}

static int try_resolve(struct task *task, struct slice chat, bool *is_dm)
{
    struct group_state state;
    bool old = false;
    int err = group_state_read(task, chat, &state);
    if (err == 0 && !state.rules.group_dm) err = is_old_dm(task, &state, &old);
    if (err == 0 && old) err = convert(task, &state);
    *is_dm = err == 0 && (old || state.rules.group_dm);
    return err == ERR_NO_STREAM || err == ERR_TOO_BIG ? 0 : err;
}

int group_dm_resolve(struct task *task, struct slice chat, bool *is_dm)
{
    return RETRY_CONFLICTS(task, try_resolve(task, chat, is_dm));
}
