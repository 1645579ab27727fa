/* chatd/calls/op_turn.c -- the `turn` operation, which returns the TURN relays that devices use in
 * a call when they cannot reach each other directly. */
#include "chatd/calls/turn.h"
#include "chatd/rpc/rpc.h"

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
        struct turn_login login = turn_login(rpc->task, config->turn_secret, rpc->user.data);
        out_key_string(out, "username", login.username);
        out_key_string(out, "credential", login.password);
        out_object_end(out);
    }
    out_array_end(out);
    return 0;
}

const struct op_row TURN_OPS[] = {
    {.name = "turn",
     .guards = GUARD_READ_ONLY,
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
