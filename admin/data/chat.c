/* admin/data/chat.c -- parley token. */
#include <stdlib.h>

#include "admin/cli/cli.h"
#include "chatd/client/auth.h"

enum { TTL_DEFAULT_S = 86400 };

int command_token(struct cli *cli)
{
    struct buf token = {0};
    char *secret = NULL, here[] = "data";
    const char *why;
    if (cli->dir[0] == '\0' && cli->secret[0] == '\0' && cli_set_dir(cli->dir, here, &why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    int rv = cli_read_secret(cli->secret, cli->dir, &secret);
    if (rv != 0) return rv;
    struct env_uv *uv;
    if (env_uv_create(NULL, &uv) != 0) {
        free(secret);
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    }
    const char *unfit = auth_judge_secret(slice_str(secret));
    if (unfit != NULL) {
        free(secret);
        return cli_fail(EXIT_USAGE, "%s: %s", cli->secret[0] == '\0' ? cli->dir : cli->secret,
                        unfit);
    }
    uint64_t ttl_s = cli->ttl_s == 0 ? TTL_DEFAULT_S : cli->ttl_s;
    int64_t now_ms = env_wall_ms(env_uv_env(uv));
    char jti[20];
    snprintf(jti, sizeof(jti), "%llx", (unsigned long long)env_random(env_uv_env(uv)));
    struct auth_grant grant = {.user = slice_str(cli->words[0]),
                               .exp_ms = now_ms + (int64_t)ttl_s * 1000,
                               .iat_ms = now_ms,
                               .issuer = cli->issuer[0] == '\0' ? NULL : cli->issuer,
                               .audience = cli->audience[0] == '\0' ? NULL : cli->audience,
                               .jti = jti};
    env_uv_destroy(uv);
    int err = auth_sign(&grant, slice_str(secret), &token);
    free(secret);
    if (err != 0)
        return cli_fail(EXIT_USAGE,
                        "a user id is 1-64 of A-Za-z0-9._@+=|:~-, the first a letter or digit");
    printf("%.*s\n", (int)token.len, (const char *)token.data);
    buf_free(&token);
    return EXIT_FINE;
}
