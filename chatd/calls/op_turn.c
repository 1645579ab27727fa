/* chatd/calls/op_turn.c -- turn: relays for calls between devices that do not reach each other.
 *
 * The relay shares a secret with us and nothing else: who may use it tells it so by a name that
 * ends, and a password that is the name's HMAC (coturn's use-auth-secret, after
 * draft-uberti-behave-turn-rest-00). */
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>

#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"

enum {
    TTL_S = 24 * 3600, /* A relay asks for the password again as a call goes on. */
    NAME_BYTES = 20 + 1 + ID_BYTES_MAX + 1,
    SHA1_BYTES = 20,
    SHA1_TEXT_BYTES = 28, /* In base64. */
};

/* <until>:<user>, and the password that goes with it. */
static void credentials(const char *secret, int64_t until_s, struct slice user,
                        char name[NAME_BYTES], char password[SHA1_TEXT_BYTES + 1])
{
    uint8_t mac[EVP_MAX_MD_SIZE];
    unsigned bytes = 0;
    int len = snprintf(name, NAME_BYTES, "%lld:%.*s", (long long)until_s, (int)user.len,
                       (const char *)user.data);
    CHECK(len > 0 && len < NAME_BYTES);
    CHECK(HMAC(EVP_sha1(), secret, (int)strlen(secret), (const uint8_t *)name, (size_t)len, mac,
               &bytes) != NULL);
    CHECK(bytes == SHA1_BYTES);
    CHECK(EVP_EncodeBlock((uint8_t *)password, mac, SHA1_BYTES) == SHA1_TEXT_BYTES);
}

static void op_turn(struct session *session, struct op *op, struct args *args)
{
    const struct front_config *config = session->worker->front->config;
    char name[NAME_BYTES], password[SHA1_TEXT_BYTES + 1];
    int64_t until_s = env_wall_ms(session->worker->env) / 1000 + TTL_S;
    struct call call;
    struct buf ok = {0};
    (void)args;
    call_begin(&call, session, op->id);
    out_object(&ok);
    out_key(&ok, "servers");
    out_array(&ok);
    if (config->turns_count > 0) {
        credentials(config->turn_secret, until_s, session_user(session), name, password);
        out_object(&ok);
        out_key(&ok, "urls");
        out_array(&ok);
        for (size_t i = 0; i < config->turns_count; i++)
            out_string(&ok, slice_str(config->turns[i]));
        out_array_end(&ok);
        out_key_string(&ok, "username", slice_str(name));
        out_key_string(&ok, "credential", slice_str(password));
        out_object_end(&ok);
    }
    out_array_end(&ok);
    out_object_end(&ok);
    call_ok(&call, &ok);
}

const struct op_row TURN_OPS[] = {
    {.name = "turn",
     .start = op_turn,
     .does = "Tells the relays for [calls](#calls), with a name and password of the user's that "
             "are good for a day.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS(
         "servers", "object[]",
         "as `RTCPeerConnection` wants them in `iceServers`; none: the operator has no relay")),
     .example = "{}",
     .answer = "{\"servers\":[{\"urls\":[\"turn:turn.example.org:3478\"],\"username\":\"1790086400:"
               "alice\","
               "\n           \"credential\":\"AoJdc2jFb1z5q7Q3v0JwQzq0cXk=\"}]}"},
    {0},
};
