/* admin/users/user_link.c -- parley user add and user reset: links by which somebody sets a
 * password. */
#include <stdio.h>
#include <stdlib.h>

#include "admin/cli/audit.h"
#include "admin/users/invite.h"
#include "admin/users/people.h"
#include "chatd/accounts/account.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/accounts/text.h"
#include "chatd/db/directory.h"
#include "chatd/proto/out.h"

enum { WAIT_MS = 15000 };

struct linking {
    char id[ID_BYTES_MAX + 1], code[COOKIE_BYTES_MAX + 1];
    bool done;
    int err;
};

/* The link of the user of linking->id. 0, or an ERR_*. */
static int make_link(struct cli_link *link, struct linking *linking, enum reset_kind kind)
{
    struct reset_link reset = {.kind = kind, .user = slice_str(linking->id)};
    int err = reset_link_create(link->task, &reset);
    memcpy(linking->code, reset.code.data, reset.code.len + 1);
    return err;
}

static void told(const struct cli *cli, const char *page, const struct linking *linking)
{
    const char *code = linking->code;
    if (cli->json)
        printf("{\"user\":\"%s\",\"url\":\"%s/#reset=%s\",\"code\":\"%s\"}\n", linking->id, page,
               code, code);
    else
        printf("%s/#reset=%s\n", page, code);
}

/* ---- user reset ---- */

static int reset_now(struct cli *cli, struct cli_link *link, struct linking *linking)
{
    struct person_view person;
    struct audit *audit;
    int rv = people_find(link, cli->words[0], false, &person);
    memcpy(linking->id, person.id, sizeof(linking->id));
    people_free(&person, 1);
    if (rv == 0) rv = record_begin(cli, link, "user.reset", linking->id, "", &audit);
    if (rv != 0) return rv;
    int err = make_link(link, linking, RESET_OPERATOR);
    record_end(link, audit, err);
    if (err == 0) return 0;
    return cli_fail(
        EXIT_FAILED, "%s: %s", cli->words[0],
        err == ERR_NOT_FOUND ? "has no account here, or it is deactivated" : err_text(err));
}

int command_user_reset(struct cli *cli)
{
    struct linking linking = {.done = false};
    struct cli_link link;
    char page[CLI_PATH_BYTES];
    int rv = invite_page(cli, page);
    if (rv == 0) rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = reset_now(cli, &link, &linking);
    cli_close(&link);
    if (rv == 0) told(cli, page, &linking);
    return rv;
}

/* ---- user add ---- */

static void name_told(void *arg, int err)
{
    struct linking *linking = arg;
    linking->err = err;
    linking->done = true;
}

/* The account, its name in the directory, and its link. 0, or an ERR_*. */
static int make_account(struct cli_link *link, struct linking *linking, struct slice name)
{
    char stream[USER_STREAM_BYTES];
    const struct account account = {
        .user = slice_str(linking->id), .came = slice_str("operator"), .name = name};
    int err = account_create(link->task, &account);
    if (err != 0) return err;
    directory_update(link->client, user_stream(stream, account.user), name_told, linking);
    (void)cli_run(link, &linking->done, WAIT_MS); /* Or when they come first. */
    return make_link(link, linking, RESET_FIRST);
}

int command_user_add(struct cli *cli)
{
    struct linking linking = {.done = false};
    struct slice name = text_trim(slice_str(cli->words[0]));
    struct cli_link link;
    struct audit *audit;
    char page[CLI_PATH_BYTES];
    if (name.len == 0 || name.len > ACCOUNT_NAME_BYTES_MAX || utf8_valid_bytes(name) != name.len)
        return cli_fail(EXIT_USAGE, "a name has 1 to %d bytes of UTF-8", ACCOUNT_NAME_BYTES_MAX);
    int rv = invite_page(cli, page);
    if (rv == 0) rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    account_id((struct slice){NULL, 0}, linking.id);
    rv = record_begin(cli, &link, "user.add", linking.id, "", &audit);
    if (rv == 0) {
        int err = make_account(&link, &linking, name);
        record_end(&link, audit, err);
        if (err != 0) rv = cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    }
    cli_close(&link);
    if (rv == 0) told(cli, page, &linking);
    return rv;
}
