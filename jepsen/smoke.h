/* jepsen/smoke.h -- the script of `parley-jepsen smoke`: users chat, a leader is killed, users keep
 * chatting, and the node returns.
 *
 * Each step waits for a number of acknowledged messages in every chat, and never for a fixed delay,
 * so a slow machine only makes the run longer. Thread: the loop's. */
#ifndef JEPSEN_SMOKE_H_
#define JEPSEN_SMOKE_H_

#include "jepsen/load/rooms.h"
#include "jepsen/rig/rig.h"

/* The caller sets the first three fields, which are borrowed. The others are private. */
struct smoke {
    struct rig *rig;
    struct load *load;
    const struct rooms *rooms;
    int64_t since_ns;             /* Messages that were first sent before this do not count. */
    unsigned counts[ROOMS_COUNT]; /* The number of acknowledged messages in each chat. */
    unsigned victim;              /* The killed node. */
};

/* Starts counting messages. The kill and the restart each reset the counts. */
void smoke_begin(struct smoke *smoke);
/* Returns whether every chat has acknowledged enough messages. */
bool smoke_chatted(const struct smoke *smoke);
/* Kills the node that leads the most chats. Returns false if no node reports leading any. */
bool smoke_kill(struct smoke *smoke);
/* Restart the killed node. A failure to start is recorded in smoke->rig. */
void smoke_restart(struct smoke *smoke);

#endif /* JEPSEN_SMOKE_H_ */
