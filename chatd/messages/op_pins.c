/* chatd/messages/op_pins.c -- the `pins` operation, which lists a chat's pinned messages. */
#include "chatd/chat/pins.h"
#include "chatd/rpc/rpc.h"

struct row {
    seq_t message;
    int64_t time_ms;
    char user[ID_BYTES_MAX];
    size_t user_len;
};

static int read_chat(void *rpc, struct store_query *query)
{
    return rpc_read_chat(rpc, query);
}

static void add_row(void *rows, const struct record_view *event)
{
    struct slice user = event_user(event);
    struct row row = {event->ref, event_written_ms(event), .user_len = user.len};
    if (user.len == 0 || user.len > sizeof(row.user)) return;
    memcpy(row.user, user.data, user.len);
    buf_put(rows, &row, sizeof(row));
}

/* Write the pins, newest first. Skip pins of messages older than `first`. */
static void write_pins(const struct buf *rows, seq_t first, struct buf *out)
{
    for (size_t i = rows->len / sizeof(struct row); i-- > 0;) {
        const struct row *row = (const struct row *)rows->data + i;
        if (row->message < first) continue;
        out_object(out);
        out_key_uint(out, "s", row->message);
        out_key_uint(out, "ts", (uint64_t)row->time_ms);
        out_key_string(out, "u", (struct slice){row->user, row->user_len});
        out_object_end(out);
    }
}

static int op_pins(struct rpc *rpc)
{
    struct pins pins = {rpc->task, arg_text(rpc->args, "c"), read_chat, .arg = rpc};
    struct buf *rows = task_buf(rpc->task);
    int err = rpc_enter_chat(rpc, pins.chat);
    if (err == 0) err = rpc_try_preview(rpc, pins.chat);
    if (err == 0) err = pins_find(&pins);
    if (err == 0) err = pins_read(&pins, add_row, rows);
    if (err != 0) return err;
    out_key(rpc->reply, "pins");
    out_array(rpc->reply);
    if (rows->len > 0) {
        struct room *room;
        err = rpc_await_room(rpc, pins.head.version, &room);
        if (err != 0) return err;
        seq_t first = rpc_first_visible(rpc, room);
        write_pins(rows, first > room->head.first ? first : room->head.first, rpc->reply);
    }
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row PINS_OPS[] = {
    {.name = "pins",
     .guards = GUARD_READ_ONLY,
     .run = op_pins,
     .flags = OP_LARGE,
     .allow = ALLOW_MEMBERS,
     .does = "Lists the pinned messages of a chat, the most recently pinned first. A chat can "
             "have 1,000 of them.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), PREVIEW_FIELD),
     .answers = FIELDS(ALWAYS("pins", "pinned[]", "the pinned messages")),
     .example = "{\"c\":\"<CHAT>\"}",
     .answer = "{\"pins\":[{\"s\":1,\"ts\":1790000000000,\"u\":\"alice\"}]}"},
    {0},
};
