/* jepsen/load/mark.c -- workload mark: somebody reads a room on two devices, through two
 * front-ends, and raises their marks on both; they never go back. */
#include <stdio.h>

#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum { EVERY_MS = 200, DEVICES = 2 };

static const char *const CURSORS[] = {"recv", "read"};

/* chat.get tells both marks; one of them is noted. */
static void told(struct visitor *v, json_t *ok)
{
    const char *cursor = history_text(v->load->history, v->op.mark.cursor);
    if (v->op.f == OP_MARKS) {
        v->op.mark.result = (uint64_t)json_integer_value(json_object_get(ok, cursor));
        v->known = (uint64_t)json_integer_value(json_object_get(ok, "head"));
    }
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

static void turn(struct visitor *v)
{
    const char *cursor = CURSORS[splitmix_below(&v->chance, ARRAY_COUNT(CURSORS))];
    bool raise = v->known > 0 && splitmix_below(&v->chance, 2) == 0;
    v->op = visitor_op(v, raise ? OP_MARK : OP_MARKS);
    v->op.mark =
        (struct op_mark){.cursor = history_word(v->load->history, cursor), .result = UNSAID};
    if (!raise) {
        visitor_ask(v, "chat.get", "\"c\":\"%s\"", v->chat);
        return;
    }
    /* Mostly forwards; at times to where it stood long ago. */
    uint64_t back = splitmix_below(&v->chance, 1 + splitmix_below(&v->chance, v->known));
    v->op.mark.value = v->known - back;
    visitor_ask(v, "mark", "\"c\":\"%s\",\"%s\":%llu", v->chat, cursor,
                (unsigned long long)v->op.mark.value);
}

static void *mark_begin(struct load *load, struct rooms *rooms)
{
    struct crowd *crowd = crowd_make(ROOMS_COUNT * DEVICES);
    for (unsigned i = 0; i < crowd->count; i++) {
        struct visitor *v = &crowd->all[i];
        char user[LOAD_NAME_BYTES], device[16];
        room_reader(rooms, i / DEVICES, ROOM_READERS - 1, user);
        snprintf(device, sizeof(device), "mark%u", i % DEVICES);
        *v = (struct visitor){.chat = room_chat(rooms, i / DEVICES), .turn = turn, .told = told};
        visitor_come(v, load, user, device, EVERY_MS);
    }
    return crowd;
}

const struct workload WORKLOAD_MARK = {
    .name = "mark",
    .help = "a user's read receipts, advanced on two devices at once",
    .talks = true,
    .begin = mark_begin,
    .stop = crowd_stop,
    .settled = crowd_settled,
    .end = crowd_end,
};
