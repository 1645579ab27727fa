/* raft/part/scheduler.h -- shares a node's event loop, disk and links among its partitions.
 *
 * The turn budget limits how much all partitions together apply in one turn of the loop.
 *
 * The throttle limits how many bytes of background writes (raft/wire/background.h) the node's
 * leaders have proposed and not yet applied. Once an entry is proposed, a chat message has to wait
 * for it on the links, the disks and the loops, so the backlog must stay in the leaders' queues.
 * That costs throughput, so the throttle is on only while there are interactive writes.
 *
 * Owns: its timers. Thread: the loop's. Tests: grid_schedule_test. */
#ifndef RAFT_PART_SCHEDULER_H_
#define RAFT_PART_SCHEDULER_H_

#include "log/stream/entry.h"
#include "raft/part/rotation.h"
#include "raft/wire/window.h"

struct turn_budget {
    struct rotation rotation; /* Admits partitions. The other fields are private. */
    uint64_t turn_us;         /* The loop's clock, which identifies the turn. */
    uint64_t spent;           /* In units of store_work. */
    struct env_timer refill;  /* Runs while the budget is exhausted. */
};

struct throttle {
    struct rotation rotation; /* Admits one entry at a time. The other fields are private. */
    struct window window;
    uint64_t until_ms; /* When it turns off. */
};

struct part_scheduler {
    /* The turn budget has two halves, so that a partition with little to apply does not wait for
     * hundreds that are catching up. */
    struct turn_budget short_queues, long_queues;
    struct throttle throttle;
};

void part_scheduler_init(struct part_scheduler *scheduler, struct env *env);
/* Call this after closing the partitions. It also accepts a zeroed struct. */
void part_scheduler_close(struct part_scheduler *scheduler);

/* Record work. When the turn's total reaches the limit, the budget is exhausted for this turn. */
void turn_budget_spend(struct turn_budget *budget, uint64_t work, uint64_t limit);
bool turn_budget_exhausted(const struct turn_budget *budget);

/* Call this for each applied transaction. Followers do so too, because the background writes that
 * their node leads also load the node that leads the chat. */
void throttle_observe(struct throttle *throttle, const struct txn *txn);
bool throttle_is_on(const struct throttle *throttle);
/* The size up to which background writes should be gathered into one entry. */
size_t throttle_entry_bytes(const struct throttle *throttle);
/* Count a proposed entry. The ticket is empty while the throttle is off. */
struct window_ticket throttle_send(struct throttle *throttle, size_t bytes);
/* Adapt the limit to how long the entry has taken. */
void throttle_measure(struct throttle *throttle, const struct window_ticket *ticket);
/* Stop counting the entry, and empty its ticket. */
void throttle_release(struct throttle *throttle, struct window_ticket *ticket);

#endif /* RAFT_PART_SCHEDULER_H_ */
