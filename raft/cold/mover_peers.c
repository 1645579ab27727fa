/* raft/cold/mover_peers.c -- checks that other nodes can read an object; see mover_impl.h.
 *
 * A node with the wrong bucket would read its own objects back without error. It would then have
 * the records deleted from the nodes' disks, and the other nodes could no longer read them.
 * Comparing URLs is not enough, because one bucket can have several URLs, and one URL can lead to
 * several buckets.
 *
 * A majority of this node's group must find the object. The group consists of this node and all
 * nodes that share a partition with it. In a large cluster, one node outside the group (a distant
 * node) must find it too, because a whole group may have been given the same wrong bucket. Distant
 * nodes that are drained or leaving do not count, because they may be switched off.
 *
 * Format: a u8 (PEER_SILENT in a request, or the result in a response), the u64 cluster id, and the
 * 16 random bytes of the object's name. */
#include "log/base/bytes.h"
#include "raft/cold/mover_impl.h"

enum {
    LOOKUP_MS = 10 * 1000,
    /* How many nodes outside our group are asked at a time. Each retry moves on to the next
     * nodes. */
    DISTANT_ASKED = 2,
};

static void message_send(struct mover *mover, uint8_t to, uint8_t what,
                         const struct cold_name *name)
{
    struct buf message = {0};
    buf_u8(&message, what);
    buf_u64(&message, name->cluster);
    buf_put(&message, name->random, sizeof(name->random));
    mover->config.send(mover->config.arg, to, buf_bytes(&message));
    buf_free(&message);
}

/* ---- sending lookup requests ---- */

static bool is_distant_verifier(const struct mover *mover, const struct identity_node *node)
{
    return node->number != mover->config.identity->node &&
           !mover->config.is_partner[node->number] && !node->drained && !node->leaving;
}

void peers_ask(struct mover *mover)
{
    const struct identity *identity = mover->config.identity;
    for (unsigned i = 0; i < identity->nodes_count; i++) {
        uint8_t node = identity->nodes[i].number;
        if (node != identity->node && mover->config.is_partner[node] &&
            mover->peers.answers[node] != PEER_FOUND)
            message_send(mover, node, PEER_SILENT, &mover->round.object.name);
    }
    for (unsigned i = 0, asked = 0; i < identity->nodes_count && asked < DISTANT_ASKED; i++) {
        unsigned at = (identity->node + mover->peers.distant_at++) % identity->nodes_count;
        if (!is_distant_verifier(mover, &identity->nodes[at])) continue;
        message_send(mover, identity->nodes[at].number, PEER_SILENT, &mover->round.object.name);
        asked++;
    }
}

bool peers_agree(const struct mover *mover, struct buf *why)
{
    static const char *const REASONS[] = {
        [PEER_SILENT] = "has not answered",
        [PEER_NOT_FOUND] = "does not find this node's objects in its bucket",
        [PEER_FAILED] = "cannot read from its bucket"};
    const struct identity *identity = mover->config.identity;
    unsigned count = 0, agreeing = 0;
    bool has_distant = false, distant_agrees = false;
    for (unsigned i = 0; i < identity->nodes_count; i++) {
        uint8_t node = identity->nodes[i].number;
        bool found = node == identity->node || mover->peers.answers[node] == PEER_FOUND;
        if (node != identity->node && !mover->config.is_partner[node]) {
            has_distant |= is_distant_verifier(mover, &identity->nodes[i]);
            distant_agrees |= found;
            continue;
        }
        count++;
        if (found)
            agreeing++;
        else
            buf_printf(why, "%s node %u %s", why->len > 0 ? "," : "", node,
                       REASONS[mover->peers.answers[node]]);
    }
    if (!has_distant || distant_agrees) return agreeing > count / 2;
    buf_printf(why, "%s no node of another group has found this node's objects",
               why->len > 0 ? "," : "");
    return false;
}

/* ---- serving lookup requests ---- */

struct lookup {
    struct job job;
    struct mover *mover;
    struct peer_question question;
    struct buf byte;
    int err;
};

static void lookup_run(struct job *job)
{
    struct lookup *lookup = CONTAINER_OF(job, struct lookup, job);
    struct cold_bucket *bucket = monitor_bucket(lookup->mover->config.monitor);
    struct cold_request request = {.object = lookup->question.object,
                                   .timeout_ms = LOOKUP_MS,
                                   .canceled = &lookup->mover->stopped};
    lookup->err = bucket->get(bucket, &request, 0, 1, &lookup->byte);
}

static void lookup_done(struct job *job)
{
    struct lookup *lookup = CONTAINER_OF(job, struct lookup, job);
    uint8_t answer = lookup->err == 0               ? PEER_FOUND
                     : lookup->err == ERR_NOT_FOUND ? PEER_NOT_FOUND
                                                    : PEER_FAILED;
    message_send(lookup->mover, lookup->question.node, answer, &lookup->question.object);
}

static void lookup_release(struct job *job)
{
    buf_free(&CONTAINER_OF(job, struct lookup, job)->byte);
}

void peers_tick(struct mover *mover)
{
    static const struct job_kind kind = {lookup_run, lookup_done, lookup_release, ENV_CLASS_REMOTE};
    struct peers *peers = &mover->peers;
    if (peers->questions_count == 0 || peers->lookup.first != NULL || mover->stopped) return;
    struct lookup *lookup = mem_alloc(sizeof(*lookup));
    *lookup = (struct lookup){.mover = mover, .question = peers->questions[0]};
    memmove(peers->questions, peers->questions + 1,
            --peers->questions_count * sizeof(peers->questions[0]));
    job_start(mover->config.env, &peers->lookup, &kind, &lookup->job);
}

static void question_add(struct peers *peers, struct peer_question question)
{
    unsigned i = 0;
    while (i < peers->questions_count && peers->questions[i].node != question.node)
        i++;
    if (i == ARRAY_COUNT(peers->questions)) return; /* The queue is full; the peer will retry. */
    peers->questions[i] = question;
    if (i == peers->questions_count) peers->questions_count++;
}

int mover_receive(struct mover *mover, uint8_t from, struct slice message)
{
    struct reader r = reader_of(message);
    uint8_t what = read_u8(&r);
    struct cold_name name = {.cluster = read_u64(&r)};
    struct slice random = read_bytes(&r, sizeof(name.random));
    if (!reader_done(&r) || what > PEER_FAILED) return ERR_CORRUPT;
    memcpy(name.random, random.data, random.len);
    if (what == PEER_SILENT) {
        question_add(&mover->peers, (struct peer_question){from, name});
        peers_tick(mover);
    } else if (memcmp(&name, &mover->round.object.name, sizeof(name)) == 0) {
        mover->peers.answers[from] = what;
    }
    return 0;
}
