/* admin/users/bot_list.c -- parley bot list. */
#include "admin/cli/dates.h"
#include "admin/users/bot_setup.h"
#include "admin/users/user_format.h"
#include "chatd/bots/action_server.h"
#include "chatd/bots/relay.h"
#include "chatd/health/facts.h"
#include "chatd/proto/json.h"

enum { PAGE_BOTS = 100 };

/* If the bot's app or one of its outgoing webhooks is failing, add that to `json`, and return a
 * note. */
static const char *failure_note(struct task *task, json_t *failing, const char *bot, json_t *json)
{
    char date[DATE_TEXT_BYTES];
    const char *id;
    const json_t *webhook;
    json_object_foreach(failing, id, webhook)
    {
        if (!json_is_text(json_object_get(webhook, "bot"), bot)) continue;
        int64_t since_ms = health_number(webhook, "since_ms");
        json_object_set_new(json, "failing", json_integer(since_ms));
        json_object_set(json, "waiting", json_object_get(webhook, "waiting"));
        long long waiting = health_number(webhook, "waiting");
        const char *backlog =
            waiting > 0 ? task_format(task, "; waiting events: %lld", waiting).data : "";
        return task_format(task, " (failing since %s%s)", date_text(since_ms, date), backlog).data;
    }
    return "";
}

/* Add the settings of `parley app add` to `json`, and return them as text. */
static const char *app_note(struct task *task, const struct action_server *server, json_t *json)
{
    struct buf *events = task_buf(task);
    for (unsigned kind = 0; kind < APP_EVENTS; kind++)
        if (server->events >> kind & 1) buf_printf(events, ",%s", APP_EVENT_NAMES[kind]);
    const char *list = task_copy(task, slice_from(buf_bytes(events), 1)).data;
    const char *to =
        slice_starts(server->url, SOCKET_URL) ? "socket" : task_copy(task, server->url).data;
    json_object_set_new(json, "to", json_string(to));
    json_object_set_new(json, "events", json_string(list));
    bool all = server->events == (1u << APP_EVENTS) - 1;
    return task_format(task, "- (Slack app; to: %s; events: %s)", to, all ? "all" : list).data;
}

/* Add the next bots of the scan to the table. Returns how many were read, or an ERR_*. */
static int list_page(struct cli_link *link, struct db_scan *scan, const json_t *suspended,
                     json_t *failing, struct output_table *table)
{
    struct person_view bots[PAGE_BOTS] = {0};
    unsigned count = 0;
    struct slice id;
    for (struct item_view item; count < PAGE_BOTS && db_next_item(scan, &item);)
        if (key_strip(item.key, DIRECTORY_SUBJECT USER_STREAM, &id) && id.len <= ID_BYTES_MAX)
            memcpy(bots[count++].id, id.data, id.len);
    int err = scan->err != 0 ? scan->err : people_read(link->task, bots, count);
    for (const struct person_view *bot = bots; bot < bots + count && err == 0; bot++) {
        char seen[CERT_DATE_BYTES], limits[BOT_LIMITS_BYTES];
        if (bot->off || bot->name == NULL) continue;
        struct bot limited = {.id = slice_str(bot->id)};
        err = bot_read_limits(link->task, &limited);
        struct action_server app;
        if (err == 0) err = action_server_read(link->task, limited.id, &app);
        if (err != 0) break;
        json_t *json = json_pack("{s:s, s:s, s:o*}", "user", bot->id, "name", bot->name, "seen",
                                 bot->seen_ms > 0 ? json_integer(bot->seen_ms) : NULL);
        bool stopped = json_object_get(suspended, bot->id) != NULL;
        if (stopped) json_object_set(json, "suspended", json_true());
        bool has_limits = bot_describe_limits(&limited, json, limits)[0] != '\0';
        const char *failure = failure_note(link->task, failing, bot->id, json);
        output_row(table, json, "%s\t%s\t%s%s%s%s%s%s", bot->name, bot->id,
                   app.events != 0 ? app_note(link->task, &app, json) : user_last_seen(bot, seen),
                   stopped ? " (suspended)" : "", failure, has_limits ? " (token: " : "", limits,
                   has_limits ? ")" : "");
    }
    people_free(bots, count);
    return err != 0 ? err : (int)count;
}

static int run(struct cli *cli)
{
    struct output_table table = {0};
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    json_t *report, *failing = NULL;
    int err = health_report_read(cli->link->task, REPORT_SUSPENDED_BOTS, &report);
    if (err == 0) err = relays_failing(cli->link->task, 0, &failing);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    /* The user directory has one entry per bot, keyed by id, so scan for the prefix of bot ids. */
    struct db_scan *scan =
        db_scan(cli->link->task,
                query_attributes(slice_str(DIRECTORY_PEOPLE),
                                 slice_str(DIRECTORY_SUBJECT USER_STREAM BOT_ID), PAGE_BOTS));
    output_row(&table, NULL, "name\tid\tlast seen");
    int count = PAGE_BOTS;
    while (count == PAGE_BOTS)
        count = list_page(cli->link, scan, json_object_get(report, "found"), failing, &table);
    output_table_print(&table);
    return count >= 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(count));
}

const struct command COMMAND_BOT_LIST = {
    .name = "bot list",
    .summary = "List the bots, including those of webhooks, slash commands and Slack apps",
    .example = "parley bot list",
    .shared = CLI_CLUSTER,
    .run = run,
};
