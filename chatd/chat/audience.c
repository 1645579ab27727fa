/* chatd/chat/audience.c -- see audience.h. Calls the budget and the log client.
 *
 * A report is REPORT_TAG and the number of readers as a u32. A note starts with the length of a
 * user id, which is always smaller than that tag. */
#include "chatd/chat/audience.h"

#include "chatd/chat/room.h"

enum {
    /* Fewer readers cost less than the write itself, so they are not worth a report. */
    REPORTED_MIN = 16,
    /* A worker reports once per this much delivery work, so reports add under 1% to it. */
    REPORT_EVERY_NS = 5000000,
    REPORT_VALID_MS = 10000,
    REPORT_BYTES = 5,
    REPORT_TAG = 0x7f,
    /* A chat's notes may take a tenth of a worker's time, and a second's worth at once. They are
     * not acknowledged, so a deposit cannot limit them. */
    NOTES_DIVISOR = 10,
    NOTES_BURST_US = 1000000,
};

static unsigned reported_readers(const struct room *room)
{
    const struct audience *audience = &room->usage.audience;
    return env_now_ms(room->rooms->env) < audience->expires_ms ? audience->reported : 0;
}

uint64_t audience_cost_ns(const struct room *room, size_t bytes)
{
    unsigned reported = reported_readers(room), local = room->usage.seats_count;
    return work_push_ns(reported > local ? reported : local, bytes);
}

uint64_t audience_estimate_ns(const struct room *room, size_t bytes)
{
    uint64_t known_ns = audience_cost_ns(room, bytes);
    uint64_t all_ns = work_push_ns(room->members_count, bytes);
    return all_ns > known_ns ? all_ns : known_ns;
}

void audience_charge(const struct room *room, size_t bytes)
{
    if (room == NULL) return;
    budget_charge(budgets_payer(room->rooms->budgets), audience_cost_ns(room, bytes));
}

void audience_delivering(struct room *room, size_t bytes)
{
    struct audience *audience = &room->usage.audience;
    unsigned readers = room->usage.seats_count;
    if (readers < REPORTED_MIN || readers < reported_readers(room)) return;
    uint64_t work_ns = audience->unreported_ns + work_push_ns(readers, bytes);
    audience->unreported_ns = work_ns < REPORT_EVERY_NS ? (uint32_t)work_ns : 0;
    if (work_ns < REPORT_EVERY_NS) return;
    uint8_t report[REPORT_BYTES] = {REPORT_TAG};
    put_u32(report + 1, readers);
    client_signal(room->rooms->client, room_chat(room), (struct slice){report, sizeof(report)});
}

static void take_report(struct room *room, unsigned readers)
{
    struct audience *audience = &room->usage.audience;
    if (readers < reported_readers(room)) return;
    audience->reported = readers;
    audience->expires_ms = env_now_ms(room->rooms->env) + REPORT_VALID_MS;
    if (readers >= room->usage.seats_count) audience->unreported_ns = 0;
}

static bool admit_note(struct room *room, size_t bytes)
{
    struct audience *audience = &room->usage.audience;
    uint64_t now_us = env_now_us(room->rooms->env);
    if (audience->notes_full_us > now_us + NOTES_BURST_US) return false;
    if (audience->notes_full_us < now_us) audience->notes_full_us = now_us;
    audience->notes_full_us += work_push_ns(room->usage.seats_count, bytes) * NOTES_DIVISOR / 1000;
    audience_delivering(room, bytes);
    return true;
}

bool audience_signal(struct room *room, struct slice signal)
{
    const uint8_t *bytes = signal.data;
    if (signal.len != REPORT_BYTES || bytes[0] != REPORT_TAG) return admit_note(room, signal.len);
    take_report(room, get_u32(bytes + 1));
    return false;
}
