/* chatd/calls/turn.c -- see turn.h.
 *
 * A relay shares only a secret with chatd. The username includes an expiry time, and the password
 * is its HMAC (coturn's use-auth-secret, after draft-uberti-behave-turn-rest-00). */
#include "chatd/calls/turn.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "chatd/proto/base64.h"

enum { TTL_S = 24 * 3600 }; /* A relay checks the password again during a call. */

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
