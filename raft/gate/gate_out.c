/* raft/gate/gate_out.c -- outgoing messages and libraft's send callbacks.
 *
 * Messages are corrected (rules F2, F6, F9 and F12 in gate_rules.h), split into pieces (F18), and
 * held until the term and vote that they depend on are durable (GATE_VOTE). Each gets a priority
 * for the peer link. A corrected message is always one that a correct peer could have sent. */
#include <stdlib.h>

#include "raft/gate/gate_impl.h"

/* Space in a link's buffer that entries may not use. It is enough for a thousand heartbeats or
 * votes, whose loss could cause or delay an election. */
enum { LINK_RESERVE_BYTES = 64 * 1024 };

/* A probe with at most this many bytes of entries is cheap enough to repeat with each heartbeat. A
 * probe is an append that tests where a follower's log matches the leader's. */
enum { SMALL_PROBE_BYTES = 4 * 1024 };

void gate_out_init(struct gate *gate)
{
    gate->out.end = &gate->out.first;
}

void gate_out_close(struct gate *gate)
{
    struct gate_out *out = &gate->out;
    while (out->first != NULL) {
        struct gate_parcel *p = out->first;
        out->first = p->next;
        free(p);
    }
    buf_free(&out->scratch);
    buf_free(&out->sent);
}

/* ---- callbacks ---- */

void gate_out_finish(struct gate *gate, struct raft_io_send *req, int status)
{
    buf_put(&gate->out.sent, &(struct gate_sent){req, status}, sizeof(struct gate_sent));
}

bool gate_out_finished(struct gate *gate)
{
    struct gate_out *out = &gate->out;
    struct gate_sent sent;
    if (out->sent.len == 0) return false;
    memcpy(&sent, out->sent.data + out->sent_at, sizeof(sent));
    out->sent_at += sizeof(sent);
    if (out->sent_at == out->sent.len) out->sent_at = out->sent.len = 0;
    sent.req->cb(sent.req, sent.status);
    return true;
}

/* ---- sending, once the term and vote are durable ---- */

static void send_now(struct gate *gate, uint64_t to, struct slice bytes,
                     enum gate_priority priority)
{
    gate->out.sent_count++;
    gate->config.host.send(gate->config.host.arg, to, bytes, priority);
}

static void hold_message(struct gate *gate, uint64_t to, struct slice bytes,
                         enum gate_priority priority)
{
    struct gate_out *out = &gate->out;
    if (out->bytes + bytes.len > gate->held_bytes_max) {
        out->dropped_count++;
        return;
    }
    struct gate_parcel *p = mem_alloc(sizeof(*p) + bytes.len);
    p->to = to;
    p->priority = priority;
    p->bytes = bytes.len;
    p->next = NULL;
    memcpy(p->data, bytes.data, bytes.len);
    *out->end = p;
    out->end = &p->next;
    out->bytes += bytes.len;
    out->held_count++;
}

void gate_out_flush(struct gate *gate)
{
    struct gate_out *out = &gate->out;
    while (out->first != NULL && gate_settled(gate)) {
        struct gate_parcel *p = out->first;
        out->first = p->next;
        if (out->first == NULL) out->end = &out->first;
        out->bytes -= p->bytes;
        send_now(gate, p->to, (struct slice){p->data, p->bytes}, p->priority);
        free(p);
    }
}

/* Choose a message's priority on the peer link. A leader's appends must stay in order, and
 * TimeoutNow must not overtake the entries that its target needs. Responses and votes may overtake
 * earlier messages, because those messages are either unrelated or from an older term. A repeated
 * response only shows that we are alive, so it need not wake the leader. */
static enum gate_priority priority_of(struct gate *gate, const struct raft_message *message)
{
    const struct raft_append_entries *a = &message->append_entries;
    switch (message->type) {
        case RAFT_IO_APPEND_ENTRIES:
            /* Heartbeats from gate_out_beat skip the queue. */
            if (a->prev_log_index == 0 && a->n_entries == 0) return GATE_URGENT;
            return gate_defer_allows(gate, message->server_id) ? GATE_DEFERRED : GATE_ORDERED;
        case RAFT_IO_APPEND_ENTRIES_RESULT:
            return gate_follow_repeats(gate, &message->append_entries_result) ? GATE_LAZY
                                                                              : GATE_URGENT;
        case RAFT_IO_REQUEST_VOTE:
        case RAFT_IO_REQUEST_VOTE_RESULT:
            return GATE_URGENT;
        default:
            return GATE_ORDERED;
    }
}

/* Return whether the message must wait until our term and vote are durable. Most messages promise
 * something that a crash must not undo. A vote request can go at once, because the candidate does
 * not count its own vote until the vote is durable (gate_vote_win). */
static bool waits_for_ballot(const struct gate *gate, const struct raft_message *message)
{
    if (message->type == RAFT_IO_REQUEST_VOTE && !message->request_vote.pre_vote) return false;
    return gate->out.first != NULL || !gate_settled(gate);
}

static void dispatch(struct gate *gate, const struct raft_message *message)
{
    struct gate_out *out = &gate->out;
    struct gate_envelope envelope = {.part = gate->config.part,
                                     .from = gate->config.self,
                                     .to = message->server_id,
                                     .installing = gate_install_from(gate, message->server_id),
                                     .needed = out->needs};
    out->scratch.len = 0;
    gate_msg_encode(&out->scratch, &envelope, message);
    struct slice bytes = buf_bytes(&out->scratch);
    enum gate_priority priority = priority_of(gate, message);
    if (waits_for_ballot(gate, message)) {
        hold_message(gate, message->server_id, bytes, priority);
    } else {
        send_now(gate, message->server_id, bytes, priority);
    }
}

/* ---- entries ---- */

bool gate_out_room(const struct gate *gate, uint64_t to)
{
    return gate->config.host.room(gate->config.host.arg, to) > 0;
}

/* Count the entries, starting at `from`, that fit in one piece. *bytes gets their size. */
static unsigned piece_of(const struct raft_append_entries *all, unsigned from, size_t *bytes)
{
    unsigned count = 0;
    *bytes = 0;
    while (from + count < all->n_entries) {
        size_t more = all->entries[from + count].buf.len + 32;
        if (count > 0 && *bytes + more > GATE_CHUNK_BYTES) break;
        *bytes += more;
        count++;
    }
    return count;
}

/* Return whether we are still waiting for the response to an identical large probe. A follower
 * responds only after syncing the probe's entries. Meanwhile, libraft repeats the probe with every
 * heartbeat. With a slow disk, the duplicates would fill the peer link, which all partitions
 * share. */
static bool probe_is_pending(const struct gate *gate, unsigned at, const struct raft_message *m)
{
    const struct gate_probe *last = &gate->out.probes[at];
    uint64_t answer_ms = gate->timing.election_ms + gate_durable_ms(gate->timing.peer_sync_ms);
    return last->to == m->server_id && last->term == m->append_entries.term &&
           last->prev_index == m->append_entries.prev_log_index &&
           env_now_ms(gate->config.env) - last->sent_ms < answer_ms;
}

/* Rule F18: split a large append into pieces. libraft puts everything from next_index on into one
 * message, and repeats it with every heartbeat while probing.
 *
 * Each piece has its own prev_log_index. A piece's commit index is capped at its last entry, so
 * that the follower does not commit unverified entries. While probing we send only the first piece,
 * since libraft does not assume that the rest was sent. */
static void send_entries(struct gate *gate, const struct raft_message *message)
{
    const struct raft_append_entries *all = &message->append_entries;
    const struct raft *r = &gate->raft;
    unsigned at = gate_member_at(gate, message->server_id);
    bool probe = r->state == RAFT_LEADER && at < r->configuration.n &&
                 r->leader_state.progress[at].state == PROGRESS_PROBE;
    unsigned sent = 0;
    do {
        size_t bytes;
        unsigned count = piece_of(all, sent, &bytes);
        if (!gate_on(gate, GATE_F18)) count = all->n_entries;
        bool large_probe = probe && bytes > SMALL_PROBE_BYTES;
        /* Send only a heartbeat while the previous probe awaits its response. */
        if (large_probe && probe_is_pending(gate, at, message)) count = 0;
        size_t room = gate->config.host.room(gate->config.host.arg, message->server_id);
        if (count > 0 && room < bytes + LINK_RESERVE_BYTES) {
            gate->out.dropped_count++;
            /* The link is full, so drop the remaining entries. The follower will reject the next
             * append, which tells libraft where to resume. */
            return;
        }
        if (large_probe && count > 0)
            gate->out.probes[at] = (struct gate_probe){
                message->server_id, all->term, all->prev_log_index, env_now_ms(gate->config.env)};
        struct raft_message piece = *message;
        struct raft_append_entries *a = &piece.append_entries;
        a->entries = all->n_entries > 0 ? all->entries + sent : NULL;
        a->n_entries = count;
        a->prev_log_index = all->prev_log_index + sent;
        if (sent > 0) a->prev_log_term = all->entries[sent - 1].term;
        index_t end = a->prev_log_index + count;
        if (gate_on(gate, GATE_F18) && a->leader_commit > end) a->leader_commit = end;
        dispatch(gate, &piece);
        sent += count;
    } while (sent < all->n_entries && !probe);
}

/* libraft's heartbeats refer to the last entry sent, so they must queue behind the entries, and a
 * congested link delays them. This heartbeat can skip the queue: it refers to index 0, which
 * matches every log, and commits nothing. */
void gate_out_beat(struct gate *gate)
{
    const struct raft *r = &gate->raft;
    const struct gate_host *host = &gate->config.host;
    for (unsigned i = 0; r->state == RAFT_LEADER && i < r->configuration.n; i++) {
        uint64_t to = r->configuration.servers[i].id;
        if (to == r->id || !host->clogged(host->arg, to)) continue;
        struct raft_message beat = {.type = RAFT_IO_APPEND_ENTRIES, .server_id = to};
        beat.append_entries.term = r->current_term;
        dispatch(gate, &beat);
    }
}

/* Send an ordinary heartbeat, which flushes the deferred messages before it. */
void gate_out_push(struct gate *gate, uint64_t to)
{
    const struct raft *r = &gate->raft;
    index_t last = gate_last_index(gate);
    if (r->leader_state.progress[gate_member_at(gate, to)].next_index != last + 1) return;
    struct raft_message beat = {.type = RAFT_IO_APPEND_ENTRIES,
                                .server_id = to,
                                .append_entries = {.term = r->current_term,
                                                   .prev_log_index = last,
                                                   .prev_log_term = gate_term_of(gate, last),
                                                   .leader_commit = r->commit_index}};
    dispatch(gate, &beat);
}

/* ---- entry points for libraft and the host ---- */

void gate_out_send(struct gate *gate, const struct raft_message *message)
{
    if (message->type == RAFT_IO_APPEND_ENTRIES) {
        send_entries(gate, message);
        return;
    }
    struct raft_message m = *message;
    if (m.type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        gate_follow_correct(gate, &m.append_entries_result);
    } else if (m.type == RAFT_IO_REQUEST_VOTE_RESULT) {
        gate_vote_correct(gate, &m.request_vote_result);
    }
    dispatch(gate, &m);
}

void gate_need(struct gate *gate, bool needs)
{
    gate->out.needs = needs;
}
