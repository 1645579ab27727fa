/* jepsen/load/hist.c -- workload hist: who reads pages of a room while others write to it.
 *
 * Old pages and the newest, forwards, backwards, by time, and from behind the head: what any
 * front-end answers is at least what anybody was told before. */
#include "jepsen/load/page.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum {
    EVERY_MS = 75,
    EVENTS_MAX = 60,
    BOUNDED = 4, /* One of so many pages ends at a certain event. */
    PAST_MS = 60000,
};

static void page_told(struct visitor *v, json_t *ok)
{
    struct page page;
    page_take(v->load, ok, &page);
    page_tell(v->load, &v->op, &page);
    v->known = page.head;
    page_free(&page);
}

/* A place in the chat, old or new: often where others write just now. */
static uint64_t choose_place(struct visitor *v)
{
    uint64_t head = v->known, near = 1 + splitmix_below(&v->chance, EVENTS_MAX);
    uint64_t kind = splitmix_below(&v->chance, 3);
    if (kind == 0) return 1 + splitmix_below(&v->chance, head + 1);
    if (kind == 1) return head + 1;
    return head > near ? head - near : 1;
}

static void read_on(struct visitor *v, uint64_t place, uint64_t limit)
{
    bool bounded = splitmix_below(&v->chance, BOUNDED) == 0;
    v->op.hist.from = place;
    if (bounded) v->op.hist.to = place + splitmix_below(&v->chance, limit);
    visitor_ask(v, "hist", "\"c\":\"%s\",\"from\":%llu,\"to\":%llu,\"limit\":%llu", v->chat,
                (unsigned long long)place, (unsigned long long)v->op.hist.to,
                (unsigned long long)limit);
}

/* From the end, mostly. */
static void read_back(struct visitor *v, uint64_t place, uint64_t limit)
{
    v->op.hist.back = true;
    v->op.hist.to = splitmix_below(&v->chance, BOUNDED) == 0 ? place : 0;
    visitor_ask(v, "hist", "\"c\":\"%s\",\"from\":%llu,\"limit\":%llu,\"back\":true", v->chat,
                (unsigned long long)v->op.hist.to, (unsigned long long)limit);
}

static void read_around(struct visitor *v, uint64_t place, uint64_t limit)
{
    v->op.hist.around = place;
    visitor_ask(v, "hist", "\"c\":\"%s\",\"around\":%llu,\"limit\":%llu", v->chat,
                (unsigned long long)place, (unsigned long long)limit);
}

static void read_since(struct visitor *v, uint64_t limit)
{
    uint64_t past_ms = splitmix_below(&v->chance, 1 + splitmix_below(&v->chance, PAST_MS));
    v->op.hist.since_ms = (uint64_t)env_wall_ms(v->load->env) - past_ms;
    visitor_ask(v, "hist", "\"c\":\"%s\",\"at\":%llu,\"limit\":%llu", v->chat,
                (unsigned long long)v->op.hist.since_ms, (unsigned long long)limit);
}

static void read_page(struct visitor *v)
{
    uint64_t place = choose_place(v), limit = 1 + splitmix_below(&v->chance, EVENTS_MAX);
    v->op = visitor_op(v, OP_HIST);
    v->op.hist.head = UNSAID;
    switch (splitmix_below(&v->chance, 8)) {
        case 0:
            read_since(v, limit);
            break;
        case 1:
            read_around(v, place, limit);
            break;
        case 2:
        case 3:
            read_back(v, place, limit);
            break;
        default:
            read_on(v, place, limit);
    }
}

static void *hist_begin(struct load *load, struct rooms *rooms)
{
    struct crowd *crowd = crowd_make(ROOMS_COUNT);
    for (unsigned i = 0; i < crowd->count; i++) {
        struct visitor *v = &crowd->all[i];
        char user[LOAD_NAME_BYTES];
        room_reader(rooms, i, ROOM_READERS - 1, user);
        *v = (struct visitor){.chat = room_chat(rooms, i), .turn = read_page, .told = page_told};
        visitor_come(v, load, user, "hist", EVERY_MS);
    }
    return crowd;
}

const struct workload WORKLOAD_HIST = {
    .name = "hist",
    .help = "clients page through a chat's history while others write to it",
    .talks = true,
    .begin = hist_begin,
    .stop = crowd_stop,
    .settled = crowd_settled,
    .end = crowd_end,
};
