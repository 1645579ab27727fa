/* chatd/groups/group_txn.c -- see group_txn.h. */
#include "chatd/groups/group_txn.h"

#include "chatd/proto/out.h"

struct slice parts_key(struct parts *parts, const char *prefix, struct slice user)
{
    CHECK(parts->keys_count < ARRAY_COUNT(parts->keys));
    return KEY_IN(parts->keys[parts->keys_count++], prefix, user);
}

void parts_check(struct parts *parts, struct txn_check check)
{
    CHECK(parts->checks_count < ARRAY_COUNT(parts->checks));
    parts->checks[parts->checks_count++] = check;
}

static void add_set(struct parts *parts, struct txn_set set)
{
    CHECK(parts->sets_count < ARRAY_COUNT(parts->sets));
    parts->sets[parts->sets_count++] = set;
}

void parts_put(struct parts *parts, struct slice key, struct slice value)
{
    add_set(parts, (struct txn_set){.key = key, .value = value});
}

void parts_drop(struct parts *parts, struct slice key)
{
    add_set(parts, (struct txn_set){.key = key, .flags = TXN_SET_DROP});
}

void parts_read(struct parts *parts, struct slice user)
{
    static const char *const MARKS[] = {CHAT_DELIVERED, CHAT_READ};
    for (size_t i = 0; i < ARRAY_COUNT(MARKS); i++) {
        CHECK(parts->advances_count < ARRAY_COUNT(parts->advances));
        parts->advances[parts->advances_count++] = (struct txn_advance){
            .key = parts_key(parts, MARKS[i], user), .flags = TXN_ADVANCE_WRITTEN};
    }
}

struct slice parts_join(struct parts *parts, struct slice user, enum role role)
{
    struct slice key = parts_key(parts, CHAT_MEMBER, user);
    add_set(parts, (struct txn_set){
                       .key = key, .value = slice_str(role_name(role)), .flags = TXN_SET_STAMP});
    parts_read(parts, user);
    return key;
}

void parts_admission(struct parts *parts, const struct change *change, const struct room *room)
{
    struct slice key = slice_str(CHAT_BANS);
    parts_check(parts,
                (struct txn_check){.kind = TXN_IF_VERSION, .key = key, .number = room->bans});
    if (change->crowded) parts_put(parts, key, slice_str(""));
}

struct slice parts_is(struct parts *parts, struct room *room, struct slice user)
{
    struct slice key = parts_key(parts, CHAT_MEMBER, user);
    parts_check(parts, (struct txn_check){.kind = TXN_IF_EQUALS,
                                          .key = key,
                                          .value = slice_str(role_name(room_role(room, user)))});
    return key;
}

void parts_leave(struct parts *parts, struct room *room, struct slice user)
{
    parts_drop(parts, parts_is(parts, room, user));
}

void parts_rank(struct parts *parts, struct room *room, struct slice user, enum role role)
{
    struct slice key = parts_is(parts, room, user);
    add_set(parts, (struct txn_set){
                       .key = key, .value = slice_str(role_name(role)), .flags = TXN_SET_KEEP});
}

void parts_event(struct parts *parts, const struct change *change, enum event_kind kind,
                 struct buf *body)
{
    CHECK(parts->records_count < ARRAY_COUNT(parts->records));
    struct buf *payload = &parts->payloads[parts->records_count];
    notice_encode(payload, change_user(change), buf_bytes(body));
    buf_free(body);
    parts->records[parts->records_count++] =
        (struct txn_record){.kind = (uint16_t)kind, .payload = buf_bytes(payload)};
}

void parts_users(struct parts *parts, const struct change *change, enum event_kind kind,
                 enum role role)
{
    struct buf body = {0};
    out_object(&body);
    out_key(&body, "users");
    out_array(&body);
    for (size_t i = 0; i < change->subjects_count; i++) {
        const struct subject *subject = &change->subjects[i];
        if (subject->concerned && (kind != EVENT_KICK || subject->listing.member))
            out_string(&body, subject->name);
    }
    out_array_end(&body);
    if (role != ROLE_NONE) out_key_string(&body, "role", slice_str(role_name(role)));
    out_object_end(&body);
    parts_event(parts, change, kind, &body);
}
