/* chatd/groups/op_info.c -- chat.get and chat.members: what a chat is, and who is in it.
 *
 * Both are reads that check at the read point that the asker is a member. */
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

enum {
    MEMBERS_PAGE_MAX = 1000,
    MEMBERS_PAGE_DEFAULT = 200,
    PAGE_BYTES = 256 * 1024,
};

struct look {
    struct reading reading;
    char producer[PRODUCER_BYTES_MAX], after[CHAT_KEY_BYTES];
};

/* Begin, or answer the refusal and return NULL. */
static struct look *look_begin(struct session *session, struct op *op, struct args *args,
                               struct slice chat)
{
    struct look *look = mem_zero(sizeof(*look));
    struct reading *reading = &look->reading;
    if (!reading_begin(reading, session, op, args, chat)) return NULL;
    reading->request.query = (struct store_query){
        .stream = reading_chat(reading), .checks = &reading->check, .checks_count = 1};
    return look;
}

static void get_write(const struct reading *reading, struct room *room, struct buf *ok)
{
    struct slice user = reading_user(reading);
    struct room_member *me = room_member_find(room, user);
    seq_t visible = room_first_visible(room, user);
    bool group = chat_parse(room_chat(room), NULL, NULL) == CHAT_GROUP;
    out_object(ok);
    out_key_string(ok, "c", room_chat(room));
    out_key_string(ok, "kind", slice_str(group ? "group" : "direct"));
    if (room->about.title != NULL) out_key_string(ok, "title", slice_str(room->about.title));
    out_key_raw(ok, "settings",
                slice_str(room->about.settings == NULL ? "{}" : room->about.settings));
    out_key_string(ok, "role", slice_str(role_name(room_role(room, user))));
    out_key_uint(ok, "count", room->members_count);
    out_key_uint(ok, "head", room->head.last);
    out_key_uint(ok, "first", room->head.first > visible ? room->head.first : visible);
    out_key_uint(ok, "recv", me == NULL ? 0 : me->recv);
    out_key_uint(ok, "read", me == NULL ? 0 : me->read);
    out_key_uint(ok, "n", reading->request.query.number);
    out_key_uint(ok, "ver", room->about.version);
    out_object_end(ok);
}

static void get_loaded(struct room_waiter *waiter, int err)
{
    struct reading *reading = CONTAINER_OF(waiter, struct reading, waiter);
    struct seat *seat = reading_seat(reading);
    struct buf ok = {0};
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (room_role(seat->room, reading_user(reading)) == ROLE_NONE) {
        reading_err(reading, ERR_REJECTED); /* Removed since the read. */
        return;
    }
    get_write(reading, seat->room, &ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
}

/* The room answers, once it is as new as the read: all of one moment, not before the question. */
static void get_done(struct client_query *request, int err)
{
    struct reading *reading = CONTAINER_OF(request, struct reading, request);
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->waiter.ready = get_loaded;
    room_when_changed(seat->room, request->query.head.version, &reading->waiter);
}

static void op_chat_get(struct session *session, struct op *op, struct args *args)
{
    struct look *look = look_begin(session, op, args, arg_chat(args, "c", ARG_REQUIRED));
    if (look == NULL) return;
    struct client_query *request = &look->reading.request;
    request->query.kind = STORE_PRODUCER;
    request->query.prefix = session_producer(session, look->producer);
    request->query.limit_count = 1;
    request->done = get_done;
    client_query(session->worker->client, request);
}

static void members_done(struct client_query *request, int err)
{
    struct reading *reading = CONTAINER_OF(request, struct reading, request);
    if (err != 0) {
        reading_err(reading, err);
        return;
    }
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct buf ok = {0};
    out_object(&ok);
    out_key(&ok, "members");
    out_array(&ok);
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice user;
        struct member_value value;
        item_decode(&r, &item);
        if (r.failed || !key_strip(item.key, CHAT_MEMBER, &user)) break;
        if (member_decode(item.value, &value) != 0) continue;
        out_object(&ok);
        out_key_string(&ok, "u", user);
        out_key_string(&ok, "role", slice_str(role_name(value.role)));
        out_key_uint(&ok, "joined", value.joined);
        out_object_end(&ok);
    }
    out_array_end(&ok);
    out_key_bool(&ok, "more", request->query.more);
    out_object_end(&ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
}

static void op_chat_members(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice from = arg_user(args, "from", ARG_OPTIONAL);
    int64_t limit = arg_int_or(args, "limit", 1, MEMBERS_PAGE_MAX, MEMBERS_PAGE_DEFAULT);
    struct look *look = look_begin(session, op, args, chat);
    if (look == NULL) return;
    struct client_query *request = &look->reading.request;
    request->query.kind = STORE_ATTRIBUTES;
    request->query.prefix = slice_str(CHAT_MEMBER);
    if (from.len > 0) request->query.after = KEY_IN(look->after, CHAT_MEMBER, from);
    request->query.limit_count = (uint32_t)limit;
    request->query.limit_bytes = PAGE_BYTES;
    request->done = members_done;
    client_query(session->worker->client, request);
}

const struct op_row INFO_OPS[] = {
    {.name = "chat.get",
     .start = op_chat_get,
     .allow = ALLOW_MEMBERS,
     .does = "Tells what a chat is, and how far the user is in it.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat")),
     .answers = FIELDS(
         ALWAYS("c", "chat", "the chat"), ALWAYS("kind", "string", "`group` or `direct`"),
         MAYBE("title", "string", "its title, if it has one"),
         ALWAYS("settings", "object", "as in `chat.set`"),
         ALWAYS("role", "string", "the user's role: `owner`, `admin`, `member`, `reader`"),
         ALWAYS("count", "int", "the number of members"), ALWAYS("head", "seq", "the last event"),
         ALWAYS("first", "seq", "the first event that the user can read"),
         ALWAYS("recv", "seq", "the user has received up to here"),
         ALWAYS("read", "seq", "the user has read up to here"),
         ALWAYS("n", "int", "the last number that this device used in it"),
         ALWAYS("ver", "int", "version of title and settings, for `if_ver`")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\","
               "\"kind\":\"group\",\"title\":\"Picnic\","
               "\"settings\":{},"
               "\n           "
               "\"role\":\"owner\",\"count\":2,\"head\":1,\"first\":1,\"recv\":1,\"read\":1,\"n\":"
               "0,\"ver\":1}"},

    {.name = "chat.members",
     .start = op_chat_members,
     .allow = ALLOW_MEMBERS,
     .does = "Lists the members of a chat, in byte order of their ids.",
     .fields =
         FIELDS(REQUIRED("c", CHAT, "the chat"),
                OPTIONAL("from", USER, "begin after this user: the last one of the page before"),
                OPTIONAL("limit", INT, "members in the answer; default 200", .max = 1000)),
     .answers = FIELDS(ALWAYS("members", "member[]", "a page of members"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"c\":\"<GROUP>\"}",
     .answer = "{\"members\":[{\"u\":\"alice\",\"role\":\"owner\",\"joined\":1},{\"u\":\"bob\","
               "\"role\":\"member\",\"joined\":1}],\"more\":false}"},
    {0},
};
