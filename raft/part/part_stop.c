/* raft/part/part_stop.c -- stops a replica whose data cannot be trusted.
 *
 * Replicas exchange hashes of their applied entries (raft/part/history.h). A replica stops if its
 * hash differs from the majority's, or if its rows are beyond repair. It hands leadership over and
 * closes its gate, so that it neither leads nor accumulates entries that it will never apply. Its
 * existing WAL entries are kept until the node needs the space (part_give_up), because a restart
 * may revive the replica. */
#include "raft/part/part_impl.h"

enum {
    SEND_HASH_MS = 1000, /* How often the history hash is sent while it changes. */
    STEP_DOWN_MS = 2000, /* Time limit for a stopped leader's handover. */
};

/* ---- detecting diverged replicas ---- */

void agree_applied(struct part *part)
{
    const struct store_facts *facts = store_facts(part->store);
    history_applied(&part->agreeing.history, facts->index, facts->history);
}

void agree_replaced(struct part *part)
{
    history_reset(&part->agreeing.history);
}

void part_heard(struct part *part, uint64_t from, index_t index, uint64_t history)
{
    history_heard(&part->agreeing.history, from, index, history);
}

void agree_tick(struct part *part)
{
    struct agreeing *agreeing = &part->agreeing;
    const struct store_facts *facts = store_facts(part->store);
    uint64_t now_ms = env_now_ms(part->env);
    if (facts->index != agreeing->told_index && now_ms - agreeing->told_ms >= SEND_HASH_MS) {
        agreeing->told_index = facts->index;
        agreeing->told_ms = now_ms;
        part->host.tell(part->host.arg, part->number, facts->index, facts->history);
    }
    index_t at;
    unsigned count;
    const uint64_t *voters = lead_voters(part, &count);
    if (history_diverged(&agreeing->history, voters, count, &at)) {
        diag_error(part->diag, "part", "history differs from the majority's part=%u index=%llu",
                   (unsigned)part->number, (unsigned long long)at);
        part_stop(part, ERR_DIVERGED);
    }
}

/* ---- stopping ---- */

int part_stopped(const struct part *part)
{
    return part->stopping.err;
}

void part_stop(struct part *part, int err)
{
    struct stopping *stopping = &part->stopping;
    if (stopping->err != 0) return;
    /* Use one of the two errors that make clients try another node. */
    stopping->err = err == ERR_DIVERGED ? err : ERR_CORRUPT;
    stopping->since_ms = env_now_ms(part->env);
    store_halt(part->store);
    diag_error(part->diag, "part", "replica stopped serving part=%u index=%llu reason=\"%s\"",
               (unsigned)part->number, (unsigned long long)store_facts(part->store)->index,
               err_text(err));
    lead_changed(part);
    (void)part_hand_over(part); /* The gate closes even if this fails. */
}

bool stop_ends_gate(struct part *part)
{
    struct stopping *stopping = &part->stopping;
    bool leader = gate_state(part->gate) == GATE_LEADER;
    if (stopping->err == 0) return false;
    if (leader && env_now_ms(part->env) - stopping->since_ms < STEP_DOWN_MS) return false;
    /* Wait for row prefetches and snapshot commits to finish, because they read the gate's
     * memory. */
    if (apply_fetches(part) || installing_commits(part)) return false;
    apply_drop(part);
    stopping->last = gate_last_index(part->gate);
    return true;
}

/* Discard a stopped replica's log once a majority has applied all its entries. By then, no
 * acknowledged write depends on this log. That may never happen if other replicas stopped too,
 * either at the same entry or because no majority agrees. The log is then kept, since a restart or
 * another version of logd may revive the replicas. */
void part_give_up(struct part *part)
{
    struct stopping *stopping = &part->stopping;
    unsigned count;
    const uint64_t *voters = lead_voters(part, &count);
    CHECK(stopping->err != 0);
    if (part->gate != NULL || stopping->gone_batch != 0) return;
    index_t next = store_facts(part->store)->index + 1;
    if (next < stopping->last) next = stopping->last;
    if (!history_reached(&part->agreeing.history, voters, count, next)) return;
    struct wal_record record = {.kind = WAL_VOTE, .part = part->number, .term = PART_TERM_GONE};
    stopping->gone_batch = wal_append(part->wal, &record);
    diag_error(part->diag, "part",
               "stopped replica is discarding its log; replace this node part=%u",
               (unsigned)part->number);
}

void stop_durable(struct part *part, batch_t durable)
{
    const struct stopping *stopping = &part->stopping;
    if (stopping->gone_batch != 0 && stopping->gone_batch <= durable)
        wal_release(part->wal, part->number, UINT64_MAX);
}

void stop_stats(const struct part *part, struct part_stats *out)
{
    out->stopped = part->stopping.err;
    out->last = part->stopping.last;
}
