/* chatd/messages/group_mentions.c -- see group_mentions.h. */
#include "chatd/messages/group_mentions.h"

#include <stdlib.h>

#include "chatd/chat/mention_list.h"
#include "chatd/proto/json.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

#define GROUPS_FIELD "ment_groups"
#define USERS_FIELD "ment_users"

enum {
    /* The timeout for checking whether users are deactivated. On a timeout, the users are assumed
     * to be active, so that one unavailable partition does not block the message for everyone. */
    ACTIVE_DEADLINE_MS = 5000,
    /* The timeout for reading the groups that a webhook mentions. See mention_groups. */
    WEBHOOK_DEADLINE_MS = 5000,
};

/* Compare the accents of two texts that are equal once normalized. An unaccented letter matches any
 * accented form of it, but two different accents do not match. */
static bool accents_agree(struct task *task, struct slice one, struct slice other)
{
    struct buf *a = task_buf(task), *b = task_buf(task);
    normalize_phrase(one, task_buf(task), a);
    normalize_phrase(other, task_buf(task), b);
    for (size_t i = 0; i < a->len && i < b->len; i++)
        if (a->data[i] != 0 && b->data[i] != 0 && a->data[i] != b->data[i]) return false;
    return true;
}

static int add_group(struct task *task, struct group_reach *reach, struct slice handle,
                     struct buf *users)
{
    struct user_group group;
    int err = user_group_read(task, handle, &group);
    if (err != 0 || group.version == 0 || !accents_agree(task, handle, group.handle) ||
        slice_in(group.handle, reach->handles, reach->handles_count))
        return err;
    CHECK(reach->handles_count < MENTIONED_GROUPS_MAX);
    reach->handles[reach->handles_count++] = group.handle;
    reach->omitted_count += group.omitted_count;
    for (unsigned i = 0; i < group.users_count; i++)
        if (!slice_equal(group.users[i], reach->sender))
            buf_put(users, &group.users[i], sizeof(group.users[i]));
    return 0;
}

/* Order pointers into one array of ids by the id, and then by their position. */
static int user_order(const void *a, const void *b)
{
    const struct slice *x = *(struct slice *const *)a, *y = *(struct slice *const *)b;
    if (x->len != y->len) return x->len < y->len ? -1 : 1;
    int order = memcmp(x->data, y->data, x->len);
    return order != 0 ? order : (x > y) - (x < y);
}

/* Keep the first occurrence of each user, and return how many remain. */
static unsigned drop_duplicates(struct task *task, struct slice users[], unsigned count)
{
    struct slice **sorted = task_alloc(task, (count + 1) * sizeof(struct slice *));
    unsigned kept = 0;
    for (unsigned i = 0; i < count; i++)
        sorted[i] = &users[i];
    qsort(sorted, count, sizeof(struct slice *), user_order);
    for (unsigned i = count; i > 1; i--)
        if (slice_equal(*sorted[i - 1], *sorted[i - 2])) sorted[i - 1]->len = 0;
    for (unsigned i = 0; i < count; i++)
        if (users[i].len > 0) users[kept++] = users[i];
    return kept;
}

static int add_groups(struct task *task, struct group_reach *reach, struct slice ment)
{
    json_t *list = json_loadb(ment.data, ment.len, JSON_ALLOW_NUL, NULL);
    struct buf *users = task_buf(task);
    struct slice handle;
    int err = 0;
    for (size_t i = 0; i < json_array_size(list) && err == 0; i++)
        if (key_strip(json_slice(json_array_get(list, i)), MENTION_GROUP, &handle))
            err = add_group(task, reach, handle, users);
    json_decref(list);
    reach->users = (struct slice *)users->data;
    reach->users_count =
        drop_duplicates(task, reach->users, (unsigned)(users->len / sizeof(*reach->users)));
    reach->results = task_alloc(task, (reach->users_count + 1) * sizeof(*reach->results));
    return err;
}

/* Decide whether `user` can see the message, and so can be mentioned. `room` is NULL for a direct
 * chat, which may not exist yet. */
static enum reach_result access_of(const struct group_reach *reach, struct room *room,
                                   struct slice user)
{
    struct slice pair[2];
    if (chat_parse(reach->chat, &pair[0], &pair[1]) == CHAT_DIRECT)
        return slice_in(user, pair, ARRAY_COUNT(pair)) ? REACH_MENTIONED : REACH_OUTSIDE;
    if (room_role(room, user) == ROLE_NONE) return REACH_OUTSIDE;
    return reach->thread != 0 && room_first_visible(room, user) > reach->thread ? REACH_SKIPPED
                                                                                : REACH_MENTIONED;
}

unsigned group_reach_drop_inactive(struct task *task, struct group_reach *reach,
                                   enum reach_result result, unsigned from)
{
    struct slice users[REACH_BATCH_USERS];
    bool off[REACH_BATCH_USERS] = {0};
    unsigned places[REACH_BATCH_USERS], count = 0;
    for (; from < reach->users_count && count < REACH_BATCH_USERS; from++) {
        if (reach->results[from] != result) continue;
        places[count] = from;
        users[count++] = reach->users[from];
    }
    if (count == 0 || reach->outage) return from;
    uint32_t deadline_ms = task->deadline_ms;
    task->deadline_ms = ACTIVE_DEADLINE_MS;
    reach->outage = users_have(task, users, count, USER_OFF, off) != 0;
    task->deadline_ms = deadline_ms;
    for (unsigned i = 0; i < count; i++)
        if (off[i]) reach->results[places[i]] = REACH_INACTIVE;
    return from;
}

/* Add the eligible group members to the mentions. Checking whether a user is deactivated costs a
 * read, so skip it for those who cannot be mentioned anyway. */
static void add_mentions(struct task *task, struct group_reach *reach)
{
    struct mentions *mentions = &reach->mentions;
    for (unsigned i = 0, checked = 0; i < reach->users_count; i++) {
        if (i == checked) checked = group_reach_drop_inactive(task, reach, REACH_MENTIONED, i);
        if (reach->results[i] != REACH_MENTIONED) continue;
        if (mentions->count < NAMED_MENTIONS_MAX) mentions_add(mentions, reach->users[i]);
        if (!slice_in(reach->users[i], mentions->tags, mentions->count)) reach->bulk = true;
    }
}

int group_reach_find(struct task *task, struct group_reach *reach, struct slice ment)
{
    struct stream_head head;
    struct room *room = NULL;
    bool guest;
    int err = users_have(task, &reach->sender, 1, USER_GUEST, &guest);
    if (err == 0 && !guest) err = add_groups(task, reach, ment);
    if (err != 0 || reach->users_count == 0) return err;
    if (chat_parse(reach->chat, NULL, NULL) == CHAT_GROUP) {
        /* Wait until the cached chat state is current, because a member may have just been added
         * through another front-end. */
        err = db_head(task, reach->chat, &head);
        if (err == 0) err = call_await_room(task, reach->call, head.version, &room);
    }
    for (unsigned i = 0; i < reach->users_count && err == 0; i++)
        reach->results[i] = access_of(reach, room, reach->users[i]);
    if (err == 0) add_mentions(task, reach);
    return err;
}

void group_reach_write_handles(const struct group_reach *reach, const char *key, struct buf *out)
{
    out_key(out, key);
    out_array(out);
    for (unsigned i = 0; i < reach->handles_count; i++)
        out_string(out, reach->handles[i]);
    out_array_end(out);
}

void group_reach_write_users(const struct group_reach *reach, enum reach_result result,
                             const char *key, struct buf *out)
{
    out_key(out, key);
    out_array(out);
    for (unsigned i = 0; i < reach->users_count; i++)
        if (reach->results[i] == result) out_string(out, reach->users[i]);
    out_array_end(out);
}

/* ---- adding group mentions to a message ---- */

/* Add fields at the end of the payload. In a thread reply they go before the `to` field, which must
 * stay last. */
static void append_fields(struct send *send, struct slice fields)
{
    struct record_view record = send_record(send);
    record.flags = send->thread != 0 ? RECORD_LISTED : 0;
    size_t at = event_body(&record).len, to_bytes = send->payload.len - at;
    buf_append(&send->payload, fields);
    memmove(send->payload.data + at + fields.len, send->payload.data + at, to_bytes);
    memcpy(send->payload.data + at, fields.data, fields.len);
}

static void add_fields(struct task *task, struct send *send, const struct group_reach *reach)
{
    struct buf *fields = task_buf(task);
    buf_str(fields, "0"); /* This stands for the body, so that the first key gets a comma. */
    group_reach_write_handles(reach, GROUPS_FIELD, fields);
    if (!reach->bulk) group_reach_write_users(reach, REACH_MENTIONED, USERS_FIELD, fields);
    append_fields(send, slice_from(buf_bytes(fields), 1));
}

struct slice body_as_sent(const struct record_view *record)
{
    static const char *const FIRST_ADDED[] = {GROUPS_FIELD, MENTION_LIST_FIELD};
    struct slice body = event_body(record), added;
    for (size_t i = 0; i < ARRAY_COUNT(FIRST_ADDED); i++) {
        if (!event_beside(record, FIRST_ADDED[i], &added)) continue;
        size_t end = (size_t)((const char *)added.data - (const char *)body.data) -
                     strlen(",\"\":") - strlen(FIRST_ADDED[i]);
        if (end < body.len) body.len = end;
    }
    return body;
}

static void add_tags(struct send *send, const struct mentions *all)
{
    struct buf *ids = &send->tags.group_users;
    /* Reserve the space now: the tags point into this buffer, so it must not be reallocated. */
    buf_reserve(ids, (size_t)all->count * ID_BYTES_MAX);
    for (unsigned i = send->mentions.count; i < all->count; i++) {
        buf_append(ids, all->tags[i]);
        mentions_add(&send->mentions, slice_from(buf_bytes(ids), ids->len - all->tags[i].len));
    }
    send->mentions.named_count = send->mentions.count;
}

static void add_bulk(struct task *task, struct send *send, const struct group_reach *reach)
{
    struct slice *users = task_alloc(task, reach->users_count * sizeof(*users));
    unsigned count = 0;
    for (unsigned i = 0; i < reach->users_count; i++)
        if (reach->results[i] == REACH_MENTIONED) users[count++] = reach->users[i];
    bulk_mentions_add(&send->tags.bulk, users, count, send->mentions.tags, send->mentions.count);
    send->tags.bulk.flagged = true;
}

int mention_groups(struct task *task, struct send *send, struct fault *fault)
{
    struct record_view record = send_record(send);
    struct slice ment;
    if (send->mentions.groups_count == 0 || !event_beside(&record, "ment", &ment)) return 0;
    struct group_reach *reach = task_alloc(task, sizeof(*reach));
    reach->call = &send->call;
    reach->chat = send_chat(send);
    reach->sender = send_user(send);
    reach->thread = send->thread;
    reach->mentions = send->mentions;
    /* Post a webhook's message even if the user groups cannot be read, because the calling service
     * may never retry. This affects every webhook message that contains an @name, since any name
     * may be a group. Other senders get an error and retry. */
    bool webhook = send->sender.internal && !send->commit.scheduled;
    task->deadline_ms = webhook ? WEBHOOK_DEADLINE_MS : 0;
    int err = group_reach_find(task, reach, ment);
    task->deadline_ms = 0;
    if (err != 0 && webhook && send_seat(send) != NULL) return 0;
    if (err == 0 && send_seat(send) == NULL) err = ERR_CANCELED;
    if (err != 0) {
        *fault = fault_from_err(err == ERR_UNKNOWN ? ERR_NO_LEADER : err);
        return -1;
    }
    if (reach->handles_count == 0) return 0;
    if (reach->bulk)
        add_bulk(task, send, reach);
    else
        add_tags(send, &reach->mentions);
    add_fields(task, send, reach);
    if (send->payload.len > PAYLOAD_BYTES_MAX)
        return fault_set(fault, FAULT_BIG,
                         "b and media leave no room for the mentions: shorten them");
    bool needs_tags = reach->bulk && send->kind == EVENT_MSG &&
                      (!send->mentions.all || send->mentions.online || send->thread);
    if (!needs_tags || bulk_mentions_fit(&send->tags.bulk, send->payload.len, send->thread != 0))
        return 0;
    return fault_set(fault, FAULT_BIG,
                     "the groups have %u members here, too many for one message: mention fewer",
                     send->tags.bulk.count);
}

/* ---- the resolved list ---- */

static struct slice replaced_field(const struct send *send, const char *name)
{
    struct slice fields = buf_bytes(&send->list.replaced), value;
    return fields.len > 0 && scan_behind(fields, name, &value) ? value : slice_str("");
}

static json_t *replaced_list(const struct send *send)
{
    struct slice list = replaced_field(send, MENTION_LIST_FIELD);
    return json_loadb(list.data, list.len, 0, NULL);
}

static void put_field(struct buf *out, const char *name, struct slice value)
{
    buf_printf(out, ",\"%s\":%.*s", name, (int)value.len, (const char *)value.data);
}

static void put_list(struct buf *out, const json_t *list)
{
    char *text = json_dumps(list, JSON_COMPACT);
    put_field(out, MENTION_LIST_FIELD, slice_str(text));
    free(text);
}

void mentions_keep_replaced(struct send *send, const struct record_view *version)
{
    struct slice value;
    json_t *list = mention_list_read(version);
    if (json_array_size(list) > 0 || mention_list_stored(version).len > 0) {
        put_list(&send->list.replaced, list);
        for (size_t i = 0; i + 1 < ARRAY_COUNT(MENTION_FIELDS); i++)
            if (event_beside(version, MENTION_FIELDS[i], &value))
                put_field(&send->list.replaced, MENTION_FIELDS[i], value);
    }
    json_decref(list);
}

static void list_add(json_t *list, struct slice entry)
{
    json_t *text = json_stringn(entry.data, entry.len);
    if (!json_contains(list, json_string_value(text))) json_array_append(list, text);
    json_decref(text);
}

/* An edit without `ment` keeps every mention that did not come only from `b.mentions`. */
static void add_unchanged(const struct send *send, json_t *list)
{
    json_t *old = replaced_list(send);
    struct slice ment = replaced_field(send, "ment"), users = replaced_field(send, USERS_FIELD);
    for (size_t i = 0; i < json_array_size(old); i++) {
        struct slice entry = json_slice(json_array_get(old, i));
        if (!id_valid(entry) || mention_list_has(ment, entry) || mention_list_has(users, entry))
            list_add(list, entry);
    }
    json_decref(old);
}

static json_t *resolved_list(const struct send *send)
{
    const struct mentions *mentions = &send->mentions;
    /* An edit does not look up who is online now: the message's tags say who was. */
    bool was_online = send->kind == EVENT_EDIT && mentions->online && !send_is_direct(send);
    json_t *list = json_array();
    for (unsigned i = 0; i < mentions->named_count; i++)
        list_add(list, mentions->tags[i]);
    if (mentions->all && !was_online)
        list_add(list, slice_str(MENTION_ALL));
    else if (mentions->all || send->tags.bulk.flagged)
        list_add(list, slice_str(MENTION_BULK));
    if (!mentions->in_ment) add_unchanged(send, list);
    return list;
}

void mentions_store(struct send *send)
{
    struct slice value, replaced = buf_bytes(&send->list.replaced);
    /* A forward's body may have the `mentions` of its original, which do not count here. */
    if (!send->list.wanted || !(send->mentions.in_ment || replaced.len > 0 ||
                                scan_member(buf_bytes(&send->payload), "mentions", &value)))
        return;
    struct buf fields = {0};
    json_t *list = resolved_list(send);
    put_list(&fields, list);
    json_decref(list);
    value = replaced_field(send, MENTION_LIST_FIELD);
    if (!send->mentions.in_ment && value.len > 0) /* The list is the first replaced field. */
        buf_append(&fields, slice_from(replaced, (size_t)((const char *)value.data + value.len -
                                                          (const char *)replaced.data)));
    /* A message that has no room for the list is read like one from before level 15. */
    size_t bytes = send->payload.len + fields.len;
    if (bytes <= PAYLOAD_BYTES_MAX &&
        (send->kind == EVENT_EDIT || send->mentions.all ||
         bulk_mentions_fit(&send->tags.bulk, bytes, send->thread != 0)))
        append_fields(send, buf_bytes(&fields));
    buf_free(&fields);
}

void mentions_release_kept(struct task *task, struct send *send)
{
    struct seat *seat = send_seat(send);
    if (seat == NULL || !seat->room->loaded) return;
    const struct record_view edit = send_record(send);
    json_t *old = replaced_list(send);
    uint8_t seq[sizeof(seq_t)];
    unsigned count = 0;
    put_u64(seq, send->re);
    for (size_t i = 0; i < json_array_size(old); i++) {
        struct slice user = json_slice(json_array_get(old, i));
        const struct room_member *member = room_member_find(seat->room, user);
        if (member == NULL || !member->member ||
            !mention_list_withdraws(mention_list_stored(&edit), user))
            continue;
        struct kept_change *change = task_alloc(task, sizeof(*change));
        *change = (struct kept_change){.joined = member->value.joined, .drop = {seq, sizeof(seq)}};
        const struct thread_mark mark = {.chat = send_chat(send),
                                         .user = user,
                                         .change = change,
                                         .done = task_wake,
                                         .arg = task};
        thread_reads_raise(&send->call.worker->rooms.thread_writers, task->client, &mark);
        count++;
    }
    json_decref(old);
    (void)!task_wait_all(task, count);
}
