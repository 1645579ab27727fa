/* chatd/messages/op_pins.c -- the `pins` operation, which lists a chat's pinned messages.
 *
 * Every pin and unpin event has the tag PIN_TAG, and the log store indexes the last TAG_SEQS_MAX of
 * them. The latest of these events for a message decides whether it is pinned. A deleted message is
 * never pinned. */
#include "chatd/chat/reactions.h"
#include "chatd/rpc/rpc.h"

/* Read the chat's latest pin and unpin events into query->rows, which is empty if there are
 * none. */
static int read_pins(struct rpc *rpc, struct slice chat, struct store_query *query)
{
    *query = (struct store_query){.kind = STORE_TAG,
                                  .stream = chat,
                                  .prefix = slice_str(PIN_TAG),
                                  .limit_count = TAG_SEQS_MAX,
                                  .limit_bytes = BODY_BYTES_MAX};
    int err = rpc_read_chat(rpc, query);
    struct buf *picks = task_buf(rpc->task);
    struct slice rows = buf_bytes(&query->rows);
    for (struct item_view item; next_item(&rows, &item);)
        buf_u64(picks, item.seq);
    if (err != 0 || picks->len == 0) return err;
    *query = (struct store_query){.kind = STORE_PICKED,
                                  .stream = chat,
                                  .picks = buf_bytes(picks),
                                  .limit_count = TAG_SEQS_MAX,
                                  .limit_bytes = FRAME_BYTES_MAX - PAYLOAD_BYTES_MAX};
    return rpc_read_chat(rpc, query);
}

/* Write the pins, newest first. Skip pins of messages older than `first`. */
static void write_pins(struct slice rows, seq_t first, struct buf *out)
{
    struct record_view pins[TAG_SEQS_MAX];
    unsigned count = 0;
    while (count < TAG_SEQS_MAX && next_record(&rows, &pins[count]))
        count++;
    for (unsigned i = count; i-- > 0;) {
        const struct record_view *pin = &pins[i];
        bool latest = true;
        for (unsigned later = i + 1; later < count && latest; later++)
            latest = pins[later].ref != pin->ref;
        if (!latest || pin->ref < first || (pin->flags & RECORD_ERASED) != 0 ||
            !reaction_on(event_body(pin)))
            continue;
        out_object(out);
        out_key_uint(out, "s", pin->ref);
        out_key_uint(out, "ts", (uint64_t)event_written_ms(pin));
        out_key_string(out, "u", event_user(pin));
        out_object_end(out);
    }
}

static int op_pins(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c");
    struct store_query query;
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_try_preview(rpc, chat);
    if (err == 0) err = read_pins(rpc, chat, &query);
    if (err != 0) return err;
    out_key(rpc->reply, "pins");
    out_array(rpc->reply);
    if (query.rows_count > 0) {
        struct room *room;
        err = rpc_await_room(rpc, query.head.version, &room);
        if (err != 0) return err;
        write_pins(buf_bytes(&query.rows), rpc_first_visible(rpc, room), rpc->reply);
    }
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row PINS_OPS[] = {
    {.name = "pins",
     .guards = GUARD_READ_ONLY,
     .run = op_pins,
     .flags = OP_LARGE, /* Pin events may have long bodies. */
     .allow = ALLOW_MEMBERS,
     .does = "Lists the pinned messages of a chat, the most recently pinned first. The list is "
             "built from the chat's last 99 pin and unpin events.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), PREVIEW_FIELD),
     .answers = FIELDS(ALWAYS("pins", "pinned[]", "the pinned messages")),
     .example = "{\"c\":\"<CHAT>\"}",
     .answer = "{\"pins\":[{\"s\":1,\"ts\":1790000000000,\"u\":\"alice\"}]}"},
    {0},
};
