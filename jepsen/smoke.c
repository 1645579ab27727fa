/* jepsen/smoke.c -- see smoke.h. */
#include "jepsen/smoke.h"

#include <signal.h>
#include <stdio.h>

enum { MESSAGES_MIN = 50 }; /* The messages that each chat must acknowledge in each step. */

static void message_acknowledged(void *arg, name_t log, int64_t sent_ns)
{
    struct smoke *smoke = arg;
    const char *chat = history_text(smoke->load->history, log);
    if (sent_ns < smoke->since_ns) return;
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        smoke->counts[i] += strcmp(chat, room_chat(smoke->rooms, i)) == 0;
}

void smoke_begin(struct smoke *smoke)
{
    smoke->since_ns = load_now_ns(smoke->load);
    memset(smoke->counts, 0, sizeof(smoke->counts));
    smoke->load->acknowledged = message_acknowledged;
    smoke->load->acknowledged_arg = smoke;
}

bool smoke_chatted(const struct smoke *smoke)
{
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        if (smoke->counts[i] < MESSAGES_MIN) return false;
    return true;
}

static void fault_record(struct smoke *smoke, bool begins)
{
    struct history *history = smoke->load->history;
    struct fault fault = {.time_ns = load_now_ns(smoke->load),
                          .id = 1,
                          .begins = begins,
                          .reachable = true,
                          .name = history_word(history, "kill"),
                          .target = history_word(history, rig_name(smoke->rig, smoke->victim))};
    history_fault(history, &fault);
    smoke_begin(smoke);
}

bool smoke_kill(struct smoke *smoke)
{
    part_t parts[ROOMS_COUNT];
    unsigned most = 0;
    for (unsigned i = 0; i < ROOMS_COUNT; i++)
        parts[i] = client_partition_of(smoke->load->client, slice_str(room_chat(smoke->rooms, i)));
    for (unsigned node = 0; node < rig_nodes(smoke->rig); node++) {
        unsigned count = rig_leads_among(smoke->rig, node, parts, ROOMS_COUNT);
        if (count <= most) continue;
        most = count;
        smoke->victim = node;
    }
    if (most == 0) return false;
    rig_stop(smoke->rig, (procs_t)1 << smoke->victim, SIGKILL);
    printf("killed %s, the leader of %u of %d chats\n", rig_name(smoke->rig, smoke->victim), most,
           ROOMS_COUNT);
    fault_record(smoke, true);
    return true;
}

void smoke_restart(struct smoke *smoke)
{
    char why[RIG_WHY_BYTES];
    (void)rig_start(smoke->rig, (procs_t)1 << smoke->victim, why);
    fault_record(smoke, false);
}
