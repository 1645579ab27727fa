/* chatd/calls/turn.c -- see turn.h.
 *
 * The relay verifies credentials with a secret that it shares with chatd. The username includes an
 * expiry time, and the password is the HMAC of the username (coturn's use-auth-secret, based on
 * draft-uberti-behave-turn-rest-00). */
#include "chatd/calls/turn.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "chatd/proto/base64.h"

/* Credentials must outlast a call, because the relay checks them again while the call is
 * running. */
enum { TTL_S = 24 * 3600 };

struct turn_login turn_login(struct task *task, const char *secret, const char *user)
{
    long long expires_s = env_wall_ms(task->env) / 1000 + TTL_S;
    struct slice name = task_format(task, "%lld:%s", expires_s, user);
    struct buf *password = task_buf(task);
    uint8_t mac[EVP_MAX_MD_SIZE];
    unsigned bytes = 0;
    CHECK(HMAC(EVP_sha1(), secret, (int)strlen(secret), name.data, name.len, mac, &bytes) != NULL);
    base64_encode(BASE64, (struct slice){mac, bytes}, password);
    return (struct turn_login){name, buf_bytes(password)};
}
