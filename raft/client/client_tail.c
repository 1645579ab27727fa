/* raft/client/client_tail.c -- tails: what happens to streams, from where their owner left off.
 *
 * Happy path: a tail is opened at its stream's leader, from its position; events move the position;
 * when that leader leads no more, or its connection ends, the tail is opened at the next one.
 * Records move the seq one by one; only HEAD moves the version, since items come in no order.
 *
 * Failure: what a node ends for a reason that passes is opened again after a pause. ERR_RESET is
 * the owner's to handle. Events of an earlier opening have another id, and are dropped.
 *
 * A leader change moves only list heads. The tails are then reopened as fast as the new leader
 * answers, so neither side gets more of them at once than fit into a short turn. */
#include <stdlib.h>

#include "log/base/mutant.h"
#include "raft/client/client_impl.h"
#include "raft/program/list.h"

enum {
    TAILS_MAX = 1 << 24,  /* What an id has room for. */
    OPENING_MAX = 2000,   /* Reopening pauses while this many openings have no answer, */
    OPENING_PART_MIN = 8, /* but a leader that hangs cannot stop the other partitions. */
    REFUSED_MS = 3 * CLIENT_BACKOFF_MS_MAX, /* A node that stays full refuses again within this. */
};

struct client_tail {
    struct client *client;
    struct list link; /* In a list of its partition, unless it has ended. */
    uint32_t slot;
    uint64_t id; /* Of the last opening. */
    const struct tail_handlers *handlers;
    void *arg;
    void *payer; /* Retained until the tail has caught up; see meter.h. */
    struct tail_position position;
    struct client_node *node; /* Where it is open; NULL: nowhere. */
    part_t part;              /* Once the map is known. */
    bool opening;             /* The last opening has no answer yet. */
    bool heads, sessions;     /* What is wanted. */
    bool busy, closed;        /* A handler runs; and closed it: freed behind it. */
    uint8_t stream_len; /* There are hundreds of thousands: the name is no memory of its own. */
    char stream[];
};

/* The tails of one partition. */
struct part_tails {
    struct list open;    /* All at the same node. */
    struct list queued;  /* To be opened at the leader; they may still be open at the old one. */
    struct list resting; /* A node ended them; they are queued after a pause. */
    struct client_node *node;
    uint64_t first_id;      /* Tails with a lower id are not in `open`. */
    unsigned opening_count; /* The tails in `open` that await an answer. */
};

struct client_tails {
    struct client *client;
    struct client_tail **tails; /* By slot; NULL: free. */
    uint32_t *free_slots;
    uint32_t slots_count, slots_capacity, free_count;
    uint64_t opens;
    struct env_timer again; /* Queue those that rest. */
    unsigned attempts;      /* Of it, since an event came. */
    struct env_task reopen; /* Open those that are queued. */
    bool throttled;         /* Some are queued until openings are answered. */
    unsigned opening_count;
    uint64_t refused_until_ms;
    struct list unrouted; /* Tails from before the map. */
    struct part_tails parts[PARTITIONS_MAX];
};

static struct slice tail_stream(const struct client_tail *tail)
{
    return (struct slice){tail->stream, tail->stream_len};
}

/* ---- opening and closing ---- */

static void say_close(const struct client_tail *tail)
{
    if (tail->node == NULL || tail->node->state != NODE_UP) return;
    struct buf *out = env_conn_out(tail->client->env, tail->node->conn);
    size_t at = frame_begin(out, WIRE_TAIL_CLOSE);
    wire_tail_close_encode(tail->id, out);
    frame_end(out, at);
}

/* The partition's tails belong at `node` from now on. Those that are open elsewhere are queued. */
static void part_move(struct client_tails *tails, struct part_tails *part, struct client_node *node)
{
    if (part->node == node) return;
    part->node = node;
    part->first_id = (tails->opens + 1) * TAILS_MAX;
    tails->opening_count -= part->opening_count;
    part->opening_count = 0;
    if (!list_empty(&part->open)) env_defer(tails->client->env, &tails->reopen);
    list_splice(&part->queued, &part->open);
}

static void say_open(struct client_tail *tail, struct client_node *node)
{
    struct client *client = tail->client;
    struct part_tails *part = &client->tails->parts[tail->part];
    uint8_t flags = tail->heads ? WIRE_TAIL_HEADS : 0;
    if (tail->sessions) flags |= WIRE_TAIL_SESSIONS;
    say_close(tail);
    part_move(client->tails, part, node);
    list_append(&part->open, &tail->link);
    part->opening_count++;
    client->tails->opening_count++;
    tail->opening = true;
    tail->id = ++client->tails->opens * TAILS_MAX + tail->slot;
    tail->node = node;
    if (MUTANT(resume_skips) && tail->position.seq > 0) tail->position.seq++;
    struct wire_tail_open m = {.tail = tail->id,
                               .stream = tail_stream(tail),
                               .flags = flags,
                               .seq = tail->position.seq,
                               .version = tail->position.version};
    struct buf *out = env_conn_out(client->env, node->conn);
    size_t at = frame_begin(out, WIRE_TAIL_OPEN);
    wire_tail_open_encode(&m, out);
    frame_end(out, at);
}

/* The tail no longer waits for an answer to its opening. */
static void tail_answered(struct client_tail *tail)
{
    struct client_tails *tails = tail->client->tails;
    struct part_tails *part = &tails->parts[tail->part];
    if (tail->opening && tail->id >= part->first_id) {
        part->opening_count--;
        tails->opening_count--;
        if (tails->throttled && !tail->client->closing)
            env_defer(tail->client->env, &tails->reopen);
    }
    tail->opening = false;
}

/* Open it at its stream's leader, or queue it until that is known. */
static void tail_open(struct client_tail *tail)
{
    struct client *client = tail->client;
    const struct route *route = route_of(client, tail_stream(tail));
    if (route == NULL || client->closing) {
        list_append(&client->tails->unrouted, &tail->link);
        return;
    }
    tail->part = route->part;
    struct client_node *node = route_node(route);
    if (node != NULL) {
        say_open(tail, node);
        return;
    }
    list_append(&client->tails->parts[tail->part].queued, &tail->link);
    client_seek(client);
}

static bool may_reopen(const struct client_tails *tails, const struct part_tails *part)
{
    return tails->opening_count < OPENING_MAX || part->opening_count < OPENING_PART_MIN ||
           MUTANT(tails_unpaced);
}

static void part_reopen(struct client_tails *tails, const struct route *route)
{
    struct part_tails *part = &tails->parts[route->part];
    if (list_empty(&part->queued)) return;
    struct client_node *node = route_node(route);
    if (node == NULL) {
        client_seek(tails->client);
        return;
    }
    while (!list_empty(&part->queued) && may_reopen(tails, part))
        say_open(CONTAINER_OF(part->queued.next, struct client_tail, link), node);
    tails->throttled |= !list_empty(&part->queued);
}

static void reopen_run(struct env_task *task)
{
    struct client_tails *tails = CONTAINER_OF(task, struct client_tails, reopen);
    tails->throttled = false;
    for (unsigned i = 0; i < client_partitions(tails->client); i++)
        part_reopen(tails, &tails->client->routes.all[i]);
}

void client_tails_open_all(struct client *client)
{
    struct client_tails *tails = client->tails;
    if (!client->mapped || client->closing) return;
    while (!list_empty(&tails->unrouted))
        tail_open(CONTAINER_OF(tails->unrouted.next, struct client_tail, link));
    for (unsigned i = 0; i < client_partitions(client); i++)
        list_splice(&tails->parts[i].queued, &tails->parts[i].resting);
    reopen_run(&tails->reopen);
}

bool client_tails_refused(const struct client *client)
{
    return env_now_ms(client->env) < client->tails->refused_until_ms;
}

static void again_fired(struct env_timer *timer)
{
    client_tails_open_all(CONTAINER_OF(timer, struct client_tails, again)->client);
}

static void open_again(struct client *client)
{
    struct client_tails *tails = client->tails;
    if (client->closing || env_timer_started(&tails->again)) return;
    env_timer_start(client->env, &tails->again, client_backoff_ms(client, tails->attempts++));
}

static void slots_grow(struct client_tails *tails)
{
    uint32_t old = tails->slots_capacity;
    tails->slots_capacity = old == 0 ? 64 : 2 * old;
    tails->tails = mem_resize(tails->tails, tails->slots_capacity * sizeof(tails->tails[0]));
    tails->free_slots =
        mem_resize(tails->free_slots, tails->slots_capacity * sizeof(tails->free_slots[0]));
}

static uint32_t slot_take(struct client_tails *tails)
{
    if (tails->free_count > 0) return tails->free_slots[--tails->free_count];
    CHECK(tails->slots_count < TAILS_MAX);
    if (tails->slots_count == tails->slots_capacity) slots_grow(tails);
    return tails->slots_count++;
}

struct client_tail *client_tail_open(struct client *client, struct slice stream,
                                     enum tail_what what, struct tail_position from, bool sessions,
                                     const struct tail_handlers *handlers, void *arg)
{
    CHECK(stream.len > 0);
    CHECK(stream.len <= STREAM_NAME_BYTES_MAX);
    struct client_tail *tail = mem_alloc(sizeof(*tail) + stream.len);
    *tail = (struct client_tail){.client = client,
                                 .slot = slot_take(client->tails),
                                 .heads = what == TAIL_HEADS,
                                 .sessions = sessions,
                                 .handlers = handlers,
                                 .arg = arg,
                                 .payer = meter_retain(client),
                                 .position = from,
                                 .stream_len = (uint8_t)stream.len};
    memcpy(tail->stream, stream.data, stream.len);
    list_init(&tail->link);
    client->tails->tails[tail->slot] = tail;
    meter_charge(client, tail->payer, (struct client_usage){.reads = 1});
    tail_open(tail);
    return tail;
}

static void tail_free(struct client_tail *tail)
{
    struct client_tails *tails = tail->client->tails;
    tail_answered(tail);
    list_remove(&tail->link);
    tails->tails[tail->slot] = NULL;
    tails->free_slots[tails->free_count++] = tail->slot;
    meter_release(tail->client, tail->payer);
    free(tail);
}

void client_tail_close(struct client_tail *tail)
{
    CHECK(!tail->closed);
    if (!tail->client->closing) say_close(tail);
    tail->closed = true;
    if (!tail->busy) tail_free(tail);
}

/* ---- events ---- */

static int tell_record(struct client_tail *tail, const struct record_view *record)
{
    if (record->seq <= tail->position.seq) return 0;
    if (record->seq != tail->position.seq + 1) return ERR_CORRUPT;
    tail->position.seq = record->seq;
    if (tail->handlers->record != NULL) tail->handlers->record(tail->arg, record);
    return 0;
}

static int tell_head(struct client_tail *tail, const struct stream_head *head)
{
    if (tail->heads)
        tail->position.seq = head->last;
    else if (tail->position.seq != head->last)
        return ERR_CORRUPT; /* Records are missing: begin again from where we are. */
    tail->position.version = head->version;
    if (tail->handlers->head != NULL) tail->handlers->head(tail->arg, head);
    return 0;
}

static int tell(struct client_tail *tail, const struct wire_event *event)
{
    const struct tail_handlers *h = tail->handlers;
    switch (event->kind) {
        case WIRE_EVENT_STARTED:
            if (h->started != NULL) h->started(tail->arg, &event->head);
            return 0;
        case WIRE_EVENT_HEAD:
            return tell_head(tail, &event->head);
        case WIRE_EVENT_RECORD:
            return tell_record(tail, &event->record);
        case WIRE_EVENT_ITEM:
            if (h->item != NULL) h->item(tail->arg, &event->item);
            return 0;
        case WIRE_EVENT_SIGNAL:
            if (h->signal != NULL) h->signal(tail->arg, event->payload);
            return 0;
        case WIRE_EVENT_SESSION:
            if (h->session != NULL) h->session(tail->arg, event->key, event->payload, true);
            return 0;
        case WIRE_EVENT_SESSION_GONE:
            if (h->session != NULL)
                h->session(tail->arg, event->key, (struct slice){NULL, 0}, false);
            return 0;
        case WIRE_EVENT_SESSION_RESET:
            if (h->session_reset != NULL) h->session_reset(tail->arg);
            return 0;
        case WIRE_EVENT_KINDS_END:
            break;
    }
    return ERR_CORRUPT;
}

/* No head follows the start if nothing has happened since the tail's position. */
static bool catches_up(const struct client_tail *tail, const struct wire_event *event)
{
    return event->kind == WIRE_EVENT_HEAD ||
           (event->kind == WIRE_EVENT_STARTED && event->head.version <= tail->position.version);
}

/* The tail that is open under this id on this node; NULL: it was closed, or moved, meanwhile. */
static struct client_tail *tail_of(const struct client_node *node, uint64_t id)
{
    const struct client_tails *tails = node->client->tails;
    uint64_t slot = id % TAILS_MAX;
    struct client_tail *tail = slot < tails->slots_count ? tails->tails[slot] : NULL;
    return tail != NULL && tail->id == id && tail->node == node ? tail : NULL;
}

int client_tails_take_events(struct client_node *node, struct slice body)
{
    struct client *client = node->client;
    uint64_t id;
    struct reader r;
    int err = wire_events_open(body, &id, &r);
    if (err != 0) return err;
    struct client_tail *tail = tail_of(node, id);
    if (tail == NULL) return 0;
    tail_answered(tail);
    if (!client_tails_refused(client)) client->tails->attempts = 0;
    tail->busy = true;
    struct client_usage usage = {.read_bytes = body.len};
    bool caught_up = false;
    void *before = meter_switch(client, tail->payer);
    while (err == 0 && reader_left(&r) > 0 && !tail->closed && !client->closing) {
        struct wire_event event = {.kind = WIRE_EVENT_KINDS_END};
        err = wire_event_decode(&r, &event);
        caught_up |= err == 0 && catches_up(tail, &event);
        usage.read_rows++;
        if (err == 0) err = tell(tail, &event);
    }
    (void)meter_switch(client, before);
    meter_charge(client, tail->payer, usage);
    if (caught_up) {
        meter_release(client, tail->payer);
        tail->payer = NULL;
    }
    tail->busy = false;
    if (tail->closed) tail_free(tail);
    return err;
}

int client_tails_take_ended(struct client_node *node, struct slice body)
{
    struct wire_end m;
    int err = wire_tail_ended_decode(body, &m);
    if (err != 0) return err;
    struct client_tail *tail = tail_of(node, m.id);
    if (tail == NULL) return 0;
    struct part_tails *part = &node->client->tails->parts[tail->part];
    bool queued = tail->id < part->first_id;
    tail_answered(tail);
    if (m.err == ERR_BUSY)
        node->client->tails->refused_until_ms = env_now_ms(node->client->env) + REFUSED_MS;
    tail->node = NULL;
    tail->id = 0;
    if (m.err != ERR_RESET && m.err != ERR_ROLE && m.err != ERR_COLD_LOST) {
        struct route *route = &node->client->routes.all[tail->part];
        if (!queued) list_append(&part->resting, &tail->link);
        open_again(node->client);
        if (m.leader != 0) route_learn(route, m.leader, m.term, node->number);
        return 0;
    }
    list_remove(&tail->link);
    if (tail->handlers->ended != NULL) tail->handlers->ended(tail->arg, m.err);
    return 0;
}

/* ---- what happens to nodes and leaders ---- */

void client_tails_node_down(struct client *client, const struct client_node *node)
{
    struct client_tails *tails = client->tails;
    for (unsigned i = 0; i < client_partitions(client); i++)
        if (tails->parts[i].node == node) part_move(tails, &tails->parts[i], NULL);
}

void client_tails_moved(struct client *client, const struct route *route)
{
    struct client_tails *tails = client->tails;
    struct part_tails *part = &tails->parts[route->part];
    if (client->closing) return;
    part_move(tails, part, route_node(route));
    list_splice(&part->queued, &part->resting);
    part_reopen(tails, route);
}

/* ---- life ---- */

void client_tails_init(struct client *client)
{
    struct client_tails *tails = mem_zero(sizeof(*tails));
    tails->client = client;
    env_timer_init(&tails->again, again_fired);
    env_task_init(&tails->reopen, ENV_PHASE_WORK, reopen_run);
    list_init(&tails->unrouted);
    for (unsigned i = 0; i < PARTITIONS_MAX; i++) {
        list_init(&tails->parts[i].open);
        list_init(&tails->parts[i].queued);
        list_init(&tails->parts[i].resting);
    }
    client->tails = tails;
}

void client_tails_close(struct client *client)
{
    env_timer_stop(client->env, &client->tails->again);
    env_undefer(client->env, &client->tails->reopen);
}

void client_tails_free(struct client *client)
{
    struct client_tails *tails = client->tails;
    for (uint32_t i = 0; i < tails->slots_count; i++)
        if (tails->tails[i] != NULL) tail_free(tails->tails[i]);
    free(tails->tails);
    free(tails->free_slots);
    free(tails);
}
