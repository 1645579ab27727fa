/* chatd/calls/op_turn.c -- turn: TURN relays, for devices that cannot reach each other directly.
 *
 * A relay shares only a secret with chatd. The username includes an expiry time, and the password
 * is its HMAC (coturn's use-auth-secret, after draft-uberti-behave-turn-rest-00). */
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "chatd/proto/base64.h"
#include "chatd/rpc/rpc.h"

enum { TTL_S = 24 * 3600 }; /* A relay checks the password again during a call. */

static void write_credentials(struct rpc *rpc, const char *secret)
{
    long long expires_s = env_wall_ms(rpc->task->env) / 1000 + TTL_S;
    struct slice name = task_format(rpc->task, "%lld:%s", expires_s, (const char *)rpc->user.data);
    struct buf *password = task_buf(rpc->task);
    uint8_t mac[EVP_MAX_MD_SIZE];
    unsigned bytes = 0;
    CHECK(HMAC(EVP_sha1(), secret, (int)strlen(secret), name.data, name.len, mac, &bytes) != NULL);
    base64_encode(BASE64, (struct slice){mac, bytes}, password);
    out_key_string(rpc->reply, "username", name);
    out_key_string(rpc->reply, "credential", buf_bytes(password));
}

static int op_turn(struct rpc *rpc)
{
    const struct front_config *config = rpc->worker->front->config;
    struct buf *out = rpc->reply;
    out_key(out, "servers");
    out_array(out);
    if (config->turns_count > 0) {
        out_object(out);
        out_key(out, "urls");
        out_array(out);
        for (size_t i = 0; i < config->turns_count; i++)
            out_string(out, slice_str(config->turns[i]));
        out_array_end(out);
        write_credentials(rpc, config->turn_secret);
        out_object_end(out);
    }
    out_array_end(out);
    return 0;
}

const struct op_row TURN_OPS[] = {
    {.name = "turn",
     .run = op_turn,
     .flags = OP_INSTANT,
     .does = "Returns the TURN relays for [calls](PROTOCOL.md#calls), and the caller's credentials "
             "for those relays. The credentials are valid for a day.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("servers", "object[]",
                              "the `iceServers` for `RTCPeerConnection`; empty if the operator has "
                              "not set up a relay")),
     .example = "{}",
     .answer = "{\"servers\":[{\"urls\":[\"turn:turn.example.org:3478\"],"
               "\"username\":\"1790086400:alice\",\n           "
               "\"credential\":\"AoJdc2jFb1z5q7Q3v0JwQzq0cXk=\"}]}"},
    {0},
};
