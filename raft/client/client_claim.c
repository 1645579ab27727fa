/* raft/client/client_claim.c -- sends signals and claims.
 *
 * A signal is a best-effort message to a stream's subscribers. It is dropped if the stream has no
 * known leader.
 *
 * A claim consists of a key and a payload. The stream's leader keeps it in memory for as long as
 * this client renews it (see client_claim). The client sends a new claim immediately, and resends
 * its claims in batches every CLAIM_MS. It also resends them after a leader change or a
 * reconnect. */
#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/client/client_impl.h"
#include "raft/program/list.h"

enum {
    CLAIM_MS = 5000,
    /* Claims resent per batch. Claims get no response that could provide flow control, so a timer
     * paces the batches. */
    BATCH_CLAIMS = 500,
    BATCH_MS = 5, /* The interval between batches, which allows 100,000 claims a second. */
};

struct claim {
    struct table_link link;
    struct list part_link; /* Links the claim into its partition's `sent` or `due` list. */
    struct buf payload;
    uint8_t stream_len, key_len;
    char names[]; /* The stream name, followed by the key. */
};

static struct slice claim_stream(const struct claim *claim)
{
    return (struct slice){claim->names, claim->stream_len};
}
static struct slice claim_key(const struct claim *claim)
{
    return (struct slice){claim->names + claim->stream_len, claim->key_len};
}

struct client_claims {
    uint64_t signals_dropped;
    struct client *client;
    struct table table;
    struct env_timer repeat; /* Resends all claims every CLAIM_MS. */
    struct env_timer batch;  /* Sends the next batch from the `due` lists. */
    struct list unrouted;    /* Claims made before the cluster map was known. */
    struct {
        struct list sent, due;
    } parts[PARTITIONS_MAX];
};

void client_signal(struct client *client, struct slice stream, struct slice payload)
{
    CHECK(stream.len > 0);
    CHECK(stream.len <= STREAM_NAME_BYTES_MAX);
    CHECK(payload.len <= CLIENT_SIGNAL_BYTES_MAX);
    const struct route *route = client->closing ? NULL : route_of(client, stream);
    struct client_node *node = route == NULL ? NULL : route_node(route);
    if (node == NULL || env_conn_backlog(client->env, node->conn) > CLIENT_INFLIGHT_BYTES_MAX) {
        client->claims->signals_dropped++;
        return;
    }
    struct buf *out = env_conn_out(client->env, node->conn);
    size_t at = frame_begin(out, WIRE_SIGNAL);
    wire_signal_encode(&(struct wire_signal){stream, payload}, out);
    frame_end(out, at);
    meter_charge(client, meter_payer(client),
                 (struct client_usage){.signals = 1, .sent_bytes = payload.len});
}

static struct claim *claim_find(const struct client_claims *claims, struct slice stream,
                                struct slice key)
{
    struct table_link *link = table_find(&claims->table, hash64_pair(stream, key));
    while (link != NULL) {
        struct claim *claim = CONTAINER_OF(link, struct claim, link);
        if (slice_equal(claim_stream(claim), stream) && slice_equal(claim_key(claim), key))
            return claim;
        link = table_find_next(link);
    }
    return NULL;
}

static struct client_node *claim_node(const struct claim *claim, struct client *client)
{
    const struct route *route = route_of(client, claim_stream(claim));
    return route == NULL ? NULL : route_node(route);
}

static void claim_encode(const struct claim *claim, bool release, struct buf *out)
{
    struct wire_claim m = {
        .release = release, .stream = claim_stream(claim), .key = claim_key(claim)};
    if (!release) m.payload = buf_bytes(&claim->payload);
    wire_claim_encode(&m, out);
}

static void send_claim(const struct claim *claim, struct client *client, bool release)
{
    struct client_node *node = client->closing ? NULL : claim_node(claim, client);
    if (node == NULL) return;
    struct buf *out = env_conn_out(client->env, node->conn);
    size_t at = frame_begin(out, WIRE_CLAIMS);
    claim_encode(claim, release, out);
    frame_end(out, at);
}

static struct claim *claim_first(const struct list *list)
{
    return CONTAINER_OF(list->next, struct claim, part_link);
}

/* Resend up to `limit` claims from a partition's `due` list, in as few frames as possible. Returns
 * the number sent. */
static unsigned part_send(struct client *client, part_t part, unsigned limit)
{
    struct list *due = &client->claims->parts[part].due;
    struct client_node *node = list_empty(due) ? NULL : route_node(&client->routes.all[part]);
    unsigned count = 0;
    while (node != NULL && !list_empty(due) && count < limit) {
        struct buf *out = env_conn_out(client->env, node->conn);
        size_t at = frame_begin(out, WIRE_CLAIMS);
        for (; !list_empty(due) && count < limit && out->len - at < WIRE_CLAIMS_BYTES_MAX;
             count++) {
            claim_encode(claim_first(due), false, out);
            list_append(&client->claims->parts[part].sent, due->next);
        }
        frame_end(out, at);
    }
    return count;
}

static void batch_fired(struct env_timer *timer)
{
    struct client *client = CONTAINER_OF(timer, struct client_claims, batch)->client;
    unsigned limit = MUTANT(tails_unpaced) ? UINT32_MAX : BATCH_CLAIMS, count = 0;
    for (unsigned i = 0; i < client_partitions(client); i++)
        count += part_send(client, (part_t)i, limit - count);
    if (count > 0) env_timer_start(client->env, timer, BATCH_MS);
}

/* Resend the claims for partitions that `node` leads. A NULL node matches any leader. */
void client_claims_say(struct client *client, struct client_node *node, const struct route *route)
{
    struct client_claims *claims = client->claims;
    if (!client->mapped || client->closing) return;
    while (!list_empty(&claims->unrouted)) {
        part_t part = client_partition_of(client, claim_stream(claim_first(&claims->unrouted)));
        list_append(&claims->parts[part].due, claims->unrouted.next);
    }
    unsigned end = route != NULL ? route->part + 1u : client_partitions(client);
    for (unsigned i = route != NULL ? route->part : 0; i < end; i++)
        if (node == NULL || route_node(&client->routes.all[i]) == node)
            list_splice(&claims->parts[i].due, &claims->parts[i].sent);
    if (claims->table.count > 0 && !env_timer_started(&claims->batch)) batch_fired(&claims->batch);
}

static void repeat_fired(struct env_timer *timer)
{
    struct client_claims *claims = CONTAINER_OF(timer, struct client_claims, repeat);
    client_claims_say(claims->client, NULL, NULL);
    if (claims->table.count > 0) env_timer_start(claims->client->env, timer, CLAIM_MS);
}

static struct claim *claim_add(struct client *client, struct slice stream, struct slice key)
{
    struct client_claims *claims = client->claims;
    struct claim *claim = mem_zero(sizeof(*claim) + stream.len + key.len);
    claim->stream_len = (uint8_t)stream.len;
    claim->key_len = (uint8_t)key.len;
    memcpy(claim->names, stream.data, stream.len);
    memcpy(claim->names + stream.len, key.data, key.len);
    const struct route *route = route_of(client, stream);
    list_init(&claim->part_link);
    list_append(route == NULL ? &claims->unrouted : &claims->parts[route->part].sent,
                &claim->part_link);
    table_add(&claims->table, &claim->link, hash64_pair(stream, key));
    if (!env_timer_started(&claims->repeat) && !client->closing)
        env_timer_start(client->env, &claims->repeat, CLAIM_MS);
    return claim;
}

static void claim_free(struct client_claims *claims, struct claim *claim)
{
    list_remove(&claim->part_link);
    table_remove(&claims->table, &claim->link);
    buf_free(&claim->payload);
    free(claim);
}

void client_claim(struct client *client, struct slice stream, struct slice key,
                  struct slice payload)
{
    CHECK(stream.len > 0);
    CHECK(stream.len <= STREAM_NAME_BYTES_MAX);
    CHECK(key.len > 0);
    CHECK(key.len <= KEY_BYTES_MAX);
    CHECK(payload.len <= CLIENT_SIGNAL_BYTES_MAX);
    struct claim *claim = claim_find(client->claims, stream, key);
    if (claim == NULL) claim = claim_add(client, stream, key);
    buf_keep(&claim->payload, payload);
    send_claim(claim, client, false);
}

void client_release(struct client *client, struct slice stream, struct slice key)
{
    struct claim *claim = claim_find(client->claims, stream, key);
    if (claim == NULL) return;
    send_claim(claim, client, true);
    claim_free(client->claims, claim);
}

/* ---- lifecycle ---- */

uint64_t client_signals_dropped(const struct client *client)
{
    return client->claims->signals_dropped;
}

void client_claims_init(struct client *client)
{
    struct client_claims *claims = mem_zero(sizeof(*claims));
    claims->client = client;
    env_timer_init(&claims->repeat, repeat_fired);
    env_timer_init(&claims->batch, batch_fired);
    list_init(&claims->unrouted);
    for (unsigned i = 0; i < PARTITIONS_MAX; i++) {
        list_init(&claims->parts[i].sent);
        list_init(&claims->parts[i].due);
    }
    client->claims = claims;
}

void client_claims_close(struct client *client)
{
    env_timer_stop(client->env, &client->claims->repeat);
    env_timer_stop(client->env, &client->claims->batch);
}

void client_claims_free(struct client *client)
{
    struct client_claims *claims = client->claims;
    for (struct table_link *link = table_next(&claims->table, NULL), *next; link != NULL;
         link = next) {
        next = table_next(&claims->table, link);
        claim_free(claims, CONTAINER_OF(link, struct claim, link));
    }
    table_free(&claims->table);
    free(claims);
}
