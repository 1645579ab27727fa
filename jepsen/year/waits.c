/* jepsen/year/waits.c -- see waits.h. */
#include "jepsen/year/waits.h"

#include <stdlib.h>

struct waits {
    struct load *load;
    struct room {
        name_t log;
        uint64_t count;
        int64_t sent_ns, acknowledged_ns; /* The latest send time and acknowledgment time. */
    } rooms[ROOMS_COUNT];
    struct buf all; /* Each message's latency in this interval, as int64_t ns. */
    int64_t longest_gap_ns;
};

static void acknowledged(void *arg, name_t log, int64_t sent_ns)
{
    struct waits *waits = arg;
    int64_t now_ns = load_now_ns(waits->load), waited_ns = now_ns - sent_ns;
    for (struct room *room = waits->rooms; room < waits->rooms + ROOMS_COUNT; room++) {
        if (room->log != log) continue;
        buf_put(&waits->all, &waited_ns, sizeof(waited_ns));
        if (now_ns - room->acknowledged_ns > waits->longest_gap_ns)
            waits->longest_gap_ns = now_ns - room->acknowledged_ns;
        if (sent_ns > room->sent_ns) room->sent_ns = sent_ns;
        room->acknowledged_ns = now_ns;
        room->count++;
    }
}

struct waits *waits_open(struct load *load, const struct rooms *rooms)
{
    struct waits *waits = mem_zero(sizeof(*waits));
    waits->load = load;
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        waits->rooms[i] = (struct room){.log = history_word(load->history, room_chat(rooms, i)),
                                        .acknowledged_ns = load_now_ns(load)};
    load->acknowledged = acknowledged;
    load->acknowledged_arg = waits;
    return waits;
}

void waits_close(struct waits *waits)
{
    waits->load->acknowledged = NULL;
    buf_free(&waits->all);
    free(waits);
}

bool waits_served(const struct waits *waits, int64_t after_ns)
{
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        if (waits->rooms[i].sent_ns <= after_ns) return false;
    return true;
}

uint64_t waits_count(const struct waits *waits, unsigned room)
{
    return waits->rooms[room].count;
}

static int by_value(const void *a, const void *b)
{
    const int64_t *x = a, *y = b;
    return *x < *y ? -1 : *x > *y;
}

struct waited waits_take(struct waits *waits)
{
    int64_t *all = (int64_t *)(void *)waits->all.data, now_ns = load_now_ns(waits->load);
    struct waited waited = {waits->all.len / sizeof(*all), 0, waits->longest_gap_ns};
    /* Also count the gap since each chat's latest acknowledgment. */
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        if (now_ns - waits->rooms[i].acknowledged_ns > waited.longest_gap_ns)
            waited.longest_gap_ns = now_ns - waits->rooms[i].acknowledged_ns;
    if (waited.count > 0) {
        qsort(all, waited.count, sizeof(*all), by_value);
        waited.p99_ns = all[waited.count * 99 / 100];
    }
    waits->all.len = 0;
    waits->longest_gap_ns = 0;
    return waited;
}
