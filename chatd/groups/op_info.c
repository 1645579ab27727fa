/* chatd/groups/op_info.c -- chat.get and chat.members: reading a chat's details and members.
 *
 * Both require that the user is a member at the read point, or may preview the group. */
#include "chatd/chat/old_dm.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/roster.h"
#include "chatd/db/user_groups/channels.h"
#include "chatd/groups/change.h"
#include "chatd/rpc/rpc.h"

enum {
    MEMBERS_PAGE_MAX = 1000,
    MEMBERS_PAGE_DEFAULT = 200,
};

static int op_chat_get(struct rpc *rpc)
{
    char producer[PRODUCER_BYTES_MAX];
    struct slice chat = arg_text(rpc->args, "c");
    struct store_query query = {.kind = STORE_PRODUCER,
                                .stream = chat,
                                .prefix = producer_name(producer, rpc->user, rpc->device),
                                .limit_count = 1};
    struct room *room;
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_try_preview(rpc, chat);
    if (err == 0) err = rpc_read_chat(rpc, &query);
    /* The answer describes one moment, which is no earlier than the request. */
    if (err == 0) err = rpc_await_room(rpc, query.head.version, &room);
    if (err == 0 && old_dm_suspected(room)) {
        /* The chat must stay readable while nothing can be written. */
        if (change_resolve_dm(rpc, chat) == 0) err = db_head(rpc->task, chat, &query.head);
        if (err == 0) err = rpc_await_room(rpc, query.head.version, &room);
    }
    if (err != 0) return err;
    enum role role = room_role(room, rpc->user);
    const struct room_member *me = room_member_find(room, rpc->user);
    bool preview = rpc_previewing(rpc) && room->about.rules.preview && (me == NULL || !me->banned);
    if (role == ROLE_NONE && !preview) return ERR_NO_STREAM; /* Access ended after the read. */

    struct buf *out = rpc->reply;
    seq_t visible = preview ? 1 : room_first_visible(room, rpc->user);
    bool group = chat_parse(chat, NULL, NULL) == CHAT_GROUP;
    out_key_string(out, "c", chat);
    out_key_string(out, "kind", slice_str(group ? "group" : "direct"));
    if (room->about.title != NULL) out_key_string(out, "title", slice_str(room->about.title));
    if (room->about.title == NULL && group) room_write_some_members(room, out);
    if (group) room_write_direct(room, out);
    if (room->about.topic != NULL) out_key_string(out, "topic", slice_str(room->about.topic));
    if (room->about.archived) out_key_bool(out, "archived", true);
    out_key_raw(out, "settings",
                slice_str(room->about.settings == NULL ? "{}" : room->about.settings));
    out_key_string(out, "role", slice_str(role == ROLE_NONE ? "none" : role_name(role)));
    out_key_uint(out, "count", room->members_count);
    out_key_uint(out, "head", room->head.last);
    out_key_uint(out, "first", room->head.first > visible ? room->head.first : visible);
    out_key_uint(out, "recv", me == NULL ? 0 : me->recv);
    out_key_uint(out, "read", me == NULL ? 0 : me->read);
    out_key_uint(out, "n", query.number);
    out_key_uint(out, "ver", room->about.version);
    if (room->about.roster.since != 0) out_key_uint(out, "encrypted", room->about.roster.since);
    return 0;
}

/* ERR_REJECTED: the roster does not have this version at the read point. */
static int read_at_roster(struct rpc *rpc, uint64_t version, struct store_query *query)
{
    const struct txn_check checks[] = {
        {.kind = TXN_IF_PRESENT, .key = db_name(rpc->task, CHAT_MEMBER, rpc->user)},
        {.kind = TXN_IF_VERSION, .key = slice_str(CHAT_ROSTER), .number = version}};
    query->checks = checks;
    query->checks_count = ARRAY_COUNT(checks);
    int err = db_query(rpc->task, query);
    query->checks = NULL;
    return err == ERR_REJECTED && query->failed == 0 ? ERR_NO_STREAM : err;
}

static int read_with_proofs(struct rpc *rpc, struct store_query *page, struct slice *proofs,
                            struct roster *roster)
{
    struct store_query all =
        query_attributes(page->stream, slice_str(CHAT_PROOF), ENCRYPTED_MEMBERS_MAX);
    page->rows = (struct buf){0};
    int err = roster_read(rpc->task, page->stream, roster);
    if (err == 0) err = read_at_roster(rpc, roster->version, page);
    if (err == 0) err = read_at_roster(rpc, roster->version, &all);
    *proofs = buf_bytes(&all.rows);
    return err;
}

/* Read the members, their proofs and the roster as of one moment. In a chat that is not encrypted,
 * that is one read. */
static int read_members(struct rpc *rpc, struct store_query *page, struct slice *proofs,
                        struct roster *roster)
{
    int err = read_at_roster(rpc, 0, page);
    if (err != ERR_REJECTED) return err;
    return RETRY_CONFLICTS(rpc->task, read_with_proofs(rpc, page, proofs, roster));
}

static void write_chain(struct reader *r, struct buf *out)
{
    out_key(out, "chain");
    out_array(out);
    while (reader_left(r) > 0 && !r->failed) {
        out_object(out);
        out_key_string(out, "by", read_slice(r, ID_BYTES_MAX));
        out_key_string(out, "proof", read_slice(r, VALUE_BYTES_MAX));
        out_object_end(out);
    }
    out_array_end(out);
}

/* Members and proofs are both sorted by user, so *proofs only moves forward. */
static void write_proof(struct slice *proofs, struct slice user, struct buf *out)
{
    struct slice rest = *proofs, key = KEY(CHAT_PROOF, user);
    for (struct item_view item; next_item(&rest, &item) && slice_compare(item.key, key) <= 0;) {
        *proofs = rest;
        if (!slice_equal(item.key, key)) continue;
        struct reader r = reader_of(item.value);
        out_key_string(out, "by", read_slice(&r, ID_BYTES_MAX));
        struct slice proof = read_slice(&r, VALUE_BYTES_MAX);
        if (proof.len > 0) out_key_string(out, "proof", proof);
        if (reader_left(&r) > 0) write_chain(&r, out);
    }
}

/* A scan of CHAT_VIA, which is sorted by user like the members. */
struct markers {
    struct db_scan *scan;
    struct item_view next;
    bool more;
};

static void write_via(struct markers *markers, struct slice user, const struct member_value *member,
                      struct buf *out)
{
    struct slice key = KEY(CHAT_VIA, user);
    while (markers->more && slice_compare(markers->next.key, key) < 0)
        markers->more = db_next_item(markers->scan, &markers->next);
    if (!markers->more || !slice_equal(markers->next.key, key)) return;
    struct slice handle = via_handle(markers->next.value, member);
    if (handle.len > 0) out_key_string(out, "via", handle);
}

static int op_chat_members(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c"), from = arg_text(rpc->args, "from"), user;
    struct store_query page =
        query_attributes(chat, slice_str(CHAT_MEMBER), (uint32_t)arg_number(rpc->args, "limit"));
    if (from.len > 0) page.after = db_name(rpc->task, CHAT_MEMBER, from);
    struct slice proofs = {0};
    struct roster roster = {0};
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_try_preview(rpc, chat);
    if (err == 0)
        err = rpc_previewing(rpc) ? rpc_read_chat(rpc, &page)
                                  : read_members(rpc, &page, &proofs, &roster);
    if (err != 0) return err;

    struct buf *out = rpc->reply;
    struct slice rows = buf_bytes(&page.rows);
    struct store_query via = query_attributes(chat, slice_str(CHAT_VIA), page.limit_count);
    if (from.len > 0) via.after = db_name(rpc->task, CHAT_VIA, from);
    struct markers markers = {.scan = db_scan(rpc->task, via)};
    markers.more = db_next_item(markers.scan, &markers.next);
    out_key(out, "members");
    out_array(out);
    for (struct item_view item; next_item(&rows, &item);) {
        struct member_value value;
        if (!key_strip(item.key, CHAT_MEMBER, &user)) break;
        if (member_decode(item.value, &value) != 0) continue;
        out_object(out);
        out_key_string(out, "u", user);
        out_key_string(out, "role", slice_str(role_name(value.role)));
        out_key_uint(out, "joined", value.joined);
        write_via(&markers, user, &value, out);
        write_proof(&proofs, user, out);
        out_object_end(out);
    }
    out_array_end(out);
    out_key_bool(out, "more", page.more);
    if (roster.since != 0)
        out_key_uint(out, "roster", roster_number(rpc->task->client, roster.version));
    return markers.scan->err;
}

const struct op_row INFO_OPS[] = {
    {.name = "chat.get",
     .guards = GUARD_READ_ONLY,
     .run = op_chat_get,
     .allow = ALLOW_MEMBERS,
     .does = "Returns a chat's details, and the caller's role and read position in it.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), PREVIEW_FIELD),
     .answers = FIELDS(
         ALWAYS("c", "chat", "the chat"), ALWAYS("kind", "string", "`group` or `direct`"),
         MAYBE("title", "string", "the chat's title, if it has one"),
         MAYBE("users", "user[]",
               "for a group without a title: up to 9 of its members, to name it by"),
         MAYBE("direct", "bool",
               "`true` for a [group direct message](PROTOCOL.md#group-direct-messages); `false` "
               "for any other group without a title"),
         MAYBE("topic", "string", "the group's topic, if it has one"),
         MAYBE("archived", "bool", "`true` if the group is archived"),
         ALWAYS("settings", "object", "as in `chat.set`"),
         ALWAYS("role", "string",
                "the caller's role: `owner`, `admin`, `member` or `reader`; with `preview`, `none` "
                "if they are not a member"),
         ALWAYS("count", "int", "the number of members"), ALWAYS("head", "seq", "the last event"),
         ALWAYS("first", "seq", "the first event that the caller can read"),
         ALWAYS("recv", "seq", "the last event that the caller has received"),
         ALWAYS("read", "seq", "the last event that the caller has read"),
         ALWAYS("n", "int",
                "the last send number (the `n` of `send`) that this device used in the chat"),
         ALWAYS("ver", "int",
                "the version of the title, topic and settings; pass it to `chat.set` as `if_ver`"),
         MAYBE("encrypted", "seq", "the `encrypt` event, if the chat is end-to-end encrypted")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"kind\":\"group\","
               "\"title\":\"Picnic\",\"settings\":{},\n           \"role\":\"owner\",\"count\":2,"
               "\"head\":1,\"first\":1,\"recv\":1,\"read\":1,\"n\":0,\"ver\":1}"},

    {.name = "chat.members",
     .guards = GUARD_READ_ONLY,
     .run = op_chat_members,
     .flags = OP_COMPRESS,
     .allow = ALLOW_MEMBERS,
     .does = "Lists the members of a chat, sorted by user id (in byte order).",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         OPTIONAL("from", USER, "start after this user; pass the last user of the previous page"),
         OPTIONAL("limit", INT, "members per page; default 200", .min = 1, .max = MEMBERS_PAGE_MAX,
                  .absent = MEMBERS_PAGE_DEFAULT),
         PREVIEW_FIELD),
     .answers =
         FIELDS(ALWAYS("members", "member[]", "a page of members"),
                ALWAYS("more", "bool", "whether there are more"),
                MAYBE("roster", "int",
                      "in an encrypted chat: a number that changes with the members and "
                      "their devices; pass it to `send`. If two pages differ in it, start again")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"members\":[{\"u\":\"alice\",\"role\":\"owner\",\"joined\":1},"
               "{\"u\":\"bob\",\"role\":\"member\",\"joined\":1}],\"more\":false}"},
    {0},
};
