/* admin/users/invite.c -- parley invite: a link that lets people in who have no account yet. */
#include <stdio.h>

#include "admin/cli/audit.h"
#include "admin/users/invite.h"
#include "chatd/accounts/invite.h"
#include "chatd/db/chat_codec.h"
#include "log/base/level.h"

enum { DAY_MS = 24 * 3600 * 1000, WAIT_MS = 15000 };

struct inviting {
    struct client_query members;
    struct buf owner; /* The group's. */
    bool done;
    int err;
};

/* In a group's owner's name people enter it. */
static void members_known(struct client_query *query, int err)
{
    struct inviting *inviting = CONTAINER_OF(query, struct inviting, members);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct member_value member;
    struct item_view item;
    struct slice user;
    while (err == 0 && reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, CHAT_MEMBER, &user) && member_decode(item.value, &member) == 0 &&
            member.role == ROLE_OWNER)
            buf_keep(&inviting->owner, user);
    }
    buf_free(&query->query.rows);
    inviting->err = err == 0 && inviting->owner.len == 0 ? ERR_NOT_FOUND : err;
    inviting->done = true;
}

static int find_owner(struct cli *cli, struct cli_link *link, struct inviting *inviting)
{
    struct slice chat = slice_str(cli->group);
    if (chat_parse(chat, NULL, NULL) != CHAT_GROUP)
        return cli_fail(EXIT_USAGE, "%.80s is no group: c/<id>", cli->group);
    inviting->done = false;
    inviting->members = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                        .stream = chat,
                                                        .prefix = slice_str(CHAT_MEMBER),
                                                        .limit_count = 10000,
                                                        .limit_bytes = 1024 * 1024},
                                              .done = members_known};
    client_query(link->client, &inviting->members);
    (void)cli_run(link, &inviting->done, WAIT_MS);
    if (inviting->err == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s: no such group, or it has no owner", cli->group);
}

int invite_link(struct cli *cli, struct cli_link *link, char code[SECRET_BYTES + 1])
{
    struct inviting inviting = {0};
    struct slice made;
    struct audit *audit;
    char how[INVITE_WORDS_BYTES];
    int64_t now_ms = env_wall_ms(link->env);
    uint64_t days = cli->days != 0 ? cli->days : cli->admin ? INVITE_DAYS_ADMIN : INVITE_DAYS;
    if (days > INVITE_DAYS_MAX) return cli_fail(EXIT_USAGE, "--days: 1 to 365");
    if (cli->admin && cli->guest) return cli_fail(EXIT_USAGE, "give --admin or --guest, not both");
    if (cli->guest && client_level(link->client) < LEVEL_GUESTS)
        return cli_fail(EXIT_FAILED, "--guest: %s", err_text(ERR_LEVEL));
    int rv = cli->group[0] == '\0' ? 0 : find_owner(cli, link, &inviting);
    if (rv != 0) return rv;
    const struct invite invite = {.made_ms = now_ms,
                                  .until_ms = now_ms + (int64_t)days * DAY_MS,
                                  .left = cli->uses == 0 ? 1 : cli->uses,
                                  .by_operator = true,
                                  .by = buf_bytes(&inviting.owner),
                                  .chat = slice_str(cli->group),
                                  .rank = slice_str(cli->admin   ? RANK_ADMIN
                                                    : cli->guest ? RANK_GUEST
                                                                 : "")};
    invite_words(&invite, how);
    rv = record_begin(cli, link, "invite.new", cli->group, how, &audit);
    if (rv == 0) {
        inviting.err = invite_create(link->task, &invite, &made);
        record_end(link, audit, inviting.err);
    }
    buf_free(&inviting.owner);
    if (rv != 0) return rv;
    if (inviting.err != 0)
        return cli_fail(EXIT_FAILED, "no invitation: %s", err_text(inviting.err));
    memcpy(code, made.data, SECRET_BYTES + 1);
    return 0;
}

int invite_page(struct cli *cli, char out[CLI_PATH_BYTES])
{
    if (cli->url[0] != '\0') {
        size_t len = strlen(cli->url);
        while (len > 0 && cli->url[len - 1] == '/')
            len--;
        snprintf(out, CLI_PATH_BYTES, "%.*s", (int)len, cli->url);
        return 0;
    }
    int rv = cli_find_nodes(cli);
    if (rv == 0 && cli->dir[0] == '\0' && cli->port == 0 && !cli->guessed)
        return cli_fail(EXIT_USAGE, "--url https://... is needed: where people open the page");
    struct cli_cluster cluster;
    if (rv == 0) rv = cli_cluster_find(cli, &cluster);
    if (rv == 0) memcpy(out, cluster.page, sizeof(cluster.page));
    return rv;
}

int command_invite(struct cli *cli)
{
    struct cli_link link;
    char code[SECRET_BYTES + 1], page[CLI_PATH_BYTES];
    int rv = invite_page(cli, page);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = cli_acts(cli);
    if (rv == 0) rv = invite_link(cli, &link, code);
    cli_close(&link);
    if (rv != 0) return rv;
    if (cli->json)
        printf("{\"url\":\"%s/#join=%s\",\"code\":\"%s\"}\n", page, code, code);
    else
        printf("%s/#join=%s\n", page, code);
    return EXIT_FINE;
}
