/* chatd/messages/op_seen.c -- seen: who has received a message, and who has read it.
 *
 * Members come in pages, as the store has them; their marks are those of the room, once it is as
 * new as the page. So a page costs the same in every group, however large. */
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/worker.h"

enum {
    SEEN_PAGE_MAX = 500,
    SEEN_PAGE_DEFAULT = 100,
    PAGE_BYTES = 256 * 1024,
};

struct seen {
    struct reading reading;
    seq_t seq;
    char after[CHAT_KEY_BYTES];
};

/* Those of the page who can read the message. */
static void page_write(const struct seen *seen, struct room *room, struct buf *ok)
{
    struct reader r = reader_of(buf_bytes(&seen->reading.request.query.rows));
    struct slice user = {NULL, 0};
    unsigned received = 0, read = 0;
    out_object(ok);
    out_key(ok, "users");
    out_array(ok);
    while (reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed || !key_strip(item.key, CHAT_MEMBER, &user)) break;
        const struct room_member *member = room_member_find(room, user);
        if (member == NULL || !member->member || room_first_visible(room, user) > seen->seq)
            continue;
        out_object(ok);
        out_key_string(ok, "u", user);
        out_key_bool(ok, "recv", member->recv >= seen->seq);
        out_key_bool(ok, "read", member->read >= seen->seq);
        out_object_end(ok);
        received += member->recv >= seen->seq;
        read += member->read >= seen->seq;
    }
    out_array_end(ok);
    out_key_uint(ok, "recv", received);
    out_key_uint(ok, "read", read);
    out_key_bool(ok, "more", seen->reading.request.query.more);
    if (seen->reading.request.query.more) out_key_string(ok, "next", user);
    out_object_end(ok);
}

static void seen_known(struct room_waiter *waiter, int err)
{
    struct seen *seen = CONTAINER_OF(waiter, struct seen, reading.waiter);
    struct reading *reading = &seen->reading;
    struct seat *seat = reading_seat(reading);
    struct buf ok = {0};
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    struct room *room = seat->room;
    if (room_role(room, reading_user(reading)) == ROLE_NONE) {
        reading_err(reading, ERR_REJECTED); /* Removed since the read. */
        return;
    }
    if (seen->seq > room->head.last ||
        seen->seq < room_first_visible(room, reading_user(reading))) {
        struct fault fault = {0};
        (void)fault_set(&fault, FAULT_FIELD, "s must be the seq of an event that you can read");
        call_fault(&reading->call, &fault);
        reading_close(reading);
        return;
    }
    page_write(seen, room, &ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
}

static void seen_read(struct client_query *request, int err)
{
    struct reading *reading = CONTAINER_OF(request, struct reading, request);
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->waiter.ready = seen_known;
    room_when_changed(seat->room, request->query.head.version, &reading->waiter);
}

static void op_seen(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    int64_t seq = arg_int(args, "s", 1, INT_MAX_53 - 1);
    struct slice from = arg_user(args, "from", ARG_OPTIONAL);
    int64_t limit = arg_int_or(args, "limit", 1, SEEN_PAGE_MAX, SEEN_PAGE_DEFAULT);
    struct seen *seen = mem_zero(sizeof(*seen));
    struct reading *reading = &seen->reading;
    if (!reading_begin(reading, session, op, args, chat)) return;
    seen->seq = (seq_t)seq;
    reading->request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = reading_chat(reading),
                  .prefix = slice_str(CHAT_MEMBER),
                  .checks = &reading->check,
                  .checks_count = 1,
                  .limit_count = (uint32_t)limit,
                  .limit_bytes = PAGE_BYTES},
        .done = seen_read,
    };
    if (from.len > 0) reading->request.query.after = KEY_IN(seen->after, CHAT_MEMBER, from);
    client_query(session->worker->client, &reading->request);
}

const struct op_row SEEN_OPS[] = {
    {.name = "seen",
     .start = op_seen,
     .allow = ALLOW_MEMBERS,
     .does = "Tells which members have received and read an event, in byte order of their ids.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"), REQUIRED("s", SEQ, "the event"),
         OPTIONAL("from", USER, "begin after this user: `next` of the page before"),
         OPTIONAL("limit", INT, "members looked at for the answer; default 100", .max = 500)),
     .answers = FIELDS(ALWAYS("users", "receipt[]",
                              "a page of members: those who can read the event, its author too"),
                       ALWAYS("recv", "int", "how many of them have received it"),
                       ALWAYS("read", "int", "how many have read it"),
                       ALWAYS("more", "bool", "whether there are more"),
                       MAYBE("next", "user", "if so: `from` of the next page")),
     .example = "{\"c\":\"<CHAT>\",\"s\":1}",
     .answer = "{\"users\":[{\"u\":\"alice\",\"recv\":true,\"read\":true},{\"u\":\"bob\",\"recv\":"
               "true,\"read\":false}],\"recv\":2,\"read\":1,\"more\":false}"},
    {0},
};
