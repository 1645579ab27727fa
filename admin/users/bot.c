/* admin/users/bot.c -- parley bot ...: users that are programs, and their tokens. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/cli/audit.h"
#include "admin/cli/table.h"
#include "admin/cli/terminal.h"
#include "admin/users/invite.h"
#include "admin/users/people.h"
#include "chatd/accounts/account.h"
#include "chatd/accounts/text.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/command.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/relay.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {

    PAGE_BOTS = 100,
    PAGE_BYTES = 256 * 1024,
};

/* What is made: a user, or one that writes into a group, listens there, or is asked there. */
enum making { BOT, HOOK, RELAY, COMMAND };

struct working {
    /* Copies, because they are printed after the link is closed. */
    char user[BOT_ID_BYTES + 1], token[COOKIE_BYTES_MAX + 1];
    char key[SECRET_KEY_BYTES + 1]; /* By which requests are signed. */
    seq_t joined;
};

static void keep_bot(struct working *working, const struct bot *bot)
{
    snprintf(working->user, sizeof(working->user), "%.*s", (int)bot->id.len,
             (const char *)bot->id.data);
    if (bot->token.len > 0)
        snprintf(working->token, sizeof(working->token), "%s", (const char *)bot->token.data);
}

static void tell_token(const struct cli *cli, const struct working *working)
{
    if (cli->json)
        printf("{\"user\":\"%s\",\"token\":\"%s\"}\n", working->user, working->token);
    else
        printf("%s\n", working->token);
}

/* ---- bot add ---- */

/* 0, or an exit code after its message. */
static int groups_there(const struct cli *cli, struct cli_link *link)
{
    for (unsigned i = 0; i < cli->chats_count; i++) {
        struct client_query query;
        struct slice chat = slice_str(cli->chats[i]);
        if (chat_parse(chat, NULL, NULL) != CHAT_GROUP)
            return cli_fail(EXIT_USAGE, "%.80s is no group: c/<id>", cli->chats[i]);
        int err = cli_ask(link, &(struct store_query){.kind = STORE_HEAD, .stream = chat}, &query);
        buf_free(&query.query.rows);
        if (err != 0)
            return cli_fail(EXIT_FAILED, "%s: %s", cli->chats[i],
                            err == ERR_NO_STREAM ? "no such group" : err_text(err));
    }
    return 0;
}

/* ---- webhooks that listen ---- */

/* An attribute of HOOKS_STREAM; value is freed, and an empty one drops it. 0, or an ERR_*. */
static int write_hook(struct cli_link *link, struct slice key, struct buf *value)
{
    struct db_txn *txn = db_txn(link->task, slice_str(HOOKS_STREAM));
    db_set_or_drop(txn, key, buf_bytes(value));
    int err = db_commit(txn);
    buf_free(value);
    return err;
}

/* Events of the group go there from now on. */
static int write_relay(const struct cli *cli, struct cli_link *link, struct working *working)
{
    char key[CHAT_KEY_BYTES];
    struct buf value = {0};
    const struct relay_to to = {.chat = slice_str(cli->chats[0]),
                                .url = slice_str(cli->to),
                                .secret = slice_str(working->key),
                                .from = working->joined};
    relay_encode(&to, &value);
    return write_hook(link, KEY_IN(key, HOOKS_TARGET, slice_str(working->user)), &value);
}

static int write_command(const struct cli *cli, struct cli_link *link, struct working *working)
{
    struct buf value = {0};
    const struct slash command = {.bot = slice_str(working->user),
                                  .url = slice_str(cli->to),
                                  .key = slice_str(working->key),
                                  .help = slice_str(cli->words[1] == NULL ? "" : cli->words[1])};
    command_encode(&command, &value);
    return write_hook(
        link, command_key(link->task, slice_str(cli->chats[0]), slice_str(cli->words[0])), &value);
}

/* Drop the first of these commands whose bot was taken out of the group. False: there is none. */
static bool drop_ended(const struct cli *cli, struct cli_link *link, struct slice rows)
{
    struct reader r = reader_of(rows);
    struct item_view item;
    struct slash command;
    while (reader_left(&r) > 0) {
        char key[CHAT_KEY_BYTES];
        struct client_query query;
        struct buf nothing = {0};
        item_decode(&r, &item);
        if (r.failed || command_decode(item.value, &command) != 0) return false;
        struct txn_check member = {.kind = TXN_IF_PRESENT,
                                   .key = KEY_IN(key, CHAT_MEMBER, command.bot)};
        int err = cli_ask(link,
                          &(struct store_query){.kind = STORE_HEAD,
                                                .stream = slice_str(cli->chats[0]),
                                                .checks = &member,
                                                .checks_count = 1},
                          &query);
        buf_free(&query.query.rows);
        if (err == ERR_REJECTED) return write_hook(link, item.key, &nothing) == 0;
    }
    return false;
}

/* There is room for another one. 0, or an exit code after its message. */
static int hook_fits(const struct cli *cli, struct cli_link *link, enum making making)
{
    struct client_query query;
    bool command = making == COMMAND;
    unsigned max = command ? COMMANDS_MAX : RELAYS_MAX;
    int err = cli_ask(
        link,
        &(struct store_query){.kind = STORE_ATTRIBUTES,
                              .stream = slice_str(HOOKS_STREAM),
                              .prefix = command ? command_key(link->task, slice_str(cli->chats[0]),
                                                              (struct slice){"", 0})
                                                : slice_str(HOOKS_TARGET),
                              .limit_count = max,
                              .limit_bytes = 1024 * 1024},
        &query);
    bool full = err == 0 && (query.query.more || query.query.rows_count >= max);
    if (full && command) full = !drop_ended(cli, link, buf_bytes(&query.query.rows));
    buf_free(&query.query.rows);
    if (full) return cli_fail(EXIT_FAILED, "there are %u of them: no more are allowed", max);
    return err == 0 || err == ERR_NO_STREAM ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

/* ---- making them ---- */

static int make(struct cli *cli, struct cli_link *link, struct working *working, struct slice name,
                enum making making)
{
    static const char *const WHAT[] = {"bot.add", "hook.add", "hook.add", "command.add"};
    struct audit *audit;
    char how[ACCOUNT_NAME_BYTES_MAX + 1];
    snprintf(how, sizeof(how), "%.*s", (int)name.len, (const char *)name.data);
    int rv = record_begin(cli, link, WHAT[making], making == BOT ? "" : cli->chats[0], how, &audit);
    if (rv != 0) return rv;
    bool writes = making == HOOK || making == COMMAND;
    struct bot bot = {.name = name, .chat = slice_str(writes ? cli->chats[0] : "")};
    secret_key_make(working->key);
    int err = bot_create(link->task, &bot);
    keep_bot(working, &bot);
    for (unsigned i = 0; i < cli->chats_count && err == 0; i++)
        err = bot_join_group(link->task, slice_str(cli->chats[i]), bot.id, slice_str("operator"),
                             &working->joined);
    if (err == 0 && making == RELAY) err = write_relay(cli, link, working);
    if (err == 0 && making == COMMAND) err = write_command(cli, link, working);
    record_end(link, audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
}

static int add(struct cli *cli, struct working *working, enum making making)
{
    struct slice name = text_trim(slice_str(cli->words[0]));
    struct cli_link link;
    if (name.len == 0 || name.len > ACCOUNT_NAME_BYTES_MAX || utf8_valid_bytes(name) != name.len)
        return cli_fail(EXIT_USAGE, "a name has 1 to %d bytes of UTF-8", ACCOUNT_NAME_BYTES_MAX);
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = groups_there(cli, &link);
    if (rv == 0 && making >= RELAY) rv = hook_fits(cli, &link, making);
    if (rv == 0) rv = make(cli, &link, working, name, making);
    cli_close(&link);
    return rv;
}

int command_bot_add(struct cli *cli)
{
    struct working working = {0};
    int rv = add(cli, &working, BOT);
    if (rv == 0) tell_token(cli, &working);
    return rv;
}

/* 0, or an exit code after its message: --chat and --to are not as they must be. */
static int judge(const struct cli *cli, bool to)
{
    if (cli->chats_count != 1) return cli_fail(EXIT_USAGE, "--chat CHAT is needed: one group");
    bool web = starts_with(cli->to, "https://") || starts_with(cli->to, "http://");
    if (to && (!web || strlen(cli->to) > RELAY_URL_BYTES_MAX))
        return cli_fail(EXIT_USAGE, "--to https://... is needed: the address of a server");
    return 0;
}

static void tell_key(const struct cli *cli, const struct working *working)
{
    if (cli->json)
        printf("{\"user\":\"%s\",\"secret\":\"%s\"}\n", working->user, working->key);
    else
        printf("%s\n", working->key);
}

int command_hook_add(struct cli *cli)
{
    struct working working = {0};
    char page[CLI_PATH_BYTES] = "";
    bool to = cli->to[0] != '\0';
    int rv = judge(cli, to);
    if (rv == 0 && !to) rv = invite_page(cli, page);
    if (rv == 0) rv = add(cli, &working, to ? RELAY : HOOK);
    if (rv == 0 && to)
        tell_key(cli, &working);
    else if (rv == 0 && cli->json)
        printf("{\"user\":\"%s\",\"url\":\"%s/hooks/%s\"}\n", working.user, page, working.token);
    else if (rv == 0)
        printf("%s/hooks/%s\n", page, working.token);
    return rv;
}

int command_command_add(struct cli *cli)
{
    struct working working = {0};
    char page[CLI_PATH_BYTES] = "";
    const char *help = cli->words[1] == NULL ? "" : cli->words[1];
    int rv = judge(cli, true);
    if (rv == 0 && !command_named(slice_str(cli->words[0])))
        rv = cli_fail(EXIT_USAGE, "a command has small letters, digits, - and _: deploy");
    if (rv == 0 && (strlen(help) > COMMAND_HELP_BYTES_MAX ||
                    utf8_valid_bytes(slice_str(help)) != strlen(help)))
        rv = cli_fail(EXIT_USAGE, "its help has at most %d bytes of UTF-8", COMMAND_HELP_BYTES_MAX);
    if (rv == 0) rv = invite_page(cli, page);
    if (rv == 0) rv = add(cli, &working, COMMAND);
    if (rv != 0) return rv;
    if (cli->json)
        printf("{\"user\":\"%s\",\"secret\":\"%s\",\"url\":\"%s/hooks/%s\"}\n", working.user,
               working.key, page, working.token);
    else
        printf("%s\n%s/hooks/%s\n", working.key, page, working.token);
    return 0;
}

/* ---- bot token, bot remove ---- */

static int act_on(struct cli *cli, struct cli_link *link, struct working *working, bool remove)
{
    struct person_view person;
    struct audit *audit;
    int rv = people_find(link, cli->words[0], false, &person);
    struct slice user = slice_str(person.id);
    if (rv == 0 && !id_is_bot(user))
        rv = cli_fail(EXIT_USAGE, "%s is no bot: `parley bot list` tells them", cli->words[0]);
    if (rv == 0)
        rv = record_begin(cli, link, remove ? "bot.remove" : "bot.token", person.id, "", &audit);
    if (rv == 0) {
        struct bot bot = {.id = user};
        int err = remove ? bot_remove(link->task, user, slice_str("operator"))
                         : bot_adopt(link->task, &bot);
        /* A webhook keeps its URL, and so its owner. */
        if (err == ERR_NOT_FOUND && !remove) err = bot_renew(link->task, &bot);
        keep_bot(working, &bot);
        record_end(link, audit, err);
        if (err != 0)
            rv = cli_fail(EXIT_FAILED, "%s: %s", cli->words[0],
                          err == ERR_NOT_FOUND ? "no such bot, or it was removed" : err_text(err));
    }
    people_free(&person, 1);
    return rv;
}

static int act(struct cli *cli, struct working *working, bool remove)
{
    struct cli_link link;
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = act_on(cli, &link, working, remove);
    cli_close(&link);
    return rv;
}

int command_bot_token(struct cli *cli)
{
    struct working working = {0};
    int rv = act(cli, &working, false);
    if (rv == 0) tell_token(cli, &working);
    return rv;
}

int command_bot_remove(struct cli *cli)
{
    struct working working = {0};
    int rv = act(cli, &working, true);
    if (rv == 0 && cli->json) printf("{\"user\":\"%s\"}\n", working.user);
    if (rv == 0 && !cli->json) printf("%s is removed\n", working.user);
    return rv;
}

/* ---- bot list ---- */

static void list_one(const struct cli *cli, const struct person_view *bot, struct table *table,
                     bool first)
{
    char seen[CERT_DATE_BYTES] = "never";
    if (cli->json) {
        json_t *out = json_pack("{s:s, s:s}", "user", bot->id, "name", bot->name);
        if (bot->seen_ms > 0) json_object_set_new(out, "seen", json_integer(bot->seen_ms));
        fputs(first ? "" : ",\n", stdout);
        terminal_json(out);
        json_decref(out);
        return;
    }
    if (bot->seen_ms > 0) cert_date(bot->seen_ms, seen);
    table_put(table, bot->name);
    table_put(table, bot->id);
    table_put(table, seen);
}

/* The directory has an entry for each, by id. */
static int list_page(struct cli_link *link, struct slice after, struct person_view bots[],
                     unsigned *count)
{
    static const char PREFIX[] = DIRECTORY_SUBJECT USER_STREAM BOT_ID;
    struct client_query query;
    int err = cli_ask(link,
                      &(struct store_query){.kind = STORE_ATTRIBUTES,
                                            .stream = slice_str(DIRECTORY_PEOPLE),
                                            .prefix = slice_str(PREFIX),
                                            .after = after,
                                            .limit_count = PAGE_BOTS,
                                            .limit_bytes = PAGE_BYTES},
                      &query);
    struct reader r = reader_of(buf_bytes(&query.query.rows));
    struct item_view item;
    *count = 0;
    while (err == 0 && reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        snprintf(bots[(*count)++].id, ID_BYTES_MAX + 1, "%.*s", (int)item.key.len - 4,
                 (const char *)item.key.data + 4);
    }
    buf_free(&query.query.rows);
    return err == ERR_NO_STREAM ? 0 : err;
}

static int list(const struct cli *cli, struct cli_link *link, struct table *table)
{
    char after[4 + ID_BYTES_MAX + 1] = "";
    unsigned count, told = 0;
    int err;
    do {
        struct person_view bots[PAGE_BOTS] = {0};
        err = list_page(link, slice_str(after), bots, &count);
        if (err == 0) err = people_read(link, bots, count);
        for (unsigned i = 0; i < count && err == 0; i++)
            if (!bots[i].off && bots[i].name != NULL) list_one(cli, &bots[i], table, told++ == 0);
        if (count > 0)
            snprintf(after, sizeof(after), DIRECTORY_SUBJECT USER_STREAM "%s", bots[count - 1].id);
        people_free(bots, count);
    } while (err == 0 && count == PAGE_BOTS);
    return err;
}

int command_bot_list(struct cli *cli)
{
    static const char *const HEAD[] = {"name", "id", "last here"};
    struct table table = {.columns = ARRAY_COUNT(HEAD)};
    struct cli_link link;
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    if (cli->json) putchar('[');
    for (size_t i = 0; i < ARRAY_COUNT(HEAD) && !cli->json; i++)
        table_put(&table, HEAD[i]);
    int err = list(cli, &link, &table);
    cli_close(&link);
    if (cli->json)
        puts("]");
    else
        table_print(&table);
    return err == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(err));
}
