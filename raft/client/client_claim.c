/* raft/client/client_claim.c -- signals, and claims of sessions.
 *
 * A claim is sent to the leader of its stream at once, again every CLAIM_MS, to each new leader,
 * and when a connection is UP again. A signal is lost while its stream has no leader. */
#include <stdlib.h>

#include "log/base/pack.h"
#include "raft/client/client_impl.h"

enum { CLAIM_MS = 5000 };

struct claim {
    struct table_link link;
    struct claim *next, **at; /* All claims. */
    struct buf payload;
    uint8_t stream_len, key_len;
    char names[]; /* Stream and key. */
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
    struct client *client;
    struct table table;
    struct claim *first;
    struct env_timer repeat; /* Claim all again. */
};

void client_signal(struct client *client, struct slice stream, struct slice payload)
{
    CHECK(stream.len > 0);
    CHECK(stream.len <= STREAM_NAME_BYTES_MAX);
    CHECK(payload.len <= CLIENT_SIGNAL_BYTES_MAX);
    const struct route *route = client->closing ? NULL : route_of(client, stream);
    struct client_node *node = route == NULL ? NULL : route_node(route);
    if (node == NULL) return;
    if (env_conn_backlog(client->env, node->conn) > CLIENT_INFLIGHT_BYTES_MAX) return;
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

static void say_claim(const struct claim *claim, struct client *client, bool release)
{
    struct client_node *node = client->closing ? NULL : claim_node(claim, client);
    if (node == NULL) return;
    struct buf *out = env_conn_out(client->env, node->conn);
    size_t at = frame_begin(out, WIRE_CLAIMS);
    claim_encode(claim, release, out);
    frame_end(out, at);
}

/* In as few frames as may be. */
void client_claims_say(struct client *client, struct client_node *node, const struct route *route)
{
    struct buf *out = env_conn_out(client->env, node->conn);
    size_t none = SIZE_MAX;
    size_t at = none;
    for (struct claim *claim = client->claims->first; claim != NULL; claim = claim->next) {
        if (claim_node(claim, client) != node) continue;
        if (route != NULL && route_of(client, claim_stream(claim)) != route) continue;
        if (at == none) at = frame_begin(out, WIRE_CLAIMS);
        claim_encode(claim, false, out);
        if (out->len - at < WIRE_CLAIMS_BYTES_MAX) continue;
        frame_end(out, at);
        at = none;
    }
    if (at != none) frame_end(out, at);
}

static void repeat_fired(struct env_timer *timer)
{
    struct client_claims *claims = CONTAINER_OF(timer, struct client_claims, repeat);
    struct client *client = claims->client;
    for (unsigned i = 0; i < client->nodes.count; i++)
        if (client->nodes.all[i]->state == NODE_UP)
            client_claims_say(client, client->nodes.all[i], NULL);
    if (claims->first != NULL) env_timer_start(client->env, timer, CLAIM_MS);
}

static struct claim *claim_add(struct client *client, struct slice stream, struct slice key)
{
    struct client_claims *claims = client->claims;
    struct claim *claim = mem_zero(sizeof(*claim) + stream.len + key.len);
    claim->stream_len = (uint8_t)stream.len;
    claim->key_len = (uint8_t)key.len;
    memcpy(claim->names, stream.data, stream.len);
    memcpy(claim->names + stream.len, key.data, key.len);
    claim->next = claims->first;
    claim->at = &claims->first;
    if (claim->next != NULL) claim->next->at = &claim->next;
    claims->first = claim;
    table_add(&claims->table, &claim->link, hash64_pair(stream, key));
    if (!env_timer_started(&claims->repeat) && !client->closing)
        env_timer_start(client->env, &claims->repeat, CLAIM_MS);
    return claim;
}

static void claim_free(struct client_claims *claims, struct claim *claim)
{
    *claim->at = claim->next;
    if (claim->next != NULL) claim->next->at = claim->at;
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
    say_claim(claim, client, false);
}

void client_release(struct client *client, struct slice stream, struct slice key)
{
    struct claim *claim = claim_find(client->claims, stream, key);
    if (claim == NULL) return;
    say_claim(claim, client, true);
    claim_free(client->claims, claim);
}

/* ---- life ---- */

void client_claims_init(struct client *client)
{
    struct client_claims *claims = mem_zero(sizeof(*claims));
    claims->client = client;
    env_timer_init(&claims->repeat, repeat_fired);
    client->claims = claims;
}

void client_claims_close(struct client *client)
{
    env_timer_stop(client->env, &client->claims->repeat);
}

void client_claims_free(struct client *client)
{
    struct client_claims *claims = client->claims;
    while (claims->first != NULL)
        claim_free(claims, claims->first);
    table_free(&claims->table);
    free(claims);
}
