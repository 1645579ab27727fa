/* raft/client/client_cut.c -- see client_cut.h.
 *
 *     PROBE -> HOLD -> PIN -> done
 *                |      |
 *                +------+---> RELEASE -> done, with the error
 *
 * Each round sends one request to every leading node, and waits for all responses. PROBE is a HOLD
 * that holds nothing. It keeps a dead node or an election from delaying the writes of all other
 * partitions, and measures how long the real hold must last. */
#include "raft/client/client_cut.h"

#include <stdlib.h>

#include "raft/client/client_impl.h"

enum {
    HOLD_MS_MIN = 100, /* Covers the scheduling delays of a busy machine. */
    PIN_TIMEOUT_MS = 2000,
};

enum cut_round { ROUND_PROBE, ROUND_HOLD, ROUND_PIN, ROUND_RELEASE };

struct cut_ask {
    struct cut_attempt *attempt;
    uint8_t node;
};

struct cut_attempt {
    struct client *client;
    struct client_cut *req;
    enum cut_round round;
    uint64_t round_ms; /* When the round began. */
    unsigned hold_ms;
    int err;
    struct cut_ask asks[UINT8_MAX + 1];
    unsigned asks_count, pending_count;
    struct cut_message message; /* Scratch space. */
};

static void ask_send(struct cut_ask *ask, enum cut_round round, uint32_t deadline_ms)
{
    struct cut_attempt *attempt = ask->attempt;
    struct client *client = attempt->client;
    struct cut_message *m = &attempt->message;
    struct buf text = {0};
    void *impl;
    m->step = round <= ROUND_HOLD ? CUT_HOLD : CUT_PIN;
    m->hold_ms = round == ROUND_HOLD ? attempt->hold_ms : 0;
    m->count = 0;
    for (unsigned i = 0; round == ROUND_PIN && i < client_partitions(client); i++) {
        const struct cut_part *part = &attempt->req->parts[i];
        if (part->node == ask->node)
            m->rows[m->count++] = (struct cut_row){(part_t)i, part->term, part->index, part->from};
    }
    cut_message_encode(m, &text);
    /* Without a node, the request fails on a later turn. */
    struct client_node *node = client_node_by_number(client, ask->node);
    if (node == NULL && attempt->err == 0) attempt->err = ERR_NO_LEADER;
    attempt->pending_count++;
    client_ask(client, WIRE_CUT, node, buf_bytes(&text), deadline_ms, ask, &impl);
    buf_free(&text);
}

static void round_begin(struct cut_attempt *attempt, enum cut_round round)
{
    struct client *client = attempt->client;
    attempt->round = round;
    attempt->round_ms = env_now_ms(client->env);
    for (unsigned i = 0; round <= ROUND_HOLD && i < client_partitions(client); i++)
        attempt->req->parts[i] = (struct cut_part){.from = attempt->req->parts[i].from};
    if (round == ROUND_HOLD) attempt->req->time_ms = env_wall_ms(client->env);
    uint32_t deadline_ms = round == ROUND_PIN ? PIN_TIMEOUT_MS : attempt->hold_ms;
    for (unsigned i = 0; i < attempt->asks_count; i++)
        ask_send(&attempt->asks[i], round, deadline_ms);
}

static void round_end(struct cut_attempt *attempt)
{
    struct client *client = attempt->client;
    struct client_cut *req = attempt->req;
    enum cut_round round = attempt->round;
    for (unsigned i = 0; round <= ROUND_HOLD && i < client_partitions(client); i++)
        if (req->parts[i].node == 0 && attempt->err == 0) attempt->err = ERR_NO_LEADER;
    int err = attempt->err;
    if (round == ROUND_PROBE) {
        uint64_t ms = HOLD_MS_MIN + 2 * (env_now_ms(client->env) - attempt->round_ms);
        if (ms < attempt->hold_ms) attempt->hold_ms = (unsigned)ms;
    }
    if (err == 0 && round <= ROUND_HOLD && !client->closing) {
        round_begin(attempt, round == ROUND_PROBE ? ROUND_HOLD : ROUND_PIN);
    } else if (err != 0 && (round == ROUND_HOLD || round == ROUND_PIN) && !client->closing) {
        round_begin(attempt, ROUND_RELEASE);
    } else {
        free(attempt);
        req->done(req, client->closing ? ERR_CANCELED : err);
    }
}

/* If two nodes claim a partition, the one with the lower term has been deposed. */
static int leaders_take(const struct cut_ask *ask, struct slice text)
{
    struct cut_message *m = &ask->attempt->message;
    int err = cut_message_decode(text, client_partitions(ask->attempt->client), m);
    for (unsigned i = 0; err == 0 && i < m->count; i++) {
        const struct cut_row *row = &m->rows[i];
        struct cut_part *part = &ask->attempt->req->parts[row->part];
        if (row->term > part->term)
            *part = (struct cut_part){part->from, row->index, row->term, ask->node};
    }
    return err;
}

void client_cut_answered(struct cut_ask *ask, int err, struct slice text)
{
    struct cut_attempt *attempt = ask->attempt;
    if (err == 0 && attempt->round <= ROUND_HOLD) err = leaders_take(ask, text);
    if (attempt->err == 0) attempt->err = err;
    if (--attempt->pending_count == 0) round_end(attempt);
}

/* Ask each node that req->parts names. */
static void attempt_begin(struct client *client, struct client_cut *req, enum cut_round round)
{
    struct cut_attempt *attempt = mem_zero(sizeof(*attempt));
    bool listed[UINT8_MAX + 1] = {false};
    CHECK(client->mapped);
    attempt->client = client;
    attempt->req = req;
    attempt->hold_ms = CUT_HOLD_MS_MAX;
    for (unsigned i = 0; i < client_partitions(client); i++) {
        uint8_t node = req->parts[i].node;
        if (!listed[node]) attempt->asks[attempt->asks_count++] = (struct cut_ask){attempt, node};
        listed[node] = true;
    }
    round_begin(attempt, round);
}

void client_cut(struct client *client, struct client_cut *req)
{
    for (unsigned i = 0; i < client_partitions(client); i++)
        req->parts[i].node = client->routes.all[i].leader;
    attempt_begin(client, req, ROUND_PROBE);
}

void client_cut_release(struct client *client, struct client_cut *req)
{
    attempt_begin(client, req, ROUND_RELEASE);
}
