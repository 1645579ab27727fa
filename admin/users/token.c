/* admin/users/token.c -- parley token. */
#include <stdlib.h>
#include <unistd.h>

#include "admin/cli/cli.h"
#include "admin/config/defaults.h"
#include "chatd/accounts/login.h"
#include "chatd/client/auth.h"
#include "log/base/bytes.h"

enum { LOOKUP_MS = 1000 };

struct token_options {
    char dir[CLI_PATH_BYTES];
    const char *secret, *issuer, *audience;
    uint64_t ttl_s;
};

static const struct command_option OPTIONS[] = {
    {"dir", "DIR", "Sign with the secret of the `parley dev` cluster in DIR (default: data)",
     OPTION_DIR(token_options, dir)},
    {"secret", "FILE", "Sign with the HS256 secret in FILE (default: chatd's, if it has only one)",
     OPTION_TEXT(token_options, secret)},
    {"key", "FILE", "Sign with the PEM private key in FILE: RSA (RS256) or P-256 (ES256)",
     OPTION_TEXT(token_options, secret)},
    {"issuer", "TEXT", "Set the token's issuer (iss claim), if chatd requires one",
     OPTION_TEXT(token_options, issuer)},
    {"audience", "TEXT", "Set the token's audience (aud claim), if chatd requires one",
     OPTION_TEXT(token_options, audience)},
    {"ttl", "SECONDS", "Expire after this many seconds",
     OPTION_NUMBER(token_options, ttl_s, 1, 365 * 86400, "seconds", 86400)},
    {0},
};

static int print_token(struct task *task, const struct token_options *options, const char *user,
                       struct slice secret)
{
    int64_t now_ms = env_wall_ms(task->env);
    const struct auth_grant grant = {
        .user = slice_str(user),
        .exp_ms = now_ms + (int64_t)options->ttl_s * 1000,
        .iat_ms = now_ms,
        .issuer = options->issuer[0] == '\0' ? NULL : options->issuer,
        .audience = options->audience[0] == '\0' ? NULL : options->audience,
        .jti = task_format(task, "%" PRIx64, env_random(task->env)).data};
    struct buf *token = task_buf(task);
    if (auth_sign(&grant, secret, token) != 0)
        return cli_fail(EXIT_USAGE,
                        "a user id has 1 to 64 characters from A-Za-z0-9._@+=|:~-, and starts with "
                        "a letter or digit");
    output_text("%.*s\n", (int)token->len, (const char *)token->data);
    return EXIT_FINE;
}

/* Warn if `user` is the login of an account with a different id. Signing a token needs no cluster,
 * so the check is skipped if no cluster is configured or it does not respond. */
static void warn_if_login(struct cli *cli, const char *dir, const char *user)
{
    struct cli_cluster dev;
    struct cli_link link;
    char name[LOGIN_STREAM_BYTES];
    struct slice stream, id;
    if (dir[0] != '\0' && cli_cluster_read(dir, &dev) != 0) return;
    snprintf(cli->dir, sizeof(cli->dir), "%s", dir);
    if (cli_find_nodes(cli) != 0 || cli->guessed || cli_open(cli, &link, false) != 0) return;
    link.task->deadline_ms = LOOKUP_MS;
    if (login_resolve(link.task, slice_str(user), name, &stream) == 0 &&
        login_find(link.task, stream, &id) == 0 && !slice_is(id, user))
        output_note(
            "parley: warning: this token is for the user id %s, not for the account with "
            "that login; for that account, use the id %.*s\n",
            user, (int)id.len, (const char *)id.data);
    cli_close(&link);
}

static int use_chatd_key(struct task *task, struct token_options *options)
{
    struct default_signer signer = default_signer(task);
    if (signer.path[0] == '\0')
        return cli_fail(EXIT_FAILED,
                        "found no key to sign with: there is no data/secret from `parley dev`, and "
                        "this machine's chatd does not have exactly one HS256 `key` setting. A "
                        "server accepts these tokens only with such a setting; name its file with "
                        "--secret or --key. For a bot's token, run `parley bot add`. For a login "
                        "link, run `parley user reset`");
    options->secret = signer.path;
    options->dir[0] = '\0';
    if (options->issuer[0] == '\0') options->issuer = signer.issuer;
    if (options->audience[0] == '\0') options->audience = signer.audience;
    return 0;
}

static int run(struct cli *cli)
{
    struct token_options options = *(const struct token_options *)cli->options;
    const char *source = options.secret[0] == '\0' ? options.dir : options.secret, *why;
    char *secret;
    bool unnamed = source[0] == '\0';
    if (unnamed && cli_set_dir(options.dir, "data", &why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    int rv = cli_start_loop(cli);
    if (rv == 0 && unnamed && access("data/secret", F_OK) != 0)
        rv = use_chatd_key(cli->link->task, &options);
    if (rv == 0) rv = cli_read_secret(options.secret, options.dir, &secret);
    if (rv != 0) return rv;
    task_defer(cli->link->task, free, secret);
    why = auth_judge_secret(slice_str(secret));
    if (why != NULL) return cli_fail(EXIT_USAGE, "%s: %s", source, why);
    const char *user = cli->words[0];
    rv = print_token(cli->link->task, &options, user, slice_str(secret));
    if (rv == 0 && strchr(user, '@') != NULL) warn_if_login(cli, options.dir, user);
    return rv;
}

const struct command COMMAND_TOKEN = {
    .name = "token",
    .arguments = "USER",
    .summary = "Print a JWT that lets a client connect as USER",
    .example = "parley token carol\nparley token carol --key private.pem --ttl 3600",
    COMMAND_OPTIONS(token_options, OPTIONS),
    .run = run,
};
